// The leader ends an adoption, also without the command. These functions only wait and report.

import { ignoreNotFound, messageOf } from "../../../../base/errors.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import { EXIT, ExitError } from "../../../../cli/exit.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";
import type { Cutover } from "../../../../model/generated/types.ts";
import { CONTINUES, cutoverPath, stopLines, watchCutover } from "../rollout/watch-cutover.ts";
import type { AdoptionPlan } from "./adoption.ts";

/** Waits until the containers of Compose are removed. */
export async function reportAdopted(
  context: CommandContext,
  { stack, compose }: AdoptionPlan,
): Promise<void> {
  context.stdout.write("Removing the containers of docker compose\n");
  const read = (): Promise<unknown> => context.client.get(cutoverPath(stack));
  const end = await watchCutover(context, { read, linesOf: () => [], isOver: () => false }).catch(
    ignoreNotFound,
  );
  if (end?.error) writeLines(context.stderr, [`WARNING: they stay, stopped: ${end.error}`]);
  const archives = end?.adoption?.archives ?? [];
  if (archives.length > 0)
    writeLines(context.stdout, [
      `Their files outside volumes stay on ${compose.host}, until "skein volume rm --leftovers":`,
      ...archives.map((path) => `  ${path}`),
    ]);
}

/** Advice on the host's scripts and boot units that still call `docker compose`. */
export function habitLines({ stack, compose: { host } }: AdoptionPlan): readonly string[] {
  return [
    `In cron jobs and scripts on ${host}, replace "docker compose exec" by "skein compose exec", and likewise for "run" and "restart".`,
    `Disable any boot unit that runs "docker compose up" for ${stack}, with "systemctl disable UNIT". Skein starts the services itself.`,
  ];
}

/** Waits until the leader has started Compose again, also after the first Ctrl-C. Returns the error to report. */
export async function awaitReturn(
  outer: CommandContext,
  { stack }: AdoptionPlan,
  cause: unknown,
): Promise<unknown> {
  const { client, stderr, interrupt } = outer;
  const context = { ...outer, interrupt: new AbortController().signal };
  const code = interrupt.aborted ? EXIT.interrupted : EXIT.failed;
  let hasBegun = false;
  const linesOf = ({ adoption, phase, services }: Cutover): readonly string[] => {
    if (!adoption?.isReturning) return [];
    if (!hasBegun && !interrupt.aborted) stderr.write(`${messageOf(cause)}\n`);
    if (!hasBegun)
      stderr.write("Returning the project to docker compose, also if you press Ctrl-C\n");
    hasBegun = true;
    return phase === "preparing" ? [] : stopLines("service", services);
  };
  // A cutover that is still preparing has not stopped Compose, and will not once this command has failed.
  const isOver = ({ adoption, phase }: Cutover): boolean =>
    !adoption || (!adoption.isReturning && phase === "preparing");
  const read = (): Promise<unknown> => client.sendAnyway("GET", cutoverPath(stack));
  try {
    const end = await watchCutover(context, { read, linesOf, isOver }).catch(ignoreNotFound);
    if (!end?.adoption?.isReturning) return cause;
    const hasRun = end.adoption.containers.some(({ wasRunning }) => wasRunning);
    const state = `${hasRun ? "runs again" : "can start again"}, on the current data`;
    const text = `The adoption has failed, and docker compose ${end.error === "" ? state : `stays stopped: ${end.error}`}`;
    return new ExitError(text, code, { cause });
  } catch (error) {
    if (error instanceof ExitError) return error;
    return new ExitError(`${messageOf(hasBegun ? error : cause)}\n${CONTINUES}`, code, { cause });
  }
}
