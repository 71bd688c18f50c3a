import { ok } from "../../base/result.ts";
import { nodePath, updateNode } from "../../cli/client/nodes.ts";
import { defineCommand, refuse, PLAN_FLAG, type CommandContext } from "../../cli/command.ts";
import type { Labels } from "../../cli/engine-api/common.ts";
import type { Node, NodeSpec } from "../../cli/engine-api/node.ts";
import { choiceFlag, durationFlag, listFlag, switchFlag } from "../../cli/flags/flag.ts";
import { parseLabel } from "../../cli/notation/key-value.ts";
import { AVAILABILITIES } from "../../cli/flags/swarm-flags.ts";
import { warnAboutLabels } from "../../cli/flags/label-flags.ts";
import { demoteNode } from "../../cli/progress/wait-successor.ts";
import { waitUntilDrained } from "../../cli/progress/wait-drained.ts";
import { changedLabels } from "../../cli/spec/changed-lists.ts";
import { volumesAt } from "../../features/volumes/cli/volume-client.ts";
import { moveVolumesOff, usedVolumesAt } from "../../features/volumes/cli/volume-move.ts";
import { showPlan } from "../../cli/plan/show-plan.ts";
import type { PlannedNode } from "../../cli/plan/plan-types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { reportDrainedVolumes, untilGuarded } from "../../features/volumes/cli/drained-homes.ts";
import { confirmActivation } from "../advice/rehearsal.ts";
import { SKIP_ENTRY_FLAG, afterWithdrawal } from "../../features/hosts/cli/withdraw.ts";
import type { FlagValues } from "../../cli/flags/parse-flags.ts";

export const ROLES = ["worker", "manager"] as const;

const FLAGS = {
  availability: choiceFlag("availability", "Availability of the node", AVAILABILITIES),
  role: choiceFlag("role", "Role of the node", ROLES),
  labelAdd: listFlag("label-add", "Add or update a node label (key=value)", parseLabel),
  labelRm: listFlag("label-rm", "Remove a node label", ok<string>),
  moveVolumes: switchFlag(
    "move-volumes",
    "With --availability drain: first move the volumes that services use to other nodes",
  ),
  wait: switchFlag("wait", "With --availability drain: wait until no task is left on the node"),
  timeout: durationFlag("timeout", "With --wait: stop waiting after this time and exit with 1"),
  skipEntry: SKIP_ENTRY_FLAG,
  plan: PLAN_FLAG,
};

export const update = defineCommand({
  name: "update",
  usage: "[OPTIONS] NODE",
  summary: "Update a node",
  details:
    "Draining a node moves its tasks to other nodes. A paused node keeps its tasks but " +
    "receives no new ones. The leader finishes --move-volumes even if the command is " +
    "interrupted. Setting the availability again cancels it.",
  examples: [
    ["skein node update --availability drain worker1", "Drain a node before maintenance"],
    [
      "skein node update --availability drain --wait --timeout 5m worker1",
      "Drain a node and wait until it is empty",
    ],
    [
      "skein node update --availability drain --move-volumes worker1",
      "Drain a node and take its databases along",
    ],
    ["skein node update --availability active worker1", "Allow new tasks again"],
    ["skein node update --label-add disk=ssd worker1", "Add a label for placement constraints"],
  ],
  seeAlso: [
    "skein node promote      make a worker a manager",
    "skein service create    place tasks by label: --constraint node.labels.disk==ssd",
  ],
  arity: { least: 1, most: 1 },
  flags: FLAGS,
  run: (context, flags, [name = ""]) => runUpdate(context, flags, name),
});

export async function runUpdate(
  context: CommandContext,
  flags: FlagValues<typeof FLAGS>,
  name: string,
): Promise<void> {
  const { client, stdout } = context;
  const isDrain = flags.availability === "drain";
  if (flags.wait === true && !isDrain) refuse("--wait can only be used with --availability drain");
  if (flags.timeout !== undefined && flags.wait !== true) refuse("--timeout needs --wait");
  if (flags.moveVolumes === true && !isDrain)
    refuse("--move-volumes can only be used with --availability drain");
  if (flags.skipEntry === true && !isDrain)
    refuse("--skip-entry can only be used with --availability drain");
  const change = ({ Spec: spec }: Node): NodeSpec => ({
    ...spec,
    ...(flags.role !== undefined && { Role: flags.role }),
    ...(flags.availability !== undefined && { Availability: flags.availability }),
    Labels: changedNodeLabels(spec.Labels ?? {}, flags.labelAdd ?? [], [
      ...(flags.labelRm ?? []),
      ...(flags.availability === undefined ? [] : endedLabelsOf(spec, flags.availability)),
    ]),
  });
  if (flags.plan === true) return planUpdates(context, [name], change, flags);
  if (flags.availability === "active") await confirmActivation(context, name);
  let volumes: Awaited<ReturnType<typeof volumesAt>> = [];
  const apply = async (): Promise<void> => {
    if (flags.moveVolumes === true) await moveVolumesOff(context, name);
    if (isDrain) volumes = await volumesAt(client, name);
    await (flags.role === "worker"
      ? demoteNode(context, name, change)
      : updateNode(client, name, change));
  };
  if (isDrain) {
    const current = await client.get<Node>(nodePath(name));
    change(current); // Refuses an unknown label before anything moves.
    await afterWithdrawal(context, current, flags, apply);
  } else await apply();
  warnAboutLabels(context, "node", Object.fromEntries(flags.labelAdd ?? []));
  stdout.write(`${name}\n`);
  reportDrainedVolumes(context, name, volumes);
  if (volumes.length > 0) await untilGuarded(context, name);
  if (flags.wait !== true) return;
  await waitUntilDrained(context, await client.get<Node>(nodePath(name)), flags.timeout);
}

/** Setting the availability cancels `--move-volumes` and a withdrawal, and clears a failure. An active node is no rehearsal. */
function endedLabelsOf({ Labels: labels }: NodeSpec, availability: string): readonly string[] {
  const rows = [LABELS.movingVolumes, LABELS.moveFailure, LABELS.entryWithdrawn];
  if (availability === "active") rows.push(LABELS.rehearsal);
  return rows.flatMap((row) => (row.isSet(labels) ? row.key : []));
}

function changedNodeLabels(
  labels: Labels,
  added: readonly (readonly [key: string, value: string])[],
  removed: readonly string[],
): Labels {
  const known = new Set([...Object.keys(labels), ...added.map(([key]) => key)]);
  const unknown = removed.find((key) => !known.has(key));
  if (unknown !== undefined) refuse(`key ${unknown} doesn't exist in node's labels`);
  return changedLabels(labels, added, removed) ?? {};
}

export async function planUpdates(
  context: CommandContext,
  names: readonly string[],
  change: (current: Node) => NodeSpec,
  { moveVolumes = false }: { readonly moveVolumes?: boolean } = {},
): Promise<void> {
  const volumes: string[] = [];
  const nodes: PlannedNode[] = [];
  for (const name of names) {
    const current = await context.client.get<Node>(nodePath(name));
    nodes.push({ ID: current.ID, Spec: change(current) });
    if (moveVolumes) volumes.push(...(await usedVolumesAt(context, name)));
  }
  await showPlan(context, { Volumes: volumes.map((name) => ({ Name: name })), Nodes: nodes });
}
