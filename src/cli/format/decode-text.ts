import { OperationalError } from "../../base/errors.ts";

const BYTE_ORDER_MARKS = [
  [0xff, 0xfe, "utf-16le"],
  [0xfe, 0xff, "utf-16be"],
] as const;

/** A file was readable, but its encoding or syntax is invalid. */
export class InvalidTextError extends OperationalError {}

/**
 * Decodes UTF-8, or UTF-16 as written by Windows editors and PowerShell, and strips the byte order
 * mark. Throws `InvalidTextError` for other encodings instead of corrupting characters.
 */
export function decodeText(bytes: Uint8Array, file: string): string {
  const [, , encoding = "utf-8"] =
    BYTE_ORDER_MARKS.find(([first, second]) => bytes[0] === first && bytes[1] === second) ?? [];
  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (cause) {
    const line = linesUpTo("\uFFFD", new TextDecoder(encoding).decode(bytes)).length;
    const message = `${file}: line ${line} is not valid UTF-8: save the file as UTF-8`;
    throw new InvalidTextError("invalidArgument", message, { cause });
  }
  // UTF-32, or UTF-16 without a mark, which PowerShell's `>>` also appends to UTF-8 files.
  if (text.includes("\0")) {
    const lines = linesUpTo("\0", text);
    const message = `${file}:${lines.length}:${lines.at(-1)?.length ?? 1}: found a NUL byte, as in binary or UTF-16 data: save the file as UTF-8`;
    throw new InvalidTextError("invalidArgument", message);
  }
  // `copy` on Windows appends Ctrl-Z.
  return (text.endsWith("\x1A") ? text.slice(0, -1) : text)
    .replaceAll("\r\r\n", "\r\n") // Converted to CRLF twice.
    .replace(/\r(?!\n)/g, "\n") // Classic Mac programs and some spreadsheet exports.
    .replace(/^\uFEFF/gm, ""); // Concatenated files.
}

function linesUpTo(character: string, text: string): readonly string[] {
  return text.slice(0, text.indexOf(character) + 1).split("\n");
}
