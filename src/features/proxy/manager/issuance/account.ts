import type { ReadTx, WriteTx } from "../../../../manager/store/store.ts";
import { makeAcmeAccount, type AcmeAccount } from "../../../../model/generated/types.ts";
import { proxySettings, type AcmeSettings } from "../../../../model/proxy/settings.ts";
import { newId } from "../../../../system/entropy.ts";
import { isRateLimit, nextFailure } from "../../core/certificates/failures.ts";
import { currentAccount } from "../../core/certificates/state.ts";
import { AcmeSession, IssuanceError, urlOf } from "./acme-session.ts";
import { ACCOUNTS, ACCOUNT_ID, readAccount, readKey, storeKey } from "./records.ts";
import type { IssuanceDeps } from "./seams.ts";

/** The account as a job has found it at its start. */
export interface AccountView {
  readonly account: AcmeAccount;
  readonly key: string;
  readonly acme: AcmeSettings;
}

export function viewAccount(tx: ReadTx): AccountView | undefined {
  const settings = proxySettings(tx.clusters.all()[0]);
  const account = settings && currentAccount({ account: readAccount(tx), settings });
  return account && { account, key: readKey(tx, account.keySecretId), acme: settings.acme };
}

/** Does nothing if the settings have changed since `view`. */
export function changeAccount(
  tx: WriteTx,
  view: AccountView,
  change: (account: AcmeAccount) => Partial<AcmeAccount>,
): void {
  const account = viewAccount(tx)?.account;
  if (account?.settingsHash !== view.account.settingsHash) return;
  ACCOUNTS.write(tx, ACCOUNT_ID, { ...account, ...change(account) });
}

export async function createAccountKey({ store, crypto, entropy }: IssuanceDeps): Promise<void> {
  const key = await crypto.createKey();
  const { thumbprint } = await crypto.describeKey(key);
  await store.update((tx) => {
    if (readAccount(tx)) return;
    const keySecretId = newId(entropy);
    storeKey(tx, keySecretId, key);
    ACCOUNTS.write(tx, ACCOUNT_ID, makeAcmeAccount({ keySecretId, thumbprint }));
  });
}

/** Registering a key again returns its account, so this is safe to repeat. */
export async function register(deps: IssuanceDeps, _: string, signal: AbortSignal): Promise<void> {
  const { store, clock, log } = deps;
  const view = store.view(viewAccount);
  if (!view) return;
  try {
    const url = await requestAccount(new AcmeSession(deps, view.acme, signal), view);
    await store.update((tx) => changeAccount(tx, view, () => ({ url })));
    log.info("registered the ACME account", { address: url });
  } catch (error) {
    if (!(error instanceof IssuanceError) || signal.aborted) throw error;
    const cause = isTemporary(error)
      ? error.failure
      : ({ ...error.failure, kind: "account" } as const);
    await store.update((tx) =>
      changeAccount(tx, view, ({ failure }) => ({
        failure: nextFailure(failure, cause, clock.wallMs()),
      })),
    );
    log.warn("cannot register the ACME account", { error });
  }
}

function isTemporary({ failure }: IssuanceError): boolean {
  return failure.kind === "unavailable" || isRateLimit(failure);
}

/** Source: RFC 8555, 7.3. */
async function requestAccount(session: AcmeSession, view: AccountView): Promise<string> {
  const { key, acme } = view;
  const { jwk } = await session.deps.crypto.describeKey(key);
  const endpoint = await session.endpoint("newAccount");
  const contact = acme.email === undefined ? undefined : [`mailto:${acme.email}`];
  const post = (payload: object) => session.post({ key, identity: { jwk } }, endpoint, payload);
  const create = async (error: unknown) => {
    if (!(error instanceof IssuanceError) || isTemporary(error)) throw error;
    const externalAccountBinding = await bindingOf(session.deps, acme, endpoint, jwk);
    return post({ contact, termsOfServiceAgreed: true, externalAccountBinding });
  };
  // The lookup comes first, because a binding may expire or work only once.
  const { status, headers } = await post({ onlyReturnExisting: true }).catch(create);
  const kid = urlOf(headers["location"], "account");
  // An existing account has kept its contact. Not every server can change it.
  if (status === 200) {
    await session
      .post({ key, identity: { kid } }, kid, { contact: contact ?? [] })
      .catch((error: unknown) => session.deps.log.warn("cannot change the contact", { error }));
  }
  return kid;
}

async function bindingOf(
  { store, crypto }: IssuanceDeps,
  { externalAccount }: AcmeSettings,
  url: string,
  jwk: object,
): Promise<object | undefined> {
  if (!externalAccount) return undefined;
  const { keyId, secretName } = externalAccount;
  const secret = store.view((tx) => tx.secrets.byName(secretName));
  const hmac = new TextDecoder().decode(secret?.spec.data).trim();
  if (!/^[\w+/-]{2,1024}={0,2}$/.test(hmac)) {
    const detail = `the secret ${secretName} must exist and contain the HMAC key in base64url`;
    throw new IssuanceError({ kind: "account", detail });
  }
  return crypto.signJws({ hmac }, { kid: keyId, url }, JSON.stringify(jwk));
}
