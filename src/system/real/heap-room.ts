// Node.js counts each buffer of a stream against the heap's limit, which lies only a few MiB above a small,
// steady heap. A transfer then spends most of its CPU time on full collections. So the limit is raised during one.
// Upstream: https://github.com/nodejs/node/issues/61967

import { getHeapStatistics, setFlagsFromString } from "node:v8";

/** V8 collects after this many bytes of buffers anyway. */
const ROOM_BYTES = 64 << 20;
const PERIOD_MS = 4_000;
/** A period with less traffic ends the transfer. */
const BUSY_BYTES = 4 << 20;
/** Other versions need no help, or may lack the flag. */
const IS_AFFECTED = process.versions.v8.startsWith("14.");

let periodBytes = 0;
let percent = 0;
let timer: NodeJS.Timeout | undefined;

/** Returns how far the heap may grow between two collections. With 0, V8 decides, and gives a large heap enough. */
export function growthPercent(trafficBytes: number, heapBytes: number): number {
  if (trafficBytes < BUSY_BYTES || heapBytes > 2 * ROOM_BYTES) return 0;
  return Math.round((100 * ROOM_BYTES) / heapBytes);
}

/** Counts the bytes that any bulk connection of this process has sent or received. */
export function countBulkTraffic(bytes: number): void {
  if (!IS_AFFECTED || bytes === 0) return;
  periodBytes += bytes;
  if (percent === 0 && periodBytes >= BUSY_BYTES) adjust();
  timer ??= setTimeout(endPeriod, PERIOD_MS).unref();
}

function endPeriod(): void {
  adjust();
  periodBytes = 0;
  timer = percent === 0 ? undefined : timer?.refresh();
}

/** V8 reads this flag after each collection, so it can change at run time. */
function adjust(): void {
  const next = growthPercent(periodBytes, getHeapStatistics().used_heap_size);
  if (next !== percent) setFlagsFromString(`--heap-growing-percent=${next}`);
  percent = next;
}
