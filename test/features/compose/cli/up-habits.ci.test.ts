import test from "ava";
import type { Service } from "../../../../src/cli/engine-api/service.ts";
import { runSkein } from "../../../../src/commands/program.ts";
import { SAME_NODE_PATH } from "../../../../src/features/compose/core/project/same-node.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { inProcessCli, skein, type RunOptions } from "../../../cli/run-in-process.ts";
import { SwarmFixture } from "./swarm-fixture.ts";
import { FEATURES, RELEASE_FEATURES, featureLabels } from "../../../../src/model/node/features.ts";
import {
  makeEngineDescription,
  makeNodeDescription,
} from "../../../../src/model/generated/types.ts";

/** The fixture runs no tasks. */
const IDLE = 'image: "localhost:1/a", deploy: {replicas: 0, update_config: {monitor: 1ms}}';
const LONG = "long".repeat(16);

function project(text: string): RunOptions {
  return { files: { "/zz/compose.yaml": text }, folder: "/zz" };
}

function twoPorts(first: string, second: string): string {
  return `services: {a: {${IDLE}, ports: ["${first}8080:80"]}, b: {${IDLE}, ports: ["${second}8080:80"]}}`;
}

async function must(swarm: SwarmFixture, text: string, ...args: string[]): Promise<string> {
  const { code, stderr } = await swarm.run(args, project(text));
  if (code !== 0) throw new Error(stderr);
  return stderr;
}

async function announce({ scene }: SwarmFixture, features = RELEASE_FEATURES): Promise<void> {
  const labels = { [LABELS.version.key]: "0.1.0", ...featureLabels(features) };
  const description = makeNodeDescription({
    hostname: "m1",
    engine: makeEngineDescription({ labels }),
  });
  await scene.node.write((tx) => {
    tx.update("node", { ...tx.nodes.all()[0]!, description });
  });
}

async function specs(swarm: SwarmFixture): Promise<readonly Service["Spec"][]> {
  return ((await swarm.scene.get("/services")).json() as Service[]).map(({ Spec }) => Spec);
}

test("compose up: names with dots and long names deploy, stay unchanged, and are removed", async (t) => {
  await using swarm = await SwarmFixture.open();
  const keys = ["shop.api", "shop-api", "api_", `${LONG}1`, `${LONG}2`];
  const service = `{${IDLE}, networks: [shop.lan, ${LONG}], configs: [${LONG}]}`;
  const text = `services: {${keys.map((key) => `${key}: ${service}`).join()}}
networks: {shop.lan: , ${LONG}: }
configs: {${LONG}: {content: a}}`;
  await must(swarm, text, "compose", "config", "-p", LONG);
  await must(swarm, text, "up");
  const before = await specs(swarm);
  const aliases = before.flatMap(({ TaskTemplate }) => TaskTemplate.Networks?.[0]?.Aliases);
  t.deepEqual(
    keys.filter((key) => !aliases.includes(key)),
    [],
  );

  await must(swarm, text, "up", "--plan", "--remove-orphans");
  await must(swarm, text, "up", "--remove-orphans");
  await must(swarm, text, "compose", "ps", "shop.api");
  t.deepEqual(await specs(swarm), before);

  await must(swarm, text, "down");
  t.deepEqual(await specs(swarm), []);
});

test("compose up: a service of an earlier release is not updated for its missing label", async (t) => {
  await using swarm = await SwarmFixture.open();
  const [text, { key }] = [`services: {web: {${IDLE}}}`, LABELS.composeService];
  await must(swarm, text, "up");
  await must(swarm, text, "service", "update", "-d", "--label-rm", key, "zz_web");

  await must(swarm, text, "up");
  t.is((await swarm.spec()).Labels?.[key], undefined);

  await must(swarm, text, "up", "--force-recreate");
  t.is((await swarm.spec()).Labels?.[key], "web");
});

