import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { IMAGE, importImage } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { run, until } from "../rig/shell.ts";
import { shareCluster } from "../skein/shared-cluster.ts";

const rigTest = await rigTests();
const sharedCluster = shareCluster({ hosts: 1 }, { managers: 1, nodes: 1 });

const project = (version: string): string => `
services:
  web:
    image: ${IMAGE}
    command: [sleep, "${version}"]
    environment: [TOKEN=hunter${version}]
    secrets: [key]
    stop_grace_period: 0s
    deploy:
      replicas: 2
      labels: { skein.update.canary: "1" }
      update_config: { monitor: 100ms }
      rollback_config: { monitor: 100ms, parallelism: 0 }
secrets:
  key: { file: ./key }
`;

rigTest("deployments: a project is planned, tried on a canary and rolled back", async (t) => {
  const cluster = await sharedCluster();
  const manager = cluster.daemon(1);
  const file = join(manager.host.directory, "compose.yaml");
  const write = (version: string): void => {
    writeFileSync(file, project(version));
    writeFileSync(join(manager.host.directory, "key"), `hunter${version}`);
  };
  const up = ["up", "-f", file, "-p", "shop"];
  const docker = (...args: readonly string[]): Promise<string> =>
    run(["docker", "--host", `unix://${manager.socket}`, ...args]);
  const plan = async (...args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await manager.skein(...args, "--plan");
    t.is(code, stdout.endsWith("No changes.\n") ? 0 : 2, stderr);
    t.notRegex(stdout, /hunter/);
    return stdout;
  };
  const runs = (...versions: readonly string[]): Promise<unknown> =>
    until(`the containers run ${versions.join(" and ")}`, async () => {
      const commands = await manager.host.docker("ps", "--no-trunc", "--format", "{{.Command}}");
      return (commands.match(/(?<=sleep )\d+/g) ?? []).sort().join() === versions.join();
    });

  write("1001");
  t.regex(await plan(...up), /create network.*create secret.*create service.*2 tasks to start\./s);
  t.is(await docker("service", "ls", "--quiet"), "");
  await manager.must(...up);
  t.is(await plan(...up), "No changes.\n");

  write("1002");
  t.regex(await plan(...up), /Env TOKEN: changed.*pause at its canary.*1 task to replace/s);
  t.regex(await manager.must(...up), /canary ready/);
  await runs("1001", "1002");
  write("1009");
  t.notRegex(await plan(...up), /remove secret/, "the canary's revision needs it");
  write("1002");
  await docker("service", "scale", "--detach", "shop_web=3");
  await runs("1001", "1001", "1002");
  t.regex(await plan("service", "promote", "shop_web"), /2 tasks to replace/);
  await manager.must("service", "promote", "shop_web");
  await runs("1002", "1002", "1002");

  await t.throwsAsync(docker("service", "update", "--args", "sleep 1003", "shop_web"), {
    message: /service update paused: canary ready/,
  });
  await runs("1002", "1002", "1003");
  await docker("service", "rollback", "--detach", "shop_web");
  await runs("1002", "1002", "1002");

  const history = await manager.must("service", "history", "shop_web");
  t.regex(history, /^1 .*local:socket on h1 +created\n2 .*\n3 .*2 -> 3\n4 .*\n5 .*rollback/m);
  t.notRegex(history, /hunter/);
  await manager.must("service", "rollback", "--to", "1", "shop_web");
  await runs("1001", "1001");

  t.regex(await plan("stack", "deploy", "-c", file, "shop"), /update service shop_web/);
  t.regex(await plan("node", "update", "--availability", "drain", "h1"), /2 tasks would not fit/);
  t.regex(await plan("down", "-p", "shop"), /remove service.*remove network.*2 tasks to stop/s);
});

rigTest("deployments: a plan notices that a local image has changed", async (t) => {
  const cluster = await sharedCluster();
  const { host, socket, installation } = cluster.daemon(1);
  const file = join(host.directory, "compose.yaml");
  const web = { image: "local:1", pull_policy: "never", deploy: { replicas: 0 } };
  writeFileSync(file, JSON.stringify({ name: "local", services: { web } }));
  const env = { SKEIN_HOST: `unix://${socket}`, DOCKER_HOST: `unix://${host.socketPath}` };
  const up = (flag: string) =>
    host.attempt([...installation.skein, "up", "-f", file, flag], { env });

  t.regex((await up("--plan")).stderr, /No such image: local:1/);
  await importImage(host.socketPath, ["local:1"]);
  t.like(await up("--detach"), { code: 0 });
  t.like(await up("--plan"), { code: 0 });
  await importImage(host.socketPath, ["local:1"]);
  t.regex((await up("--plan")).stdout, /Image: \S+@sha256:\w+ -> local:1/);
});
