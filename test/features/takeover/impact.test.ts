import test from "ava";
import * as model from "../../../src/model/generated/types.ts";
import { impactOf, workloadsOf } from "../../../src/features/takeover/core/impact.ts";
import { host, runningOn, service, swarm } from "./swarm-facts.ts";

test("plan: it names a host port once, whether or not the engine reports it", (t) => {
  const publishMode = model.PortConfig_PublishMode.HOST;
  const ports = [80, 81, 0].map((publishedPort) =>
    model.makePortConfig({ publishedPort, publishMode }),
  );
  const web = service("web", 1);
  const tasks = runningOn(web, "w1").map((task) => ({
    ...task,
    endpoint: model.makeEndpoint({ ports }),
    status: { ...task.status, portStatus: model.makePortStatus({ ports: ports.slice(0, 1) }) },
  }));
  const facts = swarm({ services: [web], tasks });
  t.deepEqual(impactOf(facts, workloadsOf(facts)(host("w1"))).ports, ["80/tcp", "81/tcp"]);
});
