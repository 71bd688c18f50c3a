import { setTimeout as sleep } from "node:timers/promises";
import { ScriptClient } from "../../api/support/compare.ts";
import {
  MANAGER_REQUESTS,
  NODE_REQUESTS,
  TASK_REQUESTS,
  NO_SWARM_REQUESTS,
  type ScriptedRequest,
} from "../../api/support/scripted-requests.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

const RETRIES = 20;
const RETRY_MS = 100;

/** Describes the first difference between the two servers' responses, if any. */
async function differenceOf(
  request: ScriptedRequest,
  ours: ScriptClient,
  theirs: ScriptClient,
): Promise<string | undefined> {
  const answers = await Promise.all(
    [ours, theirs].map(async (client) => client.normalize(await client.request(request))),
  );
  const [actual, expected] = answers.map((answer, at) =>
    // Docker returns 5xx for some client errors. Skein must return 400 for them.
    JSON.stringify(
      request.isMistake && at === 1 && answer.status >= 500 ? { ...answer, status: 400 } : answer,
    ),
  );
  if (actual === undefined || expected === undefined || actual === expected) return undefined;
  let at = 0;
  while (actual[at] === expected[at]) at++;
  const around = (text: string): string => text.slice(Math.max(0, at - 80), at + 200);
  const requestLine = `${request.method} ${request.path} ${JSON.stringify(request.body) ?? ""}`;
  return `${requestLine}\n  ours   ${around(actual)}\n  theirs ${around(expected)}`;
}

rigTest("api: responses match those of a Docker Engine in swarm mode byte for byte", async (t) => {
  await using rig = await Rig.up({ hosts: [{}, { engine: "newer" }] });
  const [host, other] = [rig.host(1), rig.host(2)];
  const daemon = new Daemon(host);
  await daemon.start();
  const [ours, theirs] = [new ScriptClient(daemon.socket), new ScriptClient(other.socketPath)];
  const differences: string[] = [];
  const compare = async (requests: readonly ScriptedRequest[]): Promise<void> => {
    for (const request of requests) {
      let difference = await differenceOf(request, ours, theirs);
      // Retry reads, because managers fill in some fields asynchronously.
      for (let at = 0; at < RETRIES && difference !== undefined && request.method === "GET"; at++) {
        await sleep(RETRY_MS);
        difference = await differenceOf(request, ours, theirs);
      }
      if (difference !== undefined) differences.push(difference);
    }
  };

  await compare(NO_SWARM_REQUESTS);
  for (const [client, address] of [
    [ours, host.address],
    [theirs, other.address],
  ] as const) {
    // Skein sets these labels on every new swarm.
    const Spec = {
      Labels: { "skein.volumes": "home", "skein.cleanup": "on", "skein.rebalance": "auto" },
    };
    const body = { ListenAddr: "0.0.0.0:2377", AdvertiseAddr: `${address}:2377`, Spec };
    const init: ScriptedRequest = { method: "POST", path: "/swarm/init", body };
    client.define("address", address);
    client.define("node", String(JSON.parse((await client.request(init)).body)));
    await until("the node is ready", async () =>
      (await client.request({ method: "GET", path: "/nodes" })).body.includes('"ready"'),
    );
  }
  await compare(MANAGER_REQUESTS);
  const running = '/tasks?filters={"service":["runs"],"desired-state":["running"]}';
  for (const client of [ours, theirs]) {
    for (const request of TASK_REQUESTS.slice(0, 1)) await client.request(request);
    await until("the tasks run", async () => {
      const { body } = await client.request({ method: "GET", path: running });
      return body.split('"State":"running"').length === 3;
    });
  }
  await compare(TASK_REQUESTS.slice(1));
  await compare(NODE_REQUESTS);

  t.deepEqual(differences, []);
});
