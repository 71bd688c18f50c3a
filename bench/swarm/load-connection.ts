import { connect, type Socket } from "node:net";

/**
 * A minimal HTTP/1.1 client for generating load. With node:http, the client takes a third as much
 * CPU time as the leader, on the same two cores.
 */
export class LoadConnection implements Disposable {
  readonly #socket: Socket;
  #received = "";
  #pending: { resolve(status: number): void; reject(error: Error): void } | undefined;

  constructor(socketPath: string) {
    this.#socket = connect(socketPath).setEncoding("latin1");
    this.#socket.on("data", (text: string) => this.#onData(text));
    this.#socket.on("error", (error) => this.#pending?.reject(error));
    this.#socket.on("close", () => this.#pending?.reject(new Error("The server disconnected")));
  }

  /** Returns the status once the whole response has arrived. */
  post(path: string, body: object): Promise<number> {
    const text = JSON.stringify(body);
    const headers = `Host: bench\r\nContent-Type: application/json\r\nContent-Length: ${Buffer.byteLength(text)}`;
    return new Promise((resolve, reject) => {
      this.#pending = { resolve, reject };
      this.#socket.write(`POST ${path} HTTP/1.1\r\n${headers}\r\n\r\n${text}`);
    });
  }

  [Symbol.dispose](): void {
    this.#socket.destroy();
  }

  #onData(text: string): void {
    this.#received += text;
    const headEnd = this.#received.indexOf("\r\n\r\n");
    if (headEnd < 0) return;
    const length = /^content-length: (\d+)/im.exec(this.#received)?.[1];
    if (length === undefined) this.#socket.destroy(new Error("A response has no Content-Length"));
    else if (this.#received.length >= headEnd + 4 + Number(length)) {
      this.#pending?.resolve(Number(this.#received.split(" ", 2)[1]));
      this.#received = "";
    }
  }
}
