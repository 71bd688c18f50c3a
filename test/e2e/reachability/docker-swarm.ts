// Runs the table against Docker's swarm mode, which needs a kernel with IPVS. Argument: a file for all results.
import { writeFile } from "node:fs/promises";
import { Rig } from "../rig/rig.ts";
import { DOCKER_DIFFERENCES } from "./docker-differences.ts";
import { measure, violationsOf } from "./measure.ts";
import { deployScene, RIG } from "./scene.ts";
import { EXCEPTIONS } from "./table.ts";

const [resultsFile = ""] = process.argv.slice(2);

await using rig = await Rig.up(RIG);
const [manager, worker] = [rig.host(1), rig.host(2)];
for (const host of [manager, worker])
  console.log(`${host.name}: Engine ${await host.docker("version", "-f", "{{.Server.Version}}")}`);
await manager.docker(
  "swarm",
  "init",
  "--advertise-addr",
  manager.address,
  "--dispatcher-heartbeat",
  "60s",
);
const token = await manager.docker("swarm", "join-token", "--quiet", "worker");
await worker.docker("swarm", "join", "--token", token, manager.address);

console.log("Deploying");
// On an overlay with IPv6, Docker gives tasks duplicate addresses, and some fail to start.
const scene = await deployScene(rig, ({ socketPath }) => socketPath, { ipv6Overlays: false });

console.log("Probing");
const exceptions = [...EXCEPTIONS, ...DOCKER_DIFFERENCES];
const results = await measure(scene, exceptions, { withinMs: 90_000, timeoutMs: 10_000 });
const lines = results.map(({ probe: { cell, from, call, answer }, ...result }) =>
  JSON.stringify({ ...cell, from: from.name, call, answer, ...result }),
);
await writeFile(resultsFile, `${lines.join("\n")}\n`);

const violations = violationsOf(results);
for (const violation of violations) console.log(violation);
console.log(`${results.length} probes, ${violations.length} differences that are not listed`);
process.exitCode = violations.length === 0 ? 0 : 1;
