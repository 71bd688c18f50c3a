import { listNames } from "../../base/text.ts";
import {
  PortConfig_PublishMode,
  type Listener,
  type NamespaceListeners,
} from "../generated/types.ts";
import { containsIp, parseIpAddress, parseIpSubnet } from "../ip-address.ts";
import { hostSubnetsOf } from "../labels/port-addresses.ts";
import { requestedPort, type Publication } from "../labels/restricted-ports.ts";
import { isUnspecified } from "../../base/notation/host-port.ts";

/** The kind of the findings that answer a `ListenerQuery`. */
export const LISTENERS = "listeners";
/** They hold the host-mode ports of the service's own tasks. */
const ENGINE_PROGRAMS = ["dockerd", "docker-proxy"];
const MAX_CONFLICTS = 10;

export function isLoopback({ address }: Listener): boolean {
  return address.startsWith("127.") || address === "::1";
}

/** Describes each published port on which a host's own program listens. The texts begin with "port". */
export function portConflicts(
  { labels, ports }: Publication,
  namespaces: readonly NamespaceListeners[],
): readonly string[] {
  const found = namespaces
    .filter(({ containerId }) => containerId === "")
    .flatMap(({ nodeName, listeners }) => listeners.map((each) => ({ ...each, nodeName })));
  const conflicts = ports.flatMap((config) => {
    const port = requestedPort(config);
    const isOnMesh = config.publishMode === PortConfig_PublishMode.INGRESS;
    const users = found
      .filter((each) => each.port === port.published && each.protocol === port.protocol)
      .filter((each) =>
        isOnMesh ? !isSparedByMesh(each) : !ENGINE_PROGRAMS.includes(each.program),
      )
      .filter((each) => overlaps(each, hostSubnetsOf(labels, port)))
      .map(({ program, nodeName }) => `${program || "a program"} on ${nodeName}`);
    if (users.length === 0) return [];
    const effect = isOnMesh
      ? "The published port takes that program's new connections"
      : "No task can start there";
    return `port ${port.published}/${port.protocol} is in use by ${listNames([...new Set(users)].sort())}. ${effect}`;
  });
  return conflicts.slice(0, MAX_CONFLICTS);
}

/** The mesh leaves the host's stub resolver alone. */
function isSparedByMesh(listener: Listener): boolean {
  const { address, port } = listener;
  return address === "::1" || (port === 53 && isLoopback(listener) && address !== "127.0.0.1");
}

function overlaps({ address }: Listener, subnets: readonly string[] | undefined): boolean {
  const ip = parseIpAddress(address);
  if (!subnets || !ip || isUnspecified(address)) return true;
  return subnets.flatMap((each) => parseIpSubnet(each) ?? []).some((each) => containsIp(each, ip));
}
