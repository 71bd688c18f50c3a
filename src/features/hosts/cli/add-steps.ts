import { orRefuse, refuse, type CommandContext } from "../../../cli/command.ts";
import { updateNode } from "../../../cli/client/nodes.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import type { Swarm } from "../../../cli/engine-api/swarm.ts";
import type { Info } from "../../../cli/engine-api/system.ts";
import { DEFAULT_LISTEN_ADDRESS } from "../../../cli/flags/swarm-flags.ts";
import { counted } from "../../../model/board/text.ts";
import { LABELS } from "../../../model/labels/table.ts";
import {
  addedSpec,
  isNewNodeId,
  oldNodeRefusal,
  promotedIds,
  type AddOptions,
  type AddPlan,
  type Addition,
} from "../core/add-plan.ts";
import { needsLiveRestore } from "../core/live-restore.ts";
import { addressOf, adviceFor, isVoting, nameOf } from "../core/nodes.ts";
import { nodeWait } from "../core/rolling.ts";
import { successorSpec } from "../core/succession.ts";
import { checkPaths, withPublishedPort } from "./check-paths.ts";
import { waitFor } from "./host-loop.ts";
import type { HostShell } from "./host-shell.ts";
import { installPackage, sendPackage } from "./install.ts";
import { setLiveRestore } from "./live-restore.ts";
import type { PackageContents } from "./package/packages.ts";

const JOIN_MS = 60_000;
const TUNNELS_MS = 30_000;

/** An image may forbid apt to start services. The context's login opens the socket without sudo. */
const START_SCRIPT = `set -e;
  docker version >/dev/null 2>&1 || systemctl --quiet enable --now docker;
  skein version >/dev/null 2>&1 || timeout 90 systemctl --quiet enable --now skeind;
  [ -z "$SUDO_USER" ] || usermod --append --groups docker "$SUDO_USER"`;

export interface Adding extends AddOptions {
  /** Its client is a manager's, or the first host's. */
  readonly context: CommandContext;
  readonly plan: AddPlan;
  readonly contentsOf: PackageContents;
  readonly firewall: (nodes: readonly Node[], moreAddresses?: readonly string[]) => string;
}

/** Installs what is missing, and starts the daemons. */
export async function prepareHost(
  { context, contentsOf }: Pick<Adding, "context" | "contentsOf">,
  shell: HostShell,
  { install, facts }: Addition,
): Promise<void> {
  if (install) {
    await sendPackage(context, shell, contentsOf(install));
    await installPackage(shell, install, { withDocker: !facts.hasDocker });
  }
  await shell.run("the start of Docker and skeind", START_SCRIPT);
  if (needsLiveRestore(facts)) await setLiveRestore(context, shell);
}

/** Makes the host a ready node, and returns its ID. */
export async function addHost(
  adding: Adding,
  shell: HostShell,
  addition: Addition,
): Promise<string> {
  const { context } = adding;
  const { step, login, name, replaces } = addition;
  await prepareHost(adding, shell, addition);
  if (step === "init") await createCluster(adding, shell, addition);
  const formerIds = step === "join" ? await join(adding, shell, addition) : [];
  // The plan has checked the ID of a member.
  const swarm =
    step === "none" ? addition.facts.swarm : (await shell.client.get<Info>("/info")).Swarm;
  const id = swarm?.NodeID ?? "";
  if (!isNewNodeId(id, formerIds))
    refuse(
      `${name} has joined, but does not report a new node ID: do not trust this host, and check 'skein node ls'`,
    );
  const wait = { what: name, limitMs: JOIN_MS, advice: `Run 'skein doctor' on ${name}.` };
  await waitFor(context, wait, async () =>
    nodeWait(await context.client.get<Node>(`/nodes/${id}`)),
  );
  await updateNode(context.client, id, ({ Spec }) =>
    addedSpec(successorSpec(Spec, replaces), login, adding, addition.publicAddress),
  );
  shell.say("Ready");
  return id;
}

async function createCluster(
  { plan, encrypt }: Adding,
  shell: HostShell,
  { address }: Addition,
): Promise<void> {
  shell.say("Checking the host");
  await shell.skein(["doctor", "--quiet"]);
  shell.say("Creating the cluster");
  const isChosen = plan.isEncrypted || encrypt !== undefined;
  await shell.client.post("/swarm/init", {
    ListenAddr: DEFAULT_LISTEN_ADDRESS,
    AdvertiseAddr: address,
    DefaultAddrPool: plan.pools,
    Spec: { Labels: isChosen ? { [LABELS.encrypt.key]: String(plan.isEncrypted) } : {} },
  });
}

