import test from "ava";
import { ApiScene } from "./support/api-scene.ts";
import { MalformedClient, faultOf } from "./support/malformed-client.ts";
import { BODY_ROUTES, REPORTED, malformedRequests } from "./support/malformed-requests.ts";

const COUNT = Number(process.env["SKEIN_REQUESTS"] ?? 300);
/** Status from `checkedRoutes` for a schema violation, which is expected here. */
const NOT_AS_DESCRIBED = 599;

test("malformed requests: each succeeds or gets a 4xx", async (t) => {
  await using scene = await ApiScene.managing();
  const client = new MalformedClient(scene.socket, "own");
  await client.prepare();

  const seed = Number(process.env["SEED"] ?? 1);
  const faults: string[] = [];
  for (const request of [...REPORTED, ...malformedRequests(seed, COUNT)]) {
    const answer = await client.send(request);
    const fault = answer.status === NOT_AS_DESCRIBED ? undefined : faultOf(request, answer);
    if (fault !== undefined) faults.push(`SEED=${seed}: ${fault}`);
  }

  t.deepEqual(faults, []);
});

test("malformed requests: cover every route that reads a body", (t) => {
  const paths = malformedRequests(1, COUNT).map(({ method, path }) => `${method} ${path}`);

  t.true(BODY_ROUTES.length >= 10);
  t.deepEqual(
    [...new Set(paths)].toSorted(),
    BODY_ROUTES.map(({ method, path }) => `${method} ${path}`).toSorted(),
  );
});
