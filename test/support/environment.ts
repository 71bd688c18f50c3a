// ava loads this module before each test file, so that settings of the user's shell cannot change a
// result or direct a test at the user's own engine.
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Select a daemon or change the output of the programs under test. */
const CLIENT_SETTING = /^(DOCKER_|COMPOSE_|SKEIN_(HOST|BACKUP_PASSPHRASE)$|(NO|FORCE)_COLOR$)/;
/** The path of a Unix socket has at most 107 bytes, and tests need the rest. */
const MAX_TMPDIR_BYTES = 48;

for (const name of Object.keys(process.env)) {
  if (CLIENT_SETTING.test(name)) Reflect.deleteProperty(process.env, name);
}
process.env["TMPDIR"] = shortTmpdir();

/** Returns the temporary directory, or /tmp if sockets would not fit under its `subfolder`. */
export function shortTmpdir(subfolder = ""): string {
  return Buffer.byteLength(join(tmpdir(), subfolder)) > MAX_TMPDIR_BYTES ? "/tmp" : tmpdir();
}
