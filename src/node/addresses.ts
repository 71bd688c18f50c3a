import { createSocket } from "node:dgram";
import { once } from "node:events";
import { isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";
import { OperationalError, type Reason } from "../base/errors.ts";

export const CLUSTER_PORT = 2377;

/** One IPv4 or IPv6 address of this machine. */
export interface MachineAddress {
  readonly interface: string;
  readonly address: string;
  readonly family: "IPv4" | "IPv6";
  readonly internal: boolean;
}

export interface ClusterAddresses {
  /** Listen address of the cluster port, as `host:port`. */
  readonly listen: string;
  /**
   * Address for other nodes to dial, as `host:port`. Undefined if only the peer can determine it.
   */
  readonly advertise: string | undefined;
}

/**
 * Resolves the listen and advertise addresses. If the machine has several addresses, uses
 * `towardManager` (the source address of the route to the cluster) or throws. The error texts are
 * Docker's; its CLI appends the remedy.
 */
export function resolveAddresses(
  listenText: string,
  advertiseText: string,
  machine: readonly MachineAddress[],
  towardManager?: string,
): ClusterAddresses {
  if (listenText === "") refuse('invalid ListenAddr "": invalid empty address');
  if (/[^\w.:%[\]-]/.test(listenText)) refuse(`could not parse listen address ${listenText}`);
  const listen = splitOptionalPort(listenText);
  const listenHost = addressOf(listen.host, machine, "listen");
  const advertise = splitOptionalPort(advertiseText === "" ? listenText : advertiseText);
  const port = advertiseText === "" ? listen.port : (advertise.port ?? listen.port);
  const formatAddress = (host: string, chosen: number | undefined): string =>
    `${host.includes(":") ? `[${host}]` : host}:${chosen ?? CLUSTER_PORT}`;
  const result = { listen: formatAddress(listenHost, listen.port) };
  if (advertiseText !== "") {
    const host = addressOf(advertise.host, machine, "advertise");
    if (isUnspecified(host)) {
      refuse(
        "advertise address must be a non-zero IP address or network interface (with optional port number)",
      );
    }
    return { ...result, advertise: formatAddress(host, port) };
  }
  if (!isUnspecified(listenHost)) return { ...result, advertise: formatAddress(listenHost, port) };
  return { ...result, advertise: formatAddress(onlyAddress(machine, towardManager), port) };
}

/** Docker's own bridges, which other machines cannot reach. */
const ENGINE_BRIDGE = /^(docker0|docker_gwbridge|br-[0-9a-f]{12})$/;

/** Returns the only external IPv4 address, or else `towardManager`. Throws if neither exists. */
function onlyAddress(machine: readonly MachineAddress[], towardManager?: string): string {
  const external = machine.filter(
    ({ internal, family, interface: name }) =>
      !internal && family === "IPv4" && !ENGINE_BRIDGE.test(name),
  );
  const [first, second] = external;
  if (towardManager !== undefined && (!first || second)) return towardManager;
  if (!first) refuse("could not find the system's IP address", "noAddress");
  if (second) {
    const describe = ({ address, interface: name }: MachineAddress): string =>
      `${address} on ${name}`;
    refuse(
      "could not choose an IP address to advertise since this system has multiple addresses on " +
        `different interfaces (${describe(first)} and ${describe(second)})`,
      "noAddress",
    );
  }
  return first.address;
}

function addressOf(
  host: string,
  machine: readonly MachineAddress[],
  purpose: "listen" | "advertise",
): string {
  if (isAddress(host)) return host;
  const matches = machine.filter((each) => each.interface === host && each.family === "IPv4");
  const [first, second] = matches;
  if (!first) {
    refuse(
      purpose === "listen"
        ? "listen address must be an IP address or network interface (with optional port number)"
        : "advertise address must be a non-zero IP address or network interface (with optional port number)",
    );
  }
  if (second) {
    refuse(
      `interface ${host} has more than one IPv4 address (${first.address} and ${second.address})`,
    );
  }
  return first.address;
}

function splitOptionalPort(text: string): { readonly host: string; readonly port?: number } {
  const bracketed = /^\[(.+)\](?::(\d+))?$/.exec(text);
  const plain = /^([^:]*)(?::(\d+))?$/.exec(text);
  const [, host = "", port] = bracketed ?? plain ?? [undefined, text];
  if (port === undefined) return { host };
  const number = Number(port);
  if (number < 1 || number > 65_535)
    refuse(`invalid port "${port}" in address "${text}": it must be from 1 to 65535`);
  return { host, port: number };
}

function isAddress(host: string): boolean {
  return isIpv4(host) || host.includes(":");
}

function isIpv4(host: string): boolean {
  const parts = host.split(".");
  return parts.length === 4 && parts.every((part) => /^\d{1,3}$/.test(part) && Number(part) <= 255);
}

export function isUnspecified(host: string): boolean {
  return host === "0.0.0.0" || host === "::";
}

function refuse(message: string, reason?: Reason): never {
  throw new OperationalError("invalidArgument", message, { reason });
}

/** Returns the host of `host:port` without IPv6 brackets, or "" if there is no port. */
export function hostOf(address: string): string {
  return /^\[?(.+?)\]?:\d+$/.exec(address)?.[1] ?? "";
}

/** Resolves the listen and advertise addresses against this machine's interfaces. */
export function initAddresses(
  listenText: string,
  advertiseText: string,
): { readonly listen: string; readonly advertise: string } {
  const { listen, advertise } = resolveAddresses(listenText, advertiseText, machineAddresses());
  return { listen, advertise: advertise ?? listen };
}

/**
 * Like `initAddresses`, for a joining node. Call it before requesting a certificate: the cluster
 * records every node that it certifies, even if the join then fails.
 */
export async function joinAddresses(
  listenText: string,
  advertiseText: string,
  managers: readonly string[],
): Promise<{ readonly listen: string; readonly advertise: string }> {
  const sourceAddress = advertiseText === "" ? await sourceAddressFor(managers) : undefined;
  const machine = machineAddresses();
  const { listen, advertise } = resolveAddresses(listenText, advertiseText, machine, sourceAddress);
  return { listen, advertise: advertise ?? listen };
}

/**
 * Returns the source address of the route to the first routable manager. Connecting a UDP socket
 * only consults the routing table and sends nothing.
 */
export async function sourceAddressFor(managers: readonly string[]): Promise<string | undefined> {
  for (const manager of managers) {
    const host = hostOf(manager) || manager; // The port may be left out.
    const socket = createSocket(isIPv6(host) ? "udp6" : "udp4");
    try {
      const connected = once(socket, "connect");
      socket.connect(CLUSTER_PORT, host);
      await connected;
      return socket.address().address;
    } catch {
      // Joining through this manager will also fail, and that reports the error.
    } finally {
      socket.close();
    }
  }
  return undefined;
}

function machineAddresses(): readonly MachineAddress[] {
  return Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) =>
    addresses
      .filter(({ address }) => !isUnspecified(address))
      .map(({ address, family, internal }) => ({ interface: name, address, family, internal })),
  );
}
