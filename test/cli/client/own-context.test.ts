import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { contextName } from "../../../src/cli/client/connect.ts";
import { CLUSTER_DESCRIPTION, contextPaths } from "../../../src/cli/client/context.ts";

const ENGINES = {
  "desktop-linux": "unix:///Users/anna/.docker/run/docker.sock",
  colima: "unix:///Users/anna/.colima/default/docker.sock",
  forwarded: "unix:///tmp/docker.sock",
};

/** Returns a function that makes a context Docker's current one, and returns the one that `skein` uses. */
function laptop(t: ExecutionContext, ...clusters: string[]): (current: string) => Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "skein-context-"));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const cli = {
    env: { DOCKER_CONFIG: folder },
    exists: (path: string) => path.startsWith(folder) && existsSync(path),
    readTextFile: (path: string) => readFile(path, "utf8"),
  };
  const create = (Name: string, Host: string, Description = ""): void => {
    const { meta } = contextPaths(Name, cli);
    mkdirSync(dirname(meta), { recursive: true });
    writeFileSync(
      meta,
      JSON.stringify({ Name, Metadata: { Description }, Endpoints: { docker: { Host } } }),
    );
  };
  for (const [name, host] of Object.entries(ENGINES)) create(name, host);
  for (const name of clusters) create(name, `ssh://${name}`, CLUSTER_DESCRIPTION);
  return (currentContext) => {
    writeFileSync(join(folder, "config.json"), JSON.stringify({ currentContext }));
    return contextName({}, cli);
  };
}

test("contextName: the last cluster stays selected when a plain engine becomes current", async (t) => {
  const use = laptop(t, "prod", "staging");

  for (const cluster of ["prod", "staging"])
    for (const current of [cluster, "desktop-linux", "colima", "default"])
      t.is(await use(current), cluster);
});

test("contextName: without a remembered choice, only a sole cluster is used", async (t) => {
  t.is(await laptop(t, "prod")("colima"), "prod");
  t.is(await laptop(t, "prod", "staging")("colima"), "default");
  t.is(await laptop(t)("colima"), "colima");
});

test("contextName: the user's own context wins, and no earlier cluster follows it", async (t) => {
  const use = laptop(t, "prod");
  await use("prod");

  t.is(await use("forwarded"), "forwarded");
  t.is(await use("colima"), "default");
});
