import test from "ava";
import { ttyLines } from "../../src/cli/logs/tty-lines.ts";

const [FIRST, SECOND] = ["2026-01-02T13:23:37.000000001Z", "2026-01-02T13:23:38.000000002Z"];
const DETAILS = "com.docker.swarm.node.id=n,com.docker.swarm.task.id=t,env=1";
/** A prompt without a newline, then another task's line that has a time of its own. */
const STREAM = Buffer.from(`${FIRST} ${DETAILS} / # ${SECOND} ${DETAILS} ${FIRST} café\r\nError`);

async function linesOf(size: number, timestamps: boolean): Promise<unknown[]> {
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < STREAM.length; at += size) yield STREAM.subarray(at, at + size);
  }
  const lines = [];
  for await (const { time, bytes } of ttyLines(chunks(), { timestamps }))
    lines.push([time, Buffer.from(bytes).toString()]);
  return lines;
}

test("ttyLines: removes only the daemon's prefixes, wherever the chunks end", async (t) => {
  for (const size of [1, 7, STREAM.length]) {
    t.deepEqual(await linesOf(size, false), [
      [FIRST, "/ # "],
      [SECOND, `${FIRST} café\r\n`],
      [undefined, "Error"],
    ]);
  }
  t.deepEqual((await linesOf(7, true))[0], [FIRST, `${FIRST} / # `]);
});
