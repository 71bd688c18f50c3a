import { OperationalError } from "../base/errors.ts";
import {
  NetworkdbGossipMessage_Type,
  type NetworkdbGossipMessage,
  type NetworkdbNetworkPushPull,
  type NetworkdbTableEvent,
} from "../model/generated/types.ts";
import {
  NetworkdbCompoundMessageCodec,
  NetworkdbGossipMessageCodec,
  NetworkdbNetworkPushPullCodec,
  NetworkdbTableEventCodec,
} from "../wire/generated/codecs.ts";

const TYPE = NetworkdbGossipMessage_Type;
/** Compound messages that are nested more deeply are dropped. */
const MAX_DEPTH = 4;

/** Decodes a NetworkDB message, and replaces compound messages with their parts. */
export function partsOf(payload: Uint8Array, depth = 0): readonly NetworkdbGossipMessage[] {
  const message = NetworkdbGossipMessageCodec.decode(payload);
  if (message.type !== TYPE.COMPOUND) return [message];
  if (depth >= MAX_DEPTH) return [];
  const { messages } = NetworkdbCompoundMessageCodec.decode(message.data);
  return messages.flatMap((part) => partsOf(part.payload, depth + 1));
}

export function tableEventsOf(
  parts: readonly NetworkdbGossipMessage[],
): readonly NetworkdbTableEvent[] {
  return parts
    .filter(({ type }) => type === TYPE.TABLE_EVENT)
    .map(({ data }) => NetworkdbTableEventCodec.decode(data));
}

/** Decodes the user state of a push/pull, which lists the networks of all members. */
export function decodeNetworkState(userState: Uint8Array): NetworkdbNetworkPushPull {
  const { type, data } = NetworkdbGossipMessageCodec.decode(userState);
  if (type !== TYPE.PUSH_PULL) {
    throw new OperationalError("invalidArgument", "The push/pull contains no network state");
  }
  return NetworkdbNetworkPushPullCodec.decode(data);
}
