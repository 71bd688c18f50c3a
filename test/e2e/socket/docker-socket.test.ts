import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { SystemdHost } from "../rig/systemd-host.ts";
import { LIST_CONFIG, RUN_USER, checkServedBy, mainPid } from "./checks.ts";

const rigTest = await rigTests();

const ONE_HOST = { hosts: [{ engine: "none" }] } as const;
/** systemd allows the engine only three starts a minute. */
const RESTART_ENGINE = "systemctl reset-failed docker; systemctl restart";

function withCommand(flags: string): string {
  return `mkdir /etc/systemd/system/docker.service.d
    printf '[Service]\\nExecStart=\\nExecStart=/usr/sbin/dockerd ${flags}\\n' \\
      > /etc/systemd/system/docker.service.d/override.conf`;
}

rigTest(
  "socket take: survives kill -9, an engine upgrade and a reboot until removal",
  async (t) => {
    await using rig = await Rig.up(ONE_HOST);
    const system = await SystemdHost.up(
      rig.host(1),
      "sed -i 's/0660/0620/; s/Group=docker/Group=daemon/' /lib/systemd/system/docker.socket",
    );
    const access = "stat -c '%a %U %G' /run/docker.sock";
    await system.sh(RUN_USER);
    const config = await system.sh(LIST_CONFIG);
    const enginePid = await mainPid(system, "docker");

    t.regex(await system.sh("skein socket take"), /Restarting container user/);
    await checkServedBy(t, system, "skein", "after the move");
    t.is(await mainPid(system, "docker"), enginePid);
    t.is(await system.sh(access), "620 root daemon");

    const daemonPid = await mainPid(system, "skeind");
    t.notRegex(await system.sh("skein socket take"), /Restarting/);
    t.is(await mainPid(system, "skeind"), daemonPid);
    await system.sh(`kill -9 ${daemonPid}`);
    await checkServedBy(t, system, "skein", "after kill -9");

    // As the engine's package does in an upgrade.
    await system.sh(`systemctl daemon-reload; ${RESTART_ENGINE} docker.socket docker.service`);
    await checkServedBy(t, system, "skein", "after an upgrade");
    await system.reboot();
    await checkServedBy(t, system, "skein", "after a reboot");
    t.is(await system.sh(access), "620 root daemon");

    await system.sh(`sh ${process.cwd()}/deploy/debian/prerm remove; systemctl stop skeind`);
    await checkServedBy(t, system, "engine", "after the removal");
    t.is(await system.sh(LIST_CONFIG), config);
    await system.sh(`${RESTART_ENGINE} docker`);
    await checkServedBy(t, system, "engine", "after the removal and a restart");
  },
);

rigTest(
  "socket take: an engine that binds the path itself keeps off it, or is repaired",
  async (t) => {
    await using rig = await Rig.up(ONE_HOST);
    const system = await SystemdHost.up(
      rig.host(1),
      `${withCommand("")}
    sed -i 's|{|{ "hosts": ["unix:///var/run/docker.sock"],|' /etc/docker/daemon.json
    chmod 600 /etc/docker/daemon.json; cp /etc/docker/daemon.json /root`,
    );
    await system.sh(RUN_USER);
    const config = await system.sh(LIST_CONFIG);
    t.regex(await system.sh("skein socket take"), /Changed .* \/etc\/docker\/daemon.json/);
    await system.sh(`${RESTART_ENGINE} docker`);
    await checkServedBy(t, system, "skein", "after a restart");

    // As a configuration management tool would.
    await system.sh(`cp /root/daemon.json /etc/docker; ${RESTART_ENGINE} docker`);
    await checkServedBy(t, system, "engine", "with the old configuration");
    t.regex((await system.attempt("skein doctor -q")).stdout, /^socket +failed .*socket take/m);
    await system.sh("skein socket take");
    await checkServedBy(t, system, "skein", "after the repair");

    await system.sh("skein socket return; skein socket return");
    await checkServedBy(t, system, "engine", "after the return");
    t.is(await system.sh(LIST_CONFIG), config);
  },
);

rigTest("socket take: a running watchdog and doctor reach the engine without skeind", async (t) => {
  await using rig = await Rig.up(ONE_HOST);
  const system = await SystemdHost.up(rig.host(1));
  await system.sh(`skein init --advertise-addr ${system.host.address}
    skein service create -q --no-resolve-image --name db --at-most-one --patience 8s \\
      --stop-signal KILL --mount type=bind,src=/var/run/docker.sock,dst=/docker.sock ${IMAGE}`);
  t.regex(await system.sh("skein socket take"), /skein service update --force db/);
  const running = "docker -H unix:///run/docker-engine.sock ps -q";
  await until("the task runs", async () => (await system.sh(running)) !== "");

  await system.sh(`kill -STOP ${await mainPid(system, "skeind")}`);
  const doctor = await system.attempt("skein -H unix:///nowhere doctor");
  t.regex(doctor.stdout, /^engine +ok/m);
  await until("the watchdog has stopped the task", async () => (await system.sh(running)) === "");
});

/** Ways to configure the engine that only the long tier tries. */
const VARIANTS = {
  "-H unix:// with a path": withCommand("-H unix:///var/run/docker.sock -H tcp://127.0.0.1:2375"),
  "-H unix:// without a path": withCommand("-H unix://"),
  "no -H": withCommand(""),
  "-H in /etc/default/docker": `echo 'DOCKER_OPTS="-H unix:///run/docker.sock"' > /etc/default/docker`,
  "-H in the package's unit, and no docker.socket": `cd /lib/systemd/system
    sed -i '/^Requires=/d; s|fd://|unix:///var/run/docker.sock|' docker.service
    rm docker.socket /etc/systemd/system/*/docker.socket`,
};

for (const [name, prepare] of process.env["ALL_SOCKETS"] ? Object.entries(VARIANTS) : []) {
  rigTest(`socket take and return: work for an engine with ${name}`, async (t) => {
    await using rig = await Rig.up(ONE_HOST);
    const system = await SystemdHost.up(rig.host(1), prepare);
    await system.sh(RUN_USER);
    const config = await system.sh(LIST_CONFIG);
    await system.sh("skein socket take; skein socket take");
    await system.sh(`${RESTART_ENGINE} docker; skein socket take`);
    await checkServedBy(t, system, "skein", "after a restart");
    await system.reboot();
    await checkServedBy(t, system, "skein", "after a reboot");
    await system.sh("skein socket return");
    await checkServedBy(t, system, "engine", "after the return");
    t.is(await system.sh(LIST_CONFIG), config);
    await system.sh(`${RESTART_ENGINE} docker`);
    await checkServedBy(t, system, "engine", "after the return and a restart");
  });
}
