import { createPrivateKey, createPublicKey, generateKeyPair, webcrypto } from "node:crypto";
import { promisify } from "node:util";
import { FlattenedSign, calculateJwkThumbprint, exportJWK } from "jose";
import { createRoot, randomSerial } from "../../../security/certificates.ts";
import { KEY_ALGORITHM, importSigningKey } from "../../../security/keys.ts";
import { issueServerCertificate, publicKeyOf } from "../../../security/server-certificate.ts";
import { x509 } from "../../../security/x509.ts";
import type { Clock } from "../../../system/clock.ts";
import type { IssuanceSeams, SiteCrypto } from "../manager/issuance/seams.ts";
import { sendHttps } from "./https.ts";
import { inspectChain } from "./inspect-chain.ts";

const LIFETIME_MS = 90 * 86_400_000;
const MAX_COMMON_NAME_LENGTH = 64;

export function realSeams(clock: Clock): IssuanceSeams {
  const crypto: SiteCrypto = {
    createKey,
    describeKey,
    signJws,
    createRequest,
    inspect: inspectChain,
    // Trust stores confuse roots with equal names.
    createRoot: () => createRoot(clock, `Skein proxy CA ${randomSerial().slice(-8)}`),
    issue: (root, key, name) =>
      issueServerCertificate(clock, root, {
        key,
        organization: "Skein proxy",
        names: [name],
        lifetimeMs: LIFETIME_MS,
      }),
  };
  return { https: sendHttps, crypto };
}

async function createKey(): Promise<string> {
  const { privateKey } = await promisify(generateKeyPair)("ec", KEY_ALGORITHM);
  return privateKey.export({ type: "pkcs8", format: "pem" });
}

const describeKey: SiteCrypto["describeKey"] = async (key) => {
  const jwk = await exportJWK(createPublicKey(key));
  return { jwk, thumbprint: await calculateJwkThumbprint(jwk) };
};

const signJws: SiteCrypto["signJws"] = (key, header, payload) => {
  const isPrivate = typeof key === "string";
  return new FlattenedSign(Buffer.from(payload))
    .setProtectedHeader({ ...header, alg: isPrivate ? "ES256" : "HS256" })
    .sign(isPrivate ? createPrivateKey(key) : Buffer.from(key.hmac, "base64url"));
};

async function createRequest(key: string, name: string): Promise<string> {
  const lib = await x509();
  const { key: privateKey } = await importSigningKey(createPrivateKey(key));
  const request = await lib.Pkcs10CertificateRequestGenerator.create(
    {
      // Some CAs still require a common name.
      name: name.length <= MAX_COMMON_NAME_LENGTH ? [{ CN: [name] }] : [],
      keys: { privateKey, publicKey: await publicKeyOf(key) },
      signingAlgorithm: KEY_ALGORITHM,
      extensions: [new lib.SubjectAlternativeNameExtension([{ type: "dns", value: name }])],
    },
    webcrypto,
  );
  return Buffer.from(request.rawData).toString("base64url");
}
