// Load: busy
// Upgrades a project of 25dc23c, which has no record.
process.env["UPGRADE_FROM"] = "25dc23c";
await import("./upgrade-project.test.ts");
