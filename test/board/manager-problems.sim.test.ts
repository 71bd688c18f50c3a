import test from "ava";
import { node } from "../support/build.ts";
import { BoardScene, member, never } from "./scene.ts";

test.serial("board: counts spare managers, and offers no command without a leader", async (t) => {
  const scene = new BoardScene(1, [node("n1"), node("n2"), node("n3")]);
  scene.members.push(
    member("n2"),
    member("n3"),
    member("n4", { learner: true }),
    member("n5", { learner: true }),
  );
  t.regex(
    (await scene.sim.finish(scene.board.overview(never))).summary.detail,
    /can lose one manager/,
  );

  scene.members[2] = member("n3", { reachable: false });
  t.like(await scene.problems(), [{ key: "quorum", isPlanned: true }], "it may only restart");
  await scene.killNode("n3");
  t.like(await scene.problems(), [
    { key: "down/n3", consequences: [{ title: "The cluster cannot lose another manager" }] },
  ]);

  scene.members[0] = member("n1");
  t.like(await scene.problems(), [{ key: "no-leader" }, { key: "down/n3", command: undefined }]);
});

test.serial(
  "board: names both addresses of a manager that moved and does not replicate",
  async (t) => {
    const scene = new BoardScene(1, [node("n1"), node("n2"), node("n3")]);
    await scene.setNode("n3", (old) => ({ ...old, status: { ...old.status, addr: "10.0.0.33" } }));
    const address = "10.0.0.3:2377";
    scene.members = [member("n1", { leader: true }), member("n2"), member("n3", { address })];
    t.deepEqual(await scene.problems(), [], "a NAT is not a problem");

    scene.members[2] = member("n3", { address, replicating: false });
    t.like(await scene.problems(), [
      { detail: "The managers call it at 10.0.0.3:2377, but it connects from 10.0.0.33." },
      { key: "quorum", command: undefined },
    ]);
  },
);
