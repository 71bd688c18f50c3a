// Two hosts, as `release/write-standby-fixture.ts` had fc10e2b0 write them. `db` has failed over from
// h2 to the manager h1. h2 has the superseded copy and the new standby, which lacks the last row.
// The tests share the daemons.

import test from "ava";
import type { EntryStatusJson } from "../../../src/api/json/entry-json.ts";
import { skeinOn } from "./fixture-host.ts";
import { answerPair, withoutNested } from "./released-answers.ts";
import {
  LIST_FILES,
  STANDBY_FIXTURE,
  inDatabase,
  loggedErrors,
  poolFiles,
  readFacts,
  unpackPair,
  type StandbyFacts,
} from "./standby-fixture.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";
import { PATIENCE } from "../standby/scene.ts";

const rigTest = await rigTests();

let rig: Rig | undefined;
let manager: Daemon;
let worker: Daemon;
let facts: StandbyFacts;
let releasedPools: readonly string[];
test.after.always(() => rig?.down());

const skein = (line: string): Promise<string> => skeinOn(manager, line);
const pools = (): readonly string[] => poolFiles(rig!);

async function untilCopiedTo({ name }: Daemon): Promise<void> {
  const sinceMs = Date.now();
  await until(
    `${name} has a new copy`,
    async () => {
      const { Standby } = await manager.read<{ Standby?: Record<string, string> }>(
        "/skein/volumes/shop_data",
      );
      return Standby?.["Hostname"] === name && Date.parse(Standby["CopiedAt"] ?? "") >= sinceMs;
    },
    PATIENCE,
  );
}

function untilApplied(count: number): Promise<void> {
  return until(
    `the entry job has applied ${count} addresses`,
    async () => {
      const { Addresses, Jobs } = await manager.read<EntryStatusJson>("/skein/entry");
      return Addresses.length === count && Jobs[0]?.Applied === true;
    },
    PATIENCE,
  );
}

rigTest(
  "state of fc10e2b0: the home serves every file, and copies to the same standby",
  async (t) => {
    rig = await Rig.up({ hosts: [{ engine: "local" }, { engine: "local" }] });
    ({ manager, worker } = await unpackPair(rig, STANDBY_FIXTURE));
    facts = readFacts(manager) as StandbyFacts;
    releasedPools = pools();

    await Promise.all([manager.start(), worker.start()]);

    t.is(await inDatabase(manager, LIST_FILES), facts.files);
    await untilCopiedTo(worker);
    t.is(releasedPools.length, 3);
    t.deepEqual(pools(), releasedPools);
  },
);

rigTest("state of fc10e2b0: the API reports every record as that release did", async (t) => {
  await untilApplied(2);
  // Rounds and runs of the entry job change these.
  const changing = [
    "CopiedAt",
    "LagMs",
    "Detail",
    "Version",
    "UpdatedAt",
    "UpdateStatus",
    "JobStatus",
    "ForceUpdate",
  ];

  for (const path of Object.keys(facts.answers)) {
    const [current, released] = await answerPair(manager, facts, path);
    t.deepEqual(withoutNested(current, changing), withoutNested(released, changing), path);
  }
});

rigTest(
  "state of fc10e2b0: risks stay accepted, and the next up would change nothing",
  async (t) => {
    const { stdout: risks } = await manager.skein("risks");
    t.regex(risks, /^Accepted: managers/m);
    t.regex(risks, /^Advice, which is not counted:\n.*\(alerts\)$/m);
    // A plan exits with 2 if anything would change.
    await skein("up --no-build --plan");
  },
);

rigTest("state of fc10e2b0: the entry job follows a change of the list", async (t) => {
  await skein("node update --label-add skein.entry=off h2");
  await untilApplied(1);

  t.regex(await skein("job logs shop_dns"), /listed 203\.0\.113\.1$/m);
});

rigTest(
  "state of fc10e2b0: the superseded copy has the lost row, and can be removed",
  async (t) => {
    await skein("volume export --node h2 -o /srv/old.tar shop_data");
    t.is(
      await manager.host.exec(["tar", "-xOf", "/srv/old.tar", "--wildcards", "*rows"]),
      "first\nlost",
    );

    for (const name of ["shop_data", "shop_more"])
      await skein(`volume rm --yes --superseded ${name}`);

    await until("its pool is deleted", () => pools().length === 2, PATIENCE);
  },
);

rigTest("state of fc10e2b0: the standby takes over with every file, and copies back", async (t) => {
  const before = pools();

  await skein("volume move shop_data h2");

  t.is(await inDatabase(worker, LIST_FILES), facts.files);
  await untilCopiedTo(manager);
  // The move has renewed the copy of 0.4.0 in a new pool. The former home keeps its own.
  await until("the old copy is deleted", () => pools().length === 2, PATIENCE);
  t.is(pools()[0], before[0]);
  t.not(pools()[1], before[1]);
  t.deepEqual([manager, worker].flatMap(loggedErrors), []);
});
