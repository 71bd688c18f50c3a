import { text } from "node:stream/consumers";
import { ignoreNotFound } from "../../base/errors.ts";
import type { CommandContext } from "../../cli/command.ts";
import { currentProject } from "../../features/compose/cli/files/current-project.ts";
import { fullVolumeName } from "../../features/compose/core/short-names.ts";
import type { BoardVolumes } from "../../model/board/details.ts";
import { explainNamed, type Subject } from "../../model/board/explanations.ts";
import type { Overview } from "../../model/board/messages.ts";
import type { TimelineEntry } from "../../model/board/timeline.ts";
import { NO_SITES } from "../operations/status.ts";

/** Explains the sites, projects, nodes and volumes with this name, as far as the daemon knows such kinds. */
export async function explainOthers(
  context: CommandContext,
  name: string,
): Promise<readonly Subject[]> {
  const read = <T>(path: string): Promise<T | undefined> =>
    text(context.client.stream(`/board/api/${path}`, {})).then(
      (body) => JSON.parse(body) as T,
      ignoreNotFound,
    );
  const overview = await read<Overview>("overview");
  if (!overview) return [];
  const [data, timeline = [], project] = await Promise.all([
    read<BoardVolumes>("volumes"),
    read<readonly TimelineEntry[]>("timeline"),
    currentProject(context),
  ]);
  const facts = { ...overview, volumes: data?.volumes ?? [], timeline };
  const exists = (full: string): boolean => facts.volumes.some((each) => each.name === full);
  const volume = project && fullVolumeName(project.name, name, exists);
  const found = [...new Set([name, volume ?? name])].flatMap((each) => explainNamed(facts, each));
  if (found.length === 0 && !overview.services) context.stderr.write(`${NO_SITES}\n`);
  return found;
}
