import {
  PortConfig_PublishMode,
  type PortConfig,
  type Service,
} from "../../model/generated/types.ts";
import { hostSubnetsOf } from "../../model/labels/port-addresses.ts";
import { PROTOCOL_NAMES } from "../../model/task/port-key.ts";

export interface PublishedPort {
  readonly port: PortConfig;
  /** Such as `8080/tcp`. */
  readonly name: string;
  /** True if only the nodes with a task of the service answer. */
  readonly isOnHost: boolean;
  /** Undefined for all addresses. */
  readonly subnets: readonly string[] | undefined;
}

export function publishedPorts({ spec, endpoint }: Service): readonly PublishedPort[] {
  return (endpoint?.ports ?? []).map((port) => {
    const { protocol, publishedPort, targetPort: target, publishMode } = port;
    const isRequested = spec.endpoint?.ports.some(
      (each) => each.publishedPort === publishedPort && each.protocol === protocol,
    );
    const published = isRequested === true ? publishedPort : 0;
    const request = { protocol: PROTOCOL_NAMES[protocol], published, target };
    return {
      port,
      name: `${publishedPort || "any"}/${request.protocol}`,
      isOnHost: publishMode === PortConfig_PublishMode.HOST,
      subnets: hostSubnetsOf(spec.annotations.labels, request),
    };
  });
}

/** Such as "on every node, at 127.0.0.1". */
export function addressesText({ isOnHost, subnets }: PublishedPort): string {
  const nodes = isOnHost ? "on the nodes of its tasks" : "on every node";
  const addresses = subnets?.map((each) => each.replace(/\/(32|128)$/, "")).join(", ");
  return addresses === undefined ? nodes : `${nodes}, at ${addresses || "no address"}`;
}
