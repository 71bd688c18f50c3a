import test, { type ExecutionContext } from "ava";
import { bindCaller, controlOf } from "../../../src/api/control-client.ts";
import { controlFor } from "../../../src/api/access/viewer-control.ts";
import { controlCalls } from "../../../src/manager/control-api/control.ts";
import { NodeRole, makeListServicesRequest } from "../../../src/model/generated/types.ts";
import { localChannel } from "../../../src/node/manager/local-channel.ts";
import { x509Certificates } from "../../../src/security/certificates.ts";
import { realClock as clock } from "../../../src/system/real/clock.ts";
import { realEntropy as entropy } from "../../../src/system/real/entropy.ts";
import { ControlService } from "../../../src/wire/generated/services.ts";
import { testStore } from "../../manager/support/test-store.ts";
import { never, until } from "../../node/machines.ts";
import {
  BIND,
  HOST_ACCESS,
  container,
  inStack,
  label,
  merged,
  network,
  port,
  read,
  secret,
  share,
  specOf,
  update,
  volume,
} from "./deployer-cases.ts";
import { idOf, openRoleScene, sender, type Answer, type Send } from "./scene.ts";

const create = (send: Send, ...spec: Parameters<typeof specOf>): Promise<Answer> =>
  send("POST /services/create", specOf(...spec));
const dataOf = (stack: string, key: string, Data = "eA=="): object => ({
  Name: `${stack}_${key}`,
  Data,
  ...inStack(stack),
});
const overlayOf = (stack: string, key: string): object => ({
  Name: `${stack}_${key}`,
  Driver: "overlay",
  ...inStack(stack),
});

async function open(t: ExecutionContext) {
  const accepted = async (call: Promise<Answer>): Promise<Answer> => {
    const answer = await call;
    t.true(answer.status < 300, answer.text);
    return answer;
  };
  const refused = async (call: Promise<Answer>, word: string): Promise<void> => {
    const { status, text } = await call;
    t.true(status === 403 && text.includes(word), `${word}: ${status} ${text}`);
  };
  const scene = await openRoleScene(t);
  return { ...scene, ...scene.deployers, accepted, refused };
}

test.serial(
  "deployer: a create, update, plan or check with access to the host is refused by field",
  async (t) => {
    const { shop, accepted, refused, log } = await open(t);
    await accepted(create(shop, "shop", "web", volume("shop_data"), port(8081)));
    for (const [part, field] of [
      ...HOST_ACCESS,
      [container({ mounts: [{ type: "bind", source: "/srv", target: "/host" }] }), "Mounts"],
      [volume("shop_data", { Subpath: "../x" }), "Subpath"],
      [
        container({
          Mounts: [{ Type: "tmpfs", Target: "/t", TmpfsOptions: { Options: [["dev"]] } }],
        }),
        "TmpfsOptions",
      ],
      [port(22), "PublishedPort"],
      [volume("shop_{{.Service.Name}}"), "Source"],
      [container({ Image: "0123456789ab" }), "Image"],
      [container(label("skein.network", "other")), "skein.network"],
      [container(inStack("blog")), "it must be shop"],
      [label("skein.proxy.managed", "true"), "skein.proxy.managed"],
    ] as const) {
      const Spec = specOf("shop", "new", part);
      await refused(shop("POST /services/create", Spec), field);
      await refused(update(shop, "/services/shop_web", specOf("shop", "web", part)), field);
      await refused(shop("POST /swarm/plan", { Services: [{ Action: "create", Spec }] }), field);
      t.regex((await shop("POST /swarm/check-stack", { Services: [Spec] })).text, /Access denied/);
    }
    await refused(shop("POST /swarm/plan", { Cluster: { Labels: {} } }), "Cluster");
    await refused(shop("POST /swarm/plan", { Volumes: [{ Name: "blog_data" }] }), "Volumes");
    for (const [part, field] of [
      [{ Driver: "macvlan", Scope: "swarm" }, "Driver"],
      [{ ConfigOnly: true }, "Driver"],
      [{ IPAM: { Config: [{ Subnet: "192.0.2.0/24" }] } }, "IPAM.Config"],
      [{ Options: { "com.docker.network.driver.overlay.vxlanid_list": "5000" } }, "Options"],
      [label("com.docker.swarm.predefined", "true"), "predefined"],
    ] as const)
      await refused(shop("POST /networks/create", merged(overlayOf("shop", "net"), part)), field);
    t.regex(JSON.stringify(log.lines), /request refused.*?"object":"shop_new".*?Mounts\.Type/);
  },
);

