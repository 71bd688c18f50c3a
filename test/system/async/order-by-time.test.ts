import test from "ava";
import {
  MAX_HELD_BYTES,
  orderByTime,
  type TimedLine,
} from "../../../src/system/async/order-by-time.ts";
import { Simulation } from "../../simulator/simulation.ts";

const NEVER = new AbortController().signal;
const LINE_BYTES = 16 << 10;
const HELD_LINES = MAX_HELD_BYTES / LINE_BYTES;

/** "b7" is a line of the source b at second 7. "b+" continues that source's line. */
function line(value: string): TimedLine<string> {
  const seconds = Number(value.slice(1));
  const at = Number.isNaN(seconds) ? undefined : { seconds, nanos: 0 };
  return { value, source: value.charAt(0), at, bytes: LINE_BYTES };
}

/** A number is a pause in milliseconds. `lag` is the most lines that were held at once. */
function read(script: readonly (string | number | Error)[]) {
  const sim = new Simulation(1);
  const { clock } = sim.process("reader");
  const state = { printed: [] as string[], lag: 0 };
  async function* lines(): AsyncGenerator<TimedLine<string>> {
    for (const [index, step] of script.entries()) {
      state.lag = Math.max(state.lag, index - state.printed.length);
      if (step instanceof Error) throw step;
      if (typeof step === "number") await clock.sleep(step, NEVER);
      else yield line(step);
    }
  }
  const reading = (async () => {
    for await (const value of orderByTime(lines(), clock)) state.printed.push(value);
  })().catch((error: unknown) => void state.printed.push(String(error)));
  return { sim, state, done: () => sim.finish(reading).then(() => state) };
}

const numbered = (source: string, count: number, secondOf: (index: number) => number): string[] =>
  Array.from({ length: count }, (_, index) => `${source}${secondOf(index)}`);

test("orderByTime: sorts the lines of a slow source between the others", async (t) => {
  const { printed } = await read(["a2", "a4", 9000, "b1", 9000, "b3"]).done();

  t.deepEqual(printed, ["b1", "a2", "b3", "a4"]);
});

test("orderByTime: a source keeps its order when its clock jumps back", async (t) => {
  const { printed } = await read(["a5", "a1", "a7", "b3", "b6"]).done();

  t.deepEqual(printed, ["b3", "a5", "a1", "b6", "a7"]);
});

test("orderByTime: the chunks of a line stay together", async (t) => {
  const { printed } = await read(["a1", "b1", "a+", "b+", "a+"]).done();

  t.deepEqual(printed, ["a1", "a+", "a+", "b1", "b+"]);
});

test("orderByTime: a large log is held in part, and ends with its newest lines", async (t) => {
  const count = 4 * HELD_LINES;
  const [a, b] = [numbered("a", count, (i) => 2 * i + 2), numbered("b", count, (i) => 2 * i + 1)];

  const { printed, lag } = await read(["c99999", ...a, ...b]).done();

  const sorted = [...b.flatMap((each, index) => [each, a[index]]), "c99999"];
  const sure = Math.floor(0.45 * HELD_LINES);
  t.true(lag <= HELD_LINES);
  t.deepEqual(printed.slice(-sure), sorted.slice(-sure));
  for (const own of [a, b])
    t.deepEqual(
      printed.filter((each) => own.includes(each)),
      own,
    );
});

test("orderByTime: a line without an end does not fill the memory", async (t) => {
  const chunks = Array.from({ length: 3 * HELD_LINES }, () => "a+");

  const { printed, lag } = await read(["b1", "a2", ...chunks]).done();

  t.true(lag <= HELD_LINES);
  t.is(printed.length, chunks.length + 2);
});

test("orderByTime: while a source hangs, only the newest line is held", async (t) => {
  const { sim, state, done } = read(["a2", "a4", "b3", 20_000, "c1"]);

  await sim.advance(11_000);
  t.deepEqual(state.printed, ["a2", "b3"]);

  t.deepEqual((await done()).printed, ["a2", "b3", "c1", "a4"]);
});

test("orderByTime: a failure follows the lines that have arrived", async (t) => {
  const { printed } = await read(["a2", "b1", new Error("lost")]).done();

  t.deepEqual(printed, ["b1", "a2", "Error: lost"]);
});
