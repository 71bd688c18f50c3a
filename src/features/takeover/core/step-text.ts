import type { Action, Awaited, Refusal, Step } from "./next-step.ts";

const ACTIONS: Readonly<Record<Action, string>> = {
  unlock: "This host needs the swarm's unlock key",
  moveSocket: "Checking Docker's socket",
  startPilot: "Started the pilot",
  labelPilot: "Labelled the pilot",
  saveBackup: "Made a backup",
  hold: "Holding the node",
  removeMember: "Removed the engine from the managers",
  leaveDocker: "The engine has left the swarm",
  leaveSkein: "skeind has left the swarm",
  joinDocker: "The engine has joined as the same node",
  joinSkein: "skeind has joined as the same node",
  release: "Released the node",
  reconnect: "Checked the standalone containers",
  finish: "Checked the node's tasks",
  yield: "Asked the pilot to let Docker lead",
  removePilot: "Removed the pilot",
};

/** What is awaited, and what to check if it takes too long. */
const WAITS: Readonly<Record<Awaited, readonly [string, string]>> = {
  leader: ["a leader", "Check that most managers run, and that this host reaches them"],
  pilot: ["the pilot to join", "Open its port to the other managers, and see skeind's log"],
  skeinLeader: ["Skein to lead", "Check that all managers reach Skein's managers and the pilot"],
  stopped: ["tasks to stop", 'See "docker node ps" on a manager'],
  session: ["the node to connect", "See the logs of skeind and dockerd"],
  member: ["the manager to join", "See the logs of skeind and dockerd"],
  running: ["tasks to start", 'See "skein explain SERVICE" on a manager, and fix or remove it'],
  successor: ["the pilot to hand over the lead", "Check that the other managers run"],
};

const REFUSALS: Readonly<Record<Refusal, string>> = {
  notInSwarm: "This host is not part of a swarm",
  notManager: "This host is a worker. Run the command on a manager's host",
  managerFirst: 'No manager runs Skein yet. Run "skein takeover host" on a manager\'s host first',
  managerLast: 'Skein must lead until "skein handback host" has finished on these hosts',
  takenOver: 'Skein already runs this host. "skein handback host" returns it to Docker',
};

export function stepText(step: Step): string {
  if (step.kind === "done") return "";
  if (step.kind === "act") return ACTIONS[step.action];
  const names = step.names?.length ? `: ${step.names.join(", ")}` : "";
  if (step.kind === "refuse") return REFUSALS[step.refusal] + names;
  return `Waiting for ${WAITS[step.awaited][0]}${names}`;
}

export function waitAdvice(awaited: Awaited): string {
  return WAITS[awaited][1];
}
