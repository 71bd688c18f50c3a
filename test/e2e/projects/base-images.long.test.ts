import { rigTests } from "../rig/guard.ts";
import { publish } from "../rig/publish.ts";
import { startRegistry } from "../rig/registry.ts";
import { shareCluster } from "../skein/shared-cluster.ts";
import { ProjectFolder } from "./project-folder.ts";

const rigTest = await rigTests();

const QUICK = { network_mode: "host", deploy: { update_config: { monitor: "100ms" } } };

const sharedCluster = shareCluster({ hosts: [{}, { engine: "newer" }] }, { managers: 2, nodes: 2 });
const registries = new Map<number, string>();

/** The service `web` is built on a published tag at version 1. */
async function project(name: string, node: number, others: (base: string) => object = () => ({})) {
  const daemon = (await sharedCluster()).daemon(node);
  const { host } = daemon;
  const registry = registries.get(node) ?? (await startRegistry(host, { listen: "0.0.0.0" }));
  registries.set(node, registry);
  // The older engine's builder uses plain HTTP only on loopback.
  const base = `${registry.replace(host.address, "127.0.0.1")}/${name}:base`;
  const release = (version: string) => publish(`${registry}/${name}:base`, version);
  const folder = await ProjectFolder.create(daemon, name);
  const web = { ...QUICK, build: "." };
  await folder.write("compose.yaml", JSON.stringify({ services: { web, ...others(base) } }));
  await folder.write("Dockerfile", `ARG TAG=base\nFROM ${base.replace(/base$/, "$TAG")}\nENV A=1`);
  await release("1");
  const versionOf = (image: string): Promise<string> =>
    host.docker("image", "inspect", "--format", "{{.Config.Labels.version}}", image);
  const deployed = async (): Promise<string> => {
    const format = "{{.Spec.TaskTemplate.ContainerSpec.Image}}";
    return (await folder.run(`skein service inspect --format ${format} ${name}_web`)).trim();
  };
  /** Checks that the service has the image that was built last, and returns its base's version. */
  const after = async (line: string): Promise<string> => {
    await folder.run(line);
    const [, digest = "none"] = (await deployed()).split("@");
    if (!(await host.docker("image", "inspect", `${name}-web`)).includes(digest))
      throw new Error(`${line} has not deployed the image that it built`);
    return versionOf(`${name}-web`);
  };
  return { folder, base, host, release, versionOf, deployed, after };
}

for (const [node, engine] of [
  [1, "an older"],
  [2, "a newer"],
] as const) {
  for (const hasTag of [true, false]) {
    rigTest(
      `up: keeps a pulled base image on ${engine} engine ${hasTag ? "with" : "without"} its tag`,
      async (t) => {
        const { folder, base, host, release, after } = await project(`base${node}-${hasTag}`, node);
        if (hasTag) await host.docker("pull", base);
        t.is(await after("skein up"), "1");

        await release("2");
        const { stderr } = await folder.attempt("skein compose build --pull");
        t.is(stderr.includes(`Updated the base image ${base}`), hasTag);
        t.is(await after("skein up"), "2");

        await release("3");
        t.is(await after("skein up --pull always"), "3");
        t.regex(await folder.run("skein up"), /ready, unchanged/);
      },
    );
  }
}

rigTest("up --pull always: a plan, a failed pull and a local base change no tag", async (t) => {
  const { folder, base, host, release, versionOf } = await project("kept", 1);
  const pullAlways = (more = "") => folder.attempt(`skein up --pull always${more}`);
  await host.docker("pull", base);
  const unpublish = await release("2");
  t.regex((await pullAlways(" --plan")).stderr, /because this is a plan/);
  t.is(await versionOf(base), "1");

  await unpublish();
  const failed = await pullAlways();
  t.is(failed.code, 0);
  t.regex(failed.stderr, /because its pull failed/);

  await host.docker("commit", await host.docker("create", base), base);
  await release("3");
  t.regex((await pullAlways()).stderr, /because no registry has supplied it/);
  t.is(await versionOf(base), "1");
});

rigTest("compose build --pull: keeps the tag that a service with volumes runs", async (t) => {
  const { folder, base, host, release, versionOf, after } = await project("shared", 1, (image) => ({
    db: { ...QUICK, image, volumes: ["/data"], scale: 0 },
  }));
  await host.docker("pull", base);
  await release("2");

  const { stderr } = await folder.attempt("skein compose build --pull");
  t.regex(stderr, /because db runs that tag with volumes/);
  t.is(await versionOf(base), "1");
  t.is(await after("skein up --pull always"), "2");
});

rigTest("up: deploys the very image of build --build-arg and --no-cache", async (t) => {
  const { folder, base, host, deployed } = await project("tested", 1);
  const step = "RUN echo $V >/v; cat /proc/sys/kernel/random/uuid >/id";
  await folder.write("Dockerfile", `FROM ${base}\nARG V\n${step}`);
  await folder.replace("compose.yaml", '"."', '{"context":".","network":"host"}');

  for (const flags of ["--build-arg V=1", "--build-arg V=1 --no-cache"]) {
    await folder.run(`skein compose build ${flags}`);
    const tested = await host.docker("image", "inspect", "tested-web");
    await folder.run("skein up");
    t.true(tested.includes((await deployed()).split("@")[1] ?? "none"), flags);
  }
});
