import { webcrypto } from "node:crypto";
import { createRoot, readRoot } from "../../src/security/certificates.ts";
import { withNewline } from "../../src/security/pem.ts";
import { x509 } from "../../src/security/x509.ts";
import type { SigningRoot } from "../../src/system/certificates.ts";
import { realClock } from "../../src/system/real/clock.ts";

/** Returns a root as Docker and earlier releases create it: valid only from about its creation. */
export async function rootStartingAt(startMs: number): Promise<SigningRoot> {
  const root = await createRoot(realClock);
  const { issuer, key, algorithm } = await readRoot(root);
  const certificate = await (
    await x509()
  ).X509CertificateGenerator.create(
    {
      serialNumber: "01",
      subject: issuer.subjectName,
      issuer: issuer.subjectName,
      notBefore: new Date(Math.floor(startMs / 1000) * 1000),
      notAfter: issuer.notAfter,
      signingAlgorithm: algorithm,
      publicKey: issuer.publicKey,
      signingKey: key,
      extensions: issuer.extensions,
    },
    webcrypto,
  );
  return { certificate: withNewline(certificate.toString("pem")), key: root.key };
}
