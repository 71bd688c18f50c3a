import { unreachable } from "../../../base/assert.ts";
import { applyNodeSpec, removeNodeAtOnce } from "../../../manager/control-api/nodes.ts";
import {
  createService,
  newService,
  removeService,
  updateService,
} from "../../../manager/control-api/services/services.ts";
import {
  MAX_OBJECTS,
  applyStack,
  withNetworkIds,
} from "../../../manager/control-api/services/stacks.ts";
import { planChange } from "../manager/plan.ts";
import type { WriteTx } from "../../../manager/store/store.ts";
import { invalid, notFound } from "../../../manager/validation/refuse.ts";
import { validateServiceSpec } from "../../../manager/validation/validate-service.ts";
import {
  ServiceChange_Action,
  UpdateServiceRequest_Rollback,
  makeCheckStackRequest,
  makeUpdateServiceRequest,
  type ChangePlan,
  type NodeChange,
  type ObjectChange,
  type PlanRequest,
  type ServiceChange,
} from "../../../model/generated/types.ts";
import { newId } from "../../../system/entropy.ts";
import type { ChangeDeps } from "./change-deps.ts";
import { describeNode, describePlan, describeService } from "./describe-plan.ts";
import { promoteCanary, restoreRevision } from "../../../manager/control-api/services/rollouts.ts";
import { confinedTx } from "../../../manager/access/confined-tx.ts";
import { overrideWarnings } from "../../../model/labels/autoscaling.ts";
import { requestRun } from "../../../manager/control-api/services/jobs.ts";
import { startRequestedRunNow } from "../../../manager/leader/automation/schedules.ts";
import { changeCluster, loadProxyPlanner } from "./plan-proxy.ts";
import { UNCHECKED_MOVE, moveVolumes, afterMoves } from "./plan-volume-moves.ts";
import type { Caller } from "../../../model/access/caller.ts";

/** Rejects with the error that the real request would get. */
export async function planRequest(
  deps: ChangeDeps,
  request: PlanRequest,
  signal: AbortSignal,
  { stacks, domain }: Pick<Caller, "stacks" | "domain"> = {},
): Promise<ChangePlan> {
  const { store, clock } = deps;
  const { cluster, volumes, nodes, services, stack = makeCheckStackRequest() } = request;
  const { networks, secrets, configs, removedServiceIds } = stack;
  const lists = [volumes, nodes, services, networks, secrets, configs, removedServiceIds];
  if (lists.flat().length > MAX_OBJECTS)
    invalid(`The change is too large: a plan covers at most ${MAX_OBJECTS} objects`, "tooLarge");
  const warnings = volumes.length > 0 ? [UNCHECKED_MOVE] : [];
  for (const { id, spec } of services) {
    const stored = store.view((tx) => tx.services.get(id)?.spec);
    if (spec) validateServiceSpec(spec, stored?.annotations.labels, stored);
    if (spec && stored)
      warnings.push(
        ...overrideWarnings(spec, stored).map((text) => `${stored.annotations.name}: ${text}.`),
      );
    await clock.sleep(0, signal); // Templates can be slow to expand.
  }
  const changeProxy = await loadProxyPlanner(deps, cluster);
  let objects: readonly ObjectChange[] = [];
  const change = (batch: WriteTx): void => {
    const tx = stacks ? confinedTx(batch, { stacks, domain }, "plan") : batch;
    const settings = cluster ? changeCluster(tx, cluster) : [];
    const moved = moveVolumes(tx, deps, volumes);
    objects = [
      ...settings,
      ...moved,
      ...nodes.flatMap((each) => changeNode(tx, deps, afterMoves(each, moved))),
      ...changeStack(tx, deps, { ...stack, services: [] }),
      ...services.flatMap((each) => changeService(tx, deps, each)),
    ];
    if (objects.length > 0) objects = [...objects, ...changeProxy(batch)];
  };
  const dependencies = new Map(
    services.map(({ spec, dependsOn }) => [spec?.annotations.name ?? "", dependsOn]),
  );
  const plan = await planChange(deps, store.beginBatch(), change, signal, dependencies);
  return store.view((tx) =>
    describePlan(tx, objects, { ...plan, notes: [...plan.notes, ...warnings] }),
  );
}

function changeNode(
  tx: WriteTx,
  { clock, members }: ChangeDeps,
  { id, spec, force }: NodeChange,
): readonly ObjectChange[] {
  const node = tx.nodes.get(id) ?? notFound("node", id);
  // Constraints read the role, which follows the desired one.
  if (spec) applyNodeSpec(tx, { ...node, role: spec.desiredRole }, spec, members());
  else removeNodeAtOnce(tx, node, members(), { force, nowMs: clock.wallMs() });
  return describeNode(tx, node, spec);
}

function changeStack(
  tx: WriteTx,
  { clock }: ChangeDeps,
  stack: NonNullable<PlanRequest["stack"]>,
): readonly ObjectChange[] {
  const removed = stack.removedServiceIds.flatMap((id) =>
    describeService(tx, tx.services.get(id) ?? notFound("service", id), undefined),
  );
  for (const id of new Set(stack.removedServiceIds)) removeService(tx, id);
  const [problem] = applyStack(tx, stack, clock.wallMs());
  if (problem) invalid(problem.message);
  const created = (["network", "secret", "config"] as const).flatMap((kind) =>
    stack[`${kind}s`].map(({ annotations: { name } }) => ({
      kind,
      name,
      action: "create",
      fields: [],
    })),
  );
  return [...removed, ...created];
}

function changeService(
  tx: WriteTx,
  { clock, entropy }: ChangeDeps,
  { action, id, spec: written, revision, replace }: ServiceChange,
): readonly ObjectChange[] {
  const nowMs = clock.wallMs();
  const spec = written && withNetworkIds(tx, written);
  if (action === ServiceChange_Action.CREATE) {
    const service = newService(newId(entropy), spec ?? invalid("Spec is required"), nowMs);
    createService(tx, service, service.spec);
    return describeService(tx, undefined, tx.services.get(service.id));
  }
  const before = tx.services.get(id) ?? notFound("service", id);
  const request = makeUpdateServiceRequest({ serviceId: id, serviceVersion: before.meta.version });
  switch (action) {
    case ServiceChange_Action.UPDATE:
      updateService(tx, { ...request, spec: spec ?? invalid("Spec is required") }, nowMs);
      break;
    case ServiceChange_Action.ROLLBACK: {
      const rollback = UpdateServiceRequest_Rollback.PREVIOUS;
      if (revision > 0) restoreRevision(tx, id, revision, nowMs);
      else updateService(tx, { ...request, spec: before.spec, rollback }, nowMs);
      break;
    }
    case ServiceChange_Action.PROMOTE:
      promoteCanary(tx, id, nowMs);
      return [
        { kind: "service", name: before.spec.annotations.name, action: "promote", fields: [] },
      ];
    case ServiceChange_Action.RUN:
      requestRun(tx, { serviceId: id, replace }, "a plan");
      startRequestedRunNow(tx, id, Math.floor(nowMs));
      return [{ kind: "job", name: before.spec.annotations.name, action: "run", fields: [] }];
    default:
      unreachable(action);
  }
  return describeService(tx, before, tx.services.get(id));
}
