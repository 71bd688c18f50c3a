import test from "ava";
import type { Service } from "../../../src/cli/engine-api/service.ts";
import { NodeRole } from "../../../src/model/generated/types.ts";
import { ApiScene } from "../../api/support/api-scene.ts";
import { node } from "../../support/build.ts";
import { withRelease } from "../../support/restricted.ts";
import { node as dockerNode } from "../../cli/cluster.ts";
import { skein, type Outcome } from "../../cli/run-in-process.ts";

const CREATE = "service create --detach --no-resolve-image --name web";
const UPDATE = "service update --detach";
const DEPLOY = "stack deploy --detach --resolve-image never -c /a.yaml";
const stackFile = (ports: string): string => `services: {web: {image: app, ports: [${ports}]}}`;

async function newScene(): Promise<ApiScene> {
  const scene = await ApiScene.managing();
  await scene.node.write((tx) => {
    for (const each of tx.nodes.all()) tx.update("node", withRelease(each, "current"));
  });
  await scene.post("/networks/create", { Name: "mesh", Driver: "overlay", Ingress: true });
  return scene;
}

function run(scene: ApiScene, line: string, files: Record<string, string> = {}): Promise<Outcome> {
  return skein(line.split(" "), { host: `unix://${scene.socket}`, files });
}

function joinEarlier(scene: ApiScene, role: NodeRole = NodeRole.WORKER): Promise<void> {
  return scene.node.write((tx) =>
    tx.create("node", { ...withRelease(node("old"), "earlier"), role }),
  );
}

/** Returns the service's published ports, and its labels for them without the common prefix. */
async function publication(scene: ApiScene, name = "web"): Promise<string> {
  const { Spec: spec } = (await scene.get(`/services/${name}`)).json() as Service;
  const ports = spec.EndpointSpec?.Ports?.map(({ PublishedPort: port = 0 }) => port) ?? [];
  const labels = Object.entries(spec.Labels ?? {})
    .filter(([label]) => label.startsWith("skein.publish."))
    .map(([label, value]) => `${label.slice("skein.publish.".length)}=${value}`);
  return [ports.join(), ...labels.sort()].join(" ");
}

test("--publish: addresses become labels, one for each range", async (t) => {
  await using scene = await newScene();
  const flags = [
    "-p 127.0.0.1:80-81:80-81 -p [::1]:80-81:80-81 -p 0.0.0.0:82:82 -p 127.0.0.1::83/udp",
    "-p published=84,target=84,mode=host,address=10.1.0.0/16,address=fd00::/8",
  ];

  const created = await run(scene, `${CREATE} ${flags.join(" ")} app`);

  t.is(created.stderr, "");
  t.is(
    await publication(scene),
    "80,81,82,0,84 80-81/tcp=127.0.0.1,::1 84/tcp=10.1.0.0/16,fd00::/8 target-83/udp=127.0.0.1",
  );
  t.regex((await run(scene, "service inspect --pretty web")).stdout, /Addresses = 127.0.0.1, ::1/);
  await scene.node.write((tx) => {
    for (const each of tx.services.all()) {
      const ports = each.spec.endpoint!.ports.map((port) => ({
        ...port,
        publishedPort: port.publishedPort || 30_000,
      }));
      tx.update("service", { ...each, endpoint: { ports, virtualIps: [] } });
    }
  });
  t.is(
    (await run(scene, "service ls --format {{.Ports}}")).stdout,
    "[127.0.0.1,::1]:80-81->80-81/tcp, *:82->82/tcp, 127.0.0.1:30000->83/udp\n",
  );
});

test("--publish-add and --publish-rm: other ports keep their addresses", async (t) => {
  await using scene = await newScene();
  await run(scene, `${CREATE} -p 127.0.0.1:80-82:80-82 app`);

  for (const [flags, expected] of [
    ["--publish-add 80:80", "80,81,82 80-82/tcp=127.0.0.1"],
    ["--publish-rm 81", "80,82 80/tcp=127.0.0.1 82/tcp=127.0.0.1"],
    ["--publish-add 10.0.0.1:82:82", "80,82 80/tcp=127.0.0.1 82/tcp=10.0.0.1"],
    ["--publish-rm 82 --publish-add 82:82", "80,82 80/tcp=127.0.0.1"],
    ["--publish-rm 80", "82"],
  ] as const) {
    const { stderr } = await run(scene, `${UPDATE} ${flags} web`);
    t.regex(stderr, flags.startsWith("--publish-rm 82") ? /port 82:82\/tcp is now open/ : /^$/);
    t.is(await publication(scene), expected, flags);
  }
});

