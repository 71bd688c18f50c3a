import { readFileIfExists, writeFileAtomically } from "../../system/real/files.ts";

/** Where keys are stored: files of this user, or the simulator's. */
export interface KeyFiles {
  /** Undefined if there is no such file. */
  read(path: string): Promise<string | undefined>;
  /** Replaces the file atomically; durable when it resolves. */
  write(path: string, text: string): Promise<void>;
}

export const REAL_KEY_FILES: KeyFiles = {
  read: readFileIfExists,
  write: (path, text) => writeFileAtomically(path, text, "secret"),
};
