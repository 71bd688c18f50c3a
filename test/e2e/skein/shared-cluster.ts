import test from "ava";
import { Cluster } from "./cluster.ts";

/**
 * Returns a function that gives the tests of a file one cluster. The first call starts it, and it
 * ends with the file. Each test must use its own names, and leave the nodes running.
 */
export function shareCluster(...args: Parameters<typeof Cluster.up>): () => Promise<Cluster> {
  let started: Promise<Cluster> | undefined;
  test.after.always(async () => (await started)?.[Symbol.asyncDispose]());
  return () => (started ??= Cluster.up(...args));
}
