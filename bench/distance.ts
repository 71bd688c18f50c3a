import { join } from "node:path";
import { text } from "node:stream/consumers";
import { must } from "../src/base/assert.ts";
import { ProjectFolder } from "../test/e2e/projects/project-folder.ts";
import { spreadOut } from "../test/e2e/rig/distance.ts";
import { IMAGE } from "../test/e2e/rig/engine-image.ts";
import { installPackages, onPath } from "../test/e2e/rig/prerequisites.ts";
import { Cluster } from "../test/e2e/skein/cluster.ts";
import { builtIn, type Daemon } from "../test/e2e/skein/daemon.ts";
import { volumeDirectory } from "../test/e2e/skein/volume-files.ts";
import { exactMedian } from "./swarm/statistics.ts";
import { limitRate, peakMib, timeOf, timesLogged } from "./volume.ts";
import { LAST_RELEASE, releasedClone } from "../test/e2e/release/builds.ts";
import { select } from "./select.ts";

const ROUND_TRIP_MS = 80;
const MEGABYTES = Number(process.env["MEGABYTES"] ?? 200);
const LOG_MEGABYTES = Math.ceil(MEGABYTES / 10);
/** A link that a move saturates, with a queue that is longer than the election timeout. */
const SLOW_LINK = { rate: "20mbit", queueMs: 1000, megabytes: 30 };
const PORT = 7000;
const MOVE_PARTS = ["plain TCP", "move"];

interface Scene {
  readonly leader: Daemon;
  /** The follower that runs the project. */
  readonly home: Daemon;
  /** The follower on which the commands are typed. */
  readonly other: Daemon;
  readonly folder: ProjectFolder;
}

/** Each returns megabytes per second. */
const STREAMS: Readonly<Record<string, (scene: Scene) => Promise<number>>> = {
  "plain TCP": ({ home, other }) => tcpRate([home, other]),
  "relayed TCP": ({ home, leader, other }) => tcpRate([home, leader, other]),
  move: (scene) => moveRate(scene, "spare", MEGABYTES),
  "slow link": async (scene) => {
    const { rate, queueMs, megabytes } = SLOW_LINK;
    await limitRate(scene.home.host, rate, queueMs);
    return moveRate(scene, "small", megabytes).finally(() =>
      scene.home.host.exec("tc qdisc del dev eth0 root".split(" ")),
    );
  },
  export: ({ folder }) =>
    rateOf(MEGABYTES, () => folder.runShell("skein volume export spare >/dev/null")),
  cp: ({ folder }) => rateOf(MEGABYTES, () => folder.run("skein compose cp db:/data/file file")),
  logs: ({ folder }) =>
    rateOf(LOG_MEGABYTES, () => folder.runShell("skein service logs shop_db >/dev/null")),
  image: async ({ other, folder }) => {
    const fill = `head -c ${MEGABYTES}000000 /dev/urandom > file`;
    await other.host.exec(["sh", "-c", `${fill} && tar -cf layer.tar file`], { cwd: folder.path });
    await folder.run("docker import layer.tar rig.invalid/large");
    return rateOf(MEGABYTES, () => other.must("image", "push", "rig.invalid/large"));
  },
};

/**
 * Measures three managers that are 80 ms apart: each bulk stream between the two followers beside plain
 * TCP, and an unchanged `up` on a follower beside one on the leader. `--parts move,up` selects some.
 * The move and `up` also run with the last release, or with the built checkout in BASE.
 */
export async function benchDistance(
  rounds: number,
  print: (text: string) => void,
): Promise<unknown> {
  const { argv, env } = process;
  const list = argv.includes("--parts") ? argv[argv.indexOf("--parts") + 1] : undefined;
  const parts = select("--parts", [...Object.keys(STREAMS), "up"], list);
  if (!(await onPath("socat"))) await installPackages(["socat"]);
  const paired = [
    parts.includes("move") ? MOVE_PARTS : [],
    parts.includes("up") ? "up" : [],
  ].flat();
  if (paired.length === 0) return measureBuild(".", parts, rounds, print);
  const base = env["BASE"] ?? (await releasedClone(LAST_RELEASE));
  return {
    ...(await measureBuild(".", [...parts, ...paired], rounds, print)),
    base: await measureBuild(base, paired, rounds, (line) => print(`base, ${line}`)),
  };
}

