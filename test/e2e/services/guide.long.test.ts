// Load: busy
import { readFileSync } from "node:fs";
import { NAMES } from "../entry/scene.ts";
import { HostsScene } from "../hosts/scene.ts";
import { blocksOf } from "../recovery/page.ts";
import { rigTests } from "../rig/guard.ts";
import { hostsOfReplicas, loseHost, replaceNginx, requestAt } from "./nginx.ts";

const rigTest = await rigTests();

const PAGE = "deploy/services.md";

/** Hides what differs between runs: IDs, ages, and which replica runs on which host. */
function withoutDetails(text: string): string {
  return text
    .replaceAll(/\b[a-z\d]{25}\b/g, "ID")
    .replaceAll(/(?<=since )[^\n]+|\d+ seconds ago/g, "AGE")
    .replaceAll(/(?<=web\.|host)\d/g, "N");
}

rigTest("services: each section of the guide prints the output that it shows", async (t) => {
  t.timeout(900_000);
  await using scene = await HostsScene.up({ count: NAMES.length, names: NAMES });
  // Otherwise the rebalancing after the joins could make the guide's move.
  await scene.sh(`skein node add ${NAMES.map((name) => `root@${name}`).join(" ")}
    skein swarm update --rebalance manual`);
  const followed: string[] = [];
  const follow = async (heading: string, replica = "web.1"): Promise<void> => {
    const script = blocksOf(PAGE, heading).join("\n").replace("web.1", replica);
    const output = await scene.sh(`exec 2>&1\n${await replaceNginx(scene, script)}`);
    t.log(output);
    for (const text of blocksOf(PAGE, heading, "text"))
      t.true(withoutDetails(output).includes(withoutDetails(text)), text);
    followed.push(heading);
  };
  const replicasOn = async (name: string): Promise<string[]> =>
    [...(await hostsOfReplicas(scene, "web"))].flatMap(([each, host]) =>
      host === name ? each : [],
    );

  await follow("Create");
  for (const system of scene.systems) t.is(await requestAt(scene, system), "hello");
  await follow("Scale");
  for (const name of NAMES) t.is((await replicasOn(name)).length, 2);
  await follow("Spread");
  t.is((await replicasOn("host1")).length, 3);
  await follow("Update");
  const [lost] = await replicasOn("host1");
  await loseHost(scene, "host1", "web");
  await follow("Lose a host", lost);
  t.is(await requestAt(scene, scene.systems[1]!), "hello");
  await follow("Remove");

  t.is(await scene.sh("skein service ls --quiet"), "");
  t.deepEqual(readFileSync(`docs/${PAGE}`, "utf8").match(/(?<=^## ).+/gm), followed);
});
