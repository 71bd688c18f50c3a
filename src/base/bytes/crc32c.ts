const STEP = 8;
/** Table k holds the CRC of each byte value followed by k zero bytes. */
const T0 = crcTable(0x82f6_3b78);
const T1 = nextTable(T0);
const T2 = nextTable(T1);
const T3 = nextTable(T2);
const T4 = nextTable(T3);
const T5 = nextTable(T4);
const T6 = nextTable(T5);
const T7 = nextTable(T6);

/** Computes the checksum with slicing-by-8. Source: CRC-32C (Castagnoli), RFC 3720 appendix B.4. */
export function crc32c(bytes: Uint8Array, from = 0, to = bytes.length): number {
  let crc = -1;
  let at = from;
  for (const end = to - STEP; at <= end; at += STEP) {
    crc ^=
      byteAt(bytes, at) |
      (byteAt(bytes, at + 1) << 8) |
      (byteAt(bytes, at + 2) << 16) |
      (byteAt(bytes, at + 3) << 24);
    crc =
      entryOf(T7, crc & 0xff) ^
      entryOf(T6, (crc >>> 8) & 0xff) ^
      entryOf(T5, (crc >>> 16) & 0xff) ^
      entryOf(T4, crc >>> 24) ^
      entryOf(T3, byteAt(bytes, at + 4)) ^
      entryOf(T2, byteAt(bytes, at + 5)) ^
      entryOf(T1, byteAt(bytes, at + 6)) ^
      entryOf(T0, byteAt(bytes, at + 7));
  }
  for (; at < to; at++) {
    crc = (crc >>> 8) ^ entryOf(T0, (crc ^ byteAt(bytes, at)) & 0xff);
  }
  return (crc ^ -1) >>> 0;
}

function byteAt(bytes: Uint8Array, at: number): number {
  return bytes[at] ?? 0;
}

function entryOf(table: Int32Array, at: number): number {
  return table[at] ?? 0;
}

/** Returns the CRC of each byte value. `polynomial` is bit-reversed. */
export function crcTable(polynomial: number): Int32Array {
  const table = new Int32Array(256);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ polynomial : crc >>> 1;
    table[byte] = crc;
  }
  return table;
}

function nextTable(table: Int32Array): Int32Array {
  return table.map((crc) => (crc >>> 8) ^ entryOf(T0, crc & 0xff));
}