async function measureBuild(
  checkout: string,
  parts: readonly string[],
  rounds: number,
  print: (text: string) => void,
): Promise<object> {
  const installation = builtIn(checkout);
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 3, nodes: 3, installation });
  const scene = await deployShop(cluster);
  await spreadOut(cluster.rig, cluster.rig.hosts, ROUND_TRIP_MS);
  const peakBeforeMib = cluster.daemons.map(peakMib);
  const countElections = (): number =>
    cluster.daemons.reduce((sum, daemon) => sum + timesLogged(daemon, "elected leader"), 0);
  const earlierElections = countElections();
  const up = parts.includes("up") ? await compareUp(scene, rounds) : undefined;
  const rates: Record<string, number[]> = {};
  for (let round = 1; round <= rounds; round++) {
    for (const [name, measure] of Object.entries(STREAMS)) {
      if (!parts.includes(name)) continue;
      const { rate, slowestPingMs } = await whilePinging(scene, measure);
      (rates[name] ??= []).push(rate);
      const elections = countElections() - earlierElections;
      print(
        `${name}: ${rate} MB/s, slowest ping ${slowestPingMs} ms, ${elections} elections so far`,
      );
    }
  }
  const medians = Object.entries(rates).map(([name, each]) => [name, exactMedian(each)] as const);
  const shares = rates["move"]?.map((rate, at) => rate / (rates["plain TCP"]?.[at] ?? NaN));
  return {
    up,
    moveShareOfTcp: shares && Number(exactMedian(shares).toFixed(2)),
    megabytesPerSecond: Object.fromEntries(medians),
    elections: countElections() - earlierElections,
    peakBeforeMib,
    peakAfterMib: cluster.daemons.map(peakMib),
  };
}

async function deployShop(cluster: Cluster): Promise<Scene> {
  const [leader, home, other] = [cluster.daemon(1), cluster.daemon(2), cluster.daemon(3)];
  const image = (await leader.must("image", "push", IMAGE)).split("\n").at(-1);
  const base = { image, init: true, restart: "always", command: ["sleep", "9999"] };
  const talk = `yes ${"x".repeat(999)} | head -n ${LOG_MEGABYTES}000; exec sleep 9999`;
  const db = {
    ...base,
    command: ["sh", "-c", talk],
    volumes: ["data:/data"],
    logging: { driver: "json-file", options: { "max-size": "100m" } },
    deploy: { placement: { constraints: [`node.hostname==${home.name}`] } },
  };
  const web = { ...base, ports: ["8080:80"], depends_on: ["db"], deploy: { replicas: 2 } };
  const file = JSON.stringify({ services: { db, web, cache: base }, volumes: { data: {} } });
  const folder = await ProjectFolder.create(other, "shop");
  await folder.write("compose.yaml", file);
  await folder.run("skein up");
  for (const volume of ["spare", "small"]) await home.host.docker("volume", "create", volume);
  const sizes = { shop_data: MEGABYTES, spare: MEGABYTES, small: SLOW_LINK.megabytes };
  for (const [volume, megabytes] of Object.entries(sizes))
    await home.host.exec(["sh", "-c", `head -c ${megabytes}000000 /dev/urandom > file`], {
      cwd: volumeDirectory(home.host, volume),
    });
  return { leader, home, other, folder };
}

/** Sends a file from the first host to the last, through those between them. */
function tcpRate(path: readonly Daemon[]): Promise<number> {
  const forward = ({ host }: Daemon, at: number): Promise<unknown> => {
    const next = path[at + 1]?.host.address;
    const from =
      at === 0 ? join(volumeDirectory(host, "shop_data"), "file") : `TCP-LISTEN:${PORT},reuseaddr`;
    const to = next === undefined ? "/dev/null" : `TCP:${next}:${PORT},retry=100,interval=0.02`;
    return host.exec(["socat", "-u", "-b", "262144", from, to]);
  };
  return rateOf(MEGABYTES, () => Promise.all(path.map(forward)));
}

async function moveRate(
  { home, other }: Scene,
  volume: string,
  megabytes: number,
): Promise<number> {
  const rate = await rateOf(megabytes, () => other.must("volume", "move", volume, other.name));
  await other.must("volume", "choose", "--yes", volume, home.name);
  await other.must("volume", "rm", "--yes", "--superseded", volume);
  return rate;
}

async function compareUp({ leader, other, folder }: Scene, rounds: number): Promise<object> {
  const medianMs = async ({ socket }: Daemon): Promise<number> => {
    const times: number[] = [];
    while (times.length < rounds)
      times.push(await timeOf(() => folder.run(`skein -H unix://${socket} up`)));
    return exactMedian(times);
  };
  const [leaderMs, followerMs] = [await medianMs(leader), await medianMs(other)];
  const moreRoundTrips = Math.round((followerMs - leaderMs) / ROUND_TRIP_MS);
  return { leaderMs, followerMs, moreRoundTrips };
}

/** Raft's heartbeats wait as long as the pings. */
async function whilePinging(
  scene: Scene,
  measure: (scene: Scene) => Promise<number>,
): Promise<{ readonly rate: number; readonly slowestPingMs: number }> {
  const command = ["busybox", "ping", "-i", "0.1", scene.home.host.address];
  const ping = await scene.leader.host.spawn(command, { stdio: ["ignore", "pipe", "ignore"] });
  const printed = text(must(ping.stdout, "a pipe"));
  const rate = await measure(scene).finally(() => ping.kill("SIGINT"));
  return { rate, slowestPingMs: Math.round(Number(/([\d.]+) ms\s*$/.exec(await printed)?.[1])) };
}

async function rateOf(megabytes: number, transfer: () => Promise<unknown>): Promise<number> {
  return Number(((megabytes * 1000) / (await timeOf(transfer))).toFixed(1));
}
