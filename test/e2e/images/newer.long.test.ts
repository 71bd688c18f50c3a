import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer, request } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import type { ExecutionContext } from "ava";
import { reservePort } from "../../support/addresses.ts";
import { testNeeding } from "../../support/requirements.ts";
import { ProjectFolder } from "../projects/project-folder.ts";
import { condaProgram } from "../rig/conda.ts";
import { imageArchive, importArchive } from "../rig/engine-image.ts";
import type { Host } from "../rig/host.ts";
import { addressOf } from "../rig/network.ts";
import { startRegistry } from "../rig/registry.ts";
import { run, until } from "../rig/shell.ts";
import { shiftClock, withShiftedClock } from "../rig/shifted-clock.ts";
import { Cluster } from "../skein/cluster.ts";
import { PATIENCE } from "../standby/scene.ts";

const test = testNeeding("root", "micromamba");

const MANIFEST = "application/vnd.docker.distribution.manifest.v2+json";
const INDEX = "application/vnd.docker.distribution.manifest.list.v2+json";

/** Passes requests on to the registry, and lists Skein's own for manifests. */
async function relay(
  t: ExecutionContext,
  address: string,
  registry: string,
  seen: string[],
): Promise<string> {
  const server = createServer((incoming, response) => {
    const { method, url = "", headers } = incoming;
    if (headers["user-agent"]?.startsWith("skein/") && url.includes("/manifests/"))
      seen.push(method!);
    const outgoing = request(`http://${registry}${url}`, { method, headers }, (answer) => {
      answer.pipe(response.writeHead(answer.statusCode!, answer.headers));
    });
    incoming.pipe(outgoing.on("error", () => response.destroy()));
  });
  t.teardown(() => server.close().closeAllConnections());
  const port = await reservePort();
  await once(server.listen(port, address), "listening");
  return `${address}:${port}`;
}

/** Pushes a new image, and returns its entry for an index. */
async function build(host: Host, registry: string, architecture: string): Promise<object> {
  const image = `${registry}/db:part`;
  await importArchive(host.socketPath, "rig.invalid/new:1", await imageArchive());
  await host.docker("tag", "rig.invalid/new:1", image);
  await host.docker("push", image);
  await host.docker("rmi", "rig.invalid/new:1", image);
  const { headers } = await fetch(`http://${registry}/v2/db/manifests/part`, {
    method: "HEAD",
    headers: { accept: MANIFEST },
  });
  const [digest, size] = [
    headers.get("docker-content-digest"),
    Number(headers.get("content-length")),
  ];
  return { mediaType: MANIFEST, digest, size, platform: { os: "linux", architecture } };
}

async function tag(registry: string, manifests: readonly object[]): Promise<void> {
  const body = JSON.stringify({ schemaVersion: 2, mediaType: INDEX, manifests });
  const init = { method: "PUT", headers: { "content-type": INDEX }, body };
  const response = await fetch(`http://${registry}/v2/db/manifests/18`, init);
  if (!response.ok) throw new Error(await response.text());
}

/** Returns the URL of a topic. */
async function startNtfy(t: ExecutionContext, address: string): Promise<string> {
  const listen = `${address}:${await reservePort()}`;
  const server = spawn((await condaProgram("ntfy"))!, ["serve", "--listen-http", listen], {
    stdio: "ignore",
  });
  t.teardown(() => server.kill());
  await until("ntfy listens", () =>
    fetch(`http://${listen}/v1/health`).then(
      ({ ok }) => ok,
      () => false,
    ),
  );
  return `http://${listen}/skein`;
}

test("newer images: only a rebuild for the hosts' platform is reported, once, and the printed command ends that", async (t) => {
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 3, nodes: 3 });
  const { daemons, rig } = cluster;
  for (const daemon of daemons) {
    await daemon.kill("SIGTERM");
    await shiftClock(daemon.host, "+0");
    await daemon.start(await withShiftedClock(daemon.host));
    await cluster.untilReady(3, daemon);
  }
  const leader = await cluster.leader();
  const manager = daemons.find((each) => each !== leader)!;
  const [outside, seen] = [addressOf(rig.slot, 254), [] as string[]];
  const registry = await startRegistry(manager.host);
  const buildFor = (architecture: string): Promise<object> =>
    build(manager.host, registry, architecture);
  const architecture = await run(["dpkg", "--print-architecture"]);
  const own = await buildFor(architecture);
  await tag(registry, [own, await buildFor("s390x")]);
  const topic = await startNtfy(t, outside);
  await manager.must("swarm", "alerts", "set", "--receiver", "ntfy", topic);
  await manager.must("swarm", "update", "--keep-images", "0");
  const folder = await ProjectFolder.create(manager, "shop");
  const placement = { constraints: [`node.hostname==${manager.name}`] };
  const image = `${await relay(t, outside, registry, seen)}/db:18`;
  const db = { image, restart: "always", stop_signal: "SIGKILL", deploy: { placement } };
  await folder.write("compose.yaml", JSON.stringify({ services: { db } }));
  await folder.run("skein up");
  const containers = await cluster.containersOn(manager, "shop_db");
  let hours = 0;
  const nextDay = async (expected: readonly string[]): Promise<void> => {
    seen.length = 0;
    hours += 25;
    for (const { host } of daemons) await shiftClock(host, `+${hours}h`);
    await until(expected.join(), () => seen.length >= expected.length, PATIENCE);
    await sleep(2000); // For further requests.
    t.deepEqual(seen, expected);
  };
  const reports = async (): Promise<string> =>
    (await manager.skein("status")).stdout + (await manager.skein("risks")).stdout;
  const posts = async (): Promise<number> =>
    (await (await fetch(`${topic}/json?poll=1`)).text()).split("There are newer images").length - 1;

  await nextDay(["HEAD"]);
  await tag(registry, [own, await buildFor("s390x")]);
  await nextDay(["HEAD", "GET", "GET"]);
  await nextDay(["HEAD"]);
  t.notRegex(await reports(), /newer image/);
  await folder.run("skein up --pull always");
  t.deepEqual(await cluster.containersOn(manager, "shop_db"), containers);

  const { code: riskCode } = await manager.skein("risks");
  await tag(registry, [await buildFor(architecture)]);
  await nextDay(["HEAD", "GET", "GET"]);
  await until("the chat has the news", async () => (await posts()) > 0, PATIENCE);
  const status = await manager.must("status");
  t.log(await reports());
  t.regex(await reports(), /newer-image:shop_db/);
  t.is((await manager.skein("risks")).code, riskCode);
  await leader.kill();
  await cluster.untilDown(leader.name, manager);
  await sleep(25_000); // Longer than a poll of the checks, and the delay of a post.
  t.deepEqual([await posts(), seen.length], [1, 3]);

  await folder.run(/skein up -p \S+ --pull always db/.exec(status)![0]);
  t.notDeepEqual(await cluster.containersOn(manager, "shop_db"), containers);
  t.notRegex(await reports(), /newer image/);
});
