import { listNames } from "../../../base/text.ts";
import { nodePath } from "../../../cli/client/nodes.ts";
import {
  defineCommand,
  orRefuse,
  refuse,
  type CommandContext,
  type CommandDefinition,
} from "../../../cli/command.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import { switchFlag } from "../../../cli/flags/flag.ts";
import type { FlagValues } from "../../../cli/flags/parse-flags.ts";
import { humanDuration } from "../../../cli/format/ago.ts";
import { requireConsent } from "../../../cli/prompts/confirm.ts";
import { ageText } from "../../../model/board/text.ts";
import type { VolumeSummary } from "../../../model/generated/types.ts";
import { mayLoseData } from "../../../model/node/condition.ts";
import { fenceStep, repairableFault } from "../../../model/node/remedies.ts";
import {
  NETWORK_FLAGS,
  addHosts,
  loadPackagesOf,
  planHosts,
  probeHosts,
} from "../../hosts/cli/add-hosts.ts";
import { waitFor } from "../../hosts/cli/host-loop.ts";
import { withShells, type OpenShell } from "../../hosts/cli/host-shell.ts";
import { demoteNode, removeLostNode } from "../../hosts/cli/lost-nodes.ts";
import { FROM_FLAG, findPackages } from "../../hosts/cli/package/packages.ts";
import { RETIRE_FLAGS, checkRetireFlags } from "../../hosts/cli/retire-flags.ts";
import { addPlanLines, type AddPlan } from "../../hosts/core/add-plan.ts";
import { diagnose, nameOf } from "../../hosts/core/nodes.ts";
import { findLostNode, joinOptionsOf } from "../../hosts/core/succession.ts";
import { homeOf, listVolumes } from "../../volumes/cli/volume-client.ts";
import { isFailingOver, standbyRefusal } from "../core/recovery.ts";
import { checkComplete, followRestore } from "./follow-restore.ts";
import { awaitProtection } from "../../volumes/cli/await-protection.ts";

/** Several times the default lease. */
const FAILOVER_LIMIT_MS = 240_000;

const FLAGS = {
  from: FROM_FLAG,
  ...NETWORK_FLAGS,
  ...RETIRE_FLAGS,
  force: switchFlag("force", "With --move-volumes: even if data or tasks cannot move"),
  plan: switchFlag("plan", "Check the login and show the plan, and change nothing"),
  yes: switchFlag("yes", "Accept the plan without a question", { short: "y" }),
};

export type Replacement = typeof run;

/** `replaceRunning` uses several features, so it belongs to src/commands. */
export const replaceCommand = (replaceRunning: Replacement): CommandDefinition =>
  defineCommand({
    name: "replace",
    usage: "[OPTIONS] NODE [USER@]HOST[:PORT]",
    summary: "Replace a node with a new host, and restore or move its volumes",
    details:
      "Installs Skein on the host over SSH, and gives it the role, availability and labels of NODE, which must be " +
      "silent or switched off. It waits for an automatic failover, restores the node's other volumes from their " +
      "backups, and removes the node. With --move-volumes, NODE must be running instead, and no write is lost. " +
      "After an interruption, run the command again.",
    examples: [
      ["skein node replace --plan host3 root@host4", "Show the steps and the age of the backups"],
      ["skein node replace host3 root@host3", "Replace a host that was installed again"],
      [
        "skein node replace --move-volumes host3 root@host4",
        "Move from a running host to a new one",
      ],
    ],
    seeAlso: ["skein node add   add hosts", "skein restore    recover from the loss of all hosts"],
    arity: { least: 2, most: 2 },
    flags: FLAGS,
    run: (context, flags, [name = "", login = ""]) => {
      checkRetireFlags(flags);
      if (flags.force && !flags.moveVolumes) refuse("--force needs --move-volumes");
      const replace = flags.moveVolumes ? replaceRunning : run;
      return withShells(context, (open) => replace(context, open, flags, name, login));
    },
  });

