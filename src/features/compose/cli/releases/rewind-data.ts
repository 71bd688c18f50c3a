import { listNames } from "../../../../base/text.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import { isScheduled } from "../../../../cli/progress/assess.ts";
import { humanDuration } from "../../../../cli/format/ago.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import {
  type ProjectData,
  type CutoverService,
  makeCutoverService,
  type Release,
  type ProjectImage,
} from "../../../../model/generated/types.ts";
import { pointTimeText } from "../../../../model/time.ts";
import { rewoundPaths } from "../../core/up/rewound-paths.ts";
import { projectData } from "../../json/project-json.ts";
import { WITH_ONE_OFFS, isOneOff, listStackObjects } from "../stack/stack-labels.ts";
import { afterStop, withApplied } from "../rollout/move-data.ts";
import {
  type DataStep,
  cutoverServiceOf,
  requireCutovers,
  runCutover,
} from "../rollout/watch-cutover.ts";
import type { ProjectPlan } from "../project/plan-project.ts";
import { isLive } from "../../../../cli/progress/wait-stopped.ts";
import { recordRemoval } from "../project/former-specs.ts";
import { isJobService } from "../../core/project/project-services.ts";
import type { Deployment } from "../rollout/deploy-release.ts";
import type { HeldProject } from "../project/held-project.ts";
import { projectPath } from "../project/project-client.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";

/** Throws unless the release's data can be brought back. */
export async function checkRewind(
  context: CommandContext,
  stack: string,
  release: number,
): Promise<ProjectData> {
  await requireCutovers(context);
  const path = `${projectPath(stack)}/releases/${release}/rewind`;
  const answer = await context.client.post<unknown>(path, {}, { query: { dryRun: true } });
  return escapeForTerminal(context.stdout, projectData.read(answer, ""));
}

export function rewindNotes(
  data: ProjectData,
  { restored, plan }: Pick<Deployment, "restored" | "plan">,
  nowMs: number,
): readonly string[] {
  const { point, untouched, users, privileged } = data;
  const { takenMs = 0, names = [] } = point ?? {};
  const span = humanDuration(nowMs - takenMs).toLowerCase();
  const line = (text: string, list: readonly string[]): readonly string[] =>
    list.length > 0 ? [`${text}: ${list.join(", ")}`] : [];
  return [
    `A rollback to release ${restored} stops the project, and rewinds ${names.join(", ")}.`,
    `It gives up the writes from ${pointTimeText(takenMs)} until now (${span}). The present data is kept.`,
    ...line("Not in that point, and left as it is", untouched),
    ...line(
      "Also restarts, because it mounts that data",
      users.filter((name) => !plan.observed.has(name)),
    ),
    ...line(
      "Removed until the next up, because it has not succeeded",
      failedJobs(plan, data).map(({ Spec }) => Spec.Name ?? ""),
    ),
    ...line("Keeps running, because only an admin can stop it", privileged),
  ];
}

/** Names the uses of unreleased code around the release's point. */
export function earlyNotes(chosen: Release, releases: readonly Release[]): readonly string[] {
  const next = releases.find(({ number }) => number > chosen.number);
  const newest = releases.at(-1);
  const { earlyMs, point } = chosen;
  if (!point) return [];
  const restore = (atMs: number): string =>
    `"skein volume restore ${point.names.join(" ")} --at ${pointTimeText(atMs)}"`;
  const notes: string[] = [];
  if (next && earlyMs === point.takenMs)
    notes.push(
      'That is before the next release: code or files that no release had were used then, as by "compose run". ' +
        `To get back the writes until release ${next.number}, then restore the last point that "skein volume history ${point.names[0]}" lists before it.`,
    );
  else if (earlyMs > 0 && earlyMs < point.takenMs)
    notes.push(
      `Unreleased code or files were already used at ${pointTimeText(earlyMs)}, as by "compose run" or a release that failed, and those changes stay. ` +
        `To undo them too, then run ${restore(earlyMs)}.`,
    );
  if (newest?.earlyMs)
    notes.push(
      `To undo only the "compose run" or "cp" since release ${newest.number}, run ${restore(newest.earlyMs)} instead.`,
    );
  return notes;
}

