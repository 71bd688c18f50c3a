import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { OperationalError, type ErrorCode } from "../../../../src/base/errors.ts";
import type { Clock } from "../../../../src/system/clock.ts";
import { realClock } from "../../../../src/system/real/clock.ts";
import { DockerHttp, MAX_CHANGES } from "../../../../src/worker/engine/docker/docker-http.ts";
import { isTemporary } from "../../../../src/worker/engine/engine.ts";
import {
  ImagePulls,
  describePullFailure,
} from "../../../../src/worker/engine/create/image-pulls.ts";

const NEVER = new AbortController().signal;

type Answer = (request: IncomingMessage, response: ServerResponse) => void;

/** Runs a fake engine on a temporary socket. */
async function withServer(
  { apiVersion = "1.45", answer }: { apiVersion?: string; answer: Answer },
  body: (http: DockerHttp, socketPath: string) => Promise<void>,
): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), "skein-http-"));
  const socketPath = join(directory, "docker.sock");
  const server = createServer((request, response) => {
    if (request.url !== "/_ping") return answer(request, response);
    response.setHeader("api-version", apiVersion).end("OK");
  });
  server.listen(socketPath);
  await once(server, "listening");
  const http = new DockerHttp({ socketPath, clock: realClock });
  try {
    await body(http, socketPath);
  } finally {
    http.close();
    server.closeAllConnections();
    server.close();
    await rm(directory, { recursive: true });
  }
}

const VERSIONS: readonly [offered: string, used: string][] = [
  ["1.41", "/v1.41/info"],
  ["1.45", "/v1.45/info"],
  ["1.99", "/v1.57/info"],
];

for (const [apiVersion, used] of VERSIONS) {
  test(`DockerHttp: requests ${used} from an engine with API ${apiVersion}`, async (t) => {
    const requests: (string | undefined)[] = [];
    const answer: Answer = ({ url }, response) => {
      requests.push(url);
      response.end("{}");
    };
    await withServer({ apiVersion, answer }, async (http) => {
      await http.call({ path: "/info" }, NEVER);

      t.deepEqual(requests, [used]);
    });
  });
}

test("DockerHttp: changes are limited, but hanging ones block neither changes nor reads", async (t) => {
  const count = MAX_CHANGES + 40;
  let hangingCount = 0;
  const answer: Answer = ({ method }, response) =>
    method === "POST" ? hangingCount++ : response.end("{}");
  await withServer({ answer }, async (_, socketPath) => {
    const expirations: (() => void)[] = [];
    const after: Clock["after"] = (ms, wake) => {
      if (ms === 5_000) expirations.push(wake);
      return () => undefined;
    };
    const http = new DockerHttp({ socketPath, clock: { ...realClock, after } });
    const changes = Array.from({ length: count }, () =>
      http.change({ method: "POST", path: "/containers/create" }, NEVER),
    );
    while (hangingCount < MAX_CHANGES) await realClock.sleep(5, NEVER);
    await http.call({ path: "/info" }, NEVER);
    t.is(hangingCount, MAX_CHANGES);

    while (hangingCount < count) {
      for (const expire of expirations.splice(0)) expire();
      await realClock.sleep(5, NEVER);
    }

    await t.notThrowsAsync(http.call({ path: "/info" }, NEVER));
    http.close();
    await Promise.allSettled(changes);
  });
});

test("DockerHttp: rejects an outdated engine and names the required version", async (t) => {
  const answer: Answer = (_, response) => response.end("{}");
  await withServer({ apiVersion: "1.40", answer }, async (http) => {
    const error = await t.throwsAsync(http.call({ path: "/info" }, NEVER), {
      message: /speaks API 1\.40, and 1\.41 is needed: install Docker Engine 20\.10 or newer$/,
    });
    t.false(isTemporary(error));
  });
});

test("DockerHttp: a version below the engine's oldest is raised", async (t) => {
  const message =
    "client version 1.57 is too old. Minimum supported API version is 1.60, please upgrade";
  const answer: Answer = ({ url }, response) =>
    response.writeHead(url === "/v1.60/info" ? 200 : 400).end(JSON.stringify({ message }));
  await withServer({ apiVersion: "1.70", answer }, async (http) => {
    await t.notThrowsAsync(http.call({ path: "/info" }, NEVER));
  });
});

const FAILURES: readonly [status: number, message: string, code: ErrorCode, temporary: boolean][] =
  [
    [400, "bad parameter", "invalidArgument", false],
    [404, "No such image: x:1", "notFound", false],
    [409, "name already in use", "alreadyExists", false],
    [500, "port is already allocated", "internal", false],
    [500, "transport is closing", "unavailable", true],
    [503, "starting up", "unavailable", true],
  ];

