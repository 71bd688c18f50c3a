import { CADDY_IMAGES, importCaddy } from "../proxy/caddy-image.ts";
import { send } from "../proxy/client.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { shareCluster } from "../skein/shared-cluster.ts";
import { ProjectFolder } from "./project-folder.ts";

const rigTest = await rigTests();

const sharedCluster = shareCluster({ hosts: 1 }, { managers: 1, nodes: 1 });

const BASE = {
  image: IMAGE,
  pull_policy: "never",
  restart: "always",
  init: true,
  deploy: { update_config: { monitor: "200ms" } },
};
/** Counts its starts in each of its paths. */
const COUNTER = {
  ...BASE,
  command: ["sh", "-c", "for d in /dir /named /unnamed; do echo x >>$$d/starts; done; sleep 999"],
  volumes: ["./data:/dir", "data:/named", "/unnamed"],
};
const POOLED = { volumes: { data: {} }, "x-skein": { history: "7d" } };
const STARTS = "exec -T db cat /dir/starts /named/starts /unnamed/starts";

async function underCompose(name: string, file: object): Promise<ProjectFolder> {
  const folder = await ProjectFolder.create((await sharedCluster()).daemon(1), name);
  await folder.write("compose.yaml", JSON.stringify(file));
  await folder.run("docker compose up -d");
  return folder;
}

async function untilStarts(folder: ProjectFolder, program: string, count: number): Promise<void> {
  const wanted = "x\n".repeat(3 * count);
  await until(
    `each path has ${count} starts under ${program}`,
    async () => (await folder.attempt(`${program} compose ${STARTS}`)).stdout === wanted,
  );
}

function serverOf(text: string): object {
  return { ...BASE, command: ["sh", "-c", `echo ${text} >/tmp/index.html; exec httpd -f -h /tmp`] };
}

async function untilPage(name: string, text: string): Promise<void> {
  const { address } = (await sharedCluster()).daemon(1).host;
  const read = (): Promise<string> =>
    send({ address, host: name }).then((page) => page.text, String);
  await until(`the page says ${text}`, async () => (await read()) === `${text}\n`);
}

async function allowProxy(): Promise<void> {
  const daemon = (await sharedCluster()).daemon(1);
  await importCaddy([daemon.host], "current");
  const labels = [`image=${CADDY_IMAGES.current}`, "acme-directory=https://127.0.0.1/unused"];
  await daemon.must("swarm", "update", ...labels.map((each) => `--label-add=skein.proxy.${each}`));
}

rigTest("adoption: every kind of data moves in, out, and in again", async (t) => {
  const folder = await underCompose("moving", { services: { db: COUNTER }, ...POOLED });
  t.like(await folder.attempt("skein up --plan"), { code: 2 });
  t.regex((await folder.attempt("skein up --yes")).stderr, /repeat the command with --adopt/);
  await untilStarts(folder, "docker", 1);

  t.log(await folder.run("skein up --adopt --yes"));
  await untilStarts(folder, "skein", 2);
  t.is(await folder.run("docker ps -aq --filter name=moving-db"), "");
  t.notRegex((await folder.attempt("skein volume ls")).stderr, /WARNING/);

  t.regex((await folder.attempt("skein down --to-compose h1")).stderr, /with --yes/);
  t.like(await folder.attempt("skein down --to-compose h1 --plan"), { code: 2 });
  t.log(await folder.run("skein down --to-compose h1 --yes"));
  await folder.run("docker compose up -d");
  await untilStarts(folder, "docker", 3);
  t.is(await folder.read("data/starts"), "x\nx\nx\n");
  t.regex(await folder.run("docker volume inspect moving_data"), /"Options": (null|{})/);

  await folder.run("skein up --adopt --yes");
  await untilStarts(folder, "skein", 4);
  t.regex(await folder.run("skein down"), /moving\/data \(in volume \S+\) on h1\n[^]*--to-compose/);
  await folder.run("skein down --to-compose h1 --yes");
  await folder.run("docker compose up -d");
  await untilStarts(folder, "docker", 5);
  await folder.run("docker compose down --timeout 0");
});

