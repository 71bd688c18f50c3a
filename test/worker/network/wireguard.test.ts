import test from "ava";
import { Prng } from "../../../src/base/prng.ts";
import { configurationOf } from "../../../src/worker/network/kernel/host-wireguard.ts";
import { newPrivateKey, publicKeyOf } from "../../../src/worker/network/kernel/wireguard-key.ts";
import {
  insideAddress,
  staleEndpoints,
  wireGuardTable,
} from "../../../src/worker/overlay/wireguard-plan.ts";
import { LOCAL_NODE, Machine, encrypted, endpoint, keyOf, network, peer } from "./machine.ts";

test("NodeNetworks: an encrypted tunnel runs over WireGuard, only to peers with a valid key", async (t) => {
  const machine = new Machine();
  await machine.send({
    complete: true,
    networks: [network(1), encrypted(2)],
    peers: [
      peer(1, "n2", ""),
      peer(2, "n3", keyOf("C")),
      peer(2, "n4"),
      peer(2, "n5", "no key\n[Peer]"),
    ],
    endpoints: [endpoint(2, 1, "n3")],
  });
  await machine.sim.advance(500);

  const { actual, expected } = machine.compare();
  t.deepEqual(actual, expected);
  const device = "skwn1";
  const state = machine.host.wireGuards.get(device);
  t.deepEqual([...(state?.peers ?? [])], [[keyOf("C"), `${insideAddress("n3")}/128`]]);
  const { local, over, port, mtu } = machine.host.links.get("skv4099") ?? {};
  t.deepEqual([local, over, port, mtu], [insideAddress(LOCAL_NODE), device, 4788, 1370]);
  t.is(machine.host.links.get(device)?.mtu, 1440);
  const encryption = await machine.networks.encryption(new AbortController().signal);
  t.deepEqual(encryption, { publicKey: publicKeyOf(state?.privateKey ?? "") });
  await machine.stop();
});

test("NodeNetworks: a restart keeps the WireGuard key unless the interface is gone", async (t) => {
  const machine = new Machine();
  const { signal } = new AbortController();
  await machine.send({
    complete: true,
    networks: [encrypted(1)],
    peers: [peer(1, "n2", keyOf("B"))],
  });
  await machine.sim.advance(500);
  const first = await machine.networks.encryption(signal);

  await machine.restart();
  await machine.sim.advance(500);
  t.deepEqual(await machine.networks.encryption(signal), first);
  t.deepEqual(machine.networks.repaired, {});

  await machine.stop();
  machine.host.removeLink("skwn1");
  await machine.restart();
  await machine.sim.advance(500);
  t.notDeepEqual(await machine.networks.encryption(signal), first);
  const { actual, expected } = machine.compare();
  t.deepEqual(actual, expected);
  await machine.stop();
});

test("NodeNetworks: restores a deleted or modified WireGuard interface and counts the repairs", async (t) => {
  const machine = new Machine();
  await machine.send({
    complete: true,
    networks: [encrypted(1), encrypted(2)],
    peers: [peer(1, "n2", keyOf("B")), peer(2, "n3", keyOf("C"))],
    endpoints: [endpoint(1, 1), endpoint(2, 2, "n3")],
  });
  await machine.sim.advance(500);
  const { signal } = new AbortController();
  const key = await machine.networks.encryption(signal);

  machine.host.removeLink("skwn1");
  await machine.sim.advance(20_000);
  t.deepEqual(machine.compare().actual, machine.compare().expected);
  t.deepEqual(await machine.networks.encryption(signal), key);
  t.deepEqual(machine.networks.repaired, { encryption: 1, tunnels: 2 });

  const state = machine.host.wireGuards.get("skwn1");
  machine.host.wireGuards.set("skwn1", { ...state!, peers: new Map([[keyOf("X"), "::/0"]]) });
  await machine.sim.advance(20_000);
  t.deepEqual(machine.compare().actual, machine.compare().expected);
  t.deepEqual(machine.networks.repaired, { encryption: 2, tunnels: 2 });

  machine.host.host.drop(wireGuardTable(LOCAL_NODE));
  await machine.sim.advance(20_000);
  t.deepEqual(machine.compare().actual, machine.compare().expected);
  t.deepEqual(machine.networks.repaired, { encryption: 3, tunnels: 2 });

  const cleared = machine.networks.clear(signal);
  await machine.sim.advance(1_000);
  await cleared;
  t.deepEqual([...machine.host.wireGuards], []);
  t.is(machine.host.host.listing(wireGuardTable(LOCAL_NODE)), undefined);
  await machine.stop();
});

