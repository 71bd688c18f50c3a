import { hostSubnetsOf } from "../../model/labels/port-addresses.ts";
import {
  RESTRICTED_PORTS_LABEL,
  restrictionRefusal,
  unsupportedNodesWarning,
  type UnsupportedNode,
} from "../../model/labels/restricted-ports.ts";
import type { EngineClient } from "../client/client.ts";
import type { Node } from "../engine-api/node.ts";
import type { Service, ServiceSpec } from "../engine-api/service.ts";
import { ExitError } from "../exit.ts";
import { filterQuery } from "../flags/filter-flag.ts";
import { requestedPortOf } from "./publish-labels.ts";

/**
 * Throws if the spec restricts a port and a manager would ignore that: Docker's managers, and those
 * of earlier releases, accept the label and open the port. A current leader checks the workers.
 */
export async function checkAddressSupport(
  client: EngineClient,
  spec: ServiceSpec | undefined,
  stored?: ServiceSpec,
): Promise<void> {
  const before = new Set(restrictedPortKeys(stored));
  if (restrictedPortKeys(spec).every((key) => before.has(key))) return;
  const filters = filterQuery([["role", "manager"]]);
  const managers = unsupported(await client.get<Node[]>("/nodes", { filters }));
  if (managers.length > 0)
    throw new ExitError(restrictionRefusal(managers.map(({ name }) => name)));
}

/** Returns a line for standard error, or "" if all nodes support the services' restricted ports. */
export async function addressSupportWarning(
  client: EngineClient,
  services: readonly Service[],
): Promise<string> {
  const names = services
    .filter(({ Spec: spec }) => restrictedPortKeys(spec).length > 0)
    .map(({ ID: id, Spec: spec }) => spec.Name ?? id);
  if (names.length === 0) return "";
  const warning = unsupportedNodesWarning(names, unsupported(await client.get<Node[]>("/nodes")));
  return warning === undefined ? "" : `WARNING: ${warning}\n`;
}

function restrictedPortKeys(spec: ServiceSpec | undefined): readonly string[] {
  return (spec?.EndpointSpec?.Ports ?? [])
    .map(requestedPortOf)
    .filter((port) => hostSubnetsOf(spec?.Labels, port) !== undefined)
    .map((port) => JSON.stringify(port));
}

/** Omits nodes that have not described themselves yet. */
function unsupported(nodes: readonly Node[]): readonly UnsupportedNode[] {
  return nodes.flatMap(({ Description: { Hostname: name = "", Engine: engine }, Spec: spec }) =>
    name === "" || engine?.Labels?.[RESTRICTED_PORTS_LABEL] === "true"
      ? []
      : { name, isManager: spec.Role === "manager" },
  );
}
