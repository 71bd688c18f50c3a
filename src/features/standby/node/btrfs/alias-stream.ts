// Writes version 1 of the stream format of `btrfs send`.

import { crc32c } from "../../../../base/bytes/crc32c.ts";

const HEADER = Buffer.from("btrfs-stream\0\x01\0\0\0");
const COMMAND = { snapshot: 2, end: 21 };
const ATTRIBUTE = { uuid: 1, transaction: 2, path: 15, parentUuid: 20, parentTransaction: 21 };

/** Returns a stream without changes, which creates `name` from the local subvolume `parentUuid`, as if received from `uuid`. */
export function aliasStream(name: string, uuid: Uint8Array, parentUuid: Uint8Array): Uint8Array {
  // Subvolumes are looked up by UUID alone.
  const transaction = Buffer.from([1, 0, 0, 0, 0, 0, 0, 0]);
  const snapshot = command(COMMAND.snapshot, [
    attribute(ATTRIBUTE.path, Buffer.from(name)),
    attribute(ATTRIBUTE.uuid, uuid),
    attribute(ATTRIBUTE.transaction, transaction),
    attribute(ATTRIBUTE.parentUuid, parentUuid),
    attribute(ATTRIBUTE.parentTransaction, transaction),
  ]);
  return Buffer.concat([HEADER, snapshot, command(COMMAND.end, [])]);
}

function command(type: number, attributes: readonly Buffer[]): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(10), ...attributes]);
  bytes.writeUInt32LE(bytes.length - 10, 0);
  bytes.writeUInt16LE(type, 4);
  // Btrfs omits the standard's two inversions. The checksum of zeros cancels them.
  bytes.writeInt32LE(crc32c(bytes) ^ crc32c(Buffer.alloc(bytes.length)), 6);
  return bytes;
}

function attribute(type: number, value: Uint8Array): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(4), value]);
  bytes.writeUInt16LE(type, 0);
  bytes.writeUInt16LE(value.length, 2);
  return bytes;
}
