import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { STAGING_PREFIX } from "../../../src/model/task/named-volumes.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { DockerVolumes } from "../../../src/worker/engine/volumes/docker-volumes.ts";
import { DockerHttp } from "../../../src/worker/engine/docker/docker-http.ts";
import { scratchDirectory } from "../../worker/engine/volumes/changing-tree.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";

const rigTest = await rigTests();

rigTest("publish: syncs the data before the staging volume's removal, and then that", async (t) => {
  await using rig = await Rig.up({ hosts: 1 });
  const host = rig.host(1);
  const http = new DockerHttp({ socketPath: host.socketPath, clock: realClock });
  t.teardown(() => http.close());
  const staging = `${STAGING_PREFIX}a`;
  await host.docker("volume", "create", staging);
  await writeFile(join(host.directory, "data/volumes", staging, "_data/rows"), "");
  // This `sync` logs what a power cut would leave from then on.
  const [bin, path] = [await scratchDirectory(t), process.env["PATH"] ?? ""];
  const script = `#!/bin/sh\ncd "$2/../.." && echo */_data/rows */ >> ${bin}/log`;
  await writeFile(join(bin, "sync"), script, { mode: 0o755 });
  process.env["PATH"] = `${bin}:${path}`;
  t.teardown(() => void (process.env["PATH"] = path));

  const volumes = new DockerVolumes(http, "node", realClock);
  await volumes.publish(staging, "db", {}, new AbortController().signal);

  t.deepEqual((await readFile(join(bin, "log"), "utf8")).trimEnd().split("\n"), [
    `db/_data/rows db/ ${staging}/`,
    "db/_data/rows db/",
  ]);
});
