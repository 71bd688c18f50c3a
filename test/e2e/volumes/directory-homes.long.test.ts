import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

/** `data` is a link to another disk, `logs` is inside it, and `key` is a file. */
const PATHS = { data: "my shop/data", logs: "my shop/data/logs", key: "my shop/-key.json" };
const FILES = `mkdir -p "my shop" disk/logs && ln -s ../disk "my shop/data" && cd "my shop"
echo rows > data/table && ln -s table data/link && chown -R 70:70 data/ && chmod 700 data/
echo key > ./-key.json && chmod 600 ./-key.json`;
const DESCRIBE = `cd "my shop" && stat -c '%N %a %u' data/ data/* ./-key.json && cat data/table ./-key.json`;

/** Runs a service on h2. Returns a function that runs a script in each host's own copy of the folder. */
async function deploy(cluster: Cluster): Promise<(on: Daemon, script: string) => Promise<string>> {
  const [h1, h2] = [cluster.daemon(1), cluster.daemon(2)];
  const root = join(h1.host.directory, "srv");
  await mkdir(root);
  for (const { host } of [h1, h2]) await host.exec(["mount", "-t", "tmpfs", "tmpfs", root]);
  const sh = ({ host }: Daemon, script: string): Promise<string> =>
    host.exec(["sh", "-ec", `cd "$0"; ${script}`, root]);
  await sh(h2, FILES);
  const image = (await h1.must("image", "push", IMAGE)).split("\n").at(-1)!;
  const paths = Object.entries(PATHS).map(([name, path]) => [name, join(root, path)] as const);
  await h1.must(
    "node",
    "update",
    ...paths.map(([name, path]) => `--label-add=skein.path.${name}=${path}`),
    "h2",
  );
  await h1.must(
    ...[
      "service",
      "create",
      "--name=db",
      "--stop-signal=SIGKILL",
      "--restart-delay=100ms",
      "--update-monitor=100ms",
    ],
    `--container-label=skein.directories=${JSON.stringify(Object.fromEntries(paths))}`,
    ...paths.map(([name, path]) => `--mount=type=bind,src=${path},dst=/${name}`),
    ...[image, "sleep", "1000"],
  );
  return sh;
}

rigTest(
  "directories: they move, are exported and imported, and no file of the user is lost",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
    const [h1, h2] = [cluster.daemon(1), cluster.daemon(2)];
    const sh = await deploy(cluster);
    const files = await sh(h2, DESCRIBE);
    await h2.host.docker("volume", "prune", "--force");
    await h2.host.docker("volume", "rm", "data");
    await until("the directory is listed again", async () =>
      /^data +h2 +[\d.]+\w+ +db +\/.*my shop\/data$/m.test(await h1.must("volume", "ls")),
    );
    const failing = [
      "service",
      "update",
      "--update-monitor=2s",
      "--health-cmd=false",
      "--health-interval=100ms",
    ];
    await h1.skein(
      ...failing,
      "--update-failure-action=rollback",
      "--rollback-monitor=100ms",
      "db",
    );

    const drain = ["node", "update", "--availability=drain", "--move-volumes", "h2"];
    await sh(h1, 'mkdir -p "my shop/data" && echo mine > "my shop/data/note"');
    t.regex((await h1.skein(...drain)).stderr, /was not changed[^]*my shop\/data exists there/);
    await sh(h1, 'rm "my shop/data/note"');
    t.regex(await h1.must(...drain), /Moved data, logs, key to h1/);
    t.is(await sh(h1, DESCRIBE), files);
    t.deepEqual(await cluster.spread(h1, "db"), { h1: 1 });

    await h1.must("node", "update", "--availability=active", "h2");
    await sh(h2, "echo old > disk/table");
    await h1.must("volume", "move", "--replace", "data", "h2");
    t.is(await sh(h2, DESCRIBE), files);
    t.is(await sh(h2, "cat disk.replaced-*/table"), "old");

    await h1.skein(...failing, "--update-failure-action=pause", "--update-order=start-first", "db");
    t.regex(
      await h1.must("volume", "move", "--replace", "key", "h1"),
      /update of db is still paused/,
    );
    t.deepEqual(await cluster.spread(h1, "db"), { h1: 1 });

    await h1.must("service", "rm", "db");
    const archive = (name: string): string => join(h1.host.directory, `${name}.tar`);
    await until("db has stopped", async () => (await cluster.containersOn(h1, "db")).length === 0);
    for (const name of ["data", "key"])
      await h1.must("volume", "export", "-o", archive(name), name);
    await sh(h1, 'rm -r "my shop"');
    await until("the loss is noticed", async () =>
      /^key +h1 \(missing/m.test(await h1.must("volume", "ls")),
    );
    for (const name of ["data", "key"])
      await h1.must("volume", "import", "-i", archive(name), name);

    t.regex(
      (await h1.skein("volume", "rm", "--yes", ...Object.keys(PATHS))).stderr,
      /files in .* stay/,
    );
    for (const daemon of [h1, h2]) {
      t.is(await sh(daemon, DESCRIBE), files);
      await until(
        "no record is left",
        async () => (await daemon.host.docker("volume", "ls", "-q")) === "",
      );
      t.is(await sh(daemon, "find . -name '.skein-*'"), "");
    }
  },
);
