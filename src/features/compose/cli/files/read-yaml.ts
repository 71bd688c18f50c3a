import {
  isAlias,
  isMap,
  isPair,
  isScalar,
  isSeq,
  Composer,
  LineCounter,
  Parser,
  visit,
  type Document,
  type Node,
  type YAMLError,
  type YAMLMap,
} from "yaml";
import { err, ok, type Result } from "../../../../base/result.ts";
import type { Located, LocatedEntry, MergeMark, Position } from "../../core/located.ts";
import { explainYamlError, scalarProblem } from "./yaml-hints.ts";

/** Limits alias expansion ("billion laughs"). Real files stay far below this. */
const MAX_ALIASED_NODES = 1_000_000;
const MAX_DEPTH = 100;
const TOO_DEEP = `the file is nested too deep: at most ${MAX_DEPTH} levels`;

const MARKS = ["!reset", "!override"].flatMap((tag) => [
  { tag, collection: "map" as const, default: false },
  { tag, collection: "seq" as const, default: false },
  { tag, resolve: (value: string) => value, default: false },
]);

/** Parses YAML with source positions. On failure, returns the first error with its position. */
export function readYaml(text: string, file: string): Result<Located, string> {
  return withYamlErrors(text, file, ([document, second], at) => {
    if (!document) {
      throw new YamlError(at(0), 'the file is empty: a Compose file begins with "services:"');
    }
    checkSyntax(document, text, at);
    if (second?.contents) {
      throw new YamlError(
        at(second.range[0]),
        "found a second document: move it to its own file, and pass each file with -c",
      );
    }
    return new Converter(at).convert(document.contents, 0).value;
  });
}

/** Like `readYaml`, for a file with any number of documents. */
export function readYamlDocuments(text: string, file: string): Result<readonly Located[], string> {
  return withYamlErrors(text, file, (documents, at) => {
    const converter = new Converter(at);
    return documents.map((document) => {
      checkSyntax(document, text, at);
      return converter.convert(document.contents, 0).value;
    });
  });
}

type PositionAt = (offset: number) => Position;

function withYamlErrors<T>(
  text: string,
  file: string,
  convert: (documents: readonly Document.Parsed[], at: PositionAt) => T,
): Result<T, string> {
  const lines = new LineCounter();
  const at: PositionAt = (offset) => {
    const { line, col } = lines.linePos(offset);
    return { file, line: Math.max(line, 1), column: Math.max(col, 1) };
  };
  try {
    return ok(convert(documentsIn(text, lines, at), at));
  } catch (error) {
    if (error instanceof YamlError) return err(error.message);
    throw error;
  }
}

function checkSyntax(document: Document.Parsed, text: string, at: PositionAt): void {
  const [error] = document.errors;
  if (!error) return;
  const position = at(errorOffset(document, error));
  throw new YamlError(position, explainYamlError(error, text, position.line));
}

/** The parser reports an unclosed quote where its text ends, which can be many lines later. */
function errorOffset(document: Document.Parsed, { message, pos: [end] }: YAMLError): number {
  if (!message.startsWith("Missing closing")) return end;
  let offset = end;
  visit(document, {
    Scalar: (_, { range }) => {
      if (range?.[1] === end) offset = Math.min(offset, range[0]);
    },
  });
  return offset;
}

function documentsIn(text: string, lines: LineCounter, at: PositionAt): readonly Document.Parsed[] {
  const parser = new DepthLimitedParser(lines.addNewLine, at);
  const composer = new Composer({
    merge: true,
    // The library's duplicate check is quadratic, so `Converter` checks with a map instead.
    uniqueKeys: false,
    customTags: MARKS,
  });
  return [...composer.compose(parser.parse(text))].filter((each) => !isBlank(each));
}

/** Rejects deep nesting early, before the recursive composer can overflow the stack. */
class DepthLimitedParser extends Parser {
  readonly #at: PositionAt;

  constructor(onNewLine: (offset: number) => void, at: PositionAt) {
    super(onNewLine);
    this.#at = at;
  }

  override *next(source: string): ReturnType<Parser["next"]> {
    yield* super.next(source);
    // Some levels use two stack entries. `Converter` enforces the exact limit.
    if (this.stack.length > 2 * MAX_DEPTH + 10)
      throw new YamlError(this.#at(this.offset), TOO_DEEP);
  }
}

/** True for the document that a stray `---` begins. */
function isBlank({ contents, errors }: Document.Parsed): boolean {
  return errors.length === 0 && (!contents || (isScalar(contents) && contents.source === ""));
}

class YamlError extends Error {
  override readonly name = "YamlError";

  constructor({ file, line, column }: Position, message: string) {
    super(`${file}:${line}:${column}: ${message}`);
  }
}

/** A converted value and its node count. An alias shares the result of its anchor. */
interface ConvertedNode {
  readonly value: Located;
  readonly size: number;
}

class Converter {
  readonly #at: PositionAt;
  /** Latest value of each anchor. Undefined while that value is being converted. */
  readonly #anchors = new Map<string, ConvertedNode | undefined>();
  #aliasedNodes = 0;

