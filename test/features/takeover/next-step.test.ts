import test from "ava";
import { nextStep, type Step } from "../../../src/features/takeover/core/next-step.ts";
import type { Program, SwarmView } from "../../../src/features/takeover/core/observed.ts";

/** Returns the next step of a worker that leaves `agent`, and whose socket has not moved. */
function leaving(agent: Program, view: Pick<SwarmView, "isHeld" | "live">): Step {
  const leader = { nodeId: "m", raftId: "1", address: "", isLeader: true, isReachable: true };
  return nextStep(agent === "skein" ? "docker" : "skein", {
    agent,
    record: view.isHeld ? "saved" : "none",
    pilot: undefined,
    isLocked: false,
    isSocketPending: true,
    swarm: {
      ...{ nodeId: "w", isManager: false, connected: agent, engineCount: 0 },
      ...{ waiting: [], started: [], errors: [], pilots: [], dependents: [] },
      members: [{ ...leader, kind: "skein" }],
      ...view,
    },
  });
}

test("nextStep: the socket moves only while skeind runs no task", (t) => {
  t.like(leaving("docker", { isHeld: false, live: ["web"] }), { action: "moveSocket" });
  t.like(leaving("skein", { isHeld: false, live: ["web"] }), { action: "hold" });
  t.like(leaving("skein", { isHeld: true, live: ["web"] }), { awaited: "stopped" });
  t.like(leaving("skein", { isHeld: true, live: [] }), { action: "moveSocket" });
});
