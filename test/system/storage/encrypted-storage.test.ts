import {
  cpSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import { KeyVault } from "../../../src/node/state/key-vault.ts";
import { DataKeys, RAFT_LOG, type DataKeysOptions } from "../../../src/node/state/data-keys.ts";
import { openEncrypted } from "../../../src/node/state/encrypted-store.ts";
import type { EncryptedStorage } from "../../../src/system/storage/encrypted-storage.ts";
import { realEntropy } from "../../../src/system/real/entropy.ts";
import { openLevelStorage } from "../../../src/system/real/storage.ts";
import type { Storage } from "../../../src/system/storage/storage.ts";
import { put, read, storageConformance } from "../../conformance/storage.ts";
import { PowerCut } from "../../support/power-cut.ts";

// These tests use real ciphers, key files and LevelDB.

const SECRET = "correct horse battery staple";
const draw = (count: number): Uint8Array => realEntropy.bytes(count);

function folder(t: ExecutionContext): string {
  const path = mkdtempSync(join(tmpdir(), "skein-encrypted-"));
  t.teardown(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

async function keysIn(path: string): Promise<DataKeysOptions> {
  const vault = await KeyVault.open(join(path, "vault.json"), draw);
  return { path: join(path, "keys.json"), store: RAFT_LOG, vault, randomBytes: draw };
}

async function open(
  path: string,
  wrap = (level: Storage): Storage => level,
): Promise<EncryptedStorage> {
  const level = wrap(await openLevelStorage(join(path, "db"), { create: true }));
  return (await openEncrypted(level, await keysIn(path))).storage;
}

async function openPlaintext(path: string): Promise<Storage> {
  return openLevelStorage(join(path, "db"), { create: true });
}

/** Searches the raw database files for `text`. */
function diskContains(path: string, text: string): boolean {
  const db = join(path, "db");
  return readdirSync(db).some((name) => readFileSync(join(db, name)).includes(text));
}

const keyCount = (path: string): number =>
  (JSON.parse(readFileSync(join(path, "keys.json"), "utf8")) as { keys: unknown[] }).keys.length;

storageConformance("encrypted", test, (t) => {
  const path = folder(t);
  return { open: () => open(path), run: (work) => work() };
});

test("encrypted storage: writes no plaintext values, and the key file has mode 0600", async (t) => {
  const path = folder(t);
  const storage = await open(path);
  for (let index = 0; index < 50; index++) {
    await storage.batch([put(`k${index}`, SECRET.repeat(index + 1))], { sync: true });
  }
  await storage.purge();
  await storage.close();

  t.false(diskContains(path, SECRET));
  t.true(diskContains(path, "k0"), "storage keys are in clear");
  t.is(statSync(join(path, "keys.json")).mode & 0o777, 0o600);
  const reopened = await open(path);
  t.is((await read(reopened)).length, 50);
  await reopened.close();
});

test("encrypted storage: opening a plaintext store encrypts it and purges the plaintext", async (t) => {
  const path = folder(t);
  const before = await openPlaintext(path);
  for (let index = 0; index < 100; index++) {
    await before.batch([put(`k${index}`, `${SECRET} ${index}`)], { sync: true });
  }
  const expected = await read(before);
  await before.close();
  t.true(diskContains(path, SECRET));

  for (let round = 0; round < 2; round++) {
    const storage = await open(path);
    t.deepEqual(await read(storage), expected);
    await storage.close();
    t.false(diskContains(path, SECRET));
  }
});

/** Fails after `count` operations. */
function failingAfter(storage: Storage, count: number): Storage {
  let done = 0;
  const guard = async (work: () => Promise<void>): Promise<void> => {
    if (++done > count) throw new Error("Power is gone");
    await work();
  };
  return {
    get: (key) => storage.get(key),
    range: (range) => storage.range(range),
    batch: (batch, options) => guard(() => storage.batch(batch, options)),
    purge: () => guard(() => storage.purge()),
    close: () => storage.close(),
  };
}

test("encrypted storage: initial encryption resumes after a crash at any step", async (t) => {
  const before = Array.from({ length: 40 }, (_, index) => put(`k${index}`, `${SECRET} ${index}`));
  let operations = 0;
  for (let isComplete = false; !isComplete; operations++) {
    const path = folder(t);
    const storage = await openPlaintext(path);
    await storage.batch(before, { sync: true });
    const expected = await read(storage);
    await storage.close();
    try {
      await (await open(path, (level) => failingAfter(level, operations))).close();
      isComplete = true;
    } catch (error) {
      t.like(error, { message: "Power is gone" });
    }

    const reopened = await open(path);
    t.deepEqual(await read(reopened), expected);
    await reopened.close();
    t.false(diskContains(path, SECRET), `after ${operations} operations`);
  }
  t.true(operations > 4);
});

test("encrypted storage: rotation allows concurrent access and removes the old key", async (t) => {
  const path = folder(t);
  const storage = await open(path);
  const expected = new Map<string, string>();
  for (let index = 0; index < 200; index++) {
    expected.set(`k${index}`, `${SECRET} ${index}`);
    await storage.batch([put(`k${index}`, `${SECRET} ${index}`)], { sync: false });
  }
  const first = readFileSync(join(path, "keys.json"), "utf8");

  const rotation = storage.rotate();
  for (let index = 0; index < 100; index++) {
    const [key, value] = [`k${(index * 7) % 230}`, `newer ${index}`];
    expected.set(key, value);
    await storage.batch([put(key, value)], { sync: false });
    t.is(new TextDecoder().decode(await storage.get(key)), value);
  }
  await rotation;

  t.is(keyCount(path), 1);
  t.not(readFileSync(join(path, "keys.json"), "utf8"), first);
  const stored = [...expected].map(([key, value]) => `${key}=${value}`).sort();
  t.deepEqual((await read(storage)).sort(), stored);
  await storage.close();
  const reopened = await open(path);
  t.deepEqual((await read(reopened)).sort(), stored);
  await reopened.close();
});

test("encrypted storage: opening completes an interrupted rotation", async (t) => {
  const path = folder(t);
  const storage = await open(path);
  await storage.batch([put("a", SECRET)], { sync: true });
  await storage.close();
  // Simulate a crash right after the new key is saved.
  await (await DataKeys.open(await keysIn(path), false)).rotate();
  t.is(keyCount(path), 2);

  const reopened = await open(path);
  t.is(keyCount(path), 1);
  t.deepEqual(await read(reopened), [`a=${SECRET}`]);
  await reopened.close();
});

test("encrypted storage: a loss of power right after a rotation leaves every record readable", async (t) => {
  const [path, crashed] = [folder(t), folder(t)];
  let cut: PowerCut | undefined;
  const storage = await open(path, (level) => {
    cut = new PowerCut(level, join(path, "db"));
    return cut.storage;
  });
  for (let index = 0; index < 50; index++) {
    await storage.batch([put(`k${index}`, `${SECRET} ${index}`)], { sync: true });
  }
  await storage.batch([put("unsynced", SECRET)], { sync: false });
  const expected = await read(storage);
  await storage.rotate();
  cpSync(join(path, "keys.json"), join(crashed, "keys.json"));
  cut?.copyTo(join(crashed, "db"));
  t.is(keyCount(crashed), 1);

  const reopened = await open(crashed);
  t.deepEqual(await read(reopened), expected);
  await reopened.close();
  await storage.close();
});

test("encrypted storage: a corrupt or moved value fails with an error that names its key", async (t) => {
  const path = folder(t);
  const storage = await open(path);
  await storage.batch([put("a", SECRET), put("b", "other"), put("c", "third")], { sync: true });
  await storage.close();
  const raw = await openPlaintext(path);
  const [a, b] = [await raw.get("a"), await raw.get("b")];
  const corrupt = Uint8Array.from(b ?? []);
  corrupt[20] = (corrupt[20] ?? 0) ^ 1;
  await raw.batch(
    [
      { type: "put", key: "a", value: b ?? new Uint8Array(0) },
      { type: "put", key: "b", value: corrupt },
      { type: "put", key: "c", value: (a ?? new Uint8Array(0)).subarray(0, 3) },
    ],
    { sync: true },
  );
  await raw.close();

  const reopened = await open(path);
  for (const [key, problem] of [
    ["a", /record a cannot be read: authentication failed\. This manager must not/],
    ["b", /record b cannot be read: authentication failed/],
    ["c", /record c cannot be read: it is truncated/],
  ] as const) {
    const error = await t.throwsAsync(reopened.get(key), { instanceOf: OperationalError });
    t.is(error.code, "dataLoss");
    t.regex(error.message, problem);
    t.notRegex(error.message, new RegExp(SECRET));
  }
  await reopened.close();
});

test("log keys: a missing or corrupt key file is rejected without revealing keys", async (t) => {
  const path = folder(t);
  await (await open(path)).close();
  const file = join(path, "keys.json");
  const text = readFileSync(file, "utf8");
  const key = /"key": "([^"]+)"/.exec(text)?.[1] ?? "";
  t.is(Buffer.from(key, "base64").length, 32);
  for (const [content, problem] of [
    [undefined, /is missing\. .*join again/],
    [text.slice(0, -5), /is not valid JSON/],
    [text.replace('"version": 1', '"version": 2'), /has version 2/],
    [text.replace(key, key.slice(4)), /contains an invalid key/],
  ] as const) {
    if (content === undefined) rmSync(file);
    else writeFileSync(file, content);
    const error = await t.throwsAsync(open(path), { instanceOf: OperationalError });
    t.is(error.code, "dataLoss");
    t.regex(error.message, problem);
    t.false(error.message.includes(key.slice(4)));
  }
  writeFileSync(file, text);
  await (await open(path)).close();
});
