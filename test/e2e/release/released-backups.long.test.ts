// The backups in the fixture of `release/released-project.test.ts`.

import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { skeinOn } from "./fixture-host.ts";
import { RESTORE, listData, startSpare, untilServed } from "./project-fixture.ts";
import { answerPair } from "./released-answers.ts";

const rigTest = await rigTests();

rigTest(
  "backups of eae472f5: a new host gets the records, the images and every file",
  async (t) => {
    await using rig = await Rig.up({ hosts: [{ engine: "local" }] });
    const host = rig.host(1);
    const [daemon, facts] = await startSpare(host);

    await skeinOn(daemon, RESTORE);

    t.deepEqual(listData(host), facts.listings[1]);
    t.deepEqual(await untilServed(host, "2"), ["page 2", "password 2", "photo", "pinned", "row"]);
    // The lost node keeps its tasks, and a new one has the homes.
    const others = ["/nodes", "/tasks", "/skein/volumes"];
    for (const path of Object.keys(facts.answers).filter((each) => !others.includes(each)))
      t.deepEqual(...(await answerPair(daemon, facts, path)), path);
  },
);

rigTest("backups of eae472f5: the older one is restored, and new ones follow it", async (t) => {
  await using rig = await Rig.up({ hosts: [{ engine: "local" }] });
  const host = rig.host(1);
  const [daemon, { answers, listings }] = await startSpare(host);
  const skein = (line: string): Promise<string> => skeinOn(daemon, line);
  const idsOf = (name: string): readonly string[] =>
    (answers[`/skein/backups/${name}/snapshots`] as { ID: string }[]).map(({ ID }) => ID);

  await skein(`${RESTORE} --at ${idsOf("(state)")[0]}`);

  t.deepEqual(listData(host), listings[0]);
  t.deepEqual(await untilServed(host, "1"), ["page 1", "password 1", "photo", "pinned", "old row"]);

  await skein("backups run");
  t.is((await skein("backups verify")).match(/: verified/g)?.length, 4);
  await skein(`volume restore --yes --at ${idsOf("shop_data")[1]} shop_data`);

  t.deepEqual(await untilServed(host, "1"), ["page 1", "password 1", "photo", "pinned", "row"]);
});
