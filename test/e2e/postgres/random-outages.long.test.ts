import { rigTests } from "../rig/guard.ts";
import { randomFaults, type Fault } from "./faults.ts";
import { PostgresScene } from "./scene.ts";
import { commitSeed } from "../../random-runs/first-seed.ts";

const rigTest = await rigTests();

const SEED = commitSeed();
/** Each lasts just longer than three heartbeats, so the node is marked down. */
const SHORT_FAULTS: readonly Fault[] = [
  { kind: "cut", role: "worker", seconds: 7 },
  { kind: "stall", role: "leader", seconds: 7 },
  { kind: "daemon kill", role: "follower", seconds: 4 },
  { kind: "power cut", role: "leader", seconds: 4 },
];
/** Twelve faults try each kind on each role. `npm run e2e:outages` tries other seeds. */
const FAULTS = randomFaults(SEED, 12);

rigTest(
  "postgres: outages of up to a minute lose no row, and start no second server",
  async (t) => {
    t.log(`SEED=${SEED}`);
    await using scene = await PostgresScene.up();
    for (const fault of [...FAULTS, ...SHORT_FAULTS]) {
      const { summary, violations } = await scene.endure(fault);
      t.log(`${fault.kind} of the ${fault.role} for ${fault.seconds} s: ${summary}`);
      t.deepEqual(violations, []);
    }
  },
);
