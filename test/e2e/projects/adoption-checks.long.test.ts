import { utimes } from "node:fs/promises";
import { join } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { shareCluster } from "../skein/shared-cluster.ts";
import { ProjectFolder } from "./project-folder.ts";

const rigTest = await rigTests();

const sharedCluster = shareCluster({ hosts: 1 }, { managers: 1, nodes: 1 });

const IDLE = {
  image: IMAGE,
  pull_policy: "never",
  restart: "always",
  init: true,
  command: ["sleep", "999"],
  deploy: { update_config: { monitor: "200ms" } },
};
const SERVER = {
  ...IDLE,
  command: ["sh", "-c", "echo app >/tmp/index.html; exec httpd -f -h /tmp"],
};

async function folderWith(name: string, services: object): Promise<ProjectFolder> {
  const folder = await ProjectFolder.create((await sharedCluster()).daemon(1), name);
  await folder.write("compose.yaml", JSON.stringify({ services }));
  return folder;
}

/** Runs a command that must be refused, and then the one that it prints. Returns the refusal. */
async function followAdvice(folder: ProjectFolder, line: string): Promise<string> {
  const { code, stderr } = await folder.attempt(line);
  const [, command] = /^ {2}(skein up .*)$/m.exec(stderr) ?? [];
  if (code !== 1 || !command) throw new Error(`${line}: exit ${code}\n${stderr}`);
  await folder.runShell(command);
  return stderr;
}

rigTest("adoption: without the second file, the printed command keeps the volume", async (t) => {
  const folder = await folderWith("files", { db: IDLE });
  const live = { services: { db: { volumes: ["rows:/data"] } }, volumes: { rows: {} } };
  await folder.write("it's.yaml", JSON.stringify(live));
  await folder.run("docker compose -f compose.yaml -f it's.yaml up -d");
  await folder.run("docker exec files-db-1 touch /data/orders");

  t.regex(
    await followAdvice(folder, "skein up --adopt --yes"),
    /files keep nothing writable there/,
  );

  t.is(await folder.run("skein compose exec -T db ls /data"), "orders\n");
  await folder.run("skein down");
});

rigTest("adoption: without the env file, the printed command keeps the key", async (t) => {
  const environment = { KEY: "${KEY:-test}", FORMAT: "{{.x}}", UNSET: null, EMPTY: "", NUMBER: 1 };
  const folder = await folderWith("keys", { web: { ...IDLE, environment } });
  await folder.write("live.env", "KEY=s3cret\n");
  await folder.run("docker compose --env-file live.env up -d");

  const refusal = await followAdvice(folder, "skein up --adopt");

  t.regex(refusal, /with other values of KEY\n/);
  t.notRegex(refusal, /s3cret/);
  t.regex(await folder.run("skein compose exec -T web env"), /^KEY=s3cret$/m);
  await folder.run("skein down");
});

rigTest("adoption: under another name, no second database starts", async (t) => {
  const folder = await folderWith("folder", { db: { ...IDLE, volumes: ["./data:/data"] } });
  await folder.run("docker compose -p named up -d");

  t.regex((await folder.attempt("skein up --yes")).stderr, /has the data of named-db-1/);
  t.regex(await followAdvice(folder, "skein up --adopt"), /as project named, not folder/);

  t.is(await folder.run("skein service ls --format {{.Name}}"), "named_db\n");
  await folder.run("skein down -p named");
});

rigTest("adoption: a read-only directory that the host renews stays the host's", async (t) => {
  const volumes = ["./certs:/certs:ro", "./pages:/pages:ro"];
  const folder = await folderWith("tls", { web: { ...IDLE, volumes } });
  for (const file of ["certs/live/site", "pages/index"]) await folder.write(file, "first");
  await folder.run("docker compose up -d");
  // An archive has whole seconds.
  const later = new Date(Date.now() + 1000);
  await utimes(join(folder.path, "certs/live/site"), later, later);

  const { stdout, stderr } = await folder.attempt("skein up --adopt");
  t.regex(stdout + stderr, /pages travels/);
  t.regex(await folder.run("skein up"), /ready, unchanged/);
  await folder.write("certs/live/site", "second");

  t.is(await folder.run("skein compose exec -T web cat /certs/live/site"), "second");
  await folder.run("skein down");
});

rigTest("adoption: the names of Compose 1 resolve, also after up and down", async (t) => {
  const folder = await folderWith("names", { app: SERVER, front: IDLE });
  await folder.run("docker compose --compatibility up -d");
  const untilResolved = (): Promise<unknown> =>
    until("front reaches names_app_1", async () => {
      const { stdout } = await folder.attempt("skein compose exec -T front wget -qO- names_app_1");
      return stdout === "app\n";
    });

  await folder.run("skein up --adopt");
  await untilResolved();
  t.notRegex(await folder.run("skein up"), /updating/);
  await folder.run("skein down");
  await folder.run("skein up");
  await untilResolved();
  await folder.run("skein down");
});

rigTest("up --plan: the port of an adopted container is not in use", async (t) => {
  const folder = await folderWith("planned", { web: { ...SERVER, ports: ["8111:80"] } });
  await folder.run("docker compose up -d");
  const other = `skein service create --plan --name other --publish 8111:80 ${IMAGE}`;
  await until("the node reports the port", async () =>
    (await folder.attempt(other)).stdout.includes("8111/tcp is in use"),
  );

  const { code, stdout, stderr } = await folder.attempt("skein up --plan");

  t.is(code, 2);
  t.notRegex(stdout + stderr, /is in use/);
  await folder.run("docker compose down --timeout 0");
});
