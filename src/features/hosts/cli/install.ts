import { createHash } from "node:crypto";
import type { CommandContext } from "../../../cli/command.ts";
import { TransferBar } from "../../../cli/progress/transfer-bar.ts";
import type { DebianPackage } from "../core/packages.ts";
import type { HostShell } from "./host-shell.ts";
import { inChunks } from "./package/chunks.ts";

const CACHE = "/var/cache/skein";
const LOG = "/var/log/skein-install.log";
/** The script of an interrupted command may still run. */
const LOCK = `mkdir -p ${CACHE} && cd ${CACHE} && exec 9<. && flock 9 || exit;`;

/**
 * Installs the package that was sent, and those of `$needed` and `$wanted` that are missing.
 *
 * - The output goes to a file, so that a lost connection does not kill dpkg.
 * - A new host has no package lists, or is updating them. apt waits neither for that lock, nor for that
 *   of its downloads.
 * - dpkg would ask about a file that the host has before its package, such as /etc/nftables.conf.
 * - Ubuntu's needrestart would restart the engine, and with it the tasks.
 * - apt would follow the recommendations of wireguard-tools to a kernel. So the script names those of
 *   the package itself, and continues without any that apt does not have or cannot install.
 */
const INSTALL_SCRIPT = `${LOCK}
  export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 LC_ALL=C; set -f;
  missing() { for name; do dpkg -s $name 2>/dev/null | grep -q " ok installed" || echo $name; done; };
  offered() { for name; do ! apt-cache policy $name | grep -q "Candidate: [0-9]" || echo $name; done; };
  retry() { for try in $(seq 120); do
    "$@" && return;
    tail -n 2 ${LOG} | grep -q "Unable to lock directory" || break; sleep 5;
  done; return 1; };
  add() { retry apt-get install -y --no-remove --no-install-recommends --reinstall -o DPkg::Lock::Timeout=600
    -o DPkg::Options::=--force-confold ./package.deb $needed "$@"; };
  needed=$(missing $needed);
  wanted=$(missing $wanted $(dpkg-deb --field package.deb Recommends | tr -d ,));
  {
    [ "$(offered $wanted)" = "$wanted" ] && add $wanted || {
      retry apt-get update;
      dpkg --force-confold --configure -a; add $(offered $wanted) || add;
    };
  } >${LOG} 2>&1 9<&- || { tail -n 15 ${LOG} >&2; exit 1; };
  rm package.deb`;
/** The useful recommendations of docker.io. From Debian 13 on, the client is one of them. */
const DOCKER_PACKAGES = 'needed=docker.io wanted="docker-cli apparmor git xz-utils"';

export async function sendPackage(
  context: CommandContext,
  shell: HostShell,
  bytes: Buffer,
): Promise<void> {
  shell.say("Sending the package");
  const hash = createHash("sha256").update(bytes).digest("hex");
  await shell.run(
    `the copy to ${CACHE}`,
    `${LOCK} cat >package.deb && echo "${hash}  package.deb" | sha256sum --check --quiet`,
    new TransferBar(context.stderr, context.clock).follow(inChunks([bytes]), bytes.length),
  );
}

/** Installs the package that was sent, which restarts skeind. */
export async function installPackage(
  shell: HostShell,
  { version }: DebianPackage,
  { withDocker = false } = {},
): Promise<void> {
  shell.say(`Installing ${withDocker ? "Docker and " : ""}Skein ${version}`);
  await shell.run(
    `apt (see ${LOG})`,
    `${withDocker ? DOCKER_PACKAGES : "needed= wanted="}; ${INSTALL_SCRIPT}`,
  );
}
