import test from "ava";
import { realClock } from "../../../../src/system/real/clock.ts";
import { DockerHttp } from "../../../../src/worker/engine/docker/docker-http.ts";
import { StandInEngine } from "../../../api/support/stand-in-engine.ts";

const NEVER = new AbortController().signal;
const UNREADABLE = { code: "unavailable", message: /^Cannot understand / };

async function answering<T>(body: string, action: (http: DockerHttp) => Promise<T>): Promise<T> {
  await using server = await StandInEngine.open("1.45");
  server.handler = (_, response) => response.end(body);
  const http = new DockerHttp({ socketPath: server.socket, clock: realClock });
  return await action(http).finally(() => http.close());
}

test("DockerHttp: a listing that is not a JSON list is an error, not an empty list", async (t) => {
  for (const path of ["/networks?filters=x", "/containers/json"]) {
    const list = (body: string): Promise<unknown[]> =>
      answering(body, async (http) => (await http.call({ path }, NEVER)).items());
    for (const body of ["", '[{"Id":"a"', "<html>", "{}"])
      await t.throwsAsync(list(body), UNREADABLE, body);
    for (const body of ["[]", "null\n"]) t.deepEqual(await list(body), []);
  }
});

test("DockerHttp: only a mutation may have an empty response", async (t) => {
  const path = "/containers/a";
  await t.notThrowsAsync(answering("", (http) => http.change({ method: "DELETE", path }, NEVER)));
  await t.throwsAsync(
    answering("", (http) => http.call({ path }, NEVER)),
    UNREADABLE,
  );
});

test("DockerHttp: an unreadable event ends the stream with an error", async (t) => {
  const types: string[] = [];
  const following = answering('{"Type":"network"}\n{"Ty\n', async (http) => {
    for await (const event of await http.stream({ path: "/events" }, NEVER))
      types.push(event.at("Type").text());
  });

  await t.throwsAsync(following, UNREADABLE);
  t.deepEqual(types, ["network"]);
});
