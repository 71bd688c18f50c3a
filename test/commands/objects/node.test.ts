import { readFileSync } from "node:fs";
import test from "ava";
import type { Node } from "../../../src/cli/engine-api/node.ts";
import { node, task } from "../../cli/cluster.ts";
import type { Routes } from "../../cli/recorded-daemon.ts";
import { skein } from "../../cli/run-in-process.ts";

const WORKER = node("n1", { Spec: { Role: "worker", Availability: "active", Labels: { a: "b" } } });
const MANAGER = node("n2", { Spec: { Role: "manager", Availability: "active" } });
const ROUTES: Routes = {
  "GET /nodes/n1": { json: WORKER },
  "GET /nodes/worker": { json: WORKER },
  "GET /nodes/n2": { json: MANAGER },
  "GET /nodes/nope": { status: 404, message: "node nope not found" },
  "POST /nodes/n1/update": { json: undefined },
  "POST /nodes/n2/update": { json: undefined },
};

test("node update: changes only the fields set by flags", async (t) => {
  const line = "node update --availability drain --label-add c=d --label-rm a worker";
  const { code, stdout, daemon } = await skein(line.split(" "), { routes: ROUTES });

  t.is(code, 0);
  t.is(stdout, "worker\n");
  t.like(daemon.requests.at(-1), {
    method: "POST",
    path: "/nodes/n1/update",
    query: { version: "7" },
  });
  t.deepEqual(daemon.requests.at(-1)?.body, {
    Role: "worker",
    Availability: "drain",
    Labels: { c: "d" },
  });
});

test("node update: --label-rm applies before --label-add", async (t) => {
  const line = "node update --label-add a=new --label-rm a --label-rm c --label-add c=d n1";
  const { daemon } = await skein(line.split(" "), { routes: ROUTES });

  t.like(daemon.requests.at(-1)?.body, { Labels: { a: "new", c: "d" } });
});

test("node update: rejects removing a nonexistent label", async (t) => {
  const { code, stderr, daemon } = await skein(["node", "update", "--label-rm", "x", "n1"], {
    routes: ROUTES,
  });

  t.is(code, 1);
  t.is(stderr, "key x doesn't exist in node's labels\n");
  t.deepEqual(daemon.calls, ["GET /nodes/n1"]);
});

test("node update: rejects an invalid availability and names the flag", async (t) => {
  const { code, stderr } = await skein(["node", "update", "--availability", "off", "n1"]);

  t.is(code, 125);
  t.regex(
    stderr,
    /^invalid argument "off" for "--availability" flag: it must be "active", "pause" or "drain"\n/,
  );
});

test("node promote: continues after an unknown node and skips managers", async (t) => {
  const { code, stdout, stderr, daemon } = await skein(["node", "promote", "nope", "n2", "n1"], {
    routes: ROUTES,
  });

  t.is(code, 1);
  t.is(stdout, "Node n2 is already a manager.\nNode n1 promoted to a manager in the swarm.\n");
  t.is(stderr, "Error response from daemon: node nope not found\n");
  t.like(daemon.requests.at(-1)?.body, { Role: "manager" });
});

test("node promote: retries on a version conflict", async (t) => {
  let tries = 0;
  const conflict = {
    status: 500,
    message: "rpc error: code = Unknown desc = update out of sequence",
  };
  const { code, stdout, daemon } = await skein(["node", "promote", "n1"], {
    routes: {
      ...ROUTES,
      "POST /nodes/n1/update": () => (++tries < 3 ? conflict : { json: undefined }),
    },
  });

  t.is(code, 0);
  t.is(stdout, "Node n1 promoted to a manager in the swarm.\n");
  t.is(tries, 3);
  t.is(daemon.calls.filter((call) => call === "GET /nodes/n1").length, 3);
});

test("node demote: makes a manager a worker", async (t) => {
  const { stdout, daemon } = await skein(["node", "demote", "n2"], { routes: ROUTES });

  t.is(stdout, "Manager n2 demoted in the swarm.\n");
  t.like(daemon.requests.at(-1)?.body, { Role: "worker" });
});

const LEADER = {
  ...MANAGER,
  ManagerStatus: { Leader: true, Reachability: "reachable", Addr: "192.0.2.2:2377" },
};
const PROMOTED = node("n1", { Spec: MANAGER.Spec });

test("node demote: waits until a promoted node has joined the managers", async (t) => {
  let lists = 0;
  const { code, stderr, daemon } = await skein(["node", "demote", "n2"], {
    routes: {
      ...ROUTES,
      "GET /nodes/n2": { json: LEADER },
      "GET /nodes": () => ({ json: [LEADER, ++lists < 3 ? PROMOTED : { ...LEADER, ID: "n1" }] }),
    },
  });

  t.like(
    { code, stderr, lists },
    { code: 0, stderr: "Waiting for the successor of n2\n", lists: 3 },
  );
  t.is(daemon.calls.indexOf("POST /nodes/n2/update"), daemon.calls.length - 1);
});

