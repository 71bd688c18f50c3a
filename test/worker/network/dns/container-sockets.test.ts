import { spawn } from "node:child_process";
import type { Socket } from "node:dgram";
import { once } from "node:events";
import { setImmediate } from "node:timers/promises";
import { realClock } from "../../../../src/system/real/clock.ts";
import { ContainerSockets } from "../../../../src/worker/network/dns/container-sockets.ts";
import { testNeeding } from "../../../support/requirements.ts";

const test = testNeeding("root", "CAP_SYS_ADMIN");
const NEVER = new AbortController().signal;

test("ContainerSockets: reuses sockets without the helper, and closes them after the container", async (t) => {
  const container = spawn("unshare", ["--net", "sh", "-c", "ip link set lo up; echo; exec cat"]);
  t.teardown(() => void container.kill());
  await once(container.stdout, "data");
  const timers = new Set<() => void>();
  const after = (_: number, wake: () => void): (() => void) => {
    timers.add(wake);
    return () => void timers.delete(wake);
  };
  const fireTimers = (): void => {
    for (const wake of [...timers]) if (timers.delete(wake)) wake();
  };
  const sockets = new ContainerSockets({ ...realClock, after });
  t.teardown(() => sockets.close());
  const pool = sockets.of({ containerId: "c", pid: container.pid ?? 0 });
  const open = new Set<Socket>();
  const use = (): Promise<number> =>
    pool.withUdp("127.0.0.1", 53, NEVER, async (socket) => {
      if (!open.has(socket)) open.add(socket.once("close", () => open.delete(socket)));
      await setImmediate();
      return socket.address().port;
    });

  const ports = [await use()];
  fireTimers(); // Ends the helper.
  for (let count = 0; count < 20; count++) ports.push(await use());
  t.is(open.size, 1);
  t.true(new Set(ports).size > 15, `each use has a random port: ${ports.join()}`);
  await Promise.all(Array.from({ length: 50 }, use));
  await t.throwsAsync(
    pool.withTcp((connect) => connect("127.0.0.1", 53, 60_000)),
    { message: /ECONNREFUSED/ },
  );

  container.kill();
  await once(container, "close");
  while (open.size > 0 || timers.size > 0) {
    fireTimers();
    await setImmediate();
  }
  t.false(await pool.isContainerRunning());
});
