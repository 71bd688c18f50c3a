import { cpus } from "node:os";
import { setTimeout } from "node:timers/promises";
import { importImages, tagOf } from "../test/e2e/projects/debian-images.ts";
import { ProjectFolder } from "../test/e2e/projects/project-folder.ts";
import { spreadOut } from "../test/e2e/rig/distance.ts";
import { Cluster } from "../test/e2e/skein/cluster.ts";
import { StandbyScene } from "../test/e2e/standby/scene.ts";
import { exactMedian } from "./swarm/statistics.ts";

const RATE_SECONDS = 15;
const LAG_SECONDS = 40;
const IDLE_SECONDS = 30;
const FIXED_RATE = 200;
const MEGABYTES = Number(process.env["MEGABYTES"] ?? 2000);
const ROUND_TRIP_MS = 80;
/** Prints the host's uptime after each confirmed write, until the file `/tmp/stop` exists. */
const PROBE =
  "until [ -e /tmp/stop ]; do timeout 1 psql -h copied -qc 'update pgbench_branches set bbalance = bbalance' 2>&- && cut -d' ' -f1 /proc/uptime; sleep 0.1; done";

type Print = (text: string) => void;

/** Measures Postgres with a standby beside Postgres on a plain volume of the same host. */
export async function benchStandby(rounds: number, print: Print): Promise<unknown> {
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 3 });
  const scene = new StandbyScene(cluster, 1);
  const folder = await ProjectFolder.create(scene.manager, "shop");
  await importImages(cluster.rig.hosts, ["postgres"]);
  const deploy = async (...names: readonly string[]): Promise<void> => {
    await folder.write("compose.yaml", projectOf(names));
    await folder.run("skein up");
  };
  await deploy("client", "plain");
  const withoutStandby = await idleCpuPercent();
  await deploy("client", "plain", "copied");
  await scene.untilCopied("shop_copied");
  const idlePercentOfCore = { withoutStandby, withStandby: await idleCpuPercent() };
  print(JSON.stringify(idlePercentOfCore));
  for (const name of ["plain", "copied"]) await inService(scene, name, "pgbench -iq -s 25");

  const top = await compare(scene, rounds, "", print);
  const fixed = await compare(scene, 1, `--rate ${FIXED_RATE}`, print);
  const lanLag = await lagUnderLoad(scene, print);
  const move = await moveUnderLoad(scene, print);
  await spreadOut(cluster.rig, cluster.rig.hosts, ROUND_TRIP_MS);
  return {
    idlePercentOfCore,
    top,
    fixed,
    lanLag,
    move,
    distantLag: await lagUnderLoad(scene, print),
  };
}

function projectOf(names: readonly string[]): string {
  const environment = { POSTGRES_PASSWORD: "shop", PGPASSWORD: "shop", PGUSER: "postgres" };
  const service = (constraint: string, rest: object): object => ({
    image: tagOf("postgres"),
    pull_policy: "never",
    restart: "always",
    environment,
    deploy: { placement: { constraints: [constraint] } },
    ...rest,
  });
  const database = (name: string): object => ({
    volumes: [`${name}:/var/lib/postgresql/data`],
    healthcheck: {
      test: ["CMD", "pg_isready", "-h", "127.0.0.1"],
      interval: "1s",
      start_period: "5m",
    },
  });
  const all: Readonly<Record<string, object>> = {
    client: service("node.hostname==h1", { command: ["sleep", "86400"], stop_signal: "SIGKILL" }),
    plain: service("node.hostname!=h1", database("plain")),
    copied: service("node.hostname!=h1", { ...database("copied"), "x-skein": { standby: "auto" } }),
  };
  const services = Object.fromEntries(names.map((name) => [name, all[name]]));
  return JSON.stringify({ services, volumes: { plain: {}, copied: {} } });
}

async function inService({ cluster }: StandbyScene, name: string, script: string): Promise<string> {
  for (const daemon of cluster.daemons) {
    const [id] = await cluster.containersOn(daemon, `shop_${name}`);
    if (id !== undefined) return daemon.host.docker("exec", id, "sh", "-c", script);
  }
  throw new Error(`${name} does not run`);
}

/** Includes the health checks of the databases, and the work of the kernel. */
async function idleCpuPercent(): Promise<number> {
  const busyMs = (): number =>
    cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0);
  const beforeMs = busyMs();
  await setTimeout(IDLE_SECONDS * 1000);
  return Math.round((busyMs() - beforeMs) / IDLE_SECONDS) / 10;
}

async function compare(
  scene: StandbyScene,
  rounds: number,
  options: string,
  print: Print,
): Promise<object> {
  const results = { plain: [] as number[][], copied: [] as number[][] };
  for (let round = 0; round < rounds; round++) {
    for (const [name, list] of Object.entries(results)) {
      await scene.untilCopied("shop_copied");
      const text = await inService(scene, name, `pgbench -c 4 -j 2 -T ${RATE_SECONDS} ${options}`);
      list.push(
        [/tps = ([\d.]+)/, /latency average = ([\d.]+)/].map((each) =>
          Number(each.exec(text)?.[1]),
        ),
      );
      print(`${name} ${options}: ${list.at(-1)?.join(" a second, ")} ms`);
    }
  }
  const mediansOf = (list: readonly number[][]): object => ({
    perSecond: Math.round(exactMedian(list.map(([rate = 0]) => rate))),
    latencyMs: exactMedian(list.map(([, ms = 0]) => ms)),
  });
  return { plain: mediansOf(results.plain), copied: mediansOf(results.copied) };
}

/** Samples the age of the recorded copy, which is what a failover would lose. */
async function lagUnderLoad(scene: StandbyScene, print: Print): Promise<object> {
  await scene.untilCopied("shop_copied");
  const ages: number[] = [];
  const load = inService(scene, "copied", `pgbench -c 4 --rate ${FIXED_RATE} -T ${LAG_SECONDS}`);
  for (const endMs = Date.now() + LAG_SECONDS * 1000; Date.now() < endMs;) {
    ages.push((Date.now() - (await scene.volume("shop_copied")).standby!.copiedMs) / 1000);
    await setTimeout(500);
  }
  await load;
  const lag = { medianSeconds: exactMedian(ages), maxSeconds: Math.max(...ages) };
  print(`lag: ${JSON.stringify(lag)}`);
  return lag;
}

/** The downtime is the longest time between two writes of a client on a third host. */
async function moveUnderLoad(scene: StandbyScene, print: Print): Promise<object> {
  await inService(
    scene,
    "copied",
    `cd /var/lib/postgresql/data; head -c ${MEGABYTES}000000 /dev/urandom > filler; chown postgres filler`,
  );
  await scene.untilCopied("shop_copied");
  const load = `until [ -e /tmp/stop ]; do timeout 6 pgbench -h copied -n -c 4 --rate ${FIXED_RATE} -T 5; sleep 0.2; done >&- 2>&-`;
  const clients = Promise.all([
    inService(scene, "client", PROBE),
    inService(scene, "client", load),
  ]);
  await setTimeout(10_000);
  const output = await scene.skein("volume move shop_copied");
  await setTimeout(3_000);
  await inService(scene, "client", "touch /tmp/stop");
  const times = (await clients)[0].split("\n").map(Number);
  const downSeconds = Number(
    Math.max(...times.slice(1).map((time, at) => time - times[at]!)).toFixed(1),
  );
  print(`move: ${downSeconds} s down`);
  return { size: /\((.+)\) from/.exec(output)?.[1], downSeconds };
}
