// Reads and writes version 1 of the stream format of `btrfs send`.

import { crc32c } from "../../../../base/bytes/crc32c.ts";
import { refusal } from "../../../../worker/engine/volumes/directories.ts";

export const HEADER = Buffer.from("btrfs-stream\0\x01\0\0\0");
/** Length, type and checksum. */
const PREFIX_BYTES = 10;
export const COMMAND = {
  snapshot: 2,
  mkfile: 3,
  rename: 9,
  link: 10,
  write: 15,
  clone: 16,
  truncate: 17,
  chmod: 18,
  chown: 19,
  utimes: 20,
  end: 21,
};
export const ATTRIBUTE = {
  uuid: 1,
  transaction: 2,
  mode: 5,
  path: 15,
  newPath: 16,
  offset: 18,
  data: 19,
  parentUuid: 20,
  parentTransaction: 21,
  sourcePath: 22,
  sourceOffset: 23,
  length: 24,
};

export type Attributes = ReadonlyMap<number, Buffer>;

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

export function command(type: number, attributes: readonly Buffer[]): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(PREFIX_BYTES), ...attributes]);
  bytes.writeUInt32LE(bytes.length - PREFIX_BYTES, 0);
  bytes.writeUInt16LE(type, 4);
  // Btrfs omits the standard's two inversions. The checksum of zeros cancels them.
  bytes.writeInt32LE(crc32c(bytes) ^ crc32c(Buffer.alloc(bytes.length)), 6);
  return bytes;
}

export function attribute(type: number, value: Uint8Array): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(4), value]);
  bytes.writeUInt16LE(type, 0);
  bytes.writeUInt16LE(value.length, 2);
  return bytes;
}

/** Yields the header, and then each command. Throws for another version, whose attributes differ. */
export async function* partsOf(stream: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  let rest = Buffer.alloc(0);
  let hasHeader = false;
  for await (const chunk of stream) {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= PREFIX_BYTES) {
      const length = hasHeader ? PREFIX_BYTES + rest.readUInt32LE(0) : HEADER.length;
      if (rest.length < length) break;
      if (!hasHeader && !HEADER.equals(rest.subarray(0, length)))
        throw refusal("its btrfs-progs sends an unknown format: upgrade Skein");
      yield hasHeader ? rest.subarray(0, length) : HEADER;
      rest = rest.subarray(length);
      hasHeader = true;
    }
  }
}

export function parseCommand(bytes: Buffer): {
  readonly type: number;
  readonly attributes: Attributes;
} {
  const attributes = new Map<number, Buffer>();
  for (let at = PREFIX_BYTES; at < bytes.length;) {
    const end = at + 4 + bytes.readUInt16LE(at + 2);
    attributes.set(bytes.readUInt16LE(at), bytes.subarray(at + 4, end));
    at = end;
  }
  return { type: bytes.readUInt16LE(4), attributes };
}

export function writeCommand(path: string, offset: bigint, data: Buffer): Buffer {
  const position = Buffer.alloc(8);
  position.writeBigUInt64LE(offset);
  return command(COMMAND.write, [
    attribute(ATTRIBUTE.path, Buffer.from(path, "latin1")),
    attribute(ATTRIBUTE.offset, position),
    attribute(ATTRIBUTE.data, data),
  ]);
}

export function textOf(attributes: Attributes, key: number): string {
  return attributes.get(key)?.toString("latin1") ?? "";
}
