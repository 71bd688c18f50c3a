import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { isAnonymousVolume } from "../../../../model/task/named-volumes.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Labels } from "../../../../cli/engine-api/common.ts";
import type { ContainerSummary } from "../../../../cli/engine-api/container.ts";
import type { NetworkResource } from "../../../../cli/engine-api/network.ts";
import { filterQuery } from "../../../../cli/flags/filter-flag.ts";
import type { StackContext } from "../stack/container-spec.ts";
import { networksToCreate } from "../stack/stack-networks.ts";
import { jsonLines } from "../../../../cli/client/json-lines.ts";
import { listOnOwnHost } from "./own-host.ts";

function projectFilter(project: string): { readonly filters: string | undefined } {
  return { filters: filterQuery([["label", `com.docker.compose.project=${project}`]]) };
}

/**
 * Refuses while the project runs under `docker compose`, because both would write to its volumes,
 * and warns of data that does not carry over. Only the engine of the user's host can be asked.
 */
export async function checkComposeContainers(
  { client, stderr }: CommandContext,
  project: string,
): Promise<void> {
  if (await client.isDeployer()) return;
  const all = await listOnOwnHost<ContainerSummary>(client, "/containers/json", {
    ...projectFilter(project),
    all: true,
  });
  // A task inherits the project's label from an image that docker compose has built.
  const containers = all.filter(({ Labels: labels }) => labels[STACK_LABEL] === undefined);
  for (const container of containers) {
    for (const { Name: volume = "", Destination: path } of container.Mounts ?? []) {
      if (!isAnonymousVolume(volume)) continue;
      stderr.write(
        `WARNING: ${path} of container ${nameOf(container)} does not carry over. ` +
          `To keep its data, copy the anonymous volume ${volume} to a named one, and mount that\n`,
      );
    }
  }
  const running = containers.filter(({ State: state }) =>
    ["running", "paused", "restarting"].includes(state),
  );
  if (running.length === 0) return;
  refuse(
    `project ${project} is running under docker compose (${running.map(nameOf).sort().join(", ")}): ` +
      "run 'docker compose stop', and its named volumes will be used",
  );
}

function nameOf({ Names: [name = ""] }: ContainerSummary): string {
  return name.replace(/^\//, "");
}

/** `docker compose stop` leaves local networks with the names that the stack's overlays need. */
export async function removeComposeNetworks(
  { client, stdout }: CommandContext,
  { stack, model }: StackContext,
): Promise<void> {
  const networks = await listOnOwnHost<NetworkResource>(client, "/networks", projectFilter(stack));
  if (networks.length === 0) return;
  const needed = await networksToCreate(client, stack, model);
  for (const { Id: id, Name: name, Scope: scope } of networks) {
    if (scope !== "local" || !needed.has(name)) continue;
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
    folder = Actor.Attributes?.["com.docker.compose.project.working_dir"] ?? folder;
  return folder;
}
