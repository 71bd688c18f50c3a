import { portOf } from "../../../base/notation/host-port.ts";
import { err, ok, type Result } from "../../../base/result.ts";
import type { Node, NodeSpec } from "../../../cli/engine-api/node.ts";
import type { Cluster } from "../../../cli/engine-api/swarm.ts";
import { syntaxAdvice } from "../../../model/images/dockerfile-syntax.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { gateAdvice } from "../../../model/node/gate-kernel.ts";
import { isUp } from "../../../model/node/condition.ts";
import { isPublicAddress } from "../../../model/node/public-address.ts";
import { replaceCommand } from "../../../model/node/remedies.ts";
import { reportsRemoval } from "../../../model/status/stored-texts.ts";
import { engineRefusal } from "./engine-refusal.ts";
import type { ClusterPorts } from "./firewall.ts";
import { needsLiveRestore } from "./live-restore.ts";
import { openingLines, type Opening } from "./openings.ts";
import { clusterAddressOf, isLocked, type HostFacts } from "./host-facts.ts";
import { addressOf, diagnose, nameOf, runsSkein } from "./nodes.ts";
import { packageToAdd, packageText, type DebianPackage, type PackageSource } from "./packages.ts";
import { publicAddressOf } from "./public-addresses.ts";
import { reachabilityRefusals } from "./reachability.ts";
import { choosePools, subnetRefusal, type NetworkSubnets } from "./subnets.ts";
import { leavesSeat, staysWorker, successionText } from "./succession.ts";

const MANAGER_COUNT = 3;

export interface ProbedHost {
  readonly login: string;
  readonly facts: HostFacts;
  /** The address from which it reaches the leader of an existing cluster. */
  readonly sourceAddress?: string | undefined;
  /** The addresses that SSH connects to, as the admin's machine resolves them. */
  readonly loginAddresses?: readonly string[];
  /** True if the nodes were listed by this host itself. */
  readonly isEntry?: boolean;
  /** The lost node whose place it takes. */
  readonly replaces?: Node | undefined;
}

export interface AddOptions {
  readonly worker?: boolean;
  /** Of the hosts that join. */
  readonly availability?: string;
  readonly encrypt?: boolean | undefined;
  readonly interface?: string | undefined;
  readonly defaultAddrPool?: readonly string[];
  readonly openPorts?: boolean | undefined;
  readonly yes?: boolean | undefined;
}

export interface AddRequest extends AddOptions {
  readonly hosts: readonly ProbedHost[];
  /** Undefined if the first host creates the cluster. */
  readonly cluster: Cluster | undefined;
  readonly nodes: readonly Node[];
  readonly networks: readonly NetworkSubnets[];
  readonly packages: PackageSource;
}

export interface Addition extends ProbedHost {
  readonly name: string;
  readonly address: string;
  readonly publicAddress?: string | undefined;
  readonly install: DebianPackage | undefined;
  readonly step: "init" | "join" | "none";
}

export interface AddPlan extends ClusterPorts {
  readonly additions: readonly Addition[];
  /** Host names of the workers that become managers once all hosts have joined. */
  readonly promotions: readonly string[];
  readonly openings: readonly Opening[];
  /** Address pools of a new cluster. Undefined for the default. */
  readonly pools: readonly string[] | undefined;
}

/** Returns the remaining work, or every reason why it cannot begin. */
export function planAdd(given: AddRequest): Result<AddPlan, readonly string[]> {
  const { hosts, cluster } = given;
  const nodes = given.nodes.filter(({ ID }) => !hosts.some(({ replaces }) => replaces?.ID === ID));
  const request = { ...given, nodes };
  const additions: Addition[] = [];
  const refusals: string[] = [];
  if (cluster && request.defaultAddrPool?.some((pool) => !cluster.DefaultAddrPool?.includes(pool)))
    refusals.push("--default-addr-pool cannot change an existing cluster: omit it");
  for (const host of hosts) {
    const addition = planHost(request, host);
    if (addition.ok) additions.push(addition.value);
    else refusals.push(`${host.login}: ${addition.error}`);
  }
  refusals.push(...encryptionRefusals(request, additions));
  if (refusals.length > 0) return err(refusals);
  const leader = nodes.find((node) => node.ManagerStatus?.Leader)?.ManagerStatus?.Addr;
  const plan = {
    additions: additions.map((each) => ({
      ...each,
      publicAddress: publicAddressOf(each, additions, nodes),
    })),
    promotions: request.worker === true ? [] : choosePromotions(nodes, additions),
    openings: [],
    pools: request.defaultAddrPool ?? choosePools(hosts.map(({ facts }) => facts)),
    managerPort: leader ? portOf(leader) : "2377",
    dataPathPort: cluster?.DataPathPort ?? 4789,
    isEncrypted: cluster
      ? LABELS.encrypt.find(cluster.Spec.Labels) === true
      : (request.encrypt ?? additions.some(({ address }) => isPublicAddress(address))),
  };
  const unreachable = reachabilityRefusals(plan, nodes);
  return unreachable.length > 0 ? err(unreachable) : ok(plan);
}

