import { chmod } from "node:fs/promises";
import { join } from "node:path";
import { writeFolder } from "../images/support.ts";
import { environment, type Outcome } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";
import { SSH_PACKAGE, installSsh } from "../takeover/ssh-server.ts";

/** A first build and a database's first start take long on a busy machine. */
const SCRIPT_TIMEOUT_MS = 480_000;

/** Runs scripts in a project's folder, with `skein` on the path. `$SSH` is the daemon's SSH address. */
export class ShellSession {
  readonly folder: string;
  readonly #daemon: Daemon;

  private constructor(daemon: Daemon, folder: string) {
    this.#daemon = daemon;
    this.folder = folder;
  }

  static async create(
    daemon: Daemon,
    name: string,
    files: Readonly<Record<string, string>>,
  ): Promise<ShellSession> {
    const skein = `#!/bin/sh\nexec ${daemon.installation.skein.join(" ")} "$@"`;
    const folder = await writeFolder(daemon.host, name, { ...files, "bin/skein": skein });
    await chmod(join(folder, "bin/skein"), 0o755);
    return new ShellSession(daemon, folder);
  }

  /** Starts OpenSSH with its default limits on the daemon's host. It logs to `ssh/log`. */
  async serveSsh(): Promise<void> {
    await installSsh();
    const { address } = this.#daemon.host;
    await this.run(`mkdir ssh; cd ssh
      for key in host user; do ssh-keygen -q -t ed25519 -N '' -f $key; done
      printf 'deploy:*:0:0::%s:/bin/sh\\nsshd:*:990:65534::/:/bin/false\\n' "$PWD" > passwd
      echo "${address} $(cat host.pub)" > known
      echo "exec $(command -v ssh) -F none -i $PWD/user -o UserKnownHostsFile=$PWD/known -o BatchMode=yes \\"\\$@\\"" > client
      install client ../bin/ssh
      unshare --mount sh -ec 'mount --bind passwd /etc/passwd; mkdir -p /run/sshd
        exec ${SSH_PACKAGE}/usr/sbin/sshd -f /dev/null -h $PWD/host -E $PWD/log -o PidFile=none \\
          -o ListenAddress=${address} -o AuthorizedKeysFile=$PWD/user.pub -o StrictModes=no \\
          -o PasswordAuthentication=no' < /dev/null > /dev/null
      until grep -q listening log; do sleep 0.1; done`);
  }

  attempt(script: string): Promise<Outcome> {
    const { host, socket } = this.#daemon;
    const env = {
      PATH: `${this.folder}/bin:${environment()["PATH"]}`,
      DOCKER_HOST: `unix://${socket}`,
      DOCKER_CONFIG: join(host.directory, "docker-config"),
      SSH: `ssh://deploy@${host.address}${socket}`,
    };
    const command = ["bash", "-ec", `exec < /dev/null; ${script}`];
    return host.attempt(command, { env, cwd: this.folder, timeoutMs: SCRIPT_TIMEOUT_MS });
  }

  async run(script: string): Promise<string> {
    const { code, stdout, stderr } = await this.attempt(script);
    if (code !== 0) throw new Error(`${script}: exit ${code}\n${stdout}${stderr}`);
    return stdout.trim();
  }
}
