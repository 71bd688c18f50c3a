import test from "ava";
import { explainService } from "../../src/manager/orchestrator/explain/explain.ts";
import {
  TaskState,
  makeEngineDescription,
  makeGlobalService,
} from "../../src/model/generated/types.ts";
import { withFinding, type Finding } from "../../src/model/node/findings.ts";
import { CONTAINER_STOPPED } from "../../src/model/status/stored-texts.ts";
import { Notices } from "../../src/node/board/notices.ts";
import { findingMetrics } from "../../src/node/monitor/finding-metrics.ts";
import { webService } from "../manager/support/cluster.ts";
import { node } from "../support/build.ts";
import { BoardScene } from "./scene.ts";

const BLOCKED: Finding = {
  verdict: "unfit",
  sinceMs: 0,
  symptoms: [{ kind: "pathBlocked", subject: "UDP 4789", detail: "", peerIds: ["n2", "n1"] }],
};
const CAUSE = "host-n3 cannot reach host-n1 and host-n2 on UDP 4789";

async function threeReplicas(): Promise<BoardScene> {
  const scene = new BoardScene(1, [node("n1"), node("n2"), node("n3")]);
  const engine = makeEngineDescription();
  await scene.setNode("n3", (old) => ({ ...old, description: { ...old.description!, engine } }));
  await scene.createService(webService(3));
  await scene.waitForRunning("web", 3);
  return scene;
}

function explained({ store }: BoardScene): string {
  return store.view((tx) => explainService(tx, "web", 0)).join("\n");
}

test.serial("sick host: the board, explain, metrics and the webhook name the cause", async (t) => {
  const scene = await threeReplicas();
  const samples = (): unknown =>
    scene.store.view((tx) => findingMetrics(tx.nodes.all(), 9)).flatMap((each) => each.samples);
  await scene.setNode("n3", (old) => withFinding(old, BLOCKED));
  const problems = await scene.problems();
  const notices = new Notices();
  notices.observe(problems, () => true, 0);

  t.like(problems, [{ title: CAUSE, tone: "failed" }]);
  t.regex(explained(scene), new RegExp(`${CAUSE}\\. It is unfit.* Open that port`));
  t.like(findingMetrics([], 9), [{ name: "skein_unfit_nodes" }, { name: "skein_node_fault" }]);
  t.is(notices.take(0)?.problem.title, CAUSE);
  t.like(samples(), [
    [{}, 1],
    [{ node: "host-n3", cause: "pathBlocked" }, 1],
  ]);

  await scene.setNode("n3", (old) => withFinding(old, { ...BLOCKED, returnsAtMs: 1 }));
  t.like(await scene.problems(), [
    { key: problems[0]!.key, title: "host-n3 is recovering", advice: undefined },
  ]);
  t.deepEqual(samples(), [[{}, 1]]);
});

test.serial("sick host: one that falls silent is one problem", async (t) => {
  const scene = await threeReplicas();
  await scene.setNode("n3", (old) => withFinding(old, BLOCKED));
  await scene.killNode("n3");

  t.like(await scene.problems(), [{ title: "host-n3 is down", consequences: [{ title: CAUSE }] }]);
});

test.serial("sick host: a global task that failed with it is no second problem", async (t) => {
  const scene = new BoardScene(1, [node("n1"), node("n2")]);
  await scene.createService(
    webService(0, { spec: { replicated: undefined, global: makeGlobalService() } }),
  );
  await scene.waitForRunning("web", 2);
  await scene.killNode("n2");
  await scene.sim.advance(10_000);
  const task = scene.tasks("web").find(({ nodeId }) => nodeId === "n2")!;
  const status = { ...task.status, state: TaskState.FAILED, err: "input/output error" };
  await scene.sim.finish(scene.store.update((tx) => tx.update("task", { ...task, status })));
  await scene.sim.advance(360_000);

  t.deepEqual(
    (await scene.problems()).map(({ key }) => key),
    ["down/n2"],
  );
});

test.serial("explain: a task whose container has stopped does not run", async (t) => {
  const scene = await threeReplicas();
  const task = scene.running("web")[0]!;
  const status = { ...task.status, err: CONTAINER_STOPPED };
  await scene.sim.finish(scene.store.update((tx) => tx.update("task", { ...task, status })));

  t.regex(explained(scene), /runs 2 of 3 replicas.*has stopped on host-n/s);
});
