import type { CommandDefinition, CommandGroup } from "../command.ts";

/** A top-level command or command group. */
export interface Entry {
  readonly name: string;
  readonly summary: string;
  readonly heading: string;
  readonly load: () => Promise<CommandDefinition | CommandGroup>;
}

const START = "Set up a swarm:";
const RUN = "Run services:";
const NODES = "Look after nodes:";
const OTHER = "About this installation:";

/**
 * Top-level commands in help order, imported on demand. To add a group, add a file in commands/ and
 * an entry here.
 */
export const ENTRIES: readonly Entry[] = [
  {
    name: "init",
    summary: "Start a new swarm with this node as its first manager",
    heading: START,
    load: async () => (await import("./swarm/init.ts")).init,
  },
  {
    name: "join",
    summary: "Make this node part of a swarm",
    heading: START,
    load: async () => (await import("./swarm/join.ts")).join,
  },
  {
    name: "join-token",
    summary: "Print or rotate the tokens that nodes join with",
    heading: START,
    load: async () => (await import("./swarm/join-token.ts")).joinToken,
  },
  {
    name: "leave",
    summary: "Take this node out of its swarm",
    heading: START,
    load: async () => (await import("./swarm/leave.ts")).leave,
  },
  {
    name: "service",
    summary: "Create, change, scale and watch services",
    heading: RUN,
    load: async () => (await import("./service/service.ts")).service,
  },
  {
    name: "stack",
    summary: "Deploy services together from Compose files",
    heading: RUN,
    load: async () => (await import("./stack/stack.ts")).stack,
  },
  {
    name: "explain",
    summary: "Say why a service or a task is as it is",
    heading: RUN,
    load: async () => (await import("./explain.ts")).explain,
  },
  {
    name: "secret",
    summary: "Keep passwords and keys for services",
    heading: RUN,
    load: async () => (await import("./objects/secret.ts")).secret,
  },
  {
    name: "config",
    summary: "Keep configuration files for services",
    heading: RUN,
    load: async () => (await import("./objects/config.ts")).config,
  },
  {
    name: "network",
    summary: "Connect services across nodes",
    heading: RUN,
    load: async () => (await import("./objects/network.ts")).network,
  },
  {
    name: "node",
    summary: "List, change, promote and remove nodes",
    heading: NODES,
    load: async () => (await import("./objects/node.ts")).node,
  },
  {
    name: "swarm",
    summary: "Change the settings of the swarm; set it up by the names docker gives",
    heading: START,
    load: async () => (await import("./swarm/swarm.ts")).swarm,
  },
  {
    name: "info",
    summary: "Describe this node and its part in the swarm",
    heading: OTHER,
    load: async () => (await import("./info.ts")).info,
  },
  {
    name: "version",
    summary: "Print the versions of this program and of the daemon",
    heading: OTHER,
    load: async () => (await import("./version.ts")).version,
  },
];
