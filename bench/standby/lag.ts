import { setTimeout } from "node:timers/promises";
import { spreadOut } from "../../test/e2e/rig/distance.ts";
import type { StandbyScene } from "../../test/e2e/standby/scene.ts";
import { exactMedian } from "../swarm/statistics.ts";
import { FIXED_RATE, deployDatabase, inService, withPostgres, type Print } from "./scenes.ts";

const LAG_SECONDS = 40;
const MEGABYTES = Number(process.env["MEGABYTES"] ?? 2000);
const ROUND_TRIP_MS = 80;
/** Prints the host's uptime after each confirmed write, until the file `/tmp/stop` exists. */
const PROBE =
  "until [ -e /tmp/stop ]; do timeout 1 psql -h db -qc 'update pgbench_branches set bbalance = bbalance' 2>&- && cut -d' ' -f1 /proc/uptime; sleep 0.1; done";

export function benchLag(_rounds: number, print: Print): Promise<object> {
  return withPostgres(".", async (scene) => {
    await deployDatabase(scene, "copied", { standby: "auto" });
    const lan = await lagUnderLoad(scene, print);
    await spreadOut(scene.cluster.rig, scene.cluster.rig.hosts, ROUND_TRIP_MS);
    return { lan, distant: await lagUnderLoad(scene, print) };
  });
}

export function benchMove(_rounds: number, print: Print): Promise<object> {
  return withPostgres(".", async (scene) => {
    await deployDatabase(scene, "copied", { standby: "auto" });
    return moveUnderLoad(scene, print);
  });
}

/** Samples the age of the recorded copy, which is what a failover would lose. */
async function lagUnderLoad(scene: StandbyScene, print: Print): Promise<object> {
  await scene.untilCopied("copied_data");
  const ages: number[] = [];
  const load = inService(scene, "copied_db", `pgbench -c 4 --rate ${FIXED_RATE} -T ${LAG_SECONDS}`);
  for (const endMs = Date.now() + LAG_SECONDS * 1000; Date.now() < endMs;) {
    ages.push((Date.now() - (await scene.volume("copied_data")).standby!.copiedMs) / 1000);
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
    "copied_db",
    `cd /var/lib/postgresql/data; head -c ${MEGABYTES}000000 /dev/urandom > filler; chown postgres filler`,
  );
  await scene.untilCopied("copied_data");
  const load = `until [ -e /tmp/stop ]; do timeout 6 pgbench -h db -n -c 4 --rate ${FIXED_RATE} -T 5; sleep 0.2; done >&- 2>&-`;
  const clients = Promise.all([
    inService(scene, "copied_client", PROBE),
    inService(scene, "copied_client", load),
  ]);
  await setTimeout(10_000);
  await scene.skein("volume move copied_data");
  await setTimeout(3_000);
  await inService(scene, "copied_client", "touch /tmp/stop");
  const times = (await clients)[0].split("\n").map(Number);
  const downSeconds = Number(
    Math.max(...times.slice(1).map((time, at) => time - times[at]!)).toFixed(1),
  );
  print(`move: ${downSeconds} s down`);
  return { fillerMegabytes: MEGABYTES, downSeconds };
}
