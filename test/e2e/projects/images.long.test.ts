import { rename } from "node:fs/promises";
import { Side } from "../differential/side.ts";
import { ProjectFolder } from "./project-folder.ts";
import { rigTests } from "../rig/guard.ts";
import { publish } from "../rig/publish.ts";
import { startRegistry } from "../rig/registry.ts";
import { until } from "../rig/shell.ts";
import { shareCluster } from "../skein/shared-cluster.ts";

const rigTest = await rigTests();

const QUICK = "network_mode: host, deploy: { update_config: { monitor: 100ms } }";

const sharedCluster = shareCluster({ hosts: [{ engine: "newer" }] }, { managers: 1, nodes: 1 });
let registry: Promise<string> | undefined;

/** In the services, `$IMAGE` is a published tag at version 16. */
async function project(name: string, services: Readonly<Record<string, string>>) {
  const daemon = (await sharedCluster()).daemon(1);
  const { host } = daemon;
  const image = `${await (registry ??= startRegistry(host))}/${name}:release`;
  const folder = await ProjectFolder.create(daemon, name);
  const lines = Object.entries(services).map(([key, text]) => `  ${key}: { ${text}, ${QUICK} }`);
  await folder.write("compose.yaml", ["services:", ...lines].join("\n"));
  await folder.write(".env", `IMAGE=${image}`);
  await publish(image, "16");
  /** Runs a command, and returns the versions of the containers, ordered by service. */
  const after = async (line: string): Promise<string> => {
    await folder.run(line);
    const containers = await new Side(folder, [host]).containers();
    return containers.map(({ labels }) => labels["version"]).join();
  };
  return { folder, image, host, after };
}

rigTest("up: a tag keeps its image through moving in, down and its deletion", async (t) => {
  const { image, host, after } = await project("pins", {
    db: "image: $IMAGE",
    dump: "image: $IMAGE",
  });
  await after("docker compose up -d db");
  await after("docker compose down");
  const unpublish = await publish(image, "17");
  t.is(await after("skein up db"), "16");

  await after("skein down");
  await host.docker("pull", image);
  t.is(await after("skein up"), "16,16");
  t.is(await after("skein up --pull always db"), "17,16");

  await unpublish();
  t.is(await after("skein up --pull always"), "17,17");
});

rigTest(
  "up: with image and build, --no-build and pull_policy take the published image",
  async (t) => {
    const { folder, image, after } = await project("both", { web: "image: $IMAGE, build: src" });
    t.is(await after("skein up --no-build"), "16");

    await publish(image, "17");
    await folder.replace("compose.yaml", "build:", "pull_policy: always, build:");
    t.is(await after("skein up"), "17");

    await folder.write("src/Dockerfile", `FROM ${image}\nLABEL version=built`);
    t.is(await after("skein up --build"), "built");
    t.is(await after("skein up --no-build --pull missing"), "built");
  },
);

rigTest(
  "up: builds dependencies first, and deploys its image although the tag has moved",
  async (t) => {
    const { folder, image, host, after } = await project("order", {
      app: "build: app, depends_on: [base]",
      base: "build: base, image: $IMAGE-base, scale: 0",
      slow: "build: { context: slow, network: host }, scale: 0",
    });
    await folder.write("base/Dockerfile", `FROM ${image}\nLABEL version=production`);
    await folder.write("app/Dockerfile", `FROM ${image}-base\nENV A=1`);
    const tags = `http://${image.replace(/\/.*/, "")}/v2/signal/tags/list`;
    await folder.write(
      "slow/Dockerfile",
      `FROM ${image}\nRUN until wget ${tags}; do sleep 0.2; done`,
    );
    const moveTag = async (): Promise<void> => {
      await host.docker("pull", image);
      await until(
        "app is built",
        async () => (await host.docker("images", "-q", "order-app")) !== "",
      );
      await host.docker("tag", image, "order-app");
      await publish(image.replace("/order", "/signal"), "1");
    };

    const [version] = await Promise.all([after("skein up"), moveTag()]);

    t.is(version, "production");
    t.notRegex(await host.docker("images"), /(?<!^rig)\.invalid/m);
  },
);

rigTest("compose pull and build: change no service, and the next up deploys them", async (t) => {
  const { folder, image, after } = await project("daily", { db: "image: $IMAGE", web: "build: ." });
  await folder.write("Dockerfile", `FROM ${image}\nARG V=1\nLABEL version=$V`);
  await after("skein up");
  await publish(image, "17");

  t.is(await after("skein compose pull"), "16,1");
  t.is(await after("skein compose build --no-cache --build-arg V=2"), "16,1");
  t.is(await after("skein up --no-build"), "17,2");
});

rigTest("up: keeps the values of build --build-arg until it is told to build", async (t) => {
  const { folder, image, after } = await project("args", { web: "build: ." });
  await folder.write("Dockerfile", `FROM ${image}\nARG V=dev\nLABEL version=$V`);
  await folder.write(".env", "V=1.4");

  await after("skein compose build --build-arg V");
  t.is(await after("skein up"), "1.4");
  t.regex(await folder.run("skein up"), /ready, unchanged/);
  await after("skein down -v");
  t.is(await after("skein up"), "1.4");
  await folder.replace("Dockerfile", "=$V", "=v$V");
  await rename(folder.state, `${folder.state}.away`);
  const elsewhere = await folder.attempt("skein up");
  await rename(`${folder.state}.away`, folder.state);
  t.regex(elsewhere.stderr, /as it was built with --build-arg[^]*lacks any edit/);
  t.is(await after("skein up"), "v1.4");
  await folder.replace("Dockerfile", "=v$V", "=$V");
  t.is(await after("skein up"), "1.4");
  t.is(await after("skein up --build"), "dev");
  t.is(await after("skein up"), "dev");

  await after("skein compose build --build-arg V=2");
  await after("skein compose build");
  await folder.replace("Dockerfile", "V=dev", "V=edited");
  t.is(await after("skein up"), "edited");
});

rigTest("compose pull: pull_policy: missing keeps every tag but latest", async (t) => {
  const { folder, image, after } = await project("missing", {
    db: "image: $IMAGE, pull_policy: missing",
    web: "image: $LATEST, pull_policy: missing",
  });
  const latest = image.replace(/:release$/, "");
  await folder.write(".env", `IMAGE=${image}\nLATEST=${latest}`);
  await publish(`${latest}:latest`, "16");
  await after("skein compose pull");
  await publish(image, "17");
  t.is(await after("skein up"), "16,16");
  await publish(`${latest}:latest`, "17");

  await after("skein compose pull");
  t.is(await after("skein up"), "16,17");
  await after("skein compose pull --policy always");
  t.is(await after("skein up"), "17,17");
});

rigTest("up: an image that is named by its ID reaches the store", async (t) => {
  const { folder, image, host, after } = await project("ids", { web: "image: $IMAGE" });
  await host.docker("pull", image);
  const id = (await host.docker("image", "inspect", "--format", "{{.Id}}", image)).trim();

  for (const spelling of [id, id.slice(7), id.slice(7, 19)]) {
    await folder.write(".env", `IMAGE=${spelling}`);
    await after("skein compose pull");
    t.is(await after("skein up"), "16");
  }
  t.regex(await folder.run("skein image ls"), /ids-image/);

  await folder.write(".env", "IMAGE=0123456789ab");
  t.regex((await folder.attempt("skein up")).stderr, /No such image: 0123456789ab/);
});
