/** Build step: replaces the compiler's `build/bin/*.js` with bundles, which start faster. */
import { bundlePrograms } from "./release/bundle.ts";

await bundlePrograms();
