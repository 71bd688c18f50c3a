import { readFile } from "node:fs/promises";
import { backupProgram } from "../rig/backup-programs.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { SystemdHost } from "../rig/systemd-host.ts";

const rigTest = await rigTests();

/** Records the unit, its weights, the niceness and the OOM score with which each backup starts. */
const RECORDING_RESTIC = `#!/bin/sh
case " $* " in *" backup "*)
  unit=$(sed -n 's|^0::.*/||p' /proc/self/cgroup)
  weights=$(systemctl show -p CPUWeight -p IOWeight "$unit" | sort)
  echo "\${unit##*.}" $weights "$(nice)" "$(cat /proc/self/oom_score_adj)" >> /run/priorities
esac
exec /opt/restic "$@"`;

rigTest("backups run: under systemd, restic has less weight than a container", async (t) => {
  await using rig = await Rig.up({ hosts: [{ engine: "none" }] });
  const system = await SystemdHost.up(rig.hosts[0]!);
  await system.write("/opt/restic", await readFile(await backupProgram("restic")), 0o755);
  await system.write("/usr/local/bin/restic", RECORDING_RESTIC, 0o755);
  await system.sh(`skein init --advertise-addr ${system.host.address}
    skein service create --name db --mount src=data,dst=/data --no-resolve-image ${IMAGE} sleep 9999
    skein backups enable '/srv/$HOME' --schedule off`);

  t.regex(await system.sh("skein backups run 2>&1"), /data: saved.*\(state\): saved/s);

  const lines = (await system.sh("cat /run/priorities")).split("\n");
  t.true(lines.length >= 2);
  for (const line of lines) t.regex(line, /^scope CPUWeight=10 IOWeight=10 1\d 1000$/);
});
