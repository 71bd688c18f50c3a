import { readFileIfExists, writeFileAtomically } from "../../system/real/files.ts";

/** File access for keys. The simulator has its own implementation. */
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
