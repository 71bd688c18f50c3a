import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import { MultiMap } from "../../../base/object/multi-map.ts";
import { makeNetworkFinding, type NetworkFinding } from "../../../model/generated/types.ts";
import type { AttachedContainer } from "../../engine/engine-networks.ts";
import { hardwareAddress } from "../../overlay/addresses.ts";
import { balancerFor, type Balancer } from "../../overlay/balancers.ts";
import type { RulesPlan } from "../../overlay/balancing/balancer-batch.ts";
import { enginePortRules } from "../../overlay/balancing/engine-ports.ts";
import { ownNameRules } from "../../overlay/balancing/own-name-ports.ts";
import {
  CONTAINER_TABLE,
  balancersScript,
  containerScript,
} from "../../overlay/container-rules.ts";
import { bypassRoute, bypassRule } from "../../overlay/dns/resolver-bypass.ts";
import type { PlanChange } from "../../overlay/overlay-plan.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { Repairs } from "./repairs.ts";
import {
  interfaceAddresses,
  replicaRoute,
  replicaRules,
} from "../../overlay/balancing/replica-rules.ts";

/** The optional rules need the kernel's `nft_socket`. */
type PortRules = Readonly<Record<"required" | "optional", readonly string[]>>;

const NO_PORT_RULES: PortRules = { required: [], optional: [] };

interface ContainerRules {
  container: AttachedContainer;
  /** True if the container's rules match the latest plan. */
  isApplied: boolean;
  /** Expected hash of the table. Undefined after an update, until it is recorded again. */
  fingerprint?: string | undefined;
  /** Rules for published ports. They stay while the task is unknown. */
  portRules?: PortRules;
  failure?: string | undefined;
  /** Resync round in which the table was last checked. */
  checkedRound?: number | undefined;
}

/** After a deletion, `nft` mostly waits for the kernel. */
const MAX_CONCURRENT_UPDATES = 8;

/** Keeps the load-balancing rules inside this node's containers in sync with the plan. */
export class RulesSync {
  readonly #kernel: Kernel;
  readonly #repairs: Repairs;
  readonly #byContainer = new Map<string, ContainerRules>();
  readonly #byAddress = new Map<string, ContainerRules>();
  /** Addresses by network id and the engine's name for a container. */
  readonly #byName = new MultiMap();
  /** Pids of standalone containers that have left their last overlay, or exited. */
  readonly #detached: number[] = [];
  #round = 0;

  constructor(kernel: Kernel, repairs: Repairs) {
    this.#kernel = kernel;
    this.#repairs = repairs;
  }

  get size(): number {
    return this.#byContainer.size;
  }

  /** Adds or updates a container. Undefined removes it. */
  put(containerId: string, container: AttachedContainer | undefined): void {
    const known = this.#byContainer.get(containerId);
    if (known && container && sameContainer(known.container, container)) {
      known.container = container;
      return;
    }
    if (known) this.#remove(known);
    if (container) this.#add({ container, isApplied: false });
    else if (known?.container.resolver !== undefined) this.#detached.push(known.container.pid);
  }

