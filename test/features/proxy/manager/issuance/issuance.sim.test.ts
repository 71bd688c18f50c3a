import test from "ava";
import {
  addCertificate,
  removeCertificate,
  renewCertificate,
} from "../../../../../src/features/proxy/manager/issuance/commands.ts";
import { certificateMetrics } from "../../../../../src/features/proxy/manager/issuance/metrics.ts";
import { rolloutMetrics } from "../../../../../src/features/proxy/manager/rollout/metrics.ts";
import { IssuanceScene, SHOP } from "./issuance-scene.ts";
import { DAY_MS, problem } from "./sim-acme.ts";

const MINUTE_MS = 60_000;
const VALID = "valid for 90 d";

test("issuance: a leader change at any moment of an order yields one certificate and no spare key", async (t) => {
  const scene = await IssuanceScene.start();
  const { acme, cluster } = scene;

  for (let index = 0; index < 20; index++) {
    await cluster.route(`web${index}`, `n${index}.example.org`);
    await cluster.sim.advance(index * 75);
    scene.changeLeader();
    await cluster.sim.advance(3000);
    t.is(acme.issuedCount, index + 1);
  }

  t.deepEqual([new Set(scene.states), scene.keyCount], [new Set([VALID]), 21]);
  t.true(acme.orders.length <= 22, "only a lost response causes another order");
});

test("issuance: leaders that each end while they place the order stop after three attempts", async (t) => {
  const scene = await IssuanceScene.start();
  scene.acme.intercept = (path) => {
    if (path === "/new") scene.changeLeader();
    return undefined;
  };

  await scene.route("web", SHOP);

  t.deepEqual([scene.acme.orders.length, scene.states], [3, ["stalled"]]);
});

test("issuance: a refused challenge fails the order only if it is still pending", async (t) => {
  const scene = await IssuanceScene.start();
  scene.acme.intercept = (path) => {
    // The first validation ends between the read of its state and this request.
    if (path === "/challenge/0") scene.acme.orders[0]!.validatedAtMs = 0;
    return path.startsWith("/challenge/") ? problem(400, "malformed") : undefined;
  };

  await scene.route("web", SHOP);
  await scene.route("www", "www.example.org");

  t.deepEqual([scene.acme.orders.length, scene.states], [2, [VALID, "refused"]]);
});

test("issuance: a rate limit holds under new leaders, after a redeployment and against renew", async (t) => {
  const scene = await IssuanceScene.start();
  const { acme, cluster } = scene;
  const limit = problem(429, "rateLimited", "too many certificates", "7200");
  acme.intercept = (_, payload) => (payload.includes(SHOP) ? limit : undefined);
  await scene.route("web", `${SHOP},www.example.org`);
  acme.intercept = () => undefined;

  scene.changeLeader();
  await cluster.remove("web");
  await cluster.settle();
  await scene.route("web", `${SHOP},www.example.org`);
  await scene.skip(110 * MINUTE_MS);

  t.deepEqual([scene.states, acme.orders.length], [["rate limited", VALID], 1]);
  t.regex(scene.explain("web"), /rate limit is reached.*too many certificates.*next attempt is in/);
  await t.throwsAsync(cluster.sim.finish(renewCertificate(scene.deps, SHOP, {})), {
    message: /rate limit lasts/,
  });
  await scene.skip(10 * MINUTE_MS);
  t.deepEqual(scene.states, [VALID, VALID]);
});

test("issuance: the account's limit of new orders stops all names, and is one problem", async (t) => {
  const scene = await IssuanceScene.start();
  const limit = problem(429, "rateLimited", "too many new orders");
  scene.acme.intercept = (path) => (path === "/new" ? limit : undefined);

  await scene.route("web", Array.from({ length: 12 }, (_, n) => `n${n}.example.org`).join());

  t.is(scene.acme.paths.filter((path) => path === "/new").length, 5);
  t.is(scene.cluster.status.problems.length, 1);
});

