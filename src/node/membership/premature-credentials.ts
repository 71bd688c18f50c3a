import { OperationalError } from "../../base/errors.ts";
import { NodeRole, type RootCA } from "../../model/generated/types.ts";
import type { NodeCredentials } from "../../rpc/credentials.ts";
import { isPremature, type CertificateSubject } from "../../system/certificates.ts";
import type { Context } from "../../system/context.ts";

type Deps = Pick<Context, "certificates" | "clock">;

/** Returns the time from which both the certificate and its root are valid. */
function startMs({ certificates }: Deps, { certificate, root }: NodeCredentials): number {
  return Math.max(
    ...[certificate, root].map((pem) => certificates.validityOf(pem)?.notBeforeMs ?? 0),
  );
}

export function hasPrematureCredentials(deps: Deps, credentials: NodeCredentials): boolean {
  return startMs(deps, credentials) > deps.clock.wallMs();
}

/** Throws if a worker's credentials are not valid yet. A manager starts, and replaces its own. */
export function checkCanStart(
  deps: Deps,
  credentials: NodeCredentials,
  { role }: CertificateSubject,
): void {
  if (role === NodeRole.MANAGER || !hasPrematureCredentials(deps, credentials)) return;
  const start = new Date(startMs(deps, credentials)).toISOString();
  throw new OperationalError(
    "unauthenticated",
    `Certificate refused: it is valid only from ${start}. If this machine's clock is behind, correct it. ` +
      'Otherwise wait until then, or run "skein leave --force" here and join again',
  );
}

/**
 * Signs the parts of `credentials` again that are not valid yet. Returns undefined if `rootCa` lacks
 * a key for that. The expiry stays, so a clock that is behind does no harm.
 */
export async function backdateCredentials(
  { certificates, clock }: Deps,
  credentials: NodeCredentials,
  rootCa: RootCA | undefined,
): Promise<NodeCredentials | undefined> {
  const text = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);
  const signers = [rootCa, rootCa?.rootRotation].flatMap((each) =>
    each?.caKey.length ? { certificate: text(each.caCert), key: text(each.caKey) } : [],
  );
  const backdate = async (pem: string): Promise<string | undefined> => {
    if (!isPremature(certificates.validityOf(pem), clock.wallMs())) return pem;
    const results = await Promise.all(signers.map((signer) => certificates.backdate(signer, pem)));
    return results.find((result) => result !== undefined);
  };
  const root = await backdate(credentials.root);
  const certificate = await backdate(credentials.certificate);
  if (root === undefined || certificate === undefined) return undefined;
  return { ...credentials, root, certificate };
}
