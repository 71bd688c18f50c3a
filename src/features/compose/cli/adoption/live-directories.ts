// A program of the host may renew a certificate in a `:ro` directory. A copy would miss the next renewal.

import { pipeline, Readable } from "node:stream";
import type { CommandContext } from "../../../../cli/command.ts";
import type { ContainerDetails } from "../../../../cli/engine-api/container.ts";
import { withoutExtraSlashes } from "../../../../model/task/shared-storage.ts";
import { containerNameOf, isReplica, keyOf } from "../../core/up/adoption.ts";
import type { HostPath } from "../../core/up/host-path.ts";
import type { RecordedPaths } from "../../core/up/path-records.ts";
import { planPaths, type PathPlan } from "../data/plan-paths.ts";
import type { Project } from "../files/read-project.ts";
import type { EffectList } from "../project/effect-list.ts";
import type { ComposeProject } from "./find-compose.ts";

/** A larger directory counts as changed: `up` copies only far smaller ones, so the host must have further files. */
const MAX_BYTES = 256 << 20;

/**
 * Like `planPaths`, but leaves a directory on the host if it has changed since its container was
 * created. If it must be copied, asks first.
 */
export async function planAdoptedPaths(
  context: CommandContext,
  project: Project,
  stored: RecordedPaths | undefined,
  { containers, host }: ComposeProject,
  effects: EffectList,
): Promise<PathPlan> {
  const first = await planPaths(context, project, stored);
  const changed = new Map<string, ContainerDetails>();
  for (const path of copiedDirectories(first)) {
    const container = containers.find((each) => isReplica(each) && binds(each, path));
    if (container && (await hasNewerFiles(context, container, path.use.target)))
      changed.set(path.source, container);
  }
  if (changed.size === 0) return first;
  const plan = await planPaths(context, project, stored, new Set(changed.keys()));
  const where = plan.cluster?.isOnNode === true ? "" : `, and run up on ${host}`;
  for (const { service, source, use } of copiedDirectories(plan)) {
    const container = changed.get(source);
    if (!container) continue;
    const subject = `${use.source ?? ""}, which has changed on ${host} since ${containerNameOf(container)} was created`;
    const remedy = `To keep it on the host, give ${service} x-skein: { volumes: home }${where}`;
    effects.add({
      cost: "later changes",
      text: `gives ${service} a copy of ${subject}`,
      advice: [remedy],
      refusal: `services.${service}.volumes: ${subject}, would become a copy that only up renews. Nothing was changed.\n${remedy}. If no program changes it, add --yes`,
    });
  }
  return plan;
}

function copiedDirectories({ binds: paths }: PathPlan): readonly HostPath[] {
  return [...(paths?.decision.copies.keys() ?? [])].filter(({ kind }) => kind === "directory");
}

function binds(container: ContainerDetails, { service, use }: HostPath): boolean {
  const target = withoutExtraSlashes(use.target);
  return (
    keyOf(container) === service &&
    container.Mounts.some(({ Destination: path }) => withoutExtraSlashes(path) === target)
  );
}

/** Asks the engine, because this machine may have another checkout. */
async function hasNewerFiles(
  { client }: CommandContext,
  { Id: id, Created: created }: ContainerDetails,
  path: string,
): Promise<boolean> {
  const entries = (await import("tar-stream")).extract();
  const archive = client.stream(`/containers/${id}/archive`, { path });
  // A failure ends the loop below.
  pipeline(Readable.from(archive), entries, () => undefined);
  let bytes = 0;
  for await (const entry of entries) {
    const { mtime, size } = entry.header;
    bytes += size;
    if (bytes > MAX_BYTES || (mtime?.getTime() ?? 0) > Date.parse(created)) return true;
    entry.resume();
  }
  return false;
}
