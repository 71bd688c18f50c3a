import test from "ava";
import { Lab } from "../support/lab.ts";

/** Loses leader 1 after it has committed the promotion of 3. Only `informed` knows of the commit. */
function loseLeader(informed: bigint | undefined, longer: bigint): Lab {
  const lab = new Lab(3, { preVote: true, checkQuorum: true });
  const { raft } = lab.elect(1);
  lab.change(1, { kind: "addLearner", raftId: 3n });
  lab.settle();
  const index = raft.log.lastIndex + 1;
  lab.change(1, { kind: "addVoter", raftId: 3n });
  lab.collect(1);
  lab.propose(1, "extra");
  lab.collect(1);
  lab.filter = () => false;
  lab.settle();
  const { term } = raft.view();
  const unsent = lab.member(1).disk.entries.slice(-2);
  for (const to of [2n, 3n]) {
    const entries = unsent.slice(0, to === longer ? 2 : 1);
    const commitIndex = to === informed ? index : index - 1;
    const previous = { term, index: index - 1 };
    const append = { from: 1n, to, term, previous, entries, commitIndex };
    lab.member(Number(to)).raft.step({ type: "appendRequest", ...append });
  }
  lab.isolate(1);
  for (let tick = 0; tick < 200; tick++) {
    for (const id of [2, 3]) lab.tick(id, 1);
    lab.settle();
  }
  return lab;
}

const leadersOf = (lab: Lab): number[] =>
  [2, 3].filter((id) => lab.member(id).raft.view().role === "leader");

test("third voter: the old voter is elected if only the new one knows of the commit", (t) => {
  t.deepEqual(leadersOf(loseLeader(3n, 2n)), [2]);
});

test("third voter: the new voter is elected if only the old one knows of the commit", (t) => {
  t.deepEqual(leadersOf(loseLeader(2n, 3n)), [3]);
});

test("third voter: no leader is elected if no survivor knows of the commit", (t) => {
  t.deepEqual(leadersOf(loseLeader(undefined, 2n)), []);
});
