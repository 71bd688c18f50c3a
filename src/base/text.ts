/** Replaces lone surrogates, which UTF-8 cannot encode, with U+FFFD. */
export function wellFormed(text: string): string {
  return text.replace(/\p{Surrogate}/gu, "\uFFFD");
}

/** Returns the text up to the first separator, or all of it. */
export function textBefore(text: string, separator: string): string {
  const at = text.indexOf(separator);
  return at < 0 ? text : text.slice(0, at);
}

/** Formats `a, b and 3 more`. */
export function listNames(names: readonly string[], max = 5): string {
  const rest = names.length > max ? ` and ${names.length - max} more` : "";
  return names.slice(0, max).join(", ") + rest;
}

const ELLIPSIS = " … ";

/**
 * Shortens `text` to size `max` by replacing its middle with an ellipsis, without splitting
 * characters. `sizeOf` must be additive and count at least 1 per UTF-16 code unit.
 */
export function shortened(
  text: string,
  max: number,
  sizeOf: (text: string) => number = ({ length }) => length,
): string {
  if (text.length <= max && sizeOf(text) <= max) return text;
  const half = Math.floor((max - sizeOf(ELLIPSIS)) / 2);
  // At most `half` code units fit. Take one extra, so that a split surrogate pair is dropped.
  const first = Array.from(wellFormed(text.slice(0, half + 1)));
  const last = Array.from(wellFormed(text.slice(-half - 1))).reverse();
  const start = takeWithinSize(first, half, sizeOf).join("");
  const end = takeWithinSize(last, half, sizeOf).reverse().join("");
  return `${start}${ELLIPSIS}${end}`;
}

/** Returns the longest prefix whose size is at most `max`. */
function takeWithinSize(
  characters: readonly string[],
  max: number,
  sizeOf: (text: string) => number,
): string[] {
  let size = 0;
  const end = characters.findIndex((character) => (size += sizeOf(character)) > max);
  return characters.slice(0, end < 0 ? undefined : end);
}

/** Encodes UTF-8 in pure layers, which have no TextEncoder. */
export function utf8Bytes(text: string): readonly number[] {
  const parts = encodeURIComponent(wellFormed(text)).matchAll(/%(..)|[^]/g);
  return Array.from(parts, ([part, hex]) =>
    hex === undefined ? part.charCodeAt(0) : parseInt(hex, 16),
  );
}

/** Returns undefined for invalid UTF-8. */
export function utf8Text(bytes: Uint8Array): string | undefined {
  try {
    return decodeURIComponent(
      Array.from(bytes, (byte) => `%${byte.toString(16).padStart(2, "0")}`).join(""),
    );
  } catch {
    return undefined;
  }
}
