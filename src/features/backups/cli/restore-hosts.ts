// `skein restore --adopt --from LOCATION HOST...`. Each phase finds out whether an earlier run has done it.

import { must } from "../../../base/assert.ts";
import { listNames } from "../../../base/text.ts";
import { contextPaths } from "../../../cli/client/context.ts";
import { learnManagers } from "../../../cli/client/remote/learn-managers.ts";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import type { Swarm } from "../../../cli/engine-api/swarm.ts";
import { confirm } from "../../../cli/prompts/confirm.ts";
import { isUp } from "../../../model/node/condition.ts";
import { replaceCommand } from "../../../model/node/remedies.ts";
import {
  UNCHANGED,
  addHosts,
  loadPackagesOf,
  planHosts,
  probeHosts,
} from "../../hosts/cli/add-hosts.ts";
import { prepareHost } from "../../hosts/cli/add-steps.ts";
import {
  contextHost,
  restoredContextName,
  switchContext,
} from "../../hosts/cli/cluster-context.ts";
import type { OpenShell } from "../../hosts/cli/host-shell.ts";
import { demoteNode, removeLostNode } from "../../hosts/cli/lost-nodes.ts";
import { findPackages } from "../../hosts/cli/package/packages.ts";
import { addPlanLines, type AddOptions, type ProbedHost } from "../../hosts/core/add-plan.ts";
import { diagnose, nameOf } from "../../hosts/core/nodes.ts";
import type { PackageSource } from "../../hosts/core/packages.ts";
import { afterLeaving, nodeOf, unnamedNodes, withPredecessors } from "../core/recovery.ts";
import { awaitServices } from "./await-services.ts";
import { isEmptyCluster, leaveCluster } from "./empty-cluster.ts";
import { fetchOverview } from "./follow.ts";
import {
  readSource,
  restoreLost,
  restoreState,
  stageOf,
  type RestoreFromOptions,
  type Stage,
} from "./restore-from.ts";
import { awaitProtection } from "../../volumes/cli/await-protection.ts";

const REPEAT = "The state is restored. Run this command again to continue.";

type Options = RestoreFromOptions & AddOptions;

interface Recovery {
  readonly open: OpenShell;
  readonly options: Options;
  readonly packages: PackageSource;
  readonly hosts: readonly ProbedHost[];
}

export async function restoreOnHosts(
  laptop: CommandContext,
  open: OpenShell,
  options: Options,
  logins: readonly string[],
): Promise<void> {
  const packages = await findPackages(laptop, undefined);
  let hosts = await probeHosts(laptop, open, logins);
  const first = must(logins[0], "the command has an operand");
  const manager = hosts.find(({ facts }) => facts.swarm?.ControlAvailable)?.login;
  const on = (login: string): CommandContext => ({ ...laptop, client: open(login, login).client });
  const stage = manager === undefined ? "other" : await stageOf(on(manager), options);
  if (stage === "other") {
    const recovery = { open, options, packages, hosts };
    if (!(await restoreOnFirst(laptop, recovery, manager === undefined ? undefined : on(manager))))
      return;
    hosts = await Promise.all(
      hosts.map(async (each) => ({ ...each, facts: await open(each.login, each.login).probe() })),
    );
  } else await announceResume(on(manager ?? first));
  const entry = stage === "other" ? first : (manager ?? first);
  hosts = hosts.map((each) => ({ ...each, isEntry: each.login === entry }));
  await complete(on(entry), { open, options, packages, hosts }, stage);
}

async function announceResume({ client, stdout }: CommandContext): Promise<void> {
  if ((await fetchOverview(client)).isReadOnly)
    refuse(
      `${client.host} has a restored copy from a rehearsal. To erase it, run 'skein --host ${client.host} leave --force'.\n${UNCHANGED}`,
    );
  stdout.write(`${client.host} already has the state.\n`);
}

/** Nothing that runs goes down, so a script needs no --yes. */
async function askToContinue(context: CommandContext, { yes }: Options): Promise<void> {
  if (yes !== true && (await confirm(context, "Continue?")) === false) refuse(UNCHANGED);
}

