import { connect } from "node:net";
import { setImmediate } from "node:timers/promises";
import { isIpv6 } from "../../overlay/addresses.ts";
import type { NetworkNamespace } from "./kernel.ts";
import { nsenterPrefix } from "./namespaces.ts";
import { outputOf, type Run } from "./programs.ts";
import { parseFlows, socketFilter, type TcpFlow } from "./tcp-flows.ts";

/** Bounds the length of a socket filter, and the number of open sockets. */
const FLOWS_PER_BATCH = 200;

/** See `Kernel.resetConnections`. Most namespaces have no such connection and cost one listing. */
export async function resetConnections(
  run: Run,
  namespace: NetworkNamespace,
  addresses: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const prefix = await nsenterPrefix(namespace);
  for (const family of ["ipv4", "ipv6"]) {
    const dead = new Set(addresses.filter((each) => isIpv6(each) === (family === "ipv6")));
    if (dead.size === 0) continue;
    const conntrack = [...prefix, "conntrack", "-f", family, "-p", "tcp"];
    const flows = parseFlows(await outputOf(run, [...conntrack, "-L"], "", signal), dead);
    // This needs CONFIG_INET_DIAG_DESTROY. The steps below do not, so ignore the exit code.
    for (const batch of batchesOf(flows))
      await run([...prefix, "ss", "-K", "-t", "-n", ...socketFilter(batch)], "", signal);
    // Without its entry, a client's next packet reaches another task or none, and causes a reset.
    const translated = flows.filter(({ backend, isEstablished }) => backend && isEstablished);
    for (const backend of new Set(translated.flatMap((each) => each.backend ?? [])))
      await run([...conntrack, "-D", "--state", "ESTABLISHED", "--reply-src", backend], "", signal);
    if (namespace === "host") for (const batch of batchesOf(translated)) await challenge(batch);
  }
}

/**
 * Makes idle clients on other hosts send that next packet. A SYN on an open connection is answered
 * with an ACK, to which this host's kernel replies with a reset. Source: RFC 9293, section 3.5.1.
 */
async function challenge(flows: readonly TcpFlow[]): Promise<void> {
  const sockets = flows.map(({ local: client, remote: published }) =>
    connect({
      host: client.address,
      port: client.port,
      localAddress: published.address,
      localPort: published.port,
    }).on("error", () => undefined),
  );
  await setImmediate(); // Node.js sends the SYN on the next tick.
  for (const socket of sockets) socket.destroy();
}

/** Batches are never empty: without a filter, `ss -K` would close every socket. */
function* batchesOf(flows: readonly TcpFlow[]): Generator<readonly [TcpFlow, ...TcpFlow[]]> {
  for (let at = 0; at < flows.length; at += FLOWS_PER_BATCH) {
    const [first, ...rest] = flows.slice(at, at + FLOWS_PER_BATCH);
    if (first) yield [first, ...rest];
  }
}
