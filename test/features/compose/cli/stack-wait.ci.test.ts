import test from "ava";
import type { Service } from "../../../../src/cli/engine-api/service.ts";
import { node, service, task } from "../../../cli/cluster.ts";
import type { FakeResponse, ReceivedRequest, Routes } from "../../../cli/recorded-daemon.ts";
import { skein } from "../../../cli/run-in-process.ts";

const FILES = { "compose.yaml": "services: {web: {image: 'x:1'}, db: {image: 'y:1'}}" };
const LINE = ["stack", "deploy", "--resolve-image", "never", "shop"];

/** Returns routes for a stack of two services with the specified task states. */
function daemonWith(states: {
  readonly web: string;
  readonly db: string;
  readonly update?: Service["UpdateStatus"];
}): Routes {
  const one = (name: "web" | "db"): FakeResponse => ({
    json: service(
      { Name: `shop_${name}` },
      { ID: name, ...(name === "web" && states.update && { UpdateStatus: states.update }) },
    ),
  });
  const tasks = ({ query }: ReceivedRequest): FakeResponse => {
    const { service: serviceFilter = {} } = JSON.parse(query["filters"] ?? "{}") as {
      service?: object;
    };
    const name = "web" in serviceFilter ? "web" : "db";
    const state = states[name];
    const failed = state === "failed" ? { Err: `no such file: ${name}` } : {};
    const Status = { State: state, Timestamp: "2026-11-21T03:26:00Z", ...failed };
    return { json: [task(1, state, { ServiceID: name, Status })] };
  };
  return {
    "GET /services": { json: [] },
    "GET /networks": { json: [] },
    "GET /secrets": { json: [] },
    "GET /configs": { json: [] },
    "POST /networks/create": { json: { Id: "n" }, status: 201 },
    "POST /services/create": { json: { ID: "s" }, status: 201 },
    "GET /services/shop_web": one("web"),
    "GET /services/shop_db": one("db"),
    "GET /tasks": tasks,
    "GET /nodes": { json: [node("n1")] },
  };
}

test("stack deploy: waits for all services and prints the progress of each", async (t) => {
  const { code, stdout } = await skein(LINE, {
    files: FILES,
    routes: daemonWith({ web: "running", db: "running" }),
  });

  t.is(code, 0);
  t.regex(stdout, /^shop_web: overall progress: 1 out of 1 tasks$/m);
  t.regex(stdout, /^shop_web: verify: Service web converged$/m);
  t.regex(stdout, /^shop_db: verify: Service db converged$/m);
});

test("stack deploy: waits for the other services, then exits with 1 if an update is paused", async (t) => {
  const update = { State: "paused", Message: "update paused due to failure of task x" };
  const { code, stdout, stderr } = await skein(LINE, {
    files: FILES,
    routes: daemonWith({ web: "running", db: "running", update }),
  });

  t.is(code, 1);
  t.is(stderr, "service update paused: update paused due to failure of task x\n");
  t.regex(stdout, /^shop_db: verify: Service db converged$/m);
});

test("stack deploy --timeout: exits with 1 and reports why each service has not converged", async (t) => {
  const { code, stderr } = await skein([...LINE, "--timeout", "20s", "--quiet"], {
    files: FILES,
    routes: daemonWith({ web: "failed", db: "failed" }),
  });

  t.is(code, 1);
  t.regex(stderr, /service shop_web has not converged after 20s: .*no such file: web/);
  t.regex(stderr, /service shop_db has not converged after 20s: .*no such file: db/);
});

test("stack deploy: Ctrl-C exits with 130 and suggests stack ps", async (t) => {
  const { code, stderr } = await skein(LINE, {
    files: FILES,
    routes: daemonWith({ web: "running", db: "pending" }),
    interruptAfterMs: 1000,
  });

  t.is(code, 130);
  t.is(
    stderr,
    "Operation continuing in background.\nUse 'skein stack ps shop' to check progress.\n",
  );
});

test("stack deploy: skips networks with a warning if the daemon has no network API", async (t) => {
  const { "POST /networks/create": _create, ...routes } = daemonWith({
    web: "running",
    db: "running",
  });
  const { code, stderr, daemon } = await skein([...LINE, "-d"], { files: FILES, routes });
  const created = daemon.requests.filter(({ path }) => path === "/services/create");

  t.is(code, 0);
  t.regex(stderr, /this daemon cannot create networks: skipping shop_default/);
  t.is(created.length, 2);
  t.notRegex(JSON.stringify(created), /shop_default/);
});

test("stack deploy: a service is up to date even if the daemon stores its networks by ID", async (t) => {
  const routes = daemonWith({ web: "running", db: "running" });
  const created = await skein([...LINE, "-d"], { files: FILES, routes });
  const services = created.daemon.requests
    .filter(({ path }) => path === "/services/create")
    .map(({ body }) =>
      service(JSON.parse(JSON.stringify(body).replaceAll('"shop_default"', '"net1"')) as object),
    );
  const { stdout } = await skein([...LINE, "-d"], {
    files: FILES,
    routes: {
      ...routes,
      "GET /services": { json: services },
      "GET /networks": { json: [{ Id: "net1", Name: "shop_default" }] },
    },
  });

  t.is(stdout, "Service shop_web is up to date\nService shop_db is up to date\n");
});

