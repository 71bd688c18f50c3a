import { once } from "node:events";
import { connect, createServer, type AddressInfo } from "node:net";
import { pipeline } from "node:stream";
import test from "ava";
import { VOLUMES_PATH } from "../../../src/features/volumes/cli/volume-client.ts";
import { service } from "../../cli/cluster.ts";
import { RecordedDaemon, type Routes } from "../../cli/recorded-daemon.ts";
import { skein, type RunOptions } from "../../cli/run-in-process.ts";

const TERMINAL = { columns: 200 };
const MANAGER = { NodeID: "n1", LocalNodeState: "active", ControlAvailable: true, Managers: 1 };

/** Runs a command over TCP, as from another machine. `changes` are its requests that write. */
async function fromElsewhere(line: string, routes: Routes, options: RunOptions) {
  await using daemon = await new RecordedDaemon(routes).listen();
  const relay = createServer((client) =>
    pipeline(client, connect(daemon.host.slice("unix://".length)), client, () => undefined),
  );
  await once(relay.listen(0, "127.0.0.1"), "listening");
  const host = `tcp://127.0.0.1:${(relay.address() as AddressInfo).port}`;
  const outcome = await skein(line.split(" "), { ...options, host }).finally(() => relay.close());
  return {
    ...outcome,
    changes: daemon.calls.filter((call) => /^(DELETE|POST \/swarm)/.test(call)),
  };
}

function leaving(Swarm: object = MANAGER): Routes {
  return {
    "GET /info": { json: { Name: "prod1", Swarm } },
    "GET /services": { json: [service({ Name: "shop_db" })] },
    "POST /swarm/leave": { json: undefined },
  };
}

test("leave --force: from another machine, names the cluster and its services, and asks", async (t) => {
  const declined = await fromElsewhere("leave --force", leaving(), TERMINAL);
  const agreed = await fromElsewhere("leave --force", leaving(), { ...TERMINAL, input: "y" });

  t.notRegex(declined.stderr, /--help/);
  t.regex(declined.stderr, /last manager of the cluster of prod1 \(tcp:.*1 service \(shop_db\)/);
  t.deepEqual([declined.code, declined.changes], [1, []]);
  t.deepEqual([agreed.code, agreed.changes], [0, ["POST /swarm/leave"]]);
});

for (const [title, line, swarm, options] of [
  ["without a terminal", "leave --force", MANAGER, {}],
  ["with --yes", "leave --force --yes", MANAGER, TERMINAL],
  ["on one of three managers", "leave --force", { ...MANAGER, Managers: 3 }, TERMINAL],
  ["on a worker", "leave --force", { LocalNodeState: "active" }, TERMINAL],
] as const) {
  test(`leave --force: does not ask ${title}`, async (t) => {
    t.like(await fromElsewhere(line, leaving(swarm), options), { code: 0, stderr: "" });
  });
}

const PROJECT = {
  folder: "/shop",
  files: {
    "/shop/compose.yaml": "services: {db: {image: a, volumes: [data:/data]}}\nvolumes: {data: }",
  },
};
const WITH_VOLUME: Routes = {
  ...Object.fromEntries(
    ["services", "tasks", "networks", "secrets", "configs", "nodes"].map((kind) => [
      `GET /${kind}`,
      { json: [] },
    ]),
  ),
  "GET /info": { json: { Name: "prod1", Swarm: MANAGER } },
  [`GET ${VOLUMES_PATH}`]: {
    json: [{ Name: "shop_data", Copies: [{ NodeID: "n1", Hostname: "prod1", Role: "home" }] }],
  },
  [`DELETE ${VOLUMES_PATH}/shop_data`]: { json: {} },
};

test("down -v: from another machine, names the cluster and the volumes, and asks", async (t) => {
  const down = (line: string, options: RunOptions) =>
    fromElsewhere(line, WITH_VOLUME, { ...PROJECT, ...options });

  const declined = await down("down -v", TERMINAL);

  t.regex(declined.stderr, /project shop in the cluster of prod1 .*\n {2}shop_data on prod1\n/);
  t.deepEqual([declined.code, declined.changes], [1, []]);
  for (const [line, options] of [
    ["down -v", { ...TERMINAL, input: "y" }],
    ["down -v --yes", TERMINAL],
    ["down -v", {}],
  ] as const)
    t.deepEqual((await down(line, options)).changes, [`DELETE ${VOLUMES_PATH}/shop_data`], line);
});

test("restore: on a terminal, asks only before a copy starts the services", async (t) => {
  const routes = {
    "GET /info": { json: { Name: "spare", Swarm: { LocalNodeState: "inactive" } } },
  };
  const asks = async (flags: string, options: RunOptions = TERMINAL): Promise<boolean> => {
    const { stderr } = await skein(`restore ${flags}`.split(" "), { routes, ...options });
    return /all services a second time on spare, with their real secrets.*Nothing was changed/s.test(
      stderr,
    );
  };

  t.true(await asks("state.backup"));
  t.true(await asks("--from /store"));
  t.false(await asks("state.backup", {}));
  for (const flag of ["--adopt", "--dry-run", "--yes", "--availability drain"])
    t.false(await asks(`${flag} state.backup`), flag);
});

test("init --force-new-cluster: on a terminal, names the host and asks before it replaces a cluster", async (t) => {
  const routes = {
    "GET /info": { json: { Name: "spare", Swarm: MANAGER } },
    "POST /swarm/init": { json: "n1" },
  };
  const force = (flags: string, options: RunOptions) =>
    fromElsewhere(`init --force-new-cluster${flags}`, routes, options);

  const declined = await force("", TERMINAL);

  t.regex(declined.stderr, /makes spare the only manager.*replaces theirs/s);
  t.deepEqual([declined.code, declined.changes], [1, []]);
  for (const [flags, options] of [
    ["", { ...TERMINAL, input: "y" }],
    [" --yes", TERMINAL],
    ["", {}],
  ] as const)
    t.like(await force(flags, options), { code: 0, changes: ["POST /swarm/init"] });
});

test("swarm recover: over TCP, it asks for a login instead of calling the managers lost", async (t) => {
  const { code, stderr } = await fromElsewhere("swarm recover --plan", {}, {});
  t.is(code, 1);
  t.regex(stderr, /needs SSH/);
});
