// The board's event stream. Memory is in bytes, and times are Unix milliseconds.
import { described, flag, list, number, object, oneOf, text, type TypeOf } from "./shape.ts";

export const HEALTH = oneOf("running", "starting", "stopping", "waiting", "failed", "lost");
export type Health = TypeOf<typeof HEALTH>;

const TASK = object(
  {
    id: text,
    serviceId: text,
    service: text,
    slot: described(number, "0 for a global task."),
    nodeId: described(text, "Empty while the task waits for a node."),
    health: HEALTH,
    sinceMs: number,
    memory: described(number, "Reservation."),
    cpus: described(number, "Reservation."),
  },
  {
    movedTo: described(text, "Node of a lost task's replacement; empty while that waits."),
    failures: described(number, "Stored failures of this slot and spec."),
    trouble: described(
      oneOf("unhealthy", "silent"),
      "It runs, but fails its health check or does not answer.",
    ),
  },
);
export type BoardTask = TypeOf<typeof TASK>;

const NODE = object({
  id: text,
  name: text,
  isManager: flag,
  state: oneOf("ready", "paused", "held", "drained", "unfit", "unknown", "down"),
  zone: described(text, "Value of the label zone."),
  memory: number,
  cpus: number,
  reservedMemory: number,
  reservedCpus: number,
  running: number,
});
export type BoardNode = TypeOf<typeof NODE>;

const SERVICE = object(
  {
    id: text,
    name: text,
    mode: oneOf("replicated", "global", "job"),
    image: text,
    running: number,
    desired: number,
    memory: described(number, "Reservation of each task."),
    cpus: described(number, "Reservation of each task."),
    changedMs: number,
  },
  { project: text },
);
export type BoardService = TypeOf<typeof SERVICE>;

export const ACTION_KINDS = ["scale", "rollback", "restart", "drain", "promote"] as const;
export const ACTION = object(
  { kind: oneOf(...ACTION_KINDS), id: described(text, "Id of the service or node.") },
  {
    replicas: number,
    revision: described(number, "For a rollback."),
    version: described(number, "From the plan. Required to run the action."),
  },
);
export type BoardAction = TypeOf<typeof ACTION>;

const STEP = object({ text }, { command: text });
export type Step = TypeOf<typeof STEP>;

const PROCEDURE = object({
  condition: described(text, 'Such as "If it is lost".'),
  steps: described(list(STEP), "In the order in which to take them."),
});
export type Procedure = TypeOf<typeof PROCEDURE>;

const CONSEQUENCE = object({ key: text, title: text, detail: text }, { serviceId: text });
export type Consequence = TypeOf<typeof CONSEQUENCE>;

const PROBLEM = object(
  {
    key: described(text, "Stays the same while the cause lasts."),
    tone: oneOf("failed", "waiting", "lost"),
    title: text,
    detail: text,
  },
  {
    output: described(list(text), "Last lines of the failed task or health check."),
    advice: text,
    command: text,
    action: ACTION,
    canWait: described(flag, "Skein is ending the outage without these steps."),
    isPlanned: described(flag, "Planned work causes it, so it is posted only if it lasts."),
    isNews: described(flag, "A notice of a recent event, which is posted once."),
    isPreview: described(flag, "A notice that would be a problem outside a preview."),
    consequences: described(list(CONSEQUENCE), "Other trouble that has this cause."),
    procedures: described(list(PROCEDURE), "If present, shown in place of advice and command."),
    serviceId: text,
    nodeIds: list(text),
    taskIds: list(text),
  },
);
export type Problem = TypeOf<typeof PROBLEM>;

const MANAGER = object({ nodeId: text, address: text, isLeader: flag, isReachable: flag });
export type BoardManager = TypeOf<typeof MANAGER>;

const SITE = object(
  {
    name: described(text, "A route, or SERVICE:PORT for a service that only publishes a port."),
    isRoute: flag,
    serviceIds: described(list(text), "Its service, then those which that one needs."),
    state: oneOf("working", "failing", "starting", "stopped", "unknown"),
    detail: described(text, "Sentences on the cause and on what Skein does."),
  },
  {
    isChecked: described(
      flag,
      'False without evidence from requests: "working" then means that its tasks run.',
    ),
    isAway: described(flag, "Its requests wait in the proxy instead of failing."),
    isPreview: described(flag, "Its failure is only a notice."),
  },
);
export type BoardSite = TypeOf<typeof SITE>;

const OUTAGE = object(
  {
    serviceId: text,
    nodeId: described(text, "Empty unless a node is the cause."),
    cause: text,
    outlook: text,
    isAutomatic: described(flag, "It ends without a command."),
  },
  { target: described(text, "Name of the standby that takes over.") },
);
export type BoardOutage = TypeOf<typeof OUTAGE>;

const SUMMARY = object(
  {
    cluster: text,
    headline: text,
    detail: text,
    isWritable: flag,
    managers: list(MANAGER),
    problems: described(list(PROBLEM), "Worst first."),
  },
  {
    outlook: described(text, "Sentences on what Skein is doing. They follow the headline."),
    notices: described(list(PROBLEM), "Recent failovers, old data and the problems of previews."),
    sites: list(SITE),
    outages: described(list(OUTAGE), "Services that make a site fail, or that lost their node."),
  },
);
export type Summary = TypeOf<typeof SUMMARY>;

export const OVERVIEW = object(
  { summary: SUMMARY, nodes: list(NODE) },
  { services: list(SERVICE) },
);
export type Overview = TypeOf<typeof OVERVIEW>;

export const UPDATE = object(
  { nowMs: number },
  {
    isReset: described(flag, "Discards the earlier state."),
    isPartial: described(flag, "The next update continues this one."),
    summary: SUMMARY,
    nodes: list(NODE),
    services: list(SERVICE),
    tasks: list(TASK),
    removedIds: list(text),
  },
);
export type BoardUpdate = TypeOf<typeof UPDATE>;
