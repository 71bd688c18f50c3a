/** Build step: bundles the programs into `build/bin`, because one file starts faster than many. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { bundlePrograms } from "./release/bundle.ts";
import { writeCodeCache } from "./release/code-cache.ts";

await bundlePrograms();
// In a process of its own, so that it uses another core.
const recorded = promisify(execFile)(process.execPath, ["build/tools/release/build-record.js"]);
writeCodeCache();
await recorded;
