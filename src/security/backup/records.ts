// The encrypted container of a backup. docs/internals/state-file-format.md specifies it.
import { createCipheriv, createDecipheriv, scrypt, timingSafeEqual } from "node:crypto";
import { promisify } from "node:util";
import { deflateRaw, inflateRaw } from "node:zlib";
import { crc32c } from "../../base/bytes/crc32c.ts";
import { OperationalError } from "../../base/errors.ts";
import { ByteReader } from "./byte-reader.ts";

export const MAGIC = Buffer.from("SKEINBAK");
const VERSION = 1;
export const SALT_BYTES = 16;
/** Offsets in the header. */
const AT = { version: 8, salt: 12, keyCheck: 28, checksum: 44, end: 48 } as const;
const KEY_BYTES = 32;
const TAG_BYTES = 16;
/** Needs 64 MiB for each guess of a passphrase. */
const SCRYPT = { N: 2 ** 16, r: 8, p: 2, maxmem: 128 << 20 };
/** Limits the memory that a reader uses before it has authenticated a record. */
const MAX_PLAIN_BYTES = 1 << 20;
const MAX_RECORD_BYTES = 2 * MAX_PLAIN_BYTES;
/** Each output buffer costs a turn of the event loop, and turns are slow on a busy leader. */
const ZLIB = { chunkSize: 512 << 10 };

/** Encrypts each chunk as one record, or as several if it is large. `salt` must be random. */
export async function* sealRecords(
  chunks: Iterable<Uint8Array>,
  passphrase: Uint8Array,
  salt: Uint8Array,
): AsyncGenerator<Uint8Array, void> {
  const { key, keyCheck } = await deriveKey(passphrase, salt);
  const fields = Buffer.concat([MAGIC, uint32(VERSION), salt, keyCheck]);
  const header = Buffer.concat([fields, uint32(crc32c(fields))]);
  yield header;
  let count = 0;
  const seal = (data: Uint8Array): Uint8Array => {
    const cipher = createCipheriv("aes-256-gcm", key, nonceOf(count++)).setAAD(header);
    const encrypted = [cipher.update(data), cipher.final()];
    return Buffer.concat([uint32(data.length), ...encrypted, cipher.getAuthTag()]);
  };
  for (const chunk of chunks) {
    for (let at = 0; at < chunk.length; at += MAX_PLAIN_BYTES) {
      // Compression runs in the thread pool, so the event loop is free between records.
      yield seal(await promisify(deflateRaw)(chunk.subarray(at, at + MAX_PLAIN_BYTES), ZLIB));
    }
  }
  yield seal(new Uint8Array(0));
}

/** Yields authenticated records. The file is known to be complete only once the iteration ends. */
export async function* openRecords(
  file: AsyncIterable<Uint8Array>,
  passphrase: Uint8Array,
): AsyncGenerator<Uint8Array, void> {
  const reader = new ByteReader(file);
  const read = async (count: number): Promise<Buffer> => {
    const bytes = await reader.read(count);
    if (bytes.length < count) throw damagedBackup(`it is truncated after ${reader.offset} bytes`);
    return bytes;
  };
  try {
    const header = await reader.read(AT.end);
    const key = await keyFor(header, passphrase);
    for (let count = 0; ; count++) {
      const problem = `the record at byte ${reader.offset} is corrupt`;
      const length = (await read(4)).readUInt32BE();
      if (length > MAX_RECORD_BYTES) throw damagedBackup(problem);
      const decipher = createDecipheriv("aes-256-gcm", key, nonceOf(count)).setAAD(header);
      let data = decipher.update(await read(length));
      decipher.setAuthTag(await read(TAG_BYTES));
      try {
        decipher.final();
        if (length === 0) break;
        data = await promisify(inflateRaw)(data, { ...ZLIB, maxOutputLength: MAX_PLAIN_BYTES });
      } catch {
        throw damagedBackup(problem);
      }
      yield data;
    }
    if ((await reader.read(1)).length > 0) throw damagedBackup("it has data after its last record");
  } finally {
    await reader.close();
  }
}

export function damagedBackup(problem: string): OperationalError {
  return invalid(`The backup is damaged: ${problem}. Use another copy or an earlier backup`);
}

/** The checksum distinguishes a damaged header from a wrong passphrase. */
async function keyFor(header: Buffer, passphrase: Uint8Array): Promise<Buffer> {
  if (!header.subarray(0, AT.version).equals(MAGIC)) {
    throw invalid('The file is not a Skein backup. Use a file written by "skein swarm export"');
  }
  if (header.length < AT.end) throw damagedBackup(`it is truncated after ${header.length} bytes`);
  if (header.readUInt32BE(AT.checksum) !== crc32c(header.subarray(0, AT.checksum))) {
    throw damagedBackup("its header is corrupt");
  }
  const version = header.readUInt32BE(AT.version);
  if (version !== VERSION) {
    throw invalid(
      `The backup has format ${version}, but this version of Skein reads only format ${VERSION}. Upgrade Skein`,
    );
  }
  const { key, keyCheck } = await deriveKey(passphrase, header.subarray(AT.salt, AT.keyCheck));
  if (timingSafeEqual(keyCheck, header.subarray(AT.keyCheck, AT.checksum))) return key;
  throw invalid("Wrong passphrase or key file. Use the one that this backup was written with");
}

function deriveKey(
  passphrase: Uint8Array,
  salt: Uint8Array,
): Promise<{ readonly key: Buffer; readonly keyCheck: Buffer }> {
  return new Promise((resolve, reject) => {
    scrypt(passphrase, salt, KEY_BYTES + AT.checksum - AT.keyCheck, SCRYPT, (error, bytes) => {
      if (error) reject(error);
      else resolve({ key: bytes.subarray(0, KEY_BYTES), keyCheck: bytes.subarray(KEY_BYTES) });
    });
  });
}

/** Every file has its own key, so a counter is a safe nonce. It also fixes the order of records. */
function nonceOf(count: number): Buffer {
  return Buffer.concat([Buffer.alloc(8), uint32(count)]);
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

function invalid(message: string): OperationalError {
  return new OperationalError("invalidArgument", message);
}
