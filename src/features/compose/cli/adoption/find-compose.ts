import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { ContainerDetails, ContainerSummary } from "../../../../cli/engine-api/container.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Info } from "../../../../cli/engine-api/system.ts";
import type { FreedPorts } from "../../../../cli/prompts/taken-ports.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { containerNameOf, isRunning, publishedBy } from "../../core/up/adoption.ts";
import { adoptionObstacle, STOP_FIRST, type AdoptFlags } from "../../core/adoption/obstacle.ts";
import type { Project } from "../files/read-project.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { listComposeNetworks, projectFilter } from "../project/docker-compose.ts";
import { listOnOwnHost, ownNodeIdOf } from "../project/own-host.ts";
import type { ConsentFlags } from "../project/effect-list.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";

export type AdoptOptions = AdoptFlags & ConsentFlags;

/** The containers that `docker compose` has made for the project on the user's host. */
export interface ComposeProject extends FreedPorts {
  readonly nodeId: string;
  readonly containers: readonly ContainerDetails[];
  /** If false, they are only left over, and none runs. */
  readonly isAdopted: boolean;
}

export async function listComposeContainers(
  client: EngineClient,
  stack: string,
): Promise<readonly ContainerSummary[]> {
  if (await client.isDeployer()) return [];
  return listOnOwnHost(client, "/containers/json", { ...projectFilter(stack), all: true });
}

/** Refuses if Compose runs the project and the command may not adopt it, because both would write its data. */
export async function findCompose(
  context: CommandContext,
  project: Project,
  options: AdoptOptions,
): Promise<ComposeProject | undefined> {
  const { client } = context;
  if (await client.isDeployer()) await checkForDeployer(client, project.name, options);
  const listed = await listComposeContainers(client, project.name);
  // A task inherits the project's label from an image that docker compose has built.
  const own = listed.filter(({ Labels: labels }) => labels[STACK_LABEL] === undefined);
  if (own.length === 0) return undefined;
  const containers = await Promise.all(
    own.map(({ Id: id }) => client.get<ContainerDetails>(`/containers/${id}/json`, { size: true })),
  );
  const running = containers.filter(isRunning);
  const isNew = (await listStackObjects<Service>(client, "services", project.name)).length === 0;
  const mayOffer = options.plan === true || (context.ask !== undefined && options.yes !== true);
  const obstacle = isNew ? adoptionObstacle(project, running, options, mayOffer) : STOP_FIRST;
  if (running.length > 0 && obstacle !== undefined) {
    const names = running.map(containerNameOf).sort().join(", ");
    refuse(`project ${project.name} is running under docker compose (${names}): ${obstacle}`);
  }
  const info = await client.get<Info>("/info");
  return {
    containers,
    isAdopted: obstacle === undefined && (running.length > 0 || options.adopt === true),
    nodeId: ownNodeIdOf(client, info),
    host: info.Name ?? "",
    ports: running.flatMap(publishedBy),
  };
}

/** A deployer sees none of Compose's containers, but it sees their networks. */
async function checkForDeployer(
  client: EngineClient,
  stack: string,
  { adopt }: AdoptOptions,
): Promise<void> {
  const isNew = (await listStackObjects<Service>(client, "services", stack)).length === 0;
  if (isNew && (await listComposeNetworks(client, stack)).length > 0)
    refuse(
      `docker compose may run project ${stack}: an admin must run "skein up --adopt" first. Nothing was changed`,
    );
  if (adopt === true) refuse("--adopt needs an admin: omit it");
}
