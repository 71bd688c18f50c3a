import { ignoreNotFound } from "../../../../base/errors.ts";
import { listNames } from "../../../../base/text.ts";
import { orRefuse, refuse, type CommandContext } from "../../../../cli/command.ts";
import type { ContainerDetails } from "../../../../cli/engine-api/container.ts";
import { formatBytes } from "../../../../cli/format/quantity.ts";
import type { Node } from "../../../../cli/engine-api/node.ts";
import {
  type ComposeAdoption,
  makeComposeAdoption,
  makeConvertRequest,
} from "../../../../model/generated/types.ts";
import { FEATURES, announces } from "../../../../model/node/features.ts";
import { directoryNameOf } from "../../../../model/task/origins.ts";
import { parseRecords } from "../../core/up/path-records.ts";
import type { HeldProject } from "../project/held-project.ts";
import type { StackContext } from "../stack/container-spec.ts";
import { listVolumes } from "../../../volumes/cli/volume-client.ts";
import {
  anonymousMountsOf,
  containerNameOf,
  inStopOrder,
  isRunning,
  planAdoptedData,
  type AdoptedData,
  keyOf,
} from "../../core/up/adoption.ts";
import type { Services } from "../../core/up/order.ts";
import type { CoverPlan } from "../data/plan-cover.ts";
import type { EffectList } from "../project/effect-list.ts";
import type { DataStep } from "../rollout/watch-cutover.ts";
import { wantedSpecs } from "../project/changed-sources.ts";
import { composeNetworksInTheWay } from "../project/docker-compose.ts";
import type { ComposeProject, AdoptOptions } from "./find-compose.ts";
import { anonymousVolumeName, templateOf } from "../../core/project/volumes.ts";
import type { Project } from "../files/read-project.ts";
import { readDevices } from "./other-projects.ts";
import { checkWrittenFiles } from "./written-files.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";

/** A container's writable layer up to this size gets no warning: it holds only PID files and the like. */
const NOTABLE_BYTES = 64 << 10;

export interface AdoptionPlan {
  readonly stack: string;
  readonly compose: ComposeProject;
  readonly services: Services;
  readonly data: AdoptedData;
}

/** Checks that all data carries over, and says what will happen. */
export async function planAdoption(
  context: CommandContext,
  compose: ComposeProject,
  { written, cover }: { readonly written: Project; readonly cover: CoverPlan },
  effects: EffectList,
): Promise<AdoptionPlan> {
  const { containers, host } = compose;
  const [stack, { services }] = [written.name, cover.project.model];
  await checkWrittenFiles(context, written, cover.project, containers);
  const specs = wantedSpecs(context, cover.unmoved);
  const existing = new Set((await listVolumes(context.client)).map(({ name }) => name));
  const devices = await readDevices(context.client);
  const data = orRefuse(planAdoptedData({ stack, containers, services, specs, existing, devices }));
  await requireAdoptions(context, compose.nodeId);
  const lines = data.carried.map(
    ({ place, target }) => `${place} carries over to volume ${target}. The original stays.`,
  );
  for (const [key, own] of Map.groupBy(containers.filter(isRunning), keyOf))
    if (own.length > (services.get(key)?.deploy?.replicas ?? 1) && services.has(key))
      lines.push(
        `WARNING: ${key} gets fewer replicas. To keep them, add --scale ${key}=${own.length}`,
      );
  for (const each of containers.filter(({ SizeRw: bytes = 0 }) => bytes > NOTABLE_BYTES))
    lines.push(
      `WARNING: ${containerNameOf(each)} has ${formatBytes(each.SizeRw ?? 0)} outside its volumes, which its service will not have. An archive keeps them. "docker diff ${containerNameOf(each)}" lists the files`,
    );
  writeLines(context.stderr, lines);
  effects.add({
    cost: "an interruption",
    text: `stops and removes the containers of docker compose on ${host}: ${listNames(containers.map(containerNameOf).sort())}`,
    question: "Adopt the project?",
  });
  return { stack, compose, services, data };
}

async function requireAdoptions({ client }: CommandContext, nodeId: string): Promise<void> {
  const isOlder = ({ ID: id, Spec: spec, Description: description }: Node): boolean =>
    (spec.Role === "manager" || id === nodeId) &&
    !announces(description.Engine?.Labels ?? {}, FEATURES.adoptions);
  if ((await client.get<Node[]>("/nodes")).some(isOlder))
    refuse(
      `to adopt a project, its host and all managers need ${FEATURES.adoptions.requirement}: run "skein upgrade", or use the skein command of their release. Nothing was changed`,
    );
}

