import type { ServerResponse } from "node:http";
import test, { type ExecutionContext } from "ava";
import { makeServiceImage } from "../../../../src/model/generated/types.ts";
import { STORE_HOST } from "../../../../src/model/images/reference.ts";
import type { Clock } from "../../../../src/system/clock.ts";
import { realClock } from "../../../../src/system/real/clock.ts";
import { ImagePulls } from "../../../../src/worker/engine/create/image-pulls.ts";
import { pullOrCopy } from "../../../../src/worker/engine/create/kept-copies.ts";
import { DockerHttp } from "../../../../src/worker/engine/docker/docker-http.ts";
import { StandInEngine } from "../../../api/support/stand-in-engine.ts";

const IMAGE = `web:1@sha256:${"a".repeat(64)}`;
const COPY = `${STORE_HOST}/skein-kept@sha256:${"b".repeat(64)}`;
const SPEED = 100;
const FAST_CLOCK: Clock = {
  ...realClock,
  monotonicMs: () => realClock.monotonicMs() * SPEED,
  sleep: (ms, signal) => realClock.sleep(ms / SPEED, signal),
};

type Answer = (response: ServerResponse) => unknown;
const succeeds: Answer = (response) => response.end();
const refuses: Answer = (response) => response.end('{"error":"unauthorized"}');

async function pull(t: ExecutionContext, registry: Answer, store = succeeds): Promise<string> {
  const server = await StandInEngine.open("1.47");
  const http = new DockerHttp({ socketPath: server.socket, clock: realClock });
  t.teardown(() => server[Symbol.asyncDispose]());
  t.teardown(() => http.close());
  server.handler = ({ url = "" }, response) => {
    if (url.includes("/images/create")) (url.includes("skein-kept") ? store : registry)(response);
    else response.writeHead(404).end("{}");
  };
  const pulls = new ImagePulls(http, FAST_CLOCK, {
    withAccess: (run) => run(""),
    copies: { known: () => "", find: async () => COPY },
  });
  const { signal } = new AbortController();
  return pullOrCopy(
    pulls,
    makeServiceImage({ image: IMAGE }),
    (inner) => pulls.pull(IMAGE, "", inner),
    signal,
  );
}

const FAULTS: Readonly<Record<string, Answer>> = {
  "refuses the login": refuses,
  "limits the rate": (response) => response.end('{"error":"toomanyrequests"}'),
  "does not answer": () => undefined,
  "stalls within a layer": (response) => response.write('{"id":"1","status":"Downloading"}\n'),
};

for (const [fault, answer] of Object.entries(FAULTS)) {
  test(`pullOrCopy: takes the copy if the registry ${fault}`, async (t) => {
    t.is(await pull(t, answer), COPY);
  });
}

test("pullOrCopy: returns to a slow registry if no manager has the copy", async (t) => {
  let hasTriedCopy = false;
  const store: Answer = (response) => {
    hasTriedCopy = true;
    refuses(response);
  };
  t.is(await pull(t, (response) => hasTriedCopy && succeeds(response), store), IMAGE);
});

test("pullOrCopy: names the registry's error if both fail", async (t) => {
  await t.throwsAsync(pull(t, refuses, refuses), { message: /^unauthorized/ });
});
