import { connect, type Socket } from "node:net";

const PROTOCOL_3_0 = 3 << 16;
/** A type byte and a length that includes its own four bytes. */
const HEADER_BYTES = 5;
/** In a DataRow, the column count and the length of the first value precede that value. */
const ROW_PREFIX_BYTES = 6;

/**
 * Minimal Postgres client: no password, one query at a time, at most one value per result.
 * Source: the PostgreSQL manual, "Frontend/Backend Protocol".
 */
export class Connection implements Disposable {
  readonly #socket: Socket;
  readonly #chunks: AsyncIterator<Buffer, undefined>;
  #unread = Buffer.alloc(0);

  private constructor(socket: Socket) {
    this.#socket = socket;
    this.#chunks = socket[Symbol.asyncIterator]() as AsyncIterator<Buffer, undefined>;
  }

  /** The connection fails after `timeoutMs` without traffic. */
  static async open(host: string, port: number, timeoutMs: number): Promise<Connection> {
    const socket = connect({ host, port, timeout: timeoutMs, noDelay: true });
    socket.on("timeout", () => socket.destroy(new Error(`No response within ${timeoutMs} ms`)));
    // The next read throws the error.
    socket.on("error", () => undefined);
    const connection = new Connection(socket);
    try {
      await connection.#exchange(
        "",
        Buffer.concat([int32(PROTOCOL_3_0), text("user\0postgres\0")]),
      );
      return connection;
    } catch (error) {
      socket.destroy();
      throw error;
    }
  }

  /** Returns the value that the statement selects. Resolves only after the server has committed. */
  query(statement: string): Promise<string> {
    return this.#exchange("Q", text(statement));
  }

  [Symbol.dispose](): void {
    this.#socket.destroy();
  }

  /** Sends a message and reads the response up to ReadyForQuery. */
  async #exchange(requestType: "" | "Q", request: Buffer): Promise<string> {
    this.#socket.write(
      Buffer.concat([Buffer.from(requestType), int32(4 + request.length), request]),
    );
    let value = "";
    for (;;) {
      const header = await this.#read(HEADER_BYTES);
      const body = await this.#read(header.readInt32BE(1) - 4);
      const type = header.toString("latin1", 0, 1);
      if (type === "Z") return value;
      if (type === "D") value = body.toString("utf8", ROW_PREFIX_BYTES);
      if (type === "E") throw new Error(`Postgres: ${body.toString().replaceAll("\0", " ")}`);
    }
  }

  async #read(count: number): Promise<Buffer> {
    while (this.#unread.length < count) {
      const { value } = await this.#chunks.next();
      if (value === undefined) throw new Error("The server closed the connection");
      this.#unread = Buffer.concat([this.#unread, value]);
    }
    const bytes = this.#unread.subarray(0, count);
    this.#unread = this.#unread.subarray(count);
    return bytes;
  }
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function text(value: string): Buffer {
  return Buffer.from(`${value}\0`);
}
