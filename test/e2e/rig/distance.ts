import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Host } from "./host.ts";
import { installPackages, onPath } from "./prerequisites.ts";
import { groupOf, joinableDirectory } from "./processes.ts";
import type { Rig } from "./rig.ts";
import { environment, run, until } from "./shell.ts";

/** Frames that a tap device holds while its reader waits for the CPU. */
const TAP_QUEUE = 10_000;

/**
 * Puts the hosts `roundTripMs` apart until the rig ends. Many kernels lack netem, so each host's cable
 * passes through VDE's wirefilter. A round trip crosses two cables twice.
 */
export async function spreadOut(
  rig: Rig,
  hosts: readonly Host[],
  roundTripMs: number,
): Promise<void> {
  if (!(await onPath("wirefilter"))) await installPackages(["vde-switch", "vde-wirefilter"]);
  const group = await joinableDirectory(groupOf(rig.slot, "switch", "daemon"));
  const onSwitch = [String(rig.network.pid), "--net"];
  const start = (...command: readonly string[]): void => {
    const script = 'echo $$ > "$0/cgroup.procs"; sleep infinity | nice -n -15 "$@"';
    spawn("nsenter", ["--target", ...onSwitch, "sh", "-c", script, group, ...command], {
      stdio: "ignore",
      env: environment(),
    }).unref();
  };
  for (const { name, directory } of hosts) {
    const [near, far, bridge, hub] = [`n${name}`, `f${name}`, `b${name}`, join(directory, "hub")];
    const commands = [
      ...[near, far].map((tap) => `tuntap add ${tap} mode tap`),
      `link add ${bridge} up type bridge`,
      `link set ${near} master ${bridge} txqueuelen ${TAP_QUEUE} up`,
      `link set ${far} master rig txqueuelen ${TAP_QUEUE} up`,
      `link set ${name} master ${bridge}`,
    ];
    await run(["nsenter", "--target", ...onSwitch, "ip", "-batch", "-"], {
      input: commands.join("\n"),
    });
    start("vde_switch", "--hub", "--tap", near, "--sock", hub);
    await until(`the hub of ${name} listens`, async () => existsSync(join(hub, "ctl")));
    start("wirefilter", "--vde-plug", `${hub}:tap://${far}`, "--delay", String(roundTripMs / 4));
  }
}
