// Load: alone
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { ExecutionContext } from "ava";
import { findingOf } from "../../../src/model/node/findings.ts";
import { useRestic } from "../rig/backup-programs.ts";
import { spreadOut } from "../rig/distance.ts";
import { IMAGE } from "../rig/engine-image.ts";
import type { Outcome } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";
import { watchGates } from "../standby/gate-scene.ts";
import { commandOf } from "./project.ts";
import { siteTests, type SickSite } from "./site.ts";

const siteTest = await siteTests();

const STRAIN_MS = Number(process.env["MINUTES"] ?? 30) * 60_000;
const ROUND_TRIP_MS = 80;
const DISK_BYTES_PER_SECOND = 20_000_000;
const DISK_WRITES_PER_SECOND = 300;
const BUILD = `printf 'FROM ${IMAGE}\\nRUN head -c 300000000 /dev/urandom >/large' |
  DOCKER_BUILDKIT=0 docker build --no-cache --network none --tag large - && docker rmi large`;

await useRestic();

siteTest(
  "no node is unfit and no gate closes for busy cores, slow disks and a distant, lossy network",
  {
    standby: "auto",
    disks: ["h2", "h3"],
    diskGibibytes: 16,
    on: { files: ["h3"] },
    change: (services) => {
      const fill = "[ -e /files/done ] || head -c 2000000000 /dev/urandom >/files/large";
      const command = commandOf(`${fill}; touch /files/done`);
      services["files"] = { command, volumes: ["files:/files"] };
    },
    volumes: ["files"],
  },
  async (t, site) => {
    const { rig } = site.cluster;
    const [files = ""] = await site.cluster.containersOn(site.daemonOf("h3"), "shop_files");
    const wait = "until [ -e /files/done ]; do sleep 1; done";
    await rig.host(3).exec(["docker", "exec", files, "sh", "-c", wait], { timeoutMs: 600_000 });
    await site.skein(`backup enable ${join(rig.host(4).directory, "backups")} --schedule off`);
    const database = await site.pidOf("h2", "db");
    using gates = await watchGates(site.daemonOf("h2"));

    await using _h2 = await site.disk("h2").slowDown(DISK_BYTES_PER_SECOND, DISK_WRITES_PER_SECOND);
    await using _h3 = await site.disk("h3").slowDown(DISK_BYTES_PER_SECOND, DISK_WRITES_PER_SECOND);
    for (let core = 0; core < availableParallelism(); core++)
      await rig.host(4).spawn(["sha256sum", "/dev/zero"]);
    await spreadOut(rig, rig.hosts.slice(0, 3), ROUND_TRIP_MS);
    // The far ends of the cables that `spreadOut` has laid.
    const ports = ["fh1", "fh2", "fh3"];
    await rig.network.lose([{ from: ports, to: ports, percent: 1 }]);

    await strain(t, site);
    t.log(...new Set(site.chat.posts.map(({ title }) => `\nposted: ${title}`)));
    t.is((await site.volume("shop_data")).failover, undefined);
    t.is(await site.pidOf("h2", "db"), database);
    t.log(`the gate had at least ${gates.leastMs()} ms left`, [...gates.leastByMinute].join(" "));
    t.true(gates.leastMs() > 0);
  },
);

async function strain(t: ExecutionContext, site: SickSite): Promise<void> {
  const endMs = Date.now() + STRAIN_MS;
  const h1 = site.daemonOf("h1");
  const h2 = site.daemonOf("h2");
  const run = ({ host, socket }: Daemon, command: readonly string[]): Promise<Outcome> =>
    host.attempt(command, {
      env: { SKEIN_HOST: `unix://${socket}` },
      timeoutMs: Math.max(1, endMs - Date.now()),
    });
  const skein = (line: string) => run(h1, [...h1.installation.skein, ...line.split(" ")]);
  const repeat = async (what: string, work: (done: number) => Promise<Outcome>): Promise<void> => {
    let done = 0;
    let failed = 0;
    let lastOutput = "";
    while (Date.now() < endMs) {
      const { code, stdout, stderr } = await work(done);
      if (code === 0) done++;
      else [failed, lastOutput] = [failed + 1, (stdout + stderr).slice(-200)];
      await sleep(20_000);
    }
    t.log(`${done} ${what} were completed, and ${failed} were not. ${lastOutput}`);
  };
  await Promise.all([
    repeat("builds", () => run(h2, ["sh", "-c", BUILD])),
    repeat("backups", () => skein("backup run")),
    repeat("moves", (done) => skein(`volume move --replace shop_files h${2 + (done % 2)}`)),
    watch(t, site, endMs),
  ]);
}

async function watch(t: ExecutionContext, site: SickSite, endMs: number): Promise<void> {
  const visits: boolean[] = [];
  while (Date.now() < endMs) {
    await sleep(2000);
    visits.push(await site.isWhole());
    for (const node of await site.cluster.nodes(site.manager)) {
      const finding = findingOf(node);
      t.not(finding?.verdict, "unfit", `${node.Description.Hostname}: ${JSON.stringify(finding)}`);
    }
  }
  t.log(`${visits.filter(Boolean).length} of ${visits.length} visits were whole`);
}
