// Lets ebea0f44 write the fixture of `release/released-cutover.test.ts`: node build/test/e2e/release/write-cutover-fixture.js

import { strict as assert } from "node:assert";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { writeFolder } from "../images/support.ts";
import { CADDY_IMAGES, importCaddy } from "../proxy/caddy-image.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { PATIENCE } from "../standby/scene.ts";
import {
  BLOG,
  CUTOVER_FIXTURE,
  IMAGE_ARCHIVE,
  PREVIEW,
  PREVIEW_DOMAIN,
  PREVIEW_PROGRAM,
  SHOP_DATA,
  SHOP_SITE,
  TOKEN_PORT,
  WIKI,
  composeUp,
  order,
  pipelineWith,
  supplyPreviewProgram,
  untilPage,
  type CutoverFacts,
  type CutoverJson,
  type VolumeJson,
} from "./cutover-fixture.ts";
import { PAST_MS, PROJECT, skeinOn } from "./fixture-host.ts";
import { LIST_FILES, inDatabase, poolFiles, untilCopied } from "./standby-fixture.ts";
import { FIRST_FILES, failOver, intercept, packPair, startReleasedPair } from "./write-pair.ts";

const IMAGE = "rig.invalid/empty:1";
const SERVER = `image: ${IMAGE}
    pull_policy: never
    restart: always
    deploy: { restart_policy: { delay: 100ms }, update_config: { monitor: 100ms } }`;

const SHOP_FILE = `
services:
  db:
    ${SERVER}
    stop_signal: SIGKILL
    command: /busybox httpd -f -h /www
    volumes: ["/run/busybox:/busybox:ro", "data:/data", "more:/more"]
    configs:
      - { source: page, target: /www/index.html }
      - { source: order, target: /www/cgi-bin/order, mode: 0755 }
    x-skein: { route: "${SHOP_SITE}:80", route_http: only }
volumes: { data: {}, more: {} }
configs:
  page: { content: "shop\\n" }
  order: { content: "#!/busybox sh\\nhead -n 1 >>/data/rows; echo Status: 200; echo\\n" }
x-skein: { standby: auto, confirm: true }
`;
/** Counts its starts in a directory, a named volume and an anonymous one. */
const BLOG_FILE = `
services:
  db:
    ${SERVER}
    stop_signal: SIGKILL
    command: [/busybox, sh, -c, "for d in /dir /named /unnamed; do echo start >>$$d/rows; done; exec /busybox sleep 1000000"]
    volumes: ["/run/busybox:/busybox:ro", "./data:/dir", "data:/named", "/unnamed"]
volumes: { data: {} }
`;
/** Its last row is newer than the first pass of a conversion. */
const WIKI_FILE = `
services:
  db:
    ${SERVER}
    command: [/busybox, sh, -c, "trap 'echo stopped >>/data/rows; exit' TERM; /busybox sleep 1000000 & wait"]
    volumes: ["/run/busybox:/busybox:ro", "./data:/data"]
`;
const PREVIEW_FILE = `
services:
  web:
    ${SERVER}
    stop_signal: SIGKILL
    command: [/bin/busybox, sh, -c, "echo \${VERSION:-one} >>/data/rows; echo \${VERSION:-one} >/data/index.html; exec /bin/busybox httpd -f -h /data"]
    volumes: ["bin:/bin", "data:/data"]
    secrets: [key]
    x-skein: { route: "\${SITE:-7.${PREVIEW_DOMAIN}}:80", route_http: only }
volumes: { bin: {}, data: {} }
secrets: { key: { file: key } }
`;
const PATHS = [
  ...["/swarm", "/nodes", "/services", "/secrets", "/configs"],
  ...["projects", "volumes", "incidents", "tokens"].map((name) => `/skein/${name}`),
  ...["shop", "blog", "shop-pr-7"].map((name) => `/skein/projects/${name}/releases/1`),
  "/skein/projects/blog/cutover",
];

/**
 * Acts before the last command of a stream, which is 10 bytes long and makes the snapshot read-only.
 * `stray` adds a file to one snapshot, `fills` holds the streams to every pool but the one that it
 * names, and `rounds` fails those to that pool.
 */
const RECEIVE = `if [ "$2" = receive ]; then
  if [ -e $HERE/stray ]; then
    cat >$HERE/stream
    {
      head -c -10 $HERE/stream
      until for data in "$5"/*/shop_data/data; do touch "$data/stray" && rm $HERE/stray; done 2>/dev/null
        [ ! -e $HERE/stray ]; do sleep 0.1; done
      tail -c 10 $HERE/stream
    } | "$REAL" "$@"
    exit
  fi
  if [ -e $HERE/fills ] && ! echo "$5" | grep -qFf $HERE/fills; then
    {
      head -c -10; touch $HERE/filling
      while [ -e $HERE/fills ] && kill -0 $$; do sleep 0.1; done
    } | flock --shared $HERE/lock "$REAL" "$@"
    exit
  fi
  [ ! -e $HERE/rounds ] || exit 1
fi`;

await using rig = await Rig.up({ hosts: 2 });
const { manager, worker } = await startReleasedPair(rig, "ebea0f44");
const { host } = manager;
const skein = (line: string, folder = PROJECT, env = {}): Promise<string> =>
  skeinOn(manager, line, { USER: "anna", ...env }, folder);
