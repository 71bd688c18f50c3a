import {
  makeOverlayChange,
  makeOverlayEndpoint,
  makeOverlayNetwork,
  makeOverlayPeer,
  makeOverlayPort,
  makeOverlayService,
} from "../../../src/model/generated/types.ts";
import type { OverlayChange } from "../../../src/model/generated/types.ts";
import { balancerFor, type ProxiedPort } from "../../../src/worker/overlay/balancers.ts";
import type { PeerDatagrams } from "../../../src/worker/network/paths/peer-datagrams.ts";
import { NodeNetworks } from "../../../src/worker/network/sync/node-networks.ts";
import type { OverlayLog } from "../../../src/worker/network/sync/node-networks-deps.ts";
import type { EngineFirewall } from "../../../src/worker/engine/engine-networks.ts";
import { CONTAINER_TABLE, containerScript } from "../../../src/worker/overlay/container-rules.ts";
import type { DnsListener } from "../../../src/worker/overlay/dns/dns-redirect.ts";
import { tableScript } from "../../../src/worker/overlay/firewall/table-script.ts";
import { meshScript, meshTable } from "../../../src/worker/overlay/mesh-rules.ts";
import { wireGuardRules, wireGuardTable } from "../../../src/worker/overlay/wireguard-plan.ts";
import { OverlayPlan } from "../../../src/worker/overlay/overlay-plan.ts";
import { SimEngineNetworks, SimHostNetworks, SimKernel } from "../../simulator/kernel.ts";
import { NftModel } from "../../simulator/nft-model.ts";
import { Simulation } from "../../simulator/simulation.ts";

export const LOCAL_NODE = "n1";

/** A simulated host with a restartable `NodeNetworks`. */
export class Machine {
  readonly sim: Simulation;
  readonly host: SimHostNetworks;
  networks: NodeNetworks;
  /** Open proxy ports, by published port. */
  readonly proxied = new Map<number, ProxiedPort>();
  readonly proxyLog: string[] = [];
  proxyFailures: readonly string[] = [];
  hasIpv6 = false;
  /** Addresses on which a DNS server would listen. */
  served: readonly string[] = [];
  /** Takes effect at the next start. */
  dnsListeners: (() => readonly DnsListener[]) | undefined;
  /** Takes effect at the next start. */
  overlayLog: OverlayLog | undefined;
  /** Takes effect at the next start. */
  datagrams: PeerDatagrams | undefined;
  /** Undefined stands for a daemon that has had no session. */
  nodeAddress: string | undefined = "192.0.2.1";
  engineFirewall: EngineFirewall | undefined;
  managers: readonly string[] = ["192.0.2.9:2377"];
  #controller = new AbortController();
  #running: Promise<void>;
  #sent: OverlayChange[] = [];

