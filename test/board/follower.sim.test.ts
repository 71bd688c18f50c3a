import test from "ava";
import {
  RaftMemberStatus_Reachability,
  makeGetNodeResponse,
  makeManagerStatus,
} from "../../src/model/generated/types.ts";
import { serve } from "../../src/system/rpc.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { node } from "../support/build.ts";
import { BoardScene, member, never } from "./scene.ts";

const { REACHABLE, UNREACHABLE } = RaftMemberStatus_Reachability;

/** Opens the board on a follower. The leader lists n3 as unreachable, after `delayMs` per call. */
async function firstOverview(delayMs: number): Promise<{ keys: string[]; waitedMs: number }> {
  const scene = new BoardScene(1, [node("n1"), node("n2"), node("n3")]);
  const { clock } = scene.process;
  scene.members = [member("n1"), member("n2", { leader: true }), member("n3")];
  const getNode = serve(ControlService.GetNode, async ({ nodeId }, { signal }) => {
    await clock.sleep(delayMs, signal);
    signal.throwIfAborted();
    const reachability = nodeId === "n3" ? UNREACHABLE : REACHABLE;
    const managerStatus = makeManagerStatus({ reachability });
    return makeGetNodeResponse({ node: { ...node(nodeId), managerStatus } });
  });
  const startMs = clock.monotonicMs();
  const { summary } = await scene.sim.finish(scene.openBoard([getNode]).overview(never));
  return { keys: summary.problems.map(({ key }) => key), waitedMs: clock.monotonicMs() - startMs };
}

test.serial(
  "board: a follower's first overview shows a manager that does not replicate",
  async (t) => {
    t.true((await firstOverview(100)).keys.includes("quorum"));
  },
);

test.serial(
  "board: a follower's first overview waits at most 2 s for a silent leader",
  async (t) => {
    t.true((await firstOverview(60_000)).waitedMs <= 2000);
  },
);
