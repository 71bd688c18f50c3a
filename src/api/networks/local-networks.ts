import { errorCodeOf } from "../../base/errors.ts";
import type { Network } from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { ApiError } from "../api-error.ts";
import type { EngineTransport } from "../engine/engine-transport.ts";
import { callEngine, type EngineResponse } from "../engine/call-engine.ts";
import { pruneFilter } from "../engine/prune-filter.ts";
import { valuesOf, type Filters } from "../http/filters.ts";
import type { NodeControl } from "../node-control.ts";
import { backedNetwork } from "./backed-network.ts";
import { membersJson, withLocalTasks } from "./network-members.ts";
import { textOf } from "./networked-container.ts";

/** Keeps an unresponsive engine from blocking service requests. */
const ID_LOOKUP_TIMEOUT_MS = 2_000;

export type TaskSource = Pick<
  NodeControl,
  "assignedTasks" | "attachments" | "attachmentsReady" | "networkMembers" | "status"
>;

export interface LocalNetwork {
  readonly id: string;
  readonly name: string;
  /** Id of the swarm network that this network backs, if any. */
  readonly carries: string | undefined;
  readonly json: Readonly<Record<string, unknown>>;
}

/** Networks of this node's engine. Hides those of any Docker swarm that the engine belongs to. */
export class LocalNetworks {
  readonly #engine: EngineTransport;
  readonly #node: TaskSource | undefined;

  /** `node` is not needed to look up ids. */
  constructor(engine: EngineTransport, node?: TaskSource) {
    this.#engine = engine;
    this.#node = node;
  }

  get isInSwarm(): boolean {
    return (this.#node?.status().localState ?? "inactive") !== "inactive";
  }

  /** Returns an empty list if the engine is unreachable. */
  async list(url: string, signal: AbortSignal): Promise<readonly LocalNetwork[]> {
    try {
      const { value } = await this.request("GET", url, signal);
      const networks: readonly unknown[] = Array.isArray(value) ? value : [];
      return networks.map(networkOf).filter(({ json }) => json["Scope"] !== "swarm");
    } catch (error) {
      if (error instanceof ApiError && error.status === 503) return [];
      throw error;
    }
  }

  /** Omits the bridges of overlays. Returns an empty map if the engine fails or does not respond in time. */
  async idsByName(signal: AbortSignal): Promise<ReadonlyMap<string, string>> {
    try {
      const networks = await withDeadline(
        this.#engine.clock,
        ID_LOOKUP_TIMEOUT_MS,
        signal,
        (inner) => this.list("/networks", inner),
      );
      return new Map(
        networks.filter(({ carries }) => carries === undefined).map(({ name, id }) => [name, id]),
      );
    } catch (error) {
      if (error instanceof ApiError || errorCodeOf(error) === "deadlineExceeded") return new Map();
      throw error;
    }
  }

  /** Lists the swarm networks that exist on this node, without contacting a manager. */
  async swarmNetworks(signal: AbortSignal): Promise<readonly Network[]> {
    const networks = await this.list("/networks", signal);
    const attachments = (this.#node?.assignedTasks() ?? []).flatMap((task) => task.networks);
    const assigned = new Map(attachments.map(({ network }) => [network.id, network]));
    return networks.flatMap(({ carries: id, json }) =>
      id === undefined ? [] : [assigned.get(id) ?? backedNetwork(id, json)],
    );
  }

  /** Returns the fields of `network inspect` that only a node on the overlay has. */
  members(networkId: string, isVerbose: boolean): Readonly<Record<string, unknown>> {
    const members = this.#node?.networkMembers(networkId);
    if (!members) return {};
    const current = withLocalTasks(members, this.#node?.assignedTasks() ?? []);
    return membersJson(current, this.#node?.status(), isVerbose);
  }

  /** Returns the names of the removed networks. Spares the bridges of overlays, and the names in `spared`. */
  async prune(
    url: string,
    filters: Filters,
    signal: AbortSignal,
    spared: readonly string[] = [],
  ): Promise<readonly string[]> {
    // With a second value of `label!`, the engine would spare only networks that match both.
    if (valuesOf(filters, "label!").length + spared.length > 0)
      return this.#pruneEach(filters, spared, signal);
    const all = { ...Object.fromEntries(filters), "label!": [LABELS.swarmNetwork.key] };
    const query = `?filters=${encodeURIComponent(JSON.stringify(all))}`;
    const { value } = await this.request("POST", url.replace(/\?.*/, "") + query, signal);
    return (value as { readonly NetworksDeleted?: readonly string[] | null }).NetworksDeleted ?? [];
  }

  async #pruneEach(
    filters: Filters,
    spared: readonly string[],
    signal: AbortSignal,
  ): Promise<readonly string[]> {
    const matches = pruneFilter(filters, this.#engine.clock.wallMs());
    const custom = encodeURIComponent(JSON.stringify({ type: ["custom"] }));
    const removed: string[] = [];
    for (const { id, name, carries, json } of await this.list(
      `/networks?filters=${custom}`,
      signal,
    )) {
      if (carries !== undefined || spared.includes(name) || !matches(json)) continue;
      try {
        await this.request("DELETE", `/networks/${id}`, signal);
        removed.push(name);
      } catch (error) {
        // The engine refuses to remove a network that is in use.
        if (!(error instanceof ApiError) || error.status === 503) throw error;
      }
    }
    return removed;
  }

  async releaseUnused(networkId: string): Promise<void> {
    await this.#node?.attachments()?.releaseUnused(networkId);
  }

  request(
    method: string,
    url: string,
    signal: AbortSignal,
    body?: unknown,
  ): Promise<EngineResponse> {
    return callEngine(this.#engine, { method, url, signal, body });
  }
}

export function networkOf(value: unknown): LocalNetwork {
  const json = (typeof value === "object" ? value : {}) as Readonly<Record<string, unknown>>;
  const labels = (json["Labels"] ?? {}) as Readonly<Record<string, unknown>>;
  const carries = labels[LABELS.swarmNetwork.key];
  return {
    id: textOf(json["Id"]),
    name: textOf(json["Name"]),
    carries: carries === undefined ? undefined : textOf(carries),
    json,
  };
}
