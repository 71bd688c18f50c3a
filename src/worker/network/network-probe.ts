import { errnoOf } from "../../base/errors.ts";
import type { Clock } from "../../system/clock.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { isIpv6 } from "../overlay/addresses.ts";
import { STATUS_QUERY } from "../overlay/failures/socket-probe.ts";
import { exchangeByUdp } from "./dns/udp-exchange.ts";

const TIMEOUT_MS = 1_000;
const TRIES = 3;
/** Combined size of the IP and UDP headers. */
export const HEADERS_BYTES = { ipv4: 28, ipv6: 48 };

/** Returns true if a node's overlay address responds to a packet of this size. */
export type Probe = (address: string, packetBytes: number, signal: AbortSignal) => Promise<boolean>;

/**
 * Probes the DNS server that every node runs on its overlay addresses. The packets must not be
 * fragmented.
 */
export function nameserverProbe(clock: Clock): Probe {
  return async (address, packetBytes, signal) => {
    const headers = isIpv6(address) ? HEADERS_BYTES.ipv6 : HEADERS_BYTES.ipv4;
    const message = Buffer.alloc(Math.max(STATUS_QUERY.length, packetBytes - headers));
    message.set(STATUS_QUERY);
    for (let attempt = 0; attempt < TRIES; attempt++) {
      try {
        await withDeadline(clock, TIMEOUT_MS, signal, (deadline) =>
          exchangeByUdp(address, message, () => true, deadline),
        );
        return true;
      } catch (error) {
        // Docker Engine nodes run no DNS server there, but "port unreachable" also proves
        // reachability.
        if (errnoOf(error) === "ECONNREFUSED") return true;
        signal.throwIfAborted(); // The packet may have been lost, so retry.
      }
    }
    return false;
  };
}
