import { realpath } from "node:fs/promises";
import { ignoreNotFound } from "../../../../base/errors.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import { orRefuse, refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Labels } from "../../../../cli/engine-api/common.ts";
import type { ContainerDetails, ContainerSummary } from "../../../../cli/engine-api/container.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { filterQuery } from "../../../../cli/flags/filter-flag.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";
import { COMPOSE_LABELS } from "../../../../model/labels/compose-labels.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { findOverlap } from "../../../../model/task/second-writer.ts";
import { isExternal } from "../../core/fields/read-resources.ts";
import { adoptionAdvice, withAdoptionAdvice } from "../../core/adoption/compose-flags.ts";
import { judgeComposeOverlap, type ComposeOverlap } from "../../core/adoption/compose-rivals.ts";
import type { Effect } from "../../core/up/effects.ts";
import type { Project } from "../files/read-project.ts";
import { claimsOf, writtenBy } from "../project/claims.ts";
import { listOnOwnHost } from "../project/own-host.ts";
import { mountOf } from "../stack/container-spec.ts";
import type { AdoptOptions } from "./find-compose.ts";

interface Writer {
  readonly container: ContainerSummary;
  readonly storage: readonly string[];
}

/** Returns the containers of all Compose projects on the user's host. */
export async function listAllCompose(client: EngineClient): Promise<readonly ContainerSummary[]> {
  if (await client.isDeployer()) return [];
  const filters = filterQuery([["label", COMPOSE_LABELS.project]]);
  const query = { filters, all: true };
  const listed = await listOnOwnHost<ContainerSummary>(client, "/containers/json", query);
  return listed.filter(({ Labels: labels }) => labels[STACK_LABEL] === undefined);
}

function isStopped({ State: state }: ContainerSummary): boolean {
  return state === "exited" || state === "created" || state === "dead";
}

/**
 * Warns, or with `--adopt` refuses, if Compose runs this folder under another name: the new project
 * would start on empty volumes.
 */
export async function checkProjectName(
  { client, stderr }: CommandContext,
  project: Project,
  { adopt, dataFrom }: AdoptOptions,
): Promise<void> {
  if (adopt === undefined || dataFrom !== undefined) return;
  for (const container of await listAllCompose(client)) {
    const { Labels: labels } = container;
    if (isStopped(container) || !(await isFromFolder(labels, project))) continue;
    const problem = `docker compose runs this folder as project ${labels[COMPOSE_LABELS.project] ?? ""}, not ${project.name}`;
    if (adopt)
      refuse(withAdoptionAdvice(`${problem}: to deploy a second project, omit --adopt`, labels));
    writeLines(stderr, [`WARNING: ${problem}`, ...adoptionAdvice(labels)]);
    return;
  }
}

/** Refuses to start a second copy of a service on files that a Compose project of another name writes. */
export async function checkOtherProjects(
  context: CommandContext,
  project: Project,
  existing: readonly Service[],
): Promise<readonly Effect[]> {
  const { client } = context;
  const isOwn = ({ Labels: labels }: ContainerSummary): boolean =>
    labels[COMPOSE_LABELS.project] === project.name;
  const writes = writesOf(context, project);
  const all = writes.length > 0 ? await listAllCompose(client) : [];
  if (all.every(isOwn)) return [];
  const writers = await writersOf(client, all);
  const written = await withRealPaths([
    ...existing.flatMap((each) => claimsOf(each, []).storage),
    ...writers.flatMap(({ container, storage }) =>
      isOwn(container) && !isStopped(container) ? storage : [],
    ),
  ]);
  const effects = new Map<string, Effect>();
  for (const { storage: named, ...write } of writes) {
    const wanted = await withRealPaths(named);
    for (const { container: listed, storage } of writers) {
      const shared = isOwn(listed) ? undefined : findOverlap(wanted, storage);
      if (shared === undefined) continue;
      const path = `/containers/${listed.Id}/json`;
      const container = await client.get<ContainerDetails>(path).catch(ignoreNotFound);
      if (!container) continue;
      const isNew = findOverlap(wanted, written) === undefined;
      // The engine starts such a container again at every boot.
      const returns = isNew && container.HostConfig.RestartPolicy?.Name === "always";
      if (isStopped(listed) && !returns) continue;
      const isSameFolder = await isFromFolder(listed.Labels, project);
      const overlap = { write, container, shared, isNew, isSameFolder };
      const effect = orRefuse(judgeComposeOverlap(overlap));
      if (effect) effects.set(shared, effect);
    }
  }
  return [...effects.values()];
}

function writesOf(
  cli: CommandContext,
  { name: stack, model, folder }: Project,
): readonly (ComposeOverlap["write"] & Pick<Writer, "storage">)[] {
  return [...model.services]
    .flatMap(([key, { volumes = [], image = "", build }]) =>
      volumes.map((use) => ({
        ...{ project: stack, key, image, isBuilt: build !== undefined, target: use.target },
        isExternal: isExternal(model.volumes.get(use.source ?? "") ?? {}),
        storage: writtenBy(mountOf(use, { stack, model, folder, cli })),
      })),
    )
    .filter(({ storage }) => storage.length > 0);
}

/** Returns the `device` of each volume that has one, which a container does not show. */
export async function readDevices(client: EngineClient): Promise<ReadonlyMap<string, string>> {
  const { Volumes: volumes } = await client.get<{
    readonly Volumes: readonly { readonly Name: string; readonly Options?: Labels | null }[] | null;
  }>("/volumes");
  const devices = volumes?.map(({ Name, Options }) => [Name, Options?.["device"] ?? ""] as const);
  return new Map(devices?.filter(([, device]) => device !== ""));
}

/** Volumes of different names can have the same device. */
async function writersOf(
  client: EngineClient,
  containers: readonly ContainerSummary[],
): Promise<readonly Writer[]> {
  const devices = await readDevices(client);
  const writers = containers.map(async (container) => {
    const sources = (container.Mounts ?? [])
      .filter(({ RW: isWritable }) => isWritable)
      .flatMap(({ Name: name = "", Source: source = "" }) => {
        const device = devices.get(name) ?? "";
        return [name, source, device.includes("/") ? device : ""];
      });
    return { container, storage: await withRealPaths(sources.filter(Boolean)) };
  });
  return Promise.all(writers);
}

async function isFromFolder(labels: Labels, { folder }: Project): Promise<boolean> {
  const other = labels[COMPOSE_LABELS.folder];
  if (other === undefined) return false;
  const own = await withRealPaths([folder]);
  return (await withRealPaths([other])).some((each) => own.includes(each));
}

/** Compose keeps the symbolic links in the shell's directory, and Node.js resolves them. */
async function withRealPaths(storage: readonly string[]): Promise<readonly string[]> {
  const paths = storage.filter((each) => each.startsWith("/"));
  const resolved = paths.map((path) => realpath(path).catch(() => path));
  return [...storage, ...(await Promise.all(resolved))];
}
