import test from "ava";
import * as fc from "fast-check";
import { OperationalError } from "../../../src/base/errors.ts";
import { unpackLzw } from "../../../src/gossip/core/lzw.ts";
import { packLzw } from "../pack-lzw.ts";
import { holds } from "../../support/properties.ts";

const LIMIT = 1 << 20;

test("lzw: round-trips arbitrary bytes", async (t) => {
  await holds(
    t,
    fc.property(
      fc.oneof(
        fc.uint8Array({ maxLength: 300 }),
        fc.array(fc.constantFrom(1, 2, 3), { maxLength: 3000 }).map((all) => Uint8Array.from(all)),
      ),
      (bytes) => Buffer.from(unpackLzw(packLzw(bytes), LIMIT)).equals(bytes),
    ),
  );
});

test("lzw: handles a full code table with and without a clear code", (t) => {
  let state = 1;
  const bytes = Uint8Array.from({ length: 60_000 }, () => {
    state = (state * 1_103_515_245 + 12_345) % 2 ** 31;
    return (state >> 16) & 0x3f;
  });

  t.deepEqual(Buffer.from(unpackLzw(packLzw(bytes), LIMIT)), Buffer.from(bytes));
  t.deepEqual(Buffer.from(unpackLzw(packLzw(bytes, false), LIMIT)), Buffer.from(bytes));
});

test("lzw: decodes a code that is not in the table yet", (t) => {
  const bytes = new Uint8Array(10_000).fill(7);

  t.deepEqual(Buffer.from(unpackLzw(packLzw(bytes), LIMIT)), Buffer.from(bytes));
});

test("lzw: rejects oversized output and truncated input", (t) => {
  const packed = packLzw(new Uint8Array(10_000));

  t.throws(() => unpackLzw(packed, 9_999), { instanceOf: OperationalError });
  t.throws(() => unpackLzw(packed.subarray(0, 20), LIMIT), { instanceOf: OperationalError });
});

test("lzw: random input throws only OperationalError", async (t) => {
  await holds(
    t,
    fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
      try {
        unpackLzw(bytes, LIMIT);
      } catch (error) {
        if (!(error instanceof OperationalError)) throw error;
      }
    }),
  );
});
