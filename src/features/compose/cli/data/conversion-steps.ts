import { OperationalError } from "../../../../base/errors.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import { escapeForTerminal, writeLines } from "../../../../cli/format/terminal-text.ts";
import { TransferBar } from "../../../../cli/progress/transfer-bar.ts";
import { makeConvertRequest } from "../../../../model/generated/types.ts";
import { directoryNameOf } from "../../../../model/task/origins.ts";
import { homeOf, listVolumes, moveVolume } from "../../../volumes/cli/volume-client.ts";
import { formatRecords, pathRecord } from "../../core/up/path-records.ts";
import { keepIgnored } from "./checkout.ts";
import type { HeldProject } from "../project/held-project.ts";
import type { PlannedConversion } from "./plan-conversions.ts";
import type { DataStep } from "../rollout/watch-cutover.ts";

/** Records the paths, and returns the conversions as steps of a cutover. */
export async function conversionSteps(
  context: CommandContext,
  planned: readonly PlannedConversion[],
  held: HeldProject,
): Promise<readonly DataStep[]> {
  if (planned.length === 0) return [];
  const origins = planned.flatMap(({ isBack, found, path: source, nodeId }) =>
    isBack ? [] : pathRecord({ name: found.volume, source, nodeId }),
  );
  await held.update({ paths: { ...held.record?.paths, ...formatRecords(origins) } });
  for (const { isHere, isBack, path } of planned)
    if (isHere && !isBack) await keepIgnored(context, path);
  return (await atOrigins(context, planned)).map((each) => stepOf(context, each));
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

function stepOf(
  context: CommandContext,
  { name, path, nodeId, host, isBack, found }: PlannedConversion,
): DataStep {
  const places = [`${path} on ${host}`, `volume ${found.volume}`];
  const title = `Copying ${(isBack ? places.toReversed() : places).join(" to ")}`;
  return {
    convert: makeConvertRequest({ name, nodeId, path }),
    services: found.services,
    title: found.step === "possible" ? title : undefined,
    failure: "cannot move the data",
    onDone({ keptAs, hasDiverged }) {
      if (hasDiverged)
        say(
          context,
          `${path} has changed since the copy, so the volume stays. To delete it: skein volume rm ${name}`,
        );
      if (keptAs !== "")
        say(context, `The original is now ${keptAs}. Delete it once you no longer need it`);
      // The node is older, or the project's folder is a mount point.
      if (keptAs.startsWith(`${path}.original-`))
        say(context, "Until then, add **/*.original-* to any .gitignore and .dockerignore there");
    },
  };
}

function say({ stdout }: CommandContext, line: string): void {
  writeLines(stdout, [line]);
}
