import test, { type ExecutionContext } from "ava";
import { until } from "../../node/machines.ts";
import {
  container,
  inStack,
  label,
  network,
  read,
  secret,
  share,
  specOf,
  update,
  volume,
} from "./deployer-cases.ts";
import { createToken, idOf, openRoleScene, type RoleScene, type Send } from "./scene.ts";

const GRANT = { Stacks: ["shop-pr-*"], Domain: "PR.example.org" };
const CREATE = "POST /services/create";
const route = (host: string): object => label("skein.route", host);
const data = (stack: string): object => ({ Name: `${stack}_key`, Data: "a2V5", ...inStack(stack) });

async function open(t: ExecutionContext): Promise<RoleScene & { readonly previews: Send }> {
  const scene = await openRoleScene(t);
  return { ...scene, previews: await scene.bearer(await createToken(scene.admin, GRANT)) };
}

test.serial("pattern: invalid patterns and domains are refused with their field", async (t) => {
  const { admin, log } = await open(t);
  await admin(CREATE, specOf("shop", "web", route("shop.example.org")));
  const refusals = [
    ...["*", "-*", "shop*", "shop-*-db", "a-*-*", "shop_pr-*", "Shop-*", `${"a".repeat(62)}-*`].map(
      (stack) => [{ Stacks: [stack] }, /is not a pattern/] as const,
    ),
    [{ ...GRANT, Stacks: ["shop"] }, /Domain: only previews have a domain/],
    [{ ...GRANT, Domain: "*.pr.example.org" }, /Domain: .* write only the domain/],
    [{ ...GRANT, Domain: "org" }, /Domain: .* needs a domain/],
    [{ ...GRANT, Domain: "a,b.org" }, /Domain: .* must consist of/],
    [{ ...GRANT, Domain: "example.org" }, /Domain: shop_web routes shop.example.org/],
  ] as const;

  for (const [settings, message] of refusals)
    await t.throwsAsync(createToken(admin, settings), { message });
  t.like(await read(admin, "/skein/tokens"), [{ Stacks: GRANT.Stacks, Domain: "pr.example.org" }]);
  t.regex(
    JSON.stringify(log.lines),
    /"access":"create credential".*?"object":"shop-pr-[\da-f]{6}"/,
  );
});

test.serial("pattern: a preview gets no share, and no name outside its domain", async (t) => {
  const { admin, previews, bearer } = await open(t);
  const key = idOf(await admin("POST /secrets/create", data("shop")));
  await admin("POST /networks/create", { Name: "common", Driver: "overlay" });
  const shares = "secret:*,volume:*,network:*,route:*,image:*";
  for (const stack of ["shop", "shop-pr-1"]) await share(admin, stack, shares);
  const own = route("1.pr.example.org");
  t.is((await previews(CREATE, specOf("shop-pr-1", "web", own))).status, 201);
  const refusals = [
    ...[secret(key, "shop_key"), volume("shop_data"), network("common")].map(
      (part) => [part, /a preview has no shares/] as const,
    ),
    ...["shop.example.org", "pr.example.org", "xpr.example.org", "1.pr.example.org.evil.test"].map(
      (host) => [route(host), /use a name such as shop-pr-1.pr.example.org/] as const,
    ),
    [route("*.pr.example.org"), /is a wildcard/],
  ] as const;

  for (const [part, message] of refusals)
    t.regex((await previews(CREATE, specOf("shop-pr-1", "db", part))).text, message);
  t.regex((await previews(CREATE, specOf("shop-pr-2", "web", own))).text, /routed/);
  for (const stack of ["shop", "shop-pr-", "shop-pr-1_x", "shop-pr-A", "shop-pr-1.2", "shop-pr-*"])
    t.not((await previews("POST /secrets/create", data(stack))).status, 201, stack);
  const plain = await bearer(await createToken(admin, { Stacks: GRANT.Stacks }));
  const other = specOf("shop-pr-2", "web", route("2.pr.example.org"));
  t.regex((await plain(CREATE, other)).text, /this token has no domain/);
});

test.serial("pattern: only its tokens deploy a preview, and only they read one", async (t) => {
  const { admin, previews, bearer, deployers } = await open(t);
  const env = (value: string): object => container({ Env: [`KEY=${value}`] });
  await admin(CREATE, specOf("shop-pr-1", "web", env("private")));
  await previews(CREATE, specOf("shop-pr-2", "web", env("own")));
  const path = "/services/shop-pr-2_web";

  t.deepEqual((await previews("GET /services")).text.match(/KEY=\w+/g)?.sort(), [
    "KEY=hidden",
    "KEY=own",
  ]);
  t.is((await previews("GET /services/shop-pr-1_web/logs?stdout=1")).status, 403);
  t.is((await previews("DELETE /services/shop-pr-1_web")).status, 403);
  const named = await bearer(await createToken(admin, { Stacks: ["shop-pr-2", "shop-pr-3"] }));
  t.regex((await previews(CREATE, specOf("shop-pr-3", "web"))).text, /already has a token/);
  for (const send of [admin, named]) {
    t.regex((await send("POST /secrets/create", data("shop-pr-2"))).text, /is a preview/);
    const changed = specOf("shop-pr-2", "web", env("private"));
    t.regex((await update(send, path, changed)).text, /is a preview/);
  }
  const { Spec } = await read<{ Spec: object }>(admin, path);
  t.is((await update(admin, path, { ...Spec, Mode: { Replicated: { Replicas: 1 } } })).status, 200);

  // The label would give the deployer's names a record in DNS.
  await deployers.shop(CREATE, specOf("shop", "web", label("skein.preview", "example.org")));
  t.regex((await admin("GET /services/shop_web")).text, /^(?!.*skein\.preview).*skein\.confined/);

  t.is((await admin(`DELETE ${path}`)).status, 200);
  await until(
    "the name is free",
    async () => (await admin("POST /secrets/create", data("shop-pr-2"))).status === 201,
  );
  t.is((await previews("DELETE /secrets/shop-pr-2_key")).status, 403);
});

test.serial("pattern: it reads no kept line of an admin's stack that had the name", async (t) => {
  const { admin, previews } = await open(t);
  const kept = "GET /skein/logs/shop-pr-1_web?stdout=1";
  const { Spec } = await read<{ Spec: object }>(admin, "/swarm");
  await update(admin, "/swarm", { ...Spec, Labels: { "skein.logs.keep": "7d" } });
  const command = container({ Command: ["sh", "-c", "echo private; exec sleep 60"] });
  await admin(
    CREATE,
    specOf("shop-pr-1", "web", command, { Mode: { Replicated: { Replicas: 1 } } }),
  );
  await until("the line is kept", async () => (await admin(kept)).text.includes("private"));
  await admin("DELETE /services/shop-pr-1_web");

  await until(
    "the name is free",
    async () => (await previews(CREATE, specOf("shop-pr-1", "web"))).status === 201,
  );

  t.is((await previews(kept)).status, 404);
  const live = await previews("GET /services/shop-pr-1_web/logs?stdout=1&kept=1");
  t.deepEqual(live, { status: 200, text: "" });
});
