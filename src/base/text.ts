/** Replaces lone surrogates, which UTF-8 cannot encode, by U+FFFD. */
export function wellFormed(text: string): string {
  return text.replace(/\p{Surrogate}/gu, "\uFFFD");
}

const ELLIPSIS = " … ";

/**
 * The text if its size is at most `max`, else its beginning and end around an ellipsis. No character is
 * cut in half. `sizeOf` must count at least 1 per UTF-16 code unit; its sum over all characters is the
 * size of the text.
 */
export function shortened(
  text: string,
  max: number,
  sizeOf: (text: string) => number = ({ length }) => length,
): string {
  if (text.length <= max && sizeOf(text) <= max) return text;
  const half = Math.floor((max - sizeOf(ELLIPSIS)) / 2);
  // More than `half` code units never fit. One more, so that a character cut in half is left out.
  const first = Array.from(wellFormed(text.slice(0, half + 1)));
  const last = Array.from(wellFormed(text.slice(-half - 1))).reverse();
  const start = takeWithinSize(first, half, sizeOf).join("");
  const end = takeWithinSize(last, half, sizeOf).reverse().join("");
  return `${start}${ELLIPSIS}${end}`;
}

/** The first characters that have room in `max`. */
function takeWithinSize(
  characters: readonly string[],
  max: number,
  sizeOf: (text: string) => number,
): string[] {
  let size = 0;
  const end = characters.findIndex((character) => (size += sizeOf(character)) > max);
  return characters.slice(0, end < 0 ? undefined : end);
}

/** The text in UTF-8, for layers without a TextEncoder. */
export function utf8Bytes(text: string): readonly number[] {
  const parts = encodeURIComponent(wellFormed(text)).matchAll(/%(..)|[^]/g);
  return Array.from(parts, ([part, hex]) =>
    hex === undefined ? part.charCodeAt(0) : parseInt(hex, 16),
  );
}
