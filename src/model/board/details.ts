// Responses that the board requests for one service, node or action.
import { HOST } from "./hosts.ts";
import { HEALTH } from "./messages.ts";
import { described, flag, list, number, object, oneOf, text, type TypeOf } from "./shape.ts";

const SAMPLE = object({
  atMs: number,
  tasks: number,
  memory: described(number, "Sum over the tasks."),
  cpus: described(number, "Sum over the tasks."),
  maxMemory: number,
  maxCpus: number,
});
export type UsageSample = TypeOf<typeof SAMPLE>;

const SPAN = object(
  { taskId: text, node: text, health: HEALTH, fromMs: number, note: text },
  { toMs: number },
);
export type Span = TypeOf<typeof SPAN>;

const LANE = object({ name: text, spans: list(SPAN), waitsFor: text });
export type Lane = TypeOf<typeof LANE>;

const SPEC_ROW = object(
  { name: text, value: text },
  { previous: described(text, "Present if the last change affected this field.") },
);
export type SpecRow = TypeOf<typeof SPEC_ROW>;

const REVISION = object({ number, author: text, changes: list(text) }, { atMs: number });
export type BoardRevision = TypeOf<typeof REVISION>;

export const SERVICE_DETAILS = object({
  rollout: text,
  lanes: list(LANE),
  omittedLanes: number,
  about: described(list(SPEC_ROW), "Its address in the cluster, its ports and its health."),
  mounts: described(list(SPEC_ROW), "Its volumes and other mounts."),
  spec: described(list(SPEC_ROW), "Omits the labels that only Skein writes."),
  revisions: described(list(REVISION), "Newest first."),
  routes: described(list(SPEC_ROW), "The service's own routes, or all of them for the proxy."),
  balancing: described(list(text), "Sentences about autoscaling and rebalancing."),
  usage: list(SAMPLE),
});
export type ServiceDetails = TypeOf<typeof SERVICE_DETAILS>;

const RELEASE = object({
  number,
  atMs: number,
  author: text,
  commit: text,
  result: text,
  changes: text,
});
export const PROJECT_LIST = list(
  object({
    name: text,
    serviceIds: list(text),
    releases: described(list(RELEASE), "Newest first."),
  }),
);
export type BoardProjects = TypeOf<typeof PROJECT_LIST>;

const VOLUME = object(
  {
    name: text,
    path: described(text, "Set for a directory of the host."),
    services: list(text),
    home: described(text, "Name of the node that has the data."),
    standby: text,
    history: text,
    backup: text,
    warnings: list(oneOf("home", "standby", "history", "backup")),
  },
  { homeId: text, bytes: number },
);
export type BoardVolume = TypeOf<typeof VOLUME>;

export const VOLUME_LIST = object({
  volumes: described(list(VOLUME), "Those that have a home, or that a service mounts."),
  omitted: described(number, "Further such volumes."),
  backups: described(text, "A sentence on the backups of the cluster."),
});
export type BoardVolumes = TypeOf<typeof VOLUME_LIST>;

export const SITE_LIST = object({
  proxy: described(text, "A sentence on the proxy."),
  routes: list(
    object({
      url: text,
      serviceId: text,
      target: text,
      state: text,
      isWorking: flag,
      certificate: text,
    }),
  ),
  ports: list(object({ port: text, serviceId: text, target: text, addresses: text })),
  entry: described(text, "A sentence on the jobs that apply the entry addresses."),
  entryNodes: list(
    object({ nodeId: text, name: text, addresses: list(text), isListed: flag, reason: text }),
  ),
});
export type BoardSites = TypeOf<typeof SITE_LIST>;

export const NODE_DETAILS = object(
  {
    facts: list(SPEC_ROW),
    tasks: list(object({ id: text, image: text }, { usedMemory: number })),
    usage: list(SAMPLE),
  },
  { host: HOST },
);
export type NodeDetails = TypeOf<typeof NODE_DETAILS>;

const MOVE = object(
  { name: text },
  {
    stoppedId: described(text, "Task that would stop."),
    nodeId: described(text, "Node of the new task."),
    reason: described(text, "Present if the new task would wait."),
  },
);
export type Move = TypeOf<typeof MOVE>;

export const PLAN = object({ effect: text, command: text, version: number, moves: list(MOVE) });
export type BoardPlan = TypeOf<typeof PLAN>;

export const LOG_LINE = object({ atMs: number, taskId: text, isError: flag, text });
export type BoardLogLine = TypeOf<typeof LOG_LINE>;

export const LINK = object({ url: text, expiresMs: number });
export type BoardLink = TypeOf<typeof LINK>;

export const SHELL_OUTPUT = object({ shellId: text, text });
export type ShellOutput = TypeOf<typeof SHELL_OUTPUT>;

export const SHELL_INPUT = object({}, { text, columns: number, rows: number });
export type ShellInput = TypeOf<typeof SHELL_INPUT>;
