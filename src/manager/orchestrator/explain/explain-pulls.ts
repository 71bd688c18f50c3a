import { counted } from "../../../model/board/text.ts";
import type { Service, Task } from "../../../model/generated/types.ts";
import { hasOtherImage } from "../../../model/labels/early-pull.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { isServing } from "../task-order.ts";
import { nodePulls, type NodePull } from "../update/early-pulls.ts";
import { isUpdating } from "../update/update-slots.ts";
import type { ClusterView } from "./cluster-view.ts";

const MAX_NAMES = 5;

const PHRASES: Readonly<Record<NodePull["state"], string>> = {
  done: "pulled",
  pulling: "pulling",
  slow: "pulling for over a minute",
  queued: "queued",
  failed: "failed",
};

/** Describes an update's pulls on the nodes that still run an old image. */
export function explainPulls(
  view: ClusterView,
  service: Service,
  tasks: readonly Task[],
  nowMs: number,
): readonly string[] {
  if (!isUpdating(service)) return [];
  const findNode = (id: string) => view.nodes.get(id);
  const allNodes = () => view.nodes.all();
  const ageMs = (_: Task, atMs: number): number => nowMs - atMs;
  const hasRun = tasks.some((task) => isServing(task) && !hasOtherImage(task, service));
  const pulls = [...nodePulls({ service, tasks, findNode, allNodes, ageMs }, hasRun).values()];
  const parts = Object.entries(PHRASES).flatMap(([state, phrase]) => {
    const matching = pulls.filter((pull) => pull.state === state);
    const [first] = matching;
    if (first === undefined) return [];
    const names = matching.map(({ node }) => displayName(node)).sort();
    const nodes = names.length > MAX_NAMES ? counted(names.length, "node") : names.join(", ");
    return `${phrase} on ${nodes}${first.error === "" ? "" : ` (${first.error})`}`;
  });
  return parts.length === 0 ? [] : [`New image: ${parts.join("; ")}.`];
}
