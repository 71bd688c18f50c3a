process.env["UPGRADE_FROM"] = "bfc91230";
await import("../standby/gate.long.test.ts");
