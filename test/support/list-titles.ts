/**
 * Prints the titles of the given compiled test files as JSON, without running a test. It imports
 * them with this folder's `title-recorder.ts` in place of ava and of the rig's guard.
 */
import module from "node:module";
import { pathToFileURL } from "node:url";
import { resolve, titles } from "./title-recorder.ts";

// `registerHooks` replaces `register` from Node.js 22.15 on.
const { registerHooks } = module as { registerHooks?: (hooks: object) => void };
if (registerHooks) registerHooks({ resolve });
else module.register("./title-recorder.js", import.meta.url);

const byFile: Record<string, readonly string[]> = {};
for (const file of process.argv.slice(2)) {
  await import(pathToFileURL(file).href);
  byFile[file] = titles.splice(0);
}
// A test file may have opened a server while it was imported.
process.stdout.write(JSON.stringify(byFile), () => process.exit(0));
