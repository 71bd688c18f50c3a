// Lets fc10e2b0 write the fixture of `release/released-standby.test.ts`: node build/test/e2e/release/write-standby-fixture.js

import { writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { installBuildx, writeFolder } from "../images/support.ts";
import { staticBusybox } from "../rig/prerequisites.ts";
import { Rig } from "../rig/rig.ts";
import { run, until } from "../rig/shell.ts";
import { Daemon, builtIn } from "../skein/daemon.ts";
import { PATIENCE } from "../standby/scene.ts";
import { releasedClone } from "./builds.ts";
import { IN_THE_PAST, MANAGER_ADDRESS, skeinOn } from "./fixture-host.ts";
import { longLivedRootFlags } from "./long-lived-root.ts";
import {
  LIST_FILES,
  STANDBY_FIXTURE,
  WORKER_ADDRESS,
  inDatabase,
  prepareStandbyHosts,
  type StandbyFacts,
} from "./standby-fixture.ts";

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
const FIRST_FILES = `cd /data; echo first >rows; head -c 5000 /dev/urandom >random; ln random linked
  ln -s rows link; mkdir -m 700 /more/private; echo text >/more/private/file; chown -R 999:998 /more`;
const PATHS = [
  "/swarm",
  "/nodes",
  "/services",
  ...["projects", "projects/shop/releases/1", "volumes", "entry"].map((name) => `/skein/${name}`),
];

const installation = builtIn(await releasedClone("fc10e2b0"));
await using rig = await Rig.up({ hosts: 2 });
const [manager, worker] = [new Daemon(rig.host(1)), new Daemon(rig.host(2))];
const skein = (line: string): Promise<string> => skeinOn(manager, line, { USER: "anna" });
await prepareStandbyHosts(manager.host, worker.host);
await installBuildx(manager.host);
manager.installation = worker.installation = installation;
await Promise.all([manager.start(IN_THE_PAST), worker.start(IN_THE_PAST)]);
await skein(
  `init --advertise-addr ${MANAGER_ADDRESS} --snapshot-interval 50 ${await longLivedRootFlags(manager.host)}`,
);
const token = await skein("join-token -q worker");
await skeinOn(
  worker,
  `join --advertise-addr ${WORKER_ADDRESS} --token ${token} ${MANAGER_ADDRESS}:2377`,
);
await until("h2 is ready", async () => /h2 +Ready/.test(await skein("node ls")));

await skein("node update --label-add data=yes --label-add skein.entry=203.0.113.2 h2");
await writeFolder(manager.host, "srv/shop", {
  "compose.yaml": COMPOSE_FILE,
  "app/Dockerfile": "FROM scratch\nCOPY Dockerfile /\n",
});
await skein("up");
await inDatabase(worker, FIRST_FILES);
await skein("node update --label-add data=yes --label-add skein.entry=203.0.113.1 h1");
await untilCopied("h1");

await worker.kill();
await inDatabase(worker, "echo lost >>/data/rows; sync /data/rows");
await worker.host.crash();
await inDatabase(manager, "echo second >>/data/rows");
await worker.host.exec(["cp", (await staticBusybox())!, "/run/busybox"]);
await worker.host.startEngine();
await worker.start(IN_THE_PAST);
await untilCopied("h2");
await skein("risks --accept managers --accept replicas");
await until(
  "the entry job has applied both addresses",
  async () => {
    const { stdout } = await manager.skein("job", "logs", "shop_dns");
    return stdout.includes("203.0.113.1") && stdout.includes("203.0.113.2");
  },
  PATIENCE,
);
await untilCopied("h2");

const answers: Record<string, unknown> = {};
for (const path of PATHS) answers[path] = await manager.read(path);
await manager.kill();
await worker.kill();
// The next round must send this row as a difference.
const files = await inDatabase(manager, `echo unsent >>/data/rows; ${LIST_FILES}`);
const facts: StandbyFacts = { answers, files };
await writeFile(join(manager.host.directory, "facts.json"), JSON.stringify(facts, undefined, 2));
for (const host of rig.hosts) {
  await host.stopEngine();
  await host.exec(["sh", "-ec", "sync -f /run/skein-pools/*; umount /run/skein-pools/*"]);
  // tar looks for holes only in a file that has some.
  const sparsen =
    'for pool in data/volumes/*.img; do cp --sparse=always "$pool" copy; mv copy "$pool"; done';
  await run(["sh", "-ec", sparsen], { cwd: host.directory, timeoutMs: 600_000 });
}
await run(
  [
    ...[
      "tar",
      "-czf",
      STANDBY_FIXTURE,
      "--sparse",
      "--exclude=reserve",
      "--numeric-owner",
      "--exclude=backingFsBlockDev",
    ],
    ...["-C", dirname(manager.host.directory), "h1/facts.json", "h1/srv"],
    ...rig.hosts.flatMap(({ name }) => [`${name}/skein`, `${name}/data/volumes`]),
  ],
  { timeoutMs: 600_000 },
);

/** Waits for two further rounds, because the first may have begun before the last write. */
async function untilCopied(hostname: string): Promise<void> {
  const times = new Set<string>();
  await until(
    `${hostname} has a copy`,
    async () => {
      const { Standby } = await manager.read<{ Standby?: { Hostname: string; CopiedAt?: string } }>(
        "/skein/volumes/shop_data",
      );
      if (Standby?.Hostname === hostname && Standby.CopiedAt) times.add(Standby.CopiedAt);
      return times.size > 2;
    },
    PATIENCE,
  );
}
