import { serviceSpec } from "../../../../api/json/service-spec/service-spec-json.ts";
import { type CommandContext, refuse } from "../../../../cli/command.ts";
import type { Node } from "../../../../cli/engine-api/node.ts";
import { ExitError } from "../../../../cli/exit.ts";
import { escapeForTerminal, writeLines } from "../../../../cli/format/terminal-text.ts";
import { isTransient, poll } from "../../../../cli/progress/poll.ts";
import { STACK_STALL_MS } from "../../../../cli/progress/stall-detector.ts";
import { TransferBar } from "../../../../cli/progress/transfer-bar.ts";
import {
  type Cutover,
  type CutoverService,
  type CutoverStep,
  makeCutover,
  makeCutoverStep,
} from "../../../../model/generated/types.ts";
import { FEATURES, announces } from "../../../../model/node/features.ts";
import { lostLockText } from "../../../../model/projects/releases.ts";
import { retry } from "../../../../system/async/retry.ts";
import { cutoverJson } from "../../json/cutover-json.ts";
import { projectPath } from "../project/project-client.ts";
import type { ServiceChange } from "../stack/service-change.ts";

const POLL_MS = 100;
const RETRY_MS = 500;
/** Enough for an election or a daemon's restart. */
const MAX_RETRIES = 30;
export const CONTINUES =
  "The cluster finishes it without this command. 'skein status' shows its state.";

/** A step, with what the command prints and records. */
export interface DataStep extends Partial<CutoverStep> {
  readonly title: string | undefined;
  /** Begins the error. */
  readonly failure: string;
  readonly onDone?: (result: CutoverStep) => Promise<void> | void;
}

export interface CutoverOrder extends Pick<Cutover, "services" | "dependencies"> {
  readonly stack: string;
  readonly steps: readonly DataStep[];
  readonly adoption?: Cutover["adoption"];
}

/** Call it before the command's first change. */
export async function requireCutovers({ client }: CommandContext): Promise<void> {
  const isOlder = ({ Spec: spec, Description: description }: Node): boolean =>
    spec.Role === "manager" && !announces(description.Engine?.Labels ?? {}, FEATURES.cutovers);
  if ((await client.get<Node[]>("/nodes")).some(isOlder))
    refuse(
      `to move or rewind a project's data, all managers need ${FEATURES.cutovers.requirement}: run "skein upgrade", or use the skein command of their release. Nothing was changed`,
    );
}

export function cutoverServiceOf({
  spec,
  headers,
}: ServiceChange): Pick<CutoverService, "spec" | "registryAuth"> {
  return { spec: serviceSpec.read(spec, ""), registryAuth: Object.values(headers)[0] ?? "" };
}

/** Hands the work to the leader, and prints its progress until the services have their specs. */
export async function runCutover(context: CommandContext, order: CutoverOrder): Promise<void> {
  const { client, clock, stderr, interrupt: signal } = context;
  const { services, dependencies, adoption } = order;
  const path = cutoverPath(order.stack);
  const steps = order.steps.map((each) => makeCutoverStep(each));
  const backoff = (error: unknown, count: number): number | undefined =>
    isTransient(error) && count <= MAX_RETRIES ? RETRY_MS : undefined;
  const body = cutoverJson.write(makeCutover({ services, dependencies, steps, adoption }));
  await retry({ clock, signal, backoff }, () => client.post(path, body));
  const last = await watchCutover(context, {
    read: () => client.get(path),
    linesOf: (each) => linesOf(order, each),
    isOver: (each) => each.phase === "watching" || each.adoption?.isReturning === true,
  });
  if (last.adoption?.isReturning) refuse(lostLockText(order.stack));
  for (const [index, result] of last.steps.entries())
    if (result.isDone) await order.steps[index]?.onDone?.(result);
  if (last.error === "") return;
  const failed = order.steps[last.steps.findIndex(({ isDone }) => !isDone)];
  const error = escapeForTerminal(stderr, last.error);
  if (!failed || adoption) throw new ExitError(error);
  const outcome = failed.release
    ? "The project starts as before, unless some of its volumes were rewound"
    : "The original is unchanged, and services start as before unless a part of their data has moved";
  throw new ExitError(`${failed.failure}: ${error}\n${outcome}. Repeat the command to finish`);
}

export function cutoverPath(stack: string): string {
  return `${projectPath(stack)}/cutover`;
}

interface CutoverWatch {
  read(): Promise<unknown>;
  /** Each line is printed once. */
  linesOf(cutover: Cutover): readonly string[];
  /** Ends the watch before the cutover is done. */
  isOver(cutover: Cutover): boolean;
}

/** Returns the cutover's last state. Throws if an obstacle lasts. */
export function watchCutover(context: CommandContext, watch: CutoverWatch): Promise<Cutover> {
  const { stdout, stderr, clock } = context;
  const bar = new TransferBar(stderr, clock);
  const printed = new Set<string>();
  let clearMs = clock.monotonicMs();
  const print = (cutover: Cutover): boolean => {
    const { obstacle, copiedBytes, totalBytes, phase } = cutover;
    const lines = [...watch.linesOf(cutover), ...(obstacle === "" ? [] : [`Waiting: ${obstacle}`])];
    for (const line of lines.filter((each) => !printed.has(each))) {
      bar.erase();
      printed.add(line);
      writeLines(stdout, [line]);
    }
    if (copiedBytes > 0) bar.show(copiedBytes, totalBytes);
    if (obstacle === "") clearMs = clock.monotonicMs();
    if (clock.monotonicMs() - clearMs > STACK_STALL_MS)
      throw new ExitError(`${escapeForTerminal(stdout, obstacle)}\n${CONTINUES}`);
    return phase === "done" || watch.isOver(cutover);
  };
  const read = async (): Promise<Cutover> => cutoverJson.read(await watch.read(), "");
  return poll(context, { intervalMs: POLL_MS, interrupted: CONTINUES }, read, print).finally(() =>
    bar.erase(),
  );
}

function linesOf(
  order: CutoverOrder,
  { phase, steps, error, adoption }: Cutover,
): readonly string[] {
  if (phase === "preparing" || error !== "" || adoption?.isReturning) return [];
  const begun = phase === "stopping" ? 0 : steps.filter(({ isDone }) => isDone).length + 1;
  const running = order.adoption?.containers.filter(({ wasRunning }) => wasRunning) ?? [];
  return [
    ...stopLines("container", running),
    ...stopLines("service", order.services),
    ...order.steps.slice(0, begun).flatMap(({ title }) => title ?? []),
  ];
}

export function stopLines(
  kind: string,
  stopped: readonly Pick<CutoverService, "name" | "stopRank">[],
): readonly string[] {
  return stopped
    .toSorted((left, right) => left.stopRank - right.stopRank)
    .map(({ name }) => `Stopping ${kind} ${name}`);
}
