// Ten times the rounds of CI.
process.env["COPY_ROUNDS"] ??= "20";
await import("./consistent-copies.ci.test.ts");
