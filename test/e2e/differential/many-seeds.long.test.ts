// Load: busy
// Compares Skein with Compose on the seeds after those of CI.
process.env["SEEDS"] ??= "3-34";
await import("../compose-differential.test.ts");
