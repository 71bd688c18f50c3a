// The process that runs all simulated agents.
import { setMaxListeners } from "node:events";
import {
  makeEngineDescription,
  makeNodeDescription,
  makeNodeTLSInfo,
  makePlatform,
  makePluginDescription,
  makeResources,
  type NodeDescription,
} from "../../src/model/generated/types.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { serveCommands } from "../raft/child.ts";
import { takeOwnCpuMs } from "../swarm/cpu-time.ts";
import { SimulatedAgent, totals } from "./agent.ts";
import type { Enrolment } from "./enrol.ts";
import { directDialer, sharedConnections } from "./dialers.ts";

setMaxListeners(0);
// A lost leader fails every stream at once, and stack traces would stall all agents.
Error.stackTraceLimit = 0;

const nodes: { readonly id: string; readonly agent: SimulatedAgent; lifetime?: AbortController }[] =
  [];

function describe(index: number, trustRoot: Uint8Array): NodeDescription {
  return makeNodeDescription({
    hostname: `worker-${index}`,
    platform: makePlatform({ os: "linux", architecture: "x86_64" }),
    resources: makeResources({ nanoCpus: 16e9, memoryBytes: 64 * 2 ** 30 }),
    engine: makeEngineDescription({
      engineVersion: "27.0.0",
      plugins: [makePluginDescription({ type: "Network", name: "overlay" })],
      labels: { [LABELS.version.key]: "simulated" },
    }),
    tlsInfo: makeNodeTLSInfo({ trustRoot }),
  });
}

const commands = {
  /** Creates the agents. `managers` starts with the leader. */
  async create(options: Enrolment & { managers: readonly string[]; directCount: number }) {
    const { root, key, workers, managers, directCount } = options;
    const forwardedDialer = sharedConnections(options);
    for (const [index, { id, certificate }] of workers.entries()) {
      const dialer = index < directCount ? directDialer(key, certificate) : forwardedDialer(id);
      // A new node knows only the address in its join command. Every tenth knows all managers.
      const known = index % 10 === 0 ? managers : managers.slice(0, 1);
      nodes.push({ id, agent: new SimulatedAgent(dialer, describe(index, root), known) });
    }
  },

  /** Makes the agents acknowledge each change of an overlay, as nodes with a real network do. */
  async acknowledgeOverlays(_: undefined) {
    for (const { agent } of nodes) agent.acknowledges = true;
  },

  /** Starts the first `count` agents. */
  async start(count: number) {
    for (const node of nodes.slice(0, count)) {
      node.lifetime = new AbortController();
      void node.agent.run(node.lifetime.signal);
    }
  },

  /** Disconnects the first `count` agents. */
  async stop(count: number) {
    const stopped = nodes.slice(0, count);
    for (const { lifetime } of stopped) lifetime?.abort();
    const taskCount = stopped.flatMap(({ agent }) => agent.runningTaskIds).length;
    return { nodeIds: stopped.map(({ id }) => id), taskCount };
  },

  totals: async (_: undefined) => totals,

  takeCpuMs: async (_: undefined) => takeOwnCpuMs(),
};

export type AgentCommands = typeof commands;
serveCommands(commands);
