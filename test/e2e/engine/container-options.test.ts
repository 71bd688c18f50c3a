import { rigTests } from "../rig/guard.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

rigTest("container options: reach real containers, on the nodes that can apply them", async (t) => {
  await using cluster = await Cluster.up(
    { hosts: [{}, { engine: "newer" }] },
    { managers: 1, nodes: 2 },
  );
  const manager = cluster.daemon(1);
  const create = (name: string, flags: string): Promise<string> =>
    manager.must(
      ...`service create -d --no-resolve-image --init --name ${name} ${flags} ${IMAGE}`.split(" "),
    );
  const untilExplained = (name: string, pattern: RegExp): Promise<unknown> =>
    until(`explain ${name} prints ${pattern.source}`, async () =>
      pattern.test((await manager.skein("explain", name)).stdout),
    );
  const outputs = (name: string, script: string): Promise<string[]> =>
    Promise.all(
      cluster.rig.hosts.map(async (host) => {
        const id = await host.docker("ps", "-q", "--filter", `name=${name}.`);
        return (await host.docker("exec", id.trim(), "sh", "-c", script)).trim();
      }),
    );

  const options =
    "--device /dev/fuse:/dev/other --shm-size 100m --security-opt no-new-privileges --pid host --runtime runc";
  await create("options", `--mode global --update-parallelism 0 ${options}`);
  await cluster.untilRunning(manager, "options", 2);
  const probe =
    "exec 3<>/dev/other; df -m /dev/shm | awk 'END {print $2}'; grep NoNewPrivs /proc/self/status; pidof dockerd >/dev/null && echo host";
  t.deepEqual(await outputs("options", probe), Array(2).fill("100\nNoNewPrivs:\t1\nhost"));

  await manager.must("service", "update", "-d", "--privileged", "--device", "default", "options");
  for (const host of cluster.rig.hosts) {
    // An old engine inside a container cannot grant all capabilities. Then only its settings count.
    const canRun =
      (await host.attemptDocker("run", "--rm", "--privileged", IMAGE, "true")).code === 0;
    await until(`${host.name} has a privileged container without the device`, async () => {
      const id = (await host.docker("ps", "-q", "--latest", "--filter", "name=options.")).trim();
      const { stdout } = canRun
        ? await host.attemptDocker(
            "exec",
            id,
            "sh",
            "-c",
            "mount -t tmpfs a /tmp && ! ls /dev/other && echo true 0",
          )
        : await host.attemptDocker(
            "inspect",
            "-f",
            "{{.HostConfig.Privileged}} {{len .HostConfig.Devices}}",
            id,
          );
      return stdout.trim() === "true 0";
    });
  }

  await create("device", "--device /dev/absent");
  await untilExplained("device", /needs device \/dev\/absent on 2 nodes/);
  await create("runtime", "--runtime absent");
  await untilExplained("runtime", /needs runtime absent on 2 nodes/);
});
