import { messageOf, OperationalError } from "../../base/errors.ts";
import { listNames } from "../../base/text.ts";
import { refuse, type CommandContext } from "../../cli/command.ts";
import type { Node } from "../../cli/engine-api/node.ts";
import type { Info } from "../../cli/engine-api/system.ts";
import { escapeForTerminal } from "../../cli/format/terminal-text.ts";
import { readPlan } from "../../cli/plan/show-plan.ts";
import { isTransient } from "../../cli/progress/poll.ts";
import type { OpenShell } from "../../features/hosts/cli/host-shell.ts";
import type { RetireFlags } from "../../features/hosts/cli/retire-flags.ts";
import { logIn, readWorkload, type Target } from "../../features/hosts/cli/rolling.ts";
import { nameOf } from "../../features/hosts/core/nodes.ts";
import { servicesEmptied } from "../../features/hosts/core/reboot.ts";
import {
  dataOn,
  moveLine,
  otherManagers,
  retirementRefusal,
  type NodeData,
} from "../../features/hosts/core/retirement.ts";
import { getVolumes, homeOf } from "../../features/volumes/cli/volume-client.ts";
import type { VolumeSummary } from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { isUp } from "../../model/node/condition.ts";
import { drainEffects } from "./drain-effects.ts";

export interface Retirement {
  readonly node: Node;
  readonly flags: RetireFlags;
  /** Undefined without a working login. The host is then only removed, and does not leave. */
  readonly host: Target | undefined;
  /** The node that gets the volumes without a standby. By default the leader chooses. */
  readonly successorId?: string | undefined;
}

export async function readData(context: CommandContext, { ID }: Node): Promise<NodeData> {
  return dataOn(ID, await getVolumes(context.client), await readWorkload(context));
}

export function checkDoubts(
  { stderr }: CommandContext,
  { node, flags }: Pick<Retirement, "node" | "flags">,
  doubts: readonly string[],
): void {
  if (doubts.length === 0 || flags.force === true) return;
  const lines = [
    `${nameOf(node)} is still needed:`,
    ...doubts.map((each) => `  ${each}`),
    "To remove it anyway, add --force",
  ];
  refuse(escapeForTerminal(stderr, lines).join("\n"));
}

/** Makes the checks that need no successor. */
export async function prepareRetirement(
  context: CommandContext,
  open: OpenShell,
  request: Pick<Retirement, "node" | "flags"> & { readonly hasSuccessor: boolean },
): Promise<Retirement> {
  const { node, flags, hasSuccessor } = request;
  const data = await readData(context, node);
  const refusal = retirementRefusal(
    node,
    await context.client.get<Node[]>("/nodes"),
    data,
    hasSuccessor,
  );
  if (refusal !== undefined) refuse(refusal);
  checkDoubts(context, request, data.doubts);
  return { node, flags, host: await tryLogin(context, open, flags, node) };
}

/** Returns the plan's lines. Before a successor has joined, the leader cannot check the moves. */
export async function describeRetirement(
  context: CommandContext,
  retirement: Retirement,
  successor?: string,
): Promise<readonly string[]> {
  const { node, host } = retirement;
  const [name, data, workload] = [
    nameOf(node),
    await readData(context, node),
    await readWorkload(context),
  ];
  const effects = successor === undefined ? await checkMoves(context, retirement) : undefined;
  const unprotected: string[] = [];
  for (const each of effects ? [...data.moved, ...data.copied] : [])
    if (each.standby?.copiedMs && !(await keepsStandby(context, each, node)))
      unprotected.push(each.name);
  const copied = data.copied.flatMap((each) => (unprotected.includes(each.name) ? [] : each.name));
  const emptied = host ? servicesEmptied(workload, host.facts) : [];
  const isFragile = effects && otherManagers(node, workload.nodes).length < 3;
  return [
    ...data.moved.map((each) => moveLine(each, successor ?? effects?.targets.get(each.name))),
    `Drain ${name}`,
    copied.length > 0 && `Wait for a new standby of ${listNames(copied)}`,
    node.ManagerStatus &&
      `Demote ${name}${isFragile ? ". The cluster then tolerates no manager's failure, and no volume on a manager fails over automatically" : ""}`,
    `${host ? `Run "skein leave" on ${name}, and remove it` : `Remove ${name}`}. Its disk is not erased`,
    unprotected.length > 0 && `WARNING: no node is left for a standby of ${listNames(unprotected)}`,
    data.perNode.length > 0 &&
      `WARNING: its own copies of these volumes stay behind: ${listNames(data.perNode)}`,
    emptied.length > 0 && `WARNING: the anonymous volumes of ${listNames(emptied)} start empty`,
    ...[...data.doubts, ...(effects?.stranded ?? [])].map((each) => `WARNING: ${each}`),
  ].filter((line) => typeof line === "string");
}

