import {
  makeAnnotations,
  makeDriver,
  makeIPAMConfig,
  makeIPAMOptions,
  makeNetwork,
  makeNetworkSpec,
  type Network,
} from "../../model/generated/types.ts";
import { membersOf, textOf, type Json } from "./networked-container.ts";

/**
 * Approximates swarm network `id` from the engine network that backs it. Needed on a worker that has
 * no task on the network, which is usual only for the ingress network.
 */
export function backedNetwork(id: string, json: Json): Network {
  const name = textOf(json["Name"]);
  const driver = textOf(json["Driver"]);
  const pools = membersOf(json["IPAM"])["Config"];
  const ingress = name === "ingress";
  return makeNetwork({
    id,
    driverState: makeDriver({ name: driver === "bridge" ? "overlay" : driver }),
    ipam: makeIPAMOptions({
      driver: makeDriver({ name: "default" }),
      configs: (Array.isArray(pools) ? pools : []).map((pool) =>
        makeIPAMConfig({ subnet: textOf(membersOf(pool)["Subnet"]) }),
      ),
    }),
    spec: makeNetworkSpec({
      annotations: makeAnnotations({ name }),
      ingress,
      // The managers check this when a container attaches.
      attachable: !ingress,
      internal: json["Internal"] === true,
      ipv6Enabled: json["EnableIPv6"] === true,
    }),
  });
}
