import { crcTable } from "../../base/bytes/crc32c.ts";

const TABLE = crcTable(0xedb8_8320);

/** Packet checksum. Source: CRC-32, IEEE 802.3. */
export function crc32(bytes: Uint8Array): number {
  let crc = -1;
  for (const byte of bytes) crc = (crc >>> 8) ^ (TABLE[(crc ^ byte) & 0xff] ?? 0);
  return (crc ^ -1) >>> 0;
}
