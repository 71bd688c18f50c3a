// The short form of `postgres/random-outages.long.test.ts`.
import type { Fault } from "./faults.ts";
import { PostgresScene } from "./scene.ts";
import { rigTests } from "../rig/guard.ts";

const rigTest = await rigTests();

/** Each lasts longer than three heartbeats, so the node is marked down. */
const FAULTS: readonly Fault[] = [
  { kind: "cut", role: "worker", seconds: 7 },
  { kind: "stall", role: "leader", seconds: 7 },
  { kind: "daemon kill", role: "follower", seconds: 4 },
  { kind: "power cut", role: "leader", seconds: 4 },
];

rigTest(
  "postgres: short outages lose no row, and only a power cut restarts a server",
  async (t) => {
    await using scene = await PostgresScene.up();
    for (const fault of FAULTS) {
      const { summary, violations } = await scene.endure(fault);
      t.log(`${fault.kind}, ${fault.role} ${summary}`);
      t.deepEqual(violations, []);
    }
  },
);
