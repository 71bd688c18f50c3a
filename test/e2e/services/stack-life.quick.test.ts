import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

/** Each task serves its version, the secret and its host name, which an executable config prints. */
const compose = (version: string): string => `
services:
  web:
    image: ${IMAGE}
    command:
      - sh
      - -c
      - echo ${version} $$(cat /run/secrets/password) $$(/name) > /tmp/index.html; exec httpd -f -p 8080 -h /tmp
    ports: ["8000:8080"]
    secrets: [password]
    configs: [{ source: name, mode: 0555 }]
    stop_grace_period: 1s
    deploy: { replicas: 4, update_config: { parallelism: 2, monitor: 1s } }
secrets: { password: { file: ./password } }
configs: { name: { content: "#!/bin/sh\\nhostname" } }
`;

async function deploy(manager: Daemon, version: string, password: string): Promise<void> {
  const file = join(manager.host.directory, "compose.yaml");
  await writeFile(file, compose(version));
  await writeFile(join(manager.host.directory, "password"), password);
  await manager.must("stack", "deploy", "--resolve-image", "never", "-c", file, "shop");
}

/** Waits until every node's published port leads to `count` tasks that all answer with `text`. */
async function untilServed(nodes: readonly Daemon[], text: string, count: number): Promise<void> {
  for (const { name, host } of nodes) {
    const script = `for i in $(seq ${2 * count}); do busybox wget -qY off -O - ${host.address}:8000 || echo failed; done`;
    let answers: readonly string[] = [];
    await until(`${name} leads to ${count} tasks that answer "${text}"`, async () => {
      answers = (await host.exec(["sh", "-c", script])).split("\n");
      return new Set(answers).size === count && answers.every((each) => each.startsWith(text));
    }).catch((error: unknown) => {
      throw new Error(`${String(error)}\n${answers.join("\n")}`);
    });
  }
}

async function cutPower(daemon: Daemon): Promise<void> {
  await daemon.kill();
  await daemon.host.crash();
}

rigTest(
  "stack life: a stack is deployed, updated and scaled, and outlives a worker and the leader",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 4 }, { managers: 3, nodes: 4 });
    const [first, worker] = [cluster.daemon(1), cluster.daemon(4)];
    const managers = cluster.daemons.slice(0, 3);

    await deploy(first, "v1", "one");
    await untilServed(cluster.daemons, "v1 one", 4);
    t.deepEqual(await cluster.spread(first, "shop_web"), { h1: 1, h2: 1, h3: 1, h4: 1 });

    // The service's name leads to every host's task, over the stack's overlay.
    const [container = ""] = await cluster.containersOn(worker, "shop_web");
    const requests = `for i in $(seq 8); do printf 'GET / HTTP/1.0\\r\\n\\r\\n' | nc web 8080 | tail -n 1; done`;
    const answers = await worker.host.docker("exec", container, "sh", "-c", requests);
    t.is(new Set(answers.split("\n")).size, 4, answers);

    await deploy(first, "v2", "two");
    await untilServed(cluster.daemons, "v2 two", 4);
    await first.must("service", "scale", "shop_web=6");
    await untilServed(cluster.daemons, "v2 two", 6);

    await cutPower(worker);
    await cluster.untilDown(worker.name, first);
    await cluster.untilRunning(first, "shop_web", 6);
    await untilServed(managers, "v2 two", 6);

    const leader = await cluster.leader(managers);
    await cutPower(leader);
    const survivors = managers.filter((each) => each !== leader);
    const manager = survivors[0]!;
    await cluster.untilDown(leader.name, manager);
    await manager.must("service", "scale", "shop_web=3");
    await untilServed(survivors, "v2 two", 3);

    await manager.must("stack", "rm", "shop");
    await until("no container is left", async () => {
      const lists = survivors.map((each) => cluster.containersOn(each, "shop_web"));
      return (await Promise.all(lists)).flat().length === 0;
    });
    t.is(await manager.must("secret", "ls", "--quiet"), "");
  },
);
