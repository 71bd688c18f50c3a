import { OperationalError } from "../../src/base/errors.ts";
import { NodeRole } from "../../src/model/generated/types.ts";
import {
  serve,
  type CallContext,
  type Codec,
  type Dialer,
  type Identity,
  type Method,
  type MethodKind,
} from "../../src/system/rpc.ts";
import { credentialsFor } from "./certificates.ts";
import { SimNetwork, type ServerOptions } from "./network.ts";
import type { SimProcess } from "./process.ts";
import { Simulation } from "./simulation.ts";

export const ADDRESS = "m1:2377";

const TEXT: Codec<string> = {
  encode: (text) => new TextEncoder().encode(text),
  decode: (bytes) => new TextDecoder().decode(bytes),
};

function method<Kind extends MethodKind>(kind: Kind): Method<string, string, Kind> {
  const authorized = [NodeRole.WORKER, NodeRole.MANAGER];
  return { path: `/test/${kind}`, kind, request: TEXT, response: TEXT, authorized };
}

export const UNARY = method("unary");
export const COUNT = method("serverStream");
export const JOIN = method("clientStream");
export const MANAGERS_ONLY: typeof UNARY = {
  ...UNARY,
  path: "/test/managersOnly",
  authorized: [NodeRole.MANAGER],
};
export const ANYONE: typeof UNARY = { ...UNARY, path: "/test/anyone", authorized: "anyone" };
export const HANG = { ...UNARY, path: "/test/hang" };

export const WORKER: Identity = { nodeId: "w1", role: NodeRole.WORKER, organization: "cluster" };

export function serverOf(nodeId: string, role: NodeRole): Omit<ServerOptions, "routes"> {
  const credentials = credentialsFor({ nodeId, role, organization: "cluster" });
  return {
    credentials: () => credentials,
    organization: "cluster",
    isRemoved: (id) => id === "removed",
    isDemoted: () => false,
  };
}

/** A manager on m1 that records its calls, and a worker on w1. */
export class NetworkFixture {
  readonly sim: Simulation;
  readonly network: SimNetwork;
  readonly manager: SimProcess;
  readonly worker: SimProcess;
  readonly dialer: Dialer;
  readonly events: string[] = [];
  produced = 0;
  contexts: CallContext[] = [];

  constructor(seed = 1) {
    this.sim = new Simulation(seed);
    this.network = new SimNetwork(this.sim, {
      serverKeepaliveMs: 5_000,
      clientKeepaliveMs: 10_000,
    });
    this.manager = this.sim.process("m1");
    this.worker = this.sim.process("w1");
    this.listen(this.manager);
    this.dialer = this.network.dialer(this.worker, () => WORKER);
  }

  listen(process: SimProcess): () => void {
    const { events } = this;
    const note = (context: CallContext): void => {
      this.contexts.push(context);
    };
    return this.network.listen(process, ADDRESS, {
      ...serverOf("m1", NodeRole.MANAGER),
      routes: [
        serve(UNARY, async (request, context) => {
          note(context);
          if (request === "refuse") throw new OperationalError("alreadyExists", "name in use");
          return `${request}!`;
        }),
        serve(COUNT, (request, context) => {
          note(context);
          return this.#count(Number(request));
        }),
        serve(JOIN, async (requests, context) => {
          note(context);
          const parts: string[] = [];
          for await (const request of requests) parts.push(request);
          return parts.join("+");
        }),
        serve(HANG, async (_request, context) => {
          note(context);
          return new Promise((_resolve, reject) => {
            context.signal.addEventListener("abort", () => {
              events.push("aborted");
              reject(new OperationalError("cancelled", "stopped"));
            });
          });
        }),
        serve(MANAGERS_ONLY, async () => "secret"),
        serve(ANYONE, async () => "public"),
      ],
    });
  }

  async *#count(limit: number): AsyncGenerator<string> {
    try {
      for (let number = 1; number <= limit; number++) {
        this.produced = number;
        yield String(number);
      }
    } finally {
      this.events.push("iterator ended");
    }
  }
}
