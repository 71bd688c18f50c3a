import { once } from "node:events";
import { request, type IncomingMessage } from "node:http";
import test from "ava";
import { task } from "../../support/build.ts";
import { ApiScene } from "../support/api-scene.ts";
import { StandInEngine } from "../support/stand-in-engine.ts";

interface Event {
  readonly Type: string;
  readonly Action: string;
  readonly Actor: { readonly ID: string; readonly Attributes: Readonly<Record<string, string>> };
  readonly scope: string;
  readonly timeNano: number;
}

async function openEvents(scene: ApiScene, query = ""): Promise<AsyncGenerator<Event>> {
  const call = request({ socketPath: scene.socket, path: `/v1.45/events${query}` });
  call.on("error", () => undefined); // The test aborts the request.
  call.end();
  const [response] = (await once(call, "response")) as [IncomingMessage];
  return readEvents(response);
}

async function* readEvents(response: IncomingMessage): AsyncGenerator<Event> {
  let text = "";
  for await (const part of response.setEncoding("utf8")) {
    text += String(part);
    const lines = text.split("\n");
    text = lines.pop() ?? "";
    for (const line of lines) yield JSON.parse(line) as Event;
  }
}

const filters = (value: unknown): string => `filters=${encodeURIComponent(JSON.stringify(value))}`;

async function take(events: AsyncGenerator<Event>, count: number): Promise<readonly Event[]> {
  const results: Event[] = [];
  for await (const event of events) {
    results.push(event);
    if (results.length === count) break;
  }
  return results;
}

const brief = ({ Type, Action, Actor }: Event): string =>
  `${Type} ${Action} ${JSON.stringify(Actor.Attributes)}`;

const spec = (image: string, replicas: number): object => ({
  Name: "web",
  TaskTemplate: { ContainerSpec: { Image: image } },
  Mode: { Replicated: { Replicas: replicas } },
});

async function runLifecycle(scene: ApiScene): Promise<void> {
  await scene.post("/services/create", spec("app:1", 1));
  const index = (): Promise<number> =>
    scene
      .get("/services/web")
      .then((answer) => (answer.json() as { Version: { Index: number } }).Version.Index);
  await scene.post(`/services/web/update?version=${await index()}`, spec("app:2", 3));
  await scene.post("/secrets/create", { Name: "word", Data: "eA==" });
  await scene.request({ method: "DELETE", path: "/secrets/word" });
  await scene.request({ method: "DELETE", path: "/services/web" });
}

const LIFECYCLE_EVENTS = [
  'service create {"name":"web"}',
  'service update {"image.new":"app:2","image.old":"app:1","name":"web","replicas.new":"3","replicas.old":"1"}',
  'secret create {"name":"word"}',
  'secret remove {"name":"word"}',
  'service remove {"name":"web"}',
];

test("events: streams service and secret changes live", async (t) => {
  await using scene = await ApiScene.managing();
  const events = await openEvents(scene, `?${filters({ type: ["service", "secret"] })}`);
  await runLifecycle(scene);

  const received = await take(events, LIFECYCLE_EVENTS.length);
  t.deepEqual(received.map(brief), LIFECYCLE_EVENTS);
  t.true(received.every(({ scope, Actor }) => scope === "swarm" && Actor.ID.length === 25));
});

test("events: since replays filtered history, and until ends the stream", async (t) => {
  await using scene = await ApiScene.managing();
  await runLifecycle(scene);
  const until = Math.floor(Date.now() / 1000) + 1;
  const past = async (filter: unknown): Promise<readonly string[]> => {
    const events: string[] = [];
    const query = `?since=1&until=${until}&${filters(filter)}`;
    for await (const event of await openEvents(scene, query)) events.push(brief(event));
    return events;
  };

  t.deepEqual(await past({ type: { service: true, secret: true } }), LIFECYCLE_EVENTS);
  t.deepEqual(await past({ event: ["remove"] }), LIFECYCLE_EVENTS.slice(3));
  t.deepEqual(await past({ service: ["we"] }), [
    ...LIFECYCLE_EVENTS.slice(0, 2),
    LIFECYCLE_EVENTS[4],
  ]);
  t.deepEqual(await past({ label: ["replicas.new=3"] }), [LIFECYCLE_EVENTS[1]]);
  t.deepEqual(await past({ scope: ["local"] }), []);
  t.deepEqual(await past({ container: ["web"] }), []);
});

// Serial: the engine shares this event loop, and must answer the version ping within 2 s.
test.serial("events: merges engine events without splitting lines", async (t) => {
  await using engine = await StandInEngine.open("1.41");
  await using scene = await ApiScene.open(engine.socket);
  await scene.post("/swarm/init", { ListenAddr: "0.0.0.0:2377" });
  let write = (_: string): void => undefined;
  engine.handler = (_, response) => {
    response.flushHeaders();
    write = (text) => response.write(text);
  };
  const events = await openEvents(scene, `?${filters({ type: ["service", "container"] })}`);
  write('{"Type":"container","Action":"st');
  await scene.post("/services/create", spec("app:1", 0));
  const first = await events.next();
  write('art","Actor":{"ID":"c","Attributes":{}}}\n');
  const second = await events.next();
  await events.return(undefined);

  t.deepEqual(
    [first, second].map(({ value }) => brief(value as Event)),
    [LIFECYCLE_EVENTS[0], "container start {}"],
  );
  t.regex(engine.requests[0]?.url ?? "", /^\/v1\.41\/events\?filters=/);
});

test("events: rejects invalid times, time ranges and filters", async (t) => {
  await using scene = await ApiScene.managing();
  t.is((await scene.get("/events?since=yesterday")).status, 500); // Same status as Docker.
  t.is((await scene.get("/events?since=20&until=10")).status, 400);
  t.is((await scene.get("/events?filters=x")).status, 400);
});

test("events: from API 1.52 on, the format follows the Accept header", async (t) => {
  await using engine = await StandInEngine.open("1.51");
  engine.handler = (_, response) => response.end("{}\n{}\n");
  await using scene = await ApiScene.open(engine.socket);
  const read = async (version: string, accept: string): Promise<string> => {
    const { headers, text } = await scene.request({
      method: "GET",
      path: `/v${version}/events`,
      headers: { accept },
    });
    return `${String(headers["content-type"])} ${text}`;
  };

  t.is(await read("1.51", "application/json-seq"), "application/json {}\n{}\n");
  t.is(await read("1.52", "application/json-seq"), "application/json-seq \x1e{}\n\x1e{}\n");
  t.is(
    await read("1.53", "application/json-seq;q=0.5, application/jsonl"),
    "application/jsonl {}\n{}\n",
  );
});

test("events: a burst of tasks neither disconnects a client nor evicts service events", async (t) => {
  await using scene = await ApiScene.managing();
  const { ID } = (await scene.post("/services/create", spec("app:1", 0))).json() as { ID: string };
  const events = await openEvents(scene, `?${filters({ type: ["task"], event: ["create"] })}`);
  await scene.node.store.update(
    (tx) => {
      for (let slot = 1; slot <= 5000; slot++)
        tx.create("task", task(`t${slot}`, { serviceId: ID, slot }));
    },
    { divisible: true },
  );

  t.is((await take(events, 5000)).length, 5000);
  const history = await openEvents(scene, `?since=1&${filters({ service: [ID] })}`);
  t.like(await take(history, 2), [{ Type: "service" }, { Type: "task" }]);
});
