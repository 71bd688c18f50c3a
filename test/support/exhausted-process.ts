import { execFile } from "node:child_process";
import { promisify } from "node:util";

/**
 * Runs `script` in a child process with a low file descriptor limit, and returns its output.
 * Between `exhaust()` and `recover()` no descriptor is free. `load("worker/…")` imports a module of
 * `src`.
 */
export async function runWithFewDescriptors(script: string): Promise<string> {
  const source = new URL("../../src/", import.meta.url).href;
  const { stdout } = await promisify(execFile)("sh", [
    ...["-c", 'ulimit -n 100; exec "$0" --input-type=module -e "$1"'],
    ...[process.execPath, `${PRELUDE}\nconst SOURCE = ${JSON.stringify(source)};\n${script}`],
  ]);
  return stdout;
}

const PRELUDE = `
import { closeSync, openSync } from "node:fs";
const load = (path) => import(SOURCE + path + ".js");
const taken = [];
const exhaust = () => { try { for (;;) taken.push(openSync("/dev/null", "r")); } catch {} };
const recover = () => { for (const descriptor of taken.splice(0)) closeSync(descriptor); };`;
