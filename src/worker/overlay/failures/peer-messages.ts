// Nodes send these datagrams to each other's DNS port, which is open on every overlay. Each begins
// as a query that earlier releases reject immediately, so that these answer echoes too.

import { STATUS_QUERY } from "./socket-probe.ts";

/** Values of the query's id. `network check` uses 1. */
export const PeerMessage = { smallEcho: 2, fullEcho: 3, introduction: 4 } as const;

const BODY_AT = STATUS_QUERY.length;
const MTU_BYTES = 2;
const RESPONSE_FLAG = 0x80;

/** Returns undefined for any other query, and for a response. */
export function peerMessageOf(message: Uint8Array): number | undefined {
  if (message[2] !== STATUS_QUERY[2] || message.length < BODY_AT + MTU_BYTES) return undefined;
  return STATUS_QUERY.every((byte, at) => at === 1 || message[at] === byte)
    ? message[1]
    : undefined;
}

export function writePeerMessage(kind: number, bytes: number): Uint8Array {
  const message = new Uint8Array(Math.max(bytes, BODY_AT + MTU_BYTES));
  message.set(STATUS_QUERY);
  message[1] = kind;
  return message;
}

/** The reply has the size of the request, so it tests the way back and amplifies nothing. */
export function writeEchoReply(request: Uint8Array, mtu: number): Uint8Array {
  const reply = new Uint8Array(request);
  reply[2] = (request[2] ?? 0) | RESPONSE_FLAG;
  reply.set([mtu >> 8, mtu & 0xff], BODY_AT);
  return reply;
}

export function readEchoReply(reply: Uint8Array): {
  readonly isFull: boolean;
  readonly mtu: number;
} {
  const mtu = ((reply[BODY_AT] ?? 0) << 8) | (reply[BODY_AT + 1] ?? 0);
  return { isFull: reply[1] === PeerMessage.fullEcho, mtu };
}

/** `text` is ASCII. */
export function writeIntroduction(text: string): Uint8Array {
  const message = writePeerMessage(PeerMessage.introduction, BODY_AT + text.length);
  message.set(
    Array.from(text, (each) => each.charCodeAt(0)),
    BODY_AT,
  );
  return message;
}

export function readIntroduction(message: Uint8Array, maxChars: number): string {
  const body = message.subarray(BODY_AT);
  return body.length > maxChars ? "" : String.fromCharCode(...body);
}
