import test from "ava";
import { returnObstacle } from "../../../src/manager/orchestrator/update/bad-release.ts";
import {
  Mount_Type,
  TaskState,
  UpdateStatus_UpdateState,
  makeContainerSpec,
  makeMount,
  makeTaskSpec,
  makeUpdateStatus,
  makeVersion,
  type TaskSpec,
} from "../../../src/model/generated/types.ts";
import { service, task } from "./tasks.ts";

function withData(image: string): TaskSpec {
  const mounts = [makeMount({ type: Mount_Type.VOLUME, source: "data", target: "/data" })];
  return makeTaskSpec({ container: makeContainerSpec({ image, mounts }) });
}

test("returnObstacle: a new image's task from before the scaling may have changed the data", (t) => {
  const spec = withData("db:2");
  const previous = service(2, { spec: { task: withData("db:1") } }).spec;
  const scaled = service(2, {
    spec: { task: spec },
    specVersion: makeVersion({ index: 3 }),
    previousSpecVersion: makeVersion({ index: 1 }),
    updateStatus: makeUpdateStatus({ state: UpdateStatus_UpdateState.UPDATING }),
  });
  const failed = task("b", { slot: 2, version: 3, spec, state: TaskState.REJECTED });
  const obstacleBeside = (...others: ReturnType<typeof task>[]): string | undefined =>
    returnObstacle(
      { service: scaled, tasks: [...others, failed], findNode: () => undefined },
      previous,
      failed,
    );

  t.is(obstacleBeside(), undefined);
  t.regex(obstacleBeside(task("a", { version: 2, spec })) ?? "", /may have changed its data/);
});
