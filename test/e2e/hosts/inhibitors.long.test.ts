import { INHIBITORS_SCRIPT, inhibitorWait } from "../../../src/features/hosts/core/inhibitors.ts";
import { rigTests } from "../rig/guard.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";
import { run } from "../rig/shell.ts";
import { installSystemd } from "../rig/systemd-host.ts";

const rigTest = await rigTests();

/** Runs $1 beside a bus and a logind of its own, once while apt has its lock, and once afterwards. */
const SCENE = `mount -t tmpfs tmpfs /run; mount -t tmpfs tmpfs /var/lib/systemd
mkdir -p /run/dbus /run/systemd /run/bin
dbus-daemon --system --fork --nopidfile
/lib/systemd/systemd-logind > /dev/null 2>&1 &
until busctl status org.freedesktop.login1 > /dev/null 2>&1; do sleep 0.1; done
printf '#!/bin/sh\\necho "systemd 257 (257.1)"' > /run/bin/systemctl; chmod +x /run/bin/systemctl
PATH=/run/bin:$PATH
others="systemd-inhibit --what=shutdown --mode=delay systemd-inhibit --what=idle"
$others systemd-inhibit --what=shutdown:sleep --who=APT --why="Installing packages" sh -c "$1"
until [ "$(systemd-inhibit --list | grep -c APT)" = 0 ]; do sleep 0.1; done
$others sh -c "$1"`;

rigTest(
  "node reboot: of logind's locks, only one that blocks a shutdown makes it wait",
  async (t) => {
    await installSystemd();
    if (!(await onPath("dbus-daemon"))) await installPackages(["dbus"]);
    const isolated = [
      "unshare",
      "--mount",
      "--net",
      "--pid",
      "--fork",
      "--kill-child",
      "--mount-proc",
    ];
    const script = INHIBITORS_SCRIPT.replaceAll("\n", " ");

    const output = await run([...isolated, "sh", "-ec", SCENE, "scene", script]);

    t.deepEqual(output.split("\n").map(inhibitorWait), [
      "blocked by APT (Installing packages)",
      undefined,
    ]);
  },
);
