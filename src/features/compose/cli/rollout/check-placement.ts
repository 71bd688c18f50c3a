import { node as nodeJson } from "../../../../api/json/node-json.ts";
import { taskTemplate } from "../../../../api/json/service-spec/task-spec-json.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Node } from "../../../../cli/engine-api/node.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import { describeCauses, isBlocked } from "../../../../cli/progress/task-failure.ts";
import { placementProblem } from "../../core/up/unplaceable.ts";

/** Throws if the scheduler has found no node for a task, and no node of the cluster can ever take it. */
export function checkPlacement(
  { waitFlag }: CommandContext,
  { service: { Spec: spec }, tasks }: Observation,
  nodes: readonly Node[],
): void {
  const waiting = tasks.filter((task) => isBlocked(task) && !task.NodeID);
  if (waiting.length === 0) return;
  const demand = {
    task: taskTemplate.read(spec.TaskTemplate, ""),
    // A job's tasks can take turns.
    count: Number(spec.Mode?.Replicated?.Replicas ?? 1),
    hasHostPort: (spec.EndpointSpec?.Ports ?? []).some(
      (port) => port.PublishMode === "host" && Boolean(port.PublishedPort),
    ),
  };
  const problem = placementProblem(
    demand,
    nodes.map((each) => nodeJson.read(each, "")),
  );
  if (problem === undefined) return;
  refuse(
    [
      `service ${spec.Name ?? ""} cannot be placed: ${problem}`,
      ...describeCauses(waiting),
      `The change stays in effect, and the task starts once a node fits.${waitFlag ? ` Use --${waitFlag} to wait for that.` : ""}`,
    ].join("\n"),
  );
}
