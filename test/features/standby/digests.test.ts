import { execFileSync } from "node:child_process";
import test from "ava";
import { differenceOf } from "../../../src/features/standby/core/content-check.ts";
import { digestTree, readThrottle } from "../../../src/features/standby/node/btrfs/digests.ts";
import { scratchDirectory } from "../../worker/engine/volumes/changing-tree.ts";
import { Simulation } from "../../simulator/simulation.ts";

const { signal } = new AbortController();

for (const [change, expected] of [
  ["printf x | dd of=table bs=1 seek=600000 conv=notrunc status=none", "contents"],
  ["mv empty other", "contents"],
  ["chmod u+s table", "metadata"],
  ["ln -sfn other link", "metadata"],
  ["head -c 1048576 /dev/zero > table", ""],
] as const)
  test(`digests: "${change}" changes ${expected || "nothing"}`, async (t) => {
    const cwd = await scratchDirectory(t);
    const digestsAfter = (script: string) => {
      execFileSync("sh", ["-ec", `${script}; touch -d @1 table`], { cwd });
      return digestTree(cwd, signal);
    };
    const before = await digestsAfter("truncate -s 1M table; touch empty; ln -s missing link");

    t.is(differenceOf(before, await digestsAfter(change)), expected);
  });

test.serial("digests: 64 MiB pause the reader for a second", async (t) => {
  const sim = new Simulation(1);
  const throttle = readThrottle(sim.process("a").clock, signal);

  for (let count = 0; count < 64; count++) await sim.finish(throttle(1 << 20));

  t.is(sim.nowMs, 1000);
});
