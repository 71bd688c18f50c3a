import { err, ok, type Result } from "../../base/result.ts";

const NAME = /[^\S\n]*(?:export[^\S\n]+)?([A-Za-z_][A-Za-z0-9_.-]*)[^\S\n]*=[^\S\n]*/y;
const DOUBLE_QUOTED = /"((?:[^"\\]|\\[^])*)"/y;
const SINGLE_QUOTED = /'([^']*)'/y;

/**
 * Parses `[export] NAME=value` lines. Double-quoted values support escapes such as \n,
 * single-quoted values are literal, and both may span lines. In unquoted values, ` #` starts a
 * comment. Source: Compose Specification, .env file syntax.
 */
export function parseDotEnv(text: string): Result<ReadonlyMap<string, string>, string> {
  const source = text.replace(/^\uFEFF/, "").replaceAll("\r\n", "\n");
  const variables = new Map<string, string>();
  for (let at = 0; at < source.length; at++) {
    const name = matchAt(NAME, source, at);
    const valueAt = at + (name?.[0].length ?? 0);
    const quote = name && source.charAt(valueAt);
    const isQuoted = quote === '"' || quote === "'";
    const quoted = isQuoted
      ? matchAt(quote === '"' ? DOUBLE_QUOTED : SINGLE_QUOTED, source, valueAt)
      : undefined;
    if (isQuoted && !quoted) {
      const line = source.slice(0, valueAt).split("\n").length;
      return err(`line ${line}: the value begins with ${quote}, which is never closed`);
    }
    const newline = source.indexOf("\n", valueAt + (quoted?.[0].length ?? 0));
    const end = newline < 0 ? source.length : newline;
    if (name) {
      const value = quoted ? quoted[1] : withoutComment(source.slice(valueAt, end));
      variables.set(name[1] ?? "", quote === '"' ? unescape(value ?? "") : (value ?? ""));
    }
    at = end;
  }
  return ok(variables);
}

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | undefined {
  pattern.lastIndex = at;
  return pattern.exec(text) ?? undefined;
}

function withoutComment(raw: string): string {
  return raw.replace(/(^|\s)#[^]*$/, "").trim();
}

function unescape(value: string): string {
  return value.replace(/\\([^])/g, (_, character: string) => ESCAPES[character] ?? character);
}

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t" };
