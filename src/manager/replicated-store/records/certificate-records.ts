// Only the proxy writes these records. Entry jobs need to know which names have a certificate.

import { ManagedNameCodec, SiteCertificateCodec } from "../../../wire/generated/codecs.ts";
import type { Change, ReadTx } from "../../store/store.ts";
import { ResourceKind } from "../resources.ts";

export const MANAGED_NAME_KIND = new ResourceKind("skein.v1.ManagedName", ManagedNameCodec);
export const CERTIFICATE_KIND = new ResourceKind("skein.v1.SiteCertificate", SiteCertificateCodec);

/** Includes the names of expired certificates, so that a wrong clock changes no DNS record. */
export function certifiedNames(tx: ReadTx): readonly string[] {
  return [
    ...MANAGED_NAME_KIND.keys(tx).filter((name) => MANAGED_NAME_KIND.get(tx, name)?.current),
    ...CERTIFICATE_KIND.keys(tx).flatMap((id) => CERTIFICATE_KIND.get(tx, id)?.names ?? []),
  ];
}

export function changesCertifiedNames(change: Change): boolean {
  return MANAGED_NAME_KIND.isChangedBy(change) || CERTIFICATE_KIND.isChangedBy(change);
}
