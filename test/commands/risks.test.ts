import test from "ava";
import type { RiskReport } from "../../src/model/board/risks.ts";
import { skein, type Outcome } from "../cli/run-in-process.ts";

const RISK = {
  title: "db has no standby",
  detail: "Wait.",
  advice: "Add one:",
  command: "skein up",
};
const NODE = {
  services: [],
  data: [],
  movedTasks: 0,
  hasRoom: true,
  keepsQuorum: true,
  keepsEntry: true,
  notes: [],
};

function run(line: string, accepted = ""): Promise<Outcome> {
  const report: RiskReport = {
    risks: [{ ...RISK, key: "standby:db", isAccepted: accepted !== "" }],
    nodes: [
      { ...NODE, id: "1", name: "h1\u001B[2J" },
      { ...NODE, id: "2", name: "h2" },
    ],
  };
  const Labels = { name: "eu", ...(accepted && { "skein.accepted-risks": accepted }) };
  return skein(line.split(" "), {
    routes: {
      "GET /board/api/risks": { json: report },
      "GET /swarm": { json: { Version: { Index: 1 }, Spec: { Labels } } },
      "POST /swarm/update": { json: {} },
    },
  });
}

test("risks: exits with 2 until every risk is accepted, also with JSON", async (t) => {
  const { code, stdout } = await run("risks");
  t.is(code, 2);
  t.regex(
    stdout,
    /^If h1\\x1b\[2J fails:\n- No service stops[^]*\? db has no standby \(standby:db\)\n.*\n.*\n {2}skein up\n$/,
  );
  const json = await run("risks --format json");
  t.like([json.code, JSON.parse(json.stdout)], [2, { risks: [{ key: "standby:db" }] }]);
  t.like(await run("risks", "standby"), { code: 0 });
});

test("risks: with a node, shows only its failure", async (t) => {
  t.like(await run("risks h2"), {
    code: 0,
    stdout: "If h2 fails:\n- No service stops, and no data is lost.\n",
  });
  t.regex((await run("risks h9")).stderr, /node h9 is down or unknown/);
});

test("risks: accepts a key or its kind, and refuses a mistyped one", async (t) => {
  t.like(await run("risks --accept standby", "entry"), { stdout: "Accepted: entry, standby\n" });
  t.like(await run("risks --accept replicas"), { stdout: "Accepted: replicas\n" });
  t.like(await run("risks --reopen entry", "entry"), { stdout: "Accepted: nothing\n" });
  t.regex((await run("risks --accept standby:bd")).stderr, /--accept: there is no risk standby:bd/);
  t.regex(
    (await run("risks --reopen room", "entry")).stderr,
    /--reopen: room is not in the accepted list/,
  );
});

test("risks: advice is shown, but does not change the exit status", async (t) => {
  const advice = [{ ...RISK, key: "alerts", isAccepted: false }];
  const routes = { "GET /board/api/risks": { json: { risks: [], nodes: [], advice } } };

  const { code, stdout } = await skein(["risks"], { routes });

  t.is(code, 0);
  t.regex(stdout, /^No risks are open\.\n\nAdvice, which is not counted:\n.*\(alerts\)/);
});
