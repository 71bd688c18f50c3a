import { webcrypto } from "node:crypto";
import { KEY_ALGORITHM, generateKeys, keyPem } from "../../../src/security/keys.ts";
import { x509 } from "../../../src/security/x509.ts";
import { writeFolder } from "../images/support.ts";
import type { Host } from "../rig/host.ts";
import { PAST_MS } from "./fixture-host.ts";

const CENTURY_HOURS = 876_000;

/** Returns the flags of `init` for certificates that last until 2124. */
export async function longLivedRootFlags(host: Host): Promise<string> {
  const ca = await writeFolder(host, "ca", await createLongLivedRoot());
  return `--ca-cert ${ca}/certificate --ca-key ${ca}/key --cert-expiry ${CENTURY_HOURS - 24}h`;
}

/** Skein's own roots expire after 20 years. */
async function createLongLivedRoot(): Promise<Readonly<Record<string, string>>> {
  const [lib, keys] = await Promise.all([x509(), generateKeys()]);
  const certificate = await lib.X509CertificateGenerator.createSelfSigned(
    {
      name: "CN=swarm-ca",
      notBefore: new Date(PAST_MS - 3_600_000),
      notAfter: new Date(PAST_MS + CENTURY_HOURS * 3_600_000),
      signingAlgorithm: KEY_ALGORITHM,
      keys,
      extensions: [
        new lib.BasicConstraintsExtension(true, undefined, true),
        new lib.KeyUsagesExtension(lib.KeyUsageFlags.keyCertSign, true),
        await lib.SubjectKeyIdentifierExtension.create(keys.publicKey, false, webcrypto),
      ],
    },
    webcrypto,
  );
  return { certificate: certificate.toString("pem"), key: await keyPem(keys) };
}
