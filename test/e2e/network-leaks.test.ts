import { spawn, type ChildProcess } from "node:child_process";
import { createInterface } from "node:readline";
import type { ExecutionContext } from "ava";
import { assert } from "../../src/base/assert.ts";
import { IMAGE } from "./rig/engine-image.ts";
import { rigTests } from "./rig/guard.ts";
import { until } from "./rig/shell.ts";
import { Cluster, type TaskFacts } from "./skein/cluster.ts";
import type { Daemon } from "./skein/daemon.ts";
import { footprintOf } from "./skein/footprint.ts";

const rigTest = await rigTests();

/**
 * `SKEIN_CYCLES=500 SKEIN_HOSTS=5 npx ava --config ava.e2e.config.js --timeout 150m
 * build/test/e2e/network-leaks.test.js`
 */
const CYCLES = Number(process.env["SKEIN_CYCLES"] ?? "10");
const HOSTS = Number(process.env["SKEIN_HOSTS"] ?? "3");
const FEW = HOSTS;
const MANY = 2 * HOSTS;
/** Barely large enough for the tasks and nodes, so that an address leak soon exhausts it. */
const SUBNET = "10.44.0.0/27";
const PREFIX = "10.44.0.";

interface AttachedTask extends TaskFacts {
  readonly NetworksAttachments?: readonly { readonly Addresses?: readonly string[] }[];
}

/** Steps that run in rotation. `count` is the number of tasks after the step. */
const HAPPENINGS: readonly {
  readonly count: number;
  readonly happen: (cluster: Cluster, cycle: number) => Promise<unknown>;
}[] = [
  {
    count: MANY,
    happen: ({ daemons: [first] }) => first!.must("service", "scale", "--detach", `web=${MANY}`),
  },
  { count: MANY, happen: killContainer },
  {
    count: FEW,
    happen: ({ daemons: [first] }) => first!.must("service", "scale", "--detach", `web=${FEW}`),
  },
  { count: FEW, happen: updateService },
  { count: FEW, happen: restartDaemon },
];

async function updateService({ daemons: [first] }: Cluster, cycle: number): Promise<void> {
  await first!.must("service", "update", "--detach", "web", "--env-add", `CYCLE=${cycle}`);
  await until("the update is done", async () => {
    const service = await first!.get<{ UpdateStatus?: { State: string } }>("/services/web");
    return service?.UpdateStatus?.State === "completed";
  });
}

async function killContainer({ daemons }: Cluster, cycle: number): Promise<void> {
  const daemon = daemons[cycle % daemons.length]!;
  const filter = ["--filter", "label=com.docker.swarm.service.name=web"];
  const [id] = (await daemon.host.docker("ps", "-q", ...filter)).split("\n");
  if (id !== undefined && id !== "") await daemon.host.docker("kill", id);
}

/** Restarts a worker's daemon. Its containers keep running. */
async function restartDaemon({ daemons }: Cluster): Promise<void> {
  const worker = daemons.at(-1)!;
  await worker.kill();
  await worker.start();
}

/** Returns the addresses of the running tasks according to the managers. */
async function addressesOf(cluster: Cluster, asked: Daemon): Promise<readonly string[]> {
  const tasks = (await cluster.wanted(asked, "web")) as readonly AttachedTask[] | undefined;
  const places = tasks?.flatMap(({ NetworksAttachments = [] }) => NetworksAttachments) ?? [];
  return places
    .flatMap(({ Addresses = [] }) => Addresses)
    .filter((address) => address.startsWith(PREFIX))
    .map((address) => address.split("/", 1)[0] ?? "")
    .sort();
}

/** Reads lines of `NAMESERVER NAME…` from stdin and prints the resolved addresses. */
const ASK = `
const { Resolver } = require("node:dns").promises;
require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const [nameserver, ...names] = line.split(" ");
  const resolver = new Resolver({ timeout: 3000, tries: 1 });
  resolver.setServers([nameserver]);
  Promise.all(names.map((name) => resolver.resolve4(name).catch(() => []))).then((all) =>
    console.log(JSON.stringify(all)));
});`;

/** Resolves names from inside a container's network namespace. */
class Asker {
  readonly container: string;
  readonly #nameserver: string;
  readonly #process: ChildProcess;
  readonly #answers: AsyncIterator<string>;

  private constructor(container: string, nameserver: string, child: ChildProcess) {
    this.container = container;
    this.#nameserver = nameserver;
    this.#process = child;
    assert(child.stdout, "An asker prints what it hears");
    this.#answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  }

  static async of({ host }: Daemon, container: string): Promise<Asker> {
    const pid = await host.docker("inspect", "--format", "{{.State.Pid}}", container);
    const resolv = await host.docker("exec", container, "cat", "/etc/resolv.conf");
    const [, nameserver = ""] = /nameserver (\S+)/.exec(resolv) ?? [];
    const args = [`--net=/proc/${pid}/ns/net`, process.execPath, "-e", ASK];
    const child = spawn("nsenter", args, { stdio: ["pipe", "pipe", "inherit"] });
    return new Asker(container, nameserver, child);
  }

  async ask(names: readonly string[]): Promise<string[][]> {
    this.#process.stdin?.write(`${[this.#nameserver, ...names].join(" ")}\n`);
    const answer = await this.#answers.next();
    return JSON.parse(String(answer.value)) as string[][];
  }

  stop(): void {
    this.#process.kill();
  }
}

/** One probe per node. A probe's container is replaced only if its node is marked down. */
class Askers {
  readonly #cluster: Cluster;
  readonly #byNode = new Map<Daemon, Asker>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  async on(daemon: Daemon): Promise<Asker> {
    const [id = ""] = await this.#cluster.containersOn(daemon, "asker");
    const known = this.#byNode.get(daemon);
    if (known?.container === id) return known;
    known?.stop();
    const asker = await Asker.of(daemon, id);
    this.#byNode.set(daemon, asker);
    return asker;
  }