rigTest("adoption: after a failure, Compose runs again on what Skein has written", async (t) => {
  const services = { db: COUNTER, web: { ...serverOf("old"), ports: ["80:80"] } };
  const folder = await underCompose("failing", { services, ...POOLED });
  await untilStarts(folder, "docker", 1);
  // A slow engine reports the crash after the short watch of the other services.
  const web = { ...services.web, command: ["false"], depends_on: ["db"], deploy: {} };
  await folder.write("compose.yaml", JSON.stringify({ services: { ...services, web }, ...POOLED }));

  const { code, stderr } = await folder.attempt("skein up --adopt --yes");

  t.is(code, 1);
  t.regex(stderr, /docker compose runs again/);
  await untilStarts(folder, "docker", 3);
  await untilPage("any.internal", "old");
  await folder.run("docker compose exec -T db wget -q -O- web");
  const policies =
    "docker inspect -f {{.HostConfig.RestartPolicy.Name}} failing-db-1 failing-web-1";
  t.is(await folder.run(policies), "always\nalways\n");
  t.is(await folder.run("skein service ls -q"), "");
  await folder.run("docker compose down --timeout 0");
});

rigTest("adoption: other mounts, images or services are refused before any stop", async (t) => {
  const file = {
    services: { db: COUNTER, old: serverOf("old") },
    volumes: { data: {}, other: {} },
  };
  const folder = await underCompose("changed", file);
  const refusal = async (db: object, flags = " --remove-orphans"): Promise<string> => {
    await folder.write("compose.yaml", JSON.stringify({ ...file, services: { db } }));
    return (await folder.attempt(`skein up --adopt${flags}`)).stderr;
  };
  await folder.run(`docker tag ${IMAGE} rig.invalid/other:2`);

  t.regex(await refusal(COUNTER, ""), /old is not in the files: add --remove-orphans/);
  t.regex(await refusal({ ...COUNTER, image: "rig.invalid/other:2" }), /services.db.image: docker/);
  t.regex(await refusal({ ...COUNTER, volumes: ["other:/named"] }), /cannot carry over|files name/);
  t.regex(await refusal({ ...COUNTER, volumes: ["data:/named"] }), /unnamed .* cannot carry over/);
  await untilStarts(folder, "docker", 1);
  await folder.run("docker compose down --timeout 0 --remove-orphans");
});

rigTest(
  "adoption: a file that the container writes does not become a read-only copy",
  async (t) => {
    const folder = await ProjectFolder.create((await sharedCluster()).daemon(1), "file");
    const write = (mode: string): Promise<void> => {
      const db = {
        ...BASE,
        command: ["sh", "-c", "echo x >>/users; sleep 999"],
        volumes: [`./users:/users${mode}`],
      };
      return folder.write("compose.yaml", JSON.stringify({ services: { db } }));
    };
    await folder.write("users", "x\n");
    await write("");
    await folder.run("docker compose up -d");
    await until("it has written", async () => (await folder.read("users")) === "x\nx\n");

    t.regex(
      (await folder.attempt("skein up --adopt --yes")).stderr,
      /add :rw if the container writes/,
    );
    await write(":rw");
    await folder.run("skein up --adopt");

    t.is(await folder.read("users"), "x\nx\nx\n");
    await folder.run("skein down");
  },
);

for (const [signal, line, more] of [
  ["INT", "1 of 1 running", {}],
  ["INT", "into its pool", POOLED],
  ["HUP", "Stopping container", POOLED],
  ["KILL", "1 of 1 running", POOLED],
] as const) {
  rigTest(
    `adoption: after SIG${signal} at "${line}", Compose runs on the current data`,
    async (t) => {
      const slow = { ...COUNTER, deploy: { update_config: { monitor: "8s" } } };
      const name = `cut-${signal}-${line.length}`.toLowerCase();
      const folder = await underCompose(name, {
        services: { db: slow },
        volumes: { data: {} },
        ...more,
      });
      await untilStarts(folder, "docker", 1);
      await folder.runShell(`docker exec ${name}-db-1 sh -c 'echo mine >/notes'`);
      const count = line === "1 of 1 running" ? 3 : 2;

      await folder.runShell(
        `set -m; skein up --adopt --yes >log 2>&1 & until grep -q '${line}' log; do sleep 0.05; done; kill -${signal} -- -$!; wait`,
      );

      await untilStarts(folder, "docker", count);
      t.is(await folder.run("docker compose exec -T db cat /notes"), "mine\n");
      t.regex((await folder.attempt("skein up")).stderr, /repeat the command with --adopt/);
      if (signal === "INT") t.regex(await folder.read("log"), /docker compose runs again/);
      await folder.run("skein up --adopt --yes");
      await untilStarts(folder, "skein", count + 1);
      await folder.run("skein down --to-compose h1 --yes");
      await folder.run("docker compose up -d");
      await untilStarts(folder, "docker", count + 2);
      await folder.run("docker compose down --timeout 0");
    },
  );
}

