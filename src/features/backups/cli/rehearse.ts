// `skein restore --rehearse HOST`. The laptop's context stays with the original cluster.

import { must } from "../../../base/assert.ts";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import { askOnTerminal } from "../../../cli/prompts/confirm.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isUp } from "../../../model/node/condition.ts";
import { UNCHANGED, loadPackagesOf, planHosts, probeHosts } from "../../hosts/cli/add-hosts.ts";
import { prepareHost } from "../../hosts/cli/add-steps.ts";
import type { OpenShell } from "../../hosts/cli/host-shell.ts";
import { findPackages } from "../../hosts/cli/package/packages.ts";
import { addPlanLines, type AddOptions } from "../../hosts/core/add-plan.ts";
import { afterLeaving } from "../core/recovery.ts";
import { leaveCluster } from "./empty-cluster.ts";
import { fetchOverview } from "./follow.ts";
import { readSource, restoreLost, restoreState, type RestoreFromOptions } from "./restore-from.ts";

export type RehearsalOptions = Omit<RestoreFromOptions, "printReport"> &
  AddOptions & { readonly keep: boolean };

/** Installs a spare host, and restores the state and the volumes there, without starting a task. */
export async function rehearse(
  laptop: CommandContext,
  open: OpenShell,
  given: RehearsalOptions,
  login: string,
): Promise<void> {
  const { stdout, stderr } = laptop;
  const hosts = await probeHosts(laptop, open, [login]);
  const shell = open(login, login);
  const spare = { ...laptop, client: shell.client };
  const state = hosts[0]?.facts.swarm?.LocalNodeState ?? "inactive";
  const earlier = state === "inactive" ? [] : [await rehearsalNode(spare, login)];
  const packages = await findPackages(laptop, undefined);
  const plan = await planHosts(laptop, open, {
    ...given,
    hosts: afterLeaving(hosts, earlier),
    packages,
    hasCluster: false,
    openPorts: false,
  });
  const host = must(plan.additions[0], "the command has an operand");
  const lines = [
    ...earlier.map(() => "Erase the state of the earlier rehearsal"),
    ...addPlanLines(plan, "restore the state, the images and the volumes, start no service"),
  ];
  stdout.write(`\n${lines.join("\n")}\n`);
  if (given.query["dryRun"] === true) return;
  const options: RestoreFromOptions = {
    ...given,
    // A copy that an earlier rehearsal has left must not be offered in place of the backup.
    yes: true,
    query: { advertiseAddr: host.address, availability: "drain" },
    printReport: async (_, report) =>
      stdout.write(`Restored the state of ${report.BackupCreatedAt}.\n`),
  };
  const source = await readSource(laptop, options, async () => {
    if (given.yes !== true) await askOnTerminal(laptop, [], "Continue?");
  });
  const contentsOf = await loadPackagesOf(laptop, plan, { needsRestic: true });
  if (earlier.length > 0) await leaveCluster(spare.client);
  await prepareHost({ context: laptop, contentsOf }, shell, host);
  await restoreState(spare, source, options);
  const kept = `${host.name} keeps the restored copy. To erase its state, run 'skein --host ${spare.client.host} leave --force'.\n`;
  await restoreLost(spare, options, []).catch((error: unknown) => {
    stderr.write(kept);
    throw error;
  });
  if (!given.keep) await leaveCluster(spare.client);
  stdout.write("The rehearsal has succeeded.\n");
  stdout.write(
    given.keep
      ? kept
      : `Erased the restored copy's state. The restored files stay on ${host.name}.\n`,
  );
}

/** Refuses any cluster but a copy that has never run a task. */
async function rehearsalNode({ client }: CommandContext, login: string): Promise<Node> {
  // This fails on a worker, and on a locked manager.
  const [node, ...others] = (await client.get<Node[]>("/nodes").catch(() => [])).filter(isUp);
  const isIdle = node?.Spec.Availability === "drain" && LABELS.rehearsal.isSet(node.Spec.Labels);
  if (node && isIdle && others.length === 0 && (await fetchOverview(client)).isReadOnly)
    return node;
  return refuse(`${login} is in a cluster: rehearse on a spare host.\n${UNCHANGED}`);
}
