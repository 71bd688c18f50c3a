// The tests of waiting requests, with their site in a group.
process.env["GROUPED_SITES"] = "1";
await import("./waits.test.ts");
