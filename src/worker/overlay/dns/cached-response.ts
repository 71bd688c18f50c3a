import {
  HEADER_BYTES,
  RecordType,
  ResponseCode,
  TRUNCATED,
  readName,
  skipName,
  type Query,
} from "./dns-message.ts";

/** Longest time in the cache, which bounds the extra delay until a changed record is seen. */
const MAX_LIFETIME_S = { positive: 30, negative: 5 };
/** The flags QR, opcode and TC. */
const KIND_FLAGS = 0xf800 | TRUNCATED;
const COMPLETE_RESPONSE = 0x8000;
/** Two root names and five numbers. */
const MIN_SOA_BYTES = 22;

/** A nameserver's response, with the offsets of the fields that change while it is cached. */
export interface CachedResponse {
  readonly bytes: Uint8Array;
  readonly lifetimeS: number;
  readonly ttlOffsets: readonly number[];
  /** Addresses that rotate, as they would at the nameserver. */
  readonly addressOffsets: readonly number[];
  readonly addressBytes: number;
}

/** The offsets of one resource record in a message. */
interface RecordLayout {
  readonly section: "answer" | "authority" | "additional";
  readonly type: number;
  readonly start: number;
  readonly ttl: number;
  readonly data: number;
  readonly end: number;
}

/**
 * Returns undefined for a response that must not be cached: a failure, one that is truncated,
 * malformed, signed or for another question, a TTL of zero, or a negative response without an SOA.
 * Source: RFC 2308, section 5.
 */
export function cacheableResponse(query: Query, response: Uint8Array): CachedResponse | undefined {
  const bytes = Uint8Array.from(response);
  const view = new DataView(bytes.buffer);
  const all = isCompleteResponseTo(query, bytes) ? recordsOf(bytes, query) : undefined;
  if (all === undefined || all.some((each) => forbidsCaching(each, bytes))) return undefined;
  const code = view.getUint16(2) & 0xf;
  if (code !== ResponseCode.OK && code !== ResponseCode.UNKNOWN) return undefined;
  // The TTL field of an OPT record holds flags.
  const records = all.filter(({ type }) => type !== RecordType.OPT);
  const answers = records.filter(
    ({ section, type }) => section === "answer" && type === query.type,
  );
  const isPositive = code === ResponseCode.OK && answers.length > 0;
  if (!isPositive) {
    const soa = records.find(
      ({ section, type }) => section === "authority" && type === RecordType.SOA,
    );
    if (soa === undefined || soa.end - soa.data < MIN_SOA_BYTES) return undefined;
    view.setInt32(soa.ttl, Math.min(view.getInt32(soa.ttl), view.getInt32(soa.end - 4)));
  }
  // A TTL with its highest bit set counts as zero. Source: RFC 2181, section 8.
  const lifetimeS = records.reduce(
    (least, { ttl }) => Math.min(least, view.getInt32(ttl)),
    MAX_LIFETIME_S[isPositive ? "positive" : "negative"],
  );
  if (lifetimeS <= 0) return undefined;
  const ttlOffsets = records.map(({ ttl }) => ttl);
  return { bytes, lifetimeS, ttlOffsets, ...rotatingAddresses(query, answers, bytes) };
}

/** Returns a copy with its TTLs reduced by `ageS`. `rotation` selects the first address. */
export function agedResponse(
  { bytes, ttlOffsets, addressOffsets, addressBytes }: CachedResponse,
  ageS: number,
  rotation: number,
): Uint8Array {
  const copy = bytes.slice();
  const view = new DataView(copy.buffer);
  for (const at of ttlOffsets) view.setInt32(at, view.getInt32(at) - ageS);
  for (const [index, at] of addressOffsets.entries()) {
    const from = addressOffsets[(index + rotation) % addressOffsets.length] ?? at;
    copy.set(bytes.subarray(from, from + addressBytes), at);
  }
  return copy;
}

function isCompleteResponseTo(query: Query, bytes: Uint8Array): boolean {
  const view = new DataView(bytes.buffer);
  const end = HEADER_BYTES + query.question.length;
  const name = readName(bytes, HEADER_BYTES);
  return (
    end <= bytes.length &&
    (view.getUint16(2) & KIND_FLAGS) === COMPLETE_RESPONSE &&
    view.getUint16(4) === 1 &&
    name?.name === query.name &&
    name.end === end - 4 &&
    view.getUint16(end - 4) === query.type &&
    view.getUint16(end - 2) === query.recordClass
  );
}

/** Returns undefined unless the records fill the message exactly. */
function recordsOf(bytes: Uint8Array, { question }: Query): readonly RecordLayout[] | undefined {
  const view = new DataView(bytes.buffer);
  const records: RecordLayout[] = [];
  let start = HEADER_BYTES + question.length;
  for (const [index, section] of (["answer", "authority", "additional"] as const).entries()) {
    for (let count = view.getUint16(6 + 2 * index); count > 0; count--) {
      const nameEnd = skipName(bytes, start);
      if (nameEnd === undefined || nameEnd + 10 > bytes.length) return undefined;
      const [ttl, data] = [nameEnd + 4, nameEnd + 10];
      const end = data + view.getUint16(data - 2);
      records.push({ section, type: view.getUint16(nameEnd), start, ttl, data, end });
      start = end;
    }
  }
  return start === bytes.length ? records : undefined;
}

/** True for an extended error code, and for other meta types, such as a transaction signature. */
function forbidsCaching({ type, ttl }: RecordLayout, bytes: Uint8Array): boolean {
  return type === RecordType.OPT ? bytes[ttl] !== 0 : type >= 128 && type <= RecordType.ANY;
}

/** Addresses can swap places only if their records are otherwise equal. */
function rotatingAddresses(
  { type }: Query,
  answers: readonly RecordLayout[],
  bytes: Uint8Array,
): Pick<CachedResponse, "addressOffsets" | "addressBytes"> {
  const [first] = answers;
  const heads = new Set(answers.map(({ start, data }) => bytes.subarray(start, data).join()));
  const isAddress = type === RecordType.A || type === RecordType.AAAA;
  if (first === undefined || !isAddress || heads.size > 1)
    return { addressOffsets: [], addressBytes: 0 };
  return { addressOffsets: answers.map(({ data }) => data), addressBytes: first.end - first.data };
}
