import test from "ava";
import {
  NodeRole,
  makeEndpointSpec,
  makePortConfig,
  makeRemoveServiceRequest,
  makeUpdateClusterRequest,
  makeUpdateServiceRequest,
  type Cluster,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { explainProxy } from "../../../src/api/swarm/explain.ts";
import { controlOf } from "../../../src/api/control-client.ts";
import { localChannel } from "../../../src/node/manager/local-channel.ts";
import { proxyCalls } from "../../../src/node/proxy/lazy-proxy.ts";
import { explainRoutes, isBroken } from "../../../src/model/proxy/status-text.ts";
import { ControlService } from "../../../src/wire/generated/services.ts";
import { withImage, withReplicas, webService } from "../../manager/support/cluster.ts";
import { RolloutScene, routedSpec } from "./rollout-scene.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { checkSpec } from "../../../src/manager/specs/check-spec.ts";
import { checkProxySettings } from "../../../src/manager/validation/validate-proxy.ts";

const explain = (scene: RolloutScene, id: string): string =>
  explainRoutes(scene.status, id).join("\n");

test("routes: a name and path of another service are refused, naming it", async (t) => {
  const scene = await RolloutScene.start();
  await scene.create(routedSpec("web", "shop.example.org,shop.example.org/api"));

  await t.throwsAsync(scene.create(routedSpec("api", "SHOP.example.org:81/API/")), {
    message:
      "label skein.route: shop.example.org/API is already routed to the service web. Remove it there first",
  });
  await t.throwsAsync(scene.create(routedSpec("api", "a.example.org:1,a.example.org:2")), {
    message: /a\.example\.org is listed twice/,
  });
  await t.notThrowsAsync(scene.create(routedSpec("api", "shop.example.org/api/v2")));
});

test("routes: the 251st is refused", async (t) => {
  const scene = await RolloutScene.start();
  for (const name of ["a", "b"]) {
    const routes = Array.from({ length: 125 }, (_, index) => `${name}${index}.example.org`);
    await scene.create(routedSpec(name, routes.join()));
  }

  await t.throwsAsync(scene.create(routedSpec("c", "c.example.org")), {
    message: /can have 250 routes/,
  });
});

test("routes: broken ones are explained, and the others are served", async (t) => {
  const scene = await RolloutScene.start();
  await scene.addNetwork("tiny", "10.0.2.0/29");
  await scene.route("web", "shop.example.org");
  await scene.sim.advance(10);
  await scene.route("copy", "shop.example.org");
  await scene.route("lonely", "lonely.example.org", []);
  await scene.route("cramped", "cramped.example.org", ["tiny"]);
  await scene.route("invalid", "{env.HOME}.example.org");
  await scene.settle();

  t.deepEqual(
    ["tasks.web.", "tasks.copy.", "env.HOME"].map((text) => scene.serving(text)),
    [3, 0, 0],
  );
  t.deepEqual(scene.networkIds, ["shop"]);
  t.regex(explain(scene, "copy"), /The service web has the same route/);
  t.regex(explain(scene, "lonely"), /no overlay network.*--network-add NETWORK lonely/);
  t.regex(explain(scene, "cramped"), /needs 7 free addresses on the network tiny/);
  t.notRegex(explain(scene, "web"), /does not work/);
  t.regex(explain(scene, "web"), /leads to port/);
  t.notRegex(explain(scene, "lonely"), /leads to port/);
  const { status } = scene;
  const broken = status.routes.filter((route) => isBroken(status, route));
  t.deepEqual(broken.map(({ serviceName }) => serviceName).sort(), ["copy", "cramped", "lonely"]);
});

test("routes: a network that fills up blocks no other route, and is joined again once it has room", async (t) => {
  const scene = await RolloutScene.start();
  await scene.addNetwork("small", "10.0.2.0/27");
  await scene.route("greedy", "greedy.example.org", ["small"]);
  await scene.settle();
  await scene.updateService("greedy", withReplicas(25));
  await scene.sim.advance(60_000);
  t.deepEqual(scene.networkIds, ["small"]);

  await scene.route("web", "shop.example.org");
  await scene.sim.advance(120_000);
  t.deepEqual(
    [scene.serving("tasks.web."), scene.networkIds, scene.revisions.length],
    [3, ["shop"], 4],
  );

  await scene.updateService("greedy", withReplicas(2));
  await scene.sim.advance(60_000);
  t.is(scene.serving("tasks.greedy."), 3);
});

test("routes: a name that is also another service's alias is reached by its virtual IP", async (t) => {
  const scene = await RolloutScene.start();
  await scene.route("web", "shop.example.org");
  await scene.route("blog_web", "", ["shop"], ["web"]);
  await scene.settle();

  const address = scene.service("web").endpoint?.virtualIps[0]?.addr.replace("/24", "");
  t.deepEqual([scene.serving("tasks.web."), scene.serving(`"${address}:80"`)], [0, 3]);
});

test("routes: a network can be removed right after its last service, also while a node is down", async (t) => {
  const scene = await RolloutScene.start();
  await scene.route("web", "shop.example.org");
  await scene.settle();
  await scene.killNode("n3");
  await t.throwsAsync(scene.removeNetwork("shop"), { message: /in use by service web$/ });

  await scene.remove("web");
  await scene.removeNetwork("shop");

  t.deepEqual([scene.networkIds, scene.status.state], [[], "running"]);
});

test("routes: enabling is refused while another service publishes port 443", async (t) => {
  const scene = await RolloutScene.start();
  const before = scene.store.view((tx): Cluster => tx.clusters.all()[0]!);
  await scene.set({ "skein.proxy": "off" });
  await scene.settle();
  const ports = [makePortConfig({ publishedPort: 443, targetPort: 443 })];
  await scene.create({ ...routedSpec("traefik", ""), endpoint: makeEndpointSpec({ ports }) });

  const clusterVersion = scene.store.view((tx) => tx.clusters.all()[0]?.meta.version);
  const request = makeUpdateClusterRequest({
    clusterId: before.id,
    clusterVersion,
    spec: before.spec,
  });
  await t.throwsAsync(scene.call(ControlService.UpdateCluster, request), {
    message: /^cannot enable the proxy: the service traefik publishes port 443/,
  });
});

test("routes: one in a container label is explained, unless the service has its own", async (t) => {
  const scene = await RolloutScene.start();
  const { clock, entropy, log } = scene.process;
  const peer = { nodeId: "n1", role: NodeRole.MANAGER, organization: "c" };
  const channel = localChannel(proxyCalls({ store: scene.store, clock, entropy, log }), peer);
  const control = controlOf({ control: () => channel }, clock);
  const explained = async (id: string): Promise<string> =>
    (await explainProxy(control, scene.service(id), new AbortController().signal)).join();
  for (const [name, routes] of [
    ["wrong", ""],
    ["both", "shop.example.org"],
  ] as const) {
    await scene.route(name, routes);
    await scene.updateService(name, (spec) => {
      const container = { ...spec.task.container!, labels: { "skein.route": "shop.example.org" } };
      return { ...spec, task: { ...spec.task, container } };
    });
  }

  t.regex(await explained("wrong"), /has no effect.*deploy\.labels.*--route ROUTE wrong/);
  t.notRegex(await explained("both"), /has no effect/);
});

test("routes: removing the enabled proxy's service is refused, naming proxy disable", async (t) => {
  const scene = await RolloutScene.start();
  const serviceId = scene.proxy!.id;

  await t.throwsAsync(
    scene.call(ControlService.RemoveService, makeRemoveServiceRequest({ serviceId })),
    { message: /"skein proxy disable"/ },
  );
  t.is(scene.proxy?.id, serviceId);
});

test("routes: a constraint that would stop the proxy on all nodes is refused", async (t) => {
  const scene = await RolloutScene.start();
  await scene.killNode("n3");
  const constrain = (constraint: string): Promise<unknown> => {
    const { id, meta, spec } = scene.store.view((tx): Cluster => tx.clusters.all()[0]!);
    const labels = { ...spec.annotations.labels, "skein.proxy.constraints": constraint };
    const request = makeUpdateClusterRequest({
      clusterId: id,
      clusterVersion: meta.version,
      spec: { ...spec, annotations: { ...spec.annotations, labels } },
    });
    return scene.call(ControlService.UpdateCluster, request);
  };

  for (const constraint of ["node.labels.edge==true", "node.id==n3"])
    await t.throwsAsync(constrain(constraint), { message: /would stop serving all routes/ });
  await t.notThrowsAsync(constrain("node.id==n2"));
});

test("routes: tasks that a failed update leaves on the old network keep serving", async (t) => {
  const scene = await RolloutScene.start();
  await scene.addNetwork("front", "10.0.2.0/24");
  await scene.route("web", "shop.example.org");
  await scene.settle();
  scene.agents.shouldReject = ({ serviceId }) => serviceId === "web";

  await scene.updateService("web", (spec) => ({
    ...spec,
    ...routedSpec("web", "shop.example.org", ["front"]),
  }));
  await scene.settle();

  t.true(scene.status.routes[0]!.healthyTasks > 0);
  t.deepEqual([scene.serving("tasks.web.shop."), scene.networkIds], [3, ["front", "shop"]]);

  scene.agents.shouldReject = () => false;
  await scene.updateService("web", withImage("app:2"));
  await scene.sim.advance(60_000);
  t.deepEqual([scene.serving("tasks.web.shop."), scene.networkIds], [0, ["front"]]);
});

test("routes: the old port serves through failed canaries, and until the last old task stops", async (t) => {
  const scene = await RolloutScene.start();
  await scene.route("web", "shop.example.org");
  await scene.settle();
  scene.agents.shouldReject = ({ spec }) => spec.container?.image.startsWith("bad") === true;
  const portsAfter = async (image: string, port: number, canaries = 1): Promise<number[]> => {
    const { spec: old, meta } = scene.service("web");
    const labels = {
      "skein.route": `shop.example.org:${port}`,
      [LABELS.canary.key]: String(canaries),
    };
    const spec = withImage(image)({ ...old, annotations: { ...old.annotations, labels } });
    await scene.call(
      ControlService.UpdateService,
      makeUpdateServiceRequest({ serviceId: "web", serviceVersion: meta.version, spec }),
    );
    scene.restartRollout();
    await scene.sim.advance(60_000);
    return [80, 81, 82].filter((each) => scene.serving(`"port":"${each}"`) > 0);
  };

  t.deepEqual(await portsAfter("bad:1", 81), [80]);
  t.deepEqual(await portsAfter("bad:2", 82), [80]);
  t.is(scene.revisions.length, 2);
  t.deepEqual(await portsAfter("app:2", 82), [80, 82]);
  t.deepEqual(await portsAfter("app:2", 82, 0), [82]);
  t.deepEqual(await portsAfter("app:2", 81), [81]);
});

test("routes: the old port serves again after all nodes restart during a failed canary", async (t) => {
  const scene = await RolloutScene.start();
  await scene.route("web", "shop.example.org");
  await scene.settle();
  scene.agents.shouldReject = ({ spec }) => spec.container?.image === "bad:1";
  const { spec: old, meta } = scene.service("web");
  const labels = { "skein.route": "shop.example.org:81", [LABELS.canary.key]: "1" };
  const spec = withImage("bad:1")({ ...old, annotations: { ...old.annotations, labels } });
  await scene.call(
    ControlService.UpdateService,
    makeUpdateServiceRequest({ serviceId: "web", serviceVersion: meta.version, spec }),
  );
  await scene.settle();

  for (const id of ["n1", "n2", "n3"]) await scene.killNode(id);
  await scene.settle();
  for (const id of ["n1", "n2", "n3"]) await scene.reviveNode(id);
  await scene.sim.advance(60_000);

  t.is(scene.running("web")[0]?.spec.container?.image, "app:1");
  t.is(scene.serving('"port":"80"'), 3);
});

test("confirm: neither the label nor the image may leave it with an older Caddy", async (t) => {
  const scene = await RolloutScene.start();
  const { annotations, ...rest } = routedSpec("web", "shop.example.org");
  const labels = { ...annotations!.labels, "skein.confirm": "true", [STACK_LABEL]: "shop" };
  const { spec } = webService(1, { spec: { ...rest, annotations: { ...annotations!, labels } } });
  const readCluster = () => scene.store.view((tx) => tx.clusters.all()[0]!);
  const current = readCluster();
  await scene.set({ "skein.proxy.image": "caddy:2.10-alpine" });
  const message = /skein.confirm of web needs Caddy 2.11.6 or newer, not caddy:2.10-alpine/;

  await t.throwsAsync(scene.create(spec), { message });
  await scene.createService(webService(1, { id: "web", spec }));
  t.throws(() => scene.store.view((tx) => checkProxySettings(tx, readCluster(), current)), {
    message,
  });
});

test("confirm: a new label needs Caddy 2.11.6, and a service that has it can be updated", async (t) => {
  const scene = await RolloutScene.start();
  const { spec: plain } = webService(1, { spec: routedSpec("web", "shop.example.org") });
  const labels = { ...plain.annotations.labels, "skein.confirm": "true", [STACK_LABEL]: "shop" };
  const spec = { ...plain, annotations: { ...plain.annotations, labels } };
  const check = (old: typeof plain) => () =>
    scene.store.view((tx) => checkSpec(tx, "web", spec, webService(1, { id: "web", spec: old })));

  await scene.set({ "skein.proxy.image": "caddy:2.11.4-alpine" });
  t.throws(check(plain), { message: /needs Caddy 2.11.6 or newer, not caddy:2.11.4-alpine/ });
  t.notThrows(check(spec));
  await scene.set({ "skein.proxy.image": "caddy:2.11.6-alpine" });
  t.notThrows(check(plain));
});
