import { resolve } from "node:path";
import { IMAGE } from "../test/e2e/rig/engine-image.ts";
import type { Host } from "../test/e2e/rig/host.ts";
import { Rig } from "../test/e2e/rig/rig.ts";
import { run, until } from "../test/e2e/rig/shell.ts";
import { Cluster } from "../test/e2e/skein/cluster.ts";
import { programMounts } from "../test/e2e/skein/programs.ts";
import type { Bulk, Requests } from "./network/client.ts";
import { median } from "./swarm/statistics.ts";

const HTTP_PORT = 8080;
const BULK_PORT = 9000;
/** Differs from HTTP_PORT, so that the mesh does not capture traffic to the host's own server. */
const PUBLISHED = 8000;
const PROGRAMS = resolve("build/bench/network");
const DURATION_MS = 3_000;
const SERVER = ["/node/node", "/programs/server.js"];
const RESPONSE_ROUNDS = 5;

type Print = (text: string) => void;
/**
 * Source and destination of traffic. With `pid`, the source is that process's network namespace.
 */
interface TrafficPath {
  readonly from: Host;
  readonly pid?: number | undefined;
  readonly to: string;
  readonly port: number;
}

/**
 * Compares connection rates through virtual IPs and the mesh with direct connections to a task or
 * host. Also compares overlay throughput with Docker's.
 */
export async function benchNetwork(rounds: number, print: Print): Promise<unknown> {
  const skein = await measureSkein(rounds, print);
  const docker = await measureDocker(rounds, print).catch((error: unknown) => String(error));
  const megabits = skein.throughput;
  return {
    bench: "network",
    rounds,
    requests: skein.requests,
    ofDirect: skein.ofDirect,
    throughput: {
      directMegabits: median(megabits.direct),
      skeinMegabits: median(megabits.overlay),
      skeinOfDirect: ratio(megabits.overlay, megabits.direct),
      ...(typeof docker === "string"
        ? { docker }
        : {
            dockerMegabits: median(docker.overlay),
            dockerOfDirect: ratio(docker.overlay, docker.direct),
            skeinOfDocker: Number(
              (
                ratio(megabits.overlay, megabits.direct) / ratio(docker.overlay, docker.direct)
              ).toFixed(2),
            ),
          }),
    },
    runningToAnsweringMs: { median: median(skein.answeringMs), runs: skein.answeringMs },
  };
}

interface SkeinResults {
  readonly requests: Readonly<Record<string, unknown>>;
  readonly ofDirect: Readonly<Record<string, number>>;
  readonly throughput: Megabits;
  readonly answeringMs: readonly number[];
}

interface Megabits {
  readonly direct: number[];
  readonly overlay: number[];
}

async function measureSkein(rounds: number, print: Print): Promise<SkeinResults> {
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 3 });
  const [first, second] = [cluster.daemon(1), cluster.daemon(2)];
  await first.must("network", "create", "backend");
  const create = (...more: string[]): Promise<string> =>
    first.must("service", "create", "--detach", "--network", "backend", ...more);
  const on = (host: string): string[] => ["--constraint", `node.hostname==${host}`];
  await create("--name", "caller", ...on("h1"), IMAGE, "sleep", "100000");
  const publish = ["--name", "web", "--publish", `${PUBLISHED}:${HTTP_PORT}`];
  const mounts = programMounts(PROGRAMS);
  await create(...publish, ...on("h2"), ...mounts, IMAGE, ...SERVER);
  for (const name of ["caller", "web"]) await cluster.untilRunning(first, name, 1);
  const pid = await pidOf(first.host, "caller");
  const task = await addressIn(second.host, "web");
  const virtual = await virtualAddress(first.socket, task);
  await serveOn(second.host);

  const paths: Readonly<Record<string, TrafficPath>> = {
    direct: { from: first.host, to: second.host.address, port: HTTP_PORT },
    task: { from: first.host, pid, to: task, port: HTTP_PORT },
    virtual: { from: first.host, pid, to: virtual, port: HTTP_PORT },
    mesh: { from: first.host, to: first.host.address, port: PUBLISHED },
  };
  const results: Record<string, Requests[]> = {};
  const throughput: Megabits = { direct: [], overlay: [] };
  for (let round = 0; round < rounds; round++) {
    for (const [name, path] of Object.entries(paths)) {
      const result = await client<Requests>("requests", path);
      (results[name] ??= []).push(result);
      print(
        `${name}: ${result.perSecond}/s, median ${result.medianMs} ms, ${result.failures} failed`,
      );
    }
    for (const [name, path] of [
      ["direct", paths["direct"]!],
      ["overlay", paths["task"]!],
    ] as const) {
      const result = await client<Bulk>("bulk", { ...path, port: BULK_PORT });
      throughput[name].push(result.megabitsPerSecond);
      print(`skein, ${name}: ${result.megabitsPerSecond} Mbit/s`);
    }
  }
  const perSecond = (name: string): number[] => results[name]?.map((each) => each.perSecond) ?? [];
  const answeringMs = await timeFirstResponse(cluster, print);
  return {
    requests: Object.fromEntries(
      Object.entries(results).map(([name, all]) => [name, medianRun(all)]),
    ),
    ofDirect: Object.fromEntries(
      ["task", "virtual", "mesh"].map((name) => [
        name,
        ratio(perSecond(name), perSecond("direct")),
      ]),
    ),
    throughput,
    answeringMs,
  };
}

