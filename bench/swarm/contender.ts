import { Rig } from "../../test/e2e/rig/rig.ts";
import { Daemon } from "../../test/e2e/skein/daemon.ts";
import { get, timeUntil, type NodeSummary } from "./api.ts";

/** A system under test: five hosts by default, three of them managers. */
export interface Contender {
  readonly name: "skein" | "docker";
  readonly rig: Rig;
  /** One member per host. The first three are managers. */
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
  restart(): Promise<void>;
}

const HOSTS = 5;
export const MANAGERS = 3;

export async function upDocker({ hosts = HOSTS } = {}): Promise<Contender> {
  const rig = await Rig.up({ hosts });
  const [first, ...others] = rig.hosts;
  if (!first) throw new Error("no host");
  await first.docker("swarm", "init", "--advertise-addr", first.address);
  for (const [index, host] of others.entries()) {
    const role = index + 2 <= MANAGERS ? "manager" : "worker";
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
  const members = rig.hosts.map((host): ClusterMember => ({
    host: host.name,
    socket: host.socketPath,
    engineSocket: host.socketPath,
    enginePid: () => host.enginePid(),
    pid: async () => (await host.enginePid()) ?? 0,
    kill: () => host.killEngine(),
    restart: () => host.startEngine(),
  }));
  await untilReady(members, hosts);
  return { name: "docker", rig, members, down: () => rig.down() };
}

/** The daemons run on the program `node`, with `nodeOptions`. */
export async function upSkein(
  nodeOptions: readonly string[] = [],
  { hosts = HOSTS, node = process.execPath } = {},
): Promise<Contender> {
  const rig = await Rig.up({ hosts });
  // At the priority of Docker's daemons.
  const daemons = rig.hosts.map((host) => new Daemon(host, [], 0));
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
      index + 2 <= MANAGERS ? "manager" : "worker",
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
