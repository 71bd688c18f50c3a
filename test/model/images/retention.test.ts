import test from "ava";
import { makeStoredImage, type StoredImage } from "../../../src/model/generated/types.ts";
import { isImageName, splitReference } from "../../../src/model/images/reference.ts";
import {
  KEEP_TAGGED_MS,
  KEEP_UNTAGGED_MS,
  retainImage,
  unusedReferences,
  type RetentionFacts,
} from "../../../src/model/images/retention.ts";
import { timestampMs, timestampOf } from "../../../src/model/time.ts";

const SINCE_MS = 1e12;
const UNUSED = makeStoredImage({ holderIds: ["m1", "w1"], unusedSince: timestampOf(SINCE_MS) });

function after(ms: number, image: StoredImage, facts: Partial<RetentionFacts> = {}) {
  const isManager = (id: string): boolean => id.startsWith("m");
  const defaults = {
    nowMs: SINCE_MS + ms,
    isInSpec: false,
    isInRevision: false,
    isInTask: () => false,
    isManager,
  };
  return retainImage(image, { ...defaults, ...facts });
}

test("retainImage: an unused image stays for an hour, or a week with a tag", (t) => {
  const tagged = { ...UNUSED, tags: ["latest"] };

  t.deepEqual(after(KEEP_UNTAGGED_MS - 1, UNUSED), { ...UNUSED, holderIds: ["m1"] });
  t.is(after(KEEP_UNTAGGED_MS, UNUSED), undefined);
  t.truthy(after(KEEP_TAGGED_MS - 1, tagged));
  t.is(after(KEEP_TAGGED_MS, tagged), undefined);
});

test("retainImage: a spec, a task or a clock that is set back restarts the time", (t) => {
  const sinceOf = (image: StoredImage | undefined): number => timestampMs(image?.unusedSince);
  const used = after(KEEP_TAGGED_MS, UNUSED, { isInSpec: true });

  t.deepEqual(used, { ...UNUSED, holderIds: ["m1"], unusedSince: undefined });
  t.is(sinceOf(after(KEEP_TAGGED_MS, used!)), SINCE_MS + KEEP_TAGGED_MS);
  t.is(sinceOf(after(KEEP_TAGGED_MS, UNUSED, { isInTask: () => true })), SINCE_MS + KEEP_TAGGED_MS);
  t.is(sinceOf(after(-5000, UNUSED)), SINCE_MS - 5000);
});

test("unusedReferences: a node removes only references that Skein has made", (t) => {
  const [digest, pushTag] = ["127.0.0.1:2378/web@sha256:1", "127.0.0.1:2378/web:skein-push-1"];
  const image = { tags: ["web:1", "web:skein-push-1", pushTag], digests: ["web@sha256:1", digest] };

  t.deepEqual(unusedReferences(image, new Set(["api@sha256:1"])), [pushTag, digest]);
  t.deepEqual(unusedReferences(image, new Set(["web@sha256:1"])), []);
  t.deepEqual(
    unusedReferences({ tags: ["127.0.0.1:2378/web:1"], digests: [digest] }, new Set()),
    [],
  );
});

test("splitReference: drops a host, and keeps a path that is not one", (t) => {
  for (const [text, name, tag, digest] of [
    ["web", "web", "", ""],
    ["shop/web:1.2", "shop/web", "1.2", ""],
    ["localhost/web", "web", "", ""],
    ["example.org:5000/shop/web:1@sha256:2", "shop/web", "1", "sha256:2"],
  ] as const)
    t.deepEqual(splitReference(text), { name, tag, digest });
  t.deepEqual(["a-b/c__d", "", "Web", "a/../b", "a?b", "a".repeat(201)].filter(isImageName), [
    "a-b/c__d",
  ]);
});
