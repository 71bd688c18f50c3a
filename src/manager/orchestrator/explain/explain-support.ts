import { listNames } from "../../../base/text.ts";
import type { Node, Task } from "../../../model/generated/types.ts";
import { missingForOptions } from "../../../model/node/container-support.ts";
import { featuresNeededBy } from "../../../model/node/feature-use.ts";
import { hasFeature } from "../../../model/node/features.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { isUnassigned, isWanted, newestOf } from "../task-order.ts";
import { nodeName, type ClusterView } from "./cluster-view.ts";
import { hostBridgeOf } from "../../../model/host-bridge.ts";

const MAX_LISTED_NODES = 20;

/** Names the nodes without a feature or device that a waiting task needs. Its error only counts them. */
export function explainSupport(view: ClusterView, tasks: readonly Task[]): readonly string[] {
  const task = newestOf(tasks.filter((each) => isWanted(each) && isUnassigned(each)));
  if (!task?.status.err) return [];
  const features = featuresNeededBy(task);
  const missingOption = missingForOptions(task.serviceAnnotations.labels);
  const missingOn = (node: Node): string | undefined =>
    features.find((each) => !hasFeature(node, each))?.title ?? missingOption?.(node);
  const described = view.nodes.all().filter(({ description }) => description?.engine);
  return [...Map.groupBy(described, missingOn)].flatMap(([missing, nodes]) => {
    if (missing === undefined) return [];
    return `Nodes without ${missing}: ${listNames(nodes.map(displayName).sort(), MAX_LISTED_NODES)}.`;
  });
}

export function explainBridges(view: ClusterView, tasks: readonly Task[]): readonly string[] {
  return (newestOf(tasks.filter(isWanted))?.networks ?? [])
    .flatMap(({ network }) => hostBridgeOf(network.spec.annotations.labels) ?? [])
    .map(
      ({ name, nodeId }) =>
        `Its network ${name} is a bridge on ${nodeName(view, nodeId)}, so it cannot fail over until a route replaces that network.`,
    );
}
