// A manager's state directory, project and backups, as `release/write-project-fixture.ts` had eae472f5
// write them. Its clock showed 2025-01-01, and its certificates last until 2124. The tags `db:1` and
// `cache:1` have moved since the project pinned them, and the registry of `cache` stays down.
// The tests share one daemon. `release/released-backups.long.test.ts` restores the backups.

import { readFileSync } from "node:fs";
import test from "ava";
import { skeinOn } from "./fixture-host.ts";
import { prepareProjectHost, unpack, untilServed, type ProjectFacts } from "./project-fixture.ts";
import { answerPair } from "./released-answers.ts";
import { useRestic } from "../rig/backup-programs.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();
const VOLUMES = "/skein/volumes";
/** On every machine, the project is then on another file system than the recorded one. */
const MOVE_PROJECT = "cd /srv/shop; mount -t tmpfs tmpfs /srv/shop; cp -a . /srv/shop";

let rig: Rig | undefined;
let daemon: Daemon;
let facts: ProjectFacts;
test.after.always(() => rig?.down());

const skein = (line: string): Promise<string> => skeinOn(daemon, line);

rigTest("state of eae472f5: the API reports every record as that release did", async (t) => {
  await useRestic();
  rig = await Rig.up({ hosts: [{ engine: "local" }] });
  const host = rig.host(1);
  await host.stopEngine();
  facts = await unpack(host);
  await prepareProjectHost(host);
  await host.exec(["sh", "-ec", MOVE_PROJECT]);
  await host.startEngine();
  daemon = new Daemon(host);

  await daemon.start();

  for (const path of Object.keys(facts.answers).filter((each) => each !== VOLUMES))
    t.deepEqual(...(await answerPair(daemon, facts, path)), path);
});

rigTest(
  "state of eae472f5: homes notice the unpacked copies, and use them once chosen",
  async (t) => {
    const volumes = () => daemon.read<{ Name: string; Problem: string }[]>(VOLUMES);
    await until("each home reports other data", async () =>
      (await volumes()).every(({ Problem }) => Problem.includes("was created again")),
    );

    for (const { Name } of await volumes()) await skein(`volume choose --yes ${Name} h1`);

    t.deepEqual(await untilServed(daemon.host, "2"), [
      "page 2",
      "password 2",
      "photo",
      "pinned",
      "row",
    ]);
    t.deepEqual(...(await answerPair(daemon, facts, VOLUMES)));
    t.regex(await daemon.host.exec(["wg", "show", "all", "public-key"]), /=/);
  },
);

rigTest("state of eae472f5: the next up changes no service, pin or release", async (t) => {
  // A plan exits with 2 if anything would change.
  await skein("up --no-build --plan");
  await skein("up --no-build");

  for (const path of ["/services", "/secrets", "/configs", "/skein/projects"])
    t.deepEqual(...(await answerPair(daemon, facts, path)), path);
});

rigTest("state of eae472f5: a rollback returns to release 1, and keeps the data", async (t) => {
  await skein("compose rollback");

  t.deepEqual(await untilServed(daemon.host, "1"), [
    "page 1",
    "password 1",
    "photo",
    "pinned",
    "row",
  ]);
  t.is(readFileSync(daemon.logFile, "utf8").match(/.*"level":(50|"error").*/g), null);
});
