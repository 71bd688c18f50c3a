import {
  closeSync,
  constants,
  fstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { geteuid } from "node:process";
import { crc32c } from "../../base/bytes/crc32c.ts";
import { OperationalError, errnoOf } from "../../base/errors.ts";
import type { OverlayRecord } from "../../model/generated/types.ts";
import { OverlayRecordCodec } from "../../wire/generated/codecs.ts";
import type { OverlayLog } from "../../worker/network/sync/node-networks-deps.ts";
import type { DaemonOptions } from "../config/daemon-options.ts";

/** The length and the checksum of the record that follows. */
const HEADER_BYTES = 8;

export function overlayFileOf(options: DaemonOptions, nodeId: string): OverlayFile {
  const directory = options.preferredMemoryDirectory ?? options.memoryDirectory;
  return new OverlayFile(join(directory, `${nodeId}.overlays`));
}

/**
 * The file is on a tmpfs, so calls do not block, a full disk does not matter, and a reboot erases it.
 * It outlives an upgrade: keep the format.
 */
export class OverlayFile implements OverlayLog {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  read(): readonly OverlayRecord[] {
    try {
      return this.#use(constants.O_RDONLY, (file) => decode(readFileSync(file)));
    } catch (error) {
      if (errnoOf(error) === "ENOENT") return [];
      throw error;
    }
  }

  replace(record: OverlayRecord): number {
    const [bytes, temporary] = [encode(record), `${this.#path}.new`];
    mkdirSync(dirname(this.#path), { recursive: true, mode: 0o711 });
    rmSync(temporary, { force: true });
    writeFileSync(temporary, bytes, { mode: 0o600, flag: "wx" });
    renameSync(temporary, this.#path);
    return bytes.length;
  }

  append(record: OverlayRecord): number {
    const bytes = encode(record);
    this.#use(constants.O_WRONLY | constants.O_APPEND, (file) => writeFileSync(file, bytes));
    return bytes.length;
  }

  remove(): void {
    for (const path of [this.#path, `${this.#path}.new`]) {
      try {
        rmSync(path, { force: true });
      } catch {
        // A file that no longer matches the kernel's state is not used.
      }
    }
  }

  /** Any user can create files below /dev/shm, and this one decides where traffic goes. */
  #use<T>(flags: number, work: (file: number) => T): T {
    const file = openSync(this.#path, flags | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    try {
      const { uid, mode } = fstatSync(file);
      if (uid === geteuid?.() && (mode & 0o022) === 0) return work(file);
      throw new OperationalError("permissionDenied", `Other users can write "${this.#path}"`);
    } finally {
      closeSync(file);
    }
  }
}

function encode(record: OverlayRecord): Buffer {
  const payload = OverlayRecordCodec.encode(record);
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt32BE(payload.length, 0);
  header.writeUInt32BE(crc32c(payload), 4);
  return Buffer.concat([header, payload]);
}

/** Rejects the whole file if any record is damaged, because the others describe an older state. */
function decode(bytes: Buffer): readonly OverlayRecord[] {
  const records: OverlayRecord[] = [];
  for (let at = 0; at < bytes.length;) {
    const start = at + HEADER_BYTES;
    const end = start > bytes.length ? Infinity : start + bytes.readUInt32BE(at);
    if (
      end === start ||
      end > bytes.length ||
      crc32c(bytes, start, end) !== bytes.readUInt32BE(at + 4)
    )
      throw new OperationalError("dataLoss", `The record at byte ${at} is damaged`);
    records.push(OverlayRecordCodec.decode(bytes.subarray(start, end)));
    at = end;
  }
  return records;
}