test("restricted ports: a mistake that would leave a port open is an error", async (t) => {
  await using scene = await newScene();

  for (const [flags, error] of [
    ["-p localhost:80:80", /"localhost" is not an address/],
    ["-p ::1:80:80", /IPv6 address in brackets/],
    ["-p 10.0.0.0/8:80:80", /address=10\.1\.0\.0\/16/],
    ["-p 127.0.0.1::80 -p target=80,mode=host,address=::1", /have different addresses/],
    ["-p 80:80 -l skein.publish=", /label skein.publish: "" is not an address/],
    ["-p 80:80 -l skein.published=::1", /label skein.published is unknown/],
    ["-p 8080:80 -l skein.publish.80=::1", /skein.publish.80 matches no published port/],
    ["-p 80:80 -l skein.publish.80=::1 -l skein.publish.80/tcp=::1", /match the same port/],
    ["-p 80:80 --container-label skein.publish=::1", /no effect on a container/],
  ] as const) {
    t.regex((await run(scene, `${CREATE} ${flags} app`)).stderr, error, flags);
  }
  t.deepEqual((await scene.get("/services")).json(), []);
});

test("stack deploy: host addresses become labels, also across ranges and override files", async (t) => {
  await using scene = await newScene();
  const files = {
    "/a.yaml": stackFile('"[::1]:80-81:80-81", "127.0.0.1:80-81:80-81", "127.0.0.1:90-91"'),
    "/b.yaml": stackFile("{published: 81, target: 81, host_ip: 10.1.0.0/16}"),
  };

  const deployed = await run(scene, `${DEPLOY} -c /b.yaml s`, files);

  t.is(deployed.code, 0, deployed.stderr);
  t.is(
    await publication(scene, "s_web"),
    "0,0,80,81 80/tcp=::1,127.0.0.1 81/tcp=10.1.0.0/16 target-90-91/tcp=127.0.0.1",
  );
  t.regex((await run(scene, `${DEPLOY} -c /b.yaml s`, files)).stdout, /is up to date/);
  const invalid = await run(scene, `${DEPLOY} s`, { "/a.yaml": stackFile('"1.2.3.400:80:80"') });
  t.regex(invalid.stderr, /services.web.ports.0: .*"1.2.3.400" is not an address/);
});

test("restricted ports: refused while a node would ignore them, also in a rollback", async (t) => {
  await using scene = await newScene();
  await run(scene, `${CREATE} -p 127.0.0.1:80:80 app`);
  await run(scene, `${UPDATE} --label-rm skein.publish.80/tcp web`);
  await joinEarlier(scene);
  const files = { "/a.yaml": stackFile('"127.0.0.1:81:80"') };

  for (const line of [
    `${CREATE}2 -p 127.0.0.1:81:80 app`,
    `${UPDATE} --label-add skein.publish=::1 web`,
    "service rollback --detach web",
    `${DEPLOY} s`,
  ]) {
    const { stderr } = await run(scene, line, files);
    t.regex(stderr, /chosen addresses: not supported by worker host-old\. Run skeind/, line);
  }
  t.is(await publication(scene), "80");
});

test("restricted ports: a node that joins later is reported and cannot be promoted", async (t) => {
  await using scene = await newScene();
  await run(scene, `${CREATE} -p 127.0.0.1:80:80 app`);
  await joinEarlier(scene);

  for (const line of ["service ls", "service ps web", "explain web", "info"]) {
    const { stdout, stderr } = await run(scene, line);
    t.regex(
      (stdout + stderr).replace(/\s+/g, " "),
      /no support for .* \(used by web\) on worker host-old\./,
      line,
    );
  }
  t.regex((await run(scene, "node promote old")).stderr, /host-old cannot become a manager/);
  t.is((await run(scene, `${UPDATE} --replicas 2 --publish-add [::1]:80:80 web`)).stderr, "");
});

test("restricted ports: the API refuses them itself if a manager would ignore them", async (t) => {
  await using scene = await newScene();
  await joinEarlier(scene, NodeRole.MANAGER);

  const response = await scene.post("/services/create", {
    Labels: { "skein.publish": "127.0.0.1" },
    TaskTemplate: { ContainerSpec: { Image: "app" } },
    EndpointSpec: { Ports: [{ TargetPort: 80 }] },
  });

  // The leader's errors begin with "rpc error".
  t.regex(response.text, /"cannot use ports on chosen addresses: .* manager host-old/);
});

test("restricted ports: nothing is written to a Docker manager", async (t) => {
  const routes = { "GET /nodes": { json: [dockerNode("docker1")] }, "GET /services": { json: [] } };
  const files = { "/a.yaml": stackFile('"127.0.0.1:81:80"') };

  for (const line of [`${CREATE} -p 127.0.0.1:80:80 app`, `${DEPLOY} s`]) {
    const { stderr, daemon } = await skein(line.split(" "), { routes, files });
    t.regex(stderr, /not supported by \w+ docker1/, line);
    t.false(daemon.requests.some(({ method }) => method === "POST"));
  }
});
