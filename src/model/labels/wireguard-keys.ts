import { isDockerEngine } from "./engine-kind.ts";
import type { Node } from "../generated/types.ts";

/**
 * Engine label with the node's WireGuard public key in base64. Absent if the node cannot encrypt.
 */
export const WIREGUARD_KEY_LABEL = "io.skein.networks.key";

/** Engine label with the reason why the node does not support encrypted networks. */
export const NO_ENCRYPTION_LABEL = "io.skein.networks.encryption.missing";

/**
 * Accepts exactly 32 bytes in base64. Strict, because peers' keys are written to a configuration
 * file.
 */
export function isWireGuardKey(text: string): boolean {
  return /^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$/.test(text);
}

/** Returns "" if the node has not reported a valid key. */
export function wireGuardKeyOf(node: Pick<Node, "description"> | undefined): string {
  const key = node?.description?.engine?.labels[WIREGUARD_KEY_LABEL] ?? "";
  return isWireGuardKey(key) ? key : "";
}

/** Docker Engines need no WireGuard key: they use their own encryption between each other. */
export function canEncrypt(node: Node): boolean {
  return isDockerEngine(node) || wireGuardKeyOf(node) !== "";
}
