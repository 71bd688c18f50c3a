import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { projectFiles } from "../../support/project-files.ts";
import { attempt, run, type Outcome } from "../rig/shell.ts";

export interface LaptopSpec {
  /** `mac` has no /proc, /sys and /dev/shm. Both have only the address 127.0.0.1. */
  readonly system: "mac" | "linux";
  readonly busybox: "static" | "dynamic" | "none";
  /** An engine that the user may use, at the usual path. */
  readonly dockerSocket?: string;
}

/**
 * Runs as root in new namespaces, and then a command as the user anna. She can write only to her
 * checkout and to the folders of `snapshot`. Any other program stands in for a dynamic busybox.
 */
const ENTER = `directory=$1 system=$2 busybox=$3 socket=$4 node=$5 command=$6
ip link set lo up; ip address del 127.0.0.1/8 dev lo; ip address add 127.0.0.1/32 dev lo
mount -t tmpfs -o mode=755 tmpfs /mnt
mkdir /mnt/skein /mnt/bin /mnt/dev /mnt/run /mnt/hidden /mnt/root /mnt/root/proc; chmod 700 /mnt/root
mount --bind "$directory/skein" /mnt/skein
mount --bind -o ro node_modules /mnt/skein/node_modules
mount --bind "$directory/skein/node_modules" /mnt/skein/node_modules/.cache
cp -a "$directory/home" /mnt/home; cp "$node" /mnt/bin/node
cp -a "$(dirname "$(realpath "$(command -v npm)")")/.." /mnt/npm; ln -s ../npm/bin/npm-cli.js /mnt/bin/npm
{ cat /etc/passwd; echo anna:x:501:20::/mnt/home:/bin/sh; } > /mnt/passwd; mount --bind /mnt/passwd /etc/passwd
if [ -n "$socket" ]; then chgrp 20 "$socket"; touch /mnt/run/docker.sock; mount --bind "$socket" /mnt/run/docker.sock; fi
case $busybox in none) mknod /mnt/hidden/busybox c 0 0;; dynamic) cp /bin/dash /mnt/hidden/busybox;; esac
mount -t overlay -o lowerdir=/mnt/hidden:/usr/bin overlay /usr/bin
cp -a /dev/null /dev/zero /dev/random /dev/urandom /dev/tty /mnt/dev
[ $system = mac ] || { cp -a /dev/full /dev/fd /dev/std* /mnt/dev; mkdir -m 1777 /mnt/dev/shm; }
mount --bind /mnt/dev /dev; mount --rbind /mnt/run /run
cd /mnt/skein
mkdir -p -m 1777 "$directory/tmp"; mount --bind "$directory/tmp" /var/tmp; mount -t tmpfs tmpfs /tmp
mount --bind /proc /mnt/root/proc
[ $system = linux ] || for path in /sys /proc; do mount -t tmpfs -o mode=555 tmpfs $path; done
snapshot() {
  find /mnt/home /tmp /var/tmp /dev \\( -name .npm -o -name node-compile-cache \\) -prune -o -type f -printf '%p %T@\\n' -o -print | sort
  for each in $(find /mnt/root/proc -maxdepth 1 -user anna); do xargs -0r 2>/dev/null < $each/cmdline || true; done
}
snapshot > /mnt/root/before
code=0
setsid --wait setpriv --reuid 501 --regid 20 --clear-groups env -i HOME=/mnt/home USER=anna \\
  PATH=/mnt/bin:/usr/local/bin:/usr/bin:/bin npm_config_update_notifier=false sh -c "$command" 2>&1 || code=$?
for wait in 1 2 3 4 5; do snapshot | cmp -s /mnt/root/before - || sleep 1; done
snapshot | diff /mnt/root/before - >&2 || true
exit $code`;

const COPY = `mkdir -p "$0/skein/node_modules" node_modules/.cache
tar -cf - -T - | tar -xf - -C "$0/skein"; chown -R 501:20 "$0/skein" "$0/home"`;

/** Writes a checkout and a home with Docker's settings into `directory`. */
export async function furnishLaptop(directory: string): Promise<void> {
  await mkdir(join(directory, "home/.docker/contexts"), { recursive: true });
  await writeFile(join(directory, "home/.docker/config.json"), '{"currentContext":"production"}');
  await run(["sh", "-ec", COPY, directory], { input: projectFiles().join("\n") });
}

/** Returns the command's output as `stdout`, and the files and processes that it has left as `stderr`. */
export function onLaptop(directory: string, spec: LaptopSpec, command: string): Promise<Outcome> {
  const { system, busybox, dockerSocket = "" } = spec;
  const unshare = ["unshare", "--mount", "--net", "--pid", "--kill-child", "--mount-proc"];
  const args = [directory, system, busybox, dockerSocket, process.execPath, command];
  return attempt([...unshare, "bash", "-ec", ENTER, "laptop", ...args], { timeoutMs: 3_300_000 });
}
