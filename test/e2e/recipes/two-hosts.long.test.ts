// Load: busy
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { NAMES, SLOW, startHosts, untilPrinted } from "../entry/scene.ts";
import type { HostsScene } from "../hosts/scene.ts";
import { tagOf } from "../projects/debian-images.ts";
import { RESET_NETWORK } from "../reboot/scene.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { RecipePage } from "./page.ts";

const rigTest = await rigTests();

const PAGE = new RecipePage("two-hosts", (text) =>
  text
    .replace("postgres:18", `${tagOf("postgres")}\n    pull_policy: never`)
    .replace("/var/lib/postgresql", "$&/data"),
);
const PSQL = "timeout 30 skein exec db psql -U postgres -Atc";
const CONTENTS = `docker ps -aq; docker volume ls -q; docker images | grep postgres || true
  find /var/lib/skein -path '*/images/*' -type f`;
/** Less than the image, and less than an empty database. */
const MAX_RECEIVED_BYTES = 20_000_000;

/** Waits until a big host has a copy of every write so far. Returns the database's host. */
async function untilCopied(scene: HostsScene): Promise<string> {
  const sinceMs = Date.now();
  let home = "";
  const isCopied = async (): Promise<boolean> => {
    const askedMs = Date.now();
    const { stdout } = await scene.attempt("skein volume ls --format '{{.Home}} {{.Standby}}'");
    const [, name = "", age] = /^(host[12]) host[12] \((\d+) s\w* old\)$/m.exec(stdout) ?? [];
    home = name;
    return askedMs - (Number(age) + 1) * 1000 > sinceMs;
  };
  await until("the standby has every write", isCopied, SLOW);
  return home;
}

async function switchOff({ rig, systems }: HostsScene, name: string): Promise<void> {
  const { host } = systems[NAMES.indexOf(name)]!;
  await rig.network.cut(host.name);
  await host.crash();
  await host.exec(["sh", "-ec", RESET_NETWORK]);
}

rigTest("recipes: either big host may die, and nothing large reaches the witness", async (t) => {
  await using scene = await startHosts(["postgres"]);
  await scene.addLoopDevices();
  const witness = scene.systems[2]!;
  await writeFile(join(scene.folder, "compose.yaml"), PAGE.files["compose.yaml"]!);
  for (const index of [0, 1]) t.log(await scene.sh(`exec 2>&1\n${PAGE.block("Set up", index)}`));
  t.regex(await scene.sh("skein image ls"), /postgres.* 2\/3 /);
  t.log((await scene.attempt("skein status; skein risks")).stdout);
  await scene.sh(`${PSQL} 'create table item (id int)'`);

  const lost: string[] = [];
  for (const count of [1, 2]) {
    await scene.sh(`${PSQL} 'insert into item values (${count})'`);
    const home = await untilCopied(scene);
    lost.push(home);
    await switchOff(scene, home);
    const offMs = Date.now();
    await untilPrinted(scene, `${PSQL} 'select count(*) from item'`, new RegExp(`^${count}$`, "m"));
    t.log(`without ${home}: back after ${(Date.now() - offMs) / 1000} s`);
    await untilPrinted(scene, "skein node ls", /host[12] +Ready +Active +Leader/);
    await untilPrinted(scene, "skein info --format '{{.Name}}'", /^host[12]$/m);
    const system = scene.systems[NAMES.indexOf(home)]!;
    await scene.rig.network.heal(system.host.name);
    await system.boot();
    await untilPrinted(scene, "skein volume ls 2>&1", new RegExp(`superseded copy on ${home}`));
  }
  t.deepEqual(lost.toSorted(), ["host1", "host2"]);
  await untilCopied(scene);
  t.is((await witness.sh(CONTENTS)).trim(), "");
  const received = Number(/eth0: *(\d+)/.exec(await witness.sh("cat /proc/net/dev"))?.[1]);
  t.log(`the witness has received ${received} bytes`);
  t.true(received < MAX_RECEIVED_BYTES);

  const startTime = `${PSQL} 'select pg_postmaster_start_time()'`;
  const before = await scene.sh(startTime);
  await switchOff(scene, "host3");
  await untilPrinted(scene, "skein node ls", /host3 +Down/);
  await untilCopied(scene);
  t.is(await scene.sh(startTime), before);
});
