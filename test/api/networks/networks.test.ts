import test from "ava";
import { ApiScene, type HttpResponse } from "../support/api-scene.ts";
import { StandInEngine } from "../support/stand-in-engine.ts";

interface NetworkJson {
  readonly Id: string;
  readonly Name: string;
}

const errorMessage = (answer: HttpResponse): string =>
  (answer.json() as { message: string }).message;
const names = (answer: HttpResponse): readonly string[] =>
  (answer.json() as readonly NetworkJson[]).map(({ Name }) => Name).sort();
const filters = (value: unknown): string => `filters=${encodeURIComponent(JSON.stringify(value))}`;

test("networks: are created, listed, found and removed as docker expects", async (t) => {
  await using scene = await ApiScene.managing();
  const body = {
    Name: "back",
    Driver: "overlay",
    Attachable: true,
    IPAM: { Driver: "default", Config: [{ Subnet: "10.9.0.0/24" }] },
    Labels: { tier: "db" },
  };
  const created = await scene.post("/networks/create", body);
  const again = await scene.post("/networks/create", body);
  const { Id } = created.json() as NetworkJson;
  const got = await scene.get(`/v1.51/networks/${Id.slice(0, 10)}?scope=swarm&verbose=false`);
  const service = await scene.post("/services/create", {
    Name: "web",
    TaskTemplate: { ContainerSpec: { Image: "busybox:1" }, Networks: [{ Target: "back" }] },
    EndpointSpec: { Ports: [{ TargetPort: 80 }] },
  });
  const busy = await scene.request({ method: "DELETE", path: "/networks/back" });

  t.is(created.status, 201, created.text);
  t.deepEqual(created.json(), { Id, Warning: "" });
  t.is(again.status, 409);
  t.regex(errorMessage(again), /network with name back already exists$/);
  t.like(got.json(), {
    Name: "back",
    Id,
    Scope: "swarm",
    Driver: "overlay",
    EnableIPv6: false,
    IPAM: {
      Driver: "default",
      Options: null,
      Config: [{ Subnet: "10.9.0.0/24", Gateway: "10.9.0.1" }],
    },
    Internal: false,
    Attachable: true,
    Ingress: false,
    ConfigFrom: { Network: "" },
    ConfigOnly: false,
    Containers: null,
    Options: { "com.docker.network.driver.overlay.vxlanid_list": "4097" },
    Labels: { tier: "db" },
  });
  t.is(service.status, 201, service.text);
  t.is(busy.status, 400);
  t.regex(errorMessage(busy), /network \w+ is in use by service \w+$/);
  await scene.request({ method: "DELETE", path: "/services/web" });
  t.is((await scene.request({ method: "DELETE", path: "/networks/back" })).status, 204);
  t.is(errorMessage(await scene.get("/networks/back")), "network back not found");
});

test("networks: a new cluster lists ingress and hides predefined networks", async (t) => {
  await using scene = await ApiScene.managing();
  await scene.post("/networks/create", { Name: "ov", Driver: "overlay", Labels: { a: "1" } });

  t.deepEqual(names(await scene.get("/networks")), ["ingress", "ov"]);
  t.deepEqual(names(await scene.get(`/networks?${filters({ label: ["a=1"] })}`)), ["ov"]);
  t.deepEqual(names(await scene.get(`/networks?${filters({ name: ["ress"] })}`)), ["ingress"]);
  t.deepEqual(names(await scene.get(`/networks?${filters({ scope: ["local"] })}`)), []);
  t.is((await scene.get(`/networks?${filters({ colour: ["red"] })}`)).status, 400);
  const host = await scene.request({ method: "DELETE", path: "/networks/host" });
  t.is(host.status, 403);
  t.is(errorMessage(host), "host is a pre-defined network and cannot be removed");
  const local = await scene.post("/networks/create", { Name: "mine", Driver: "bridge" });
  t.is(local.status, 400);
});

const localNetwork = (Name: string, Id: string, more: object = {}): object => ({
  Name,
  Id,
  Scope: "local",
  Driver: "bridge",
  Labels: {},
  ...more,
});

