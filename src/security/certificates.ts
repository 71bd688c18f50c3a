import { memoize } from "../base/object/memoize.ts";
import {
  X509Certificate,
  createHash,
  createPrivateKey,
  createPublicKey,
  randomBytes,
  webcrypto,
  type KeyObject,
} from "node:crypto";
import type * as X509 from "@peculiar/x509";
import { itemAt } from "../base/assert.ts";
import { OperationalError, messageOf } from "../base/errors.ts";
import {
  BACKDATED_MS,
  type CertificateSubject,
  type Certificates,
  type SigningRoot,
} from "../system/certificates.ts";
import type { Clock } from "../system/clock.ts";
import { Semaphore } from "../system/async/semaphore.ts";
import { expiryOf, inspectCertificate, inspectRoot, isIssuedBy, validityOf } from "./inspect.ts";
import { KEY_ALGORITHM, generateKeys, importSigningKey, keyPem, type SigningKey } from "./keys.ts";
import { splitBundle, withNewline } from "./pem.ts";
import { createRequest } from "./request.ts";
import { CA_SERVER_NAME, unitOf, serverNamesOf } from "./roles.ts";
import { x509 } from "./x509.ts";

export { createRequest };

const ROOT_VALIDITY_MS = 630_720_000_000; // 20 years. Source: swarmkit ca/certificates.go.
/** Roots start in 1970, so that they stay valid if the clock was ahead at their creation. */
const ROOT_START = new Date(0);

/** Each takes several milliseconds of the event loop, and concurrent ones share their turns. */
const CONCURRENT_SIGNATURES = 3;

/** Loading a root costs about as much as signing, and a batch of requests shares one root object. */
const loadRoot = memoize(readRoot);

/** X.509 certificates that Docker's own nodes accept. Times come from `clock`. */
export function x509Certificates(clock: Clock): Certificates {
  const signing = new Semaphore(CONCURRENT_SIGNATURES);
  return {
    createRoot: (name) => createRoot(clock, name),
    crossSign: (previous, next) => crossSign(previous, next),
    inspectRoot: async (certificate, key) => inspectRoot(certificate, key),
    createRequest,
    sign: (root, csr, subject, validityMs) =>
      signing.run(new AbortController().signal, () => sign(clock, root, csr, subject, validityMs)),
    inspect: async (certificate, root, { allowExpired = false, allowPremature = false } = {}) => {
      const nowMs = clock.wallMs();
      const atMs = allowExpired ? Math.min(nowMs, expiryOf(certificate)) : nowMs;
      return inspectCertificate(atMs, certificate, root, { allowPremature });
    },
    validityOf,
    backdate: (root, certificate) => backdate(clock, root, certificate),
    rootDigest: (pem) => new Uint8Array(createHash("sha256").update(pem).digest()),
  };
}

export async function createRoot(clock: Clock, name = CA_SERVER_NAME): Promise<SigningRoot> {
  const lib = await x509();
  const keys = await generateKeys();
  const certificate = await lib.X509CertificateGenerator.createSelfSigned(
    {
      serialNumber: randomSerial(),
      name: [{ CN: [name] }],
      notBefore: ROOT_START,
      notAfter: validity(clock, ROOT_VALIDITY_MS).notAfter,
      signingAlgorithm: KEY_ALGORITHM,
      keys,
      extensions: [
        new lib.BasicConstraintsExtension(true, undefined, true),
        new lib.KeyUsagesExtension(lib.KeyUsageFlags.keyCertSign | lib.KeyUsageFlags.cRLSign, true),
        await lib.SubjectKeyIdentifierExtension.create(keys.publicKey, false, webcrypto),
      ],
    },
    webcrypto,
  );
  return { certificate: withNewline(certificate.toString("pem")), key: await keyPem(keys) };
}

async function crossSign(previous: SigningRoot, nextCertificate: string): Promise<string> {
  const lib = await x509();
  const { issuer, key, algorithm } = await readRoot(previous);
  const next = new lib.X509Certificate(inspectRoot(nextCertificate).certificate);
  const keyIdentifier = next.getExtension(lib.SubjectKeyIdentifierExtension);
  const certificate = await lib.X509CertificateGenerator.create(
    {
      serialNumber: randomSerial(),
      subject: next.subjectName,
      issuer: issuer.subjectName,
      notBefore: next.notBefore,
      notAfter: next.notAfter,
      signingAlgorithm: algorithm,
      publicKey: next.publicKey,
      signingKey: key,
      extensions: [
        new lib.BasicConstraintsExtension(true, undefined, true),
        new lib.KeyUsagesExtension(lib.KeyUsageFlags.keyCertSign | lib.KeyUsageFlags.cRLSign, true),
        keyIdentifier ??
          (await lib.SubjectKeyIdentifierExtension.create(next.publicKey, false, webcrypto)),
        await authorityKeyIdentifier(issuer),
      ],
    },
    webcrypto,
  );
  return withNewline(certificate.toString("pem"));
}

