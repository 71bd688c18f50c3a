import type { Network, Service } from "../../../model/generated/types.ts";
import { serviceName } from "../rows.ts";
import type { Remedy, Situation } from "../situation.ts";

export function isAttached({ spec }: Service, { id }: Network): boolean {
  return spec.task.networks.some(({ target }) => target === id);
}

export function largestUser({ tx, projection }: Situation, network: Network): Service | undefined {
  const size = ({ id }: Service): number => projection.services.get(id)?.desired ?? 0;
  return tx.services
    .all()
    .filter((service) => isAttached(service, network))
    .sort((left, right) => size(right) - size(left))[0];
}

/** The operator must create the new network: Skein does not know which subnets the site uses. */
export function networkRemedy(network: Network, service: Service | undefined): Remedy {
  const name = network.spec.annotations.name;
  const argument = /^\w[\w.-]*$/.test(name) ? name : network.id;
  if (!service) {
    return {
      advice: "To see its settings before you replace it:",
      command: `skein network inspect ${argument}`,
    };
  }
  return {
    advice: `Create NEW_NETWORK with a larger --subnet and attach the peers of ${serviceName(service)} to it. Then:`,
    command: `skein service update --network-rm ${argument} --network-add NEW_NETWORK ${serviceName(service)}`,
  };
}
