// Load: alone. No request to the other project may fail.
import type { ExecutionContext } from "ava";
import { volumeSummary } from "../../../src/features/volumes/json/volume-json.ts";
import type { HostsScene } from "../hosts/scene.ts";
import { CADDY_IMAGES, importCaddy } from "../proxy/caddy-image.ts";
import { condaProgram, dockerPlugin } from "../rig/conda.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import type { SystemdHost } from "../rig/systemd-host.ts";
import { PATIENCE } from "../standby/scene.ts";
import { rentHosts } from "../year/install.ts";
import { Server } from "../year/server.ts";
import {
  Customers,
  DUMP,
  PROJECTS,
  checkOut,
  isConfirmed,
  setUpServer,
  type ProjectName,
  type Release,
} from "./shared-server.ts";

const rigTest = await rigTests();

interface Story {
  readonly t: ExecutionContext;
  readonly hosts: HostsScene;
  readonly first: SystemdHost;
  readonly customers: Customers;
}

rigTest(
  "shared server: two projects behind Traefik move in one at a time, and then survive their host",
  async (t) => {
    const traefik = await condaProgram("traefik");
    if (traefik === undefined)
      throw new Error("Traefik comes from conda-forge: install micromamba");
    const programs = { traefik, compose: await dockerPlugin("docker-compose") };
    await using hosts = await rentHosts(process.execPath);
    const first = hosts.systems[0]!;
    await hosts.addLoopDevices();
    await setUpServer(first, programs);
    using customers = new Customers(first.host.address);
    const story = { t, hosts, first, customers };
    await untilBothServe(story, 1);
    await hosts.sh("skein node add root@h1");
    await untilBothServe(story, 1);

    await moveIn(story, "shop", { name: "blog", version: 1 });
    await first.sh("systemctl --quiet disable compose@shop");
    await moveIn(story, "blog", { name: "shop", version: 2 });
    await startForgottenUnit(story);

    await hosts.sh("skein node add root@h2 root@h3");
    await replaceTraefik(story);
    await losePower(story);
  },
);

async function untilBothServe({ customers }: Story, version: number): Promise<void> {
  await Promise.all(PROJECTS.map((name) => customers.untilServed(name, version)));
}

/** Returns the command's output. */
async function deploy(
  { t, first, customers }: Story,
  name: ProjectName,
  release: Release,
  flags = "",
): Promise<string> {
  await checkOut(first, name, release);
  const { code, stdout } = await first.attempt(`cd /srv/${name}; skein up ${flags} 2>&1`);
  t.log(stdout);
  if (code !== 0) throw new Error(`skein up in ${name}: exit ${code}\n${stdout}`);
  await customers.untilServed(name, release.version);
  return stdout;
}

/** Adopts a project, mends its dump, and releases version 2. */
async function moveIn(
  story: Story,
  name: ProjectName,
  other: { readonly name: ProjectName; readonly version: number },
): Promise<void> {
  const { t, first, customers } = story;
  const startMs = Date.now();
  const checkDump = async (): Promise<void> => {
    const askedMs = Date.now();
    t.deepEqual(customers.lostIn(await first.sh(`${DUMP}-${name}`), name, askedMs), []);
  };
  await checkDump();

  const output = await deploy(story, name, { version: 1, entrance: "traefik" }, "--adopt");
  t.regex(output, /network proxy is a bridge on h1, so web cannot fail over/);
  t.regex(output, /skein compose exec/);
  t.regex(output, /\bdisable\b/i);
  await first.sh(`sed -i 's/^docker compose/skein compose/' ${DUMP}-${name}`);
  await checkDump();
  await deploy(story, name, { version: 2, entrance: "traefik" });

  await customers.untilServed(other.name, other.version);
  const failed = customers.orders.filter(
    (order) => order.project === other.name && order.endMs >= startMs && !isConfirmed(order),
  );
  t.deepEqual(failed, [], `${other.name} was interrupted`);
}

/** The unit of `blog` stays enabled. If it starts a second database, `status` must fail. */
async function startForgottenUnit(story: Story): Promise<void> {
  const { first } = story;
  await first.attempt("systemctl restart compose@blog");
  const isSafe = async (): Promise<boolean> =>
    (await first.sh("docker ps -q --filter name=blog-db-1")) === "" ||
    (await first.attempt("skein status")).code !== 0;
  await until("no second database runs unnoticed", isSafe, PATIENCE);
  await first.sh("cd /srv/blog; docker compose rm --stop --force");
  await untilBothServe(story, 2);
}

/** Follows the steps in docs/network/networks.md. */
async function replaceTraefik(story: Story): Promise<void> {
  const { t, hosts, first } = story;
  const readRisks = async (): Promise<string> =>
    (await hosts.attempt("skein risks --format json")).stdout;
  t.deepEqual((await readRisks()).match(/bridge:\w+/g), ["bridge:blog_web", "bridge:shop_web"]);
  const engines = hosts.systems.map((each) => ({ socketPath: each.path("/run/docker.sock") }));
  await importCaddy(engines, "current");

  for (const name of PROJECTS) await deploy(story, name, { version: 2, entrance: "both" });
  await first.sh(`systemctl --quiet disable compose@traefik; cd /srv/traefik; docker compose down
    skein proxy enable --yes --image ${CADDY_IMAGES.current} --acme-directory https://127.0.0.1/unused`);
  await untilBothServe(story, 2);
  for (const name of PROJECTS)
    await deploy(story, name, { version: 3, entrance: "route" }, "--yes");

  t.notRegex(await readRisks(), /bridge:/);
  t.regex(await first.sh("docker network ls"), /\bproxy +bridge/);
}

async function losePower(story: Story): Promise<void> {
  const { t, hosts, first, customers } = story;
  const servers = hosts.systems.map((system) => new Server(hosts.rig, system));
  const checkLedgers = async (): Promise<void> => {
    await untilBothServe(story, 3);
    for (const name of PROJECTS) {
      const askedMs = Date.now();
      t.deepEqual(customers.lostIn(await customers.readLedger(name), name, askedMs), []);
    }
  };
  customers.address = servers[1]!.address;
  await Promise.all(servers.map(({ disk }) => disk.run('sync -f "$1"')));
  await untilCopied(hosts, first.host.name);
  await untilBothServe(story, 3);

  await servers[0]!.cutPower(checkLedgers);

  // The forgotten unit runs at this boot.
  await hosts.untilPrinted("skein node ls", /h1 +Ready/);
  await checkLedgers();
}

/** Waits until both standbys have every write from before this call, and `home` has the data. */
function untilCopied(hosts: HostsScene, home: string): Promise<void> {
  const startMs = Date.now();
  const areCopied = async (): Promise<boolean> =>
    (JSON.parse(await hosts.sh("skein volume inspect shop_data blog_data")) as unknown[])
      .map((each) => volumeSummary.read(each, ""))
      .every(
        ({ copies, standby }) =>
          copies[0]?.hostname === home && (standby?.copiedMs ?? 0) >= startMs,
      );
  return until("the data is copied", areCopied, { ...PATIENCE, everyMs: 2000 });
}
