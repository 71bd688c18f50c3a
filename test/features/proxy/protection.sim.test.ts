import test from "ava";
import { featuresInUse } from "../../../src/manager/replicated-store/features-in-use.ts";
import {
  UpdateServiceRequest_Rollback,
  makeAnnotations,
  makeContainerSpec,
  makeFileTarget,
  makeSecret,
  makeSecretReference,
  makeSecretSpec,
  makeUpdateServiceRequest,
  type ServiceSpec,
} from "../../../src/model/generated/types.ts";
import { containsIp, parseIpAddress, parseIpSubnet } from "../../../src/model/ip-address.ts";
import type { Labels } from "../../../src/model/labels/schema/label.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { FEATURES } from "../../../src/model/node/features.ts";
import { routedHosts } from "../../../src/model/proxy/routes.ts";
import { explainRoutes } from "../../../src/model/proxy/status-text.ts";
import { ControlService } from "../../../src/wire/generated/services.ts";
import { RolloutScene } from "./rollout-scene.ts";
import { USER, USER_LINE } from "./users.ts";

const AUTH = { "skein.route.auth": "staff" };
const explain = (scene: RolloutScene): string => explainRoutes(scene.status, "web").join("\n");
const labelled =
  (labels: Labels) =>
  (spec: ServiceSpec): ServiceSpec => ({
    ...spec,
    annotations: { ...spec.annotations, labels: { ...spec.annotations.labels, ...labels } },
  });

async function start(): Promise<RolloutScene> {
  const scene = await RolloutScene.start();
  await addSecret(scene, "staff", USER_LINE);
  await scene.route("web", "shop.example.org,www.example.org");
  await scene.settle();
  return scene;
}

function addSecret(scene: RolloutScene, name: string, text: string, labels = {}): Promise<void> {
  const spec = makeSecretSpec({
    annotations: makeAnnotations({ name, labels }),
    data: new TextEncoder().encode(text),
  });
  return scene.sim.finish(
    scene.store.update((tx) => tx.create("secret", makeSecret({ id: name, spec }))),
  );
}

/** Updates `web` as a client does. */
function update(scene: RolloutScene, labels: Labels, container = {}): Promise<unknown> {
  const { spec, meta } = scene.service("web");
  const task = {
    ...spec.task,
    container: makeContainerSpec({ ...spec.task.container, ...container }),
  };
  return scene.call(
    ControlService.UpdateService,
    makeUpdateServiceRequest({
      serviceId: "web",
      serviceVersion: meta.version,
      spec: labelled(labels)({ ...spec, task }),
    }),
  );
}

test("route settings: a lost secret closes only its routes, until it is created again", async (t) => {
  const scene = await start();
  await scene.addNetwork("blog", "10.0.2.0/24");
  await scene.route("blog", "blog.example.org");
  await update(scene, AUTH);
  await scene.settle();
  t.is(scene.serving(USER.hash), 3);
  t.regex(explain(scene), /tasks \(password\)/);

  await scene.sim.finish(scene.store.update((tx) => tx.remove("secret", "staff")));
  await scene.settle();
  t.deepEqual([scene.serving("tasks.web."), scene.serving("tasks.blog.")], [0, 3]);
  t.regex(explain(scene), /closed: .* does not exist.*secret create staff/);
  await t.notThrowsAsync(update(scene, { team: "a" }));

  await addSecret(scene, "staff", `\uFEFF# Staff\r\n ${USER_LINE.trim()} \r\n\r\n`);
  await scene.settle();
  t.is(scene.serving(USER.hash), 3);
});

test("route settings: an invalid protection that an older leader stored closes the routes", async (t) => {
  for (const key of ["skein.route.allow", "skein.route.auth"]) {
    const scene = await start();

    await scene.updateService("web", labelled({ [key]: "" }));
    await scene.settle();

    t.is(scene.serving("tasks.web."), 0);
  }
});

test("route settings: the write that stores one also makes older managers stop", async (t) => {
  const scene = await start();
  const recorded: (readonly string[])[] = [];
  scene.store.onCommit(() => recorded.push(scene.store.view(featuresInUse)));

  await update(scene, AUTH);

  t.true(recorded[0]?.includes(FEATURES.routeSettings.label));
});

test("route settings: an older leader recognizes the proxy only while no route is protected", async (t) => {
  const scene = await start();
  const marker = (): unknown => scene.proxy?.spec.annotations.labels["skein.proxy.managed"];
  await update(scene, AUTH);
  await scene.settle();
  t.deepEqual([marker(), scene.status.state], [undefined, "running"]);

  await scene.remove("web");
  await scene.settle();

  t.is(marker(), "true");
});

test("route settings: unusable ones are refused, without quoting a password", async (t) => {
  const scene = await start();
  const secrets = {
    plain: "ann:sesame",
    slow: USER_LINE.replace("$04$", "$15$"),
    braces: `{env.HOME}:${USER.hash}`,
    twice: USER_LINE.repeat(2),
    blank: "\n",
    huge: "\n".repeat(400_000),
  };
  for (const [name, text] of Object.entries(secrets)) await addSecret(scene, name, text);

  for (const [key, values] of Object.entries({
    "skein.route.auth": [...Object.keys(secrets), "missing", "ann:sesame", ""],
    "skein.route.allow": ["", "office", "10.0.0.0/33"],
    "skein.route.redirect": [
      "https://a.org",
      "*.a.org",
      "a.org=b.org",
      "a.org,b.org",
      "www.example.org=www.example.org",
    ],
  })) {
    for (const value of values) {
      const { message } = await t.throwsAsync(update(scene, { [key]: value }));
      t.true(message.includes(key) && !/sesame|\$2y/.test(message), message);
    }
  }
  await t.throwsAsync(update(scene, {}, { labels: AUTH }), { message: /on the containers/ });
  const loop = { "skein.route": "*.example.org", "skein.route.redirect": "www.example.org" };
  await t.throwsAsync(update(scene, loop), { message: /would redirect www\.example\.org too/ });
  const many = (item: (index: number) => string): string =>
    Array.from({ length: 32 }, (_, index) => item(index)).join();
  await t.throwsAsync(
    update(scene, {
      "skein.route": many((n) => `s${n}.example.org`),
      "skein.route.allow": many((n) => `192.0.2.${n}`),
    }),
    { message: /would have 1024/ },
  );
});

