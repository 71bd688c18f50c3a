import type { Socket } from "node:net";
import { callerAt } from "../../access/admit.ts";

/** Describes a client for the audit log by certificate name and address. */
export function clientName(socket: Socket): string {
  const { remoteAddress } = socket;
  if (remoteAddress === undefined) return "local socket";
  const { kind, name } = callerAt(socket);
  return kind === "certificate" ? `${name} at ${remoteAddress}`.trim() : remoteAddress;
}
