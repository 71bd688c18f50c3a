import { readFile } from "node:fs/promises";
import test from "ava";
import { listenersOf } from "../../../src/api/access/listener.ts";
import { until } from "../../node/machines.ts";
import { allRoutes } from "./routes-page.ts";
import { edit, idOf, openRoleScene, sender, type Send } from "./scene.ts";

const SECRET = "hunter2";
const ENCODED = Buffer.from(SECRET).toString("base64");
const LEAK = new RegExp(`${SECRET}|${ENCODED.slice(0, 8)}|SWMTKN|SWMKEY|PRIVATE KEY`);

/** Puts the secret into every place that a viewer must not see. Returns the objects' ids. */
async function plantSecrets(admin: Send): Promise<readonly string[]> {
  const Options = { password: SECRET };
  const Labels = { "skein.stack.digest": SECRET };
  const data = { Name: "db", Data: ENCODED, Labels };
  const mount = {
    Type: "volume",
    Source: "v",
    Target: "/v",
    VolumeOptions: { DriverConfig: { Options } },
  };
  const service = await admin("POST /services/create", {
    Name: "web",
    TaskTemplate: {
      ContainerSpec: { Image: "app", Env: [`PASSWORD=${SECRET}`], Mounts: [mount] },
      LogDriver: { Name: "splunk", Options },
      Placement: { Constraints: ["node.hostname==none"] },
    },
  });
  await edit(admin, "/services/web", (spec) =>
    spec.TaskTemplate.ContainerSpec.Env.push(`SECOND=${SECRET}`),
  );
  await edit(admin, "/swarm", (spec) => {
    spec.TaskDefaults = { LogDriver: { Name: "splunk", Options } };
  });
  await until("a task exists", async () => (await admin("GET /tasks")).text.includes(SECRET));
  const firstOf = async (path: string): Promise<string> =>
    (JSON.parse((await admin(`GET ${path}`)).text) as [{ ID: string }])[0].ID;
  return [
    idOf(service),
    idOf(await admin("POST /secrets/create", data)),
    idOf(await admin("POST /configs/create", data)),
    await firstOf("/tasks"),
    await firstOf("/nodes"),
  ];
}

test.serial("viewer: no route reveals a secret or changes anything", async (t) => {
  const { admin, viewer } = await openRoleScene(t);
  const ids = await plantSecrets(admin);
  const leaks = new Set<string>();
  // One route sends the command itself, whose code has the prefixes of tokens.
  const program = await readFile("build/bin/cli.js", "utf8");

  for (const { method, path } of allRoutes()) {
    if (/\/board\/api\/(events|.*logs)$/.test(path)) continue; // These streams have no end.
    for (const id of path.includes("{") ? ids : [""]) {
      const line = `${method} ${path.replace(/\{.*?\}/g, id)}?since=1&until=${Date.now() / 1000}`;
      const { status, text } = await viewer(line);
      t.notRegex(text.replace(program, ""), LEAK, line);
      if (method !== "GET" && method !== "HEAD") t.is(status, 403, line);
      else if (LEAK.test((await admin(line)).text)) leaks.add(path);
    }
  }

  // An admin sees them, so the search above can find them.
  for (const path of ["/info", "/swarm", "/services", "/tasks/{id}", "/secrets", "/configs/{id}"])
    t.true(leaks.has(path), path);
  t.regex((await viewer("GET /services/web")).text, /"PASSWORD=hidden"/);
  t.is((await viewer(`GET /board/api/services/${ids[0]}`)).status, 200);
  const filters = encodeURIComponent(JSON.stringify({ label: [`skein.stack.digest=${SECRET}`] }));
  t.is((await viewer(`GET /secrets?filters=${filters}`)).text, "[]\n");
});

