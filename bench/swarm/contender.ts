import { Rig, type HostSpec } from "../../test/e2e/rig/rig.ts";
import { OwnDisk } from "../../test/e2e/sick/own-disk.ts";
import { Daemon } from "../../test/e2e/skein/daemon.ts";
import { get, timeUntil, type NodeSummary } from "./api.ts";

/** A system under test: five hosts by default, three of them managers. */
export interface Contender {
  readonly name: "skein" | "docker";
  readonly rig: Rig;
  /** One member per host with an engine. The managers come first. */
  readonly members: readonly ClusterMember[];
  down(): Promise<void>;
}

export interface ClusterMember {
  readonly host: string;
  readonly socket: string;
  readonly engineSocket: string;
  enginePid(): Promise<number | undefined>;
  pid(): Promise<number>;
  kill(): Promise<void>;
  /** Ends the daemon with SIGTERM. */
  stop(): Promise<void>;
  restart(): Promise<void>;
}

const HOSTS = 5;
export const MANAGERS = 3;

/** The spare hosts come last, and have no engine. */
async function upRig(hosts: number, spares: number, hasOwnDisks: boolean): Promise<Rig> {
  const specOf = (index: number): HostSpec =>
    index < hosts && !hasOwnDisks ? {} : { engine: "none" };
  const rig = await Rig.up({
    hosts: Array.from({ length: hosts + spares }, (_, index) => specOf(index)),
  });
  if (hasOwnDisks)
    await Promise.all(
      rig.hosts.slice(0, hosts).map((host) => OwnDisk.mount(host).then(() => host.startEngine())),
    );
  return rig;
}

export async function upDocker({
  hosts = HOSTS,
  managers = MANAGERS,
  spares = 0,
  hasOwnDisks = false,
} = {}): Promise<Contender> {
  const rig = await upRig(hosts, spares, hasOwnDisks);
  const [first, ...others] = rig.hosts.slice(0, hosts);
  if (!first) throw new Error("no host");
  await first.docker("swarm", "init", "--advertise-addr", first.address);
  for (const [index, host] of others.entries()) {
    const role = index + 2 <= managers ? "manager" : "worker";
    const token = await first.docker("swarm", "join-token", "-q", role);
    await host.docker(
      "swarm",
      "join",
      "--advertise-addr",
      host.address,
      "--token",
      token,
      `${first.address}:2377`,
    );
  }
  const members = [first, ...others].map((host): ClusterMember => ({
    host: host.name,
    socket: host.socketPath,
    engineSocket: host.socketPath,
    enginePid: () => host.enginePid(),
    pid: async () => (await host.enginePid()) ?? 0,
    kill: () => host.killEngine(),
    stop: () => host.stopEngine(),
    restart: () => host.startEngine(),
  }));
  await untilReady(members, hosts);
  return { name: "docker", rig, members, down: () => rig.down() };
}

/** The daemons run on the program `node`, with `nodeOptions`. */
export async function upSkein(
  nodeOptions: readonly string[] = [],
  {
    hosts = HOSTS,
    managers = MANAGERS,
    spares = 0,
    hasOwnDisks = false,
    node = process.execPath,
  } = {},
): Promise<Contender> {
  const rig = await upRig(hosts, spares, hasOwnDisks);
  // At the priority of Docker's daemons.
  const daemons = rig.hosts.slice(0, hosts).map((host) => new Daemon(host, [], 0));
  for (const daemon of daemons) {
    const { skein, skeind } = daemon.installation;
    daemon.installation = { skein, skeind: skeind.toSpliced(0, 1, node, ...nodeOptions) };
  }
  const [first, ...others] = daemons;
  if (!first) throw new Error("no host");
  await Promise.all(daemons.map((daemon) => daemon.start()));
  await first.must("init", "--advertise-addr", first.host.address);
  for (const [index, daemon] of others.entries()) {
    const token = await first.must(
      "join-token",
      "-q",
      index + 2 <= managers ? "manager" : "worker",
    );
    await daemon.must(
      "join",
      "--advertise-addr",
      daemon.host.address,
      "--token",
      token,
      `${first.host.address}:2377`,
    );
  }
  const members = daemons.map((daemon): ClusterMember => ({
    host: daemon.name,
    socket: daemon.socket,
    engineSocket: daemon.host.socketPath,
    enginePid: () => daemon.host.enginePid(),
    pid: async () => daemon.pid,
    kill: () => daemon.kill(),
    stop: () => daemon.kill("SIGTERM"),
    restart: () => daemon.start(),
  }));
  await untilReady(members, hosts);
  const down = async (): Promise<void> => {
    await Promise.all(daemons.map((daemon) => daemon.kill()));
    await rig.down();
  };
  return { name: "skein", rig, members, down };
}

export async function untilReady(members: readonly ClusterMember[], count = HOSTS): Promise<void> {
  await timeUntil(async () => {
    const nodes = await listNodes(members);
    return nodes?.filter(({ Status }) => Status.State === "ready").length === count;
  }, 90_000);
}

/** Lists the nodes, using the first manager that responds. */
export async function listNodes(
  members: readonly ClusterMember[],
): Promise<readonly NodeSummary[] | undefined> {
  for (const { socket } of members.slice(0, MANAGERS)) {
    const nodes = await get<readonly NodeSummary[]>(socket, "/nodes");
    if (nodes) return nodes;
  }
  return undefined;
}

export async function leaderOf(members: readonly ClusterMember[]): Promise<ClusterMember> {
  const leader = (await listNodes(members))?.find((node) => node.ManagerStatus?.Leader === true);
  const member = members.find(({ host }) => host === leader?.Description.Hostname);
  if (!member) throw new Error("no leader");
  return member;
}

export function managersWithout(
  members: readonly ClusterMember[],
  dead: ClusterMember,
): readonly ClusterMember[] {
  return members.slice(0, MANAGERS).filter((member) => member !== dead);
}

/** Takes the clusters down afterwards, also if one of them fails to start. */
export async function withClusters(
  starting: readonly Promise<Contender>[],
  work: (clusters: readonly Contender[]) => Promise<void>,
): Promise<void> {
  try {
    await work(await Promise.all(starting));
  } finally {
    await Promise.allSettled(starting.map(async (cluster) => (await cluster).down()));
  }
}
