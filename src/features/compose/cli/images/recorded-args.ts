// Build arguments may be secrets, so they stay on this machine: labels and the project's record have other readers.

import { createHash } from "node:crypto";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { objectIn } from "../../../../base/json.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import type { Project } from "../files/read-project.ts";

interface BuildArg {
  readonly value: string;
  /** True if it comes from the environment, as a token usually does. Only its hash is recorded. */
  readonly isPassed: boolean;
}

export type BuildArgs = ReadonlyMap<string, BuildArg>;

/**
 * The `--build-arg` values of the images that were built from one folder, by digest. So they do not
 * apply after another machine's build. Without a record, `up` only keeps the image.
 */
export class RecordedArgs {
  readonly #state: string;
  readonly #project: Pick<Project, "folder" | "lookup">;

  constructor({ env }: Pick<CliEnvironment, "env">, project: Pick<Project, "folder" | "lookup">) {
    const { XDG_STATE_HOME: state = "", HOME: home = "" } = env;
    this.#state = state || (home && join(home, ".local/state"));
    this.#project = project;
  }

  /** Also returns undefined if a passed variable is now unset, or has another value. */
  async read(digest: string | undefined): Promise<BuildArgs | undefined> {
    const path = this.#pathOf(digest);
    const stored = path && objectIn(await readFile(path, "utf8").catch(() => ""));
    if (!stored) return undefined;
    const args = new Map<string, BuildArg>();
    for (const [name, entry] of Object.entries(stored)) {
      const isPassed = typeof entry !== "string";
      const value = isPassed ? this.#project.lookup(name) : entry;
      if (value === undefined || !deepEqual(entry, this.#entryOf({ value, isPassed })))
        return undefined;
      args.set(name, { value, isPassed });
    }
    return args;
  }

  async replace(former: string | undefined, digest: string, args?: BuildArgs): Promise<void> {
    const [formerPath, path] = [this.#pathOf(former), this.#pathOf(digest)];
    try {
      if (path && args) {
        await mkdir(dirname(path), { recursive: true, mode: 0o700 });
        const entries = [...args].map(([name, arg]) => [name, this.#entryOf(arg)]);
        await writeFile(path, JSON.stringify(Object.fromEntries(entries)), { mode: 0o600 });
      }
      if (formerPath && formerPath !== path) await rm(formerPath, { force: true });
    } catch {
      // A pipeline's home may be read-only.
    }
  }

  #entryOf({ value, isPassed }: BuildArg): unknown {
    return isPassed ? { hash: this.#hash(value) } : value;
  }

  #hash(text: string): string {
    return createHash("sha256").update(`${this.#project.folder}\0${text}`).digest("hex");
  }

  #pathOf(digest: string | undefined): string | undefined {
    if (!this.#state || !digest) return undefined;
    return join(this.#state, "skein/build-args", this.#hash(digest));
  }
}
