// An ACME order for one name. Each step follows from the server's state, so any leader can continue it.
// Source: RFC 8555, 7.4 and 7.5.

import { backoffMs } from "../../../../base/backoff.ts";
import { challengeFailureKind, responseFailureKind } from "../../core/certificates/failures.ts";
import {
  IssuanceError,
  objectsOf,
  problemOf,
  textOf,
  urlOf,
  type AcmeResponse,
  type AcmeSession,
  type Json,
  type Signer,
} from "./acme-session.ts";

const POLL = { firstMs: 200, maxMs: 5000 };
const MAX_POLL_MS = 30_000;
/** A slower order gives up its turn, and is continued later. */
const ORDER_MS = 90_000;

/** The order can no longer succeed. After any other error, it is continued. */
export class DeadOrderError extends IssuanceError {}

/** Returns the order's URL. `renewalId` names the certificate that it replaces, or is "". */
export async function placeOrder(
  session: AcmeSession,
  signer: Signer,
  name: string,
  renewalId: string,
): Promise<string> {
  const url = await session.endpoint("newOrder");
  const replaces = "renewalInfo" in (await session.directory()) ? renewalId : "";
  const payload = { identifiers: [{ type: "dns", value: name }], ...(replaces && { replaces }) };
  try {
    return urlOf((await session.post(signer, url, payload)).headers["location"], "order");
  } catch (error) {
    // After a restore, for example, the certificate may have been replaced already.
    const isUnknown = error instanceof IssuanceError && error.type === "malformed";
    if (!(isRefused(error) || isUnknown) || replaces === "") throw error;
    return placeOrder(session, signer, name, "");
  }
}

/** Returns the certificate chain. */
export async function completeOrder(
  session: AcmeSession,
  signer: Signer,
  url: string,
  csr: string,
): Promise<string> {
  const { clock } = session.deps;
  const endMs = clock.monotonicMs() + ORDER_MS;
  for (let polls = 1; ; polls++) {
    let response = await session.post(signer, url);
    if (response.json["status"] === "ready") {
      response = await session.post(signer, urlOf(response.json["finalize"], "finalize"), { csr });
    }
    const { json: order } = response;
    const status = textOf(order["status"]);
    if (status === "valid" && "certificate" in order) {
      return (await session.post(signer, urlOf(order["certificate"], "certificate"))).body;
    }
    if (status === "pending" || status === "invalid") {
      response = await authorize(session, signer, order);
      if (status === "invalid") throw orderError(order);
    }
    if (clock.monotonicMs() > endMs) {
      throw new IssuanceError({ kind: "stalled", detail: `the order is still "${status}"` });
    }
    const waitMs = Math.max(backoffMs(POLL, polls), response.retryAfterMs ?? 0);
    await clock.sleep(Math.min(waitMs, MAX_POLL_MS), session.signal);
  }
}

/** Starts the validation unless it has begun. Throws if it has failed. */
async function authorize(
  session: AcmeSession,
  signer: Signer,
  order: Json,
  isRepeat = false,
): Promise<AcmeResponse> {
  const urls: readonly unknown[] = Array.isArray(order["authorizations"])
    ? order["authorizations"]
    : [];
  const response = await session.post(signer, urlOf(urls[0], "authorization"));
  const { status, challenges } = response.json;
  if (status === "valid" || status === undefined) return response;
  const challenge = objectsOf(challenges).find(({ type }) => type === "http-01");
  // Some servers keep a failed challenge open and try it again.
  if (challenge?.["error"]) throw challengeError(challenge);
  if (status !== "pending" || order["status"] !== "pending") throw orderError(order);
  if (!challenge) {
    throw new DeadOrderError({ kind: "refused", detail: "the server offers no HTTP-01 challenge" });
  }
  if (challenge["status"] !== "pending") return response;
  try {
    return await session.post(signer, urlOf(challenge["url"], "challenge"), {});
  } catch (error) {
    // Some servers show a running validation as pending. It may have ended since the read.
    if (!isRefused(error) || isRepeat) throw error;
    return authorize(session, signer, order, true);
  }
}

function isRefused(error: unknown): boolean {
  return error instanceof IssuanceError && error.failure.kind === "refused";
}

function challengeError({ error, validationRecord }: Json): IssuanceError {
  const problem = problemOf(error);
  const address = textOf(objectsOf(validationRecord)[0]?.["addressUsed"]);
  const prefix = address === "" || problem.detail.startsWith(address) ? "" : `${address}: `;
  return new DeadOrderError({
    kind: challengeFailureKind(problem),
    detail: prefix + problem.detail,
  });
}

function orderError({ error }: Json): IssuanceError {
  const problem = problemOf(error);
  const detail = problem.detail || "the order has expired or is invalid";
  return new DeadOrderError({ kind: responseFailureKind(400, problem), detail });
}
