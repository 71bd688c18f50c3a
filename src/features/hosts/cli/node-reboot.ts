import { reasonOf } from "../../../base/errors.ts";
import {
  defineCommand,
  refuse,
  type CommandDefinition,
  type CommandContext,
} from "../../../cli/command.ts";
import { updateNode } from "../../../cli/client/nodes.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import type { Task } from "../../../cli/engine-api/task.ts";
import { filterQuery } from "../../../cli/flags/filter-flag.ts";
import { switchFlag } from "../../../cli/flags/flag.ts";
import type { FlagValues } from "../../../cli/flags/parse-flags.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import { isDown } from "../../../model/node/condition.ts";
import { nameOf, runsSkein } from "../core/nodes.ts";
import {
  cancellationOf,
  hasRebooted,
  holdRefusal,
  planReboot,
  rebootReport,
  servicesToKeep,
  stopWait,
  withHold,
  withoutHold,
  withoutRebootLabel,
} from "../core/reboot.ts";
import type { Workload } from "../core/rolling.ts";
import { findJobs, waitForJobs } from "./await-jobs.ts";
import { checkEach, waitFor } from "./host-loop.ts";
import { withShells } from "./host-shell.ts";
import { requestReboot, waitForInhibitors } from "./request-reboot.ts";
import {
  ROLLING_FLAGS,
  UNCHANGED,
  limitMsOf,
  logIn,
  readWorkload,
  roll,
  selectNodes,
  type Step,
  type Target,
} from "./rolling.ts";
import { changePlan } from "../../../api/json/plan-json.ts";
import type { ChangePlan } from "../../../model/generated/types.ts";
import { SKIP_ENTRY_FLAG, afterWithdrawal, readEntry } from "./withdraw.ts";

/** `ufw limit` blocks the sixth login in 30 s. */
const LOGIN_PAUSES = { firstMs: 2_000, maxMs: 7_000 };
const BOOT_ID = "/proc/sys/kernel/random/boot_id";
const NOTE = "A host's own addresses do not answer during its reboot. Its tasks wait for it.";
const ENTRY_NOTE = "Each host first leaves the entry list, and waits until its visitors have left.";

const FLAGS = {
  all: switchFlag("all", "Reboot every node"),
  force: switchFlag(
    "force",
    "Reboot even if a job is running, or a service's replica fails to start on another host",
  ),
  renewAnonVolumes: switchFlag(
    "renew-anon-volumes",
    "Accept that services outside projects restart on empty anonymous volumes",
  ),
  skipEntry: SKIP_ENTRY_FLAG,
  ...ROLLING_FLAGS,
};

/** The moves of src/features/standby, which is on a higher floor. */
export interface StandbyMoves {
  /** Names the services that have their home on the node, and a standby. */
  readonly servicesOn: (context: CommandContext, nodeId: string) => Promise<readonly string[]>;
  /** Moves their volumes. It reports a failure with `say`, because the services can also wait for the node. */
  readonly moveOff: (
    context: CommandContext,
    nodeId: string,
    say: (text: string) => void,
  ) => Promise<void>;
}

type RebootContext = CommandContext & { readonly standbys: StandbyMoves };

export const rebootCommand = (standbys: StandbyMoves): CommandDefinition =>
  defineCommand({
    name: "reboot",
    usage: "[OPTIONS] NODE...|--all",
    summary: "Reboot hosts in turn, over SSH",
    details:
      "Lists the services that will be down, and waits for running jobs. A service without data that runs only on one host first " +
      "gets a replica elsewhere, and one with a standby moves there. The other tasks stop, and return to their host. Waits for each node " +
      "and its services, and stops at the first failure. To continue, run the command again.",
    examples: [
      ["skein node reboot --all --plan", "See what would be down"],
      ["skein node reboot --all", "Reboot every host"],
      ["skein node reboot host2", "Reboot one"],
    ],
    seeAlso: ["skein upgrade   upgrade Skein without a reboot"],
    arity: { least: 0, most: Infinity },
    flags: FLAGS,
    run: (context, flags, names) =>
      withShells(context, async (open) => {
        const { client, stdout } = context;
        if ((flags.all === true) === names.length > 0) refuse("name the nodes, or use --all");
        const nodes = await selectNodes(context, names);
        await checkHolds(context, nodes, [UNCHANGED]);
        const targets = await logIn(context, open, flags, nodes);
        const workload = await readWorkload(context);
        const steps = await checkEach(targets, [UNCHANGED], (target) =>
          planStep({ ...context, standbys }, flags, target, workload),
        );
        const withdraws = flags.skipEntry !== true && (await readEntry(context)) !== undefined;
        if (!(await roll(context, flags, steps, withdraws ? `${NOTE}\n${ENTRY_NOTE}` : NOTE)))
          return;
        for (const { ID } of await client.get<Node[]>("/nodes"))
          await updateNode(client, ID, ({ Spec }) => withoutRebootLabel(Spec));
        const skipped = steps.flatMap(({ restart, shell }) => (restart ? [] : shell.name));
        stdout.write(`\n${rebootReport(steps.length, skipped)}\n`);
      }),
  });

