// Load: busy
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { countHealthy, healthyDuring } from "../skein/healthy.ts";

const rigTest = await rigTests();

const REPLICAS = 20;
/** Becomes healthy after a second, like a server with a startup delay. */
const SERVER = ["sh", "-c", "sleep 1; touch /tmp/ready; exec sleep 100000"];

async function hostsOf(cluster: Cluster, manager: Daemon, service: string): Promise<string> {
  return Object.keys(await cluster.spread(manager, service))
    .sort()
    .join(" ");
}

interface ServiceJson {
  readonly Spec: { readonly TaskTemplate: { readonly ContainerSpec: { readonly Image: string } } };
  readonly UpdateStatus?: { readonly State: string; readonly Message: string };
  readonly ServiceStatus?: { readonly CompletedTasks?: number };
}

function inspectService(manager: Daemon, service: string): Promise<ServiceJson | undefined> {
  return manager.get<ServiceJson>(`/services/${service}`);
}

rigTest(
  "services: updates and drains keep the healthy replica count, and a bad image rolls back",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 5 }, { managers: 3, nodes: 5 });
    const first = cluster.daemon(1);
    await first.must(
      ...["service", "create", "--name", "web", "--replicas", String(REPLICAS)],
      ...["--health-cmd", "test -e /tmp/ready", "--health-interval", "500ms"],
      ...["--health-retries", "20", "--stop-grace-period", "1s"],
      ...["--update-order", "start-first", "--update-parallelism", "4"],
      ...["--update-monitor", "1s", "--update-failure-action", "rollback"],
      ...["--rollback-order", "start-first", "--rollback-monitor", "1s"],
      ...[IMAGE, ...SERVER],
    );
    t.is(await countHealthy(cluster, "web"), REPLICAS);

    const updating = await healthyDuring(cluster, "web", () =>
      first.must("service", "update", "--env-add", "GENERATION=2", "web"),
    );
    t.true(Math.min(...updating) >= REPLICAS, `while it was updated: ${updating.join(" ")}`);
    t.is((await inspectService(first, "web"))?.UpdateStatus?.State, "completed");

    const drained = cluster.daemon(5);
    const draining = await healthyDuring(cluster, "web", () =>
      first.must("node", "update", "--availability", "drain", "--wait", drained.name),
    );
    t.true(
      Math.min(...draining) >= REPLICAS,
      `while ${drained.name} drained: ${draining.join(" ")}`,
    );
    await until("the drained node runs nothing", async () => {
      return (await cluster.containersOn(drained, "web")).length === 0;
    });
    await cluster.untilRunning(first, "web", REPLICAS);

    // With a nonexistent image, the command waits for the rollback and reports it.
    const rolling = { code: 0, output: "" };
    const failing = await healthyDuring(cluster, "web", async () => {
      const image = ["--no-resolve-image", "--image", "rig.invalid/nowhere:1"];
      const { code, stdout, stderr } = await first.skein("service", "update", ...image, "web");
      Object.assign(rolling, { code, output: stdout + stderr });
    });
    t.is(rolling.code, 1, rolling.output);
    t.regex(rolling.output, /rolled back/i);
    t.true(Math.min(...failing) >= REPLICAS, `while it rolled back: ${failing.join(" ")}`);
    const after = await inspectService(first, "web");
    t.is(after?.UpdateStatus?.State, "rollback_completed");
    t.true(after?.Spec.TaskTemplate.ContainerSpec.Image.startsWith(IMAGE));
    await cluster.untilRunning(first, "web", REPLICAS);
  },
);

rigTest(
  "services: a global service tracks joining and leaving nodes, and a job runs to completion",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 5 }, { managers: 3, nodes: 4 });
    const first = cluster.daemon(1);
    await first.must(
      ...["service", "create", "--name", "agent", "--mode", "global", "--stop-grace-period", "1s"],
      ...[IMAGE, "sleep", "100000"],
    );
    t.is(await hostsOf(cluster, first, "agent"), "h1 h2 h3 h4");

    const fifth = await cluster.add();
    await until("the service runs on the new node", async () => {
      return (await hostsOf(cluster, first, "agent")) === "h1 h2 h3 h4 h5";
    });
    await first.must("node", "update", "--availability", "drain", "h4");
    await until("the service stops on the drained node", async () => {
      return (await cluster.containersOn(cluster.daemon(4), "agent")).length === 0;
    });
    await first.must("node", "update", "--availability", "active", "h4");
    await fifth.must("leave");
    await until("the service runs on the four remaining nodes", async () => {
      return (await hostsOf(cluster, first, "agent")) === "h1 h2 h3 h4";
    });

    // 100 completions, at most ten at a time.
    let peak = 0;
    let done = false;
    const sample = async (): Promise<boolean> => {
      const all = await Promise.all(
        cluster.daemons.map((each) => cluster.containersOn(each, "sums")),
      );
      peak = Math.max(peak, all.flat().length);
      return done;
    };
    const watching = until("the job has ended", sample, { withinMs: 300_000, everyMs: 100 });
    await first.must(
      ...["service", "create", "--name", "sums", "--mode", "replicated-job"],
      ...["--replicas", "100", "--max-concurrent", "10", IMAGE, "sleep", "0.3"],
    );
    done = true;
    await watching;
    t.true(peak <= 10, `${peak} ran at once`);
    const status = await first.read<readonly ServiceJson[]>(
      `/services?status=true&filters=${encodeURIComponent('{"name":["sums"]}')}`,
    );
    t.is(status[0]?.ServiceStatus?.CompletedTasks, 100);
  },
);
