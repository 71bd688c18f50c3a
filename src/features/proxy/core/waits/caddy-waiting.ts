// The leader only marks the routes. Each node adds the rules, which would not fit into the secret
// with the configuration, and need the node's socket.

import { PROBE_AGENT } from "../../../../model/proxy/probes.ts";
import { MAYBE_SAVED, READS, RETRY_AFTER_S, plainPage } from "../plan/caddy-pages.ts";
import { FLAG_PREFIX, SOCKET_NAME, type Question } from "./protocol.ts";

type Json = Record<string, unknown>;

interface Step {
  readonly match?: readonly object[];
  readonly handle: readonly Json[];
}

interface Subroute {
  readonly routes: readonly Step[];
  readonly errors?: { readonly routes: readonly Step[] };
}

export interface WaitMark {
  readonly serviceId: string;
  readonly confirms: boolean;
}

interface Rendered {
  readonly apps: { http: { servers: { https: { routes: Step[]; named_routes?: object } } } };
}

/** Any client can send this header, and gives up only its own wait. */
const PROBE = { header: { "User-Agent": [PROBE_AGENT] } };
const WRITES = { not: [READS, PROBE] };
const PAGES = { ...READS, not: [PROBE] };
const UNRELEASED_PAGES = { ...READS, not: [PROBE, verdictIs("go")] };
/** Such a page may have hung on a host that does not count as down yet. */
const SLOW = { vars_regexp: { "{http.request.duration_ms}": { pattern: "^\\d{4}" } } };
/** Leaves a subroute for its error routes. No client gets it. */
const LEAVE = { handler: "error", status_code: 599 };

/** Go notices that a client of HTTP/1 has left only once the body is read. This reads up to 100 kB. */
const READ_SMALL_BODY = {
  match: [{ header_regexp: { "Content-Length": { pattern: "^\\d{1,5}$" } } }],
  handle: [
    { handler: "vars", body: "{http.request.body}" },
    { handler: "vars", body: "" },
  ],
};

const AWAY = "This site is briefly unavailable.";
const NOT_SENT = plainPage(503, `${AWAY} Nothing was saved: please send it again in a moment.`);
const RELOADS = plainPage(503, `${AWAY} This page reloads by itself.`, {
  Refresh: [RETRY_AFTER_S],
});
const UNKNOWN: readonly Step[] = [
  // Cloudflare replaces a 504 with its own page, and the visitor would order again.
  { match: [{ header: { "Cf-Ray": ["*"] } }], handle: [plainPage(500, MAYBE_SAVED)] },
  { handle: [plainPage(504, MAYBE_SAVED)] },
];

/** Precedes the forwarding. A proxy without the rules must not answer for a site with `confirm`. */
export function waitMark({ serviceId, confirms }: WaitMark): readonly object[] {
  const refusal = subroute({
    match: [WRITES],
    handle: [{ handler: "static_response", status_code: 503 }],
  });
  return [
    { handler: "vars", [confirms ? "confirms" : "waits"]: serviceId },
    ...(confirms ? [refusal] : []),
  ];
}

/** Takes the output of `renderCaddyConfig`. The result needs Caddy 2.11, and the daemon's files in `directory`. */
export function waitingConfig(config: string, directory: string): string {
  const parsed = JSON.parse(config) as Rendered;
  const { https } = parsed.apps.http.servers;
  https.routes = https.routes.map((route) => {
    const at = route.handle.findIndex((each) => each["waits"] ?? each["confirms"]);
    const mark = route.handle[at];
    if (!mark) return route;
    const serviceId = String(mark["waits"] ?? mark["confirms"]);
    const forward = route.handle.at(-1) as unknown as Subroute;
    const steps = withWaits(forward.routes, { serviceId, confirms: "confirms" in mark }, directory);
    return { ...route, handle: [...route.handle.slice(0, at), subroute(...steps)] };
  });
  const socket = `unix/${directory}/${SOCKET_NAME}`;
  https.named_routes = {
    ask: { handle: [asking(socket, {})] },
    // Without the daemon, nothing can be confirmed.
    insist: { handle: [asking(socket, { try_duration: "45s", try_interval: "200ms" })] },
  };
  return JSON.stringify(parsed);
}