test("compose up: only projects share a port, and only while the addresses do not overlap", async (t) => {
  await using swarm = await SwarmFixture.open();
  const text = twoPorts("127.0.0.1:", "127.0.0.2:");
  await announce(
    swarm,
    RELEASE_FEATURES.filter((each) => each !== FEATURES.sharedPorts),
  );
  await t.throwsAsync(must(swarm, text, "up"), {
    message: /several services: not supported by manager m1/,
  });
  await announce(swarm);
  t.regex((await swarm.deploy(text)).stderr, /already in use/);
  await must(swarm, text, "compose", "config");
  await must(swarm, text, "up");

  for (const flag of [
    "--label-rm=skein.publish.8080/tcp",
    "--label-add=skein.publish.8080/tcp=127.0.0.0/8",
  ])
    t.regex((await swarm.run(["service", "update", "-d", flag, "zz_b"])).stderr, /already in use/);
});

test("compose up: Traefik shares a volume with its services, unless that restarts them unasked", async (t) => {
  await using swarm = await SwarmFixture.open();
  const text = `services:
  proxy: {${IDLE}, volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]}
  web: {${IDLE}, labels: [traefik.enable=true]}
  db: {${IDLE}, labels: [traefik.enable=false]}`;
  const members = async (): Promise<unknown> =>
    (await specs(swarm))
      .flatMap((spec) => (JSON.stringify(spec).includes(SAME_NODE_PATH) ? spec.Name : []))
      .sort();
  await must(swarm, text, "up");
  await must(swarm, text, "up");
  t.deepEqual(await members(), ["zz_proxy", "zz_web"]);

  for (const name of ["zz_proxy", "zz_web"])
    await must(swarm, text, "service", "update", "-d", "--mount-rm", SAME_NODE_PATH, name);
  t.regex(await must(swarm, text, "up"), /Traefik .* --force-recreate/);
  t.deepEqual(await members(), []);

  await must(swarm, text, "up", "--force-recreate");
  t.deepEqual(await members(), ["zz_proxy", "zz_web"]);
});

test("compose config: it refuses what up refuses on every cluster", async (t) => {
  await using swarm = await SwarmFixture.open();
  await announce(swarm);
  const pool = "{ipam: {config: [{subnet: 10.9.0.0/24}]}}";
  const routed = `{${IDLE}, x-skein: {route: "a.test:80"}}`;
  const refused: readonly (readonly [string, RegExp])[] = [
    [twoPorts("", "127.0.0.2:"), /services.b.*port '8080' is already in use/],
    [`services: {a: ${routed}, b: ${routed}}`, /already routed/],
    [`services: {a: {${IDLE}, secrets: [s]}}\nsecrets: {s: {file: gone}}`, /cannot read .*gone/],
    [`services: {a: {${IDLE}, security_opt: [seccomp=gone]}}`, /profile cannot be read/],
    [`services: {a: {${IDLE}, pre_start: [{image: "A B"}]}}`, /A B/],
    [`services: {a: {${IDLE}, networks: [m, n]}}\nnetworks: {m: ${pool}, n: ${pool}}`, /overlaps/],
    [`services: {a: {${IDLE}}}\nnetworks: {default: {name: a b}}`, /valid as a DNS name/],
  ];
  for (const [text, message] of refused) {
    for (const { code, stderr } of [
      await skein(["compose", "config"], project(text)),
      await swarm.run(["up"], project(text)),
    ]) {
      t.is(code, 1, text);
      t.regex(stderr, message);
    }
  }
});

test("compose up: on Windows it names WSL before it reads a file", async (t) => {
  const cli = inProcessCli({ host: "unix:///nonexistent" });

  t.is(await runSkein(["up"], { ...cli, isWindows: true }), 1);
  t.regex(cli.stderr.text, /inside WSL/);
});

test("compose up: it names the changes that an existing network does not get", async (t) => {
  await using swarm = await SwarmFixture.open();
  const up = (network: string): Promise<string> =>
    must(swarm, `services: {web: {${IDLE}}}\nnetworks: {default: {${network}}}`, "up");
  await up("labels: {a: one}");

  t.notRegex(await up("labels: {a: one}"), /not applied/);
  for (const changed of ["labels: {a: two}", "labels: {a: one, b: ''}", ""])
    t.regex(await up(changed), /networks.default.labels.*not applied.*skein down/);
  t.regex(await up("labels: {a: one}, attachable: true"), /default.attachable.*not applied/);
});