/** Returns the IDs of the nodes before. */
async function join(
  adding: Adding,
  shell: HostShell,
  { address }: Addition,
): Promise<readonly string[]> {
  const { context, plan } = adding;
  const { client } = context;
  const nodes = await client.get<Node[]>("/nodes");
  const leader = nodes.find((node) => node.ManagerStatus?.Leader)?.ManagerStatus?.Addr;
  if (leader === undefined) refuse("The cluster has no leader: see 'skein node ls'");
  shell.say("Checking the host");
  await shell.skein(
    ["doctor", "--quiet", `--data-path-port=${plan.dataPathPort}`, leader],
    (output) =>
      /^manager +failed/m.test(output)
        ? [
            adding.firewall(
              nodes,
              plan.additions.map((each) => each.address),
            ),
          ]
        : [],
  );
  shell.say("Joining");
  await shell.client.post("/swarm/join", {
    ListenAddr: DEFAULT_LISTEN_ADDRESS,
    // By default, the daemon takes the address that reaches the manager.
    AdvertiseAddr: adding.interface === undefined ? "" : address,
    RemoteAddrs: [leader],
    Availability: adding.availability,
    JoinToken: (await client.get<Swarm>("/swarm")).JoinTokens.Worker,
  });
  return nodes.map(({ ID: id }) => id);
}

/** Checks the tunnels of the nodes `ids`, and only then promotes: a stop must not leave two managers. */
export async function finishAdding(
  { context, plan, firewall }: Adding,
  ids: readonly string[],
): Promise<void> {
  const { client, stdout } = context;
  const replaced = plan.additions.map(({ replaces }) => replaces?.ID);
  const nodes = (await client.get<Node[]>("/nodes")).filter(({ ID }) => !replaced.includes(ID));
  const refusal = oldNodeRefusal(nodes.filter(({ ID }) => ids.includes(ID)));
  if (plan.isEncrypted && refusal !== undefined) refuse(refusal);
  const advice = `${firewall(nodes)}\nThen run this command again.`;
  stdout.write("\nChecking the network\n");
  await withPublishedPort(context, () =>
    waitFor(context, { what: "the network", limitMs: TUNNELS_MS, advice }, () =>
      checkPaths(client, ids),
    ),
  );
  if (plan.promotions.length > 0) await promote(context, plan.promotions, advice);
  const managers = (await client.get<Node[]>("/nodes")).filter((node) => node.ManagerStatus);
  const isOpened = plan.additions.every(({ login }) =>
    plan.openings.some((each) => each.login === login),
  );
  if (nodes.length > 1 && !isOpened) stdout.write(`${firewall(nodes)}\n\n`);
  for (const node of managers.filter((each) => !isVoting(each)))
    context.stderr.write(`WARNING: manager ${nameOf(node)} is unreachable. ${adviceFor(node)}\n`);
  stdout.write(
    `The cluster has ${counted(nodes.length, "node")} and ${counted(managers.length, "manager")}.\n`,
  );
}

/** Promotes all of the nodes, or none. */
export async function promote(
  context: CommandContext,
  names: readonly string[],
  advice: string,
): Promise<void> {
  const { client, stdout, interrupt } = context;
  const ids = orRefuse(promotedIds(await client.get<Node[]>("/nodes"), names));
  const setRoles = async (Role: string): Promise<void> => {
    for (const id of ids) await updateNode(client, id, ({ Spec }) => ({ ...Spec, Role }));
  };
  stdout.write(`Promoting ${names.join(" and ")}\n`);
  try {
    await setRoles("manager");
    await waitFor(context, { what: "the new managers", limitMs: JOIN_MS, advice }, async () => {
      const nodes = await client.get<Node[]>("/nodes");
      const late = nodes.find((node) => ids.includes(node.ID) && !isVoting(node));
      if (late?.ManagerStatus?.Reachability === "unknown")
        return `${nameOf(late)} is still copying the cluster's state`;
      return late && `the leader does not reach ${nameOf(late)} at ${addressOf(late)}`;
    });
  } catch (error) {
    if (!interrupt.aborted) await setRoles("worker");
    throw error;
  }
}
