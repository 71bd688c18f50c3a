import type { CommandContext } from "../../../../cli/command.ts";
import type { ReleaseDependency } from "../../../../model/generated/types.ts";
import { serviceNameOf } from "../../../../model/labels/stack-labels.ts";
import { dueRuns } from "../../../../model/projects/due-runs.ts";
import {
  planProject,
  withDueJobs,
  type ProjectPlan,
  type WantedService,
} from "../project/plan-project.ts";
import type { Deployment } from "./deploy-release.ts";
import type { HeldProject } from "../project/held-project.ts";
import { withHomesFirst } from "../../core/up/homes-first.ts";
import { dependenciesOf, type Services } from "../../core/up/order.ts";
import type { Project } from "../files/read-project.ts";
import type { CheckedStack } from "../stack/check-stack.ts";
import { certainlyReplaces, withDefaultGrace } from "../stack/default-grace.ts";
import { planService, type ServiceChange, type SpecInputs } from "../stack/service-change.ts";
import { keepDeployed } from "./keep-deployed.ts";
import { StackObserver } from "../project/stack-observer.ts";
import type { Replacements, ScopeFlags } from "../../core/up/select-services.ts";

export interface UpRequest extends Pick<ScopeFlags, "noRecreate">, Pick<Deployment, "isRelease"> {
  readonly project: Project;
  /** The project's services to deploy. */
  readonly started: Services;
  readonly recreated: Replacements["recreated"];
}

/** Compares the services of the files with those that run now. */
export async function planUp(
  context: CommandContext,
  held: HeldProject,
  { removed, ...inputs }: SpecInputs & Pick<CheckedStack, "removed">,
  { project, started: deployed, recreated, noRecreate, isRelease }: UpRequest,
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
    const planned = await planService(context, inputs, key, {
      current,
      resolveImage: "never",
      trust: held.trust,
      isRunning,
      isRecreated,
    });
    const change = withGraceIfReplaced(planned, isRecreated, inputs);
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
  return withDueJobs(plan, project.name, all);
}

function withGraceIfReplaced(
  change: ServiceChange,
  isRecreated: boolean,
  { namesOfNetworks }: SpecInputs,
): ServiceChange {
  const { current, isSame, onlyScales } = change;
  const isReplaced =
    !current ||
    isRecreated ||
    (!isSame && !onlyScales && certainlyReplaces(change.spec, current.Spec, namesOfNetworks));
  const spec = isReplaced ? withDefaultGrace(change.spec) : change.spec;
  return spec === change.spec ? change : { ...change, spec, isSame: false, onlyScales: false };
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
