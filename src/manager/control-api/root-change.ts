import { OperationalError, messageOf } from "../../base/errors.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";
import {
  makeCAConfig,
  makeRootRotation,
  type CAConfig,
  type Node,
  type RootCA,
} from "../../model/generated/types.ts";
import type { Certificates, SigningRoot } from "../../system/certificates.ts";
import type { ControlDeps } from "./control-deps.ts";
import { invalid, unimplemented } from "../validation/refuse.ts";

/** A new root must be valid for at least a year. Source: swarmkit, minRootExpiration. */
const MIN_VALIDITY_MS = 365 * 24 * 3_600_000;
const BEGIN_CERTIFICATE = "-----BEGIN CERTIFICATE-----";

/**
 * Applies a CA config to the root. It may start a rotation to a generated or supplied root.
 * Supplying the current root cancels a rotation in progress.
 * Source: swarmkit manager/controlapi/ca_rotation.go.
 */
export async function rootFor(
  { certificates, clock }: Pick<ControlDeps, "certificates" | "clock">,
  { rootCa, nodes }: { readonly rootCa: RootCA | undefined; readonly nodes: readonly Node[] },
  config: CAConfig = makeCAConfig(),
): Promise<RootCA | undefined> {
  const { externalCas, signingCaCert, signingCaKey, forceRotate: lastForcedRotation } = config;
  if (externalCas.length > 0) {
    unimplemented("external certificate authorities are not supported yet");
  }
  const isCertificate = textOf(signingCaCert).includes(BEGIN_CERTIFICATE);
  if (signingCaKey.length > 0 && !isCertificate) {
    invalid("if a signing CA key is provided, the signing CA cert must also be provided");
  }
  if (signingCaCert.length === 0) {
    if (!rootCa || rootCa.lastForcedRotation === lastForcedRotation) return rootCa;
    checkAllTrustRoot(rootCa, nodes);
    const next = await certificates.createRoot();
    return { ...(await startRotation(certificates, rootCa, next)), lastForcedRotation };
  }
  if (!rootCa) return rootCa;
  const next = { certificate: textOf(signingCaCert), key: textOf(signingCaKey) };
  if (next.key === "") {
    unimplemented(
      "CAConfig.SigningCAKey: a root certificate without its key needs an external certificate " +
        "authority, which is not supported yet",
    );
  }
  const { certificate, notAfterMs, publicKey } = await readRoot(certificates, next);
  if (notAfterMs < clock.wallMs() + MIN_VALIDITY_MS) {
    invalid("CA certificate expires too soon: it must be valid for at least another year");
  }
  const [caCert, caKey] = [bytesOf(certificate), signingCaKey];
  if (deepEqual(caCert, rootCa.caCert)) {
    return { ...rootCa, caKey, rootRotation: undefined, lastForcedRotation };
  }
  if (rootCa.rootRotation && deepEqual(caCert, rootCa.rootRotation.caCert)) {
    return { ...rootCa, rootRotation: { ...rootCa.rootRotation, caKey }, lastForcedRotation };
  }
  const currentRoot = await certificates.inspectRoot(textOf(rootCa.caCert));
  if (deepEqual(publicKey, currentRoot.publicKey)) {
    invalid("CAConfig.SigningCACert: it must not reuse the key of the current root");
  }
  checkAllTrustRoot(rootCa, nodes);
  const wanted = { certificate, key: next.key };
  return { ...(await startRotation(certificates, rootCa, wanted)), lastForcedRotation };
}

/**
 * Only the current root cross-signs the new one. A node that still trusts an earlier root could not
 * verify any manager after another rotation.
 */
function checkAllTrustRoot({ caCert }: RootCA, nodes: readonly Node[]): void {
  const currentRoot = withoutSpaces(textOf(caCert));
  const outdatedNodes = nodes.filter(({ description }) => {
    const trusted = withoutSpaces(textOf(description?.tlsInfo?.trustRoot ?? caCert));
    return trusted !== "" && trusted !== currentRoot;
  });
  if (outdatedNodes.length === 0) return;
  const names = outdatedNodes
    .map(({ id, description: { hostname = "" } = {} }) => hostname || id)
    .join(", ");
  throw new OperationalError(
    "failedPrecondition",
    `Cannot replace the root certificate yet: ${names} has not received the current one. ` +
      "Wait until the node is back, or remove it from the swarm",
  );
}

/** Makes PEM comparison independent of line endings. */
function withoutSpaces(pem: string): string {
  return pem.replace(/\s+/g, "");
}

async function readRoot(
  certificates: ControlDeps["certificates"],
  { certificate, key }: SigningRoot,
): ReturnType<Certificates["inspectRoot"]> {
  try {
    return await certificates.inspectRoot(certificate, key);
  } catch (error) {
    const text = `CAConfig.SigningCACert: ${messageOf(error)}`;
    throw new OperationalError("invalidArgument", text, { cause: error });
  }
}

/** Stores the new root next to the current one, cross-signed by it. */
async function startRotation(
  certificates: ControlDeps["certificates"],
  rootCa: RootCA,
  { certificate, key }: SigningRoot,
): Promise<RootCA> {
  const previous = { certificate: textOf(rootCa.caCert), key: textOf(rootCa.caKey) };
  const crossSigned = await certificates.crossSign(previous, certificate);
  const rootRotation = makeRootRotation({
    caCert: bytesOf(certificate),
    caKey: bytesOf(key),
    crossSignedCaCert: bytesOf(crossSigned),
  });
  return { ...rootCa, rootRotation };
}

function bytesOf(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

function textOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}
