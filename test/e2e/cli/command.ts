import { must } from "../../../src/base/assert.ts";
import { parseShellWords } from "../../../src/cli/notation/shell-words.ts";
import { setTimeout as sleep } from "node:timers/promises";
import type { BothSides, Side, Via } from "./sides.ts";
import type { Heard } from "./neutral.ts";

/** A docker CLI command that runs against both Skein and Docker. */
export interface Command {
  /** Arguments after `docker`. `{name}` expands to the saved output of an earlier command. */
  readonly line: string;
  readonly via?: Via;
  readonly input?: string;
  /** Saves the output under this name. */
  readonly note?: string;
  /**
   * The part to compare: everything (default), the last line (progress displays), stderr
   * (timing-dependent output), or only the exit code (output that names the product).
   */
  readonly alike?: "all" | "lastLine" | "errors" | "code";
  /**
   * Retries until both sides agree. Required for every command that shows states: an earlier match
   * may only mean that both sides were still starting.
   */
  readonly settles?: true;
  /** Expected exit code. Defaults to 0. */
  readonly code?: number;
}

/** On a busy machine, Docker nodes can take over 30 s to become ready again. */
const PATIENCE_MS = 150_000;
const RETRY_MS = 250;

export function wordsOf(line: string): readonly string[] {
  const words = parseShellWords(line);
  if (!words.ok) throw new Error(`${line}: ${words.error}`);
  return words.value;
}

/** Runs a command on both sides and describes the difference, if any. */
export async function differenceOver(
  sides: BothSides,
  command: Command,
): Promise<string | undefined> {
  let difference = await once(sides, command);
  const untilMs = performance.now() + PATIENCE_MS;
  while (difference !== undefined && command.settles === true && performance.now() < untilMs) {
    await sleep(RETRY_MS);
    difference = await once(sides, command);
  }
  return difference;
}

async function once(sides: BothSides, command: Command): Promise<string | undefined> {
  const { line, via = 2, input, note, alike = "all", code = 0 } = command;
  const words = wordsOf(line);
  const hear = async (side: Side): Promise<Heard> => {
    let heard = await sides.run(side, via, words, input);
    // Managers also update nodes, for example after a role change, so a read-modify-write can
    // conflict.
    for (let at = 0; at < 10 && heard.err.includes("update out of sequence"); at++) {
      await sleep(RETRY_MS);
      heard = await sides.run(side, via, words, input);
    }
    if (note !== undefined) sides.note(side, note, heard);
    return sides.neutral(side, heard);
  };
  const [ours, theirs] = await Promise.all([hear(sides.ours), hear(sides.theirs)]);
  const whole = `docker ${line}\n  ours   ${show(ours)}\n  theirs ${show(theirs)}`;
  if (ours.code !== code) return `exit ${code} expected: ${whole}`;
  return compared(ours, alike) === compared(theirs, alike) ? undefined : whole;
}

function compared(
  { code, out, err }: Heard,
  alike: "all" | "lastLine" | "errors" | "code",
): string {
  if (alike === "code") return String(code);
  if (alike === "errors") return JSON.stringify({ code, err });
  if (alike === "all") return JSON.stringify({ code, out, err });
  return JSON.stringify({ code, out: must(out.split("\n").at(-1), "split gives a line"), err });
}

function show({ code, out, err }: Heard): string {
  return `exit ${code}\n    ${out.replaceAll("\n", "\n    ")}\n    ! ${err.replaceAll("\n", "\n    ! ")}`;
}
