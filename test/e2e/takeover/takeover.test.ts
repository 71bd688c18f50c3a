import { readFile } from "node:fs/promises";
import type { ExecutionContext } from "ava";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { DEFAULT_ENGINE } from "../rig/newer-engine.ts";
import { until } from "../rig/shell.ts";
import { DockerSwarm } from "./scene.ts";

const rigTest = await rigTests();

const SERVER = ["sh", "-c", "trap exit TERM; httpd -p 80 -h /etc; sleep 100000 & wait"];

/** Switches a host, and checks that the data in web's anonymous volume survives that and a prune. */
async function switchWithData(
  t: ExecutionContext,
  swarm: DockerSwarm,
  direction: "takeover" | "handback",
  number: number,
): Promise<string> {
  const host = swarm.rig.host(number);
  const task = await host.docker("ps", "--filter", "name=web", "--format", "{{.Names}}");
  await host.docker("exec", task, "sh", "-c", `echo row of ${direction} > /data/row`);
  const volume = await host.docker(
    "inspect",
    "--format",
    '{{range .Mounts}}{{if eq .Destination "/data"}}{{.Name}}{{end}}{{end}}',
    task,
  );
  const output = await swarm[direction](number);
  await host.docker("volume", "prune", "--force");
  t.regex(
    await host.docker("cp", `skein-kept-${task}:/data/row`, "-"),
    new RegExp(`row of ${direction}`),
  );
  t.true(output.includes(`skein-kept-${task}:/data (volume ${volume})`), output);
  return output;
}

rigTest(
  "takeover: a swarm with autolock keeps its nodes and placement, there and back",
  async (t) => {
    const spec = {
      engines: [DEFAULT_ENGINE, DEFAULT_ENGINE],
      managers: 1,
      init: ["--autolock"],
    } as const;
    await using swarm = await DockerSwarm.up(spec);
    await swarm.cli("network", "create", "-d", "overlay", "--attachable", "net");
    const create = ["service", "create", "-d", "--no-resolve-image", "--network", "net"];
    const service = (name: string, ...flags: string[]): Promise<string> =>
      swarm.cli(...create, "--endpoint-mode", "dnsrr", "--name", name, ...flags, IMAGE, ...SERVER);
    await service("web", "--mode", "global", "--mount", "dst=/data");
    const volume = ["--mount", "src=db,dst=/db"];
    await service(
      "db",
      ...volume,
      "--restart-condition",
      "none",
      "--constraint",
      "node.role==manager",
    );
    await swarm.cli("run", "-d", "--name", "alone", "--network", "net", IMAGE, "sleep", "100000");
    const state = async (): Promise<unknown> => {
      const fetch = ["exec", "alone", "timeout", "2", "wget", "-qO-", "http://db/passwd"];
      await until("the standalone container reaches db", async () => {
        return (await swarm.rig.host(1).attemptDocker(...fetch)).code === 0;
      });
      return [
        await swarm.placement(3),
        (await swarm.nodes()).map(({ ID, Spec }) => [ID, Spec.Role]),
      ];
    };
    const before = await state();

    t.regex(await swarm.daemon(2).must("takeover", "host", "--plan"), /\/data of web/);
    t.regex(
      (await swarm.daemon(2).skein("takeover", "host", "--yes")).stderr,
      /manager's host first/,
    );
    t.regex(await switchWithData(t, swarm, "takeover", 1), /Skein runs this host/);
    t.regex(
      await switchWithData(t, swarm, "takeover", 2),
      /Skein runs this host[^]*--volumes home/,
    );
    // A manager logs this if it has stored its keys in plaintext first.
    t.notRegex(await readFile(swarm.daemon(1).logFile, "utf8"), /this manager's keys are locked/);
    t.deepEqual(await swarm.explained(state), before);

    await swarm.cli("swarm", "update", "--volumes", "home");
    t.regex((await swarm.daemon(1).skein("handback", "host", "--yes")).stderr, /these hosts: h2/);
    for (const number of [2, 1])
      t.regex(await switchWithData(t, swarm, "handback", number), /Docker runs this host/);
    t.deepEqual(await swarm.explained(state), before);
    // The daemon still knows the address of the removed pilot.
    t.regex(await swarm.daemon(1).must("takeover", "host", "--plan"), /Possible/);
  },
);
