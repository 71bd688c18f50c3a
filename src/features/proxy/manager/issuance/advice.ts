import { makeRenewalAdvice, type RenewalAdvice } from "../../../../model/generated/types.ts";
import { DAY_MS, HOUR_MS } from "../../core/certificates/failures.ts";
import { viewAccount } from "./account.ts";
import { AcmeSession, IssuanceError, objectOf, textOf } from "./acme-session.ts";
import { changeName, readManagedName } from "./records.ts";
import type { IssuanceDeps } from "./seams.ts";

const CHECK_MS = 6 * HOUR_MS;

/** Asks the directory when to renew. It answers with an early time before it revokes a certificate. */
export async function fetchAdvice(
  deps: IssuanceDeps,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  const { store, clock, log } = deps;
  const [view, record] = store.view((tx) => [viewAccount(tx), readManagedName(tx, name)] as const);
  if (!view || !record?.current) return;
  const { id, renewalId } = record.current;
  const session = new AcmeSession(deps, view.acme, signal);
  const advice = await requestAdvice(session, renewalId).catch((error: unknown) => {
    if (!(error instanceof IssuanceError) || signal.aborted) throw error;
    log.debug("no renewal information", { hostname: name, error });
    return makeRenewalAdvice({ ...record.advice, nextCheckMs: clock.wallMs() + CHECK_MS });
  });
  await store.update((tx) => {
    if (readManagedName(tx, name)?.current?.id === id) changeName(tx, name, { advice });
  });
}

/** Source: RFC 9773, 4. */
async function requestAdvice(session: AcmeSession, renewalId: string): Promise<RenewalAdvice> {
  const nowMs = session.deps.clock.wallMs();
  if (!("renewalInfo" in (await session.directory()))) {
    return makeRenewalAdvice({ nextCheckMs: nowMs + DAY_MS });
  }
  const base = (await session.endpoint("renewalInfo")).replace(/\/$/, "");
  const { json, retryAfterMs = CHECK_MS } = await session.get(`${base}/${renewalId}`);
  const { start, end } = objectOf(json["suggestedWindow"]);
  const [startMs, endMs] = [Date.parse(textOf(start)), Date.parse(textOf(end))];
  return makeRenewalAdvice({
    ...(startMs > 0 && endMs > startMs && { startMs, endMs }),
    nextCheckMs: nowMs + Math.min(Math.max(retryAfterMs, HOUR_MS), DAY_MS),
  });
}