/** Measures Docker's overlay using container addresses, which does not require ip_vs. */
async function measureDocker(rounds: number, print: Print): Promise<Megabits> {
  await using rig = await Rig.up({ hosts: 2 });
  const [first, second] = [rig.host(1), rig.host(2)];
  await first.docker("swarm", "init", "--advertise-addr", first.address);
  const token = await first.docker("swarm", "join-token", "-q", "worker");
  const join = ["swarm", "join", "--advertise-addr", second.address, "--token", token];
  await second.docker(...join, `${first.address}:2377`);
  await first.docker("network", "create", "--driver", "overlay", "--attachable", "backend");
  const start = (host: Host, name: string, command: readonly string[]): Promise<string> => {
    const options = ["--detach", "--network", "backend", "--name", name];
    return host.docker("run", ...options, ...programMounts(PROGRAMS), IMAGE, ...command);
  };
  await start(first, "caller", ["sleep", "100000"]);
  await start(second, "web", SERVER);
  const pid = Number(await first.docker("inspect", "--format", "{{.State.Pid}}", "caller"));
  const format = "{{.NetworkSettings.Networks.backend.IPAddress}}";
  const task = await second.docker("inspect", "--format", format, "web");
  await serveOn(second);
  const throughput: Megabits = { direct: [], overlay: [] };
  for (let round = 0; round < rounds; round++) {
    for (const [name, path] of [
      ["direct", { from: first, to: second.address, port: BULK_PORT }],
      ["overlay", { from: first, pid, to: task, port: BULK_PORT }],
    ] as const) {
      const result = await client<Bulk>("bulk", path);
      throughput[name].push(result.megabitsPerSecond);
      print(`docker, ${name}: ${result.megabitsPerSecond} Mbit/s`);
    }
  }
  return throughput;
}

/** Times the delay from a task being reported as running until its port responds on every host. */
async function timeFirstResponse(cluster: Cluster, print: Print): Promise<number[]> {
  const first = cluster.daemon(1);
  const times: number[] = [];
  for (let round = 0; round < RESPONSE_ROUNDS; round++) {
    await first.must("service", "scale", "--detach", "web=0");
    await until("no task is left", async () => (await cluster.wanted(first, "web"))?.length === 0);
    await until("the port is closed", async () => !(await isResponding(first.host.address)));
    await first.must("service", "scale", "--detach", "web=1");
    const each = cluster.daemons.map(async ({ host }) => {
      await until("it answers", () => isResponding(host.address), { everyMs: 5 });
      return Date.now();
    });
    const answeredMs = Math.max(...(await Promise.all(each)));
    await cluster.untilRunning(first, "web", 1);
    const [task] = (await cluster.wanted(first, "web")) ?? [];
    // The API returns Timestamp, but the test type omits it.
    const { Timestamp } = task?.Status as unknown as { Timestamp: string };
    times.push(answeredMs - Date.parse(Timestamp));
    print(`answers on all nodes ${times.at(-1)} ms after it runs`);
  }
  return times;
}

async function isResponding(host: string): Promise<boolean> {
  try {
    const signal = AbortSignal.timeout(300);
    return (await fetch(`http://${host}:${PUBLISHED}/`, { signal })).ok;
  } catch {
    return false;
  }
}

/** The server exits when the host is torn down. */
async function serveOn(host: Host): Promise<void> {
  await host.spawn([process.execPath, `${PROGRAMS}/server.js`]);
  const listeners = ["ss", "-Hltn", `sport = :${BULK_PORT}`];
  await until("the server listens", async () => (await host.exec(listeners)) !== "");
}

async function client<T>(
  mode: "requests" | "bulk",
  { from, pid, to, port }: TrafficPath,
): Promise<T> {
  const program = [process.execPath, `${PROGRAMS}/client.js`, mode, to, String(port)];
  const argv = [...program, String(DURATION_MS)];
  const output =
    pid === undefined
      ? await from.exec(argv)
      : await run(["nsenter", `--net=/proc/${pid}/ns/net`, ...argv]);
  return JSON.parse(output) as T;
}

async function containerOf(host: Host, service: string): Promise<string> {
  const label = `label=com.docker.swarm.service.name=${service}`;
  return host.docker("ps", "-q", "--filter", label);
}

async function pidOf(host: Host, service: string): Promise<number> {
  const id = await containerOf(host, service);
  return Number(await host.docker("inspect", "--format", "{{.State.Pid}}", id));
}

async function addressIn(host: Host, service: string): Promise<string> {
  const format = "{{.NetworkSettings.Networks.backend.IPAddress}}";
  return host.docker("inspect", "--format", format, await containerOf(host, service));
}

/** Returns the service's virtual IP in the same subnet as the address `task`. */
async function virtualAddress(socket: string, task: string): Promise<string> {
  const format = "{{range .Endpoint.VirtualIPs}}{{.Addr}} {{end}}";
  const inspect = ["service", "inspect", "--format", format, "web"];
  const output = await run(["docker", "--host", `unix://${socket}`, ...inspect]);
  const prefix = task.slice(0, task.lastIndexOf(".") + 1);
  const results = output.split(" ").find((each) => each.startsWith(prefix));
  return results?.split("/")[0] ?? "";
}

function medianRun(all: readonly Requests[]): Requests | undefined {
  const sorted = all.toSorted((left, right) => left.perSecond - right.perSecond);
  return sorted[sorted.length >> 1];
}

/** Median of the per-round ratios, so that background load affects both sides equally. */
function ratio(values: readonly number[], baseline: readonly number[]): number {
  const each = values.map((value, at) => value / (baseline[at] ?? value)).sort((a, b) => a - b);
  return Number((each[each.length >> 1] ?? 0).toFixed(2));
}
