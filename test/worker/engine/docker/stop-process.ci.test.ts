import { spawn } from "node:child_process";
import { once } from "node:events";
import test from "ava";
import { makeContainerStatus } from "../../../../src/model/generated/types.ts";
import { realClock } from "../../../../src/system/real/clock.ts";
import { TASK_ID_LABEL } from "../../../../src/worker/engine/docker/docker-events.ts";
import { StandInEngine } from "../../../api/support/stand-in-engine.ts";
import { engineTask } from "../../../conformance/engine-fixture.ts";
import { connectedEngine } from "./connected-engine.ts";

const NEVER = new AbortController().signal;

test("stopProcess: sends the signal of the image, which the task's spec lacks", async (t) => {
  const task = engineTask({ image: "postgres" });
  const server = await StandInEngine.open("1.47");
  const Config = { Labels: { [TASK_ID_LABEL]: task.id }, StopSignal: "SIGINT" };
  server.handler = ({ url = "" }, response) => {
    if (url.includes("/events")) response.flushHeaders();
    else response.end(JSON.stringify({ Id: "c1", Config, State: { Running: true } }));
  };
  const engine = connectedEngine(t, server);
  await engine.inspect(task, NEVER);
  const child = spawn("sleep", ["600"]);
  t.teardown(() => child.kill("SIGKILL"));
  const exit = once(child, "exit");
  // The name of every cgroup contains this ID.
  const container = makeContainerStatus({ containerId: "/", pid: child.pid! });

  await engine.stopProcess({ ...task, status: { ...task.status, container } }, realClock, NEVER);

  t.deepEqual(await exit, [null, "SIGINT"]);
});
