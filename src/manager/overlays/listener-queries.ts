import {
  makeFindListenersResponse,
  makeOverlayCheck,
  type FindListenersRequest,
  type FindListenersResponse,
  type ListenerQuery,
  type NetworkFinding,
  type OverlayCheck,
} from "../../model/generated/types.ts";
import { isUp } from "../../model/node/condition.ts";
import { LISTENERS } from "../../model/node/listeners.ts";
import { displayName } from "../../model/node/node-name.ts";
import type { Clock } from "../../system/clock.ts";
import type { ReadTx, Store } from "../store/store.ts";
import { Checks } from "./checks.ts";

/** Commands such as `service create` wait for the answers. */
const QUERY_LIMIT_MS = 2000;
/** Distinguishes the ids from those of network checks. */
const ID_PREFIX = "listeners/";

/** Asks nodes for their listening sockets, and whether subnets are free. The queries travel as checks without a network. */
export class ListenerQueries {
  readonly #store: Store;
  readonly #checks: Checks;

  constructor(store: Store, clock: Clock) {
    this.#store = store;
    this.#checks = new Checks(clock, QUERY_LIMIT_MS);
  }

  async run(
    request: FindListenersRequest,
    send: (nodeId: string, check: OverlayCheck) => boolean,
    signal: AbortSignal,
  ): Promise<FindListenersResponse> {
    if (this.#checks.isFull) return makeFindListenersResponse();
    const queries = this.#store.view((tx) => queriesByNode(tx, request));
    const { nodes } = await this.#checks.run(
      "",
      [...queries.keys()].map((nodeId) => ({ nodeId, tells: true })),
      (nodeId, { id }) =>
        send(nodeId, makeOverlayCheck({ id: ID_PREFIX + id, listeners: queries.get(nodeId) })),
      signal,
    );
    const all = nodes.flatMap(({ nodeId, findings }) => {
      const node = this.#store.view((tx) => tx.nodes.get(nodeId));
      return findings.map((each) => ({ ...each, nodeName: node ? displayName(node) : nodeId }));
    });
    const namespaces = all
      .filter(({ kind }) => kind === LISTENERS)
      .map(({ nodeName, subject, listeners }) => ({ nodeName, containerId: subject, listeners }));
    const conflicts = all
      .filter(({ kind }) => kind === "subnet")
      .map(({ nodeName, detail }) => [nodeName, detail] as const);
    return { namespaces, subnetConflicts: Object.fromEntries(conflicts) };
  }

  addFindings(nodeId: string, id: string, findings: readonly NetworkFinding[]): void {
    if (id.startsWith(ID_PREFIX))
      this.#checks.addFindings(nodeId, id.slice(ID_PREFIX.length), findings);
  }
}

function queriesByNode(
  tx: ReadTx,
  { hostPorts, taskIds, subnets, ignoredDevices }: FindListenersRequest,
): ReadonlyMap<string, ListenerQuery> {
  const tasks = taskIds.flatMap((id) => tx.tasks.get(id) ?? []);
  const queries = new Map<string, ListenerQuery>();
  for (const node of tx.nodes.all()) {
    const containerIds = tasks
      .filter(({ nodeId }) => nodeId === node.id)
      .flatMap(({ status }) => status.container?.containerId ?? []);
    if (isUp(node) && hostPorts.length + containerIds.length + subnets.length > 0)
      queries.set(node.id, { hostPorts, containerIds, subnets, ignoredDevices });
  }
  return queries;
}
