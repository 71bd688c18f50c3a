import type { RebalancePlanJson } from "../../../../api/json/rebalance-json.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { Info } from "../../../../cli/engine-api/system.ts";
import { escapeControls } from "../../../../cli/format/terminal-text.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import { TURN_ON_REBALANCING } from "../../../../model/labels/rows/balancing.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { peerWarnings } from "./peer-warnings.ts";
import type { StackObserver } from "../project/stack-observer.ts";

/** Warns of peers that share a node, and of replicas that all do while no rebalancing mode is set. */
export async function reportSharedNodes(
  context: CommandContext,
  observer: StackObserver,
): Promise<void> {
  // The deployment has succeeded, even if the manager does not answer these requests.
  const { services, nodes } = await observer.latest().catch(() => ({ services: [], nodes: [] }));
  if (nodes.length < 2) return;
  const ofReplicas = await replicaWarnings(context, services).catch(() => []);
  for (const text of [...peerWarnings(observer.stack, services, nodes), ...ofReplicas])
    context.stderr.write(`WARNING: ${escapeControls(text)}\n`);
}

async function replicaWarnings(
  { client }: CommandContext,
  services: readonly Observation[],
): Promise<readonly string[]> {
  const crowded = services.filter(isOnOneNode);
  if (crowded.length === 0) return [];
  const cluster = (await client.get<Info>("/info")).Swarm?.Cluster;
  if (!cluster || LABELS.rebalance.find(cluster.Spec.Labels) !== undefined) return [];
  const { Moves: moves } = await client.get<RebalancePlanJson>("/skein/rebalance/plan");
  return crowded.flatMap(({ service, tasks }) => {
    const move = moves.find(({ TaskID: id }) => tasks.some((task) => task.ID === id));
    if (!move) return [];
    return `all replicas of ${service.Spec.Name ?? ""} run on ${move.From}, so its failure stops them all. To spread them, now and after every outage, run "${TURN_ON_REBALANCING}"`;
  });
}

function isOnOneNode({ service, tasks }: Observation): boolean {
  if (LABELS.rebalance.find(service.Spec.Labels) !== undefined) return false;
  const nodeIds = tasks.flatMap(({ DesiredState, NodeID }) =>
    DesiredState === "running" ? [NodeID] : [],
  );
  return nodeIds.length > 1 && new Set(nodeIds).size === 1;
}
