import { chmod, mkdir, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import test from "ava";
import { IMAGE } from "./rig/engine-image.ts";
import { rigTests } from "./rig/guard.ts";
import { Cluster } from "./skein/cluster.ts";

const rigTest = await rigTests();

let started: Promise<Cluster> | undefined;
const sharedCluster = (): Promise<Cluster> =>
  (started ??= Cluster.up({ hosts: [{}, { engine: "newer" }] }, { managers: 1, nodes: 2 }));
test.after.always(async () => (await started)?.[Symbol.asyncDispose]());

/** Writes a project with one service, `app`, and returns its folder. */
async function project(
  name: string,
  app: object,
  files: Record<string, string | Buffer>,
): Promise<string> {
  const folder = join((await sharedCluster()).rig.host(1).directory, name);
  const deploy = { update_config: { monitor: "100ms" }, ...(app as { deploy?: object }).deploy };
  const services = { app: { image: IMAGE, init: true, ...app, deploy } };
  for (const [path, data] of Object.entries({
    ...files,
    "compose.yaml": JSON.stringify({ services }),
  })) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), data);
  }
  return folder;
}

async function onNode(folder: string, command: string): Promise<string> {
  return (await sharedCluster()).daemon(1).must(command, "-f", join(folder, "compose.yaml"));
}

/** Runs a script in the project's container on a host, and returns all that it prints. */
async function inApp(host: number, name: string, script: string): Promise<string> {
  const engine = (await sharedCluster()).rig.host(host);
  const id = await engine.docker("ps", "-q", "--latest", "--filter", `name=${name}_app`);
  return (await engine.docker("exec", id.trim(), "sh", "-c", `exec 2>&1; ${script}; true`)).trim();
}

rigTest("up: files and read-only directories reach every node, and a change rolls", async (t) => {
  const volumes = ["./app.conf:/app.conf", "./site:/etc/site:ro", "./empty:/empty:ro"];
  const folder = await project(
    "travel",
    { volumes, devices: ["/dev/fuse"], deploy: { mode: "global" } },
    { "app.conf": "one", empty: "", "site/bin/run": "#!/bin/sh\necho first", "site/key": "k" },
  );
  await chmod(join(folder, "site/bin/run"), 0o755);
  await chmod(join(folder, "site/key"), 0o600);
  await symlink("bin/run", join(folder, "site/link"));
  const probe = "/etc/site/link; stat -c '%a %F' /etc/site/key /empty /dev/fuse; cat /app.conf";

  t.regex(await onNode(folder, "up"), /^app: .\/site travels with the deployment, as a secret$/m);
  for (const host of [1, 2]) {
    t.regex(
      await inApp(host, "travel", probe),
      /^first\n600 regular file\n6\d\d regular empty file\n\d+ character special file\none$/,
    );
    const writes = await inApp(host, "travel", "touch /app.conf /etc/site/new");
    t.is(writes.match(/Read-only file system/g)?.length, 2);
  }

  await writeFile(join(folder, "site/bin/run"), "#!/bin/sh\necho second");
  await onNode(folder, "up");
  t.is(await inApp(2, "travel", "/etc/site/link"), "second");
  await onNode(folder, "down");
});
