// Lets bfc91230 write the fixture of `release/released-history.test.ts`: node build/test/e2e/release/write-history-fixture.js

import { existsSync } from "node:fs";
import { writeFolder } from "../images/support.ts";
import { startRegistry } from "../rig/registry.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { PATIENCE } from "../standby/scene.ts";
import { PAST_MS, skeinOn } from "./fixture-host.ts";
import {
  HISTORY_FIXTURE,
  POINTS,
  RECEIVER,
  receiveAlerts,
  type HistoryFacts,
  type PointJson,
} from "./history-fixture.ts";
import { LIST_FILES, inDatabase, untilCopied } from "./standby-fixture.ts";
import { FIRST_FILES, failOver, intercept, packPair, startReleasedPair } from "./write-pair.ts";

const WEB_IMAGE = "127.0.0.1:5000/web:1";
const COMPOSE_FILE = `
x-server: &server
  stop_signal: SIGKILL
  restart: always
  deploy:
    restart_policy: { delay: 100ms }
    update_config: { monitor: 100ms }
    rollback_config: { monitor: 100ms }
services:
  db:
    <<: *server
    build: app
    command: /busybox sleep 1000000
    volumes: ["/run/busybox:/busybox:ro", "data:/data", "./more:/more"]
  web:
    <<: *server
    image: ${WEB_IMAGE}
    command: [/busybox, sh, -c, "echo version \${VERSION:-good}; echo warning >&2; exec /busybox sleep 1000000"]
    volumes: ["/run/busybox:/busybox:ro"]
volumes: { data: {} }
`;
const PATHS = [
  ...["/swarm", "/nodes", "/services", POINTS],
  ...["projects", "volumes", "incidents", "kept-images", "alerts"].map((name) => `/skein/${name}`),
  ...[1, 2, 3].map((number) => `/skein/projects/shop/releases/${number}`),
];

await using rig = await Rig.up({ hosts: 2 });
const { manager, worker } = await startReleasedPair(rig, "bfc91230");
const { host } = manager;
const skein = (line: string, env = {}): Promise<string> =>
  skeinOn(manager, line, { USER: "anna", ...env });
const append = (row: string): Promise<string> =>
  inDatabase(manager, `echo ${row} >>/data/rows; echo ${row} >>/more/rows`);
const alerts = await receiveAlerts(host);
await skein(`swarm alerts set ${RECEIVER}/post --ping ${RECEIVER}/ping`);
await skein("swarm update --keep-logs 7d");

await startRegistry(host, { listen: "0.0.0.0" });
const context = await writeFolder(host, "web", {
  Dockerfile: "FROM scratch\nCOPY page /\n",
  page: "kept",
});
await host.docker("buildx", "build", "--quiet", "--provenance=false", "--tag", WEB_IMAGE, context);
await host.docker("push", WEB_IMAGE);

await writeFolder(host, "srv/shop", {
  "compose.yaml": COMPOSE_FILE,
  "app/Dockerfile": "FROM scratch\nCOPY Dockerfile /\n",
  "more/rows": "first\n",
});
await skein("up");
await inDatabase(manager, FIRST_FILES);
await writeFolder(host, "srv/shop", {
  "compose.yaml": `${COMPOSE_FILE}x-skein: { standby: auto }\n`,
});
await skein("up --yes");
const converted = /^shop_more.*/m.exec(await skein("volume ls -q"))![0];
await untilCopied(manager, "h2");
await skein("volume move shop_data h2");
await failOver({ manager, worker });

await skein("up", { VERSION: "bad" });
await append("migrated");
await skein("rollback --data --yes");

await append("third");
const files = await inDatabase(manager, LIST_FILES);
await writeFolder(host, "srv/shop", { ".env": "VERSION=fixed\n" });
await skein("up");
const points = await manager.read<PointJson[]>(POINTS);
await append("mistake");
await untilCopied(manager, "h2");

const logs = await skein("logs shop_web");
const answers: Record<string, unknown> = {};
for (const path of PATHS) answers[path] = await manager.read(path);
await interruptRewind(points.findLast(({ BeforeRelease }) => BeforeRelease !== undefined)!);
// The daemons' clock began with this process.
const stoppedMs = PAST_MS + Math.ceil(performance.now());
const facts: HistoryFacts = { answers, stoppedMs, files, converted, logs, alerts: alerts() };
await packPair(rig, HISTORY_FIXTURE, facts);

/** Kills both daemons while one volume has the point's files and the other is empty. */
async function interruptRewind({ TakenAt }: PointJson): Promise<void> {
  // The last step for each volume is `cp -aT …/rewind …/data`.
  const hold = "case $2 in */rewind) touch $HERE/reached; exec sleep 600; esac";
  const folder = await intercept(host, "cp", hold);
  void manager
    .skein("volume", "restore", "--yes", "--at", TakenAt, "shop_data", converted)
    .catch(() => undefined);
  await until("the rewind has filled a volume", () => existsSync(`${folder}/reached`), PATIENCE);
  await manager.kill();
  await worker.kill();
}
