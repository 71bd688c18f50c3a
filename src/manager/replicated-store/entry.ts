import { concatBytes } from "../../base/bytes/bytes.ts";
import { OperationalError, upgradeRequired } from "../../base/errors.ts";
import { err, ok, type Result } from "../../base/result.ts";
import { fromStoreAction, toStoreAction, type Action } from "../store/action.ts";
import { makeInternalRaftRequest } from "../../model/generated/types.ts";
import { InternalRaftRequestCodec } from "../../wire/generated/codecs.ts";
import { UnsafeIntegerError } from "../../wire/runtime.ts";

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
  return concatBytes([head, ...parts]);
}

/** Throws `invalidArgument` for malformed data and `unimplemented` for unknown actions. */
export function decodeActions(data: Uint8Array): readonly Action[] {
  return InternalRaftRequestCodec.decode(data).action.map(fromStoreAction);
}

/**
 * Throws `upgradeRequired` for an entry that a newer manager may be able to apply: skipping it would
 * make the replicas diverge. Returns an error for a number out of range, which Docker and earlier
 * releases can write, and which every release skips.
 */
export function decodeEntry(
  index: number,
  data: Uint8Array,
): Result<readonly Action[], OperationalError> {
  try {
    return ok(decodeActions(data));
  } catch (error) {
    if (!(error instanceof OperationalError)) throw error;
    if (error.cause instanceof UnsafeIntegerError) return err(error);
    throw upgradeRequired(`Cannot decode log entry ${index} (${error.message})`, error);
  }
}
