// Swarms of one host as people really have them, and standalone containers on their networks.
import { mkdir, rmdir } from "node:fs/promises";
import { join } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { DockerSwarm } from "./scene.ts";

const rigTest = await rigTests();

const IDLE = ["sh", "-c", "trap exit TERM; sleep 100000 & wait"];
const SERVER = ["sh", "-c", "trap exit TERM; httpd -p 80 -h /etc; sleep 100000 & wait"];

async function loneHost(...init: string[]): Promise<DockerSwarm> {
  const swarm = await DockerSwarm.up({ engines: ["local"], managers: 1, init });
  await swarm.cli("network", "create", "-d", "overlay", "--attachable", "net");
  const create = "service create -d --no-resolve-image --endpoint-mode dnsrr --network net";
  await swarm.cli(...create.split(" "), "--name", "web", IMAGE, ...SERVER);
  await swarm.placement(1);
  return swarm;
}

/** Runs Docker's command against the program that runs the host now. */
function docker(swarm: DockerSwarm, ...args: string[]): Promise<string> {
  const socket = swarm.switched.has(1) ? swarm.daemon(1).socket : swarm.rig.host(1).socketPath;
  return swarm.rig.host(1).exec(["docker", "-H", `unix://${socket}`, ...args]);
}

function untilReaches(swarm: DockerSwarm, container: string, name = "web"): Promise<void> {
  const fetch = ["exec", container, "timeout", "2", "wget", "-qO-", `http://${name}/passwd`];
  const reaches = async () => (await swarm.rig.host(1).attemptDocker(...fetch)).code === 0;
  return swarm.explained(() => until(`${container} reaches ${name}`, reaches));
}

for (const [name, init] of [
  ["the loopback address", ["--advertise-addr", "127.0.0.1"]],
  ["an interface and another port", ["--advertise-addr", "eth0", "--listen-addr", "eth0:4567"]],
] as const) {
  rigTest(`takeover: a swarm that advertises ${name} goes there and back`, async (t) => {
    await using swarm = await loneHost(...init);
    const state = async (): Promise<unknown> => [
      await swarm.placement(1),
      (await swarm.nodes()).map(({ ID, ManagerStatus }) => [ID, ManagerStatus]),
    ];
    const before = await state();
    for (const command of ["takeover", "handback"] as const) {
      await swarm[command](1);
      t.deepEqual(await state(), before, command);
    }
  });
}

rigTest("takeover: a manager that has lost its advertised address is refused", async (t) => {
  await using swarm = await loneHost("--advertise-addr", "198.51.100.7");
  const { code, stderr } = await swarm.daemon(1).skein("takeover", "host", "--yes");
  t.is(code, 1);
  t.regex(stderr, /198\.51\.100\.7/);
  t.is((await swarm.nodes()).length, 1);
});

rigTest(
  "takeover: standalone containers start and restart on their networks afterwards",
  async (t) => {
    await using swarm = await loneHost();
    const run = (name: string, ...flags: string[]): Promise<string> =>
      swarm.cli("run", "-d", "--name", name, ...flags, IMAGE, ...SERVER);
    await run("running", "--network", "net", "--network-alias", "alias", "--restart", "always");
    await run("stopped", "--network", "net");
    await swarm.cli("create", "--name", "created", "--network", "net", IMAGE, ...IDLE);
    for (const command of ["takeover", "handback"] as const) {
      await docker(swarm, "stop", "stopped");
      t.regex(await swarm[command](1), /Connected running to net/);
      await untilReaches(swarm, "running");
      await docker(swarm, "start", "stopped", "created");
      await untilReaches(swarm, "stopped", "alias");
      await untilReaches(swarm, "created");
      await docker(swarm, "restart", "running");
      await untilReaches(swarm, "running");
    }
  },
);

rigTest("takeover: a network that Skein cannot attach does not block the others", async (t) => {
  await using swarm = await loneHost();
  await swarm.cli(..."network create -d bridge --scope swarm --attachable local".split(" "));
  for (const network of ["net", "local"])
    await swarm.cli("run", "-d", "--name", `on-${network}`, "--network", network, IMAGE, ...IDLE);
  t.regex(await swarm.takeover(1), /Cannot connect on-local to local/);
  await untilReaches(swarm, "on-net");
});

rigTest("takeover: a task that cannot start again is named, and fails the command", async (t) => {
  await using swarm = await loneHost();
  const create = "service create -d --no-resolve-image --restart-condition none --restart-delay 1s";
  for (const command of ["takeover", "handback"] as const) {
    const folder = join(swarm.rig.host(1).directory, command);
    await mkdir(folder);
    const mount = `type=bind,src=${folder},dst=/data`;
    await swarm.cli(...create.split(" "), "--name", command, "--mount", mount, IMAGE, ...IDLE);
    await swarm.placement(2);
    await rmdir(folder);
    const { code, stderr } = await swarm.daemon(1).skein(command, "host", "--yes");
    t.is(code, 1);
    t.regex(stderr, new RegExp(`not back:\n  ${command}: .*does not exist.*\nTheir`));
    await swarm[command](1);
    const errors = await swarm.cli(
      "service",
      "ps",
      "--no-trunc",
      "--format",
      "{{.Error}}",
      command,
    );
    t.is(errors.match(/does not exist/g)?.length, 3);
  }
});
