import type { IncomingMessage } from "node:http";
import test from "ava";
import { ApiScene } from "../api/support/api-scene.ts";
import { StandInEngine } from "../api/support/stand-in-engine.ts";

/** The first release had no `NodeControl.attachments`. */
function withoutAttachments(node: object): void {
  Object.assign(node, { attachments: undefined });
}

/** Starts a manager with two overlay networks: `back` is attachable, `closed` is not. */
async function sceneWith(engine: StandInEngine): Promise<ApiScene> {
  engine.handler = (_, response) => response.end("[]");
  const scene = await ApiScene.open(engine.socket, undefined, withoutAttachments);
  await scene.post("/swarm/init", { ListenAddr: "0.0.0.0:2377" });
  const spec = { Name: "back", Driver: "overlay", Attachable: true };
  await scene.post("/networks/create", spec);
  await scene.post("/networks/create", { ...spec, Name: "closed", Attachable: false });
  return scene;
}

async function bodyOf(request: IncomingMessage): Promise<string> {
  let text = "";
  for await (const part of request.setEncoding("utf8")) text += String(part);
  return text;
}

/** Makes the engine record create requests and list one local network, `mine`. */
function recordCreates(engine: StandInEngine): string[] {
  const created: string[] = [];
  engine.handler = (request, response) => {
    if (request.method !== "POST") {
      response.end(JSON.stringify([{ Id: "m1", Name: "mine", Scope: "local", Labels: {} }]));
      return;
    }
    void bodyOf(request).then((body) => {
      created.push(body);
      response.writeHead(201, { "Content-Type": "application/json" }).end('{"Id":"c1"}');
    });
  };
  return created;
}

test("docker run: swarm networks become a label, and other requests are forwarded unchanged", async (t) => {
  await using engine = await StandInEngine.open("1.51");
  await using scene = await sceneWith(engine);
  const created = recordCreates(engine);
  const create = (body: string): ReturnType<ApiScene["request"]> =>
    scene.request({ method: "POST", path: "/v1.47/containers/create?name=tool", body });

  const untouched = '{"HostConfig": {"NetworkMode":"mine", "Memory":12345678901234567890}}';
  t.is((await create(untouched)).status, 201);
  t.is((await create('{"HostConfig":{"NetworkMode":"nowhere"}}')).status, 201);
  t.is((await create("no JSON")).status, 201);
  const endpoints = { back: { Aliases: ["db"] } };
  const config = {
    HostConfig: { NetworkMode: "back" },
    NetworkingConfig: { EndpointsConfig: endpoints },
  };
  const answer = await create(JSON.stringify(config));

  t.is(answer.text, '{"Id":"c1"}');
  t.deepEqual(created.slice(0, 3), [
    untouched,
    '{"HostConfig":{"NetworkMode":"nowhere"}}',
    "no JSON",
  ]);
  t.like(JSON.parse(created[3] ?? ""), {
    Labels: { "skein.network": "back:db" },
    HostConfig: { NetworkMode: "bridge" },
  });
  const refused = await create('{"HostConfig":{"NetworkMode":"closed"}}');
  t.is(refused.status, 403);
  t.regex(refused.text, /closed not manually attachable/);
  t.is(created.length, 4, "the engine was not asked");
});

test("docker start: responds once the container is attached to its networks", async (t) => {
  await using engine = await StandInEngine.open("1.51");
  await using scene = await sceneWith(engine);
  let inspectCount = 0;
  let running = true;
  engine.handler = (request, response) => {
    if (request.method === "POST") response.writeHead(204).end();
    else {
      inspectCount++;
      const networks = { bridge: {}, ...(inspectCount > 2 && { back: {} }) };
      response.end(
        JSON.stringify({
          State: { Running: running },
          Config: { Labels: { "skein.network": "back" } },
          NetworkSettings: { Networks: networks },
        }),
      );
    }
  };

  const started = await scene.request({ method: "POST", path: "/v1.47/containers/tool/start" });
  t.is(started.status, 204);
  t.is(inspectCount, 3);
  t.true(engine.requests.some(({ url }) => url === "/v1.47/containers/tool/json"));

  inspectCount = 0;
  running = false;
  await scene.request({ method: "POST", path: "/containers/tool/start" });
  t.is(inspectCount, 1, "it has ended: there is nothing to wait for");
});
