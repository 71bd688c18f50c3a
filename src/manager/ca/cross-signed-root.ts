import { NodeRole, type Node, type RootCA } from "../../model/generated/types.ts";
import type { Certificates } from "../../system/certificates.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";

const PEM_END = "-----END CERTIFICATE-----\n";

/** Limits the number of node certificates to verify. Managers are searched first. */
const MAX_SEARCHED = 100;

/**
 * Returns the current root cross-signed by the previous root, or "" if no node still trusts the
 * previous root. A node that was offline when the rotation ended needs it to verify renewed manager
 * certificates. The cluster object does not store it, so it is extracted from a node's certificate
 * chain.
 */
export async function crossSignedRoot(
  certificates: Pick<Certificates, "inspect">,
  { caCert }: RootCA,
  nodes: readonly Node[],
): Promise<string> {
  const root = textOf(caCert);
  const trusted = nodes
    .map(({ description }) => description?.tlsInfo?.trustRoot)
    .filter((trustRoot) => trustRoot && !deepEqual(trustRoot, caCert))
    .map(textOf);
  const older = new Set(trusted.filter((each) => each !== "" && each !== root));
  if (older.size === 0) return "";
  const managersFirst = [
    ...nodes.filter(({ role }) => role === NodeRole.MANAGER),
    ...nodes.filter(({ role }) => role !== NodeRole.MANAGER),
  ];
  const candidates = managersFirst
    .map(({ certificate }) => textOf(certificate?.certificate))
    .filter((pem) => intermediatesOf(pem) !== "");
  for (const pem of candidates.slice(0, MAX_SEARCHED)) {
    for (const previous of older) {
      const isByRoot = await verifies(certificates, pem, root);
      if (isByRoot && (await verifies(certificates, pem, previous))) return intermediatesOf(pem);
    }
  }
  return "";
}

/** Returns the chain without its leaf certificate. */
function intermediatesOf(pem: string): string {
  const end = pem.indexOf(PEM_END);
  return end < 0 ? "" : pem.slice(end + PEM_END.length);
}

async function verifies(
  certificates: Pick<Certificates, "inspect">,
  pem: string,
  root: string,
): Promise<boolean> {
  try {
    await certificates.inspect(pem, root);
    return true;
  } catch {
    return false; // Expired, or signed by another root.
  }
}

function textOf(bytes: Uint8Array | undefined): string {
  return new TextDecoder().decode(bytes);
}