test.serial(
  "deployer: it cannot change, run or restore a spec that an admin has privileged",
  async (t) => {
    const { admin, shop, accepted, refused } = await open(t);
    const [path, plain] = ["/services/shop_web", specOf("shop", "web")];
    await accepted(create(admin, "shop", "web", BIND));
    await refused(update(shop, path, plain), "already has this setting");
    await refused(shop(`DELETE ${path}`), "already has this setting");

    await accepted(update(admin, path, plain));
    await refused(update(shop, path, plain, "&rollback=previous"), "Mounts");
    await refused(shop(`POST ${path}/rollback?revision=1`), "Mounts");
    await accepted(update(shop, path, specOf("shop", "web", container({ Image: "app:2" }))));
    await accepted(shop(`POST ${path}/rollback?revision=2`));

    for (const [key, part] of [
      ["root", BIND],
      ["plain", {}],
    ] as const) {
      const job = specOf("shop", key, part, label("skein.schedule", "off")) as object;
      await accepted(admin("POST /services/create", { ...job, Mode: { ReplicatedJob: {} } }));
    }
    await refused(shop("POST /skein/jobs/shop_root/run"), "Mounts");
    await accepted(shop("POST /skein/jobs/shop_plain/run"));
    // Runs, canaries and automatic rollbacks start tasks from specs that the admin wrote.
    t.regex((await admin("GET /services/shop_plain")).text, /skein\.confined/);
    await accepted(update(admin, path, plain));
    await accepted(update(shop, path, plain));
    t.regex((await admin(`GET ${path}`)).text, /PreviousSpec.*skein\.confined/);
  },
);

