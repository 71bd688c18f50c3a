import { pruneEngine } from "../../../src/features/images/node/prune-engine.ts";
import { Mount_Type, makeMount } from "../../../src/model/generated/types.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { DockerHttp } from "../../../src/worker/engine/docker/docker-http.ts";
import { DockerEndpoints } from "../../../src/worker/engine/standalone/docker-endpoints.ts";
import { engineTask } from "../../conformance/engine-fixture.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { open } from "../rig/task-engine.ts";

const rigTest = await rigTests();
const NEVER = new AbortController().signal;

rigTest("engine: deleting a container, volume or image keeps its neighbours", async (t) => {
  await using rig = await Rig.up({ hosts: 1 });
  const host = rig.host(1);
  const engine = open(host);
  const http = new DockerHttp({ socketPath: host.socketPath, clock: realClock });
  t.teardown(() => engine.close());
  t.teardown(() => http.close());
  const volumes = async (): Promise<string[]> =>
    (await host.docker("volume", "ls", "-q")).split("\n").sort();
  await host.docker("create", "--name", "other", "-v", "/anonymous", "-v", "held:/held", IMAGE);
  for (const name of ["data2", "shop_data", "skein-incoming", "skein-incoming-busy"])
    await host.docker("volume", "create", name);
  const neighbours = await volumes();

  const mounts = ["data", "data2", ""].map((source) =>
    makeMount({ type: Mount_Type.VOLUME, source, target: `/in${source}` }),
  );
  const [first, second] = [
    engineTask({ image: IMAGE, mounts }),
    engineTask({ image: IMAGE, mounts }),
  ];
  await engine.prepare(first, NEVER);
  await engine.remove(first.id, NEVER);
  t.deepEqual(await volumes(), [...neighbours, "data"].sort(), "after a task's removal");

  await engine.prepare(second, NEVER);
  await engine.volumes.remove("data", NEVER);
  await t.throwsAsync(engine.volumes.remove("held", NEVER), { message: /other mounts volume/ });
  t.deepEqual(await volumes(), neighbours, "after a volume's removal");

  await host.docker("volume", "create", "skein-incoming-left");
  await engine.volumes.discardStaging(new Set(["skein-incoming-busy"]), NEVER);
  t.deepEqual(await volumes(), neighbours, "after an interrupted import");

  const id = await host.docker("create", "--volumes-from", "other", "-v", "data2:/data", IMAGE);
  await new DockerEndpoints(http, { list: async () => [] }).remove(id, NEVER);
  t.deepEqual(await volumes(), neighbours, "after a failed docker run --rm");

  const images = async (): Promise<string[]> =>
    (await host.docker("images", "--format", "{{.Repository}}:{{.Tag}}")).split("\n").sort();
  for (const tag of ["127.0.0.1:2378/web:mine", "127.0.0.1:23780/web:skein-push-1"])
    await host.docker("tag", IMAGE, tag);
  const tagged = await images();
  await host.docker("tag", IMAGE, "127.0.0.1:2378/web:skein-push-1");
  await pruneEngine({ http, known: async () => [], tasks: () => [], isBusy: () => false }, NEVER);
  t.deepEqual(await images(), tagged);
});
