// Switches two hosts under traffic to a virtual IP and a published port. Docker needs IPVS for both.
import { IMAGE } from "../rig/engine-image.ts";
import { until } from "../rig/shell.ts";
import { answers, trafficDuring } from "./outside-client.ts";
import { DockerSwarm } from "./scene.ts";
import { HEALTH_CHECK, WEB, clientScript, logOf } from "./workload.ts";

const EVERY_MS = 200;

await using swarm = await DockerSwarm.up({ engines: ["local", "local"], managers: 1 });
const create = (name: string, script: string, ...flags: string[]): Promise<string> =>
  swarm.cli(
    ...["service", "create", "-d", "--no-resolve-image", "--mode", "global", "--network", "front"],
    ...["--name", name, ...flags, IMAGE, "sh", "-c", script],
  );
await swarm.cli("network", "create", "-d", "overlay", "front");
await create("web", WEB, "--publish", "8080:80", ...HEALTH_CHECK);
await swarm.placement(2);
await create("client", clientScript(EVERY_MS), "--mount", "src=client,dst=/v");
await swarm.placement(4);

function report(what: string, requestCount: number, failures: readonly string[]): void {
  console.log([`${what}: ${failures.length} of ${requestCount} failed`, ...failures].join("\n"));
  if (failures.length > 0 || requestCount === 0) process.exitCode = 1;
}

for (const [command, number, otherNumber] of [
  ["takeover", 1, 2],
  ["takeover", 2, 1],
  ["handback", 2, 1],
  ["handback", 1, 2],
] as const) {
  const other = swarm.rig.host(otherNumber);
  const url = `http://${other.address}:8080/passwd`;
  await until(`${url} answers`, () => answers(url));
  console.log(`${new Date().toISOString()} ${command} of h${number}`);
  const { requests, failures } = await trafficDuring(url, EVERY_MS, () => swarm[command](number));
  report(`  published port of ${other.name}`, requests, failures);
}
for (const host of swarm.rig.hosts) {
  const lines = await logOf(host, "client");
  const failures = lines.filter((line) => line !== "ok");
  report(`virtual IP from ${host.name}`, lines.length, failures);
}
if (process.exitCode === 1) for (const daemon of swarm.daemons) console.log(daemon.log());
