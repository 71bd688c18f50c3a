import test from "ava";
import { Prng } from "../../src/base/prng.ts";
import type { Problem } from "../../src/model/board/messages.ts";
import type { BoardState } from "../../src/model/board/state.ts";
import { TaskState, makeGlobalService } from "../../src/model/generated/types.ts";
import { WebhookRefusal, runWebhook } from "../../src/node/board/webhook.ts";
import { webService, withImage, withReplicas } from "../manager/support/cluster.ts";
import { node } from "../support/build.ts";
import { BoardScene, GIB, never, reserving } from "./scene.ts";

function contents({ nodes, services, tasks, byNode, byService }: BoardState): unknown {
  return [nodes, services, tasks, byNode, byService].map((map) => Object.fromEntries<unknown>(map));
}

test.serial(
  "board feed: after random changes, fast and stalled viewers match a new viewer",
  async (t) => {
    for (let seed = 1; seed <= 4; seed++) {
      const prng = new Prng(seed);
      const ids = ["n1", "n2", "n3"];
      const scene = new BoardScene(
        seed,
        ids.map((id) => node(id)),
      );
      const stallsMs = [0, 0, 0, 70_000];
      const [fast, stalled] = [scene.view(), scene.view(scene.board, () => stallsMs.shift() ?? 0)];
      await scene.createService(webService(4, { spec: reserving(2 * GIB) }));
      await scene.createService(webService(3, { id: "old" }));
      await scene.createService(
        webService(0, {
          id: "agent",
          spec: { replicated: undefined, global: makeGlobalService() },
        }),
      );
      scene.agents.exitState = () => (prng.unit() < 0.2 ? TaskState.FAILED : undefined);
      for (let step = 0; step < 25; step++) {
        await prng.pick([
          () => scene.killNode(prng.pick(ids)),
          () => scene.reviveNode(prng.pick(ids)),
          () => scene.updateService("web", withReplicas(prng.pick([0, 3, 14]))),
          () => scene.updateService(prng.pick(["web", "agent"]), withImage(`app:${step}`)),
        ])();
        await scene.sim.advance(prng.pick([10, 300, 3000]));
      }
      await scene.sim.finish(
        scene.store.update((tx) => {
          tx.remove("service", "old");
          tx.remove("node", "n3");
        }),
      );
      await scene.sim.advance(70_000);
      await scene.depose();
      await scene.sim.advance(1000);
      const fresh = scene.view(scene.openBoard());
      await scene.sim.advance(1000);

      t.is(fresh.state.services.size, 2);
      t.deepEqual(contents(fast.state), contents(fresh.state));
      t.deepEqual(contents(stalled.state), contents(fresh.state));
      t.deepEqual([fast.resets, stalled.resets], [1, 2]);
    }
  },
);

test.serial("board feed: a viewer receives a change within half a second", async (t) => {
  const scene = new BoardScene(1, [node("n1"), node("n2")]);
  const viewer = scene.view();
  await scene.sim.advance(5000);

  for (let round = 0; round < 10; round++) {
    const before = viewer.state.nodes.get("n2");
    await (round % 2 === 0 ? scene.killNode("n2") : scene.reviveNode("n2"));
    await scene.sim.advance(500);
    t.notDeepEqual(viewer.state.nodes.get("n2"), before, `round ${round}`);
    await scene.sim.advance(130 * round);
  }
});

test.serial("board feed: stops working soon after its last reader", async (t) => {
  const scene = new BoardScene(1, [node("n1")]);
  await scene.problems();
  await scene.sim.advance(31_000);
  let reads = 0;
  Object.defineProperty(scene, "members", { get: () => (reads++, []) });
  await scene.sim.advance(10_000);
  t.is(reads, 0);
  await scene.problems();
  t.true(reads > 0);
});

test.serial("webhook: retries, sends a lasting problem once, and skips a short one", async (t) => {
  const { sim, process } = new BoardScene(1, []);
  const problem = (key: string): Problem => ({
    key,
    tone: "failed",
    title: key,
    detail: "<!all>",
    output: ["secret"],
  });
  let problems = [problem("short"), problem("long")];
  const bodies: object[] = [];
  const send = async (body: object): Promise<void> => {
    if (bodies.push(body) === 1) throw new Error("The receiver is down");
  };
  void runWebhook(
    {
      clock: process.clock,
      log: process.log,
      read: async () => ({ cluster: "eu", problems, covers: () => true }),
      send,
    },
    never,
  );
  const hold = async (keys: readonly string[], ms: number): Promise<number> => {
    problems = keys.map(problem);
    await sim.advance(ms);
    return bodies.length;
  };

  t.is(await hold(["short", "long"], 2000), 0);
  t.is(await hold(["long"], 60_000), 2);
  t.like(bodies[1], { text: "eu: long. &lt;!all&gt;", key: "long" });
  t.notRegex(JSON.stringify(bodies), /secret/);
  await hold([], 20_000);
  t.is(await hold(["long"], 20_000), 2);
  t.is(await hold([], 310_000 + 30_000), 3);
  t.like(bodies[2], { text: "eu: Ended: long. It lasted 1 min.", key: "long", state: "ended" });
  t.is(await hold(["long"], 20_000), 4);
});

test.serial("webhook: Retry-After defers all problems, for at most an hour", async (t) => {
  const { sim, process } = new BoardScene(1, []);
  const { clock, log } = process;
  const problems = ["a", "b"].map((key): Problem => ({
    key,
    tone: "failed",
    title: key,
    detail: "",
  }));
  const headers = ["120", "999999"];
  const sentMs: number[] = [];
  const send = async (): Promise<void> => {
    const header = headers[sentMs.push(clock.monotonicMs()) - 1];
    if (header !== undefined) throw new WebhookRefusal("status 429", header);
  };
  void runWebhook(
    { clock, log, read: async () => ({ cluster: "eu", problems, covers: () => true }), send },
    never,
  );
  await sim.advance(3_800_000);

  t.deepEqual(
    sentMs.slice(1).map((ms, index) => Math.round((ms - sentMs[index]!) / 1000)),
    [120, 3600, 1],
  );
});