function planHost(request: AddRequest, host: ProbedHost): Result<Addition, string> {
  const { hosts, nodes, cluster } = request;
  const { facts } = host;
  const name = facts.hostname;
  if (facts.hasBanner)
    return err(
      "its shell prints text at each login: make ~/.bashrc silent when there is no terminal",
    );
  const rename = "rename this host with 'hostnamectl set-hostname NAME'";
  const twin = hosts.find((other) => other.facts.hostname === name);
  if (twin && twin !== host)
    return err(`${twin.login} is also called ${name}: name each host once, or ${rename}`);
  const own = nodes.find(({ ID }) => ID === facts.swarm?.NodeID);
  if (own && !isHostOf(own, host))
    return err(
      `it claims to be node ${nameOf(own)}, which is at ${LABELS.login.read(own.Spec.Labels) ?? addressOf(own)}. ` +
        `If that is the same machine, run 'skein node update --label-add ${LABELS.login.key}=${host.login} ${own.ID}' first`,
    );
  if (own)
    return ok({
      ...host,
      name: nameOf(own),
      address: addressOf(own),
      install: undefined,
      step: "none",
    });
  const refusal =
    engineRefusal(facts) ?? membershipRefusal(facts) ?? subnetRefusal(facts, request.networks);
  if (refusal !== undefined) return err(refusal);
  const namesake = nodes.find((node) => nameOf(node) === name);
  if (namesake) {
    return err(
      `the cluster has another node called ${name}. If that node is lost, run '${replaceCommand(diagnose(namesake, name), host.login)}'. Otherwise, ${rename}`,
    );
  }
  const install = packageToAdd(facts, request.packages);
  if (!install.ok) return install;
  const address =
    (request.interface === undefined ? host.sourceAddress : undefined) ??
    clusterAddressOf(facts, request.interface);
  if (address === undefined) {
    const names = [...new Set(facts.addresses.map((each) => each.name))].join(", ");
    return err(
      names
        ? `--interface must be one of ${names}`
        : "'ip address' shows no address: install iproute2",
    );
  }
  const step = !cluster && host === hosts[0] ? "init" : "join";
  return ok({ ...host, name, address, install: install.value, step });
}

function membershipRefusal(facts: HostFacts): string | undefined {
  const { swarm, hasState, engineState } = facts;
  if (isLocked(facts)) return "it is a locked manager: run 'skein swarm unlock' there";
  if (!swarm && hasState)
    return "it belongs to a cluster, but skeind is stopped: run 'systemctl start skeind' there";
  if (reportsRemoval(swarm?.Error))
    return "it was removed from its cluster: run 'skein leave --force' there, which keeps its volumes";
  // Leaving could erase that cluster.
  if (
    swarm?.ControlAvailable === true ||
    swarm?.RemoteManagers?.some(({ NodeID }) => NodeID === swarm.NodeID)
  )
    return "it is a manager of another cluster. Select that cluster's context, or name another host";
  if (swarm && swarm.LocalNodeState !== "inactive")
    return "it belongs to another cluster, or was removed. Select that cluster's context, or run 'skein leave' there";
  if (engineState === "" || engineState === "inactive") return undefined;
  return "its Docker Engine is in a swarm. To keep the services, use 'skein takeover' (docs/start/swarm.md). Otherwise, run 'docker swarm leave' there";
}

/** The setting of an existing cluster affects its running services, so it has its own command. */
function encryptionRefusals(
  { cluster, nodes, encrypt }: AddRequest,
  additions: readonly Addition[],
): readonly string[] {
  if (!cluster) return [];
  const setting = LABELS.encrypt.find(cluster.Spec.Labels);
  if (encrypt !== undefined && encrypt !== (setting ?? false))
    return [
      `--encrypt differs from the cluster's setting: first run 'skein swarm update --encrypt=${encrypt}'`,
    ];
  const exposed = [...nodes.map(addressOf), ...additions.map(({ address }) => address)].find(
    isPublicAddress,
  );
  if ((setting ?? encrypt) !== undefined || exposed === undefined) return [];
  return [
    `${exposed} is a public address, and the cluster does not encrypt its networks: first run 'skein swarm update --encrypt', or add --encrypt=false`,
  ];
}

/** Promotes only if that gives three managers, or replaces one: two tolerate no more failures than one. */
export function choosePromotions(
  nodes: readonly Node[],
  additions: readonly Addition[],
): readonly string[] {
  const managers = [
    ...nodes.filter((node) => node.ManagerStatus && node.Spec.Role === "manager").map(nameOf),
    ...additions.filter(({ step }) => step === "init").map(({ name }) => name),
  ];
  const workers = [
    ...nodes.filter(({ Spec }) => staysWorker(Spec)).map(nameOf),
    ...additions.flatMap(({ name, replaces }) =>
      replaces && staysWorker(replaces.Spec) ? name : [],
    ),
  ];
  const successors = additions.filter(
    ({ name, replaces }) =>
      replaces && leavesSeat(replaces, managers.length) && !managers.includes(name),
  );
  const candidates = [
    ...new Set([
      ...nodes.filter((node) => node.Spec.Role === "manager" && isUp(node)).map(nameOf),
      ...additions.map(({ name }) => name),
      ...nodes.filter(mayManage).map(nameOf),
    ]),
  ].filter((name) => !managers.includes(name) && !workers.includes(name));
  const missing = Math.max(successors.length, MANAGER_COUNT - managers.length);
  return candidates.length >= missing ? candidates.slice(0, missing) : [];
}

