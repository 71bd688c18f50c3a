import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { messageOf } from "../../base/errors.ts";
import type { Log } from "../log.ts";

/** Reports readiness to systemd if the unit has `Type=notify`. */
export async function notifyReady(log: Log): Promise<void> {
  if (process.env["NOTIFY_SOCKET"] === undefined) return;
  try {
    // Node.js does not support Unix datagram sockets.
    await promisify(execFile)("systemd-notify", ["--ready"]);
  } catch (error) {
    log.warn("systemd readiness notification failed", { reason: messageOf(error) });
  }
}
