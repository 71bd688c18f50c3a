import test from "ava";
import type { EntryStatusJson } from "../../../src/api/json/entry-json.ts";
import type { NodeSpec } from "../../../src/cli/engine-api/node.ts";
import { node } from "../../cli/cluster.ts";
import { InstantClock, skein } from "../../cli/run-in-process.ts";

const WAIT = "dns has not removed its address: run 2 failed: exit 1";

function status(Wait: string, Listed = false): EntryStatusJson {
  const Addresses = ["203.0.113.1"];
  return {
    Addresses: ["203.0.113.2"],
    Nodes: [{ ID: "n1", Hostname: "host1", Addresses, Listed, Reason: "it is down", Wait }],
    Jobs: [{ Name: "dns", Applied: false, Detail: "run 2 failed: exit 1", WaitSeconds: 1800 }],
    Pause: "",
  };
}

/** Drains n1. Returns each update, such as `0 s: active, withdrawn`. */
async function drain(flags: string, statusAt: (ms: number) => EntryStatusJson, State = "ready") {
  const clock = new InstantClock();
  const updates: string[] = [];
  let Spec: NodeSpec = { Role: "worker", Availability: "active" };
  const outcome = await skein(`node update --availability drain ${flags} n1`.split(/ +/), {
    clock,
    routes: {
      "GET /nodes/n1": () => ({ json: node("n1", { Spec, Status: { State } }) }),
      "GET /skein/entry": () => ({ json: statusAt(clock.elapsedMs) }),
      "POST /nodes/n1/update": ({ body }) => {
        Spec = body as NodeSpec;
        const mark = Spec.Labels?.["skein.entry.withdrawn"] === "true" ? ", withdrawn" : "";
        updates.push(`${Math.floor(clock.elapsedMs / 10_000) * 10} s: ${Spec.Availability}${mark}`);
        return { json: undefined };
      },
    },
  });
  return { ...outcome, updates };
}

test("drain: withdraws the node, and drains it once its visitors have left", async (t) => {
  const { code, stdout, updates } = await drain("", (ms) => status(ms < 30_000 ? WAIT : ""));

  t.deepEqual([code, updates], [0, ["0 s: active, withdrawn", "30 s: drain"]]);
  t.regex(stdout, new RegExp(`^Waiting for the visitors of .* to leave: ${WAIT}\n`));
});

test("drain: after --timeout, the node is neither drained nor withdrawn", async (t) => {
  const { code, stderr, updates } = await drain("--wait --timeout 20s", () => status(WAIT));

  t.deepEqual([code, updates], [1, ["0 s: active, withdrawn", "20 s: active"]]);
  t.regex(stderr, /run 2 failed: exit 1\n.*--skip-entry/);
});

test("drain: without --timeout, gives the job 15 minutes beyond its entry_wait", async (t) => {
  const { code, stderr } = await drain("", (ms) => status(ms < 3_600_000 ? WAIT : ""));

  t.is(code, 1);
  t.regex(stderr, /Waited 45 min .*\n.*--skip-entry/);
});

test("drain: does not wait with --skip-entry, without a job, or for a down node", async (t) => {
  const outcomes = [
    await drain("--skip-entry", () => status(WAIT)),
    await drain("", () => ({ ...status(WAIT), Jobs: [] })),
    await drain("", () => status(WAIT), "down"),
  ];

  for (const { updates } of outcomes) t.deepEqual(updates, ["0 s: drain"]);
});

test("drain: warns if the node is the last one on the list", async (t) => {
  const { code, stderr } = await drain("", () => status("", true));

  t.is(code, 0);
  t.regex(stderr, /^WARNING: .* stays on the entry list, because no other node qualifies\n/);
});

test("entry: lists the nodes and the jobs, or only the addresses", async (t) => {
  const routes = { "GET /skein/entry": { json: status("") } };

  t.regex(
    (await skein(["entry"], { routes })).stdout,
    /\nhost1 +203.0.113.1 +no +it is down\n\ndns has not applied the list: run 2 failed: exit 1\n$/,
  );
  t.is((await skein(["entry", "-q"], { routes })).stdout, "203.0.113.2\n");
});
