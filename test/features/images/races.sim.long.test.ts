// Load: busy
// Runs 50 seeds instead of 2.
process.env["IMAGE_SEEDS"] ??= "50";
await import("./races.sim.test.ts");
