import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { chmodSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { isRoot, testNeeding } from "../support/requirements.ts";
import {
  call,
  init,
  start as startIn,
  untilResponse,
  untilSwarm,
  type ApiResponse,
  type Skeind,
} from "./skeind.ts";

// Runs daemons on a full or read-only disk. Uses a small tmpfs as root, otherwise a file size limit
// and directory permissions.
const diskTest = testNeeding(isRoot ? "CAP_SYS_ADMIN" : "prlimit").serial;

interface Disk {
  readonly path: string;
  /** Shell commands to run before the daemon starts. */
  readonly shellPrefix: string;
  /** The same for a daemon that starts when the disk is already full. */
  readonly fullShellPrefix: string;
  readonly free: (skeind: Skeind) => void;
  readonly setWritable: (writable: boolean) => void;
}

function smallDisk(t: ExecutionContext): Disk {
  const path = mkdtempSync(join(tmpdir(), "skein-disk-"));
  t.teardown(() => rmSync(path, { recursive: true, force: true }));
  const mount = (...options: string[]): unknown =>
    execFileSync("mount", ["-t", "tmpfs", "-o", options.join(), "skein-test", path]);
  if (!isRoot) {
    return {
      path,
      shellPrefix: "ulimit -S -f 3000; ",
      // The limit is per file, and a restarted daemon begins new files.
      fullShellPrefix: "ulimit -S -f 100; ",
      free: ({ process: { pid } }) =>
        void execFileSync("prlimit", ["--pid", `${pid}`, "--fsize=unlimited:"]),
      setWritable: (writable) => chmodSync(join(path, "state"), writable ? 0o700 : 0o500),
    };
  }
  mount("size=6m");
  t.teardown(() => execFileSync("umount", ["--lazy", path]));
  return {
    path,
    shellPrefix: "",
    fullShellPrefix: "",
    free: () => void mount("remount", "size=200m"),
    setWritable: (writable) => void mount("remount", writable ? "rw" : "ro"),
  };
}

/** Returns incompressible text. */
const filler = (bytes: number): string => randomBytes((bytes * 3) / 4).toString("base64");

const create = (skeind: Skeind, name: string, bytes: number): Promise<ApiResponse | undefined> =>
  call(skeind, "POST", "/services/create", {
    Name: name,
    TaskTemplate: {
      ContainerSpec: { Image: "true", Env: [`FILLER=${filler(bytes)}`] },
    },
    Mode: { Replicated: { Replicas: 0 } },
  });

/** Waits until the daemon has logged `text` `count` times. */
async function untilLogged(skeind: Skeind, count: number, text: string): Promise<void> {
  while (skeind.stderr.split(text).length <= count) {
    await new Promise((wait) => setTimeout(wait, 50));
  }
}

const start = (t: ExecutionContext, disk: Disk): Skeind =>
  startIn(t, join(disk.path, "state"), disk.shellPrefix);

diskTest(
  "daemon: stays up in state error on a full disk and recovers when space is freed",
  async (t) => {
    const disk = smallDisk(t);
    const skeind = start(t, disk);
    await init(skeind);
    const acknowledged: string[] = [];
    for (let count = 0; count < 200; count++) {
      const answer = await create(skeind, `s${count}`, 60_000);
      if (answer?.status !== 201) break;
      acknowledged.push(`s${count}`);
    }
    t.true(acknowledged.length > 5 && acknowledged.length < 200, `${acknowledged.length}`);
    const isFull = (swarm: { readonly LocalNodeState: string; readonly Error: string }): boolean =>
      swarm.LocalNodeState === "error" &&
      /No space left on device|File too large/.test(swarm.Error);
    await untilSwarm(skeind, isFull);

    // A daemon that starts on the full disk does the same.
    skeind.process.kill("SIGKILL");
    await skeind.exitCode;
    const restarted = startIn(t, join(disk.path, "state"), disk.fullShellPrefix);
    await untilSwarm(restarted, isFull);
    const refused = await call(restarted, "GET", "/services");
    t.is(refused?.status, 503);
    // The error persists across retries.
    await untilLogged(restarted, 3, "retryInMs");
    await untilSwarm(restarted, isFull);

    disk.free(restarted);
    const { body } = await untilResponse(restarted, "/services", ({ status }) => status === 200);
    const names = new Set((body as { Spec: { Name: string } }[]).map(({ Spec }) => Spec.Name));
    t.deepEqual(
      acknowledged.filter((name) => !names.has(name)),
      [],
    );
    t.is((await create(restarted, "more", 10))?.status, 201);
    t.is((await untilSwarm(restarted, () => true)).LocalNodeState, "active");
    restarted.process.kill("SIGTERM");
    t.is(await restarted.exitCode, 0);
  },
);

diskTest("daemon: a node with a full disk can leave, which frees space", async (t) => {
  const disk = smallDisk(t);
  const skeind = start(t, disk);
  await init(skeind);
  for (let count = 0; count < 200; count++) {
    if ((await create(skeind, `s${count}`, 60_000))?.status !== 201) break;
  }
  await untilSwarm(skeind, ({ LocalNodeState }) => LocalNodeState === "error");

  t.is((await call(skeind, "POST", "/swarm/leave?force=1"))?.status, 200);
  await untilSwarm(skeind, ({ LocalNodeState }) => LocalNodeState === "inactive");
  await init(skeind);
  t.is((await create(skeind, "again", 10))?.status, 201);
});

testNeeding("prlimit").serial(
  "daemon: writes after a failed data key rotation are durable",
  async (t) => {
    const path = mkdtempSync(join(tmpdir(), "skein-renewal-"));
    t.teardown(() => rmSync(path, { recursive: true, force: true }));
    const skeind = startIn(t, path);
    await init(skeind);
    for (let count = 0; count < 10; count++) await create(skeind, `large${count}`, 60_000);
    const limit = (bytes: string): unknown =>
      execFileSync("prlimit", ["--pid", `${skeind.process.pid}`, `--fsize=${bytes}:`]);
    // Key files can be written; the log, which locking encrypts again, outgrows the limit.
    limit("900000");
    const { body } = (await call(skeind, "GET", "/swarm")) ?? {};
    const { Version, Spec } = body as { Version: { Index: number }; Spec: object };
    const locking = { ...Spec, EncryptionConfig: { AutoLockManagers: true } };
    await call(skeind, "POST", `/swarm/update?version=${Version.Index}`, locking);
    await untilLogged(skeind, 1, "File too large");
    limit("unlimited");

    const names: string[] = [];
    const deadline = Date.now() + 120_000;
    for (let attempt = 0; names.length < 40 && Date.now() < deadline; attempt++) {
      const name = `small${attempt}`;
      if ((await create(skeind, name, 10))?.status === 201) names.push(name);
    }
    t.is(names.length, 40);
    const answer = await untilResponse(skeind, "/swarm/unlockkey", ({ status }) => status === 200);
    skeind.process.kill("SIGKILL");
    await skeind.exitCode;
    const restarted = startIn(t, path);
    await untilSwarm(restarted, ({ LocalNodeState }) => LocalNodeState === "locked");
    const unlocked = await call(restarted, "POST", "/swarm/unlock", answer.body as object);
    t.is(unlocked?.status, 200, JSON.stringify(unlocked));
    const services = await untilResponse(restarted, "/services", ({ status }) => status === 200);
    const found = (services.body as { Spec: { Name: string } }[]).map(({ Spec }) => Spec.Name);
    t.deepEqual(
      names.filter((name) => !found.includes(name)),
      [],
    );
  },
);

diskTest("daemon: reports a read-only disk and recovers when it is writable", async (t) => {
  const disk = smallDisk(t);
  mkdirSync(join(disk.path, "state"));
  const skeind = start(t, disk);
  await init(skeind);
  skeind.process.kill("SIGTERM");
  t.is(await skeind.exitCode, 0);

  disk.setWritable(false);
  const refused = start(t, disk);
  if (isRoot) {
    const { Error } = await untilSwarm(refused, ({ LocalNodeState }) => LocalNodeState === "error");
    t.regex(Error, /^The directory .* cannot be written: .*EROFS/);
    disk.setWritable(true);
    await untilResponse(refused, "/services", ({ status }) => status === 200);
    return;
  }
  // A permission error is fatal.
  t.is(await refused.exitCode, 1);
  t.regex(refused.stderr, /^skeind: The directory .* cannot be written: .*EACCES/m);
  disk.setWritable(true);
  await untilResponse(start(t, disk), "/services", ({ status }) => status === 200);
});

diskTest("daemon: reports a damaged log, and can leave and create a new cluster", async (t) => {
  const disk = smallDisk(t);
  const skeind = start(t, disk);
  await init(skeind);
  t.is((await create(skeind, "web", 10))?.status, 201);
  skeind.process.kill("SIGTERM");
  t.is(await skeind.exitCode, 0);
  rmSync(join(disk.path, "state", "raft", "CURRENT"));

  const damaged = start(t, disk);
  const info = await untilSwarm(damaged, ({ Error }) => Error !== "");
  t.is(info.LocalNodeState, "error");
  t.regex(
    info.Error,
    /raft is damaged: the file CURRENT is missing\. .*skein leave --force.* and join again/,
  );
  t.not((await call(damaged, "GET", "/services"))?.status, 200);

  t.is((await call(damaged, "POST", "/swarm/leave?force=1"))?.status, 200);
  await init(damaged);
  t.is((await create(damaged, "again", 10))?.status, 201);
});
