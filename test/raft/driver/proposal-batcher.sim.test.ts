import test from "ava";
import { ProposalBatcher } from "../../../src/raft/driver/proposal-batcher.ts";
import { Simulation } from "../../simulator/simulation.ts";

function setup(): { sim: Simulation; batcher: ProposalBatcher; wakeCount: () => number } {
  const sim = new Simulation(1);
  let wakeCount = 0;
  const batcher = new ProposalBatcher(sim.process("m1").clock, () => wakeCount++);
  return { sim, batcher, wakeCount: () => wakeCount };
}

test.serial("ProposalBatcher: a single caller never waits", async (t) => {
  const { sim, batcher } = setup();
  for (let index = 1; index < 20; index++) {
    t.false(batcher.shouldWait(1, index - 1));
    batcher.appended(index);
    await sim.advance(1);
  }
});

test.serial("ProposalBatcher: proposals wait while the previous batch is uncommitted", (t) => {
  const { batcher } = setup();
  batcher.appended(10);
  t.true(batcher.shouldWait(1, 9));
  t.false(batcher.shouldWait(2, 10), "committed, and the peak is reached");
});

test.serial(
  "ProposalBatcher: a batch waits until it reaches the recent peak of callers",
  async (t) => {
    const { sim, batcher } = setup();
    t.false(batcher.shouldWait(16, 0));
    batcher.appended(16);
    await sim.advance(1);
    t.true(batcher.shouldWait(3, 16), "only 3 of 16 callers have proposed again");
    t.true(batcher.shouldWait(15, 16));
    t.false(batcher.shouldWait(16, 16));
  },
);

test.serial("ProposalBatcher: the peak of callers expires after two windows", async (t) => {
  const { sim, batcher } = setup();
  t.false(batcher.shouldWait(16, 0));
  batcher.appended(16);
  await sim.advance(60);
  t.true(batcher.shouldWait(1, 16));
  await sim.advance(60);
  t.false(batcher.shouldWait(1, 16));
});

test.serial("ProposalBatcher: a full batch does not wait", (t) => {
  const { batcher } = setup();
  batcher.appended(10);
  t.true(batcher.shouldWait(255, 9));
  t.false(batcher.shouldWait(256, 9));
});

test.serial("ProposalBatcher: calls wake once when the delay expires", async (t) => {
  const { sim, batcher, wakeCount } = setup();
  batcher.appended(10);
  t.true(batcher.shouldWait(1, 9));
  t.true(batcher.shouldWait(2, 9));
  await sim.advance(1);
  t.is(wakeCount(), 0);
  await sim.advance(2);
  t.is(wakeCount(), 1);
  t.false(batcher.shouldWait(2, 9));
});

test.serial("ProposalBatcher: each new proposal extends the delay", async (t) => {
  const { sim, batcher, wakeCount } = setup();
  t.false(batcher.shouldWait(16, 0));
  batcher.appended(16);
  t.true(batcher.shouldWait(1, 16));
  await sim.advance(1.5);
  t.true(batcher.shouldWait(2, 16));
  await sim.advance(1);
  t.is(wakeCount(), 1);
  t.true(batcher.shouldWait(2, 16), "the second proposal extended the delay");
  await sim.advance(1);
  t.false(batcher.shouldWait(2, 16));
});

test.serial("ProposalBatcher: the total delay is at most 8 ms", async (t) => {
  const { sim, batcher } = setup();
  t.false(batcher.shouldWait(16, 0));
  batcher.appended(16);
  let waitedMs = 0;
  for (let count = 1; batcher.shouldWait(count, 16); count++) {
    await sim.advance(1);
    waitedMs++;
  }
  t.is(waitedMs, 8);
});

test.serial("ProposalBatcher: stop cancels the timer", async (t) => {
  const { sim, batcher, wakeCount } = setup();
  batcher.appended(10);
  t.true(batcher.shouldWait(1, 9));
  batcher.stop();
  await sim.advance(10);
  t.is(wakeCount(), 0);
});
