import { bytesText } from "../../../model/board/text.ts";
import type { KeptImage } from "../../../model/generated/types.ts";
import { timestampMs } from "../../../model/time.ts";

export function limitRefusal(limitBytes: number): string {
  return `the kept images would exceed their limit of ${bytesText(limitBytes)}: raise it with "skein swarm update --keep-images SIZE"`;
}

/** Returns the copies that do not fit. Unused ones give way first, then the latest. */
export function beyondLimit(
  records: readonly KeptImage[],
  limitBytes: number,
): ReadonlySet<KeptImage> {
  const ordered = records.toSorted(
    ({ copy: a }, { copy: b }) =>
      Number(!!a?.unusedSince) - Number(!!b?.unusedSince) ||
      timestampMs(b?.unusedSince) - timestampMs(a?.unusedSince) ||
      timestampMs(a?.pushedAt) - timestampMs(b?.pushedAt),
  );
  const [digests, beyond] = [new Set<string>(), new Set<KeptImage>()];
  let freeBytes = limitBytes;
  for (const record of ordered) {
    const added = (record.copy?.blobs ?? []).filter(({ digest }) => !digests.has(digest));
    const bytes = added.reduce((sum, { size }) => sum + size, 0);
    if (bytes > freeBytes) {
      beyond.add(record);
      continue;
    }
    freeBytes -= bytes;
    for (const { digest } of added) digests.add(digest);
  }
  return beyond;
}
