import { refuse, type CommandContext } from "../../../cli/command.ts";
import { confirm, requireConsent } from "../../../cli/prompts/confirm.ts";
import { findNode } from "../../../cli/client/nodes.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import type { Info } from "../../../cli/engine-api/system.ts";
import type { Task } from "../../../cli/engine-api/task.ts";
import { filterQuery } from "../../../cli/flags/filter-flag.ts";
import { durationFlag, switchFlag, textFlag, valueFlag } from "../../../cli/flags/flag.ts";
import type { FlagValues } from "../../../cli/flags/parse-flags.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isUp } from "../../../model/node/condition.ts";
import type { HostFacts } from "../core/host-facts.ts";
import { addressOf, adviceFor, nameOf } from "../core/nodes.ts";
import {
  expectedCounts,
  isHostOf,
  losesQuorum,
  nodeWait,
  quorumWarning,
  rollingOrder,
  servicesWait,
  type Workload,
} from "../core/rolling.ts";
import { checkPaths } from "./check-paths.ts";
import { checkEach, forEachHost, waitFor } from "./host-loop.ts";
import type { HostShell, OpenShell } from "./host-shell.ts";
import { DEFAULT_LOGIN, hookVariables, loginFor, parseLogin, type SwarmHost } from "./logins.ts";

const DEFAULT_TIMEOUT_MS = 15 * 60_000;
export const UNCHANGED = "This run has changed nothing.";

export const ROLLING_FLAGS = {
  plan: switchFlag("plan", "Check the logins and show what would be down, and change nothing"),
  yes: switchFlag("yes", "Accept the plan without a question", { short: "y" }),
  ssh: valueFlag(
    "ssh",
    `Login: [USER@]HOST[:PORT], with {address} or {hostname} (default: that of 'node add', then "${DEFAULT_LOGIN}")`,
    parseLogin,
    { takes: "string" },
  ),
  before: textFlag("before", "Shell command to run here before each host"),
  after: textFlag("after", "Shell command to run here after each host"),
  timeout: durationFlag("timeout", "Longest wait for a host, or for its tasks (default 15m)"),
};

export type RollingFlags = FlagValues<typeof ROLLING_FLAGS>;

export interface Target {
  readonly node: Node;
  readonly host: SwarmHost;
  readonly shell: HostShell;
  readonly facts: HostFacts;
}

/** Unlocks the host's manager if it is locked. Returns false if it may still need that. */
export type Unlock = () => Promise<boolean>;

export interface Step extends Target {
  /** The host's line in the plan. */
  readonly summary: string;
  /** Undefined if an earlier run has done it. That run may have ended before the waits, so they are repeated. */
  readonly restart: ((unlock: Unlock) => Promise<void>) | undefined;
  /** Runs when the node is back, before the wait for the services. */
  readonly release?: () => Promise<void>;
}

/** Returns the named nodes, or all without a name. */
export async function selectNodes(
  { client }: CommandContext,
  names: readonly string[],
): Promise<readonly Node[]> {
  const nodes = await client.get<Node[]>("/nodes");
  const ids = await checkEach(names, [], async (name) => (await findNode(client, name)).ID);
  return rollingOrder(nodes.filter(({ ID }) => ids.length === 0 || ids.includes(ID)));
}

/** Fails unless each login leads to its node. */
export async function logIn(
  { client, stdout }: CommandContext,
  open: OpenShell,
  { ssh, timeout = 1 }: RollingFlags,
  nodes: readonly Node[],
): Promise<readonly Target[]> {
  if (timeout <= 0) refuse("--timeout must be more than 0");
  const ownId =
    client.host.startsWith("unix://") && (await client.get<Info>("/info")).Swarm?.NodeID;
  const advice = `${UNCHANGED} Set the login with --ssh, or name only the other nodes.`;
  const ifLost = nodes
    .filter((node) => !isUp(node))
    .map((node) => `${nameOf(node)} is down. ${adviceFor(node)}`);
  return checkEach(nodes, [advice, ...ifLost], async (node) => {
    const { ID: NodeID, Spec: spec } = node;
    const [Role, IsLocal] = [spec.Role ?? "", NodeID === ownId];
    const host = { NodeID, Hostname: nameOf(node), Address: addressOf(node), Role, IsLocal };
    const login = loginFor(ssh ?? LABELS.login.read(spec.Labels) ?? DEFAULT_LOGIN, host);
    const shell = open(host.Hostname, host.IsLocal ? undefined : login);
    stdout.write(`Checking ${host.IsLocal ? "this host" : `SSH to ${login}`}\n`);
    const facts = await shell.probe();
    if (!isHostOf(facts, node))
      refuse(`${shell.name}: the login leads to a host that is not node ${NodeID}`);
    return { node, host, shell, facts };
  });
}

