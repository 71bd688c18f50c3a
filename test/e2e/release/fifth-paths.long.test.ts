// Load: busy
process.env["UPGRADE_FROM"] = "fc10e2b0";
await import("./upgrade-paths.long.test.ts");
