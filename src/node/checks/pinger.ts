import { connect, type Socket } from "node:net";

/** Repeats one request on a lasting connection, for a fraction of the CPU time of a real client. */
export class Pinger {
  readonly #path: string;
  readonly #request: string;
  readonly #preface: string;
  #socket: Socket | undefined;
  #settle: ((isAnswered: boolean) => void) | undefined;

  constructor(path: string, request: string, preface = "") {
    this.#path = path;
    this.#request = request;
    this.#preface = preface;
  }

  /** Resolves with true at any response, and with false if the connection ends. Calls must not overlap. */
  ping(): Promise<boolean> {
    return new Promise((resolve) => {
      this.#settle = resolve;
      (this.#socket ??= this.#connect()).write(this.#request);
    });
  }

  close(): void {
    this.#socket?.destroy();
  }

  #connect(): Socket {
    const socket = connect({ path: this.#path })
      .on("data", () => this.#settle?.(true))
      .on("error", () => undefined)
      .on("close", () => {
        this.#socket = undefined;
        this.#settle?.(false);
      });
    socket.write(this.#preface);
    return socket;
  }
}
