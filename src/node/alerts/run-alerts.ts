import type { BoardSource } from "../../api/board/board-source.ts";
import {
  CLUSTER_LIST,
  alertsOf,
  putAlertError,
  type AlertErrors,
} from "../../manager/replicated-store/records/alert-records.ts";
import { incidentsOf } from "../../manager/replicated-store/records/incident-records.ts";
import { writerPause } from "../../manager/volumes/writer-records.ts";
import { makeAlertOutcome, type AlertOutcome } from "../../model/generated/types.ts";
import { NO_TARGETS } from "../../model/status/alert-targets.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import type { Context } from "../../system/context.ts";
import type { BoardHost } from "../board/board-deps.ts";
import { RETRY_MS } from "../board/notices.ts";
import { readForWebhook } from "../board/webhook-reading.ts";
import { TIMEOUT_MS, checkOutcome, runWebhook, type WebhookDeps } from "../board/webhook.ts";
import { DETOUR_MS, MAX_ATTEMPTS, type AlertSender } from "./alert-sender.ts";
import { bodyFor, receiverOf } from "./receivers.ts";

const POLL_MS = 2000;

type Host = BoardHost & { readonly alerts: AlertSender };

export interface AlertsDeps extends Pick<Context, "clock" | "log"> {
  readonly manager: () => Host | undefined;
  readonly sourceOf: (manager: BoardHost) => BoardSource;
  /** This daemon's own `board-webhook`. */
  readonly localUrl: string | undefined;
}

/** Posts and pings until `parent` aborts. Each receiver has its own loop, so that none delays another. */
export function runAlerts(deps: AlertsDeps, parent: AbortSignal): Promise<void> {
  const { localUrl = "" } = deps;
  const targets = () => deps.manager()?.store.view(alertsOf) ?? NO_TARGETS;
  let formerUrl = "";
  const follow =
    (read: () => string, run: (url: string, signal: AbortSignal) => Promise<void>) =>
    async (outer: AbortSignal): Promise<void> => {
      while (!outer.aborted) {
        const url = read();
        const untilChanged = async (signal: AbortSignal): Promise<void> => {
          while (!signal.aborted && read() === url) await deps.clock.sleep(POLL_MS, signal);
        };
        const loops = url === "" ? [] : [(signal: AbortSignal) => run(url, signal)];
        await runConcurrently(outer, [untilChanged, ...loops], { untilFirst: true });
      }
    };
  return runConcurrently(parent, [
    follow(
      () => targets().url,
      (url, signal) => {
        const isNew = formerUrl !== "" && formerUrl !== url;
        formerUrl = url;
        return postProblems(deps, { url, list: CLUSTER_LIST, isNew }, signal);
      },
    ),
    follow(
      () => (localUrl === targets().url ? "" : localUrl),
      (url, signal) => postProblems(deps, { url, list: "", isNew: false }, signal),
    ),
    follow(
      () => targets().pingUrl,
      (url, signal) => ping(deps, url, signal),
    ),
  ]);
}

function postProblems(
  deps: AlertsDeps,
  { url, list, isNew }: { url: string; list: string; isNew: boolean },
  parent: AbortSignal,
): Promise<void> {
  const read: WebhookDeps["read"] = async (signal) => {
    const manager = deps.manager();
    if (!manager) return { cluster: "", problems: [], covers: () => false };
    return readForWebhook(manager, deps.sourceOf(manager), signal, list);
  };
  const send: WebhookDeps["send"] = async (post, signal) =>
    checkOutcome(await deliver(deps.manager(), url, bodyFor(url, post), signal));
  const timeoutMs = MAX_ATTEMPTS * (TIMEOUT_MS + DETOUR_MS);
  const incidents = () => deps.manager()?.store.view(incidentsOf) ?? [];
  const chat = receiverOf(url) === "json" ? undefined : { isNew, incidents };
  return runWebhook({ ...deps, read, send, timeoutMs, chat }, parent);
}

/** Only a leader pings, so a lost quorum is silence too. A clone's ping would hide the original's silence. */
async function ping(deps: AlertsDeps, url: string, signal: AbortSignal): Promise<void> {
  const { clock, log } = deps;
  let lastMs = -Infinity;
  let hasFailed = false;
  for (;;) {
    await clock.sleep(POLL_MS, signal);
    if (signal.aborted) return;
    const manager = deps.manager();
    if (manager?.status().leading !== true || manager.store.view(writerPause)) continue;
    const { pingUrl, pingSeconds } = manager.store.view(alertsOf);
    const pauseMs = Math.min(pingSeconds * 1000, hasFailed ? RETRY_MS : Infinity);
    // Rather early than late: the receiver may allow no delay.
    if (pingUrl !== url || clock.monotonicMs() + POLL_MS <= lastMs + pauseMs) continue;
    [lastMs, hasFailed] = [clock.monotonicMs(), false];
    try {
      checkOutcome(await deliver(manager, url, "", signal));
    } catch (error) {
      hasFailed = true;
      if (!signal.aborted) log.warn("ping failed", { error });
    }
  }
}

async function deliver(
  manager: Host | undefined,
  url: string,
  body: string,
  signal: AbortSignal,
): Promise<AlertOutcome> {
  if (!manager) return makeAlertOutcome({ error: "this node's manager has stopped" });
  const outcome = await manager.alerts.send({ url, body, timeoutMs: TIMEOUT_MS }, signal);
  const field: keyof AlertErrors = body === "" ? "pingError" : "postError";
  const hadFailed = manager.store.view(alertsOf)[field] !== "";
  // A write that fails or hangs must not repeat or delay a post. The next outcome is recorded instead.
  if (manager.status().leading && hadFailed !== (outcome.error !== ""))
    manager.store
      .update((tx) => putAlertError(tx, field, url, outcome.error))
      .catch(() => undefined);
  return outcome;
}
