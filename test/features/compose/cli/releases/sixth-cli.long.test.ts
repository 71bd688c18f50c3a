process.env["UPGRADE_FROM"] = "bfc91230";
await import("./released-cli.ci.test.ts");
