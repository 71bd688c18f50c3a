import { isDown } from "../../model/node/condition.ts";
import {
  conflictOf,
  gateRefusal,
  type Gate,
  type GatedNode,
  featureUses,
  gatesFor,
} from "../../model/node/feature-gate.ts";
import { makeService, type ServiceSpec as ModelSpec } from "../../model/generated/types.ts";
import type { Labels } from "../../model/labels/schema/label.ts";
import { supportChecks, supportWarnings } from "../../model/labels/schema/support-warnings.ts";
import { serviceSpec } from "../../api/json/service-spec/service-spec-json.ts";
import type { EngineClient } from "../client/client.ts";
import type { Node } from "../engine-api/node.ts";
import type { Service, ServiceSpec } from "../engine-api/service.ts";
import { ExitError } from "../exit.ts";
import { filterQuery } from "../flags/filter-flag.ts";

/**
 * Throws if the spec starts to use a feature that a manager would ignore: Docker's managers, and
 * those of 0.1.0, accept every label. A current leader checks the workers.
 */
export async function checkFeatureSupport(
  client: EngineClient,
  spec: ServiceSpec | undefined,
  stored?: ServiceSpec,
): Promise<void> {
  if (spec) await checkGateSupport(client, gatesFor(gatedSpec(spec), stored && gatedSpec(stored)));
}

export async function checkGateSupport(
  client: EngineClient,
  gates: readonly Gate[],
): Promise<void> {
  for (const gate of gates) {
    const filters = filterQuery([["role", "manager"]]);
    const managers = await client.get<Node[]>("/nodes", { filters });
    const refusal = gateRefusal(gate, managers.map(gatedNode));
    if (refusal !== undefined) throw new ExitError(refusal);
  }
}

/** Returns lines for standard error, or "" if all nodes support the features of the services. */
export async function featureSupportWarning(
  client: EngineClient,
  services: readonly Service[],
): Promise<string> {
  const uses = featureUses(
    services.map(({ ID: id, Spec: spec }) => makeService({ id, spec: gatedSpec(spec) })),
  );
  if (uses.length === 0) return "";
  const nodes = (await client.get<Node[]>("/nodes")).map(gatedNode);
  const conflicts = uses.flatMap((use) => conflictOf(use, nodes) ?? []);
  return conflicts.map(({ warning }) => `WARNING: ${warning}\n`).join("");
}

/** Names the nodes that would ignore the swarm's labels. The route for updates has no warnings. */
export async function swarmSupportWarnings(
  client: EngineClient,
  labels: Labels,
): Promise<readonly string[]> {
  const checks = supportChecks("cluster", labels);
  if (checks.length === 0) return [];
  return supportWarnings(checks, (await client.get<Node[]>("/nodes")).map(gatedNode));
}

/** Converts only the fields that gates read, because a newer daemon may use unknown values in others. */
function gatedSpec({ Name, Labels, EndpointSpec, TaskTemplate: task }: ServiceSpec): ModelSpec {
  const TaskTemplate = { ContainerSpec: { Labels: task.ContainerSpec?.Labels } };
  return serviceSpec.read({ Name, Labels, EndpointSpec, TaskTemplate }, "");
}

function gatedNode(node: Node): GatedNode {
  const { ID: id, Description: description, Spec: spec } = node;
  const { Hostname: hostname = "", Engine: engine } = description;
  return {
    id,
    hostname,
    isManager: spec.Role === "manager",
    isDown: isDown(node),
    labels: hostname === "" ? undefined : (engine?.Labels ?? {}),
  };
}
