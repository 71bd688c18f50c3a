import { OperationalError } from "../../../base/errors.ts";
import { followerCount } from "../../../manager/volumes/core/followers.ts";
import {
  TaskState,
  type Node,
  type Service,
  type Task,
  type VolumeFacts,
  type VolumeOrder,
} from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { timestampOf } from "../../../model/time.ts";
import { memory } from "../../../scheduler/figures.ts";
import { targetsOf, isUnfinished } from "../../../manager/volumes/core/targets.ts";
import { newTask } from "../../../manager/orchestrator/new-task.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import type { CommandCall } from "./command-call.ts";
import { optionalNode } from "../../../manager/control-api/volumes.ts";
import { directoryPath } from "../../../manager/volumes/core/directories.ts";
import { orPrecondition } from "../../../manager/validation/refuse.ts";

export interface TargetNeeds {
  readonly names: readonly string[];
  readonly services: readonly Service[];
  /** If empty, any node but the source. */
  readonly nodeId: string;
  readonly sourceId: string;
  readonly replace: boolean;
  /** The volumes to write, with their sizes if known. */
  readonly copies: readonly Pick<VolumeFacts, "name" | "bytes">[];
}

type RoomNeeds = Pick<TargetNeeds, "copies" | "nodeId" | "replace">;

/** Returns a node that can run the services and has room for their volumes, and on which `prepare` succeeds. */
export async function chooseTarget(
  call: CommandCall,
  needs: TargetNeeds,
  prepare?: (node: Node) => Promise<void>,
): Promise<Node> {
  const { store, clock } = call;
  const candidates = store.view((tx) => candidateTargets(tx, needs, clock.wallMs()));
  return firstWithRoom(call, candidates, needs, prepare);
}

export async function firstWithRoom(
  call: CommandCall,
  candidates: readonly Node[],
  needs: RoomNeeds,
  prepare?: (node: Node) => Promise<void>,
): Promise<Node> {
  const failures: unknown[] = [];
  for (const node of candidates) {
    try {
      await checkRoom(call, node, needs);
      await prepare?.(node);
      return node;
    } catch (error) {
      failures.push(error);
    }
  }
  throw failures[0];
}

/** Returns at least one node that can run the services, the best first. */
export function candidateTargets(
  tx: ReadTx,
  needs: Omit<TargetNeeds, "copies">,
  nowMs: number,
): readonly Node[] {
  const tasks = followerTasks(needs, nowMs);
  const node = optionalNode(tx, needs.nodeId);
  return orPrecondition(targetsOf(volumeView(tx), { ...needs, tasks, node }));
}

/** Returns tasks like those that will run beside the volumes. */
export function followerTasks(
  needs: Pick<TargetNeeds, "names" | "services">,
  nowMs: number,
): readonly Task[] {
  const origin = { slot: 1, nodeId: "", at: timestampOf(nowMs), desiredState: TaskState.RUNNING };
  return needs.services.flatMap((service) =>
    Array.from({ length: followerCount(service, needs.names) }, (_, index) =>
      newTask(service, { ...origin, id: `${service.id}.${index}`, defaultLogDriver: undefined }),
    ),
  );
}

/** Returns the fields of an order that say where the node puts a copy. */
export function destinationOf(
  { store }: CommandCall,
  node: Node,
  name: string,
  request: Pick<TargetNeeds, "nodeId" | "replace">,
): Pick<VolumeOrder, "path" | "replace"> {
  return store.view((tx) => {
    const view = volumeView(tx);
    const replace = (request.replace && request.nodeId !== "") || isUnfinished(view, node, name);
    return { path: directoryPath(view, name), replace };
  });
}

/** All volumes share the engine's disk, but each directory may be on another one. */
async function checkRoom(call: CommandCall, node: Node, needs: RoomNeeds): Promise<void> {
  const copies = needs.copies.map((each) => ({
    ...each,
    ...destinationOf(call, node, each.name, needs),
  }));
  for (const [path, replace] of new Map(copies.map((each) => [each.path, each.replace]))) {
    const [reply] = await call.relay.call(node, { action: "space", path, replace }, call.signal);
    checkSpace(
      node,
      reply?.freeBytes ?? 0,
      copies.filter((each) => each.path === path),
    );
  }
}

export function checkSpace(node: Node, freeBytes: number, copies: TargetNeeds["copies"]): void {
  const names = copies.map(({ name }) => name);
  const bytes = copies.reduce((sum, each) => sum + each.bytes, 0);
  if (freeBytes > bytes) return;
  const size = bytes === 0 ? "" : ` (${memory(bytes)})`;
  throw new OperationalError(
    "failedPrecondition",
    `${displayName(node)} has no room for volume ${names.join(", ")}${size}: only ${memory(freeBytes)} of its disk may be used. Free some space, or choose another node`,
  );
}
