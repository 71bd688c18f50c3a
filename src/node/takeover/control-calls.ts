// What a switch reads and writes through the Control API, which Docker's managers serve too.

import { must } from "../../base/assert.ts";
import { OperationalError } from "../../base/errors.ts";
import {
  makeGetNodeRequest,
  makeListNodesRequest,
  makeListTasksRequest,
  makeListTasksRequest_Filters,
  makeUpdateNodeRequest,
  type Node,
  type NodeSpec,
} from "../../model/generated/types.ts";
import { releasedSpec, switchingSpec } from "../../model/node/hold.ts";
import { ControlService } from "../../wire/generated/services.ts";
import { gatherClusterFacts, type ControlCall } from "./gather-facts.ts";
import { swarmViewOf, type SwarmView } from "../../features/takeover/core/observed.ts";
import { planSwitch, type Plan, type PlanRequest } from "../../features/takeover/core/plan.ts";

export async function readView(call: ControlCall, nodeId: string): Promise<SwarmView> {
  const filters = makeListTasksRequest_Filters({ nodeIds: [nodeId] });
  const { nodes } = await call(ControlService.ListNodes, makeListNodesRequest());
  const { tasks } = await call(ControlService.ListTasks, makeListTasksRequest({ filters }));
  const node = nodes.find(({ id }) => id === nodeId);
  if (!node) throw new OperationalError("notFound", `Node ${nodeId} was removed from the swarm`);
  return swarmViewOf(node, nodes, tasks);
}

export async function readPlan(call: ControlCall, request: PlanRequest): Promise<Plan> {
  return planSwitch(await gatherClusterFacts(call), request);
}

export function setHold(call: ControlCall, nodeId: string, isHeld: boolean): Promise<void> {
  return changeNode(call, nodeId, (spec, { managerStatus }) =>
    isHeld ? switchingSpec(spec, managerStatus?.addr) : releasedSpec(spec),
  );
}

export async function changeNode(
  call: ControlCall,
  nodeId: string,
  change: (spec: NodeSpec, node: Node) => NodeSpec,
): Promise<void> {
  const response = await call(ControlService.GetNode, makeGetNodeRequest({ nodeId }));
  const node = must(response.node, "GetNode returns a node");
  const spec = change(node.spec, node);
  const request = makeUpdateNodeRequest({ nodeId, nodeVersion: node.meta.version, spec });
  await call(ControlService.UpdateNode, request);
}
