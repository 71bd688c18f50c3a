import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { get, type Server } from "node:http";
import { Duplex } from "node:stream";
import { must } from "../../../src/base/assert.ts";
import type { Simulation } from "../../simulator/simulation.ts";

const LATENCY_MS = 10;

/** One end of a connection for Node's own HTTP code. Each delivery is an event of the simulation. */
export class SimSocket extends Duplex {
  readonly #sim: Simulation;
  readonly peer: SimSocket;
  #isAbandoned = false;

  constructor(sim: Simulation, peer?: SimSocket) {
    super({ allowHalfOpen: false });
    this.#sim = sim;
    this.peer = peer ?? new SimSocket(sim, this);
  }

  /** Closes the socket of a dead process. It gets no event, so the code that waits for it never continues. */
  abandon(): void {
    this.#deliver(null);
    this.#isAbandoned = true;
  }

  override _read(): void {}

  override _writev(chunks: readonly { readonly chunk: Buffer }[], done: () => void): void {
    const bytes = Buffer.concat(chunks.map(({ chunk }) => chunk));
    this.#deliver(bytes);
    done();
  }

  override _final(done: () => void): void {
    this.#deliver(null);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#deliver(null);
    done(error);
  }

  // HTTP agents call these methods of a real socket.
  setTimeout(): void {}
  setKeepAlive(): void {}
  ref(): void {}
  unref(): void {}

  #deliver(bytes: Buffer | null): void {
    const { peer } = this;
    if (this.#isAbandoned || peer.destroyed) return;
    this.#sim.schedule(LATENCY_MS, () => {
      if (!peer.#isAbandoned && !peer.destroyed) peer.push(bytes);
    });
  }
}

/** Returns this process's server on a Unix socket, so that it can be given simulated connections. */
export async function serverAt(socketPath: string): Promise<Server> {
  let server: Server | undefined;
  const onRequest = (message: unknown): void => {
    server ??= (message as { readonly server: Server }).server;
  };
  subscribe("http.server.request.start", onRequest);
  const request = get({ socketPath, path: "/swarm/none", agent: false }, (body) => body.resume());
  await once(request, "close");
  unsubscribe("http.server.request.start", onRequest);
  return must(server, `no server on ${socketPath}`);
}