/** Checks all hosts, and restores the state on the first. Returns false after a dry run. */
async function restoreOnFirst(
  laptop: CommandContext,
  { open, options, packages, hosts }: Recovery,
  former: CommandContext | undefined,
): Promise<boolean> {
  const nodes = former ? await nodesToLeave(former, hosts) : [];
  const request = { ...options, hosts: afterLeaving(hosts, nodes), packages, hasCluster: false };
  const plan = await planHosts(laptop, open, request);
  const lines = [
    ...(former ? [`Dissolve the empty cluster of ${listNames(nodes.map(nameOf))}`] : []),
    ...addPlanLines(plan, "restore the state and the images"),
    "Give each host the labels and the volumes of the lost node with its name, and remove that node",
    ...(options.noVolumes
      ? []
      : ["Restore the volumes, and spread the other nodes' over the hosts"]),
  ];
  laptop.stdout.write(`\n${lines.join("\n")}\n`);
  if (options.query["dryRun"] === true) {
    // Without a key file, this would ask for a passphrase that no host can try yet.
    if (options.keyFile !== undefined) await readSource(laptop, options, () => Promise.resolve());
    laptop.stdout.write(
      "This plan has not opened the backups. A rehearsal does (docs/operate/restore.md#rehearse).\n",
    );
    return false;
  }
  const source = await readSource(laptop, options, () => askToContinue(laptop, options));
  const contentsOf = await loadPackagesOf(laptop, plan, { needsRestic: true });
  if (former) await dissolve(former, open, hosts, nodes);

  const first = must(plan.additions[0], "the command has an operand");
  const shell = open(first.name, first.login);
  laptop.stdout.write(`\nRestoring the state on ${first.name}\n`);
  await prepareHost({ context: laptop, contentsOf }, shell, first);
  await shell.skein(["doctor", "--quiet"]);
  const query = { ...options.query, advertiseAddr: first.address };
  const printReport: Options["printReport"] = (context, report) => {
    const isReplaced = (name: string): boolean => plan.additions.some((each) => each.name === name);
    const Workers = report.Workers.filter(
      (each) => each.State === "adopted" || !isReplaced(each.Hostname),
    );
    return options.printReport(context, { ...report, Workers });
  };
  await restoreState({ ...laptop, client: shell.client }, source, {
    ...options,
    query,
    printReport,
  });
  return true;
}

async function nodesToLeave(
  { client }: CommandContext,
  hosts: readonly ProbedHost[],
): Promise<readonly Node[]> {
  if (!(await isEmptyCluster(client)))
    refuse(
      `${client.host} manages a cluster that is in use, and was not restored from this location: name only new hosts.\n${UNCHANGED}`,
    );
  const nodes = await client.get<Node[]>("/nodes");
  const others = unnamedNodes(hosts, nodes);
  if (others.length > 0)
    refuse(
      `${client.host} is in an empty cluster with ${listNames(others)}: name all its hosts.\n${UNCHANGED}`,
    );
  return nodes;
}

/** The manager of `former` leaves last and keeps its quorum, so that a repeated command can ask it. */
async function dissolve(
  former: CommandContext,
  open: OpenShell,
  hosts: readonly ProbedHost[],
  nodes: readonly Node[],
): Promise<void> {
  const last = hosts.find(({ facts }) => facts.swarm?.ControlAvailable);
  for (const host of hosts.filter((each) => each !== last)) {
    const node = nodeOf(host, nodes);
    if (!node) continue;
    await demoteNode(former, node);
    await leaveCluster(open(host.login, host.login).client);
    await former.client.delete(`/nodes/${node.ID}`, { force: 1 });
  }
  await leaveCluster(former.client);
}

/** Joins the other hosts, and restores the volumes. `stage` is what this command has found. */
async function complete(
  context: CommandContext,
  { open, options, packages, hosts: probed }: Recovery,
  stage: Stage,
): Promise<void> {
  const { client, stdout } = context;
  const isRestoring = stage !== "complete";
  const isResumed = stage !== "other";
  const hosts = withPredecessors(probed, await client.get<Node[]>("/nodes"), isRestoring);
  // The plan's refusals advise commands for this cluster.
  const selected = isResumed ? undefined : await selectCluster(context, open, hosts, options);
  const plan = await planHosts(context, open, {
    ...options,
    hosts,
    packages,
    hasCluster: true,
    advice: REPEAT,
  });
  stdout.write(`\n${addPlanLines(plan).join("\n")}\n`);
  if (options.query["dryRun"] === true) return;
  if (isResumed) await askToContinue(context, options);
  const name = selected ?? (await selectCluster(context, open, hosts, options));
  const contentsOf = await loadPackagesOf(context, plan, { needsRestic: true });
  await addHosts(context, open, { ...options, plan, contentsOf });
  const replaced = hosts.flatMap(({ replaces }) => replaces ?? []);
  if (isRestoring) await restoreLost(context, options, replaced);
  else for (const node of replaced) await removeLostNode(context, node);
  const host = await contextHost(context, client.host);
  await learnManagers(client, contextPaths(name, context).managers, host);
  for (const node of (await client.get<Node[]>("/nodes")).filter((each) => !isUp(each)))
    stdout.write(
      `${nameOf(node)} is lost. To give its labels to a host, run '${replaceCommand(diagnose(node, nameOf(node)))}', and otherwise 'skein node rm ${nameOf(node)}'.\n`,
    );
  if (options.noVolumes) return;
  await awaitServices(context);
  await awaitProtection(context);
}

/** Selects a context for the cluster of the client, and returns its name. */
async function selectCluster(
  context: CommandContext,
  open: OpenShell,
  hosts: readonly ProbedHost[],
  { yes }: Options,
): Promise<string> {
  const { client } = context;
  const addresses: string[] = [];
  for (const { login } of hosts)
    addresses.push(await contextHost(context, open(login, login).client.host));
  const name = await restoredContextName(
    context,
    (await client.get<Swarm>("/swarm")).ID,
    addresses,
  );
  const host = await contextHost(context, client.host);
  await switchContext(context, name, host, yes);
  return name;
}