test("node demote: does not wait with an unreachable manager", async (t) => {
  const lost = { ...LEADER, ManagerStatus: { Reachability: "unreachable" } };
  const routes = { ...ROUTES, "GET /nodes/n2": { json: lost }, "GET /nodes": { json: [PROMOTED] } };

  t.like(await skein(["node", "demote", "n2"], { routes }), { code: 0, stderr: "" });
});

for (const [line, message] of [
  ["node demote n2", "n1 is promoted, but not a manager yet"],
  ["node update --role worker n2", 'n2 has the only copy of web: try again when "skein image ls"'],
] as const) {
  test(`${line}: repeats a refusal for lack of a successor, for a limited time`, async (t) => {
    const run = (refusals: number): ReturnType<typeof skein> => {
      let tries = 0;
      const update = () => (++tries > refusals ? { json: undefined } : { status: 400, message });
      return skein(line.split(" "), { routes: { ...ROUTES, "POST /nodes/n2/update": update } });
    };

    t.is((await run(2)).code, 0);
    t.true((await run(Infinity)).stderr.includes(message));
  });
}

test("node rm: sends --force and continues after a failure", async (t) => {
  const down = { status: 400, message: "node n2 is not down" };
  const { code, stdout, stderr, daemon } = await skein(["node", "rm", "-f", "n1", "n2", "n3"], {
    routes: {
      "DELETE /nodes/n1": { json: undefined },
      "DELETE /nodes/n2": down,
      "DELETE /nodes/n3": { json: undefined },
    },
  });

  t.is(code, 1);
  t.is(stdout, "n1\nn3\n");
  t.is(stderr, "Error response from daemon: node n2 is not down\n");
  t.deepEqual(daemon.requests.find(({ method }) => method === "DELETE")?.query, { force: "1" });
});

test("node ps: defaults to the daemon's own node", async (t) => {
  const { code, stdout, daemon } = await skein(["node", "ps", "--format", "{{.Name}} {{.Node}}"], {
    routes: {
      ...ROUTES,
      "GET /info": { json: { Swarm: { NodeID: "n1" } } },
      "GET /tasks": { json: [task(2, "running"), task(1, "running")] },
      "GET /services/service1": { status: 404, message: "service service1 not found" },
    },
  });

  t.is(code, 0);
  t.is(stdout, "service1.1 n1\nservice1.2 n1\n");
  t.is(
    daemon.requests.find(({ path }) => path === "/tasks")?.query["filters"],
    '{"node":{"n1":true}}',
  );
});

test("node inspect: output matches Docker's", async (t) => {
  const [self] = JSON.parse(readFileSync("test/fixtures/cli/node-inspect.json", "utf8")) as [Node];
  const routes = {
    "GET /info": { json: { Swarm: { NodeID: self.ID } } },
    [`GET /nodes/${self.ID}`]: { json: self },
  };
  const json = await skein(["node", "inspect", "self"], { routes });
  const pretty = await skein(["node", "inspect", "--pretty", "self"], { routes });

  t.deepEqual(JSON.parse(json.stdout), [self]);
  t.is(pretty.stdout, readFileSync("test/fixtures/cli/node-pretty.txt", "utf8"));
});

test("node inspect: prints the existing nodes, then fails for an unknown node", async (t) => {
  const line = ["node", "inspect", "--format", "{{.ID}}", "nope", "n1"];
  const { code, stdout, stderr } = await skein(line, { routes: ROUTES });

  t.is(code, 1);
  t.is(stdout, "n1\n");
  t.is(stderr, "Error response from daemon: node nope not found\n");
});

test("node ls: escapes control characters in hostnames on a terminal, but not in a pipe", async (t) => {
  const Hostname = "evil\nn9  ready\u001B[2K";
  const routes: Routes = {
    "GET /nodes": { json: [{ ...WORKER, Description: { ...WORKER.Description, Hostname } }] },
    "GET /info": { json: {} },
  };
  const line = ["node", "ls", "--format", "{{.Hostname}}"];
  const [terminal, pipe] = [
    await skein(line, { routes, isTerminal: true }),
    await skein(line, { routes }),
  ];

  t.is(terminal.stdout, "evil\\nn9  ready\\x1b[2K\n");
  t.is(pipe.stdout, `${Hostname}\n`);
});

test("node inspect --format: a hostname cannot forge a line on a terminal", async (t) => {
  const routes: Routes = { "GET /nodes/n2": { json: { Description: { Hostname: "a\nb" } } } };
  const print = async (format: string, isTerminal: boolean): Promise<string> =>
    (await skein(["node", "inspect", "n2", "--format", format], { routes, isTerminal })).stdout;

  t.is(await print("{{.Description.Hostname}}", true), "a\\nb\n");
  t.is(await print("{{json .Description.Hostname}}", true), '"a\\nb"\n');
  t.is(await print("{{json 1}} {{.Description.Hostname}}", true), "1 a\\nb\n");
  t.is(await print("{{.Description.Hostname}}", false), "a\nb\n");
});