/** `steps` are those of `forward`: gRPC if any, repeatable requests, and all others. */
function withWaits(steps: readonly Step[], mark: WaitMark, directory: string): readonly Step[] {
  const { serviceId, confirms } = mark;
  const flag = { file: { root: directory, try_files: [`/${FLAG_PREFIX}${serviceId}`] } };
  const isRepeatable = (step: Step): boolean => step === steps.at(-2);
  const others = steps.map((step) =>
    isRepeatable(step) ? withRepeat(step, serviceId, flag) : step,
  );
  if (!confirms) {
    const hold = subroute({
      match: [flag],
      handle: [
        subroute(READ_SMALL_BODY, { handle: ask("enter", serviceId) }, after("refuse", NOT_SENT)),
      ],
    });
    return [{ match: [WRITES], handle: [hold] }, ...others];
  }
  const confirm = [
    { handle: ask("confirm", serviceId, "insist") },
    after("go", { handler: "copy_response" }),
    ...UNKNOWN,
  ];
  const write = subroute(
    READ_SMALL_BODY,
    { handle: ask("begin", serviceId, "insist") },
    { match: [{ not: [verdictIs("go")] }], handle: [NOT_SENT] },
    ...steps.filter((step) => !isRepeatable(step)).map((step) => onStatus(step, [2, 3], confirm)),
  );
  return [{ match: [WRITES], handle: [write] }, ...others];
}

/** A page gets its usual two attempts, and one more if the daemon has held it back after the second. */
function withRepeat(step: Step, serviceId: string, flag: object): Step {
  const twice = step.handle[0] as unknown as Required<Subroute>;
  const again = ask("again", serviceId);
  const afterError = [
    { handle: [{ handler: "vars", verdict: "" }] },
    {
      match: [
        { ...PAGES, ...flag },
        { ...PAGES, ...SLOW },
      ],
      handle: again,
    },
    after("go", LEAVE),
    after("refuse", RELOADS),
    { handle: [{ handler: "copy_response" }] },
  ];
  // Otherwise all pages of the last 10 s would redial, and reach the new container together.
  const afterFirst = [
    { match: [{ ...UNRELEASED_PAGES, ...flag }], handle: again },
    after("refuse", RELOADS),
  ];
  const afterSecond = [
    {
      handle: [
        { handler: "vars", status: "{http.error.status_code}", cause: "{http.error.message}" },
      ],
    },
    { match: [UNRELEASED_PAGES], handle: again },
    after("go", subroute(...twice.errors.routes)),
    after("refuse", RELOADS),
    {
      handle: [{ handler: "error", status_code: "{http.vars.status}", error: "{http.vars.cause}" }],
    },
  ];
  const attempt = (steps: readonly Step[], errors: readonly Step[]): Json => ({
    ...subroute(...steps.map((each) => onStatus(each, [5], afterError))),
    errors: { routes: errors },
  });
  const reset = { handler: "vars", verdict: "" };
  const second = attempt(twice.errors.routes, afterSecond);
  return { ...step, handle: [attempt(twice.routes, [...afterFirst, { handle: [reset, second] }])] };
}

function onStatus(attempt: Step, classes: readonly number[], routes: readonly Step[]): Step {
  const handleResponse = [{ match: { status_code: classes }, routes }];
  return { ...attempt, handle: [{ ...attempt.handle[0], handle_response: handleResponse }] };
}

/** Sets the variable `verdict`, which stays empty if the daemon does not answer. */
function ask(question: Question, service: string, name = "ask"): readonly Json[] {
  return [
    {
      handler: "vars",
      question,
      service,
      verdict: "",
      ...(question !== "confirm" && { generation: "" }),
    },
    { handler: "invoke", name },
  ];
}

/**
 * Always ends with an error, after which the request continues. Otherwise the later handlers would run
 * inside this one: they would copy the daemon's response, and an error there would run them again.
 */
function asking(socket: string, retries: object): Json {
  const header = (name: string): string => `{http.reverse_proxy.header.${name}}`;
  const query =
    "service={http.vars.service}&age={http.request.duration_ms}&generation={http.vars.generation}";
  const answer = { handler: "vars", verdict: header("Verdict"), generation: header("Generation") };
  const waited = { handler: "vars", waited: header("Waited") };
  const request = {
    handler: "reverse_proxy",
    upstreams: [{ dial: socket }],
    rewrite: { method: "GET", uri: `/{http.vars.question}?${query}` },
    headers: { request: { delete: ["*"] } },
    load_balancing: retries,
    handle_response: [
      { match: { headers: { Waited: ["*"] } }, routes: [{ handle: [answer, waited, LEAVE] }] },
      { routes: [{ handle: [answer, LEAVE] }] },
    ],
  };
  return { ...subroute({ handle: [request] }), errors: { routes: [] } };
}

function after(verdict: string, handler: Json): Step {
  return { match: [verdictIs(verdict)], handle: [handler] };
}

function verdictIs(verdict: string): object {
  return { vars: { verdict: [verdict] } };
}

function subroute(...routes: readonly Step[]): Json {
  return { handler: "subroute", routes };
}
