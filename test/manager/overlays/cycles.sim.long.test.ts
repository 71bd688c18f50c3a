// Load: busy
// Runs 200 seeds instead of 5.
import { commitSeed } from "../../random-runs/first-seed.ts";

process.env["SEEDS"] ??= "200";
process.env["SEEDS_FROM"] ??= String(commitSeed());
await import("./cycles.sim.test.ts");
