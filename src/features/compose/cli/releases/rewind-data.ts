import { errorCodeOf, messageOf } from "../../../../base/errors.ts";
import { listNames } from "../../../../base/text.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import { isScheduled } from "../../../../cli/progress/assess.ts";
import { EXIT, ExitError } from "../../../../cli/exit.ts";
import { humanDuration } from "../../../../cli/format/ago.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import {
  makeRelease,
  type PendingChange,
  type ProjectData,
} from "../../../../model/generated/types.ts";
import { CURRENT_RELEASE } from "../../../../model/node/protocol-level.ts";
import { RESULTS } from "../../../../model/projects/releases.ts";
import { instantText } from "../../../../model/time.ts";
import { projectData } from "../../json/project-json.ts";
import { stopServices } from "../commands/stop-services.ts";
import { isStopped } from "../commands/stopped-spec.ts";
import {
  dueChange,
  planProject,
  type ProjectPlan,
  type WantedService,
} from "../plan/plan-project.ts";
import { isLive } from "../stack/remove-stack.ts";
import { composeNameOf, isJobService } from "../up/project-services.ts";
import type { Deployment } from "./deploy-release.ts";
import type { HeldProject } from "./held-project.ts";
import { projectPath } from "./project-client.ts";
import { takePoint } from "./release-point.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";

/** Throws unless the release's data can be brought back. */
export function checkRewind(
  context: CommandContext,
  stack: string,
  release: number,
): Promise<ProjectData> {
  return postRewind(context, stack, release, true).catch((error: unknown) => {
    if (errorCodeOf(error) !== "notFound") throw error;
    return refuse(`--data: upgrade the managers to ${CURRENT_RELEASE} or newer`);
  });
}

export function rewindNotes(
  data: ProjectData,
  { restored, plan }: Deployment,
  nowMs: number,
): readonly string[] {
  const { point, untouched, users, privileged } = data;
  const { takenMs = 0, names = [] } = point ?? {};
  const span = humanDuration(nowMs - takenMs).toLowerCase();
  const line = (text: string, list: readonly string[]): readonly string[] =>
    list.length > 0 ? [`${text}: ${list.join(", ")}`] : [];
  return [
    `A rollback to release ${restored} stops the project, and rewinds ${names.join(", ")}.`,
    `It gives up the writes from ${instantText(takenMs)} until now (${span}). The present data is kept.`,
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

/** Stops the project and rewinds its data. Returns the changes that start the release. */
export async function rewindData(
  context: CommandContext,
  held: HeldProject,
  deployment: Deployment,
  data: ProjectData,
): Promise<Pick<Deployment, "plan" | "removed">> {
  const { observer, plan, commit, restored, inherited, dependencies } = deployment;
  const { stack } = observer;
  const release = makeRelease({
    commit,
    restored,
    inherited,
    withData: true,
    result: RESULTS.running,
  });
  // Recorded first, so that a repeated command finds its target, and any later `up` migrates.
  const record = (observed: ProjectPlan["observed"]): Promise<void> =>
    held.report(release, { pending: withUndoneJobs(held, stack, observed, data) }, dependencies);
  await record(plan.observed);
  try {
    await stopProject(context, deployment, data);
    // One more point could displace that of an older release.
    if (held.releases.at(-2)?.number === restored)
      await takePoint(context, { stack, plan, removed: [], isRollback: true });
    await record(await observer.all());
    context.stdout.write(`Rewinding ${listNames(data.point?.names ?? [])}\n`);
    const { kept } = await postRewind(context, stack, restored, false);
    for (const [name, keptAs] of Object.entries(kept))
      context.stdout.write(
        `Rewound ${name}. Its former data is kept as ${keptAs} until you run "skein volume rm ${keptAs}"\n`,
      );
  } catch (cause) {
    const advice = `The project may be stopped. Run '${context.program} rollback --data' again to finish, or omit --data to start it on the data as it is`;
    if (context.interrupt.aborted) throw new ExitError(advice, EXIT.interrupted, { cause });
    throw new ExitError(`${messageOf(cause)}\n${advice}`, EXIT.failed, { cause });
  }
  const observed = await observer.all();
  const wanted = plan.steps.map((step) => afterStop(step, observed));
  const removed = [...deployment.removed, ...failedJobs(plan, data)];
  return {
    plan: planProject(wanted, held.record, observed),
    removed: [...new Map(removed.map((each) => [each.ID, each])).values()],
  };
}

/** A service without a volume can write through one that has it, or cache its data. It stops first. */
async function stopProject(
  context: CommandContext,
  { observer: { stack }, plan, removed }: Deployment,
  { users, privileged }: ProjectData,
): Promise<void> {
  const isRedeployed = (name: string): boolean =>
    plan.steps.some((step) => step.name === name) || removed.some(({ Spec }) => Spec.Name === name);
  const active = [...plan.observed].filter(
    ([name, { tasks }]) => !privileged.includes(name) && (isRedeployed(name) || tasks.some(isLive)),
  );
  for (const isUser of [false, true]) {
    const services = active.flatMap(([name, { service }]) =>
      users.includes(name) === isUser ? service : [],
    );
    await stopServices(context, services, { stack, graph: new Map() });
  }
}

/** Marks the jobs that have run since the point, so that the next `up` runs them even if they are unchanged. */
function withUndoneJobs(
  { record }: HeldProject,
  stack: string,
  observed: ProjectPlan["observed"],
  data: ProjectData,
): readonly PendingChange[] {
  const pending = new Map(record?.pending.map((each) => [each.service, each]));
  for (const { service } of observed.values()) {
    const key = composeNameOf(stack, service);
    if (isUndone(service, data)) pending.set(key, dueChange(key, service));
  }
  return [...pending.values()];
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

function afterStop(
  wanted: WantedService,
  observed: ReadonlyMap<string, Observation>,
): WantedService {
  const { change } = wanted;
  const current = change.current && observed.get(change.spec.Name ?? "")?.service;
  if (!current || !isStopped(current.Spec)) return wanted;
  return { ...wanted, change: { ...change, current, isSame: false } };
}

async function postRewind(
  { client, stdout }: CommandContext,
  stack: string,
  release: number,
  dryRun: boolean,
): Promise<ProjectData> {
  const path = `${projectPath(stack)}/releases/${release}/rewind`;
  const answer = await client.post<unknown>(path, {}, { query: { dryRun } });
  return escapeForTerminal(stdout, projectData.read(answer, ""));
}
