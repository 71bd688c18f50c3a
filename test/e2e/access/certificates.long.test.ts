// Real Caddy and pebble with three managers. The tests share one cluster, and each builds on the previous one.

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import test from "ava";
import type { CertificateJson } from "../../../src/features/proxy/json/proxy-json.ts";
import { selfSigned } from "../../features/proxy/manager/issuance/openssl.ts";
import { send, type Target } from "../proxy/client.ts";
import { ProxyScene } from "../proxy/scene.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";

const rigTest = await rigTests();

const SHOP = "shop.example.org";
const PRIVATE = "wiki.corp.example.org";
const SLOW = { withinMs: 120_000, everyMs: 200 };

let scene: ProxyScene;
test.after.always(() => (scene as ProxyScene | undefined)?.[Symbol.asyncDispose]());

const certificates = (): Promise<readonly CertificateJson[]> =>
  scene.manager.read("/skein/certificates");

/** Undefined unless the certificate is verified and the application answers. */
const serialAt = (target: Target): Promise<string | undefined> =>
  send({ ...target, timeoutMs: 5000 }).then(
    ({ status, serial }) => (status === 200 ? serial : undefined),
    () => undefined,
  );

async function untilState(name: string, state: RegExp): Promise<void> {
  let last: CertificateJson | undefined;
  const matches = async (): Promise<boolean> => {
    last = (await certificates().catch(() => [])).find(({ Names }) => Names.includes(name));
    return state.test(last?.State ?? "");
  };
  await until(`${name} is ${state.source}`, matches, SLOW).catch((error: unknown) => {
    throw new Error(`${String(error)}: ${JSON.stringify(last)}`);
  });
}

async function untilVerified(target: Target, except?: string): Promise<void> {
  const isServed = async (): Promise<boolean> =>
    ![undefined, except].includes(await serialAt(target));
  await until(`${target.host} has its certificate`, isServed, SLOW);
}

rigTest(
  "certificates: the leader is killed during an order, and its successor finishes that order",
  async (t) => {
    scene = await ProxyScene.up(3, 3);
    const { cluster, pebble } = scene;
    const leader = await cluster.leader();
    const others = cluster.daemons.filter((each) => each !== leader);
    scene.manager = others[0]!;
    await pebble.holdValidations();
    await scene.createApp(
      "web",
      `--network shop --route ${SHOP} --constraint node.hostname==${scene.manager.name}`,
    );
    await until("the validation starts", async () => pebble.count("POST /chalZ/") > 0, SLOW);

    await leader.kill();
    await pebble.endFaults();
    await untilState(SHOP, /^valid for [\d.]+ d$/);
    await leader.start();
    await scene.untilServed("web", SHOP);

    t.deepEqual([pebble.count("Added order"), pebble.count("Issued certificate")], [1, 1]);
  },
);

rigTest(
  "certificates: while the ACME server is down, the old one serves and explain shows why",
  async (t) => {
    const before = await serialAt(scene.target(SHOP));
    await scene.pebble.refuseConnections();

    await scene.skein(`cert renew ${SHOP}`);
    await untilState(SHOP, /CA unavailable/);

    t.regex(await scene.skein("explain web"), /the\s+ACME\s+server\s+is\s+unavailable/);
    t.is(await serialAt(scene.target(SHOP)), before);
    await scene.pebble.endFaults();
    await untilVerified(scene.target(SHOP), before);
    t.is(scene.pebble.count("Issued certificate"), 2);
  },
);

rigTest(
  "certificates: supplied and private ones serve, and wrong DNS records are explained",
  async (t) => {
    const { pebble, manager } = scene;
    const own = await selfSigned(manager.host.directory, "DNS:*.apps.example.org");
    await pebble.resolve("closed.example.org", scene.cluster.rig.host(4).address);
    await pebble.breakDns("missing.example.org");
    await scene.skein(`cert add ${own.chainFile} ${own.keyFile}`);
    await scene.skein("proxy enable --detach --private-domain corp.example.org");
    const names = [
      SHOP,
      PRIVATE,
      "*.apps.example.org",
      "closed.example.org",
      "missing.example.org",
    ];

    await scene.skein(`service update --detach --route ${names.join()} web`);

    await untilVerified({ ...scene.target("a.apps.example.org"), ca: own.chain });
    await untilVerified({ ...scene.target(PRIVATE), ca: await scene.skein("cert root") });
    await untilState("closed.example.org", /unreachable/);
    await untilState("missing.example.org", /not in DNS/);
    t.log(await scene.skein("explain web"), await scene.skein("cert ls"));
    t.is(
      await serialAt({ ...scene.target(PRIVATE), ca: await scene.skein("swarm ca") }),
      undefined,
    );
    t.is(await scene.skein("secret ls --quiet"), "");
  },
);

rigTest(
  "certificates: a restored backup serves the same ones, and renews with the same account",
  async (t) => {
    const { manager, cluster, pebble } = scene;
    const [key, file] = [
      join(manager.host.directory, "key"),
      join(manager.host.directory, "backup"),
    ];
    const ids = async (): Promise<readonly string[]> => (await certificates()).map(({ ID }) => ID);
    const [before, root] = [await ids(), await scene.skein("cert root")];
    const serial = await serialAt(scene.target(SHOP));
    await writeFile(key, "correct horse battery");
    await scene.skein(`backup --key-file ${key} ${file}`);
    for (const each of cluster.daemons) if (each !== manager) await each.kill();
    await scene.skein("swarm leave --force");
    await pebble.resolve(SHOP, manager.host.address);

    await scene.skein(`restore --advertise-addr ${manager.host.address} --key-file ${key} ${file}`);

    const target = { ...scene.target(SHOP), address: manager.host.address };
    await untilVerified(target);
    t.deepEqual(
      [await ids(), await scene.skein("cert root"), await serialAt(target)],
      [before, root, serial],
    );
    await scene.skein(`cert renew ${SHOP}`);
    await untilVerified(target, serial);
    t.is(pebble.count("accounts in memory"), 1);
  },
);
