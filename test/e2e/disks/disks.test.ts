import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { MIB, freeMebibytes, useSmallDisk } from "./small-disk.ts";
import { ProjectFolder } from "../projects/project-folder.ts";
import { rigTests } from "../rig/guard.ts";
import { publish } from "../rig/publish.ts";
import { startRegistry } from "../rig/registry.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();
const PATIENCE = { withinMs: 90_000, everyMs: 500 };

async function startCluster(rig: Rig): Promise<Daemon> {
  const daemon = new Daemon(rig.host(1));
  await daemon.start();
  await daemon.must("init", "--advertise-addr", daemon.host.address);
  return daemon;
}

/** Runs a job, and returns the log options of its container. */
async function runJob(daemon: Daemon, name: string, ...flagsAndImage: string[]): Promise<unknown> {
  await daemon.must(
    "service",
    "create",
    "--name",
    name,
    "--mode=replicated-job",
    ...flagsAndImage,
    "true",
  );
  const id = await daemon.host.docker("ps", "-aq", "--filter", `name=^${name}`);
  return JSON.parse(
    await daemon.host.docker("inspect", "-f", "{{json .HostConfig.LogConfig.Config}}", id),
  );
}

rigTest("disks: a full disk loses old images, and shows in top, explain and metrics", async (t) => {
  await using rig = await Rig.up({ hosts: [{ engine: "local" }] });
  const host = rig.host(1);
  const disk = await useSmallDisk(host, 64);
  await writeFile(join(disk, "ballast"), Buffer.alloc(((await freeMebibytes(disk)) - 4) * MIB));
  const volume = await host.docker(
    "volume",
    "inspect",
    "-f",
    "{{.Mountpoint}}",
    await host.docker("volume", "create", "db"),
  );
  await host.exec(["sh", "-c", "mount -t tmpfs -o nr_inodes=2 db $0; touch $0/file", volume]);
  const [registry, daemon] = await Promise.all([startRegistry(host), startCluster(rig)]);
  for (const name of ["old", "new"]) await publish(`${registry}/${name}:1`, name);
  await runJob(daemon, "old", `${registry}/old:1`);
  await daemon.must("service", "rm", "old");
  await until("the container is gone", async () => (await host.docker("ps", "-aq")) === "");
  await runJob(daemon, "job", `${registry}/new:1`);
  const isRemoved = async (): Promise<boolean> => !(await host.docker("images")).includes("/old");
  await until("the old image is gone", isRemoved, PATIENCE);

  await until(
    "explain names the disk",
    async () =>
      /disk of h1 is nearly full: \S+data is short of space/.test(
        await daemon.must("explain", "job"),
      ),
    PATIENCE,
  );
  await until(
    "top names both disks",
    async () =>
      /of 64 MiB are free[^]*0 of 2 inodes are free/.test((await daemon.skein("top")).stdout),
    PATIENCE,
  );
  t.regex(await daemon.read("/metrics"), /^skein_disk_size_bytes\{use="engine",.*\} 67108864$/m);
});

rigTest(
  "cleanup: removes only the node's own old images, and limits only unlimited logs",
  async (t) => {
    await using rig = await Rig.up({ hosts: 1 });
    const host = rig.host(1);
    const [registry, daemon] = await Promise.all([startRegistry(host), startCluster(rig)]);
    const image = (name: string): string => `${registry}/app:${name}`;
    const names = ["before", "after", "needed", "tag", "digest"];
    for (const name of [...names, "project", "last"]) await publish(image(name), name);
    const present = async (): Promise<readonly string[]> =>
      (await host.getJson<{ Labels?: { version?: string } }[]>("/images/json"))
        .flatMap(({ Labels }) => Labels?.version ?? [])
        .sort();
    await host.docker("pull", image("before"));
    const limits = await Promise.all(
      names.map((name) =>
        runJob(daemon, name, ...(name === "digest" ? [] : ["--no-resolve-image"]), image(name)),
      ),
    );
    for (const each of limits) t.deepEqual(each, { "max-size": "10m", "max-file": "3" });
    const folder = await ProjectFolder.create(daemon, "shop");
    await folder.write("compose.yaml", `services: { app: { image: "${image("project")}" } }`);
    await folder.run("skein compose pull");
    await folder.run("skein down -v");
    t.true((await present()).includes("project"));
    await host.docker("pull", image("after"));
    await daemon.must("service", "rm", ...names.filter((name) => name !== "needed"));
    await until(
      "one container is left",
      async () => !(await host.docker("ps", "-aq")).includes("\n"),
    );
    await host.docker("container", "prune", "--force");

    await daemon.kill("SIGTERM");
    const ledger = join(daemon.stateDirectory, "pulled-images.json");
    await writeFile(
      ledger,
      (await readFile(ledger, "utf8")).replaceAll(/(?<="unusedSinceMs":)\d+/g, "1"),
    );
    await host.stopEngine();
    await host.startEngine([], ["--log-opt", "max-size=1g"]);
    await daemon.start();
    await daemon.read("/nodes");

    t.deepEqual(await runJob(daemon, "last", image("last")), { "max-size": "1g" });
    await until("three images are gone", async () => (await present()).length <= 4, PATIENCE);
    t.deepEqual(await present(), ["after", "before", "last", "needed"]);
  },
);
