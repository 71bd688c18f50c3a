import test from "ava";
import { IssuanceScene, SHOP } from "./issuance-scene.ts";
import { DAY_MS, problem } from "./sim-acme.ts";

const MINUTE_MS = 60_000;
const VALID = "valid for 90 d";
const STEPS = ["order", "authz", "challenge", "finalize", "cert"];
const NOT_FOUND = problem(404, "malformed");

const json = (body: object) => ({ status: 200, headers: {}, body: JSON.stringify(body) });

for (const [name, response, steps] of [
  ["a 404", NOT_FOUND, STEPS],
  ["a 429", problem(429, "rateLimited"), STEPS],
  ["a 429 with Retry-After", problem(429, "rateLimited", "slow down", "10"), STEPS],
  ["a gateway's 403", { status: 403, headers: {}, body: "<html>" }, STEPS],
  ["an empty 200", json({}), ["order", "authz", "challenge", "finalize"]],
] as const) {
  test(`issuance: after ${name} at any step, the same order continues`, async (t) => {
    for (const step of steps) {
      const scene = await IssuanceScene.start();
      scene.acme.intercept = (path) => (path.startsWith(`/${step}/`) ? response : undefined);
      await scene.route("web", SHOP);
      await scene.skip(0);

      scene.acme.intercept = () => undefined;
      scene.changeLeader();
      await scene.skip(5 * MINUTE_MS);

      t.deepEqual([scene.acme.orders.length, scene.states], [1, [VALID]], step);
    }
  });
}

test("issuance: a replica that lags at every step delays the certificate only by seconds", async (t) => {
  const scene = await IssuanceScene.start();
  const lagging = new Set(["/new", ...STEPS.map((step) => `/${step}/0`)]);
  scene.acme.intercept = (path) => (lagging.delete(path) ? NOT_FOUND : undefined);

  await scene.cluster.route("web", SHOP);
  await scene.cluster.sim.advance(20_000);

  t.deepEqual([scene.acme.orders.length, scene.states], [1, [VALID]]);
});

for (const [name, response, orderCount] of [
  ["that stays unknown is replaced", NOT_FOUND, 2],
  ["behind a long rate limit is kept", problem(429, "rateLimited"), 1],
] as const) {
  test(`issuance: an order ${name} after six hours`, async (t) => {
    const scene = await IssuanceScene.start();
    scene.acme.intercept = (path) => (path === "/order/0" ? response : undefined);
    await scene.route("web", SHOP);
    await scene.skip(300 * MINUTE_MS);
    t.is(scene.acme.orders.length, 1);

    await scene.skip(60 * MINUTE_MS);
    await scene.skip(60 * MINUTE_MS);

    t.is(scene.acme.orders.length, orderCount);
  });
}

test("issuance: an order that a rate limit has made invalid is replaced", async (t) => {
  const scene = await IssuanceScene.start();
  const invalid = json({
    status: "invalid",
    authorizations: ["https://ca.test/authz/0"],
    error: { type: "rateLimited" },
  });
  scene.acme.intercept = (path) => (path === "/order/0" ? invalid : undefined);
  await scene.route("web", SHOP);
  t.deepEqual(scene.states, ["rate limited"]);

  await scene.skip(60 * MINUTE_MS);

  t.deepEqual(scene.states, [VALID]);
});

test("issuance: a renewal succeeds if the server does not know the replaced certificate", async (t) => {
  const scene = await IssuanceScene.start();
  scene.acme.intercept = (_, payload) => (payload.includes("replaces") ? NOT_FOUND : undefined);
  await scene.route("web", SHOP);

  await scene.skip(61 * DAY_MS);

  t.deepEqual(scene.states, [VALID]);
});

test("issuance: a new email keeps the account, although its binding has expired", async (t) => {
  const scene = await IssuanceScene.start();
  await scene.route("web", SHOP);
  const updates: string[] = [];
  scene.acme.intercept = (path, payload) => {
    if (path === "/account/1") updates.push(payload);
    return payload.includes("termsOfServiceAgreed") ? problem(403, "unauthorized") : undefined;
  };

  await scene.cluster.set({ "skein.proxy.email": "new@example.org" });
  await scene.skip(61 * DAY_MS);

  t.deepEqual([scene.states, updates], [[VALID], ['{"contact":["mailto:new@example.org"]}']]);
});
