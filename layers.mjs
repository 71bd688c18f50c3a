// Import rules. Read by .dependency-cruiser.mjs, tools/lint-rules.mjs and test/tidy.test.ts.
// Adding an edge is an architectural change: it needs a sentence in the commit body.

const features = (...names) => names.map((name) => `features/${name}`);

/** The top-level folders of src, lowest first. Each imports only itself and lower floors. */
export const FLOORS = [
  ["base"],
  ["model"],
  ["system", "scheduler", "cron", "board"],
  ["wire", "security"],
  ["manager", "raft", "rpc", "gossip"],
  ["api", "worker"],
  ["cli"],
  features("volumes", "images", "proxy", "hosts"),
  features("compose", "backups", "standby", "plans", "takeover"),
  ["node", "commands"],
];

/** Folders whose folders are ordered like the floors. Files beside those folders are on top. */
export const ORDERED = {
  "features/compose/cli": [
    "files",
    "stack",
    "project",
    "images",
    "rollout",
    "data",
    "down",
    "adoption",
    "releases",
    "up",
    "commands",
  ],
};

// A layer is a folder without the layers inside it. Within the limits of the floors, it may import
// itself and the layers listed for it. `*` stands for any one name.
const manager = (...names) => names.map((name) => `manager/${name}`);
const worker = (...names) => names.map((name) => `worker/${name}`);
const MODEL = ["base", "model"];
const SYSTEM = [...MODEL, "system"];
const WIRE = [...SYSTEM, "wire"];
const STORE = [...WIRE, "manager/store"];
const RECORDS = [...STORE, ...manager("replicated-store", "validation")];
const RULES = manager("store", "orchestrator", "allocator", "validation");
const TASKS = [...RULES, ...manager("replicated-store", "specs", "volumes", "volumes/core")];
const JSON_CODECS = ["api/json", "api/api-error"];
const API = [...WIRE, ...JSON_CODECS, "rpc/engine-api"];
const CLI_TYPES = ["cli/notation", "cli/engine-api"];
const CLI = [...SYSTEM, ...JSON_CODECS, ...CLI_TYPES, "rpc/engine-api", "security/backup"];
const LEADER = [...WIRE, "cron", "scheduler", "manager/*", "manager/volumes/core"];

/** Pure: deterministic, synchronous, no Node.js, no npm packages. */
export const PURE = {
  base: [],
  model: ["base"],
  scheduler: MODEL,
  "raft/core": ["base"],
  "gossip/core": MODEL,
  "manager/store": MODEL,
  "manager/orchestrator": MODEL,
  "manager/allocator": MODEL,
  "manager/dispatcher/core": MODEL,
  "manager/history/core": [...MODEL, ...manager("store", "orchestrator", "board")],
  "manager/volumes/core": [...MODEL, "scheduler", "manager/orchestrator"],
  "manager/assignment": [...MODEL, ...manager("store", "allocator")],
  "manager/validation": [...MODEL, "manager/store"],
  "manager/specs": [...MODEL, ...RULES],
  "manager/restore": [...MODEL, ...manager("orchestrator", "allocator")],
  "manager/recovery": [...MODEL, "scheduler", ...manager("orchestrator", "volumes/core")],
  "manager/board": [
    ...MODEL,
    "scheduler",
    ...manager("store", "orchestrator", "allocator", "specs", "recovery", "volumes/core"),
  ],
  "worker/task": MODEL,
  "worker/overlay": MODEL,
  "worker/diagnosis": MODEL,
  "worker/socket/core": ["base"],
  "cli/notation": ["base"],
  "cli/engine-api": MODEL,
  "features/*/core": [...MODEL, ...RULES, ...CLI_TYPES, "scheduler", "manager/volumes/core"],
};

/** Seams: interfaces to the outside world, and utilities that depend only on them. */
export const SEAMS = { system: MODEL };

/** Codecs: pure except for the protobuf runtime and `Buffer`. */
export const CODEC = {
  wire: SYSTEM,
  "api/api-error": ["base"],
  "api/json": [...MODEL, "api/api-error"],
  "features/*/json": [...MODEL, ...JSON_CODECS],
};

/** Shells that reach the world only through seams, so the simulator can run them. */
export const SHELL = {
  raft: [...WIRE, "raft/core"],
  gossip: [...WIRE, "gossip/core"],
  "manager/replicated-store": STORE,
  "manager/dispatcher": [...STORE, ...manager("assignment", "dispatcher/core")],
  "manager/overlays": [...RECORDS, ...manager("assignment", "recovery", "volumes", "volumes/core")],
  "manager/logbroker": STORE,
  "manager/history": [
    ...RECORDS,
    ...manager("history/core", "logbroker", "volumes", "board", "orchestrator"),
  ],
  "manager/passages": STORE,
  "manager/ca": STORE,
  "manager/images": RECORDS,
  "manager/volumes": [...WIRE, ...TASKS, "scheduler"],
  "manager/leader": [...SYSTEM, ...TASKS, "scheduler", "cron"],
  "manager/control-api": [...WIRE, ...TASKS, ...manager("images", "recovery"), "cron"],
  "manager/access": [
    ...RECORDS,
    ...manager("control-api", "orchestrator", "passages", "volumes", "images"),
  ],
  "worker/agent": [...WIRE, ...worker("task", "overlay", "engine", "network")],
  "features/*/manager": [...LEADER, "features/*/core"],
};

/** Shells that may also import Node.js and npm packages. */
export const EDGE = {
  "system/real": SYSTEM,
  cron: MODEL,
  board: MODEL,
  security: SYSTEM,
  "security/backup": ["base", "system/real"],
  rpc: [...WIRE, "security", "system/real"],
  "rpc/engine-api": ["base"],
  "rpc/outgoing": ["base", "system/real", "rpc/engine-api"],
  "worker/engine": [...SYSTEM, "system/real", "rpc/engine-api", "worker/overlay"],
  "worker/network": [...SYSTEM, ...worker("overlay", "diagnosis", "engine")],
  "worker/socket": ["base", "system/real", "rpc/engine-api", ...worker("engine", "socket/core")],
  "worker/doctor": [
    ...MODEL,
    "system",
    "system/real",
    "rpc/engine-api",
    ...worker("diagnosis", "engine", "network", "socket", "socket/core"),
  ],
  "worker/watchdog": [...SYSTEM, "system/real", ...worker("engine", "socket")],
  "worker/usage": [...WIRE, "worker/engine"],
  api: API,
  cli: CLI,
  "features/*/api": [...API, "api", "features/*/core", "features/*/json"],
  "features/*/cli": [
    ...CLI,
    ...RULES,
    "cli",
    "rpc/outgoing",
    "worker/socket",
    "features/*/core",
    "features/*/json",
  ],
  "features/*/node": [
    ...LEADER,
    ...API,
    ...worker("agent", "engine"),
    "system/real",
    "security",
    "raft",
    "rpc/outgoing",
    "api",
    "features/*/core",
    "features/*/json",
    "features/*/manager",
  ],
  commands: [
    ...CLI,
    ...worker("diagnosis", "doctor", "socket", "socket/core"),
    "cli",
    "features/*/cli",
    "features/*/core",
    "features/*/json",
  ],
  node: ["**"],
};