/** Rejects if a volume or a task has nowhere to go. */
export async function checkMoves(
  context: CommandContext,
  retirement: Retirement,
): ReturnType<typeof drainEffects> {
  const { moved } = await readData(context, retirement.node);
  const moves = moved.map((each) => ({ Name: each.name, Node: targetOf(each, retirement) }));
  const effects = await drainEffects(context, retirement.node, moves);
  checkDoubts(context, retirement, effects.stranded);
  return effects;
}

/** A standby already has the data and its points. */
export function targetOf(
  { standby }: VolumeSummary,
  { successorId }: Retirement,
): string | undefined {
  return standby?.copiedMs ? undefined : successorId;
}

/** True if two other nodes suit the volume's services: one as its home, and one as its standby. */
export async function keepsStandby(
  context: CommandContext,
  volume: VolumeSummary,
  retired: Node,
): Promise<boolean> {
  const holderIds = [homeOf(volume)?.nodeId, volume.standby?.nodeId, retired.ID];
  for (const node of await context.client.get<Node[]>("/nodes")) {
    if (holderIds.includes(node.ID) || !isUp(node) || node.Spec.Availability !== "active") continue;
    try {
      await readPlan(context, { Volumes: [{ Name: volume.name, Node: node.ID, Replace: true }] });
      return true;
    } catch (error) {
      if (!(error instanceof OperationalError) || error.code === "cancelled" || isTransient(error))
        throw error;
    }
  }
  return false;
}

async function isConnectedTo({ client }: CommandContext, { ID }: Node): Promise<boolean> {
  return (await client.get<Info>("/info")).Swarm?.NodeID === ID;
}

/** Returns a context whose manager stays in the cluster. */
export async function lastingContext(
  context: CommandContext,
  open: OpenShell,
  { node, flags }: Retirement,
): Promise<CommandContext> {
  if (!(await isConnectedTo(context, node))) return context;
  for (const other of otherManagers(node, await context.client.get<Node[]>("/nodes"))) {
    const target = await tryLogin(context, open, flags, other);
    if (target) return { ...context, client: target.shell.client };
  }
  return refuse(
    `This command is connected to ${nameOf(node)} itself. Run it on another manager, or set their login with --ssh`,
  );
}

/** Guesses no login: a node that joined by hand may have no SSH. */
async function tryLogin(
  context: CommandContext,
  open: OpenShell,
  flags: RetireFlags,
  node: Node,
): Promise<Target | undefined> {
  if (!isUp(node) || (flags.ssh ?? LABELS.login.read(node.Spec.Labels)) === undefined)
    return undefined;
  try {
    return (await logIn(context, open, flags, [node]))[0];
  } catch (error) {
    if (context.interrupt.aborted || flags.ssh !== undefined) throw error;
    const [cause = ""] = messageOf(error).split("\n");
    context.stderr.write(`WARNING: no login to ${escapeForTerminal(context.stderr, cause)}\n`);
    return undefined;
  }
}
