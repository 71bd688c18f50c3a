import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { ContainerDetails, ContainerSummary } from "../../../../cli/engine-api/container.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Info } from "../../../../cli/engine-api/system.ts";
import type { FreedPorts } from "../../../../cli/prompts/taken-ports.ts";
import { COMPOSE_LABELS } from "../../../../model/labels/compose-labels.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { containerNameOf, isRunning, keyOf, publishedBy } from "../../core/up/adoption.ts";
import { withAdoptionAdvice } from "../../core/adoption/compose-flags.ts";
import type { Project } from "../files/read-project.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { listComposeNetworks, projectFilter } from "../project/docker-compose.ts";
import { listOnOwnHost, ownNodeIdOf } from "../project/own-host.ts";
import type { ConsentFlags } from "../project/effect-list.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import type { ScopeFlags } from "../../core/up/select-services.ts";

const STOP_FIRST = "run 'docker compose stop', and its named volumes will be used";

export interface AdoptOptions extends ScopeFlags, ConsentFlags {
  /** Undefined for a command that cannot adopt. */
  readonly adopt?: boolean | undefined;
}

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
  const obstacle = isNew ? obstacleOf(context, project, running, options) : STOP_FIRST;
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

function obstacleOf(
  context: CommandContext,
  { model }: Project,
  running: readonly ContainerDetails[],
  { adopt, services, removeOrphans, dataFrom, yes, plan }: AdoptOptions,
): string | undefined {
  if (adopt === undefined || services.length > 0 || dataFrom !== undefined)
    return `adopt the whole project with 'skein up --adopt', or ${STOP_FIRST}`;
  const oneOff = running.find(({ Config }) => Config.Labels[COMPOSE_LABELS.oneOff] === "True");
  if (oneOff) return `wait until ${containerNameOf(oneOff)} has ended`;
  const disabled = running.map(keyOf).find((key) => model.disabledServices.has(key));
  if (disabled !== undefined)
    return `enable the profile of ${disabled} with --profile, or run 'docker compose stop ${disabled}'`;
  const orphan = running.find((each) => !model.services.has(keyOf(each)));
  if (orphan && !removeOrphans)
    return withAdoptionAdvice(
      `${keyOf(orphan)} is not in the files: add --remove-orphans to remove it`,
      orphan.Config.Labels,
    );
  if (!adopt && plan !== true && (!context.ask || yes === true))
    return "to replace those containers, repeat the command with --adopt. --plan shows the changes";
  return undefined;
}
