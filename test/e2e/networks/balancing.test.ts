import type { ExecutionContext } from "ava";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { Load } from "../skein/load.ts";
import { programService, providePrograms } from "../skein/programs.ts";

const rigTest = await rigTests();

const PORT = 8000;
/** At 20 ms per request, a third of the heavy load already needs six tasks at 0.05 CPUs. */
const HEAVY_RATE = 40;
const LIGHT_RATE = 1;
const WEB_OPTIONS = [
  ...["--publish", `${PORT}:8080`, "--env", "WORK_MS=20", "--limit-cpu", "0.2"],
  ...["--health-cmd", "wget -q -O /dev/null http://127.0.0.1:8080/health"],
  ...["--health-interval", "3s", "--health-retries", "30", "--update-monitor", "1s"],
  ...["scale=2..6", "scale.cpu=25%", "scale.warmup=0s", "scale.down-after=6s"].flatMap((label) => [
    "--label",
    `skein.${label}`,
  ]),
];

interface ServiceJson {
  readonly Spec: { readonly Mode: { readonly Replicated: { readonly Replicas: number } } };
  readonly PreviousSpec?: unknown;
}

/** Runs the unmodified `docker` CLI against Skein. Returns both of its outputs. */
async function docker({ host, socket }: Daemon, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await host.attempt([
    "docker",
    "-H",
    `unix://${socket}`,
    ...args,
  ]);
  if (code !== 0) throw new Error(`docker ${args.join(" ")}: ${stderr}`);
  return stdout + stderr;
}

async function untilReplicas(cluster: Cluster, count: number): Promise<void> {
  const manager = cluster.daemon(1);
  const hasCount = async (): Promise<boolean> =>
    (await manager.get<ServiceJson>("/services/web"))?.Spec.Mode.Replicated.Replicas === count;
  await until(`web has ${count} replicas`, hasCount, { withinMs: 150_000 }).catch(
    async (error: unknown) => {
      throw new Error(
        `${String(error)}\n${await manager.must("explain", "web")}\n${manager.log()}`,
      );
    },
  );
  await cluster.untilRunning(manager, "web", count);
}

async function endLoad(t: ExecutionContext, name: string, load: Load): Promise<void> {
  const { count, seconds, heard, failures } = await load.end();
  t.log(
    `${name}: ${count} requests in ${Math.round(seconds)} s, to ${Object.keys(heard).length} tasks`,
  );
  t.deepEqual(failures, []);
}

async function fillReturnedNode(t: ExecutionContext, cluster: Cluster): Promise<void> {
  const [manager, worker] = [cluster.daemon(1), cluster.daemon(2)];
  await worker.start();
  await until("the automatic service has moved", async () => {
    const { h1, h2 } = await cluster.spread(manager, "idle");
    return h1 === 1 && h2 === 1;
  });
  t.regex(
    (await manager.skein("rebalance", "--plan")).stdout,
    /web stays, because it has a volume/,
  );

  await manager.must("service", "update", "--detach", "--rebalance-allow", "volume", "web");
  const plan = await manager.skein("rebalance", "--plan");
  t.is(plan.code, 2);
  t.regex(plan.stdout, /web\.2 .*h1 -> h2/);
  t.regex(await manager.must("rebalance"), /web\.2: runs on h2\n.*Moved \d task/s);
  t.deepEqual(await cluster.spread(manager, "web"), { h1: 1, h2: 1 });
  t.is((await manager.skein("rebalance", "--plan")).code, 0);
}

async function followLoad(
  t: ExecutionContext,
  cluster: Cluster,
  targets: readonly string[],
): Promise<void> {
  const manager = cluster.daemon(1);
  const { PreviousSpec: previous } = await manager.read<ServiceJson>("/services/web");
  using heavy = Load.begin({ rate: HEAVY_RATE, targets });
  await untilReplicas(cluster, 6);
  t.regex(
    await docker(manager, "service", "scale", "--detach", "web=3"),
    /autoscaler overrides the count of 3 and keeps 6/,
  );
  await heavy.untilMore(HEAVY_RATE);
  await endLoad(t, "heavy load", heavy);

  await untilReplicas(cluster, 2);
  const explanation = await manager.must("explain", "web");
  t.log(explanation);
  t.regex(explanation, /scaled from \d to 2 replicas/);
  t.deepEqual((await manager.read<ServiceJson>("/services/web")).PreviousSpec, previous);
}

rigTest(
  "balancing: no request fails while a returned node is filled, or while load takes 2 replicas to 6 and back",
  async (t) => {
    const init = ["--dispatcher-heartbeat", "1s"];
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2, init });
    const [manager, worker] = [cluster.daemon(1), cluster.daemon(2)];
    await worker.kill();
    await providePrograms(cluster.rig.hosts);
    await manager.must("swarm", "update", "--rebalance", "manual", "--rebalance-after", "1s");
    await cluster.untilDown(worker.name, manager);
    const create = ["service", "create", "--detach", "--no-resolve-image", "--name"];
    await docker(manager, ...create, "web", ...programService("named-server", WEB_OPTIONS));
    const idle = ["--replicas", "2", "--label", "skein.rebalance=auto", "--update-monitor", "1s"];
    await docker(
      manager,
      ...create,
      "idle",
      ...idle,
      "--stop-signal",
      "KILL",
      IMAGE,
      "sleep",
      "9999",
    );
    await cluster.untilRunning(manager, "web", 2);
    await cluster.untilRunning(manager, "idle", 2);

    const targets = [`${manager.host.address}:${PORT}`];
    using light = Load.begin({ rate: LIGHT_RATE, targets });
    await fillReturnedNode(t, cluster);
    await followLoad(t, cluster, targets);
    await endLoad(t, "light load", light);
  },
);
