import { OperationalError } from "../../base/errors.ts";
import { RaftpbMessageType, type RaftpbMessage } from "../../model/generated/types.ts";

/** Larger snapshots are rejected, because their state would not fit in memory. */
const MAX_SNAPSHOT_BYTES = 1 << 30;
const NO_DATA = new Uint8Array(0);

/**
 * Yields one copy of `message` per chunk of snapshot data.
 * Source: swarmkit manager/state/raft/transport/peer.go.
 */
export async function* splitMessage(
  message: RaftpbMessage,
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<RaftpbMessage> {
  let count = 0;
  for await (const data of chunks) {
    yield message.snapshot ? { ...message, snapshot: { ...message.snapshot, data } } : message;
    count++;
  }
  if (count === 0) yield message;
}

export type Chunks = AsyncIterable<Chunk>;

interface Chunk {
  readonly message?: RaftpbMessage | undefined;
}

/** A received message whose snapshot data is streamed separately. */
export interface IncomingMessage {
  readonly message: RaftpbMessage;
  readonly data: AsyncIterable<Uint8Array>;
}

/**
 * Reassembles a chunked message. Reading its data throws `invalidArgument` for mismatched chunks
 * and `resourceExhausted` for an oversized snapshot.
 */
export async function joinMessage(chunks: Chunks): Promise<IncomingMessage> {
  const rest: AsyncIterator<Chunk, unknown> = chunks[Symbol.asyncIterator]();
  const next = await rest.next();
  if (next.done === true) throw new OperationalError("invalidArgument", "The raft stream is empty");
  const first = next.value.message;
  if (!first) throw new OperationalError("invalidArgument", "The raft stream contains no message");
  const { snapshot } = first;
  const message = snapshot ? { ...first, snapshot: { ...snapshot, data: NO_DATA } } : first;
  return { message, data: dataOf(first, rest) };
}

async function* dataOf(
  first: RaftpbMessage,
  rest: AsyncIterator<Chunk, unknown>,
): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  let message = first;
  for (;;) {
    const data = message.snapshot?.data ?? NO_DATA;
    bytes += data.length;
    if (bytes > MAX_SNAPSHOT_BYTES) {
      const text = `The snapshot is larger than ${MAX_SNAPSHOT_BYTES} bytes`;
      throw new OperationalError("resourceExhausted", text);
    }
    if (data.length > 0) yield data;
    const next = await rest.next();
    if (next.done === true) return;
    message = sameMessage(first, next.value.message);
  }
}

function sameMessage(first: RaftpbMessage, next: RaftpbMessage | undefined): RaftpbMessage {
  const index = first.snapshot?.metadata?.index;
  const same = next?.type === first.type && next.snapshot?.metadata?.index === index;
  if (next && same && first.type === RaftpbMessageType.MsgSnap) return next;
  throw new OperationalError(
    "invalidArgument",
    "A raft stream must contain the chunks of one snapshot, or one message",
  );
}
