import { must } from "../../../src/base/assert.ts";
import { parseShellWords } from "../../../src/cli/notation/shell-words.ts";
import { setTimeout as sleep } from "node:timers/promises";
import type { BothSides, Side, ManagerNumber } from "./sides.ts";
import type { CommandOutput } from "./normalize-output.ts";

/** A docker CLI command that runs against both Skein and Docker. */
export interface Command {
  /** Arguments after `docker`. `{name}` expands to the saved output of an earlier command. */
  readonly line: string;
  readonly via?: ManagerNumber;
  readonly input?: string;
  /** Saves the output under this name. */
  readonly saveAs?: string;
  /**
   * The part to compare: everything (default), the last line (progress displays), stderr
   * (timing-dependent output), or only the exit code (output that names the product).
   */
  readonly compare?: "all" | "lastLine" | "errors" | "code";
  /**
   * Retries until both sides agree. Required for every command that shows states: an earlier match
   * may only mean that both sides were still starting.
   */
  readonly settles?: true;
  /** Docker's text in stderr, and what Skein prints in its place on purpose. */
  readonly reworded?: readonly [dockers: string, skeins: string];
  /** Expected exit code. Defaults to 0. */
  readonly code?: number;
}

/** On a busy machine, Docker nodes can take over 30 s to become ready again. */
const SETTLE_TIMEOUT_MS = 150_000;
const RETRY_MS = 250;

export function wordsOf(line: string): readonly string[] {
  const words = parseShellWords(line);
  if (!words.ok) throw new Error(`${line}: ${words.error}`);
  return words.value;
}

/** Runs a command on both sides and describes the difference, if any. */
export async function compareCommand(
  sides: BothSides,
  command: Command,
): Promise<string | undefined> {
  let difference = await compareOnce(sides, command);
  const untilMs = performance.now() + SETTLE_TIMEOUT_MS;
  while (difference !== undefined && command.settles === true && performance.now() < untilMs) {
    await sleep(RETRY_MS);
    difference = await compareOnce(sides, command);
  }
  return difference;
}

async function compareOnce(sides: BothSides, command: Command): Promise<string | undefined> {
  const { line, via = 2, input, saveAs, compare = "all", code = 0, reworded } = command;
  const words = wordsOf(line);
  const runOn = async (side: Side): Promise<CommandOutput> => {
    let output = await sides.run(side, via, words, input);
    // Managers also update nodes, for example after a role change, so a read-modify-write can
    // conflict.
    for (let at = 0; at < 10 && output.err.includes("update out of sequence"); at++) {
      await sleep(RETRY_MS);
      output = await sides.run(side, via, words, input);
    }
    if (saveAs !== undefined) sides.saveOutput(side, saveAs, output);
    return sides.normalize(side, output);
  };
  const [ours, theirs] = await Promise.all([runOn(sides.ours), runOn(sides.theirs)]);
  const report = `docker ${line}\n  ours   ${show(ours)}\n  theirs ${show(theirs)}`;
  if (ours.code !== code) return `exit ${code} expected: ${report}`;
  const expected = reworded ? { ...theirs, err: theirs.err.replace(...reworded) } : theirs;
  return comparablePart(ours, compare) === comparablePart(expected, compare) ? undefined : report;
}

function comparablePart(
  { code, out, err }: CommandOutput,
  compare: "all" | "lastLine" | "errors" | "code",
): string {
  if (compare === "code") return String(code);
  if (compare === "errors") return JSON.stringify({ code, err });
  if (compare === "all") return JSON.stringify({ code, out, err });
  return JSON.stringify({
    code,
    out: must(out.split("\n").at(-1), "split returns at least one line"),
    err,
  });
}

function show({ code, out, err }: CommandOutput): string {
  return `exit ${code}\n    ${out.replaceAll("\n", "\n    ")}\n    ! ${err.replaceAll("\n", "\n    ! ")}`;
}
