import { BoundedQueue } from "./bounded-queue.ts";

/** Beyond this, a slow reader misses the reports that repeat a step. */
const MAX_UNREAD = 1000;

/** Yields what `work` reports, and then throws its error, if any. */
export async function* progressOf<T extends { readonly step: string }>(
  work: (report: (progress: T) => void) => Promise<void>,
  signal: AbortSignal,
): AsyncGenerator<T> {
  const queue = new BoundedQueue<T>({ capacity: Infinity, sizeOf: () => 1 });
  let unread = 0;
  let lastStep = "";
  const done = work((progress) => {
    if (unread >= MAX_UNREAD && progress.step === lastStep) return;
    unread++;
    lastStep = progress.step;
    queue.push([progress]);
  }).finally(() => queue.end());
  done.catch(() => undefined); // Thrown below.
  for await (const progress of queue.read(signal)) {
    unread--;
    yield progress;
  }
  await done;
}
