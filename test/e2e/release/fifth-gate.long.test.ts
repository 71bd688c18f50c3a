// The leases of fc10e2b0 have no gate.
process.env["UPGRADE_FROM"] = "fc10e2b0";
await import("../standby/gate.long.test.ts");
