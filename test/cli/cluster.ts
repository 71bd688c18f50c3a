import type { Node } from "../../src/cli/engine-api/node.ts";
import type { Service, ServiceSpec } from "../../src/cli/engine-api/service.ts";
import type { Task } from "../../src/cli/engine-api/task.ts";

const META = {
  Version: { Index: 7 },
  CreatedAt: "2026-11-21T03:26:00.000000001Z",
  UpdatedAt: "2026-11-21T03:26:00.000000001Z",
};

/** Builds a node. The default is a ready worker. */
export function node(id: string, overrides: Partial<Node> = {}): Node {
  return {
    ...META,
    ID: id,
    Spec: { Role: "worker", Availability: "active" },
    Description: { Hostname: id },
    Status: { State: "ready" },
    ...overrides,
  };
}

/** Builds a service. The default has one replica. */
export function service(
  spec: Partial<ServiceSpec> = {},
  overrides: Partial<Service> = {},
): Service {
  return {
    ...META,
    ID: "service1",
    Spec: {
      Name: "web",
      Labels: {},
      TaskTemplate: { ContainerSpec: { Image: "nginx:1" } },
      Mode: { Replicated: { Replicas: 1 } },
      ...spec,
    },
    ...overrides,
  };
}

/** Builds a task. A string `slot` is the node ID of a global service's task. */
export function task(slot: number | string, state: string, overrides: Partial<Task> = {}): Task {
  const isGlobal = typeof slot === "string";
  return {
    ...META,
    ID: `task-${slot}-${state}`,
    Spec: { ContainerSpec: { Image: "nginx:1" } },
    ServiceID: "service1",
    ...(!isGlobal && { Slot: slot }),
    NodeID: isGlobal ? slot : "n1",
    Status: { State: state, Timestamp: META.CreatedAt },
    DesiredState: "running",
    ...overrides,
  };
}
