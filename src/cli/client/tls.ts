import { join } from "node:path";
import { messageOf } from "../../base/errors.ts";
import { err, ok, type Result } from "../../base/result.ts";
import { configFolder } from "./docker-config.ts";
import { decodeText } from "../format/decode-text.ts";
import type { CliEnvironment } from "../cli-environment.ts";

/** Trusted CA, client certificate and private key, in PEM format. */
export interface ClientTls {
  readonly ca: Uint8Array;
  readonly cert: Uint8Array;
  readonly key: Uint8Array;
}

export interface TlsFlags {
  readonly tlsverify?: boolean;
  readonly tlscacert?: string;
  readonly tlscert?: string;
  readonly tlskey?: string;
}

const FILES = [
  { member: "ca", flag: "tlscacert", usual: "ca.pem" },
  { member: "cert", flag: "tlscert", usual: "cert.pem" },
  { member: "key", flag: "tlskey", usual: "key.pem" },
] as const;

/**
 * Loads the TLS files, or returns undefined if TLS is off. --tlsverify, any file flag or
 * DOCKER_TLS_VERIFY turns TLS on. Files default to DOCKER_CERT_PATH, then to Docker's config
 * directory. Source: docker, "Protect the Docker daemon socket".
 */
export async function clientTls(
  flags: TlsFlags,
  { env, readFile }: Pick<CliEnvironment, "env" | "readFile">,
): Promise<Result<ClientTls | undefined, string>> {
  const hasFileFlag = FILES.some(({ flag }) => flags[flag] !== undefined);
  const isEnabled = flags.tlsverify === true || hasFileFlag || isSet(env["DOCKER_TLS_VERIFY"]);
  if (!isEnabled) return ok(undefined);
  const folder = isSet(env["DOCKER_CERT_PATH"]) ? env["DOCKER_CERT_PATH"] : configFolder(env);
  const contents: Partial<Record<keyof ClientTls, Uint8Array>> = {};
  for (const { member, flag, usual } of FILES) {
    const path = flags[flag] ?? join(folder, usual);
    try {
      contents[member] = normalizedPem(await readFile(path), path);
    } catch (error) {
      return err(
        `--${flag} ${path}: cannot read the file: ${messageOf(error)}. Specify the file with --${flag}, or its directory with DOCKER_CERT_PATH`,
      );
    }
  }
  return ok(contents as ClientTls); // The loop has set every field.
}

/** OpenSSL silently skips certificates that are UTF-16, indented, or joined without a newline. */
function normalizedPem(bytes: Uint8Array, path: string): Uint8Array {
  // Comments between certificates may be in any code page.
  const text = bytes.includes(0) ? decodeText(bytes, path) : Buffer.from(bytes).toString();
  const lines = text.replaceAll("----------BEGIN ", "-----\n-----BEGIN ").split(/[\r\n]+/);
  return Buffer.from(lines.map((line) => line.trim()).join("\n"));
}

function isSet(value: string | undefined): value is string {
  return value !== undefined && value !== "";
}
