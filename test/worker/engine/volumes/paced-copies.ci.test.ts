import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "ava";
import { copyTree, pack, unpack } from "../../../../src/worker/engine/volumes/archives.ts";
import { SYNC_STEP_BYTES } from "../../../../src/worker/engine/volumes/stepwise-sync.ts";
import { temporaryFolder } from "../../../node/state-backup/support.ts";

const BYTES = 3.5 * SYNC_STEP_BYTES;
const { signal } = new AbortController();
const SYNC = execFileSync("sh", ["-c", "command -v sync"], { encoding: "utf8" }).trim();

const COPIES: Record<string, (from: string, to: string) => Promise<void>> = {
  "a received archive": (from, to) => unpack(to, pack(from, false, signal), signal),
  "the local copy of a live volume": (from, to) => copyTree(from, to, "live", signal),
};

for (const [subject, copy] of Object.entries(COPIES))
  test.serial(`volume archive: ${subject} reaches the disk in steps`, async (t) => {
    const folder = temporaryFolder(t);
    const [from, to, log] = [join(folder, "from"), join(folder, "to"), join(folder, "log")];
    for (const each of [from, to]) mkdirSync(each);
    writeFileSync(join(from, "large"), Buffer.alloc(BYTES, "x"));
    const script = `#!/bin/sh\necho "$2" >>"${log}"\nexec ${SYNC} -d "$2/large"\n`;
    writeFileSync(join(folder, "sync"), script, { mode: 0o755 });
    const path = process.env["PATH"];
    process.env["PATH"] = `${folder}:${path}`;
    t.teardown(() => void (process.env["PATH"] = path));

    await copy(from, to);

    t.is(statSync(join(to, "large")).size, BYTES);
    t.is(readFileSync(log, "utf8"), `${to}\n`.repeat(3));
  });
