// Load: busy
// Sends 10,000 requests instead of 300.
process.env["SKEIN_REQUESTS"] ??= "10000";
await import("./malformed-requests.test.ts");
