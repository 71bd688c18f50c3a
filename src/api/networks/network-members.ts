import { TaskState, type OverlayEndpoint, type Task } from "../../model/generated/types.ts";
import type { NetworkMembers, NodeStatus } from "../node-control.ts";
import type { Json } from "./networked-container.ts";

/** Formats `Peers`, and `Services` for `--verbose`. Source: Docker Engine API, Network. */
export function membersJson(
  { peers, services, endpoints }: NetworkMembers,
  self: NodeStatus | undefined,
  isVerbose: boolean,
): Json {
  const nodes = new Map(
    [...(self ? [self] : []), ...peers].map((each) => [each.nodeId, each.nodeAddress]),
  );
  const Peers = [...nodes].map(([id, IP]) => ({ Name: id.slice(0, 12), IP }));
  if (!isVerbose) return { Peers };
  const byId = new Map(services.map((each) => [each.serviceId, each]));
  // As in Docker, standalone containers are listed under the empty name.
  const served = endpoints.filter(({ serving }) => serving);
  const groups = Map.groupBy(served, ({ serviceId }) => byId.get(serviceId));
  const entries = [...groups].map(([service, tasks], index): [string, Json] => [
    service?.name ?? "",
    {
      VIP: ipv4Of(service?.virtualAddresses ?? []),
      Ports: (service?.ports ?? []).map(
        ({ target, published }) => `Target: ${target}, Publish: ${published}`,
      ),
      LocalLBIndex: service ? index + 1 : 0,
      Tasks: tasks.map(taskJson),
    },
  ]);
  return { Peers, Services: Object.fromEntries(entries) };
}

/** Marks this node's running tasks as serving: `/tasks` shows them before the managers' update arrives. */
export function withLocalTasks(members: NetworkMembers, tasks: readonly Task[]): NetworkMembers {
  const { RUNNING } = TaskState;
  const running = new Set(
    tasks.flatMap(({ id, status, desiredState }) =>
      status.state === RUNNING && desiredState === RUNNING ? id : [],
    ),
  );
  const endpoints = members.endpoints.map((each) =>
    running.has(each.taskId) ? { ...each, serving: true } : each,
  );
  return { ...members, endpoints };
}

function taskJson({ taskName, taskId, addresses, nodeAddress }: OverlayEndpoint): Json {
  return {
    Name: taskName,
    EndpointID: taskId,
    EndpointIP: ipv4Of(addresses),
    Info: { "Host IP": nodeAddress },
  };
}

function ipv4Of(addresses: readonly string[]): string {
  return addresses.find((each) => !each.includes(":"))?.split("/")[0] ?? "";
}
