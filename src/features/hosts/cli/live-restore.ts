import type { CommandContext } from "../../../cli/command.ts";
import { withLiveRestore } from "../core/live-restore.ts";
import type { HostShell } from "./host-shell.ts";

const FILE = "/etc/docker/daemon.json";
/** The engine may have been stopped during the plan, which hides its swarm. */
const READ_SCRIPT = `set -e; [ "$(docker info --format "{{.Swarm.LocalNodeState}}")" = inactive ];
  [ ! -e ${FILE} ] || base64 ${FILE}`;

/**
 * A reload stops no container. If the engine does not accept the new file, it might not start with it
 * either, so the old one returns. The script prints nothing, and so outlasts a lost connection.
 */
const WRITE_SCRIPT = `set -e; read -r text; exec >/dev/null 2>&1;
  mkdir -p /etc/docker; file=$(readlink -f ${FILE}); old=$file.skein-old new=$file.skein-new;
  clean() { rm -f "$old" "$new"; }; clean; trap clean EXIT;
  [ ! -e "$file" ] || { cp -a "$file" "$old"; cp -a "$file" "$new"; };
  echo "$text" | base64 -d >"$new"; sync "$new"; mv "$new" "$file";
  if systemctl reload docker; then for try in $(seq 50); do
    [ "$(timeout 20 docker info --format "{{.LiveRestoreEnabled}}")" != true ] || exit 0; sleep 0.1;
  done; fi;
  if [ -e "$old" ]; then mv "$old" "$file"; else rm "$file"; fi; exit 1`;

/** A failure is only a warning, because the node works without the setting. */
export async function setLiveRestore({ stderr }: CommandContext, shell: HostShell): Promise<void> {
  const read = await shell.attempt(READ_SCRIPT);
  const text =
    read.exitCode === 0
      ? withLiveRestore(Buffer.from(read.stdout, "base64").toString("latin1"))
      : undefined;
  if (text !== undefined) {
    const input = `${Buffer.from(text, "latin1").toString("base64")}\n`;
    if ((await shell.attempt(WRITE_SCRIPT, { input })).exitCode === 0) return;
  }
  shell.say(
    `WARNING: cannot set live-restore, so a restart of Docker stops this host's containers. ${FILE} is unchanged: check it, and 'journalctl -u docker'`,
    stderr,
  );
}