test("WireGuard keys: the private key is clamped and the public key matches wg pubkey", (t) => {
  const entropy = { bytes: () => new Uint8Array(32).fill(0xff), prng: () => new Prng(1) };
  const key = newPrivateKey(entropy);
  t.is(key, `+P${"/".repeat(39)}38=`);
  // Output of `wg pubkey`.
  t.is(publicKeyOf(key), "hHwNLDdSNPNl5mCVUYejc1oPdhPRYJ06ak2MU66qWiI=");
});

test("configurationOf: lists each peer's allowed IP and endpoint", (t) => {
  const peers = [
    { publicKey: keyOf("B"), inside: "fd00::2", nodeAddress: "192.0.2.2" },
    { publicKey: keyOf("C"), inside: "fd00::3", nodeAddress: "2001:db8::3" },
  ];
  t.is(
    configurationOf({ privateKey: "secret", port: 4790, peers }),
    `[Interface]
PrivateKey = secret
ListenPort = 4790
[Peer]
PublicKey = ${keyOf("B")}
AllowedIPs = fd00::2/128
Endpoint = 192.0.2.2:4790
PersistentKeepalive = 25
[Peer]
PublicKey = ${keyOf("C")}
AllowedIPs = fd00::3/128
Endpoint = [2001:db8::3]:4790
PersistentKeepalive = 25
`,
  );
});

test("configurationOf: omits an endpoint that WireGuard has learned", (t) => {
  const peers = [{ publicKey: keyOf("B"), inside: "fd00::2", nodeAddress: "192.0.2.2" }];
  t.notRegex(
    configurationOf({ privateKey: "", port: 1, peers }, new Set([keyOf("B")])),
    /Endpoint/,
  );
});

test("staleEndpoints: a learned endpoint stays until its peer moves or is silent", (t) => {
  const natted = { publicKey: "key", inside: "fd00::2", nodeAddress: "192.168.0.2" };
  const plan = { peers: [natted], port: 4790 };
  const learned = new Map([["key", { endpoint: "203.0.113.1:40000", handshakeMs: 0 }]]);
  const reported = new Map([["key", { endpoint: "192.168.0.2:4790", handshakeMs: 0 }]]);

  t.deepEqual(staleEndpoints(plan, [natted], learned, 170_000), []);
  t.deepEqual(staleEndpoints(plan, [], learned, 170_000), [], "after a restart");
  t.deepEqual(staleEndpoints(plan, [{ ...natted, nodeAddress: "10.0.0.2" }], learned, 0), ["key"]);
  t.deepEqual(staleEndpoints(plan, [natted], learned, 190_000), ["key"]);
  t.deepEqual(staleEndpoints(plan, [natted], reported, 190_000), []);
});

test("NodeNetworks: at an MTU of 1280, WireGuard keeps IPv6 and the tunnel fits the link", async (t) => {
  const machine = new Machine();
  machine.host.underlayMtu = 1280;
  await machine.send({ complete: true, networks: [encrypted(2)] });
  await machine.sim.advance(500);
  t.deepEqual(
    ["skwn1", "skv4099"].map((name) => machine.host.links.get(name)?.mtu),
    [1350, 1150],
  );
  await machine.stop();
});

for (const [lack, port] of [
  [undefined, 4788],
  ["no module", undefined],
] as const) {
  test(`NodeNetworks: a network that becomes encrypted loses its plain tunnel, with ${lack ?? "WireGuard"}`, async (t) => {
    const machine = new Machine();
    machine.host.wireGuardLack = lack;
    await machine.send({ complete: true, networks: [network(2)] });
    await machine.sim.advance(500);
    await machine.send({ networks: [encrypted(2)] });
    await machine.sim.advance(500);
    t.is(machine.host.links.get("skv4099")?.port, port);
    await machine.stop();
  });
}

test("NodeNetworks: a check passes only once the tunnel has changed over", async (t) => {
  const machine = new Machine();
  const { sim, networks } = machine;
  const check = async () =>
    (await sim.finish(networks.check("net2", new AbortController().signal)))[0];
  await machine.send({ complete: true, networks: [network(2)] });
  await sim.advance(500);

  for (const next of [encrypted(2), network(2)]) {
    await machine.send({ networks: [next] });
    await sim.advance(0);
    t.like(await check(), { ok: false });
    await sim.advance(500);
    t.like(await check(), { ok: true });
  }
  await machine.stop();
});
