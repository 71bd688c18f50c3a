import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import { SerialQueue } from "../../../src/system/async/serial-queue.ts";
import { VolumesService } from "../../../src/wire/generated/services.ts";
import { ApiScene, type HttpResponse } from "../../api/support/api-scene.ts";
import { StandInEngine } from "../../api/support/stand-in-engine.ts";
import { steppingChannel } from "./command-line.ts";
import { VolumeScene } from "./scene.ts";

/** The volume data has its home on w1, and the volume cache has a copy there without a home. */
async function withHome(): Promise<VolumeScene> {
  const scene = await VolumeScene.up();
  for (const name of ["data", "cache"]) await scene.addCopy(name, "w1");
  await scene.create("db", ["data"]);
  return scene;
}

function sessionOf({ cluster }: VolumeScene, host: string) {
  return cluster.memberOf(cluster.machine(host))!.sessionChannel!;
}

/** Creates a container through the API of a worker. `failure` replaces the session. */
async function createOn(
  scene: VolumeScene,
  host: string,
  HostConfig: object,
  failure?: Error,
): Promise<HttpResponse> {
  await using engine = await StandInEngine.open("1.51");
  engine.handler = (_, response) => response.writeHead(201).end('{"Id":"c1"}');
  await using api = await ApiScene.open(engine.socket);
  const status = { ...api.node.status(), localState: "active", nodeId: scene.idOf(host) } as const;
  api.node.status = () => status;
  api.node.sessionChannel = () => {
    if (failure) throw failure;
    return steppingChannel(scene.cluster, new SerialQueue(), sessionOf(scene, host));
  };
  return await api.post("/containers/create", { HostConfig });
}

test.serial("docker run on a worker: refuses a volume whose home is another node", async (t) => {
  const scene = await withHome();

  for (const config of [
    { Binds: ["new:/new", "data:/data:ro"] },
    { Mounts: [{ Type: "volume", Source: "data", Target: "/data" }] },
  ]) {
    const { status, text } = await createOn(scene, "w2", config);
    t.is(status, 409);
    t.regex(text, /data is on w1.*skein volume export data/);
  }
  t.is((await createOn(scene, "w1", { Binds: ["data:/data"] })).text, '{"Id":"c1"}');
  const Binds = ["new:/new", "cache:/cache", "/data:/data"];
  t.is((await createOn(scene, "w2", { Binds })).text, '{"Id":"c1"}');
});

test.serial("docker run on a worker: starts if no manager can tell the home", async (t) => {
  const scene = await withHome();
  const create = async (code: "unavailable" | "unimplemented"): Promise<string> =>
    (await createOn(scene, "w2", { Binds: ["data:/data"] }, new OperationalError(code, code))).text;

  t.regex(await create("unavailable"), /"c1".*cannot tell where volume data is/);
  t.is(await create("unimplemented"), '{"Id":"c1"}');
});

test.serial(
  "Volumes.Locate: tells a worker only the homes of the volumes that it names",
  async (t) => {
    const scene = await withHome();
    await scene.create("other", ["rows"]);
    const signal = new AbortController().signal;

    const { volumes } = await scene.cluster.sim.finish(
      sessionOf(scene, "w2").unary(VolumesService.Locate, { names: ["data", "cache"] }, { signal }),
    );

    t.is(volumes.length, 1);
    t.like(volumes[0], { name: "data", services: [], path: "", copies: [{ hostname: "w1" }] });
  },
);
