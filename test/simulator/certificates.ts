import { createHash } from "node:crypto";
import { OperationalError } from "../../src/base/errors.ts";
import type { NodeRole } from "../../src/model/generated/types.ts";
import {
  BACKDATED_MS,
  type CertificateInfo,
  type Certificates,
  type CertificateSubject,
  type InspectOptions,
  type RootInfo,
  type SigningRoot,
  type ValidityPeriod,
} from "../../src/system/certificates.ts";
import type { NodeCredentials } from "../../src/rpc/credentials.ts";
import type { Clock } from "../../src/system/clock.ts";
import type { Entropy } from "../../src/system/entropy.ts";

const SUBJECT = "CN=swarm-ca";

/** Plain-text contents of a simulated PEM block. */
interface PemBody {
  readonly kind: "root" | "crossed" | "request" | "certificate";
  /** The subject's public key. */
  readonly key: string;
}

interface CertificateBody extends PemBody {
  readonly kind: "certificate";
  readonly nodeId: string;
  readonly role: NodeRole;
  readonly organization: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** The public key of the root that signed it. */
  readonly issuer: string;
}

/** A root cross-signed by another root. */
interface CrossSignedBody extends PemBody {
  readonly kind: "crossed";
  readonly issuer: string;
}

/**
 * Certificates without cryptography that are validated like real ones. A private key is the public
 * key prefixed with `private `. Real keys would be slow and nondeterministic.
 */
export class SimCertificates implements Certificates {
  readonly #clock: Clock;
  readonly #entropy: Entropy;

  constructor(clock: Clock, entropy: Entropy) {
    this.#clock = clock;
    this.#entropy = entropy;
  }

  async createRoot(): Promise<SigningRoot> {
    const key = this.#newKey();
    const root: PemBody = { kind: "root", key };
    return { certificate: toPem("CERTIFICATE", root), key: privateKeyOf(key) };
  }

  async crossSign(previous: SigningRoot, nextCertificate: string): Promise<string> {
    const { key } = this.#root(nextCertificate);
    const crossed: CrossSignedBody = {
      kind: "crossed",
      key,
      issuer: this.#root(previous.certificate).key,
    };
    return toPem("CERTIFICATE", crossed);
  }

  async inspectRoot(certificate: string, key?: string): Promise<RootInfo> {
    const root = this.#root(certificate);
    if (key !== undefined && privateKeyOf(root.key) !== key) {
      throw new OperationalError("invalidArgument", "The root's key is not its certificate's");
    }
    return {
      certificate,
      notAfterMs: Number.MAX_SAFE_INTEGER,
      subject: new TextEncoder().encode(SUBJECT),
      publicKey: new TextEncoder().encode(root.key),
    };
  }

