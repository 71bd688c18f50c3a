/**
 * Prints the titles of the given compiled test files as JSON, without running a test. It imports
 * them with this folder's `title-recorder.ts` in place of ava and of the rig's guard.
 */
import { registerHooks } from "node:module";
import { pathToFileURL } from "node:url";
import { resolve, titles } from "./title-recorder.ts";

registerHooks({ resolve });

const byFile: Record<string, readonly string[]> = {};
for (const file of process.argv.slice(2)) {
  await import(pathToFileURL(file).href);
  byFile[file] = titles.splice(0);
}
// A test file may have opened a server while it was imported.
process.stdout.write(JSON.stringify(byFile), () => process.exit(0));
