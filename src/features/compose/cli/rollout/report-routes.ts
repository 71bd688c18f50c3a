import type { CommandContext } from "../../../../cli/command.ts";
import type { Step } from "../project/plan-project.ts";
import { escapeControls } from "../../../../cli/format/terminal-text.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { readProxyStatus } from "../../../proxy/cli/proxy-status.ts";
import { hasSucceeded } from "../../../../model/projects/releases.ts";
import { slowStartIn } from "../../../../model/status/stored-texts.ts";
import type { RouteJson } from "../../../proxy/json/proxy-json.ts";
import { readProjectRecord } from "../project/project-client.ts";

/** A task may be ready before its program listens. */
const LISTEN_WAIT_MS = 3000;
const SLOW_START_MS = 60_000;
const POLL_MS = 100;
const MAX_POLL_MS = 500;

/**
 * Prints the release's number and the sites' URLs. A broken site is only a warning. `isRewound` is true
 * if all services were stopped for a rewind.
 */
export async function reportRelease(
  context: CommandContext,
  stack: string,
  steps: readonly Step[],
  isRewound = false,
): Promise<void> {
  const { client, stdout, stderr } = context;
  // The deployment has succeeded, even if the manager answers neither request.
  const [record, routes] = await Promise.all([
    readProjectRecord(client, stack).catch(() => undefined),
    readRoutes(context, steps, isRewound || steps.some(startsCold)).catch(() => []),
  ]);
  for (const { Problem: text } of routes)
    if (text) stderr.write(`WARNING: ${escapeControls(text)}\n`);
  const release = record?.releases.at(-1);
  if (release && hasSucceeded(release))
    stdout.write(`Release ${release.number} of ${stack} is deployed.\n`);
  for (const route of routes) stdout.write(`  ${urlOf(route)}${noteOf(route)}\n`);
}

function urlOf({ URL: url, Host, Path }: RouteJson): string {
  return url ?? `https://${Host}${Path}`;
}

/** True if the step starts a server that was not running. Its tasks count as ready before they answer. */
function startsCold({ kind, action, before }: Step): boolean {
  const hasRun = before?.tasks.some(({ Status }) => Status.State === "running") === true;
  return kind === "server" && action !== "keep" && !hasRun;
}

function noteOf({ Broken, Answered }: RouteJson): string {
  if (Broken) return " (failing)";
  return Answered ? "" : " (not checked)";
}

async function readRoutes(
  context: CommandContext,
  steps: readonly Step[],
  isCold: boolean,
): Promise<readonly RouteJson[]> {
  const { clock, interrupt, stdout } = context;
  const names = steps.flatMap(({ name, change }) =>
    LABELS.route.isSet(change.spec.Labels) ? name : [],
  );
  const startMs = clock.monotonicMs();
  let hasSaid = false;
  for (let pauseMs = POLL_MS; names.length > 0 && !interrupt.aborted; pauseMs += POLL_MS) {
    const status = await readProxyStatus(context, names);
    const routes = status.Routes.filter((route) => names.includes(route.ServiceName));
    const slow = isCold ? routes.filter(({ Problem }) => slowStartIn(Problem)) : [];
    const waitedMs = clock.monotonicMs() - startMs;
    const limitMs = slow.length > 0 ? SLOW_START_MS : LISTEN_WAIT_MS;
    if (!routes.some((route) => route.Broken) || waitedMs >= limitMs) return routes;
    if (waitedMs >= LISTEN_WAIT_MS && !hasSaid) {
      hasSaid = true;
      // The cause may also be a wrong port, which the user can see at once.
      for (const route of slow) {
        const cause = escapeControls(slowStartIn(route.Problem) ?? "");
        stdout.write(`Waiting up to a minute for ${urlOf(route)} to start. ${cause}\n`);
      }
    }
    await clock.sleep(Math.min(pauseMs, MAX_POLL_MS), interrupt);
  }
  return [];
}
