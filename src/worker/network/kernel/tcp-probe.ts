import { connect } from "node:net";
import type { ProbeTarget } from "../../overlay/failures/probed-peers.ts";

/** Other errors are answers, or local problems that say nothing about the target. */
const UNREACHABLE = new Set(["EHOSTUNREACH", "ENETUNREACH", "ETIMEDOUT"]);

/** See `Kernel.isReachable`. The target's kernel answers, however busy its programs are. */
export function isReachable({ address, port }: ProbeTarget, signal: AbortSignal): Promise<boolean> {
  if (signal.aborted) return Promise.resolve(false);
  return new Promise((resolve) => {
    const socket = connect({ host: address, port });
    const finish = (result: boolean): void => {
      signal.removeEventListener("abort", onAbort);
      socket.destroy();
      resolve(result);
    };
    const onAbort = (): void => finish(false);
    signal.addEventListener("abort", onAbort, { once: true });
    socket.once("connect", () => finish(true));
    socket.on("error", ({ code = "" }: NodeJS.ErrnoException) => finish(!UNREACHABLE.has(code)));
  });
}