export async function readWorkload({ client }: CommandContext): Promise<Workload> {
  const filters = filterQuery([["desired-state", "running"]]);
  return {
    nodes: await client.get<Node[]>("/nodes"),
    services: await client.get<Service[]>("/services"),
    tasks: await client.get<Task[]>("/tasks", { filters }),
  };
}

export function limitMsOf({ timeout }: RollingFlags): number {
  return timeout === undefined ? DEFAULT_TIMEOUT_MS : timeout / 1e6;
}

/** Shows the plan, and takes the steps once it is accepted. Returns false after `--plan`. */
export async function roll(
  context: CommandContext,
  flags: RollingFlags,
  steps: readonly Step[],
  note: string,
): Promise<boolean> {
  const { client, stdout } = context;
  const workload = await readWorkload(context);
  const noQuorum = quorumWarning(workload);
  const remaining = steps.filter(({ restart }) => restart);
  const risky = remaining.filter(({ node }) => losesQuorum(workload.nodes, node.ID));
  const lines = steps.map(
    (step) => `${step.shell.name}: ${step.summary}${risky.includes(step) ? `; ${noQuorum}` : ""}`,
  );
  if (remaining.length > 0) lines.push(note);
  if (await readUnlockKey(context))
    lines.push(
      "This command unlocks the managers. In case it is interrupted, first save the key of 'skein swarm unlock-key'.",
    );
  stdout.write(`\n${lines.join("\n")}\n`);
  if (flags.plan === true) return false;
  if (flags.yes !== true && remaining.length > 0) await requireConsent(context, "Continue?");
  const ordered = [...steps.filter(({ restart }) => !restart), ...remaining];
  await forEachHost(context, ordered, async (step) => {
    const isAccepted = risky.includes(step) && (flags.yes === true || step === remaining[0]);
    if (
      step.restart &&
      !isAccepted &&
      losesQuorum(await client.get<Node[]>("/nodes"), step.node.ID)
    ) {
      const warning = `${step.shell.name}: ${noQuorum}.`;
      if ((await confirm(context, `${warning} Continue?`)) !== true)
        refuse(`${warning} That was not confirmed.`);
    }
    await takeStep(context, flags, step);
  });
  return true;
}

async function readUnlockKey({ client }: CommandContext): Promise<string> {
  return (await client.get<{ readonly UnlockKey: string }>("/swarm/unlockkey")).UnlockKey;
}

async function takeStep(context: CommandContext, flags: RollingFlags, step: Step): Promise<void> {
  const { client } = context;
  const { node, shell, host, restart } = step;
  const wait = (what: string, advice: string, reason: () => Promise<string | undefined>) =>
    waitFor(context, { what, advice, limitMs: limitMsOf(flags) }, reason);
  const input = node.ManagerStatus ? await readUnlockKey(context) : "";
  const unlock = async (): Promise<boolean> =>
    input === "" || (await shell.attempt("skein swarm unlock", { input })).exitCode === 0;
  const expected = expectedCounts(await readWorkload(context));
  // After a finished restart, a problem may be the one that stopped the earlier run.
  const formerProblems = restart && (await checkPaths(client, [node.ID]));
  if (restart) {
    await shell.hook("--before", flags.before, hookVariables(host));
    await restart(unlock);
  }
  await wait(shell.name, `Run 'skein doctor' on ${shell.name}.`, async () => {
    await unlock();
    return nodeWait(await client.get<Node>(`/nodes/${node.ID}`));
  });
  await step.release?.();
  await wait("the services", "'skein explain SERVICE' names the cause.", async () =>
    servicesWait(await readWorkload(context), expected),
  );
  if (formerProblems === undefined)
    await wait("the network", "See 'skein network check', or name only the other nodes.", () =>
      checkPaths(client, [node.ID]),
    );
  else shell.say("WARNING: 'skein network check' failed before this step", context.stderr);
  await shell.hook("--after", flags.after, hookVariables(host));
  shell.say("Ready");
}
