import type { ExecutionContext } from "ava";
import { OperationalError } from "../../src/base/errors.ts";
import type { Storage, StorageChange, StorageRange } from "../../src/system/storage/storage.ts";

/** A database that can be reopened. */
export interface StorageUnderTest {
  readonly open: () => Promise<Storage>;
  /** Advances time until `work` completes. */
  readonly run: <T>(work: () => Promise<T>) => Promise<T>;
}

export type RegisterTest = (title: string, body: (t: ExecutionContext) => Promise<void>) => void;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function put(key: string, value: string): StorageChange {
  return { type: "put", key, value: encoder.encode(value) };
}

/** Keys and values of a range, as text. */
export async function read(storage: Storage, range: StorageRange = {}): Promise<string[]> {
  const entries: string[] = [];
  for await (const [key, value] of storage.range(range)) {
    entries.push(`${key}=${decoder.decode(value)}`);
  }
  return entries;
}

/** Registers the tests that every `Storage` must pass. */
export function storageConformance(
  name: string,
  register: RegisterTest,
  underTest: (t: ExecutionContext) => StorageUnderTest,
): void {
  const check = (
    behaviour: string,
    body: (t: ExecutionContext, storage: Storage, open: () => Promise<Storage>) => Promise<void>,
  ): void => {
    register(`${name} storage: ${behaviour}`, async (t) => {
      const { open, run } = underTest(t);
      await run(async () => {
        const storage = await open();
        try {
          await body(t, storage, open);
        } finally {
          await storage.close();
        }
      });
    });
  };
  contents(check);
  ranges(check);
  lifecycle(check);
}

type Check = (
  behaviour: string,
  body: (t: ExecutionContext, storage: Storage, open: () => Promise<Storage>) => Promise<void>,
) => void;

const SYNC = { sync: true };
const NO_SYNC = { sync: false };

function contents(check: Check): void {
  check("get returns the latest value until the key is deleted", async (t, storage) => {
    t.is(await storage.get("a"), undefined);
    await storage.batch([put("a", "1"), put("b", "")], SYNC);
    await storage.batch([put("a", "2")], NO_SYNC);
    t.deepEqual(await read(storage), ["a=2", "b="]);

    await storage.batch(
      [
        { type: "del", key: "a" },
        { type: "del", key: "never there" },
      ],
      NO_SYNC,
    );
    t.is(await storage.get("a"), undefined);
    t.deepEqual(await storage.get("b"), new Uint8Array(0));
  });

  check("changes within a batch apply in order", async (t, storage) => {
    await storage.batch([put("a", "1"), { type: "del", key: "a" }, put("a", "2")], SYNC);
    await storage.batch([put("b", "1"), { type: "del", key: "b" }], SYNC);
    await storage.batch([], SYNC);

    t.deepEqual(await read(storage), ["a=2"]);
  });

  check("batches apply in call order", async (t, storage) => {
    const calls = Array.from({ length: 50 }, (_, index) =>
      storage.batch([put("last", `${index}`), put(`k${index}`, "")], { sync: index % 2 === 0 }),
    );
    await Promise.all(calls);

    t.deepEqual(await storage.get("last"), encoder.encode("49"));
    t.is((await read(storage, { gte: "k", lt: "l" })).length, 50);
  });

  check("values are copied on write and on read", async (t, storage) => {
    const buffer = Uint8Array.of(1, 2, 3);
    const written = storage.batch([{ type: "put", key: "a", value: buffer }], NO_SYNC);
    buffer.fill(9);
    await written;
    const first = await storage.get("a");
    t.deepEqual([...first!], [1, 2, 3]);
    first!.fill(7);

    t.deepEqual([...(await storage.get("a"))!], [1, 2, 3]);
  });

  check("a subarray is stored without the rest of its buffer", async (t, storage) => {
    const whole = encoder.encode("0123456789");
    await storage.batch([{ type: "put", key: "a", value: whole.subarray(3, 6) }], SYNC);

    t.is(decoder.decode(await storage.get("a")), "345");
  });

  check("a 1 MiB value survives a round trip", async (t, storage) => {
    const large = Uint8Array.from({ length: 1 << 20 }, (_, index) => (index * 31) & 0xff);
    await storage.batch([{ type: "put", key: "large", value: large }], SYNC);

    t.true(Buffer.from(large).equals((await storage.get("large"))!));
  });
}

