import test from "ava";
import * as fc from "fast-check";
import {
  confStateOf,
  configurationOf,
  isJoint,
  membersOf,
  type Configuration,
} from "../../../src/raft/core/membership.ts";
import { isJointQuorum, type Voters } from "../../../src/raft/core/quorum.ts";
import {
  LEAVE_JOINT,
  nextConfiguration,
  type JointChange,
  type MembershipChange,
} from "../../../src/raft/core/reconfiguration.ts";
import { holds } from "../../support/properties.ts";

const IDS = [1n, 2n, 3n, 4n, 5n];
const singleChange: fc.Arbitrary<MembershipChange> = fc.record({
  kind: fc.constantFrom("addVoter", "addLearner", "remove", "update"),
  raftId: fc.constantFrom(0n, ...IDS),
});
const joint: fc.Arbitrary<JointChange> = fc.record({
  transition: fc.constantFrom("auto", "implicit", "explicit"),
  changes: fc.array(singleChange, { maxLength: 4 }),
});
const changes = fc.array(fc.oneof(singleChange, joint, fc.constant(LEAVE_JOINT)), {
  maxLength: 12,
});

const applyChanges = (
  conf: Parameters<typeof configurationOf>[0],
  ...steps: (MembershipChange | JointChange)[]
): Configuration =>
  steps.reduce((from, change) => {
    const next = nextConfiguration(from, change);
    if (!next.ok) throw new Error(next.error);
    return next.value;
  }, configurationOf(conf));

/** True if `a` and `b` have disjoint quorums. */
function haveDisjointQuorums(a: Voters, b: Voters): boolean {
  for (let bits = 0; bits < 2 ** IDS.length; bits++) {
    const inside = (id: bigint): boolean => (bits >> (Number(id) - 1)) % 2 === 1;
    if (isJointQuorum(a, inside) && isJointQuorum(b, (id) => !inside(id))) return true;
  }
  return false;
}

test("nextConfiguration: consecutive configurations never have disjoint quorums", async (t) => {
  await holds(
    t,
    fc.property(changes, (steps) => {
      let from = configurationOf({ voters: [1n, 2n, 3n] });
      for (const step of steps) {
        const next = nextConfiguration(from, step);
        if (!next.ok) continue;
        if (haveDisjointQuorums(from, next.value)) return false;
        from = next.value;
      }
      return true;
    }),
    500,
  );
});

test("nextConfiguration: no member is both voter and learner, and one voter always remains", async (t) => {
  await holds(
    t,
    fc.property(changes, (steps) => {
      let from = configurationOf({ voters: [1n, 2n, 3n] });
      for (const step of steps) {
        const next = nextConfiguration(from, step);
        if (!next.ok) continue;
        from = next.value;
        const { voters, outgoing, learners, learnersNext } = from;
        const wrong =
          voters.size === 0 ||
          [...learners].some((id) => voters.has(id) || outgoing.has(id)) ||
          [...learnersNext].some((id) => voters.has(id) || !outgoing.has(id)) ||
          (!isJoint(from) && (learnersNext.size > 0 || from.autoLeave)) ||
          voters.has(0n);
        if (wrong) return false;
      }
      return true;
    }),
    500,
  );
});

test("nextConfiguration: a configuration restored from a snapshot behaves like the original", async (t) => {
  await holds(
    t,
    fc.property(changes, (steps) => {
      let direct = configurationOf({ voters: [1n, 2n, 3n] });
      let restored = direct;
      for (const step of steps) {
        const a = nextConfiguration(direct, step);
        const b = nextConfiguration(restored, step);
        if (a.ok !== b.ok) return false;
        if (a.ok) direct = a.value;
        if (b.ok) restored = configurationOf(confStateOf(b.value));
      }
      return fc.stringify(confStateOf(direct)) === fc.stringify(confStateOf(restored));
    }),
  );
});

test("nextConfiguration: changing several voters enters a joint state", (t) => {
  const swap: JointChange = {
    transition: "auto",
    changes: [
      { kind: "addVoter", raftId: 4n },
      { kind: "remove", raftId: 1n },
    ],
  };
  const intermediate = applyChanges({ voters: [1n, 2n, 3n] }, swap);
  t.deepEqual(confStateOf(intermediate), {
    voters: [2n, 3n, 4n],
    outgoing: [1n, 2n, 3n],
    autoLeave: true,
  });
  t.deepEqual(membersOf(intermediate), [1n, 2n, 3n, 4n]);
  t.deepEqual(confStateOf(applyChanges(confStateOf(intermediate), LEAVE_JOINT)), {
    voters: [2n, 3n, 4n],
  });
});

test("nextConfiguration: a demoted voter becomes a learner only after the joint state ends", (t) => {
  const demote: JointChange = {
    transition: "explicit",
    changes: [{ kind: "addLearner", raftId: 3n }],
  };
  const intermediate = applyChanges({ voters: [1n, 2n, 3n] }, demote);
  t.deepEqual(confStateOf(intermediate), {
    voters: [1n, 2n],
    outgoing: [1n, 2n, 3n],
    learnersNext: [3n],
  });
  t.deepEqual(confStateOf(applyChanges(confStateOf(intermediate), LEAVE_JOINT)), {
    voters: [1n, 2n],
    learners: [3n],
  });
});

test("nextConfiguration: rejects invalid changes with a reason", (t) => {
  const simple = configurationOf({ voters: [1n] });
  const jointConfiguration = configurationOf({ voters: [1n], outgoing: [1n, 2n] });
  const unfinished = "an earlier change is not finished: the membership is joint";
  for (const [from, change, reason] of [
    [simple, LEAVE_JOINT, "there is no joint membership to leave"],
    [simple, { kind: "remove", raftId: 1n }, "it would remove the last voter"],
    [simple, { kind: "addLearner", raftId: 1n }, "it would remove the last voter"],
    [jointConfiguration, { kind: "addVoter", raftId: 3n }, unfinished],
    [jointConfiguration, { transition: "explicit", changes: [] }, unfinished],
    [
      configurationOf({ voters: [] }),
      { transition: "implicit", changes: [{ kind: "addVoter", raftId: 1n }] },
      "the current membership has no voters",
    ],
  ] as const) {
    t.deepEqual(nextConfiguration(from, change), { ok: false, error: reason });
  }
});
