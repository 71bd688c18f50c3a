// Works beside the programs of 25dc23c, which keep no record of a project.
process.env["UPGRADE_FROM"] = "25dc23c";
await import("./released-cli.ci.test.ts");
