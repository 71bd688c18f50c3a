import { existsSync, opendirSync } from "node:fs";

/** A larger heap takes long enough to mark that the main thread would stall. */
const LARGE_HEAP_BYTES = 128 << 20;
const POLL_MS = 1000;
/** With this increment, the four workers together get less than half as much CPU time as the main thread. */
const NICE_INCREMENT = 10;
const MAX_NICE = 19;
/** Node.js starts V8's four workers after the main thread and its timer thread. */
const V8_WORKERS = { from: 2, to: 6 };
const KNOWN_NODE_VERSIONS = [20, 22, 24, 26];
const THREADS = "/proc/self/task";

let poll: NodeJS.Timeout | undefined;

/**
 * Lowers the priority of V8's worker threads once the heap is large. Otherwise concurrent marking
 * leaves the main thread a fifth of the process's CPU time on a busy host. A small heap keeps the
 * default, because a collection also waits for these threads.
 */
export function favourMainThread(): void {
  const isKnownVersion = KNOWN_NODE_VERSIONS.includes(Number.parseInt(process.versions.node));
  // Workers are found by position, because Node.js 20 and 22 do not name them.
  const options = [...process.execArgv, process.env["NODE_OPTIONS"]].join(" ");
  const hasDefaultPool = !/--v8.pool.size/.test(options);
  if (poll || !isKnownVersion || !hasDefaultPool || !existsSync(THREADS)) return;
  poll = setInterval(() => {
    if (process.getBuiltinModule("node:v8").getHeapStatistics().used_heap_size < LARGE_HEAP_BYTES)
      return;
    clearInterval(poll);
    try {
      lowerV8Workers();
    } catch {
      // A sandbox may deny it, which affects only latency.
    }
  }, POLL_MS).unref();
}

function lowerV8Workers(): void {
  const { getPriority, setPriority } = process.getBuiltinModule("node:os");
  const nice = Math.min(getPriority() + NICE_INCREMENT, MAX_NICE);
  for (const id of threadIds().slice(V8_WORKERS.from, V8_WORKERS.to)) setPriority(id, nice);
}

/** In the order of creation, which `readdirSync` does not keep. */
function threadIds(): readonly number[] {
  const directory = opendirSync(THREADS);
  const ids: number[] = [];
  for (let entry = directory.readSync(); entry; entry = directory.readSync())
    ids.push(Number(entry.name));
  directory.closeSync();
  return ids;
}
