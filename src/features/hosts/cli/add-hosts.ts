// The phases that `node add`, `node replace` and `restore` share.

import { orRefuse, refuse, type CommandContext } from "../../../cli/command.ts";
import type { NetworkResource } from "../../../cli/engine-api/network.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import type { Swarm } from "../../../cli/engine-api/swarm.ts";
import { switchFlag, textFlag } from "../../../cli/flags/flag.ts";
import {
  planAdd,
  type AddOptions,
  type AddPlan,
  type AddRequest,
  type ProbedHost,
} from "../core/add-plan.ts";
import { firewallAdvice } from "../core/firewall.ts";
import { addressOf } from "../core/nodes.ts";
import { addHost, finishAdding } from "./add-steps.ts";
import { checkEach, forEachHost } from "./host-loop.ts";
import type { OpenShell } from "./host-shell.ts";
import { loginAddresses } from "./login-addresses.ts";
import { sshArgsOf } from "./logins.ts";
import { OPEN_PORTS_FLAG, openPorts, withOpenings } from "./open-ports.ts";
import { loadPackages, type PackageContents } from "./package/packages.ts";

export const UNCHANGED = "Nothing was changed.";

export const NETWORK_FLAGS = {
  openPorts: OPEN_PORTS_FLAG,
  interface: textFlag("interface", "Network interface for the cluster's traffic, on each host"),
  encrypt: switchFlag(
    "encrypt",
    "Encrypt a new cluster's networks (default: if an address is public)",
  ),
};

export async function probeHosts(
  context: CommandContext,
  open: OpenShell,
  logins: readonly string[],
): Promise<readonly ProbedHost[]> {
  for (const login of logins) orRefuse(sshArgsOf(login));
  return checkEach(logins, [UNCHANGED], async (login) => {
    context.stdout.write(`Checking SSH to ${login}\n`);
    const facts = await open(login, login).probe();
    return { login, facts, loginAddresses: await loginAddresses(context, login) };
  });
}

interface PlanRequest extends AddOptions, Pick<AddRequest, "hosts" | "packages"> {
  /** If false, the first host begins a cluster. Otherwise the context's client is a manager's. */
  readonly hasCluster: boolean;
  /** The last line of a refusal. */
  readonly advice?: string;
}

export async function planHosts(
  context: CommandContext,
  open: OpenShell,
  { hasCluster, advice = UNCHANGED, ...request }: PlanRequest,
): Promise<AddPlan> {
  const { client } = context;
  const cluster = hasCluster ? await client.get<Swarm>("/swarm") : undefined;
  const nodes = cluster ? await client.get<Node[]>("/nodes") : [];
  const networks = cluster ? await client.get<NetworkResource[]>("/networks") : [];
  const leader = nodes.find((node) => node.ManagerStatus?.Leader);
  const hosts = await checkEach(request.hosts, [advice], async (host) => ({
    ...host,
    sourceAddress: leader && (await open(host.login, host.login).sourceAddress(addressOf(leader))),
  }));
  const planned = planAdd({ ...request, hosts, cluster, nodes, networks });
  if (!planned.ok) refuse([...planned.error, advice].join("\n"));
  return withOpenings(context, open, planned.value, nodes, request);
}

export function loadPackagesOf(
  context: CommandContext,
  { additions }: AddPlan,
  options: { readonly needsRestic: boolean },
): Promise<PackageContents> {
  return loadPackages(
    context,
    additions.flatMap(({ install }) => install ?? []),
    options,
  );
}

interface AddWork extends AddOptions {
  readonly plan: AddPlan;
  readonly contentsOf: PackageContents;
  readonly afterHost?: (login: string) => Promise<void>;
}

/** Carries out the plan. Returns the hosts' node IDs. */
export async function addHosts(
  context: CommandContext,
  open: OpenShell,
  work: AddWork,
): Promise<readonly string[]> {
  const { plan, afterHost } = work;
  const firewall = (all: readonly Node[], more: readonly string[] = []): string =>
    firewallAdvice(
      plan.additions.map(({ facts }) => facts.firewall),
      [...all.map(addressOf), ...more],
      plan,
    );
  const adding = { ...work, firewall, context };
  const additions = plan.additions.map((each) => ({ ...each, shell: open(each.name, each.login) }));
  const ids: string[] = [];
  await openPorts(open, plan);
  await forEachHost(context, additions, async (addition) => {
    ids.push(await addHost(adding, addition.shell, addition));
    await afterHost?.(addition.login);
  });
  await finishAdding(adding, ids);
  return ids;
}
