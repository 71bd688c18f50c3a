import { OperationalError } from "../../../../base/errors.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { escapeForTerminal, writeLines } from "../../../../cli/format/terminal-text.ts";
import type { Conversion } from "../../../../model/generated/types.ts";
import type { Directory } from "../../../../model/labels/schema/volume-types.ts";
import { wantsPool } from "../../../../model/task/history.ts";
import { decideCover, type Cover, type Omission } from "../../core/cover/decide-cover.ts";
import { keptConversions } from "../../core/cover/kept-conversions.ts";
import { hasCover } from "../../core/cover/settings.ts";
import { withConverted } from "../../core/cover/with-converted.ts";
import type { PathCluster } from "../../core/up/host-path.ts";
import { serviceLabelsOf, withServiceLabels } from "../../core/up/service-labels.ts";
import type { Project } from "../files/read-project.ts";
import { wantedSpecs } from "../project/changed-sources.ts";
import { readPathCluster } from "../project/path-cluster.ts";
import { type PathPlan, localPathOf } from "./plan-paths.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import { checkPulledFiles, trackedWarning } from "./checkout.ts";
import { buildWarning, ownFilesObstacle } from "./own-files.ts";
import { checkConversion } from "./plan-conversions.ts";
import { withConfirm } from "../../core/cover/confirm.ts";
import { previewNote, withOwnSettings, withUsedSettings } from "../../core/cover/previews.ts";
import { deploysPreview } from "../../../../model/access/rules/patterns.ts";

export interface CoverPlan {
  /** With the project's settings on its services, and volumes in place of their directories. */
  readonly project: Project;
  /** With each directory's data where it is before the deployment. */
  readonly unmoved: Project;
  /** The results of the checks so far, by the directory's name. */
  readonly checks: ReadonlyMap<string, Conversion>;
}

/** Decides what gets a standby or history, and prints what does not. Changes nothing. */
export async function planCover(
  context: CommandContext,
  project: Project,
  paths: PathPlan,
  existing: readonly Service[],
): Promise<CoverPlan> {
  const { name: stack, model } = project;
  if (!deploysPreview(await context.client.stacks(), stack))
    return coverOf(context, project, paths, existing);
  // A preview keeps the standbys and history that it has, but gets no new ones.
  const deployed = new Map(
    existing.map((each) => [composeNameOf(stack, each), each.Spec.Labels ?? {}]),
  );
  const note = previewNote(stack, model, deployed);
  if (note !== undefined) writeLines(context.stderr, [note]);
  const reduced = { ...project, model: withUsedSettings(model, deployed) };
  const plan = await coverOf(context, reduced, paths, existing);
  return { ...plan, project: { ...project, model: withOwnSettings(plan.project.model, deployed) } };
}

async function coverOf(
  context: CommandContext,
  project: Project,
  paths: PathPlan,
  existing: readonly Service[],
): Promise<CoverPlan> {
  const { model } = project;
  const converted = new Map<string, string>();
  for (const [name, { convertedTo }] of paths.cluster?.data ?? [])
    if (convertedTo !== undefined) converted.set(name, convertedTo);
  const unmoved = { ...project, model: withConverted(model, converted) };
  const checks = new Map<string, Conversion>();
  const obstacles = new Map<string, string>();
  const kept = keptConversions(model, converted);
  if (!hasCover(model)) {
    reportKept(context, kept);
    return { project: confirming(project, withConverted(model, kept)), unmoved, checks };
  }
  const cluster = paths.cluster ?? (await readPathCluster(context.client));
  const withFiles = new Set<string>();
  const input = {
    model,
    specs: wantedSpecs(context, project),
    existing: cluster.data,
    covered: new Set(
      existing.flatMap((each) =>
        wantsPool(each.Spec.Labels) ? composeNameOf(project.name, each) : [],
      ),
    ),
    withFiles,
    obstacles,
  };
  for (const directory of decideCover(input).directories.filter(
    ({ name }) => !converted.has(name),
  )) {
    const found =
      ownFilesObstacle(localPathOf(paths, directory.name) ?? directory.path, project) ??
      (await check(context, directory, { project, cluster, existing }));
    if (typeof found === "string") obstacles.set(directory.name, found);
    else checks.set(directory.name, found);
    if (checks.get(directory.name)?.totalBytes) withFiles.add(directory.name);
  }
  const cover = decideCover(input);
  reportOmissions(context, cover, project, existing);
  await checkFolder(context, project, paths, { ...cover, converted, withFiles });
  const services = new Map(model.services);
  for (const [key, service] of services)
    services.set(key, withServiceLabels(service, cover.labels.get(key) ?? {}));
  const volumes = new Map(
    cover.directories.map(({ name }) => [
      name,
      converted.get(name) ?? checks.get(name)?.volume ?? "",
    ]),
  );
  reportKept(context, new Map([...kept].filter(([name]) => !volumes.has(name))));
  const covered = withConverted({ ...model, services }, new Map([...kept, ...volumes]));
  return { project: confirming(project, covered), unmoved, checks };
}

