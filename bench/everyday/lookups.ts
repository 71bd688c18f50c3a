import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { run } from "../../test/e2e/rig/shell.ts";
import type { Results } from "./results.ts";
import type { Workload } from "./workload.ts";

const CLIENT = fileURLToPath(new URL("lookup-client.js", import.meta.url));
const RESPONDER = fileURLToPath(new URL("responder.js", import.meta.url));

/**
 * Measures lookups from a container's network namespace. The service `web` must have 40 tasks.
 * The floor is a bare Node.js responder in the same namespace.
 */
export async function measureLookups(
  workload: Workload,
  node: string,
  results: Results,
): Promise<void> {
  const { cluster, variant } = workload;
  const [host, outside] = [cluster.rig.host(1), cluster.rig.host(2)];
  await workload.create(["client"], 1, {
    constraints: [`node.hostname==${host.name}`],
    nameservers: [outside.address],
  });
  const id = await host.docker("ps", "--quiet", "--filter", "name=client");
  const pid = await host.docker("inspect", "--format", "{{.State.Pid}}", id);
  const resolvConf = await host.docker("exec", id, "cat", "/etc/resolv.conf");
  const resolver = `${/^nameserver (\S+)/m.exec(resolvConf)?.[1]}:53`;
  const floor = "127.0.0.1:5300";
  const inContainer = ["nsenter", "--target", pid, "--net", node];
  const responders = [
    await startResponder(await outside.inside([node, RESPONDER, `${outside.address}:53`])),
    await startResponder([...inContainer, RESPONDER, floor]),
  ];
  const rows = [
    ["one lookup, 1 address (ms)", "latency", resolver, "client", "1"],
    ["one lookup, 40 addresses (ms)", "latency", resolver, "tasks.web", "40"],
    ["one lookup, repeated outside name (ms)", "latency", resolver, "outside.test", "1"],
    ["one lookup, floor of Node.js (ms)", "latency", floor, "client", "1"],
    ["lookups, 16 at a time (1/s)", "throughput", resolver, "client", "1"],
    ["lookups, 16 at a time, floor of Node.js (1/s)", "throughput", floor, "client", "1"],
  ];
  try {
    for (const [row = "", ...args] of rows)
      results.add(row, variant, Number(await run([...inContainer, CLIENT, ...args])));
  } finally {
    for (const responder of responders) responder.kill();
  }
}

async function startResponder([program = "", ...args]: readonly string[]): Promise<ChildProcess> {
  const child = spawn(program, args, { stdio: ["pipe", "pipe", "inherit"] });
  await once(child.stdout, "readable"); // Also fires if it fails to start. The lookups then fail.
  return child;
}
