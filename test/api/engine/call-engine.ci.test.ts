import test from "ava";
import { callEngine } from "../../../src/api/engine/call-engine.ts";
import { LocalEngine } from "../../../src/api/engine/local-engine.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { StandInEngine } from "../support/stand-in-engine.ts";

test("callEngine: a successful response that is not JSON is an error", async (t) => {
  await using server = await StandInEngine.open("1.47");
  server.handler = (_, response) => response.end('[{"Name":');
  const engine = new LocalEngine(server.socket, realClock);
  const request = { method: "GET", url: "/networks", signal: new AbortController().signal };

  await t.throwsAsync(callEngine(engine, request), {
    message: /^Cannot understand the Docker Engine/,
  });
});
