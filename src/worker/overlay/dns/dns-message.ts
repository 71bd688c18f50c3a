import { parseIpAddress } from "../../../model/ip-address.ts";

/** Source: the IANA registry of resource record types. */
export const RecordType = { A: 1, SOA: 6, PTR: 12, AAAA: 28, SRV: 33, OPT: 41, ANY: 255 } as const;

/** Source: RFC 1035, section 4.1.1. */
export const ResponseCode = { OK: 0, MALFORMED: 1, FAILED: 2, UNKNOWN: 3, UNSUPPORTED: 4 } as const;
export type ResponseCode = (typeof ResponseCode)[keyof typeof ResponseCode];

export interface Query {
  readonly id: number;
  readonly recursionDesired: boolean;
  /** DNS opcode; 0 is a standard query. */
  readonly operation: number;
  /** Lowercase, without the trailing dot. */
  readonly name: string;
  readonly type: number;
  /** 1 is class IN. */
  readonly recordClass: number;
  /** Raw question section, echoed in the response. */
  readonly question: Uint8Array;
  /** The client's UDP payload limit. Absent without EDNS. */
  readonly udpSize?: number | undefined;
}

export type DnsRecord =
  | { readonly type: "address"; readonly name: string; readonly address: string }
  | { readonly type: "pointer"; readonly name: string; readonly target: string }
  | {
      readonly type: "service";
      readonly name: string;
      readonly target: string;
      readonly port: number;
    };

const REFUSED = 5;
export const HEADER_BYTES = 12;
/** Size of an OPT record without options. */
const OPT_BYTES = 11;
const COOKIE_OPTION = 10;
export const TRUNCATED = 0x0200;
const MAX_NAME = 255;
const MAX_LABEL = 63;
const CLASS_INTERNET = 1;
/** Short, because tasks can be replaced at any time. */
const TTL_S = 1;
/** UDP payload limit without EDNS. Source: RFC 1035, section 2.3.4. */
const PLAIN_UDP_BYTES = 512;
/** Largest UDP payload that this server advertises or sends. It avoids IP fragmentation. */
const OUR_UDP_BYTES = 1232;
const OUR_OPT = Uint8Array.of(0, ...u16(RecordType.OPT), ...u16(OUR_UDP_BYTES), 0, 0, 0, 0, 0, 0);

/** Encodes as Latin-1, so that the bytes of a parsed name round-trip. */
const bytesOf = (text: string): readonly number[] =>
  Array.from({ length: text.length }, (_, at) => text.charCodeAt(at) & 0xff);

/** Returns undefined if the message is not a valid query. */
export function parseQuery(bytes: Uint8Array): Query | undefined {
  if (bytes.length < HEADER_BYTES) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const flags = view.getUint16(2);
  const isAnswer = (flags & 0x8000) !== 0;
  if (isAnswer || view.getUint16(4) !== 1) return undefined;
  const parsed = readName(bytes, HEADER_BYTES);
  if (parsed === undefined || parsed.end + 4 > bytes.length) return undefined;
  const end = parsed.end + 4;
  return {
    id: view.getUint16(0),
    recursionDesired: (flags & 0x0100) !== 0,
    operation: (flags >> 11) & 0xf,
    name: parsed.name,
    type: view.getUint16(parsed.end),
    recordClass: view.getUint16(parsed.end + 2),
    question: bytes.subarray(HEADER_BYTES, end),
    udpSize: ednsSize(bytes, view, end),
  };
}

/** Returns the maximum size of a UDP response, in bytes. */
export function answerLimit({ udpSize }: Pick<Query, "udpSize">): number {
  if (udpSize === undefined) return PLAIN_UDP_BYTES;
  return Math.min(Math.max(udpSize, PLAIN_UDP_BYTES), OUR_UDP_BYTES);
}

/**
 * Encodes a response with as many records as fit in `limit`. Sets the TC flag if any do not fit.
 */
export function writeAnswer(
  query: Query,
  code: ResponseCode,
  records: readonly DnsRecord[],
  limit: number,
): Uint8Array {
  return writeEncoded(query, code, encodeRecords(records, query.name), limit, 0);
}

/** Encodes the records for responses to queries for `queryName`. Omits invalid ones. */
export function encodeRecords(
  records: readonly DnsRecord[],
  queryName: string,
): readonly Uint8Array[] {
  return records.flatMap((record) => {
    const bytes = recordBytes(record, queryName);
    return bytes ? Uint8Array.from(bytes) : [];
  });
}

