import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { webcrypto } from "node:crypto";
import { KEY_ALGORITHM, generateKeys, keyPem } from "../../../src/security/keys.ts";
import { x509 } from "../../../src/security/x509.ts";

const DAY_MS = 86_400_000;

/** TLS files of a client or server, named as the Docker CLI expects. */
export interface TlsIdentity {
  /** Contains `ca.pem`, `cert.pem` and `key.pem`. */
  readonly directory: string;
  readonly ca: string;
  readonly certificate: string;
  readonly key: string;
}

/** Temporary CA that issues certificates for 127.0.0.1. */
export class TestCa implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), "skein-tls-"));
  readonly #keys: webcrypto.CryptoKeyPair;
  readonly #pem: string;
  readonly #name: string;

  private constructor(name: string, keys: webcrypto.CryptoKeyPair, pem: string) {
    this.#name = name;
    this.#keys = keys;
    this.#pem = pem;
  }

  static async create(name = "test-ca"): Promise<TestCa> {
    const { X509CertificateGenerator, BasicConstraintsExtension } = await x509();
    const keys = await generateKeys();
    const ca = await X509CertificateGenerator.createSelfSigned({
      name: `CN=${name}`,
      keys,
      signingAlgorithm: KEY_ALGORITHM,
      ...validity(),
      extensions: [new BasicConstraintsExtension(true, undefined, true)],
    });
    return new TestCa(name, keys, ca.toString("pem"));
  }

  async issue(name: string, units: readonly string[] = []): Promise<TlsIdentity> {
    const { X509CertificateGenerator, SubjectAlternativeNameExtension } = await x509();
    const keys = await generateKeys();
    const signed = await X509CertificateGenerator.create({
      subject: [...units.map((unit) => ({ OU: [unit] })), { CN: [name] }],
      issuer: `CN=${this.#name}`,
      ...validity(),
      publicKey: keys.publicKey,
      signingKey: this.#keys.privateKey,
      signingAlgorithm: KEY_ALGORITHM,
      extensions: [new SubjectAlternativeNameExtension([{ type: "ip", value: "127.0.0.1" }])],
    });
    const directory = mkdtempSync(join(this.#folder, `${name}-`));
    const write = (file: string, text: string): string => {
      writeFileSync(join(directory, file), text);
      return join(directory, file);
    };
    return {
      directory,
      ca: write("ca.pem", this.#pem),
      certificate: write("cert.pem", signed.toString("pem")),
      key: write("key.pem", await keyPem(keys)),
    };
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

function validity(): { readonly notBefore: Date; readonly notAfter: Date } {
  return { notBefore: new Date(Date.now() - DAY_MS), notAfter: new Date(Date.now() + DAY_MS) };
}
