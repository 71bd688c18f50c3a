import test from "ava";
import { ApiScene } from "../support/api-scene.ts";
import { StandInEngine } from "../support/stand-in-engine.ts";

const BACKING_ID = "a1".repeat(32);
const BUILT_IN = { host: "b2".repeat(32), bridge: "c3".repeat(32) };

function container(id: string): string {
  const networks = `{"back":{"NetworkID":"${id}"},"bridge":{"NetworkID":"${BUILT_IN.bridge}"}}`;
  const labels = JSON.stringify({ note: `é "NetworkID":"${BACKING_ID}"` });
  return `{"Labels":${labels},"HostConfig":{"NetworkMode":"${id}","Memory":12345678901234567890},"NetworkSettings":{"Networks":${networks}}}`;
}

/** Starts a node whose engine has one container on the overlay `back`. */
async function open(
  engine: StandInEngine,
  role: string,
): Promise<[scene: ApiScene, overlayId: string]> {
  const scene = await ApiScene.open(engine.socket);
  let id = "z".repeat(25);
  if (role === "manager") {
    await scene.post("/swarm/init", { ListenAddr: "0.0.0.0:2377" });
    const created = await scene.post("/networks/create", { Name: "back", Driver: "overlay" });
    id = (created.json() as { Id: string }).Id;
  }
  const defaults = {
    Created: "2024-01-01T00:00:00Z",
    Scope: "local",
    Driver: "bridge",
    EnableIPv6: false,
    IPAM: { Driver: "default", Options: null, Config: [] },
    Internal: false,
    Attachable: false,
    Ingress: false,
    ConfigFrom: { Network: "" },
    ConfigOnly: false,
    Containers: {},
    Options: {},
    Labels: {},
  };
  const networks = [
    { ...defaults, Id: BACKING_ID, Name: "back", Labels: { "io.skein.network": id } },
    ...Object.entries(BUILT_IN).map(([Name, Id]) => ({ ...defaults, Name, Id })),
  ];
  engine.handler = ({ url = "" }, response) => {
    if (url.startsWith("/containers/json")) response.end(`[${container(BACKING_ID)}]`);
    else if (url.startsWith("/containers/")) response.end(container(BACKING_ID));
    else response.end(JSON.stringify(networks.find(({ Id }) => url.includes(Id)) ?? networks));
  };
  return [scene, id];
}

const specOn = (Target: string): object => ({
  Name: "web",
  TaskTemplate: { ContainerSpec: { Image: "app" }, Networks: [{ Target }] },
});

for (const role of ["manager", "non-manager"]) {
  test(`network ids: a ${role} shows and finds an overlay by its swarm id`, async (t) => {
    await using engine = await StandInEngine.open("1.51");
    const [opened, id] = await open(engine, role);
    await using scene = opened;

    t.is((await scene.get("/containers/json")).text, `[${container(id)}]`);
    t.is((await scene.get("/containers/c1/json")).text, container(id));
    const before = engine.requests.length;
    await scene.get("/containers/c1/json");
    t.is(engine.requests.length, before + 1, "the ids are cached");

    const overlay = { Id: id, Name: "back", Scope: "swarm", Driver: "overlay", Ingress: false };
    for (const reference of [id, id.slice(0, 12), "back", `${id}?scope=swarm`, BACKING_ID]) {
      t.like((await scene.get(`/networks/${reference}`)).json(), overlay, reference);
    }
    const { text } = await scene.get("/networks");
    t.true(text.includes(id));
    t.false(text.includes(BACKING_ID));
    t.is((await scene.get("/networks/other?scope=swarm")).status, role === "manager" ? 404 : 503);
  });

  test(`network ids: a ${role} translates swarm ids in requests to the engine`, async (t) => {
    await using engine = await StandInEngine.open("1.51");
    const [opened, id] = await open(engine, role);
    await using scene = opened;
    const list = (network: string): string =>
      `/containers/json?all=1&filters=${encodeURIComponent(JSON.stringify({ label: ["a"], network: [network, "host"] }))}`;

    await scene.get(list(id.slice(0, 12)));
    await scene.post(`/networks/${id}/disconnect`, { Container: "c1" });

    const urls = engine.requests.map(({ url }) => url).filter((url) => url !== "/networks");
    t.deepEqual(urls, [list(BACKING_ID), `/networks/${BACKING_ID}/disconnect`]);
  });
}

for (const [name, id] of Object.entries(BUILT_IN)) {
  test(`network ids: a service accepts and shows the listed id of ${name}`, async (t) => {
    await using engine = await StandInEngine.open("1.51");
    await using scene = (await open(engine, "manager"))[0];

    for (const reference of [name, id, id.slice(0, 12)]) {
      t.like((await scene.get(`/networks/${reference}?scope=swarm`)).json(), { Id: id });
      t.is((await scene.post("/services/create", specOn(reference))).status, 201);
      t.like((await scene.get("/services")).json(), [{ Spec: specOn(id) }]);
      const { Spec, Version } = (await scene.get("/services/web")).json() as {
        Spec: object;
        Version: { Index: number };
      };
      t.is((await scene.post(`/services/web/update?version=${Version.Index}`, Spec)).status, 200);
      t.like((await scene.get("/services/web")).json(), {
        Spec: specOn(id),
        PreviousSpec: specOn(id),
      });
      await scene.request({ method: "DELETE", path: "/services/web" });
    }
  });
}

test("network ids: while the engine hangs, a service shows the stored id, which also resolves", async (t) => {
  await using engine = await StandInEngine.open("1.51");
  await using scene = (await open(engine, "manager"))[0];
  await scene.post("/services/create", specOn(BUILT_IN.host));
  const { handler } = engine;

  engine.handler = () => undefined;
  const [, stored = ""] = /"Target":"(\w{25})"/.exec((await scene.get("/services/web")).text) ?? [];
  engine.handler = handler;

  t.like((await scene.get(`/networks/${stored}`)).json(), { Name: "host" });
});
