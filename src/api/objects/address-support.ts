import {
  NodeRole,
  makeListNodesRequest,
  makeListNodesRequest_Filters,
  type ServiceSpec,
} from "../../model/generated/types.ts";
import {
  hostnameOf,
  ignoresAddresses,
  newlyRestrictedPort,
  restrictionRefusal,
} from "../../model/labels/restricted-ports.ts";
import { ControlService } from "../../wire/generated/services.ts";
import { badRequest } from "../api-error.ts";
import type { ControlCall } from "../control-client.ts";

/** The leader checks all nodes, unless it runs an earlier release. This check covers that case. */
export async function checkManagersSupportAddresses(
  control: ControlCall,
  spec: ServiceSpec | undefined,
  stored: ServiceSpec | undefined,
  signal: AbortSignal,
): Promise<void> {
  if (!newlyRestrictedPort(spec, stored)) return;
  const filters = makeListNodesRequest_Filters({ roles: [NodeRole.MANAGER] });
  const request = makeListNodesRequest({ filters });
  const { nodes } = await control(ControlService.ListNodes, request, signal);
  const hostnames = nodes.filter(ignoresAddresses).map(hostnameOf);
  if (hostnames.length > 0) badRequest(restrictionRefusal(hostnames));
}
