import { deepEqual } from "../../../../base/object/deep-equal.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { PlannedNode, PlannedService } from "../../../../cli/plan/plan-types.ts";
import type { Config, Secret } from "../../../../cli/engine-api/stored-data.ts";
import type { Swarm } from "../../../../cli/engine-api/swarm.ts";
import { PROXY_ON, labelsAfter } from "../../../proxy/cli/proxy-switch.ts";
import { plannedObjects } from "../stack/dry-run.ts";
import type { CheckedStack } from "../stack/check-stack.ts";
import type { ServiceChange, SpecInputs } from "../stack/service-change.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { networkNames } from "../stack/stack-networks.ts";
import { listDataUses } from "../stack/stored-versions.ts";
import type { FreedPorts } from "../../../../cli/prompts/taken-ports.ts";
import { showPlan } from "../../../../cli/plan/show-plan.ts";
import { baseNameOf } from "../../../../model/labels/stack-versions.ts";
import type { ObjectChange } from "../../../../model/generated/types.ts";

export interface OrderedChange extends ServiceChange {
  /** The names of the services that the deployment waits for first. */
  readonly dependsOn?: readonly string[];
}

export interface StackPlanOptions {
  /** Returns the requests that the deployment would send for its services, in order. */
  readonly changesOf: (inputs: SpecInputs & CheckedStack) => Promise<readonly OrderedChange[]>;
  readonly prune: boolean;
  /** True if a change displaces the oldest release of a project. */
  readonly isRelease?: boolean;
  readonly enablesProxy?: boolean;
  readonly nodes?: readonly PlannedNode[];
  readonly objects?: readonly ObjectChange[];
  readonly freed?: FreedPorts | undefined;
}

/** Prints the plan of a deployment. The data of secrets and configs is not sent. */
export async function planStack(
  context: CommandContext,
  checked: CheckedStack,
  { changesOf, prune, freed, ...options }: StackPlanOptions,
): Promise<void> {
  const { isRelease = false, enablesProxy, nodes = [], objects = [] } = options;
  const { client } = context;
  const { created, stackContext } = await plannedObjects(client, checked.planned, checked.data);
  const namesOfNetworks = await networkNames(client);
  const changes = await changesOf({ ...checked, stackContext, namesOfNetworks });
  const updatedIds = changes.flatMap(({ current, spec }) =>
    deepEqual(spec, current?.Spec) ? [] : current?.ID,
  );
  if (isRelease && changes.some(({ isSame }) => !isSame)) updatedIds.push("");
  const lasting = (await listDataUses(client))
    .filter((use) => !checked.removed.some(({ ID: id }) => id === use.serviceId))
    .filter((use) => !(use.endsWithUpdate && updatedIds.includes(use.serviceId)));
  const used = new Set(lasting.map(({ id }) => id));
  const removed: ObjectChange[] = [];
  for (const kind of ["secrets", "configs"] as const) {
    for (const { id } of stackContext[kind].values()) used.add(id);
    const stored = await listStackObjects<Secret | Config>(client, kind, stackContext.stack);
    for (const { ID: id, Spec: spec } of stored) {
      const base = baseNameOf(spec.Name, spec.Labels);
      if (!used.has(id) && (prune || checked.data[kind].some((each) => each.base === base)))
        removed.push({ kind: kind.slice(0, -1), name: spec.Name, action: "remove", fields: [] });
    }
  }
  const stack = { RemovedServiceIDs: checked.removed.map(({ ID: id }) => id), ...created };
  const cluster = enablesProxy && {
    Cluster: { Labels: labelsAfter(await client.get<Swarm>("/swarm"), PROXY_ON) },
  };
  await showPlan(
    context,
    { ...cluster, Nodes: nodes, Stack: stack, Services: changes.map(plannedService) },
    { objects: [...objects, ...removed] },
    freed,
  );
}

export function plannedService({ current, spec, dependsOn = [] }: OrderedChange): PlannedService {
  return current
    ? { Action: "update", ID: current.ID, Spec: spec, DependsOn: dependsOn }
    : { Action: "create", Spec: spec, DependsOn: dependsOn };
}
