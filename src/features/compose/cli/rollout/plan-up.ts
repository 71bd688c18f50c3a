import type { CommandContext } from "../../../../cli/command.ts";
import type { ReleaseDependency } from "../../../../model/generated/types.ts";
import { serviceNameOf } from "../../../../model/labels/stack-labels.ts";
import { dueRuns } from "../../../../model/projects/due-runs.ts";
import { dataMover } from "./move-data.ts";
import type { DataStep } from "./watch-cutover.ts";
import {
  planProject,
  withDueJobs,
  type ProjectPlan,
  type WantedService,
} from "../project/plan-project.ts";
import { deployRelease, type Deployment } from "./deploy-release.ts";
import type { HeldProject } from "../project/held-project.ts";
import { inheritedServices } from "./release-services.ts";
import { withHomesFirst } from "../../core/up/homes-first.ts";
import { dependenciesOf, type Services } from "../../core/up/order.ts";
import type { Project } from "../files/read-project.ts";
import type { CheckedStack } from "../stack/check-stack.ts";
import { planService, type SpecInputs } from "../stack/service-change.ts";
import { keepDeployed } from "./keep-deployed.ts";
import { reportRunningScripts } from "./report-scripts.ts";
import { StackObserver } from "../project/stack-observer.ts";
import { reportUnsavedWrites } from "./redis-logs.ts";
import { reportFailedHooks } from "../project/report-hooks.ts";
import { reportOmissions } from "./report-omissions.ts";
import { reportSharedNodes } from "./report-shared-nodes.ts";
import { initialPasswordWarning } from "../../core/up/initial-passwords.ts";

export interface UpRequest
  extends
    Pick<CheckedStack, "removed">,
    Pick<Deployment, "timeout" | "isRelease" | "noPoint" | "servesUntilEnd" | "patienceMs"> {
  readonly held: HeldProject;
  readonly moves?: readonly DataStep[];
  /** Stops Compose, when only the last changes are left to move. */
  readonly stopOthers?: (() => Promise<void>) | undefined;
  readonly project: Project;
  /** The project's services to deploy. */
  readonly deployed: Services;
  /** Services whose tasks are replaced even if they are unchanged. */
  readonly recreated: ReadonlySet<string>;
  /** Deployed services keep their settings. */
  readonly noRecreate?: boolean;
  /** Called before the rollout of a release in which a service wants a pool. */
  readonly onPools?: () => void;
  readonly onReleased?: (plan: ProjectPlan) => void;
}

/** Reads the cluster's state once, and plans the services of the files. */
export async function planUp(
  context: CommandContext,
  inputs: SpecInputs,
  { held, project, deployed, removed, recreated, noRecreate, isRelease }: UpRequest,
  observer = new StackObserver(context.client, project.name),
): Promise<ProjectPlan> {
  const observed = await observer.all();
  const isNew = (key: string): boolean => !observed.has(serviceNameOf(project.name, key));
  const ordered = withHomesFirst(project, deployed, isNew);
  const wanted: WantedService[] = [];
  for (const key of deployed.keys()) {
    const { service: stored, assessment } = observed.get(serviceNameOf(project.name, key)) ?? {};
    const current = removed.some(({ ID: id }) => id === stored?.ID) ? undefined : stored;
    const isRunning = assessment?.converged === true;
    const isRecreated = recreated.has(key);
    const change = await planService(context, inputs, key, {
      current,
      resolveImage: "never",
      trust: held.trust,
      isRunning,
      isRecreated,
    });
    const dependencies = dependenciesOf(ordered, key);
    wanted.push({ key, change, dependencies, isRecreated });
  }
  const all = allDependencies(project.model.services);
  // A `run` may only be a look at the restored data.
  const due = isRelease === false ? [] : dueRuns(held.lostRuns, all);
  const plan = planProject(
    noRecreate ? wanted.map(keepDeployed) : wanted,
    held.record,
    observed,
    due,
  );
  warnOfPasswords(context, plan);
  return withDueJobs(plan, project.name, all);
}

function warnOfPasswords({ stderr }: CommandContext, { steps }: ProjectPlan): void {
  for (const { name, kind, action, change } of steps) {
    if (kind !== "server" || action === "keep") continue;
    const before = change.current?.Spec.TaskTemplate.ContainerSpec;
    const after = change.spec.TaskTemplate.ContainerSpec;
    const warning = before && after && initialPasswordWarning(name, before, after);
    if (warning) stderr.write(`WARNING: ${warning}\n`);
  }
}

export async function executeUp(
  context: CommandContext,
  inputs: SpecInputs,
  request: UpRequest,
  prepare: Deployment["prepare"],
): Promise<void> {
  const { held, project } = request;
  const observer = new StackObserver(context.client, project.name);
  const [plan, commit] = await Promise.all([
    planUp(context, inputs, request, observer),
    gitCommitOf(context, project.folder),
  ]);
  const { services } = project.model;
  const inherited = inheritedServices(project.name, plan, [...services.keys()]);
  const release = { commit, restored: 0, inherited, dependencies: allDependencies(services) };
  if (request.isRelease !== false && plan.steps.some(({ pool }) => pool)) request.onPools?.();
  await deployRelease(context, held, {
    ...request,
    ...release,
    observer,
    plan,
    prepare,
    cutOver: dataMover(context, request.moves, request.stopOthers),
  });
  if (request.isRelease === false) return;
  request.onReleased?.(plan);
  const replaced = plan.steps.flatMap(({ name, action, before }) =>
    action === "keep" || !before ? [] : { name, tasks: before.tasks },
  );
  await reportFailedHooks(context, project.name, replaced);
  reportUnsavedWrites(context, plan.steps);
  await reportOmissions(context, plan.steps);
  await reportRunningScripts(context, plan.steps, observer);
  await reportSharedNodes(context, observer);
}

export function allDependencies(services: Services): readonly ReleaseDependency[] {
  return [...services.keys()].flatMap((service) =>
    [...dependenciesOf(services, service)].map(([on, each]) => ({ service, on, ...each })),
  );
}

/** Returns "" without git or outside a repository. Uncommitted changes add "-dirty". */
export async function gitCommitOf(context: CommandContext, folder: string): Promise<string> {
  const status = ["status", "--porcelain=v2", "--branch", "--untracked-files=no"];
  // Without the first flag, `sudo skein up` would leave an index that belongs to root.
  const args = ["--no-optional-locks", "-c", "core.fsmonitor=", "-C", folder, ...status];
  const { stdout } = await context.runProgram("git", args, "").catch(() => ({ stdout: "" }));
  const hash = /^# branch\.oid ([0-9a-f]{12})/m.exec(stdout)?.[1];
  return hash === undefined ? "" : hash + (/^[12u] /m.test(stdout) ? "-dirty" : "");
}
