// Caddy refuses its whole configuration for one bad certificate, so each is checked before it is stored.

import { X509Certificate, createPrivateKey, type KeyObject } from "node:crypto";
import { OperationalError } from "../../../base/errors.ts";
import { splitBundle, withNewline } from "../../../security/pem.ts";
import { x509 } from "../../../security/x509.ts";
import type { KeyedChain } from "../manager/issuance/seams.ts";
import { rejectedPart } from "./caddy-rules.ts";

const MAX_CHAIN_LENGTH = 32_768;
const MAX_KEY_LENGTH = MAX_CHAIN_LENGTH;
const ID_LENGTH = 12;
const MIN_RSA_BITS = 2048;
const CURVES = ["prime256v1", "secp384r1", "secp521r1"];
const SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
const DNS_NAME = /^DNS:((?:\*\.)?[\w.-]{1,253})$/;

export async function inspectChain(pem: string, keyPem: string): Promise<KeyedChain> {
  const chain = parseChain(pem);
  const key = parseKey(keyPem);
  const leaf =
    chain.find((each) => each.checkPrivateKey(key)) ??
    refuse("the key belongs to no certificate of the chain");
  if (leaf !== chain[0])
    refuse("the chain must begin with the server's certificate, followed by its issuers");
  const rejected = await rejectedPart(leaf);
  if (rejected !== undefined)
    refuse(`the certificate has ${rejected}, which Caddy rejects: issue it again without that`);
  if (leaf.toLegacyObject().ext_key_usage?.includes(SERVER_AUTH) === false) {
    refuse("the certificate is not for servers: it lacks the extended key usage serverAuth");
  }
  const names = (leaf.subjectAltName ?? "")
    .split(", ")
    .flatMap((each) => DNS_NAME.exec(each)?.[1]?.toLowerCase() ?? []);
  if (names.length === 0)
    refuse(
      "the certificate has no DNS name in subjectAltName, and browsers ignore the common name",
    );
  const facts = {
    id: leaf.fingerprint256.replaceAll(":", "").slice(0, ID_LENGTH).toLowerCase(),
    names: [...new Set(names)],
    chain: chain.map((each) => withNewline(each.toString())).join(""),
    notBeforeMs: Math.max(0, Date.parse(leaf.validFrom)),
    notAfterMs: Date.parse(leaf.validTo),
    renewalId: await renewalIdOf(leaf),
  };
  // The file may encode the key in a form that Caddy cannot read, even if the certificate does not.
  const standard = createPrivateKey({ key: key.export({ format: "jwk" }), format: "jwk" });
  return {
    facts,
    key: (key.asymmetricKeyType === "ec" ? standard : key).export({ type: "pkcs8", format: "pem" }),
  };
}

function parseChain(pem: string): readonly X509Certificate[] {
  if (pem.length > MAX_CHAIN_LENGTH)
    refuse(`the chain has more than ${MAX_CHAIN_LENGTH} characters`);
  const parts = splitBundle(pem);
  if (parts.length === 0) refuse("the chain has no certificate in PEM");
  return parts.map((each, index) => {
    try {
      return new X509Certificate(each);
    } catch {
      return refuse(`certificate ${index + 1} of the chain is damaged`);
    }
  });
}

function parseKey(pem: string): KeyObject {
  if (pem.length > MAX_KEY_LENGTH) refuse(`the key has more than ${MAX_KEY_LENGTH} characters`);
  if (/BEGIN ENCRYPTED|,ENCRYPTED/.test(pem))
    refuse('the key has a passphrase: remove it with "openssl pkey"');
  let key: KeyObject;
  try {
    key = createPrivateKey(pem);
  } catch {
    return refuse("the key is not a private key in PEM"); // The cause could leak key material.
  }
  const { modulusLength = 0, namedCurve = "" } = key.asymmetricKeyDetails ?? {};
  const isRsa = key.asymmetricKeyType === "rsa" && modulusLength >= MIN_RSA_BITS;
  if (isRsa || CURVES.includes(namedCurve)) return key;
  return refuse(
    `the key must be RSA with at least ${MIN_RSA_BITS} bits, or ECDSA over P-256, P-384 or P-521`,
  );
}

/** Returns "" if the certificate does not identify its issuer's key. Source: RFC 9773, 4.1. */
async function renewalIdOf(leaf: X509Certificate): Promise<string> {
  const lib = await x509();
  const keyId = new lib.X509Certificate(leaf.raw).getExtension(
    lib.AuthorityKeyIdentifierExtension,
  )?.keyId;
  if (keyId === undefined) return "";
  // DER puts a zero before a first byte whose high bit is set.
  const serial = leaf.serialNumber.replace(/^[89A-F]/, "00$&");
  return [keyId, serial].map((hex) => Buffer.from(hex, "hex").toString("base64url")).join(".");
}

function refuse(problem: string): never {
  throw new OperationalError("invalidArgument", problem);
}