function confirming(project: Project, covered: Project["model"]): Project {
  const model = withConfirm(covered);
  return model.ok ? { ...project, model: model.value } : refuse(model.error);
}

function reportKept({ stderr }: CommandContext, kept: ReadonlyMap<string, string>): void {
  for (const volume of kept.values())
    stderr.write(
      `The data stays in volume ${escapeForTerminal(stderr, volume)}, with its points. To return it to its path, set history: off in x-skein.\n`,
    );
}

/** Checks what git and builds make of the directories that move, or have moved. */
async function checkFolder(
  context: CommandContext,
  project: Project,
  paths: PathPlan,
  {
    directories,
    converted,
    withFiles,
  }: Cover & {
    readonly converted: ReadonlyMap<string, string>;
    readonly withFiles: ReadonlySet<string>;
  },
): Promise<void> {
  const { cluster } = paths;
  const isOnNode = cluster?.isOnNode === true;
  for (const { name, path } of directories) {
    const local = localPathOf(paths, name) ?? path;
    const volume = converted.get(name);
    if (isOnNode && volume !== undefined && cluster.data.get(volume)?.hasHome === true)
      await checkPulledFiles(context, project, { name: volume, path, local });
    if (!withFiles.has(name)) continue;
    const tracked = isOnNode ? await trackedWarning(context, local) : "";
    writeLines(context.stderr, [buildWarning(local, project), tracked].filter(Boolean));
  }
}

/** Returns a sentence if the directory must stay. */
async function check(
  context: CommandContext,
  directory: Directory,
  {
    project,
    cluster,
    existing,
  }: {
    readonly project: Project;
    readonly cluster: PathCluster;
    readonly existing: readonly Service[];
  },
): Promise<Conversion | string> {
  if (await context.client.isDeployer()) return "Only an admin can move it";
  try {
    const found = await checkConversion(
      context,
      { ...directory, nodeId: cluster.data.get(directory.name)?.nodeIds[0] ?? "" },
      cluster,
    );
    const mustExist = [...project.model.services.values()]
      .flatMap(({ volumes = [] }) => volumes)
      .some((use) => use.source === directory.path && use.create_host_path === false);
    if (found.step === "missing" && mustExist) return "It does not exist: create it";
    const other = found.services.find((name) => !existing.some(({ Spec }) => Spec.Name === name));
    return other === undefined
      ? found
      : `Service ${other} mounts it too: share a named volume instead`;
  } catch (error) {
    if (context.interrupt.aborted || !(error instanceof OperationalError)) throw error;
    return `It cannot move: ${error.message}`;
  }
}

/** Refuses instead if a service asks for the copy itself, or would lose one that it has. */
function reportOmissions(
  { stderr }: CommandContext,
  { omissions }: Cover,
  { name: stack, model }: Project,
  existing: readonly Service[],
): void {
  const isRequired = ({ key, isObstacle }: Omission): boolean => {
    const service = model.services.get(key);
    const deployed = existing.find((each) => composeNameOf(stack, each) === key);
    return (
      isObstacle &&
      [service && serviceLabelsOf(service), deployed?.Spec.Labels].some((labels) =>
        wantsPool(labels ?? {}),
      )
    );
  };
  const required = omissions.find(isRequired);
  if (required)
    refuse(
      `services.${required.key}: its data cannot have a standby or history, because ${required.reason}\nNothing was changed. To deploy it without one, set its x-skein to { standby: off }`,
    );
  for (const [reason, group] of Map.groupBy(omissions, (each) => each.reason)) {
    for (const [key, own] of Map.groupBy(group, (each) => each.key)) {
      const line = `${key}: no standby or history of ${[...new Set(own.map(({ place }) => place))].join(", ")}, because ${reason}`;
      stderr.write(`${own[0]?.isObstacle ? "WARNING: " : ""}${escapeForTerminal(stderr, line)}\n`);
    }
  }
}
