import { OperationalError } from "../../base/errors.ts";
import type {
  Annotations,
  CheckStackRequest,
  FindOwnTaskRequest,
  PlanRequest,
  RemoveVolumeCopiesRequest,
  LockProjectRequest,
  UpdateProjectRequest,
} from "../../model/generated/types.ts";
import { checkExecTarget } from "../../model/access/rules/exec-rules.ts";
import {
  checkOwnProject,
  deny,
  ownStackOf,
  quoted,
  stackOf,
} from "../../model/access/rules/scope.ts";
import { volumeProblem } from "../../model/access/rules/volume-rules.ts";
import { serve, type CallContext, type Route, type UnaryHandler } from "../../system/rpc.ts";
import { deployerMethod } from "../../wire/deployer-methods.ts";
import {
  ChangesService,
  DeployersService,
  ProjectsService,
  StacksService,
  VolumesService,
} from "../../wire/generated/services.ts";
import { onBehalfOf } from "../control-api/control-deps.ts";
import { containerIdOf, findContainer } from "../passages/find-container.ts";
import type { ReadTx, Store, WriteTx } from "../store/store.ts";
import { stacksWith } from "./previews.ts";
import { previewsOf } from "./token-records.ts";
import { claimVolumes, factsOf } from "./deployer-facts.ts";
import { VOLUME_INVENTORIES } from "../volumes/volume-records.ts";
import { hasClient } from "../../model/task/one-off.ts";
import { confinedUpdate } from "../../model/access/rules/record-rules.ts";
import { reviewCall } from "./review-call.ts";
import { checkNotTaken } from "./fencing-store.ts";
import { PROJECTS } from "../replicated-store/records/project-records.ts";
import { isPattern } from "../../model/access/rules/patterns.ts";
import { MAX_STACKS } from "../../model/access/rules/role.ts";

const OWNED_KINDS = ["service", "network", "secret", "config"] as const;

type Targets = Partial<Record<`${(typeof OWNED_KINDS)[number]}Id`, string>>;

/** Serves those of `routes` that a deployer may call. Their store must be a `confiningStore`. */
export function deployerCalls(store: Store, routes: readonly Route[]): readonly Route[] {
  const ownRoutes = routes.flatMap(({ method, handler }) => {
    const own = deployerMethod(method);
    if (!own) return [];
    // The casts are safe: the path determines the types.
    return serve(own, async (request, context) => {
      const stacks = stacksOf(context);
      if (method.path === VolumesService.Remove.path) {
        const { name } = request as RemoveVolumeCopiesRequest;
        await store.update((tx) => claimVolume(tx, stacks, name), onBehalfOf(context));
      } else store.view((tx) => checkRequest(tx, stacks, method.path, request));
      const confined =
        method.path === ProjectsService.Update.path
          ? store.view((tx) => confinedRecord(tx, request as UpdateProjectRequest))
          : request;
      return (handler as UnaryHandler<unknown, unknown>)(confined, context);
    });
  });
  const findTask = serve(DeployersService.FindOwnTask, async (request, context) => ({
    containerId: store.view((tx) => ownContainerId(tx, stacksOf(context), request)),
  }));
  return [...ownRoutes, findTask, reviewCall(store)];
}

function stacksOf(context: CallContext): readonly string[] {
  return onBehalfOf(context).caller.stacks ?? deny("caller", "the call names no stacks");
}

/**
 * Refuses other stacks' objects before a route compares them with the request: its error would
 * confirm a guess of a secret's data. The transaction checks each write again.
 */
function checkRequest(tx: ReadTx, stacks: readonly string[], path: string, request: unknown): void {
  const checkTargets = (targets: Targets): void => {
    for (const kind of OWNED_KINDS) {
      const id = targets[`${kind}Id`];
      const stored = id === undefined ? undefined : tx[`${kind}s`].get(id);
      if (stored) checkedStackOf(tx, stacks, stored.spec.annotations);
    }
  };
  if (path === ChangesService.Plan.path) {
    const { cluster, volumes, nodes, services } = request as PlanRequest;
    if (cluster) deny("Cluster", "this needs the role admin");
    if (volumes.length > 0) deny("Volumes", "this needs the role admin");
    if (nodes.length > 0) deny("Nodes", "this needs the role admin");
    for (const { id } of services) checkTargets({ serviceId: id });
  } else if (path === StacksService.Check.path) {
    const { services } = request as CheckStackRequest;
    const byStack = new Map(services.map(({ annotations }) => [stackOf(annotations), annotations]));
    // Each new name costs a pass over the store.
    if (byStack.size > MAX_STACKS) deny("Services", `check at most ${MAX_STACKS} stacks at once`);
    for (const annotations of byStack.values()) checkedStackOf(tx, stacks, annotations);
  } else if (Object.values(ProjectsService).some((method) => method.path === path)) {
    const { name, take } = request as LockProjectRequest;
    checkOwnProject(stacksWith(tx, stacks, name), name);
    if (take) deny("Take", "this needs the role admin");
  } else checkTargets(request as Targets);
}

function checkedStackOf(tx: ReadTx, stacks: readonly string[], annotations: Annotations): string {
  return ownStackOf(stacksWith(tx, stacks, stackOf(annotations)), annotations);
}

/** Replaces the patterns by their previews. */
function existingStacks(tx: ReadTx, stacks: readonly string[]): readonly string[] {
  return [...stacks.filter((each) => !isPattern(each)), ...previewsOf(tx, stacks)];
}

function confinedRecord(tx: ReadTx, request: UpdateProjectRequest): UpdateProjectRequest {
  const { name: stack } = request;
  return confinedUpdate({ stack, facts: factsOf(tx) }, request, PROJECTS.get(tx, stack)?.state);
}

/** An owner never changes, so the check still holds while the nodes delete their copies. */
function claimVolume(tx: WriteTx, stacks: readonly string[], name: string): void {
  const scope = existingStacks(tx, stacks)
    .map((stack) => ({ stack, facts: factsOf(tx) }))
    .find((each) => volumeProblem(each, name) === undefined);
  if (!scope) deny("name", `${quoted(name)} is not a volume of ${stacks.join(" or ")}`);
  checkNotTaken(tx, scope.stack);
  claimVolumes(tx, scope, [name]);
}

function ownContainerId(
  tx: ReadTx,
  stacks: readonly string[],
  { container, taskId, forExec, forAttach }: FindOwnTaskRequest,
): string {
  const task =
    taskId === "" ? findContainer(tx, container, existingStacks(tx, stacks)) : tx.tasks.get(taskId);
  const id = typeof task === "object" ? containerIdOf(task) : undefined;
  if (typeof task !== "object" || id === undefined)
    throw new OperationalError("notFound", `No such container: ${quoted(container || taskId)}`);
  const scope = { stack: checkedStackOf(tx, stacks, task.serviceAnnotations), facts: factsOf(tx) };
  if (forAttach && !hasClient(task))
    deny("attach", "a deployer can attach only to the jobs of compose run");
  if (forExec)
    checkExecTarget(scope, task, VOLUME_INVENTORIES.get(tx, task.nodeId)?.otherNames ?? []);
  return id;
}
