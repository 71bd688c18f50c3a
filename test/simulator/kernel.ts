import { OperationalError } from "../../src/base/errors.ts";
import type { Prng } from "../../src/base/prng.ts";
import type {
  StandaloneContainer,
  AttachedContainer,
  EngineNetwork,
  EngineNetworks,
} from "../../src/worker/engine/engine-networks.ts";
import type {
  BridgeSpec,
  Kernel,
  Link,
  NetworkNamespace,
  Route,
  TunnelSpec,
  WireGuard,
  WireGuardState,
} from "../../src/worker/network/kernel/kernel.ts";
import { untilAborted } from "../../src/system/async/deadline.ts";
import type { ProbeTarget } from "../../src/worker/overlay/failures/probed-peers.ts";
import { bareAddress } from "../../src/worker/overlay/addresses.ts";
import {
  entryKey,
  type EntryChange,
  type TunnelEntry,
} from "../../src/worker/overlay/tunnel-entries.ts";
import { NftModel } from "./nft-model.ts";
import type { SimProcess } from "./process.ts";
import { SimWireGuard } from "./wireguard.ts";
import { chance } from "../support/random.ts";
import { UnmodelledKernel } from "./unmodelled-kernel.ts";
import type { EngineRules } from "../../src/worker/overlay/firewall/firewall-rules.ts";

const slotOf = (entry: TunnelEntry): string => `${entry.kind} ${entryKey(entry)}`;

const logLine = (namespace: NetworkNamespace, addresses: readonly string[]): string =>
  `${namespace === "host" ? namespace : `container ${namespace.pid}`}: ${addresses.join(" ")}`;

/** In-memory network state of a machine's kernel and engine. It survives daemon restarts. */
export class SimHostNetworks {
  readonly links = new Map<string, Link>();
  readonly entries = new Map<string, Map<string, TunnelEntry>>();
  underlayMtu = 1500;
  /** Log of changed container MTUs, as `addresses: mtu`. */
  readonly mtuChanges: string[] = [];
  /** Log of the ports whose hairpin mode was enabled, as `namespace: addresses`. */
  readonly hairpins: string[] = [];
  /** Added routes and routing rules, as `namespace: command`. */
  readonly containerRoutes = new Set<string>();
  routes: readonly Route[] = [];
  nameservers: readonly string[] = [];
  /** Keyed by interface name. */
  readonly wireGuards = new Map<string, WireGuardState>();
  /** True if the kernel supports conntrack timeouts in nft rules. */
  forgetsSoon = true;
  /** If set, WireGuard is unavailable for this reason. */
  wireGuardLack: string | undefined;
  readonly host = new NftModel();
  readonly containers = new Map<string, { container: AttachedContainer; rules: NftModel }>();
  readonly networks = new Map<string, EngineNetwork>();
  readonly meshBridges = new Set<string>();
  /** Log of deleted UDP conntrack entries, as `namespace: addresses`. */
  readonly forgotten: string[] = [];
  /** Log of reset TCP connections, in the same format. */
  readonly resets: string[] = [];
  /** Decides whether a probe of an overlay address is answered. */
  answers: (address: string) => boolean = () => true;
  probeCount = 0;
  /** Undefined on a host without iptables. */
  engineRules: EngineRules | undefined;
  asking: readonly StandaloneContainer[] = [];
  /** Number of mutating calls. */
  changeCount = 0;
  /** Number of kernel calls. Each stands for at least one program. */
  callCount = 0;
  /** Number of those that write or list a container's rules. */
  containerCallCount = 0;
  /** Latency of inspecting a container. */
  inspectMs = 0;
  /** Probability that a call fails. */
  failureRate = 0;
  /** Listener of the last `watch`. A test calls it to report the event of a change. */
  onEvent: (() => void) | undefined;
  readonly #prng: Prng;
  readonly #listeners = new Set<(containerId: string) => void>();

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  /** Removes an interface and the tunnels bound to it. */
  removeLink(name: string): void {
    const bound = [...this.links.values()].filter(({ over }) => over === name);
    for (const linkName of [name, ...bound.map((link) => link.name)]) {
      this.links.delete(linkName);
      this.entries.delete(linkName);
      this.wireGuards.delete(linkName);
    }
  }

