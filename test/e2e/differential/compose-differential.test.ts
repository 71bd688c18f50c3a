// Load: busy
import { readFile } from "node:fs/promises";
import test from "ava";
import { DIFFERENCES } from "./differences.ts";
import { runSeed } from "./run-seed.ts";
import { rigTests } from "../rig/guard.ts";
import { startRegistry } from "../rig/registry.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

/** Such as `7` or `1-100,250`. */
const SEEDS = process.env["SEEDS"] ?? "1-2";
/** An engine has addresses for about 30 bridge networks, and each seed takes one. */
const SIDE_BY_SIDE = 8;

rigTest(`differential: skein compose and docker compose agree on seeds ${SEEDS}`, async (t) => {
  const seeds = SEEDS.split(",").flatMap((range) => {
    const [first = NaN, last = first] = range.split("-").map(Number);
    return Array.from({ length: last - first + 1 }, (_, index) => first + index);
  });
  if (seeds.length === 0) t.fail("SEEDS: use numbers and ranges, such as 1-100,250");
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 2 });
  const host = cluster.rig.host(3);
  const setup = { cluster, host, registry: await startRegistry(host) };
  const [queue, failed] = [seeds.values(), new Array<number>()];
  const work = async (): Promise<void> => {
    for (const seed of queue) {
      t.timeout(600_000); // Restarts the timer.
      const report = await runSeed(setup, seed);
      console.log(report === undefined ? `seed ${seed} passed` : `seed ${seed} failed\n${report}`);
      if (report !== undefined) failed.push(seed);
    }
  };

  await Promise.all(Array.from({ length: SIDE_BY_SIDE }, work));

  t.deepEqual(failed, []);
});

test("differential: the manual lists exactly the intended differences", async (t) => {
  const page = await readFile("docs/reference/projects.md", "utf8");
  const section = page.split("\n## ").find((each) => each.startsWith("Differences")) ?? "";
  const cells = [...section.matchAll(/^\| (.+?) +\|/gm)].map(([, cell]) => cell);

  t.deepEqual(cells.slice(2), Object.keys(DIFFERENCES));
});
