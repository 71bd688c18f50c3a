import { joinHostPort, portOf } from "../../base/notation/host-port.ts";
import type { ReplicatedStore } from "../../manager/replicated-store/replicated-store.ts";
import { isDown } from "../../model/node/condition.ts";

/**
 * Returns `host:port` of the nodes that are down, which may be managers of a cluster that split
 * from this one. Ports are not stored, so this manager's port is assumed.
 */
export function lostNodes(
  store: Pick<ReplicatedStore, "view">,
  advertiseAddress: string,
): readonly string[] {
  const port = portOf(advertiseAddress);
  return store
    .view((tx) => tx.nodes.all())
    .filter(isDown)
    .map(({ status }) => status.addr)
    .filter((host) => host !== "")
    .map((host) => joinHostPort(host, port))
    .filter((address) => address !== advertiseAddress);
}
