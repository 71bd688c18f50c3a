import type { CommandContext } from "../../../../cli/command.ts";
import type { Step } from "../project/plan-project.ts";
import { escapeControls } from "../../../../cli/format/terminal-text.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { readProxyStatus } from "../../../proxy/cli/proxy-status.ts";
import { hasSucceeded } from "../../../../model/projects/releases.ts";
import type { RouteJson } from "../../../proxy/json/proxy-json.ts";
import { readProjectRecord } from "../project/project-client.ts";

/** A task may be ready before its program listens. */
const LISTEN_WAIT_MS = 3000;
const POLL_MS = 100;

/** Prints the release's number and the sites' URLs. A broken site is only a warning, because it may start slowly. */
export async function reportRelease(
  context: CommandContext,
  stack: string,
  steps: readonly Step[],
): Promise<void> {
  const { client, stdout, stderr } = context;
  // The deployment has succeeded, even if the manager answers neither request.
  const [record, routes] = await Promise.all([
    readProjectRecord(client, stack).catch(() => undefined),
    readRoutes(context, steps).catch(() => []),
  ]);
  for (const { Problem: text } of routes)
    if (text) stderr.write(`WARNING: ${escapeControls(text)}\n`);
  const release = record?.releases.at(-1);
  if (release && hasSucceeded(release))
    stdout.write(`Release ${release.number} of ${stack} is deployed.\n`);
  for (const route of routes)
    stdout.write(`  ${route.URL ?? `https://${route.Host}${route.Path}`}${noteOf(route)}\n`);
}

function noteOf({ Broken, Answered }: RouteJson): string {
  if (Broken) return " (failing)";
  return Answered ? "" : " (not checked)";
}

async function readRoutes(
  context: CommandContext,
  steps: readonly Step[],
): Promise<readonly RouteJson[]> {
  const { clock, interrupt } = context;
  const names = steps.flatMap(({ name, change }) =>
    LABELS.route.isSet(change.spec.Labels) ? name : [],
  );
  const endMs = clock.monotonicMs() + LISTEN_WAIT_MS;
  for (let pauseMs = POLL_MS; names.length > 0 && !interrupt.aborted; pauseMs += POLL_MS) {
    const status = await readProxyStatus(context, names);
    const routes = status.Routes.filter((route) => names.includes(route.ServiceName));
    if (!routes.some((route) => route.Broken) || clock.monotonicMs() >= endMs) return routes;
    await clock.sleep(pauseMs, interrupt);
  }
  return [];
}