function ranges(check: Check): void {
  check(
    "a range includes its start and excludes its end, in both directions",
    async (t, storage) => {
      await storage.batch([put("c", "3"), put("a", "1"), put("d", "4"), put("b", "2")], SYNC);

      t.deepEqual(await read(storage), ["a=1", "b=2", "c=3", "d=4"]);
      t.deepEqual(await read(storage, { gte: "b", lt: "d" }), ["b=2", "c=3"]);
      t.deepEqual(await read(storage, { gte: "b", lt: "d", reverse: true }), ["c=3", "b=2"]);
      t.deepEqual(await read(storage, { gte: "aa" }), ["b=2", "c=3", "d=4"]);
      t.deepEqual(await read(storage, { lt: "b" }), ["a=1"]);
      t.deepEqual(await read(storage, { reverse: true, limit: 2 }), ["d=4", "c=3"]);
      t.deepEqual(await read(storage, { gte: "b", limit: 1 }), ["b=2"]);
      t.deepEqual(await read(storage, { limit: 0 }), []);
      t.deepEqual(await read(storage, { gte: "x", lt: "z" }), []);
    },
  );

  check("keys sort by their UTF-8 bytes", async (t, storage) => {
    // JavaScript compares UTF-16 code units, which would swap the last two keys.
    const keys = ["!", "10", "9", "é", "\uffee", "\u{1f986}"];
    await storage.batch(keys.map((key) => put(key, "")).reverse(), SYNC);

    t.deepEqual(
      await read(storage),
      keys.map((key) => `${key}=`),
    );
  });

  check("a range reads from a snapshot", async (t, storage) => {
    await storage.batch(
      Array.from({ length: 300 }, (_, index) => put(`k${1000 + index}`, "old")),
      SYNC,
    );
    const seen: string[] = [];
    for await (const [, value] of storage.range({})) {
      if (seen.length === 0) {
        await storage.batch(
          [put("k1299", "new"), put("k9", "new"), { type: "del", key: "k1298" }],
          SYNC,
        );
      }
      seen.push(decoder.decode(value));
    }

    t.is(seen.length, 300);
    t.true(seen.every((value) => value === "old"));
  });

  check("ranges can be read concurrently and abandoned early", async (t, storage) => {
    await storage.batch([put("a", "1"), put("b", "2")], SYNC);
    const leave = async (): Promise<string> => {
      for await (const [key] of storage.range({})) return key;
      return "";
    };

    t.deepEqual(await Promise.all([leave(), read(storage), leave()]), ["a", ["a=1", "b=2"], "a"]);
  });
}

function lifecycle(check: Check): void {
  check("data survives closing and reopening", async (t, storage, open) => {
    await storage.batch([put("a", "1")], SYNC);
    await storage.batch([put("b", "2")], NO_SYNC);
    await storage.close();
    await storage.close();

    const reopened = await open();
    t.deepEqual(await read(reopened), ["a=1", "b=2"]);
    await reopened.close();
  });

  check("close waits for a pending write", async (t, storage, open) => {
    const writing = storage.batch([put("a", "1")], SYNC);
    await storage.close();
    await writing;

    const reopened = await open();
    t.deepEqual(await read(reopened), ["a=1"]);
    await reopened.close();
  });

  check("close waits for all queued writes", async (t, storage, open) => {
    const writing = Array.from({ length: 5 }, (_, at) => storage.batch([put("a", `${at}`)], SYNC));
    await storage.close();
    await Promise.all(writing);

    const reopened = await open();
    t.deepEqual(await read(reopened), ["a=4"]);
    await reopened.close();
  });

  check("all operations fail after close", async (t, storage) => {
    await storage.close();
    const closed = { instanceOf: OperationalError, message: /closed/ };

    t.is((await t.throwsAsync(() => storage.get("a"), closed)).code, "unavailable");
    await t.throwsAsync(() => storage.batch([put("a", "1")], NO_SYNC), closed);
    await t.throwsAsync(() => read(storage), closed);
  });

  check("an open database cannot be opened again", async (t, storage, open) => {
    await t.throwsAsync(open, { instanceOf: OperationalError });
    await storage.batch([put("a", "1")], SYNC);

    t.deepEqual(await read(storage), ["a=1"]);
  });
}
