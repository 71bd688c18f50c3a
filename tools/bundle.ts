/** Build step: bundles the programs into `build/bin`, because one file starts faster than many. */
import { bundlePrograms } from "./release/bundle.ts";
import { writeCodeCache } from "./release/code-cache.ts";

await bundlePrograms();
writeCodeCache();
