import test from "ava";
import { ApiScene } from "../support/api-scene.ts";

const LISTEN = { ListenAddr: "0.0.0.0:2377" };
const OVERLAY = { Name: "back", Driver: "overlay" };
const subnets = (...texts: string[]): object => ({
  IPAM: { Config: texts.map((Subnet) => ({ Subnet })) },
});

for (const SubnetSize of [24, 64]) {
  test(`init: an IPv6 pool with mask length ${SubnetSize} is split into /64s until it is used up`, async (t) => {
    await using scene = await ApiScene.open();
    await scene.post("/swarm/init", { ...LISTEN, DefaultAddrPool: ["fd00::/63"], SubnetSize });

    await scene.post("/networks/create", { ...OVERLAY, EnableIPv6: true });
    const refused = await scene.post("/networks/create", {
      ...OVERLAY,
      Name: "more",
      EnableIPv6: true,
    });

    t.like((await scene.get("/networks/ingress")).json(), {
      EnableIPv6: true,
      ...subnets("10.0.0.0/24", "fd00::/64"),
    });
    t.like((await scene.get("/networks/back")).json(), subnets("10.0.1.0/24", "fd00:0:0:1::/64"));
    t.regex(refused.text, /no IPv6 subnet is free.*fd00::\/63/);
  });
}

test("init: malformed, small and reserved IPv6 pools are refused", async (t) => {
  await using scene = await ApiScene.open();
  for (const pool of [
    "fd00::1::/48",
    "fd00::",
    "fd00::/80",
    "fe80::/16",
    "ff02::/16",
    "::/0",
    "::ffff:10.0.0.0/104",
  ]) {
    t.regex(
      (await scene.post("/swarm/init", { ...LISTEN, DefaultAddrPool: [pool] })).text,
      /invalid base pool/,
      pool,
    );
  }
});

test("network create: unusable IPv6 settings are refused with the reason", async (t) => {
  await using scene = await ApiScene.managing();
  const only = { EnableIPv4: false, EnableIPv6: true };
  for (const [fields, reason] of [
    [only, /Engine 28/],
    [{ EnableIPv4: false }, /add --ipv6/],
    [{ ...only, ...subnets("10.9.0.0/24") }, /only IPv6 subnets/],
    [{ ...only, Driver: "bridge", Scope: "swarm" }, /only the overlay driver/],
    [subnets("fe80::/64"), /link-local/],
    [{ Options: { "skein.ipv6": "auto" } }, /with --ingress/],
  ] as const) {
    const { status, text } = await scene.post("/networks/create", { ...OVERLAY, ...fields });
    t.is(status, 400);
    t.regex(text, reason);
  }
});

test("network inspect: an IPv6 subnet implies EnableIPv6", async (t) => {
  await using scene = await ApiScene.managing();
  await scene.post("/networks/create", { ...OVERLAY, ...subnets("fd09::/64") });

  t.like((await scene.get("/networks/back")).json(), { EnableIPv4: true, EnableIPv6: true });
});

test("init: ingress leaves a pool of one /64 to the first IPv6 network", async (t) => {
  await using scene = await ApiScene.open();
  await scene.post("/swarm/init", { ...LISTEN, DefaultAddrPool: ["fd00::/64"] });

  await scene.post("/networks/create", { ...OVERLAY, EnableIPv6: true });

  t.like((await scene.get("/networks/ingress")).json(), { EnableIPv6: true });
  t.like((await scene.get("/networks/back")).json(), subnets("10.0.1.0/24", "fd00::/64"));
});
