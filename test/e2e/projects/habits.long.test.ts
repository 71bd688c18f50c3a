// A host that also has Docker Compose, or a web server of its own.

import { once } from "node:events";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { shareCluster } from "../skein/shared-cluster.ts";
import { ProjectFolder } from "./project-folder.ts";

const rigTest = await rigTests();
const sharedCluster = shareCluster({ hosts: 1 }, { managers: 1, nodes: 1 });
const IDLE = {
  image: IMAGE,
  init: true,
  restart: "on-failure",
  deploy: { update_config: { monitor: "100ms" } },
};

function write(folder: ProjectFolder, services: object): Promise<void> {
  return folder.write(
    "compose.yaml",
    JSON.stringify({ services, volumes: { data: { name: "rows" } } }),
  );
}

for (const [kind, source] of [
  ["volume", "data"],
  ["directory", "./data"],
] as const) {
  rigTest(`docker compose: starts no second copy of a service on its ${kind}`, async (t) => {
    const daemon = (await sharedCluster()).daemon(1);
    const folder = await ProjectFolder.create(daemon, kind);
    const docker = `docker -H unix://${daemon.socket}`;
    const refuses = async (line: string): Promise<void> => {
      const { stderr } = await folder.attempt(`${docker} compose ${line}`);
      t.regex(stderr, /has the data of the cluster's service \w+_db/, line);
    };
    const db = { ...IDLE, network_mode: "host", volumes: [`${source}:/data`] };
    await write(folder, { db });
    await folder.run(`${docker} compose up -d`);
    await folder.run(`${docker} compose stop -t 0`);
    await folder.run("skein up");

    for (const line of ["start", "restart", "up -d", "-p other create"]) await refuses(line);

    const shared = kind === "volume" ? "rows" : `${folder.path}/data`;
    await folder.run(`${docker} run --rm -v ${shared}:/data ${IMAGE} touch /data/file`);
    await write(folder, { db: { ...db, volumes: [`${source}:/data:ro`] }, backup: db });
    await folder.run(`${docker} compose -p other up -d`);
    await folder.run(`${docker} compose -p other down -t 0`);

    await write(folder, { db });
    await folder.run("skein compose stop");
    await refuses("start");
    await folder.run("skein down");
    await folder.run(`${docker} compose start`);
  });
}

rigTest("up, proxy enable: take a web server's port only with consent", async (t) => {
  const daemon = (await sharedCluster()).daemon(1);
  const script = `process.title = "own-site"; net.createServer().listen(80, console.log)`;
  const server = await daemon.host.spawn([process.execPath, "-e", script], { stdio: "pipe" });
  t.teardown(() => void server.kill());
  await once(server.stdout!, "data");
  const folder = await ProjectFolder.create(daemon, "beside");
  await write(folder, { web: { ...IDLE, "x-skein": { route: "www.beside.internal" } } });

  for (const line of ["skein up --yes --enable-proxy", "skein proxy enable"]) {
    const { code, stderr } = await folder.attempt(line);
    t.is(code, 1);
    t.regex(stderr, /port 80\/tcp is in use by own-site on h1/);
  }
  await write(folder, { web: { ...IDLE, ports: ["80:80"] } });
  for (const line of ["up", `service create --no-resolve-image -p 80:80 ${IMAGE}`]) {
    const command = `${daemon.installation.skein.join(" ")} ${line}`;
    await t.throwsAsync(folder.runShell(`echo n | script -qec '${command}' /dev/null >&2`), {
      message: /own-site on h1[^]*Take these ports\?/,
    });
  }
  t.notRegex(await folder.run("skein service ls"), /beside|proxy|:80/);

  t.regex(await folder.run(`skein proxy enable --yes --detach --image ${IMAGE}`), /is enabled/);
});
