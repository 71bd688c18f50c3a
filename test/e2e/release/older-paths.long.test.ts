// Load: busy
// Upgrades the paths of 25dc23c, whose directories have no homes.
process.env["UPGRADE_FROM"] = "25dc23c";
await import("./upgrade-paths.long.test.ts");