  stop(): void {
    for (const asker of this.#byNode.values()) asker.stop();
  }
}

/**
 * Checks that every node resolves the service to its current tasks and no longer resolves removed
 * tasks.
 */
async function sameEverywhere(
  cluster: Cluster,
  askers: Askers,
  gone: readonly string[],
): Promise<void> {
  const each = cluster.daemons.map(async (daemon) => {
    const asker = await askers.on(daemon);
    let wanted: readonly string[] = [];
    let told: readonly string[] = [];
    await until(
      `${daemon.name} tells who serves`,
      async () => {
        wanted = await addressesOf(cluster, cluster.daemon(1));
        const [serving = [], ...others] = await asker.ask(["tasks.web", ...gone]);
        told = serving.sort();
        const stale = others.flat();
        if (stale.length > 0) throw new Error(`${daemon.name} still tells of ${stale.join()}`);
        return told.join() === wanted.join();
      },
      { withinMs: 10_000 },
    ).catch((error: unknown) => {
      const what = `${told.join()} instead of ${wanted.join()}`;
      const logs = cluster.daemons.map((each) => `${each.name}:\n${each.log()}`);
      throw new Error(`${String(error)}: ${what}\n${logs.join("\n")}`, { cause: error });
    });
  });
  await Promise.all(each);
}

rigTest("networks: cycles of scaling, updates and restarts leak no network state", async (t) => {
  await using cluster = await Cluster.up(
    { hosts: HOSTS },
    { managers: HOSTS < 5 ? 1 : 3, nodes: HOSTS },
  );
  const first = cluster.daemon(1);
  await first.must("network", "create", "--subnet", SUBNET, "backend");
  const create = (...more: string[]): Promise<string> =>
    first.must("service", "create", "--detach", "--network", "backend", ...more);
  const soon = ["--stop-grace-period", "0s", "--restart-delay", "100ms"];
  const count = [
    "--replicas",
    String(FEW),
    "--update-parallelism",
    "3",
    "--update-monitor",
    "100ms",
  ];
  await create("--name", "asker", "--mode", "global", IMAGE, "sleep", "100000");
  const publish = ["--name", "web", "--publish", "8000:8080"];
  await create(...publish, ...count, ...soon, IMAGE, "httpd", "-f", "-p", "8080");
  await cluster.untilRunning(first, "asker", HOSTS);
  await cluster.untilRunning(first, "web", FEW);

  const askers = new Askers(cluster);
  try {
    await leaveNothing(t, cluster, askers);
  } finally {
    askers.stop();
  }
});

async function leaveNothing(t: ExecutionContext, cluster: Cluster, askers: Askers): Promise<void> {
  // Warm up before taking the baseline: state created on first use is not a leak.
  await turn(t, cluster, askers, HAPPENINGS.length, 0);
  const before = await settled(cluster);
  const began = performance.now();
  await turn(t, cluster, askers, CYCLES, HAPPENINGS.length);
  t.log(`${CYCLES} cycles in ${Math.round((performance.now() - began) / 1000)} s`);
  let after = await settled(cluster);
  // The rules and entries of recently stopped tasks may not be removed yet.
  await until("nothing is left", async () => {
    after = await footprintOf(cluster.rig.hosts);
    return JSON.stringify(after) === JSON.stringify(before);
  }).catch(() => undefined);
  t.deepEqual(after, before);
}

async function turn(
  t: ExecutionContext,
  cluster: Cluster,
  askers: Askers,
  cycles: number,
  from: number,
): Promise<void> {
  const gone = new Set<string>();
  for (let cycle = from; cycle < from + cycles; cycle++) {
    t.timeout(120_000);
    const { count, happen } = HAPPENINGS[cycle % HAPPENINGS.length]!;
    const before = await containerNames(cluster);
    await happen(cluster, cycle);
    await cluster.untilRunning(cluster.daemon(1), "web", count);
    const after = new Set(await containerNames(cluster));
    for (const name of before) if (!after.has(name)) gone.add(name);
    await sameEverywhere(cluster, askers, [...gone].slice(-3));
  }
}

/** Lists the container names, which are also DNS names. */
async function containerNames(cluster: Cluster): Promise<readonly string[]> {
  const filter = ["--filter", "label=com.docker.swarm.service.name=web"];
  const each = cluster.daemons.map(({ host }) =>
    host.docker("ps", "--format", "{{.Names}}", ...filter),
  );
  return (await Promise.all(each)).flatMap((said) => said.split("\n").filter(Boolean));
}

/** Scales to one task per node, waits for the others to stop, and returns the footprint. */
async function settled(cluster: Cluster): Promise<Record<string, number>> {
  const first = cluster.daemon(1);
  await first.must("service", "scale", "--detach", `web=${FEW}`);
  await cluster.untilRunning(first, "web", FEW);
  await until("containers that have ended are off the networks", async () => {
    return (await containerNames(cluster)).length === FEW;
  });
  return footprintOf(cluster.rig.hosts);
}