// The daemons' clock began with this process.
const wallMs = (): number => PAST_MS + Math.ceil(performance.now());
const readVolume = (): Promise<VolumeJson> => manager.read(SHOP_DATA);

// A kept copy of Caddy would add 20 MB.
await skein("swarm update --keep-images 0");
await importCaddy([host], "current");
const context = await writeFolder(host, "image", {
  Dockerfile: "FROM scratch\nCOPY Dockerfile /\n",
});
await host.docker("buildx", "build", "--quiet", "--provenance=false", "--tag", IMAGE, context);
await host.docker("save", "--output", host.directory + IMAGE_ARCHIVE, IMAGE);
await skein(
  `proxy enable --image ${CADDY_IMAGES.current} --constraint node.hostname==h1 ` +
    "--private-domain internal --acme-directory https://127.0.0.1/unused",
);
await writeFolder(host, "srv", {
  "shop/compose.yaml": SHOP_FILE,
  "blog/compose.yaml": BLOG_FILE,
  "wiki/compose.yaml": WIKI_FILE,
  "wiki/data/rows": "first\n",
  "preview/compose.yaml": PREVIEW_FILE,
  "preview/key": "hunter2",
});

// All data begins on h1.
await skein("node update --availability pause h2");
await composeUp(host);
await skein("up --adopt --yes", BLOG);
await skein(`swarm update --token-port ${TOKEN_PORT}`);
const token = await skein(
  `token create --stack shop-pr-* --domain ${PREVIEW_DOMAIN} --for 3650d previews`,
);
await supplyPreviewProgram(host);
await skein("up -p shop-pr-7", PREVIEW, pipelineWith(token, wallMs()));
await skein("up");
await skein("node update --availability active h2");

await inDatabase(manager, FIRST_FILES);
await untilCopied(manager, "h2");
await skein("volume move shop_data h2");
await untilPage(manager, SHOP_SITE, "shop");
assert.equal(await order(manager, "confirmed"), 200);
await failOver({ manager, worker });
await skein("volume rm --yes --superseded shop_data shop_more");
await until("the superseded pool is deleted", () => poolFiles(rig).length === 2, PATIENCE);
await until(
  "the files are compared",
  async () => !!(await readVolume()).Standby.ComparedAt,
  PATIENCE,
);

const answers: Record<string, unknown> = {};
for (const path of PATHS) answers[path] = await manager.read(path);

await holdCutover();
const endStreams = await holdFill();
const files = await inDatabase(manager, LIST_FILES);
const volume = await readVolume();
const cutover = await manager.read<CutoverJson>("/skein/projects/wiki/cutover");
await manager.kill();
await worker.kill();
await endStreams();
assert.equal(cutover.Phase, "moving");
assert.equal(volume.Standby.Difference, "contents");
assert.equal(volume.Standby.Progress?.Step, "replacing");
assert.ok(volume.Standby.UnprotectedSince && volume.Failover?.KeepsConfirmed);
const facts: CutoverFacts = { answers, stoppedMs: wallMs(), files, token, volume, cutover };
rmSync(`${host.directory}/${PREVIEW_PROGRAM}`);
await packPair(rig, CUTOVER_FIXTURE, facts);

/** Holds the conversion of a directory after its service has stopped, before the second pass. */
async function holdCutover(): Promise<void> {
  await skein("up", WIKI);
  const hold = `case "$PWD $*" in *${WIKI}/*)
    if grep -q stopped ${WIKI}/data/rows; then touch $HERE/reached; exec sleep 600; fi
  esac`;
  await intercept(host, "tar", hold);
  const folder = await intercept(host, "cp", hold);
  await writeFolder(host, "srv/wiki", { "compose.yaml": `${WIKI_FILE}x-skein: { history: 7d }\n` });
  void skein("up --yes", WIKI).catch(() => undefined);
  await until("the second pass begins", () => existsSync(`${folder}/reached`), PATIENCE);
}

/**
 * Lets a comparison find a difference, and holds the fresh copy. A reply then leaves unprotected.
 * Returns a function that truncates the held streams, whose programs keep their pools busy.
 */
async function holdFill(): Promise<() => Promise<unknown>> {
  const folder = await intercept(worker.host, "btrfs", RECEIVE);
  writeFileSync(`${folder}/fills`, await worker.host.exec(["ls", "/run/skein-pools"]));
  writeFileSync(`${folder}/stray`, "");
  assert.equal(await order(manager, "copied"), 200);
  const untilFilling = (): Promise<void> =>
    until("a fill has sent its files", () => existsSync(`${folder}/filling`), PATIENCE);
  const move = assert.rejects(skein("volume move shop_data h2"), /no progress/);
  await untilFilling();

  // The move gives up its fill while the reply waits, and the leader begins another.
  rmSync(`${folder}/filling`);
  writeFileSync(`${folder}/rounds`, "");
  assert.equal(await order(manager, "unprotected"), 200);
  await move;
  await untilFilling();
  return () => worker.host.exec(["sh", "-ec", `rm ${folder}/fills; flock ${folder}/lock true`]);
}
