import { once } from "node:events";
import { connect } from "node:net";
import { errnoOf } from "../../base/errors.ts";
import { parseHostPort } from "../../base/notation/host-port.ts";
import { withDeadline } from "../async/deadline.ts";
import { realClock } from "./clock.ts";

const TIMEOUT_MS = 2_000;

/** Resolves to true if `host:port` accepts or refuses a TCP connection. Either needs a running kernel. */
export async function probeHost(address: string, signal: AbortSignal): Promise<boolean> {
  const target = parseHostPort(address);
  if (!target) return false;
  const socket = connect(target.port, target.host).on("error", () => undefined);
  try {
    await withDeadline(realClock, TIMEOUT_MS, signal, (inner) =>
      once(socket, "connect", { signal: inner }),
    );
    return true;
  } catch (error) {
    return errnoOf(error) === "ECONNREFUSED";
  } finally {
    socket.destroy();
  }
}
