import { OperationalError } from "../../base/errors.ts";
import { TaskState, type Node, type Service } from "../../model/generated/types.ts";
import { displayName } from "../../model/node/node-name.ts";
import { timestampOf } from "../../model/time.ts";
import { memory } from "../../scheduler/figures.ts";
import { targetsOf } from "../core/targets.ts";
import { newTask } from "../../manager/orchestrator/new-task.ts";
import { volumeView } from "./volume-records.ts";
import type { ReadTx } from "../../manager/store/store.ts";
import type { CommandCall } from "./command-call.ts";
import { optionalNode, orPrecondition } from "./record-routes.ts";

export interface TargetNeeds {
  readonly names: readonly string[];
  readonly services: readonly Service[];
  /** If empty, any node but the source. */
  readonly nodeId: string;
  readonly sourceId: string;
  readonly replace: boolean;
  readonly bytes: number;
}

/** Returns a node that can run the services and has room for their volumes, and on which `prepare` succeeds. */
export async function chooseTarget(
  call: CommandCall,
  needs: TargetNeeds,
  prepare?: (node: Node) => Promise<void>,
): Promise<Node> {
  const { store, relay, clock, signal } = call;
  const candidates = store.view((tx) => candidateTargets(tx, needs, clock.wallMs()));
  const failures: unknown[] = [];
  for (const node of candidates) {
    try {
      const [reply] = await relay.call(node, { action: "space" }, signal);
      checkSpace(node, reply?.freeBytes ?? 0, needs);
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
  needs: Omit<TargetNeeds, "bytes">,
  nowMs: number,
): readonly Node[] {
  const origin = { slot: 1, nodeId: "", at: timestampOf(nowMs), desiredState: TaskState.RUNNING };
  const tasks = needs.services.map((service) =>
    newTask(service, { ...origin, id: service.id, defaultLogDriver: undefined }),
  );
  const node = optionalNode(tx, needs.nodeId);
  return orPrecondition(targetsOf(volumeView(tx), { ...needs, tasks, node }));
}

function checkSpace(node: Node, freeBytes: number, { names, bytes }: TargetNeeds): void {
  if (freeBytes > bytes) return;
  const size = bytes === 0 ? "" : ` (${memory(bytes)})`;
  throw new OperationalError(
    "failedPrecondition",
    `${displayName(node)} has no room for volume ${names.join(", ")}${size}: only ${memory(freeBytes)} of its disk may be used. Free some space, or choose another node`,
  );
}
