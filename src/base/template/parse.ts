import { err, ok, type Result } from "../result.ts";
import { shortened } from "../text.ts";
import { ExecutionError, type TemplateBudget } from "./budget.ts";
import type { TemplateNode, Pipeline, Term } from "./syntax.ts";

/** Nesting limit for parentheses and branches, to prevent a stack overflow. */
const MAX_DEPTH = 200;
/** Errors quote the template, which may be long. */
export const MAX_ERROR_LENGTH = 1_000;
/** Parsing one character of an action takes about as long as copying this many. */
const PARSE_WORK = 12;

/** Syntax error. `parseTemplate` converts it to a `Result`. */
class TemplateError extends Error {
  override readonly name = "TemplateError";
}

/** Parses the formatting subset of Go's text/template in linear time, charged to `budget`. */
export function parseTemplate(
  text: string,
  budget?: TemplateBudget,
): Result<readonly TemplateNode[], string> {
  try {
    return ok(parseNodes(new Queue(splitActions(text, budget)), "", 0));
  } catch (error) {
    const isExpected = error instanceof TemplateError || error instanceof ExecutionError;
    if (isExpected) return err(shortened(error.message, MAX_ERROR_LENGTH));
    throw error;
  }
}

/** Cursor over an array, which avoids the linear cost of `Array.shift`. */
class Queue<T> {
  readonly #items: readonly T[];
  #position = 0;

  constructor(items: readonly T[]) {
    this.#items = items;
  }

  peek(ahead = 0): T | undefined {
    return this.#items[this.#position + ahead];
  }

  take(): T | undefined {
    return this.#items[this.#position++];
  }
}

function incrementDepth(depth: number): number {
  if (depth < MAX_DEPTH) return depth + 1;
  throw new TemplateError(`nested deeper than ${MAX_DEPTH} levels`);
}

type Part =
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "action"; readonly text: string };

/** Splits at `{{` and `}}`. The forms `{{- ` and ` -}}` trim adjacent whitespace. */
function splitActions(text: string, budget: TemplateBudget | undefined): Part[] {
  const parts: Part[] = [];
  let at = 0;
  let trimsStart = false;
  for (;;) {
    const open = text.indexOf("{{", at);
    const before = text.slice(at, open < 0 ? undefined : open);
    const trimsEnd = open >= 0 && /^-\s/.test(text.slice(open + 2, open + 4));
    const trimmed = trimsStart ? before.trimStart() : before;
    const literal = trimsEnd ? trimmed.trimEnd() : trimmed;
    if (literal !== "") parts.push({ kind: "text", text: literal });
    if (open < 0) return parts;

    const start = open + (trimsEnd ? 3 : 2);
    const close = endOfAction(text, start);
    budget?.spend(PARSE_WORK * (close + 2 - open));
    trimsStart = /^\s-$/.test(text.slice(Math.max(start, close - 2), close));
    const action = text.slice(start, close - (trimsStart ? 1 : 0)).trim();
    if (!action.startsWith("/*")) parts.push({ kind: "action", text: action });
    at = close + 2;
  }
}

/** Returns the index of the `}}` that closes the action or comment. */
function endOfAction(text: string, start: number): number {
  const comment = /\s*\/\*/y;
  comment.lastIndex = start;
  if (comment.test(text)) {
    const end = text.indexOf("*/", comment.lastIndex);
    if (end < 0) throw new TemplateError('unclosed comment: "/*" needs its "*/"');
    const close = text.indexOf("}}", end);
    if (close < 0 || !/^\s*-?$/.test(text.slice(end + 2, close))) {
      throw new TemplateError('comment ends before closing delimiter: "*/" needs its "}}"');
    }
    return close;
  }
  const token = /"(?:\\.|[^"\\])*"|`[^`]*`|\}\}|["`]/g;
  token.lastIndex = start;
  for (let match = token.exec(text); match; match = token.exec(text)) {
    if (match[0] === "}}") return match.index;
    if (match[0].length === 1) throw new TemplateError("unterminated quoted string");
  }
  throw new TemplateError('unclosed action: "{{" needs its "}}"');
}

/** Parses up to the `{{end}}` or `{{else}}` that matches `opener`, without consuming it. */
function parseNodes(parts: Queue<Part>, opener: string, depth: number): TemplateNode[] {
  const nodes: TemplateNode[] = [];
  for (let part = parts.peek(); part !== undefined; part = parts.peek()) {
    if (part.kind === "text") {
      nodes.push(part);
      parts.take();
      continue;
    }
    const [, word = "", rest = ""] = /^([a-z]*)\s*([^]*)$/.exec(part.text) ?? [];
    if (word === "end" || word === "else") {
      if (opener === "") throw new TemplateError(`unexpected {{${word}}}`);
      return nodes;
    }
    parts.take();
    if (word === "if" || word === "with" || word === "range") {
      nodes.push(parseBranch(parts, word, rest, incrementDepth(depth)));
    } else {
      nodes.push({ kind: "print", pipeline: parsePipeline(part.text) });
    }
  }
  if (opener !== "") throw new TemplateError(`unexpected EOF: {{${opener}}} needs its {{end}}`);
  return nodes;
}

function parseBranch(
  parts: Queue<Part>,
  kind: "if" | "with" | "range",
  text: string,
  depth: number,
): TemplateNode {
  const pipeline = parsePipeline(text);
  const body = parseNodes(parts, kind, depth);
  const closing = parts.take()?.text ?? "end";
  if (closing === "end") return { kind, pipeline, body, otherwise: [] };

  const [, chained, condition = ""] = /^else\s+(if|with)\b([^]*)$/.exec(closing) ?? [];
  if (chained === "if" || chained === "with") {
    const otherwise = [parseBranch(parts, chained, condition, incrementDepth(depth))];
    return { kind, pipeline, body, otherwise };
  }
  const otherwise = parseNodes(parts, kind, depth);
  parts.take();
  return { kind, pipeline, body, otherwise };
}

const TOKEN =
  /\s*("(?:\\.|[^"\\])*"|`[^`]*`|:=|[|(),]|-?\d+(?:\.\d+)?|\$\w*|\.\w*|[A-Za-z_]\w*)(?=([^]?))/y;

