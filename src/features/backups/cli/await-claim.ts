import type { CommandContext } from "../../../cli/command.ts";
import { fetchOverview } from "./follow.ts";
import { POLL_MS, poll } from "../../../cli/progress/poll.ts";

const CLAIM_MS = 30_000;

export const UNCLAIMED =
  "WARNING: the adoption is not in the storage yet, so the former cluster would not pause. " +
  'The leader keeps trying, and "skein backup run" shows the error\n';

/** Waits until the old hosts could learn of a restore. A storage that is down does not fail it. */
export async function awaitClaim(context: CommandContext): Promise<void> {
  const { client, clock, stdout, stderr } = context;
  // The daemon may be of a release without backups.
  if ((await fetchOverview(client).catch(() => undefined))?.isAdopting !== true) return;
  stdout.write("Recording the adoption in the backups' storage\n");
  const endMs = clock.monotonicMs() + CLAIM_MS;
  const { isAdopting } = await poll(
    context,
    {
      intervalMs: POLL_MS,
      interrupted: "The state is restored. With --from, repeat the command to restore the volumes.",
    },
    () => fetchOverview(client),
    (overview) => !overview.isAdopting || clock.monotonicMs() > endMs,
  );
  if (isAdopting) stderr.write(UNCLAIMED);
}
