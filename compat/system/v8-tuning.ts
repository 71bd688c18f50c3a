import { favourMainThread } from "./v8-threads.ts";

/** V8 settings that depend on the node's role. */
export type RuntimeRole = "worker" | "manager";

type FlagsByRole = Readonly<Record<RuntimeRole, readonly string[]>>;

/**
 * By major version of Node.js, because V8 renames its flags. Other versions keep their defaults.
 *
 * A worker optimizes only functions that are ten times as hot, which saves the optimizing compiler's
 * memory. A manager restores V8's thresholds. Its last flag avoids long stalls while a large heap is
 * marked: Node.js 20 marks in scheduled tasks, and Node.js 24 after every 64 MB of buffers.
 */
const FLAGS: Readonly<Record<string, FlagsByRole>> = {
  20: {
    worker: ["--interrupt-budget=675840"],
    manager: ["--interrupt-budget=67584", "--no-incremental-marking-task"],
  },
  24: {
    worker: ["--invocation-count-for-maglev=4000", "--invocation-count-for-turbofan=30000"],
    manager: [
      "--invocation-count-for-maglev=400",
      "--invocation-count-for-turbofan=3000",
      "--external-memory-accounted-in-global-limit",
    ],
  },
};

export function v8FlagsOf(role: RuntimeRole): readonly string[] {
  return FLAGS[Number.parseInt(process.versions.node)]?.[role] ?? [];
}

export function tuneV8(role: RuntimeRole): void {
  for (const flag of v8FlagsOf(role)) process.getBuiltinModule("node:v8").setFlagsFromString(flag);
  if (role === "manager") favourMainThread();
}
