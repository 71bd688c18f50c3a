// Each step reads its remaining work from the cluster, so a repeated command continues.

import { ignoreNotFound, messageOf } from "../../base/errors.ts";
import { listNames } from "../../base/text.ts";
import { findNode, nodePath } from "../../cli/client/nodes.ts";
import { refuse, type CommandContext } from "../../cli/command.ts";
import type { Node } from "../../cli/engine-api/node.ts";
import type { Info } from "../../cli/engine-api/system.ts";
import { EXIT, ExitError, exitCodeOf } from "../../cli/exit.ts";
import { waitUntilDrained } from "../../cli/progress/wait-drained.ts";
import { demoteNode as requestDemotion } from "../../cli/progress/wait-successor.ts";
import { requireConsent } from "../../cli/prompts/confirm.ts";
import { waitFor } from "../../features/hosts/cli/host-loop.ts";
import { withShells } from "../../features/hosts/cli/host-shell.ts";
import type { RetireFlags } from "../../features/hosts/cli/retire-flags.ts";
import { limitMsOf, readWorkload } from "../../features/hosts/cli/rolling.ts";
import { afterWithdrawal } from "../../features/hosts/cli/withdraw.ts";
import { nameOf } from "../../features/hosts/core/nodes.ts";
import { demotedSpec } from "../../features/hosts/core/succession.ts";
import { waitForJobs } from "../../features/hosts/cli/await-jobs.ts";
import { expectedCounts, servicesWait } from "../../features/hosts/core/rolling.ts";
import { awaitProtection } from "../../features/volumes/cli/await-protection.ts";
import { moveAndShow, moveVolumesOff, waitForAll } from "../../features/volumes/cli/volume-move.ts";
import { isUp } from "../../model/node/condition.ts";
import { printLines } from "./drain-effects.ts";
import {
  checkDoubts,
  describeRetirement,
  keepsStandby,
  lastingContext,
  prepareRetirement,
  readData,
  targetOf,
  type Retirement,
} from "./plan-retirement.ts";
import { untilPointsCopied } from "../../features/volumes/cli/await-points.ts";
import { getVolumes } from "../../features/volumes/cli/volume-client.ts";

const NS_PER_MS = 1e6;
const DEMOTION_MS = 60_000;

/** Runs `node rm --move-volumes`. */
export function removeRunning(
  context: CommandContext,
  flags: RetireFlags,
  name: string,
): Promise<void> {
  return withShells(context, async (open) => {
    const node = await findNode(context.client, name);
    const retirement = await prepareRetirement(context, open, { node, flags, hasSuccessor: false });
    const lasting = await lastingContext(context, open, retirement);
    printLines(context, await describeRetirement(context, retirement));
    if (flags.plan === true) throw new ExitError("", EXIT.changes);
    if (flags.yes !== true) await requireConsent(context, `Retire ${nameOf(node)}?`);
    await retire(lasting, retirement);
    await forgetRetired(context, lasting, retirement);
  });
}

/** Points the laptop's context at the manager of `lasting`, if it named the retired host. */
export async function forgetRetired(
  { client: { cluster } }: CommandContext,
  { client }: CommandContext,
  { node }: Retirement,
): Promise<void> {
  if (!cluster?.known) return;
  const nodeId = (await client.get<Info>("/info")).Swarm?.NodeID ?? "";
  const nodes = await client.get<Node[]>("/nodes");
  await cluster.adopt(client.host, { clusterId: cluster.known.Cluster, nodeId, nodes }, [node.ID]);
}

/** The context's manager must be another node. */
export async function retire(context: CommandContext, retirement: Retirement): Promise<void> {
  const { node, host } = retirement;
  const name = nameOf(node);
  try {
    if (isUp(node)) await evacuate(context, retirement);
    if (node.Spec.Role === "manager" || node.ManagerStatus) await demote(context, retirement);
    await checkEmpty(context, retirement);
    await host?.shell.skein(["leave"]);
    await context.client.delete(nodePath(node.ID), { force: 1 }).catch(ignoreNotFound);
  } catch (cause) {
    const next = `${name} is not removed yet. Run this command again to continue.`;
    if (context.interrupt.aborted) throw new ExitError(next, EXIT.interrupted, { cause });
    throw new ExitError(`${messageOf(cause)}\n${next}`, exitCodeOf(cause), { cause });
  }
  const rest = host || !isUp(node) ? "" : ' If you keep the host, run "skein leave --force" there.';
  printLines(context, [`Removed ${name}. Its disk still has old copies of the data.${rest}`]);
}

async function evacuate(context: CommandContext, retirement: Retirement): Promise<void> {
  const { node, flags } = retirement;
  const limitMs = limitMsOf(flags);
  const { moved, copied } = await readData(context, node);
  const expected = expectedCounts(await readWorkload(context));
  if (flags.force !== true) await waitForJobs(context, node, limitMs);
  await afterWithdrawal(context, node, flags, async () => {
    await moveAll(context, retirement);
    await moveVolumesOff(context, node.ID);
  });
  await waitUntilDrained(context, node, limitMs * NS_PER_MS);
  // A deployment may have created a volume since.
  await moveAll(context, retirement);
  if (flags.force === true) return;
  const advice = 'See "skein status". To continue without waiting, add --force.';
  await waitFor(context, { what: "the services", limitMs, advice }, async () => {
    const workload = await readWorkload(context);
    const services = workload.services.filter(({ Spec }) => Spec.Mode?.Replicated);
    return servicesWait({ ...workload, services }, expected);
  });
  await waitFor(context, { what: "new standbys", limitMs, advice }, async () => {
    for (const each of (await readData(context, node)).copied)
      if (await keepsStandby(context, each, node))
        return `${each.name} still has its copy on ${nameOf(node)}`;
    return undefined;
  });
  await awaitProtection(
    context,
    [...moved, ...copied].map(({ name }) => name),
  );
  for (const volume of await getVolumes(context.client))
    if (volume.problem === "") await untilPointsCopied(context, volume, node.ID, "add --force");
}

async function moveAll(context: CommandContext, retirement: Retirement): Promise<void> {
  const done = new Set<string>();
  for (const volume of (await readData(context, retirement.node)).moved) {
    if (done.has(volume.name)) continue;
    const query = { node: targetOf(volume, retirement) };
    const { volumes, services } = await moveAndShow(context, volume.name, query, false);
    for (const name of volumes) done.add(name);
    await waitForAll(context, services);
  }
}

async function demote(context: CommandContext, { node, host }: Retirement): Promise<void> {
  printLines(context, [`Demoting ${nameOf(node)}`]);
  await requestDemotion(context, node.ID, ({ Spec }) => demotedSpec(Spec, 0));
  const wait = { what: "its demotion", limitMs: DEMOTION_MS, advice: 'See "skein node ls".' };
  await waitFor(context, wait, async () => {
    const { ManagerStatus: manager } = await context.client.get<Node>(nodePath(node.ID));
    const isManager = manager !== undefined || (await host?.shell.probe())?.swarm?.ControlAvailable;
    return isManager ? "it is still a manager" : undefined;
  });
}

/** A failover, or another admin, may have given the node data since the plan. */
async function checkEmpty(context: CommandContext, retirement: Retirement): Promise<void> {
  const node = await context.client.get<Node>(nodePath(retirement.node.ID));
  if (node.Spec.Availability !== "drain") refuse("Another command has ended the drain");
  const { moved, doubts } = await readData(context, node);
  if (moved.length > 0) refuse(`It still has ${listNames(moved.map(({ name }) => name))}`);
  checkDoubts(context, retirement, doubts);
}
