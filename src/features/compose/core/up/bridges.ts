// Lets a project's services join the host bridges that their external networks name.

import { bridgeConstraint, bridgeLabels, type HostBridge } from "../../../../model/host-bridge.ts";
import { clusterNameOf } from "../../../../model/labels/stack-labels.ts";
import { scopedName } from "../model.ts";
import type { NamedModel, ProjectModel, ProjectService } from "../project/project-service.ts";
import { withConstraint } from "./volume-groups.ts";

/** `bridges` are by the network's key in the files. */
export function withBridges(
  { name: stack, model }: NamedModel,
  bridges: ReadonlyMap<string, HostBridge>,
): ProjectModel {
  const [networks, services] = [new Map(model.networks), new Map(model.services)];
  for (const [key, { at }] of model.networks) {
    const bridge = bridges.get(key);
    if (!bridge) continue;
    const name = clusterNameOf(`${stack}_${bridge.name}_bridge`);
    const labels = new Map(Object.entries(bridgeLabels(bridge)));
    networks.set(key, { at, name, driver: "bridge", labels });
    for (const [member, service] of services)
      if (service.networks?.has(key))
        services.set(member, stoppingFirst(withConstraint(service, bridgeConstraint(bridge))));
  }
  return { ...model, networks, services };
}

/** nginx resolves a name once. The engine gives a new container the lowest free address, so usually the old one's. */
function stoppingFirst(service: ProjectService): ProjectService {
  const { at, deploy } = service;
  const policy = { at, order: "stop-first", ...deploy?.update_config } as const;
  return { ...service, deploy: { at, ...deploy, update_config: policy } };
}

/** A service, or a container outside the cluster. */
export interface NetworkMember {
  /** Such as "container gateway". */
  readonly title: string;
  readonly stack: string | undefined;
  /** Its DNS names, by the engine's name of each network. */
  readonly names: ReadonlyMap<string, readonly string[]>;
}

export function membersOf({ name: stack, model }: NamedModel): readonly NetworkMember[] {
  return [...model.services].map(([name, { networks = [] }]) => {
    const names = [...networks].map(
      ([key, { aliases = [] }]) =>
        [scopedName(stack, key, model.networks.get(key) ?? {}), [name, ...aliases]] as const,
    );
    return { title: `service ${name}`, stack, names: new Map(names) };
  });
}

export interface HiddenName {
  readonly name: string;
  /** Looks the name up. */
  readonly client: NetworkMember;
  /** The service of the client's project that has the name. */
  readonly hidden: NetworkMember;
  /** Has the name on the bridge. */
  readonly rival: NetworkMember;
}

/**
 * The engine answers for the names on a bridge before the node's DNS server gets the query. Returns the
 * first such name that leads out of a project, if `stack` is on either side.
 */
export function findHiddenName(
  stack: string,
  bridge: string,
  members: readonly NetworkMember[],
): HiddenName | undefined {
  const onBridge = members.filter(({ names }) => names.has(bridge));
  for (const client of onBridge.filter((each) => each.stack !== undefined)) {
    const peers = members.filter((each) => each !== client && each.stack === client.stack);
    for (const rival of onBridge) {
      if ((client.stack === stack) === (rival.stack === stack)) continue;
      const taken = new Set(rival.names.get(bridge)?.map((name) => name.toLowerCase()));
      for (const hidden of peers) {
        const name = [...hidden.names]
          .flatMap(([network, own]) => (network !== bridge && client.names.has(network) ? own : []))
          .find((each) => taken.has(each.toLowerCase()));
        if (name !== undefined) return { name, client, hidden, rival };
      }
    }
  }
  return undefined;
}
