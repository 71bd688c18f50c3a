// Load: busy
import type { Members } from "../clustered/programs.ts";
import { Scene } from "../clustered/scene.ts";
import { installBuildx } from "../images/support.ts";
import { importImages, tagOf } from "../projects/debian-images.ts";
import { ShellSession } from "../projects/shell-session.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster } from "../skein/cluster.ts";
import { RecipePage } from "./page.ts";

const rigTest = await rigTests();

const PAGE = new RecipePage("patroni", (text) =>
  text.replace(/^FROM .*\nRUN .*/, `FROM ${tagOf("patroni")}`),
);

function onPrimary(statement: string): string {
  const url = PAGE.block("Connect", 0, "text");
  return `PGPASSWORD=$(cat /run/secrets/password) psql '${url}' -Atc "${statement}"`;
}

const MEMBERS: Members = {
  roles: ["pg", "etcd"],
  isWhole: `wget -qO- http://127.0.0.1:8008/cluster >/tmp/cluster
    grep sync_standby /tmp/cluster
    [ $(grep -oE '"lag": [0-9]' /tmp/cluster | wc -l) = 2 ]
    for n in 1 2 3; do wget -qO- http://etcd$n:2379/health | grep true; done
    [ $(${onPrimary("select count(*) from pg_stat_replication where state = 'streaming'")}) = 2 ]`,
  prepare: onPrimary("create table item (name text)"),
  write: onPrimary("insert into item values ('$1')"),
  read: `psql -h /var/run/postgresql -Atc "select name from item"`,
  writesWhileCut: true,
};

rigTest("recipes: Patroni loses no confirmed commit at a power cut or an update", async (t) => {
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 3, nodes: 3 });
  const [scene, first] = [new Scene(cluster, MEMBERS), cluster.daemon(1)];
  await importImages([first.host], ["patroni"]);
  await installBuildx(first.host);
  const shell = await ShellSession.create(first, "shop", PAGE.files);
  await scene.explain(t, async () => {
    await scene.loadFirstHost();
    const output = await shell.run(`exec 2>&1\n${PAGE.block("Deploy")}`);
    t.log(output);
    t.regex(output, /pg\d .* Leader/);
    t.notRegex(output, /same image/);
    await scene.interruptEach(t);

    await shell.run("echo '# changed' >> patroni.yml");
    await scene.whileWriting(cluster.daemons, async () => {
      t.regex(await shell.run(`exec 2>&1\n${PAGE.block("Update")}`), /pg3 +ready$/m);
    });
    await scene.untilWhole();
    await scene.untilAllKeysAreRead();
    await shell.run("for n in 1 2 3; do skein exec pg$n grep changed /etc/patroni.yml; done");
  });
});
