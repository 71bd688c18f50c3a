import { randomBytes } from "node:crypto";
import { mkdir, readFile, readlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { BtrfsPools } from "../../../src/features/standby/node/btrfs/btrfs-pools.ts";
import { PooledVolumes } from "../../../src/features/standby/node/btrfs/pooled-volumes.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { DockerHttp } from "../../../src/worker/engine/docker/docker-http.ts";
import { DockerVolumes } from "../../../src/worker/engine/volumes/docker-volumes.ts";
import { nameOf } from "../../../src/worker/engine/volumes/volume-fields.ts";
import { signal, type DataHost } from "../../conformance/data-fixture.ts";
import { dataConformance } from "../../conformance/data.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { Rig } from "../rig/rig.ts";

const rigTest = await rigTests();

let rig: Rig | undefined;
test.after.always(() => rig?.down());

async function hostOf(t: ExecutionContext, { socketPath, directory }: Host): Promise<DataHost> {
  const http = new DockerHttp({ socketPath, clock: realClock });
  const volumes = new DockerVolumes(http, "node", realClock);
  const pools = new BtrfsPools(
    await volumes.root(signal),
    new PooledVolumes(http, volumes),
    realClock,
  );
  const poolId = randomBytes(8).toString("hex");
  t.teardown(async () => {
    await pools.discard(poolId);
    for (const volume of (await http.call({ path: "/volumes" }, signal)).at("Volumes").items())
      await volumes.remove(nameOf(volume), signal);
    http.close();
  });
  const fileIn = async (name: string, file: string): Promise<string> =>
    join(name.startsWith("/") ? name : await volumes.realPath(name, signal), file);
  return {
    volumes,
    pools,
    poolId,
    path: join(directory, poolId),
    async write(name, text) {
      if (name.startsWith("/")) await mkdir(name, { recursive: true });
      else if (!(await volumes.inspect(name, signal)))
        await http.change(
          { method: "POST", path: "/volumes/create", body: { Name: name } },
          signal,
        );
      await writeFile(await fileIn(name, "text"), text);
    },
    async read(name) {
      const readText = async (): Promise<string> => readFile(await fileIn(name, "text"), "utf8");
      if (name.startsWith("/")) return readlink(name).catch(readText);
      return (await volumes.inspect(name, signal)) && readText();
    },
    fill: async (name, bytes) => writeFile(await fileIn(name, "bulk"), randomBytes(bytes)),
  };
}

dataConformance("real", rigTest, async (t, body) => {
  rig ??= await Rig.up({ hosts: 2 });
  await body(await hostOf(t, rig.host(1)), await hostOf(t, rig.host(2)));
});
