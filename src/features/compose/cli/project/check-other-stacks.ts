import { ignoreNotFound } from "../../../../base/errors.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { DECLINED } from "../../../../cli/prompts/confirm.ts";
import {
  makeContainerSpec,
  type ProjectRecord,
  type ProjectState,
  type ServiceSpec,
} from "../../../../model/generated/types.ts";
import { serviceNameOf, STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { hasSucceeded } from "../../../../model/projects/releases.ts";
import { isInside } from "../../../../model/task/directories.ts";
import { writerOf, writtenStorageOf, type Writer } from "../../../../model/task/second-writer.ts";
import { listVolumes } from "../../../volumes/cli/volume-client.ts";
import { isExternal } from "../../core/fields/read-resources.ts";
import { formerWriters, removedKeysNear } from "../../core/up/former-writers.ts";
import type { PathCluster } from "../../core/up/host-path.ts";
import {
  conflictOf,
  findOverlaps,
  type NewWrite,
  type Rival,
  type WriteConflict,
} from "../../core/up/write-conflicts.ts";
import type { StackFiles } from "../files/stack-files.ts";
import type { WantedService } from "./plan-project.ts";
import { listProjects, readRelease } from "./project-client.ts";
import { mountOf } from "../stack/container-spec.ts";
import { storageSpecOf } from "./changed-sources.ts";
import { claimsOf, writtenBy } from "./claims.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import type { Question } from "../../core/up/effects.ts";
import { isAmong } from "../../core/project/volume-names.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";

interface Scope {
  readonly selected: ReadonlySet<string>;
  readonly existing: readonly Service[];
  readonly record: ProjectState | undefined;
  readonly cluster?: PathCluster | undefined;
  readonly plan?: boolean | undefined;
  readonly yes?: boolean | undefined;
  /** Plain stacks may share data with each other, as in Swarm. */
  readonly onlyProjects?: boolean;
}

type StackProject = StackFiles & { readonly name: string };

/** Refuses, or returns a question, rather than start a second copy of a service on the files of the first, as a preview or a renamed project would. */
export function checkOtherStacks(
  cli: CommandContext,
  project: StackProject,
  scope: Scope,
): Promise<readonly Question[]> {
  return checkWrites(cli, project.name, newWrites(cli, project, scope), scope);
}

/** Another project may have taken over the data that an earlier release wrote. */
export function checkReturningWriters(
  cli: CommandContext,
  stack: string,
  wanted: readonly WantedService[],
  scope: Pick<Scope, "record" | "plan" | "yes">,
): Promise<readonly Question[]> {
  const writes = wanted.flatMap(({ change: { spec, current } }) => {
    const { Mounts: mounts = [], Labels: labels = {} } = spec.TaskTemplate.ContainerSpec ?? {};
    const own = current ? writtenStorageOf(storageSpecOf(current.Spec.TaskTemplate)) : [];
    return mounts.map((mount) => ({
      ...writerOfSpec(spec),
      service: { labels: new Map(Object.entries(labels)) },
      storage: writtenBy(mount).filter((each) => !own.some((path) => isInside(each, path))),
      target: mount.Target ?? "",
      isExternal: mount.Type === "volume" && !mount.VolumeOptions?.Labels?.[STACK_LABEL],
    }));
  });
  return checkWrites(cli, stack, writes, scope);
}

async function checkWrites(
  cli: CommandContext,
  stack: string,
  all: readonly NewWrite[],
  scope: Omit<Scope, "selected" | "existing">,
): Promise<readonly Question[]> {
  const { client } = cli;
  const writes = all.filter(({ storage }) => storage.length > 0);
  if (writes.length === 0) return [];
  const [services, records = []] = await Promise.all([
    client.get<readonly Service[]>("/services"),
    listProjects(client),
  ]);
  const own = records.find(({ name }) => name === stack);
  const rivals = services
    .filter(({ Spec }) => !scope.onlyProjects || LABELS.composeService.isSet(Spec.Labels))
    .map(rivalOf)
    .filter((each) => each.project !== stack);
  const deployed = new Set(rivals.map(({ name }) => name));
  for (const record of records.filter((each) => each !== own))
    rivals.push(...(await removedRivals(client, record, writes, deployed)));
  const overlaps = findOverlaps(writes, rivals, scope.cluster);
  if (overlaps.length === 0) return [];

  const former = formerWriters(
    own ?? { name: stack, releases: [] },
    own ? await releasedSpecs(client, own) : [],
    scope.record?.removed,
  );
  const volumes = overlaps.some(({ rival }) => rival.isDown) ? await listVolumes(client) : [];
  const exists = (source: string): boolean =>
    volumes.some(({ name }) => isAmong(new Set([source]), name));
  const conflicts = overlaps.flatMap((each) => conflictOf(each, former, exists) ?? []);
  return questionsAbout(cli, conflicts, scope);
}

/** Refuses if a conflict cannot be asked about, and warns of those that need no question. */
function questionsAbout(
  cli: CommandContext,
  conflicts: readonly WriteConflict[],
  { plan, yes }: Pick<Scope, "plan" | "yes">,
): readonly Question[] {
  const open = conflicts.filter(({ acceptsYes }) => !(yes && acceptsYes));
  for (const { problem, remedy, question } of open)
    if (question === undefined || !cli.ask) refuse(`${problem} Nothing was changed.\n${remedy}`);
  const lines = [...new Set(conflicts.map(({ problem }) => problem))];
  const text = plan ? undefined : open[0]?.question;
  if (text) return [{ lines, text, refusal: DECLINED }];
  writeLines(
    cli.stderr,
    lines.map((line) => `WARNING: ${line}`),
  );
  return [];
}

function newWrites(
  cli: CommandContext,
  { name: stack, model, folder }: StackProject,
  { selected, existing }: Scope,
): readonly NewWrite[] {
  return [...model.services]
    .filter(([key]) => selected.has(key))
    .flatMap(([key, service]) => {
      const own = existing
        .filter((each) => composeNameOf(stack, each) === key)
        .flatMap(({ Spec: spec }) => writtenStorageOf(storageSpecOf(spec.TaskTemplate)));
      return (service.volumes ?? []).map((use) => ({
        project: stack,
        key,
        service,
        image: service.image ?? "",
        isBuilt: "build" in service && service.build !== undefined,
        storage: writtenBy(mountOf(use, { stack, model, folder, cli })).filter(
          (each) => !own.some((written) => isInside(each, written)),
        ),
        target: use.target,
        isExternal: isExternal(model.volumes.get(use.source ?? "") ?? {}),
      }));
    });
}

function rivalOf(service: Service): Rival {
  return {
    ...writerOfSpec(service.Spec),
    aliases: claimsOf(service, []).aliases,
    deployedMs: Date.parse(service.UpdatedAt),
    isDown: false,
  };
}

function writerOfSpec(spec: Service["Spec"]): Writer {
  const { Name: name = "", Labels: labels = {}, TaskTemplate: template } = spec;
  const task = storageSpecOf(template);
  const container = makeContainerSpec({
    ...task.container,
    image: template.ContainerSpec?.Image ?? "",
    env: template.ContainerSpec?.Env ?? [],
  });
  return writerOf({ name, labels }, { ...task, container });
}

async function removedRivals(
  client: EngineClient,
  record: ProjectRecord,
  writes: readonly NewWrite[],
  deployed: ReadonlySet<string>,
): Promise<readonly Rival[]> {
  const { name, state, adminState = state } = record;
  const keys = removedKeysNear(record, writes).filter(
    (key) => !deployed.has(serviceNameOf(name, key)),
  );
  if (keys.length === 0) return [];
  return formerWriters(record, await releasedSpecs(client, record), adminState?.removed)
    .filter(({ key }) => keys.includes(key))
    .map((each) => ({ ...each, aliases: [], isDown: true }));
}

async function releasedSpecs(
  client: EngineClient,
  { name, releases }: ProjectRecord,
): Promise<readonly ServiceSpec[]> {
  const last = releases.findLast(hasSucceeded);
  const contents = last && (await readRelease(client, name, last.number).catch(ignoreNotFound));
  return contents?.specs ?? [];
}
