import type { Node, VolumeChunk } from "../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { newId } from "../../../system/entropy.ts";
import type { CommandCall } from "./command-call.ts";
import type { OrderRequest } from "./order-relay.ts";

/** Additions to the two orders of a copy. */
export interface LinkPlan {
  readonly source: Pick<OrderRequest, "link" | "mayCompress">;
  readonly target?: Pick<OrderRequest, "link">;
}

/** Plans a copy in which the leader relays all data. An older source ignores `mayCompress`. */
export function planRelay(target: Node): LinkPlan {
  return { source: { mayCompress: hasFeature(target, FEATURES.compressedCopies) } };
}

/** Plans a direct link if one end is a manager. If it is the leader, the relay is already direct. */
export function planLink(
  { managers, entropy }: Pick<CommandCall, "managers" | "entropy">,
  source: Node,
  target: Node,
  afterBytes = 0,
): LinkPlan {
  const relayed = planRelay(target);
  const canLink = (node: Node): boolean =>
    node.id !== managers.leaderId && hasFeature(node, FEATURES.directCopies);
  if (source.id === target.id || ![source, target].every(canLink)) return relayed;
  const server = [target, source].find((node) => managers.addressOf(node.id));
  if (!server) return relayed;
  const id = newId(entropy);
  const towards = (peer: Node): Pick<OrderRequest, "link"> => {
    const address = peer === server ? (managers.addressOf(peer.id) ?? "") : "";
    return { link: { id, peerId: peer.id, address, isSource: peer === target, afterBytes } };
  };
  return { source: { ...relayed.source, ...towards(target) }, target: towards(source) };
}

/** Counts the data that a chunk carries once inflated, or that has taken the direct link in its place. */
export function bytesOf({ data, inflatedBytes, directBytes }: VolumeChunk): number {
  return (inflatedBytes || data.length) + directBytes;
}
