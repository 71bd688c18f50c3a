import type { PortConfig } from "../../engine-api/network.ts";
import type { Task } from "../../engine-api/task.ts";
import { isCurrent } from "../../progress/task-failure.ts";
import { ago, timeOrder } from "../ago.ts";
import { displayedImage } from "../image-name.ts";
import type { ListingStyle, Row } from "../listing.ts";
import { naturalOrder } from "../natural-order.ts";
import { capitalized } from "../../../model/board/text.ts";

const SHORT_ID = 12;
const MAX_ERROR = 30;

/** Source: docker, cli/command/task/formatter.go. */
export const TASK_STYLE: ListingStyle = {
  table:
    "{{.ID}}\t{{.Name}}\t{{.Image}}\t{{.Node}}\t{{.DesiredState}}\t{{.CurrentState}}\t{{.Error}}\t{{.Ports}}",
  headings: {
    ID: "ID",
    Name: "NAME",
    Image: "IMAGE",
    Node: "NODE",
    DesiredState: "DESIRED STATE",
    CurrentState: "CURRENT STATE",
    CreatedTime: "CREATED",
    StateTime: "SINCE",
    Error: "ERROR",
    Ports: "PORTS",
  },
};

/** A task with its display name and node name. */
export interface NamedTask {
  readonly task: Task;
  readonly name: string;
  readonly node: string;
  readonly isNodeDown?: boolean;
}

export interface TaskRowOptions {
  readonly nowMs: number;
  /** Truncate IDs, images and errors. */
  readonly truncate: boolean;
  /** Mark the earlier tasks of a slot with "\_". */
  readonly indentHistory: boolean;
}

/** Sorts by name, then newest first within a slot. */
export function sortTasks(tasks: readonly NamedTask[]): readonly NamedTask[] {
  return [...tasks].sort(
    (a, b) => naturalOrder(a.name, b.name) || timeOrder(b.task.CreatedAt, a.task.CreatedAt),
  );
}

/** `tasks` must be sorted by `sortTasks`. */
export function taskRows(tasks: readonly NamedTask[], options: TaskRowOptions): readonly Row[] {
  return tasks.map((named, index) => {
    const earlier = options.indentHistory && tasks[index - 1]?.name === named.name;
    return taskRow({ ...named, name: earlier ? ` \\_ ${named.name}` : named.name }, options);
  });
}

function taskRow(named: NamedTask, { nowMs, truncate }: TaskRowOptions): Row {
  const { task, name, node, isNodeDown = false } = named;
  // The state is the node's last report, which may say "running" for as long as the node is down.
  const isStale = isNodeDown && isCurrent(task);
  const isLost = isNodeDown && task.Status.State === "running";
  const image = task.Spec.ContainerSpec?.Image ?? "";
  const { Status: status } = task;
  return {
    ID: truncate ? task.ID.slice(0, SHORT_ID) : task.ID,
    Name: name,
    Image: truncate ? displayedImage(image) : image,
    Node: node,
    DesiredState: capitalized(task.DesiredState),
    CurrentState: isLost
      ? "Down with its node"
      : `${capitalized(status.State)} ${ago(status.Timestamp, nowMs)}`,
    CreatedTime: task.CreatedAt,
    StateTime: status.Timestamp ?? "",
    Error: errorText(isStale ? "node is down" : (status.Err ?? ""), truncate),
    Ports: hostPortsText(status.PortStatus?.Ports ?? []),
  };
}

function errorText(error: string, truncate: boolean): string {
  if (error === "") return "";
  const characters = Array.from(error);
  const tooLong = truncate && characters.length > MAX_ERROR;
  return `"${tooLong ? `${characters.slice(0, MAX_ERROR - 1).join("")}…` : error}"`;
}

function hostPortsText(ports: readonly PortConfig[]): string {
  return ports
    .map(
      ({ PublishedPort: published = 0, TargetPort: target = 0, Protocol: protocol = "tcp" }) =>
        `*:${published}->${target}/${protocol}`,
    )
    .join(",");
}
