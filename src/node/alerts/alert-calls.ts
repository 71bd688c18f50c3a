import { clusterTitle } from "../../manager/board/summary.ts";
import { onBehalfOf } from "../../manager/control-api/control-deps.ts";
import {
  alertsOf,
  putAlertError,
  putAlerts,
  type AlertErrors,
  type Alerts,
} from "../../manager/replicated-store/records/alert-records.ts";
import type { ReadTx } from "../../manager/store/store.ts";
import { invalid, precondition } from "../../manager/validation/refuse.ts";
import { checkGates } from "../../manager/validation/validate-features.ts";
import { writerPause } from "../../manager/volumes/writer-records.ts";
import { NodeRole, type AlertStatus, type AlertTargets } from "../../model/generated/types.ts";
import { GATES } from "../../model/node/feature-gate.ts";
import { displayName } from "../../model/node/node-name.ts";
import { PING_SECONDS, SET_ALERTS, hasLocalWebhook } from "../../model/status/alert-targets.ts";
import { pauseText } from "../../model/status/writer-pause.ts";
import { newId } from "../../system/entropy.ts";
import { serve, type CallContext, type Route } from "../../system/rpc.ts";
import { AlertsService } from "../../wire/generated/services.ts";
import type { ManagerDeps } from "../manager/manager-deps.ts";
import type { AlertSender } from "./alert-sender.ts";
import { makePost, type Post } from "./posts.ts";
import { bodyFor, needsChatFormats } from "./receivers.ts";
import { isWebhookUrl } from "./send-request.ts";

const MAX_URL_LENGTH = 2048;
/** All attempts must end within the API's 20 s. */
const TEST = { timeoutMs: 5000, attempts: 3 };

/** The leader's calls of `skein swarm alerts`. */
export function alertCalls(
  { store, entropy }: Pick<ManagerDeps, "store" | "entropy">,
  sender: AlertSender,
): readonly Route[] {
  const change = async (
    context: CallContext,
    next: (tx: ReadTx) => Alerts,
  ): Promise<AlertStatus> => {
    await store.update((tx) => putAlerts(tx, next(tx), newId(entropy)), onBehalfOf(context));
    return store.view(statusOf);
  };
  return [
    serve(AlertsService.Get, async () => store.view(statusOf)),
    serve(AlertsService.Set, async (request, context) => {
      store.view((tx) => withTargets(tx, request));
      checkArrived(
        await test(sender, request, store.view(testPost), context),
        "Nothing was changed: check the URL",
      );
      return change(context, (tx) => withTargets(tx, request));
    }),
    serve(AlertsService.Test, async (_request, context) => {
      const alerts = store.view(alertsOf);
      if (alerts.url === "" && alerts.pingUrl === "")
        precondition(`the cluster has no URL for alerts: run "${SET_ALERTS}"`);
      const errors = await test(sender, alerts, store.view(testPost), context);
      await store.update((tx) => {
        putAlertError(tx, "postError", alerts.url, errors.postError);
        putAlertError(tx, "pingError", alerts.pingUrl, errors.pingError);
      });
      checkArrived(errors, "Repair the receiver, or set another URL");
      return store.view(statusOf);
    }),
    serve(AlertsService.Remove, ({ onlyPing }, context) =>
      change(context, (tx) => {
        const { url, postError } = onlyPing ? alertsOf(tx) : { url: "", postError: "" };
        return { url, postError, pingUrl: "", pingSeconds: 0, pingError: "" };
      }),
    ),
  ];
}

/** Returns the settings after the request, or throws. No message quotes a URL. */
function withTargets(tx: ReadTx, { url, pingUrl, pingSeconds }: AlertTargets): Alerts {
  const { least, usual, most } = PING_SECONDS;
  const former = alertsOf(tx);
  if (url === "" && pingUrl === "" && pingSeconds === 0) invalid("URL: give one, or a ping URL");
  for (const [field, text] of Object.entries({ URL: url, "ping URL": pingUrl }))
    if (text !== "" && (text.length > MAX_URL_LENGTH || !isWebhookUrl(text)))
      invalid(`${field}: use http:// or https://, and at most ${MAX_URL_LENGTH} characters`);
  if (pingSeconds !== 0 && (pingSeconds < least || pingSeconds > most))
    invalid(`ping interval: use between ${least} seconds and ${most / 3600} hours`);
  const hasPing = pingUrl !== "" || former.pingUrl !== "";
  if (pingSeconds !== 0 && !hasPing) invalid("ping interval: give a ping URL too");
  checkGates(tx, [GATES.alerts]);
  if ([url, pingUrl].filter(Boolean).some(needsChatFormats)) checkGates(tx, [GATES.chatFormats]);
  return {
    ...former,
    ...(url !== "" && { url, postError: "" }),
    ...(pingUrl !== "" && { pingUrl, pingError: "" }),
    ...(hasPing && { pingSeconds: pingSeconds || former.pingSeconds || usual }),
  };
}

function testPost(tx: ReadTx): Post {
  const detail = "The cluster's problems will be posted here.";
  return makePost(clusterTitle(tx), "test", { key: "test", title: "This is a test", detail });
}

async function test(
  sender: AlertSender,
  targets: AlertTargets,
  post: Post,
  { signal }: CallContext,
): Promise<AlertErrors> {
  const { timeoutMs, attempts } = TEST;
  const errorOf = async (url: string, body: string): Promise<string> =>
    url === "" ? "" : (await sender.send({ url, body, timeoutMs }, signal, attempts)).error;
  const [postError, pingError] = await Promise.all([
    errorOf(targets.url, targets.url && bodyFor(targets.url, post)),
    errorOf(targets.pingUrl, ""),
  ]);
  return { postError, pingError };
}

function checkArrived({ postError, pingError }: AlertErrors, advice: string): void {
  if (postError !== "") precondition(`the test post failed: ${postError}. ${advice}`);
  if (pingError !== "") precondition(`the test ping failed: ${pingError}. ${advice}`);
}

function statusOf(tx: ReadTx): AlertStatus {
  const { url, pingUrl, pingSeconds, postError, pingError } = alertsOf(tx);
  const hostOf = (text: string): string => (text === "" ? "" : new URL(text).host);
  const pause = pingUrl === "" ? undefined : writerPause(tx);
  const managers = tx.nodes.all().filter(({ role }) => role === NodeRole.MANAGER);
  return {
    host: hostOf(url),
    postError,
    pingHost: hostOf(pingUrl),
    pingSeconds,
    pingError: pause ? `it is paused: ${pauseText(pause)}` : pingError,
    localWebhooks: managers.filter(hasLocalWebhook).map(displayName).sort(),
  };
}
