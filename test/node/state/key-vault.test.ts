import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { NodeRole } from "../../../src/model/generated/types.ts";
import { KeyVault } from "../../../src/node/state/key-vault.ts";
import { StateDirectory } from "../../../src/node/state/state-directory.ts";
import type { NodeCredentials } from "../../../src/rpc/credentials.ts";
import { x509Certificates } from "../../../src/security/certificates.ts";
import { aesCipher } from "../../../src/security/value-cipher.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { realEntropy } from "../../../src/system/real/entropy.ts";
import { realLog } from "../../../src/system/real/log.ts";
import { openLevelStorage } from "../../../src/system/real/storage.ts";

const log = realLog({ level: "silent" });
const KEY = new Uint8Array(32).fill(7);
const OTHER = new Uint8Array(32).fill(8);
const VALUE = Buffer.from("log value");

async function credentialsOf(nodeId: string): Promise<NodeCredentials> {
  const certificates = x509Certificates(realClock);
  const root = await certificates.createRoot();
  const { csr, key } = await certificates.createRequest();
  const subject = { nodeId, role: NodeRole.MANAGER, organization: "c1" };
  const certificate = await certificates.sign(root, csr, subject, 3_600_000);
  return { root: root.certificate, certificate, key };
}

/** A state directory that is reopened for each use, as after a restart. */
class Disk {
  readonly path = mkdtempSync(join(tmpdir(), "skein-vault-"));

  constructor(t: ExecutionContext) {
    t.teardown(() => rmSync(this.path, { recursive: true, force: true }));
  }

  get vault(): string {
    return join(this.path, "certificates", "vault.json");
  }

  async with<T>(work: (directory: StateDirectory) => Promise<T>): Promise<T> {
    const directory = await StateDirectory.open(this.path);
    try {
      return await work(directory);
    } finally {
      await directory.close();
    }
  }

  /** Reads the test value from the raft log. */
  async readLog(directory: StateDirectory): Promise<string> {
    const storage = await directory.openRaft({ mustExist: true, log });
    const value = await storage.get("k");
    await storage.close();
    return Buffer.from(value ?? []).toString();
  }

  async initialize(credentials: NodeCredentials): Promise<void> {
    await this.with(async (directory) => {
      await directory.saveCredentials(credentials);
      const storage = await directory.openRaft({ mustExist: false, log });
      await storage.batch([{ type: "put", key: "k", value: VALUE }], { sync: true });
      await storage.close();
    });
  }
}

test("key vault: data stays readable if locking is interrupted at any step", async (t) => {
  const disk = new Disk(t);
  const credentials = await credentialsOf("n1");
  await disk.initialize(credentials);
  const readable = (): Promise<void> =>
    disk.with(async (directory) => {
      t.false(await directory.isLocked());
      t.deepEqual(await directory.loadCredentials(), credentials);
      t.is(await disk.readLog(directory), VALUE.toString());
    });

  // First only the vault exists. Then the node key is sealed, but the log keys are not.
  await (await KeyVault.open(disk.vault, (count) => realEntropy.bytes(count))).create();
  await readable();
  await disk.with((directory) => directory.saveCredentials(credentials));
  await readable();

  t.true(await disk.with((directory) => directory.setUnlockKey(KEY)));
  await disk.with(async (directory) => {
    t.true(await directory.isLocked());
    await t.throwsAsync(directory.loadCredentials(), { message: /keys are locked/ });
  });
});

test("key vault: a manager that joins with the unlock key is locked from its first write", async (t) => {
  const disk = new Disk(t);
  const credentials = await credentialsOf("n1");
  await disk.with(async (directory) => {
    await directory.startLocked(KEY);
    await directory.saveCredentials(credentials);
    t.false(await directory.setUnlockKey(KEY));
  });
  await disk.with(async (directory) => {
    await t.throwsAsync(directory.loadCredentials(), { message: /keys are locked/ });
    t.true(await directory.unlock(KEY));
    t.deepEqual(await directory.loadCredentials(), credentials);
  });
});

