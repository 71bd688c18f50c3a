import { setTimeout } from "node:timers/promises";
import { Child } from "../raft/child.ts";
import type { ReferenceCommands } from "./reference-process.ts";

const MANAGERS = 3;
/** Ten tasks of the size that `bench scheduler` measures. Sessions and logs would add to it. */
const BYTES_PER_NODE = 10 * 811;
/** Excludes the collections that filling has started. */
const SETTLE_MS = 5_000;
/** About the duration of the scenario. */
const RUN_MS_PER_NODE = 20;

/** Returns the longest turn of three processes that only store and replace the managers' tasks. */
export async function measureReferenceTurnMs(nodes: number): Promise<number> {
  const children = Array.from(
    { length: MANAGERS },
    () => new Child<ReferenceCommands>("../large/reference-process.js", { detached: true }),
  );
  try {
    await Promise.all(children.map((child) => child.call("fill", nodes * BYTES_PER_NODE)));
    await setTimeout(SETTLE_MS);
    const runs = children.map((child) => child.call("run", nodes * RUN_MS_PER_NODE));
    return Math.max(...(await Promise.all(runs)));
  } finally {
    await Promise.all(children.map((child) => child.kill()));
  }
}
