import type { ExecutionContext } from "ava";
import type { SystemdHost } from "../rig/systemd-host.ts";
import { Load } from "../skein/load.ts";
import { fromClient } from "./scene.ts";

const RATE = 20;

/** Sends requests by virtual IP, task name and published port through `systems` during `work`. */
export async function underLoad(
  t: ExecutionContext,
  systems: readonly SystemdHost[],
  work: () => Promise<unknown>,
): Promise<void> {
  const clients = await Promise.all(systems.map(fromClient));
  const loads = [
    ...clients.map((client) =>
      Load.begin({ ...client, rate: RATE, targets: ["web:80", "tasks.web:80"] }),
    ),
    Load.begin({ rate: RATE, targets: systems.map(({ host }) => `${host.address}:8080`) }),
  ];
  try {
    await Promise.all(loads.map((load) => load.untilMore(1)));
    await work();
    await Promise.all(loads.map((load) => load.untilMore(RATE)));
    const reports = await Promise.all(loads.map((load) => load.end()));
    t.log(
      reports
        .map(({ count, slowestMs }) => `${count} requests within ${Math.round(slowestMs)} ms each`)
        .join("; "),
    );
    t.deepEqual(
      reports.flatMap(({ failures }) => failures),
      [],
    );
  } finally {
    for (const load of loads) load[Symbol.dispose]();
  }
}
