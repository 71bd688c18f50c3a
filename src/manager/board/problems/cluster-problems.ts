import { must } from "../../../base/assert.ts";
import { hostOf } from "../../../base/notation/host-port.ts";
import { listNames } from "../../../base/text.ts";
import type { BoardManager, BoardNode, Problem } from "../../../model/board/messages.ts";
import { ageText, counted, figure } from "../../../model/board/text.ts";
import { canonicalIp } from "../../../model/ip-address.ts";
import { isDown, isShutDown, isUp } from "../../../model/node/condition.ts";
import { findingOf } from "../../../model/node/findings.ts";
import { quorumAdvice } from "../../../model/node/quorum-advice.ts";
import { diagnosisOf, mainStep, repairableFault } from "../../../model/node/remedies.ts";
import { timestampMs } from "../../../model/time.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import { largestUser, networkRemedy } from "./network-remedy.ts";
import { nodeArgument } from "../../../model/node/node-name.ts";
import { isLow, type Finding, type Situation } from "../situation.ts";
import { featureConflicts } from "../../../model/node/feature-gate.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isHeld } from "../../../model/node/hold.ts";
import { prematureNodeProblems, prematureRootProblem } from "./premature-certificates.ts";
import { diskProblems } from "./disk-problems.ts";
import { PLAIN_OVERLAYS_RISK, exposedNodes } from "../../../model/labels/encryption.ts";

export const NO_LEADER_KEY = "no-leader";

/** Nodes renew well before only this share of a certificate's lifetime is left. */
const OVERDUE_SHARE = 0.08;
const ROOT_WARNING_MS = 90 * 86_400_000;

/** Returns how many more managers may fail before the quorum is lost. */
export function spareManagers(managers: readonly BoardManager[]): number {
  const reachable = managers.filter(({ isReachable }) => isReachable).length;
  return Math.max(0, reachable - Math.floor(managers.length / 2) - 1);
}

export function quorumProblems(
  situation: Situation,
  managers: readonly BoardManager[],
): readonly Finding[] {
  if (!managers.some(({ isLeader }) => isLeader)) return [noLeaderProblem(situation, managers)];
  const moved = managers.flatMap((manager) => addressProblem(situation, manager) ?? []);
  return [
    ...moved,
    ...spareProblems(
      situation,
      managers,
      moved.flatMap(({ nodeIds = [] }) => nodeIds),
    ),
  ];
}

function noLeaderProblem({ tx }: Situation, managers: readonly BoardManager[]): Problem {
  const namesOf = (isReachable: boolean): readonly string[] =>
    managers.flatMap((each) => (each.isReachable === isReachable ? nodeName(tx, each.nodeId) : []));
  const answering = namesOf(true).toSorted();
  const advice = quorumAdvice(answering, namesOf(false));
  const cause =
    advice?.cause ?? "If none ends soon, check their disks and the network between them.";
  return {
    key: NO_LEADER_KEY,
    tone: "failed",
    title: `${listNames(answering) || "This manager"} ${answering.length > 1 ? "have" : "has"} no quorum`,
    detail: `An election needs ${Math.floor(managers.length / 2) + 1} of ${counted(managers.length, "manager")}. ${cause}`,
    ...(advice && { procedures: advice.procedures }),
  };
}

/** Reports an unreachable manager whose agent connects from another address. */
function addressProblem(
  { tx }: Situation,
  { nodeId, address, isReachable }: BoardManager,
): Problem | undefined {
  const node = tx.nodes.get(nodeId);
  if (isReachable || !node || !isUp(node)) return undefined;
  const source = canonicalIp(node.status.addr);
  const advertised = canonicalIp(hostOf(address));
  if (source === undefined || source === advertised) return undefined;
  const name = nodeName(tx, nodeId);
  return {
    key: `address/${nodeId}`,
    tone: "waiting",
    nodeIds: [nodeId],
    title: `${name} does not replicate`,
    detail: `The managers call it at ${address}, but it connects from ${source}.`,
    advice: `Open its cluster port at the new address, or restore the old one. Otherwise demote ${name}, then let it leave and join again:`,
    command: `skein node demote ${nodeArgument(tx, nodeId)}`,
  };
}