test("route settings: a stack's service uses only the secrets that it references", async (t) => {
  const scene = await start();
  const stack = { [STACK_LABEL]: "shop" };
  await addSecret(scene, "shop_staff", `bob:${USER.hash}`, stack);
  const refusal = { message: /not among the service's secrets/ };
  await t.throwsAsync(update(scene, { ...AUTH, ...stack }), refusal);
  await t.throwsAsync(update(scene, { "skein.route.auth": "shop_staff" }), refusal);

  const file = makeFileTarget({ name: "staff", uid: "0", gid: "0" });
  const secrets = [makeSecretReference({ secretId: "shop_staff", secretName: "shop_staff", file })];
  await update(scene, { ...AUTH, ...stack }, { secrets });
  await scene.settle();

  t.deepEqual([scene.serving('"bob"'), scene.serving('"ann"')], [3, 0]);
});

test("route settings: a node that cannot load a new password stops its proxy", async (t) => {
  const scene = await start();
  scene.agents.shouldReject = (task) =>
    task.nodeId === "n3" && scene.configOf(task).includes(USER.hash);

  await update(scene, AUTH);
  await scene.settle();
  t.regex(explain(scene), /password, not enforced yet/);
  scene.restartRollout();
  await scene.sim.advance(60_000);

  t.deepEqual([scene.serving(USER.hash), scene.proxyTasks.length], [2, 2]);
  scene.agents.shouldReject = () => false;
  await scene.sim.advance(600_000);
  t.is(scene.serving(USER.hash), 3);
});

test("route settings: no rollback of the proxy returns to an unprotected route", async (t) => {
  const scene = await start();
  await update(scene, AUTH);
  await scene.settle();
  const { id: serviceId, meta, spec } = scene.proxy!;
  const rollback = UpdateServiceRequest_Rollback.PREVIOUS;

  await scene.call(
    ControlService.UpdateService,
    makeUpdateServiceRequest({ serviceId, serviceVersion: meta.version, spec, rollback }),
  );
  await scene.settle();

  t.is(scene.serving(USER.hash), 3);
});

test("route settings: a protection is refused while the proxy's image does not start", async (t) => {
  const scene = await start();
  scene.agents.shouldReject = ({ spec }) => spec.container?.image === "bad:1";
  await scene.set({ "skein.proxy.image": "bad:1" });
  await scene.settle();

  await t.throwsAsync(update(scene, AUTH), { message: /would stay open.*--image caddy:/ });
});

test("route settings: other names redirect, and plain routes need no certificate", async (t) => {
  const scene = await start();

  await update(scene, { "skein.route.redirect": "shop.example.org", "skein.route.http": "only" });

  t.regex(explain(scene), /^http:\/\/shop\S+ leads.*none\.\nhttp:\/\/www\S+ redirects to shop/);
  t.deepEqual(routedHosts([scene.service("web")]), []);
});

test("trusted proxies: a wide range excludes the overlays, and no range includes the mesh", async (t) => {
  const scene = await start();
  const trusted = async (ranges: string): Promise<readonly string[]> => {
    await scene.set({ "skein.proxy.trusted-proxies": ranges });
    await scene.settle();
    const list = /"static","ranges":(\[.*?\])/.exec(scene.configOf(scene.proxyTasks[0]!))![1]!;
    const subnets = (JSON.parse(list) as string[]).map((each) => parseIpSubnet(each)!);
    return ["10.0.0.2", "10.0.1.255", "10.0.2.0", "10.255.0.1"].filter((address) =>
      subnets.some((subnet) => containsIp(subnet, parseIpAddress(address)!)),
    );
  };

  t.deepEqual(await trusted("10.0.0.0/8"), ["10.0.2.0", "10.255.0.1"]);
  t.deepEqual(await trusted("10.0.0.0/24,10.0.1.0/24"), ["10.0.1.255"]);
});

test("allowed addresses: a wide range excludes other routed networks, and an exact one does not", async (t) => {
  const scene = await start();
  await scene.addNetwork("blog", "10.0.2.0/24");
  await scene.route("blog", "blog.example.org", ["blog"]);
  const excluded = async (allowed: string): Promise<string | undefined> => {
    await update(scene, { "skein.route.allow": allowed });
    await scene.settle();
    const config = scene.configOf(scene.proxyTasks[0]!);
    return /"not":.*?\]\}\}\]\},\{"remote_ip":\{.*?\}\}(?:,\{"remote_ip":\{"ranges":\["(.*?)"\])?/.exec(
      config,
    )![1];
  };

  const subnet = await excluded("10.0.0.0/8");

  t.is(subnet, "10.0.2.0/24");
  t.is(await excluded(`10.0.0.0/8,${subnet}`), undefined);
  t.is(await excluded("192.0.2.0/24"), undefined);
});

test("route settings: the status names a lost node whose proxy lacks a new protection", async (t) => {
  const scene = await start();
  await scene.killNode("n3");

  await update(scene, AUTH);
  await scene.sim.advance(600_000);

  t.regex(explain(scene), /not enforced yet[^]*shop.example.org may still be open on \S*n3/);
});
