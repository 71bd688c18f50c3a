// Load: busy
import { spawn, type ChildProcess } from "node:child_process";
import { createInterface } from "node:readline";
import type { ExecutionContext } from "ava";
import { assert } from "../../../src/base/assert.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster, type TaskJson } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { footprintOf } from "../skein/footprint.ts";

const rigTest = await rigTests();

/** test/e2e/README.md shows how to run more cycles. */
const CYCLES = Number(process.env["SKEIN_CYCLES"] ?? "10");
const HOSTS = Number(process.env["SKEIN_HOSTS"] ?? "3");
const MIN_REPLICAS = HOSTS;
const MAX_REPLICAS = 2 * HOSTS;
/** Barely large enough for the tasks and nodes, so that an address leak soon exhausts it. */
const SUBNET = "10.44.0.0/27";
const PREFIX = "10.44.0.";

interface AttachedTask extends TaskJson {
  readonly NetworksAttachments?: readonly { readonly Addresses?: readonly string[] }[];
}

/** Steps that run in rotation. `count` is the number of tasks after the step. */
const STEPS: readonly {
  readonly count: number;
  readonly apply: (cluster: Cluster, cycle: number) => Promise<unknown>;
}[] = [
  {
    count: MAX_REPLICAS,
    apply: ({ daemons: [first] }) =>
      first!.must("service", "scale", "--detach", `web=${MAX_REPLICAS}`),
  },
  { count: MAX_REPLICAS, apply: killContainer },
  {
    count: MIN_REPLICAS,
    apply: ({ daemons: [first] }) =>
      first!.must("service", "scale", "--detach", `web=${MIN_REPLICAS}`),
  },
  { count: MIN_REPLICAS, apply: updateService },
  { count: MIN_REPLICAS, apply: restartDaemon },
];

async function updateService({ daemons: [first] }: Cluster, cycle: number): Promise<void> {
  await first!.must("service", "update", "--detach", "web", "--env-add", `CYCLE=${cycle}`);
  await until("the update is done", async () => {
    const service = await first!.get<{ UpdateStatus?: { State: string } }>("/services/web");
    return service?.UpdateStatus?.State === "completed";
  });
}

/** Waits for the manager, which counts the task as running until the agent reports the exit. */
async function killContainer(cluster: Cluster, cycle: number): Promise<void> {
  const daemon = cluster.daemons[cycle % cluster.daemons.length]!;
  const [id] = await cluster.containersOn(daemon, "web");
  if (id === undefined) return;
  const label = '{{index .Config.Labels "com.docker.swarm.task.id"}}';
  const taskId = await daemon.host.docker("inspect", "--format", label, id);
  await daemon.host.docker("kill", id);
  await until("the manager no longer lists the killed task as desired", async () => {
    const tasks = await cluster.wanted(cluster.daemon(1), "web");
    return tasks?.every(({ ID }) => ID !== taskId) === true;
  });
}

/** Restarts a worker's daemon. Its containers keep running. */
async function restartDaemon({ daemons }: Cluster): Promise<void> {
  const worker = daemons.at(-1)!;
  await worker.kill();
  await worker.start();
}

/** Returns the addresses of the running tasks according to the managers. */
async function addressesOf(cluster: Cluster, manager: Daemon): Promise<readonly string[]> {
  const tasks = (await cluster.wanted(manager, "web")) as readonly AttachedTask[] | undefined;
  const attachments = tasks?.flatMap(({ NetworksAttachments = [] }) => NetworksAttachments) ?? [];
  return attachments
    .flatMap(({ Addresses = [] }) => Addresses)
    .filter((address) => address.startsWith(PREFIX))
    .map((address) => address.split("/", 1)[0] ?? "")
    .sort();
}

/** Reads lines of `NAMESERVER NAME…` from stdin and prints the resolved addresses. */
const RESOLVE_SCRIPT = `
const { Resolver } = require("node:dns").promises;
require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const [nameserver, ...names] = line.split(" ");
  const resolver = new Resolver({ timeout: 15000, tries: 1 });
  resolver.setServers([nameserver]);
  Promise.all(names.map((name) => resolver.resolve4(name).catch(() => []))).then((all) =>
    console.log(JSON.stringify(all)));
});`;

/** Resolves names from inside a container's network namespace. */
class DnsProbe {
  readonly container: string;
  readonly #nameserver: string;
  readonly #process: ChildProcess;
  readonly #answers: AsyncIterator<string>;

  private constructor(container: string, nameserver: string, child: ChildProcess) {
    this.container = container;
    this.#nameserver = nameserver;
    this.#process = child;
    assert(child.stdout, "The probe's stdout must be a pipe");
    this.#answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  }

  static async of({ host }: Daemon, container: string): Promise<DnsProbe> {
    const pid = await host.docker("inspect", "--format", "{{.State.Pid}}", container);
    const resolv = await host.docker("exec", container, "cat", "/etc/resolv.conf");
    const [, nameserver = ""] = /nameserver (\S+)/.exec(resolv) ?? [];
    const args = [`--net=/proc/${pid}/ns/net`, process.execPath, "-e", RESOLVE_SCRIPT];
    const child = spawn("nsenter", args, { stdio: ["pipe", "pipe", "inherit"] });
    return new DnsProbe(container, nameserver, child);
  }

  async resolve(names: readonly string[]): Promise<string[][]> {
    this.#process.stdin?.write(`${[this.#nameserver, ...names].join(" ")}\n`);
    const answer = await this.#answers.next();
    return JSON.parse(String(answer.value)) as string[][];
  }

  stop(): void {
    this.#process.kill();
  }
}

/** One probe per node. A probe's container is replaced only if its node is marked down. */
class DnsProbes {
  readonly #cluster: Cluster;
  readonly #byNode = new Map<Daemon, DnsProbe>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  async on(daemon: Daemon): Promise<DnsProbe> {
    const [id = ""] = await this.#cluster.containersOn(daemon, "asker");
    const cached = this.#byNode.get(daemon);
    if (cached?.container === id) return cached;
    cached?.stop();
    const probe = await DnsProbe.of(daemon, id);
    this.#byNode.set(daemon, probe);
    return probe;
  }

