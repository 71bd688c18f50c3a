import test from "ava";
import { MALFORMED_FILES } from "../../../api/support/malformed-files.ts";
import { skein } from "../../../cli/run-in-process.ts";
import { DEPLOY, SwarmFixture } from "./swarm-fixture.ts";

/** Valid objects precede each slot, so that a late check would leave some behind. */
const TEMPLATE = `services:
  first: {image: a, ports: ["81:80"], secrets: [key], configs: [site]}
  last:
    networks: [back]
    #image
    #last
  #services
networks:
  back:
    #back
secrets:
  key: {content: a}
  #secrets
configs:
  site: {content: a}
  #configs
`;

const FAULTS: readonly (readonly [slot: string, text: string, message: RegExp])[] = [
  ["image", "image: 'nginx:${TAG:-}'", /"nginx:" is not a valid.*write NAME:TAG/],
  ["image", "image: Nginx", /lowercase/],
  ["image", "image: <user>/<repo>:<tag>", /write NAME:TAG/],
  [
    "last",
    "deploy: {placement: {constraints: [node.role=manager, node.id==a]}}",
    /constraints.0: .*write KEY==VALUE/,
  ],
  ["last", "deploy: {resources: {limits: {memory: 512}}}", /limits.memory: .*4MiB.*such as 64M/],
  ["last", "deploy: {resources: {reservations: {cpus: '0.0001'}}}", /such as 0.5/],
  ["last", "deploy: {replicas: 99999999}", /use fewer replicas/],
  ["last", "ports: ['82:80', '82:81']", /ports.1: .*do not publish a port twice/],
  ["last", "ports: ['81:80']", /zz_first.*publish another port/],
  ["last", "ports: ['80:80']", /zz_foreign.*publish another port/],
  ["last", "dns: [dns.example]", /use an address/],
  ["last", "hostname: '{{.Node.Nme}}'", /correct the template/],
  ["last", "environment: {A: '{{ a }}', B: b}", /environment.A: .*literal braces/],
  ["last", "env_file: template.env", /literal braces/],
  ["last", "env_file: missing.env", /check that it exists/],
  ["last", "healthcheck: {interval: 5us}", /longer duration/],
  ["last", "cap_add: [NET-ADMIN]", /such as "NET_ADMIN"/],
  ["last", "credential_spec: {file: a, registry: b}", /both.*remove it/],
  ["last", "secrets: [{source: key, target: ''}]", /target file name.*correct/],
  ["last", "volumes: ['/{{:/a']", /mounts.*correct/],
  ["services", "b: {image: a, ports: ['82:80'], deploy: {endpoint_mode: dnsrr}}", /use mode: host/],
  ["services", "a.b: {image: a}", /use letters, digits/],
  ["services", "foreign: {image: a}", /already exists: rename it/],
  ["services", "old: {image: a, deploy: {mode: global}}", /mode change.*skein service rm/],
  ["back", "driver: bridge", /use driver: overlay/],
  ["back", "ipam: {config: [{subnet: 10.7.0.0/33}]}", /correct the addresses/],
  ["back", "ipam: {config: [{subnet: 10.9.0.0/24}]}", /overlap.*remove ipam/],
  ["back", "name: taken", /set external: true/],
  ["back", "external: true", /skein network create/],
  ["secrets", "b: {content: ''}", /larger than 0.*check its/],
  ["secrets", "b: {file: large}", /less than 512000.*check its/],
  ["secrets", "b: {content: a, name: taken}", /set external: true/],
  ["secrets", "b: {driver: vault}", /create the secret from its data/],
  ["configs", "b: {content: a, name: 'a b'}", /invalid name.*check its name/],
  ["configs", "b: {content: a, template_driver: jinja}", /use "golang"/],
];

const files = { "/template.env": "A={{", "/large": "a".repeat(600_000) };

