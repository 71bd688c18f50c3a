/** Encodes a DNS query. `udpSize` adds an EDNS record. */
export function queryFor(
  name: string,
  type: number,
  { id = 1, udpSize }: { id?: number; udpSize?: number } = {},
): Uint8Array {
  const labels = name.split(".").flatMap((label) => [label.length, ...Buffer.from(label)]);
  const opt = udpSize === undefined ? [] : [0, 0, 41, ...u16(udpSize), 0, 0, 0, 0, 0, 0];
  const counts = [1, 0, 0, opt.length > 0 ? 1 : 0].flatMap(u16);
  return Uint8Array.from([
    ...u16(id),
    1,
    0,
    ...counts,
    ...labels,
    0,
    ...u16(type),
    ...u16(1),
    ...opt,
  ]);
}

export interface ParsedAnswer {
  readonly id: number;
  readonly code: number;
  readonly truncated: boolean;
  readonly edns: boolean;
  readonly addresses: readonly string[];
  readonly ttls: readonly number[];
}

/** Parses a DNS response. Supports only A records whose name is a pointer to the question. */
export function parseAnswer(bytes: Uint8Array): ParsedAnswer {
  const view = Buffer.from(bytes);
  const flags = view.readUInt16BE(2);
  let at = 12;
  while (view[at] !== 0) at += 1 + (view[at] ?? 0);
  at += 5;
  const addresses: string[] = [];
  const ttls: number[] = [];
  for (let count = view.readUInt16BE(6); count > 0; count--) {
    const length = view.readUInt16BE(at + 10);
    ttls.push(view.readUInt32BE(at + 6));
    addresses.push([...view.subarray(at + 12, at + 12 + length)].join("."));
    at += 12 + length;
  }
  return {
    id: view.readUInt16BE(0),
    code: flags & 0xf,
    truncated: (flags & 0x0200) !== 0,
    edns: view.readUInt16BE(10) === 1,
    addresses,
    ttls,
  };
}

export interface RecordSpec {
  readonly type: number;
  readonly ttl: number;
  readonly data: readonly number[];
  /** Encoded name. Defaults to a pointer to the question. */
  readonly owner?: readonly number[];
}

export interface ResponseSpec {
  /** Added to QR, RD and RA. Includes the response code. */
  readonly flags?: number;
  readonly answers?: readonly RecordSpec[];
  readonly authority?: readonly RecordSpec[];
  readonly additional?: readonly RecordSpec[];
}

export function addressRecord(last: number, ttl = 300): RecordSpec {
  return { type: 1, ttl, data: [192, 0, 2, last] };
}

export function soaRecord(ttl: number, minimum: number): RecordSpec {
  return { type: 6, ttl, data: [0, 0, ...[1, 7200, 900, 86_400, minimum].flatMap(u32)] };
}

/** Encodes a nameserver's response to `query`. */
export function responseTo(
  query: Uint8Array,
  { flags = 0, answers = [], authority = [], additional = [] }: ResponseSpec,
): Uint8Array {
  const sections = [answers, authority, additional];
  const header = [0x8180 | flags, 1, ...sections.map(({ length }) => length)].flatMap(u16);
  const records = sections
    .flat()
    .flatMap(({ owner = [0xc0, 12], type, ttl, data }) =>
      [owner, u16(type), u16(1), u32(ttl), u16(data.length), data].flat(),
    );
  const question = query.subarray(12, query.indexOf(0, 12) + 5);
  return Uint8Array.from([...query.subarray(0, 2), ...header, ...question, ...records]);
}

function u16(value: number): number[] {
  return [(value >> 8) & 0xff, value & 0xff];
}

function u32(value: number): number[] {
  return [...u16(value >>> 16), ...u16(value)];
}
