import test from "ava";
import { Prng } from "../../src/base/prng.ts";
import { makeOverlayNetwork } from "../../src/model/generated/types.ts";
import { withDeadline } from "../../src/system/async/deadline.ts";
import { realClock as clock } from "../../src/system/real/clock.ts";
import { DnsForwarder } from "../../src/worker/network/dns/dns-forwarder.ts";
import { NameServer, type NameServerDeps } from "../../src/worker/network/dns/name-server.ts";
import { exchangeByUdp } from "../../src/worker/network/dns/udp-exchange.ts";
import { OverlayNames } from "../../src/worker/overlay/dns/overlay-names.ts";
import { planNetwork } from "../../src/worker/overlay/network-plan.ts";
import { SimEntropy } from "../simulator/entropy.ts";
import { reservePort } from "../support/addresses.ts";
import { parseAnswer, queryFor } from "../support/dns.ts";

const silent = { debug() {}, info() {}, warn() {}, error() {}, child: () => silent };

test("NameServer: answers with the released dependencies", async (t) => {
  const port = await reservePort();
  const entropy = new SimEntropy(new Prng(1));
  const released: Omit<NameServerDeps, "knownClient" | "canAnswer"> = {
    names: () => new OverlayNames("n1"),
    asker: () => Promise.resolve({ networkIds: [], nameservers: [] }),
    mayTell: () => Promise.resolve(),
    fallback: () => Promise.resolve(["10.0.1.1"]),
    forwarder: new DnsForwarder({ clock, entropy, resolvConf: "/dev/null" }),
    clock,
    log: silent,
    port,
  };
  const server = new NameServer(released as NameServerDeps);
  t.teardown(() => server.close());
  const network = { id: "back", vxlanId: 1, subnets: ["127.0.0.0/8"], gateways: ["127.0.0.1/8"] };
  await server.serve([planNetwork(makeOverlayNetwork(network), "n1")]);

  const answer = await withDeadline(clock, 60_000, new AbortController().signal, (signal) =>
    exchangeByUdp("127.0.0.1", queryFor("web", 1), () => true, signal, port),
  );

  t.deepEqual(parseAnswer(answer).addresses, ["10.0.1.1"]);
});
