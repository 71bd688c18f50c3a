// A manager's state directory, volumes and project, as `release/write-fixture.ts` had 25dc23c write them.
// Its clock showed 2025-01-01. The token `ci` lasts until 2034, and the node's certificate until 2044.
// The tests share one daemon. The worker h2 and the ACME server stay down.

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import test from "ava";
import { CADDY_IMAGES, importCaddy } from "../proxy/caddy-image.ts";
import { send } from "../proxy/client.ts";
import {
  FIXTURE,
  blockDockerHub,
  prepareHost,
  servedSerial,
  skeinOn,
  useStoredNames,
  type Facts,
} from "./fixture-host.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { run, until } from "../rig/shell.ts";
import { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();
const TOKEN_ADDRESS = "tcp://127.0.0.1:2376";
const SLOW = { withinMs: 120_000, everyMs: 250 };

let rig: Rig | undefined;
let daemon: Daemon;
let facts: Facts;
test.after.always(() => rig?.down());

const skein = (line: string, env = {}): Promise<string> => skeinOn(daemon, line, env);

const containersOf = (service: string): Promise<string[]> =>
  daemon.host.containerIds({ label: [`com.docker.swarm.service.name=${service}`] });

/** Runs a command in each container of a service. */
async function outputsOf(service: string, ...command: readonly string[]): Promise<string[]> {
  const ids = await containersOf(service);
  return Promise.all(ids.map((id) => daemon.host.docker("exec", id, ...command)));
}

/** Verifies the certificate against the stored root, by the real clock. */
function read(path: string): Promise<string> {
  const target = { address: daemon.host.address, host: "shop.internal", ca: facts.clusterRoot };
  return send({ ...target, path, timeoutMs: 5000 }).then(({ text }) => text, String);
}

rigTest("state of 25dc23c: the project starts from its stored image, with its files", async (t) => {
  rig = await Rig.up({ hosts: [{ engine: "local" }] });
  const host = rig.host(1);
  await host.stopEngine();
  await run(["tar", "-xzf", FIXTURE, "-C", host.directory]);
  facts = JSON.parse(readFileSync(join(host.directory, "facts.json"), "utf8")) as Facts;
  await prepareHost(host);
  await blockDockerHub(host);
  await host.startEngine();
  await importCaddy([host], "current");
  await useStoredNames(host, [IMAGE, CADDY_IMAGES.current]);
  // A canary fails if its container is lost.
  for (const flags of facts.containers)
    await host.docker("run", "--detach", "--stop-signal=SIGKILL", ...flags, IMAGE);
  daemon = new Daemon(host, ["--host", `${TOKEN_ADDRESS},auth=token`]);

  await daemon.start();

  await until("the project answers", async () => (await read("/version")) === "2", SLOW);
  const paths = ["/data/row", "/uploads/photo", "/page", "/password"];
  t.deepEqual(await Promise.all(paths.map(read)), ["row", "photo", "page", "hunter2"]);
  t.regex(await skein("node inspect h1"), /"skein\.path\.[^"]+": "\/srv\/shop\/uploads"/);
  t.is((await skein("image ls")).match(/ 1\/1 /g)?.length, 2);
});

rigTest("state of 25dc23c: the next up changes nothing", async (t) => {
  const before = await containersOf("shop_web");

  await skein("up --no-build");

  t.deepEqual(await containersOf("shop_web"), before);
});

rigTest(
  "state of 25dc23c: the cluster's CA renews its expired certificate, and the others stay",
  async (t) => {
    for (const [name, serial] of Object.entries(facts.serials)) {
      t.is((await servedSerial(daemon.host, name)) === serial, name !== "shop.internal", name);
    }
    t.is(await skein("cert root"), facts.clusterRoot);
    t.regex(await skein("cert ls"), /own\.example\.org.*expired/);
  },
);

rigTest("state of 25dc23c: a token keeps its stack and its expiry", async (t) => {
  const as = (token: string) => ({ SKEIN_HOST: TOKEN_ADDRESS, SKEIN_TOKEN: token });
  const { deployer, expired } = facts.tokens;
  await t.throwsAsync(skein("service ls", as(expired)), { message: /expired/ });
  await t.throwsAsync(skein("service rm api", as(deployer)), { message: /shop/ });
  t.regex(await skein("service ls", as(deployer)), /shop_web/);
});

rigTest("state of 25dc23c: a rollback runs the earlier stored image", async (t) => {
  await skein("service rollback --detach shop_web");

  await until("version 1 answers", async () => (await read("/version")) === "1", SLOW);
  t.is(await read("/data/row"), "row");
});

rigTest(
  "state of 25dc23c: the canary still waits, and a promotion and a revision apply",
  async (t) => {
    const versions = () => outputsOf("api", "sh", "-c", "echo $V");
    t.regex(await skein("service inspect api"), /canary ready/);
    t.deepEqual((await versions()).toSorted(), ["2", "3"]);

    await skein("service promote -q api");
    t.deepEqual(await versions(), ["3", "3"]);

    t.regex(await skein("service history api"), /^1 .* on h1 +created\n2 .*\n3 /m);
    await skein("service rollback -q --to 1 api");
    t.deepEqual(await versions(), ["1", "1"]);
  },
);

rigTest(
  "state of 25dc23c: a schedule keeps its runs, records the missed time, and runs again",
  async (t) => {
    const runs = await skein("job ls report");
    t.is(runs.match(/local:socket.*succeeded/g)?.length, 2);
    t.regex(runs, /missed/);

    await skein("job run report");

    t.is((await skein("job ls report")).match(/local:socket.*succeeded/g)?.length, 3);
  },
);

rigTest(
  "state of 25dc23c: a task waits for its volume's home until the marked copy is chosen",
  async (t) => {
    const mark = join(daemon.host.directory, "data/volumes/moved/skein-superseded");
    t.regex(await skein("volume ls"), /^moved +h2.*h1 \(superseded\).*\n(.*\n)*shop_data +h1/m);
    await skein("service scale --detach db=1");
    await until(
      "the task waits",
      async () => /Pending.*h2/.test(await skein("service ps --no-trunc db")),
      SLOW,
    );
    t.true(existsSync(mark));

    await skein("volume choose --yes moved h1");

    await until("the task runs", async () => (await containersOf("db")).length === 1, SLOW);
    t.deepEqual(
      [await outputsOf("db", "cat", "/data/row"), existsSync(mark)],
      [["old row"], false],
    );
  },
);

rigTest("state of 25dc23c: the daemon has logged no error", async (t) => {
  t.is(readFileSync(daemon.logFile, "utf8").match(/.*"level":(50|"error").*/g), null);
});
