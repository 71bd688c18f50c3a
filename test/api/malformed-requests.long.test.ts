// Load: busy
// Sends 10,000 requests instead of 300.
import { commitSeed } from "../random-runs/first-seed.ts";

process.env["SKEIN_REQUESTS"] ??= "10000";
process.env["SEED"] = String(commitSeed());
await import("./malformed-requests.test.ts");
