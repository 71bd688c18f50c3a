import { connect, createServer, type Server, type Socket } from "node:net";

/** A proxy for an engine's socket that can halt its client at each change that the client requests. */
export class StallingProxy {
  /** While set, the first occurrence of each POST or DELETE reaches the engine but gets no response. */
  isArmed = false;
  /** Method and path of the stalled requests. */
  readonly stalled = new Set<string>();
  readonly #server: Server;

  constructor(path: string, enginePath: string) {
    this.#server = createServer((client) => this.#relay(client, connect(enginePath))).listen(path);
  }

  #relay(client: Socket, engine: Socket): void {
    client.on("error", () => undefined).on("close", () => engine.destroy());
    engine.on("error", () => client.destroy());
    client.pipe(engine).pipe(client);
    client.on("data", (chunk: Buffer) => {
      const [request] = /^(POST|DELETE) \S+/.exec(chunk.toString()) ?? [];
      if (!this.isArmed || request === undefined || this.stalled.has(request)) return;
      this.stalled.add(request);
      engine.unpipe(client);
    });
  }

  [Symbol.dispose](): void {
    this.#server.close();
  }
}
