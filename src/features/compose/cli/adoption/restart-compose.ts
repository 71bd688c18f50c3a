import { ignoreNotFound } from "../../../../base/errors.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { ContainerDetails } from "../../../../cli/engine-api/container.ts";
import type { NetworkResource } from "../../../../cli/engine-api/network.ts";
import { POLL_MS } from "../../../../cli/progress/poll.ts";
import { ignoreFailure } from "../../../images/cli/inspect-image.ts";
import {
  anonymousMountsOf,
  containerNameOf,
  isRunning,
  type CarriedVolume,
} from "../../core/up/adoption.ts";

/** After this, a container's dependents start although it is not healthy yet. */
const HEALTHY_MS = 60_000;
const NETWORK_FIELDS = [
  "Name",
  "Driver",
  "EnableIPv6",
  "IPAM",
  "Internal",
  "Attachable",
  "Options",
  "Labels",
];

export interface FormerCompose {
  /** As inspected before their stop, in the order in which they start. */
  readonly groups: readonly (readonly ContainerDetails[])[];
  readonly networks: readonly NetworkResource[];
  readonly carried: readonly CarriedVolume[];
}

/** Restores the containers without Compose, whose files may have changed, or be on another machine. */
export async function restartCompose(
  context: CommandContext,
  { groups, networks, carried }: FormerCompose,
): Promise<void> {
  const { client, stdout } = context;
  for (const network of networks) {
    if (await client.get<object>(`/networks/${network.Id}`).catch(ignoreNotFound)) continue;
    const fields = Object.entries(network).filter(([key]) => NETWORK_FIELDS.includes(key));
    await client.post("/networks/create", Object.fromEntries(fields));
  }
  const copies = new Map<string, string>();
  for (const { name, target } of carried)
    if (await client.get<object>(`/volumes/${target}`).catch(ignoreNotFound))
      copies.set(name, target);
  for (const [at, group] of groups.entries()) {
    const started: string[] = [];
    for (const container of group) {
      const id = await restore(client, container, copies, networks);
      if (!isRunning(container)) continue;
      stdout.write(`Starting container ${containerNameOf(container)}\n`);
      await client.post(`/containers/${id}/start`, undefined);
      started.push(id);
    }
    if (groups.slice(at + 1).flat().length > 0) await untilChecked(context, started);
  }
}

/** Returns the container's ID. It is created again if it is gone, or if its data is now in a copy. */
async function restore(
  client: EngineClient,
  container: ContainerDetails,
  copies: ReadonlyMap<string, string>,
  networks: readonly NetworkResource[],
): Promise<string> {
  const { Id: formerId, HostConfig: host, NetworkSettings: settings } = container;
  const present = await client
    .get<ContainerDetails>(`/containers/${formerId}/json`)
    .catch(ignoreNotFound);
  const isKept = present && !container.Mounts.some(({ Name: name = "" }) => copies.has(name));
  if (present && !isKept) await client.delete(`/containers/${formerId}`);
  const id = isKept ? formerId : await create(client, container, copies);
  await client.post(`/containers/${id}/update`, { RestartPolicy: host.RestartPolicy });
  if (present?.State.Running === true) return id;
  for (const [name, { Aliases, IPAMConfig, Links }] of Object.entries(settings.Networks)) {
    if (["host", "none"].includes(name) || (isKept && networks.every((each) => each.Name !== name)))
      continue;
    // Its entry has the ID of the removed network.
    const path = `/networks/${encodeURIComponent(name)}`;
    await client.post(`${path}/disconnect`, { Container: id, Force: true }).catch(ignoreFailure);
    const EndpointConfig = { Aliases, IPAMConfig, Links };
    await client.post(`${path}/connect`, { Container: id, EndpointConfig });
  }
  return id;
}

async function create(
  client: EngineClient,
  container: ContainerDetails,
  copies: ReadonlyMap<string, string>,
): Promise<string> {
  const { Config: config, HostConfig: host, Image: imageId } = container;
  const anonymous = anonymousMountsOf(container).map(
    ({ Name: name = "", Destination: Target }) => ({
      Type: "volume",
      Source: copies.get(name) ?? name,
      Target,
    }),
  );
  const others = (host.Mounts ?? []).filter(({ Target }) =>
    anonymous.every((each) => each.Target !== Target),
  );
  const body = {
    ...config,
    Image: imageId,
    HostConfig: { ...host, Mounts: [...others, ...anonymous] },
  };
  const query = { name: containerNameOf(container) };
  return (await client.post<{ Id: string }>("/containers/create", body, { query })).Id;
}

async function untilChecked(
  { client, clock, interrupt }: CommandContext,
  ids: readonly string[],
): Promise<void> {
  const endMs = clock.monotonicMs() + HEALTHY_MS;
  const isStarting = async (id: string): Promise<boolean> =>
    (await client.get<ContainerDetails>(`/containers/${id}/json`)).State.Health?.Status ===
    "starting";
  for (const id of ids)
    while (clock.monotonicMs() < endMs && (await isStarting(id)))
      await clock.sleep(POLL_MS, interrupt);
}
