import test from "ava";
import { matchDigest, nextVersion, versionsOf } from "../../../src/model/labels/stack-versions.ts";
import { LABELS } from "../../../src/model/labels/table.ts";

const DIGEST = "0123456789abcdef";

test("versionsOf: returns the first version and the rotated ones, newest first", (t) => {
  const first = { name: "key", labels: {}, createdAtMs: 1 };
  const second = { ...nextVersion("key", DIGEST, [first]), createdAtMs: 2 };
  const other = { name: "key-old", labels: {}, createdAtMs: 3 };
  t.deepEqual(versionsOf("key", [first, other, second]), [second, first]);
});

test("nextVersion: data that returns gets another name with the same labels", (t) => {
  const labels = { "skein.stack.base": "key", "skein.stack.digest": DIGEST };
  const earlier = nextVersion("key", DIGEST, []);
  t.deepEqual(earlier, { name: "key-01234567", labels });
  t.deepEqual(nextVersion("key", DIGEST, [earlier]), { name: "key-10123456", labels });
});

test("matchDigest: a digest that a deployer wrote is only likely", (t) => {
  const { labels } = nextVersion("key", DIGEST, []);
  t.is(matchDigest(labels, DIGEST, false), "same");
  t.is(matchDigest(labels, "ff", true), "other");
  t.is(matchDigest({ ...labels, [LABELS.writer.key]: "token:ci" }, DIGEST, false), "likely");
});

test("matchDigest: without a digest, only the newest version is likely", (t) => {
  t.is(matchDigest({}, DIGEST, true), "likely");
  t.is(matchDigest({}, DIGEST, false), "other");
});
