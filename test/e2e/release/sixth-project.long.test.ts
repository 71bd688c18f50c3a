// Load: busy
process.env["UPGRADE_FROM"] = "bfc91230";
await import("./upgrade-project.test.ts");
