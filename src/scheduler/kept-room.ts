import { deepEqual } from "../base/object/deep-equal.ts";
import { TaskState, type Task } from "../model/generated/types.ts";
import { displayName } from "../model/node/node-name.ts";
import { admitsAll, checksOf } from "./fit.ts";
import type { NodeInfo } from "./node-info.ts";

/** The resources and host ports that a service will need on a node. */
export interface KeptRoom {
  readonly nodeId: string;
  /** Placeholders for all the service's tasks there, including those that the node has already. */
  readonly tasks: readonly Task[];
  /** If false, a task that fits nowhere else may take the room. */
  readonly isFirm: boolean;
}

/** True if the task reserves resources or a host port. */
export function takesRoom(task: Task): boolean {
  return checksOf(task).some(({ reason }) => reason === "resources" || reason === "host_port");
}

/** Reserves those of the placeholders that are missing and fit, and returns them. They add no load. */
export function claimRoom(node: NodeInfo, { tasks }: KeptRoom): readonly Task[] {
  const serviceId = tasks[0]?.serviceId;
  const present = [...node.holdings.values()].filter(({ task }) => task.serviceId === serviceId);
  return tasks.slice(present.length).filter((task) => {
    const fits = admitsAll(checksOf(task), node);
    if (fits) node.claim({ ...task, desiredState: TaskState.SHUTDOWN });
    return fits;
  });
}

/** Hides kept room from the tasks of other services. */
export class KeptRooms {
  readonly #nodes: ReadonlyMap<string, NodeInfo>;
  #rooms: readonly KeptRoom[] = [];

  constructor(nodes: ReadonlyMap<string, NodeInfo>) {
    this.#nodes = nodes;
  }

  /** Returns true if they have changed. */
  set(rooms: readonly KeptRoom[]): boolean {
    if (deepEqual(rooms, this.#rooms)) return false;
    this.#rooms = rooms;
    return true;
  }

  /** Returns the rooms that the task should avoid, and those of them that it must. */
  against(task: Task): Readonly<Record<"all" | "firm", readonly KeptRoom[]>> {
    if (this.#rooms.length === 0 || !takesRoom(task)) return { all: [], firm: [] };
    // Two services that wait for the same room would block each other.
    const rooms = [...Map.groupBy(this.#rooms, ({ nodeId }) => nodeId).values()]
      .filter((onNode) => !onNode.some(({ tasks }) => tasks[0]?.serviceId === task.serviceId))
      .flat();
    const firm = rooms.filter(({ isFirm }) => isFirm);
    return { all: [...firm, ...rooms.filter(({ isFirm }) => !isFirm)], firm };
  }

  /** Runs `place` while the rooms are reserved. Its argument names them, as the end of a task's error. */
  reserving<T>(rooms: readonly KeptRoom[], place: (note: string) => T): T {
    const claims = rooms.flatMap((room) => {
      const node = this.#nodes.get(room.nodeId);
      return node ? claimRoom(node, room).map((task) => ({ node, task })) : [];
    });
    const [first] = claims;
    const note =
      first &&
      `; ${displayName(first.node.node)} keeps room for ${first.task.serviceAnnotations.name}`;
    const result = place(note ?? "");
    for (const { node, task } of claims) node.remove(task.id);
    return result;
  }
}
