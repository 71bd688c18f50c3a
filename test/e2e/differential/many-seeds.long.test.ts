// Load: busy
// Compares Skein with Compose on 32 seeds of this commit.
import { commitSeed } from "../../random-runs/first-seed.ts";

const first = commitSeed();
process.env["SEEDS"] ??= `${first}-${first + 31}`;
await import("./compose-differential.test.ts");
