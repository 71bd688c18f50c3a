// Lets eae472f5 write the fixture of `release/released-project.test.ts`: node build/test/e2e/release/write-project-fixture.js

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { installBuildx, writeFolder } from "../images/support.ts";
import { useRestic } from "../rig/backup-programs.ts";
import { publish } from "../rig/publish.ts";
import { startRegistry } from "../rig/registry.ts";
import { Rig } from "../rig/rig.ts";
import { run } from "../rig/shell.ts";
import { Daemon, builtIn } from "../skein/daemon.ts";
import { releasedClone } from "./builds.ts";
import { IN_THE_PAST, MANAGER_ADDRESS, skeinOn } from "./fixture-host.ts";
import { longLivedRootFlags } from "./long-lived-root.ts";
import {
  BACKUPS,
  PROJECT_FIXTURE,
  listData,
  prepareProjectHost,
  type ProjectFacts,
} from "./project-fixture.ts";

const REGISTRY = "127.0.0.1:5000";
const COMPOSE_FILE = `
x-server: &server
  command: /busybox httpd -f -h /www
  stop_signal: SIGKILL
  restart: always
  deploy:
    restart_policy: { delay: 100ms }
    update_config: { monitor: 100ms }
    rollback_config: { monitor: 100ms }
services:
  web:
    <<: *server
    build: app
    depends_on: [db]
    ports: ["8000:80"]
    networks: [default, vault]
    volumes: ["/run/busybox:/busybox:ro", "./uploads:/www/uploads", "./page:/www/page:ro"]
    secrets: [{ source: password, target: /www/password }]
  db:
    <<: *server
    image: 127.0.0.1:2378/db:1
    networks: [vault]
    volumes: ["/run/busybox:/busybox:ro", "data:/www/data"]
  cache:
    image: ${REGISTRY}/cache:1
    network_mode: none
    scale: 0
networks: { vault: { driver_opts: { encrypted: "" } } }
volumes: { data: {} }
secrets: { password: { file: password } }
`;
const ODD_FILES = `head -c 5000 /dev/urandom >random; ln random linked; ln -s row link; : >empty
  mkdir -m 700 private void; printf text >'private/grüße 1'; chown -R 999:998 private`;

await useRestic();
await using rig = await Rig.up({ hosts: 1 });
const daemon = new Daemon(rig.host(1));
const { host } = daemon;
const skein = (line: string): Promise<string> => skeinOn(daemon, line, { USER: "anna" });
await prepareProjectHost(host);
await installBuildx(host);
daemon.installation = builtIn(await releasedClone("eae472f5"));
await daemon.start(IN_THE_PAST);
await skein(
  `init --advertise-addr ${MANAGER_ADDRESS} --encrypt --patience 1s --snapshot-interval 50 ` +
    (await longLivedRootFlags(host)),
);
await skein("token create --stack shop --for 3650d ci");

const cacheImage = `${await startRegistry(host, { listen: "0.0.0.0" })}/cache:1`;
await publish(cacheImage, "pinned");
await pushDatabase("pinned");
await writeFolder(host, "srv/shop", { "compose.yaml": COMPOSE_FILE, "uploads/photo": "photo" });
await deploy("1");
await host.exec(["mkdir", BACKUPS]);
const key = await skein(`backups enable ${BACKUPS} --schedule off`);
await writeFolder(host, "srv", { "backup.key": key });
await host.exec(["sh", "-ec", ODD_FILES], {
  cwd: await writeFolder(host, "data/volumes/shop_data/_data", { row: "old row" }),
});
await skein("backups run");
const firstListing = listData(host);

// The tags move on, but the project keeps its pins.
await publish(cacheImage, "newer");
await pushDatabase("newer");
await deploy("2");
await writeFolder(host, "data/volumes/shop_data/_data", { row: "row" });
await host.exec(["sh", "-ec", ODD_FILES], { cwd: join(host.directory, "srv/shop/uploads") });
await skein("backups run");

const facts: ProjectFacts = {
  answers: await readAnswers(),
  listings: [firstListing, listData(host)],
};
await daemon.kill("SIGTERM");
await writeFile(join(host.directory, "facts.json"), JSON.stringify(facts, undefined, 2));
await run([
  ...["tar", "-czf", PROJECT_FIXTURE, "--numeric-owner", "-C", host.directory],
  ...["--exclude=backingFsBlockDev", "facts.json", "skein", "srv", "data/volumes"],
]);

/** The image's `VOLUME` becomes an anonymous volume of the project. */
async function pushDatabase(version: string): Promise<void> {
  const Dockerfile = "FROM scratch\nCOPY version /www/\nCOPY version /cache/\nVOLUME /cache\n";
  const folder = await writeFolder(host, "db", { Dockerfile, version });
  await host.docker("buildx", "build", "--quiet", "--provenance=false", "--tag", "db:1", folder);
  await skein("image push db:1");
}

async function deploy(version: string): Promise<void> {
  await writeFolder(host, "srv/shop", {
    "app/Dockerfile": "FROM scratch\nCOPY version /www/\n",
    "app/version": version,
    page: `page ${version}`,
    password: `password ${version}`,
  });
  await skein("up");
}

async function readAnswers(): Promise<ProjectFacts["answers"]> {
  const { Records } = await daemon.read<{ Records: { Name: string }[] }>("/skein/backups");
  const configs = await daemon.read<{ ID: string }[]>("/configs");
  const paths = [
    ...["/swarm", "/swarm/data-uses", "/nodes", "/services", "/tasks", "/secrets", "/configs"],
    `/networks?filters=${encodeURIComponent('{"scope":["swarm"]}')}`,
    ...configs.map(({ ID }) => `/configs/${ID}`),
    ...["web", "db"].map((name) => `/services/shop_${name}/revisions`),
    ...["projects", "volumes", "images", "tokens", "backups"].map((name) => `/skein/${name}`),
    ...[1, 2].map((number) => `/skein/projects/shop/releases/${number}`),
    ...Records.map(({ Name }) => `/skein/backups/${encodeURIComponent(Name)}/snapshots`),
  ];
  const answers: Record<string, unknown> = {};
  for (const path of paths) answers[path] = await daemon.read(path);
  return answers;
}
