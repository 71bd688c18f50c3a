import { once } from "node:events";
import { request, type IncomingHttpHeaders } from "node:http";
import test from "ava";
import { rejectCrossSite } from "../../../src/api/http/browser-guard.ts";
import { ApiServer } from "../../../src/api/server.ts";
import { Prng } from "../../../src/base/prng.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { SILENT_LOG } from "../../manager/support/test-store.ts";
import { SimEntropy } from "../../simulator/entropy.ts";
import { reservePort } from "../../support/addresses.ts";
import { SoloNode } from "../support/solo-node.ts";
import { withFeatures } from "../support/with-features.ts";

const PLAIN = { secured: false, allowedHosts: ["proxy.internal"] };
const SECURED = { secured: true, allowedHosts: [] };
const CASES: readonly (readonly [
  title: string,
  headers: IncomingHttpHeaders,
  plain: "accepted" | "rejected",
  secured: "accepted" | "rejected",
])[] = [
  ["a client on this machine", { host: "127.0.0.1:2375" }, "accepted", "accepted"],
  ["a client over IPv6", { host: "[::1]:2375" }, "accepted", "accepted"],
  ["a client without a Host", {}, "accepted", "accepted"],
  ["a name that the operator allowed", { host: "Proxy.internal:2375" }, "accepted", "accepted"],
  ["a DNS rebinding host name", { host: "evil.test:2375" }, "rejected", "accepted"],
  ["a name that begins like loopback", { host: "127.0.0.1.evil.test" }, "rejected", "accepted"],
  [
    "a cross-site page",
    { host: "localhost:2375", origin: "https://evil.test" },
    "rejected",
    "rejected",
  ],
  ["a page without an origin", { host: "localhost:2375", origin: "null" }, "rejected", "rejected"],
  [
    "an image on another site",
    { host: "localhost:2375", "sec-fetch-site": "cross-site" },
    "rejected",
    "rejected",
  ],
  [
    "a same-origin page",
    { host: "localhost:2375", origin: "http://localhost:2375", "sec-fetch-site": "same-origin" },
    "accepted",
    "accepted",
  ],
];

for (const [title, headers, plain, secured] of CASES) {
  test(`rejectCrossSite: ${title} is ${plain} without TLS, ${secured} with it`, (t) => {
    const outcome = (guard: typeof PLAIN): string => {
      try {
        rejectCrossSite(headers, guard);
        return "accepted";
      } catch {
        return "rejected";
      }
    };
    t.deepEqual([outcome(PLAIN), outcome(SECURED)], [plain, secured]);
  });
}

/** Starts the API on a free TCP port, outside any swarm. */
async function startApi(): Promise<{ readonly api: ApiServer; readonly port: number }> {
  const port = await reservePort();
  const deps = { clock: realClock, entropy: new SimEntropy(new Prng(1)), log: SILENT_LOG };
  const hosts = [`tcp://127.0.0.1:${port}`];
  return {
    port,
    api: await ApiServer.open(withFeatures({ ...deps, node: new SoloNode(deps) }), hosts),
  };
}

test("API over TCP: rejects cross-site leave and upgrade requests", async (t) => {
  const { api, port } = await startApi();
  t.teardown(() => api.close());

  const post = async (path: string, headers: Record<string, string>): Promise<number> => {
    const call = request({ host: "127.0.0.1", port, method: "POST", path, headers, agent: false });
    call.end();
    const [answer] = (await once(call, "response")) as [{ statusCode: number; resume(): void }];
    answer.resume();
    return answer.statusCode;
  };
  const foreign = { Origin: "https://evil.test" };
  t.is(await post("/swarm/leave?force=1", foreign), 403);
  t.is(await post("/swarm/leave?force=1", { Host: "evil.test" }), 403);
  const upgrade = { Connection: "Upgrade", Upgrade: "tcp" };
  t.is(await post("/exec/x/start", { ...foreign, ...upgrade }), 403);
  t.is(await post("/swarm/leave?force=1", {}), 503, "a client on this machine gets an answer");
});
