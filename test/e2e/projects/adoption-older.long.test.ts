// Adoptions and hand-backs with older programs: Compose 1, and the client of 0.6.0.

import { join } from "node:path";
import { releasedClone } from "../release/builds.ts";
import { cached } from "../rig/cache.ts";
import { createPrefix } from "../rig/conda.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { shareCluster } from "../skein/shared-cluster.ts";
import { ProjectFolder } from "./project-folder.ts";

const rigTest = await rigTests();

const sharedCluster = shareCluster({ hosts: 1 }, { managers: 1, nodes: 1 });

/** Appends the image's variable V, or "x", at each start. */
const DB = {
  restart: "always",
  init: true,
  command: ["sh", "-c", "echo $${V:-x} >>/data/starts; sleep 999"],
};

async function untilStarts(folder: ProjectFolder, program: string, wanted: string): Promise<void> {
  await until(
    `${program} shows the starts ${wanted}`,
    async () =>
      (await folder.attempt(`${program} exec -T db cat /data/starts`)).stdout.replaceAll(
        "\n",
        "",
      ) === wanted,
  );
}

rigTest(
  "hand-back: Compose 1 gets the current image, and the volume that the image declares",
  async (t) => {
    const daemon = (await sharedCluster()).daemon(1);
    const { ApiVersion: version } = JSON.parse(
      await daemon.host.docker("version", "--format", "{{json .Server}}"),
    ) as { ApiVersion: string };
    const prefix = await cached("conda-docker-compose-1.29.2", (cwd) =>
      createPrefix(cwd, [
        "docker-py<7",
        "urllib3<2",
        "requests<2.32",
        "setuptools<80",
        "docker-compose=1.29.2",
      ]),
    );
    const old = `${prefix}/bin/python -m compose`;
    const folder = await ProjectFolder.create(daemon, "one");
    const writeImage = (v: string): Promise<void> =>
      folder.write("Dockerfile", `FROM ${IMAGE}\nVOLUME /data\nENV V=${v}`);
    await writeImage("a");
    await folder.write(
      "docker-compose.yml",
      JSON.stringify({ services: { db: { ...DB, build: "." } } }),
    );
    await folder.run(`env COMPOSE_DOCKER_CLI_BUILD=0 ${old} up -d`);
    await untilStarts(folder, old, "a");

    await folder.run("skein up --adopt --yes");
    await writeImage("b");
    await folder.run("skein up");
    await untilStarts(folder, "skein compose", "aab");
    await folder.run("skein down --to-compose h1 --yes");

    t.regex(await folder.run("docker image inspect one_db"), /"V=b"/);
    // On a newer engine, Compose 1 cannot replace any container.
    if (Number(version) >= 1.45) return;
    await folder.run(`${old} up -d`);
    await untilStarts(folder, old, "aabb");
    await folder.run(`${old} down --timeout 0`);
  },
);

rigTest("adoption: the client of 0.6.0 undoes a failure itself, and then succeeds", async (t) => {
  const daemon = (await sharedCluster()).daemon(1);
  const client = `${process.execPath} ${join(await releasedClone("ebea0f44"), "build/bin/skein.js")} -H unix://${daemon.socket}`;
  const folder = await ProjectFolder.create(daemon, "older");
  const db = { ...DB, image: IMAGE, pull_policy: "never", volumes: ["/data", "rows:/rows"] };
  const write = (command: readonly string[]): Promise<void> => {
    const services = { db, web: { ...db, volumes: [], command, depends_on: ["db"] } };
    return folder.write(
      "compose.yaml",
      JSON.stringify({ services, volumes: { rows: {} }, "x-skein": { history: "1d" } }),
    );
  };
  await write(["sleep", "999"]);
  await folder.run("docker compose up -d");
  await untilStarts(folder, "docker compose", "x");

  await write(["false"]);
  t.regex((await folder.attempt(`${client} up --adopt --yes`)).stderr, /docker compose runs again/);
  await untilStarts(folder, "docker compose", "xxx");
  await write(["sleep", "999"]);
  await folder.run(`${client} up --adopt --yes`);

  await untilStarts(folder, "skein compose", "xxxx");
  await folder.run("skein down");
});
