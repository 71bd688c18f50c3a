import type { Socket } from "node:net";
import type { ContainerPort, PortDialer } from "../../api/engine/remote/port-tunnel.ts";
import { OperationalError } from "../../base/errors.ts";
import { childController } from "../../system/async/deadline.ts";
import { Semaphore } from "../../system/async/semaphore.ts";
import { SocketHelper } from "../../worker/network/dns/socket-helper.ts";
import { readKernelFile } from "../checks/kernel-files.ts";

const CONNECT_MS = 2_000;
/** Each takes about 0.1 s, so further ones would outlast their clients' timeouts. */
export const MAX_WAITING_DIALS = 100;

/** Connects to containers' loopback addresses, one at a time, because each helper is a process of Node.js. */
export function portDialer(): PortDialer {
  const permit = new Semaphore(1);
  let count = 0;
  return async (target, signal) => {
    if (count >= MAX_WAITING_DIALS)
      throw new OperationalError(
        "resourceExhausted",
        `This node is already opening ${count} forwarded connections: open fewer at once`,
      );
    count++;
    const { controller, release } = childController(signal);
    try {
      return await permit.run(signal, () => dial(target, controller.signal));
    } finally {
      count--;
      release();
      controller.abort();
    }
  };
}

async function dial(
  { containerId, pid, port }: ContainerPort,
  signal: AbortSignal,
): Promise<Socket> {
  const helper = await SocketHelper.start(pid, signal);
  // A reused process ID would lead into another network, such as the host's.
  if (!readKernelFile(`/proc/${pid}/cgroup`).includes(containerId))
    throw new OperationalError("unavailable", "skeind sees no process of the container");
  for (const address of ["127.0.0.1", "::1"]) {
    const socket = await helper.connectTcp(address, port, CONNECT_MS).catch(() => undefined);
    // The reader adds its own handler later.
    if (socket)
      return Object.assign(socket.on("error", () => undefined).setNoDelay(), {
        allowHalfOpen: true,
      });
  }
  throw new OperationalError(
    "unavailable",
    `The container accepts no connection on localhost:${port}`,
  );
}
