import { OperationalError } from "../base/errors.ts";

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
  const invalid = (line: number, cause?: unknown): InvalidTextError => {
    const message = `${file}: line ${line} is not valid UTF-8: save the file as UTF-8`;
    return new InvalidTextError("invalidArgument", message, { cause });
  };
  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (cause) {
    throw invalid(lineOf("\uFFFD", new TextDecoder(encoding).decode(bytes)), cause);
  }
  // UTF-32, or UTF-16 without a mark, which PowerShell's `>>` also appends to UTF-8 files.
  if (text.includes("\0")) throw invalid(lineOf("\0", text));
  // `copy` on Windows appends Ctrl-Z.
  return (text.endsWith("\x1A") ? text.slice(0, -1) : text)
    .replaceAll("\r\r\n", "\r\n") // Converted to CRLF twice.
    .replace(/\r(?!\n)/g, "\n") // Classic Mac programs and some spreadsheet exports.
    .replace(/^\uFEFF/gm, ""); // Concatenated files.
}

function lineOf(character: string, text: string): number {
  return text.slice(0, text.indexOf(character) + 1).split("\n").length;
}