test("stack rm: waits for tasks to stop before removing secrets and networks", async (t) => {
  const running = task(1, "running");
  let requests = 0;
  const { code, stdout, daemon } = await skein(["stack", "rm", "shop"], {
    routes: {
      "GET /services": { json: [service({ Name: "shop_web" })] },
      "GET /secrets": { json: [{ ID: "s1", Spec: { Name: "shop_key" } }] },
      "GET /configs": { json: [] },
      "GET /networks": { json: [{ Id: "n1", Name: "shop_default" }] },
      "GET /nodes": { json: [node(running.NodeID!)] },
      "GET /tasks": { json: [running] },
      [`GET /tasks/${running.ID}`]: () =>
        ++requests < 3 ? { json: running } : { status: 404, message: "task not found" },
      "DELETE /services/shop_web": { json: undefined, status: 204 },
      "DELETE /secrets/s1": { json: undefined, status: 204 },
      "DELETE /networks/n1": { json: undefined, status: 204 },
    },
  });

  t.is(code, 0);
  t.is(
    stdout,
    "Removing service shop_web\nWaiting for 1 task to stop\n" +
      "Removing secret shop_key\nRemoving network shop_default\n",
  );
  t.deepEqual(
    daemon.calls.filter((call) => call.startsWith("DELETE") || call.includes(running.ID)),
    [
      "DELETE /services/shop_web",
      ...Array.from({ length: 3 }, () => `GET /tasks/${running.ID}`),
      "DELETE /secrets/s1",
      "DELETE /networks/n1",
    ],
  );
});

test("stack rm --timeout: keeps the secrets and exits with 1 if tasks are still running", async (t) => {
  const running = task(1, "running");
  const { code, stderr, daemon } = await skein(["stack", "rm", "--timeout", "5s", "shop"], {
    routes: {
      "GET /services": { json: [service({ Name: "shop_web" })] },
      "GET /secrets": { json: [{ ID: "s1", Spec: { Name: "shop_key" } }] },
      "GET /configs": { json: [] },
      "GET /networks": { json: [] },
      "GET /nodes": { json: [node(running.NodeID!)] },
      "GET /tasks": { json: [running] },
      [`GET /tasks/${running.ID}`]: { json: running },
      "DELETE /services/shop_web": { json: undefined, status: 204 },
    },
  });

  t.is(code, 1);
  t.regex(stderr, /1 task of stack shop still running after 5s/);
  t.false(daemon.calls.includes("DELETE /secrets/s1"));
});

test("stack rm: warns about the tasks of a down node instead of waiting for them", async (t) => {
  const running = task(1, "running", { NodeID: "n1" });
  const down = { ...node("n1"), Description: { Hostname: "lost" }, Status: { State: "down" } };
  const { code, stderr, daemon } = await skein(["stack", "rm", "--timeout", "5s", "shop"], {
    routes: {
      "GET /services": { json: [service({ Name: "shop_web" })] },
      "GET /secrets": { json: [{ ID: "s1", Spec: { Name: "shop_key" } }] },
      "GET /configs": { json: [] },
      "GET /networks": { json: [] },
      "GET /nodes": { json: [down] },
      "GET /tasks": { json: [running] },
      [`GET /tasks/${running.ID}`]: { json: running },
      "DELETE /services/shop_web": { json: undefined, status: 204 },
      "DELETE /secrets/s1": { json: undefined, status: 204 },
    },
  });

  t.is(code, 0);
  t.regex(stderr, /^Not waiting for 1 task on node lost, which is down\./);
  t.true(daemon.calls.includes("DELETE /secrets/s1"));
});

test("stack rm: waits for the tasks if the nodes cannot be listed", async (t) => {
  const running = task(1, "running", { NodeID: "n1" });
  let requests = 0;
  const { code, daemon } = await skein(["stack", "rm", "shop"], {
    routes: {
      "GET /services": { json: [service({ Name: "shop_web" })] },
      "GET /secrets": { json: [{ ID: "s1", Spec: { Name: "shop_key" } }] },
      "GET /configs": { json: [] },
      "GET /networks": { json: [] },
      "GET /nodes": { status: 403, message: "forbidden" },
      "GET /tasks": { json: [running] },
      [`GET /tasks/${running.ID}`]: () =>
        ++requests < 3 ? { json: running } : { status: 404, message: "task not found" },
      "DELETE /services/shop_web": { json: undefined, status: 204 },
      "DELETE /secrets/s1": { json: undefined, status: 204 },
    },
  });

  t.is(code, 0);
  t.is(requests, 3);
  t.true(daemon.calls.includes("DELETE /secrets/s1"));
});

test("stack deploy: several readers of a volume are created after its one writer", async (t) => {
  const web = "{image: 'x:1', volumes: ['up:/data:ro'], deploy: {replicas: 3}}";
  const db = "{image: 'y:1', volumes: ['up:/data']}";
  const files = { "compose.yaml": `{services: {web: ${web}, db: ${db}}, volumes: {up: {}}}` };
  const routes = daemonWith({ web: "running", db: "running" });

  const { stdout } = await skein([...LINE, "--detach"], { routes, files });

  t.regex(stdout, /Creating service shop_db\nCreating service shop_web\n/);
});