test("key vault: a data key rotation missed after locking happens at the next start", async (t) => {
  const disk = new Disk(t);
  await disk.initialize(await credentialsOf("n1"));
  const file = join(disk.path, "certificates", "raft-keys.json");
  const { keys } = JSON.parse(readFileSync(file, "utf8")) as { readonly keys: [{ key: string }] };
  const exposed = aesCipher(1, Buffer.from(keys[0].key, "base64"));
  /** Tries to decrypt the stored value with the old plaintext key. */
  const readExposed = async (): Promise<Uint8Array | undefined> => {
    const storage = await openLevelStorage(join(disk.path, "raft"), { create: false });
    const sealed = await storage.get("k");
    await storage.close();
    return exposed.unseal("k", sealed!.subarray(4));
  };

  await disk.with(async (directory) => {
    const storage = await directory.openRaft({ mustExist: true, log });
    t.true(await directory.setUnlockKey(KEY));
    await storage.close();
  });
  t.deepEqual(Buffer.from((await readExposed())!), VALUE);

  const start = (): Promise<string> =>
    disk.with(async (directory) => {
      t.true(await directory.unlock(KEY));
      t.is(await disk.readLog(directory), VALUE.toString());
      return readFileSync(file, "utf8");
    });
  const renewed = await start();
  t.is(await readExposed(), undefined);
  t.is(await start(), renewed, "once is enough");
});

test("key vault: a locked journal cannot be read with the old plaintext key", async (t) => {
  for (const isOpen of [true, false]) {
    const disk = new Disk(t);
    await disk.initialize(await credentialsOf("n1"));
    const file = join(disk.path, "certificates", "task-keys.json");
    const change = { type: "put", key: "task/1", value: VALUE } as const;
    const exposed = await disk.with(async (directory) => {
      const storage = await directory.openTasks();
      await storage.batch([change], { sync: true });
      const { keys } = JSON.parse(readFileSync(file, "utf8")) as {
        readonly keys: [{ key: string }];
      };
      if (!isOpen) await storage.close();
      t.true(await directory.setUnlockKey(KEY));
      if (isOpen) {
        await directory.rotateDataKeys();
        await storage.close();
      }
      return aesCipher(1, Buffer.from(keys[0].key, "base64"));
    });

    await disk.with(async (directory) => {
      await t.throwsAsync(directory.openTasks(), { message: /keys are locked/ });
      t.true(await directory.unlock(KEY));
      const storage = await directory.openTasks();
      t.deepEqual(Buffer.from((await storage.get("task/1"))!), VALUE);
      await storage.close();
    });
    t.notRegex(readFileSync(file, "utf8"), /"key"/);
    const level = await openLevelStorage(join(disk.path, "tasks"), { create: false });
    t.is(exposed.unseal("task/1", (await level.get("task/1"))!.subarray(4)), undefined);
    await level.close();
  }
});

test("key vault: only the latest unlock key works", async (t) => {
  const disk = new Disk(t);
  const credentials = await credentialsOf("n1");
  await disk.initialize(credentials);
  await disk.with(async (directory) => {
    const storage = await directory.openRaft({ mustExist: true, log });
    t.true(await directory.setUnlockKey(OTHER));
    t.false(await directory.setUnlockKey(OTHER), "unchanged");
    t.false(await directory.setUnlockKey(KEY), "rotated");
    await directory.rotateDataKeys();
    await directory.saveCredentials(credentials);
    await storage.close();
  });
  for (const name of ["node.pem", "raft-keys.json", "vault.json"]) {
    const text = readFileSync(join(disk.path, "certificates", name), "utf8");
    t.notRegex(text, /PRIVATE KEY|"key"/, name);
  }

  await disk.with(async (directory) => {
    t.false(await directory.unlock(OTHER));
    t.true(await directory.isLocked());
    t.true(await directory.unlock(KEY));
    t.deepEqual(await directory.loadCredentials(), credentials);
    t.is(await disk.readLog(directory), VALUE.toString());
    t.false(await directory.setUnlockKey(KEY));
    t.false(await directory.setUnlockKey(undefined));
  });
  await disk.with(async (directory) => {
    t.false(await directory.isLocked());
    t.deepEqual(await directory.loadCredentials(), credentials);
  });
});

test("key vault: reports a missing, damaged or foreign vault file", async (t) => {
  const disk = new Disk(t);
  await disk.initialize(await credentialsOf("n1"));
  await disk.with((directory) => directory.setUnlockKey(KEY));
  const loadError = async (): Promise<string> => {
    const error = await t.throwsAsync(disk.with((directory) => directory.loadCredentials()));
    return error?.message ?? "";
  };

  rmSync(disk.vault);
  t.regex(await loadError(), /vault\.json is missing, .*Restore it from a backup/);
  writeFileSync(disk.vault, "{ no json");
  t.regex(await loadError(), /vault\.json .*is not valid JSON/);
  writeFileSync(disk.vault, '{"version":1,"key":"c2hvcnQ="}');
  t.regex(await loadError(), /holds no key/);
  writeFileSync(
    disk.vault,
    JSON.stringify({ version: 1, key: Buffer.alloc(32).toString("base64") }),
  );
  t.regex(await loadError(), /certificates .* are damaged/);
});
