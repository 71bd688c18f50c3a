import type { Node, VolumeChunk } from "../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { newId } from "../../../system/entropy.ts";
import type { CommandCall } from "./command-call.ts";
import type { OrderRequest } from "./order-relay.ts";

/** Additions to the two orders of a copy. Empty if the leader relays all data. */
export interface LinkPlan {
  readonly source?: Pick<OrderRequest, "link">;
  readonly target?: Pick<OrderRequest, "link">;
}

/** Plans a direct link if one end is a manager. If it is the leader, the relay is already direct. */
export function planLink(
  { managers, entropy }: Pick<CommandCall, "managers" | "entropy">,
  source: Node,
  target: Node,
  afterBytes = 0,
): LinkPlan {
  const canLink = (node: Node): boolean =>
    node.id !== managers.leaderId && hasFeature(node, FEATURES.directCopies);
  if (source.id === target.id || ![source, target].every(canLink)) return {};
  const server = [target, source].find((node) => managers.addressOf(node.id));
  if (!server) return {};
  const id = newId(entropy);
  const towards = (peer: Node): Pick<OrderRequest, "link"> => {
    const address = peer === server ? (managers.addressOf(peer.id) ?? "") : "";
    return { link: { id, peerId: peer.id, address, isSource: peer === target, afterBytes } };
  };
  return { source: towards(target), target: towards(source) };
}

/** Counts the data that a chunk carries, or that has taken the direct link in its place. */
export function bytesOf({ data, directBytes }: VolumeChunk): number {
  return data.length + directBytes;
}
