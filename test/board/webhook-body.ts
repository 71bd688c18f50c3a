import { runWebhook } from "../../src/node/board/webhook.ts";
import { FROZEN_CLOCK, SILENT_LOG } from "../manager/support/test-store.ts";

/** Returns what the webhook sends for the problem "w1 is down" of the cluster "eu". */
export async function webhookBody(detail: string): Promise<object> {
  const done = new AbortController();
  let [nowMs, sent] = [0, {}];
  const sleep = async (ms: number): Promise<void> => void (nowMs += ms);
  await runWebhook(
    {
      clock: { ...FROZEN_CLOCK, monotonicMs: () => nowMs, sleep },
      log: SILENT_LOG,
      read: async () => ({
        cluster: "eu",
        covers: () => true,
        problems: [{ key: "down/w1", tone: "lost", title: "w1 is down", detail }],
      }),
      send: async (body) => {
        sent = body;
        done.abort();
      },
    },
    done.signal,
  );
  return sent;
}
