import type { Action } from "../store/action.ts";
import { fromStoreAction, toStoreAction } from "../store/action.ts";
import { makeInternalRaftRequest } from "../../model/generated/types.ts";
import { InternalRaftRequestCodec } from "../../wire/generated/codecs.ts";

/** Encodes actions as entry data, without a request id. */
export function encodeActions(actions: readonly Action[]): Uint8Array {
  return InternalRaftRequestCodec.encode(
    makeInternalRaftRequest({ action: actions.map(toStoreAction) }),
  );
}

/**
 * Joins a request id and encoded transactions into one entry. Concatenating protobuf messages
 * merges their repeated fields, so nothing is re-encoded.
 */
export function joinEntry(id: bigint, parts: readonly Uint8Array[]): Uint8Array {
  const head = InternalRaftRequestCodec.encode(makeInternalRaftRequest({ id }));
  return concatenate([head, ...parts]);
}

export function concatenate(parts: readonly Uint8Array[]): Uint8Array {
  const joined = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    joined.set(part, at);
    at += part.length;
  }
  return joined;
}

/** Throws `invalidArgument` for malformed data and `unimplemented` for unknown actions. */
export function decodeActions(data: Uint8Array): readonly Action[] {
  return InternalRaftRequestCodec.decode(data).action.map(fromStoreAction);
}
