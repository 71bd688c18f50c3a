import { execFile } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import test, { type ExecutionContext } from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import { NodeRole } from "../../../src/model/generated/types.ts";
import { StateDirectory } from "../../../src/node/state/state-directory.ts";
import type { NodeState } from "../../../src/node/state/state-file.ts";
import { Pilot } from "../../../src/node/takeover/pilot.ts";
import { x509Certificates } from "../../../src/security/certificates.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { realLog } from "../../../src/system/real/log.ts";

const log = realLog({ level: "silent" });
const STATE: NodeState = {
  version: 1,
  phase: "member",
  nodeId: "n1",
  clusterId: "c1",
  listenAddress: "0.0.0.0:2377",
  advertiseAddress: "192.0.2.1:2377",
  raftId: "12345678901234567890",
  managers: ["192.0.2.1:2377"],
};

function folder(t: ExecutionContext): string {
  const path = mkdtempSync(join(tmpdir(), "skein-state-"));
  t.teardown(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

async function open(t: ExecutionContext, path: string): Promise<StateDirectory> {
  const directory = await StateDirectory.open(path);
  t.teardown(() => directory.close().catch(() => undefined));
  return directory;
}

test("state directory: loads the saved state after a restart", async (t) => {
  const path = folder(t);
  const first = await open(t, path);
  t.is(await first.load(), undefined);
  await first.save(STATE);
  await first.close();

  t.deepEqual(await (await open(t, path)).load(), STATE);
});

test("state directory: the lock excludes a second daemon and is released by kill -9", async (t) => {
  const path = folder(t);
  const module = new URL("../../../src/node/state/state-directory.js", import.meta.url).href;
  const script = `import { StateDirectory } from ${JSON.stringify(module)};
    await StateDirectory.open(${JSON.stringify(path)}); process.kill(process.pid, "SIGKILL");`;
  const killed = await t.throwsAsync(
    promisify(execFile)(process.execPath, ["--input-type=module", "-e", script]),
  );
  t.is((killed as Error & { signal: string }).signal, "SIGKILL");

  await open(t, path);

  await t.throwsAsync(StateDirectory.open(path), {
    message: /Another skeind \(process \d+\) uses the state directory/,
  });
});

test("state directory: an interrupted join is rolled back", async (t) => {
  const path = folder(t);
  const directory = await open(t, path);
  await directory.save({ ...STATE, phase: "joining" });
  mkdirSync(join(path, "raft"));

  t.is(await directory.load(), undefined);
  t.is(await directory.load(), undefined);
});

test("state directory: an interrupted log removal is cleaned up", async (t) => {
  const path = folder(t);
  const directory = await open(t, path);
  await directory.save(STATE);
  mkdirSync(join(path, "raft"));
  writeFileSync(join(path, "raft", "CURRENT"), "MANIFEST-000001\n");
  mkdirSync(join(path, "raft.gone"));
  writeFileSync(join(path, "raft.gone", "000005.ldb"), "");

  await directory.removeRaftLog();
  t.false(readdirSync(path).some((name) => name.startsWith("raft")));

  mkdirSync(join(path, "raft.gone"));
  t.deepEqual(await directory.load(), STATE);
  t.false(readdirSync(path).includes("raft.gone"));
});

test("state directory: membership files without state.json are an error", async (t) => {
  const path = folder(t);
  const directory = await open(t, path);
  mkdirSync(join(path, "raft"));

  await t.throwsAsync(directory.load(), {
    message: /incomplete: it contains raft\/ but no state\.json/,
  });
});

test("state directory: the error for a damaged state file names the problem", async (t) => {
  const path = folder(t);
  const directory = await open(t, path);
  const damaged: readonly (readonly [string, RegExp])[] = [
    ['{"version": 1, "pha', /is not valid JSON/],
    ["[]", /has version undefined/],
    ['{"version": 2}', /has version 2, but this skeind supports only version 1/],
    [JSON.stringify({ ...STATE, clusterId: 7 }), /is missing the string field "clusterId"/],
    [JSON.stringify({ ...STATE, raftId: "x" }), /"raftId" that is not a decimal number/],
    [JSON.stringify({ ...STATE, managers: "all" }), /is missing the list "managers"/],
  ];

  for (const [text, message] of damaged) {
    writeFileSync(join(path, "state.json"), text);
    await t.throwsAsync(directory.load(), { message });
  }
});

test("state directory: loads saved certificates and reports missing, truncated or mismatched files", async (t) => {
  const path = folder(t);
  const directory = await open(t, path);
  const certificates = x509Certificates(realClock);
  const root = await certificates.createRoot();
  const subject = { nodeId: "n1", role: NodeRole.WORKER, organization: "c1" };
  const mine = await certificates.createRequest();
  const other = await certificates.createRequest();
  const certificate = await certificates.sign(root, mine.csr, subject, 3_600_000);
  const credentials = { root: root.certificate, certificate, key: mine.key };
  await t.throwsAsync(directory.loadCredentials(), { message: /root\.pem is missing/ });

  await directory.saveCredentials(credentials);
  t.deepEqual(await directory.loadCredentials(), credentials);
  await directory.saveCredentials({ ...credentials, key: other.key });
  await t.throwsAsync(directory.loadCredentials(), { message: /does not match the certificate/ });
  truncateSync(join(path, "certificates", "node.pem"), 10);
  await t.throwsAsync(directory.loadCredentials(), { message: /node\.pem is truncated/ });
});

test("state directory: a missing raft log is reported as data loss", async (t) => {
  const path = folder(t);
  const directory = await open(t, path);

  const error = await t.throwsAsync(directory.openRaft({ mustExist: true, log }), {
    instanceOf: OperationalError,
    message: /The database .*raft is damaged: .*no such file.*skein leave --force/,
  });
  t.is(error.code, "dataLoss");

  await (await directory.openRaft({ mustExist: false, log })).close();
  rmSync(join(path, "raft", "CURRENT"));
  await t.throwsAsync(directory.openRaft({ mustExist: true, log }), {
    message: /is damaged: the file CURRENT is missing\. .*join again/,
  });
});

test("state directory: the error names an unwritable directory", async (t) => {
  const path = join(folder(t), "file");
  writeFileSync(path, "");

  await t.throwsAsync(StateDirectory.open(join(path, "below")), {
    message: /The directory .* cannot be written/,
  });
});

test("state directory: loads a state file that an editor saved in another encoding", async (t) => {
  const path = folder(t);
  const directory = await open(t, path);
  const text = JSON.stringify(STATE, undefined, 2).replaceAll("\n", "\r\n");

  for (const saved of [text, `\uFEFF${text}`]) {
    const utf16 = Buffer.from(saved, "utf16le");
    for (const bytes of [Buffer.from(saved), utf16, Buffer.from(utf16).swap16()]) {
      writeFileSync(join(path, "state.json"), bytes);
      t.deepEqual(await directory.load(), STATE);
    }
  }
});

for (const removal of ["removeMembership", "removeRaftLog"] as const) {
  test(`state directory: ${removal} keeps backups and the user's files`, async (t) => {
    const path = folder(t);
    const directory = await open(t, path);
    await directory.save(STATE);
    const kept = ["images/vm.qcow2", "raft.copy/CURRENT", "takeover.backup"];
    const files = [...kept, "raft/CURRENT", `images/${"a".repeat(64)}`];
    for (const name of ["images", "raft", "raft.copy"]) mkdirSync(join(path, name));
    for (const name of files) writeFileSync(join(path, name), "");

    await directory[removal]();

    t.deepEqual(
      files.filter((name) => existsSync(join(path, name))),
      kept,
    );
  });
}

test("state directory: erasing a pilot keeps its backup and the node's log", async (t) => {
  const stateDirectory = folder(t);
  for (const name of ["pilot", "raft"]) mkdirSync(join(stateDirectory, name));
  writeFileSync(join(stateDirectory, "takeover.backup"), "");

  await new Pilot({ options: { stateDirectory } } as ConstructorParameters<
    typeof Pilot
  >[0]).erase();

  t.deepEqual(readdirSync(stateDirectory), ["raft", "takeover.backup"]);
});
