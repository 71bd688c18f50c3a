// The syntax of `host:port` and `[host]:port`. Callers decide which hosts they accept.

export interface HostPort {
  /** Without brackets. May be empty. */
  readonly host: string;
  readonly port: number;
}

export interface HostPortText {
  /** Without brackets. May be empty. */
  readonly host: string;
  /** The host with its brackets, if it has any. */
  readonly writtenHost: string;
  /** Digits of any length. Empty after a trailing colon, and undefined without a colon. */
  readonly port: string | undefined;
}

export const MAX_PORT = 65_535;

/** Splits an address whose port is optional. Returns undefined for IPv6 without brackets. */
export function splitHostPort(text: string): HostPortText | undefined {
  const [, writtenHost, inner, port] = /^(\[([^\]]+)\]|[^:]*)(?::(\d*))?$/.exec(text) ?? [];
  return writtenHost === undefined ? undefined : { host: inner ?? writtenHost, writtenHost, port };
}

/** Returns undefined unless the address has a port from 0 to 65535. */
export function parseHostPort(
  text: string,
): (HostPort & { readonly writtenHost: string }) | undefined {
  const parts = splitHostPort(text);
  if (!parts?.port || parts.port.length > 5 || Number(parts.port) > MAX_PORT) return undefined;
  return { ...parts, port: Number(parts.port) };
}

/** Returns undefined unless the text is a decimal number from 1 to 65535. */
export function parsePortNumber(text: string): number | undefined {
  return /^[1-9]\d{0,4}$/.test(text) && Number(text) <= MAX_PORT ? Number(text) : undefined;
}

export function joinHostPort(host: string, port: number | string): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Returns the host of a known address without brackets, or "" if the address has no port. */
export function hostOf(address: string): string {
  return /^\[?(.+?)\]?:\d+$/.exec(address)?.[1] ?? "";
}

/** Returns the port of a known address. */
export function portOf(address: string): string {
  return address.slice(address.lastIndexOf(":") + 1);
}

/** True for `0.0.0.0` and `::`, with which a server listens on all addresses. */
export function isUnspecified(host: string): boolean {
  return host === "0.0.0.0" || /^[0:]*:[0:]*$/.test(host);
}