  stop(): void {
    for (const probe of this.#byNode.values()) probe.stop();
  }
}

/**
 * Checks that every node resolves the service to its current tasks and no longer resolves removed
 * tasks.
 */
async function checkDns(
  cluster: Cluster,
  probes: DnsProbes,
  removedNames: readonly string[],
): Promise<void> {
  const each = cluster.daemons.map(async (daemon) => {
    const probe = await probes.on(daemon);
    let expected: readonly string[] = [];
    let actual: readonly string[] = [];
    await until(
      `${daemon.name} resolves the current tasks`,
      async () => {
        expected = await addressesOf(cluster, cluster.daemon(1));
        const [serving = [], ...others] = await probe.resolve(["tasks.web", ...removedNames]);
        actual = serving.sort();
        const stale = others.flat();
        if (stale.length > 0)
          throw new Error(`${daemon.name} still resolves a removed task to ${stale.join()}`);
        return actual.join() === expected.join();
      },
      { withinMs: 60_000 },
    ).catch((error: unknown) => {
      const what = `${actual.join()} instead of ${expected.join()}`;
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
  const shortDelays = ["--stop-grace-period", "0s", "--restart-delay", "100ms"];
  const count = [
    "--replicas",
    String(MIN_REPLICAS),
    "--update-parallelism",
    "3",
    "--update-monitor",
    "100ms",
  ];
  await create("--name", "asker", "--mode", "global", IMAGE, "sleep", "100000");
  const publish = ["--name", "web", "--publish", "8000:8080"];
  await create(...publish, ...count, ...shortDelays, IMAGE, "httpd", "-f", "-p", "8080");
  await cluster.untilRunning(first, "asker", HOSTS);
  await cluster.untilRunning(first, "web", MIN_REPLICAS);

  const probes = new DnsProbes(cluster);
  try {
    await checkNoLeaks(t, cluster, probes);
  } finally {
    probes.stop();
  }
});

async function checkNoLeaks(
  t: ExecutionContext,
  cluster: Cluster,
  probes: DnsProbes,
): Promise<void> {
  // Warm up before taking the baseline: state created on first use is not a leak.
  await runCycles(t, cluster, probes, STEPS.length, 0);
  const before = await settledFootprint(cluster);
  const startMs = performance.now();
  await runCycles(t, cluster, probes, CYCLES, STEPS.length);
  t.log(`${CYCLES} cycles in ${Math.round((performance.now() - startMs) / 1000)} s`);
  let after = await settledFootprint(cluster);
  // The rules and entries of recently stopped tasks may not be removed yet.
  await until("the footprint matches the baseline", async () => {
    after = await footprintOf(cluster.rig.hosts);
    return JSON.stringify(after) === JSON.stringify(before);
  }).catch(() => undefined);
  t.deepEqual(after, before);
}

async function runCycles(
  t: ExecutionContext,
  cluster: Cluster,
  probes: DnsProbes,
  cycles: number,
  from: number,
): Promise<void> {
  const removedNames = new Set<string>();
  for (let cycle = from; cycle < from + cycles; cycle++) {
    t.timeout(120_000);
    const { count, apply } = STEPS[cycle % STEPS.length]!;
    const before = await containerNames(cluster);
    await apply(cluster, cycle);
    await cluster.untilRunning(cluster.daemon(1), "web", count);
    const after = new Set(await containerNames(cluster));
    for (const name of before) if (!after.has(name)) removedNames.add(name);
    await checkDns(cluster, probes, [...removedNames].slice(-3));
  }
}

/** Lists the container names, which are also DNS names. */
async function containerNames(cluster: Cluster): Promise<readonly string[]> {
  const filter = ["--filter", "label=com.docker.swarm.service.name=web"];
  const each = cluster.daemons.map(({ host }) =>
    host.docker("ps", "--format", "{{.Names}}", ...filter),
  );
  return (await Promise.all(each)).flatMap((output) => output.split("\n").filter(Boolean));
}

/** Scales to one task per node, waits for the others to stop, and returns the footprint. */
async function settledFootprint(cluster: Cluster): Promise<Record<string, number>> {
  const first = cluster.daemon(1);
  await first.must("service", "scale", "--detach", `web=${MIN_REPLICAS}`);
  await cluster.untilRunning(first, "web", MIN_REPLICAS);
  await until("containers that have ended are off the networks", async () => {
    return (await containerNames(cluster)).length === MIN_REPLICAS;
  });
  return footprintOf(cluster.rig.hosts);
}
