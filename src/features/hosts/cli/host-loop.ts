import { backoffMs, type Backoff } from "../../../base/backoff.ts";
import { messageOf } from "../../../base/errors.ts";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import { EXIT, ExitError, exitCodeOf, gather } from "../../../cli/exit.ts";
import { durationText } from "../../../model/duration-text.ts";
import type { HostShell } from "./host-shell.ts";

const POLL: Backoff = { firstMs: 100, maxMs: 2_000, factor: 1.3 };
/** Shorter waits print nothing. */
const QUIET_MS = 2_000;

/** Checks all hosts, and reports their failures together, followed by `advice`. */
export async function checkEach<Host, T>(
  hosts: readonly Host[],
  advice: readonly string[],
  check: (host: Host) => Promise<T>,
): Promise<readonly T[]> {
  const { found, failure } = await gather(hosts, check);
  return failure ? refuse([failure.message, ...advice].join("\n")) : found;
}

/** Works on one host at a time, and stops at the first failure. `work` must be safe to repeat. */
export async function forEachHost<Host extends { readonly shell: HostShell }>(
  { stdout, interrupt }: CommandContext,
  hosts: readonly Host[],
  work: (host: Host) => Promise<void>,
): Promise<void> {
  for (const [index, host] of hosts.entries()) {
    stdout.write(`\nHost ${index + 1} of ${hosts.length}: ${host.shell.name}\n`);
    await work(host).catch((cause: unknown) => {
      const next = `Stopped at host ${host.shell.name}. Run this command again to continue.`;
      if (interrupt.aborted) throw new ExitError(next, EXIT.interrupted, { cause });
      throw new ExitError(`${messageOf(cause)}\n${next}`, exitCodeOf(cause), { cause });
    });
  }
}

export interface Wait {
  readonly what: string;
  readonly limitMs: number;
  /** Follows the last reason in the error. */
  readonly advice: string;
  readonly pauses?: Backoff;
}

/** Polls until `findReason` returns no reason to wait. An error is such a reason: its source may be restarting. */
export async function waitFor(
  { clock, interrupt, stdout }: CommandContext,
  { what, limitMs, advice, pauses = POLL }: Wait,
  findReason: () => Promise<string | undefined>,
): Promise<void> {
  const startMs = clock.monotonicMs();
  let shown = "";
  for (let count = 1; !interrupt.aborted; count++) {
    const reason = await findReason().catch(messageOf);
    if (reason === undefined) return;
    if (interrupt.aborted) break;
    const waitedMs = clock.monotonicMs() - startMs;
    if (waitedMs >= limitMs)
      refuse(`Waited ${durationText(limitMs)} for ${what}: ${reason}\n${advice}`);
    const line = `Waiting for ${what}: ${reason.split("\n")[0] ?? ""}\n`;
    if (waitedMs >= QUIET_MS && line !== shown) stdout.write((shown = line));
    await clock.sleep(backoffMs(pauses, count), interrupt);
  }
  throw new ExitError("Run this command again to continue.", EXIT.interrupted);
}
