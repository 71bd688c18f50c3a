// The node's part of an adoption from Docker Compose, and of a hand-back.

import { OperationalError } from "../../../base/errors.ts";
import {
  makeVolumeFacts,
  type AdoptedContainer,
  type ComposeAdoption,
  type VolumeOrder,
  type VolumeReply,
} from "../../../model/generated/types.ts";
import type { EngineCompose } from "../../engine/engine-compose.ts";

interface AdoptionCall {
  readonly compose: EngineCompose;
  readonly project: string;
  readonly adoption: ComposeAdoption;
  readonly signal: AbortSignal;
}

export async function* composeOrder(
  compose: EngineCompose | undefined,
  { action, names, containers, adoption }: VolumeOrder,
  signal: AbortSignal,
): AsyncGenerator<Partial<VolumeReply>, void> {
  const [project = "", ...freed] = names;
  if (adoption) {
    if (!compose) refuse("docker compose cannot use its engine");
    const call = { compose, project, adoption, signal };
    const archives = await compose.adopted.inTurn(async () => {
      if (action === "remove-compose") return remove(call, adoption.containers);
      await (action === "stop-compose" ? stop(call, freed) : start(call));
      return [];
    }, signal);
    for (const keptAs of archives) yield { facts: makeVolumeFacts({ keptAs }) };
  } else if (action === "leave-containers") await compose?.leave(project, containers, signal);
  else if (action === "tag-images") for (const each of containers) await compose?.tag(each, signal);
  else
    for (const name of (await compose?.overlays(signal)) ?? [])
      if (names.includes(name)) yield { facts: makeVolumeFacts({ name }) };
}

/** Keeps the containers for a rollback, except those that mount a volume in `freed`, which enters a pool. */
async function stop(call: AdoptionCall, freed: readonly string[]): Promise<void> {
  const { compose, project, adoption, signal } = call;
  for (const group of inStopOrder(adoption))
    await all(group.map((each) => compose.adopted.stop(each, signal)));
  const [other] = await compose.running(project, "compose", signal);
  if (other !== undefined) refuse(`docker compose has started ${other} since the plan`);
  await remove(
    call,
    adoption.containers.filter(({ volumes }) => volumes.some((name) => freed.includes(name))),
  );
  for (const each of adoption.networks) await compose.adopted.removeNetwork(each, signal);
}

async function remove(
  { compose, signal }: AdoptionCall,
  containers: readonly AdoptedContainer[],
): Promise<readonly string[]> {
  const archives = await all(containers.map((each) => compose.adopted.remove(each, signal)));
  return archives.filter((path) => path !== "");
}

/** One container that cannot start must not leave the others stopped. */
async function start({ compose, project, adoption, signal }: AdoptionCall): Promise<void> {
  const { adopted } = compose;
  const [task] = await compose.running(project, "services", signal);
  if (task !== undefined) refuse(`container ${task} still runs`);
  for (const each of adoption.networks) await adopted.restoreNetwork(each, signal);
  const failures: unknown[] = [];
  let earlier: readonly AdoptedContainer[] = [];
  for (const group of inStopOrder(adoption).toReversed()) {
    for (const each of earlier) await adopted.untilChecked(each, signal);
    for (const each of group)
      await adopted
        .restore(each, adoption.copies, signal)
        .catch((error: unknown) => failures.push(error));
    earlier = group;
  }
  if (failures.length > 0) throw failures[0];
}

function inStopOrder({ containers }: ComposeAdoption): readonly (readonly AdoptedContainer[])[] {
  const ranked = containers.toSorted((left, right) => left.stopRank - right.stopRank);
  return [...Map.groupBy(ranked, ({ stopRank }) => stopRank).values()];
}

/** Like `Promise.all`, but leaves no request in flight. */
async function all<T>(requests: readonly Promise<T>[]): Promise<readonly T[]> {
  await Promise.allSettled(requests);
  return Promise.all(requests);
}

function refuse(message: string): never {
  throw new OperationalError("failedPrecondition", message);
}
