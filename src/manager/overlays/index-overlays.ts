import type { Task } from "../../model/generated/types.ts";
import { TASKS_PER_TURN, forEachInTurns } from "../../system/async/pacing.ts";
import type { Clock } from "../../system/clock.ts";
import { endpointKeys, type NetworkUsage } from "../assignment/network-usage.ts";
import type { ReadTx, Store } from "../store/store.ts";
import { encodeEndpoint, encodePeer } from "./change-codec.ts";
import type { Descriptions } from "./descriptions.ts";

interface IndexDeps {
  readonly store: Store;
  readonly clock: Clock;
  readonly usage: NetworkUsage;
  readonly descriptions: Descriptions;
}

/**
 * A new leader's scan: adds all tasks to `usage`, and describes and encodes the endpoints and peers.
 * The first node's full state would otherwise do that in one turn. Commits may run in between.
 */
export async function indexOverlays(
  { store, clock, usage, descriptions }: IndexDeps,
  signal: AbortSignal,
): Promise<void> {
  const scan = <T>(items: Iterable<T>, visit: (tx: ReadTx, item: T) => void): Promise<void> =>
    forEachInTurns(
      clock,
      items,
      TASKS_PER_TURN,
      (item) => store.view((tx) => visit(tx, item)),
      signal,
    );
  const [tasks, nodes] = store.view((tx) => [tx.tasks.all(), tx.nodes.all()] as const);

  await scan(tasks.filter(hasNetworks), (tx, { id }) => {
    const task = tx.tasks.get(id);
    if (!task) return;
    usage.addTask(task);
    for (const { networkId } of endpointKeys(task)) {
      const endpoint = descriptions.get(tx, "endpoint", networkId, id);
      if (endpoint) encodeEndpoint(endpoint);
    }
  });

  const peers = nodes.flatMap((node) =>
    [...usage.activeNetworksOf(node)].map((networkId) => ({ networkId, id: node.id })),
  );
  await scan(peers, (tx, { networkId, id }) => {
    const peer = descriptions.get(tx, "peer", networkId, id);
    if (peer) encodePeer(peer);
  });
}

function hasNetworks({ networks }: Task): boolean {
  return networks.length > 0;
}