test("issuance: during an outage the old certificate serves, requests are rare, and the problem is shown", async (t) => {
  const scene = await IssuanceScene.start();
  const { acme, cluster } = scene;
  await scene.route("web", SHOP);
  const [revisions, requests] = [cluster.revisions.length, acme.paths.length];
  acme.intercept = () => ({ status: 503, headers: {}, body: "<html>" });

  await scene.skip(61 * DAY_MS);
  for (let count = 0; count < 10; count++) {
    scene.changeLeader();
    await cluster.sim.advance(MINUTE_MS);
  }

  t.deepEqual(
    [scene.states, cluster.revisions.length],
    [["valid for 29 d, CA unavailable"], revisions],
  );
  t.true(acme.paths.length - requests <= 8);
  t.like(cluster.status.problems, [{ isUrgent: false, serviceIds: ["web"] }]);
  t.regex(JSON.stringify(certificateMetrics(scene.deps)), /expiry_days.*28\.9.*problem.*"},1]/);
  acme.intercept = () => undefined;
  await scene.skip(10 * MINUTE_MS);
  t.deepEqual([scene.states, cluster.status.problems], [[VALID], []]);
});

for (const [type, detail, expected] of [
  ["dns", "NXDOMAIN looking up A", /does not resolve\..*Point its A record/],
  ["unauthorized", "192.0.2.9: Invalid response: 404", /does not resolve to this cluster/],
  ["connection", "Timeout during connect", /cannot reach port 80.*Open TCP port 80/],
  ["connection", "2001:db8::9: Timeout", /resolves to 2001:db8::9, which no node.*AAAA/],
] as const) {
  test(`issuance: "${detail}" is explained, backs off, and ends with renew`, async (t) => {
    const scene = await IssuanceScene.start();
    scene.acme.errors.set(SHOP, { type, detail });

    await scene.route("web", SHOP);
    await scene.skip(0);
    t.regex(scene.explain("web"), expected);
    t.deepEqual([scene.acme.orders.length, scene.keyCount], [1, 1]);
    scene.acme.errors.clear();
    await scene.cluster.sim.finish(renewCertificate(scene.deps, SHOP, {}));
    await scene.cluster.sim.advance(3000);

    t.deepEqual(scene.states, [VALID]);
  });
}

test("issuance: certificates of one week are renewed together, with one restart despite a broken name", async (t) => {
  const scene = await IssuanceScene.start();
  const { acme, cluster } = scene;
  await scene.route("web", Array.from({ length: 12 }, (_, n) => `n${n}.example.org`).join());
  await scene.skip(5 * DAY_MS);
  await scene.route("later", `${SHOP},wiki.internal`);
  await scene.skip(54 * DAY_MS);
  t.is(acme.issuedCount, 13);
  const revisions = cluster.revisions.length;
  acme.errors.set("n0.example.org", { type: "dns", detail: "NXDOMAIN" });

  await scene.skip(1.1 * DAY_MS);

  t.is(scene.states.filter((state) => state === VALID).length, 13);
  t.deepEqual([cluster.revisions.length, scene.keyCount], [revisions + 1, 16]);
});

test("issuance: advice to renew at once is followed without a loop, also if `replaces` is refused", async (t) => {
  const scene = await IssuanceScene.start();
  const conflict = problem(409, "alreadyReplaced");
  scene.acme.advisedMs = 1;
  scene.acme.intercept = (_, payload) => (payload.includes("replaces") ? conflict : undefined);
  await scene.route("web", SHOP);

  await scene.skip(DAY_MS);
  await scene.skip(0);

  t.deepEqual([scene.acme.issuedCount, scene.states], [2, [VALID]]);
});

test("issuance: bad nonces, a failed download and a forgotten account cost no extra certificate", async (t) => {
  const scene = await IssuanceScene.start();
  const { acme } = scene;
  const faults = new Map([
    ["/account", problem(400, "badNonce")],
    ["/finalize/0", problem(400, "badNonce")],
    ["/cert/0", problem(500, "serverInternal")],
  ]);
  acme.intercept = (path) => {
    const fault = faults.get(path);
    faults.delete(path);
    return fault;
  };
  await scene.route("web", SHOP);
  await scene.skip(0);
  acme.account = "https://ca.test/account/2";

  await scene.route("blog", "blog.example.org");
  await scene.skip(0);

  t.deepEqual([acme.orders.length, scene.states], [2, [VALID, VALID]]);
});

test("issuance: another directory replaces the certificates, and an unused one goes after two weeks", async (t) => {
  const scene = await IssuanceScene.start();
  await scene.route("web", SHOP);

  await scene.cluster.set({ "skein.proxy.acme-directory": "https://other.test/dir" });
  await scene.cluster.settle();
  await scene.cluster.remove("web");
  await scene.cluster.settle();
  t.deepEqual([scene.acme.issuedCount, scene.keyCount], [2, 2]);
  await scene.skip(15 * DAY_MS);

  t.is(scene.keyCount, 1);
});

test("issuance: a supplied wildcard prevents orders, warns before its expiry, and is replaced or removed", async (t) => {
  const scene = await IssuanceScene.start();
  const { acme, cluster, deps } = scene;
  const add = () =>
    cluster.sim.finish(
      addCertificate(deps, { chain: acme.chainFor(["*.example.org"]), key: "own" }, {}),
    );
  await add();
  await scene.route("web", `${SHOP},*.example.org`);
  await scene.skip(80 * DAY_MS);
  t.regex(scene.explain("web"), /expires in 10 d.*skein proxy cert add/);

  await add();
  t.deepEqual([scene.states, scene.keyCount, acme.paths], [[VALID, VALID], 2, []]);
  await cluster.sim.finish(removeCertificate(deps, "*.example.org", {}));
  await cluster.settle();

  t.deepEqual(scene.states, ["must be supplied", VALID]);
});

test("issuance: a supplied wildcard takes over before the certificate of an exact name expires", async (t) => {
  const scene = await IssuanceScene.start();
  const { acme, cluster, deps } = scene;
  const add = (name: string) =>
    cluster.sim.finish(addCertificate(deps, { chain: acme.chainFor([name]), key: "own" }, {}));
  const exact = await add(SHOP);
  await scene.skip(89 * DAY_MS);
  const wildcard = await add("*.example.org");
  await scene.route("web", SHOP);
  t.deepEqual([cluster.serving(exact.id), cluster.serving(wildcard.id)], [3, 0]);

  await scene.skip(DAY_MS - 30 * MINUTE_MS);

  t.deepEqual([cluster.serving(exact.id), cluster.serving(wildcard.id)], [0, 3]);
  t.deepEqual(cluster.status.problems, []);
});

test("issuance: a renewal and a route that a bad image blocks are shown, and raise the alert", async (t) => {
  const scene = await IssuanceScene.start();
  const { cluster } = scene;
  const metric = (): string => JSON.stringify(rolloutMetrics(scene.deps));
  await scene.route("web", SHOP);
  cluster.agents.shouldReject = ({ spec }) => spec.container?.image === "bad:1";
  await cluster.set({ "skein.proxy.image": "bad:1" });
  await cluster.settle();
  t.deepEqual(scene.states, [VALID]);

  await scene.skip(61 * DAY_MS);
  await scene.route("api", `${SHOP}/api`);

  t.regex(scene.explain("web"), /leads to.*not served yet[^]*proxy enable --image caddy:/);
  t.regex(scene.explain("api"), /api does not work\. The proxy cannot load/);
  t.regex(metric(), /{},1]/);
  await cluster.set({ "skein.proxy.image": "good:1" });
  await cluster.settle();
  t.deepEqual([scene.states, cluster.status.problems], [[VALID, VALID], []]);
  t.regex(metric(), /{},0]/);
});

test("issuance: a name that resolves to a down node is not blamed on a firewall", async (t) => {
  const scene = await IssuanceScene.start();
  const addr = "192.0.2.33";
  await scene.cluster.killNode("n3");
  await scene.cluster.setNode("n3", (node) => ({ ...node, status: { ...node.status, addr } }));
  scene.acme.errors.set(SHOP, { type: "connection", detail: `${addr}: Timeout` });

  await scene.route("web", SHOP);

  t.deepEqual(scene.states, ["node down"]);
});
