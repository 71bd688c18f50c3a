import test from "ava";
import { Ticker, type Tick } from "../../../src/raft/driver/ticker.ts";
import type { SimProcess } from "../../sim/process.ts";
import { Simulation } from "../../sim/simulation.ts";

function bench(): { sim: Simulation; process: SimProcess; beats: Tick[]; pacer: Ticker } {
  const sim = new Simulation(1);
  const process = sim.process("m1");
  const beats: Tick[] = [];
  const { clock, log } = process;
  const pacer = new Ticker({ clock, log, tickMs: 50, electionTicks: 5 }, (beat) =>
    beats.push(beat),
  );
  pacer.start();
  return { sim, process, beats, pacer };
}

test.serial("Ticker: ticks once per interval", async (t) => {
  const { sim, beats, pacer } = bench();
  await sim.advance(1000);
  t.is(beats.length, 20);
  t.true(beats.every(({ election, overslept }) => election && !overslept));
  pacer.stop();
  t.is(sim.pendingCount, 0);
});

test.serial("Ticker: a long pause produces a single tick, flagged as late", async (t) => {
  const { sim, process, beats } = bench();
  await sim.advance(500);
  beats.length = 0;
  process.pause();
  await sim.advance(3000);
  process.resume();
  await sim.advance(49);
  t.deepEqual(
    beats.map(({ overslept }) => overslept),
    [true],
  );
});

test.serial(
  "Ticker: messages that arrived during a stall are handled before the tick",
  async (t) => {
    const { sim, process, beats } = bench();
    await sim.advance(75);
    beats.length = 0;
    const order: string[] = [];
    process.pause();
    sim.schedule(100, () => process.post(() => order.push(`message after ${beats.length} beats`)));
    await sim.advance(200);
    process.resume();
    await sim.advance(10);
    t.deepEqual(order, ["message after 0 beats"]);
    t.is(beats.length, 1);
  },
);

test.serial(
  "Ticker: a stall temporarily raises the election timeout but not the heartbeat interval",
  async (t) => {
    const { sim, beats, pacer } = bench();
    await sim.advance(100);
    pacer.noteStall("disk", 100);
    t.is(pacer.factor, 1, "shorter than half an election timeout");
    pacer.noteStall("disk", 130);
    t.is(pacer.factor, 4);
    t.is(pacer.electionMs, 1000);
    beats.length = 0;
    await sim.advance(2000);
    t.is(beats.length, 40);
    t.is(beats.filter(({ election }) => election).length, 10);
    pacer.noteStall("event loop", 100_000);
    t.is(pacer.factor, 8, "not without end");
    await sim.advance(35_000);
    t.is(pacer.factor, 1);
  },
);
