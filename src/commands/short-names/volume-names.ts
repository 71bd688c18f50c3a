import { relative, resolve } from "node:path";
import { backupOverview } from "../../api/json/backups-json.ts";
import { ignoreNotFound } from "../../base/errors.ts";
import { listNames } from "../../base/text.ts";
import { refuse, type CommandContext } from "../../cli/command.ts";
import { BACKUPS_PATH } from "../../features/backups/cli/follow.ts";
import {
  currentProject,
  type CurrentProject,
} from "../../features/compose/cli/files/current-project.ts";
import { clusterName } from "../../features/compose/cli/data/host-paths.ts";
import { directoryNameOf } from "../../model/task/origins.ts";
import { fullVolumeName } from "../../features/compose/core/short-names.ts";
import { listCopies } from "../../features/standby/cli/follow-release.ts";
import { homeOf, listVolumes } from "../../features/volumes/cli/volume-client.ts";

/** The path on its host by name, or "" for a volume. */
type KnownVolumes = ReadonlyMap<string, string>;

const SOURCES = {
  volume: { read: knownVolumes, listing: "skein volume ls" },
  copy: { read: copiedVolumes, listing: "skein volume copies ls" },
};

/** No volume's name has a slash. */
const isPath = (operand: string): boolean => operand.includes("/");

/** Replaces short names, and the paths of directories, with the names that `volume ls` shows. */
export async function volumeNames(
  context: CommandContext,
  kind: keyof typeof SOURCES,
  operands: readonly string[],
): Promise<readonly string[]> {
  const project = await currentProject(context);
  if (!project && !operands.some(isPath)) return operands;
  const { read, listing } = SOURCES[kind];
  const known = await read(context);
  return operands.map((operand) => {
    if (isPath(operand))
      return (
        nameOfPath(operand, context.folder, project, known) ??
        refuse(`no volume stands for the directory ${operand}: '${listing}' lists their names`)
      );
    return (project && fullVolumeName(project.name, operand, (name) => known.has(name))) ?? operand;
  });
}

/** Includes deleted volumes that have backups. Those with a home come first: of a converted directory, only one side has it. */
async function knownVolumes({ client }: CommandContext): Promise<KnownVolumes> {
  const [volumes, overview] = await Promise.all([
    listVolumes(client),
    client.get(BACKUPS_PATH).catch(ignoreNotFound),
  ]);
  const { records } = backupOverview.read(overview ?? {}, "");
  return new Map(
    [...volumes.filter(homeOf), ...records, ...volumes].map(({ name, path }) => [name, path]),
  );
}

async function copiedVolumes(context: CommandContext): Promise<KnownVolumes> {
  const names = (await listCopies(context)).flatMap(({ volumes }) => volumes);
  return new Map(names.map((name) => [name, ""]));
}

/** `operand` is a path as a Compose file has it, or as the host has it. */
function nameOfPath(
  operand: string,
  folder: string,
  project: CurrentProject | undefined,
  known: KnownVolumes,
): string | undefined {
  const path = resolve(folder, operand);
  const inProject =
    project &&
    [relative(project.folder, path), path]
      .map((each) => clusterName(project.name, each))
      .map((name) => [...known.keys()].find((each) => (directoryNameOf(each) ?? each) === name))
      .find(Boolean);
  if (inProject !== undefined) return inProject;
  const names = [...known].flatMap(([name, each]) => (each === path ? name : []));
  if (names.length > 1) refuse(`${operand} is the path of ${listNames(names)}: name one of them`);
  return names[0];
}