/** Like `writeAnswer`, for encoded records. `rotation` selects the first one. */
export function writeEncoded(
  { id, operation, recursionDesired, question, udpSize }: Query,
  code: ResponseCode,
  records: readonly Uint8Array[],
  limit: number,
  rotation: number,
): Uint8Array {
  const opt = udpSize === undefined ? [] : [OUR_OPT];
  const parts = [question];
  let size = HEADER_BYTES + question.length + opt.length * OPT_BYTES;
  let count = 0;
  for (; count < records.length; count++) {
    const record = records[(rotation + count) % records.length];
    if (record === undefined || size + record.length > limit) break;
    size += record.length;
    parts.push(record);
  }
  const truncated = count < records.length ? TRUNCATED : 0;
  const desired = recursionDesired ? 0x0100 : 0;
  // QR, AA and RA are always set.
  const flags = 0x8000 | (operation << 11) | 0x0400 | truncated | desired | 0x0080 | code;
  const answer = new Uint8Array(size);
  let at = 0;
  for (const word of [id, flags, 1, count, 0, opt.length]) {
    answer[at++] = word >> 8;
    answer[at++] = word & 0xff;
  }
  parts.push(...opt);
  for (const part of parts) {
    answer.set(part, at);
    at += part.length;
  }
  return answer;
}

/**
 * Encodes a FORMERR response to a malformed query. Returns undefined if no response should be sent.
 */
export function writeRefusal(bytes: Uint8Array): Uint8Array | undefined {
  const [first, second, third = 0] = bytes;
  // Replying to a response could cause an endless loop.
  if (first === undefined || second === undefined || (third & 0x80) !== 0) return undefined;
  return Uint8Array.from([first, second, 0x80, ResponseCode.MALFORMED, 0, 0, 0, 0, 0, 0, 0, 0]);
}

/** True for SERVFAIL and REFUSED, after which a resolver tries its next nameserver. */
export function isServerFailure(answer: Uint8Array): boolean {
  const code = (answer[3] ?? 0) & 0xf;
  return code === ResponseCode.FAILED || code === REFUSED;
}

/**
 * Removes the EDNS cookie, which is meant for one hop and makes equal queries differ. Leaves a query
 * with other records alone, because it may be signed. Source: RFC 7873, section 4.
 */
export function withoutCookie({ question, udpSize }: Query, message: Uint8Array): Uint8Array {
  const view = new DataView(message.buffer, message.byteOffset, message.byteLength);
  const records = view.getUint16(6) + view.getUint16(8) + view.getUint16(10);
  const record = HEADER_BYTES + question.length;
  if (udpSize === undefined || records !== 1 || message[record] !== 0) return message;
  const options = record + OPT_BYTES;
  if (options + view.getUint16(options - 2) !== message.length) return message;
  for (let at = options; at + 4 <= message.length;) {
    const end = at + 4 + view.getUint16(at + 2);
    if (view.getUint16(at) === COOKIE_OPTION) {
      const others = [...message.subarray(options, at), ...message.subarray(end)];
      return Uint8Array.from([
        ...message.subarray(0, options - 2),
        ...u16(others.length),
        ...others,
      ]);
    }
    at = end;
  }
  return message;
}

/** Returns a key that is equal for queries that differ only in their id and the case of the name. */
export function queryKey({ question }: Query, message: Uint8Array): string {
  const nameEnd = HEADER_BYTES + question.length - 4;
  let key = "";
  for (let at = 2; at < message.length; at++) {
    const byte = message[at] ?? 0;
    // DNS ignores the case of ASCII letters only. Source: RFC 4343, section 3.
    const isCapital = at >= HEADER_BYTES && at < nameEnd && byte >= 0x41 && byte <= 0x5a;
    key += String.fromCharCode(isCapital ? byte + 0x20 : byte);
  }
  return key;
}

/** Copies the response to a query with the same `queryKey`, and gives it this query's id and case. */
export function answerTo(query: Query, response: Uint8Array): Uint8Array {
  const answer = Uint8Array.from(response);
  if (answer.length < HEADER_BYTES) return answer;
  answer.set(u16(query.id));
  if (readName(answer, HEADER_BYTES)?.name === query.name)
    answer.set(query.question.subarray(0, -4), HEADER_BYTES);
  return answer;
}

/**
 * Shortens a UDP response from a nameserver that ignored the client's size limit. Keeps the answer
 * records that fit, for clients that do not retry over TCP, and sets the TC flag if any do not.
 */
