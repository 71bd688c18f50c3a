// Load: busy
process.env["UPGRADE_FROM"] = "eae472f5";
await import("./upgrade-paths.long.test.ts");