/** Returns the deployment that `rewindData` begins. */
export function withRewind(deployment: Deployment, data: ProjectData): Deployment {
  const removed = [...new Set([...deployment.removed, ...failedJobs(deployment.plan, data)])];
  return { ...deployment, removed, noPoint: true };
}

/** Has the leader stop the project, rewind its data, and start the release. Returns the rest of the deployment. */
export async function rewindData(
  context: CommandContext,
  held: HeldProject,
  deployment: Deployment,
  { data, images }: { readonly data: ProjectData; readonly images: readonly ProjectImage[] },
): Promise<Deployment> {
  const { observer, plan, restored, dependencies, removed } = deployment;
  const { stack } = observer;
  const step = {
    release: restored,
    title: `Rewinding ${listNames(data.point?.names ?? [])}`,
    failure: "cannot rewind the data",
    onDone({ kept }) {
      for (const [name, keptAs] of Object.entries(escapeForTerminal(context.stdout, kept)))
        context.stdout.write(
          `Rewound ${name}. Its former data is kept as ${keptAs} until you run "skein volume rm ${keptAs}"\n`,
        );
    },
  } satisfies DataStep;
  await recordRemoval(held, stack, removed);
  await held.update({ images });
  const specs = plan.steps.map(({ change }) => change.spec);
  await held.update({ paths: rewoundPaths(specs, data.point?.names ?? [], held.record?.paths) });
  const services = rewoundServices(plan, removed, await activeRuns(context, stack), data);
  const names = new Set(services.map(({ name }) => name));
  const steps = [{ ...step, services: [...names] }];
  await runCutover(context, { stack, steps, services, dependencies });
  return withApplied({ ...deployment, removed: [] }, names, names);
}

/** A container of `compose run` would continue with its code on the rewound data. */
async function activeRuns({ client }: CommandContext, stack: string): Promise<readonly string[]> {
  const query = { status: true };
  const all = await listStackObjects<Service>(client, "services", stack, {
    ...WITH_ONE_OFFS,
    query,
  });
  return all.flatMap((each) =>
    isOneOff(each) && each.ServiceStatus?.RunningTasks ? (each.Spec.Name ?? []) : [],
  );
}

function rewoundServices(
  { observed, steps }: ProjectPlan,
  removed: readonly Service[],
  runs: readonly string[],
  { users, privileged }: ProjectData,
): readonly CutoverService[] {
  const removedNames = removed.map(({ Spec }) => Spec.Name ?? "");
  const active = [...observed].flatMap(([name, { tasks }]) => (tasks.some(isLive) ? name : []));
  return [...new Set([...steps.map(({ name }) => name), ...removedNames, ...active, ...runs])]
    .filter((name) => !privileged.includes(name))
    .map((name) => {
      const change = steps.find((step) => step.name === name)?.change;
      return makeCutoverService({
        name,
        // A service without a volume can write through one that has it, or cache its data.
        stopRank: Number(users.includes(name)),
        isRemoved: removedNames.includes(name),
        ...(change && cutoverServiceOf(afterStop(change))),
      });
    });
}

/** Returns the jobs whose failure the rewind undoes. The rollback removes them, because any update would run them again. */
function failedJobs({ observed, steps }: ProjectPlan, data: ProjectData): readonly Service[] {
  const spared = [...data.privileged, ...steps.map(({ name }) => name)];
  return [...observed].flatMap(([name, each]) =>
    isUndone(each.service, data) && !each.assessment.converged && !spared.includes(name)
      ? each.service
      : [],
  );
}

function isUndone(service: Service, { point }: ProjectData): boolean {
  const isLater = Date.parse(service.UpdatedAt) >= (point?.takenMs ?? 0);
  return isLater && isJobService(service) && !isScheduled(service);
}
