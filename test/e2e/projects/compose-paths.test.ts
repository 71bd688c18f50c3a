import { chmod, cp, mkdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until, type Outcome } from "../rig/shell.ts";
import { composeOverTcp } from "../skein/from-elsewhere.ts";
import { shareCluster } from "../skein/shared-cluster.ts";

const rigTest = await rigTests();

const sharedCluster = shareCluster({ hosts: [{}, { engine: "newer" }] }, { managers: 1, nodes: 2 });

/** Writes a project with one service, `app`, and returns its folder. */
async function project(
  name: string,
  app: object,
  files: Record<string, string | Buffer>,
): Promise<string> {
  const folder = join((await sharedCluster()).rig.host(1).directory, name);
  const deploy = { update_config: { monitor: "100ms" }, ...(app as { deploy?: object }).deploy };
  const services = { app: { image: IMAGE, init: true, restart: "on-failure", ...app, deploy } };
  for (const [path, data] of Object.entries({
    ...files,
    "compose.yaml": JSON.stringify({ services }),
  })) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), data);
  }
  return folder;
}

async function onNode(folder: string, ...args: readonly string[]): Promise<string> {
  return (await sharedCluster()).daemon(1).must(...args, "-f", join(folder, "compose.yaml"));
}

async function fromElsewhere(folder: string, ...args: readonly string[]): Promise<Outcome> {
  return composeOverTcp((await sharedCluster()).daemon(1), folder, ...args);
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

rigTest("up: on a node, a writable directory stays there, also through a drain", async (t) => {
  const manager = (await sharedCluster()).daemon(1);
  const absent = join(manager.host.directory, "absent/below");
  const volumes = ["./data:/data:z", `${absent}:/absent`];
  const security_opt = ["seccomp=profile.json"];
  const profile = {
    defaultAction: "SCMP_ACT_ALLOW",
    syscalls: [{ names: ["chmod", "fchmodat"], action: "SCMP_ACT_ERRNO" }],
  };
  const folder = await project(
    "bound",
    { volumes, security_opt },
    { "profile.json": JSON.stringify(profile) },
  );

  await onNode(folder, "up");
  const script = "echo one > /data/rows; touch /absent/a; chmod 600 /data/rows";
  t.is(await inApp(1, "bound", script), "chmod: /data/rows: Operation not permitted");
  t.is(await readFile(join(folder, "data/rows"), "utf8"), "one\n");

  await manager.must("node", "update", "--availability", "drain", "h1");
  await until("the task waits for h1", async () =>
    (await manager.skein("service", "ps", "--no-trunc", "bound_app")).stdout.includes("is on h1"),
  );
  await manager.must("node", "update", "--availability", "active", "h1");
  await onNode(folder, "down");
  t.regex((await fromElsewhere(folder, "up")).stdout, /data stays a bind mount on h1/);
  t.is(await inApp(1, "bound", "cat /data/rows"), "one");
  await onNode(folder, "down");
});

rigTest(
  "up: from elsewhere, a writable directory becomes a volume that keeps what containers write",
  async (t) => {
    const volumes = ["./data:/data", "./data/part:/part:ro", "./new:/new", "./data/absent:/absent"];
    const deploy = { placement: { constraints: ["node.hostname==h2"] } };
    const folder = await project("filled", { volumes, deploy }, { "data/part/rows": "seed" });
    await chmod(join(folder, "data/part/rows"), 0o640);

    await mkdir(join(folder, "bin"));
    const failing = '#!/bin/sh\n/bin/tar "$@"; echo "tar: rows: Cannot open" >&2; exit 2';
    await writeFile(join(folder, "bin/tar"), failing, { mode: 0o755 });
    t.regex(
      (await fromElsewhere(folder, "up")).stderr,
      /cannot fill volume .*: tar: rows: Cannot open/,
    );
    await rm(join(folder, "bin/tar"));

    const first = await fromElsewhere(folder, "up");
    t.regex(
      first.stdout + first.stderr,
      /^app: .\/data becomes volume filled_data-\w+ on h2, which is filled from here/m,
    );
    t.is(first.code, 0, first.stderr);
    const script =
      "stat -c '%a' /part/rows; cat /part/rows; echo kept > /data/part/rows; touch /new/a /absent/a";
    t.is(await inApp(2, "filled", script), "640\nseed");

    await fromElsewhere(folder, "down", "-v");
    await project("filled", { volumes }, { "data/part/rows": "local" });
    await t.throwsAsync(onNode(folder, "up"), { message: /data has changes that are not sent/ });
    t.regex(
      await onNode(folder, "up", "--yes"),
      /^app: .\/data is volume filled_data-\w+ on h2; local changes/m,
    );
    t.is(await inApp(2, "filled", "cat /part/rows; ls /new"), "kept\na");
  },
);

rigTest(
  "up: from elsewhere, a directory follows each commit until a container writes there",
  async (t) => {
    const volumes = ["./html:/www", "./app.conf:/www/app.conf", "/www/cache"];
    const commit = async (files: Record<string, string>, mounts = volumes): Promise<Outcome> => {
      await rm(await project("site", {}, {}), { recursive: true });
      return fromElsewhere(
        await project("site", { volumes: mounts }, { ...files, "app.conf": "a" }),
        "up",
      );
    };
    const pages = (): Promise<string> => inApp(1, "site", "cd /www; echo * $(cat index)");

    await commit({ "html/index": "one", "html/old/page": "" });
    t.like(await commit({ "html/index": "two", "html/new": "" }), { code: 0, stderr: "" });
    t.is(await pages(), "app.conf cache index new two");
    t.regex((await commit({ "html/.gitkeep": "" })).stdout, /unchanged/);

    const manager = (await sharedCluster()).daemon(1);
    const plan = await manager.skein("compose", "rollback", "-p", "site", "--plan");
    t.regex(plan.stdout, /Not restored: the files that were sent to site_html-/);

    await inApp(1, "site", "touch -t 203701010000 /www/upload");
    const third = { "html/index": "three", "html/new": "" };
    t.regex(
      (await commit(third)).stderr,
      /has a change in index, but containers have added files.*add :rw/,
    );
    t.like(await commit(third, volumes.with(0, "./html:/www:rw")), { code: 0 });
    t.is(await pages(), "app.conf cache index new upload two");
  },
);

rigTest(
  "up: from elsewhere, finds the folder of docker compose, and then follows its copy",
  async (t) => {
    const { host } = (await sharedCluster()).daemon(1);
    const old = join(host.directory, "old");
    await mkdir(join(old, "data"), { recursive: true });
    await writeFile(join(old, "data/rows"), "january\n");
    const labels = ["project=moved", `project.working_dir=${old}`].map(
      (each) => `-lcom.docker.compose.${each}`,
    );
    const create = () => host.docker("create", ...labels, "-v", `${old}/data:/data`, IMAGE);
    const folder = await project("moved", { volumes: ["./data:/data"] }, {});

    await host.docker("rm", (await create()).trim());
    const { stderr } = await fromElsewhere(folder, "up");
    t.regex(stderr, /would start empty, but .*"docker compose create" .*\/old there.\n.*--yes/);
    await host.docker("volume", "create", "--label=com.docker.compose.project=older", "older_a");
    t.like(await fromElsewhere(folder, "up", "-p", "older"), { code: 1 });
    t.like(await fromElsewhere(folder, "up", "-p", "older", "--yes", "--plan"), { code: 2 });
    await create();

    t.like(await fromElsewhere(folder, "up"), { code: 0 });
    t.is(await inApp(1, "moved", "cat /data/rows"), "january");

    await cp(old, folder, { recursive: true });
    await t.throwsAsync(onNode(folder, "up"), { message: /which a container may still write/ });
    await onNode(folder, "down");
    await onNode(folder, "up");
    await rm(old, { recursive: true });
    await inApp(1, "moved", "echo february >>/data/rows");
    t.is(await readFile(join(folder, "data/rows"), "utf8"), "january\nfebruary\n");

    await onNode(await project("reader", { volumes: ["../moved/data:/in:ro"] }, {}), "up");
    await inApp(1, "moved", "echo march >/data/rows");
    t.is(await inApp(1, "reader", "cat /in/rows"), "march");
  },
);
