// Lets fc10e2b0 write the fixture of `release/released-standby.test.ts`: node build/test/e2e/release/write-standby-fixture.js

import { writeFolder } from "../images/support.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { PATIENCE } from "../standby/scene.ts";
import { skeinOn } from "./fixture-host.ts";
import {
  LIST_FILES,
  STANDBY_FIXTURE,
  inDatabase,
  untilCopied,
  type StandbyFacts,
} from "./standby-fixture.ts";
import { FIRST_FILES, failOver, packPair, startReleasedPair } from "./write-pair.ts";

const COMPOSE_FILE = `
services:
  db:
    build: app
    command: /busybox sleep 1000000
    stop_signal: SIGKILL
    restart: always
    volumes: ["/run/busybox:/busybox:ro", "data:/data", "more:/more"]
    x-skein: { standby: auto }
    deploy:
      placement: { constraints: [node.labels.data==yes] }
      restart_policy: { delay: 100ms }
      update_config: { monitor: 100ms }
  dns:
    build: app
    command: [/busybox, sh, -c, "echo listed $$SKEIN_ENTRY"]
    volumes: ["/run/busybox:/busybox:ro"]
    x-skein: { run_on: entry, entry_wait: 1s }
volumes: { data: {}, more: {} }
`;
const PATHS = [
  "/swarm",
  "/nodes",
  "/services",
  ...["projects", "projects/shop/releases/1", "volumes", "entry"].map((name) => `/skein/${name}`),
];

await using rig = await Rig.up({ hosts: 2 });
const { manager, worker } = await startReleasedPair(rig, "fc10e2b0");
const skein = (line: string): Promise<string> => skeinOn(manager, line, { USER: "anna" });

await skein("node update --label-add data=yes --label-add skein.entry=203.0.113.2 h2");
await writeFolder(manager.host, "srv/shop", {
  "compose.yaml": COMPOSE_FILE,
  "app/Dockerfile": "FROM scratch\nCOPY Dockerfile /\n",
});
await skein("up");
await inDatabase(worker, FIRST_FILES);
await skein("node update --label-add data=yes --label-add skein.entry=203.0.113.1 h1");
await failOver({ manager, worker });
await skein("risks --accept managers --accept replicas");
await until(
  "the entry job has applied both addresses",
  async () => {
    const { stdout } = await manager.skein("job", "logs", "shop_dns");
    return stdout.includes("203.0.113.1") && stdout.includes("203.0.113.2");
  },
  PATIENCE,
);
await untilCopied(manager, "h2");

const answers: Record<string, unknown> = {};
for (const path of PATHS) answers[path] = await manager.read(path);
await manager.kill();
await worker.kill();
// The next round must send this row as a difference.
const files = await inDatabase(manager, `echo unsent >>/data/rows; ${LIST_FILES}`);
const facts: StandbyFacts = { answers, files };
await packPair(rig, STANDBY_FIXTURE, facts);
