import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { splitAddress } from "../../src/rpc/server.ts";
import { Machine } from "./machines.ts";
import { address, call, start, untilResponse, type ApiResponse } from "./skeind.ts";

test.serial(
  "swarm requests: refusals, forced settings and the first answer after a restart",
  async (t) => {
    t.timeout(120_000);
    const state = mkdtempSync(join(tmpdir(), "skein-requests-"));
    t.teardown(() => rmSync(state, { recursive: true, force: true }));
    let skeind = start(t, state);
    await untilResponse(skeind, "/_ping", () => true);
    const post = (action: string, body: object): Promise<ApiResponse | undefined> =>
      call(skeind, "POST", `/swarm/${action}`, { ListenAddr: address, ...body });

    t.is((await post("join", { RemoteAddrs: [""] }))?.status, 400);
    const occupant = createServer().listen(splitAddress(address));
    await once(occupant, "listening");
    t.regex(JSON.stringify(await post("init", {})), /:4377.*address already in use/);
    await once(occupant.close(), "close");

    const kept = { Labels: { a: "1" }, TaskDefaults: { LogDriver: { Name: "local" } } };
    await post("init", { Spec: kept, Availability: "drain" });
    skeind.process.kill("SIGKILL");
    await skeind.exitCode;
    skeind = start(t, state);
    t.is((await untilResponse(skeind, "/nodes", () => true)).status, 200);

    const force = async (body: object): Promise<number | undefined> =>
      (await post("init", { ForceNewCluster: true, ...body }))?.status;
    const Raft = { SnapshotInterval: 7 };
    t.is(await force({ DataPathPort: 5000 }), 400);
    t.is(await force({ Spec: { CAConfig: { NodeCertExpiry: 1 } } }), 400);
    t.is(await force({ AutoLockManagers: true, Spec: { Raft } }), 200);
    t.is(
      await force({
        AutoLockManagers: false,
        Availability: "",
        Spec: { Labels: {}, TaskDefaults: {} },
      }),
      200,
    );
    t.like((await call(skeind, "GET", "/swarm"))?.body, {
      Spec: { ...kept, Raft, EncryptionConfig: { AutoLockManagers: true } },
    });
    t.like((await call(skeind, "GET", "/nodes"))?.body, [{ Spec: { Availability: "drain" } }]);
  },
);

test.serial("force new cluster: succeeds while the survivor still reports a leader", async (t) => {
  t.timeout(120_000);
  const [first, second] = (await Machine.boot(t, 2)) as [Machine, Machine];
  await first.init();
  await second.join(first, "manager");
  await second.stop();

  await first.init({ forceNewCluster: true });

  t.deepEqual(await first.managers(), [first.address]);
});