/** The managers in `movedIds`, and those that are down or sick, have their own advice. */
function spareProblems(
  { tx }: Situation,
  managers: readonly BoardManager[],
  movedIds: readonly string[],
): readonly Finding[] {
  if (managers.length === 1 || spareManagers(managers) > 0) return [];
  const nodeIds = managers.flatMap(({ nodeId, isReachable }) => (isReachable ? [] : nodeId));
  const problem = {
    key: "quorum",
    tone: "waiting",
    title: "The cluster cannot lose another manager",
  } as const;
  if (nodeIds.length === 0) {
    return [
      {
        ...problem,
        title: "The cluster cannot lose a manager",
        detail: "With two managers, both are needed for any change.",
        advice: "To add a third:",
        command: "skein node add root@HOST",
      },
    ];
  }
  const names = nodeIds.map((id) => nodeName(tx, id)).join(", ");
  const detail = `${names} cannot be reached. After one more failure, no task could be started or moved.`;
  const downIds = nodeIds.filter((id) => isDown(tx.nodes.get(id)));
  if (downIds.length === nodeIds.length)
    return [{ ...problem, detail, nodeIds, causeId: downIds[0] }];
  const silent = nodeIds
    .filter((id) => !movedIds.includes(id) && !downIds.includes(id))
    .filter((id) => (findingOf(tx.nodes.get(id))?.verdict ?? "minor") === "minor")
    .map((id) => nodeName(tx, id));
  if (silent.length === 0) return [{ ...problem, detail, nodeIds }];
  const advice = `A restart of skeind also causes this. If it lasts, run on ${silent.join(", ")}:`;
  // Each upgrade causes it. A daemon that does not return is soon down, which is posted at once.
  return [{ ...problem, detail, nodeIds, advice, command: "skein doctor", isPlanned: true }];
}

export function nodeProblems(situation: Situation, node: BoardNode): readonly Problem[] {
  if (isHeld(situation.tx.nodes.get(node.id))) return [heldProblem(node)];
  const premature = prematureNodeProblems(situation, node);
  if (node.state === "down") return [downProblem(situation, node), ...premature];
  const { tx, facts, nowMs } = situation;
  const { id, name } = node;
  const problems = [
    ...copyProblems(situation, node),
    ...diskProblems(situation, node),
    ...firewallProblems(situation, node),
    ...premature,
  ];
  const validity = facts.validity(tx.nodes.get(id)?.certificate?.certificate);
  if (validity && validity.toMs - nowMs < (validity.toMs - validity.fromMs) * OVERDUE_SHARE) {
    problems.push({
      key: `certificate/${id}`,
      tone: "waiting",
      nodeIds: [id],
      title: `The certificate of ${name} ${expiryText(validity.toMs - nowMs)}`,
      detail: "Its renewal is overdue. A node with an expired certificate must join again.",
      advice: `Check the clock and disk, on ${name}:`,
      command: "skein doctor",
    });
  }
  return problems;
}

function firewallProblems({ tx }: Situation, { id, name }: BoardNode): readonly Problem[] {
  const labels = tx.nodes.get(id)?.description?.engine?.labels;
  if (LABELS.firewallFlushed.read(labels) === undefined) return [];
  return [
    {
      key: `firewall/${id}`,
      tone: "waiting",
      nodeIds: [id],
      title: `The engine on ${name} has lost its firewall rules`,
      detail:
        "New networks and host ports may fail there, and its bridges and DOCKER-USER filter nothing. A restart of the host's firewall can cause this.",
      advice: `Restart the engine, which also restarts its containers unless it has live-restore. On ${name}:`,
      command: "systemctl restart docker",
    },
  ];
}

function copyProblems({ tx }: Situation, { id, name }: BoardNode): readonly Problem[] {
  const node = tx.nodes.get(id);
  const address = LABELS.copy.read(node?.spec.annotations.labels);
  if (!node || address === undefined) return [];
  return [
    {
      key: `copy/${id}`,
      tone: "waiting",
      nodeIds: [id],
      title: `A copy of the disk of ${name} has started at ${address}`,
      detail: `The machine at ${node.status.addr} stays ${name}. The copy runs nothing, but has this node's keys and old data.`,
      advice: `Switch the copy off, or run "skein leave" there. Then dismiss this:`,
      command: `skein node update --label-rm ${LABELS.copy.key} ${nodeArgument(tx, id)}`,
    },
  ];
}

export function expiryText(remainingMs: number): string {
  return remainingMs > 0 ? `expires in ${ageText(remainingMs)}` : "has expired";
}