async function checkHolds(
  { client }: CommandContext,
  selected: readonly Node[],
  advice: readonly string[],
): Promise<void> {
  await checkEach(await client.get<Node[]>("/nodes"), advice, async (node) => {
    const refusal = holdRefusal(node, selected);
    if (refusal !== undefined) refuse(`${nameOf(node)}: ${refusal}`);
  });
}

async function planStep(
  context: RebootContext,
  flags: FlagValues<typeof FLAGS>,
  target: Target,
  workload: Workload,
): Promise<Step> {
  const { node, facts, shell } = target;
  const release = () => updateNode(context.client, node.ID, ({ Spec }) => withoutHold(Spec));
  if (hasRebooted(node, facts.bootId, context.clock.wallMs()))
    return { ...target, release, restart: undefined, summary: "rebooted by an unfinished run" };
  const ownBootId = (await context.readTextFile(BOOT_ID).catch(() => "")).trim();
  const { tasks: changes } = await planHold(context, target);
  const jobs = await findJobs(context, node);
  const switched = await context.standbys.servicesOn(context, node.ID);
  const plan = planReboot({ ...flags, node, facts, ownBootId, workload, changes, jobs, switched });
  const { summary, down } = plan.ok ? plan.value : refuse(`${shell.name}: ${plan.error}`);
  return { ...target, release, summary, restart: () => rebootHost(context, flags, target, down) };
}

async function planHold(
  { client, clock }: CommandContext,
  { node, facts }: Target,
): Promise<ChangePlan> {
  const hold = { ID: node.ID, Spec: withHold(node.Spec, facts.bootId, clock.wallMs()) };
  const plan = await client
    .post<unknown>("/swarm/plan", { Nodes: [hold] })
    .catch((error: unknown) => {
      if (reasonOf(error) !== "unknownRoute") throw error;
      // Managers without plans have no holds either.
      return refuse("The managers need skeind 0.2.0 or newer: run 'skein upgrade'");
    });
  return changePlan.read(plan, "");
}

async function holdNode(
  context: RebootContext,
  flags: FlagValues<typeof FLAGS>,
  { node, shell, facts: { bootId } }: Target,
  down: readonly string[],
): Promise<void> {
  const { client, clock } = context;
  if (flags.force !== true) await waitForJobs(context, node, limitMsOf(flags));
  await waitForInhibitors(context, shell, limitMsOf(flags));
  // Another operator may have begun a reboot.
  await checkHolds(context, [node], []);
  await context.standbys.moveOff(context, node.ID, (text) =>
    shell.say(escapeForTerminal(context.stdout, text)),
  );
  const kept =
    flags.force === true ? [] : servicesToKeep(await readWorkload(context), node.ID, down);
  shell.say("Stopping its tasks");
  await updateNode(client, node.ID, ({ Spec }) => withHold(Spec, bootId, clock.wallMs(), kept));
}

async function rebootHost(
  context: RebootContext,
  flags: FlagValues<typeof FLAGS>,
  target: Target,
  down: readonly string[],
): Promise<void> {
  const { client } = context;
  const { node, shell } = target;
  const { bootId } = target.facts;
  const advice = `${shell.name} stays held. To give up, run 'skein node update --availability active ${shell.name}'.`;
  const wait = { limitMs: limitMsOf(flags), advice };
  const current = await client.get<Node>(`/nodes/${node.ID}`);
  await afterWithdrawal(context, current, flags, () => holdNode(context, flags, target, down));
  let cancellation: string | undefined;
  await waitFor(context, { ...wait, what: "its tasks to stop" }, async () => {
    const held = await client.get<Node>(`/nodes/${node.ID}`);
    cancellation = cancellationOf(held.Spec);
    if (isDown(held) || cancellation !== undefined) return undefined;
    return stopWait(
      await client.get<Task[]>("/tasks", { filters: filterQuery([["node", node.ID]]) }),
    );
  });
  if (cancellation !== undefined)
    refuse(`${shell.name} was not rebooted: ${escapeForTerminal(context.stderr, cancellation)}`);
  shell.say("Rebooting");
  await requestReboot(context, shell, wait);
  await waitFor(context, { ...wait, what: shell.name, pauses: LOGIN_PAUSES }, async () => {
    const { stdout, stderr: cause } = await shell.attempt(`cat ${BOOT_ID}`);
    if (stdout === "") return cause.trim();
    if (stdout.includes(bootId)) return "it has not shut down";
    const now = await shell.probe();
    return now.bootId !== bootId && (now.swarm || !runsSkein(node))
      ? undefined
      : "skeind has not started";
  });
}
