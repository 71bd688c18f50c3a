// Load: busy
// Sends a dump of 1 GB through `compose exec`.
process.env["DUMP_MB"] ??= "1000";
await import("../project-commands.test.ts");
