import type { runSigner } from "../../src/manager/ca/signer.ts";
import type { CertificateRenewer } from "../../src/node/membership/certificate-renewer.ts";
import { mapArguments, withDefaults, withMembers } from "../wrap.ts";

const none = (): undefined => undefined;

/** A caller's own `Certificates` reads no dates, so none of its certificates counts as premature. */
export function wrapRunSigner(current: typeof runSigner): typeof runSigner {
  return mapArguments(current, (deps, signal) => [
    withMembers(deps, { certificates: withDefaults(deps.certificates, { validityOf: none }) }),
    signal,
  ]);
}

export function wrapCertificateRenewer(
  current: typeof CertificateRenewer,
): typeof CertificateRenewer {
  return mapArguments(current, (deps, ...rest) => [
    withMembers(withDefaults(deps, { session: none, roots: none }), {
      certificates: withDefaults(deps.certificates, { validityOf: none }),
    }),
    ...rest,
  ]);
}
