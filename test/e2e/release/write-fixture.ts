// Lets 25dc23c write the fixture of `release/released-state.test.ts`: node build/test/e2e/release/write-fixture.js

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { realSeams } from "../../../src/features/proxy/node/site-crypto.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { installBuildx, writeFolder } from "../images/support.ts";
import { CADDY_IMAGES, importCaddy } from "../proxy/caddy-image.ts";
import { Pebble } from "../proxy/pebble.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { Rig } from "../rig/rig.ts";
import { run, until } from "../rig/shell.ts";
import { Daemon, builtIn } from "../skein/daemon.ts";
import { releasedClone } from "./builds.ts";
import {
  FIXTURE,
  IN_THE_PAST,
  MANAGER_ADDRESS,
  PAST_MS,
  prepareHost,
  servedSerial,
  skeinOn,
  type Facts,
} from "./fixture-host.ts";

const CREATE = "service create -q --no-resolve-image --stop-signal SIGKILL --restart-delay 100ms";
const QUICK = "--update-monitor 100ms --rollback-monitor 100ms";
const NAMES = ["shop.internal", "shop.example.org", "own.example.org"];
const FILES = {
  "compose.yaml": `
services:
  web:
    build: app
    command: /busybox httpd -f -h /www
    stop_signal: SIGKILL
    volumes: ["/srv/busybox:/busybox:ro", "data:/www/data", "./uploads:/www/uploads", "./page:/www/page:ro"]
    secrets: [{ source: password, target: /www/password }]
    deploy:
      labels: { skein.route: "${NAMES.join()}" }
      restart_policy: { delay: 100ms }
      update_config: { monitor: 100ms }
      rollback_config: { monitor: 100ms }
volumes: { data: {} }
secrets: { password: { file: password } }
`,
  "app/Dockerfile": "FROM scratch\nCOPY version /www/\n",
  "uploads/photo": "photo",
  page: "page",
  password: "hunter2",
};

await using rig = await Rig.up({ hosts: 2 });
const [manager, worker] = [new Daemon(rig.host(1)), new Daemon(rig.host(2))];
const { host } = manager;
const skein = (line: string): Promise<string> => skeinOn(manager, line);
await prepareHost(host);
await prepareHost(worker.host, "192.0.2.2");
manager.installation = worker.installation = builtIn(await releasedClone("25dc23c"));
await Promise.all([manager.start(IN_THE_PAST), worker.start(IN_THE_PAST)]);
await skein(
  `init --advertise-addr ${MANAGER_ADDRESS} --cert-expiry 170000h --snapshot-interval 100`,
);

await installBuildx(host);
for (const version of ["1", "2"]) {
  await writeFolder(host, "srv/shop", { ...FILES, "app/version": version });
  await skein("up");
}
await writeFolder(host, "data/volumes/shop_data/_data", { row: "row" });

await skein(`${CREATE} ${QUICK} --name api --replicas 2 --env V=1 ${IMAGE}`);
await skein("service update -q --env-add V=2 api");
await skein("service update -q --env-add V=3 --update-canary 1 api");

await skein(`${CREATE} --name report --schedule @yearly ${IMAGE} true`);
for (let count = 0; count < 2; count++) await skein("job run report");

await skein(`${CREATE} ${QUICK} --name db --mount src=moved,dst=/data ${IMAGE}`);
await writeFolder(host, "data/volumes/moved/_data", { row: "old row" });
const joinToken = await skein("join-token -q worker");
await skeinOn(
  worker,
  `join --advertise-addr 192.0.2.2 --token ${joinToken} ${MANAGER_ADDRESS}:2377`,
);
await until("h2 is ready", async () => /h2 +Ready/.test(await skein("node ls")));
await skein("volume move moved h2");
await skein("service scale db=0");
await worker.kill("SIGTERM");

await importCaddy([host], "current");
const { serverCa } = await Pebble.start(host, MANAGER_ADDRESS);
const { crypto } = realSeams({ ...realClock, wallMs: () => PAST_MS });
const key = await crypto.createKey();
const chain = await crypto.issue(await crypto.createRoot(), key, "own.example.org");
const own = await writeFolder(host, "own", { chain, key });
await skein(
  `proxy enable -d --email ops@example.org --image ${CADDY_IMAGES.current} --constraint node.hostname==h1 ` +
    `--private-domain internal --acme-directory https://127.0.0.1:14000/dir --acme-ca ${serverCa}`,
);
await skein(`cert add ${own}/chain ${own}/key`);
for (const name of NAMES)
  await until(`${name} is served`, async () => Boolean(await servedSerial(host, name)));
await skein("proxy enable");
const serials: Record<string, string | undefined> = {};
for (const name of NAMES) serials[name] = await servedSerial(host, name);
const clusterRoot = await skein("cert root");
const tokens = {
  deployer: await skein("token create --stack shop --for 3650d ci"),
  expired: await skein("token create --role viewer old"),
};
const ids = await host.containerIds({ label: ["com.docker.swarm.service.name=api"] });
const format =
  "--name={{.Name}}{{range $k, $v := .Config.Labels}} --label={{$k}}={{$v}}{{end}}{{range .Config.Env}} --env={{.}}{{end}}";
const lines = (await host.docker("inspect", "--format", format, ...ids)).split("\n");
const facts: Facts = {
  tokens,
  clusterRoot,
  serials,
  containers: lines.map((line) => line.split(/ (?=--)/)),
};
await manager.kill("SIGTERM");

await writeFile(join(host.directory, "facts.json"), JSON.stringify(facts, undefined, 2));
const paths = ["facts.json", "skein", "srv/shop", "data/volumes"];
await run(["tar", "-czf", FIXTURE, "--exclude=backingFsBlockDev", "-C", host.directory, ...paths]);