  constructor(seed = 1) {
    this.sim = new Simulation(seed);
    this.host = new SimHostNetworks(this.sim.fork("host"));
    [this.networks, this.#running] = this.#start();
  }

  #start(): [NodeNetworks, Promise<void>] {
    const process = this.sim.process("w1");
    const networks = new NodeNetworks({
      kernel: new SimKernel(this.host, process),
      engine: new SimEngineNetworks(this.host, process),
      clock: process.clock,
      entropy: process.entropy,
      log: process.log,
      nodeId: LOCAL_NODE,
      nodeAddress: () => this.nodeAddress,
      engineFirewall: async () => this.engineFirewall,
      overlayLog: this.overlayLog,
      datagrams: this.datagrams,
      hasIpv6: () => this.hasIpv6,
      onNetworks: async (up) => {
        this.served = up.flatMap(({ gateways }) => gateways);
        return new Map();
      },
      dnsListeners: this.dnsListeners,
      proxied: {
        open: async (ports) => {
          for (const port of ports) {
            this.proxied.set(port.published, port);
            this.proxyLog.push(`open ${port.published} ${this.#describeRouting(port)}`);
          }
          return this.proxyFailures;
        },
        reset: (backends) => void this.proxyLog.push(`reset ${backends.join(" ")}`),
        closeOthers: (ports) => {
          const expected = new Set(ports.map(({ published }) => published));
          for (const [published, port] of this.proxied) {
            if (expected.has(published)) continue;
            this.proxied.delete(published);
            this.proxyLog.push(`close ${published} ${this.#describeRouting(port)}`);
          }
        },
      },
    });
    return [networks, networks.run(this.#controller.signal, () => this.managers)];
  }

  #describeRouting({ published }: ProxiedPort): string {
    const rules = JSON.stringify(this.host.host.listing(meshTable(LOCAL_NODE)) ?? "");
    return rules.includes(`port_tcp_${published}`) ? "routed by rules" : "not routed by rules";
  }

  async send(change: Partial<OverlayChange>): Promise<void> {
    const message = makeOverlayChange({ version: this.#sent.length + 1, ...change });
    this.#sent.push(message);
    await this.networks.accept(message, this.#controller.signal);
  }

  /** Restarts the daemon and sends it the complete state. */
  async restart(): Promise<void> {
    await this.stop();
    this.start();
    const { networks, peers, endpoints, services } = mergeChanges(this.#sent);
    await this.send({ complete: true, networks, peers, endpoints, services });
  }

  start(): void {
    this.#controller = new AbortController();
    [this.networks, this.#running] = this.#start();
  }

  async stop(): Promise<void> {
    this.#controller.abort();
    await this.sim.advance(1_000);
    await this.#running;
  }

  /** Returns the host's actual state and the state expected from all messages sent. */
  compare(): { actual: unknown; expected: unknown } {
    const plan = new OverlayPlan(LOCAL_NODE);
    plan.apply(mergeChanges(this.#sent));
    const mesh = new NftModel();
    const brief = this.host.forgetsSoon;
    mesh.run(meshScript(meshTable(LOCAL_NODE), plan.meshNetwork, plan.meshServices(), { brief }));
    const guard = new NftModel();
    const wireGuard = plan.wireGuard();
    guard.run(
      tableScript(
        wireGuardTable(LOCAL_NODE),
        wireGuardRules(wireGuardTable(LOCAL_NODE), wireGuard),
      ),
    );
    const { links, entries, networks, host, containers, wireGuards } = this.host;
    return {
      actual: {
        links: [...links.values()]
          .map(({ name, mac, master, over }) => [name, mac, master, over])
          .sort(),
        wireGuards: [...wireGuards].map(([name, { port, addresses, peers }]) => {
          return { name, port, addresses, peers: [...peers].sort() };
        }),
        guard: host.listing(wireGuardTable(LOCAL_NODE)),
        entries: [...entries.values()]
          .flatMap((each) => [...each.values()].map((entry) => JSON.stringify(entry)))
          .sort(),
        networks: [...networks.keys()].sort(),
        mesh: host.listing(meshTable(LOCAL_NODE)),
        containers: [...containers.values()].map(({ rules }) => rules.listing(CONTAINER_TABLE)),
      },
      expected: {
        links: [
          ...(wireGuard ? [[wireGuard.device, "", undefined, undefined]] : []),
          ...[...plan.networks.values()].flatMap(({ bridge, tunnel, bridgeMac, encryption }) => [
            [bridge, bridgeMac, undefined, undefined],
            [tunnel, "", bridge, encryption?.device],
          ]),
        ].sort(),
        wireGuards: [wireGuard ?? []].flat().map(({ device, inside, port, peers }) => ({
          name: device,
          port,
          addresses: [`${inside}/64`],
          peers: peers.map((each) => [each.publicKey, `${each.inside}/128`]).sort(),
        })),
        guard: guard.listing(wireGuardTable(LOCAL_NODE)),
        entries: plan
          .entries()
          .map((entry) => JSON.stringify(entry))
          .sort(),
        networks: [...plan.networks.keys()].sort(),
        mesh: mesh.listing(meshTable(LOCAL_NODE)),
        containers: [...containers.values()].map(({ container }) => {
          const rules = new NftModel();
          rules.run(
            containerScript(
              plan
                .balancers(container.places.map(({ networkId }) => networkId))
                .map((each) => balancerFor(container, each)),
            ),
          );
          return rules.listing(CONTAINER_TABLE);
        }),
      },
    };
  }
}

function mergeChanges(changes: readonly OverlayChange[]): OverlayChange {
  const networks = new Map(EMPTY_CHANGE.networks.map((each) => [each.id, each]));
  const peers = new Map(
    EMPTY_CHANGE.peers.map((each) => [`${each.networkId}/${each.nodeId}`, each]),
  );
  const endpoints = new Map(
    EMPTY_CHANGE.endpoints.map((each) => [`${each.networkId}/${each.taskId}`, each]),
  );
  const services = new Map(
    EMPTY_CHANGE.services.map((each) => [`${each.networkId}/${each.serviceId}`, each]),
  );
  for (const change of changes) {
    if (change.complete) for (const table of [networks, peers, endpoints, services]) table.clear();
    for (const each of change.networks) networks.set(each.id, each);
    for (const each of change.peers) peers.set(`${each.networkId}/${each.nodeId}`, each);
    for (const each of change.endpoints) endpoints.set(`${each.networkId}/${each.taskId}`, each);
    for (const each of change.services) services.set(`${each.networkId}/${each.serviceId}`, each);
    for (const key of change.removedNetworks) networks.delete(key);
    for (const key of change.removedPeers) peers.delete(key);
    for (const key of change.removedEndpoints) endpoints.delete(key);
    for (const key of change.removedServices) services.delete(key);
  }
  return makeOverlayChange({
    complete: true,
    networks: [...networks.values()],
    peers: [...peers.values()],
    endpoints: [...endpoints.values()],
    services: [...services.values()],
  });
}

const EMPTY_CHANGE = makeOverlayChange();
export const network = (at: number, ingress = false): ReturnType<typeof makeOverlayNetwork> =>
  makeOverlayNetwork({
    id: `net${at}`,
    name: `network${at}`,
    vxlanId: 4097 + at,
    subnets: [`10.0.${at}.0/24`],
    gateways: [`10.0.${at}.2/24`],
    ingress,
  });
export const endpoint = (
  at: number,
  task: number,
  node = "n2",
  serving = true,
): ReturnType<typeof makeOverlayEndpoint> =>
  makeOverlayEndpoint({
    networkId: `net${at}`,
    taskId: `task${task}`,
    taskName: `web.${task}.task${task}`,
    serviceId: "svc",
    nodeId: node,
    nodeAddress: `192.0.2.${node.slice(1)}`,
    addresses: [`10.0.${at}.${10 + task}/24`],
    serving,
  });
export const service = (at: number): ReturnType<typeof makeOverlayService> =>
  makeOverlayService({
    networkId: `net${at}`,
    serviceId: "svc",
    name: "web",
    virtualAddresses: [`10.0.${at}.3`],
    ports: [makeOverlayPort({ protocol: "tcp", published: 80, target: 8080 })],
  });
export const keyOf = (letter: string): string => `${letter.repeat(42)}A=`;
export const peer = (
  at: number,
  node: string,
  publicKey = "",
): ReturnType<typeof makeOverlayPeer> =>
  makeOverlayPeer({
    networkId: `net${at}`,
    nodeId: node,
    nodeAddress: `192.0.2.${node.slice(1)}`,
    gateways: [`10.0.${at}.25${node.slice(1)}/24`],
    publicKey,
  });
export const encrypted = (at: number): ReturnType<typeof makeOverlayNetwork> => ({
  ...network(at),
  encrypted: true,
});
export const container = (
  id: string,
  pid: number,
  at: number,
): Parameters<SimHostNetworks["startContainer"]>[0] => ({
  containerId: id,
  pid,
  nameservers: [],
  places: [{ networkId: `net${at}`, addresses: [`10.0.${at}.${pid}`] }],
});
