import { rm } from "node:fs/promises";
import { join } from "node:path";
import { OperationalError } from "../../base/errors.ts";
import { readFileIfExists, writeFileAtomically } from "../../system/real/files.ts";
import type { Identity } from "./identity.ts";
import type { Attachment } from "./standalone.ts";

/** In the state directory, beside the record. */
export const PILOT_FOLDER = "pilot";

/** What neither program remembers while a host switches. */
export interface SwitchRecord {
  readonly identity: Identity;
  readonly attachments: readonly Attachment[];
  readonly isReconnected: boolean;
  /** The services whose tasks the hold has stopped. */
  readonly services: readonly string[];
}

export class RecordFile {
  readonly #path: string;

  constructor(stateDirectory: string) {
    this.#path = join(stateDirectory, "switch.json");
  }

  async read(): Promise<SwitchRecord | undefined> {
    const text = await readFileIfExists(this.#path);
    try {
      return text === undefined ? undefined : (JSON.parse(text) as SwitchRecord);
    } catch {
      // The parser's message may quote the key.
      throw new OperationalError("dataLoss", `The file ${this.#path} is not valid JSON`);
    }
  }

  write(record: SwitchRecord): Promise<void> {
    return writeFileAtomically(this.#path, JSON.stringify(record), "secret");
  }

  remove(): Promise<void> {
    return rm(this.#path, { force: true });
  }
}
