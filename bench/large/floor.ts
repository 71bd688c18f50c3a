import { Child } from "../raft/child.ts";
import type { FloorCommands } from "./floor-process.ts";

const MANAGERS = 3;
/** Ten tasks of the size that `bench scheduler` measures. Sessions and logs would add to it. */
const BYTES_PER_NODE = 10 * 811;
/** Long enough for a full collection in each process. */
const RUN_MS = 30_000;

/** Returns the longest turn that Node.js causes on this machine by holding the managers' tasks. */
export async function measureFloorTurnMs(nodes: number): Promise<number> {
  const children = Array.from(
    { length: MANAGERS },
    () => new Child<FloorCommands>("../large/floor-process.js", { detached: true }),
  );
  try {
    await Promise.all(children.map((child) => child.call("fill", nodes * BYTES_PER_NODE)));
    return Math.max(...(await Promise.all(children.map((child) => child.call("run", RUN_MS)))));
  } finally {
    await Promise.all(children.map((child) => child.kill()));
  }
}
