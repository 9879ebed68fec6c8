// The lint rules for the page, its tests and its build. Some of them use the types from TypeScript.

import js from "@eslint/js";
import solid from "eslint-plugin-solid/configs/typescript";
import { defineConfig, globalIgnores } from "eslint/config";
import typescript from "typescript-eslint";

/** Functions of the page that track or call the functions in their arguments. These may read signals. */
const CALLERS = ["act", "ask", "bookingTimes", "change", "deed", "follow", "liveSeats", "perform", "seatsOf", "withUser"];

export default defineConfig(
  globalIgnores(["dist", "src/gen"]),
  { linterOptions: { reportUnusedDisableDirectives: "error" } },
  js.configs.recommended,
  typescript.configs.recommendedTypeChecked,
  {
    languageOptions: {
      parserOptions: {
        projectService: { allowDefaultProject: ["*.js", "build/*.js", "public/*.js"] },
        tsconfigRootDir: import.meta.dirname,
      },
    },
  },
  {
    files: ["src/**"],
    extends: [solid],
    rules: { "solid/reactivity": ["error", { customReactiveFunctions: CALLERS }] },
  },
  {
    // Plain JavaScript has values without a type, such as those from JSON. `tsc` finds names that are not defined.
    files: ["**/*.js"],
    rules: {
      // The test runner waits for tests by itself.
      "@typescript-eslint/no-floating-promises": [
        "error",
        { allowForKnownSafeCalls: [{ from: "package", package: "node:test", name: ["describe", "test"] }] },
      ],
      "no-undef": "off",
      "@typescript-eslint/no-unsafe-argument": "off",
      "@typescript-eslint/no-unsafe-assignment": "off",
      "@typescript-eslint/no-unsafe-call": "off",
      "@typescript-eslint/no-unsafe-member-access": "off",
      "@typescript-eslint/no-unsafe-return": "off",
    },
  },
);
