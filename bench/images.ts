/** `npm run bench -- images [--parts change,large] [--megabytes 1000]` */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { appendFile, readFile, rm } from "node:fs/promises";
import { request, type IncomingMessage } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { parseArgs } from "node:util";
import { installBuildx, writeFolder } from "../test/e2e/images/support.ts";
import { IMAGE } from "../test/e2e/rig/engine-image.ts";
import { startRegistry } from "../test/e2e/rig/registry.ts";
import { builtIn } from "../test/e2e/skein/daemon.ts";
import { get, timeUntil } from "./swarm/api.ts";
import { MANAGERS, upDocker, upSkein, type Contender } from "./swarm/contender.ts";
import { compare, median } from "./swarm/statistics.ts";

const REPLICAS = 6;
const DEPENDENCIES_MB = 30;
const LIMIT_MS = 900_000;
const MIB = 1 << 20;

type Print = (text: string) => void;
type Command = (...args: readonly string[]) => Promise<string>;

export async function benchImages(rounds: number, print: Print): Promise<unknown> {
  const value = { type: "string" } as const;
  const options = { rounds: value, parts: value, megabytes: value };
  const { parts = "change,large", megabytes = "1000" } = parseArgs({
    options,
    allowPositionals: true,
  }).values;
  return {
    bench: "images",
    ...(parts.includes("change") && { change: await measureChanges(rounds, print) }),
    ...(parts.includes("large") && { large: await measureLargePush(Number(megabytes), print) }),
  };
}

/**
 * Times a change of one source line until all replicas run it. Skein runs `skein up`. Docker builds
 * with the same builder, pushes to a registry on its first host, and runs `docker stack deploy`.
 */
async function measureChanges(rounds: number, print: Print): Promise<unknown> {
  const timesMs = { skein: [] as number[], docker: [] as number[] };
  const contenders = await Promise.all([upSkein([], { hosts: 3 }), upDocker({ hosts: 3 })]);
  try {
    const sides = await Promise.all(
      contenders.map(async (each) => ({ name: each.name, change: await prepareProject(each) })),
    );
    for (const { change } of sides) await change();
    for (let round = 1; round <= rounds; round++) {
      for (const { name, change } of round % 2 === 1 ? sides : sides.toReversed()) {
        const ms = await change();
        timesMs[name].push(ms);
        print(`${name}: ${Math.round(ms)} ms`);
      }
    }
  } finally {
    await Promise.all(contenders.map((contender) => contender.down()));
  }
  const skeinOverDocker = Number((median(timesMs.skein) / median(timesMs.docker)).toFixed(2));
  return { rounds, replicas: REPLICAS, ...compare(timesMs.skein, timesMs.docker), skeinOverDocker };
}

/** Returns a function that changes the source, deploys it and returns the elapsed milliseconds. */
async function prepareProject(contender: Contender): Promise<() => Promise<number>> {
  const host = contender.rig.host(1);
  const socket = contender.members[0]?.socket ?? "";
  const image = contender.name === "docker" ? `${await startRegistry(host)}/app` : "app";
  const deploy = { replicas: REPLICAS, update_config: { order: "stop-first" } };
  // Docker needs IPVS for a virtual IP.
  const web = { image, build: ".", deploy: { ...deploy, endpoint_mode: "dnsrr" } };
  await installBuildx(host);
  const folder = await writeFolder(host, "shop", {
    "compose.yaml": JSON.stringify({ services: { web } }),
    Dockerfile: `FROM ${IMAGE}\nCOPY dependencies /\nCOPY source /\nCMD ["sh", "/source"]`,
    dependencies: randomBytes(DEPENDENCIES_MB * 1e6),
    source: "trap 'exit 0' TERM; sleep 9999 & wait\n",
  });
  const run = commandOn(contender, folder);
  const seen = new Set<string>();
  return async () => {
    await appendFile(join(folder, "source"), "# changed\n");
    const startMs = performance.now();
    const command =
      contender.name === "skein"
        ? run(...builtIn(".").skein, "up")
        : run("sh", "-c", "docker buildx bake --push && docker stack deploy -c compose.yaml shop");
    let ids: readonly string[] = [];
    const isDone = async (): Promise<boolean> => {
      const tasks = await get<{ ID: string; Status: { State: string } }[]>(socket, "/tasks");
      ids = (tasks ?? []).flatMap(({ ID, Status }) => (Status.State === "running" ? ID : []));
      return ids.filter((id) => !seen.has(id)).length === REPLICAS;
    };
    const [ms] = await Promise.all([
      timeUntil(isDone, LIMIT_MS, 100).then(() => performance.now() - startMs),
      command,
    ]);
    for (const id of ids) seen.add(id);
    await timeUntil(() => isSettled(socket), LIMIT_MS, 200);
    return ms;
  };
}

async function isSettled(socket: string): Promise<boolean> {
  const service = await get<{ UpdateStatus?: { State: string } }>(socket, "/services/shop_web");
  return service !== undefined && service.UpdateStatus?.State !== "updating";
}

/** Pushes an image of random data to three managers, and watches their memory and Raft term. */
async function measureLargePush(megabytes: number, print: Print): Promise<unknown> {
  const cluster = await upSkein([], { hosts: MANAGERS });
  try {
    const folder = await writeFolder(cluster.rig.host(1), "large", { data: "" });
    const run = commandOn(cluster, folder);
    const pack = `head -c ${megabytes}000000 /dev/urandom >data && tar c data`;
    await run("sh", "-c", `${pack} | docker import - large`);
    await rm(join(folder, "data"));
    const metric = (name: string): Promise<number[]> =>
      Promise.all(cluster.members.map(({ socket }) => readMetric(socket, name)));
    const pids = await Promise.all(cluster.members.map((member) => member.pid()));
    const memory = (field: string): Promise<number[]> =>
      Promise.all(pids.map((pid) => memoryMib(pid, field)));
    const [termBefore, beforeMib] = [await metric("skein_raft_term"), await memory("VmRSS")];
    print(`pushing ${megabytes} MB`);
    const startMs = performance.now();
    await run(...builtIn(".").skein, "image", "push", "large");
    const pushMs = Math.round(performance.now() - startMs);
    const isEverywhere = async (): Promise<boolean> =>
      (await metric("skein_images_missing")).every((count) => count === 0);
    await timeUntil(isEverywhere, LIMIT_MS, 500);
    const elections = Math.max(...(await metric("skein_raft_term"))) - Math.max(...termBefore);
    return { megabytes, pushMs, elections, beforeMib, peakMib: await memory("VmHWM") };
  } finally {
    await cluster.down();
  }
}

function commandOn({ rig, members }: Contender, cwd: string): Command {
  const host = rig.host(1);
  const env = {
    SKEIN_HOST: `unix://${members[0]?.socket}`,
    DOCKER_CONFIG: join(host.directory, "docker-config"),
  };
  return (...args) => host.exec(args, { cwd, env, timeoutMs: LIMIT_MS });
}

async function memoryMib(pid: number, field: string): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, "utf8");
  return Math.round((Number(new RegExp(`${field}:\\s*(\\d+)`).exec(status)?.[1]) * 1024) / MIB);
}

async function readMetric(socket: string, name: string): Promise<number> {
  const [response] = (await once(
    request({ socketPath: socket, path: "/metrics" }).end(),
    "response",
  )) as [IncomingMessage];
  return Number(new RegExp(`^${name} (\\S+)`, "m").exec(await text(response))?.[1]);
}