test.serial(
  "viewer: engine routes are refused unless they are listed, however they are spelled",
  async (t) => {
    const { viewer, viewerSocket } = await openRoleScene(t);
    const upgrading = sender({
      socketPath: viewerSocket,
      headers: { Connection: "Upgrade", Upgrade: "tcp" },
    });

    for (const path of [
      ...["archive?path=/", "export", "top", "changes", "attach/ws"].map(
        (each) => `/containers/x/${each}`,
      ),
      ...[
        "/containers/x/%6ason",
        "/containers/x%2Fexport%3F/json",
        "/containers/../json",
        "//containers/x/json",
      ],
      ...[
        "/v1.41/images/get",
        "/images/x/json",
        "/images/x/history",
        "/volumes",
        "/exec/x/json",
        "/new",
      ],
    ])
      t.is((await viewer(`GET ${path}`)).status, 403, path);
    t.is((await upgrading("GET /containers/x/json")).status, 403);
    t.not((await viewer("GET /v1.41/containers/json")).status, 403);
  },
);

test.serial("roles: a certificate and a listener each limit the other", async (t) => {
  const { certified } = await openRoleScene(t);
  const statuses = async (units: string[], listener?: "viewer"): Promise<number[]> => {
    const send = await certified(units, listener);
    return [(await send("GET /nodes")).status, (await send("GET /swarm")).status];
  };

  t.deepEqual(await statuses([]), [200, 200]);
  t.deepEqual(await statuses(["operations"]), [200, 200]);
  t.deepEqual(await statuses(["operations", "Skein:Viewer"]), [200, 403]);
  t.deepEqual(await statuses(["skein:admin", "skein:viewer"]), [200, 403]);
  t.deepEqual(await statuses(["skein:admin"], "viewer"), [200, 403]);
  t.deepEqual(await statuses(["skein:veiwer"]), [403, 403]);
  t.deepEqual(await statuses(["skein:deployer:shop"]), [200, 403]);
  t.deepEqual(await statuses(["skein:deployer"]), [403, 403]);
});

test.serial(
  "audit: every change and refusal has one line, with field names and no values",
  async (t) => {
    const { admin, viewer, viewerSocket, certified, log } = await openRoleScene(t);
    const lines = (): readonly object[] =>
      log.lines
        .splice(0)
        .flatMap(({ message, fields }) =>
          message.startsWith("request ") ? { message, ...fields } : [],
        );
    const anna = await certified([]);
    const TaskTemplate = { ContainerSpec: { Image: "app", Env: [`A=${SECRET}`] } };
    const spec = { Name: "web", TaskTemplate, Mode: { Replicated: { Replicas: 0 } } };

    await admin("POST /services/create", spec);
    await admin("POST /services/create", spec);
    await edit(anna, "/services/web", ({ TaskTemplate: task }) => {
      task.ContainerSpec = { ...task.ContainerSpec, Image: "app:2", Env: [`B=${SECRET}`] };
    });
    await viewer("GET /services");
    await viewer(`DELETE /services/web?${SECRET}`);

    const written = lines();
    t.notRegex(JSON.stringify(written), LEAK);
    t.is(written.length, 4);
    t.like(written, [
      {
        message: "request accepted",
        caller: "local:socket",
        access: "create service",
        object: "web",
        status: 201,
      },
      { message: "request failed", object: "web", status: 409 },
      {
        caller: "certificate:anna",
        address: "127.0.0.1",
        path: "/services/web/update",
        fields: ["TaskTemplate.ContainerSpec.Image", "TaskTemplate.ContainerSpec.Env"],
      },
      {
        message: "request refused",
        address: `unix://${viewerSocket}`,
        reason: "Access denied: a viewer can only read",
      },
    ]);
  },
);

test("--host: a mistyped or conflicting role is an error, and other commas belong to the path", (t) => {
  t.deepEqual(listenersOf(["unix:///a,b.sock", "unix:///v.sock, role=viewer"]), [
    { address: "unix:///a,b.sock", role: "admin" },
    { address: "unix:///v.sock", role: "viewer" },
  ]);
  for (const option of [
    "rol=viewer",
    "role=view",
    "role=",
    "role",
    "viewer",
    "role=viewer,role=admin",
  ])
    t.throws(() => listenersOf([`unix:///v.sock,${option}`]), { message: /role/ }, option);
  t.throws(() => listenersOf(["unix:///v", "unix:///v,role=viewer"]), { message: /two roles/ });
});
