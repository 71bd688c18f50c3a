// Load: busy
// Runs 50 seeds instead of 2.
import { commitSeed } from "../../random-runs/first-seed.ts";

process.env["IMAGE_SEEDS"] ??= "50";
process.env["SEED"] = String(commitSeed());
await import("./races.sim.test.ts");
