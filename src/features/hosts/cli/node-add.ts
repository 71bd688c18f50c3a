import { must } from "../../../base/assert.ts";
import { ok } from "../../../base/result.ts";
import { contextPaths } from "../../../cli/client/context.ts";
import { learnManagers } from "../../../cli/client/remote/learn-managers.ts";
import { defineCommand, orRefuse, refuse, type CommandContext } from "../../../cli/command.ts";
import { confirm } from "../../../cli/prompts/confirm.ts";
import { listFlag, switchFlag, valueFlag } from "../../../cli/flags/flag.ts";
import type { FlagValues } from "../../../cli/flags/parse-flags.ts";
import { addPlanLines } from "../core/add-plan.ts";
import {
  NETWORK_FLAGS,
  UNCHANGED,
  addHosts,
  loadPackagesOf,
  planHosts,
  probeHosts,
} from "./add-hosts.ts";
import { awaitSpread } from "./await-spread.ts";
import {
  DEFAULT_CONTEXT,
  canOfferDocker,
  contextHost,
  hasSelectedCluster,
  parseContextName,
  offerDocker,
  planContext,
  selectContext,
} from "./cluster-context.ts";
import { withShells, type OpenShell } from "./host-shell.ts";
import { sshArgsOf } from "./logins.ts";
import { FROM_FLAG, findPackages } from "./package/packages.ts";

const FLAGS = {
  from: FROM_FLAG,
  new: valueFlag(
    "new",
    "Ignore the selected cluster, and create or replace the context of this name",
    parseContextName,
    { takes: "name" },
  ),
  worker: switchFlag("worker", "Keep these hosts as workers"),
  ...NETWORK_FLAGS,
  defaultAddrPool: listFlag(
    "default-addr-pool",
    "Pool for a new cluster's networks, in CIDR form (default: in 10/8)",
    ok<string>,
  ),
  detach: switchFlag("detach", "Do not wait for the replicas to spread", { short: "d" }),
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
    ["skein node add --yes --open-ports root@d", "In a script, also change ufw or firewalld"],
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
  for (const login of logins) orRefuse(sshArgsOf(login));
  const packages = await findPackages(context, flags.from);
  const isSelected = flags.new === undefined && (await hasSelectedCluster(context));
  const probed = await probeHosts(context, open, logins);
  const manager = probed.find(({ facts }) => facts.swarm?.ControlAvailable);
  const { login: entry } = manager ?? must(probed[0], "the command has an operand");
  const client = isSelected ? context.client : open(entry, entry).client;
  const hosts = probed.map((each) => ({ ...each, isEntry: !isSelected && each.login === entry }));
  const hasCluster = isSelected || manager !== undefined;
  const plan = await planHosts({ ...context, client }, open, {
    ...flags,
    hosts,
    packages,
    hasCluster,
  });
  const name = flags.new ?? DEFAULT_CONTEXT;
  const host = isSelected ? client.host : await contextHost(context, client.host);
  const offersDocker = !isSelected && flags.yes !== true && (await canOfferDocker(context));
  const target = isSelected
    ? `Cluster: ${host}`
    : `${await planContext(context, flags.new, host)}${offersDocker ? "" : ", also for docker"}`;
  context.stdout.write(`\n${[...addPlanLines(plan), target].join("\n")}\n`);
  if (flags.plan === true) return;
  // Nothing goes down, so a script needs no --yes.
  if (flags.yes !== true && (await confirm(context, "Continue?")) === false) refuse(UNCHANGED);
  const movesDocker = !offersDocker || (await offerDocker(context, name));

  const contentsOf = await loadPackagesOf(context, plan, { needsRestic: false });
  const afterHost = async (login: string): Promise<void> => {
    if (!isSelected && login === entry) await selectContext(context, name, host, { movesDocker });
  };
  await addHosts({ ...context, client }, open, { ...flags, plan, contentsOf, afterHost });
  if (!isSelected) await learnManagers(client, contextPaths(name, context).managers, host);
  if (hasCluster && flags.detach !== true) await awaitSpread({ ...context, client });
}
