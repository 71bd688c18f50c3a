// Load: busy
import { join } from "node:path";
import type { Service } from "../../../src/cli/engine-api/service.ts";
import { writeFolder } from "../images/support.ts";
import { upgradeSource } from "./builds.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { builtIn } from "../skein/daemon.ts";
import { composeOverTcp } from "../skein/from-elsewhere.ts";

const rigTest = await rigTests();

const { name: SOURCE, build } = await upgradeSource();

function service(volumes: readonly string[], deploy: object = {}): object {
  const quick = {
    image: IMAGE,
    pull_policy: "never",
    stop_signal: "SIGKILL",
    network_mode: "host",
  };
  return { ...quick, volumes, deploy: { update_config: { monitor: "100ms" }, ...deploy } };
}

function filesOf(services: object): Record<string, string> {
  const bound = { driver_opts: { type: "none", o: "bind", device: "./bound" } };
  return {
    "compose.yaml": JSON.stringify({ services, volumes: { shared: {}, bound } }),
    "app.conf": "file",
    "conf/a": "directory",
    "data/part/seed": "seed",
    state: "",
  };
}

rigTest(`upgrade from ${SOURCE}: each kind of path keeps its data and its node`, async (t) => {
  const installation = builtIn(await build());
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2, installation });
  const manager = cluster.daemon(1);
  const disk = await writeFolder(manager.host, "disk", { "media/film": "film" });
  const onWorker = { placement: { constraints: ["node.hostname==h2"] } };
  const onHost = await writeFolder(
    manager.host,
    "host",
    filesOf({
      web: service(
        [
          "./app.conf:/m/a",
          "./conf:/m/b:ro",
          "./absent:/m/c:ro",
          `${disk}/media:/m/d:ro`,
          `${disk}/nfs:/m/e`,
        ],
        { replicas: 2 },
      ),
      db: service(["./data:/m/a", "./state:/m/b", "bound:/m/c", `${disk}/db:/m/d`]),
      reader: service(["./data/part:/m/a:ro"]),
      away: service(["./filled:/m/a", "shared:/m/b"], onWorker),
      sharer: service(["shared:/m/a"]),
    }),
  );
  const onLaptop = await writeFolder(
    manager.host,
    "laptop",
    filesOf({
      db: service(["./data:/m/a", "shared:/m/b"], { replicas: 2 }),
    }),
  );
  const up = async (...flags: readonly string[]): Promise<string> => {
    const outcomes = await Promise.all([
      manager.skein("up", "-f", join(onHost, "compose.yaml"), ...flags),
      composeOverTcp(manager, onLaptop, "up"),
    ]);
    for (const { code, stdout, stderr } of outcomes) t.is(code, 0, stdout + stderr);
    return outcomes.map(({ stdout }) => stdout).join("");
  };
  await up();
  await inEach(cluster, "for m in /m/*; do echo $RANDOM >>$m/rows || echo row >>$m; done; true");
  const before = await inEach(cluster, "grep -r . /m | sort");
  t.is(before.length, 8);

  for (const daemon of cluster.daemons) {
    await daemon.kill("SIGTERM");
    daemon.installation = builtIn(".");
    await daemon.start();
  }
  await until("the directories have homes", async () =>
    (await manager.skein("volume", "ls")).stdout.includes("host_data-"),
  );
  await cluster.untilReady(2);
  const database = await cluster.containersOn(manager, "host_db");
  await up();

  t.deepEqual(await cluster.containersOn(manager, "host_db"), database);
  t.deepEqual(await inEach(cluster, "grep -r . /m | sort"), before);
  await up("--force-recreate");
  t.deepEqual(await inEach(cluster, "grep -r . /m | sort"), before);
  const services = await manager.read<Service[]>("/services");
  t.deepEqual(
    services.flatMap(({ Spec }) => Spec.TaskTemplate.Placement?.Constraints ?? []),
    ["node.hostname==h2"],
  );
  t.notRegex(await up(), /updating/);
});

/** Runs a script in every container. Returns its service, node and output. */
async function inEach(cluster: Cluster, script: string): Promise<readonly string[]> {
  const results = cluster.daemons.map(async ({ name: node, host }) => {
    const names = (await host.docker("ps", "--format", "{{.Names}}")).match(/^\w+\.\d\S+/gm) ?? [];
    return Promise.all(
      names.map(
        async (name) =>
          `${name.split(".")[0]} on ${node}: ${await host.docker("exec", name, "sh", "-c", script)}`,
      ),
    );
  });
  return (await Promise.all(results)).flat().sort();
}
