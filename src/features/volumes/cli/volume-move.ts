import { OperationalError, errorCodeOf } from "../../../base/errors.ts";
import { defineCommand, PLAN_FLAG, type CommandContext, refuse } from "../../../cli/command.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import { ENDED_STATES, type Task } from "../../../cli/engine-api/task.ts";
import { EXIT, ExitError } from "../../../cli/exit.ts";
import { filterQuery } from "../../../cli/flags/filter-flag.ts";
import { switchFlag } from "../../../cli/flags/flag.ts";
import { formatBytes } from "../../../cli/format/quantity.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import { inBackground, isTransient, poll } from "../../../cli/progress/poll.ts";
import { SERVICE_STALL_MS } from "../../../cli/progress/stall-detector.ts";
import { TransferBar } from "../../../cli/progress/transfer-bar.ts";
import { observe, waitForService } from "../../../cli/progress/wait.ts";
import { showPlan } from "../../../cli/plan/show-plan.ts";
import { deleteOldCopies } from "./old-copies.ts";
import { drainNode, getVolumes, moveVolume, volumesAt } from "./volume-client.ts";
import type { VolumeProgress } from "../../../model/generated/types.ts";
import { awaitProtection } from "./await-protection.ts";
import { requireConsent } from "../../../cli/prompts/confirm.ts";

const RETRY_MS = 500;
/** A request that has lasted this long had reached the leader. */
const LONG_CALL_MS = 14_000;

export const move = defineCommand({
  name: "move",
  usage: "[OPTIONS] VOLUME [NODE]",
  summary: "Move a volume or directory and its services to another node",
  details:
    "Copies and verifies the files, stops the services for the last changes, and starts them on NODE. Other " +
    "volumes that they mount go along, and so does the rest of a project's pool. Without NODE, their standby is chosen, or else a node with room and few tasks. " +
    "The old copy becomes their standby, or else stays, marked as superseded. After an interruption, the services start on the old node.",
  examples: [
    ["skein volume move db host3", "Move a database to host3"],
    ["skein volume move --replace db host2", "Move it back, over the copy that it left there"],
    [
      "skein volume move --join uploads host2",
      "Let it fail over together with its project's data on host2",
    ],
  ],
  seeAlso: ["skein volume rm --superseded   delete the old copy"],
  arity: { least: 1, most: 2 },
  shortNames: { of: "volume", in: "first" },
  flags: {
    replace: switchFlag(
      "replace",
      "Overwrite a superseded copy on NODE instead of renaming it, or rename a directory that is in the way",
    ),
    join: switchFlag(
      "join",
      "Also move it into its project's pool on NODE, or on its home. It loses its history",
    ),
    deleteOld: switchFlag("delete-old", "Delete the old copy once the services run on NODE"),
    detach: switchFlag("detach", "Do not wait for the services to start", { short: "d" }),
    plan: PLAN_FLAG,
  },
  run: async (
    context,
    { replace, join, deleteOld, detach = false, plan = false },
    [name = "", node],
  ) => {
    if (plan && join) refuse("--plan cannot show --join: omit one of them");
    if (deleteOld && (detach || plan))
      refuse("--delete-old cannot be used with --detach or --plan: omit one of them");
    if (plan) return showPlan(context, { Volumes: [{ Name: name, Node: node, Replace: replace }] });
    const before = deleteOld && (await getVolumes(context.client));
    const { services, volumes } = await moveAndShow(
      context,
      name,
      { node, replace, join },
      !deleteOld,
    );
    if (!detach) await waitForAll(context, services);
    if (before)
      await deleteOldCopies(
        context,
        before.filter((each) => volumes.includes(each.name)),
      );
    if (!detach && join) await awaitProtection(context, volumes);
  },
});

/** Returns the names of the node's volumes that services use. */
export async function usedVolumesAt(
  { client }: CommandContext,
  node: string,
): Promise<readonly string[]> {
  const volumes = await volumesAt(client, node);
  return volumes.flatMap(({ name, services: users }) => (users.length > 0 ? name : []));
}

