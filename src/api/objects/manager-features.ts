import {
  NodeRole,
  makeListNodesRequest,
  makeListNodesRequest_Filters,
  type ServiceSpec,
} from "../../model/generated/types.ts";
import { gateRefusal, gatedNode, gatesFor, type Gate } from "../../model/node/feature-gate.ts";
import { ControlService } from "../../wire/generated/services.ts";
import { badRequest } from "../api-error.ts";
import type { ControlCall } from "../control-client.ts";

/** The leader checks the gates, unless it runs an earlier release. This check covers that case. */
export async function checkManagerFeatures(
  control: ControlCall,
  spec: ServiceSpec | undefined,
  stored: ServiceSpec | undefined,
  signal: AbortSignal,
): Promise<void> {
  await checkManagerGates(control, gatesFor(spec, stored), signal);
}

export async function checkManagerGates(
  control: ControlCall,
  gates: readonly Gate[],
  signal: AbortSignal,
): Promise<void> {
  for (const gate of gates) {
    const filters = makeListNodesRequest_Filters({ roles: [NodeRole.MANAGER] });
    const request = makeListNodesRequest({ filters });
    const { nodes } = await control(ControlService.ListNodes, request, signal);
    const refusal = gateRefusal(gate, nodes.map(gatedNode));
    if (refusal !== undefined) badRequest(refusal);
  }
}
