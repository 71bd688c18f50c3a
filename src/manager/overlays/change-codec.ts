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

/** A follower forwards the leader's messages, and so sends the bytes that it received. */
const received = new WeakMap<OverlayChange, Uint8Array>();

/** The managers' codec for the stream of changes. Nodes read it with `OverlayChangeCodec`. */
export const SharingChangeCodec: Codec<OverlayChange> = {
  encode(change) {
    const { peers, endpoints, services, ...own } = change;
    return (
      received.get(change) ??
      concatBytes([
        encode(own),
        ...peers.map(encodePeer),
        ...endpoints.map(encodeEndpoint),
        ...services.map(encodeService),
      ])
    );
  },
  decode(bytes) {
    const change = OverlayChangeCodec.decode(bytes);
    received.set(change, new Uint8Array(bytes));
    return change;
  },
};

/** Returns a copy, because a slice of Node.js's buffer pool would keep all of the pool alive. */
function encode(fields: Partial<OverlayChange>): Uint8Array {
  return new Uint8Array(OverlayChangeCodec.encode(makeOverlayChange(fields)));
}