  #root(certificate: string): PemBody {
    const [root] = fromPem(certificate);
    if (root?.kind === "root") return root;
    throw new OperationalError("invalidArgument", "Not a root certificate");
  }

  async createRequest(): Promise<{ readonly csr: Uint8Array; readonly key: string }> {
    const key = this.#newKey();
    const request: PemBody = { kind: "request", key };
    const csr = new TextEncoder().encode(toPem("CERTIFICATE REQUEST", request));
    return { csr, key: privateKeyOf(key) };
  }

  async sign(
    root: SigningRoot,
    csr: Uint8Array,
    subject: CertificateSubject,
    validityMs: number,
  ): Promise<string> {
    const [request] = fromPem(new TextDecoder().decode(csr));
    if (request?.kind !== "request") {
      throw new OperationalError("invalidArgument", "Not a certificate request");
    }
    const [issuer] = fromPem(root.certificate);
    if (issuer === undefined || privateKeyOf(issuer.key) !== root.key) {
      throw new OperationalError("invalidArgument", "The root's key is not its certificate's");
    }
    const { nodeId, role, organization } = subject;
    const signed: CertificateBody = {
      kind: "certificate",
      key: request.key,
      nodeId,
      role,
      organization,
      notBeforeMs: this.#clock.wallMs() - BACKDATED_MS,
      notAfterMs: this.#clock.wallMs() + validityMs,
      issuer: issuer.key,
    };
    return toPem("CERTIFICATE", signed);
  }

  async inspect(
    certificate: string,
    rootCertificate: string,
    options: InspectOptions = {},
  ): Promise<CertificateInfo> {
    const startMs = options.allowPremature === true ? this.validityOf(certificate)?.notBeforeMs : 0;
    return inspectText(Math.max(this.#clock.wallMs(), startMs ?? 0), certificate, rootCertificate);
  }

  /** Simulated roots have no dates. */
  validityOf(certificate: string): ValidityPeriod | undefined {
    return leafOf(certificate);
  }

  async backdate(root: SigningRoot, certificate: string): Promise<string | undefined> {
    const leaf = leafOf(certificate);
    if (!leaf || privateKeyOf(leaf.issuer) !== root.key) return undefined;
    const backdated: CertificateBody = {
      ...leaf,
      notBeforeMs: this.#clock.wallMs() - BACKDATED_MS,
    };
    return [backdated, ...fromPem(certificate).slice(1)]
      .map((each) => toPem("CERTIFICATE", each))
      .join("");
  }

  rootDigest(rootCertificate: string): Uint8Array {
    return new Uint8Array(createHash("sha256").update(rootCertificate).digest());
  }

  #newKey(): string {
    return Buffer.from(this.#entropy.bytes(8)).toString("hex");
  }
}

/**
 * Parses a simulated certificate. Throws unless it chains to `rootCertificate` and is valid at
 * `nowMs`.
 */
export function inspectText(
  nowMs: number,
  certificate: string,
  rootCertificate: string,
): CertificateInfo {
  const [text, ...intermediates] = fromPem(certificate);
  if (text?.kind !== "certificate") throw certificateError("there is none");
  const { issuer, key: _key, kind: _kind, ...facts } = text as CertificateBody; // `kind` was checked above.
  const roots = fromPem(rootCertificate);
  const crossSigners = intermediates.flatMap((each) =>
    each.kind === "crossed" && each.key === issuer ? (each as CrossSignedBody).issuer : [],
  );
  if (!roots.some(({ kind, key }) => kind === "root" && [issuer, ...crossSigners].includes(key))) {
    throw certificateError("it was issued by another root than this cluster's");
  }
  if (nowMs < facts.notBeforeMs) throw certificateError("it is not valid yet");
  if (nowMs > facts.notAfterMs) throw certificateError("it expired");
  return {
    ...facts,
    issuerPublicKey: new TextEncoder().encode(issuer),
    issuerSubject: new TextEncoder().encode(SUBJECT),
  };
}

/** Creates credentials for tests without a CA. Each organization has one fixed root. */
export function credentialsFor(subject: CertificateSubject): NodeCredentials {
  const rootKey = `root of ${subject.organization}`;
  const key = `key of ${subject.nodeId}`;
  const { nodeId, role, organization } = subject;
  const certificate: CertificateBody = {
    kind: "certificate",
    key,
    nodeId,
    role,
    organization,
    notBeforeMs: 0,
    notAfterMs: Number.MAX_SAFE_INTEGER,
    issuer: rootKey,
  };
  return {
    root: toPem("CERTIFICATE", { kind: "root", key: rootKey }),
    certificate: toPem("CERTIFICATE", certificate),
    key: privateKeyOf(key),
  };
}

function leafOf(certificate: string): CertificateBody | undefined {
  const [text] = fromPem(certificate);
  return text?.kind === "certificate" ? (text as CertificateBody) : undefined;
}

function certificateError(reason: string): OperationalError {
  return new OperationalError("unauthenticated", `Certificate refused: ${reason}`);
}

function privateKeyOf(key: string): string {
  return `private ${key}\n`;
}

function toPem(label: string, text: PemBody): string {
  const body = Buffer.from(JSON.stringify(text)).toString("base64");
  return `-----BEGIN ${label}-----\n${body}\n-----END ${label}-----\n`;
}

const BLOCK = /-----BEGIN (?:CERTIFICATE|CERTIFICATE REQUEST)-----\n([^-]+)\n-----END/g;

/** Parses the simulated blocks of a PEM bundle and skips the others. */
function fromPem(pem: string): readonly PemBody[] {
  return [...pem.matchAll(BLOCK)].flatMap(([, body = ""]) => {
    try {
      // A foreign block either fails to parse or fails the caller's check of `kind`.
      return [JSON.parse(Buffer.from(body, "base64").toString()) as PemBody];
    } catch {
      return [];
    }
  });
}
