import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { EngineClient } from "../../../../src/cli/client/client.ts";
import { readProject } from "../../../../src/features/compose/cli/files/read-project.ts";
import { planBuild } from "../../../../src/features/compose/cli/images/bake-file.ts";
import { withBuiltImages } from "../../../../src/features/compose/cli/images/bake.ts";
import { StandInEngine } from "../../../api/support/stand-in-engine.ts";
import { inProcessCli } from "../../../cli/run-in-process.ts";
import { temporaryFolder } from "../../../node/state-backup/support.ts";

const DOCKER = '#!/bin/sh\n[ "$2" != bake ] || /bin/cat > bake.json';

type Targets = Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;

/** Builds as a deployer of nodes with these architectures, and returns the builder's input. */
async function bake(
  t: ExecutionContext,
  services: object,
  architectures: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<{ folder: string; targets: Targets }> {
  const folder = temporaryFolder(t);
  writeFileSync(join(folder, "docker"), DOCKER, { mode: 0o755 });
  await using manager = await StandInEngine.open("1.51", undefined, { "Skein-Role": "deployer" });
  const nodes = architectures.map((Architecture) => ({
    Description: { Platform: { OS: "linux", Architecture } },
  }));
  manager.handler = (_, response) => response.end(JSON.stringify(nodes));
  const files = { [join(folder, "compose.yaml")]: JSON.stringify({ name: "shop", services }) };
  const cli = inProcessCli({ folder, files, env: { PATH: folder, ...env } });
  const client = new EngineClient({ kind: "unix", path: manager.socket, text: "" }, cli.interrupt);
  t.teardown(() => client.close());
  const project = await readProject(cli, {});
  const images = [...planBuild(project).targets.keys()];
  await withBuiltImages({ ...cli, client, program: "skein" }, project, images, async () => {});
  const { target } = JSON.parse(readFileSync(join(folder, "bake.json"), "utf8")) as {
    target: Targets;
  };
  return { folder, targets: target };
}

test("build: a pipeline builds for the nodes' platform, unless they differ or the project has one", async (t) => {
  const services = { web: { build: "." }, old: { build: ".", platform: "linux/386" } };
  const platforms = async (architectures: readonly string[], env = {}) => {
    const { targets } = await bake(t, services, architectures, env);
    return Object.values(targets).map((each) => each["platforms"]?.join());
  };

  t.deepEqual(await platforms(["aarch64", "arm64"]), ["linux/arm64", "linux/386"]);
  t.deepEqual(await platforms(["aarch64", "x86_64"]), [undefined, "linux/386"]);
  t.deepEqual(await platforms(["aarch64"], { DOCKER_DEFAULT_PLATFORM: "linux/amd64" }), [
    "linux/amd64",
    "linux/386",
  ]);
});

test("build: each service's cache is read from one directory and written to another", async (t) => {
  const services = {
    web: { build: { context: ".", cache_from: ["web:cache"] } },
    db: { build: "db" },
  };
  const env = { SKEIN_CACHE_FROM: "restored", SKEIN_CACHE_TO: "/new,cache" };

  const { folder, targets } = await bake(t, services, [], env);

  t.like(targets, {
    web: {
      "cache-from": ["web:cache", `type=local,"src=${folder}/restored/web"`],
      "cache-to": ['type=local,"dest=/new,cache/web",mode=max'],
    },
    db: { "cache-from": [`type=local,"src=${folder}/restored/db"`] },
  });
  t.notRegex(JSON.stringify((await bake(t, services, [])).targets), /type=local/);
});
