// Load: busy
process.env["UPGRADE_FROM"] = "eae472f5";
await import("./upgrade-project.test.ts");
