// The few DNS messages that the probes need, written independently of Skein's own codec.
// Source: RFC 1035, section 4.
import { SocketAddress } from "node:net";
import type { Family } from "./table.ts";

const HEADER_BYTES = 12;
const TYPES = { 4: 1, 6: 28 };

/** The LAN's nameserver resolves every name in this zone to these addresses, and nothing else. */
export const OUTSIDE_ZONE = "outside.test";
export const OUTSIDE_ADDRESSES = { 4: "192.0.2.1", 6: "2001:db8::1" };
const OUTSIDE_DATA = { 4: "0004c0000201", 6: `001020010db8${"1".padStart(24, "0")}` };

export function writeQuery(name: string, family: Family): Buffer {
  const labels = name.split(".").map((label) => String.fromCharCode(label.length) + label);
  return Buffer.concat([
    Buffer.from("123401000001000000000000", "hex"),
    Buffer.from(labels.join("")),
    Buffer.from([0, 0, TYPES[family], 0, 1]),
  ]);
}

/** Returns the addresses in the answer section. */
export function readAddresses(message: Buffer): string[] {
  const addresses: string[] = [];
  let offset = skipName(message, HEADER_BYTES) + 4;
  for (let count = message.readUInt16BE(6); count > 0; count--) {
    const start = skipName(message, offset) + 10;
    offset = start + message.readUInt16BE(start - 2);
    const data = message.subarray(start, offset);
    const groups = data.toString("hex").replace(/(.{4})(?!$)/g, "$1:");
    addresses.push(
      data.length === 4
        ? data.join(".")
        : new SocketAddress({ address: groups, family: "ipv6" }).address,
    );
  }
  return addresses;
}

/** Answers as the LAN's nameserver. `label` is the first label of the queried name. */
export function answerQuery(query: Buffer): { readonly label: string; readonly answer: Buffer } {
  const question = query.subarray(HEADER_BYTES, skipName(query, HEADER_BYTES) + 4);
  const labelEnd = 1 + question.readUInt8(0);
  const zone = writeQuery(OUTSIDE_ZONE, 4).subarray(HEADER_BYTES, -4);
  const isKnown = question.subarray(labelEnd, -4).equals(zone);
  const data = OUTSIDE_DATA[question.at(-3) === TYPES[6] ? 6 : 4];
  const parts = [
    query.toString("hex", 0, 2),
    isKnown ? "81800001000100000000" : "81830001000000000000",
    question.toString("hex"),
    isKnown ? `c00c${question.subarray(-4).toString("hex")}00000000${data}` : "",
  ];
  return {
    label: question.toString("latin1", 1, labelEnd),
    answer: Buffer.from(parts.join(""), "hex"),
  };
}

/** Adds the length prefix of DNS over TCP. */
export function framed(message: Buffer): Buffer {
  return Buffer.concat([Buffer.from([message.length >> 8, message.length & 0xff]), message]);
}

/** Returns the first message of a TCP stream once it is complete. */
export function unframed(stream: Buffer): Buffer | undefined {
  const end = stream.length < 2 ? Infinity : 2 + stream.readUInt16BE(0);
  return stream.length < end ? undefined : stream.subarray(2, end);
}

function skipName(message: Buffer, start: number): number {
  const length = message.readUInt8(start);
  if (length === 0) return start + 1;
  return length >= 0xc0 ? start + 2 : skipName(message, start + 1 + length);
}
