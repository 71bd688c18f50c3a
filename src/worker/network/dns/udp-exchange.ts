import { createSocket } from "node:dgram";
import { OperationalError } from "../../../base/errors.ts";
import { isIpv6 } from "../../overlay/addresses.ts";

const DNS_PORT = 53;

/** Sends a datagram to a nameserver and returns the first reply that satisfies `isAnswer`. */
export function exchangeByUdp(
  server: string,
  message: Uint8Array,
  isAnswer: (message: Uint8Array) => boolean,
  signal: AbortSignal,
  port = DNS_PORT,
): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const socket = createSocket(isIpv6(server) ? "udp6" : "udp4");
    let ended = false;
    const end = (): void => {
      if (ended) return; // A closed socket throws when it is closed again.
      ended = true;
      signal.removeEventListener("abort", abort);
      socket.close();
    };
    const fail = (error: Error): void => {
      end();
      reject(error);
    };
    const abort = (): void =>
      fail(new OperationalError("cancelled", "The DNS query was cancelled"));
    signal.addEventListener("abort", abort, { once: true });
    socket.on("error", fail);
    socket.on("message", (answer) => {
      if (!isAnswer(answer)) return;
      end();
      resolve(answer);
    });
    // A connected socket receives ICMP errors and ignores other senders. Do not pass a callback to
    // `connect`: failures would go to it instead of the "error" event.
    socket.once("connect", () => {
      if (!ended) socket.send(message);
    });
    socket.connect(port, server);
  });
}
