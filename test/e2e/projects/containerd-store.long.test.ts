import { installBuildx, useContainerdStore } from "../images/support.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { publish } from "../rig/publish.ts";
import { startRegistry } from "../rig/registry.ts";
import { shareCluster } from "../skein/shared-cluster.ts";
import { ProjectFolder } from "./project-folder.ts";

const rigTest = await rigTests();

const sharedCluster = shareCluster({ hosts: [{ engine: "newest" }] }, { managers: 1, nodes: 1 });

const IDLE = {
  restart: "always",
  init: true,
  command: ["sleep", "999"],
  deploy: { update_config: { monitor: "200ms" } },
};
const DATABASE = { ...IDLE, volumes: ["rows:/data"] };

let prepared: Promise<string> | undefined;

async function prepare(host: Host): Promise<string> {
  await useContainerdStore(host);
  await installBuildx(host);
  return startRegistry(host, { listen: "0.0.0.0" });
}

async function project(name: string, serviceOf: (registry: string) => object) {
  const daemon = (await sharedCluster()).daemon(1);
  const { host } = daemon;
  const registry = await (prepared ??= prepare(host));
  const folder = await ProjectFolder.create(daemon, name);
  const file = { services: { db: serviceOf(registry) }, volumes: { rows: {} } };
  await folder.write("compose.yaml", JSON.stringify(file));
  /** Each build has another attestation, and therefore another ID. */
  const build = async (tag: string, version: string): Promise<void> => {
    await folder.write("Dockerfile", `FROM ${IMAGE}\nENV VERSION=${version}`);
    await host.docker("buildx", "build", "--provenance=true", "--tag", tag, folder.path);
  };
  const version = async (): Promise<string | undefined> =>
    /^VERSION=(.*)/m.exec(await folder.run("skein compose exec -T db env"))?.[1];
  return { folder, host, registry, build, version };
}

rigTest("containerd's store: a service is adopted after a repeated build", async (t) => {
  const { folder, host, build, version } = await project("same", () => ({
    ...DATABASE,
    build: ".",
  }));
  await build("same-db", "1");
  await folder.run("docker compose up -d --no-build");
  await build("same-db", "1");
  const id = await host.docker("inspect", "--format", "{{.Image}}", "same-db-1");
  t.not(
    (await host.attemptDocker("image", "inspect", id)).code,
    0,
    "the engine has kept the image",
  );
  await folder.write("Dockerfile", `FROM ${IMAGE}\nENV VERSION=2`);

  await folder.run("skein up --adopt");

  t.is(await version(), "1");
  await folder.run("skein down");
});

rigTest("containerd's store: after a changed build, the printed command helps", async (t) => {
  const { folder, build, version } = await project("newer", () => ({ ...DATABASE, build: "." }));
  await build("newer-db", "1");
  await folder.run("docker compose up -d --no-build");
  await build("newer-db", "2");

  const { stderr } = await folder.attempt("skein up --adopt");
  await folder.run(/^ {2}(docker compose .*)$/m.exec(stderr)?.[1] ?? `false ${stderr}`);
  await folder.run("skein up --adopt");

  t.is(await version(), "2");
  await folder.run("skein down");
});

rigTest("containerd's store: a local image is not taken for its registry's", async (t) => {
  const { folder, registry, build, version } = await project("local", (address) => ({
    ...DATABASE,
    image: `${address}/local:1`,
  }));
  await publish(`${registry}/local:1`, "published");
  await build(`${registry}/local:1`, "local");
  await folder.run("docker compose up -d");

  await folder.run("skein up --adopt");

  t.is(await version(), "local");
  const format = "{{.Spec.TaskTemplate.ContainerSpec.Image}}";
  t.regex(await folder.run(`skein service inspect --format ${format} local_db`), /local-image/);
  await folder.run("skein down");
});

rigTest("containerd's store: --pull always replaces only a base that was pulled", async (t) => {
  const { folder, host, registry, build } = await project("based", () => ({ ...IDLE, build: "." }));
  const [own, pulled] = [`${registry}/own:1`, `${registry}/pulled:1`];
  await build(own, "local");
  await publish(pulled, "1");
  await host.docker("pull", pulled);
  for (const image of [own, pulled]) await publish(image, "2");
  await folder.write("Dockerfile", `FROM ${pulled}\nFROM ${own}`);

  const { stderr } = await folder.attempt("skein up --pull always");

  t.true(stderr.includes(`${own}, because no registry has supplied it`), stderr);
  t.true(stderr.includes(`Updated the base image ${pulled}`), stderr);
  t.regex(await host.docker("image", "inspect", own), /VERSION=local/);
  await folder.run("skein down");
});