interface Token {
  readonly text: string;
  /** True if a field access follows directly, as in `).Name` or `$x.Name`. */
  readonly joined: boolean;
}

function tokenize(text: string): Token[] {
  const found: Token[] = [];
  const pattern = new RegExp(TOKEN);
  const source = text.trimEnd();
  while (pattern.lastIndex < source.length) {
    const at = pattern.lastIndex;
    const [, token, next] = pattern.exec(source) ?? [];
    if (token === undefined) {
      const rest = shortened(source.slice(at).trim(), MAX_ERROR_LENGTH / 2);
      throw new TemplateError(`unexpected ${JSON.stringify(rest)} in {{${text}}}`);
    }
    found.push({ text: token, joined: next === "." });
  }
  return found;
}

function parsePipeline(text: string): Pipeline {
  const queue = new Queue(tokenize(text));
  const pipeline = takePipeline(queue, 0);
  const rest = queue.peek();
  if (rest) throw new TemplateError(`unexpected "${rest.text}" in {{${text}}}`);
  return pipeline;
}

function takePipeline(queue: Queue<Token>, depth: number): Pipeline {
  const declares = takeDeclarations(queue);
  const commands: Term[][] = [[]];
  for (let token = queue.peek(); token !== undefined && token.text !== ")"; token = queue.peek()) {
    if (token.text === "|") {
      queue.take();
      commands.push([]);
    } else {
      commands.at(-1)?.push(takeTerm(queue, depth));
    }
  }
  if (commands.some((terms) => terms.length === 0)) {
    throw new TemplateError("missing value for command");
  }
  return { declares, commands };
}

/** Parses `$value :=` or `$key, $value :=`. */
function takeDeclarations(queue: Queue<Token>): string[] {
  const text = (ahead: number): string => queue.peek(ahead)?.text ?? "";
  const count = text(1) === ":=" ? 1 : text(1) === "," && text(3) === ":=" ? 2 : 0;
  const names: string[] = [];
  while (names.length < count) {
    const name = queue.take()?.text ?? "";
    if (!name.startsWith("$")) throw new TemplateError(`unexpected "${name}" before ":="`);
    names.push(name);
    queue.take(); // Skip the "," or ":=".
  }
  return names;
}

function takeTerm(queue: Queue<Token>, depth: number): Term {
  const token = queue.take();
  const text = token?.text ?? "";
  if (text.startsWith(".")) return { kind: "dot", path: takePath(queue, token, text) };
  if (text.startsWith("$")) return { kind: "variable", name: text, path: takePath(queue, token) };
  if (text === "(") {
    const pipeline = takePipeline(queue, incrementDepth(depth));
    const closing = queue.take();
    if (closing === undefined) throw new TemplateError("unclosed left paren");
    return { kind: "group", pipeline, path: takePath(queue, closing) };
  }
  if (text.startsWith('"')) return { kind: "literal", value: unquote(text) };
  if (text.startsWith("`")) return { kind: "literal", value: text.slice(1, -1) };
  if (/^-?\d/.test(text)) return { kind: "literal", value: Number(text) };
  if (text === "true" || text === "false") return { kind: "literal", value: text === "true" };
  if (text === "nil") return { kind: "literal", value: undefined };
  if (/^[A-Za-z_]/.test(text)) return { kind: "function", name: text };
  throw new TemplateError(`unexpected "${text}"`);
}

/** Parses a field chain such as `.Spec.Name`. */
function takePath(queue: Queue<Token>, start: Token | undefined, first = ""): string[] {
  const path = first.length > 1 ? [first.slice(1)] : [];
  for (let last = start; last?.joined === true;) {
    last = queue.take();
    if (last !== undefined) path.push(last.text.slice(1));
  }
  return path;
}

function unquote(text: string): string {
  return text
    .slice(1, -1)
    .replace(/\\(u[0-9a-fA-F]{4}|x[0-9a-fA-F]{2}|.)/g, (_, code: string) => escapeOf(code));
}

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "\r" };

function escapeOf(code: string): string {
  if (code.length === 1) return ESCAPES[code] ?? code;
  const unit = parseInt(code.slice(1), 16);
  // Surrogates are invalid. Source: Go's strconv.Unquote.
  if (unit >= 0xd800 && unit <= 0xdfff) throw new TemplateError(`invalid escape "\\${code}"`);
  return String.fromCharCode(unit);
}
