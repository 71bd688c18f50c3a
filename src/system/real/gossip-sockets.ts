import { createSocket, type Socket as UdpSocket } from "node:dgram";
import { connect, createServer, type Server, type Socket } from "node:net";
import { once } from "node:events";
import { setImmediate } from "node:timers/promises";
import { OperationalError, messageOf } from "../../base/errors.ts";
import {
  MAX_STREAM_BYTES,
  STREAM_HEAD_BYTES,
  STREAM_KIND,
  type GossipAddress,
  type GossipListener,
  type GossipNetwork,
  type GossipPort,
} from "../gossip-port.ts";

/** Limit on concurrent incoming connections. Further connections are refused. */
const MAX_STREAMS = 32;
/**
 * Limit on concurrent messages above `LARGE_BYTES`. Only complete messages can be authenticated, so
 * this bounds the memory used by unauthenticated peers.
 */
const MAX_LARGE_MESSAGES = 2;
const LARGE_BYTES = 2 * 1024 * 1024;
/** Limit on a connection's total lifetime, even if data is still arriving. */
const STREAM_TIMEOUT_MS = 10_000;

/** UDP for packets and TCP for streams, on one port number. */
export const gossipSockets: GossipNetwork = {
  async open({ host, port }, listener) {
    const family = host.includes(":") ? "udp6" : "udp4";
    const streams = new Set<Socket>();
    const large: LargeMessages = { count: 0 };
    const server = createServer({ allowHalfOpen: true }, (stream) => {
      streams.add(stream);
      stream.once("close", () => streams.delete(stream));
      serve(stream, listener, large);
    });
    server.maxConnections = MAX_STREAMS;
    const packets = createSocket({ type: family });
    try {
      server.listen({ host, port });
      await once(server, "listening");
      packets.bind({ address: host, port });
      await once(packets, "listening");
    } catch (error) {
      server.close();
      packets.close();
      const reason = messageOf(error);
      throw new OperationalError("unavailable", `Cannot listen for gossip: ${reason}`, {
        cause: error,
      });
    }
    // The protocol tolerates lost packets, and peers retry failed connections.
    packets.on("error", () => undefined);
    server.on("error", () => undefined);
    packets.on("message", (packet, { address, port: from }) =>
      listener.packet(packet, { host: address, port: from }),
    );
    return new Sockets(server, packets, streams, large);
  },
};

interface LargeMessages {
  count: number;
}

class Sockets implements GossipPort {
  readonly #server: Server;
  readonly #packets: UdpSocket;
  /** Incoming connections. */
  readonly #streams: ReadonlySet<Socket>;
  readonly #large: LargeMessages;

  constructor(
    server: Server,
    packets: UdpSocket,
    streams: ReadonlySet<Socket>,
    large: LargeMessages,
  ) {
    this.#server = server;
    this.#packets = packets;
    this.#streams = streams;
    this.#large = large;
  }

  send({ host, port }: GossipAddress, packet: Uint8Array): void {
    // `send` throws for port 0, which an incoming packet can have as its source port.
    if (port > 0) this.#packets.send(packet, port, host, () => undefined);
  }

  exchange(to: GossipAddress, message: Uint8Array, signal: AbortSignal): Promise<Uint8Array> {
    return withConnection(to, signal, (stream) => {
      stream.write(message);
      return readMessage(stream, this.#large);
    });
  }

  tell(to: GossipAddress, message: Uint8Array, signal: AbortSignal): Promise<void> {
    return withConnection(to, signal, async (stream) => {
      stream.end(message);
      stream.resume();
      await once(stream, "close");
    });
  }

  async close(): Promise<void> {
    // `send` resolves even an IP address asynchronously, and drops the packet if the socket has closed.
    await setImmediate();
    await new Promise<void>((resolve) => this.#packets.close(() => resolve()));
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    // A slow peer must not delay shutdown.
    for (const stream of this.#streams) stream.destroy();
    await closed;
  }
}

async function withConnection<T>(
  { host, port }: GossipAddress,
  signal: AbortSignal,
  work: (stream: Socket) => Promise<T>,
): Promise<T> {
  const stream = connect({ host, port });
  const timer = setTimeout(() => stream.destroy(new Error("Timed out")), STREAM_TIMEOUT_MS);
  const abort = (): void => void stream.destroy(new Error("Aborted"));
  signal.addEventListener("abort", abort, { once: true });
  if (signal.aborted) abort();
  try {
    return await work(stream);
  } catch (error) {
    if (error instanceof OperationalError) throw error;
    throw new OperationalError("unavailable", `Gossip with ${host} failed: ${messageOf(error)}`, {
      cause: error,
    });
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", abort);
    stream.destroy();
  }
}

function serve(stream: Socket, listener: GossipListener, large: LargeMessages): void {
  stream.on("error", () => undefined);
  const timer = setTimeout(() => stream.destroy(), STREAM_TIMEOUT_MS);
  stream.once("close", () => clearTimeout(timer));
  readMessage(stream, large)
    .then((message) => {
      const response = listener.message(message);
      if (response) stream.end(response);
      else stream.destroy();
    })
    .catch(() => stream.destroy());
}

/** Reads one message, including its header. */
async function readMessage(stream: Socket, large: LargeMessages): Promise<Uint8Array> {
  const chunks: Buffer[] = [];
  let receivedBytes = 0;
  let expectedBytes = STREAM_HEAD_BYTES;
  let isLarge = false;
  try {
    // Keep the connection open for the response.
    for await (const chunk of stream.iterator({ destroyOnReturn: false })) {
      const bytes = chunk as Buffer; // No encoding is set.
      chunks.push(bytes);
      receivedBytes += bytes.length;
      if (receivedBytes >= STREAM_HEAD_BYTES && expectedBytes === STREAM_HEAD_BYTES) {
        expectedBytes = lengthOf(chunks);
        isLarge = expectedBytes > LARGE_BYTES && admitLarge(large);
      }
      if (receivedBytes >= expectedBytes && expectedBytes > STREAM_HEAD_BYTES)
        return Buffer.concat(chunks).subarray(0, expectedBytes);
    }
  } finally {
    if (isLarge) large.count--;
  }
  throw new OperationalError("unavailable", "The connection closed in the middle of a message");
}

/** Rejecting is safe: memberlist sends the state again in its next exchange. */
function admitLarge(large: LargeMessages): true {
  if (large.count >= MAX_LARGE_MESSAGES) {
    throw new OperationalError("resourceExhausted", "Too many large gossip messages at once");
  }
  large.count++;
  return true;
}

function lengthOf(chunks: readonly Buffer[]): number {
  const head = Buffer.concat(chunks).subarray(0, STREAM_HEAD_BYTES);
  const length = head.readUInt32BE(1);
  if (head[0] !== STREAM_KIND || length === 0 || length > MAX_STREAM_BYTES) {
    throw new OperationalError("invalidArgument", "Invalid gossip message header");
  }
  return STREAM_HEAD_BYTES + length;
}
