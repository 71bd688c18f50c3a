import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import type { Host } from "../rig/host.ts";
import { ipv6Of } from "../rig/network.ts";
import { RECENT_ENGINE } from "../rig/newer-engine.ts";
import type { Rig, RigSpec } from "../rig/rig.ts";
import { run, until } from "../rig/shell.ts";
import { SOURCE_NAMES } from "./cells.ts";
import { Station } from "./station.ts";
import type { Family, Source } from "./table.ts";

/** h1 and h2 are the nodes. h3 is the outside client, the machine on the LAN and its nameserver. */
export const RIG: RigSpec = {
  hosts: [{}, { engine: RECENT_ENGINE }, { engine: "none" }],
  protocols: "dual",
};

export const PORTS = { published: 80, unpublished: 81, "host-mode": 8090, host: 7000, dns: 53 };
/** Address prefixes of the networks. `ingress` has the first subnet of the default pool. */
export const PREFIXES = {
  front: { 4: "10.201.1.", 6: "fd00:201:1:" },
  side: { 4: "10.201.2.", 6: "fd00:201:2:" },
  vault: { 4: "10.201.3.", 6: "fd00:201:3:" },
  ingress: { 4: "10.0.0.", 6: undefined },
};
export type NetworkName = keyof typeof PREFIXES;

export interface Address {
  readonly device: string;
  readonly family: Family;
  readonly address: string;
  readonly prefixLength: number;
}

/** A host or container, with its addresses other than loopback and link-local ones. */
export interface Endpoint {
  readonly station: Station;
  readonly addresses: readonly Address[];
}

export interface SceneNode {
  readonly host: Host;
  /** Publishes the target task of this node on the routing mesh. */
  readonly meshPort: number;
  readonly endpoints: Readonly<Record<Exclude<Source, "outside">, Endpoint>>;
  readonly virtualIps: Readonly<Record<"target" | "internal", readonly string[]>>;
}

export interface Scene {
  readonly nodes: readonly SceneNode[];
  readonly outside: Endpoint;
  readonly lan: Host;
}

type Docker = (host: Host, line: string) => Promise<string>;

export function secondAddressOf({ address }: Host, family: Family): string {
  const second = address.replace(/\d+$/, (index) => String(100 + Number(index)));
  return family === 4 ? second : ipv6Of({ address: second });
}

/**
 * Deploys all sources and targets on a swarm of h1 and h2, with the same commands for Skein and Docker.
 * `socketOf` returns a node's API socket.
 */
export async function deployScene(
  rig: Rig,
  socketOf: (host: Host) => string,
  { ipv6Overlays = true } = {},
): Promise<Scene> {
  const [manager, lan] = [rig.host(1), rig.host(3)];
  const hosts = [manager, rig.host(2)];
  const docker: Docker = (host, line) =>
    run(["docker", "--host", `unix://${socketOf(host)}`, ...line.split(" ")], {
      env: { DOCKER_CONFIG: join(host.directory, "docker-config") },
    });
  await configureHosts(hosts, lan);
  const outside = await startEndpoint("outside", lan);
  await listen(outside, [PORTS.host, PORTS.dns], ["::"]);
  for (const [name, flags] of [
    ["front", " --attachable"],
    ["side", ""],
    ["vault", " --internal"],
  ] as const) {
    const ipv6 = ipv6Overlays ? ` --ipv6 --subnet ${PREFIXES[name][6]}:/64` : "";
    const subnets = `--subnet ${PREFIXES[name][4]}0/24${ipv6}`;
    await docker(manager, `network create --driver overlay ${subnets}${flags} ${name}`);
  }
  await Promise.all(hosts.map((host) => createContainers(docker, manager, host)));
  const nodes = await Promise.all(hosts.map((host) => inspectNode(docker, manager, host)));
  for (const { endpoints } of nodes) {
    await listen(endpoints.target, [PORTS.published, PORTS.unpublished], ["::"]);
    await listen(endpoints.internal, [PORTS.unpublished], ["::"]);
    // A UDP socket on the wildcard address may reply from another address than the one called.
    const addresses = endpoints.host.addresses.map(({ address }) => address);
    await listen(endpoints.host, [PORTS.host], ["127.0.0.1", "::1", ...addresses]);
  }
  await routeToNodes(lan, nodes);
  return { nodes, outside, lan };
}