/** Has the leader move the node's volumes and drain it, and shows the progress. */
export async function moveVolumesOff(context: CommandContext, node: string): Promise<void> {
  const { client, program, stderr } = context;
  const interrupted = inBackground(
    `${program} node update --availability active ${node}`,
    "cancel it",
  );
  const follow = async (): Promise<Partial<VolumeProgress>> => {
    const startMs = context.clock.monotonicMs();
    const last = await showSteps(context, drainNode(client, node), "drained").catch(
      (error: unknown) => {
        // `poll` would count the time of a long move as an outage.
        if (!isTransient(error) || context.clock.monotonicMs() - startMs < LONG_CALL_MS)
          throw error;
      },
    );
    return last ?? {};
  };
  try {
    await poll(
      context,
      { intervalMs: RETRY_MS, interrupted },
      follow,
      ({ step }) => step === "drained",
    ).catch((error: unknown) => {
      if (errorCodeOf(error) !== "notFound") throw error;
      return moveEach(context, node);
    });
  } catch (error) {
    if (isTransient(error))
      stderr.write("The leader may continue: repeat the command to follow it.\n");
    else if (!context.interrupt.aborted)
      stderr.write(`The availability of ${node} was not changed.\n`);
    throw error;
  }
}

/** The leader of an earlier release only moves single volumes. */
async function moveEach(context: CommandContext, node: string): Promise<void> {
  const moved = new Set<string>();
  for (const name of await usedVolumesAt(context, node)) {
    if (moved.has(name)) continue;
    const result = await moveAndShow(context, name, {});
    for (const each of result.volumes) moved.add(each);
    await waitForAll(context, result.services);
  }
}

export async function moveAndShow(
  context: CommandContext,
  name: string,
  query: Parameters<typeof moveVolume>[2],
  advises = true,
): Promise<VolumeProgress> {
  const last = await showSteps(
    context,
    confirmedMove(context, name, query),
    "moved",
    advises,
  ).catch((error: unknown) => {
    if (errorCodeOf(error) !== "cancelled") throw error;
    throw new ExitError(`Interrupted. ${whereNow(name)}`, EXIT.interrupted, { cause: error });
  });
  if (last) return last;
  throw new OperationalError("unavailable", `The daemon is stopping. ${whereNow(name)}`);
}

/** On a terminal, the leader stops at a warning. The move begins again with the user's consent. */
async function* confirmedMove(
  context: CommandContext,
  name: string,
  query: Parameters<typeof moveVolume>[2],
): AsyncGenerator<VolumeProgress> {
  const stopAtWarning = context.ask && true;
  let isStopped = false;
  for await (const progress of moveVolume(context.client, name, { ...query, stopAtWarning })) {
    yield progress;
    isStopped = stopAtWarning === true && progress.step === "warning";
    if (isStopped) break;
  }
  if (!isStopped) return;
  await requireConsent(context, "Move it anyway?");
  for await (const progress of moveVolume(context.client, name, query))
    if (progress.step !== "warning") yield progress;
}

/** Returns undefined if the steps end before `lastStep`. */
async function showSteps(
  { stdout, clock }: CommandContext,
  steps: AsyncIterable<VolumeProgress>,
  lastStep: string,
  advises = true,
): Promise<VolumeProgress | undefined> {
  let bar: TransferBar | undefined;
  let step = "";
  let hasFirstPass = false;
  try {
    for await (const progress of steps) {
      if (progress.step !== step || step === "waiting") {
        bar?.erase();
        stdout.write(stepText(escapeForTerminal(stdout, progress), step, hasFirstPass, advises));
      }
      step = progress.step;
      if (step === lastStep) return progress;
      hasFirstPass = progress.isLive || (hasFirstPass && step !== "pulling");
      if (step === "pulling" || step === "stopping") bar = undefined;
      // The size of the changes is unknown.
      const total = hasFirstPass && !progress.isLive ? undefined : progress.totalBytes;
      if (step === "copying")
        (bar ??= new TransferBar(stdout, clock)).show(progress.copiedBytes, total);
    }
    return undefined;
  } finally {
    bar?.erase();
  }
}

