import type { ReplicatedStore } from "../../manager/replicated-store/replicated-store.ts";
import { NodeStatus_State } from "../../model/generated/types.ts";

/**
 * Nodes that are down, `host:port` each: they may be managers of a cluster that was separated from this one. The port
 * is not stored: it is taken to be the one that this manager advertises.
 */
export function lostNodes(
  store: Pick<ReplicatedStore, "view">,
  advertiseAddress: string,
): readonly string[] {
  const port = advertiseAddress.slice(advertiseAddress.lastIndexOf(":") + 1);
  return store
    .view((tx) => tx.nodes.all())
    .filter(({ status }) => status?.state === NodeStatus_State.DOWN)
    .map(({ status }) => status?.addr ?? "")
    .filter((host) => host !== "")
    .map((host) => `${host.includes(":") ? `[${host}]` : host}:${port}`)
    .filter((address) => address !== advertiseAddress);
}
