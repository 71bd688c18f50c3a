// Load: busy
// Every recovery procedure of the manual.
process.env["RECOVERIES"] ??= "all";
await import("../recovery.test.ts");
