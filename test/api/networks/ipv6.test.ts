import test from "ava";
import { ApiScene } from "../support/api-scene.ts";
import { checkAddresses } from "../../../src/manager/validation/validate-addresses.ts";
import {
  makeContainerSpec,
  makeService,
  makeServiceSpec,
  makeTaskSpec,
  type ServiceSpec,
} from "../../../src/model/generated/types.ts";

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

test("service create and update: only hosts entries and nameservers that cannot work are refused", async (t) => {
  await using scene = await ApiScene.managing();
  const specOf = (Name: string, fields: object): object => ({
    Name,
    TaskTemplate: { ContainerSpec: { Image: "app", ...fields } },
  });
  const usable = {
    Hosts: ["fe80::1 db", " FD00::1  db sql", "host-gateway h", "169.254.1.1 l", "ignored", ""],
    DNSConfig: { Nameservers: ["fe80::1", "fe80::1%eth0"] },
  };
  t.is((await scene.post("/services/create", specOf("web", usable))).status, 201);
  const { Version } = (await scene.get("/services/web")).json() as { Version: { Index: number } };

  for (const [fields, reason] of [
    [{ Hosts: ["fd00::1::2 db"] }, /Hosts.*not an IP address/],
    [{ Hosts: ["10.0.0.256 db"] }, /Hosts.*not an IP address/],
    [{ Hosts: ["FE80::1 db"] }, /Hosts.*link-local/],
    [{ DNSConfig: { Nameservers: ["fe80::1"] } }, /Nameservers.*link-local/],
  ] as const) {
    for (const { status, text } of [
      await scene.post("/services/create", specOf("new", fields)),
      await scene.post(`/services/web/update?version=${Version.Index}`, specOf("web", fields)),
    ]) {
      t.is(status, 400);
      t.regex(text, reason);
    }
  }
});

test("checkAddresses: a service may keep or roll back to a stored invalid address, but not add one", (t) => {
  const specOf = (...hosts: string[]): ServiceSpec =>
    makeServiceSpec({ task: makeTaskSpec({ container: makeContainerSpec({ hosts }) }) });
  const stored = makeService({ spec: specOf("fe80::1 db"), previousSpec: specOf("1.2.3 db") });

  t.notThrows(() => checkAddresses(specOf("fe80::1 db", "10.0.0.1 web"), stored));
  t.notThrows(() => checkAddresses(stored.previousSpec, stored));
  t.throws(() => checkAddresses(specOf("fe80::1 db", "fe80::2 web"), stored), {
    message: /fe80::2/,
  });
});
