import { NodeRole } from "../model/generated/types.ts";
import type { Identity } from "../system/rpc.ts";

// Organizational unit (OU) for each role. Source: swarmkit ca/certificates.go.
const UNITS: readonly (readonly [NodeRole, string])[] = [
  [NodeRole.WORKER, "swarm-worker"],
  [NodeRole.MANAGER, "swarm-manager"],
];

/** TLS server name of the CA service, included in manager certificates. */
export const CA_SERVER_NAME = "swarm-ca";
/** TLS server name of all other services. */
export const MANAGER_SERVER_NAME = "swarm-manager";

export function unitOf(role: NodeRole): string {
  return role === NodeRole.MANAGER ? "swarm-manager" : "swarm-worker";
}

/** Returns the DNS names of a node's certificate. */
export function serverNamesOf({ nodeId, role }: Identity): readonly string[] {
  return [unitOf(role), nodeId, ...(role === NodeRole.MANAGER ? [CA_SERVER_NAME] : [])];
}

export function roleOfUnit(unit: string): NodeRole | undefined {
  return UNITS.find(([, name]) => name === unit)?.[0];
}

/** Subject fields that identify a node. Node.js returns an array for repeated fields. */
export interface SubjectNames {
  readonly CN?: string | readonly string[];
  readonly OU?: string | readonly string[];
  readonly O?: string | readonly string[];
}

/** Returns undefined if the subject does not identify a node. */
export function identityOfSubject({ CN, OU, O }: SubjectNames): Identity | undefined {
  const [nodeId, role, organization] = [first(CN), roleOfUnit(first(OU)), first(O)];
  return nodeId === "" || role === undefined || organization === ""
    ? undefined
    : { nodeId, role, organization };
}

function first(value: string | readonly string[] | undefined): string {
  return typeof value === "string" ? value : (value?.[0] ?? "");
}
