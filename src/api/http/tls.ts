import { X509Certificate, createPrivateKey } from "node:crypto";
import { readFile } from "node:fs/promises";
import type { ServerOptions } from "node:https";
import { OperationalError, messageOf } from "../../base/errors.ts";
import { decodeSavedText } from "../../system/decode-saved-text.ts";

/** Paths of the PEM files for mutual TLS. */
export interface TlsFiles {
  /** CA bundle that verifies client certificates. */
  readonly ca: string;
  readonly certificate: string;
  readonly key: string;
}

const IS_CERTIFICATE = /^-----BEGIN (?:X509 |TRUSTED )?CERTIFICATE-----/;

/** Clients that take longer are disconnected. */
const HANDSHAKE_MS = 10_000;

export const SERVER_TLS = {
  minVersion: "TLSv1.2",
  handshakeTimeout: HANDSHAKE_MS,
  // Attach and exec streams rely on half-close.
  allowHalfOpen: true,
} as const;

/** Loads server options that require a client certificate signed by the CA. */
export async function mutualTls({ ca, certificate, key }: TlsFiles): Promise<ServerOptions> {
  const [caPem, certificatePem, keyPem] = await Promise.all([
    read("--tlscacert", ca),
    read("--tlscert", certificate),
    read("--tlskey", key),
  ]);
  check("--tlscacert", ca, "certificate", () => new X509Certificate(caPem));
  checkBundle(ca, caPem);
  check("--tlskey", key, "private key", () => createPrivateKey(keyPem));
  const serverCertificate = check("--tlscert", certificate, "certificate", () => {
    return new X509Certificate(certificatePem);
  });
  if (!serverCertificate.checkPrivateKey(createPrivateKey(keyPem))) {
    refuse(`--tlskey ${key}: it is not the key of the certificate in ${certificate}`);
  }
  return {
    ca: caPem,
    cert: certificatePem,
    key: keyPem,
    requestCert: true,
    rejectUnauthorized: true,
    ...SERVER_TLS,
  };
}

async function read(flag: string, path: string): Promise<string> {
  try {
    const text = decodeSavedText(await readFile(path));
    // PowerShell's `>>` appends UTF-16 to a UTF-8 file.
    if (text.includes("\0"))
      throw new Error("it is binary or mixes encodings: save it as PEM in UTF-8");
    // Concatenating files without a final newline puts END and BEGIN on one line.
    const lines = text.replace(/-----\s*-----BEGIN /g, "-----\n-----BEGIN ").split("\n");
    // OpenSSL silently skips a certificate whose first line is indented.
    return lines.map((line) => line.trim()).join("\n");
  } catch (error) {
    return refuse(`${flag} ${path}: it cannot be read: ${messageOf(error)}`);
  }
}

/** OpenSSL silently ignores a damaged certificate and all that follow it. */
function checkBundle(path: string, pem: string): void {
  const certificates = pem.split(/(?=-----BEGIN )/).filter((part) => IS_CERTIFICATE.test(part));
  for (const [index, certificate] of certificates.entries()) {
    try {
      new X509Certificate(certificate);
    } catch {
      refuse(`--tlscacert ${path}: certificate ${index + 1} of ${certificates.length} is damaged`);
    }
  }
}

function check<T>(flag: string, path: string, kind: string, parse: () => T): T {
  try {
    return parse();
  } catch {
    return refuse(`${flag} ${path}: the file contains no PEM ${kind}`);
  }
}

function refuse(message: string): never {
  throw new OperationalError("invalidArgument", message);
}
