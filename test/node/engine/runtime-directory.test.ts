import { execFileSync } from "node:child_process";
import { mkdir, mkdtemp, rmdir } from "node:fs/promises";
import { hostname } from "node:os";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { runtimeDirectory } from "../../../src/node/engine/runtime-directory.ts";
import { StandInEngine } from "../../api/support/stand-in-engine.ts";
import { testNeeding } from "../../support/requirements.ts";

const mountTest = testNeeding("root", "CAP_SYS_ADMIN");

/** Returns a new directory on disk. */
async function onDisk(t: ExecutionContext): Promise<string> {
  const path = await mkdtemp("/var/tmp/skein-run-");
  t.teardown(() => rmdir(path));
  return path;
}

function mountTmpfs(t: ExecutionContext, path: string, options = "rw"): void {
  execFileSync("mount", ["-t", "tmpfs", "-o", options, "tmpfs", path]);
  t.teardown(() => void execFileSync("umount", [path]));
}

function accepts(root: string, socket?: string, mode = 0o444): Promise<boolean> {
  const file = { path: "0", uid: 0, gid: 0, mode, data: new Uint8Array() };
  return runtimeDirectory(root, "n1", socket).accepts([file]);
}

mountTest("runtimeDirectory: needs a writable tmpfs", async (t) => {
  const run = await onDisk(t);
  const root = join(run, "tasks");

  t.false(await accepts(root));
  mountTmpfs(t, run, "ro");
  t.false(await accepts(root));
  mountTmpfs(t, run);
  t.true(await accepts(root, undefined, 0o555));
});

mountTest("runtimeDirectory: with noexec, refuses only executable files", async (t) => {
  const run = await onDisk(t);
  mountTmpfs(t, run, "noexec");

  t.true(await accepts(join(run, "tasks")));
  t.false(await accepts(join(run, "tasks"), undefined, 0o550));
});

mountTest("runtimeDirectory: the Docker Engine must share the parent directory", async (t) => {
  await using engine = await StandInEngine.open("1.47");
  let name = hostname();
  engine.handler = (_, response) => response.end(JSON.stringify({ Name: name }));
  const run = await onDisk(t);
  const root = join(run, "tasks");
  mountTmpfs(t, run);

  t.false(await accepts(root, engine.socket));
  await mkdir(join(run, "docker"));
  t.true(await accepts(root, engine.socket));
  name = "another-host";
  t.false(await accepts(root, engine.socket));
});

mountTest("runtimeDirectory: in a container, a mount at the directory suffices", async (t) => {
  const root = await onDisk(t);
  mountTmpfs(t, root);

  t.true(await accepts(root, join(root, "unused.sock")));
});
