// A host bridge is a user's bridge network on one node. Containers outside the cluster, such as a proxy,
// reach a project's services on it. The project has a swarm network of another name that stands for it,
// so removing that network leaves the bridge.
import type { Network, ServiceSpec } from "./generated/types.ts";
import type { Labels } from "./labels/schema/label.ts";
import { LABELS } from "./labels/table.ts";

export interface HostBridge {
  /** In the node's engine. */
  readonly name: string;
  readonly nodeId: string;
}

export interface JoinedBridge extends HostBridge {
  /** Name of the swarm network. */
  readonly network: string;
}

/** `labels` are those of a swarm network. */
export function hostBridgeOf(labels: Labels | undefined): HostBridge | undefined {
  const [name, nodeId] = [LABELS.bridge.read(labels), LABELS.bridgeNode.read(labels)];
  return name && nodeId ? { name, nodeId } : undefined;
}

export function bridgeLabels({ name, nodeId }: HostBridge): Labels {
  return { [LABELS.bridge.key]: name, [LABELS.bridgeNode.key]: nodeId };
}

/** Every service on the bridge has it, so placement, standbys and forecasts need no rule of their own. */
export function bridgeConstraint({ nodeId }: HostBridge): string {
  return `node.id==${nodeId}`;
}

/** Returns the name that users and engines know. */
export function engineNameOf({ spec: { annotations } }: Network): string {
  return hostBridgeOf(annotations.labels)?.name ?? annotations.name;
}

export function bridgesOf(
  { task, networks: deprecated }: ServiceSpec,
  networks: { get(id: string): Network | undefined } | undefined,
): readonly JoinedBridge[] {
  return [...task.networks, ...deprecated].flatMap(({ target }) => {
    const annotations = networks?.get(target)?.spec.annotations;
    const bridge = hostBridgeOf(annotations?.labels);
    return annotations && bridge ? { ...bridge, network: annotations.name } : [];
  });
}
