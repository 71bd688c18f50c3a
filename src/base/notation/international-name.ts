// Converts international host names to the ASCII form that DNS and certificates use.

/** Source: RFC 3492, section 5. */
const [BASE, T_MIN, T_MAX, SKEW, DAMP, FIRST_BIAS, FIRST_CODE] = [36, 1, 26, 38, 700, 72, 128];
const DIGITS = "abcdefghijklmnopqrstuvwxyz0123456789";
/** The longest name. It bounds the time, which is quadratic. */
const MAX_LENGTH = 253;
/** Browsers keep ß and ς, and replace or drop the other characters of these two classes. */
const AMBIGUOUS =
  /(?![\u00df\u03c2])[\p{Changes_When_Casefolded}\p{Default_Ignorable_Code_Point}]/u;
const LETTERS = /^(?!\p{M})[\p{L}\p{M}\p{Nd}-]+$/u;

export function isAscii(text: string): boolean {
  return !/[^\0-\x7f]/.test(text);
}

/**
 * Returns the name that a browser looks up. ASCII text stays as it is. So does a name with symbols or
 * invisible characters, whose conversion needs the tables of UTS 46.
 */
export function asciiName(name: string): string {
  if (isAscii(name) || name.length > MAX_LENGTH) return name;
  // One character at a time, because a final Σ would become ς.
  const lower = name.normalize("NFKC").replace(/[^]/gu, (character) => character.toLowerCase());
  const labels = lower.normalize("NFC").split(/[.\u3002]/);
  const isPlain = (label: string): boolean =>
    label === "*" || (LETTERS.test(label) && !AMBIGUOUS.test(label));
  // Browsers disagree about characters that become ß or ς, such as ẞ.
  const kept = (text: string): string => text.replace(/[^\u00df\u03c2]/g, "");
  if (!labels.every(isPlain) || kept(lower) !== kept(name)) return name;
  return labels.map((label) => (isAscii(label) ? label : `xn--${punycode(label)}`)).join(".");
}

/** Source: RFC 3492, section 6.3. */
function punycode(label: string): string {
  const codes = Array.from(label, (character) => character.codePointAt(0) ?? 0);
  const basic = label.replace(/[^\0-\x7f]/gu, "");
  const others = [...new Set(codes.filter((code) => code >= FIRST_CODE))].sort((a, b) => a - b);
  let text = basic === "" ? "" : `${basic}-`;
  let [next, delta, bias, handled] = [FIRST_CODE, 0, FIRST_BIAS, basic.length];
  for (const current of others) {
    delta += (current - next) * (handled + 1);
    for (const code of codes) {
      if (code < current) delta++;
      if (code !== current) continue;
      text += digitsOf(delta, bias);
      bias = adaptedBias(delta, handled + 1, handled === basic.length);
      delta = 0;
      handled++;
    }
    delta++;
    next = current + 1;
  }
  return text;
}

function digitsOf(value: number, bias: number): string {
  let [text, rest] = ["", value];
  for (let position = BASE; ; position += BASE) {
    const threshold = Math.min(T_MAX, Math.max(T_MIN, position - bias));
    if (rest < threshold) return text + DIGITS.charAt(rest);
    text += DIGITS.charAt(threshold + ((rest - threshold) % (BASE - threshold)));
    rest = Math.floor((rest - threshold) / (BASE - threshold));
  }
}

function adaptedBias(delta: number, count: number, isFirst: boolean): number {
  let rest = Math.floor(delta / (isFirst ? DAMP : 2));
  rest += Math.floor(rest / count);
  let bias = 0;
  for (; rest > ((BASE - T_MIN) * T_MAX) / 2; bias += BASE)
    rest = Math.floor(rest / (BASE - T_MIN));
  return bias + Math.floor(((BASE - T_MIN + 1) * rest) / (rest + SKEW));
}