/** Default routes end at h3, so that no probe leaves the rig. */
async function configureHosts(hosts: readonly Host[], lan: Host): Promise<void> {
  await ip(lan, ["route del default"]);
  await lan.exec(["sh", "-c", "echo 0 > /proc/sys/net/ipv4/ip_forward"]);
  for (const host of hosts) {
    await ip(host, [
      `route replace default via ${lan.address}`,
      `route replace default via ${ipv6Of(lan)}`,
      `address add ${secondAddressOf(host, 4)}/24 dev eth0`,
      // Like a secondary IPv4 address, a deprecated one is not chosen as a source.
      `address add ${secondAddressOf(host, 6)}/64 dev eth0 nodad preferred_lft 0`,
    ]);
  }
  for (const host of [...hosts, lan])
    await writeFile(join(host.directory, "resolv.conf"), `nameserver ${lan.address}\n`);
}

function meshPortOf({ name }: Host): number {
  return 8080 + Number(name.slice(1));
}

async function createContainers(docker: Docker, manager: Host, host: Host): Promise<void> {
  const publish = (mode: string, port: number): string =>
    ["tcp", "udp"]
      .map((each) => `-p mode=${mode},published=${port},target=${PORTS.published},protocol=${each}`)
      .join(" ");
  const services = {
    target: `--network front ${publish("ingress", meshPortOf(host))} ${publish("host", PORTS["host-mode"])}`,
    same: "--network front",
    other: "--network side",
    ingress: publish("ingress", meshPortOf(host) + 100),
    internal: "--network vault",
    none: "--replicas 1",
  };
  for (const [source, flags] of Object.entries(services)) {
    const placed = `--name ${source}-${host.name} --constraint node.hostname==${host.name}`;
    await docker(manager, `service create --detach --no-resolve-image ${placed} ${flags} ${IMAGE}`);
  }
  const count = Object.keys(services).length;
  const isRunning = async (): Promise<boolean> => {
    const states = await docker(manager, `node ps --format {{.CurrentState}} ${host.name}`);
    return states.match(/^Running/gm)?.length === count;
  };
  await until(`${count} tasks run on ${host.name}`, isRunning, {
    withinMs: 180_000,
    everyMs: 1_000,
  });
  await docker(host, `run --detach --name standalone-${host.name} --network front ${IMAGE}`);
}

async function inspectNode(docker: Docker, manager: Host, host: Host): Promise<SceneNode> {
  const ids = (await host.docker("ps", "--quiet")).split("\n");
  const pids = await host.docker("inspect", "--format", "{{.Name}} {{.State.Pid}}", ...ids);
  const endpoints = await Promise.all(
    SOURCE_NAMES.filter((source) => source !== "outside").map(async (source) => {
      const name = `${source}-${host.name}`;
      const [, pid] = new RegExp(`^/${name}\\S* (\\d+)$`, "m").exec(pids) ?? [];
      if (pid === undefined && source !== "host") throw new Error(`No container ${name}: ${pids}`);
      return [source, await startEndpoint(name, host, pid)] as const;
    }),
  );
  const virtualIpsOf = async (source: Source): Promise<string[]> => {
    const format = "{{range.Endpoint.VirtualIPs}}{{.Addr}},{{end}}";
    const text = await docker(manager, `service inspect --format ${format} ${source}-${host.name}`);
    return text.split(/\/\d+,/).slice(0, -1);
  };
  return {
    host,
    meshPort: meshPortOf(host),
    endpoints: Object.fromEntries(endpoints) as SceneNode["endpoints"],
    virtualIps: { target: await virtualIpsOf("target"), internal: await virtualIpsOf("internal") },
  };
}

async function startEndpoint(name: string, host: Host, pid?: string): Promise<Endpoint> {
  const station = await Station.start(name, host, pid);
  const interfaces = await station.request("interfaces", null);
  const addresses = Object.entries(interfaces).flatMap(([device, entries = []]) =>
    entries
      .filter(({ internal, address }) => !internal && !address.startsWith("fe80:"))
      .map(({ address, family, cidr }): Address => {
        const prefixLength = Number(cidr?.split("/")[1]);
        return { device, address, family: family === "IPv4" ? 4 : 6, prefixLength };
      }),
  );
  return { station, addresses };
}

async function listen(
  { station }: Endpoint,
  ports: readonly number[],
  udpAddresses: readonly string[],
): Promise<void> {
  for (const port of ports) await station.request("listen", { port, udpAddresses });
}

/** Without these routes, the outside client's probes of overlay addresses would never reach a node. */
async function routeToNodes(lan: Host, nodes: readonly SceneNode[]): Promise<void> {
  const routes = nodes.flatMap(({ host, endpoints: { target, internal }, virtualIps }) =>
    [...target.addresses, ...internal.addresses]
      .map(({ address }) => address)
      .concat(virtualIps.target, virtualIps.internal)
      .map((to) => `route replace ${to} via ${to.includes(":") ? ipv6Of(host) : host.address}`),
  );
  await ip(lan, routes);
}

async function ip(host: Host, commands: readonly string[]): Promise<void> {
  await host.exec(["ip", "-batch", "-"], { input: commands.join("\n") });
}
