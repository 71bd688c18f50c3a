import test from "ava";
import { boardRoutes } from "../../src/api/board/board-routes.ts";
import { controlOf } from "../../src/api/control-client.ts";
import { EventRing } from "../../src/api/events/event-ring.ts";
import { json, type ApiRequest, type ApiRoute } from "../../src/api/http/request.ts";
import { nodeRoutes } from "../../src/api/objects/nodes.ts";
import { serviceRoutes } from "../../src/api/objects/services.ts";
import { apiRoutes } from "../../src/api/routes.ts";
import { ApiServer } from "../../src/api/server.ts";
import { checkStackRoute } from "../../src/features/plans/api/check-stack.ts";
import { runAction } from "../../src/node/board/actions.ts";
import { queryDocker } from "../../src/node/engine/docker-socket.ts";
import { realClock as clock } from "../../src/system/real/clock.ts";
import { realEntropy as entropy } from "../../src/system/real/entropy.ts";
import { ApiScene } from "../api/support/api-scene.ts";
import { SILENT_LOG as log } from "../manager/support/test-store.ts";
import { readText, send, transportTo } from "../../src/rpc/engine-api/http-client.ts";

const { signal } = new AbortController();

/** Calls a function with its released arguments. */
function released<T>(target: (...args: never[]) => T, ...args: unknown[]): T {
  return target(...(args as never[]));
}

/** Sends a request that has neither `caller` nor `control`. */
async function handle(routes: readonly ApiRoute[], path: string): Promise<string> {
  const request: Omit<ApiRequest, "caller" | "control"> = {
    version: { major: 1, minor: 51 },
    url: path,
    params: {},
    query: new URLSearchParams(),
    headers: {},
    json: async () => ({}),
    signal,
  };
  return (await released(routes.find((route) => route.path === path)!.handle, request)).kind;
}

test("compat: route factories use the control that they are given", async (t) => {
  await using scene = await ApiScene.managing();
  const { node } = scene;
  const control = controlOf(node, clock);
  const ring = new EventRing(node, clock);
  t.teardown(() => ring.close());

  t.is(await handle(released(nodeRoutes, control), "/nodes"), "list");
  t.is(await handle(released(serviceRoutes, { control, entropy }), "/services"), "list");
  t.is(await handle([released(checkStackRoute, control)], "/swarm/check-stack"), "list");
  const all = released(apiRoutes, { node, clock, entropy }, undefined, ring);
  t.is(await handle(all, "/tasks"), "list");
  t.is(await handle(all, "/swarm/check-stack"), "list");
});

test("compat: the API server serves a route that declares no access", async (t) => {
  await using scene = await ApiScene.open();
  const route = { method: "GET", path: "/own", handle: async () => json({ own: true }) };
  const path = `${scene.socket}2`;
  const deps = { node: scene.node, clock, entropy, log };
  const routes = (): readonly ApiRoute[] => [route as unknown as ApiRoute];
  await using _server = await ApiServer.open(deps as never, [`unix://${path}`], undefined, routes);

  t.deepEqual(await queryDocker(path, "/own", signal), { own: true });
});

test("compat: an API server that is given no features serves the routes of all", async (t) => {
  await using scene = await ApiScene.managing();
  const path = `${scene.socket}2`;
  const deps = { node: scene.node, clock, entropy, log };
  await using _server = await ApiServer.open(deps as never, [`unix://${path}`]);
  const response = await send(transportTo({ socketPath: path }), { path: "/skein/volumes" });

  t.is((await readText(response)).trim(), "[]");
});

test("compat: the routes of a read-only board refuse writes without a server", async (t) => {
  const routes = released(boardRoutes, { clock, log, isWritable: false });

  await t.throwsAsync(handle(routes, "/board/api/run"), { message: /read-only/ });
});

test("compat: runAction without a control calls the manager", async (t) => {
  await using scene = await ApiScene.managing();
  const { node } = scene;
  const { id, meta } = node.store.view((tx) => tx.nodes.all()[0]!);
  const action = { kind: "drain", id, version: meta?.version?.index ?? 0 };

  t.regex(await released(runAction, { manager: node, clock }, action, signal), /drain/);
});
