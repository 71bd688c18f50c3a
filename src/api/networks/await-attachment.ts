import { parseRequestedNetworks } from "../../model/labels/requested-networks.ts";
import { LABELS } from "../../model/labels/table.ts";
import type { Clock } from "../../system/clock.ts";
import { callEngine } from "../engine/call-engine.ts";
import type { LocalEngine } from "../engine/local-engine.ts";
import { membersOf, textOf } from "./networked-container.ts";

/** After this, a start request returns even if the container is not attached yet. */
const ATTACH_TIMEOUT_MS = 5_000;
const POLL_MS = 100;

/** Waits until the agent has attached a started container to the networks in its label. */
export async function waitUntilAttached(
  { engine, clock }: { readonly engine: LocalEngine; readonly clock: Clock },
  container: string,
  signal: AbortSignal,
): Promise<void> {
  const untilMs = clock.monotonicMs() + ATTACH_TIMEOUT_MS;
  while (!(await isAttached(engine, container, signal)) && clock.monotonicMs() < untilMs) {
    await clock.sleep(POLL_MS, signal);
  }
}

/** Also true if the container has exited or was removed. */
async function isAttached(
  engine: LocalEngine,
  container: string,
  signal: AbortSignal,
): Promise<boolean> {
  const json = await callEngine(engine, { method: "GET", url: `${container}/json`, signal }).then(
    ({ value }) => membersOf(value),
    () => undefined,
  );
  if (json === undefined || membersOf(json["State"])["Running"] !== true) return true;
  const attachments = parseRequestedNetworks(
    textOf(membersOf(membersOf(json["Config"])["Labels"])[LABELS.network.key]),
  );
  const joined = membersOf(membersOf(json["NetworkSettings"])["Networks"]);
  return attachments.every(({ network }) => Object.hasOwn(joined, network));
}
