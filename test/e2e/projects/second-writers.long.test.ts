// Two programs on the same files: those of two projects, or of Skein and an old boot unit.

import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until, type Outcome } from "../rig/shell.ts";
import { shareCluster } from "../skein/shared-cluster.ts";
import { ProjectFolder } from "./project-folder.ts";

const rigTest = await rigTests();
const sharedCluster = shareCluster({ hosts: 1 }, { managers: 1, nodes: 1 });
const SLOWLY = { withinMs: 120_000, everyMs: 2000 };
const IDLE = {
  image: IMAGE,
  init: true,
  restart: "always",
  network_mode: "bridge",
  deploy: { update_config: { monitor: "100ms" } },
};

async function folderWith(name: string, model: object): Promise<ProjectFolder> {
  const folder = await ProjectFolder.create((await sharedCluster()).daemon(1), name);
  await folder.write("compose.yaml", JSON.stringify(model));
  return folder;
}

rigTest("up --yes: two projects share a directory of uploads", async (t) => {
  const folder = await folderWith("uploads", {
    services: { web: { ...IDLE, volumes: ["./uploads:/uploads"] } },
  });
  for (const project of ["blue", "green"]) await folder.run(`skein up --yes -p ${project}`);

  await folder.run("skein compose -p blue exec -T web touch /uploads/photo");
  t.regex(await folder.run("skein compose -p green exec -T web ls /uploads"), /photo/);
});

rigTest("up --yes: a renamed project takes its volume, and the old one is refused", async (t) => {
  const folder = await folderWith("before", {
    services: { db: { ...IDLE, volumes: ["rows:/data"] } },
    volumes: { rows: { name: "rows" } },
  });
  await folder.run("skein up");
  await folder.run("skein compose exec -T db touch /data/orders");
  await folder.run("skein down");

  await folder.run("skein up --yes -p after");

  t.regex(await folder.run("skein compose -p after exec -T db ls /data"), /orders/);
  t.regex((await folder.attempt("skein up --yes")).stderr, /has the data of service after_db/);
});

rigTest("status: names the containers that an old boot unit starts on the data", async (t) => {
  const { host } = (await sharedCluster()).daemon(1);
  const folder = await folderWith("unit", {
    services: {
      db: { ...IDLE, volumes: ["./data:/data"] },
      queue: { ...IDLE, volumes: ["jobs:/data"] },
    },
    volumes: { jobs: {} },
  });
  await folder.run("docker compose up -d");
  await folder.run("skein up --adopt");
  const mount = ["-v", "unit_jobs:/data", IMAGE];
  await host.docker("run", "-d", "--name", "backup", ...mount, "sleep", "601");
  await folder.run("docker compose run -d --name shell db sleep 602");

  await folder.run("docker compose up -d");

  const status = (): Promise<Outcome> => folder.attempt("skein status");
  const commandsIn = ({ stdout }: Outcome): string[] => stdout.match(/docker update .*/g) ?? [];
  await until("both twins", async () => commandsIn(await status()).length >= 2, SLOWLY);
  const reported = await status();
  t.is(reported.code, 2);
  t.notRegex(reported.stdout, /container (backup|shell)/);
  t.regex(await folder.run("skein explain unit_db"), /h1 .* container unit-db-1\..* boot unit/s);
  for (const command of commandsIn(reported))
    await folder.runShell(`export DOCKER_HOST=unix://${host.socketPath}; ${command}`);
  await until("no problem", async () => (await status()).code === 0, SLOWLY);
  t.regex(await folder.run("skein incidents"), /second copy of unit_/);
});
