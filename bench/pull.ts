import { createHash, randomBytes } from "node:crypto";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { pack } from "tar-stream";
import { imageArchive } from "../test/e2e/rig/engine-image.ts";
import { startRegistry } from "../test/e2e/rig/registry.ts";
import type { Rig } from "../test/e2e/rig/rig.ts";
import { run } from "../test/e2e/rig/shell.ts";
import { get, runningTasks, timeUntil } from "./swarm/api.ts";
import { upDocker, upSkein, type Contender } from "./swarm/contender.ts";
import { compare, median } from "./swarm/statistics.ts";

const REPLICAS = 10;
const LAYERS = 4;
const LAYER_MB = 50;
const NODE_MBIT_PER_S = 200;
const LIMIT_MS = 600_000;
const MEDIA_TYPE = "application/vnd.docker";

interface Layer {
  readonly gzip: Buffer;
  readonly tarDigest: string;
}

/**
 * Times a rolling update to a new image of 200 MB, with the default update settings, until all new
 * tasks run. Skein and Docker take turns on five hosts, each with a limited download rate.
 */
export async function benchPull(rounds: number, print: (text: string) => void): Promise<unknown> {
  const base = layerOf(await imageArchive());
  const contenders = await Promise.all([upSkein(), upDocker()]);
  const timesMs = { skein: [] as number[], docker: [] as number[] };
  try {
    const sides = await Promise.all(
      contenders.map(async (contender) => ({ contender, registry: await deploy(contender, base) })),
    );
    for (let round = 1; round <= rounds; round++) {
      const layers = [base];
      for (let count = 0; count < LAYERS; count++) layers.push(await randomLayer(`${count}`));
      for (const { contender, registry } of round % 2 === 1 ? sides : sides.toReversed()) {
        const ms = await update(contender, await upload(registry, `${round}`, layers));
        timesMs[contender.name].push(ms);
        print(`${contender.name}: ${Math.round(ms)} ms`);
      }
    }
  } finally {
    await Promise.all(contenders.map((contender) => contender.down()));
  }
  return {
    bench: "pull",
    rounds,
    replicas: REPLICAS,
    imageMb: LAYERS * LAYER_MB,
    nodeMbitPerS: NODE_MBIT_PER_S,
    ...compare(timesMs.skein, timesMs.docker),
    skeinOverDocker: Number((median(timesMs.skein) / median(timesMs.docker)).toFixed(2)),
  };
}

/** Starts a registry and the service. Returns the registry's address. */
async function deploy(contender: Contender, base: Layer): Promise<string> {
  const registry = await startRegistry(contender.rig.host(1));
  await limitDownloads(contender.rig);
  const image = await upload(registry, "0", [base]);
  const command = ["sh", "-c", "trap 'exit 0' TERM; sleep 9999 & wait"];
  await service(contender, "create", "--name=web", `--replicas=${REPLICAS}`, image, ...command);
  const isUp = async (): Promise<boolean> =>
    (await runningTasks(socketOf(contender), "web")) === REPLICAS;
  await timeUntil(isUp, LIMIT_MS, 100);
  return registry;
}

/** The registry's own host downloads through its loopback interface. */
async function limitDownloads(rig: Rig): Promise<void> {
  const limit = (device: string): readonly string[] =>
    `tc qdisc add dev ${device} root tbf rate ${NODE_MBIT_PER_S}mbit burst 1m latency 20ms`.split(
      " ",
    );
  const [first, ...others] = rig.hosts;
  await first?.exec(limit("lo"));
  for (const { name } of others)
    await run(["nsenter", `--net=/proc/${rig.network.pid}/ns/net`, ...limit(name)]);
}

async function update(contender: Contender, image: string): Promise<number> {
  interface TaskJson {
    readonly Spec: { readonly ContainerSpec: { readonly Image: string } };
    readonly Status: { readonly State: string };
  }
  const isUpdated = ({ Spec, Status }: TaskJson): boolean =>
    Status.State === "running" && Spec.ContainerSpec.Image === image;
  const isDone = async (): Promise<boolean> =>
    (await get<TaskJson[]>(socketOf(contender), "/tasks"))?.filter(isUpdated).length === REPLICAS;
  const startMs = performance.now();
  await service(contender, "update", `--image=${image}`, "web");
  await timeUntil(isDone, LIMIT_MS, 200);
  return performance.now() - startMs;
}

function service(contender: Contender, verb: string, ...args: readonly string[]): Promise<string> {
  const host = `--host=unix://${socketOf(contender)}`;
  return run(["docker", host, "service", verb, "--detach", "--no-resolve-image", ...args]);
}

function socketOf({ members }: Contender): string {
  return members[0]?.socket ?? "";
}

/** Random data, which no engine has cached. */
async function randomLayer(name: string): Promise<Layer> {
  const archive = pack();
  archive.entry({ name }, randomBytes(LAYER_MB * 1e6));
  archive.finalize();
  return layerOf(await buffer(archive));
}

function layerOf(tar: Buffer): Layer {
  return { gzip: gzipSync(tar, { level: 0 }), tarDigest: digestOf(tar) };
}

function digestOf(data: Buffer): string {
  return `sha256:${createHash("sha256").update(data).digest("hex")}`;
}

/** Uploads an image without an engine, which would keep its layers. Returns its name with the digest. */
async function upload(registry: string, tag: string, layers: readonly Layer[]): Promise<string> {
  const send = async (
    method: string,
    url: string,
    body?: Buffer,
    type = "application/octet-stream",
  ): Promise<Response> => {
    const response = await fetch(url, {
      method,
      body: body ?? null,
      headers: { "content-type": type },
    });
    if (!response.ok) throw new Error(`${method} ${url}: ${await response.text()}`);
    return response;
  };
  const blob = async (type: string, data: Buffer): Promise<object> => {
    const digest = digestOf(data);
    const { headers } = await send("POST", `http://${registry}/v2/app/blobs/uploads/`);
    await send("PUT", `${headers.get("location") ?? ""}&digest=${digest}`, data);
    return { mediaType: `${MEDIA_TYPE}.${type}`, size: data.length, digest };
  };
  const config = {
    os: "linux",
    architecture: process.arch === "x64" ? "amd64" : process.arch,
    config: { Env: ["PATH=/bin"] },
    rootfs: { type: "layers", diff_ids: layers.map(({ tarDigest }) => tarDigest) },
  };
  const mediaType = `${MEDIA_TYPE}.distribution.manifest.v2+json`;
  const manifest = Buffer.from(
    JSON.stringify({
      schemaVersion: 2,
      mediaType,
      config: await blob("container.image.v1+json", Buffer.from(JSON.stringify(config))),
      layers: await Promise.all(layers.map(({ gzip }) => blob("image.rootfs.diff.tar.gzip", gzip))),
    }),
  );
  await send("PUT", `http://${registry}/v2/app/manifests/${tag}`, manifest, mediaType);
  return `${registry}/app:${tag}@${digestOf(manifest)}`;
}
