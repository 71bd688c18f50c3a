import { isDown } from "../../model/node/condition.ts";
import type { EngineClient, Query } from "./client.ts";
import type { Node } from "../engine-api/node.ts";
import type { Service, ServiceSpec, ServiceStatus } from "../engine-api/service.ts";
import type { Task } from "../engine-api/task.ts";

interface UpdateResponse {
  readonly Warnings?: readonly string[] | null;
}

/** `name` may be an ID, a name or an ID prefix. */
export function servicePath(name: string): string {
  return `/services/${encodeURIComponent(name)}`;
}

/**
 * Replaces a service's spec and returns the daemon's warnings. Fails if the service has changed
 * since `current` was read.
 */
export async function updateService(
  client: EngineClient,
  current: Service,
  spec: ServiceSpec,
  options: { readonly query?: Query; readonly headers?: Readonly<Record<string, string>> } = {},
): Promise<readonly string[]> {
  const response = await client.post<UpdateResponse | undefined>(
    `${servicePath(current.ID)}/update`,
    spec,
    {
      query: { version: current.Version.Index, ...options.query },
      ...(options.headers && { headers: options.headers }),
    },
  );
  return response?.Warnings ?? [];
}

/**
 * Fills in the task counts of services if the daemon omitted them (API before 1.41).
 * Source: docker, service/list.go AppendServiceStatus.
 */
export async function withTaskCounts(
  client: EngineClient,
  services: readonly Service[],
): Promise<readonly Service[]> {
  if (services.every(({ ServiceStatus: status }) => status !== undefined)) return services;
  const tasks = await client.get<Task[]>("/tasks");
  const nodes = await client.get<Node[]>("/nodes");
  const up = new Set(nodes.filter((node) => !isDown(node)).map(({ ID: id }) => id));
  return services.map((service) => {
    const serviceTasks = tasks.filter(({ ServiceID: id }) => id === service.ID);
    return {
      ...service,
      ServiceStatus: service.ServiceStatus ?? countTasks(service, serviceTasks, up),
    };
  });
}

function countTasks(
  service: Service,
  tasks: readonly Task[],
  upNodeIds: ReadonlySet<string>,
): ServiceStatus {
  const desired = tasks.filter((task) => task.DesiredState !== "shutdown");
  const running = tasks.filter(
    (task) => task.Status.State === "running" && upNodeIds.has(task.NodeID ?? ""),
  );
  return {
    RunningTasks: running.length,
    DesiredTasks: Number(service.Spec.Mode?.Replicated?.Replicas ?? desired.length),
    CompletedTasks: 0,
  };
}
