import type { Condition } from "../../../system/async/condition.ts";
import type { Context } from "../../../system/context.ts";
import type { AttachedContainer, EngineNetworks } from "../../engine/engine-networks.ts";
import { macTranslation } from "../../overlay/container-rules.ts";
import type { OverlayNames } from "../../overlay/dns/overlay-names.ts";
import type { DnsClient } from "../dns/name-server.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { ContainerFinder } from "./container-finder.ts";
import type { RulesSync } from "./rules-sync.ts";

interface Deps extends Pick<Context, "clock" | "log"> {
  readonly kernel: Kernel;
  readonly engine: Pick<EngineNetworks, "localNames" | "endpoints">;
  /** Notified after each sync pass. */
  readonly condition: Condition;
  readonly finder: ContainerFinder;
  readonly rules: RulesSync;
  readonly names: OverlayNames;
}

interface DescribedClient {
  /** See `OverlayNames.version`. */
  readonly version: number;
  readonly networkId: string;
  readonly address: string;
  readonly client: DnsClient;
}

/** Longest time that a DNS response or a container start waits for rules to be applied. */
const MAX_WAIT_MS = 1_500;

/** Delays the start and the first DNS answers of a container until its networks are usable. */
export class ContainerWaits {
  readonly #deps: Deps;
  /** Describing a client takes longer than answering its query. */
  readonly #lastClients = new WeakMap<AttachedContainer, DescribedClient>();
  #lastStartMs = -Infinity;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** See `AgentNetworks.starting`. A failure costs only the first replies, so the start continues. */
  async starting(
    endpoints: readonly (readonly string[])[],
    signal: AbortSignal,
  ): Promise<(() => Promise<void>) | undefined> {
    const { engine, kernel, log } = this.#deps;
    if (!(await engine.endpoints?.assignsRandomMacs())) return undefined;
    const scripts = endpoints.map(macTranslation);
    const run = (step: "add" | "remove"): Promise<void> =>
      kernel
        .runRules(
          "host",
          scripts.flatMap((each) => each[step]),
          signal,
        )
        .catch((error: unknown) => log.debug("cannot translate MAC addresses", { error }));
    await run("add");
    return () => run("remove");
  }

  async started(containerId: string, signal: AbortSignal): Promise<void> {
    const { clock, finder, rules } = this.#deps;
    this.#lastStartMs = clock.monotonicMs();
    finder.refresh(containerId);
    await this.briefly(
      () => !finder.isRefreshing(containerId) && !rules.awaitsRules(containerId),
      signal,
    );
  }

  async identifyClient(
    networkId: string,
    address: string,
    signal: AbortSignal,
  ): Promise<DnsClient> {
    const { finder, rules } = this.#deps;
    const find = (): AttachedContainer | undefined => rules.containerAt(networkId, address);
    if (find() === undefined) finder.refreshAll();
    await this.briefly(() => find() !== undefined, signal);
    return this.#describe(networkId, address, find());
  }

  /** Like `identifyClient`, but returns undefined instead of waiting. */
  known(networkId: string, address: string): DnsClient | undefined {
    const container = this.#deps.rules.containerAt(networkId, address);
    if (container === undefined) return undefined;
    const { version } = this.#deps.names;
    const last = this.#lastClients.get(container);
    if (last?.version === version && last.networkId === networkId && last.address === address)
      return last.client;
    const client = this.#describe(networkId, address, container);
    this.#lastClients.set(container, { version, networkId, address, client });
    return client;
  }

  #describe(
    networkId: string,
    address: string,
    container: AttachedContainer | undefined,
  ): DnsClient {
    const { names } = this.#deps;
    const networkIds =
      container?.places.map((each) => each.networkId) ?? names.networksOf(networkId, address);
    const isInternal = [networkId, ...networkIds].every((id) => names.isInternal(id));
    const replicas = container?.places.flatMap(({ replica }) => replica ?? []) ?? [];
    // Queries that precede the container's rules come from its replica address.
    const source = replicas.find((each) => each.address === address)?.taskAddress ?? address;
    const ownTaskId = names.projectTaskAt(networkId, source);
    return {
      ...(replicas.length > 0 && { replicas }),
      ...(ownTaskId !== undefined && { ownTaskId }),
      networkIds: names.inSearchOrder(networkIds),
      nameservers: container?.nameservers ?? [],
      ...(container && { container, stack: container.stack }),
      isInternal: isInternal && container?.hasLocalUplink !== true,
    };
  }

  /** Resolves links, names that the bypassed engine has, and names of tasks that have only just started. */
  async resolveFor(
    { places, links, stack, bypass, localNetworks = [] }: AttachedContainer,
    query: string,
    signal: AbortSignal,
  ): Promise<readonly string[] | undefined> {
    const { names, engine, rules } = this.#deps;
    const alias = query.toLowerCase();
    const name = links?.find((each) => each.alias === alias)?.name ?? alias;
    const networkIds = names.inSearchOrder(places.map(({ networkId }) => networkId));
    const find = (): readonly string[] | undefined =>
      (bypass && rules.localAddresses(networkIds, name)) ??
      names.find(networkIds, name, stack)?.addresses;
    // A task may look up its own service before the managers know that it runs.
    await this.briefly(() => find()?.length !== 0, signal, this.#lastStartMs);
    return find() ?? engine.localNames.resolve(localNetworks, name, signal);
  }

  async briefly(
    done: () => boolean,
    signal: AbortSignal,
    fromMs = this.#deps.clock.monotonicMs(),
  ): Promise<void> {
    const { clock, condition } = this.#deps;
    const untilMs = fromMs + MAX_WAIT_MS;
    while (!done() && !signal.aborted) {
      const leftMs = untilMs - clock.monotonicMs();
      if (leftMs <= 0) return;
      await condition.wait(signal, { clock, ms: leftMs });
    }
  }
}
