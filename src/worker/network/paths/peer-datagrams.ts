import { createSocket, type Socket } from "node:dgram";
import { errnoOf } from "../../../base/errors.ts";
import { isIpv6 } from "../../overlay/addresses.ts";
import { DNS_PORT } from "../../overlay/dns/dns-redirect.ts";
import type { Introduction } from "../../overlay/failures/introductions.ts";
import type { Echo } from "../../overlay/failures/path-sample.ts";
import type { Path } from "../../overlay/failures/paths.ts";
import {
  PeerMessage,
  readEchoReply,
  writePeerMessage,
} from "../../overlay/failures/peer-messages.ts";
import { HEADERS_BYTES } from "../network-probe.ts";
import type { PathProber } from "./path-monitor.ts";

/** Sends datagrams to other nodes' gateways. */
export interface PeerDatagrams extends Pick<PathProber, "echo"> {
  /** Ignores failures. */
  introduce(introduction: Introduction): void;
}

export const HOST_DATAGRAMS: PeerDatagrams = { echo, introduce };

const SMALL_ECHO = writePeerMessage(PeerMessage.smallEcho, 0);

/** Each echo is a new flow, as a request is: a stateful firewall may still pass old ones. */
function echo(
  { source, address }: Path,
  fullBytes: number,
  signal: AbortSignal,
): Promise<Echo | undefined> {
  const result = { small: false, full: false, mtu: 0 };
  if (signal.aborted) return Promise.resolve(undefined);
  return new Promise((resolve) => {
    const socket = openSocket(source);
    let isOpen = true;
    const finish = (value: Echo | undefined): void => {
      if (!isOpen) return;
      isOpen = false;
      signal.removeEventListener("abort", onAbort);
      socket.close();
      resolve(value);
    };
    const onAbort = (): void => finish(result);
    const onError = (error: Error | null): void => {
      if (error && errnoOf(error) !== "EHOSTUNREACH") finish(undefined);
    };
    signal.addEventListener("abort", onAbort);
    socket.on("error", onError).on("message", (reply, from) => {
      if (from.address !== address) return;
      const { isFull, mtu } = readEchoReply(reply);
      result[isFull ? "full" : "small"] = true;
      result.mtu = mtu;
      if (result.small && result.full) finish(result);
    });
    socket.bind(0, source, () => {
      const bytes = fullBytes - HEADERS_BYTES[isIpv6(address) ? "ipv6" : "ipv4"];
      socket.send(writePeerMessage(PeerMessage.fullEcho, bytes), DNS_PORT, address, onError);
      socket.send(SMALL_ECHO, DNS_PORT, address);
    });
  });
}

function introduce({ source, address, message }: Introduction): void {
  const socket = openSocket(source);
  const close = (): void => void socket.close();
  socket.on("error", close).bind(0, source, () => socket.send(message, DNS_PORT, address, close));
}

/** Bind it to the gateway: such packets are routed into the overlay, and never to a LAN with its subnet. */
function openSocket(source: string): Socket {
  const family = isIpv6(source) ? 6 : 4;
  return createSocket({ type: `udp${family}`, lookup: (ip, _, done) => done(null, ip, family) });
}
