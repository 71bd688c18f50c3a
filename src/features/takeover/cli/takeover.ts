import { defineCommand, refuse, type CommandContext } from "../../../cli/command.ts";
import type { Info } from "../../../cli/engine-api/system.ts";
import { countFlag, switchFlag } from "../../../cli/flags/flag.ts";
import type { FlagValues } from "../../../cli/flags/parse-flags.ts";
import { withShells } from "../../hosts/cli/host-shell.ts";
import { ALL_FLAGS, checkAllFlags, switchAllHosts } from "./all-hosts.ts";
import { approve, fetchPlan, offerDefaults, runSwitch, showPlan, type Goal } from "./run-switch.ts";

const FLAGS = {
  plan: switchFlag("plan", "Show what would restart and what is refused, and change nothing"),
  yes: switchFlag("yes", "Do not ask for confirmation", { short: "y" }),
  pilotPort: countFlag("pilot-port", "Port of the temporary manager (default: 2381)"),
  keepSocket: switchFlag("keep-socket", "Do not move /var/run/docker.sock"),
  ...ALL_FLAGS,
};

const RESULTS: Readonly<Record<Goal, string>> = {
  trial:
    "Skein leads the swarm. 'skein takeover host' switches this host, and 'skein handback' ends the trial.",
  skein: "Skein runs this host.",
  docker: "Docker runs this host.",
  undo: "Docker runs this host, and it has no pilot.",
};

export const takeover = defineCommand({
  name: "takeover",
  usage: "[host] [OPTIONS]",
  summary: "Take over a running Docker swarm, host by host",
  details:
    "Experimental: rehearse it on a copy of your swarm. " +
    "On a Docker manager's host, starts the pilot: a temporary manager that saves a backup and " +
    "takes the lead. No container changes. With 'host', switches this host to Skein: it stays the " +
    "same node, and its tasks restart once. Switch a manager first. After an interruption, run " +
    "the command again.",
  examples: [
    ["skein takeover --plan", "See what would happen on each host"],
    ["skein takeover", "Let Skein lead, as a trial"],
    ["skein takeover host", "Switch this host"],
    ["skein takeover host --all", "Switch every host in turn, over SSH"],
  ],
  seeAlso: ["skein handback   return to Docker"],
  isForOneHost: true,
  arity: { least: 0, most: 1 },
  flags: FLAGS,
  run: (context, flags, operands) => run(context, isForHost(operands) ? "skein" : "trial", flags),
});

export const handback = defineCommand({
  name: "handback",
  usage: "[host] [OPTIONS]",
  summary: "Hand a swarm back to Docker, host by host",
  details:
    "Ends a trial, and undoes an unfinished switch of this host. With 'host', switches this host " +
    "to Docker: it stays the same node, and its tasks restart once. Switch a manager last. After " +
    "an interruption, run the command again.",
  examples: [
    ["skein handback --plan", "See what would happen on each host"],
    ["skein handback", "End a trial"],
    ["skein handback host", "Switch this host"],
    ["skein handback host --all", "Switch every host in turn, over SSH"],
  ],
  seeAlso: ["skein takeover   move from Docker to Skein"],
  isForOneHost: true,
  arity: { least: 0, most: 1 },
  flags: FLAGS,
  run: (context, flags, operands) => run(context, isForHost(operands) ? "docker" : "undo", flags),
});

function isForHost([word]: readonly string[]): boolean {
  if (word === undefined || word === "host") return word === "host";
  return refuse(`unknown argument "${word}": write the word 'host', on the host to switch`);
}

async function run(
  context: CommandContext,
  goal: Goal,
  flags: FlagValues<typeof FLAGS>,
): Promise<void> {
  checkAllFlags(flags);
  if (flags.all === true) return runAll(context, goal, flags);
  const isForAll = goal === "trial" || (goal === "undo" && flags.plan === true);
  const plan = await fetchPlan(context, goal, { ...flags, hosts: isForAll ? "all" : "own" });
  if (flags.plan === true) {
    showPlan(context, plan);
    return;
  }
  const notes = {
    trial: [...plan.Lines, "", "This command only starts the pilot. No container restarts."],
    undo: ["This removes the pilot of this host, and undoes an unfinished switch."],
  };
  const Lines = goal === "trial" || goal === "undo" ? notes[goal] : plan.Lines;
  await approve(context, { ...plan, Lines, IsAllowed: plan.IsAllowed || goal === "undo" }, flags);
  const engineCount = await runSwitch(context, goal, flags);
  context.stdout.write(`${RESULTS[goal]}\n`);
  if (goal === "skein" && engineCount === 0) await offerDefaults(context, flags);
}

async function runAll(
  context: CommandContext,
  goal: Goal,
  flags: FlagValues<typeof FLAGS>,
): Promise<void> {
  const command = goal === "trial" || goal === "skein" ? "takeover" : "handback";
  if (goal === "trial" || goal === "undo") refuse(`write '${command} host --all'`);
  const { Swarm: swarm } = await context.client.get<Info>("/info");
  const plan = await fetchPlan(context, goal, { ...flags, hosts: "all" });
  const isWorker =
    (swarm?.LocalNodeState === "active" && !swarm.ControlAvailable) ||
    plan.Hosts.some(({ IsLocal, Role }) => IsLocal && Role === "worker");
  if (isWorker) refuse("run --all on a manager: a worker does not know the other hosts");
  if (flags.plan === true) {
    showPlan(context, plan);
    return;
  }
  await approve(context, plan, flags);
  const remoteFlags = [
    ...(flags.pilotPort === undefined ? [] : [`--pilot-port=${flags.pilotPort}`]),
    ...(flags.keepSocket === true ? ["--keep-socket"] : []),
  ];
  const switchLocal = async (): Promise<void> => {
    await runSwitch(context, goal, flags);
  };
  await withShells(context, (open) =>
    switchAllHosts(context, open, { command, hosts: plan.Hosts, flags, remoteFlags, switchLocal }),
  );
  if (goal === "docker") {
    context.stdout.write("Docker runs all hosts.\n");
    return;
  }
  // The first plan has no hosts if an earlier run left this one without a leader.
  if ((await fetchPlan(context, goal, { hosts: "all" })).Hosts.length > 0)
    refuse("Docker still runs some hosts. Run this command again to continue");
  context.stdout.write("Skein runs all hosts.\n");
  await offerDefaults(context, flags);
}
