/** Worker process of a seed sweep: `worker.js PROFILE FIRST LAST STRIDE`. */
import { runSeedRange } from "./sweep.ts";

// Faults create many errors, and the parent process replays a failing seed with stack traces.
Error.stackTraceLimit = 0;

const [profile = "", first, last, stride] = process.argv.slice(2);
await runSeedRange(profile, { first: Number(first), last: Number(last), stride: Number(stride) });
process.disconnect?.();
