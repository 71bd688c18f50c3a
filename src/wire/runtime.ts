import protobuf from "protobufjs/minimal.js";
import type { Reader, Writer } from "protobufjs/minimal.js";
import { OperationalError, messageOf } from "../base/errors.ts";
import { toInteger, type Integer } from "../base/integer.ts";
import type { Codec } from "../system/rpc.ts";

// Runtime support for the generated codecs. With Long disabled, 64-bit reads return numbers, which
// are range-checked below.
protobuf.util.Long = null as unknown as typeof protobuf.util.Long; // The type does not allow null.
protobuf.configure();

export const NOTHING: readonly never[] = Object.freeze([]);
export const NO_ENTRIES: Readonly<Record<string, never>> = Object.freeze({});
export const NO_BYTES: Uint8Array = new Uint8Array(0);

/**
 * Bounds recursion, because raftpb.Message can contain itself. Valid messages are far shallower.
 */
const MAX_DEPTH = 32;

type Write<T> = (writer: Writer, message: T) => Writer;
type Read<T> = (reader: Reader, end: number, depth: number) => T;

/** Creates a codec whose `decode` throws `invalidArgument` for corrupt or truncated input. */
export function codec<T>(name: string, write: Write<T>, read: Read<T>): Codec<T> {
  return {
    encode: (message) => encode(write, message),
    // From other arrays, protobufjs concatenates each string, and V8 keeps all of its fragments.
    decode: (bytes) => decode(name, read, protobuf.Reader.create(asBuffer(bytes))),
  };
}

/** A writer that has grown beyond this is not kept. The chunks of bulk streams fit. */
const MAX_REUSED_BYTES = 512 << 10;
/** Reused, because a new writer reallocates its buffer several times for a single task. */
let spareWriter: Writer | undefined;

function encode<T>(write: Write<T>, message: T): Uint8Array {
  const writer = spareWriter ?? protobuf.Writer.create();
  spareWriter = undefined; // A writer that throws is left inside a nested message.
  const bytes = write(writer, message).finish();
  if (bytes.length <= MAX_REUSED_BYTES) spareWriter = writer.reset();
  return bytes;
}

/** Shares the memory of `bytes`. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Marks a reader whose buffer is never reused, so decoded fields can refer to it without copying. */
interface ViewReader extends Reader {
  isView?: true;
}

/** Like `codec`, but decoded byte fields are views of the input, which must not change. */
export function viewCodec<T>(name: string, write: Write<T>, read: Read<T>): Codec<T> {
  return {
    encode: (message) => encode(write, message),
    decode: (bytes) => {
      const reader: ViewReader = protobuf.Reader.create(bytes);
      reader.isView = true;
      return decode(name, read, reader);
    },
  };
}

/**
 * Like `codec`, but decoded byte fields share one copy of the input. Saves allocation overhead for
 * messages with many small fields of equal lifetime.
 */
export function sharingCodec<T>(name: string, write: Write<T>, read: Read<T>): Codec<T> {
  const views = viewCodec(name, write, read);
  return { ...views, decode: (bytes) => views.decode(new Uint8Array(bytes)) };
}

function decode<T>(name: string, read: Read<T>, reader: Reader): T {
  try {
    return read(reader, reader.len, 0);
  } catch (error) {
    throw new OperationalError(
      "invalidArgument",
      `Malformed ${name} message: ${messageOf(error)}`,
      { cause: error },
    );
  }
}

/** Whether a required field differs from the value that stands for its absence. */
export function isSet<T>(value: T | undefined, empty: T): boolean {
  return value !== empty && value !== undefined;
}

export function checkDepth(depth: number): void {
  if (depth > MAX_DEPTH) throw new RangeError(`nested deeper than ${MAX_DEPTH}`);
}

export function checkEnd(reader: Reader, end: number): void {
  if (reader.pos !== end) throw new RangeError(`a field runs past its message's end at ${end}`);
}

export function checkWire(tag: number, expected: number): void {
  if ((tag & 7) !== expected) {
    throw new RangeError(`field ${tag >>> 3} has wire type ${tag & 7}, expected ${expected}`);
  }
}

/** Reads a length prefix and returns the end offset of the field. */
export function readEnd(reader: Reader): number {
  const length = reader.uint32();
  const end = reader.pos + length;
  if (end > reader.len) throw new RangeError(`index out of range: ${end} > ${reader.len}`);
  return end;
}

/**
 * Appends the field just read to the unknown fields. The buffer doubles when full, to avoid
 * quadratic copying.
 */
export function keepUnknown(
  previous: Uint8Array | undefined,
  reader: Reader,
  start: number,
): Uint8Array {
  const field = reader.buf.subarray(start, reader.pos);
  if (previous === undefined) return new Uint8Array(field);
  const length = previous.length + field.length;
  let buffer = previous.buffer;
  if (buffer.byteLength < length) {
    buffer = new ArrayBuffer(2 * length);
    new Uint8Array(buffer).set(previous);
  }
  const all = new Uint8Array(buffer, 0, length); // `previous` always starts at offset 0.
  all.set(field, previous.length);
  return all;
}

