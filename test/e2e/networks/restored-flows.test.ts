import { once } from "node:events";
import { connect } from "node:net";
import { makeOverlayPort } from "../../../src/model/generated/types.ts";
import { HostRules } from "../../../src/worker/network/kernel/host-rules.ts";
import {
  CLOSED_S,
  halfClosedRules,
} from "../../../src/worker/overlay/firewall/conntrack-timeouts.ts";
import { tableScript } from "../../../src/worker/overlay/firewall/table-script.ts";
import { meshScript } from "../../../src/worker/overlay/mesh-rules.ts";
import { planNetwork } from "../../../src/worker/overlay/network-plan.ts";
import { network } from "../../worker/network/machine.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { addressOf } from "../rig/network.ts";
import { Rig } from "../rig/rig.ts";

const rigTest = await rigTests();
const NEVER = new AbortController().signal;
const [GATEWAY, PROXY] = ["10.0.1.1", "10.0.1.5"];
const INGRESS = planNetwork(network(1, true), "n1");

/** Sends its standard input to the first client, and greets the others. */
const SERVER = `let count = 0;
net.createServer((socket) => {
  socket.on("error", () => undefined);
  if (count++ === 0) process.stdin.pipe(socket);
  else socket.write("hello");
}).listen(8443, () => console.log());`;

/** Makes `proxy` the local backend of the node's port 443. Returns true if timeouts are short. */
async function publish(node: Host, proxy: Host, client: string): Promise<boolean> {
  const ip = (host: Host, ...lines: readonly string[]): Promise<string> =>
    host.exec(["ip", "-batch", "-"], { input: lines.join("\n") });
  await ip(
    node,
    `link add ${INGRESS.bridge} up type veth peer name ingress netns ${proxy.record.anchorPid}`,
    `address add ${GATEWAY}/24 dev ${INGRESS.bridge}`,
  );
  await ip(
    proxy,
    "link set ingress up",
    `address add ${PROXY}/24 dev ingress`,
    `route add ${client} via ${GATEWAY}`,
  );
  await node.exec(["sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward"]);
  const rules = new HostRules((argv, input) => node.attempt(argv, { input }));
  const brief = await rules.forgetsSoon(NEVER);
  const ports = [makeOverlayPort({ protocol: "tcp", published: 443, target: 8443 })];
  const options = { affinitySeconds: 0, keepsClient: true, proxyProtocol: 0 };
  const service = { serviceId: "proxy", ports, backends: [PROXY], ...options };
  const timeouts = tableScript(
    "inet timeouts",
    brief ? halfClosedRules("inet timeouts", false) : [],
  );
  const mesh = meshScript("inet mesh", INGRESS, [service], { brief });
  await rules.runRules("host", [...timeouts, ...mesh], NEVER);
  return brief;
}

rigTest(
  "mesh rules: a client can reuse the port of a connection that the proxy restored",
  async (t) => {
    const rig = await Rig.up({ hosts: [{ engine: "none" }, { engine: "none" }] });
    t.teardown(() => rig[Symbol.asyncDispose]());
    const [node, proxy, localAddress] = [rig.host(1), rig.host(2), addressOf(rig.slot, 254)];
    const isBrief = await publish(node, proxy, localAddress);
    const server = await proxy.spawn([process.execPath, "-e", SERVER], { stdio: "pipe" });
    await once(server.stdout!, "data");
    const target = { host: node.address, port: 443, localAddress };
    const first = connect(target);
    await once(first, "connect");
    const localPort = first.localPort!;

    // The client is silent, so the server's packet restores the entry.
    await node.exec(["conntrack", "--flush"]);
    server.stdin!.write("x");
    await once(first, "data");
    await once(first.resetAndDestroy(), "close");
    const second = connect({ ...target, localPort });
    t.teardown(() => void second.destroy());
    const [greeting, restored] = await Promise.all([
      once(second, "data").then(String),
      node.exec(["conntrack", "-L", "-p", "tcp", "--orig-src", PROXY]),
    ]);

    t.is(greeting, "hello");
    const [, leftS = 0] = /(\d+) CLOSE /.exec(restored) ?? [];
    if (isBrief) t.true(Number(leftS) <= CLOSED_S, restored);
  },
);
