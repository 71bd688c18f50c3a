// Import rules between layers. Read by .dependency-cruiser.mjs, eslint.config.js and
// test/tidy.test.ts. A folder may import only itself and the folders listed for it.
// Adding an edge is an architectural change: it needs a sentence in the commit body.

/** Pure: deterministic, synchronous, no Node.js, no npm packages. */
export const PURE = {
  base: [],
  model: ["base"],
  "raft/core": ["base"],
  scheduler: ["base", "model"],
  "manager/store": ["base", "model"],
  "manager/orchestrator": ["base", "model"],
  "manager/allocator": ["base", "model"],
  "manager/dispatcher/core": ["base", "model"],
  "manager/assignment": ["base", "model", "manager/store", "manager/allocator"],
  "manager/validation": ["base", "model", "manager/store"],
  "manager/restore": ["base", "model", "manager/orchestrator", "manager/allocator"],
  "manager/board": ["base", "model", "scheduler", "manager/store", "manager/orchestrator"],
  "worker/task": ["base", "model"],
  "worker/overlay": ["base", "model"],
  "worker/diagnosis": [],
  "gossip/core": ["base", "model"],
  "cli/notation": ["base"],
  "cli/compose": ["base", "model", "cli/notation"],
};

/** Seams: interfaces to the outside world, and utilities that depend only on them. */
export const SEAMS = { system: ["base", "model"] };

/** Codecs: pure except for the protobuf runtime and `Buffer`. */
export const CODEC = { wire: ["base", "model", "system"], "api/json": ["base", "model"] };

/** Modules that belong to a layer although they are outside its folder. */
export const MEMBERS = { "api/json": ["api/api-error"] };

/** Shells: own the sockets, disks, timers and loops; the pure layers make the decisions. */
export const SHELL = {
  "system/real": ["base", "model", "system"],
  raft: ["base", "model", "system", "wire", "raft/core"],
  security: ["base", "model", "system"],
  "security/backup": ["base", "system/real"],
  rpc: ["base", "model", "system", "wire", "security"],
  "rpc/engine-api": ["base"],
  "manager/replicated-store": ["base", "model", "system", "wire", "scheduler", "manager/store"],
  "manager/leader": [
    "base",
    "model",
    "system",
    "scheduler",
    "manager/store",
    "manager/orchestrator",
    "manager/allocator",
    "manager/replicated-store",
  ],
  "manager/dispatcher": [
    "base",
    "model",
    "system",
    "wire",
    "manager/store",
    "manager/assignment",
    "manager/dispatcher/core",
  ],
  "manager/logbroker": ["base", "model", "system", "wire", "manager/store"],
  "manager/overlays": ["base", "model", "system", "wire", "manager/store", "manager/assignment"],
  "manager/passages": ["base", "model", "system", "wire", "manager/store"],
  "manager/ca": ["base", "model", "system", "wire", "manager/store"],
  "manager/control-api": [
    "base",
    "model",
    "system",
    "wire",
    "manager/store",
    "manager/orchestrator",
    "manager/allocator",
    "manager/validation",
    "manager/replicated-store",
    "scheduler",
  ],
  "worker/engine": ["base", "model", "system", "rpc/engine-api", "worker/overlay"],
  "worker/network": [
    "base",
    "model",
    "system",
    "worker/overlay",
    "worker/diagnosis",
    "worker/engine",
  ],
  "worker/doctor": [
    "base",
    "system",
    "system/real",
    "rpc/engine-api",
    "worker/diagnosis",
    "worker/engine",
    "worker/network",
  ],
  "worker/watchdog": ["base", "model", "system", "system/real", "worker/engine"],
  "worker/usage": ["base", "model", "system", "wire", "worker/engine"],
  "worker/agent": [
    "base",
    "model",
    "system",
    "wire",
    "worker/task",
    "worker/overlay",
    "worker/engine",
    "worker/network",
  ],
  gossip: ["base", "model", "system", "wire", "gossip/core"],
  node: ["*"],
  board: ["base", "model"],
  api: ["base", "model", "system", "wire", "rpc/engine-api", "api/json"],
  cli: [
    "base",
    "model",
    "system",
    "rpc/engine-api",
    "api/json",
    "manager/validation",
    "worker/diagnosis",
    "worker/doctor",
    "security/backup",
    "cli/notation",
    "cli/compose",
  ],
};

/** The only layers that may import Node.js built-ins and npm packages. */
export const EDGE = [
  "system/real",
  "security",
  "security/backup",
  "rpc",
  "rpc/engine-api",
  "worker/engine",
  "worker/network",
  "worker/doctor",
  "worker/usage",
  "worker/watchdog",
  "node",
  "api",
  "cli",
  "board",
];
