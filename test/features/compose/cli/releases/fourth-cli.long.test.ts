// Works beside the programs of eae472f5, whose steps inherit no entrypoint.
process.env["UPGRADE_FROM"] = "eae472f5";
await import("./released-cli.ci.test.ts");