export function withinUdpLimit({ udpSize = 0 }: Query, response: Uint8Array): Uint8Array {
  const limit = Math.max(udpSize, PLAIN_UDP_BYTES);
  if (response.length <= limit) return response;
  const answer = Uint8Array.from(response.subarray(0, limit));
  const view = new DataView(answer.buffer, answer.byteOffset, answer.byteLength);
  const question = readName(answer, HEADER_BYTES);
  if (question === undefined || view.getUint16(4) !== 1) return response;
  let [end, count] = [question.end + 4, 0];
  for (; count < view.getUint16(6); count++) {
    const nameEnd = skipName(answer, end) ?? limit;
    const next = nameEnd + 10 > limit ? Infinity : nameEnd + 10 + view.getUint16(nameEnd + 8);
    if (next > limit) break;
    end = next;
  }
  if (count < view.getUint16(6)) view.setUint16(2, view.getUint16(2) | TRUNCATED);
  answer.set([...u16(count), 0, 0, 0, 0], 6);
  return answer.subarray(0, end);
}

/** Returns the lowercased name and its end offset. Names in questions are never compressed. */
export function readName(
  bytes: Uint8Array,
  from: number,
): { name: string; end: number } | undefined {
  let name = "";
  let at = from;
  for (;;) {
    const length = bytes[at];
    if (length === undefined || length > MAX_LABEL || at - from > MAX_NAME) return undefined;
    at++;
    if (length === 0) return { name: name.toLowerCase(), end: at };
    if (at + length > bytes.length) return undefined;
    if (name !== "") name += ".";
    for (const end = at + length; at < end; at++) {
      const character = String.fromCharCode(bytes[at] ?? 0);
      // Escape dots within a label, which are not separators. Source: RFC 1035, section 5.1.
      name += character === "." ? "\\." : character;
    }
  }
}

/** Returns the UDP payload size from the OPT record, if present and readable. Source: RFC 6891. */
function ednsSize(bytes: Uint8Array, view: DataView, from: number): number | undefined {
  const count = view.getUint16(6) + view.getUint16(8) + view.getUint16(10);
  let at = from;
  for (let record = 0; record < count; record++) {
    const nameEnd = skipName(bytes, at);
    if (nameEnd === undefined || nameEnd + 10 > bytes.length) return undefined;
    if (view.getUint16(nameEnd) === RecordType.OPT) return view.getUint16(nameEnd + 2);
    at = nameEnd + 10 + view.getUint16(nameEnd + 8);
  }
  return undefined;
}

/** Returns the end offset of a name that may be compressed. */
export function skipName(bytes: Uint8Array, from: number): number | undefined {
  let at = from;
  for (;;) {
    const length = bytes[at];
    if (length === undefined) return undefined;
    if (length >= 0xc0) return at + 2;
    at += 1 + length;
    if (length === 0) return at;
  }
}

function recordBytes(record: DnsRecord, queryName: string): readonly number[] | undefined {
  // Compress the name as a pointer to the question.
  const owner = record.name === queryName ? [0xc0, HEADER_BYTES] : nameBytes(record.name);
  const [type, data] = dataOf(record);
  if (owner === undefined || data === undefined) return undefined;
  return [
    ...owner,
    ...u16(type),
    ...u16(CLASS_INTERNET),
    0,
    0,
    ...u16(TTL_S),
    ...u16(data.length),
    ...data,
  ];
}

function dataOf(record: DnsRecord): readonly [number, readonly number[] | undefined] {
  switch (record.type) {
    case "address": {
      const bytes = parseIpAddress(record.address);
      const ipv6 = record.address.includes(":");
      return [ipv6 ? RecordType.AAAA : RecordType.A, ipv6 ? bytes : bytes?.slice(12)];
    }
    case "pointer":
      return [RecordType.PTR, nameBytes(record.target)];
    case "service": {
      const target = nameBytes(record.target);
      return [RecordType.SRV, target && [0, 0, 0, 0, ...u16(record.port), ...target]];
    }
  }
}

/** Returns undefined for an invalid DNS name. */
function nameBytes(name: string): readonly number[] | undefined {
  const labels = name.split(".");
  if (labels.some((label) => label === "" || label.length > MAX_LABEL)) return undefined;
  const bytes = [...labels.flatMap((label) => [label.length, ...bytesOf(label)]), 0];
  return bytes.length > MAX_NAME ? undefined : bytes;
}

function u16(value: number): readonly [number, number] {
  return [(value >> 8) & 0xff, value & 0xff];
}
