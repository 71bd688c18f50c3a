// Load: alone. It asserts time limits.
// The HTTPS tests with 200 routes.
process.env["FULL_HTTPS"] ??= "1";
await import("./https.test.ts");
