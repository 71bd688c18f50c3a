// Load: busy
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { s3Storage, sftpStorage } from "../backups/storage.ts";
import { backupProgram } from "../rig/backup-programs.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { onPath } from "../rig/prerequisites.ts";
import { until } from "../rig/shell.ts";
import { HostsScene } from "./scene.ts";
import { LIST_NODES } from "./shop.ts";

const rigTest = await rigTests();

/** Each serves its volume on a port. */
const SITES = { db: 8080, files: 8081, mail: 8082 };
const ALL = "root@h1 root@h2 root@h3";
const MANAGERS = "h1 Ready Active\nh2 Ready Active\nh3 Ready Active";

function composeFile(): string {
  const services = Object.entries(SITES).map(
    ([name, port]) => `  ${name}:
    image: ${IMAGE}
    pull_policy: never
    restart: always
    command: [httpd, -f, -h, /data]
    stop_signal: SIGKILL
    ports: ["${port}:80"]
    volumes: ["${name}:/data"]
    deploy:
      update_config: { monitor: 100ms }
      placement: { constraints: [${name === "db" ? "node.labels.db==true" : ""}] }`,
  );
  return `services:\n${services.join("\n")}\nvolumes: { db: {}, files: {}, mail: {} }\n`;
}

/** Deploys the sites on `logins` and backs them up. Returns the command that restores them. */
async function deploy(scene: HostsScene, logins: string): Promise<string> {
  const restic = await readFile(await backupProgram("restic"));
  for (const system of scene.systems) await system.write("/usr/bin/restic", restic, 0o755);
  const storage = await ((await onPath("micromamba")) ? s3Storage : sftpStorage)(scene.laptop);
  await writeFile(join(scene.folder, "compose.yaml"), composeFile());
  await writeFile(join(scene.folder, "key"), "the key of this test's backups");
  const access = `${storage.args.join(" ")} --key-file key`;
  await scene.sh(`skein node add ${logins}; skein node update --label-add db=true h2; skein up
    for name in ${Object.keys(SITES).join(" ")}; do skein compose exec -T $name sh -c "echo $name > /data/row"; done
    skein backup enable ${access}; skein backup run`);
  return `skein restore --adopt --from ${access}`;
}

async function checkSites(t: ExecutionContext, scene: HostsScene): Promise<void> {
  for (const [name, port] of Object.entries(SITES)) {
    const get = `timeout 5 busybox wget -qO- ${scene.rig.host(1).address}:${port}/row`;
    const answers = async (): Promise<boolean> => (await scene.attempt(get)).stdout.trim() === name;
    await until(`${name} serves its row`, answers, { withinMs: 120_000, everyMs: 1000 });
  }
  t.is(await scene.sh(`${LIST_NODES} -f role=manager`), MANAGERS);
}

/** Returns the hosts of the sites' volumes. */
async function homesOf({ systems }: HostsScene): Promise<readonly string[]> {
  const lists = await Promise.all(systems.map((system) => system.sh("docker volume ls -q")));
  return Object.keys(SITES).map((name) =>
    systems
      .flatMap(({ host }, index) =>
        lists[index]!.split("\n").includes(`shop_${name}`) ? host.name : [],
      )
      .join(),
  );
}

rigTest(
  "restore onto hosts: after interruptions, the same command ends with three managers and the site",
  async (t) => {
    t.timeout(2_400_000);
    await using scene = await HostsScene.up({ count: 3, isFresh: true });
    const restore = `${await deploy(scene, ALL)} ${ALL}`;
    const homes = await homesOf(scene);
    await Promise.all(scene.systems.map((system) => scene.reinstall(system)));
    t.regex(
      await scene.sh(`${restore} --dry-run`),
      /h1 .*install.*restore the state[^]*manager: h2, h3/,
    );
    await scene.systems[0]!.sh("! command -v skein");

    await scene.interrupt(restore, "Reading the state", "SIGINT", 300);
    await scene.interrupt(restore, "h2 | Joining", "SIGKILL", 500);
    await scene.interrupt(restore, ": backup of", "SIGINT");
    const output = await scene.sh(restore);

    t.log(output);
    t.regex(output, /All services run/);
    t.is(await scene.sh(LIST_NODES), MANAGERS);
    await checkSites(t, scene);
    t.deepEqual(await homesOf(scene), homes);
    t.is(await scene.sh("skein node inspect -f '{{.Spec.Labels.db}}' h2"), "true");
    t.notRegex(await scene.sh(restore), /Restored|Removed/);
    await scene.sh("skein backup run");
  },
);

rigTest(
  "restore onto hosts: replaces an empty cluster, and node replace then replaces one host",
  async (t) => {
    t.timeout(2_400_000);
    await using scene = await HostsScene.up({ count: 3, isFresh: true });
    const restore = `${await deploy(scene, "root@h2")} ${ALL}`;
    const second = scene.systems[1]!;
    await scene.reinstall(second);
    await scene.sh(`skein node add --new skein ${ALL}`);
    t.regex((await scene.attempt(restore.replace(" root@h3", ""))).stderr, /empty cluster with h3/);

    t.log(await scene.sh(restore));

    await checkSites(t, scene);
    t.is(await scene.sh("docker context ls -q"), "default\nskein");
    t.regex((await scene.attempt("skein node replace h2 root@h2")).stderr, /h2 is not down/);
    await scene.reinstall(second);
    const isDown = async (): Promise<boolean> => (await scene.sh(LIST_NODES)).includes("h2 Down");
    await until("h2 is down", isDown, { withinMs: 120_000, everyMs: 1000 });
    const asked = await scene.attempt("skein node replace h2 root@h2");
    t.regex(
      asked.stdout,
      /lost h2 and its labels db=true\nPromote to manager: h2\nRestore shop_db from its backup/,
    );
    t.regex(asked.stderr, /add --yes/);
    await scene.interrupt("skein node replace --yes h2 root@h2", "Checking the network");

    t.log(await scene.sh("skein node replace --yes h2 root@h2"));

    t.is(await scene.sh(LIST_NODES), MANAGERS);
    await checkSites(t, scene);
  },
);
