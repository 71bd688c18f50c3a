import { err, ok, type Result } from "../../../base/result.ts";
import { mapValues } from "./edit.ts";
import { scalarAt, type Located } from "./located.ts";
import type { Report } from "./report.ts";

/** The rules of `docker stack deploy`, or those of `docker compose`. */
export type Dialect = "stack" | "project";

/** The value of a variable, or undefined when it is not set. */
export interface Lookup {
  (name: string): string | undefined;
  /** True for `URL` if an env file has `URL=db:${UNSET}`. A function that wraps a lookup must copy this. */
  readonly isIncomplete?: ((name: string) => boolean) | undefined;
}

export interface InterpolationResult {
  readonly text: string;
  /** Unset variables without a default. They expand to the empty string. */
  readonly unset: readonly string[];
}

/** Limits nested defaults, to prevent a stack overflow. */
const MAX_DEPTH = 100;
const NAME = /[A-Za-z_][A-Za-z0-9_]*/y;
const UNNESTED_WORD = /[^{}]*(?=\})/y;
const PASSWORD_HASH =
  /(?:^|:)\$(?:\d[a-z]?|y|apr1|argon2(?:id|i|d)|scrypt|pbkdf2(?:-sha\d+)?)\$[^${]/;

/** Recognizes crypt(3) and htpasswd hashes with unescaped dollars, such as `admin:$apr1$salt$hash`. */
export function isPasswordHash(text: string): boolean {
  return PASSWORD_HASH.test(text) && !text.includes("${");
}

/**
 * Expands `$A`, `${A}`, `${A:-default}`, `${A-default}`, `${A:?message}`, `${A?message}`,
 * `${A:+instead}` and `${A+instead}`, recursively. `$$` is a literal dollar sign. In a project, so
 * is a dollar that begins no variable, and braces in a default can nest.
 * Source: Compose Specification, interpolation.
 */
export function interpolateAs(
  dialect: Dialect,
  text: string,
  lookup: Lookup,
): Result<InterpolationResult, string> {
  return new Interpolator(text, lookup, dialect).readAll();
}

class Interpolator {
  readonly unset = new Set<string>();
  readonly #text: string;
  readonly #lookup: Lookup;
  readonly #dialect: Dialect;
  #at = 0;
  #depth = 0;
  /** Positive inside an unused default, where unset variables are not reported. */
  #skipDepth = 0;

  constructor(text: string, lookup: Lookup, dialect: Dialect) {
    this.#text = text;
    this.#lookup = lookup;
    this.#dialect = dialect;
  }

  readAll(): Result<InterpolationResult, string> {
    const replaced = this.#read(false);
    return replaced.ok ? ok({ text: replaced.value, unset: [...this.unset] }) : replaced;
  }

  /** Reads to the end of the text or, with `isInside`, to the closing brace. */
  #read(isInside: boolean): Result<string, string> {
    let replaced = "";
    let openBraces = 0;
    while (this.#at < this.#text.length) {
      const character = this.#text.charAt(this.#at);
      if (isInside && character === "}" && openBraces-- === 0) return ok(replaced);
      if (character === "{" && this.#dialect === "project") openBraces++;
      if (character !== "$") {
        replaced += character;
        this.#at++;
        continue;
      }
      const value = this.#readVariable();
      if (!value.ok) return value;
      replaced += value.value;
    }
    return isInside
      ? err('a "${" is never closed: add "}", or write "$$" for a dollar')
      : ok(replaced);
  }

  #readVariable(): Result<string, string> {
    const next = this.#text.charAt(++this.#at);
    if (next === "$") {
      this.#at++;
      return ok("$");
    }
    if (next === "{") {
      this.#at++;
      return this.#readBraced();
    }
    const name = this.#name();
    if (name === undefined) {
      if (this.#dialect === "project") return ok("$");
      return err(`"$${next}" is not a variable: write "$$" for a dollar, or "\${NAME}"`);
    }
    return ok(this.#value(name));
  }

  #readBraced(): Result<string, string> {
    const name = this.#name();
    if (name === undefined) {
      return err('"${" is not followed by the name of a variable: write "$$" for a dollar');
    }
    const [operator] = /^(?::?[-?+]|\})/.exec(this.#text.slice(this.#at)) ?? [];
    if (operator === undefined) {
      return err(
        `missing "}" after "\${${name}": use \${${name}}, \${${name}:-default} or \${${name}:?message}`,
      );
    }
    if (operator === "}") {
      this.#at++;
      return ok(this.#value(name));
    }
    this.#at += operator.length;
    return this.#applyOperator(name, operator);
  }

  #applyOperator(name: string, operator: string): Result<string, string> {
    if (this.#depth >= MAX_DEPTH) {
      return err(`the variables are nested too deep: at most ${MAX_DEPTH} levels`);
    }
    const value = this.#lookup(name);
    const isSet = operator.startsWith(":") ? (value ?? "") !== "" : value !== undefined;
    const isWordUsed = operator.endsWith("+") ? isSet : !isSet;
    if (!isWordUsed) this.#skipDepth++;
    this.#depth++;
    const word = this.#readWord();
    this.#depth--;
    if (!isWordUsed) this.#skipDepth--;
    if (!word.ok) return word;
    this.#at++; // Skip the closing brace.
    if (operator.endsWith("+")) return ok(isSet ? word.value : "");
    if (isSet) return ok(value ?? "");
    if (operator.endsWith("-") || this.#skipDepth > 0) return ok(word.value);
    return err(
      `required variable ${name} is missing a value${word.value === "" ? "" : `: ${word.value}`}: ` +
        "set it in the environment or in .env",
    );
  }

  /** Reads the text after an operator. As in Docker, a hash or a lone dollar in it is literal. */
  #readWord(): Result<string, string> {
    UNNESTED_WORD.lastIndex = this.#at;
    const [word = ""] = UNNESTED_WORD.exec(this.#text) ?? [];
    const hasLoneDollar =
      this.#dialect === "stack" && /\$(?![A-Za-z_])/.test(word.replaceAll("$$", ""));
    if (!hasLoneDollar && !isPasswordHash(word)) return this.#read(true);
    this.#at += word.length;
    return ok(word);
  }

  #name(): string | undefined {
    NAME.lastIndex = this.#at;
    const [name] = NAME.exec(this.#text) ?? [];
    if (name !== undefined) this.#at += name.length;
    return name;
  }

  #value(name: string): string {
    const value = this.#lookup(name);
    if (value === undefined && this.#skipDepth === 0) this.unset.add(name);
    return value ?? "";
  }
}

/** Interpolates all string values below a node. Keys are not interpolated. */
export function interpolateNode(
  node: Located,
  path: string,
  options: { readonly lookup: Lookup; readonly report: Report; readonly dialect: Dialect },
): Located {
  const { lookup, report, dialect } = options;
  switch (node.kind) {
    case "scalar": {
      if (typeof node.value !== "string" || !node.value.includes("$")) return node;
      const used: string[] = [];
      const replaced = interpolateAs(dialect, node.value, (name) => {
        used.push(name);
        return lookup(name);
      });
      if (!replaced.ok) {
        report.error(node.at, path, replaced.error);
        return node;
      }
      for (const name of replaced.value.unset) {
        report.warn(node.at, path, `variable ${name} is not set: using an empty string`);
      }
      const hasUnset =
        replaced.value.unset.length > 0 || used.some((name) => lookup.isIncomplete?.(name));
      const at = hasUnset ? { ...node.at, hasUnset } : node.at;
      return { ...node, ...scalarAt(at, replaced.value.text) };
    }
    case "list": {
      const items = node.items.map((item, index) =>
        interpolateNode(item, `${path}.${index}`, options),
      );
      return { ...node, items };
    }
    case "map":
      return mapValues(node, (value, key) =>
        interpolateNode(value, path === "" ? key : `${path}.${key}`, options),
      );
  }
}
