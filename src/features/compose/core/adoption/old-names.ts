// Compose 1 calls a container `shop_db_1`, and configurations use that as a host name. Only an adopted
// service gets this alias, because a new alias would replace the tasks of every other one.

import type { Services } from "../up/order.ts";

/** `known` has the names of Compose's containers, and the aliases of the project's last specs. */
export function withOldNames(
  stack: string,
  services: Services,
  known: readonly string[],
): Services {
  return new Map(
    [...services].map(([key, service]) => {
      const [old, usual] = [`${stack}_${key}_1`, `${stack}-${key}-1`];
      if (!known.includes(old)) return [key, service];
      const networks = [...(service.networks ?? [])].map(([network, use]) => {
        const aliases = use.aliases ?? [];
        const isNamed = aliases.includes(usual) && !aliases.includes(old);
        return [network, isNamed ? { ...use, aliases: [...aliases, old] } : use] as const;
      });
      return [key, { ...service, networks: new Map(networks) }];
    }),
  );
}
