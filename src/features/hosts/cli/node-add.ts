import { must } from "../../../base/assert.ts";
import { ok } from "../../../base/result.ts";
import { contextPaths } from "../../../cli/client/context.ts";
import { learnManagers } from "../../../cli/client/remote/learn-managers.ts";
import { defineCommand, orRefuse, refuse, type CommandContext } from "../../../cli/command.ts";
import { confirm } from "../../../cli/prompts/confirm.ts";
import type { NetworkResource } from "../../../cli/engine-api/network.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import type { Swarm } from "../../../cli/engine-api/swarm.ts";
import { listFlag, switchFlag, textFlag, valueFlag } from "../../../cli/flags/flag.ts";
import type { FlagValues } from "../../../cli/flags/parse-flags.ts";
import { addPlanLines, planAdd } from "../core/add-plan.ts";
import { firewallAdvice } from "../core/firewall.ts";
import { addressOf } from "../core/nodes.ts";
import { addHost, finishAdding } from "./add-steps.ts";
import {
  DEFAULT_CONTEXT,
  contextHost,
  hasSelectedCluster,
  parseContextName,
  planContext,
  selectContext,
} from "./cluster-context.ts";
import { checkEach, forEachHost } from "./host-loop.ts";
import { withShells, type OpenShell } from "./host-shell.ts";
import { loginAddresses } from "./login-addresses.ts";
import { sshArgsOf } from "./logins.ts";
import { FROM_FLAG, findPackages, loadPackages } from "./package/packages.ts";

const UNCHANGED = "Nothing was changed.";

const FLAGS = {
  from: FROM_FLAG,
  new: valueFlag(
    "new",
    "Ignore the selected cluster, and create or replace the context of this name",
    parseContextName,
    { takes: "name" },
  ),
  worker: switchFlag("worker", "Keep these hosts as workers"),
  interface: textFlag("interface", "Network interface for the cluster's traffic, on each host"),
  encrypt: switchFlag(
    "encrypt",
    "Encrypt a new cluster's networks (default: if an address is public)",
  ),
  defaultAddrPool: listFlag(
    "default-addr-pool",
    "Pool for a new cluster's networks, in CIDR form (default: in 10/8)",
    ok<string>,
  ),
  plan: switchFlag("plan", "Check the logins and show the plan, and change nothing"),
  yes: switchFlag("yes", "Do not ask for confirmation", { short: "y" }),
};

export const add = defineCommand({
  name: "add",
  usage: "[OPTIONS] [USER@]HOST[:PORT]...",
  summary: "Install Skein on hosts over SSH, and join them",
  details:
    "Each host needs Debian or Ubuntu, and a login as root or with sudo without a password. If no " +
    `cluster is selected, the first host creates one, and the context "${DEFAULT_CONTEXT}" selects it. From ` +
    "three nodes on, three are managers, and commands use another if the context's host is down. " +
    "After an interruption, run the command again.",
  examples: [
    ["skein node add root@a root@b root@c", "Create a cluster of three managers"],
    ["skein node add --worker ubuntu@d:2222", "Add a worker"],
    ["skein node add --new staging root@e", "Create another cluster"],
  ],
  seeAlso: ["skein upgrade       upgrade all nodes", "skein node reboot   reboot them in turn"],
  arity: { least: 1, most: 100 },
  flags: FLAGS,
  run: (context, flags, logins) => withShells(context, (open) => run(context, open, flags, logins)),
});

async function run(
  context: CommandContext,
  open: OpenShell,
  flags: FlagValues<typeof FLAGS>,
  logins: readonly string[],
): Promise<void> {
  const { stdout } = context;
  for (const login of logins) orRefuse(sshArgsOf(login));
  const packages = await findPackages(context, flags.from);
  const isSelected = flags.new === undefined && (await hasSelectedCluster(context));
  const hosts = await checkEach(logins, [UNCHANGED], async (login) => {
    stdout.write(`Checking SSH to ${login}\n`);
    return { login, facts: await open(login, login).probe() };
  });
  const manager = hosts.find(({ facts }) => facts.swarm?.ControlAvailable);
  const { login: entry } = manager ?? must(hosts[0], "the command has an operand");
  const client = isSelected ? context.client : open(entry, entry).client;
  const cluster = isSelected || manager ? await client.get<Swarm>("/swarm") : undefined;
  const nodes = cluster ? await client.get<Node[]>("/nodes") : [];
  const networks = cluster ? await client.get<NetworkResource[]>("/networks") : [];
  const leader = nodes.find((node) => node.ManagerStatus?.Leader);
  const routed = await checkEach(hosts, [UNCHANGED], async ({ login, facts }) => ({
    login,
    facts,
    sourceAddress: leader && (await open(login, login).sourceAddress(addressOf(leader))),
    loginAddresses: await loginAddresses(context, login),
    isEntry: !isSelected && login === entry,
  }));
  const planned = planAdd({ ...flags, hosts: routed, cluster, nodes, networks, packages });
  const plan = planned.ok ? planned.value : refuse([...planned.error, UNCHANGED].join("\n"));
  const name = flags.new ?? DEFAULT_CONTEXT;
  const host = isSelected ? client.host : await contextHost(context, client.host);
  const target = isSelected ? `Cluster: ${host}` : await planContext(context, flags.new, host);
  stdout.write(`\n${[...addPlanLines(plan), target].join("\n")}\n`);
  if (flags.plan === true) return;
  // Nothing goes down, so a script needs no --yes.
  if (flags.yes !== true && (await confirm(context, "Continue?")) === false) refuse(UNCHANGED);

  const installs = plan.additions.flatMap(({ install }) => install ?? []);
  const contentsOf = await loadPackages(context, installs, { needsRestic: false });
  const firewall = (all: readonly Node[], more: readonly string[] = []): string =>
    firewallAdvice(
      hosts.map(({ facts }) => facts.firewall),
      [...all.map(addressOf), ...more],
      plan,
    );
  const adding = { ...flags, plan, contentsOf, firewall, context: { ...context, client } };
  const additions = plan.additions.map((each) => ({ ...each, shell: open(each.name, each.login) }));
  const ids: string[] = [];
  await forEachHost(context, additions, async (addition) => {
    ids.push(await addHost(adding, addition.shell, addition));
    if (!isSelected && addition.login === entry) await selectContext(context, name, host);
  });
  await finishAdding(adding, ids);
  if (!isSelected) await learnManagers(client, contextPaths(name, context).managers, host);
}
