import type { PortConfig } from "../../../../cli/engine-api/network.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import type { Row } from "../../../../cli/format/listing.ts";
import { portsText } from "../../../../cli/format/objects/service-rows.ts";
import { isCurrent } from "../../../../cli/progress/task-failure.ts";
import { requestedPortOf } from "../../../../cli/spec/publish-labels.ts";
import { capitalized } from "../../../../model/board/text.ts";
import { hostSubnetsOf } from "../../../../model/labels/port-addresses.ts";
import { isHealthOverdue, troubleIn } from "../../../../model/status/stored-texts.ts";
import { isLive } from "../../../../cli/progress/wait-stopped.ts";
import { containerIdOf, originOf } from "../project/containers.ts";
import { exitCodeOfTask } from "./project-tasks.ts";
import { isStopped } from "../project/stopped-spec.ts";

/** Docker's states of a container. No task is "paused" or "removing". */
export const STATES = [
  "created",
  "restarting",
  "running",
  "exited",
  "dead",
  "paused",
  "removing",
] as const;

export function stateOf(task: Task): (typeof STATES)[number] {
  const { State: state } = task.Status;
  // A task is "starting" until its health check passes.
  if (state === "running" || (state === "starting" && containerIdOf(task) !== "")) return "running";
  if (isLive(task)) return task.DesiredState === "ready" ? "restarting" : "created";
  return state === "rejected" || state === "orphaned" ? "dead" : "exited";
}

/** Returns the ports through which a task is reached: its service's, and those on its own node. */
export function publishersOf(service: Service, task: Task): readonly Publisher[] {
  const { Endpoint: endpoint, Spec: spec } = service;
  const ingress = (endpoint?.Ports ?? []).filter((port) => port.PublishMode === "ingress");
  const addressOf = (port: PortConfig): string => {
    const allocated = requestedPortOf(port);
    const isFixed = spec.EndpointSpec?.Ports?.some(
      (each) => each.PublishedPort === allocated.published,
    );
    const subnets = hostSubnetsOf(
      spec.Labels,
      isFixed ? allocated : { ...allocated, published: 0 },
    );
    const single = subnets?.find((each) => /^[\d.]+\/32$|\/128$/.test(each));
    return single?.replace(/\/\d+$/, "") ?? "0.0.0.0";
  };
  return [...ingress, ...(task.Status.PortStatus?.Ports ?? [])].map((port) => ({
    URL: addressOf(port),
    TargetPort: port.TargetPort ?? 0,
    PublishedPort: port.PublishedPort ?? 0,
    Protocol: port.Protocol ?? "tcp",
  }));
}

export type Publisher = Readonly<
  Record<"URL" | "Protocol", string> & Record<"TargetPort" | "PublishedPort", number>
>;

/** Adds the fields of `docker compose ps` to a task's row. */
export function withComposeFields(
  row: Row,
  task: Task,
  {
    stack,
    service,
    hasCheck,
  }: { readonly stack: string; readonly service: Service; readonly hasCheck: boolean },
): Row {
  const state = stateOf(task);
  const health = state === "running" && hasCheck ? healthOf(task) : "";
  const exitCode = isLive(task) ? 0 : exitCodeOfTask(task);
  const serves = isCurrent(task);
  const ports = [
    serves ? portsText(service.Endpoint?.Ports ?? [], service.Spec) : "",
    row["Ports"],
  ];
  const running = health === "" ? "Up" : `Up (${health === "starting" ? "health: " : ""}${health})`;
  return {
    ...row,
    // A stopped service keeps its tasks until it starts.
    ...(task.DesiredState === "remove" && isStopped(service.Spec) && { DesiredState: "Shutdown" }),
    Project: stack,
    Service: originOf(stack, service),
    State: state,
    Status:
      state === "running" ? running : isLive(task) ? capitalized(state) : `Exited (${exitCode})`,
    Health: health,
    ExitCode: exitCode,
    Ports: ports
      .filter((each) => typeof each === "string")
      .filter(Boolean)
      .join(", "),
    Publishers: serves ? publishersOf(service, task) : [],
  };
}

function healthOf({ Status: status }: Task): string {
  if (status.State === "running")
    return troubleIn(status.Err) === "unhealthy" ? "unhealthy" : "healthy";
  return isHealthOverdue(status.Err) ? "unhealthy" : "starting";
}
