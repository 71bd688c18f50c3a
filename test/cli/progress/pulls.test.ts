import test from "ava";
import { node, service, task } from "../cluster.ts";
import { InstantClock, skein } from "../run-in-process.ts";

test("waitForService: names the nodes that pull the new image", async (t) => {
  const clock = new InstantClock();
  const web = service({ Mode: { Replicated: { Replicas: 1 } } });
  const host = node("n1");
  const isPulling = (): boolean => clock.elapsedMs < 2000;
  const current = (): { json: object } => ({
    json: { ...web, UpdateStatus: { State: isPulling() ? "updating" : "completed" } },
  });
  const old = { ...task(1, "running"), NodeID: host.ID, Labels: { "skein.pull": "pulling 7" } };

  const { code, stdout } = await skein(["service", "update", "--force", "web"], {
    clock,
    routes: {
      "GET /services/web": current,
      [`GET /services/${web.ID}`]: current,
      [`POST /services/${web.ID}/update`]: { json: { Warnings: null } },
      "GET /tasks": ({ query }) => {
        if (!isPulling()) return { json: [task(1, "running")] };
        return { json: query["filters"]?.includes("skein.pull") === true ? [old] : [] };
      },
      "GET /nodes": { json: [host] },
    },
  });

  t.is(code, 0);
  t.true(stdout.includes(`new image: pulling on ${host.Description.Hostname ?? ""}\n`), stdout);
});