test("networks: lists and resolves both local and swarm networks", async (t) => {
  await using engine = await StandInEngine.open("1.45");
  await using scene = await ApiScene.open(engine.socket);
  const localNetworks = [
    localNetwork("bridge", "aa01"),
    localNetwork("mine", "ab01"),
    localNetwork("twice", "ac01"),
  ];
  engine.handler = (request, response) => {
    const [path = ""] = (request.url ?? "").replace(/^\/v[\d.]+/, "").split("?");
    const one = localNetworks.find((each) => path === `/networks/${(each as NetworkJson).Id}`);
    response.setHeader("Content-Type", "application/json");
    if (request.method === "DELETE") response.writeHead(204).end();
    else if (request.method === "POST") response.writeHead(201).end('{"Id":"ad01","Warning":""}');
    else response.end(JSON.stringify(one ?? localNetworks));
  };
  t.deepEqual(names(await scene.get("/networks")), ["bridge", "mine", "twice"], "without a swarm");

  await scene.post("/swarm/init", { ListenAddr: "0.0.0.0:2377" });
  t.is((await scene.post("/networks/create", { Name: "twice", Driver: "overlay" })).status, 409);
  // A duplicate can still arise through another node, or through the engine's own socket.
  const duplicate = localNetworks.splice(2);
  for (const Name of ["ov", "twice"])
    await scene.post("/networks/create", { Name, Driver: "overlay" });
  localNetworks.push(...duplicate);
  const { Id } = (await scene.get("/networks/ov")).json() as NetworkJson;
  // Add the network that backs "ov", with one container, and a network of a different swarm.
  localNetworks.push(
    localNetwork("ov", "ae01", { Labels: { "io.skein.network": Id }, Containers: { c: {} } }),
  );
  localNetworks.push(localNetwork("foreign", "af01", { Scope: "swarm", Driver: "overlay" }));

  t.deepEqual(names(await scene.get("/networks")), [
    ...["bridge", "ingress", "mine", "ov", "twice", "twice"],
  ]);
  t.like((await scene.get("/networks/ov")).json(), { Id, Scope: "swarm", Containers: { c: {} } });
  t.like((await scene.get("/networks/mine")).json(), { Id: "ab01" });
  t.like((await scene.get("/networks/bridge")).json(), { Id: "aa01" });
  t.like((await scene.get("/networks/bridge?scope=swarm")).json(), { Scope: "swarm" });
  t.like((await scene.get("/networks/ab?scope=local")).json(), { Id: "ab01" });
  t.is((await scene.get("/networks/ov?scope=local")).status, 404);
  t.is(
    errorMessage(await scene.get("/networks/twice")),
    "2 matches found based on name: network twice is ambiguous",
  );
  t.is((await scene.post("/networks/create", { Name: "ov", Driver: "bridge" })).status, 409);
  const response = await scene.post("/networks/create", { Name: "new", Driver: "bridge" });
  t.deepEqual([response.status, response.json()], [201, { Id: "ad01", Warning: "" }]);
  t.is((await scene.request({ method: "DELETE", path: "/networks/mine" })).status, 204);
  t.is(engine.requests.at(-1)?.url, "/networks/ab01");
});

test("networks: swarm networks remain available while the engine is down", async (t) => {
  await using scene = await ApiScene.open("/nowhere/engine.sock");
  await scene.post("/swarm/init", { ListenAddr: "0.0.0.0:2377" });

  t.deepEqual(names(await scene.get("/networks")), ["ingress"]);
  t.is((await scene.get("/networks/ingress")).status, 200);
  t.is((await scene.post("/networks/create", { Name: "new", Driver: "bridge" })).status, 503);
});

test("services: network names are resolved to ids", async (t) => {
  await using scene = await ApiScene.managing();
  const response = await scene.post("/networks/create", { Name: "ov", Driver: "overlay" });
  const { Id } = response.json() as NetworkJson;
  const template = { ContainerSpec: { Image: "busybox:1" } };
  const on = (Target: string): object => ({
    Name: `on-${Target}`,
    TaskTemplate: { ...template, Networks: [{ Target }] },
  });
  t.is((await scene.post("/services/create", on("ov"))).status, 201);
  const service = await scene.get("/services/on-ov");
  t.like(service.json(), { Spec: { TaskTemplate: { Networks: [{ Target: Id }] } } });
  const nowhere = await scene.post("/services/create", on("none-such"));
  t.is(nowhere.status, 400);
  t.is(errorMessage(nowhere), "network none-such not found");
  const explicit = await scene.post("/services/create", on("ingress"));
  t.is(explicit.status, 400);
  t.regex(
    errorMessage(explicit),
    /cannot be explicitly attached to the ingress network "ingress"$/,
  );
});

test("networks: from API 1.52 on, inspect counts the used and free addresses", async (t) => {
  await using scene = await ApiScene.managing();
  const Config = [{ Subnet: "10.9.0.0/24", IPRange: "10.9.0.16/28" }];
  await scene.post("/networks/create", { Name: "back", Driver: "overlay", IPAM: { Config } });
  const inspect = async (version: string): Promise<unknown> =>
    (await scene.get(`/v${version}/networks/back`)).json();

  t.like(await inspect("1.47"), { EnableIPv4: undefined, Status: undefined });
  t.like(await inspect("1.51"), { EnableIPv4: true, Status: undefined });
  const Subnets = { "10.9.0.0/24": { IPsInUse: 3, DynamicIPsAvailable: 16 } };
  t.like(await inspect("1.52"), { Status: { IPAM: { Subnets } } });
});