test.serial(
  "deployer: another stack's objects are hidden and unusable, until an admin shares them",
  async (t) => {
    const { admin, shop, accepted, refused } = await open(t);
    const id = idOf(await admin("POST /secrets/create", dataOf("blog", "key")));
    await accepted(admin("POST /networks/create", overlayOf("blog", "net")));
    const variable = container({ Env: ["KEY=hunter2"] });
    await accepted(
      create(admin, "blog", "web", variable, label("skein.route", "blog.example.org")),
    );
    const lookup = "GET /v1.41/distribution/registry.invalid:5000/team/app:1/json";
    t.deepEqual(await shop(lookup), await admin(lookup));
    for (const up of ["..", "%2e%2e"])
      await refused(shop(`GET /distribution/${up}/containers/json`), "engine");
    t.notRegex((await shop("GET /services")).text, /hunter2/);
    for (const line of [
      ...["DELETE /services/blog_web", "DELETE /secrets/blog_key", "DELETE /networks/blog_net"],
      ...["GET /services/blog_web/logs?stdout=1", "POST /services/blog_web/promote"],
      ...["DELETE /skein/volumes/blog_data", "POST /skein/images/archive?image=blog/web"],
    ])
      await refused(shop(line), "shop");
    // A right and a wrong guess of the data get the same answer.
    const guess = (data: string): Promise<Answer> =>
      update(shop, `/secrets/${id}`, dataOf("blog", "key", data));
    t.deepEqual(await guess("eA=="), await guess("eQ=="));
    const version = merged(dataOf("shop", "key"), label("skein.stack.base", "blog_key"));
    await refused(shop("POST /secrets/create", version), "skein.stack.base");

    const route = label("skein.route", "shop.example.org");
    const borrowed = await create(
      shop,
      "shop",
      "site",
      route,
      label("skein.route.auth", "blog_key"),
    );
    t.regex(borrowed.text, /not among the service's secrets/);
    await accepted(create(shop, "shop", "site", route, label("skein.route.allow", "192.0.2.1")));

    const uses = [
      [network("blog_net", "s0", "shop-s0-1"), "network:blog_net"],
      [secret(id, "blog_key"), "secret:blog_key"],
      [volume("blog_data"), "volume:blog_data"],
      [label("skein.route", "blog.example.org/login"), "route:blog.example.org"],
      [label("traefik.enable", "true"), "label:traefik.enable"],
      [port(25), "port:25"],
    ] as const;
    for (const [index, [part, name]] of uses.entries()) {
      await refused(create(shop, "shop", `s${index}`, part), name);
      await accepted(share(admin, "shop", name));
      await accepted(create(shop, "shop", `s${index}`, part, variable));
    }
    const { text } = await shop("GET /services/shop_s0");
    t.regex(text, /hunter2/);
    t.notRegex(text, /Aliases|skein\.confined/);
    await accepted(share(admin, "shop", "network:*,label:*,volume:*"));
    await refused(create(shop, "shop", "new", network("blog_net", "db")), "Aliases");
    await refused(create(shop, "shop", "new", network("host")), "host's network");
    await refused(create(shop, "shop", "new", label("skein.pid", "host")), "skein.pid");
    await refused(shop("DELETE /skein/volumes/blog_data"), "not a volume of shop");
    t.is((await share(admin, "shop", "netwrok:a")).status, 400);
  },
);

test.serial(
  "deployer: shop and shop_x share no name, also after one of them is removed",
  async (t) => {
    const { shop, shop_x: shopX, accepted, refused } = await open(t);
    await accepted(create(shop, "shop", "first", volume("shop_x_early")));
    await accepted(shop("DELETE /services/shop_first"));
    await refused(create(shopX, "shop_x", "db", volume("shop_x_early")), "of the stack shop.");
    await accepted(create(shopX, "shop_x", "db", volume("shop_x_data.{{.Task.Slot}}")));

    await refused(create(shop, "shop", "X_web"), "stack shop_x");
    await refused(shop("POST /configs/create", dataOf("shop", "x_key")), "stack shop_x");
    await refused(shop("POST /networks/create", overlayOf("shop", "x_default")), "stack shop_x");
    await accepted(shop("POST /networks/create", overlayOf("shop", "default")));
    for (const name of ["shop_x_db", "tasks.shop_x_db.shop_x_default"]) {
      await refused(create(shop, "shop", "web", network("shop_default", name)), "Aliases");
      const hostname = container({ Hostname: name });
      await refused(create(shop, "shop", "web", network("shop_default"), hostname), "Hostname");
    }

    await accepted(shopX("DELETE /services/shop_x_db"));
    await refused(create(shop, "shop", "web", volume("shop_x_data.1")), "stack shop_x");
    await refused(shop("DELETE /skein/volumes/shop_x_data.1"), "not a volume of shop");
    await accepted(create(shop, "shop", "web", volume("shop_db_data")));
  },
);

test.serial(
  "deployer: its tasks avoid a process node, and an admin's login stays with its registry",
  async (t) => {
    const { shop, adminSocket, machine, accepted } = await open(t);
    const one = { Mode: { Replicated: { Replicas: 1 } } };
    await accepted(create(shop, "shop", "run", one, container({ Command: ["true"] })));
    await until("the task is pending for its engine", async () => {
      const [first] = await read<{ Status: { State: string; Err?: string } }[]>(shop, "/tasks");
      return (
        first?.Status.State === "pending" &&
        (first.Status.Err ?? "").includes("unsupported container")
      );
    });

    const admin = sender({ socketPath: adminSocket, headers: { "X-Registry-Auth": "e30=" } });
    const path = "/services/shop_web";
    const imageAt = (host: string): unknown =>
      specOf("shop", "web", container({ Image: `${host}.invalid/app` }));
    const hasLogin = async (): Promise<boolean> => {
      const { services } = await machine.daemon
        .control()
        .unary(ControlService.ListServices, makeListServicesRequest(), { signal: never });
      return services.some(({ spec }) => spec.task.container?.pullOptions);
    };
    await accepted(shop("POST /services/create", imageAt("other")));
    for (const [change, isKept] of [
      [() => update(shop, path, imageAt("private")), true],
      [() => update(shop, path, imageAt("other")), false],
      [() => shop(`POST ${path}/rollback?revision=1`), false],
    ] as const) {
      await accepted(update(admin, path, imageAt("private")));
      await accepted(change());
      t.is(await hasLogin(), isKept);
    }
  },
);

test.serial("deployer: a leader without the rules receives none of its changes", async (t) => {
  const deps = { ...testStore(), clock, entropy, certificates: x509Certificates(clock) };
  const self = { nodeId: "m1", role: NodeRole.MANAGER, organization: "c" };
  const leader = localChannel(controlCalls({ ...deps, members: () => [] }), self);
  const caller = { kind: "token", name: "ci", role: "deployer", stacks: ["shop"] } as const;
  const control = controlFor(
    caller,
    bindCaller(caller, controlOf({ control: () => leader }, clock)),
  );
  await t.throwsAsync(control(ControlService.RemoveService, { serviceId: "web" }, never), {
    message: /upgrade all managers/,
  });
});

test.serial(
  "deployer: the audit log has its refused checks, its fields and the removed names",
  async (t) => {
    const { shop, log } = await open(t);
    const last = (): string =>
      JSON.stringify(log.lines.findLast(({ message }) => message.startsWith("request ")));
    await shop("POST /swarm/check-stack", { Services: [specOf("shop", "web", BIND)] });
    t.regex(last(), /request refused.*"object":"shop_web".*Mounts\.Type/);
    const path = `/services/${idOf(await create(shop, "shop", "web"))}`;
    await update(shop, path, specOf("shop", "web", container({ Image: "app:2" })));
    t.regex(last(), /"fields":\["TaskTemplate.ContainerSpec.Image"\]/);
    t.regex((await shop(`GET ${path}/revisions`)).text, /local:socket \(deployer\) on m1/);
    await shop(`POST ${path}/rollback?revision=1`);
    t.regex(last(), /rollback".*"fields":\["TaskTemplate.ContainerSpec.Image"\]/);
    await shop(`DELETE ${path}`);
    t.regex(last(), /delete service.*"object":"shop_web"/);
    await shop("POST /secrets/create", dataOf("shop", "key"));
    await update(shop, "/secrets/shop_key", dataOf("shop", "key", "eQ=="));
    t.regex(last(), /"fields":\["Data"\]/);
  },
);

test.serial("viewer: the error of an invalid variable does not quote its value", async (t) => {
  const { admin, viewer } = await open(t);
  const one = { Mode: { Replicated: { Replicas: 1 } } };
  await create(admin, "blog", "web", one, container({ Command: ["true"], Env: ["KEY=hunter2\0"] }));
  await until("the task has failed", async () =>
    (await viewer("GET /tasks")).text.includes("null bytes"),
  );
  t.notRegex((await viewer("GET /tasks")).text, /hunter2/);
});
