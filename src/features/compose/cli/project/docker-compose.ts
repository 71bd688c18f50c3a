import type { CommandContext } from "../../../../cli/command.ts";
import type { Labels } from "../../../../cli/engine-api/common.ts";
import type { NetworkResource } from "../../../../cli/engine-api/network.ts";
import { filterQuery } from "../../../../cli/flags/filter-flag.ts";
import type { StackContext } from "../stack/container-spec.ts";
import { networksToCreate } from "../stack/stack-networks.ts";
import { jsonLines } from "../../../../cli/client/json-lines.ts";
import { listOnOwnHost } from "./own-host.ts";
import { COMPOSE_LABELS } from "../../../../model/labels/compose-labels.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";

export function projectFilter(project: string): { readonly filters: string | undefined } {
  return { filters: filterQuery([["label", `${COMPOSE_LABELS.project}=${project}`]]) };
}

export async function listComposeNetworks(
  client: EngineClient,
  stack: string,
): Promise<readonly NetworkResource[]> {
  const networks = await listOnOwnHost<NetworkResource>(client, "/networks", projectFilter(stack));
  return networks.filter(({ Scope: scope }) => scope === "local");
}

/** `docker compose stop` leaves local networks with the names that the stack's overlays need. */
export async function composeNetworksInTheWay(
  client: EngineClient,
  { stack, model }: StackContext,
): Promise<readonly NetworkResource[]> {
  const networks = await listComposeNetworks(client, stack);
  if (networks.length === 0) return [];
  const needed = await networksToCreate(client, stack, model);
  return networks.filter(({ Name: name }) => needed.has(name));
}

export async function removeComposeNetworks(
  { client, stdout }: CommandContext,
  planned: StackContext,
): Promise<void> {
  for (const { Id: id, Name: name } of await composeNetworksInTheWay(client, planned)) {
    stdout.write(`Removing network ${name} of docker compose\n`);
    await client.delete(`/networks/${id}`);
  }
}

/**
 * Looks for what `docker compose down` leaves: recent events, volumes and built images. Returns the
 * project's folder, "" if none of them names it, or undefined if there are none.
 */
export async function findComposeFolder(
  { client }: CommandContext,
  project: string,
): Promise<string | undefined> {
  if (await client.isDeployer()) return undefined;
  const filter = projectFilter(project);
  const [{ SystemTime: now }, { Volumes: volumes }, images] = await Promise.all([
    client.get<{ SystemTime: string }>("/info"),
    client.get<{ Volumes: unknown[] | null }>("/volumes", filter),
    client.get<unknown[]>("/images/json", filter),
  ]);
  let folder = images.length + (volumes?.length ?? 0) > 0 ? "" : undefined;
  const events = client.stream("/events", { ...filter, since: 1, until: Date.parse(now) / 1000 });
  for await (const { Actor } of jsonLines<{ Actor: { Attributes?: Labels } }>(events))
    folder = Actor.Attributes?.[COMPOSE_LABELS.folder] ?? folder;
  return folder;
}