/** A held node is down while it has no agent, and must not be removed for that. */
function heldProblem({ id, name, state }: BoardNode): Problem {
  return {
    key: `held/${id}`,
    isPlanned: true,
    tone: "waiting",
    nodeIds: [id],
    title: `${name} is held${state === "down" ? " and down" : ""}`,
    detail:
      "Its tasks wait for the end of its reboot, takeover or hand-back. If that has stopped, run its command again.",
  };
}

function downProblem({ tx, projection, nowMs }: Situation, { id, name }: BoardNode): Problem {
  const targets = projection.suspectsOf(id).flatMap(({ movedTo }) => movedTo ?? []);
  const waiting = targets.filter((nodeId) => nodeId === "").length;
  const moved =
    targets.length === 0
      ? ""
      : ` ${figure(targets.length - waiting)} of its tasks moved${waiting > 0 ? `, ${counted(waiting, "waits", "wait")}` : " to other nodes"}.`;
  // The store has only the time of the node's latest change.
  const age = ageText(nowMs - timestampMs(tx.nodes.get(id)?.meta?.updatedAt));
  const node = must(tx.nodes.get(id), "node of a row");
  const diagnosis = diagnosisOf(node, nodeArgument(tx, id));
  const { text: advice, ...remedy } = mainStep(diagnosis);
  const problem = {
    key: `down/${id}`,
    tone: "lost",
    nodeIds: [id],
    title: `${name} is down`,
    advice,
    ...remedy,
  } as const;
  const fault = repairableFault(diagnosis);
  if (fault === undefined) {
    const state = isShutDown(node) ? "Shut down or rebooting" : "Silent";
    return { ...problem, detail: `${state} for at least ${age}.${moved}` };
  }
  if (diagnosis.condition !== "diskFailed")
    return { ...problem, detail: `Its last report: ${fault}.${moved}` };
  const title = `${name} cannot write to its state directory`;
  const detail = `It counts as down, but its tasks keep their traffic until they are replaced. It reports a ${fault}.${moved}`;
  return { ...problem, title, detail };
}

export function rootProblems({ tx, facts, nowMs }: Situation): readonly Problem[] {
  const validity = facts.validity(tx.clusters.all()[0]?.rootCa?.caCert);
  if (validity && validity.fromMs > nowMs) return [prematureRootProblem(validity.fromMs - nowMs)];
  if (!validity || validity.toMs - nowMs > ROOT_WARNING_MS) return [];
  const title = `The root certificate ${expiryText(validity.toMs - nowMs)}`;
  const detail = "Nodes cannot connect to each other without a valid root.";
  return [{ key: "root", tone: "waiting", title, detail, command: "skein swarm ca --rotate" }];
}

export function featureProblems({ tx }: Situation): readonly Problem[] {
  const conflicts = featureConflicts(tx.services.all(), () => tx.nodes.all(), tx.clusters.all()[0]);
  return conflicts.map(({ feature, nodeIds, warning }) => ({
    key: `feature/${feature.level === undefined ? feature.label : feature.title}`,
    tone: "waiting",
    title: `${counted(nodeIds.length, "node")} without support for ${feature.title}`,
    detail: `There is ${warning}.`,
    nodeIds,
  }));
}

export function networkProblems(situation: Situation): readonly Problem[] {
  const { tx, facts } = situation;
  return tx.networks.all().flatMap((network): readonly Problem[] => {
    const { free, total } = facts.addresses(network);
    if (!isLow({ free, total })) return [];
    const subnets = network.ipam?.configs.map(({ subnet }) => subnet).join(", ") ?? "";
    return [
      {
        key: `addresses/${network.id}`,
        tone: "waiting",
        title: `Network ${network.spec?.annotations?.name ?? network.id} is short of addresses`,
        detail: `${figure(free)} of ${figure(total)} are free in ${subnets}. A subnet cannot grow: move services to a larger network, or run fewer tasks.`,
        ...networkRemedy(network, largestUser(situation, network)),
      },
    ];
  });
}

export function exposureProblems({ tx }: Situation): readonly Problem[] {
  const { length } = exposedNodes(tx.clusters.all()[0], tx.nodes.all());
  if (length === 0) return [];
  return [
    {
      key: "plain-overlays",
      tone: "waiting",
      title: "Overlay networks are not encrypted",
      detail: `They use a public address on ${counted(length, "node")}. ${PLAIN_OVERLAYS_RISK}`,
      advice:
        "Accept this with --encrypt=false, or open the WireGuard port between the nodes and run:",
      command: "skein swarm update --encrypt",
    },
  ];
}