  constructor(at: PositionAt) {
    this.#at = at;
  }

  convert(node: unknown, depth: number): ConvertedNode {
    const at = this.#positionOf(node);
    if (depth > MAX_DEPTH) {
      throw new YamlError(at, TOO_DEEP);
    }
    if (isAlias(node)) return this.#resolveAlias(node.source, at);
    const anchor = isNode(node) && "anchor" in node ? node.anchor : undefined;
    if (anchor === undefined) return this.#convertPlain(node, at, depth);
    this.#anchors.set(anchor, undefined);
    const converted = this.#convertPlain(node, at, depth);
    this.#anchors.set(anchor, converted);
    return converted;
  }

  #resolveAlias(source: string, at: Position): ConvertedNode {
    const target = this.#anchors.get(source);
    if (!target) {
      const problem = this.#anchors.has(source)
        ? "refers to a value that contains it"
        : "has no anchor before it: define one, or put the text in quotes";
      throw new YamlError(at, `the alias *${source} ${problem}`);
    }
    this.#aliasedNodes += target.size;
    if (this.#aliasedNodes <= MAX_ALIASED_NODES) return target;
    throw new YamlError(
      at,
      `the file is too large: alias expansion exceeds the limit at *${source}`,
    );
  }

  #convertPlain(node: unknown, at: Position, depth: number): ConvertedNode {
    const mark = markOf(node);
    const marked = mark ? { mark } : {};
    if (isMap(node)) {
      const { entries, size } = this.#entries(node, depth);
      return { value: { kind: "map", at, entries, ...marked }, size };
    }
    if (isSeq(node)) {
      const converted = node.items.map((item) => this.convert(item, depth + 1));
      const items = converted.map(({ value }) => value);
      const size = converted.reduce((sum, item) => sum + item.size, 1);
      return { value: { kind: "list", at, items, ...marked }, size };
    }
    checkScalar(node, at);
    return { value: { kind: "scalar", at, ...scalarOf(node), ...marked }, size: 1 };
  }

  #entries(
    map: YAMLMap,
    depth: number,
  ): { readonly entries: ReadonlyMap<string, LocatedEntry>; readonly size: number } {
    const merged = new Map<string, LocatedEntry>();
    const own = new Map<string, LocatedEntry>();
    let size = 1;
    for (const pair of map.items) {
      if (!isPair(pair)) continue;
      const keyAt = this.#positionOf(pair.key);
      checkScalar(pair.key, keyAt);
      if (map.flow === true && isMap(pair.key))
        throw new YamlError(keyAt, '"{{" begins a map: put the text in quotes');
      const key = keyOf(pair.key);
      if (key === "") throw new YamlError(keyAt, "a key must be a string");
      const converted: ConvertedNode = pair.value
        ? this.convert(pair.value, depth + 1)
        : { value: { kind: "scalar", at: keyAt, value: null, text: "" }, size: 1 };
      size += converted.size;
      const { value } = converted;
      const before = own.get(key);
      if (before) {
        throw new YamlError(keyAt, `"${key}" is already defined at line ${before.keyAt.line}`);
      }
      if (key !== "<<") own.set(key, { keyAt, value });
      else this.#mergeInto(merged, value);
    }
    return { entries: new Map([...merged, ...own]), size };
  }

  /** Applies a `<<` merge key. If several maps have a key, the first wins. */
  #mergeInto(merged: Map<string, LocatedEntry>, value: Located): void {
    for (const each of value.kind === "list" ? value.items : [value]) {
      if (each.kind !== "map")
        throw new YamlError(value.at, "<< must be followed by a map or an alias of one");
      for (const [key, entry] of each.entries) {
        if (!merged.has(key)) merged.set(key, entry);
      }
    }
  }

  #positionOf(node: unknown): Position {
    const range = isNode(node) ? node.range : undefined;
    return this.#at(range?.[0] ?? 0);
  }
}

function checkScalar(node: unknown, at: Position): void {
  const problem = isScalar(node) ? scalarProblem(node) : undefined;
  if (problem !== undefined) throw new YamlError(at, problem);
}

function isNode(node: unknown): node is Node {
  return isAlias(node) || isMap(node) || isSeq(node) || isScalar(node);
}

function markOf(node: unknown): MergeMark | undefined {
  const tag = isNode(node) && "tag" in node ? node.tag : undefined;
  return tag === "!reset" ? "reset" : tag === "!override" ? "override" : undefined;
}

/** Returns the source text of a key, even for `NULL`. Returns "" for non-scalar keys. */
function keyOf(key: unknown): string {
  return scalarOf(key).text || (isScalar(key) ? (key.source ?? "") : "");
}

interface ScalarValue {
  readonly value: string | number | boolean | null;
  readonly text: string;
}

function scalarOf(node: unknown): ScalarValue {
  if (!isScalar(node)) return { value: null, text: "" };
  const { value, source } = node;
  if (value === null || value === undefined) return { value: null, text: "" };
  if (typeof value === "string") return { value, text: value };
  if (typeof value === "number" || typeof value === "boolean") {
    return { value, text: source ?? String(value) };
  }
  const text = source ?? "";
  return { value: text, text };
}
