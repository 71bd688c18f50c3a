import type { BoardService, BoardTask } from "./messages.ts";

export const NOT_SET = "not set";
const NUMBER_WORDS = ["no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"];
const BYTE_UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];

export function figure(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ",");
}

/** Formats `1 task` or `5,000 tasks`. */
export function counted(count: number, one: string, many = `${one}s`): string {
  return `${figure(count)} ${count === 1 ? one : many}`;
}

/** Like `counted`, with words for numbers below ten. */
export function spelled(count: number, one: string, many = `${one}s`): string {
  return `${NUMBER_WORDS[count] ?? figure(count)} ${count === 1 ? one : many}`;
}

export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

export function bytesText(bytes: number): string {
  const unit = Math.min(Math.floor(Math.log2(Math.max(1, bytes)) / 10), BYTE_UNITS.length - 1);
  const value = Math.max(0, bytes) / 1024 ** unit;
  return `${Number(value.toFixed(value < 100 ? 1 : 0))} ${BYTE_UNITS[unit] ?? ""}`;
}

export function cpusText(cpus: number): string {
  return String(Number(cpus.toFixed(cpus < 0.1 ? 3 : 2)));
}

/** Coarser than `durationText`, so that a sentence rarely changes while it is read. */
export function ageText(ms: number): string {
  const minutes = Math.floor(ms / 60_000);
  if (minutes < 1) return `${Math.max(1, Math.floor(ms / 1000))} s`;
  if (minutes < 120) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours} h` : `${Math.floor(hours / 24)} days`;
}

export function taskLabel({ service, slot }: BoardTask): string {
  return slot > 0 ? `${service}.${slot}` : service;
}

export function serviceHeadline({ name, mode, running, desired }: BoardService): string {
  if (mode === "job") return `${name} runs ${counted(running, "task")}`;
  if (mode === "global") return `${name} runs on ${figure(running)} of ${counted(desired, "node")}`;
  return `${name} runs ${figure(running)} of ${counted(desired, "replica")}`;
}

/** Sorts `w2` before `w10`. */
export function compareNames(left: string, right: string): number {
  const pad = (name: string): string => name.replace(/\d+/g, (digits) => digits.padStart(9, "0"));
  return left === right ? 0 : pad(left) < pad(right) ? -1 : 1;
}

/** Describes a changed field of a spec. Both values are the same if they are hidden. */
export function fieldText({
  name,
  before,
  after,
}: Record<"name" | "before" | "after", string>): string {
  if (before === after) return `${name}: changed`;
  return `${name}: ${before === NOT_SET ? after : `${before} -> ${after}`}`;
}

/** Returns the note for a revision that needs removed objects, if it does. */
export function missingText(missing: readonly string[] = []): readonly string[] {
  return missing.length === 0 ? [] : [`cannot be restored without ${missing.join(", ")}`];
}
