// OpenSSL creates and reads certificates that Caddy's stricter parser rejects.

import { createPublicKey, type X509Certificate } from "node:crypto";
import { ownValue } from "../../../base/object/own-value.ts";
import { x509 } from "../../../security/x509.ts";

const MAX_RSA_EXPONENT = 2n ** 31n - 1n;
/** Source: RFC 5280, 4.2. */
const NEVER_CRITICAL = {
  "2.5.29.14": "subjectKeyIdentifier",
  "2.5.29.35": "authorityKeyIdentifier",
  "1.3.6.1.5.5.7.1.1": "authorityInfoAccess",
};

/** Names a part of the certificate that Caddy rejects, if it has one. */
export async function rejectedPart(leaf: X509Certificate): Promise<string | undefined> {
  if (leaf.serialNumber.startsWith("-")) return "a negative serial number";
  const lib = await x509();
  try {
    const parsed = new lib.X509Certificate(leaf.raw);
    const names = parsed.getExtension(lib.SubjectAlternativeNameExtension)?.names.items ?? [];
    return (
      rejectedKey(leaf) ??
      rejectedExtension(parsed.extensions) ??
      names.map(rejectedName).find(Boolean)
    );
  } catch {
    return "a damaged extension";
  }
}

function rejectedKey({ publicKey, raw }: X509Certificate): string | undefined {
  const exponent = publicKey.asymmetricKeyDetails?.publicExponent;
  if (exponent !== undefined) {
    return exponent > MAX_RSA_EXPONENT ? "an RSA exponent of more than 31 bits" : undefined;
  }
  // A key from a JWK has the standard encoding: a named curve and an uncompressed point.
  const standard = createPublicKey({ key: publicKey.export({ format: "jwk" }), format: "jwk" });
  return raw.includes(standard.export({ type: "spki", format: "der" }))
    ? undefined
    : "a key with explicit curve parameters or a compressed point";
}

function rejectedExtension(
  extensions: readonly { readonly type: string; readonly critical: boolean }[],
): string | undefined {
  const seen = new Set<string>();
  for (const { type, critical } of extensions) {
    if (seen.has(type)) return `the extension ${type} twice`;
    seen.add(type);
    const name = ownValue<string>(NEVER_CRITICAL, type);
    if (critical && name !== undefined) return `a critical ${name}`;
  }
  return undefined;
}

function rejectedName({ type, value }: { type: string; value: string }): string | undefined {
  if (["dns", "email", "url"].includes(type) && /[^ -~]/.test(value)) {
    return "a name in subjectAltName that is not ASCII";
  }
  const isBadUri =
    type === "url" && (!URL.canParse(value) || /^\.|\.\.|\.$/.test(new URL(value).hostname));
  return isBadUri ? "an invalid URI in subjectAltName" : undefined;
}
