// ACME's transport: the directory, nonces, signed requests and errors. Source: RFC 8555, 6 and 7.1.

import { OperationalError, messageOf } from "../../../../base/errors.ts";
import { objectIn } from "../../../../base/json.ts";
import { retryAfterMs } from "../../../../base/notation/retry-after.ts";
import { isRecord } from "../../../../base/object/is-record.ts";
import type { AcmeSettings } from "../../../../model/proxy/settings.ts";
import { STALL_TOLERANT, withDeadline } from "../../../../system/async/deadline.ts";
import {
  responseFailureKind,
  type AcmeProblem,
  type Failure,
} from "../../core/certificates/failures.ts";
import type { IssuanceDeps, WebRequest, WebResponse } from "./seams.ts";

const REQUEST_MS = 20_000;
const MAX_NONCE_ATTEMPTS = 8;
/** Let's Encrypt reads from replicas, which may not have a new object yet. */
const NOT_FOUND_WAITS_MS = [1000, 2000, 4000];
const MAX_URL_LENGTH = 2048;

export type Json = Readonly<Record<string, unknown>>;

export class IssuanceError extends OperationalError {
  readonly failure: Failure;
  /** The type of the server's problem document, or "". */
  readonly type: string;

  constructor(failure: Failure, type = "") {
    super("unavailable", failure.detail);
    this.failure = failure;
    this.type = type;
  }
}

export interface AcmeResponse extends WebResponse {
  /** Empty if the body is not a JSON object. */
  readonly json: Json;
  readonly retryAfterMs: number | undefined;
}

export interface Signer {
  readonly key: string;
  /** Identifies the key: by the account's URL, or by itself during the registration. */
  readonly identity: { readonly kid: string } | { readonly jwk: object };
}

/** The requests of one job, one at a time. Jobs share no nonces, and no directory gets stale. */
export class AcmeSession {
  readonly deps: IssuanceDeps;
  readonly signal: AbortSignal;
  readonly #settings: AcmeSettings;
  #directory: Json | undefined;
  #nonce: string | undefined;

  constructor(deps: IssuanceDeps, settings: AcmeSettings, signal: AbortSignal) {
    this.deps = deps;
    this.signal = signal;
    this.#settings = settings;
  }

  async directory(): Promise<Json> {
    if (this.#directory) return this.#directory;
    const url = this.#settings.directoryUrl;
    const response = await this.#send({ method: "GET", url });
    if (response.status !== 200 || typeof response.json["newOrder"] !== "string") {
      const detail = `${url} returned no ACME directory (status ${response.status})`;
      throw new IssuanceError({ kind: "unavailable", detail, retryAfterMs: response.retryAfterMs });
    }
    return (this.#directory = response.json);
  }

  async endpoint(name: string): Promise<string> {
    return urlOf((await this.directory())[name], name);
  }

  async get(url: string): Promise<AcmeResponse> {
    return successOf(await this.#send({ method: "GET", url }));
  }

  /** Without a payload, it reads the resource. */
  async post({ key, identity }: Signer, url: string, payload?: object): Promise<AcmeResponse> {
    const text = payload ? JSON.stringify(payload) : "";
    const waitsMs = [...NOT_FOUND_WAITS_MS];
    for (let attempt = 1; ; attempt++) {
      const header = { ...identity, url, nonce: await this.#takeNonce() };
      const body = JSON.stringify(await this.deps.crypto.signJws(key, header, text));
      const response = await this.#send({ method: "POST", url, body });
      const isBadNonce = problemOf(response.json).type === "badNonce";
      const waitMs = response.status === 404 ? waitsMs.shift() : undefined;
      if (waitMs !== undefined) await this.deps.clock.sleep(waitMs, this.signal);
      else if (!isBadNonce || attempt >= MAX_NONCE_ATTEMPTS) return successOf(response);
    }
  }

  async #takeNonce(): Promise<string> {
    if (this.#nonce === undefined) {
      successOf(await this.#send({ method: "HEAD", url: await this.endpoint("newNonce") }));
    }
    const nonce = this.#nonce;
    this.#nonce = undefined;
    if (nonce !== undefined) return nonce;
    throw new IssuanceError({ kind: "unavailable", detail: "the server sent no nonce" });
  }

  async #send(request: Omit<WebRequest, "serverCa">): Promise<AcmeResponse> {
    const { clock, https } = this.deps;
    const { serverCa } = this.#settings;
    this.signal.throwIfAborted();
    const send = (signal: AbortSignal) => https({ ...request, serverCa }, signal);
    const response = await withDeadline(clock, REQUEST_MS, this.signal, send, STALL_TOLERANT).catch(
      (error: unknown) => {
        const detail = `${request.url.split("/")[2]}: ${messageOf(error)}`;
        throw new IssuanceError({ kind: "unavailable", detail });
      },
    );
    this.#nonce = response.headers["replay-nonce"] ?? this.#nonce;
    const waitMs = retryAfterMs(response.headers["retry-after"], clock.wallMs());
    return { ...response, json: parseObject(response.body), retryAfterMs: waitMs };
  }
}

function successOf(response: AcmeResponse): AcmeResponse {
  const { status, json } = response;
  if (status >= 200 && status < 300) return response;
  const problem = problemOf(json);
  const detail = problem.detail || `status ${status} ${problem.type}`;
  const kind = responseFailureKind(status, problem);
  throw new IssuanceError({ kind, detail, retryAfterMs: response.retryAfterMs }, problem.type);
}

/** An order has one name, so a subproblem is the more exact description. */
export function problemOf(value: unknown): AcmeProblem {
  const outer = objectOf(value);
  const [inner = {}] = objectsOf(outer["subproblems"]);
  const typeOf = ({ type }: Json): string => textOf(type).replace(/^.*:/, "");
  return {
    type: typeOf(outer) === "compound" ? typeOf(inner) : typeOf(outer),
    detail: [outer, inner].flatMap(({ detail }) => textOf(detail) || []).join(": "),
  };
}

export function urlOf(value: unknown, field: string): string {
  const url = textOf(value);
  if (url.startsWith("https://") && url.length <= MAX_URL_LENGTH) return url;
  throw new IssuanceError({ kind: "refused", detail: `the server sent no https URL as ${field}` });
}

export function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}

export function objectOf(value: unknown): Json {
  return isRecord(value) ? value : {};
}

export function objectsOf(value: unknown): readonly Json[] {
  return Array.isArray(value) ? value.map(objectOf) : [];
}

function parseObject(text: string): Json {
  return objectIn(text) ?? {}; // A certificate, or the error page of a gateway, has no fields.
}
