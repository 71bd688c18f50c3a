import { formatIp } from "../../src/model/ip-address.ts";
import { RecordType, type DnsRecord } from "../../src/worker/overlay/dns/dns-message.ts";

/**
 * Parses a DNS response, including compressed names. Throws if it is malformed. Source: RFC 1035,
 * section 4.
 */
export function readAnswer(bytes: Uint8Array): {
  readonly question: string;
  readonly records: readonly DnsRecord[];
  readonly truncated: boolean;
} {
  const view = Buffer.from(bytes);
  const question = nameAt(view, 12);
  let at = question.end + 4;
  const records: DnsRecord[] = [];
  for (let left = view.readUInt16BE(6); left > 0; left--) {
    const owner = nameAt(view, at);
    const [type, length] = [view.readUInt16BE(owner.end), view.readUInt16BE(owner.end + 8)];
    const dataAt = owner.end + 10;
    at = dataAt + length;
    records.push(recordOf(view, type, owner.name, dataAt, at));
  }
  // Skip the EDNS record, if present.
  at += view.readUInt16BE(10) * 11;
  if (at !== view.length) throw new Error(`the answer ends at ${at} of ${view.length}`);
  return { question: question.name, records, truncated: (view.readUInt16BE(2) & 0x0200) !== 0 };
}

function recordOf(view: Buffer, type: number, name: string, at: number, end: number): DnsRecord {
  switch (type) {
    case RecordType.A:
      return { type: "address", name, address: [...view.subarray(at, end)].join(".") };
    case RecordType.AAAA:
      return { type: "address", name, address: formatIp([...view.subarray(at, end)]) };
    case RecordType.PTR:
      return { type: "pointer", name, target: nameAt(view, at).name };
    case RecordType.SRV:
      return {
        type: "service",
        name,
        port: view.readUInt16BE(at + 4),
        target: nameAt(view, at + 6).name,
      };
    default:
      throw new Error(`a record of type ${type}`);
  }
}

function nameAt(view: Buffer, from: number): { readonly name: string; readonly end: number } {
  const labels: string[] = [];
  for (let at = from; ;) {
    const length = view.readUInt8(at);
    if (length === 0) return { name: labels.join("."), end: at + 1 };
    if (length >= 0xc0) {
      const rest = nameAt(view, view.readUInt16BE(at) & 0x3fff).name;
      return { name: [...labels, rest].join("."), end: at + 2 };
    }
    labels.push(view.toString("latin1", at + 1, at + 1 + length));
    at += 1 + length;
  }
}