  /** Starts a container with an empty rule set. Reusing an id simulates a restart. */
  startContainer(container: AttachedContainer): void {
    this.containers.set(container.containerId, { container, rules: new NftModel() });
    for (const notify of this.#listeners) notify(container.containerId);
  }

  stopContainer(containerId: string): void {
    this.containers.delete(containerId);
    for (const notify of this.#listeners) notify(containerId);
  }

  onContainer(listener: (containerId: string) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Simulates a kernel or engine call with random latency and failures. */
  async perform<T>(process: SimProcess, work: () => T): Promise<T> {
    await process.clock.sleep(this.#prng.unit() * 5, new AbortController().signal);
    if (chance(this.#prng, this.failureRate)) throw new OperationalError("unavailable", "a fault");
    return work();
  }
}

export class SimKernel extends UnmodelledKernel implements Kernel {
  readonly wireGuard: WireGuard;
  readonly #host: SimHostNetworks;
  readonly #process: SimProcess;

  constructor(host: SimHostNetworks, process: SimProcess) {
    super();
    this.#host = host;
    this.#process = process;
    this.wireGuard = new SimWireGuard(host, process);
  }

  unsupportedReason(): Promise<string | undefined> {
    return this.#call(() => undefined);
  }

  async admitOverlays(): Promise<EngineRules | undefined> {
    return this.#host.engineRules;
  }

  async watch(onChange: () => void): Promise<void> {
    this.#host.onEvent = onChange;
  }

  links(): Promise<readonly Link[]> {
    return this.#call(() => [...this.#host.links.values()]);
  }

  routes(): Promise<readonly Route[]> {
    return this.#call(() => this.#host.routes);
  }

  nameservers(): Promise<readonly string[]> {
    return this.#call(() => this.#host.nameservers);
  }

  async searchDomains(): Promise<readonly string[]> {
    return ["corp.example"];
  }

  removeAddresses(name: string): Promise<void> {
    return this.#change(() => {
      const link = this.#host.links.get(name);
      if (!link) throw new OperationalError("unavailable", `no ${name}`);
      this.#host.links.set(name, { ...link, addresses: [] });
    });
  }

  forgetsSoon(): Promise<boolean> {
    return this.#call(() => this.#host.forgetsSoon);
  }

  underlayMtu(): Promise<number> {
    return this.#call(() => this.#host.underlayMtu);
  }

  setMtu(_namespace: NetworkNamespace, addresses: readonly string[], mtu: number): Promise<void> {
    return this.#change(() => void this.#host.mtuChanges.push(`${addresses.join(" ")}: ${mtu}`));
  }

  enableHairpin(namespace: NetworkNamespace, addresses: readonly string[]): Promise<void> {
    return this.#call(() => void this.#host.hairpins.push(logLine(namespace, addresses)));
  }

  addRoutes(
    namespace: NetworkNamespace,
    _family: 4 | 6,
    commands: readonly string[],
  ): Promise<number> {
    return this.#call(() => {
      const routes = this.#host.containerRoutes;
      const before = routes.size;
      for (const command of commands) routes.add(logLine(namespace, [command]));
      return routes.size - before;
    });
  }

  putTunnel({ name, vxlanId, port, bridge, mtu, local, over, alias }: TunnelSpec): Promise<void> {
    return this.#change(() => {
      for (const needed of [bridge, over])
        if (needed !== undefined && !this.#host.links.has(needed))
          throw new OperationalError("unavailable", `no ${needed}`);
      const isInUse = [...this.#host.links.values()].some(
        (each) => each.vxlanId === vxlanId && each.name !== name,
      );
      if (isInUse) throw new OperationalError("unavailable", "VXLAN id in use");
      this.#host.links.set(name, {
        name,
        kind: "vxlan",
        mtu,
        mac: "",
        master: bridge,
        up: true,
        alias,
        addresses: [],
        vxlanId,
        port,
        local,
        over,
      });
      this.#host.entries.set(name, new Map());
    });
  }

  disableLearning(name: string): Promise<void> {
    return this.#change(() => {
      const link = this.#host.links.get(name);
      if (link) this.#host.links.set(name, { ...link, isLearning: false });
    });
  }

  removeLink(name: string): Promise<void> {
    return this.#change(() => this.#host.removeLink(name));
  }

  configureBridge({ name, mac = "", mtu, addresses }: BridgeSpec): Promise<void> {
    return this.#change(() => {
      const link = this.#host.links.get(name);
      if (!link) throw new OperationalError("unavailable", `no ${name}`);
      const bare = addresses.map(bareAddress);
      const set = { mac, mtu, addresses: bare, up: true, admitsMesh: true };
      this.#host.links.set(name, { ...link, ...set });
    });
  }

  entries(only: string | undefined): Promise<readonly TunnelEntry[]> {
    return this.#call(() =>
      [...this.#host.entries].flatMap(([device, entries]) =>
        device === (only ?? device) ? [...entries.values()] : [],
      ),
    );
  }

  changeEntries({ put, removed }: EntryChange): Promise<void> {
    return this.#change(() => {
      for (const entry of removed) this.#host.entries.get(entry.device)?.delete(slotOf(entry));
      for (const entry of put) {
        const table = this.#host.entries.get(entry.device);
        if (!table) throw new OperationalError("unavailable", `no ${entry.device}`);
        table.set(slotOf(entry), entry);
      }
    });
  }

  runRules(namespace: NetworkNamespace, lines: readonly string[]): Promise<void> {
    return this.#change(() => {
      try {
        this.#rules(namespace).run(lines);
      } catch (error) {
        if (error instanceof OperationalError) throw error;
        throw new OperationalError("unavailable", String(error), { cause: error });
      }
    });
  }

  fingerprint(namespace: NetworkNamespace, table: string): Promise<string | undefined> {
    return this.#call(() => {
      const listing = this.#rules(namespace).listing(table);
      return listing === undefined ? undefined : JSON.stringify(listing);
    });
  }

  forgetFlows(namespace: NetworkNamespace, addresses: readonly string[]): Promise<void> {
    return this.#call(() => void this.#host.forgotten.push(logLine(namespace, addresses)));
  }

  resetConnections(namespace: NetworkNamespace, addresses: readonly string[]): Promise<void> {
    return this.#call(() => void this.#host.resets.push(logLine(namespace, addresses)));
  }

  async isReachable({ address }: ProbeTarget, signal: AbortSignal): Promise<boolean> {
    this.#host.probeCount++;
    if (this.#host.answers(address)) return true;
    await untilAborted(signal);
    return false;
  }

  admitMesh(bridge: string): Promise<void> {
    return this.#call(() => void this.#host.meshBridges.add(bridge));
  }

  withdrawMesh(bridge: string): Promise<void> {
    return this.#call(() => void this.#host.meshBridges.delete(bridge));
  }

  #rules(namespace: NetworkNamespace): NftModel {
    if (namespace === "host") return this.#host.host;
    this.#host.containerCallCount++;
    const found = [...this.#host.containers.values()].find(
      ({ container }) => container.pid === namespace.pid,
    );
    if (found) return found.rules;
    throw new OperationalError("notFound", "No such process");
  }

  #call<T>(work: () => T): Promise<T> {
    this.#host.callCount++;
    return this.#host.perform(this.#process, work);
  }

  #change(work: () => void): Promise<void> {
    return this.#call(() => {
      this.#host.changeCount++;
      work();
    });
  }
}

