import { X509Certificate, createPrivateKey, createPublicKey } from "node:crypto";
import { OperationalError } from "../base/errors.ts";
import type { NodeRole } from "../model/generated/types.ts";
import type { CertificateInfo, RootInfo, ValidityPeriod } from "../system/certificates.ts";
import { subjectOf } from "../base/bytes/der.ts";
import { splitBundle, withNewline } from "./pem.ts";
import { identityOfSubject } from "./roles.ts";

/** Real chains have at most three certificates: node, cross-signed root, root. */
const MAX_CHAIN_LENGTH = 4;

/**
 * Verifies a node certificate against the `rootPem` bundle at `nowMs`, and returns its identity,
 * validity and issuer. Intermediates may follow the leaf in `certificatePem`.
 */
export function inspectCertificate(
  nowMs: number,
  certificatePem: string,
  rootPem: string,
  { allowPremature = false } = {},
): CertificateInfo {
  const [leaf, ...intermediates] = parseBundle(certificatePem) ?? refuse("it is not valid PEM");
  const roots = parseBundle(rootPem) ?? refuse("the root is not valid PEM");
  if (!leaf) return refuse("no certificate was found");
  const period = { nowMs, allowPremature };
  const issuer = issuerOf(leaf, intermediates, roots, period);
  // Parse the subject the same way as for a TLS peer.
  const identity = identityOfSubject(leaf.toLegacyObject().subject);
  if (!identity)
    return refuse(`it names no node with a role (${leaf.subject.replace("\n", ", ")})`);
  return {
    ...identity,
    notBeforeMs: Date.parse(leaf.validFrom),
    notAfterMs: Date.parse(leaf.validTo),
    issuerSubject: subjectOf(issuer.raw),
    issuerPublicKey: new Uint8Array(issuer.publicKey.export({ type: "spki", format: "der" })),
  };
}

/** Returns the expiry in Unix milliseconds, or Infinity if the certificate is unreadable. */
export function expiryOf(certificatePem: string): number {
  const [leaf] = parseBundle(certificatePem) ?? [];
  return leaf ? Date.parse(leaf.validTo) : Infinity;
}

export function validityOf(certificatePem: string): ValidityPeriod | undefined {
  const [leaf] = parseBundle(certificatePem) ?? [];
  return leaf && { notBeforeMs: Date.parse(leaf.validFrom), notAfterMs: Date.parse(leaf.validTo) };
}

/** True if the first certificate of `issuerPem` has signed the first of `certificatePem`. */
export function isIssuedBy(certificatePem: string, issuerPem: string): boolean {
  const [leaf] = parseBundle(certificatePem) ?? [];
  const [issuer] = parseBundle(issuerPem) ?? [];
  return leaf !== undefined && issuer !== undefined && hasIssued(issuer, leaf);
}

/** Reads the role without verifying the certificate. */
export function roleOf(certificatePem: string): NodeRole | undefined {
  const [leaf] = parseBundle(certificatePem) ?? [];
  return leaf && identityOfSubject(leaf.toLegacyObject().subject)?.role;
}

/**
 * Parses a root certificate. Throws unless it is a single CA certificate that matches `key`, if
 * provided.
 */
export function inspectRoot(pem: string, key?: string): RootInfo {
  const [root, ...more] = parseBundle(pem) ?? refuseRoot("it is not valid PEM");
  if (!root) return refuseRoot("it is not valid PEM");
  // The text is SwarmKit's; tools may match it. Source: swarmkit manager/controlapi/ca_rotation.go.
  if (more.length > 0)
    return refuseRoot("the desired CA certificate cannot contain multiple certificates");
  if (!root.ca) return refuseRoot("it is not a CA certificate (basicConstraints CA:TRUE)");
  if (key !== undefined && !isKeyOf(root, key)) {
    return refuseRoot("its key is unreadable or does not match");
  }
  return {
    certificate: withNewline(root.toString()),
    notAfterMs: Date.parse(root.validTo),
    subject: subjectOf(root.raw),
    publicKey: new Uint8Array(root.publicKey.export({ type: "spki", format: "der" })),
  };
}

function isKeyOf(certificate: X509Certificate, privateKeyPem: string): boolean {
  try {
    return createPublicKey(createPrivateKey(privateKeyPem)).equals(certificate.publicKey);
  } catch {
    return false; // The error could leak key material.
  }
}

export function keyMatches(certificatePem: string, privateKeyPem: string): boolean {
  const [leaf] = parseBundle(certificatePem) ?? [];
  if (!leaf) return false;
  const publicKey = createPublicKey(createPrivateKey(privateKeyPem));
  return publicKey.equals(leaf.publicKey);
}

interface PeriodCheck {
  readonly nowMs: number;
  readonly allowPremature: boolean;
}

/** Verifies the chain up to a root and returns the direct issuer of `leaf`. */
function issuerOf(
  leaf: X509Certificate,
  intermediates: readonly X509Certificate[],
  roots: readonly X509Certificate[],
  period: PeriodCheck,
): X509Certificate {
  let first: X509Certificate | undefined;
  let child = leaf;
  checkValidityPeriod(leaf, "it", period);
  for (let length = 1; length < MAX_CHAIN_LENGTH; length++) {
    const root = roots.find((candidate) => hasIssued(candidate, child));
    const parent = root ?? intermediates.find((candidate) => hasIssued(candidate, child));
    if (!parent) {
      return first
        ? refuse("its issuer was not certified by this cluster's root")
        : refuse("it was issued by another root, not by this cluster's");
    }
    checkValidityPeriod(parent, "its issuer's certificate", period);
    first ??= parent;
    if (root) return first;
    child = parent;
  }
  return refuse("its chain of issuers is too long");
}

function hasIssued(issuer: X509Certificate, certificate: X509Certificate): boolean {
  return issuer.ca && certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

function checkValidityPeriod(
  certificate: X509Certificate,
  name: string,
  { nowMs, allowPremature }: PeriodCheck,
): void {
  const { validFrom, validTo } = certificate;
  if (nowMs < Date.parse(validFrom) && !allowPremature)
    refuse(`${name} is valid only from ${validFrom}`);
  if (nowMs > Date.parse(validTo)) refuse(`${name} expired on ${validTo}`);
}

function parseBundle(pem: string): readonly X509Certificate[] | undefined {
  try {
    const certificates = splitBundle(pem).map((each) => new X509Certificate(each));
    return certificates.length > 0 ? certificates : undefined;
  } catch {
    return undefined; // The caller reports the error with context.
  }
}

function refuseRoot(reason: string): never {
  throw new OperationalError("invalidArgument", `Root certificate refused: ${reason}`);
}

function refuse(reason: string): never {
  throw new OperationalError("unauthenticated", `Certificate refused: ${reason}`);
}