function whereNow(name: string): string {
  return `No data is lost: "skein volume ls" shows where ${name} is now.`;
}

function stepText(
  progress: VolumeProgress,
  previous: string,
  hasFirstPass: boolean,
  advises: boolean,
): string {
  const { services, source, target, totalBytes: total } = progress;
  const volumes = progress.volumes.join(", ");
  const heading = hasFirstPass
    ? ""
    : `Moving ${volumes} (${formatBytes(total)}) from ${source} to ${target}\n`;
  switch (progress.step) {
    case "pulling":
      return services.length === 0
        ? ""
        : `Pulling the images of ${services.join(", ")} on ${target}\n`;
    case "stopping":
      return services.length === 0 ? heading : `${heading}Stopping ${services.join(", ")}\n`;
    case "copying":
      if (previous === "verifying") return "Copying the next volume\n";
      if (progress.isLive) return `${heading}Copying while the services run\n`;
      return hasFirstPass ? "Copying the changes\n" : "Copying\n";
    case "warning":
      return `WARNING: ${progress.warning}\n`;
    case "checking":
      return `Checking the copy on ${target}\n`;
    case "evicting":
      return `Copying replaced data out of the pool. It stays on ${source}\n`;
    case "verifying":
      return "Verifying\n";
    case "waiting":
      return `Waiting for ${services.join(", ") || "nodes to reconnect, or another volume command to end"}\n`;
    case "pooling":
      return `Copying ${volumes} into the project's pool, then restarting ${services.join(", ")}\n`;
    case "moved":
      if (source === target) return `Moved ${volumes} into the project's pool on ${target}.\n`;
      if (!advises) return `Moved ${volumes} to ${target}.\n`;
      if (progress.isSwapped && progress.dropsSource)
        return `Moved ${volumes} to ${target}. ${source} deletes its copy once the earlier points have followed.\n`;
      if (progress.isSwapped)
        return `Moved ${volumes} to ${target}. ${source} is now the standby.\n`;
      return (
        `Moved ${volumes} to ${target}. To delete the old data on ${source}: ` +
        `skein volume rm --superseded ${progress.volumes.join(" ")}\n`
      );
    default:
      return "";
  }
}

export async function waitForAll(
  context: CommandContext,
  services: readonly string[],
): Promise<void> {
  for (const name of services) {
    const { service } = await observe(context.client, name);
    // The outcome of an earlier update says nothing about the move.
    const { State: state = "completed" } = service.UpdateStatus ?? {};
    const options = { quiet: false, timeout: undefined };
    if (!state.endsWith("paused"))
      await waitForService(context, name, {
        ...options,
        unchanged: service.UpdateStatus && service,
      });
    else await untilStarted(context, service);
  }
}

/** During a paused update the tasks keep their spec, so the service never converges. */
async function untilStarted(
  context: CommandContext,
  { ID: id, Spec: spec }: Service,
): Promise<void> {
  const { client, stdout, program, clock } = context;
  const name = spec.Name ?? id;
  const filters = filterQuery([["service", id]]);
  const isStarting = ({ Status: { State: state }, DesiredState: desired }: Task): boolean =>
    ["ready", "running"].includes(desired) && state !== "running" && !ENDED_STATES.includes(state);
  const endMs = clock.monotonicMs() + SERVICE_STALL_MS;
  await poll(
    context,
    { intervalMs: RETRY_MS, interrupted: inBackground(`${program} service ps ${name}`) },
    () => client.get<Task[]>("/tasks", { filters }),
    (tasks) => !tasks.some(isStarting) || clock.monotonicMs() > endMs,
  );
  stdout.write(`The update of ${name} is still paused: see "${program} service ps ${name}"\n`);
}
