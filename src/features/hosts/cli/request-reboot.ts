import { refuse, type CommandContext } from "../../../cli/command.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import { INHIBITORS_SCRIPT, inhibitorWait } from "../core/inhibitors.ts";
import { waitFor, type Wait } from "./host-loop.ts";
import { SSH_FAILED, type HostShell } from "./host-shell.ts";

const WHAT = "systemd to allow a reboot";

export function waitForInhibitors(
  context: CommandContext,
  shell: HostShell,
  limitMs: number,
): Promise<void> {
  const advice =
    "Try again later, or raise --timeout. 'systemd-inhibit' on the host lists the locks.";
  return waitFor(context, { what: WHAT, limitMs, advice }, () => findInhibitors(context, shell));
}

/** Repeats the request while a lock blocks it, because a program can take one at any time. */
export async function requestReboot(
  context: CommandContext,
  shell: HostShell,
  wait: Pick<Wait, "limitMs" | "advice">,
): Promise<void> {
  let failure = "";
  await waitFor(context, { ...wait, what: WHAT }, async () => {
    const { exitCode, stderr } = await shell.attempt("systemctl reboot");
    // The shutdown may close the connection first.
    failure = exitCode === 0 || exitCode === SSH_FAILED ? "" : stderr;
    if (failure === "") return undefined;
    // The lock may have ended since. Not every release of systemd names it in the error.
    const named = failure.includes("inhibit") ? failure.trim() : undefined;
    return (await findInhibitors(context, shell)) ?? named;
  });
  if (failure !== "") refuse(`${shell.name}: cannot reboot: ${failure}${wait.advice}`);
}

async function findInhibitors(
  { stdout }: CommandContext,
  shell: HostShell,
): Promise<string | undefined> {
  const reason = inhibitorWait((await shell.attempt(INHIBITORS_SCRIPT)).stdout);
  return reason && escapeForTerminal(stdout, reason);
}
