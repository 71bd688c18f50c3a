import { mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { errnoOf } from "../../../../base/errors.ts";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import { refuse } from "../../../../cli/command.ts";

/** The user's folder of downloads and packages. Any file in it can be deleted at any time. */
export class PackageCache {
  readonly path: string;

  constructor(env: CliEnvironment["env"]) {
    const { XDG_CACHE_HOME: folder = "", HOME: home = homedir() } = env;
    this.path = resolve(folder === "" ? join(home, ".cache") : folder, "skein");
  }

  read(name: string): Promise<Buffer | undefined> {
    return readFile(join(this.path, name)).catch(() => undefined);
  }

  /** Atomic. Deletes the other files whose names begin with `family`, which are its earlier versions. */
  async write(name: string, family: string, bytes: Buffer): Promise<void> {
    await this.withScratch(async (folder) => {
      await writeFile(join(folder, name), bytes, { flush: true });
      for (const other of await readdir(this.path))
        if (other.startsWith(family)) await rm(join(this.path, other), { force: true });
      await rename(join(folder, name), join(this.path, name));
    });
  }

  /** Runs `work` with an empty folder. */
  async withScratch<T>(work: (folder: string) => Promise<T>): Promise<T> {
    let folder: string | undefined;
    try {
      await mkdir(this.path, { recursive: true, mode: 0o700 });
      folder = await mkdtemp(join(this.path, "scratch-"));
      return await work(folder);
    } catch (error) {
      if (!(error instanceof Error && "syscall" in error)) throw error;
      return refuse(
        `cannot write to ${this.path} (${errnoOf(error)}): it needs 500 MB. Make room, or set XDG_CACHE_HOME to another directory`,
      );
    } finally {
      if (folder !== undefined) await rm(folder, { recursive: true, force: true });
    }
  }
}
