import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { makeDirectories } from "../../src/system/real/files.ts";
import { until } from "./machines.ts";
import { start } from "./skeind.ts";

function tempDirectory(t: ExecutionContext): string {
  const path = mkdtempSync(join(tmpdir(), "skein-service-"));
  t.teardown(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

test("service: notifies systemd when the API is ready", async (t) => {
  const folder = tempDirectory(t);
  // Fake systemd-notify, since the real one may not be installed.
  const program = join(folder, "systemd-notify");
  writeFileSync(program, '#!/bin/sh\necho "$@" > "$NOTIFY_SOCKET"\n');
  chmodSync(program, 0o755);
  const notifyPath = join(folder, "notification");

  start(t, join(folder, "state"), `export NOTIFY_SOCKET=${notifyPath}; PATH=${folder}:$PATH; `);

  await until("the notification", async () => (await readFile(notifyPath, "utf8")) === "--ready\n");
  t.pass();
});

test("service: invalid options exit with status 64", async (t) => {
  const folder = tempDirectory(t);
  const { exitCode } = start(t, join(folder, "state"), 'set -- "$@" --group no-such-group; ');

  t.is(await exitCode, 64);
});

test("service: fails immediately if a directory cannot be created", async (t) => {
  await t.throwsAsync(makeDirectories("/proc/skein/state", 0o700), { message: /ENOENT/ });
});
