import { copyFile, mkdir, readFile, writeFile } from "node:fs/promises";
import { basename, join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { RESET_NETWORK } from "../reboot/scene.ts";
import { currentPackage } from "../release/current-package.ts";
import type { Host } from "../rig/host.ts";
import { Rig } from "../rig/rig.ts";
import { run, until, type Outcome } from "../rig/shell.ts";
import { SystemdHost } from "../rig/systemd-host.ts";
import { SSH_PACKAGE, installSsh } from "../takeover/ssh-server.ts";

interface SceneSpec {
  readonly count: number;
  /** Host names, which are also the laptop's SSH aliases. Default: h1, h2, … */
  readonly names?: readonly string[];
  /** The hosts have no Skein, and the laptop has the package. Otherwise they run the checkout. */
  readonly isFresh?: boolean;
  /** SSH uses a second address on the rig's network, from a range that counts as public. */
  readonly isPublic?: boolean;
  /** The laptop's Node.js. Default: that of this process. */
  readonly node?: string;
  /** Runs before a host's first boot. Returns a script to run in its root. */
  readonly equip?: (host: Host) => Promise<string>;
}

const SSH_UNIT = `[Service]
RuntimeDirectory=sshd
ExecStart=/usr/sbin/sshd -D -f /dev/null -h /etc/rig-ssh/key -o AuthorizedKeysFile=/etc/rig-ssh/authorized -o StrictModes=no -o PasswordAuthentication=no`;

/** Runs in the host's root before its first boot. Its apt has no sources. */
function prepareScript(clientKey: string, hostKey: string): string {
  return `cp -a ${SSH_PACKAGE}/usr/. usr
rm -rf usr/sbin/policy-rc.d etc/apt/sources.list* etc/apt/apt.conf.d/* var/lib/apt/lists/* var/lib/man-db root/.bashrc root/.docker
mkdir etc/apt/sources.list.d etc/rig-ssh
id sshd >/dev/null 2>&1 || useradd --system sshd
usermod --password '*' root
echo '${clientKey}' > etc/rig-ssh/authorized
(umask 077; printf %s '${hostKey}' > etc/rig-ssh/key)
echo '${SSH_UNIT}' > etc/systemd/system/rig-ssh.service
systemctl --quiet --root=. add-wants multi-user.target rig-ssh.service`;
}

/** A standby's pool needs loop devices, which the rig's systemd hosts lack. */
const LOOP_UNIT = `[Unit]
Before=skeind.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -ec 'mknod /dev/loop-control c 10 237; for n in $$(seq 0 63); do mknod /dev/loop$$n b 7 $$n; done'
[Install]
WantedBy=skeind.service
`;

const REMOVE_SKEIN = `systemctl --quiet disable --now skeind
  rm -rf /usr/bin/skein /usr/bin/skeind /lib/systemd/system/skeind.service /run/skein /var/lib/skein/*`;

const ERASE = `docker ps -aq | xargs -r docker rm -f; docker volume ls -q | xargs -r docker volume rm
  docker network prune -f; rm -rf /var/lib/skein/* /run/skein* /dev/shm/skein*`;

/** Hosts with systemd and sshd, and a laptop that has only `skein` and a key for them. */
export class HostsScene {
  readonly rig: Rig;
  readonly laptop: Host;
  /** The laptop's working directory. */
  readonly folder: string;
  systems: readonly SystemdHost[] = [];
  readonly #node: string;

  private constructor(rig: Rig, node: string) {
    this.#node = node;
    this.rig = rig;
    this.laptop = rig.host(rig.hosts.length);
    this.folder = join(this.laptop.directory, "shop");
  }

  static async up(spec: SceneSpec): Promise<HostsScene> {
    await installSsh();
    const hosts = Array.from({ length: spec.count + 1 }, () => ({ engine: "none" as const }));
    const scene = new HostsScene(await Rig.up({ hosts }), spec.node ?? process.execPath);
    try {
      await scene.#start(spec);
      return scene;
    } catch (error) {
      await scene.rig.down();
      throw error;
    }
  }

  /** Runs a script on the laptop and returns its output. Throws if it fails. */
  async sh(script: string): Promise<string> {
    const { code, stdout, stderr } = await this.attempt(script);
    if (code !== 0) throw new Error(`${script}: exit ${code}:\n${stdout}${stderr}`);
    return stdout.trimEnd();
  }

  attempt(script: string): Promise<Outcome> {
    return this.laptop.attempt(this.#command(script), { cwd: this.folder, timeoutMs: 600_000 });
  }

  async untilPrinted(script: string, pattern: RegExp): Promise<void> {
    let last: Outcome | undefined;
    const matches = async (): Promise<boolean> =>
      pattern.test((last = await this.attempt(script)).stdout);
    await until(`${script} prints ${pattern.source}`, matches, {
      withinMs: 120_000,
      everyMs: 2000,
    }).catch((cause: unknown) => {
      throw new Error(`${String(cause)}\n${JSON.stringify(last)}`);
    });
  }

  /** Sends `signal` to a command and its children once it has printed `text`. Returns its output. */
  async interrupt(
    command: string,
    text: string,
    signal: NodeJS.Signals = "SIGINT",
    afterMs = 0,
  ): Promise<string> {
    const child = await this.laptop.spawn(this.#command(`exec ${command} 2>&1`), {
      cwd: this.folder,
      stdio: ["ignore", "pipe", "ignore"],
    });
    let output = "";
    for await (const chunk of child.stdout!) {
      const wasSent = output.includes(text);
      output += String(chunk);
      if (wasSent || !output.includes(text)) continue;
      await sleep(afterMs);
      if (child.exitCode === null) process.kill(-child.pid!, signal);
    }
    if (!output.includes(text)) throw new Error(`${command} did not print "${text}":\n${output}`);
    return output;
  }

  /** Boots each host that shuts down during `work`, as its firmware would. Returns their names in order. */
  async booting(work: () => Promise<unknown>, offMs = 0): Promise<readonly string[]> {
    const names: string[] = [];
    let isWorking = true;
    const watch = async (system: SystemdHost): Promise<void> => {
      while (isWorking) {
        await sleep(50);
        if (!system.isOff) continue;
        names.push(system.host.name);
        await system.host.exec(["sh", "-ec", RESET_NETWORK]);
        await sleep(offMs);
        await system.boot();
      }
    };
    await Promise.all([work().finally(() => (isWorking = false)), ...this.systems.map(watch)]);
    return names;
  }

  /** Gives the laptop the `skein` of a checkout. It installs this build's package, or one from `packages`. */
  installClient(checkout = ".", packages?: string): Promise<void> {
    const setting = packages === undefined ? "" : `env SKEIN_PACKAGES='${packages}' `;
    const program = resolve(checkout, "build/bin/skein.js");
    return this.#addProgram("skein", `${setting}'${this.#node}' '${program}'`);
  }

  async addLoopDevices(): Promise<void> {
    for (const system of this.systems) {
      await system.write("/etc/systemd/system/rig-loop.service", LOOP_UNIT);
      await system.sh("systemctl --quiet enable --now rig-loop");
    }
  }

  /** Gives the host an empty disk without Skein, under the same name and address. */
  async reinstall(system: SystemdHost): Promise<void> {
    await system.sh(`systemctl stop skeind; dpkg --no-triggers --purge skein; ${ERASE}`);
    await system.host.exec(["sh", "-ec", RESET_NETWORK]);
    await system.sh("systemctl restart docker");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.rig.down();
  }

  #addProgram(name: string, command: string): Promise<void> {
    const path = join(this.laptop.directory, "bin", name);
    return writeFile(path, `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o755 });
  }

  #command(script: string): readonly string[] {
    const { directory } = this.laptop;
    const variables = [`HOME=${directory}`, `SKEIN_PACKAGES=${directory}`];
    return [
      "env",
      "-u",
      "DOCKER_CONFIG",
      ...variables,
      "sh",
      "-ec",
      `PATH=$HOME/bin:$PATH\n${script}`,
    ];
  }

  async #start(spec: SceneSpec): Promise<void> {
    const { count, names = [], isFresh = false, isPublic = false, equip } = spec;
    const { rig, laptop } = this;
    const file = (name: string): string => join(laptop.directory, name);
    const read = (name: string): Promise<string> => readFile(file(name), "utf8");
    for (const path of [this.folder, file("bin")]) await mkdir(path);
    for (const name of ["id", "host-key"])
      await run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", file(name)]);
    const config = [
      `IdentityFile ${file("id")}`,
      `UserKnownHostsFile ${file("known")}`,
      "IdentitiesOnly yes",
      "BatchMode yes",
    ];
    for (const [index, host] of rig.hosts.entries()) {
      const name = names[index] ?? host.name;
      const address = isPublic ? `203.0.113.${index + 1}` : host.address;
      if (isPublic) await host.exec(["ip", "address", "add", `${address}/24`, "dev", "eth0"]);
      await host.exec(["hostname", name]);
      config.push(`Host ${name}`, `HostName ${address}`);
    }
    await writeFile(file("config"), `${config.join("\n")}\n`);
    await writeFile(file("known"), `* ${await read("host-key.pub")}`);
    await this.#addProgram("ssh", `/usr/bin/ssh -F '${file("config")}'`);
    await this.installClient();
    // This machine's /var/lib/skein would make the laptop a node.
    await laptop.exec(["sh", "-c", "[ ! -e /var/lib/skein ] || mount -t tmpfs tmpfs /var/lib"]);
    const prepare = prepareScript(await read("id.pub"), await read("host-key"));
    this.systems = await Promise.all(
      rig.hosts
        .slice(0, count)
        .map(async (host) => SystemdHost.up(host, `${prepare}\n${(await equip?.(host)) ?? ""}`)),
    );
    if (!isFresh) return;
    await Promise.all(this.systems.map((system) => system.sh(REMOVE_SKEIN)));
    const path = await currentPackage();
    await copyFile(path, file(basename(path)));
  }
}
