// A text as a QR code. It is black on white in every theme, because some cameras read nothing else.

import { createMemo } from "solid-js";
import { encode } from "uqr";

export function QrCode(props: { text: string; label: string }) {
  const code = createMemo(() => encode(props.text, { border: 4 }));
  const squares = () => code().data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : "")));
  return (
    <svg width="200" height="200" viewBox={`0 0 ${code().size} ${code().size}`} role="img" aria-label={props.label}>
      <rect width="100%" height="100%" fill="#fff" />
      <path d={squares().join("")} fill="#000" />
    </svg>
  );
}
