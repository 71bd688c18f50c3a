import test from "ava";
import { ProposalBatcher } from "../../../src/raft/driver/proposal-batcher.ts";
import { Simulation } from "../../sim/simulation.ts";

function bench(): { sim: Simulation; gatherer: ProposalBatcher; woken: () => number } {
  const sim = new Simulation(1);
  let woken = 0;
  const gatherer = new ProposalBatcher(sim.process("m1").clock, () => woken++);
  return { sim, gatherer, woken: () => woken };
}

test.serial("ProposalBatcher: a single caller never waits", async (t) => {
  const { sim, gatherer } = bench();
  for (let index = 1; index < 20; index++) {
    t.false(gatherer.shouldWait(1, index - 1));
    gatherer.appended(index);
    await sim.advance(1);
  }
});

test.serial("ProposalBatcher: proposals wait while the previous batch is uncommitted", (t) => {
  const { gatherer } = bench();
  gatherer.appended(10);
  t.true(gatherer.shouldWait(1, 9));
  t.false(gatherer.shouldWait(2, 10), "committed, and all who were there are here");
});

test.serial(
  "ProposalBatcher: a batch waits until it reaches the recent peak of callers",
  async (t) => {
    const { sim, gatherer } = bench();
    t.false(gatherer.shouldWait(16, 0));
    gatherer.appended(16);
    await sim.advance(1);
    t.true(gatherer.shouldWait(3, 16), "of sixteen who were answered three are back");
    t.true(gatherer.shouldWait(15, 16));
    t.false(gatherer.shouldWait(16, 16));
  },
);

test.serial("ProposalBatcher: the peak of callers expires after two windows", async (t) => {
  const { sim, gatherer } = bench();
  t.false(gatherer.shouldWait(16, 0));
  gatherer.appended(16);
  await sim.advance(60);
  t.true(gatherer.shouldWait(1, 16));
  await sim.advance(60);
  t.false(gatherer.shouldWait(1, 16));
});

test.serial("ProposalBatcher: a full batch does not wait", (t) => {
  const { gatherer } = bench();
  gatherer.appended(10);
  t.true(gatherer.shouldWait(255, 9));
  t.false(gatherer.shouldWait(256, 9));
});

test.serial("ProposalBatcher: calls wake once when the delay expires", async (t) => {
  const { sim, gatherer, woken } = bench();
  gatherer.appended(10);
  t.true(gatherer.shouldWait(1, 9));
  t.true(gatherer.shouldWait(2, 9));
  await sim.advance(1);
  t.is(woken(), 0);
  await sim.advance(2);
  t.is(woken(), 1);
  t.false(gatherer.shouldWait(2, 9));
});

test.serial("ProposalBatcher: each new proposal extends the delay", async (t) => {
  const { sim, gatherer, woken } = bench();
  t.false(gatherer.shouldWait(16, 0));
  gatherer.appended(16);
  t.true(gatherer.shouldWait(1, 16));
  await sim.advance(1.5);
  t.true(gatherer.shouldWait(2, 16));
  await sim.advance(1);
  t.is(woken(), 1);
  t.true(gatherer.shouldWait(2, 16), "woken by the timer of the first, and looks again");
  await sim.advance(1);
  t.false(gatherer.shouldWait(2, 16));
});

test.serial("ProposalBatcher: the total delay is at most 8 ms", async (t) => {
  const { sim, gatherer } = bench();
  t.false(gatherer.shouldWait(16, 0));
  gatherer.appended(16);
  let waitedMs = 0;
  for (let count = 1; gatherer.shouldWait(count, 16); count++) {
    await sim.advance(1);
    waitedMs++;
  }
  t.is(waitedMs, 8);
});

test.serial("ProposalBatcher: stop cancels the timer", async (t) => {
  const { sim, gatherer, woken } = bench();
  gatherer.appended(10);
  t.true(gatherer.shouldWait(1, 9));
  gatherer.stop();
  await sim.advance(10);
  t.is(woken(), 0);
});
