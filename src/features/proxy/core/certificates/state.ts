import { fnv1a } from "../../../../base/bytes/fnv.ts";
import type {
  AcmeAccount,
  IssuanceFailure,
  ManagedName,
  SiteCertificate,
} from "../../../../model/generated/types.ts";
import { retryAtMs } from "./failures.ts";
import {
  OWN,
  isDirectory,
  isSupplied,
  issuerFor,
  ownCertificateFor,
  type IssuerSettings,
} from "./issuers.ts";

/** The stored records, without keys. */
export interface StoredCertificates {
  readonly account: AcmeAccount | undefined;
  readonly managed: ReadonlyMap<string, ManagedName>;
  readonly own: readonly SiteCertificate[];
}

/** Input of all decisions about certificates. */
export interface CertificateState extends StoredCertificates {
  readonly settings: IssuerSettings;
  /** The host names of all routes. */
  readonly hosts: readonly string[];
  /** True if every running proxy answers the account's challenges. */
  readonly answersChallenges: boolean;
  /** The names that an entry job is about to write. */
  readonly awaitingDns: readonly string[];
  /** The domains of tokens for previews. */
  readonly previewDomains: readonly string[];
}

export function certificateFor(
  { own, managed }: StoredCertificates,
  name: string,
  nowMs: number,
): SiteCertificate | undefined {
  return ownCertificateFor(own, name, nowMs) ?? managed.get(name)?.current;
}

/** Returns the issuer of each name whose certificates Skein must obtain. */
export function wantedIssuers(state: CertificateState): ReadonlyMap<string, string> {
  const issuers = state.hosts
    .filter((name) => !isSupplied(state.own, name))
    .map((name) => [name, issuerFor(name, state.settings)] as const);
  return new Map(issuers.filter(([, issuer]) => issuer !== OWN));
}

/** Returns the account without a registration and failures that belong to earlier settings. */
export function currentAccount({
  account,
  settings,
}: Pick<CertificateState, "account" | "settings">): AcmeAccount | undefined {
  const settingsHash = fnv1a(JSON.stringify(settings.acme)).toString(16);
  if (!account || account.settingsHash === settingsHash) return account;
  return { ...account, settingsHash, url: "", failure: undefined, orderLimit: undefined };
}

/** Returns the failure, of the name or of the account, that delays the name's next attempt most. */
export function obstacleOf(
  state: CertificateState,
  { issuer, order, failure }: ManagedName,
  nowMs: number,
): IssuanceFailure | undefined {
  const account = isDirectory(issuer) ? currentAccount(state) : undefined;
  return [failure, account?.failure, order?.url ? undefined : account?.orderLimit]
    .filter((each) => each !== undefined)
    .sort((a, b) => retryAtMs(b, nowMs) - retryAtMs(a, nowMs))[0];
}
