import { once } from "node:events";
import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { aptGet } from "../rig/apt.ts";
import { importImage } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";
import { run } from "../rig/shell.ts";
import type { SystemdHost } from "../rig/systemd-host.ts";
import { HostsScene } from "./scene.ts";
import { LIST_NODES, PAGE, deployShop } from "./shop.ts";

const rigTest = await rigTests();

const ADD = "skein node add ops@h1 root@h2 root@h3";
const NO_PASSWORD = "echo 'ops ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/skein";
const OPEN = "nft delete table inet site";

function close(port: string): string {
  return `nft 'table inet site { chain in { type filter hook input priority 0; iifname eth0 ${port} drop; }; }'`;
}

/** Gives the host an apt source with some of Debian's packages. As on a new host, its lists are empty. */
async function offer(system: SystemdHost, ...names: readonly string[]): Promise<void> {
  const folder = join(system.host.directory, "mirror");
  await mkdir(folder);
  await aptGet(["download", ...names], folder);
  await run(["cp", "-r", folder, system.path("/srv")]);
  await system.sh(`cd /srv/mirror; for name in ${names.join(" ")}; do mv "$name"_*.deb $name.deb
    dpkg-deb -f $name.deb; echo "Filename: ./$name.deb"; stat -c "Size: %s" $name.deb; echo "SHA256: $(sha256sum $name.deb | cut -c -64)"; echo; done > Packages
    echo "deb [trusted=yes] file:/srv/mirror ./" > /etc/apt/sources.list`);
}

async function startScene(): Promise<HostsScene> {
  // The hosts copy this machine's root, and need the package's libraries.
  if (!(await onPath("btrfs"))) await installPackages(["btrfs-progs"]);
  return HostsScene.up({ count: 3, isFresh: true, isPublic: true });
}

/** On h1, ops has sudo with a password. h3 has no Docker. Only its apt has the recommended btrfs-progs. */
async function prepare({ systems }: HostsScene): Promise<void> {
  const [first, , third] = systems;
  for (const system of systems) await system.sh("dpkg --no-triggers --purge btrfs-progs");
  await offer(first!, "sudo");
  await first!.sh(`dpkg --no-triggers -i /srv/mirror/sudo.deb; useradd -m --password '*' ops
    echo '127.0.1.1 h1' >> /etc/hosts; echo 'ops ALL=(ALL) ALL' > /etc/sudoers.d/skein`);
  await offer(third!, "docker.io", "btrfs-progs", "openssh-client");
  // As with cloud-init, a configuration file precedes its package.
  await third!.sh(`dpkg --no-triggers --purge openssh-client
    find /etc/dpkg -type f -exec sed -i /force-conf/d {} +
    mkdir -p /etc/ssh; echo '# ours' > /etc/ssh/ssh_config`);
  await third!.sh(
    "systemctl stop docker.socket docker; dpkg --no-triggers -r docker.io; ! command -v dockerd",
  );
}

async function checkSite(t: ExecutionContext, scene: HostsScene): Promise<void> {
  t.is(
    await scene.sh(`${LIST_NODES} -f role=manager; skein service ls -q`),
    "h1 Ready Active\nh2 Ready Active\nh3 Ready Active",
  );
  await scene.systems[2]!.sh("command -v btrfs; command -v ssh; grep ours /etc/ssh/ssh_config");
  await importImage(scene.systems[2]!.path("/run/docker.sock"));
  await deployShop(scene);
  for (const { host } of scene.systems) {
    const file = join(host.directory, "capture");
    const filter = `not host ${scene.laptop.address}`;
    const capture = await host.spawn(
      ["tcpdump", "-Z", "root", "--immediate-mode", "-Ui", "eth0", "-w", file, filter],
      {
        stdio: ["ignore", "ignore", "pipe"],
      },
    );
    await once(capture.stderr!, "data");
    const pages = await scene.sh(
      `for each in $(seq 20); do busybox wget -qO- ${host.address}:8080; done`,
    );
    capture.kill();
    await once(capture, "exit");
    t.deepEqual(pages.split("\n"), Array(20).fill(PAGE));
    t.true((await run(["tcpdump", "-nr", file, "udp port 4790"])).split("\n").length > 20);
    t.false((await readFile(file)).includes(PAGE));
  }
}

rigTest(
  "node add: names each unfit host and its fix, then three fresh hosts serve an encrypted site",
  async (t) => {
    t.timeout(1_200_000);
    await using scene = await startScene();
    await prepare(scene);
    const [first, second, third] = [scene.systems[0]!, scene.systems[1]!, scene.systems[2]!];
    const logins = await scene.attempt("skein node add ops@h1 guest@h2 root@h3:2200");
    t.log(logins.stderr);
    t.regex(logins.stderr, /ops@h1: sudo: a password is required\n.*NOPASSWD/);
    t.regex(logins.stderr, /guest@h2: .*Permission denied.*\n.*your key/);
    t.regex(logins.stderr, /root@h3:2200: .*Connection refused\n.*the port/);
    await first.sh(NO_PASSWORD);
    await second.sh(`docker swarm init --advertise-addr ${second.host.address}`);
    await third.sh("mv /usr/bin/apt-get /root");
    const systems = await scene.attempt(ADD);
    t.log(systems.stderr);
    t.regex(systems.stderr, /root@h2: .*skein takeover.*\nroot@h3: .*without apt. Use Debian/);
    await first.sh("! command -v skein");
    await second.sh("docker swarm leave --force");
    await third.sh("mv /root/apt-get /usr/bin");

    const output = await scene.sh(ADD);

    t.log(output);
    t.notRegex(output + (await first.sh("journalctl")), /SWMTKN/);
    await checkSite(t, scene);
  },
);

rigTest(
  "node add: interrupted at each step and stopped by closed ports, it gives the same cluster",
  async (t) => {
    t.timeout(1_200_000);
    await using scene = await startScene();
    await prepare(scene);
    const [first, third] = [scene.systems[0]!, scene.systems[2]!];
    const whileClosed = async (system: SystemdHost, port: string, error: RegExp): Promise<void> => {
      await system.sh(close(port));
      const { stdout, stderr } = await scene.attempt(ADD);
      t.log(stdout + stderr);
      t.regex(stdout + stderr, error);
      await system.sh(OPEN);
    };
    await first.sh(NO_PASSWORD);

    t.regex(await scene.interrupt(ADD, "h1 | Sending", "SIGINT", 700), /Stopped at host h1/);
    await scene.interrupt(ADD, "h1 | Installing", "SIGKILL", 1000);
    await scene.interrupt(ADD, "h1 | Creating", "SIGKILL", 400);
    await whileClosed(
      first,
      "tcp dport 2377",
      /h2 \| manager .*203.0.113.1:2377 does not answer[^]*iptables -I INPUT -p tcp/,
    );
    await scene.interrupt(ADD, "h2 | Joining", "SIGINT", 500);
    await scene.interrupt(ADD, "h3 | Installing", "SIGINT", 4000);
    await whileClosed(third, "udp dport 4790", /h1 to h3: .*4790[^]*iptables -I INPUT -p udp/);
    await scene.interrupt(ADD, "Checking the network", "SIGKILL", 150);
    await whileClosed(third, "tcp dport 2377", /does not reach h3[^]*iptables -I INPUT -p tcp/);
    t.is(await scene.sh("skein node inspect -f '{{.Spec.Role}}' h2 h3"), "worker\nworker");
    await scene.interrupt(ADD, "Promoting", "SIGKILL", 50);
    t.log(await scene.sh(ADD));

    await checkSite(t, scene);
  },
);
