import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { refuse, type CommandContext } from "../../command.ts";
import type { Labels } from "../../engine-api/common.ts";
import type { NetworkResource } from "../../engine-api/network.ts";
import { filterQuery } from "../../flags/filter-flag.ts";
import type { StackContext } from "../container-spec.ts";
import { networksToCreate } from "../stack-networks.ts";

interface ContainerSummary {
  readonly Names: readonly string[];
  readonly Labels: Labels;
}

function projectFilter(project: string): { readonly filters: string | undefined } {
  return { filters: filterQuery([["label", `com.docker.compose.project=${project}`]]) };
}

/** Both would write to the same volumes. Only the engine of the connected node can be asked. */
export async function refuseBesideCompose(
  { client }: CommandContext,
  project: string,
): Promise<void> {
  const running = await client.get<ContainerSummary[]>("/containers/json", projectFilter(project));
  const names = running
    // A task inherits the project's label from an image that docker compose has built.
    .filter(({ Labels: labels }) => labels[STACK_LABEL] === undefined)
    .map(({ Names: [name = ""] }) => name.replace(/^\//, ""));
  if (names.length === 0) return;
  refuse(
    `project ${project} is running under docker compose (${names.sort().join(", ")}): ` +
      "stop it with 'docker compose down', without -v, and its volumes will be used",
  );
}

/** `docker compose stop` leaves local networks with the names that the stack's overlays need. */
export async function removeComposeNetworks(
  { client, stdout }: CommandContext,
  { stack, model }: StackContext,
): Promise<void> {
  const networks = await client.get<NetworkResource[]>("/networks", projectFilter(stack));
  if (networks.length === 0) return;
  const needed = await networksToCreate(client, stack, model);
  for (const { Id: id, Name: name, Scope: scope } of networks) {
    if (scope !== "local" || !needed.has(name)) continue;
    stdout.write(`Removing network ${name} of docker compose\n`);
    await client.delete(`/networks/${id}`);
  }
}
