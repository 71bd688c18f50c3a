export interface CommandOutput {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

// Patterns for values that differ even between identically configured swarms.
const MASKS: readonly (readonly [pattern: RegExp, instead: string])[] = [
  [/SWMTKN-1-\w+-\w+/g, "<token>"],
  [/SWMKEY-1-[\w+/]+/g, "<key>"],
  [/-----BEGIN CERTIFICATE-----[^"]*?-----END CERTIFICATE-----(\\n)?/g, "<certificate>"],
  [/("?CertIssuer\w+"?: ?"?|Issuer (?:Public Key|Subject):\s+)[\w+/=]+/g, "$1<trust>"],
  [/\b[0-9a-f]{64}\b/g, "<container>"],
  [/\b[0-9a-z]{25}\b/g, "<id>"],
  [/^[0-9a-z]{12}(?=\s)/gm, "<id>"],
  [/"ID":"[0-9a-z]{12}"/g, '"ID":"<id>"'],
  [/ id:"[0-9a-f]{12}"/g, ' id:"<id>"'],
  // Placement among equivalent nodes is arbitrary.
  [/@node\d/g, "@<node>"],
  [/\d{4}-\d\d-\d\d[T ][\d:.]+( ?Z| [+-]\d{4} \w+)/g, "<time>"],
  [/\b(Less than a|About a|An?|\d+) (second|minute)s?( ago)?/gi, "<ago>"],
  [/("Index": ?|Version:\s+)\d+/g, "$1<version>"],
  // Values that depend on the machine or the product.
  [/"?(HeartbeatPeriod|Heartbeat Period)"?:\s+\S+/g, "$1 <period>"],
  [/(Heartbeat period:\s+).*/g, "$1<period>"],
  [/Engine Labels:\n(\s*- io\.skein\..*\n)+/g, ""],
  [/[ \t]+/g, " "],
  [/ $/gm, ""],
];

/** Masks ids, times and host names, so that the output of two swarms can be compared. */
export function normalizeOutput(
  { code, out, err }: CommandOutput,
  names: readonly (readonly [name: string, instead: string])[],
): CommandOutput {
  const mask = (text: string): string => {
    let result = text;
    for (const [name, replacement] of names)
      result = result.replaceAll(wholeWord(name), replacement);
    for (const [pattern, replacement] of MASKS) result = result.replace(pattern, replacement);
    return result.trim();
  };
  return { code, out: mask(out), err: mask(err) };
}

function wholeWord(name: string): RegExp {
  return new RegExp(`\\b${name.replaceAll(".", "\\.")}\\b`, "g");
}
