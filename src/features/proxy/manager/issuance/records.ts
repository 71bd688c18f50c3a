import { deepEqual } from "../../../../base/object/deep-equal.ts";
import {
  CERTIFICATE_KIND,
  MANAGED_NAME_KIND,
} from "../../../../manager/replicated-store/records/certificate-records.ts";
import { ResourceKind } from "../../../../manager/replicated-store/resources.ts";
import type { Change, ReadTx, WriteTx } from "../../../../manager/store/store.ts";
import {
  makeAnnotations,
  makeSecret,
  makeSecretSpec,
  type AcmeAccount,
  type ManagedName,
  type SiteCertificate,
} from "../../../../model/generated/types.ts";
import { AcmeAccountCodec } from "../../../../wire/generated/codecs.ts";
import { certificateFor, type StoredCertificates } from "../../core/certificates/state.ts";

/** Records that refer to private keys. A key is deleted with the last reference to it. */
class KeyedRecords<T> {
  readonly #kind: ResourceKind<T>;
  readonly #keyIdsOf: (record: T) => readonly (string | undefined)[];

  constructor(kind: ResourceKind<T>, keyIdsOf: (record: T) => readonly (string | undefined)[]) {
    this.#kind = kind;
    this.#keyIdsOf = keyIdsOf;
  }

  get(tx: ReadTx, id: string): T | undefined {
    return this.#kind.get(tx, id);
  }

  all(tx: ReadTx): readonly T[] {
    return this.#kind.keys(tx).flatMap((id) => this.get(tx, id) ?? []);
  }

  /** Removes the record if `record` is undefined. */
  write(tx: WriteTx, id: string, record: T | undefined): void {
    const before = this.get(tx, id);
    if (deepEqual(before, record)) return;
    if (record) this.#kind.put(tx, id, record);
    else this.#kind.remove(tx, id);
    const kept = record ? this.#keyIdsOf(record) : [];
    for (const keyId of before ? this.#keyIdsOf(before) : []) {
      if (keyId && !kept.includes(keyId) && tx.secrets.get(keyId)) tx.remove("secret", keyId);
    }
  }

  isChangedBy(change: Change): boolean {
    return this.#kind.isChangedBy(change);
  }
}

const keyIdOf = ({ keySecretId }: { readonly keySecretId: string }): string[] => [keySecretId];

/** By host name. */
export const MANAGED_NAMES = new KeyedRecords<ManagedName>(
  MANAGED_NAME_KIND,
  ({ current, next, order }) => [current, next, order].map((each) => each?.keySecretId),
);
/** The users' certificates by id, and the cluster CA's root under `ROOT_ID`. */
export const CERTIFICATES = new KeyedRecords<SiteCertificate>(CERTIFICATE_KIND, keyIdOf);
export const ROOT_ID = "root";
/** One record, under `ACCOUNT_ID`. */
export const ACCOUNTS = new KeyedRecords<AcmeAccount>(
  new ResourceKind("skein.v1.AcmeAccount", AcmeAccountCodec),
  keyIdOf,
);
export const ACCOUNT_ID = "account";

/** The caller must refer to `id` in a record of the same transaction. */
export function storeKey(tx: WriteTx, id: string, pem: string): void {
  const annotations = makeAnnotations({ name: `skein-proxy-key-${id}` });
  const spec = makeSecretSpec({ annotations, data: new TextEncoder().encode(pem) });
  tx.create("secret", makeSecret({ id, spec, internal: true }));
}

export function readKey(tx: ReadTx, id: string): string {
  return new TextDecoder().decode(tx.secrets.get(id)?.spec.data);
}

/** Treats a record without its key as missing: an older manager lets users delete any secret. */
export function withKey<T extends { readonly keySecretId: string }>(
  tx: ReadTx,
  record: T | undefined,
): T | undefined {
  return record && tx.secrets.get(record.keySecretId) ? record : undefined;
}

export function readAccount(tx: ReadTx): AcmeAccount | undefined {
  return withKey(tx, ACCOUNTS.get(tx, ACCOUNT_ID));
}

export function readManagedName(tx: ReadTx, name: string): ManagedName | undefined {
  const record = MANAGED_NAMES.get(tx, name);
  if (!record) return undefined;
  const [current, next] = [withKey(tx, record.current), withKey(tx, record.next)];
  return { ...record, current, next, order: withKey(tx, record.order) };
}

export function changeName(tx: WriteTx, name: string, fields: Partial<ManagedName>): void {
  const record = readManagedName(tx, name);
  if (record) MANAGED_NAMES.write(tx, name, { ...record, ...fields });
}

export function storedCertificates(tx: ReadTx): StoredCertificates {
  const managed = MANAGED_NAMES.all(tx).flatMap(({ name }) => readManagedName(tx, name) ?? []);
  return {
    account: readAccount(tx),
    managed: new Map(managed.map((record) => [record.name, record])),
    own: CERTIFICATES.all(tx).filter((each) => each.id !== ROOT_ID && withKey(tx, each)),
  };
}

export interface ServedCertificate {
  readonly id: string;
  /** The requested names for which this certificate was chosen. */
  readonly hostNames: readonly string[];
  /** Both in PEM. */
  readonly chain: string;
  readonly key: string;
}

/** The order follows `hostNames`. A name without a certificate is left out. */
export function servedCertificates(
  tx: ReadTx,
  hostNames: readonly string[],
  nowMs: number,
): readonly ServedCertificate[] {
  const stored = storedCertificates(tx);
  const served = new Map<SiteCertificate, string[]>();
  for (const name of hostNames) {
    const certificate = certificateFor(stored, name, nowMs);
    if (certificate) served.set(certificate, [...(served.get(certificate) ?? []), name]);
  }
  return Array.from(served, ([{ id, chain, keySecretId }, names]) => ({
    id,
    hostNames: names,
    chain,
    key: readKey(tx, keySecretId),
  }));
}

export function accountThumbprint(tx: ReadTx): string | undefined {
  return readAccount(tx)?.thumbprint;
}

/** True for every change of a record, also if the served certificates stay the same. */
export function changesServedCertificates(change: Change): boolean {
  return [MANAGED_NAMES, CERTIFICATES, ACCOUNTS].some((records) => records.isChangedBy(change));
}
