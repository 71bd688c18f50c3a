import test from "ava";
import { hostRows } from "../../src/manager/board/host-usage.ts";
import { usageCalls } from "../../src/manager/dispatcher/usage/usage-calls.ts";
import { UsageHistory } from "../../src/manager/dispatcher/usage/usage-history.ts";
import { VOLUME_HOMES, volumeView } from "../../src/manager/volumes/volume-records.ts";
import { EMPTY_STATE } from "../../src/model/board/state.ts";
import {
  NodeRole,
  makeHostUsage,
  makeVolumeHome,
  type HostUsage,
} from "../../src/model/generated/types.ts";
import { localChannel } from "../../src/node/manager/local-channel.ts";
import { UsageService } from "../../src/wire/generated/services.ts";
import { skein } from "../cli/run-in-process.ts";
import { webService } from "../manager/support/cluster.ts";
import { FROZEN_CLOCK, testStore } from "../manager/support/test-store.ts";
import { node, task } from "../support/build.ts";
import { GIB, never } from "./scene.ts";

const HOST = makeHostUsage({ usedMemory: 15 * GIB, totalMemory: 16 * GIB, load: 40 });
const TASKS = [
  { taskId: "web.1", memory: 2 * GIB, cpus: 0.25 },
  { taskId: "web.2", memory: 2 * GIB, cpus: 0.25 },
  { taskId: "db.1", memory: 3 * GIB, cpus: 0.001 },
  { taskId: "cache.1", memory: 2 * GIB, cpus: 0 },
  { taskId: "mail.1", memory: GIB, cpus: 1.5 },
];

/** Returns the output of `top`, `ageMs` after a node's report, and the writes since that report. */
async function topAfter(host: HostUsage | undefined, ageMs = 0) {
  const { store } = testStore();
  await store.update((tx) => {
    tx.create("node", node("m"));
    for (const id of ["web", "db", "cache", "mail"]) tx.create("service", webService(1, { id }));
    for (const { taskId } of TASKS)
      tx.create("task", { ...task(taskId, { nodeId: "m" }), serviceId: taskId.split(".")[0]! });
    VOLUME_HOMES.put(tx, "data", makeVolumeHome({ name: "data", nodeId: "m", isCreated: true }));
  });
  let writes = 0;
  store.onCommit(() => writes++);
  const caller = { nodeId: "m", role: NodeRole.MANAGER, organization: "" };
  const channel = localChannel(usageCalls({ store, clock: FROZEN_CLOCK }), caller);
  const report = { tasks: TASKS, host, disk: { free: 8 * GIB, total: 20 * GIB } };
  const history = new UsageHistory();
  history.add(0, (await channel.unary(UsageService.Report, report, { signal: never })).totals);
  const data = { backups: undefined, measuredBytes: () => 7 * GIB, nowMs: ageMs };
  const hosts = store.view((tx) =>
    hostRows(tx, { ...data, volumes: volumeView(tx) }, history.nodes(ageMs)),
  );
  const routes = {
    "GET /board/api/overview": { json: { summary: EMPTY_STATE.summary, nodes: [] } },
    "GET /board/api/hosts": { json: hosts },
  };
  return { output: (await skein(["top"], { routes })).stdout, writes };
}

test("top: shows a host's memory, load and disk with their largest users, without a write", async (t) => {
  const { output, writes } = await topAfter(HOST);

  t.regex(output, /memory +15 GiB of 16 GiB +other programs 5 GiB, web 4 GiB, db 3 GiB\n/);
  t.regex(output, /load +40\.00 on \d+ CPUs? +mail 1\.5 CPUs, web 0\.5 CPUs\n/);
  t.regex(output, /disk +12 GiB of 20 GiB +data 7 GiB\n/);
  t.is(writes, 0);
});

test("top: shows only the disk of a host whose other figures are missing or invalid", async (t) => {
  for (const host of [undefined, { ...HOST, load: NaN }])
    t.regex((await topAfter(host)).output, /LARGEST USERS\n\S+ +disk .*\n$/);
});

test("top: omits usage that is several minutes old", async (t) => {
  t.regex((await topAfter(HOST, 200_000)).output, /CPUS RESERVED\n$/);
});
