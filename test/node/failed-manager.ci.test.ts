import { once } from "node:events";
import { renameSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import test from "ava";
import { hostOf, portOf } from "../../src/base/notation/host-port.ts";
import { skein } from "../cli/run-in-process.ts";
import { address, call, init, start, untilResponse, untilSwarm } from "./skeind.ts";
import { temporaryFolder } from "./state-backup/support.ts";

/** Each returns its repair. */
const FAULTS: Record<string, (state: string) => Promise<() => unknown>> = {
  "whose port is taken": async () => {
    const server = createServer((socket) => socket.destroy()).unref();
    await once(server.listen(Number(portOf(address)), hostOf(address)), "listening");
    return () => server.close();
  },
  "whose certificate is missing": async (state) => {
    const path = join(state, "certificates", "node.pem");
    renameSync(path, `${path}.away`);
    return () => renameSync(`${path}.away`, path);
  },
};

for (const [title, cause] of Object.entries(FAULTS)) {
  test.serial(`leave: a manager ${title} keeps the cluster without --force`, async (t) => {
    t.timeout(120_000);
    const state = temporaryFolder(t);
    const first = start(t, state);
    await init(first);
    await call(first, "POST", "/configs/create", { Name: "kept", Data: "eA==" });
    first.process.kill("SIGTERM");
    await first.exitCode;
    const repair = await cause(state);
    const daemon = start(t, state);
    await untilSwarm(daemon, ({ LocalNodeState }) => LocalNodeState === "error");
    const host = `unix://${daemon.socket}`;

    const again = await call(daemon, "POST", "/swarm/init", { ListenAddr: address });
    t.notRegex(JSON.stringify(again?.body), /leave/);
    t.regex((await skein(["leave"], { host })).stderr, /only copy of the swarm's state/);
    t.regex((await skein(["leave"], { host, columns: 200 })).stderr, /may be the last manager/);

    repair();
    await untilResponse(daemon, "/configs/kept", ({ status }) => status === 200);
    daemon.process.kill("SIGTERM");
    await daemon.exitCode;
  });
}
