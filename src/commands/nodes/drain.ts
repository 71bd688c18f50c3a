import { OperationalError } from "../../base/errors.ts";
import { listNames } from "../../base/text.ts";
import { findNode } from "../../cli/client/nodes.ts";
import { defineCommand, PLAN_FLAG, refuse, type CommandContext } from "../../cli/command.ts";
import type { Node } from "../../cli/engine-api/node.ts";
import { durationFlag, switchFlag } from "../../cli/flags/flag.ts";
import type { FlagValues } from "../../cli/flags/parse-flags.ts";
import { confirm, requireConsent } from "../../cli/prompts/confirm.ts";
import { SKIP_ENTRY_FLAG } from "../../features/hosts/cli/withdraw.ts";
import { nameOf } from "../../features/hosts/core/nodes.ts";
import { moveLine } from "../../features/hosts/core/retirement.ts";
import { homeOf, listVolumes } from "../../features/volumes/cli/volume-client.ts";
import type { VolumeSummary } from "../../model/generated/types.ts";
import { isUp } from "../../model/node/condition.ts";
import { drainEffects, printLines } from "./drain-effects.ts";
import { runUpdate } from "./update.ts";

const FLAGS = {
  moveVolumes: switchFlag("move-volumes", "Move the volumes that services use to other nodes"),
  keepVolumes: switchFlag(
    "keep-volumes",
    "Leave the volumes that have no standby. Their services stop until the node is active",
  ),
  yes: switchFlag("yes", "Answer every question with yes, also the offer to move", { short: "y" }),
  detach: switchFlag("detach", "Do not wait until the node is empty", { short: "d" }),
  timeout: durationFlag("timeout", "Stop waiting after this time and exit with 1"),
  skipEntry: SKIP_ENTRY_FLAG,
  plan: PLAN_FLAG,
};

type Flags = FlagValues<typeof FLAGS>;

export const drain = defineCommand({
  name: "drain",
  usage: "[OPTIONS] NODE",
  summary: "Move a node's tasks and data to other nodes, before maintenance",
  details:
    "Lists the services that would stop, and offers to move their volumes. Without a terminal, it changes " +
    "nothing in that case unless a flag answers. Waits until the node is empty.",
  examples: [
    ["skein node drain host2", "Empty host2"],
    ["skein node drain --move-volumes host2", "In a script: take its databases along"],
  ],
  seeAlso: [
    "skein node update   end the drain: --availability active",
    "skein node rm       retire the host: --move-volumes",
  ],
  arity: { least: 1, most: 1 },
  flags: FLAGS,
  run: async (context, flags, [name = ""]) => {
    const { keepVolumes = false, detach = false, plan = false } = flags;
    if (flags.moveVolumes && keepVolumes)
      refuse("--move-volumes and --keep-volumes conflict: omit one of them");
    if (detach && flags.timeout !== undefined) refuse("--timeout cannot be used with --detach");
    const node = await findNode(context.client, name);
    const argument = name === "self" ? node.ID : name;
    const moveVolumes = plan
      ? !keepVolumes && isUp(node)
      : await agreeOnMoves(context, node, flags);
    // A node that is down never confirms that its tasks have stopped.
    const wait = !detach && (isUp(node) || flags.timeout !== undefined);
    await runUpdate(context, { ...flags, availability: "drain", moveVolumes, wait }, argument);
    printLines(context, [
      `To use it again: ${context.program} node update --availability active ${argument}`,
    ]);
  },
});

/** Returns true if the leader is to move the volumes first. */
async function agreeOnMoves(context: CommandContext, node: Node, flags: Flags): Promise<boolean> {
  if (!isUp(node)) return flags.moveVolumes === true;
  const used = (await listVolumes(context.client)).filter(
    (each) => homeOf(each)?.nodeId === node.ID && each.services.length > 0,
  );
  const tied = used.filter(({ standby }) => !standby?.copiedMs);
  const moves = tied.length === 0 || (await wantsMoves(context, node, tied, flags));
  const moved = used.filter((each) => moves || !tied.includes(each));
  const { targets, stranded } = await drainEffects(
    context,
    node,
    moved.map(({ name }) => ({ Name: name })),
  ).catch((error: unknown) => {
    if (!(error instanceof OperationalError) || error.code === "cancelled" || moved.length === 0)
      throw error;
    if (error.code === "permissionDenied") return refuse("A drain needs the role admin");
    if (!moves || flags.keepVolumes) return drainEffects(context, node, []);
    return refuse(
      `${error.message}\nNothing was changed. To drain without the move, use --keep-volumes`,
    );
  });
  const accepted = flags.keepVolumes ? used.flatMap(({ services }) => services) : [];
  const stopped = stranded.filter((line) => !accepted.some((name) => line.startsWith(`${name}.`)));
  printLines(context, [...moved.map((each) => moveLine(each, targets.get(each.name))), ...stopped]);
  if (stopped.length > 0 && !flags.yes)
    await requireConsent(context, `Drain ${nameOf(node)} anyway?`);
  return moves && !flags.keepVolumes && used.length > 0;
}

async function wantsMoves(
  context: CommandContext,
  node: Node,
  tied: readonly VolumeSummary[],
  flags: Flags,
): Promise<boolean> {
  if (flags.keepVolumes || flags.moveVolumes === false) return false;
  if (flags.moveVolumes ?? flags.yes) return true;
  printLines(
    context,
    tied.map(
      ({ name, path, services }) =>
        `${listNames(services)} would stop, because ${path || `volume ${name}`} is on ${nameOf(node)}.`,
    ),
  );
  return (
    (await confirm(context, "Move the data to other nodes, with one restart?")) ??
    refuse("Nothing was changed. Add --move-volumes to take the data along, or --keep-volumes")
  );
}
