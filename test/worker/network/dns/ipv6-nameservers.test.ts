import { spawnSync } from "node:child_process";
import { resolve } from "node:path";
import { testNeeding } from "../../../support/requirements.ts";

const test = testNeeding("root", "CAP_SYS_ADMIN");

/** Runs as a host with a nameserver on all addresses, and starts a container that has only a loopback. */
const HOST = `
import { spawn } from "node:child_process";
import { once } from "node:events";
import { DnsForwarder } from "${resolve("build/src/worker/network/dns/dns-forwarder.js")}";
import { realClock } from "${resolve("build/src/system/real/clock.js")}";
const serve = (name) => \`
  const socket = require("node:dgram").createSocket("udp6").bind(53, () => console.log());
  socket.on("message", (query, from) => socket.send([query, "\${name}"], from.port, from.address));
  process.stdin.on("end", () => process.exit()).resume();\`;
const inside = ["--net", "sh", "-c", 'ip link set lo up; exec "$@"', "sh", process.execPath];
const servers = [spawn(process.execPath, ["-e", serve("host")]), spawn("unshare", [...inside, "-e", serve("container")])];
await Promise.all(servers.map(({ stdout }) => once(stdout, "data")));
const clock = { ...realClock, after: () => () => undefined };
const forwarder = new DnsForwarder({ clock, entropy: { bytes: () => [1, 2] }, resolvConf: "/dev/null" });
for (const [server, isInternal] of [["::1"], ["fd00::53"], ["fe80::53%lo"], ["fd00::53", true]]) {
  const container = { containerId: "c", pid: servers[1].pid, isInternal };
  const answer = forwarder.ask(new Uint8Array(12), [server], "udp", new AbortController().signal, container);
  console.log(await answer.then((bytes) => Buffer.from(bytes).toString("latin1", 12), () => "failed"));
}
process.exit();`;

test("DnsForwarder: an IPv6 nameserver without a route is queried from the host, unless the container is internal", (t) => {
  const setup =
    'ip link set lo up; for a in fd00::53 fe80::53; do ip address add $a/64 dev lo nodad; done; exec "$@"';
  const node = [process.execPath, "--input-type=module", "-e", HOST];
  const { stdout, stderr } = spawnSync("unshare", ["--net", "sh", "-c", setup, "sh", ...node], {
    encoding: "utf8",
    timeout: 120_000,
  });
  t.is(stdout, "container\nhost\nhost\nfailed\n", stderr);
});
