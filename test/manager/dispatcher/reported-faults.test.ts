import test from "ava";
import { makeEngineDescription, makeNodeDescription } from "../../../src/model/generated/types.ts";
import { ENGINE_MISSING_LABEL } from "../../../src/model/labels/engine-kind.ts";
import { Scene } from "./scene.ts";

test.serial("dispatcher: the log quotes the disk failure that a down node reported", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  scene.lead();
  const lines: unknown[] = [];
  scene.sim.logBook.onLine(({ message, fields }) => message === "node down" && lines.push(fields));
  const agent = scene.worker("n1");
  const engine = makeEngineDescription({
    labels: { [ENGINE_MISSING_LABEL]: "disk failure: full" },
  });
  await agent.register(makeNodeDescription({ hostname: "db-host", engine }));

  agent.disconnect();
  await scene.sim.runUntil(() => lines.length > 0, 60_000, "the log line");

  const reason =
    'it reported "disk failure: full", then its connection closed and it did not reconnect';
  t.like(lines, [{ hostname: "db-host", reason }]);
});
