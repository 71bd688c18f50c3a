import { once } from "node:events";
import { env } from "node:process";
import { startProgram } from "./start-program.ts";

/** A container has a weight of 100. A child of skeind's unit would share the unit's 1000. */
const SCOPE = ["systemd-run", "--scope", "--quiet", "--collect", "-pCPUWeight=10", "-pIOWeight=10"];
/** Without the first, a recent systemd replaces `$NAME` in arguments. Before 254, it lacks the flag. */
const SCOPE_VARIANTS = [[...SCOPE, "--expand-environment=no"], SCOPE];
/** Both values are inherited, and the unit starts the daemon with a niceness of -10. */
const LOW_PRIORITY = [
  ...["sh", "-c", 'echo 1000 >/proc/self/oom_score_adj; exec "$@"', "sh"],
  ...["nice", "-n", "20"],
];

/**
 * Returns the words to put before a program so that it yields CPU and disk to the containers, and is
 * killed first if memory runs out. The program keeps the process ID.
 */
export async function backgroundPrefix(): Promise<readonly string[]> {
  // systemd sets this variable for its services.
  for (const scope of env["INVOCATION_ID"] === undefined ? [] : SCOPE_VARIANTS)
    if (await succeeds([...scope, "true"])) return [...scope, ...LOW_PRIORITY];
  return LOW_PRIORITY;
}

async function succeeds([program = "", ...args]: readonly string[]): Promise<boolean> {
  const child = await startProgram(program, args, { stdio: "ignore" }).catch(() => undefined);
  return child !== undefined && (await once(child, "exit"))[0] === 0;
}
