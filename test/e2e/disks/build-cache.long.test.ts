import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ProjectFolder } from "../projects/project-folder.ts";
import { dockerPlugin } from "../rig/conda.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { Daemon } from "../skein/daemon.ts";
import { MIB, freeMebibytes, useSmallDisk } from "./small-disk.ts";

const rigTest = await rigTests();
/** The first stage exists only in the cache. */
const DOCKERFILE =
  "FROM scratch AS tools\nCOPY . /\nFROM scratch\nCOPY --from=tools /Dockerfile /\n";

rigTest("disks: a full disk loses the cache of Skein's builds, and keeps the user's", async (t) => {
  await using rig = await Rig.up({ hosts: [{ engine: "local" }] });
  const host = rig.host(1);
  const disk = await useSmallDisk(host, 64);
  const daemon = new Daemon(host);
  await daemon.start();
  await daemon.must("init", "--advertise-addr", host.address);
  const folderWith = async (name: string, mebibytes: number): Promise<ProjectFolder> => {
    const folder = await ProjectFolder.create(daemon, name);
    await folder.write("Dockerfile", `${DOCKERFILE}# ${name}\n`);
    await folder.write("compose.yaml", "services: { app: { build: . } }");
    await writeFile(join(folder.path, "tool"), randomBytes(mebibytes * MIB));
    return folder;
  };
  const largeRecords = async (): Promise<readonly number[]> => {
    const { BuildCache } = await host.getJson<{ BuildCache: { Size: number }[] }>("/system/df");
    return [...new Set(BuildCache.map(({ Size }) => Math.round(Size / MIB) || []).flat())].sort();
  };
  await (await folderWith("shop", 1)).run("skein compose build");
  await host.exec([await dockerPlugin("docker-buildx"), "build", "."], {
    cwd: (await folderWith("own", 2)).path,
    env: {
      DOCKER_HOST: `unix://${host.socketPath}`,
      BUILDX_CONFIG: join(host.directory, "buildx"),
    },
  });
  t.deepEqual(await largeRecords(), [1, 2]);

  await daemon.kill("SIGTERM");
  await writeFile(join(disk, "ballast"), Buffer.alloc(((await freeMebibytes(disk)) - 2) * MIB));
  await daemon.start();

  const isFreed = async (): Promise<boolean> => !(await largeRecords()).includes(1);
  await until("Skein's cache is gone", isFreed, { withinMs: 120_000, everyMs: 1000 });
  t.deepEqual(await largeRecords(), [2]);
});
