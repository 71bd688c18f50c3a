// Two hosts, as `release/write-history-fixture.ts` had bfc91230 write them. `./more` has become a volume,
// `db` has failed over from h2 to h1, and `rollback --data` has undone release 3. The daemons died in a
// second rewind, with one volume filled and the other empty. The tests share the daemons.

import test from "ava";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";
import { PATIENCE } from "../standby/scene.ts";
import { PROJECT, clockAt, skeinOn } from "./fixture-host.ts";
import {
  HISTORY_FIXTURE,
  POINTS,
  receiveAlerts,
  type HistoryFacts,
  type PointJson,
} from "./history-fixture.ts";
import { answerPair, withoutNested } from "./released-answers.ts";
import {
  LIST_FILES,
  inDatabase,
  loggedErrors,
  poolFiles,
  readFacts,
  unpackPair,
} from "./standby-fixture.ts";

const rigTest = await rigTests();

/** After an hour, retention would thin out the points. */
const OUTAGE_MS = 10 * 60_000;

let rig: Rig | undefined;
let manager: Daemon;
let worker: Daemon;
let facts: HistoryFacts;
let alerts: () => readonly string[];
test.after.always(() => rig?.down());

const skein = (line: string): Promise<string> => skeinOn(manager, line);

async function rowsOf(volume: string, node = "h1"): Promise<string> {
  await skein(`volume export --node ${node} -o /srv/rows.tar ${volume}`);
  const script = "tar -xOf /srv/rows.tar --wildcards '*rows' | xargs; rm /srv/rows.tar";
  return manager.host.exec(["sh", "-ec", script]);
}

rigTest("state of bfc91230: the interrupted rewind completes with every file", async (t) => {
  rig = await Rig.up({ hosts: [{ engine: "local" }, { engine: "local" }] });
  ({ manager, worker } = await unpackPair(rig, HISTORY_FIXTURE));
  facts = readFacts(manager) as HistoryFacts;
  alerts = await receiveAlerts(manager.host);
  // By the real clock, the points, logs and incidents have expired.
  const clock = clockAt(facts.stoppedMs + OUTAGE_MS);

  await Promise.all([manager.start(clock), worker.start(clock)]);

  t.is(await inDatabase(manager, LIST_FILES), facts.files);
});

rigTest("state of bfc91230: the API reports every record as that release did", async (t) => {
  // Rounds and new points change these.
  const changing = [
    "CopiedAt",
    "CheckedAt",
    "ComparedAt",
    "LagMs",
    "NewestAt",
    "Points",
    "Size",
    "Version",
    "UpdatedAt",
  ];
  // The outage and the rewind add to these.
  const growing = [POINTS, "/skein/incidents", "/skein/volumes"];

  for (const path of Object.keys(facts.answers)) {
    const [current, released] = await answerPair(manager, facts, path, growing);
    t.deepEqual(withoutNested(current, changing), withoutNested(released, changing), path);
  }
  // A plan exits with 2 if anything would change.
  await skein("up --no-build --plan");
});

rigTest("state of bfc91230: web runs from its kept image, and has its kept logs", async (t) => {
  const page = async (): Promise<string> =>
    (await manager.skein("exec", "shop_web", "/busybox", "cat", "/page")).stdout;
  await until("web runs without its registry", async () => (await page()) === "kept", PATIENCE);

  const lines = (await skein("logs shop_web")).split("\n");

  t.regex(facts.logs, /version bad/);
  t.deepEqual(
    facts.logs.split("\n").filter((line) => !lines.includes(line)),
    [],
  );
});

rigTest(
  "state of bfc91230: superseded and replaced data have their rows, and can be removed",
  async (t) => {
    const replaced = (await manager.host.docker("volume", "ls", "-q", "-f", "name=replaced")).split(
      "\n",
    );
    const rows: string[] = [];
    for (const name of replaced) rows.push(await rowsOf(name));
    t.deepEqual(rows.sort(), [
      "first migrated",
      "first second migrated",
      "first second third mistake",
      "first third mistake",
    ]);
    t.is(await rowsOf("shop_data", "h2"), "first lost");
    t.is(poolFiles(rig!).length, 3);

    await skein(`volume rm --yes ${replaced.join(" ")}`);
    await skein(`volume rm --yes --superseded shop_data ${facts.converted}`);

    t.notRegex(await manager.host.docker("volume", "ls"), /replaced/);
    await until("the superseded pool is deleted", () => poolFiles(rig!).length === 2, PATIENCE);
  },
);

rigTest(
  "state of bfc91230: the standby takes over, and rewinds to its own copy of a point",
  async (t) => {
    const points = facts.answers[POINTS] as readonly PointJson[];
    const point = points.find(({ BeforeRelease }) => BeforeRelease === 3)!;
    await skein("volume move shop_data h2");
    t.is(await inDatabase(worker, LIST_FILES), facts.files);

    await skein(`volume restore --yes --at ${point.TakenAt} shop_data`);

    t.is(await inDatabase(worker, "cat /data/rows"), "first\nsecond");
  },
);

rigTest(
  "state of bfc91230: a rollback puts the converted directory back, with its current rows",
  async (t) => {
    await skein("rollback --yes --to 1");

    const read = (path: string): Promise<string> =>
      manager.host.exec(["sh", "-c", `cat ${PROJECT}/${path}`]);
    t.is(await read("more/rows"), "first\nthird");
    t.is(await read("more.original-*/rows"), "first");
  },
);

rigTest(
  "state of bfc91230: pings continue, and the open alert ends with its full duration",
  async (t) => {
    const findEnd = (requests: readonly string[]): string | undefined =>
      requests.find((each) => each.includes('"key":"failover/shop_data","state":"ended"'));
    t.is(findEnd(facts.alerts), undefined);

    await until("the failover's end is posted", () => findEnd(alerts()) !== undefined, PATIENCE);

    // Only the stored start makes it longer than the outage.
    t.regex(findEnd(alerts())!, /^\/post .*It lasted \d\d min/);
    t.true(alerts().includes("/ping "));
    t.deepEqual([manager, worker].flatMap(loggedErrors), []);
  },
);
