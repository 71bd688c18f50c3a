process.env["UPGRADE_FROM"] = "fc10e2b0";
await import("./released-cli.ci.test.ts");
