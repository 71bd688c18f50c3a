import { messageOf, OperationalError } from "../../../../base/errors.ts";
import { servicePath } from "../../../../cli/client/services.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { EXIT, ExitError } from "../../../../cli/exit.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import { TransferBar } from "../../../../cli/progress/transfer-bar.ts";
import { directoryNameOf } from "../../../../model/task/origins.ts";
import {
  convertVolume,
  homeOf,
  listVolumes,
  moveVolume,
} from "../../../volumes/cli/volume-client.ts";
import { formatRecords, pathRecord } from "../../core/up/path-records.ts";
import { stopServices } from "../commands/stop-services.ts";
import { restart, waitForDependentJobs, type CopyRun } from "../up/make-copies.ts";
import { isJobService } from "../up/project-services.ts";
import type { PlannedConversion } from "./plan-conversions.ts";

/** Stops the users of all the data first, so that it stays of one instant. The rollout starts them again. */
export async function makeConversions(
  context: CommandContext,
  planned: readonly PlannedConversion[],
  run: CopyRun,
): Promise<void> {
  const { held, stack, graph, stoppable } = run;
  if (planned.length === 0) return;
  const origins = planned.flatMap(({ isBack, found, path: source, nodeId }) =>
    isBack ? [] : pathRecord({ name: found.volume, source, nodeId }),
  );
  await held.update({ paths: { ...held.record?.paths, ...formatRecords(origins) } });
  const conversions = await atOrigins(context, planned);
  const names = planned.flatMap(({ found }) => found.services);
  const mounting = stoppable.filter(({ Spec }) => names.includes(Spec.Name ?? ""));
  await waitForDependentJobs(context, mounting, run);
  // A copy to a changed source may have stopped some of them.
  const users = await Promise.all(
    mounting
      .filter((each) => !isJobService(each))
      .map(({ ID: id }) => context.client.get<Service>(servicePath(id))),
  );
  let hasMoved = false;
  try {
    await stopServices(context, users, { stack, graph });
    for (const each of conversions) {
      await held.confirm();
      await convert(context, each);
      hasMoved = true;
    }
  } catch (error) {
    const { aborted } = context.interrupt;
    // If the node has finished after all, it starts no task on the outdated side.
    if (!hasMoved && !aborted) await restart(context, held, users).catch(() => undefined);
    throw new ExitError(
      `${aborted ? "" : `cannot move the data: ${messageOf(error)}\n`}No data is lost, but its services may be stopped. Repeat the command to finish`,
      aborted ? EXIT.interrupted : EXIT.failed,
      { cause: error },
    );
  }
}

/** Moves the volumes that have failed over back to the hosts of their paths, if that is possible. */
async function atOrigins(
  context: CommandContext,
  planned: readonly PlannedConversion[],
): Promise<readonly PlannedConversion[]> {
  const { client, stderr, clock } = context;
  // One move takes all volumes of a group.
  const current = async (each: PlannedConversion): Promise<PlannedConversion> => {
    const volume = (await listVolumes(client)).find(({ name }) => name === each.name);
    const home = each.isBack && volume && homeOf(volume);
    return home ? { ...each, nodeId: home.nodeId, host: home.hostname } : each;
  };
  for (const each of planned) {
    const { name, origin, nodeId, host } = await current(each);
    if (!origin || origin.id === nodeId) continue;
    say(context, `Moving volume ${name} to ${origin.host}`);
    const bar = new TransferBar(stderr, clock);
    try {
      for await (const step of moveVolume(client, name, { node: origin.id }))
        bar.show(step.copiedBytes, step.totalBytes);
    } catch (error) {
      if (context.interrupt.aborted || !(error instanceof OperationalError)) throw error;
      const later = `skein volume move ${directoryNameOf(name) ?? name} ${origin.host}`;
      const text = `the data goes to ${each.path} on ${host} instead, from where "${later}" moves it. The cause: ${error.message}`;
      stderr.write(`WARNING: ${escapeForTerminal(stderr, text)}\n`);
    } finally {
      bar.erase();
    }
  }
  return Promise.all(planned.map(current));
}

async function convert(
  context: CommandContext,
  { name, path, nodeId: node, host, isBack, found }: PlannedConversion,
): Promise<void> {
  const [directory, volume] = [`${path} on ${host}`, `volume ${found.volume}`];
  if (found.step === "possible")
    say(context, `Copying ${isBack ? `${volume} to ${directory}` : `${directory} to ${volume}`}`);
  const bar = new TransferBar(context.stderr, context.clock);
  const { keptAs, hasDiverged } = await convertVolume(
    context.client,
    name,
    { node, path },
    (each) => bar.show(each.copiedBytes, each.totalBytes),
  ).finally(() => bar.erase());
  if (hasDiverged)
    say(
      context,
      `${path} has changed since the copy, so the volume stays. To delete it: skein volume rm ${name}`,
    );
  if (keptAs !== "")
    say(context, `The original is now ${keptAs}. Delete it once you no longer need it`);
}

function say({ stdout }: CommandContext, line: string): void {
  stdout.write(`${escapeForTerminal(stdout, line)}\n`);
}
