// ava loads this module before each test file, so that settings of the user's shell cannot change a
// result or direct a test at the user's own engine.
import { existsSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, isAbsolute, join } from "node:path";
import { isMainThread } from "node:worker_threads";

/** Select a daemon or change the output of the programs under test. */
const CLIENT_SETTING = /^(DOCKER_|COMPOSE_|SKEIN_(HOST|BACKUP_PASSPHRASE)$|(NO|FORCE)_COLOR$)/;
/** The path of a Unix socket has at most 107 bytes, and tests need the rest. */
const MAX_TMPDIR_BYTES = 48;

for (const name of Object.keys(process.env)) {
  if (CLIENT_SETTING.test(name)) Reflect.deleteProperty(process.env, name);
}
// On Linux without /proc, it is only the command's name, and tests run it with another PATH.
if (!isAbsolute(process.execPath)) {
  const paths = (process.env["PATH"] ?? "")
    .split(delimiter)
    .map((each) => join(each, process.execPath));
  process.execPath = paths.find(existsSync) ?? process.execPath;
}
process.env["TMPDIR"] = shortTmpdir();
// The user's context may lead to a real cluster. End-to-end tests are processes, and name their own.
if (!isMainThread) process.env["DOCKER_CONFIG"] = join(shortTmpdir(), "skein-no-docker-config");

/** Returns the temporary directory, or /tmp if sockets would not fit under its `subfolder`. */
export function shortTmpdir(subfolder = ""): string {
  // On macOS, both are links, and tests compare paths.
  return realpathSync(
    Buffer.byteLength(join(tmpdir(), subfolder)) > MAX_TMPDIR_BYTES ? "/tmp" : tmpdir(),
  );
}