async function backdate(clock: Clock, root: SigningRoot, pem: string): Promise<string | undefined> {
  const [first, ...intermediates] = splitBundle(pem);
  if (first === undefined || !isIssuedBy(first, root.certificate)) return undefined;
  const lib = await x509();
  const { key, algorithm } = await readRoot(root);
  const old = new lib.X509Certificate(first);
  const certificate = await lib.X509CertificateGenerator.create(
    {
      serialNumber: randomSerial(),
      subject: old.subjectName,
      issuer: old.issuerName,
      notBefore: new X509Certificate(first).ca ? ROOT_START : validity(clock, 0).notBefore,
      notAfter: old.notAfter,
      signingAlgorithm: algorithm,
      publicKey: old.publicKey,
      signingKey: key,
      extensions: old.extensions,
    },
    webcrypto,
  );
  return [certificate.toString("pem"), ...intermediates].map(withNewline).join("");
}

async function sign(
  clock: Clock,
  root: SigningRoot,
  csr: Uint8Array,
  subject: CertificateSubject,
  validityMs: number,
): Promise<string> {
  const lib = await x509();
  const publicKey = await readRequest(csr);
  const { issuer, key, algorithm } = await loadRoot(root);
  const role = unitOf(subject.role);
  const certificate = await lib.X509CertificateGenerator.create(
    {
      serialNumber: randomSerial(),
      subject: [{ O: [subject.organization] }, { OU: [role] }, { CN: [subject.nodeId] }],
      issuer: issuer.subjectName, // Go compares names byte for byte.
      ...validity(clock, validityMs),
      signingAlgorithm: algorithm,
      publicKey,
      signingKey: key,
      extensions: [
        new lib.KeyUsagesExtension(
          lib.KeyUsageFlags.digitalSignature | lib.KeyUsageFlags.keyEncipherment,
          true,
        ),
        new lib.ExtendedKeyUsageExtension([
          lib.ExtendedKeyUsage.serverAuth,
          lib.ExtendedKeyUsage.clientAuth,
        ]),
        new lib.BasicConstraintsExtension(false, undefined, true),
        await lib.SubjectKeyIdentifierExtension.create(publicKey, false, webcrypto),
        await authorityKeyIdentifier(issuer),
        new lib.SubjectAlternativeNameExtension(
          serverNamesOf(subject).map((value) => ({ type: "dns" as const, value })),
        ),
      ],
    },
    webcrypto,
  );
  return withNewline(certificate.toString("pem"));
}

/**
 * Rounds down to whole seconds: fractions are forbidden, and Go rejects them. Source: RFC 5280,
 * 4.1.2.5.
 */
export function validity(clock: Clock, validityMs: number): { notBefore: Date; notAfter: Date } {
  const now = clock.wallMs();
  const second = (ms: number): Date => new Date(Math.floor(ms / 1000) * 1000);
  return { notBefore: second(now - BACKDATED_MS), notAfter: second(now + validityMs) };
}

/** Loads the signing root. Throws `failedPrecondition` if it is unusable. */
export async function readRoot(
  root: SigningRoot,
): Promise<SigningKey & { readonly issuer: X509.X509Certificate }> {
  const lib = await x509();
  const refuse = (problem: string, cause?: unknown): never => {
    throw new OperationalError(
      "failedPrecondition",
      `Cannot sign with this cluster's root: ${problem}`,
      { cause },
    );
  };
  const [pem] = splitBundle(root.certificate);
  if (pem === undefined) return refuse("it holds no certificate");
  let privateKey: KeyObject;
  try {
    privateKey = createPrivateKey(root.key);
  } catch {
    return refuse("its key cannot be read"); // The cause could leak key material.
  }
  const certificate = new X509Certificate(pem);
  if (!createPublicKey(privateKey).equals(certificate.publicKey)) {
    return refuse("its key does not match its certificate");
  }
  return { issuer: new lib.X509Certificate(pem), ...(await importSigningKey(privateKey)) };
}

/** Reuses the issuer's own key identifier, because there are several ways to derive one. */
export async function authorityKeyIdentifier(
  issuer: X509.X509Certificate,
): Promise<X509.AuthorityKeyIdentifierExtension> {
  const lib = await x509();
  const keyId = issuer.getExtension(lib.SubjectKeyIdentifierExtension)?.keyId;
  return keyId === undefined
    ? lib.AuthorityKeyIdentifierExtension.create(issuer, false, webcrypto)
    : new lib.AuthorityKeyIdentifierExtension(keyId, false);
}

/** Verifies the CSR's signature and returns its public key. */
export async function readRequest(csr: Uint8Array): Promise<X509.PublicKey> {
  const lib = await x509();
  try {
    const request = new lib.Pkcs10CertificateRequest(new TextDecoder().decode(csr));
    if (!(await request.verify(webcrypto))) throw new Error("its signature does not match its key");
    return request.publicKey;
  } catch (error) {
    throw new OperationalError(
      "invalidArgument",
      `Not a certificate request: ${messageOf(error)}`,
      { cause: error },
    );
  }
}

/** Returns a positive 128-bit serial number. */
export function randomSerial(): string {
  const bytes = randomBytes(16);
  bytes[0] = (itemAt(bytes, 0) & 0x7f) | 0x40;
  return bytes.toString("hex");
}
