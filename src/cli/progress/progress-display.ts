import { escapeForTerminal } from "../format/terminal-text.ts";
import type { TextOutput } from "../cli-environment.ts";
import { describeDownNodes, slotProblem, type Assessment, type SlotView } from "./assess.ts";
import { awaitedLeaseIn } from "../../model/status/stored-texts.ts";

/** With more slots, only the total is shown. Source: docker, progress.go maxProgressBars. */
const MAX_BARS = 20;
const MAX_BAR_WIDTH = 50;
const STATE_WIDTH = "preparing".length;
const MAX_ERROR_LENGTH = 90;
const UP = (lines: number): string => `\u001B[${lines}A`;
const CLEAR_LINE = "\u001B[2K";

export interface ProgressNotes {
  readonly rollingBack: boolean;
  /** Status of the monitor period, which starts once all tasks are running. */
  readonly verify?: string;
}

/**
 * Shows a service's progress. On a terminal, redraws one bar per replica in place. Otherwise,
 * prints each line and each error once, so that a crash loop does not flood the log.
 */
export class ProgressDisplay {
  readonly #output: TextOutput;
  /** Line number by slot key. A slot keeps its line when other slots are added or removed. */
  readonly #positions = new Map<string, number>();
  readonly #printed = new Set<string>();
  #displayedLines: readonly Line[] = [];

  constructor(output: TextOutput) {
    this.#output = output;
  }

  show(assessment: Assessment, notes: ProgressNotes): void {
    const lines = [
      headline(assessment, notes),
      ...this.#bars(assessment),
      ...downNodeLines(assessment),
      ...leaseLines(assessment),
      ...pullLines(assessment),
      ...verifyLines(notes),
    ];
    if (this.#output.isTerminal) this.#redraw(lines);
    else this.#append(lines);
  }

  /** Prints a final line below the bars. */
  end(line: string): void {
    this.#output.write(`${line}\n`);
    this.#displayedLines = [];
  }

  #bars({ slots, wanted = 0 }: Assessment): readonly Line[] {
    if (wanted > MAX_BARS) return [];
    for (const { key } of slots) {
      if (!this.#positions.has(key)) this.#positions.set(key, this.#positions.size + 1);
    }
    const lines = new Map<number, Line>();
    for (let position = 1; position <= wanted; position++) {
      lines.set(position, { id: `${position}/${wanted}`, text: "" });
    }
    for (const slot of slots) {
      const position = this.#positions.get(slot.key) ?? 0;
      const line = lines.get(position);
      if (line) lines.set(position, { ...line, ...barOf(slot) });
    }
    return [...lines.values()];
  }

  #redraw(lines: readonly Line[]): void {
    const width = this.#output.columns - 1;
    const up = this.#displayedLines.length === 0 ? "" : UP(this.#displayedLines.length);
    const drawn = lines.map(
      (line) =>
        CLEAR_LINE + truncate(escapeForTerminal(this.#output, drawLine(line, width)), width),
    );
    // Clear leftover lines, and leave the cursor directly below the bars.
    const spare = Math.max(0, this.#displayedLines.length - lines.length);
    const emptied = Array.from({ length: spare }, () => CLEAR_LINE);
    const board = `${up}${[...drawn, ...emptied].join("\n")}\n${spare > 0 ? UP(spare) : ""}`;
    void this.#output.writeBytes(Buffer.from(board)); // write() would escape the cursor movements.
    this.#displayedLines = lines;
  }

  #append(lines: readonly Line[]): void {
    for (const line of lines) {
      const before = this.#displayedLines.find(({ id }) => id === line.id);
      const isCountdown = line.isCountdown === true && before?.isCountdown === true;
      const key = line.error ?? `${line.id}: ${line.text}`;
      if (line.text === "" || this.#printed.has(key) || isCountdown) continue;
      this.#printed.add(key);
      this.#output.write(`${line.id}: ${line.text}\n`);
    }
    this.#displayedLines = lines;
  }
}

interface Line {
  readonly id: string;
  readonly text: string;
  readonly error?: string | undefined;
  /** Filled fraction of the bar, from 0 to 1. */
  readonly share?: number;
  /** Countdown updates are printed only on a terminal. */
  readonly isCountdown?: boolean;
}

function headline({ done, wanted, isJob }: Assessment, { rollingBack }: ProgressNotes): Line {
  if (isJob) return { id: "job progress", text: `${done} out of ${wanted ?? 0} complete` };
  if (wanted === undefined) return { id: "overall progress", text: "waiting for new tasks" };
  const text = `${done} out of ${wanted} tasks`;
  return { id: "overall progress", text: rollingBack ? `rolling back update: ${text}` : text };
}

function downNodeLines(assessment: Assessment): readonly Line[] {
  const text = describeDownNodes(assessment);
  return text === undefined ? [] : [{ id: "waiting", text }];
}

/** A bar cuts off this part of the task's error. */
function leaseLines({ slots }: Assessment): readonly Line[] {
  const [lease] = slots.flatMap(({ error }) => awaitedLeaseIn(error) ?? []);
  if (!lease) return [];
  return [
    {
      id: "lease",
      text: `the task on ${lease.host} may run until ${lease.end}`,
      isCountdown: true,
    },
  ];
}

function pullLines({ pulls }: Assessment): readonly Line[] {
  return pulls === undefined ? [] : [{ id: "new image", text: pulls }];
}

function verifyLines({ verify }: ProgressNotes): readonly Line[] {
  if (verify === undefined) return [];
  return [{ id: "verify", text: verify, isCountdown: verify.startsWith("Waiting") }];
}

function barOf(slot: SlotView): Pick<Line, "text" | "share" | "error"> {
  const problem = slotProblem(slot);
  if (problem === undefined) return { text: slot.state, share: slot.share };
  return {
    text: truncate(problem.replace(/\s+/g, " "), MAX_ERROR_LENGTH),
    error: slot.error ?? slot.earlierError,
  };
}

function drawLine({ id, text, share }: Line, width: number): string {
  if (share === undefined) return `${id}: ${text}`;
  const label = `${id}: ${text.padEnd(STATE_WIDTH)}`;
  const barWidth = Math.min(MAX_BAR_WIDTH, width - label.length - " [>] ".length);
  if (barWidth < STATE_WIDTH) return label;
  const filled = Math.round(share * barWidth);
  return `${label} [${"=".repeat(filled)}>${" ".repeat(barWidth - filled)}]`;
}

function truncate(text: string, length: number): string {
  const characters = Array.from(text);
  return characters.length <= length ? text : `${characters.slice(0, length - 1).join("")}…`;
}
