import { stringifyJson } from "../../../base/json.ts";
import type { JsonCodec } from "./json-codec.ts";

/** Each of the two generations holds about 25,000 tasks. */
const GENERATION_CHARS = 16 * 2 ** 20;

/**
 * Caches the JSON text of immutable objects, so that polled lists are serialized once. Two
 * generations approximate LRU eviction and limit the size to about twice `generationChars`. Keys
 * are held weakly.
 */
export class TextCache<T extends object> {
  readonly #codec: JsonCodec<T>;
  readonly #generationChars: number;
  #young = new WeakMap<T, string>();
  #old = new WeakMap<T, string>();
  #youngChars = 0;

  constructor(codec: JsonCodec<T>, generationChars = GENERATION_CHARS) {
    this.#codec = codec;
    this.#generationChars = generationChars;
  }

  textOf(object: T): string {
    const young = this.#young.get(object);
    if (young !== undefined) return young;
    const text = this.#old.get(object) ?? stringifyJson(this.#codec.write(object));
    this.#young.set(object, text);
    this.#youngChars += text.length;
    if (this.#youngChars >= this.#generationChars) {
      this.#old = this.#young;
      this.#young = new WeakMap();
      this.#youngChars = 0;
    }
    return text;
  }
}
