// The CA for private names. It is separate from the nodes' CA, so a browser that trusts it trusts no node.

import type { ReadTx, UpdateOptions } from "../../../../manager/store/store.ts";
import { makeSiteCertificate } from "../../../../model/generated/types.ts";
import type { SigningRoot } from "../../../../system/certificates.ts";
import { newId } from "../../../../system/entropy.ts";
import { CLUSTER_CA } from "../../core/certificates/issuers.ts";
import {
  CERTIFICATES,
  ROOT_ID,
  changeName,
  readKey,
  readManagedName,
  storeKey,
  withKey,
} from "./records.ts";
import type { IssuanceDeps } from "./seams.ts";

function readRoot(tx: ReadTx): SigningRoot | undefined {
  const root = withKey(tx, CERTIFICATES.get(tx, ROOT_ID));
  return root && { certificate: root.chain, key: readKey(tx, root.keySecretId) };
}

/** Creates the root at its first use. */
export async function clusterRoot(
  deps: IssuanceDeps,
  options?: UpdateOptions,
): Promise<SigningRoot> {
  const { store, crypto, entropy } = deps;
  const stored = store.view(readRoot);
  if (stored) return stored;
  const root = await crypto.createRoot();
  return store.update((tx) => {
    const concurrent = readRoot(tx);
    if (concurrent) return concurrent;
    const keySecretId = newId(entropy);
    storeKey(tx, keySecretId, root.key);
    const record = { id: ROOT_ID, chain: root.certificate, keySecretId, issuer: CLUSTER_CA };
    CERTIFICATES.write(tx, ROOT_ID, makeSiteCertificate(record));
    return root;
  }, options);
}

export async function signCertificate(deps: IssuanceDeps, name: string): Promise<void> {
  const { store, crypto, clock, entropy, log } = deps;
  const root = await clusterRoot(deps);
  const key = await crypto.createKey();
  const { facts } = await crypto.inspect(await crypto.issue(root, key, name), key);
  await store.update((tx) => {
    const record = readManagedName(tx, name);
    if (!record?.isRequested || record.issuer !== CLUSTER_CA) return;
    const keySecretId = newId(entropy);
    storeKey(tx, keySecretId, key);
    const next = { ...facts, keySecretId, issuer: CLUSTER_CA, storedMs: clock.wallMs() };
    changeName(tx, name, { next, isRequested: false });
  });
  log.info("signed a certificate", { hostname: name });
}
