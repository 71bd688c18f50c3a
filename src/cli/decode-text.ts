import { OperationalError } from "../base/errors.ts";

/** A byte order mark, and the encoding that files which begin with it have. */
const BYTE_ORDER_MARKS = [
  [0xff, 0xfe, "utf-16le"],
  [0xfe, 0xff, "utf-16be"],
] as const;

/** A file that was read and is no text, unlike one that cannot be read. */
export class InvalidTextError extends OperationalError {}

/**
 * The text in a file: UTF-8, or UTF-16 as Windows' editors and PowerShell write it, without its byte order mark.
 * Throws `NotText` for other encodings, whose letters would become others.
 */
export function decodeText(bytes: Uint8Array, file: string): string {
  const [, , encoding = "utf-8"] =
    BYTE_ORDER_MARKS.find(([first, second]) => bytes[0] === first && bytes[1] === second) ?? [];
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    // Old Mac programs, and spreadsheets that save for them, end lines so.
    return text.includes("\n") ? text : text.replaceAll("\r", "\n");
  } catch (cause) {
    const line = firstInvalidLine(bytes, encoding);
    const message = `${file}: line ${line} is not in UTF-8: save the file in this encoding`;
    throw new InvalidTextError("invalidArgument", message, { cause });
  }
}

function firstInvalidLine(bytes: Uint8Array, encoding: string): number {
  const lenient = new TextDecoder(encoding).decode(bytes);
  return lenient.slice(0, lenient.indexOf("\uFFFD") + 1).split("\n").length;
}
