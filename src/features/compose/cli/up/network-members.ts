import { ignoreNotFound } from "../../../../base/errors.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import type { ContainerDetails, ContainerSummary } from "../../../../cli/engine-api/container.ts";
import type { NetworkResource } from "../../../../cli/engine-api/network.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { filterQuery } from "../../../../cli/flags/filter-flag.ts";
import { hostBridgeOf } from "../../../../model/host-bridge.ts";
import { COMPOSE_LABELS } from "../../../../model/labels/compose-labels.ts";
import { STACK_LABEL, clusterNameOf } from "../../../../model/labels/stack-labels.ts";
import { containerNameOf } from "../../core/up/adoption.ts";
import type { NetworkMember } from "../../core/up/bridges.ts";
import { listOnOwnHost } from "../project/own-host.ts";

/** Lists the running containers on a network of the user's host. A deployer sees none. */
export async function containersOn(
  client: EngineClient,
  network: string,
  query: { readonly all?: boolean } = {},
): Promise<readonly ContainerSummary[]> {
  if (await client.isDeployer()) return [];
  const filters = filterQuery([["network", network]]);
  return listOnOwnHost(client, "/containers/json", { filters, ...query });
}

/** A task can inherit Compose's label from its image, so the stack's label comes first. */
export function projectOf({ Labels: labels }: ContainerSummary): string | undefined {
  return labels[STACK_LABEL] ?? labels[COMPOSE_LABELS.project];
}

/** Returns the containers on a bridge that are neither tasks of a stack nor part of this project. */
export async function foreignContainers(
  client: EngineClient,
  stack: string,
  bridge: string,
): Promise<readonly NetworkMember[]> {
  const inspected = await Promise.all(
    (await containersOn(client, bridge))
      .filter((each) => each.Labels[STACK_LABEL] === undefined && projectOf(each) !== stack)
      // The list omits aliases.
      .map(({ Id: id }) =>
        client.get<ContainerDetails>(`/containers/${id}/json`).catch(ignoreNotFound),
      ),
  );
  return inspected.flatMap((container) => {
    if (!container) return [];
    const name = containerNameOf(container);
    const aliases = container.NetworkSettings.Networks[bridge]?.["Aliases"];
    const names = [name, ...(Array.isArray(aliases) ? aliases.map(String) : [])];
    const title = `container ${name}`;
    return { title, stack: undefined, names: new Map([[clusterNameOf(bridge), names]]) };
  });
}

export async function foreignServices(
  client: EngineClient,
  stack: string,
  networks: readonly NetworkResource[],
): Promise<readonly NetworkMember[]> {
  const nameOf = (id: string): string => {
    const network = networks.find(({ Id }) => Id === id);
    return clusterNameOf(hostBridgeOf(network?.Labels ?? {})?.name ?? network?.Name ?? id);
  };
  return (await client.get<Service[]>("/services")).flatMap(({ Spec: spec }) => {
    const own = spec.Labels?.[STACK_LABEL];
    const names = (spec.TaskTemplate.Networks ?? []).map(
      ({ Target: id, Aliases: aliases = [] }) => [nameOf(id), aliases] as const,
    );
    return own === stack
      ? []
      : { title: `service ${spec.Name}`, stack: own, names: new Map(names) };
  });
}
