import { readFile } from "node:fs/promises";
import { createSecureContext, rootCertificates, type SecureContext } from "node:tls";

export type Variables = Readonly<Record<string, string | undefined>>;

/** Debian, Red Hat, SUSE, and Alpine or macOS. */
const HOST_BUNDLES = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/ssl/cert.pem",
];
const MAX_CONTEXTS = 4;

/** Keyed by the certificates, because parsing hundreds of them blocks the event loop. */
const contexts = new Map<string, SecureContext>();

/** Trusts the authorities of Node.js, those of the host, and `more`. A new one needs no restart. */
export async function hostTrust(env: Variables, more: readonly string[]): Promise<SecureContext> {
  const added = [
    await readFirst([env["SSL_CERT_FILE"], ...HOST_BUNDLES]),
    await readFirst([env["NODE_EXTRA_CA_CERTS"]]),
    ...more,
  ].filter(Boolean);
  const key = added.join("\n");
  const known = contexts.get(key);
  if (known) return known;
  if (contexts.size === MAX_CONTEXTS) contexts.clear();
  const context = createSecureContext({ ca: [...rootCertificates, ...added] });
  contexts.set(key, context);
  return context;
}

async function readFirst(paths: readonly (string | undefined)[]): Promise<string> {
  for (const path of paths) {
    const text = path && (await readFile(path, "utf8").catch(() => ""));
    if (text) return text;
  }
  return "";
}
