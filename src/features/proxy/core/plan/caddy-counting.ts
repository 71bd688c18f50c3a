// Caddy's own metrics per host keep a series for every Host header that arrives over HTTPS, so any
// client could fill the proxy's memory. The proxy writes a sampled tally to its tmpfs instead: a log
// with only the time, the route's name, the status, the durations, and a mark on Skein's probes.

import { objectIn } from "../../../../base/json.ts";
import {
  TRAFFIC_STEP_MS,
  addTraffic,
  stepEndMs,
  addVisits,
} from "../../../../model/board/traffic.ts";
import type { SiteTraffic, Visits } from "../../../../model/generated/types.ts";
import { PROBE_AGENT } from "../../../../model/proxy/probes.ts";

export const TALLY_PATH = "/tmp/skein-tally.log";
export const MAX_TALLY_MIB = 2;
/** In each window, Caddy writes the first requests, and then every nth. Errors have windows of their own. */
const SAMPLING = { windowMs: 10_000, first: 200, thereafter: 50 };
/** Keeps one download or stream from dominating the average. */
const MAX_DURATION_MS = 10_000;
/** Caddy logs these if the client leaves before the response. */
const ABANDONED = [0, 499];
/** A client that leaves sooner has only changed its mind, unless it was made to wait. */
const PATIENCE_MS = 3000;
const ACCESS_LOG = "http.log.access";
const OMITTED = ["request", "resp_headers", "user_id", "bytes_read", "size"];

const MARKS = [
  {
    handle: [
      // Null unless the application has answered.
      { handler: "log_append", key: "app", value: "{http.reverse_proxy.upstream.latency}" },
      // Milliseconds as text. Null unless the request has waited for its site.
      { handler: "log_append", key: "waited", value: "{http.vars.waited}" },
    ],
  },
  // Any client can send this header, so it must affect only the counts.
  {
    match: [{ header: { "User-Agent": [PROBE_AGENT] } }],
    handle: [{ handler: "log_append", key: "probe", value: "yes" }],
  },
];

/** Only for requests that ask the daemon. The verdict stays empty if the client leaves before the answer. */
const QUESTION_MARKS = ["question", "verdict"].map((key) => ({
  handler: "log_append",
  key,
  value: `{http.vars.${key}}`,
}));

interface RenderedRoute {
  readonly match?: readonly {
    readonly host?: string[];
    readonly path?: string[];
    readonly header?: object;
  }[];
  readonly handle: object[];
}

interface RenderedLog {
  readonly encoder: { readonly fields: Record<string, object> };
  exclude?: string[];
}

interface RenderedServer {
  readonly routes: RenderedRoute[];
  readonly named_routes?: Record<string, RenderedRoute>;
  logs?: object;
}

interface Rendered {
  readonly logging: { readonly logs: { default: RenderedLog; tally?: object } };
  readonly apps: { http: { servers: { https: RenderedServer } } };
}

/** Takes the output of `renderCaddyConfig`. The result needs Caddy 2.8. */
export function countingConfig(config: string, filename: string): string {
  const parsed = JSON.parse(config) as Rendered;
  const { logs } = parsed.logging;
  const { https } = parsed.apps.http.servers;
  for (const { match: [{ host, path } = {}] = [], handle } of https.routes) {
    if (host)
      handle.unshift({
        handler: "log_append",
        key: "site",
        value: host.join() + (path?.[0] ?? ""),
      });
  }
  https.routes.unshift(...MARKS);
  for (const { handle } of Object.values(https.named_routes ?? {}))
    handle.unshift(...QUESTION_MARKS);
  if (!https.logs) {
    https.logs = {};
    logs.default.exclude = [ACCESS_LOG];
    // Caddy encodes each request even for a log that excludes it, and this field is the slowest.
    logs.default.encoder.fields["request>tls"] = { filter: "delete" };
  }
  const { windowMs, ...counts } = SAMPLING;
  logs.tally = {
    include: [ACCESS_LOG],
    sampling: { interval: windowMs * 1e6, ...counts },
    writer: {
      output: "file",
      filename,
      roll_size_mb: MAX_TALLY_MIB,
      roll_keep: 1,
      roll_gzip: false,
    },
    encoder: {
      format: "filter",
      wrap: { format: "json", message_key: "", name_key: "", level_key: "" },
      fields: Object.fromEntries(OMITTED.map((name) => [name, { filter: "delete" }])),
    },
  };
  return JSON.stringify(parsed);
}

