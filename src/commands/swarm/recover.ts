import { messageOf } from "../../base/errors.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";
import { defineCommand, orRefuse, refuse, type CommandContext } from "../../cli/command.ts";
import type { Service } from "../../cli/engine-api/service.ts";
import { EXIT, ExitError } from "../../cli/exit.ts";
import { switchFlag } from "../../cli/flags/flag.ts";
import { escapeControls } from "../../cli/format/terminal-text.ts";
import { requireConsent } from "../../cli/prompts/confirm.ts";
import { startWait } from "../../features/backups/core/recovery.ts";
import { waitFor } from "../../features/hosts/cli/host-loop.ts";
import { withShells, type OpenShell } from "../../features/hosts/cli/host-shell.ts";
import { sshArgsOf } from "../../features/hosts/cli/logins.ts";
import {
  REPEAT,
  awaitNodes,
  finishRecovery,
  followRecovery,
  forceCluster,
  restoreManagers,
} from "../../features/hosts/cli/recover/steps.ts";
import { survey } from "../../features/hosts/cli/recover/survey.ts";
import { planRecovery, type RecoveryPlan } from "../../features/hosts/core/recovery-plan.ts";
import { failOverLostHomes } from "../../features/standby/cli/lost-homes.ts";

/** Several times the default lease, for which a database waits after a recovery. */
const START_MS = 180_000;

export const recover = defineCommand({
  name: "recover",
  usage: "[OPTIONS] [[USER@]HOST[:PORT]...]",
  summary: "Continue without the managers that are lost, if no majority is left",
  details:
    "Asks every node over SSH, and refuses if one sees a leader. Once you confirm that the missing " +
    "managers are off, the one with the newest state becomes the leader, and their volumes fail over to " +
    "the newest copies. Exits with 1 if a volume still waits. After an interruption, run the command again.",
  examples: [
    ["skein swarm recover --plan", "Show which managers answer, and which would lead"],
    ["skein swarm recover", "Recover the selected cluster"],
    ["skein swarm recover ubuntu@host2", "Name a surviving manager's login"],
  ],
  seeAlso: [
    "skein node replace   put a new host in a lost one's place",
    "skein restore        recover from the loss of all managers",
  ],
  arity: { least: 0, most: 100 },
  flags: {
    plan: switchFlag("plan", "Ask the nodes and show the plan, and change nothing"),
    yes: switchFlag("yes", "Confirm that the missing managers are off, and accept the copies", {
      short: "y",
    }),
  },
  run: (context, { plan: isPlan = false, yes = false }, logins) =>
    withShells(context, async (open) => {
      if (logins.length === 0 && context.client.host.startsWith("tcp://"))
        refuse(
          `A recovery needs SSH, not ${context.client.host}. If 'skein status' shows no leader, name a manager: 'skein swarm recover USER@HOST'`,
        );
      for (const login of logins) orRefuse(sshArgsOf(login));
      const plan = await findPlan(context, open, logins);
      context.stdout.write(`\n${plan.lines.map(escapeControls).join("\n")}\n`);
      if (isPlan) return;
      if (!yes) await requireConsent(context, plan.question);
      // A manager may have returned during the question.
      const current = yes ? plan : await findPlan(context, open, logins);
      if (!deepEqual(current.mark, plan.mark))
        refuse("Other managers answer now. Nothing was changed: run this command again.");
      await carryOut(context, open, current, yes);
    }),
});

async function findPlan(
  context: CommandContext,
  open: OpenShell,
  logins: readonly string[],
): Promise<RecoveryPlan> {
  context.stdout.write("Asking the nodes\n");
  const plan = planRecovery(await survey(context, open, logins));
  return plan.ok ? plan.value : refuse(`${plan.error}\nNothing was changed.`);
}

async function carryOut(
  laptop: CommandContext,
  open: OpenShell,
  plan: RecoveryPlan,
  yes: boolean,
): Promise<void> {
  const { login } = plan.chosen;
  const shell = open(login ?? "this host", login);
  const context = login === undefined ? laptop : { ...laptop, client: shell.client };
  const repeatable = async (): ReturnType<typeof failOverLostHomes> => {
    if (!plan.isForced) await forceCluster(context, shell, plan);
    await followRecovery(laptop, context, plan);
    await awaitNodes(context, plan);
    const outcome = await failOverLostHomes(context, plan.offIds, yes);
    await restoreManagers(context, plan);
    await followRecovery(laptop, context, plan);
    await finishRecovery(context, shell, plan);
    return outcome;
  };
  const { problems, services } = await repeatable().catch((cause: unknown) => {
    if (laptop.interrupt.aborted) throw new ExitError(REPEAT, EXIT.interrupted, { cause });
    throw new ExitError(`${messageOf(cause)}\n${REPEAT}`, EXIT.failed, { cause });
  });
  for (const problem of problems) context.stderr.write(`${problem}\n`);
  await awaitStart(context, services);
  if (problems.length > 0) refuse("Some volumes still wait: see 'skein volume ls'");
}

async function awaitStart(context: CommandContext, names: readonly string[]): Promise<void> {
  const advice = "The recovery is complete. 'skein explain SERVICE' says why a service waits.";
  await waitFor(
    context,
    { what: "the services with data", limitMs: START_MS, advice },
    async () => {
      const services = await context.client.get<Service[]>("/services", { status: true });
      return startWait(services.filter(({ Spec }) => names.includes(Spec.Name ?? "")));
    },
  ).catch((error: unknown) => {
    throw context.interrupt.aborted ? new ExitError(advice, EXIT.interrupted) : error;
  });
}