/** Returns a mutable list, replacing the shared empty list with a new one. */
export function grown<T>(list: readonly T[]): T[] {
  return list === NOTHING ? [] : (list as T[]); // Created by an earlier call and not frozen yet.
}

/** Copies the bytes unless the reader owns its buffer, because the transport reuses buffers. */
export function readBytes(reader: ViewReader): Uint8Array {
  const bytes = reader.bytes();
  if (!reader.isView) return new Uint8Array(bytes);
  // A decoded message has the same types, whichever array it came from.
  return Buffer.isBuffer(bytes)
    ? new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)
    : bytes;
}

export function readInt64(reader: Reader): number {
  return checkSafeInteger(reader.int64() as unknown as number); // Long is disabled.
}

export function readUint64(reader: Reader): number {
  return checkSafeInteger(reader.uint64() as unknown as number); // Long is disabled.
}

/** A valid 64-bit value that its field cannot hold as a number. */
export class UnsafeIntegerError extends RangeError {}

function checkSafeInteger(value: number): number {
  if (!Number.isSafeInteger(value)) throw new UnsafeIntegerError(`${value} is beyond 2^53`);
  // The reader computes a double. Once a field has held one, V8 boxes that field in every object.
  return value === (value | 0) ? value | 0 : value;
}

export function writeInt64(writer: Writer, value: number): void {
  if (!Number.isSafeInteger(value)) {
    throw new RangeError(`${value} is not a whole number below 2^53`);
  }
  writer.int64(value);
}

/** Reads a 64-bit integer without losing precision. */
export function readInteger(reader: Reader, signed: boolean): Integer {
  const start = reader.pos;
  const read = signed ? reader.int64() : reader.uint64();
  const value = read as unknown as number; // Long is disabled.
  if (Number.isSafeInteger(value)) return checkSafeInteger(value);
  reader.pos = start;
  const bits = readId(reader);
  return toInteger(signed ? BigInt.asIntN(64, bits) : bits);
}

export function writeInteger(writer: Writer, value: Integer): void {
  if (typeof value === "bigint") writeId(writer, BigInt.asUintN(64, value));
  else writeInt64(writer, value);
}

export function readId(reader: Reader): bigint {
  let value = 0n;
  for (let shift = 0n; shift < 70n; shift += 7n) {
    const byte = nextByte(reader);
    value |= BigInt(byte & 0x7f) << shift;
    if (byte < 0x80) return BigInt.asUintN(64, value);
  }
  throw new RangeError("invalid varint encoding");
}

function nextByte(reader: Reader): number {
  const byte = reader.buf[reader.pos];
  if (byte === undefined || reader.pos >= reader.len) throw new RangeError("index out of range");
  reader.pos++;
  return byte;
}

export function writeId(writer: Writer, value: bigint): void {
  const low = Number(value & 0xffff_ffffn);
  const high = Number((value >> 32n) & 0xffff_ffffn);
  // protobufjs accepts this Long-like object even with Long disabled.
  writer.uint64({ low: low | 0, high: high | 0, unsigned: true });
}

/** Writes a google.protobuf.Int64Value or BoolValue, whose only field is number 1. */
export function writeWrapped(writer: Writer, value: Integer | boolean): void {
  writer.fork();
  if (typeof value === "boolean") {
    if (value) writer.uint32(8).bool(true);
  } else if (value !== 0) {
    writer.uint32(8);
    writeInteger(writer, value);
  }
  writer.ldelim();
}

export function readWrappedInt64(reader: Reader): Integer {
  let value: Integer = 0;
  const end = readEnd(reader);
  while (reader.pos < end) {
    const tag = reader.uint32();
    if (tag === 8) value = readInteger(reader, true);
    else reader.skipType(tag & 7);
  }
  checkEnd(reader, end);
  return value;
}

export function readWrappedBool(reader: Reader): boolean {
  return readWrappedInt64(reader) !== 0;
}

/** Reads one map entry and adds it to `entries`. */
export function readEntry<T>(
  reader: Reader,
  entries: Readonly<Record<string, T>>,
  zero: () => T,
  readValue: () => T,
): Readonly<Record<string, T>> {
  const all = entries === NO_ENTRIES ? {} : (entries as Record<string, T>); // Not frozen yet.
  let key = "";
  let value: T | undefined;
  const end = readEnd(reader);
  while (reader.pos < end) {
    const tag = reader.uint32();
    if (tag === 10) key = reader.string();
    else if (tag >>> 3 === 2) value = readValue();
    else reader.skipType(tag & 7);
  }
  checkEnd(reader, end);
  // Plain assignment of the key "__proto__" would change the prototype.
  Object.defineProperty(all, key, {
    value: value ?? zero(),
    enumerable: true,
    configurable: true,
    writable: true,
  });
  return all;
}
