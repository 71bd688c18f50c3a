// The programs of others that the hosts' package contains. A download must have its checksum.

import type { Architecture } from "./packages.ts";

/** Keep the major version equal to that in deploy/Dockerfile. */
export const NODE_VERSION = "26.15.1";
/** Debian 13's. */
export const RESTIC_VERSION = "0.18.0-1+b4";

export interface Pins {
  /** Node's name of the architecture. */
  readonly nodeArchitecture: string;
  /** From `npm view node-linux-ARCH@VERSION dist.integrity`, in base64. */
  readonly nodeSha512: string;
  /** From Debian's signed list of packages. */
  readonly resticSha256: string;
  /** Only the file's address in Debian's snapshot archive. */
  readonly resticSha1: string;
}

export const PINS: Readonly<Record<Architecture, Pins>> = {
  amd64: {
    nodeArchitecture: "x64",
    nodeSha512:
      "82fwYN3CqtVzekJVN9X42nvUc15qwR7kfgT0+njmxH/edUbwyqicOE+8pZ0CMxFqb1lZRi6kUjpoN7JQ5fkmLQ==",
    resticSha256: "4888fb20b272a28b84ac39171b7d7f0d9a58c2aeae51ec28e54684648d66e12c",
    resticSha1: "88fb7f844024cf788dd8795cde8e2e7882a74ce4",
  },
  arm64: {
    nodeArchitecture: "arm64",
    nodeSha512:
      "NK7EaNKQmgpHGI3bk48eZsXdgLUlg5Bj3kFw0xZqdDcNnZqlIZzcmUeR9NmMTIanFSIpVzrcTi9zOzfdFoyxFQ==",
    resticSha256: "3877c6ef8efe052e80a6417b0ac0a672e644fd8bf5ef14e8b803ab6744e43be2",
    resticSha1: "1e01692b83ddcc314a52e1c8d5d3df276e822a34",
  },
};

export function resticFileName(architecture: Architecture): string {
  return `restic_${RESTIC_VERSION}_${architecture}.deb`;
}

/**
 * Returns the addresses of restic's package, in the order to try. A mirror drops a file once it is
 * superseded, and the snapshot archive keeps it. A mirror that the user has named is the only source.
 */
export function resticUrls(
  architecture: Architecture,
  mirror: { readonly named?: string | undefined; readonly ofApt?: string | undefined },
): readonly string[] {
  const inPool = (base: string): string =>
    `${base.replace(/\/$/, "")}/pool/main/r/restic/${encodeURIComponent(resticFileName(architecture))}`;
  if (mirror.named) return [inPool(mirror.named)];
  const archived = `https://snapshot.debian.org/file/${PINS[architecture].resticSha1}`;
  return [inPool(mirror.ofApt ?? "https://deb.debian.org/debian"), archived];
}
