import { generateKeyPair, sign } from "node:crypto";
import { promisify } from "node:util";
import { assert } from "../base/assert.ts";
import { KEY_ALGORITHM } from "./keys.ts";

const SEQUENCE = 0x30;
const BIT_STRING = 0x03;
const VERSION_1 = Buffer.from("020100", "hex");
const EMPTY_SUBJECT = Buffer.from("3000", "hex");
const NO_ATTRIBUTES = Buffer.from("a000", "hex");
const ECDSA_WITH_SHA256 = Buffer.from("300a06082a8648ce3d040302", "hex");
const NO_UNUSED_BITS = Buffer.of(0);

/**
 * Creates a key and its certificate request. Only the key and the signature vary, because the CA
 * chooses the subject. So workers never load the X.509 library. Source: RFC 2986, 4.
 */
export async function createRequest(): Promise<{ readonly csr: Uint8Array; readonly key: string }> {
  const { publicKey, privateKey } = await promisify(generateKeyPair)("ec", {
    namedCurve: KEY_ALGORITHM.namedCurve,
    publicKeyEncoding: { type: "spki", format: "der" },
    privateKeyEncoding: { type: "pkcs8", format: "pem" },
  });
  const info = element(SEQUENCE, VERSION_1, EMPTY_SUBJECT, publicKey, NO_ATTRIBUTES);
  const signature = element(BIT_STRING, NO_UNUSED_BITS, sign("sha256", info, privateKey));
  const der = element(SEQUENCE, info, ECDSA_WITH_SHA256, signature);
  const lines = der.toString("base64").replace(/.{1,64}/g, "$&\n");
  const pem = `-----BEGIN CERTIFICATE REQUEST-----\n${lines}-----END CERTIFICATE REQUEST-----\n`;
  return { csr: new TextEncoder().encode(pem), key: privateKey };
}

function element(tag: number, ...members: readonly Buffer[]): Buffer {
  const content = Buffer.concat(members);
  assert(content.length <= 0xff, "a P-256 request needs only one length byte");
  const length = content.length < 0x80 ? [content.length] : [0x81, content.length];
  return Buffer.concat([Buffer.of(tag, ...length), content]);
}
