import { restoreProgress, restoreVolumes } from "../../../../api/json/restore-json.ts";
import { listNames } from "../../../../base/text.ts";
import { orRefuse, refuse, type CommandContext } from "../../../../cli/command.ts";
import { TransferBar } from "../../../../cli/progress/transfer-bar.ts";
import { DECLINED } from "../../../../cli/prompts/confirm.ts";
import {
  makeRestoreVolumesRequest,
  type RestoreProgress,
  type RestoreVolumesRequest,
  type VolumeSummary,
  type ProjectState,
} from "../../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { instantText } from "../../../../model/time.ts";
import { listOf } from "../../../../api/json/codec/values.ts";
import { volumePoint } from "../../../volumes/json/point-json.ts";
import { resultLines, volumePath } from "../../../volumes/cli/volume-client.ts";
import { ownVolumeNames, planFill, type FillInput } from "../../core/data-from/plan-fill.ts";
import type { HeldProject } from "../project/held-project.ts";
import { readPathCluster } from "../project/path-cluster.ts";
import { removeVolumes } from "../project/project-volumes.ts";
import { isEntryOf } from "../project/recorded-volumes.ts";
import type { ConsentFlags, EffectList } from "../project/effect-list.ts";
import { isAmong } from "../../core/project/volume-names.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";

export interface DataFromOptions extends ConsentFlags {
  /** The project whose data replaces this one's. */
  readonly dataFrom?: string | undefined;
  readonly connected?: boolean | undefined;
}

export interface Fill {
  /** Marks the project as a copy. It precedes every other change. */
  readonly mark: Partial<ProjectState>;
  /** The volumes of an earlier copy. */
  readonly former: readonly VolumeSummary[];
  readonly requests: readonly Request[];
}

export type FillFacts = Omit<FillInput, "cluster">;

type Request = Partial<RestoreVolumesRequest>;

/** Shows where each volume's data would come from, and asks before an earlier copy is replaced. */
export async function offerFill(
  context: CommandContext,
  held: HeldProject,
  facts: FillFacts,
  { connected = false, yes = false, plan = false }: DataFromOptions,
  effects: EffectList,
): Promise<Fill> {
  const { project, original, volumes } = facts;
  const say = (line: string): void => writeLines(context.stderr, [line]);
  const former = ownVolumes(held, ownVolumeNames(facts), volumes);
  const { fills, empty } = orRefuse(
    planFill({ ...facts, cluster: await readPathCluster(context.client) }),
  );
  if (fills.length === 0)
    refuse(
      `no volume of ${original} has a point or a backup: add x-skein: { history: 7d } to it, or run "skein backup run"`,
    );
  // A point that is taken during this command must not give some volumes a later instant.
  const atMs = Math.max(
    ...(await Promise.all(fills.map(({ source }) => newestMsOf(context, source)))),
  );
  const requests: Request[] = [];
  for (const { name, source, nodeId } of fills) {
    const request = {
      names: [source.name],
      nodeId,
      atMs,
      usePoints: true,
      labels: { [STACK_LABEL]: project },
    };
    // The real name is taken until the earlier copy is deleted.
    const { snapshot, hostname, isPoint } = await restore(context, {
      ...request,
      newName: `${name}.new`,
      dryRun: true,
    });
    say(
      `${name}: ${isPoint ? "point" : "backup"} of ${source.name} from ${instantText(snapshot?.timeMs ?? 0)}, on ${hostname}`,
    );
    requests.push({
      ...request,
      newName: name,
      snapshotIds: { [source.name]: snapshot?.id ?? "" },
    });
  }
  for (const name of empty)
    say(`WARNING: ${name} starts empty, because ${original} has no point or backup of it`);
  if (former.length > 0 && !yes && !plan && held.record?.lacksData !== true) {
    const text = `Delete ${listNames(former.map(({ name }) => name))}, and copy the data of ${original} again?`;
    if (!context.ask) refuse(`${text} To confirm, add --yes`);
    effects.ask({ text, refusal: DECLINED });
  }
  return {
    mark: { dataFrom: original, isConnected: connected, lacksData: true },
    former,
    requests,
  };
}

/** The summary learns of a release's point up to a minute later. */
async function newestMsOf(
  { client }: CommandContext,
  { name, history, backup }: VolumeSummary,
): Promise<number> {
  const points = history
    ? listOf(volumePoint).read(await client.get(`${volumePath(name)}/points`), "")
    : [];
  return Math.max(points.at(-1)?.takenMs ?? 0, history?.newestMs ?? 0, backup?.last?.timeMs ?? 0);
}

/** Replaces the data, once the services are removed. */
export async function fillCopy(
  context: CommandContext,
  held: HeldProject,
  { former, requests }: Fill,
): Promise<void> {
  await removeVolumes(context, former);
  for (const request of requests) {
    await held.confirm();
    context.stdout.write(`Copying the data of ${request.newName ?? ""}\n`);
    await restore(context, request);
  }
  await held.update({ lacksData: false });
}

/** Returns the existing volumes of these names. Refuses one that the copy has not created. */
export function ownVolumes(
  { record }: HeldProject,
  names: readonly string[],
  volumes: ReadonlyMap<string, VolumeSummary>,
): readonly VolumeSummary[] {
  const created = record?.dataFrom ? record.volumes.filter(({ isAdopted }) => !isAdopted) : [];
  const found = [...volumes.values()].filter(
    ({ name, copies }) => copies.length > 0 && isAmong(new Set(names), name),
  );
  const foreign = found.find((volume) => !created.some((entry) => isEntryOf(entry, volume)));
  return foreign
    ? refuse(
        `volume ${foreign.name} exists, and is not part of this project copy: choose another name with -p`,
      )
    : found;
}

/** Returns the restore's plan. */
async function restore(
  { client, stderr, clock }: CommandContext,
  request: Request,
): Promise<RestoreProgress> {
  const body = restoreVolumes.write(makeRestoreVolumesRequest(request));
  const bar = new TransferBar(stderr, clock);
  let planned: RestoreProgress | undefined;
  try {
    for await (const line of resultLines(client.download("/skein/backups/restore", { body }))) {
      const progress = restoreProgress.read(line, "");
      const { step, message } = progress;
      if (step === "failed") refuse(`cannot copy ${request.names?.join() ?? ""}: ${message}`);
      if (step === "planned") planned = progress;
      if (step === "copying") bar.show(progress.doneBytes, progress.totalBytes);
      if (step === "done" && planned) return planned;
    }
  } finally {
    bar.erase();
  }
  return refuse("The daemon is stopping: repeat the command");
}
