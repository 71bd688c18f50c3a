// The client for servers outside the cluster: chats, monitors, ACME, registries and mirrors.

import { Agent as HttpAgent, type IncomingMessage } from "node:http";
import { Agent as HttpsAgent } from "node:https";
import { unescape } from "node:querystring";
import { urlToHttpOptions } from "node:url";
import { OperationalError, errnoOf, messageOf } from "../../base/errors.ts";
import { SKEIN_VERSION } from "../../base/version.ts";
import { inheritedVariables } from "../../system/real/child-inputs.ts";
import { send, transportTo } from "../engine-api/http-client.ts";
import { hostTrust, type Variables } from "./authorities.ts";

/** Node.js gives each address 250 ms by default, which is too little for a distant server. */
const ADDRESS_MS = 3000;
const SILENCE_MS = 60_000;
const VARIABLES = /^((https?|no)_proxy|SSL_CERT_FILE|NODE_EXTRA_CA_CERTS)$/i;
const LOOPBACK = /^(localhost|127(\.\d+){3}|\[::1\])$/;

export interface OutgoingRequest {
  readonly signal: AbortSignal;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
  readonly silenceMs?: number;
  /** How many to follow. Each gets the same headers and body. */
  readonly redirects?: number;
  /** Trusted in addition to the host's. */
  readonly authorities?: readonly string[];
  /** Trusted in place of all others. */
  readonly onlyAuthority?: string | undefined;
  /** Names the proxy and the authorities. Defaults to the environment of this process. */
  readonly env?: Variables;
}

/** Resolves with any status. A login in the URL is sent as Basic authentication. No error contains a login or path. */
export async function requestUrl(url: URL, request: OutgoingRequest): Promise<IncomingMessage> {
  const response = await requestOnce(url, request).catch((cause: unknown) => {
    throw new OperationalError("unavailable", causeText(cause), { cause });
  });
  const { redirects = 0 } = request;
  const { statusCode = 0, headers } = response;
  if (redirects === 0 || Math.floor(statusCode / 100) !== 3 || !headers.location) return response;
  response.destroy();
  return requestUrl(new URL(headers.location, url), { ...request, redirects: redirects - 1 });
}

async function requestOnce(url: URL, request: OutgoingRequest): Promise<IncomingMessage> {
  const { method, headers, body, signal, silenceMs = SILENCE_MS } = request;
  const { protocol, hostname, port } = urlToHttpOptions(new URL(url.origin));
  const auth = url.username || url.password ? unescape(`${url.username}:${url.password}`) : null;
  const agent = await agentFor(url, request);
  return new Promise((resolve, reject) => {
    // Node.js does not report an abort while it waits for a proxy's tunnel.
    const abort = (): void => reject(new OperationalError("unavailable", "it does not answer"));
    signal.addEventListener("abort", abort);
    void send(transportTo({ protocol, hostname, port, auth, agent }), {
      method,
      path: url.pathname + url.search,
      headers: { "user-agent": `skein/${SKEIN_VERSION}`, ...headers },
      bytes: body === undefined ? undefined : Buffer.from(body),
      idleTimeout: { ms: silenceMs, message: "it does not answer" },
      signal,
    })
      .then(resolve, reject)
      .finally(() => signal.removeEventListener("abort", abort));
  });
}

async function agentFor(url: URL, request: OutgoingRequest): Promise<HttpAgent> {
  const { env = inheritedVariables(VARIABLES), authorities = [], onlyAuthority } = request;
  const options = {
    autoSelectFamilyAttemptTimeout: ADDRESS_MS,
    ...(!LOOPBACK.test(url.hostname) && { proxyEnv: env }),
  };
  if (url.protocol !== "https:") return new HttpAgent(options);
  if (onlyAuthority) return new HttpsAgent({ ...options, ca: onlyAuthority });
  return new HttpsAgent({ ...options, secureContext: await hostTrust(env, authorities) });
}

function causeText(error: unknown): string {
  // A name with several addresses fails once for each.
  if (error instanceof AggregateError) return error.errors.map(causeText).join("; ");
  if (errnoOf(error) === "ECONNRESET") return "the connection was closed";
  // The errors about a proxy quote its URL, which may contain a password.
  if (errnoOf(error) === "ERR_PROXY_INVALID_CONFIG") return "HTTPS_PROXY or HTTP_PROXY is invalid";
  return messageOf(error)
    .replace(/\/\/\S*@/g, "//")
    .trim();
}
