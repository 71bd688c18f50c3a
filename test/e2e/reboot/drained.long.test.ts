import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { SystemdHost } from "../rig/systemd-host.ts";

const rigTest = await rigTests();

/** The systemd driver is Docker's default. */
const ENGINE = { "live-restore": true, "exec-opts": ["native.cgroupdriver=systemd"] };

rigTest("reboot: the prune guard of a drained host causes no delay, and returns", async (t) => {
  t.timeout(300_000);
  await using rig = await Rig.up({ hosts: [{ engine: "none" }] });
  const host = rig.host(1);
  const system = await SystemdHost.up(
    host,
    `echo '${JSON.stringify(ENGINE)}' > etc/docker/daemon.json`,
  );
  await system.sh(`skein init --advertise-addr ${host.address}
    skein service create -q --name db --mount src=db,dst=/data --stop-signal KILL --no-resolve-image ${IMAGE} sleep 86400
    skein node update --availability drain ${host.name}`);
  const isGuarded = async (): Promise<boolean> =>
    (await system.sh("docker ps")).includes("skein-prune-guard");
  await until("the guard runs", isGuarded, { withinMs: 60_000, everyMs: 500 });

  const startMs = Date.now();
  await system.reboot();

  t.true(Date.now() - startMs < 60_000);
  await until("the guard runs again", isGuarded, { withinMs: 60_000, everyMs: 500 });
});
