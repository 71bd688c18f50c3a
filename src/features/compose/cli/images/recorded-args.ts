// Build arguments may be secrets, so they stay on this machine: labels and the project's record have other readers.

import { createHash } from "node:crypto";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { objectIn } from "../../../../base/json.ts";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";

export type BuildArgs = ReadonlyMap<string, string>;

/**
 * The `--build-arg` values of the images that were built from one folder, by digest. So they do not
 * apply after another machine's build. Without a record, `up` only keeps the image.
 */
export class RecordedArgs {
  readonly #state: string;
  readonly #folder: string;

  constructor({ env }: Pick<CliEnvironment, "env">, projectFolder: string) {
    const { XDG_STATE_HOME: state = "", HOME: home = "" } = env;
    this.#state = state || (home && join(home, ".local/state"));
    this.#folder = projectFolder;
  }

  async read(digest: string | undefined): Promise<BuildArgs | undefined> {
    const path = this.#pathOf(digest);
    const args = path && objectIn(await readFile(path, "utf8").catch(() => ""));
    return args
      ? new Map(Object.entries(args).map(([name, value]) => [name, String(value)]))
      : undefined;
  }

  async replace(former: string | undefined, digest: string, args?: BuildArgs): Promise<void> {
    const [formerPath, path] = [this.#pathOf(former), this.#pathOf(digest)];
    try {
      if (path && args) {
        await mkdir(dirname(path), { recursive: true, mode: 0o700 });
        await writeFile(path, JSON.stringify(Object.fromEntries(args)), { mode: 0o600 });
      }
      if (formerPath && formerPath !== path) await rm(formerPath, { force: true });
    } catch {
      // A pipeline's home may be read-only.
    }
  }

  #pathOf(digest: string | undefined): string | undefined {
    if (!this.#state || !digest) return undefined;
    const name = createHash("sha256").update(`${this.#folder}\0${digest}`).digest("hex");
    return join(this.#state, "skein/build-args", name);
  }
}