for (const [slot, text, message] of FAULTS) {
  test(`stack deploy: rejects ${text} with its line and a remedy, and changes nothing`, async (t) => {
    await using swarm = await SwarmFixture.open();
    await swarm.deploy("services: {old: {image: a}}");
    await swarm.run("service create -d --no-resolve-image --name zz_foreign -p 80:80 a".split(" "));
    await swarm.run("network create -d overlay --subnet 10.9.0.0/24 taken".split(" "));
    await swarm.run(["secret", "create", "taken", "-"], { input: "a" });
    const before = await swarm.objects();
    const line = TEMPLATE.split("\n").findIndex((each) => each.endsWith(`#${slot}`)) + 1;
    const compose = TEMPLATE.replace(`#${slot}`, () => text).replace("#image", "image: a");
    const { code, stderr } = await swarm.deploy(compose, { files }, "--prune");

    t.is(code, 1);
    t.regex(stderr, new RegExp(`^compose.yaml:${line}:\\d+: .*\\n$`));
    t.regex(stderr, message);
    t.deepEqual(await swarm.objects(), before);
  });
}

test("stack deploy: a port can move from a pruned or updated service to a new one", async (t) => {
  await using swarm = await SwarmFixture.open();
  const web = "{image: a, ports: ['80:80']}";
  for (const services of [`a: ${web}`, `b: ${web}`, `b: {image: a}, c: ${web}`]) {
    t.like(await swarm.deploy(`services: {${services}}`, {}, "--prune"), { code: 0, stderr: "" });
  }
});

test("stack deploy, config: report every invalid field without a daemon", async (t) => {
  const input = "services:\n  a:\n    image: A\n    dns:\n      - x\n      - y";
  for (const [args, code] of [
    [[...DEPLOY, "-c", "-", "zz"], 1],
    [["stack", "config", "-c", "-"], 0],
  ] as const) {
    const outcome = await skein(args, { input });

    t.is(outcome.code, code);
    t.deepEqual(outcome.stderr.match(/^stdin:\d/gm), ["stdin:3", "stdin:5", "stdin:6"]);
    t.deepEqual(outcome.daemon.requests, []);
  }
});

test("stack deploy: warns and continues if the daemon has no dry run", async (t) => {
  const lists = ["services", "networks", "secrets", "configs"].map(
    (kind) => [`GET /${kind}`, { json: [] }] as const,
  );
  const routes = {
    ...Object.fromEntries(lists),
    "GET /version": { json: { Components: [{ Name: "Skein" }] } },
    "POST /networks/create": { json: {} },
    "POST /services/create": { json: {} },
  };
  const { code, stderr } = await skein([...DEPLOY, "-c", "-", "zz"], {
    routes,
    input: "services: {a: {image: a}}",
  });

  t.is(code, 0);
  t.regex(stderr, /^Skipping the check/);
});

test("stack deploy: warns and continues if the stack is too large for a dry run", async (t) => {
  await using swarm = await SwarmFixture.open();
  const web = "{image: a, env_file: big.env}";
  const { code, stderr } = await swarm.deploy(`services: {a: ${web}, b: ${web}, c: ${web}}`, {
    files: { "/big.env": `A=${"a".repeat(800_000)}` },
  });
  const many = await swarm.scene.post("/swarm/check-stack", {
    Configs: Array.from({ length: 501 }, () => ({})),
  });

  t.is(code, 0, stderr);
  t.regex(stderr, /the stack is too large/);
  t.is(many.headers["skein-reason"], "tooLarge");
});

test("stack deploy: rejects binary and oversized files, and changes nothing", async (t) => {
  await using swarm = await SwarmFixture.open();
  const before = await swarm.objects();
  for (const { command, content, names } of MALFORMED_FILES) {
    if (command[0] !== "stack") continue;
    const { code, stderr } = await swarm.run([...DEPLOY, "-c", "-", "zz"], {
      input: content.toString(),
    });

    t.is(code, 1);
    t.regex(stderr, names);
  }
  t.deepEqual(await swarm.objects(), before);
});