/** Returns the IDs of the planned managers. A node chooses its own name, so the name alone proves nothing. */
export function promotedIds(
  nodes: readonly Node[],
  names: readonly string[],
): Result<readonly string[], string> {
  const ids = nodes
    .filter((node) => mayManage(node) || (node.Spec.Role === "manager" && isUp(node)))
    .flatMap((node) => (names.includes(nameOf(node)) ? node.ID : []));
  if (ids.length === names.length) return ok(ids);
  return err(
    `Cannot promote ${names.join(" and ")}: each must be one ready node in 'skein node ls'`,
  );
}

/** Checks the ID that a host reports. It must be complete, because a lookup also accepts a name or a prefix. */
export function isNewNodeId(id: string, formerIds: readonly string[]): boolean {
  return /^[a-z0-9]{25}$/.test(id) && !formerIds.includes(id);
}

/** Records the node's login and public address, and whether a later command may promote it. */
export function addedSpec(
  spec: NodeSpec,
  login: string,
  { worker }: AddOptions,
  publicAddress?: string,
): NodeSpec {
  const role = { [LABELS.mayManage.key]: String(worker !== true && !staysWorker(spec)) };
  const address = publicAddress !== undefined && { [LABELS.publicAddress.key]: publicAddress };
  return { ...spec, Labels: { ...spec.Labels, ...role, ...address, [LABELS.login.key]: login } };
}

/** Returns the reason why one of the added nodes cannot be in an encrypted cluster. */
export function oldNodeRefusal(added: readonly Node[]): string | undefined {
  const old = added.find((node) => !LABELS.encryptSupport.isSet(node.Description.Engine?.Labels));
  if (!old) return undefined;
  return `${nameOf(old)}: its skeind is too old to encrypt all networks. Run 'skein upgrade' with a package of 0.3.0 or newer, then this command again`;
}

/** A manager holds every secret. So a worker that joined by hand, or with `--worker`, stays one. */
function mayManage(node: Node): boolean {
  return isUp(node) && runsSkein(node) && LABELS.mayManage.read(node.Spec.Labels) === "true";
}

/** `init` describes the first host's step, if that is not the creation of an empty cluster. */
export function addPlanLines(
  { additions, promotions, isEncrypted, pools, openings }: AddPlan,
  init = `create a cluster with ${isEncrypted ? "encrypted" : "unencrypted"} networks${pools ? ` in ${pools.join(" and ")}` : ""}`,
): readonly string[] {
  const steps = {
    init,
    join: "join",
    none: "already a node",
  };
  return [
    ...new Set(additions.flatMap(({ facts }) => syntaxAdvice(plannedEngine(facts)) ?? [])),
    ...additions.map(({ name, address, publicAddress, install, facts, step, replaces }) => {
      const work = [
        ...(install && !facts.hasDocker ? ["install Docker from apt"] : []),
        ...(install ? [`install ${packageText(install)}`] : []),
        ...(facts.sudoUser ? [`add ${facts.sudoUser} to the group docker`] : []),
        ...(needsLiveRestore(facts) ? ["set Docker's live-restore"] : []),
        steps[step],
        ...(replaces ? [successionText(replaces)] : []),
        ...(publicAddress ? [`record ${publicAddress} as its address for visitors`] : []),
      ];
      return `${name} (${address}): ${work.join(", ")}`;
    }),
    ...additions.flatMap(({ name, facts }) => {
      const advice = gateAdvice(facts.kernelRelease);
      return advice === undefined ? [] : `On ${name}, ${advice}`;
    }),
    ...openingLines(openings),
    ...(promotions.length > 0 ? [`Promote to manager: ${promotions.join(", ")}`] : []),
  ];
}

/** Ubuntu updates its docker.io, while Debian keeps the version of its release. */
function plannedEngine({ hasDocker, engineVersion, system }: HostFacts): string {
  return !hasDocker && /^Debian \S+ 1[12]\b/.test(system) ? "20.10" : engineVersion;
}

/** A host could report any node's ID and addresses, and would then get that node's upgrades and the unlock key. */
function isHostOf(node: Node, { login, loginAddresses = [], isEntry }: ProbedHost): boolean {
  const machineOf = (each: string): string => each.replace(/^.*@/, "").replace(/^\[(.*)\]$/, "$1");
  const recorded = LABELS.login.read(node.Spec.Labels);
  if ([addressOf(node), machineOf(recorded ?? "")].includes(machineOf(login))) return true;
  return recorded === undefined && (isEntry === true || loginAddresses.includes(addressOf(node)));
}
