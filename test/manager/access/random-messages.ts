// Builds requests from the protocol files, so that a new field gets values without a change here.

import protobuf from "protobufjs";
import type { Prng } from "../../../src/base/prng.ts";
import type { Codec, Method } from "../../../src/system/rpc.ts";
import * as services from "../../../src/wire/generated/services.ts";
import { loadRoot } from "../../../tools/protos/schema.ts";

export type AnyMethod = Method<unknown, unknown>;
type Plain = Record<string, unknown>;

export const METHODS = Object.values<Readonly<Record<string, AnyMethod>>>(services).flatMap(
  (each) => Object.values(each),
);

const ROOT = loadRoot("proto");
const MAX_DEPTH = 6;

/** Texts that mean something to the cluster, by the name of a field. `key` is for the keys of its map. */
export type Vocabulary = Readonly<Record<string, readonly string[]>>;

export class RandomMessages {
  readonly #prng: Prng;
  readonly #vocabulary: Vocabulary;

  constructor(prng: Prng, vocabulary: Vocabulary) {
    this.#prng = prng;
    this.#vocabulary = vocabulary;
  }

  /** Returns `valid` with a random value in about `share` of its fields. */
  vary<T>(
    { path, request }: { readonly path: string; readonly request: Codec<T> },
    valid: T | undefined,
    share: number,
  ): T {
    const [, service = "", method = ""] = path.split("/");
    const type = ROOT.lookupService(service).methods[method]!.resolvedRequestType!;
    const base = valid === undefined ? {} : type.toObject(type.decode(request.encode(valid)));
    return request.decode(
      type.encode(type.fromObject(this.#message(type, base, share, 0))).finish(),
    );
  }

  #message(type: protobuf.Type, base: Plain, share: number, depth: number): Plain {
    const result = { ...base };
    for (const field of type.fieldsArray) {
      const { name, resolvedType: inner } = field;
      if (inner instanceof protobuf.Type && base[name] && !field.repeated && !field.map)
        result[name] = this.#message(inner, base[name] as Plain, share, depth + 1);
      else if (depth < MAX_DEPTH && this.#prng.unit() < share)
        result[name] = this.#field(field, base[name], share, depth);
    }
    return result;
  }

  #field(field: protobuf.Field, base: unknown, share: number, depth: number): unknown {
    const several = Array.from({ length: 1 + this.#prng.below(6) }, () =>
      this.#value(field, share, depth),
    );
    if (!field.map) return field.repeated ? several : several[0];
    const entries = several.map((value) => [this.#text(`${field.name}.key`), value] as const);
    return { ...(base as Plain | undefined), ...Object.fromEntries(entries) };
  }

  #value(
    { name, type, resolvedType: inner }: protobuf.Field,
    share: number,
    depth: number,
  ): unknown {
    if (inner instanceof protobuf.Type)
      return this.#message(inner, {}, Math.max(share, 0.5), depth + 1);
    if (inner) return this.#prng.pick(Object.values(inner.values));
    if (type === "string") return this.#text(name);
    if (type === "bytes") return Buffer.from(this.#text(name));
    return type === "bool" ? this.#prng.unit() < 0.2 : this.#prng.below(4);
  }

  #text(name: string): string {
    const own = this.#prng.unit() < 0.9 ? this.#vocabulary[name] : undefined;
    return this.#prng.pick(own ?? Object.values(this.#vocabulary).flat());
  }
}
