import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run, until } from "../rig/shell.ts";

export interface Breakpoint {
  /** Shell pattern for `HOST PROGRAM ARGUMENTS… REPOSITORY`, with commas for the spaces. */
  readonly pattern: string;
  /** Shell condition for stopping the running program. Without it, the program stops at its start. */
  readonly when?: string;
  readonly withinMs?: number;
}

/** Stops a program of a daemon with SIGSTOP, so that a fault arrives at a chosen step. */
export class Breakpoints {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Wraps the programs for all daemons that start afterwards. */
  async install(programs: readonly string[]): Promise<void> {
    const [bin, hook] = [join(this.#directory, "bin"), join(this.#directory, "hook")];
    mkdirSync(bin);
    writeFileSync(hook, "");
    for (const name of programs) {
      const real = await run(["sh", "-c", `command -v ${name}`]);
      writeFileSync(join(bin, name), `#!/bin/sh\n. ${hook}\nexec ${real} "$@"`, { mode: 0o755 });
    }
    process.env["RIG_PROGRAMS"] = [bin, process.env["RIG_PROGRAMS"]].filter(Boolean).join(":");
  }

  /** Returns the ID of the next matching process, once it has stopped. */
  async reach({ pattern, when, withinMs = 60_000 }: Breakpoint): Promise<number> {
    const [hook, reached] = [join(this.#directory, "hook"), join(this.#directory, "reached")];
    rmSync(reached, { force: true });
    const stop = `kill -STOP $$; echo $$ > ${reached}.new; mv ${reached}.new ${reached}`;
    const action = when
      ? `(until ${when}; do kill -0 $$ || exit; sleep 0.01; done; ${stop}) >&- 2>&- &`
      : `(${stop})`;
    const call = "$(hostname),${0##*/},$*,$RESTIC_REPOSITORY";
    writeFileSync(hook, `IFS=,; case "${call}" in ${pattern}) ${action} ;; esac`);
    await until(`${pattern} runs`, () => existsSync(reached), { withinMs }).finally(() =>
      writeFileSync(hook, ""),
    );
    return Number(readFileSync(reached, "utf8"));
  }
}
