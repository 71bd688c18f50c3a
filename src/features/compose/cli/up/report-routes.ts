import type { CommandContext } from "../../../../cli/command.ts";
import { readProxyStatus } from "../../../proxy/cli/proxy-status.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import type { Step } from "../plan/plan-project.ts";

/** Without a health check, a task is ready before its program listens. */
const LISTEN_WAIT_MS = 3000;
const POLL_MS = 500;

/** Warns of the broken routes of deployed services. It is no failure, because a program may start slowly. */
export async function reportRoutes(context: CommandContext, steps: readonly Step[]): Promise<void> {
  const { clock, stderr, interrupt } = context;
  const names = steps.flatMap(({ name, change }) =>
    LABELS.route.isSet(change.spec.Labels) ? name : [],
  );
  const endMs = clock.monotonicMs() + LISTEN_WAIT_MS;
  while (names.length > 0 && !interrupt.aborted) {
    // The deployment has succeeded, even if the manager has no such status.
    const status = await readProxyStatus(context, names).catch(() => undefined);
    const problems = (status?.Routes ?? [])
      .filter((route) => route.Broken && names.includes(route.ServiceName))
      .flatMap((route) => route.Problem ?? []);
    if (problems.length === 0 || clock.monotonicMs() >= endMs) {
      for (const text of problems) stderr.write(`WARNING: ${text}\n`);
      return;
    }
    await clock.sleep(POLL_MS, interrupt);
  }
}
