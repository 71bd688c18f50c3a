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
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    // Classic Mac programs and some spreadsheet exports end lines with a bare CR.
    return text.includes("\n") ? text : text.replaceAll("\r", "\n");
  } catch (cause) {
    const line = firstInvalidLine(bytes, encoding);
    const message = `${file}: line ${line} is not valid UTF-8: save the file as UTF-8`;
    throw new InvalidTextError("invalidArgument", message, { cause });
  }
}

function firstInvalidLine(bytes: Uint8Array, encoding: string): number {
  const lenient = new TextDecoder(encoding).decode(bytes);
  return lenient.slice(0, lenient.indexOf("\uFFFD") + 1).split("\n").length;
}
