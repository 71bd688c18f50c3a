import { createSocket } from "node:dgram";
import { once } from "node:events";
import { isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";
import {
  CLUSTER_PORT,
  hostOf,
  isUnspecified,
  resolveAddresses,
  type MachineAddress,
} from "./addresses.ts";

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
