import test from "ava";
import * as fc from "fast-check";
import { OperationalError } from "../../../src/base/errors.ts";
import { Fields, packMap, unpack } from "../../../src/gossip/core/msgpack.ts";
import { holds } from "../../support/properties.ts";

const hex = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "hex"));

test("msgpack: output matches memberlist's encoder", (t) => {
  const packed = packMap({ SeqNo: 300, Node: "a", Nack: true });

  t.is(Buffer.from(packed).toString("hex"), "83a55365714e6fcd012ca44e6f6465a161a44e61636bc3");
});

test("msgpack: round-trips a map", async (t) => {
  await holds(
    t,
    fc.property(
      fc.nat(0xffff_ffff),
      fc.boolean(),
      fc.uint8Array({ maxLength: 70_000 }),
      fc.stringMatching(/^[ -~]{0,80}$/),
      (number, flag, bytes, text) => {
        const fields = new Fields(packMap({ number, flag, bytes, text }));
        return (
          fields.number("number") === number &&
          fields.flag("flag") === flag &&
          Buffer.from(fields.bytes("bytes")).equals(bytes) &&
          fields.text("text") === text
        );
      },
    ),
  );
});

test("msgpack: decodes the integer, string, array and map formats", (t) => {
  for (const [bytes, value] of [
    ["7f", 127],
    ["ff", -1],
    ["cc80", 128],
    ["cd0100", 256],
    ["ce00010000", 65_536],
    ["cf0000000100000000", 2 ** 32],
    ["d0ff", -1],
    ["d1fffe", -2],
    ["d2fffffffd", -3],
    ["c0", null],
    ["c2", false],
    ["9201c3", [1, true]],
    ["dc000101", [1]],
  ] as const) {
    t.deepEqual(unpack(hex(bytes)).value, value, bytes);
  }
  for (const bytes of ["a161", "d90161", "da000161", "db0000000161", "c40161", "c5000161"]) {
    t.deepEqual(unpack(hex(bytes)).value, hex("61"), bytes);
  }
  t.is(new Fields(hex("de0001a16105")).number("a"), 5);
});

test("msgpack: a missing field reads as zero, and a mistyped field is rejected", (t) => {
  const fields = new Fields(packMap({ a: "text" }));

  t.is(fields.number("b"), 0);
  t.is(fields.text("b"), "");
  t.false(fields.flag("b"));
  t.throws(() => fields.number("a"), { instanceOf: OperationalError });
  t.throws(() => new Fields(packMap({ a: 5 })).text("a"), { instanceOf: OperationalError });
  t.throws(() => new Fields(packMap({ a: hex("00") })).text("a"), { message: /plain text/ });
});

test("msgpack: random input throws only OperationalError", async (t) => {
  t.throws(() => unpack(new Uint8Array(100).fill(0x91)), { message: /nested too deeply/ });
  await holds(
    t,
    fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
      try {
        unpack(bytes);
      } catch (error) {
        if (!(error instanceof OperationalError)) throw error;
      }
    }),
  );
});
