// Concatenating protobuf messages merges their repeated fields, so each peer, endpoint and service
// is encoded once for all nodes, as a change of its own.

import { concatBytes } from "../../base/bytes/bytes.ts";
import { memoize } from "../../base/object/memoize.ts";
import {
  makeOverlayChange,
  type OverlayChange,
  type OverlayEndpoint,
  type OverlayPeer,
  type OverlayService,
} from "../../model/generated/types.ts";
import type { Codec } from "../../system/rpc.ts";
import { OverlayChangeCodec } from "../../wire/generated/codecs.ts";

export const encodeEndpoint = memoize((each: OverlayEndpoint) => encode({ endpoints: [each] }));
export const encodePeer = memoize((each: OverlayPeer) => encode({ peers: [each] }));
const encodeService = memoize((each: OverlayService) => encode({ services: [each] }));

/** The leader's bytes of each change that a follower forwards. */
const received = new WeakMap<OverlayChange, Uint8Array>();

/** The managers' codec for the stream of changes. Nodes read it with `OverlayChangeCodec`. */
export const SharingChangeCodec: Codec<OverlayChange> = {
  encode: (change) => received.get(change) ?? joinEntries(change),
  decode(reused) {
    const bytes = new Uint8Array(reused);
    const change = decodeOnUse(bytes);
    received.set(change, bytes);
    return change;
  },
};

function joinEntries({ peers, endpoints, services, ...own }: OverlayChange): Uint8Array {
  return concatBytes([
    encode(own),
    ...peers.map(encodePeer),
    ...endpoints.map(encodeEndpoint),
    ...services.map(encodeService),
  ]);
}

/** After an election, a follower forwards dozens of full states. Only its own agent reads one. */
function decodeOnUse(bytes: Uint8Array): OverlayChange {
  let decoded: OverlayChange | undefined;
  const change = makeOverlayChange();
  for (const field of Object.keys(change)) {
    const get = (): unknown => Reflect.get((decoded ??= OverlayChangeCodec.decode(bytes)), field);
    Object.defineProperty(change, field, { get });
  }
  return change;
}

/** Returns a copy, because a slice of Node.js's buffer pool would keep all of the pool alive. */
function encode(fields: Partial<OverlayChange>): Uint8Array {
  return new Uint8Array(OverlayChangeCodec.encode(makeOverlayChange(fields)));
}