for (const [status, message, code, temporary] of FAILURES) {
  test(`DockerHttp: status ${status} "${message}" is ${code}`, async (t) => {
    const answer: Answer = (_, response) => {
      response.statusCode = status;
      response.end(JSON.stringify({ message }));
    };
    await withServer({ answer }, async (http) => {
      const error = await t.throwsAsync(http.call({ path: "/info" }, NEVER), { message });

      t.is(error instanceof OperationalError ? error.code : undefined, code);
      t.is(isTemporary(error), temporary);
    });
  });
}

test("DockerHttp: a missing socket is a temporary error", async (t) => {
  const socketPath = join(tmpdir(), "skein-no-such.sock");
  const http = new DockerHttp({ socketPath, clock: realClock });

  const error = await t.throwsAsync(http.call({ path: "/info" }, NEVER), {
    message: new RegExp(`^Cannot reach the Docker Engine at "${socketPath}": `),
  });

  t.true(isTemporary(error));
  http.close();
});

test("DockerHttp: a mutation completes even if the caller aborts", async (t) => {
  let completed = false;
  const controller = new AbortController();
  const answer: Answer = (request, response) => {
    controller.abort(new OperationalError("cancelled", "Enough"));
    request.resume().once("end", () => {
      completed = true;
      response.end("{}");
    });
  };
  await withServer({ answer }, async (http) => {
    await t.throwsAsync(http.change({ method: "POST", path: "/x", body: {} }, controller.signal), {
      message: "Enough",
    });

    t.true(completed);
  });
});

/** Keeps each pull open until `finish` is called. */
function registry(): {
  answer: Answer;
  requests: string[];
  finish: (line: object) => void;
  aborted: Promise<void>;
} {
  const requests: string[] = [];
  const open: ServerResponse[] = [];
  let abort = (): void => undefined;
  const aborted = new Promise<void>((resolve) => (abort = resolve));
  return {
    requests,
    aborted,
    answer: ({ url, headers }, response) => {
      requests.push(`${url ?? ""} ${String(headers["x-registry-auth"] ?? "")}`);
      response.write('{"status":"Pulling"}\n');
      response.once("close", abort);
      open.push(response);
    },
    finish: (line) => {
      for (const response of open) response.end(JSON.stringify(line));
    },
  };
}

async function waitForRequests(requests: readonly string[], count: number): Promise<void> {
  while (requests.length < count) await new Promise((resolve) => setTimeout(resolve, 5));
}

/** Skips retry delays. */
const INSTANT_CLOCK: Clock = { ...realClock, sleep: () => Promise.resolve() };

test("ImagePulls: retries transient failures and rate limits, but not permanent errors", async (t) => {
  const attempts = async (error: string): Promise<number> => {
    let count = 0;
    const answer: Answer = (_request, response) => {
      count++;
      response.end(JSON.stringify({ error }));
    };
    await withServer({ answer }, async (http) => {
      const pulling = new ImagePulls(http, INSTANT_CLOCK).pull("web:1", "", NEVER);
      await t.throwsAsync(pulling, { message: error });
    });
    return count;
  };

  t.is(await attempts("received unexpected HTTP status: 503 Service Unavailable"), 4);
  t.is(await attempts("dial tcp 10.0.0.1:5000: connect: connection refused"), 4);
  t.is(
    await attempts("net/http: request canceled (Client.Timeout exceeded while awaiting headers)"),
    4,
  );
  t.is(await attempts("toomanyrequests: You have reached your pull rate limit"), 7);
  t.is(await attempts("unexpected status code 429 Too Many Requests"), 7);
  t.is(await attempts("error from registry: You have reached your pull rate limit."), 7);
  t.is(await attempts("error from registry: Rate exceeded"), 7);
  t.is(await attempts("manifest for envoyproxy/ratelimit:1 not found"), 1);
  for (const tag of ["429", "build-429", "1500"])
    t.is(await attempts(`manifest for app:${tag} not found`), 1);
  t.is(await attempts("manifest for web:1 not found: manifest unknown"), 1);
  t.is(await attempts("pull access denied for web"), 1);
});

for (const [status, message, expected] of [
  [429, "error from registry: slow down", 7],
  [503, "error from registry: service unavailable", 4],
] as const) {
  test(`ImagePulls: a registry's HTTP ${status} fails the pull after ${expected} attempts`, async (t) => {
    let count = 0;
    const answer: Answer = (_request, response) => {
      count++;
      response.writeHead(status).end(JSON.stringify({ message }));
    };
    await withServer({ answer }, async (http) => {
      const error = await t.throwsAsync(
        new ImagePulls(http, INSTANT_CLOCK).pull("web:1", "", NEVER),
      );

      t.deepEqual([count, isTemporary(error)], [expected, false]);
    });
  });
}

