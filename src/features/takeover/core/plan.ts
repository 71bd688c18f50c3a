import { compareNames } from "../../../model/board/text.ts";
import { NodeRole, NodeSpec_Availability, type Node } from "../../../model/generated/types.ts";
import { isDockerEngine } from "../../../model/labels/engine-kind.ts";
import { hasHoldLabel } from "../../../model/node/hold.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { isEncrypted } from "../../../model/overlay-options.ts";
import { isPilot } from "../../../model/node/leadership.ts";
import {
  commonChecks,
  dockerManagerChecks,
  handbackChecks,
  takeoverChecks,
  wireGuardPort,
} from "./cluster-checks.ts";
import { visibleTo, type ClusterFacts, type HostFacts } from "./facts.ts";
import { hasRefusal, sortedNames, type Finding } from "./findings.ts";
import {
  handbackNodeChecks,
  nodeChecks,
  otherHoldChecks,
  quorumWithout,
  takeoverNodeChecks,
  type Quorum,
} from "./host-checks.ts";
import { impactOf, restartChecks, workloadsOf, type Impact, type Workload } from "./impact.ts";
import {
  handbackLocalChecks,
  standaloneNames,
  takeoverLocalChecks,
  withEngineVolumes,
} from "./local-checks.ts";

export type Direction = "takeover" | "handback";

export interface PlanRequest {
  readonly direction: Direction;
  /** The node of the host that asks. It is the first to be taken over, and the last handed back. */
  readonly nodeId: string;
  /** A worker always gets only its own plan. */
  readonly hosts: "all" | "own";
}

/** Plain JSON, so that the leader can send it to a worker. */
export interface Plan {
  readonly direction: Direction;
  /** The findings that concern the whole swarm. */
  readonly findings: readonly Finding[];
  readonly wireGuardPort: number;
  /** The hosts that have not switched, in the order of their switches. */
  readonly hosts: readonly HostPlan[];
}

export interface HostPlan extends Impact {
  readonly nodeId: string;
  readonly hostname: string;
  readonly address: string;
  readonly role: "manager" | "worker";
  /** True if an earlier run has begun this host's switch. It gets no findings: its tasks are waiting. */
  readonly isUnfinished: boolean;
  /** True if the plan includes the host's own facts. */
  readonly isInspected: boolean;
  readonly hasEncryptedNetworks: boolean;
  /** Standalone containers that restart, because they mount the engine's socket. */
  readonly containers: readonly string[];
  /** Empty for a worker. */
  readonly quorum: string;
  readonly findings: readonly Finding[];
}

/** Predicts a takeover or hand-back from the swarm's present state. */
export function planSwitch(facts: ClusterFacts, request: PlanRequest): Plan {
  const { direction, nodeId } = request;
  const seesAll = facts.nodes.some((node) => node.id === nodeId && isManager(node));
  const nodes = nodesToSwitch(facts, request);
  const managers = facts.nodes.filter((node) => node.managerStatus && !mayBePilot(node));
  const pilotedId = pilotedManager(managers, nodes, request)?.id;
  const workloadOf = workloadsOf(facts);
  const hosts = nodes
    .filter(({ id }) => id === nodeId || (request.hosts === "all" && seesAll))
    .map((node) => {
      const others = managers.filter(({ id }) => id !== node.id);
      const quorum = isManager(node) ? quorumWithout(others, node.id === pilotedId) : undefined;
      return planHost(facts, request, workloadOf(node), quorum);
    });
  const checks = [direction === "takeover" ? takeoverChecks : handbackChecks, commonChecks];
  if (direction === "handback" && hosts.some(({ role }) => role === "manager"))
    checks.push(dockerManagerChecks);
  const visible = seesAll ? facts : visibleTo(facts, nodeId);
  const isBegun = hosts.every(({ isUnfinished }) => isUnfinished);
  const findings = isBegun ? [] : checks.flatMap((check) => check(visible));
  return { direction, findings, hosts, wireGuardPort: wireGuardPort(facts.cluster) };
}

