import test from "ava";
import type { IncidentJson } from "../../src/api/json/incident-json.ts";
import type { Routes } from "../cli/recorded-daemon.ts";
import { skein } from "../cli/run-in-process.ts";

const at = (time: string): string => new Date(`2020-01-02T${time}Z`).toISOString();
const SPAN = { Start: at("03:12:04"), End: at("03:12:33") };
const INCIDENT: IncidentJson = {
  ...SPAN,
  ID: "a",
  Kind: "host",
  Cause: "h2\u001B[2J\n stopped answering",
  Sites: ["shop.example.org"],
  Outages: [{ ...SPAN, Service: "db" }],
  Steps: [{ Time: SPAN.End, Text: "db runs on h1" }],
  LostWrites: [{ Volume: "data", From: at("03:12:01"), To: SPAN.End }],
};
const IDS = ["node", "service", "task"].map((kind) => `com.docker.swarm.${kind}.id=x`).join();

function frame(text: string): string {
  return `\u0001\0\0\0\0\0\u0001\0${text.padEnd(255)}\n`;
}

const ROUTES: Routes = {
  "GET /skein/incidents": { json: [INCIDENT] },
  "GET /events": { text: "" },
  "GET /services/db": { status: 404, message: "no such service" },
  "GET /tasks/db": { status: 404, message: "no such task" },
  "GET /skein/logs/db": {
    text: frame(
      `${at("03:12:10").replace("Z", "000000Z")} ${IDS},kept-from=db.1%40h2 bye\u001B[2J`,
    ),
  },
};

test("incidents: prints each as a paragraph, and escapes its texts on a terminal", async (t) => {
  const { stdout } = await skein(["incidents", "--since", "1"], {
    routes: ROUTES,
    isTerminal: true,
  });
  t.deepEqual(stdout.split("\n"), [
    "2020-01-02 03:12:04 UTC to 03:12:33 UTC (29 s): h2\\x1b[2J\\n stopped answering",
    "  Sites:    shop.example.org",
    "  Away:     db (29 s)",
    "  Lost:     writes to data after 03:12:01 UTC",
    "  03:12:33 UTC  db runs on h1",
    "",
  ]);
  t.is(
    (await skein(["incidents", "--since", "2020-01-03"], { routes: ROUTES })).stdout,
    "No incidents.\n",
  );
});

test("incidents: counts the requests that waited beside those that failed", async (t) => {
  const Requests = { Waited: 1200, LongestWaitMs: 26_400, Failed: 0 };
  const routes: Routes = {
    ...ROUTES,
    "GET /skein/incidents": { json: [{ ...INCIDENT, Requests }] },
  };
  const { stdout } = await skein(["incidents", "--since", "1"], { routes });
  t.regex(stdout, /\n {2}Requests: 1,200 waited \(up to 27 s\), none failed\n/);
});

test("incidents: claims nothing about a time without a leader", async (t) => {
  const routes: Routes = {
    "GET /skein/incidents": { json: [{ ...INCIDENT, Kind: "managers", Outages: [] }] },
    "GET /nodes": { status: 503, message: "no leader", reason: "noLeader" },
  };
  const { code, stdout, stderr } = await skein(["incidents", "--since", "1"], { routes });
  t.is(code, 0);
  t.notRegex(stdout, /Away/);
  t.regex(stderr, /no leader answers/);
});

test("logs --events: prints a removed service's lines between the steps of an incident, as text", async (t) => {
  const { stdout, stderr } = await skein(["logs", "--events", "db"], {
    routes: ROUTES,
    isTerminal: true,
  });
  t.regex(
    stdout,
    /^\S+ --- Incident: h2.*\n.*db\.1\.x@h2.*bye\\x1b\[2J *\n\S+ --- db runs on h1\n$/,
  );
  t.false(stdout.includes("\u001B[2J"));
  t.is(stderr, "db was removed, so these are only the kept lines.\n");
});

test("logs: prints the kept lines without a leader", async (t) => {
  const refusal = { status: 503, message: "no leader", reason: "noLeader" } as const;
  const routes = { ...ROUTES, "GET /services/db": refusal };
  t.regex((await skein(["logs", "-t", "db"], { routes })).stdout, /db\.1\.x@h2 +\| bye/);
});

test("logs: a full name needs no leader in a project's folder", async (t) => {
  const refusal = { status: 503, message: "no leader", reason: "noLeader" } as const;
  const routes = { ...ROUTES, "GET /services": refusal, "GET /services/db": refusal };
  const files = { "/compose.yaml": "name: shop\nservices: { web: { image: web } }" };
  const { stdout, daemon } = await skein(["logs", "-t", "db", "--tail", "1"], { routes, files });
  t.true(daemon.requests.some(({ path }) => path === "/services"));
  t.regex(stdout, /bye/);
});

test("logs --purge: refuses a range, because it deletes everything", async (t) => {
  const { stderr } = await skein(["logs", "--purge", "--since", "1h", "db"], { routes: ROUTES });
  t.regex(stderr, /--purge deletes all kept lines/);
});

test("alerts: an older manager's refusal advises the upgrade once", async (t) => {
  const message = "the leader cannot manage alerts: upgrade it to 0.5.0";
  const refusal = { status: 404, message, reason: "unknownRoute" } as const;
  for (const routes of [{}, { "GET /skein/alerts": refusal }] as Routes[])
    t.is((await skein(["alerts", "ls"], { routes })).stderr.match(/upgrade/g)?.length, 1);
});
