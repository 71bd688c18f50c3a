// Load: busy
process.env["UPGRADE_FROM"] = "bfc91230";
await import("../year/upgrade.long.test.ts");
