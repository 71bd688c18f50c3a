import { listNames } from "../../../base/text.ts";
import type { CommandContext } from "../../../cli/command.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import type { VolumeSummary } from "../../../model/generated/types.ts";
import { isUp } from "../../../model/node/condition.ts";
import { homeOf, volumesAt } from "./volume-client.ts";

const GUARD_MS = 8_000;
const POLL_MS = 200;

/** Says what becomes of the services whose volumes have their home on the drained node. */
export function reportDrainedVolumes(
  { stderr }: CommandContext,
  node: string,
  all: readonly VolumeSummary[],
): void {
  const volumes = escapeForTerminal(stderr, all).filter(({ services }) => services.length > 0);
  for (const { name, services, standby } of volumes) {
    if (standby?.copiedMs)
      stderr.write(`Volume ${name} moves to its standby on ${standby.hostname}.\n`);
    else
      for (const user of services)
        stderr.write(`WARNING: ${user} will wait for ${node}, the home of volume ${name}\n`);
  }
  if (volumes.some(({ standby }) => !standby?.copiedMs))
    stderr.write("To take them along, repeat the command with --move-volumes.\n");
}

/** Waits until a drained node protects its homes from a prune, and warns about those that it does not. */
export async function untilGuarded(
  { client, clock, stderr, interrupt }: CommandContext,
  node: string,
): Promise<void> {
  const drained = await client.get<Node>(`/nodes/${encodeURIComponent(node)}`);
  const endMs = clock.monotonicMs() + (isUp(drained) ? GUARD_MS : 0);
  for (;;) {
    const exposed = (await volumesAt(client, node))
      .filter(
        (each) =>
          each.path === "" && homeOf(each)?.role === "home" && homeOf(each)?.isGuarded !== true,
      )
      // No engine prunes a volume in a pool.
      .flatMap(({ name, standby, history }) => (standby?.copiedMs || history ? [] : name));
    if (exposed.length === 0) return;
    if (clock.monotonicMs() >= endMs) {
      const names = escapeForTerminal(stderr, listNames(exposed));
      stderr.write(
        `WARNING: do not run "docker system prune --volumes" or "docker volume prune" on ${node}: they may delete ${names}\n`,
      );
      return;
    }
    await clock.sleep(POLL_MS, interrupt);
  }
}
