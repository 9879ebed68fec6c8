// Functions that read lists from text fields.

/** Reads a list such as "law, staff". */
export const listOf = (text: string): string[] => text.split(/[,\s]+/).filter(Boolean);

/**
 * Reads lines such as "login = uid". The value can contain "=". If `atLast` is true, the name can contain it instead.
 */
export function pairsOf(text: string, atLast = false): [string, string][] {
  const lines = text.split("\n").filter((line) => line.trim());
  return lines.map((line) => {
    const at = atLast ? line.lastIndexOf("=") : line.indexOf("=");
    // A line without "=" goes to the node unchanged, so that its error message can name the line.
    return at < 0 ? [line.trim(), ""] : [line.slice(0, at).trim(), line.slice(at + 1).trim()];
  });
}

export const linesOf = (pairs: [string, string][]): string => pairs.map((pair) => pair.join(" = ")).join("\n");
