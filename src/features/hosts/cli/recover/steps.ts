import { updateNode } from "../../../../cli/client/nodes.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Node } from "../../../../cli/engine-api/node.ts";
import { escapeControls } from "../../../../cli/format/terminal-text.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { isConnected, isDown, presenceOf } from "../../../../model/node/condition.ts";
import { replaceCommand } from "../../../../model/node/remedies.ts";
import { choosePromotions } from "../../core/add-plan.ts";
import { formatMark } from "../../core/node-reports.ts";
import { diagnose, nameOf } from "../../core/nodes.ts";
import type { RecoveryPlan } from "../../core/recovery-plan.ts";
import { promote } from "../add-steps.ts";
import { waitFor } from "../host-loop.ts";
import type { HostShell } from "../host-shell.ts";
import { MARK_FILE } from "./survey.ts";

export const REPEAT = "Run this command again to continue.";
const RECONNECT_MS = 120_000;
/** Time for the new leader to discard the stored states, and for the nodes to report their copies. */
const REPORTS_MS = 10_000;

/** Runs on the host, so that a lost connection does not cancel the request. The daemon checks the quorum again. */
const FORCE_SCRIPT = `set -e; trap "" HUP INT; read -r mark; read -r host;
  mkdir -p "$(dirname ${MARK_FILE})"; exec 9>>${MARK_FILE};
  flock -n 9 || { echo "another recovery is running" >&2; exit 1; };
  echo "$mark" >${MARK_FILE}; sync ${MARK_FILE};
  setsid --wait skein --host "\${host:-$SKEIN_HOST}" init --force-new-cluster >/dev/null`;

export async function forceCluster(
  { client }: CommandContext,
  shell: HostShell,
  { mark, chosen }: RecoveryPlan,
): Promise<void> {
  shell.say("Becoming the only manager");
  const input = `${formatMark(mark)}${chosen.login === undefined ? client.host : ""}\n`;
  const { exitCode, stderr } = await shell.attempt(FORCE_SCRIPT, { input });
  if (exitCode !== 0) refuse(`${shell.name}: ${stderr.trim()}`);
}

/** Waits until the leader knows which nodes are lost, and which copies the others have. */
export async function awaitNodes(
  context: CommandContext,
  { reachedIds }: RecoveryPlan,
): Promise<void> {
  const { client, clock, interrupt, stdout } = context;
  const advice =
    "It may have the newest data. Run 'skein rejoin LEADER:2377' there with the leader's address, or switch it off.";
  const untilKnown = (): Promise<void> =>
    waitFor(context, { what: "the nodes", limitMs: RECONNECT_MS, advice }, async () => {
      const late = (await client.get<Node[]>("/nodes")).find((node) =>
        reachedIds.includes(node.ID) ? !isConnected(node) : presenceOf(node) === "awaited",
      );
      return late && `${escapeControls(nameOf(late))} has not connected`;
    });
  stdout.write("Waiting for the nodes to report their data\n");
  await untilKnown();
  await clock.sleep(REPORTS_MS, interrupt);
  await untilKnown();
}

/** Lets `node add` and `node replace` fill the seats, and fills them now if that gives three managers. */
export async function restoreManagers(
  context: CommandContext,
  { mark }: RecoveryPlan,
): Promise<void> {
  const { client } = context;
  const nodes = await client.get<Node[]>("/nodes");
  for (const { ID } of nodes.filter((node) => mark.managerIds.includes(node.ID)))
    await updateNode(client, ID, (node) => ({
      ...node.Spec,
      // A daemon that restarted while it forced the cluster has not demoted the others.
      ...(isDown(node) && !node.ManagerStatus && { Role: "worker" }),
      Labels: { ...node.Spec.Labels, [LABELS.mayManage.key]: "true" },
    }));
  const names = choosePromotions(await client.get<Node[]>("/nodes"), []);
  if (names.length > 0) await promote(context, names, "See 'skein doctor'.");
}

/** A former manager that returns with its old state must not get the context's commands. */
export async function followRecovery(
  { client: { cluster } }: CommandContext,
  { client }: CommandContext,
  { chosen: { clusterId, nodeId }, mark }: RecoveryPlan,
): Promise<void> {
  if (cluster?.known?.Cluster !== clusterId) return;
  const nodes = await client.get<Node[]>("/nodes");
  await cluster.adopt(client.host, { clusterId, nodeId, nodes }, mark.lostIds);
}

/** Removes the mark, and names the remaining steps. */
export async function finishRecovery(
  { client, stdout }: CommandContext,
  shell: HostShell,
  { reachedIds }: RecoveryPlan,
): Promise<void> {
  const nodes = await client.get<Node[]>("/nodes");
  await shell.run("the end of the recovery", `rm -f ${MARK_FILE}`);
  const lost = nodes.filter((node) => !isConnected(node));
  const managers = nodes
    .filter((node) => node.ManagerStatus)
    .map(nameOf)
    .sort();
  const lines = [
    `The cluster has a leader again. Its managers: ${managers.join(", ")}.`,
    ...reachedIds
      .filter((id) => !nodes.some(({ ID }) => ID === id))
      .map(
        (id) =>
          `The recovered state lacks node ${id}: run 'skein leave --force' there, and add it again.`,
      ),
    ...(lost.length > 0
      ? [
          "A lost host that returns is a worker, until you run 'skein node promote NODE'. To put a new host in its place:",
        ]
      : []),
    ...lost.map((node) => `  ${replaceCommand(diagnose(node, nameOf(node)))}`).sort(),
  ];
  stdout.write(`\n${lines.map(escapeControls).join("\n")}\n`);
}
