import type { ClientRequest, RequestOptions } from "node:http";
import { transportTo } from "../../../rpc/engine-api/http-client.ts";
import type { Clock } from "../../../system/clock.ts";
import type { EngineVersions, EngineTransport } from "../engine-transport.ts";
import type { PassageSocket } from "./passage-socket.ts";

/** Single-use connection to another node's engine. */
export class RemoteEngine implements EngineTransport {
  readonly owner: string;
  readonly clock: Clock;
  readonly #socket: PassageSocket;

  constructor(socket: PassageSocket, hostname: string, clock: Clock) {
    this.#socket = socket;
    this.owner = `node ${hostname}`;
    this.clock = clock;
  }

  request(options: RequestOptions): ClientRequest {
    return transportTo({ createConnection: () => this.#socket }).request(options);
  }

  requestAlone(options: RequestOptions): ClientRequest {
    return this.request(options);
  }

  /** The remote node negotiates the API version with its engine. */
  facts(): Promise<EngineVersions | undefined> {
    return Promise.resolve(undefined);
  }

  close(): void {
    this.#socket.destroy();
  }
}
