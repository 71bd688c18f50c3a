// After a busy second, as in a deployment, V8 doubles its young generation up to 128 MiB. It shrinks
// it only in a process that allocates next to nothing, unlike a leader with standbys. So the growth is
// suspended while the heap is small. That limits no allocation: the cheap collections only come sooner.

import { PerformanceObserver } from "node:perf_hooks";
import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8";

/** Of each of the young generation's two halves. */
const ENOUGH_BYTES = 3 << 20;
/** A cluster with this much state gains more from rare collections than from the memory. */
const LARGE_HEAP_BYTES = 96 << 20;
/** Later versions may lack the flag. */
const HAS_FLAG = process.versions.v8.startsWith("14.");

export function keepYoungGenerationSmall(): void {
  if (!HAS_FLAG) return;
  let isHeld = false;
  new PerformanceObserver(() => {
    if (isHeld === isLargeEnough()) return;
    isHeld = !isHeld;
    // V8 reads this flag at each growth, so it can change at run time.
    setFlagsFromString(`--semi-space-growth-factor=${isHeld ? 1 : 2}`);
  }).observe({ type: "gc" });
}

function isLargeEnough(): boolean {
  const spaces = getHeapSpaceStatistics();
  const young = spaces.find(({ space_name }) => space_name === "new_space");
  const youngBytes = young ? young.space_used_size + young.space_available_size : 0;
  const heapBytes = spaces.reduce((sum, { space_used_size }) => sum + space_used_size, 0);
  return youngBytes >= ENOUGH_BYTES && heapBytes < LARGE_HEAP_BYTES;
}
