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
} from "./membership/addresses.ts";

/** Where to listen and what to tell others; refused rather than guessed. */
export function addresses(
  listenText: string,
  advertiseText: string,
): { readonly listen: string; readonly advertise: string } {
  const { listen, advertise } = resolveAddresses(listenText, advertiseText, machineAddresses());
  return { listen, advertise: advertise ?? listen };
}

/**
 * The same for a node that joins the cluster of `managers`. Known before the node asks for a certificate, as
 * the cluster remembers every node that it gave one.
 */
export async function joiningAddresses(
  listenText: string,
  advertiseText: string,
  managers: readonly string[],
): Promise<{ readonly listen: string; readonly advertise: string }> {
  const own = advertiseText === "" ? await addressToward(managers) : undefined;
  const machine = machineAddresses();
  const { listen, advertise } = resolveAddresses(listenText, advertiseText, machine, own);
  return { listen, advertise: advertise ?? listen };
}

/**
 * The address that this machine reaches the first of `managers` from that it has a route to. Connecting a
 * UDP socket asks the routing table and sends nothing.
 */
export async function addressToward(managers: readonly string[]): Promise<string | undefined> {
  for (const manager of managers) {
    const host = hostOf(manager) || manager; // The port may be left out.
    const socket = createSocket(isIPv6(host) ? "udp6" : "udp4");
    try {
      const connected = once(socket, "connect");
      socket.connect(CLUSTER_PORT, host);
      await connected;
      return socket.address().address;
    } catch {
      // Joining by way of this manager will fail, too, and say why.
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
