import test from "ava";
import { webService } from "../manager/support/cluster.ts";
import { node } from "../support/build.ts";
import { mounting } from "../support/volumes.ts";
import { BoardScene, never } from "./scene.ts";

/** The scene's cluster predates homes. Returns the id of the database's node. */
async function withDatabase(labels = {}): Promise<readonly [BoardScene, string]> {
  const scene = new BoardScene(1, [node("n1"), node("n2")]);
  await scene.createService(
    webService(1, { id: "db", spec: mounting("db", ["data"], { labels }) }),
  );
  await scene.waitForRunning("db", 1);
  return [scene, scene.tasks("db")[0]!.nodeId];
}

test.serial("board: without homes, it names the services at risk and the command", async (t) => {
  const [scene] = await withDatabase();

  t.like(await scene.problems(), [
    {
      title: "1 service may restart without data",
      detail: "On another node, a task would get an empty volume: db.",
      command: "skein swarm update --volumes home",
    },
  ]);
});

test.serial("board: a database waits for its home, before and after the patience", async (t) => {
  const [scene, home] = await withDatabase({ "skein.volumes": "home" });
  t.deepEqual(await scene.problems(), []);

  await scene.killNode(home);
  t.regex((await scene.problems())[0]!.consequences![0]!.detail, /It can run on no other node/);
  await scene.sim.advance(40_000);

  const [problem] = await scene.problems();
  t.regex(problem!.consequences![0]!.detail, /^One task has waited .* for the data on host-n\d\.$/);
  t.like(problem!.procedures, [{ condition: "If it will return" }, { condition: "If it is lost" }]);
});

test.serial("board: the plan of a drain does not move a database off its home", async (t) => {
  const [scene, home] = await withDatabase({ "skein.volumes": "home" });

  const { moves } = await scene.sim.finish(scene.board.plan({ kind: "drain", id: home }, never));

  t.is(moves.length, 1);
  t.regex(moves[0]!.reason!, /^volume data is on host-n\d, which is drained/);
});

test.serial("board: a drain that could not move the volumes shows its reason", async (t) => {
  const { spec, ...rest } = node("n1");
  const annotations = { ...spec.annotations, labels: { "skein.move-volumes.error": "no room" } };
  const scene = new BoardScene(1, [{ ...rest, spec: { ...spec, annotations } }]);
  await scene.createService(webService(0));

  t.like(await scene.problems(), [{ detail: "The drain has stopped: no room." }]);
});
