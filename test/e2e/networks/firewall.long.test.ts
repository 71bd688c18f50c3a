import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();
const PATIENT = { withinMs: 90_000, everyMs: 500 };

rigTest("firewall: after a flush, tasks reach the outside, and the rest is reported", async (t) => {
  const hosts = [{}, { engine: "none" } as const];
  await using cluster = await Cluster.up({ hosts }, { managers: 1, nodes: 1 });
  const [daemon, outside] = [cluster.daemon(1), cluster.rig.host(2)];
  const { host } = daemon;
  await outside.spawn(["busybox", "nc", "-ll", "-p", "8099", "-e", "echo", "outside"]);
  const create = (name: string, ...flags: readonly string[]): Promise<string> =>
    daemon.must(
      ...`service create -d --name ${name} --stop-signal KILL`.split(" "),
      ...flags,
      IMAGE,
      "sleep",
      "3600",
    );
  const untilShown = (command: string, pattern: RegExp): Promise<void> =>
    until(
      `${command} shows ${pattern.source}`,
      async () => pattern.test((await daemon.skein(...command.split(" "))).stdout),
      PATIENT,
    );
  const reachesOutside = async (service: string): Promise<boolean> => {
    const [id = ""] = await cluster.containersOn(daemon, service);
    const { stdout } = await host.attemptDocker(
      "exec",
      id,
      "nc",
      "-w",
      "1",
      outside.address,
      "8099",
    );
    return stdout.includes("outside");
  };
  await daemon.must("network", "create", "back");
  await daemon.must("network", "create", "--internal", "closed");
  await Promise.all([
    create("web", "--network", "back"),
    create("db", "--network", "closed"),
    create("plain"),
  ]);
  await cluster.untilRunning(daemon, "db", 1);
  for (const name of ["web", "plain"])
    await until(`${name} is online`, () => reachesOutside(name), PATIENT);
  t.is((await daemon.skein("network", "check", "back")).code, 0);

  await host.exec(["nft", "flush", "ruleset"]);
  await untilShown("top --no-stream", /The engine on h1 has lost its firewall rules/);
  t.deepEqual(await Promise.all(["web", "plain", "db"].map(reachesOutside)), [true, true, false]);
  t.regex(await daemon.read<string>("/metrics"), /^skein_network_firewall_flushed 1$/m);

  await daemon.kill("SIGTERM");
  await daemon.start();
  await untilShown("network check back", /h1 +firewall .*wrong .*systemctl restart docker/);
  await daemon.must("network", "create", "fresh");
  await create("late", "--network", "fresh");
  await untilShown("explain late", /systemctl\s+restart\s+docker/);
  t.true(await reachesOutside("web"));

  await host.stopEngine();
  await host.startEngine();
  await cluster.untilRunning(daemon, "late", 1);
  await untilShown("top --no-stream", /^(?![^]*firewall rules)[^]+/);
  t.notRegex(await host.exec(["nft", "list", "tables"]), /skein_outbound/);
});