export class SimEngineNetworks implements EngineNetworks {
  readonly localNames = { resolve: async (): Promise<undefined> => undefined };
  readonly disconnectAll = async (): Promise<void> => undefined;
  readonly #host: SimHostNetworks;
  readonly #process: SimProcess;

  constructor(host: SimHostNetworks, process: SimProcess) {
    this.#host = host;
    this.#process = process;
  }

  list(): Promise<readonly EngineNetwork[]> {
    return this.#host.perform(this.#process, () => [...this.#host.networks.values()]);
  }

  create(network: EngineNetwork): Promise<void> {
    return this.#host.perform(this.#process, () => {
      const { networkId, bridge: name, mtu, gateways } = network;
      this.#host.networks.set(networkId, network);
      const link = { name, kind: "bridge", mtu, mac: "random", up: true, alias: "" } as const;
      this.#host.links.set(name, { ...link, addresses: gateways.map(bareAddress) });
    });
  }

  remove(networkId: string): Promise<void> {
    return this.#host.perform(this.#process, () => {
      const network = this.#host.networks.get(networkId);
      const busy = [...this.#host.containers.values()].some(({ container }) =>
        container.places.some((each) => each.networkId === networkId),
      );
      if (busy) throw new OperationalError("permissionDenied", "network has active endpoints");
      this.#host.networks.delete(networkId);
      if (network) this.#host.links.delete(network.bridge);
    });
  }

  containers(): Promise<readonly AttachedContainer[]> {
    return this.#host.perform(this.#process, () =>
      [...this.#host.containers.values()].map(({ container }) => container),
    );
  }

  async container(containerId: string): Promise<AttachedContainer | undefined> {
    await this.#process.clock.sleep(this.#host.inspectMs, new AbortController().signal);
    return this.#host.perform(
      this.#process,
      () => this.#host.containers.get(containerId)?.container,
    );
  }

  asking(): Promise<readonly StandaloneContainer[]> {
    return this.#host.perform(this.#process, () => this.#host.asking);
  }

  async followAsking(_onChange: () => void, signal: AbortSignal): Promise<void> {
    await this.#process.clock.sleep(1e9, signal);
  }

  async follow(onChange: (containerId: string) => void, signal: AbortSignal): Promise<void> {
    const release = this.#host.onContainer((id) => this.#process.post(() => onChange(id)));
    await this.#process.clock.sleep(1e9, signal);
    release();
  }
}
