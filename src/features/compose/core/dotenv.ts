import { err, ok, type Result } from "../../../base/result.ts";
import { interpolateAs, isPasswordHash, type Dialect, type Lookup } from "./interpolate.ts";

const NAME = /[^\S\n]*(?:export[^\S\n]+)?([\p{L}\w][\p{L}\w.[\]-]*)[^\S\n]*(?:=|:(?=\s))/uy;
const BLANKS = /[^\S\n]*/y;
const REST_OF_LINE = /[^\n]*/y;
const DOUBLE_QUOTED = /"((?:[^"\\]|\\[^])*)"/y;
/** `\'` is an escaped quote, except at the end of the value, as in 'C:\data\'. */
const SINGLE_QUOTED: Readonly<Record<Dialect, RegExp>> = {
  stack: /'((?:[^']|(?<=\\)'(?![^\S\n]*(?:;[^\S\n]*)?(?:#|\n|$)))*)'/y,
  // As in Compose, a `#` after it begins no comment if the line has another quote.
  project: /'((?:[^']|(?<=\\)'(?=[^\n]*'|[^\S\n]*[^\s;#]))*)'/y,
};
const ESCAPES: Readonly<Record<string, string>> = {
  n: "\n",
  r: "\r",
  t: "\t",
  '"': '"',
  "'": "'",
  "\\": "\\",
};

export interface DotEnvOptions {
  /** The process environment, which overrides the file's own variables. */
  readonly environment: Lookup;
  /** Variables of earlier files. */
  readonly earlier: ReadonlyMap<string, string>;
  readonly warn: (message: string) => void;
  /** Called with each variable whose value uses an unset one. */
  readonly onUnset?: (name: string) => void;
}

interface RawValue {
  /** Text between the quotes, with escapes and variables intact. */
  readonly text: string;
  readonly quote: '"' | "'" | undefined;
  /** Offset of the end of the value's last line. */
  readonly end: number;
}

/**
 * Parses `[export] NAME=value` lines. Double-quoted values support escapes such as \n,
 * single-quoted values are literal, and both may span lines. In unquoted values, ` #` starts a
 * comment. Only with `options` are variables expanded, and does a bare name inherit its value.
 * Messages never quote a value.
 * Source: Compose Specification, .env file syntax.
 */
export function parseDotEnvAs(
  dialect: Dialect,
  text: string,
  options: DotEnvOptions | undefined,
): Result<ReadonlyMap<string, string>, string> {
  const source = text.replace(/^\uFEFF/, "").replaceAll("\r\n", "\n");
  const variables = new Map<string, string>();
  const lookup: Lookup | undefined =
    options &&
    ((name) => options.environment(name) ?? variables.get(name) ?? options.earlier.get(name));
  let line = 1;
  const warn = (message: string): void => options?.warn(`line ${line}: ${message}`);
  for (let at = 0; at < source.length; at++, line++) {
    const [assignment = "", name] = matchAt(NAME, source, at);
    if (name === undefined) {
      const [rest = ""] = matchAt(REST_OF_LINE, source, at);
      const content = withoutComment(` ${rest}`);
      if (content.includes("=")) {
        return err(`line ${line}: invalid variable name: use letters, digits and underscores`);
      }
      const [, bareName] = /^(?:export\s+)?(\w*)$/.exec(content) ?? [];
      const inherited = bareName ? options?.environment(bareName) : undefined;
      if (bareName === undefined) warn("is ignored: write NAME=value");
      else if (inherited !== undefined) variables.set(bareName, inherited);
      at += rest.length;
      continue;
    }
    const raw = readValue(source, at + assignment.length, dialect);
    if (!raw.ok) return err(`line ${line}: ${raw.error}`);
    const onUnset = (message: string): void => {
      warn(message);
      options?.onUnset?.(name);
    };
    const value = expand(raw.value, lookup, onUnset, dialect);
    if (!value.ok) return err(`line ${line}: ${name}: ${value.error}`);
    variables.set(name, value.value);
    line += raw.value.text.split("\n").length - 1;
    at = raw.value.end;
  }
  return ok(variables);
}

function readValue(source: string, at: number, dialect: Dialect): Result<RawValue, string> {
  const [blanks = ""] = matchAt(BLANKS, source, at);
  const start = at + blanks.length;
  const quote = source.charAt(start);
  if (/[“„‘]/.test(quote)) return err(`the value begins with a typographic quote: use " or '`);
  if (quote !== '"' && quote !== "'") {
    const [rest = ""] = matchAt(REST_OF_LINE, source, at);
    return ok({ text: withoutComment(rest), quote: undefined, end: at + rest.length });
  }
  const [quoted, text = ""] = matchAt(
    quote === '"' ? DOUBLE_QUOTED : SINGLE_QUOTED[dialect],
    source,
    start,
  );
  if (quoted === undefined) return err(`the value begins with ${quote}, which is never closed`);
  const [rest = ""] = matchAt(REST_OF_LINE, source, start + quoted.length);
  if (!["", ";"].includes(withoutComment(` ${rest}`))) {
    return err(
      `text follows the closing ${quote}: put the whole value in double quotes, and write \\" inside`,
    );
  }
  return ok({ text, quote, end: start + quoted.length + rest.length });
}

/** Limits a value that doubles from line to line. Larger than any service spec. */
const MAX_VALUE_LENGTH = 2 << 20;

function expand(
  { text, quote }: RawValue,
  lookup: Lookup | undefined,
  onUnset: (message: string) => void,
  dialect: Dialect,
): Result<string, string> {
  if (quote === "'") return ok(text.replaceAll("\\'", "'"));
  const isLiteral = lookup === undefined || isPasswordHash(text);
  const dollar = isLiteral ? "$" : "$$";
  const unescaped = quote
    ? text.replace(/\\([^])/g, (escape, next: string) =>
        next === "$" ? dollar : (ESCAPES[next] ?? escape),
      )
    : text;
  if (isLiteral || !text.includes("$")) return ok(unescaped);
  // Unlike in a Compose file, a dollar that begins no variable is literal.
  const expanded = interpolateAs(
    dialect,
    unescaped.replace(/\$\$|\$(?![A-Za-z_{])/g, () => "$$"),
    lookup,
  );
  if (!expanded.ok) {
    return err(
      "a ${…} is malformed or requires a variable that is not set: correct it, or put the value in single quotes",
    );
  }
  for (const name of expanded.value.unset) {
    // Without braces, the name may be the rest of a password.
    const subject = text.includes(`\${${name}}`) ? `variable ${name}` : 'the variable after "$"';
    onUnset(`${subject} is not set: using an empty string. Single quotes keep a "$" literal`);
  }
  const value = expanded.value.text;
  return value.length > MAX_VALUE_LENGTH ? err("the expanded value exceeds 2 MiB") : ok(value);
}

function matchAt(pattern: RegExp, text: string, at: number): readonly (string | undefined)[] {
  pattern.lastIndex = at;
  return pattern.exec(text) ?? [];
}

function withoutComment(raw: string): string {
  return raw.replace(/\s#[^]*$/, "").trim();
}
