import test from "ava";
import { SimRun } from "../random-runs/run.ts";
import { forSeeds } from "../support/seeds.ts";
import { NodeSim } from "./support/node-sim.ts";

test.serial(
  "raft: acknowledged writes survive faults, and members converge afterwards",
  async (t) => {
    await forSeeds(t, 50, async (seed) => {
      await new NodeSim(seed).run(new SimRun({ seed }));
    });
  },
);

test.serial("raft: the same seed produces the same run", async (t) => {
  const run = async (seed: number): Promise<string> => {
    const cluster = new NodeSim(seed);
    await cluster.run(new SimRun({ seed, steps: 300 }));
    return cluster.sim.trace.fingerprint;
  };
  t.is(await run(3), await run(3));
  t.not(await run(3), await run(4));
});
