// A hook's command is in a container label. Its variables are in the spec's environment instead,
// which every release hides from viewers, plans and events. The container does not get them.

import { tryParseJson } from "../../base/json.ts";
import type { ContainerSpec, Task } from "../generated/types.ts";
import { isExecText } from "../labels/schema/hook-types.ts";
import type { Labels } from "../labels/schema/label.ts";
import { LABELS } from "../labels/table.ts";
import { graceMsOf } from "../node/leases.ts";

export const HOOK_KINDS = ["post_start", "pre_stop"] as const;

export type HookKind = (typeof HOOK_KINDS)[number];

export const HOOK_STORAGE = {
  post_start: { label: LABELS.postStart, variable: "SKEIN_POST_START_ENV" },
  pre_stop: { label: LABELS.preStop, variable: "SKEIN_PRE_STOP_ENV" },
} as const;

const POST_START_LIMIT_MS = 600_000;
const MIN_PRE_STOP_LIMIT_MS = 60_000;

export function hasHooks(labels: Labels | undefined): boolean {
  return HOOK_KINDS.some((kind) => HOOK_STORAGE[kind].label.isSet(labels));
}

/** Returns the time that all hooks of one kind may take together. */
export function hookLimitMs(task: Task, kind: HookKind): number {
  if (!HOOK_STORAGE[kind].label.isSet(task.spec.container?.labels)) return 0;
  if (kind === "post_start") return POST_START_LIMIT_MS;
  return Math.max(MIN_PRE_STOP_LIMIT_MS, graceMsOf(task));
}

/** Returns the longest time from the request to stop a task until its container is killed. */
export function stopMsOf(task: Task): number {
  return hookLimitMs(task, "pre_stop") + graceMsOf(task);
}

/** Encodes a list of `NAME=value` for each hook. Without braces, no value is read as a template. */
export function encodeHookVariables(lists: readonly (readonly string[])[]): string {
  return JSON.stringify(lists).replaceAll("{", "\\u007b");
}

/** Returns undefined if the spec's variable is invalid. */
export function hookVariables(
  { env }: ContainerSpec,
  kind: HookKind,
  index: number,
): readonly string[] | undefined {
  const prefix = `${HOOK_STORAGE[kind].variable}=`;
  const text = env.find((entry) => entry.startsWith(prefix))?.slice(prefix.length);
  const lists = tryParseJson(text ?? "[]");
  const list: unknown = Array.isArray(lists) ? (lists[index] ?? []) : undefined;
  // An engine's own error would quote an invalid entry.
  const isVariable = (entry: unknown): entry is string =>
    isExecText(entry) && /^[^=]+=/.test(entry);
  return Array.isArray(list) && list.every(isVariable) ? list : undefined;
}

export function isHookVariable(entry: string): boolean {
  return HOOK_KINDS.some((kind) => entry.startsWith(`${HOOK_STORAGE[kind].variable}=`));
}
