// Decides the next step of a takeover or hand-back on one host. Nothing remembers the previous step,
// so a run that is interrupted anywhere continues, in either direction, from what it observes.

import type { MemberView, Observed, PilotState, Program, SwarmView } from "./observed.ts";

/**
 * A program is the goal of a host's switch. "trial" only starts the pilot. "undo" ends a trial and an
 * unfinished switch, but leaves a host alone that has been taken over.
 */
export type Goal = Program | "trial" | "undo";

export type Action =
  /** The command's own steps: one asks the operator, the other restarts skeind. */
  | "unlock"
  | "moveSocket"
  /** Obtains the pilot's certificate, and starts it. */
  | "startPilot"
  | "labelPilot"
  | "saveBackup"
  /** Saves the record, then holds the node. */
  | "hold"
  /** Removes dockerd from the Raft group. A demotion would evict tasks that need a manager. */
  | "removeMember"
  | "leaveDocker"
  | "leaveSkein"
  | "joinDocker"
  | "joinSkein"
  | "release"
  | "reconnect"
  /** Deletes the record, and names the tasks that have failed. */
  | "finish"
  /** Labels the pilot so that Docker's managers lead. */
  | "yield"
  /** Removes the pilot's Raft member, its node and its files. */
  | "removePilot";

export type Awaited =
  "leader" | "pilot" | "skeinLeader" | "stopped" | "session" | "member" | "running" | "successor";

export type Refusal = "notInSwarm" | "notManager" | "managerFirst" | "managerLast" | "takenOver";

export type Step =
  | { readonly kind: "act"; readonly action: Action }
  | { readonly kind: "wait"; readonly awaited: Awaited; readonly names?: readonly string[] }
  | { readonly kind: "refuse"; readonly refusal: Refusal; readonly names?: readonly string[] }
  | { readonly kind: "done" };

type InSwarm = Observed & { readonly swarm: SwarmView };

const DONE: Step = { kind: "done" };
const act = (action: Action): Step => ({ kind: "act", action });
const wait = (awaited: Awaited, names: readonly string[] = []): Step => ({
  kind: "wait",
  awaited,
  names,
});

export function nextStep(goal: Goal, observed: Observed): Step {
  const { agent, record, swarm } = observed;
  const target = goal === "trial" || goal === "skein" ? "skein" : "docker";
  if (observed.isLocked) return act("unlock");
  if (agent === "none" && record === "none") return { kind: "refuse", refusal: "notInSwarm" };
  if (!swarm) return wait("leader");
  const now = { ...observed, swarm };
  if (goal === "trial") return nextInTrial(now);
  if (goal === "undo" && agent === "skein" && record === "none")
    return { kind: "refuse", refusal: "takenOver" };
  if (agent === "none") return act(target === "skein" ? "joinSkein" : "joinDocker");
  if (agent !== target) return nextToLeave(now);
  return nextToSettle(now, target) ?? nextToEndPilot(now) ?? DONE;
}

function nextInTrial(now: InSwarm): Step {
  if (!now.swarm.isManager) return { kind: "refuse", refusal: "notManager" };
  if (now.agent !== "docker") return { kind: "refuse", refusal: "takenOver" };
  return nextForSkeinLeader(now) ?? DONE;
}

/** Empties the node, and makes its present program leave. */
function nextToLeave(now: InSwarm): Step {
  const { agent, record, swarm } = now;
  const isLast = swarm.isManager && !otherSkeinMembers(now).some(({ kind }) => kind === "skein");
  if (!swarm.isHeld && agent === "skein" && isLast && swarm.dependents.length > 0)
    return { kind: "refuse", refusal: "managerLast", names: swarm.dependents };
  if (!swarm.isHeld && !swarm.isManager && !swarm.members.some(({ kind }) => kind === "skein"))
    return { kind: "refuse", refusal: "managerFirst" };
  const forLeader = nextForSkeinLeader(now);
  if (forLeader) return forLeader;
  // The move restarts skeind, so it happens while skeind answers no task's lookups.
  if (now.isSocketPending && agent === "docker") return act("moveSocket");
  if (!swarm.isHeld || record !== "saved") return act("hold");
  if (swarm.live.length > 0) return wait("stopped", swarm.live);
  if (agent === "skein") return act(now.isSocketPending ? "moveSocket" : "leaveSkein");
  // In the other order, a group of two would lose its quorum.
  return act(ownMember(swarm) ? "removeMember" : "leaveDocker");
}

/** Only a Skein leader holds a node. It must outlast this host's own manager. */
function nextForSkeinLeader(now: InSwarm): Step | undefined {
  const { pilot, swarm } = now;
  if (pilot) {
    const labelled = swarm.pilots.find(({ nodeId }) => nodeId === pilot.nodeId);
    if (!labelled || labelled.isYielding) return act("labelPilot");
    if (!pilot.isVoter) return wait("pilot");
    if (!pilot.hasBackup) return act("saveBackup");
  } else if (swarm.isManager && otherSkeinMembers(now).length === 0) return act("startPilot");
  return isLedByDocker(swarm) ? wait("skeinLeader") : undefined;
}

/** Brings the node's work back, once the right program runs it. */
function nextToSettle(now: InSwarm, target: Program): Step | undefined {
  const { record, swarm } = now;
  const isBegun = swarm.isHeld || record !== "none";
  // A takeover moves the socket before it saves the record.
  if (now.isSocketPending && (isBegun || target === "docker")) return act("moveSocket");
  if (swarm.isHeld) {
    if (swarm.connected !== target) return wait("session");
    if (swarm.isManager && ownMember(swarm)?.isReachable !== true) return wait("member");
    return act("release");
  }
  if (record === "none") return undefined;
  if (record === "saved") return act("reconnect");
  return swarm.waiting.length > 0 ? wait("running", swarm.waiting) : act("finish");
}

function nextToEndPilot(now: InSwarm): Step | undefined {
  const { pilot, swarm } = now;
  if (!pilot) return undefined;
  const member = swarm.members.find(({ nodeId }) => nodeId === pilot.nodeId);
  if (!member) return act("removePilot");
  const hasHeir = swarm.members.some((each) => each !== member && each.kind !== "docker");
  if (!hasHeir) {
    const { dependents: names } = swarm;
    if (names.length > 0) return { kind: "refuse", refusal: "managerLast", names };
    if (!isYielding(swarm, pilot)) return act("yield");
  }
  return member.isLeader ? wait("successor") : act("removePilot");
}

function otherSkeinMembers({ swarm }: InSwarm): readonly MemberView[] {
  return swarm.members.filter(
    ({ nodeId, kind, isReachable }) => nodeId !== swarm.nodeId && kind !== "docker" && isReachable,
  );
}

function ownMember({ members, nodeId }: SwarmView): MemberView | undefined {
  return members.find((member) => member.nodeId === nodeId);
}

function isLedByDocker({ members }: SwarmView): boolean {
  return !members.some(({ isLeader, kind }) => isLeader && kind !== "docker");
}

function isYielding({ pilots }: SwarmView, pilot: PilotState): boolean {
  return pilots.some(({ nodeId, isYielding }) => nodeId === pilot.nodeId && isYielding);
}
