import { randomUUID } from "node:crypto";
import { open, unlink, type FileHandle } from "node:fs/promises";

/** Returns those of this process's environment variables whose names match. */
export function inheritedVariables(names: RegExp): Readonly<Record<string, string | undefined>> {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => names.test(name)));
}

/** Passes secrets to other programs as files in memory, which do not outlive this process. */
export class MemoryFiles {
  readonly #files: FileHandle[] = [];

  /** Returns a path that is valid until `close`. */
  async add(text: string): Promise<string> {
    const path = `/dev/shm/skein-${randomUUID()}`;
    const file = await open(path, "wx", 0o600);
    this.#files.push(file);
    await unlink(path);
    await file.writeFile(text);
    return `/proc/${process.pid}/fd/${file.fd}`;
  }

  async close(): Promise<void> {
    await Promise.all(this.#files.splice(0).map((file) => file.close()));
  }
}
