import { join } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { ACCOUNT, startRegistry } from "../rig/registry.ts";
import { run, until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

rigTest("early pulls: private, mistyped and local images, with a real registry", async (t) => {
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const { daemons } = cluster;
  const manager = cluster.daemon(1);
  const registry = await startRegistry(manager.host, { locked: true });
  const image = `${registry}/team/app:2`;
  await manager.host.docker("login", "-u", ACCOUNT.user, "-p", ACCOUNT.password, registry);
  await manager.host.docker("tag", IMAGE, image);
  await manager.host.docker("push", image);
  await manager.host.docker("rmi", image);
  await manager.must(
    ...["service", "create", "--detach", "--name", "web", "--mode", "global"],
    ...["--no-resolve-image", "--stop-grace-period", "0s", "--update-monitor", "0s"],
    ...["--update-delay", "1h", IMAGE, "sleep", "1000"],
  );
  await cluster.untilRunning(manager, "web", 2);
  const update = ["service", "update", "--no-resolve-image", "web", "--image"];
  const env = { DOCKER_CONFIG: join(manager.host.directory, "docker-config") };
  const withLogin = (...args: readonly string[]): Promise<string> =>
    run(["docker", "--host", `unix://${manager.socket}`, ...args, "--with-registry-auth"], { env });
  const containers = (): Promise<unknown> =>
    Promise.all(daemons.map((daemon) => cluster.containersOn(daemon, "web")));
  const before = await containers();

  const refused = await manager.skein(...update, image);
  t.regex(refused.stderr, /update paused due to failure to pull the image on h\d: .* Log in, /);
  await t.throwsAsync(withLogin(...update, `${image}-typo`), {
    message: /update paused due to failure to pull the image on h\d: No such image/,
  });
  t.deepEqual(await containers(), before);

  // The delay keeps the second node's task, so only an early pull brings it the image.
  await withLogin(...update, image, "--detach");
  await until("one node is updated, and the other has the image", async () =>
    /1 of 2 tasks are up to date\.\s+New image: pulled on h\d\./.test(
      await manager.must("explain", "web"),
    ),
  );
  for (const { host } of daemons) await host.docker("tag", image, `${registry}/team/local:3`);

  await manager.must(...update, `${registry}/team/local:3`, "--update-delay", "0s");
  const password = btoa(`{"username":"${ACCOUNT.user}"`).slice(0, 20);
  for (const daemon of daemons) t.false(daemon.log().includes(password));
});