/** The copies that the leader begins while Compose runs. */
export function adoptionSteps({ compose: { nodeId }, data }: AdoptionPlan): readonly DataStep[] {
  const failure = "cannot copy the data";
  return [
    ...data.pooled.map((name) => ({
      convert: makeConvertRequest({ form: "pooled", name, nodeId }),
      title: `Copying the last changes of volume ${name} into its pool`,
      failure,
    })),
    ...data.carried.map(({ name, target, labels, place }) => ({
      convert: makeConvertRequest({ form: "named", name, nodeId, target, labels }),
      title: `Copying the last changes of ${place} to volume ${target}`,
      failure,
    })),
  ];
}

/**
 * Returns what the leader needs to stop Compose, and to start it again after a failure. Call it
 * once the record has the paths.
 */
export async function describeAdoption(
  { client }: CommandContext,
  { record }: HeldProject,
  { compose, services, data }: AdoptionPlan,
  { planned, enablesProxy }: { readonly planned: StackContext; readonly enablesProxy: boolean },
): Promise<ComposeAdoption> {
  const containers = inStopOrder(compose.containers, services).flatMap((group, stopRank) =>
    group.map((each) => {
      const { Id: id, Config, HostConfig, Image, Mounts, NetworkSettings } = each;
      const details = JSON.stringify({ Config, HostConfig, Image, Mounts, NetworkSettings });
      const volumes = Mounts.flatMap(({ Name: name }) => name ?? []);
      return {
        id,
        name: containerNameOf(each),
        stopRank,
        wasRunning: isRunning(each),
        volumes,
        details,
      };
    }),
  );
  const copies = Object.fromEntries(data.carried.map(({ name, target }) => [name, target]));
  const volumes = containers.flatMap((each) => each.volumes.map((name) => copies[name] ?? name));
  const paths = parseRecords(record?.paths ?? {}).map(
    ({ name, source }) => [name, directoryNameOf(name) === undefined ? "" : source] as const,
  );
  return makeComposeAdoption({
    ...{ nodeId: compose.nodeId, containers, copies, enablesProxy },
    networks: (await composeNetworksInTheWay(client, planned)).map((each) => JSON.stringify(each)),
    data: Object.fromEntries([...volumes.map((name) => [name, ""] as const), ...paths]),
  });
}

/** Keeps the containers' anonymous volumes. */
async function removeContainers(
  { client, stdout }: CommandContext,
  containers: readonly ContainerDetails[],
): Promise<void> {
  for (const container of containers) {
    stdout.write(`Removing container ${containerNameOf(container)} of docker compose\n`);
    await client.delete(`/containers/${container.Id}`).catch(ignoreNotFound);
  }
}

/** Stopped containers that `up` does not adopt. They would keep volumes out of pools, and start with the engine. */
export type Leftovers = Readonly<Record<"removed" | "kept", readonly ContainerDetails[]>>;

export async function offerRemoval(
  context: CommandContext,
  stack: string,
  { containers }: ComposeProject,
  effects: EffectList,
  { adopt, yes }: Pick<AdoptOptions, "adopt" | "yes">,
): Promise<Leftovers> {
  const hasConsent = adopt !== undefined && (adopt || yes === true || context.ask !== undefined);
  // An interrupted adoption has made these copies.
  const copies =
    adopt === true ? (await listVolumes(context.client)).map(({ name }) => templateOf(name)) : [];
  const leftBehind = (container: ContainerDetails): ContainerDetails["Mounts"] =>
    anonymousMountsOf(container).filter(
      ({ Destination: path }) =>
        !copies.includes(anonymousVolumeName(stack, keyOf(container), path)),
    );
  for (const each of containers)
    for (const { Name: volume = "", Destination: path } of leftBehind(each))
      context.stderr.write(
        `WARNING: ${path} of container ${containerNameOf(each)} does not carry over. ` +
          `To keep its data, copy the anonymous volume ${volume} to a named one, and mount that. A first "up --adopt" does so itself\n`,
      );
  const removed = containers.filter((each) => hasConsent && leftBehind(each).length === 0);
  if (removed.length > 0)
    effects.add({
      cost: "their files outside volumes",
      text: `removes the stopped containers of docker compose: ${listNames(removed.map(containerNameOf).sort())}`,
    });
  return { removed, kept: containers.filter((each) => !removed.includes(each)) };
}

export async function retireLeftovers(
  context: CommandContext,
  { removed, kept }: Leftovers,
): Promise<void> {
  await removeContainers(context, removed);
  for (const { Id: id } of kept)
    await context.client.post(`/containers/${id}/update`, { RestartPolicy: { Name: "no" } });
}
