// Load: busy
// Runs 200 seeds instead of 5.
process.env["SEEDS"] ??= "200";
await import("./cycles.sim.test.ts");
