import { once } from "node:events";
import { request } from "node:http";
import test from "ava";
import { addressesOf } from "../../../src/api/http/listen.ts";
import { ApiServer } from "../../../src/api/server.ts";
import { Prng } from "../../../src/base/prng.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { SILENT_LOG } from "../../manager/support/test-store.ts";
import { SimEntropy } from "../../simulator/entropy.ts";
import { reservePort } from "../../support/addresses.ts";
import { SoloNode } from "../support/solo-node.ts";
import { withFeatures } from "../support/with-features.ts";

test("addressesOf: localhost means the loopback addresses, without IPv6 only 127.0.0.1", (t) => {
  const hosts = ["unix:///x", "tcp://LocalHost:1", "tcp://localhost.example.org:1"];
  const rest = ["tcp://localhost.example.org:1"];
  t.deepEqual(addressesOf(hosts, true), [
    ...["unix:///x", "tcp://127.0.0.1:1", "tcp://[::1]:1"],
    ...rest,
  ]);
  t.deepEqual(addressesOf(hosts, false), ["unix:///x", "tcp://127.0.0.1:1", ...rest]);
  const twice = ["tcp://127.0.0.1:1", "tcp://localhost:1"];
  t.deepEqual(addressesOf(twice, true), ["tcp://127.0.0.1:1", "tcp://[::1]:1"]);
});

test("listen: tcp://localhost is served on every loopback address of this machine", async (t) => {
  const port = await reservePort();
  const deps = { clock: realClock, entropy: new SimEntropy(new Prng(1)), log: SILENT_LOG };
  const host = `tcp://localhost:${port}`;
  await using api = await ApiServer.open(withFeatures({ ...deps, node: new SoloNode(deps) }), [
    host,
  ]);
  t.truthy(api);

  for (const address of addressesOf([host])) {
    const call = request(`${address.replace("tcp:", "http:")}/_ping`, { agent: false }).end();
    const [answer] = (await once(call, "response")) as [{ statusCode: number; resume(): void }];
    answer.resume();
    t.is(answer.statusCode, 200, address);
  }
});