  replace(containers: readonly AttachedContainer[]): void {
    const ids = new Set(containers.map(({ containerId }) => containerId));
    for (const id of [...this.#byContainer.keys()]) if (!ids.has(id)) this.put(id, undefined);
    for (const container of containers) this.put(container.containerId, container);
  }

  /** Returns the container with this address, but only once its rules are applied. */
  containerAt(networkId: string, address: string): AttachedContainer | undefined {
    const rules = this.#byAddress.get(`${networkId} ${address}`);
    return rules?.isApplied === true ? rules.container : undefined;
  }

  /** Like `containerAt`, but whatever the state of the container's rules. */
  foundAt(networkId: string, address: string): AttachedContainer | undefined {
    return this.#byAddress.get(`${networkId} ${address}`)?.container;
  }

  /** Resolves a name as the engine would: to local containers, whether they serve or not. */
  localAddresses(networkIds: readonly string[], name: string): readonly string[] | undefined {
    const key = networkIds.map((id) => `${id} ${name}`).find((each) => this.#byName.has(each));
    return key === undefined ? undefined : [...this.#byName.get(key)];
  }

  pidOf(containerId: string): number | undefined {
    return this.#byContainer.get(containerId)?.container.pid;
  }

  /** False also for a container that has exited or is on no overlay. */
  awaitsRules(containerId: string): boolean {
    return this.#byContainer.get(containerId)?.isApplied === false;
  }

  isApplied(containerId: string): boolean {
    return this.#byContainer.get(containerId)?.isApplied === true;
  }

  /** Returns the errors of failed rule updates, by network id. */
  failures(): ReadonlyMap<string, string> {
    const failed = new Map<string, string>();
    for (const { container, failure } of this.#byContainer.values()) {
      if (failure === undefined) continue;
      for (const networkId of networksOf(container)) failed.set(networkId, failure);
    }
    return failed;
  }

  /**
   * Applies the changes to each affected container, and the whole table to containers without
   * rules.
   */
  async apply(
    plan: RulesPlan,
    changes: PlanChange["balancers"],
    signal: AbortSignal,
  ): Promise<void> {
    for (const pid of this.#detached.splice(0)) await this.endRedirect(pid, signal);
    const due = [...this.#byContainer.values()].flatMap((rules) => {
      const portRules = portRulesOf(rules.container, plan);
      if (portRules && !deepEqual(portRules, rules.portRules ?? NO_PORT_RULES)) {
        rules.portRules = portRules;
        rules.isApplied = false;
      }
      const relevantChanges = changesFor(rules.container, changes);
      return rules.isApplied && relevantChanges.length === 0
        ? []
        : [{ ruled: rules, changes: relevantChanges }];
    });
    const updateRest = async (): Promise<void> => {
      for (let next = due.shift(); next; next = due.shift())
        await this.#update(next.ruled, plan, next.changes, signal);
    };
    await Promise.all(Array.from({ length: MAX_CONCURRENT_UPDATES }, updateRest));
  }

  /**
   * Repairs tables that another program has changed. Returns false if `shouldContinue` interrupted
   * it; the next call resumes the round.
   */
  async check(
    plan: RulesPlan,
    shouldContinue: () => boolean,
    signal: AbortSignal,
  ): Promise<boolean> {
    for (const rules of [...this.#byContainer.values()]) {
      if (!rules.isApplied || rules.checkedRound === this.#round) continue;
      if (!shouldContinue()) return false;
      rules.checkedRound = this.#round;
      const now = await this.#fingerprint(rules, signal);
      rules.fingerprint ??= now;
      if (now === rules.fingerprint && now !== undefined) continue;
      rules.isApplied = false;
      await this.#update(rules, plan, [], signal);
      if (!this.isApplied(rules.container.containerId)) continue;
      this.#repairs.add("containers");
      rules.fingerprint = await this.#fingerprint(rules, signal);
    }
    this.#round++;
    return true;
  }

  /** Gives a container the engine's resolver back, unless the container has exited. */
  async endRedirect(pid: number, signal: AbortSignal): Promise<void> {
    await this.#kernel
      .redirectResolver({ pid }, undefined, signal)
      .catch(() => signal.throwIfAborted());
  }

  /** Hashes the recently updated tables while `shouldContinue` returns true. */
  async recordFingerprints(shouldContinue: () => boolean, signal: AbortSignal): Promise<void> {
    for (const rules of [...this.#byContainer.values()]) {
      if (!shouldContinue()) return;
      if (rules.isApplied) rules.fingerprint ??= await this.#fingerprint(rules, signal);
    }
  }

  /** Includes containers whose rules are not applied yet. */
  containersOn(networkId: string): readonly AttachedContainer[] {
    return [...this.#byContainer.values()]
      .map(({ container }) => container)
      .filter((container) => networksOf(container).includes(networkId));
  }

  /** Checks that each container on the network has its rules, unmodified. */
  async findings(networkId: string, signal: AbortSignal): Promise<readonly NetworkFinding[]> {
    const attached = [...this.#byContainer.values()].filter(({ container }) =>
      networksOf(container).includes(networkId),
    );
    const findings: NetworkFinding[] = [];
    for (const rules of attached) {
      const { container, isApplied, failure, fingerprint } = rules;
      const now = isApplied ? await this.#fingerprint(rules, signal) : undefined;
      const ok = now !== undefined && (fingerprint === undefined || fingerprint === now);
      const problem = isApplied
        ? "its rules were changed by another program"
        : "its rules are missing";
      findings.push(
        makeNetworkFinding({
          kind: "task",
          subject: container.containerId.slice(0, 12),
          ok,
          detail: ok ? "its rules are applied" : (failure ?? problem),
        }),
      );
    }
    return findings;
  }

  async #update(
    rules: ContainerRules,
    plan: RulesPlan,
    changes: PlanChange["balancers"],
    signal: AbortSignal,
  ): Promise<void> {
    const namespace = { pid: rules.container.pid };
    const wasApplied = rules.isApplied;
    rules.fingerprint = undefined;
    try {
      if (wasApplied) {
        const before = present(changes.map((each) => each.before));
        const after = present(changes.map((each) => each.after));
        await this.#kernel.runRules(namespace, balancersScript(before, after), signal);
      } else {
        await this.#restoreMacs(rules.container, signal);
        const { resolver, bypass, places } = rules.container;
        if (resolver !== undefined)
          await this.#kernel.redirectResolver(namespace, resolver, signal);
        const balancers = plan
          .balancers(networksOf(rules.container))
          .map((each) => balancerFor(rules.container, each));
        const { required, optional } = rules.portRules ?? NO_PORT_RULES;
        const replicas = places.flatMap(({ replica }) => replica ?? []);
        const script = containerScript(balancers).concat(
          bypass ? bypassRule(bypass) : [],
          replicaRules(replicas),
          required,
        );
        await this.#kernel
          .runRules(namespace, script.concat(optional), signal)
          .catch((error: unknown) => {
            if (optional.length === 0) throw error;
            return this.#kernel.runRules(namespace, script, signal);
          });
        if (replicas.length > 0)
          await this.#kernel.addRoutes(namespace, 4, replicas.map(replicaRoute), signal);
        if (bypass) {
          // After a failure, the engine's resolver forwards the queries.
          await this.#kernel
            .addRoutes(namespace, 4, [bypassRoute(bypass)], signal)
            .catch(() => signal.throwIfAborted());
        }
        const onMesh = places.find(({ networkId }) => networkId === plan.meshNetwork?.id);
        if (onMesh) await this.#kernel.enableHairpin(namespace, onMesh.addresses, signal);
      }
      rules.isApplied = true;
      rules.failure = undefined;
    } catch (error) {
      signal.throwIfAborted();
      rules.isApplied = false;
      // The table may have been modified externally. Rebuild it.
      if (wasApplied) return this.#update(rules, plan, [], signal);
      if (errorCodeOf(error) === "notFound") this.#remove(rules);
      else rules.failure = messageOf(error);
    }
  }

  /**
   * Other nodes derive a container's MAC address from its IP address. Engines from 28.0 to API 1.53
   * assign a random one when they connect a running container. A replica address had another MAC address
   * in the previous task, and setting the same one again announces it to the host.
   */
  async #restoreMacs({ pid, places }: AttachedContainer, signal: AbortSignal): Promise<void> {
    for (const { addresses, randomMac, replica } of places) {
      const mac = hardwareAddress(addresses);
      if ((randomMac ?? replica) === undefined || mac === undefined) continue;
      await this.#kernel.replaceMac({ pid }, randomMac ?? mac, mac, signal);
    }
  }

  async #fingerprint(
    { container }: ContainerRules,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    try {
      return await this.#kernel.fingerprint({ pid: container.pid }, CONTAINER_TABLE, signal);
    } catch {
      signal.throwIfAborted();
      return undefined; // The container has exited. An engine event will remove it.
    }
  }

  #add(rules: ContainerRules): void {
    this.#byContainer.set(rules.container.containerId, rules);
    for (const key of addressKeys(rules.container)) this.#byAddress.set(key, rules);
    for (const [key, address] of nameEntries(rules.container)) this.#byName.add(key, address);
  }

  #remove(rules: ContainerRules): void {
    this.#byContainer.delete(rules.container.containerId);
    for (const key of addressKeys(rules.container)) {
      if (this.#byAddress.get(key) === rules) this.#byAddress.delete(key);
    }
    for (const [key, address] of nameEntries(rules.container)) this.#byName.delete(key, address);
  }
}

function networksOf({ places }: AttachedContainer): readonly string[] {
  return places.map(({ networkId }) => networkId);
}

/** Omits the changes that leave the container's rules as they are. */
function changesFor(
  container: AttachedContainer,
  changes: PlanChange["balancers"],
): PlanChange["balancers"] {
  const attached = new Set(networksOf(container));
  return changes.flatMap(({ key, ...change }) => {
    if (!attached.has((change.before ?? change.after)?.networkId ?? "")) return [];
    const before = change.before && balancerFor(container, change.before);
    const after = change.after && balancerFor(container, change.after);
    return deepEqual(before, after) ? [] : { key, before, after };
  });
}

function portRulesOf({ places }: AttachedContainer, plan: RulesPlan): PortRules | undefined {
  const meshId = plan.meshNetwork?.id;
  const place = places.find(({ networkId }) => networkId === meshId);
  const service = place && plan.serviceAt(place.networkId, place.addresses[0] ?? "");
  if (!service) return undefined;
  const ownId = plan.names
    .inSearchOrder(places.map((each) => each.networkId))
    .find((id) => id !== meshId);
  const own = interfaceAddresses(places.find(({ networkId }) => networkId === ownId));
  return {
    required: enginePortRules(service, place.addresses),
    optional: ownNameRules(service, place.addresses, own),
  };
}

function addressKeys({ places }: AttachedContainer): readonly string[] {
  return places.flatMap(({ networkId, addresses, replica }) =>
    addresses.concat(replica?.address ?? []).map((each) => `${networkId} ${each}`),
  );
}

function nameEntries({ places }: AttachedContainer): readonly (readonly [string, string])[] {
  return places.flatMap(({ networkId, addresses, names = [] }) =>
    names.flatMap((name) => addresses.map((each) => [`${networkId} ${name}`, each] as const)),
  );
}

function sameContainer(left: AttachedContainer, right: AttachedContainer): boolean {
  const keys = (container: AttachedContainer): string =>
    [...addressKeys(container), ...container.places.map(({ randomMac = "" }) => randomMac)]
      .concat(nameEntries(container).flat(), container.bypass?.gateway ?? [])
      .toSorted()
      .join();
  return left.pid === right.pid && keys(left) === keys(right);
}

function present(balancers: readonly (Balancer | undefined)[]): readonly Balancer[] {
  return balancers.flatMap((balancer) => balancer ?? []);
}
