import { defineCommand, type CommandContext } from "../../cli/command.ts";
import { switchFlag } from "../../cli/flags/flag.ts";
import type { Info } from "../../cli/engine-api/system.ts";
import type { Service } from "../../cli/engine-api/service.ts";
import { listNames } from "../../base/text.ts";
import { counted } from "../../model/board/text.ts";
import { askOnTerminal } from "../../cli/prompts/confirm.ts";
import { describeCluster, mustNameCluster } from "../../cli/prompts/remote-cluster.ts";
import { followRelease, reportKeptCopies } from "../../features/standby/cli/follow-release.ts";

export const leave = defineCommand({
  name: "leave",
  usage: "[OPTIONS]",
  summary: "Leave the swarm",
  details:
    "The node's tasks are stopped and rescheduled on other nodes. Demote a manager first, so " +
    "that it no longer counts towards the quorum. If the last manager leaves, the cluster is " +
    "erased. From another machine, a terminal asks first. Volumes that have a standby become plain Docker volumes again.",
  examples: [
    ["skein leave", "Leave, on a worker"],
    ["skein leave --force", "Leave although this node is a manager"],
  ],
  seeAlso: [
    "skein node demote   make a manager a worker first",
    "skein node rm       remove a node that has left (on a manager)",
  ],
  isForOneHost: true,
  arity: { least: 0, most: 0 },
  flags: {
    force: switchFlag("force", "Leave even if the swarm loses its quorum or state", {
      short: "f",
    }),
    yes: switchFlag("yes", "Do not ask", { short: "y" }),
  },
  run: async (context, { force = false, yes = false }) => {
    const { client, stdout, stderr } = context;
    const mayAsk = !yes && (force ? mustNameCluster(context) : context.ask !== undefined);
    const isConfirmed = mayAsk && (await confirmErasure(context, force));
    const options = force || isConfirmed ? { query: { force: 1 } } : {};
    const problems = await followRelease(context, () =>
      client.post("/swarm/leave", undefined, options),
    );
    stdout.write("Node left the swarm.\n");
    await reportKeptCopies(context);
    for (const problem of problems) stderr.write(`WARNING: ${problem}\n`);
    if (problems.length > 0)
      stderr.write('To try again, run "skein volume copies release" on that host.\n');
  },
});

/** Returns false if there was nothing to ask. Without `force`, the daemon of a working manager refuses. */
async function confirmErasure(context: CommandContext, force: boolean): Promise<boolean> {
  const { client } = context;
  const info = await client.get<Info>("/info");
  const { Swarm: swarm } = info;
  if (!force && swarm?.LocalNodeState !== "error") return false;
  const isLocked = swarm?.LocalNodeState === "locked";
  const isManager = swarm?.RemoteManagers?.some(({ NodeID }) => NodeID === swarm.NodeID) === true;
  // A locked manager, or one without a leader, cannot tell whether another has the state.
  if (!isLocked && !isManager && swarm?.ControlAvailable !== true) return false;
  if ((swarm?.Managers ?? 0) > 1) return false;
  const services = await client.get<Service[]>("/services").catch(() => undefined);
  const names = services?.map(({ ID, Spec }) => Spec.Name ?? ID).sort();
  const lost = names?.length
    ? `${counted(names.length, "service")} (${listNames(names)})`
    : "all services";
  await askOnTerminal(
    context,
    [
      `This ${swarm?.Managers === 1 ? "is" : "may be"} the last manager of ${describeCluster(context, info)}. ` +
        `Leaving erases ${lost}, with all secrets, configs and stored images. Volumes stay.`,
    ],
    "Erase the cluster?",
  );
  return true;
}
