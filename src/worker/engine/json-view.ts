import { OperationalError } from "../../base/errors.ts";
import { tryParseJson } from "../../base/json.ts";
import { isRecord } from "../../base/object/is-record.ts";

/**
 * Lenient JSON reader: missing or mistyped fields read as empty, because the fields an engine sends
 * depend on its version.
 */
export class JsonView {
  readonly #value: unknown;

  constructor(value: unknown) {
    this.#value = value;
  }

  /** Invalid JSON yields an empty view. Never use this for state that the caller acts on. */
  static parse(text: string): JsonView {
    return new JsonView(tryParseJson(text));
  }

  /** Throws on invalid JSON. The error names `source`, but not the text, which may hold secrets. */
  static parseStrict(text: string, source: string): JsonView {
    const view = JsonView.parse(text);
    if (view.#value !== undefined) return view;
    throw new OperationalError("unavailable", `Cannot understand ${source}: it is not valid JSON`);
  }

  /** Like `items`, but throws unless the value is an array. */
  requireList(source: string): JsonView[] {
    if (Array.isArray(this.#value)) return this.items();
    throw new OperationalError("unavailable", `Cannot understand ${source}: it is not a list`);
  }

  at(...path: readonly string[]): JsonView {
    let value = this.#value;
    for (const key of path) {
      value = isRecord(value) && Object.hasOwn(value, key) ? value[key] : undefined;
    }
    return new JsonView(value);
  }

  get exists(): boolean {
    return this.#value !== undefined && this.#value !== null;
  }

  text(): string {
    return typeof this.#value === "string" ? this.#value : "";
  }

  number(): number {
    return typeof this.#value === "number" ? this.#value : 0;
  }

  isTrue(): boolean {
    return this.#value === true;
  }

  fields(): Readonly<Record<string, unknown>> {
    return isRecord(this.#value) ? this.#value : {};
  }

  items(): JsonView[] {
    return Array.isArray(this.#value) ? this.#value.map((item) => new JsonView(item)) : [];
  }

  /** Returns an object's entries, sorted by key. */
  entries(): [string, JsonView][] {
    if (!isRecord(this.#value)) return [];
    const entries = Object.entries(this.#value).sort(([a], [b]) => (a < b ? -1 : 1));
    return entries.map(([key, value]) => [key, new JsonView(value)]);
  }
}