rigTest("adoption: files outside volumes stay in an archive that only root reads", async (t) => {
  const folder = await underCompose("layer", {
    services: { db: COUNTER, web: serverOf("site"), idle: { ...BASE, command: ["sleep", "999"] } },
    ...POOLED,
  });
  await folder.runShell(
    "docker exec layer-db-1 sh -c 'mkdir /up; echo cat >/up/photo; echo x >>/etc/passwd'",
  );
  const images = await folder.run("docker images -q");

  const output = await folder.run("skein up --adopt --yes");

  const [db = "", web = "", ...others] = (output.match(/\/\S+\.tar$/gm) ?? []).toSorted();
  t.deepEqual(others, []);
  t.is(await folder.run(`tar -tf ${db}`), "etc/\netc/passwd\nup/\nup/photo\n");
  t.is(await folder.run(`tar -xOf ${web} tmp/index.html`), "site\n");
  t.is(await folder.run(`stat -c %a ${db}`), "600\n");
  t.is(await folder.run("docker images -q"), images);
  t.regex(await folder.run("skein volume rm --leftovers --yes"), /layer-db-1/);
  t.not((await folder.attempt(`stat ${db}`)).code, 0);
  await folder.run("skein down");
});

rigTest("adoption: a service with data keeps the image that runs, not its tag's", async (t) => {
  const { host } = (await sharedCluster()).daemon(1);
  const db = { ...COUNTER, image: "rig.invalid/engine:1" };
  await host.docker("tag", IMAGE, db.image);
  const folder = await underCompose("kept", { services: { db }, volumes: { data: {} } });
  await host.docker("commit", "--change", "ENV NEWER=1", "kept-db-1", db.image);

  await folder.run("skein up --adopt");

  t.notRegex(await folder.run("skein compose exec -T db env"), /NEWER/);
  await folder.run("skein down --to-compose h1");
  await folder.run("docker compose up -d");
  t.notRegex(await folder.run("docker compose exec -T db env"), /NEWER/);
  await folder.run("docker compose down --timeout 0");
});

rigTest("up: stopped containers of Compose keep no volume out of its pool", async (t) => {
  const db = { ...BASE, command: ["sleep", "999"], volumes: ["data:/data"] };
  const folder = await underCompose("stopped", { services: { db }, ...POOLED });
  await folder.run("docker compose stop");

  await folder.run("skein up --yes");

  t.regex(await folder.run("docker volume inspect stopped_data"), /"device": ".*pools/);
  await folder.run("skein down");
});

for (const first of ["docker compose up -d", "skein up"]) {
  rigTest(`up: a route replaces the web server that ${first} has started`, async (t) => {
    await allowProxy();
    const folder = await ProjectFolder.create((await sharedCluster()).daemon(1), `own-${first[0]}`);
    const before = { web: serverOf("app"), nginx: { ...serverOf("nginx"), ports: ["80:80"] } };
    await folder.write("compose.yaml", JSON.stringify({ services: before }));
    await folder.run(first);
    await untilPage("shop.internal", "nginx");
    const web = { ...before.web, "x-skein": { route: "shop.internal:80", route_http: "only" } };
    await folder.write("compose.yaml", JSON.stringify({ services: { web } }));

    await folder.run("skein up --adopt --enable-proxy --remove-orphans");
    await untilPage("shop.internal", "app");

    t.regex(await folder.run("skein down --to-compose h1"), /ports 80 and 443 are free/);
    await folder.write("compose.yaml", JSON.stringify({ services: before }));
    await folder.run("docker compose up -d");
    await untilPage("shop.internal", "nginx");
    await folder.run("docker compose down --timeout 0");
  });
}
