// The report of what would happen if a node failed. Sizes are in bytes.
import { described, flag, list, number, object, oneOf, text, type TypeOf } from "./shape.ts";

const SERVICE_LOSS = object(
  {
    id: text,
    name: text,
    effect: described(
      oneOf("away", "degraded", "interrupted"),
      "Away until someone acts, running with fewer replicas, or back without a command.",
    ),
    running: described(number, "Tasks that run once the cluster has done what it can."),
    text,
  },
  {
    awayMs: described(number, "Time until an interrupted service is started and checked again."),
    dependents: described(list(text), "Running services that need it while it is away."),
  },
);
export type ServiceLoss = TypeOf<typeof SERVICE_LOSS>;

const DATA_LOSS = object(
  {
    name: text,
    copy: described(oneOf("standby", "backup", "none"), "The newest other copy."),
    text,
  },
  { ageMs: described(number, "Age of that copy: later writes are lost."), bytes: number },
);
export type DataLoss = TypeOf<typeof DATA_LOSS>;

const NODE_FAILURE = object({
  id: text,
  name: text,
  services: described(list(SERVICE_LOSS), "Worst first. Omits those that keep serving in full."),
  data: described(list(DATA_LOSS), "Lost only if the node never returns, or after a failover."),
  movedTasks: number,
  hasRoom: flag,
  keepsQuorum: flag,
  keepsEntry: described(flag, "False if visitors would still be sent to the node."),
  notes: described(list(text), "Sentences on delays, the room, the quorum and the entry."),
});
export type NodeFailure = TypeOf<typeof NODE_FAILURE>;

const RISK = object(
  {
    key: described(text, "KIND or KIND:NAME. Stays the same while the risk lasts."),
    title: text,
    detail: text,
    advice: described(text, "The change that removes it."),
    isAccepted: flag,
  },
  { command: text, serviceId: text },
);
export type Risk = TypeOf<typeof RISK>;

export const RISK_REPORT = object(
  {
    risks: described(list(RISK), "Worst first."),
    nodes: described(list(NODE_FAILURE), "One for each node that is not down."),
  },
  {
    advice: described(list(RISK), "Findings that do not count as open."),
  },
);
export type RiskReport = TypeOf<typeof RISK_REPORT>;

/** The kinds whose keys are `KIND:NAME`. They can be accepted before such a risk exists. */
export const NAMED_KINDS = [
  "backup",
  "files",
  "unsaved",
  "sqlite",
  "subvolumes",
  "architecture",
  "port",
  "peers",
  "history",
  "standby",
  "failover",
  "image",
  "constraint",
  "replicas",
  "restart",
  "entry",
  "entry-name",
  "old-copy",
  "grace",
  "health",
];

/** True if the list has the key, or only its kind. */
export function isAccepted(accepted: readonly string[], key: string): boolean {
  return accepted.some((each) => each === key || key.startsWith(`${each}:`));
}

export function openRisks({ risks }: RiskReport): readonly Risk[] {
  return risks.filter((risk) => !risk.isAccepted);
}

/** Returns the sentences on one node's failure, worst first. */
export function failureLines({ services, data, notes }: NodeFailure): readonly string[] {
  const lines = [...services, ...data].map((each) => `${each.name} ${each.text}.`);
  return [...(lines.length === 0 ? ["No service stops, and no data is lost."] : lines), ...notes];
}