test("ImagePulls: restarts a pull that only repeats its progress, and then waits longer", async (t) => {
  const delaysMs: number[] = [];
  const after: Clock["after"] = (ms, callback) => {
    delaysMs.push(ms);
    return realClock.after(ms / 1000, callback);
  };
  const line = { id: "layer", status: "Downloading", progressDetail: { current: 1 } };
  let count = 0;
  const answer: Answer = (_request, response) => {
    if (++count > 1) return void response.end();
    const timer = setInterval(() => response.write(`${JSON.stringify(line)}\n`), 5);
    response.on("close", () => clearInterval(timer));
  };
  await withServer({ answer }, async (http) => {
    await new ImagePulls(http, { ...realClock, after }).pull("web:1", "", NEVER);

    t.deepEqual([...new Set(delaysMs)].slice(0, 2), [60_000, 120_000]);
  });
});

test("describePullFailure: advises a login only if the registry asks for one", (t) => {
  const describe = (reason: string): string =>
    describePullFailure("web:1", reason, new Error("No such image: web:1"));
  const denied = "pull access denied, repository does not exist or may require authorization";

  for (const reason of [
    `${denied}: authorization failed: no basic auth credentials`,
    "error from registry: authentication required",
    "unexpected status from HEAD request to http://r/v2/web/manifests/1: 401 Unauthorized",
    "unauthorized: incorrect username or password",
  ])
    t.regex(describe(reason), /^Cannot pull web:1: .* --with-registry-auth$/);
  for (const reason of [`${denied}: insufficient_scope`, "team/unauthorized:1: not found"])
    t.regex(describe(reason), /^No such image: web:1 /);
});

test("describePullFailure: a refusing or failing registry is not reported as a missing image", (t) => {
  const describe = (reason: string): string =>
    describePullFailure("web:1", reason, new Error("No such image: web:1"));
  const head = "unexpected status from HEAD request to http://r/v2/web/manifests/1:";
  const denied =
    "pull access denied for web, repository does not exist or may require 'docker login'";

  for (const reason of [`${head} 403 Forbidden`, `${denied}: denied: Your token has expired.`])
    t.regex(describe(reason), /^Cannot pull web:1: .*[^.]\. Log in, /);
  for (const reason of [`${head} 429 Too Many Requests`, "toomanyrequests: slow down"])
    t.regex(describe(reason), /^Cannot pull web:1: .* Wait for the registry's limit/);
  for (const reason of [
    `${head} 503 Service Unavailable`,
    "received unexpected HTTP status: 500 Internal Server Error",
    "error from registry: Your token has expired",
  ])
    t.is(describe(reason), `Cannot pull web:1: ${reason}`);
  for (const reason of [
    `${denied}: denied: requested access to the resource is denied`,
    "error from registry: manifest unknown",
    "manifest for team/forbidden:403 not found",
    "manifest for web:503 not found",
  ])
    t.regex(describe(reason), /^No such image: web:1 /);
});

test("ImagePulls: concurrent callers share one pull", async (t) => {
  const { answer, requests, finish } = registry();
  await withServer({ answer }, async (http) => {
    const pulls = new ImagePulls(http, INSTANT_CLOCK);

    const waiting = [1, 2, 3].map(() => pulls.pull("web:1", "secret", NEVER));
    await waitForRequests(requests, 1);
    finish({ status: "Done" });
    await Promise.all(waiting);

    t.deepEqual(requests, ["/v1.45/images/create?fromImage=web&tag=1 secret=="]);
  });
});

test("ImagePulls: an error in the progress stream fails the pull", async (t) => {
  const { answer, requests, finish } = registry();
  await withServer({ answer }, async (http) => {
    const waiting = new ImagePulls(http, INSTANT_CLOCK).pull("web:1", "", NEVER);
    await waitForRequests(requests, 1);
    finish({ error: "manifest unknown" });

    await t.throwsAsync(waiting, { message: "manifest unknown" });
  });
});

test("ImagePulls: a line with only errorDetail fails the pull", async (t) => {
  const { answer, requests, finish } = registry();
  await withServer({ answer }, async (http) => {
    const waiting = new ImagePulls(http, INSTANT_CLOCK).pull("web:1", "", NEVER);
    await waitForRequests(requests, 1);
    finish({ errorDetail: { message: "manifest unknown" } });

    await t.throwsAsync(waiting, { message: "manifest unknown" });
  });
});

test("ImagePulls: a pull is cancelled only when its last caller aborts", async (t) => {
  const { answer, requests, aborted } = registry();
  await withServer({ answer }, async (http) => {
    const pulls = new ImagePulls(http, INSTANT_CLOCK);
    const [first, second] = [new AbortController(), new AbortController()];
    const waiting = [first, second].map(({ signal }) => pulls.pull("web:1", "", signal));
    await waitForRequests(requests, 1);

    first.abort(new Error("enough"));
    await t.throwsAsync(waiting[0]!, { message: "enough" });
    t.is(requests.length, 1);
    second.abort(new Error("enough too"));
    await t.throwsAsync(waiting[1]!, { message: "enough too" });

    await t.notThrowsAsync(aborted);
  });
});