async function run(
  context: CommandContext,
  open: OpenShell,
  flags: FlagValues<typeof FLAGS>,
  name: string,
  login: string,
): Promise<void> {
  const { client, stdout, clock } = context;
  const nodes = await client.get<Node[]>("/nodes");
  const lost = orRefuse(findLostNode(nodes, name));
  const all = await volumesOf(context, lost);
  const failingOver = all.filter((each) => isFailingOver(each, nodes));
  const volumes = all.filter((each) => !failingOver.includes(each));
  const refusal = standbyRefusal(volumes);
  if (refusal !== undefined) refuse(refusal);
  const packages = await findPackages(context, flags.from);
  const hosts = (await probeHosts(context, open, [login])).map((each) => ({
    ...each,
    replaces: lost,
  }));
  const options = { ...flags, ...joinOptionsOf(lost) };
  const plan = await planHosts(context, open, { ...options, hosts, packages, hasCluster: true });
  const saved = volumes.filter(hasBackup).map((each) => each.name);
  const lines = [
    absenceLine(lost, clock.wallMs()),
    ...failingOver.map(
      (each) => `Wait until ${each.name} has failed over to ${each.standby?.hostname ?? ""}`,
    ),
    ...addPlanLines(plan),
    ...availabilityLines(plan, options.availability),
    ...volumes.map((each) => volumeLine(each, clock.wallMs())),
    saved.length === volumes.length
      ? `Remove ${nameOf(lost)} (${lost.ID})`
      : `Keep ${nameOf(lost)} (${lost.ID}) as a worker, in case it returns with that data`,
  ];
  stdout.write(`\n${lines.join("\n")}\n`);
  if (flags.plan === true) return;
  if (flags.yes !== true) await requireConsent(context, `Replace ${nameOf(lost)}?`);

  const contentsOf = await loadPackagesOf(context, plan, { needsRestic: saved.length > 0 });
  await awaitFailovers(context, lost, failingOver);
  // The node may have returned during the question or the wait.
  orRefuse(findLostNode(await client.get<Node[]>("/nodes"), lost.ID));
  await demoteNode(context, lost);
  const [successorId = ""] = await addHosts(context, open, { ...options, plan, contentsOf });
  // Otherwise the leader chooses a node that takes tasks.
  const nodeId = options.availability === "active" ? successorId : "";
  if (saved.length > 0)
    checkComplete(
      await followRestore(context, { lost: true, names: saved, nodeId }),
      `. The lost ${nameOf(lost)} stays in the cluster: solve the problems above, then run this command again`,
    );
  const left = (await volumesOf(context, lost)).map((each) => each.name);
  if (left.length > 0)
    refuse(
      `Only ${nameOf(lost)} has the data of ${listNames(left)}. If it never returns, run 'skein volume forget VOLUME' for each, ` +
        `which lets the services start empty, and 'skein node rm ${lost.ID}'`,
    );
  await removeLostNode(context, lost);
  await awaitProtection(context);
}

/** Also ends if the node returns. */
async function awaitFailovers(
  context: CommandContext,
  lost: Node,
  volumes: readonly VolumeSummary[],
): Promise<void> {
  if (volumes.length === 0) return;
  const advice = `Nothing was changed. ${standbyRefusal(volumes) ?? ""}`;
  await waitFor(context, { what: "the failover", limitMs: FAILOVER_LIMIT_MS, advice }, async () => {
    if (!mayLoseData(await context.client.get<Node>(nodePath(lost.ID)))) return undefined;
    const left = await volumesOf(context, lost);
    const name = left.find((each) => volumes.some((one) => one.name === each.name))?.name;
    return name && `${name} is still on ${nameOf(lost)}`;
  });
}

/** The store has only the time of the node's latest change. */
function absenceLine(lost: Node, nowMs: number): string {
  const age = ageText(Math.max(0, nowMs - Date.parse(lost.UpdatedAt)));
  const diagnosis = diagnose(lost);
  const fault = repairableFault(diagnosis);
  const report = fault === undefined ? "" : `, after it reported ${JSON.stringify(fault)}`;
  return `${nameOf(lost)} has been down for at least ${age}${report}. ${fenceStep(diagnosis).text}`;
}

function availabilityLines({ additions }: AddPlan, availability: string): readonly string[] {
  return additions
    .filter(({ step }) => step === "join" && availability !== "active")
    .map(
      ({ name }) =>
        `Give ${name} the lost node's availability, ${availability}: it gets no tasks until 'skein node update --availability active ${name}'`,
    );
}

async function volumesOf(
  { client }: CommandContext,
  { ID }: Node,
): Promise<readonly VolumeSummary[]> {
  return (await listVolumes(client)).filter((each) => homeOf(each)?.nodeId === ID);
}

function hasBackup({ backup }: VolumeSummary): boolean {
  return (
    backup !== undefined && !backup.omission && (backup.last !== undefined || backup.parent !== "")
  );
}

function volumeLine(volume: VolumeSummary, nowMs: number): string {
  const { name, path, backup } = volume;
  if (!hasBackup(volume)) return `${path || name} has no backup, so its tasks keep waiting`;
  if (backup?.parent || !backup?.last)
    return `Restore ${path || name} as a part of ${backup?.parent ?? ""}`;
  const age = humanDuration(nowMs - backup.last.timeMs).toLowerCase();
  return `Restore ${path || name} from its backup of ${age} ago. Later writes will be missing`;
}
