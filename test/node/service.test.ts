import { chmodSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { makeDirectories } from "../../src/system/real/files.ts";
import { testNeeding } from "../support/requirements.ts";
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

testNeeding("Linux")("service: fails immediately if a directory cannot be created", async (t) => {
  await t.throwsAsync(makeDirectories("/proc/skein/state", 0o700), { message: /ENOENT/ });
});

test("service: refuses its own socket as the engine's", async (t) => {
  const folder = tempDirectory(t);
  symlinkSync(join(folder, "own.sock"), join(folder, "link.sock"));
  const flags = ["--engine", "docker", "--docker-socket", join(folder, "link.sock")];
  const daemon = start(t, join(folder, "state"), "", [...flags, "-H", `unix://${folder}/own.sock`]);

  t.is(await daemon.exitCode, 64);
  t.regex(daemon.stderr, /--docker-socket .* is this daemon's own socket/);
});

testNeeding("Linux")(
  "service: refuses an inherited descriptor that is no Unix listener",
  async (t) => {
    const prefix = "exec 3</dev/null; export LISTEN_PID=$$ LISTEN_FDS=1; ";
    const daemon = start(t, join(tempDirectory(t), "state"), prefix);

    t.is(await daemon.exitCode, 64);
    t.regex(daemon.stderr, /descriptor 3 is not a listening Unix socket/);
  },
);
