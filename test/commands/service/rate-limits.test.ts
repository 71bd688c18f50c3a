import test from "ava";
import { InstantClock, skein } from "../../cli/run-in-process.ts";

for (const [message, lookups] of [
  ["error from registry: You have reached your pull rate limit.", 5],
  ["toomanyrequests: retry later", 5],
  ["unexpected status: 429", 5],
  ["dial tcp 10.0.0.1:4290: connection refused", 1],
] as const) {
  test(`service create: ${lookups > 1 ? "retries" : "does not retry"} the digest lookup after "${message}"`, async (t) => {
    let count = 0;
    const { code, stderr } = await skein(["service", "create", "-d", "app:1"], {
      clock: new InstantClock(),
      routes: {
        "POST /services/create": { json: { ID: "new" }, status: 201 },
        "GET /distribution/app:1/json": () => {
          count++;
          return { status: 500, message };
        },
      },
    });

    t.is(count, lookups);
    t.is(code, 0);
    t.regex(stderr, /image app:1 could not be accessed on a registry/);
  });
}

test("service create: a digest lookup that gets no answer ends with the warning", async (t) => {
  const clock = new InstantClock();
  let expire = (): void => undefined;
  clock.after = (ms, wake) => {
    if (ms === 30_000) expire = wake;
    return () => undefined;
  };
  const { code, stderr } = await skein(["service", "create", "-d", "app:1"], {
    clock,
    routes: {
      "POST /services/create": { json: { ID: "new" }, status: 201 },
      "GET /distribution/app:1/json": () => {
        expire();
        return { json: {} };
      },
    },
  });

  t.is(code, 0);
  t.regex(stderr, /image app:1 could not be accessed on a registry/);
});
