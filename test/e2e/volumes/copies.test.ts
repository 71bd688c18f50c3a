import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { makeCopySource, type CopySource } from "../../../src/model/generated/types.ts";
import { STAGING_PREFIX } from "../../../src/model/task/named-volumes.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { DockerVolumes } from "../../../src/worker/engine/volumes/docker-volumes.ts";
import { DockerHttp } from "../../../src/worker/engine/docker/docker-http.ts";
import { scratchDirectory, shellIn } from "../../worker/engine/volumes/changing-tree.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { volumeDirectory } from "../skein/volume-files.ts";

const rigTest = await rigTests();

/** The two logs never differ by more than one byte. */
const WRITER = `mkdir -m 700 /one/db; chown 70 /one/db
while :; do echo >> /one/db/log; echo >> /two/log; sleep 0.005; done`;

rigTest(
  "copyForBackup: a pause copies a group at one instant, and no failure leaves it paused",
  async (t) => {
    await using rig = await Rig.up({ hosts: 1 });
    const host = rig.hosts[0]!;
    const http = new DockerHttp({ socketPath: host.socketPath, clock: realClock });
    t.teardown(() => http.close());
    const volumes = new DockerVolumes(http, "node", realClock);
    const { signal } = new AbortController();
    let count = 0;
    const copyVolumes = async (...sources: readonly Partial<CopySource>[]) => {
      const all = sources.map((each) =>
        makeCopySource({ name: "one", method: "pause", pauseLimitMs: 60_000, ...each }),
      );
      return (await volumes.copyForBackup(`${STAGING_PREFIX}a${++count}`, all, signal)).paths;
    };
    const pausedCount = async () => (await host.containerIds({ status: ["paused"] })).length;
    const [directory, file] = [join(host.directory, "uploads"), join(host.directory, "single")];
    const flags = [
      "-v",
      "one:/one",
      "-v",
      `${directory}:/two`,
      "-l",
      "com.docker.swarm.service.id=db",
    ];
    await host.docker(
      "run",
      "-d",
      "--name",
      "db",
      "--network",
      "none",
      ...flags,
      IMAGE,
      "sh",
      "-c",
      WRITER,
    );
    await until("db writes", async () => existsSync(join(directory, "log")));
    writeFileSync(file, "text");
    await volumes.link("two", directory, signal);
    await volumes.link("file", file, signal);

    const [one, two, single] = await copyVolumes({}, { name: "two" }, { name: "file" });
    await host.docker("volume", "prune", "-f");
    t.true([0, 1].includes(statSync(`${one}/db/log`).size - statSync(`${two}/log`).size));
    t.is(readFileSync(single!, "utf8"), "text");
    t.deepEqual(await copyVolumes({ method: "live" }), [volumeDirectory(host, "one")]);
    await t.throwsAsync(copyVolumes({ pauseLimitMs: 1 }), {
      message: /raise skein.backup.pause-limit/,
    });
    t.is(await pausedCount(), 0);

    const run = (command: string, subpath = "db") =>
      copyVolumes({ method: "command", serviceId: "db", command, subpath });
    const dump = "cd /tmp; echo dump > log; tar -c log";
    const [dumped] = await run(dump);
    t.is(readFileSync(`${dumped}/db/log`, "utf8"), "dump\n");
    t.like(statSync(`${dumped}/db`), { uid: 70, mode: 0o40700 });
    await t.throwsAsync(run(dump, ""), { message: /set skein.backup.path/ });
    await t.throwsAsync(run(`${dump}; echo no login >&2; exit 2`), {
      message: /status 2 no login/,
    });
    await t.throwsAsync(run("seq 100000"), { message: /does not look like a tar archive/ });

    const disk = await scratchDirectory(t);
    await shellIn("/", `mount -t tmpfs -o size=1M small ${disk}; mkdir ${disk}/data`);
    t.teardown(async () => {
      await shellIn("/", `umount ${disk}`);
    });
    await volumes.link("full", `${disk}/data`, signal);
    await t.throwsAsync(copyVolumes({ name: "full" }), { message: /no room for a copy of full/ });

    await host.docker("pause", "db");
    await copyVolumes({});
    const hostWriter = setInterval(() => writeFileSync(file, "other"), 1);
    await t.throwsAsync(
      copyVolumes({ name: "file" }, {}).finally(() => clearInterval(hostWriter)),
      { message: /file changed while its containers were paused/ },
    );
    await volumes.discardStaging(new Set(), signal);
    t.is(await pausedCount(), 1, "the user's pause stays");
    t.is(await host.docker("volume", "ls", "-q"), "file\nfull\none\ntwo");
    t.is(await shellIn(disk, "ls -A"), "data");
    await host.docker("rm", "-f", "db");
  },
);
