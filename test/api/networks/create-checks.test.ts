import test from "ava";
import { ApiScene } from "../support/api-scene.ts";
import { StandInEngine } from "../support/stand-in-engine.ts";

test("network create: an overlay has IPv4, and disabling it is refused", async (t) => {
  await using scene = await ApiScene.managing();
  const body = { Name: "back", Driver: "overlay" };

  t.regex(
    (await scene.post("/networks/create", { ...body, EnableIPv4: false })).text,
    /IPv4 cannot be disabled/,
  );
  t.is((await scene.post("/networks/create", { ...body, EnableIPv4: null })).status, 201);
  t.like((await scene.get("/networks/back")).json(), { EnableIPv4: true });
});

test("network create: a network of a global-scope plugin is refused and removed again", async (t) => {
  await using engine = await StandInEngine.open("1.51");
  engine.handler = ({ url = "" }, response) =>
    response.end(url.endsWith("/networks") ? "[]" : '{"Id":"g1","Scope":"global"}');
  await using scene = await ApiScene.open(engine.socket);
  await scene.post("/swarm/init", { ListenAddr: "0.0.0.0:2377" });
  await scene.post("/networks/create", { Name: "back", Driver: "overlay" });

  const refused = await scene.post("/networks/create", { Name: "wide", Driver: "fabric" });

  t.regex(refused.text, /not supported in swarm mode/);
  t.like(engine.requests.at(-1), { method: "DELETE", url: "/networks/g1" });
});

test("network inspect: IPAM options include Docker's option for serial allocation", async (t) => {
  await using scene = await ApiScene.managing();
  await scene.post("/networks/create", {
    Name: "back",
    Driver: "overlay",
    IPAM: { Driver: "default", Config: [], Options: { k: "v" } },
  });

  t.like((await scene.get("/networks/back")).json(), {
    IPAM: { Options: { k: "v", "com.docker.network.ipam.serial": "true" } },
  });
});
