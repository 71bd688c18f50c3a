import { createPublicKey, webcrypto } from "node:crypto";
import { isIP } from "node:net";
import type { SigningRoot } from "../system/certificates.ts";
import type { Clock } from "../system/clock.ts";
import { authorityKeyIdentifier, randomSerial, readRoot, validity } from "./certificates.ts";
import { KEY_ALGORITHM } from "./keys.ts";
import { withNewline } from "./pem.ts";
import { x509 } from "./x509.ts";

export interface ServerCertificateRequest {
  /** The server's private key, in PEM. */
  readonly key: string;
  readonly organization: string;
  /** DNS names and IP addresses. */
  readonly names: readonly string[];
  readonly lifetimeMs: number;
}

/** Returns a certificate, in PEM, that is valid only for a TLS server. */
export async function issueServerCertificate(
  clock: Clock,
  root: SigningRoot,
  { key, organization, names, lifetimeMs }: ServerCertificateRequest,
): Promise<string> {
  const lib = await x509();
  const { issuer, key: signingKey, algorithm } = await readRoot(root);
  const certificate = await lib.X509CertificateGenerator.create(
    {
      serialNumber: randomSerial(),
      subject: [{ O: [organization] }],
      issuer: issuer.subjectName,
      ...validity(clock, lifetimeMs),
      signingAlgorithm: algorithm,
      publicKey: await publicKeyOf(key),
      signingKey,
      extensions: [
        new lib.KeyUsagesExtension(lib.KeyUsageFlags.digitalSignature, true),
        new lib.ExtendedKeyUsageExtension([lib.ExtendedKeyUsage.serverAuth]),
        new lib.BasicConstraintsExtension(false, undefined, true),
        await authorityKeyIdentifier(issuer),
        new lib.SubjectAlternativeNameExtension(
          names.map((value) => ({ type: isIP(value) === 0 ? "dns" : "ip", value })),
        ),
      ],
    },
    webcrypto,
  );
  return withNewline(certificate.toString("pem"));
}

export function publicKeyOf(key: string): Promise<webcrypto.CryptoKey> {
  const der = createPublicKey(key).export({ type: "spki", format: "der" });
  return webcrypto.subtle.importKey("spki", der, KEY_ALGORITHM, true, ["verify"]);
}
