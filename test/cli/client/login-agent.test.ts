import { once } from "node:events";
import { PassThrough } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import test from "ava";
import { loginAgent } from "../../../src/cli/client/remote/ssh-login.ts";

test("loginAgent: a connection that the daemon has closed closes too, and so leaves the pool", async (t) => {
  // Like a tunnel's connection, it is destroyed at its end, before its writing side has finished.
  const inner: PassThrough = new PassThrough().once("end", () => inner.destroy());
  const agent = loginAgent(true, { connect: () => Promise.resolve(inner), close: () => undefined });
  const outer = agent.createConnection({})!.resume();

  inner.push(null);
  await once(outer, "end");
  await nextTurn();

  t.true(outer.destroyed);
});