/** Turns one proxy's lines into counts. It follows Caddy's sampling to find the weight of each line. */
export class Tally {
  readonly #sinceMs: number;
  readonly #errors = { endMs: 0, lines: 0 };
  readonly #others = { endMs: 0, lines: 0 };

  /** Lines before `sinceMs` were counted by an earlier process. */
  constructor(sinceMs: number) {
    this.#sinceMs = sinceMs;
  }

  count(lines: readonly string[]): readonly SiteTraffic[] {
    const sums = new Map<string, SiteTraffic>();
    for (const line of lines) {
      const part = this.#read(line);
      const key = `${part?.atMs} ${part?.name}`;
      if (!part) continue;
      const sum = sums.get(key);
      sums.set(key, { ...addTraffic(part, sum), visits: withVisit(sum?.visits ?? [], part) });
    }
    return [...sums.values()];
  }

  #read(line: string): SiteTraffic | undefined {
    const fields = objectIn(line) ?? {};
    const { ts, status, duration, site: name, app, probe } = fields;
    if (typeof ts !== "number" || typeof status !== "number" || typeof duration !== "number")
      return undefined;
    const timeMs = ts * 1000;
    const isError = status >= 500;
    const window = isError ? this.#errors : this.#others;
    if (timeMs >= window.endMs) [window.endMs, window.lines] = [timeMs + SAMPLING.windowMs, 0];
    const requests = weightOf(++window.lines);
    if (typeof name !== "string" || probe !== undefined || timeMs < this.#sinceMs) return undefined;
    // The duration of a WebSocket is that of the visit.
    const durationMs = status === 101 ? 0 : Math.min(duration * 1000, MAX_DURATION_MS);
    const atMs = stepEndMs(timeMs, TRAFFIC_STEP_MS);
    const isAbandoned = ABANDONED.includes(status);
    const waitedMs = waitedMsOf(fields, isAbandoned, duration * 1000);
    const waits = waitedMs === undefined ? 0 : requests;
    const hasGivenUp = isAbandoned && (waits > 0 || durationMs >= PATIENCE_MS);
    const errors = isError || hasGivenUp ? requests : 0;
    const answers = isError || isAbandoned || app === null ? 0 : requests;
    const longestWaitMs = Math.round(waitedMs ?? 0);
    const visit = { atMs: Math.floor(ts) * 1000, answers, failures: errors, waits, longestWaitMs };
    const visits = answers + errors > 0 ? [visit] : [];
    return { name, atMs, requests, errors, waits, waitMs: requests * durationMs, visits };
  }
}

/** Returns undefined unless the request has waited for its site. A wait for a confirmation does not count. */
function waitedMsOf(
  { waited, question, verdict }: Readonly<Record<string, unknown>>,
  isAbandoned: boolean,
  durationMs: number,
): number | undefined {
  if (isAbandoned && verdict === "" && question !== "confirm") return durationMs;
  return typeof waited === "string" && waited !== "" ? Number(waited) || 0 : undefined;
}

function withVisit(earlier: readonly Visits[], { visits: [next] }: SiteTraffic): readonly Visits[] {
  if (!next) return earlier;
  const index = earlier.findLastIndex(({ atMs }) => atMs === next.atMs);
  return index < 0 ? [...earlier, next] : earlier.with(index, addVisits(next, earlier[index]));
}

/** The last exact line also stands for the unwritten rest at the end of its window, at its average. */
function weightOf(lineNumber: number): number {
  const { first, thereafter } = SAMPLING;
  if (lineNumber === first) return thereafter / 2;
  return lineNumber > first ? thereafter : 1;
}
