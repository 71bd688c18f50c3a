// Runs in the guest, and only there: the agent freezes every file system that is on a disk.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { mountPoolsLast } from "../../../src/features/standby/node/btrfs/last-mounts.ts";
import { PoolFile } from "../../../src/features/standby/node/btrfs/pool-file.ts";
import { run, until } from "../rig/shell.ts";
import { SHARED } from "../rig/virtual-machine.ts";

const SOCKET = "/run/agent.sock";
/** By the guest's clock, which counts instructions. */
const HANG_MS = 15_000;

assert.match(await readFile("/proc/self/mounts", "utf8"), new RegExp(`^shared ${SHARED} 9p `, "m"));
const pool = new PoolFile("/mnt", "frozen");
await pool.reserve(0);
// In Linux 6.1, only a loop device's buffered writes wait for a frozen disk. In 7.3, its direct ones do too.
await run(["losetup", "--direct-io=off", "/dev/loop0"]);
const options = ["--method=unix-listen", `--path=${SOCKET}`, "--statedir=/run"];
const agent = spawn(process.argv[2]!, options, { stdio: "inherit" });
await until("the agent listens", () => Promise.resolve(existsSync(SOCKET)));
const socket = connect(SOCKET);
const replies = createInterface(socket);

async function ask(command: string): Promise<string> {
  socket.write(`${JSON.stringify({ execute: command })}\n`);
  return String(await once(replies, "line"));
}

/** Returns the agent's reply, which has the number of frozen file systems. */
async function snapshot(): Promise<string> {
  await writeFile(`${pool.mountPoint}/unsynced`, "data");
  const freeze = ask("guest-fsfreeze-freeze");
  const reply = await Promise.race([freeze, sleep(HANG_MS, "hangs", { ref: false })]);
  if (reply === "hangs") await run(["fsfreeze", "--unfreeze", "/mnt"]);
  await freeze;
  await ask("guest-fsfreeze-thaw");
  return reply;
}

async function bindDisk(name: string): Promise<void> {
  await run(["sh", "-ec", "mkdir /mnt/$0 /run/$0; mount --bind /mnt/$0 /run/$0", name]);
}

const { signal } = new AbortController();
const plain = await snapshot();
await bindDisk("first");
const bound = await snapshot();
await mountPoolsLast([pool.mountPoint], signal);
const ordered = await snapshot();
await bindDisk("second");
await mountPoolsLast([pool.mountPoint], signal);
const orderedAgain = await snapshot();
agent.kill();
socket.destroy();
await pool.discard();
const isMounted = (await readFile("/proc/self/mounts", "utf8")).includes(pool.mountPoint);

const result = { plain, bound, ordered, orderedAgain, isMounted };
await writeFile(`${SHARED}/result.json`, JSON.stringify(result));
