import type { ClientHttp2Session } from "node:http2";
import { Agent } from "node:https";
import { setTimeout } from "node:timers/promises";
import { until } from "../rig/shell.ts";
import { connectHttp2, echo, send, sendHttp2, type Target } from "./client.ts";

const KINDS = ["new", "kept", "http2"] as const;
type Kind = (typeof KINDS)[number];

export interface LoadResult {
  readonly counts: Readonly<Record<Kind, number>>;
  readonly failures: readonly { readonly kind: Kind; readonly error: string }[];
}

/**
 * Runs `action` while each target gets requests on new connections, on a kept-alive one and over
 * HTTP/2. Every second request is a POST, and none is repeated.
 */
export async function underLoad(
  targets: readonly Target[],
  action: () => Promise<unknown>,
): Promise<LoadResult> {
  const counts = { new: 0, kept: 0, http2: 0 };
  const failures: LoadResult["failures"][number][] = [];
  const done = new AbortController();
  const client = async (target: Target, kind: Kind): Promise<void> => {
    const agent = kind === "kept" ? new Agent({ keepAlive: true }) : undefined;
    let session: ClientHttp2Session | undefined;
    const status = async (request: Target): Promise<number> => {
      if (kind !== "http2") return (await send(request)).status;
      if (!session || session.closed || session.destroyed) session = connectHttp2(request);
      return sendHttp2(session, request);
    };
    for (let index = 0; !done.signal.aborted; index++) {
      const body = index % 2 === 0 ? undefined : "x".repeat(1000);
      const result = await status({ ...target, agent, body }).catch(String);
      counts[kind]++;
      if (result !== 200) failures.push({ kind, error: `${target.address}: ${result}` });
      await setTimeout(kind === "new" ? 100 : 25);
    }
    agent?.destroy();
    session?.destroy();
  };
  const clients = targets.flatMap((target) => KINDS.map((kind) => client(target, kind)));
  try {
    await action();
  } finally {
    done.abort();
    await Promise.all(clients);
  }
  return { counts, failures };
}

export function describeLoad({ counts, failures }: LoadResult): string {
  const failed = (kind: Kind): number => failures.filter((each) => each.kind === kind).length;
  const totals = KINDS.map((kind) => `${kind}: ${failed(kind)} of ${counts[kind]} failed`);
  const errors = failures.slice(0, 10).map(({ kind, error }) => `${kind}, ${error}`);
  return [totals.join(", "), ...errors].join("\n");
}

const PROBE_INTERVAL_MS = 200;
/** Allows the proxy one failed attempt to connect. */
const PROBE_TIMEOUT_MS = 3000;
/** The probes continue until this many rounds in a row have succeeded. */
const GOOD_ROUNDS = 10;

/**
 * Returns the `performance.now()` at which the last failed request began, or 0. Requests do not
 * wait for each other, so one that hangs hides no recovery.
 */
export async function lastFailureDuring(
  targets: readonly Target[],
  action: () => Promise<unknown>,
): Promise<number> {
  let [lastFailureMs, goodRounds] = [0, 0];
  const probe = async (): Promise<void> => {
    const startMs = performance.now();
    const requests = targets.map((each) => echo({ ...each, timeoutMs: PROBE_TIMEOUT_MS }));
    const results = await Promise.allSettled(requests);
    if (results.every(({ status }) => status === "fulfilled")) goodRounds++;
    else [lastFailureMs, goodRounds] = [Math.max(lastFailureMs, startMs), 0];
  };
  const probes: Promise<void>[] = [];
  const timer = setInterval(() => probes.push(probe()), PROBE_INTERVAL_MS);
  try {
    await action();
    const hasRecovered = () => goodRounds >= GOOD_ROUNDS;
    await until("requests succeed again", hasRecovered, { withinMs: 60_000 });
  } finally {
    clearInterval(timer);
    await Promise.all(probes);
  }
  return lastFailureMs;
}
