import test from "ava";
import { Ticker, type Tick } from "../../../src/raft/driver/ticker.ts";
import type { SimProcess } from "../../simulator/process.ts";
import { Simulation } from "../../simulator/simulation.ts";

function setup(): { sim: Simulation; process: SimProcess; ticks: Tick[]; ticker: Ticker } {
  const sim = new Simulation(1);
  const process = sim.process("m1");
  const ticks: Tick[] = [];
  const { clock, log } = process;
  const ticker = new Ticker({ clock, log, tickMs: 50, electionTicks: 5 }, (tick) =>
    ticks.push(tick),
  );
  ticker.start();
  return { sim, process, ticks, ticker };
}

test.serial("Ticker: ticks once per interval", async (t) => {
  const { sim, ticks, ticker } = setup();
  await sim.advance(1000);
  t.is(ticks.length, 20);
  t.true(ticks.every(({ election, overslept }) => election && !overslept));
  ticker.stop();
  t.is(sim.pendingCount, 0);
});

test.serial("Ticker: a long pause produces a single tick, flagged as late", async (t) => {
  const { sim, process, ticks } = setup();
  await sim.advance(500);
  ticks.length = 0;
  process.pause();
  await sim.advance(3000);
  process.resume();
  await sim.advance(49);
  t.deepEqual(
    ticks.map(({ overslept }) => overslept),
    [true],
  );
});

test.serial(
  "Ticker: messages that arrived during a stall are handled before the tick",
  async (t) => {
    const { sim, process, ticks } = setup();
    await sim.advance(75);
    ticks.length = 0;
    const order: string[] = [];
    process.pause();
    sim.schedule(100, () => process.post(() => order.push(`message after ${ticks.length} ticks`)));
    await sim.advance(200);
    process.resume();
    await sim.advance(10);
    t.deepEqual(order, ["message after 0 ticks"]);
    t.is(ticks.length, 1);
  },
);

test.serial(
  "Ticker: a stall temporarily raises the election timeout but not the heartbeat interval",
  async (t) => {
    const { sim, ticks, ticker } = setup();
    await sim.advance(100);
    ticker.noteStall("disk", 100);
    t.is(ticker.factor, 1, "shorter than half an election timeout");
    ticker.noteStall("disk", 130);
    t.is(ticker.factor, 4);
    t.is(ticker.electionMs, 1000);
    ticks.length = 0;
    await sim.advance(2000);
    t.is(ticks.length, 40);
    t.is(ticks.filter(({ election }) => election).length, 10);
    ticker.noteStall("event loop", 100_000);
    t.is(ticker.factor, 8, "the factor is capped");
    await sim.advance(35_000);
    t.is(ticker.factor, 1);
  },
);

test.serial("Ticker: a minimum slows only the election timer, in whole multiples", async (t) => {
  const sim = new Simulation(1);
  const { clock, log } = sim.process("m1");
  let minMs = 499;
  const ticks: Tick[] = [];
  const options = { clock, log, tickMs: 50, electionTicks: 5, minElectionMs: () => minMs };
  const ticker = new Ticker(options, (tick) => ticks.push(tick));
  t.is(ticker.electionMs, 250);

  minMs = 5000;
  ticker.start();
  await sim.advance(5000);
  ticker.stop();

  t.is(ticker.electionMs, 5000);
  t.deepEqual([ticks.length, ticks.filter(({ election }) => election).length], [100, 5]);
});

test.serial(
  "Ticker: recurring stalls log one warning an hour, and one for a longer stall",
  async (t) => {
    const { sim, ticker } = setup();
    const logged: (number | undefined)[] = [];
    sim.logBook.onLine(({ level, fields }) => level !== "debug" && logged.push(fields.durationMs));
    for (let minute = 0; minute < 70; minute++) {
      ticker.noteStall("disk", minute === 3 ? 900 : 200 + minute);
      await sim.advance(60_001);
    }
    t.deepEqual(logged, [200, 900, 263]);
  },
);

test.serial("Ticker: deferred ticks share one timer, and none is lost or early", async (t) => {
  const { sim, process, ticks, ticker } = setup();
  ticker.defer(3);
  await sim.advance(120);
  t.is(ticks.length, 0);
  ticker.catchUp();
  t.is(ticks.length, 2);
  await sim.advance(80);
  t.deepEqual(
    ticks.map(({ deferred }) => deferred),
    [true, true, true, false],
  );
  t.is(process.clock.wakeUps, 1);
});

test.serial("Ticker: deferring after a stall neither hides it nor adds ticks", async (t) => {
  const { sim, process, ticks, ticker } = setup();
  ticker.defer(2);
  process.pause();
  await sim.advance(3000);
  ticker.catchUp();
  ticker.defer(2);
  process.resume();
  await sim.advance(10);
  t.deepEqual(
    ticks.map(({ overslept }) => overslept),
    [false, false, true],
  );
  t.is(ticker.factor, 8);
});