/** False for the pilot, and for a node that has never connected. */
function hasAgent({ description }: Node): boolean {
  return description?.engine !== undefined;
}

/** A run may have stopped between the pilot's start and its label. */
function mayBePilot(node: Node): boolean {
  return (
    isPilot(node) || (!hasAgent(node) && node.spec.availability === NodeSpec_Availability.DRAIN)
  );
}

function isManager({ role }: Node): boolean {
  return role === NodeRole.MANAGER;
}

/** A takeover begins with the managers and a hand-back ends with them, because Skein must lead. */
function nodesToSwitch({ nodes }: ClusterFacts, { direction, nodeId }: PlanRequest): Node[] {
  const isTakeover = direction === "takeover";
  const rankOf = (node: Node): number => {
    if (hasHoldLabel(node)) return -Infinity;
    const rank = isManager(node) ? (node.id === nodeId ? 0 : 1) : 2;
    return isTakeover ? rank : -rank;
  };
  const isLeft = (node: Node): boolean =>
    hasHoldLabel(node) || (hasAgent(node) && isDockerEngine(node) === isTakeover);
  return nodes
    .filter(isLeft)
    .sort((a, b) => rankOf(a) - rankOf(b) || compareNames(displayName(a), displayName(b)));
}

/** Returns the manager during whose switch no other host has a Skein manager. */
function pilotedManager(
  managers: readonly Node[],
  toSwitch: readonly Node[],
  { direction, hosts }: PlanRequest,
): Node | undefined {
  const onSkein = managers.filter((node) => !isDockerEngine(node) && !hasHoldLabel(node));
  const left = toSwitch.filter(isManager);
  if (direction === "takeover") return onSkein.length === 0 ? left[0] : undefined;
  return hosts === "all" || left.length === 1 ? left.at(-1) : undefined;
}

function planHost(
  facts: ClusterFacts,
  { direction, hosts }: PlanRequest,
  workload: Workload,
  quorum: Quorum | undefined,
): HostPlan {
  const { node, tasks } = workload;
  const checks = [
    ...(direction === "takeover" ? takeoverNodeChecks : handbackNodeChecks)(workload),
    ...nodeChecks(facts, workload),
    ...(hosts === "own" ? otherHoldChecks(facts, node) : []),
    ...(quorum?.findings ?? []),
    ...restartChecks(workload),
  ];
  const isUnfinished = hasHoldLabel(node);
  return {
    ...impactOf(facts, workload),
    nodeId: node.id,
    hostname: displayName(node),
    address: node.status.addr,
    role: isManager(node) ? "manager" : "worker",
    isUnfinished,
    isInspected: false,
    hasEncryptedNetworks: tasks.some(({ networks }) =>
      networks.some(({ network }) => isEncrypted(network.driverState)),
    ),
    containers: [],
    quorum: quorum?.text ?? "",
    findings: isUnfinished ? [] : checks,
  };
}

/** Completes the plan of one host with what its engine and kernel report. */
export function withHostFacts(plan: Plan, nodeId: string, facts: HostFacts): Plan {
  const complete = (host: HostPlan): HostPlan => {
    const local =
      plan.direction === "takeover"
        ? takeoverLocalChecks(facts, host.hasEncryptedNetworks)
        : handbackLocalChecks(facts);
    return {
      ...host,
      isInspected: true,
      containers: sortedNames(standaloneNames(facts, ({ mountsSocket }) => mountsSocket)),
      findings: host.isUnfinished ? [] : [...local, ...withEngineVolumes(host.findings, facts)],
    };
  };
  return {
    ...plan,
    hosts: plan.hosts.map((each) => (each.nodeId === nodeId ? complete(each) : each)),
  };
}

export function isAllowed({ findings, hosts }: Plan): boolean {
  return !hasRefusal(findings) && !hosts.some((host) => hasRefusal(host.findings));
}
