// The seams of issuance for simulations: an ACME server, and JSON in place of cryptography.

import type {
  IssuanceSeams,
  SiteCrypto,
  WebRequest,
  WebResponse,
} from "../../../../../src/features/proxy/manager/issuance/seams.ts";
import type { Clock } from "../../../../../src/system/clock.ts";

export const DIRECTORY = "https://ca.test/dir";
export const DAY_MS = 86_400_000;
const LATENCY_MS = 40;
const VALIDATION_MS = 500;

interface Order {
  readonly name: string;
  validatedAtMs?: number;
  error?: object | undefined;
  chain?: string;
}

interface Jws {
  readonly header: { readonly nonce: string; readonly kid?: string };
  readonly payload: string;
}

export function problem(
  status: number,
  type: string,
  detail = type,
  retryAfter?: string,
): WebResponse {
  const body = JSON.stringify({ type: `urn:ietf:params:acme:error:${type}`, detail });
  return { status, headers: { "retry-after": retryAfter }, body };
}

export class SimAcme implements IssuanceSeams {
  readonly crypto: SiteCrypto;
  readonly orders: Order[] = [];
  readonly paths: string[] = [];
  /** The results of validations, by name. */
  readonly errors = new Map<string, { readonly type: string; readonly detail: string }>();
  /** May answer in the server's place. */
  intercept: (path: string, payload: string) => WebResponse | undefined = () => undefined;
  advisedMs: number | undefined;
  account = "https://ca.test/account/1";
  readonly #nonces = new Set<string>();
  readonly #clock: Clock;
  #serial = 0;
  #registered: string | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.crypto = {
      createKey: async () => `key${++this.#serial}`,
      describeKey: async (key) => ({ jwk: { key }, thumbprint: `thumb-${key}` }),
      signJws: async (_, header, payload) => ({ header, payload }),
      createRequest: async (key) => key,
      inspect: async (chain, key) => ({ facts: { ...(JSON.parse(chain) as Facts), chain }, key }),
      createRoot: async () => ({ certificate: `root${++this.#serial}`, key: "root key" }),
      issue: async (_, __, name) => this.chainFor([name]),
    };
  }

  get issuedCount(): number {
    return this.orders.filter(({ chain }) => chain).length;
  }

  chainFor(names: readonly string[]): string {
    const [id, nowMs] = [`cert${++this.#serial}`, Math.floor(this.#clock.wallMs())];
    return JSON.stringify({
      id,
      names,
      notBeforeMs: nowMs,
      notAfterMs: nowMs + 90 * DAY_MS,
      renewalId: id,
    });
  }

  /** A request has its effect even if the client is gone before the response. */
  readonly https = async ({ url, body }: WebRequest, signal: AbortSignal): Promise<WebResponse> => {
    const path = url.replace(/^https:\/\/[^/]+/, "");
    const jws = body === undefined ? undefined : (JSON.parse(body) as Jws);
    this.paths.push(path);
    const response = this.intercept(path, jws?.payload ?? "") ?? this.#respond(path, jws);
    await this.#clock.sleep(LATENCY_MS, signal);
    signal.throwIfAborted();
    return response;
  };

  #respond(path: string, jws: Jws | undefined): WebResponse {
    if (jws && !this.#nonces.delete(jws.header.nonce)) return problem(400, "badNonce");
    if ((jws?.header.kid ?? this.account) !== this.account)
      return problem(400, "accountDoesNotExist");
    const at = (name: string): string => `https://ca.test/${name}`;
    const [, resource = "", index] = path.split("/");
    switch (resource) {
      case "dir":
        return this.#ok({
          newNonce: at("nonce"),
          newAccount: at("account"),
          newOrder: at("new"),
          renewalInfo: at("advice"),
        });
      case "nonce":
        return this.#ok({});
      case "account": {
        const isNew = this.#registered !== this.account;
        if (isNew && jws!.payload.includes("onlyReturnExisting"))
          return problem(400, "accountDoesNotExist");
        this.#registered = this.account;
        return { ...this.#ok({}, this.account), status: isNew ? 201 : 200 };
      }
      case "advice": {
        const startMs = this.advisedMs ?? this.#clock.wallMs() + 80 * DAY_MS;
        const [start, end] = [startMs, startMs + 1000].map((ms) => new Date(ms).toISOString());
        return this.#ok({ suggestedWindow: { start, end } });
      }
      case "new": {
        const { identifiers } = JSON.parse(jws!.payload) as { identifiers: [{ value: string }] };
        return this.#ok({}, at(`order/${this.orders.push({ name: identifiers[0].value }) - 1}`));
      }
      default:
        return this.#step(resource, this.orders[Number(index)]!, (name) => at(`${name}/${index}`));
    }
  }

  #step(resource: string, order: Order, at: (name: string) => string): WebResponse {
    const nowMs = this.#clock.monotonicMs();
    if (resource === "challenge") {
      if (order.validatedAtMs !== undefined) return problem(400, "malformed");
      order.validatedAtMs = nowMs + VALIDATION_MS;
      order.error = this.errors.get(order.name);
    }
    const isDone = nowMs >= (order.validatedAtMs ?? Infinity);
    const status = !isDone ? "pending" : order.error ? "invalid" : "valid";
    if (resource === "finalize") {
      if (status !== "valid" || order.chain) return problem(403, "orderNotReady");
      order.chain = this.chainFor([order.name]);
      return this.#ok({ status: "processing" });
    }
    if (resource === "cert") return { ...this.#ok({}), body: order.chain! };
    if (resource === "order") {
      return this.#ok({
        status: status === "valid" && !order.chain ? "ready" : status,
        authorizations: [at("authz")],
        finalize: at("finalize"),
        certificate: order.chain && at("cert"),
      });
    }
    const progress = order.validatedAtMs !== undefined && !isDone ? "processing" : status;
    const challenge = { type: "http-01", url: at("challenge"), status: progress };
    return this.#ok({
      status,
      challenges: [{ ...challenge, ...(isDone && { error: order.error }) }],
    });
  }

  #ok(body: object, location?: string): WebResponse {
    const nonce = `nonce${++this.#serial}`;
    this.#nonces.add(nonce);
    return {
      status: 200,
      headers: { location, "replay-nonce": nonce },
      body: JSON.stringify(body),
    };
  }
}

type Facts = Awaited<ReturnType<SiteCrypto["inspect"]>>["facts"];
