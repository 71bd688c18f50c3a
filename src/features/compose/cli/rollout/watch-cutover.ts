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
import { retry } from "../../../../system/async/retry.ts";
import { cutoverJson } from "../../json/cutover-json.ts";
import { projectPath } from "../project/project-client.ts";
import type { ServiceChange } from "../stack/service-change.ts";

const POLL_MS = 100;
const RETRY_MS = 500;
/** Enough for an election or a daemon's restart. */
const MAX_RETRIES = 30;
const CONTINUES = "The cluster finishes it without this command. 'skein status' shows its state.";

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
  /** Stops the data's users that are not services, once all is prepared. */
  readonly stopOthers?: (() => Promise<void>) | undefined;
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
  const { services, dependencies } = order;
  const path = `${projectPath(order.stack)}/cutover`;
  const steps = order.steps.map((each) => makeCutoverStep(each));
  const backoff = (error: unknown, count: number): number | undefined =>
    isTransient(error) && count <= MAX_RETRIES ? RETRY_MS : undefined;
  const send = (isHeld: boolean): Promise<void> =>
    retry({ clock, signal, backoff }, () =>
      client.post(path, cutoverJson.write(makeCutover({ services, dependencies, steps, isHeld }))),
    );
  const bar = new TransferBar(stderr, clock);
  const print = progressPrinter(context, order, bar);
  const watch = (): Promise<Cutover> =>
    poll(
      context,
      { intervalMs: POLL_MS, interrupted: CONTINUES },
      async () => cutoverJson.read(await client.get(path), ""),
      (each) => print(each) || (each.isHeld && each.phase === "stopping"),
    ).finally(() => bar.erase());
  await send(order.stopOthers !== undefined);
  let last = await watch();
  if (last.phase !== "done") {
    await order.stopOthers?.();
    await send(false);
    last = await watch();
  }
  for (const [index, result] of last.steps.entries())
    if (result.isDone) await order.steps[index]?.onDone?.(result);
  if (last.error === "") return;
  const failed = order.steps[last.steps.findIndex(({ isDone }) => !isDone)];
  const error = escapeForTerminal(stderr, last.error);
  if (!failed) throw new ExitError(error);
  const outcome = failed.release
    ? "The project starts as before, unless some of its volumes were rewound"
    : "The original is unchanged, and services start as before unless a part of their data has moved";
  throw new ExitError(`${failed.failure}: ${error}\n${outcome}. Repeat the command to finish`);
}

/** The result returns true at the end, and throws if an obstacle lasts. */
function progressPrinter(
  { stdout, clock }: CommandContext,
  order: CutoverOrder,
  bar: TransferBar,
): (cutover: Cutover) => boolean {
  const printed = new Set<string>();
  let clearMs = clock.monotonicMs();
  return (cutover) => {
    for (const line of linesOf(order, cutover).filter((each) => !printed.has(each))) {
      bar.erase();
      printed.add(line);
      writeLines(stdout, [line]);
    }
    if (cutover.copiedBytes > 0) bar.show(cutover.copiedBytes, cutover.totalBytes);
    if (cutover.obstacle === "") clearMs = clock.monotonicMs();
    if (clock.monotonicMs() - clearMs > STACK_STALL_MS)
      throw new ExitError(`${escapeForTerminal(stdout, cutover.obstacle)}\n${CONTINUES}`);
    return cutover.phase === "done";
  };
}

function linesOf(
  order: CutoverOrder,
  { phase, steps, obstacle, error }: Cutover,
): readonly string[] {
  const waiting = obstacle === "" ? [] : [`Waiting: ${obstacle}`];
  if (phase === "preparing" || error !== "") return waiting;
  const begun = phase === "stopping" ? 0 : steps.filter(({ isDone }) => isDone).length + 1;
  return [
    ...order.services
      .toSorted((left, right) => left.stopRank - right.stopRank)
      .map(({ name }) => `Stopping service ${name}`),
    ...order.steps.slice(0, begun).flatMap(({ title }) => title ?? []),
    ...waiting,
  ];
}
