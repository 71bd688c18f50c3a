import { createHash } from "node:crypto";
import { stringifyJson } from "../../../../base/json.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { isStopped } from "./stopped-spec.ts";
import { hasSameContainer } from "../stack/same-spec.ts";
import type { ServiceChange } from "../stack/service-change.ts";
import { isJobService } from "../../core/project/project-services.ts";
import { hasExited, needsRetry } from "./service-state.ts";
import {
  keepsTasks,
  planRollout,
  type Decision,
  type RolloutPlan,
  type ServiceFacts,
} from "../../core/up/plan-rollout.ts";
import { serviceNameOf } from "../../../../model/labels/stack-labels.ts";
import type {
  PendingChange,
  ProjectState,
  ReleaseDependency,
  LostRun,
} from "../../../../model/generated/types.ts";
import type { OrderedChange } from "./plan-stack.ts";
import { routeKeysOf } from "../../../../model/proxy/routes.ts";
import { hasTrigger } from "../../../../model/task/service-mode.ts";
import { sharedStorageOf } from "../../../../model/task/shared-storage.ts";
import { asMember } from "../../core/up/as-member.ts";
import { memberOrder } from "../../core/up/member-order.ts";
import { storageSpecOf } from "./changed-sources.ts";
import { poolNeedsOf } from "./pool-needs.ts";

/** A service as the files or a release define it. */
export interface WantedService extends Pick<ServiceFacts, "key" | "dependencies" | "isRecreated"> {
  readonly change: ServiceChange;
}

interface ComparedService extends WantedService, ServiceFacts {
  readonly name: string;
  readonly before: Observation | undefined;
  /** True once the leader has written the spec. */
  readonly isApplied?: boolean;
}

export type Step = ComparedService & Decision;

export interface ProjectPlan extends RolloutPlan<ComparedService> {
  readonly observed: ReadonlyMap<string, Observation>;
}

/** Returns the plan that `--plan` prints, and that `up` and `rollback` execute. Makes no request. */
export function planProject(
  wanted: readonly WantedService[],
  record: ProjectState | undefined,
  observed: ReadonlyMap<string, Observation>,
  due: readonly LostRun[] = [],
): ProjectPlan {
  const compared = wanted.map((each) => compare(each, observed));
  const repeated = wanted.flatMap(({ key, change: { current } }) =>
    current && due.some(({ job }) => job === key) ? dueChange(key, current) : [],
  );
  const pending = [...(record?.pending ?? []), ...repeated];
  // The first plan shows which members of a replicated database change. The second orders them.
  const servers = planRollout(compared, pending).steps.flatMap(asMember);
  const order = memberOrder(
    servers.filter(({ spec }) => sharedStorageOf(storageSpecOf(spec.TaskTemplate)).length > 0),
  );
  const plan = planRollout(
    compared.map((each) => ({ ...each, dependencies: order.get(each.key) ?? each.dependencies })),
    pending,
  );
  const steps = plan.steps.map((step) => {
    if (step.force) return { ...step, change: forced(step.change) };
    // An older manager would run the job for its new credentials.
    const keepsLogin = !record && step.action === "keep" && step.kind === "job";
    return keepsLogin ? { ...step, change: { ...step.change, headers: {} } } : step;
  });
  return { ...plan, steps, observed };
}

/** Marks the unselected jobs that a full deployment would run, so that `up` migrates after `up -V db`. */
export function withDueJobs(
  plan: ProjectPlan,
  stack: string,
  dependencies: readonly ReleaseDependency[],
): ProjectPlan {
  const { steps, observed } = plan;
  const pending = new Map(plan.pending.map((each) => [each.service, each]));
  const changed = new Set(
    steps.flatMap(({ key, state, force }) => (keepsTasks(state) && !force ? [] : key)),
  );
  const markDue = (key: string): boolean => {
    const job = observed.get(serviceNameOf(stack, key))?.service;
    if (!job || !isJobService(job) || steps.some((each) => each.key === key)) return false;
    pending.set(key, dueChange(key, job));
    return true;
  };
  // The iteration also visits the keys that it adds.
  for (const key of changed) {
    for (const { service, on, condition, restart } of dependencies) {
      if (on === key && restart && markDue(service)) changed.add(service);
      if (service === key && condition === "service_completed_successfully" && markDue(on))
        changed.add(on);
    }
  }
  return { ...plan, pending: [...pending.values()] };
}

/** Returns the entry with which the next deployment runs an unchanged job. */
function dueChange(key: string, job: Service): PendingChange {
  return { service: key, fingerprint: "", staleGeneration: generationOf(job), routes: [] };
}

/** Returns the plan's requests, with dependencies first. */
export function projectChanges({ steps }: Pick<ProjectPlan, "steps">): readonly OrderedChange[] {
  return steps.flatMap(({ action, change, after }) => {
    const dependsOn = steps.flatMap(({ key, name }) => (after.has(key) ? name : []));
    return action === "keep" ? [] : { ...change, dependsOn };
  });
}

function compare(wanted: WantedService, all: ReadonlyMap<string, Observation>): ComparedService {
  const { spec, current, isSame, onlyScales = false } = wanted.change;
  const name = spec.Name ?? "";
  const before = current && all.get(name);
  const jobKind = hasTrigger(spec.Labels) ? "scheduled" : "job";
  const kind = isJobService({ Spec: spec }) ? jobKind : "server";
  const stateOf = (observation: Observation): ServiceFacts["state"] => {
    if (!isSame) return onlyScales ? "scaled" : "different";
    if (kind === "scheduled" || !needsRetry(observation)) return "same";
    return hasExited(observation) ? "exited" : "failed";
  };
  const isStoppedGlobal = current?.Spec.Mode?.Global !== undefined && isStopped(current.Spec);
  const hash = createHash("sha256").update(stringifyJson([current?.Version ?? {}, spec]));
  return {
    ...wanted,
    name,
    before,
    kind,
    // The tasks that a stop has ended still count on their nodes, unless the restart policy replaces them.
    isRecreated:
      wanted.isRecreated || (isStoppedGlobal && !isStopped(spec)) || changesOnlyPort(wanted.change),
    routes: routeKeysOf(spec.Labels),
    pool: poolNeedsOf(spec),
    state: before ? stateOf(before) : "absent",
    generation: current ? generationOf(current) : "",
    fingerprint: hash.digest("base64url"),
  };
}

/** Without new tasks, nothing would check a route's new port before visitors get there. */
function changesOnlyPort({ spec, current }: ServiceChange): boolean {
  if (!current || LABELS.probe.read(spec.Labels) === "off") return false;
  const portsOf = ({ Labels: labels }: Service["Spec"]): readonly number[] =>
    LABELS.route.read(labels)?.map(({ port }) => port) ?? [];
  const before = portsOf(current.Spec);
  const after = portsOf(spec);
  const isMoved =
    before.some((port) => !after.includes(port)) && after.some((port) => !before.includes(port));
  return isMoved && hasSameContainer(spec, current.Spec);
}

function generationOf({ ID: id, JobStatus: job, Spec: spec }: Service): string {
  return `${id}.${job?.JobIteration?.Index ?? 0}.${spec.TaskTemplate.ForceUpdate ?? 0}`;
}

export function forced(change: ServiceChange): ServiceChange {
  const { TaskTemplate: task } = change.spec;
  const ForceUpdate = Number(task.ForceUpdate ?? 0) + 1;
  return { ...change, spec: { ...change.spec, TaskTemplate: { ...task, ForceUpdate } } };
}
