/**
 * Decodes a PEM or JSON file that an editor may have saved again: as UTF-16, with a byte order
 * mark, or with other line endings. Invalid bytes become U+FFFD, because comments between
 * certificates may be in any code page.
 */
export function decodeSavedText(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes).replace(/\r\r?\n|\r/g, "\n");
}

/** Both formats begin with ASCII, so a zero byte identifies UTF-16 that has no mark. */
function encodingOf([first, second]: Uint8Array): string {
  if (second === 0 || (first === 0xff && second === 0xfe)) return "utf-16le";
  if (first === 0 || (first === 0xfe && second === 0xff)) return "utf-16be";
  return "utf-8";
}
