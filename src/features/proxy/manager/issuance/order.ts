// Obtains a certificate from the ACME directory. Every step is stored before the next one begins.

import { OperationalError, errorCodeOf, messageOf } from "../../../../base/errors.ts";
import type { WriteTx } from "../../../../manager/store/store.ts";
import {
  makeStoredOrder,
  type ManagedName,
  type StoredOrder,
} from "../../../../model/generated/types.ts";
import { newId } from "../../../../system/entropy.ts";
import { HOUR_MS, MINUTE_MS, isWaiting, nextFailure } from "../../core/certificates/failures.ts";
import { changeAccount, viewAccount, type AccountView } from "./account.ts";
import { DeadOrderError, completeOrder, placeOrder } from "./acme-order.ts";
import { AcmeSession, IssuanceError } from "./acme-session.ts";
import { MANAGED_NAMES, changeName, readKey, readManagedName, storeKey } from "./records.ts";
import type { IssuanceDeps, KeyedChain } from "./seams.ts";

/** Leaders that each end before they store the order's URL must not place orders without end. */
const MAX_ATTEMPTS = 3;
/** An order that fails for longer is replaced. */
const MAX_ORDER_AGE_MS = 6 * HOUR_MS;

export async function orderCertificate(
  deps: IssuanceDeps,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  const { store, crypto, clock, log } = deps;
  const view = store.view(viewAccount);
  if (!view) return;
  const newKey = await crypto.createKey();
  const started = await store.update((tx) => startOrder(tx, deps, view, name, newKey));
  if (!started) return;
  const { keySecretId } = started.order;
  /** Fails if the issuer has changed, or the name was removed. */
  const save = (change: (tx: WriteTx, record: ManagedName) => Partial<ManagedName>) =>
    store.update((tx) => {
      const record = readManagedName(tx, name);
      if (record?.order?.keySecretId !== keySecretId) {
        throw new OperationalError("cancelled", "the order is no longer needed");
      }
      MANAGED_NAMES.write(tx, name, { ...record, ...change(tx, record) });
    });
  try {
    const session = new AcmeSession(deps, view.acme, signal);
    const { facts } = await obtain(session, view, started, (url) =>
      save(() => ({ order: { ...started.order, url } })),
    );
    await save((tx, { issuer }) => {
      endAccountFailures(tx, view, clock.wallMs());
      const next = { ...facts, keySecretId, issuer, storedMs: clock.wallMs() };
      return { next, isRequested: false, order: undefined, failure: undefined };
    });
    log.info("obtained a certificate", { hostname: name });
  } catch (error) {
    if (!(error instanceof IssuanceError) || signal.aborted) throw error;
    await save((tx, record) => recordFailure(tx, view, record, error, clock.wallMs()));
    log.warn("cannot obtain a certificate", { hostname: name, error });
  }
}

interface StartedOrder {
  readonly name: string;
  readonly order: StoredOrder;
  readonly key: string;
  readonly renewalId: string;
}

/** Continues the stored order, or stores a new one. The commit proves that this manager still leads. */
function startOrder(
  tx: WriteTx,
  { clock, entropy }: IssuanceDeps,
  { account, acme }: AccountView,
  name: string,
  newKey: string,
): StartedOrder | undefined {
  const record = readManagedName(tx, name);
  if (!record?.isRequested || record.issuer !== acme.directoryUrl) return undefined;
  let { order } = record;
  if (order?.accountUrl !== account.url) {
    const keySecretId = newId(entropy);
    storeKey(tx, keySecretId, newKey);
    order = makeStoredOrder({ keySecretId, accountUrl: account.url, startedMs: clock.wallMs() });
  }
  if (order.url === "") order = { ...order, attemptCount: order.attemptCount + 1 };
  changeName(tx, name, { order });
  const renewalId = record.current?.issuer === record.issuer ? record.current.renewalId : "";
  return { name, order, key: readKey(tx, order.keySecretId), renewalId };
}

async function obtain(
  session: AcmeSession,
  view: AccountView,
  { name, order, key, renewalId }: StartedOrder,
  saveUrl: (url: string) => Promise<void>,
): Promise<KeyedChain> {
  const { crypto, clock } = session.deps;
  const signer = { key: view.key, identity: { kid: view.account.url } };
  let { url } = order;
  if (url === "") {
    if (order.attemptCount > MAX_ATTEMPTS) {
      throw new IssuanceError({
        kind: "stalled",
        detail: "the leader changed during each attempt",
      });
    }
    url = await placeOrder(session, signer, name, renewalId);
    await saveUrl(url);
  }
  const chain = await completeOrder(session, signer, url, await crypto.createRequest(key, name));
  const refuse = (problem: string, ErrorClass = IssuanceError): never => {
    throw new ErrorClass({
      kind: "refused",
      detail: `the issued certificate is unusable: ${problem}`,
    });
  };
  const issued = await crypto.inspect(chain, key).catch((error: unknown) => {
    if (errorCodeOf(error) !== "invalidArgument") throw error;
    return refuse(messageOf(error));
  });
  if (!issued.facts.names.includes(name)) refuse("it is for another name");
  // It would be due for renewal at once.
  if (issued.facts.notAfterMs < clock.wallMs() + MINUTE_MS)
    refuse("it has expired by the leader's clock", DeadOrderError);
  return issued;
}

/** A failure that concerns all names goes to the account. */
function recordFailure(
  tx: WriteTx,
  view: AccountView,
  record: ManagedName,
  error: IssuanceError,
  nowMs: number,
): Partial<ManagedName> {
  const { failure, type } = error;
  const placed = record.order?.url && !(error instanceof DeadOrderError) ? record.order : undefined;
  switch (failure.kind) {
    case "orderLimit":
      changeAccount(tx, view, ({ orderLimit }) => ({
        orderLimit: nextFailure(orderLimit, failure, nowMs),
      }));
      return { order: placed };
    case "unavailable":
    case "account":
      changeAccount(tx, view, (account) => ({
        failure: nextFailure(account.failure, failure, nowMs),
        ...(type === "accountDoesNotExist" && { url: "" }),
      }));
      return { order: placed };
    default: {
      endAccountFailures(tx, view, nowMs);
      const mayFinish =
        failure.kind === "rateLimit" || nowMs < (placed?.startedMs ?? 0) + MAX_ORDER_AGE_MS;
      // Continuing uses up no quota, so a limit without a stated end gets the short backoff.
      const cause = placed ? { ...failure, retryAfterMs: failure.retryAfterMs ?? 0 } : failure;
      const order = mayFinish ? placed : undefined;
      return { order, failure: nextFailure(record.failure, cause, nowMs) };
    }
  }
}

/** The server has responded. A wait that a concurrent order has just stored still applies. */
function endAccountFailures(tx: WriteTx, view: AccountView, nowMs: number): void {
  changeAccount(tx, view, ({ failure, orderLimit }) => ({
    failure: isWaiting(failure, nowMs) ? failure : undefined,
    orderLimit: isWaiting(orderLimit, nowMs) ? orderLimit : undefined,
  }));
}
