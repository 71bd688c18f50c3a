import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { readdir } from "node:fs/promises";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { errnoOf } from "../../../base/errors.ts";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import { textFlag } from "../../../cli/flags/flag.ts";
import { TransferBar } from "../../../cli/progress/transfer-bar.ts";
import { PACKAGE_NAME, type DebianPackage, type PackageFolder } from "../core/packages.ts";
import type { HostShell } from "./host-shell.ts";

export const FROM_FLAG = textFlag(
  "from",
  "Directory of the Debian packages (default: SKEIN_PACKAGES, then dist/ of this program's checkout, then the working directory)",
  { takes: "directory" },
);

const CACHE = "/var/cache/skein";
const LOG = "/var/log/skein-install.log";
/** The script of an interrupted command may still run. */
const LOCK = `mkdir -p ${CACHE} && cd ${CACHE} && exec 9<. && flock 9 || exit;`;

/**
 * Installs the package that was sent, and those in `$more`.
 *
 * - The output goes to a file, so that a lost connection does not kill dpkg.
 * - A new host has no package lists, or is updating them. apt does not wait for that lock.
 * - Ubuntu's needrestart would restart the engine, and with it the tasks.
 */
const INSTALL_SCRIPT = `${LOCK}
  export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 LC_ALL=C;
  add() { apt-get install -y --no-remove --reinstall -o DPkg::Lock::Timeout=600 ./package.deb $more; };
  command -v conntrack >/dev/null || more="$more conntrack";
  {
    add || {
      for try in $(seq 120); do
        output=$(apt-get update 2>&1); echo "$output";
        case $output in *"Could not get lock"*) sleep 5;; *) break;; esac;
      done;
      dpkg --configure -a; add;
    };
  } >${LOG} 2>&1 9<&- || { tail -n 15 ${LOG} >&2; exit 1; };
  rm package.deb`;

export async function findPackages(
  { env, folder }: CommandContext,
  from: string | undefined,
): Promise<PackageFolder> {
  const named = from ?? env["SKEIN_PACKAGES"];
  if (!named) {
    const path = fileURLToPath(new URL("../../../../../dist", import.meta.url));
    const files = await readdir(path).catch(() => []);
    if (files.some((name) => PACKAGE_NAME.test(name))) return { path, files };
  }
  const path = resolve(folder, named ?? "");
  const files = await readdir(path).catch((error: unknown) =>
    refuse(`cannot list ${path} (${errnoOf(error)}): name the packages' directory with --from`),
  );
  return { path, files };
}

export async function sendPackage(
  context: CommandContext,
  shell: HostShell,
  { path }: DebianPackage,
): Promise<void> {
  shell.say("Sending the package");
  const bytes = await context.readFile(path);
  const hash = createHash("sha256").update(bytes).digest("hex");
  await shell.run(
    `the copy to ${CACHE}`,
    `${LOCK} cat >package.deb && echo "${hash}  package.deb" | sha256sum --check --quiet`,
    new TransferBar(context.stderr, context.clock).follow(createReadStream(path), bytes.length),
  );
}

/** Installs the package that was sent, which restarts skeind. */
export async function installPackage(
  shell: HostShell,
  { version }: DebianPackage,
  { withDocker = false } = {},
): Promise<void> {
  shell.say(`Installing ${withDocker ? "Docker and " : ""}Skein ${version}`);
  await shell.run(`apt (see ${LOG})`, `more=${withDocker ? "docker.io" : ""}; ${INSTALL_SCRIPT}`);
}
