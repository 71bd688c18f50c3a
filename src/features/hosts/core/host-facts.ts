import { tryParseJson } from "../../../base/json.ts";
import type { SwarmInfo } from "../../../cli/engine-api/swarm.ts";
import { isAnonymousVolume } from "../../../model/task/named-volumes.ts";
import { FIREWALLS, type Firewall } from "./firewall.ts";

export interface InterfaceAddress {
  readonly name: string;
  readonly address: string;
}

/** The state of a host, as a login sees it. An unknown text is empty. */
export interface HostFacts {
  readonly hostname: string;
  readonly bootId: string;
  readonly system: string;
  readonly kernelRelease: string;
  readonly hasSystemd: boolean;
  /** Those of Docker's and Skein's units that do not start at boot. */
  readonly disabledUnits: readonly string[];
  /** Debian's name of the architecture. Empty without apt. */
  readonly architecture: string;
  /** The login's user, if it needs sudo. */
  readonly sudoUser: string;
  /** True if a login script prints text, which breaks the API over SSH. */
  readonly hasBanner: boolean;
  readonly sshAddress: string;
  readonly addresses: readonly InterfaceAddress[];
  /** The one that is active. Without any, rules can only be in iptables. */
  readonly firewall: Firewall;
  /** True if ufw is active and drops all IPv6, including that inside the encrypted tunnels. */
  readonly dropsIpv6: boolean;
  /** False if the host has only Docker's client. */
  readonly hasDocker: boolean;
  readonly isDockerSnap: boolean;
  /** True if the `docker` command is Podman's. */
  readonly isPodman: boolean;
  readonly isDockerMasked: boolean;
  /** Installed packages from Docker's own repository, which conflict with docker.io. */
  readonly vendorPackages: readonly string[];
  readonly engineVersion: string;
  readonly engineState: string;
  readonly engineNodeId: string;
  /** False if the engine has `live-restore`, or the admin has chosen a value or another file of settings. */
  readonly lacksLiveRestore: boolean;
  /** Names of the running containers that mount an anonymous volume, such as an image's VOLUME. */
  readonly anonymousVolumeUsers: readonly string[];
  readonly hasSkein: boolean;
  readonly packageVersion: string;
  /** False after an interrupted installation. */
  readonly isPackageComplete: boolean;
  /** True if the installed package contains restic. */
  readonly hasRestic: boolean;
  /** True if skeind has the state of a cluster on disk. */
  readonly hasState: boolean;
  /** Commit of the running daemon. */
  readonly commit: string;
  /** Undefined if skeind does not answer. */
  readonly swarm: SwarmInfo | undefined;
}

/** Changes nothing. `$1` is the login's SSH_CONNECTION. */
export const PROBE_SCRIPT = `exec 2>/dev/null;
  p() { printf "skein.%s=%s" "$1" "$2"; echo; }; echo;
  p hostname "$(uname -n)";
  p boot "$(cat /proc/sys/kernel/random/boot_id)";
  p system "$( (. /etc/os-release && echo "$PRETTY_NAME") || uname -s)";
  p kernel "$(uname -r)";
  p systemd "$(ls -d /run/systemd/system)";
  for unit in docker docker.socket skeind; do p "unit.$unit" "$(systemctl is-enabled $unit)"; done;
  p architecture "$(command -v apt-get >/dev/null && dpkg --print-architecture)";
  p user "$SUDO_USER";
  p connection "$1";
  ip -o address show scope global | while read -r index name family address rest; do p address "$name $address"; done;
  LC_ALL=C timeout 20 ufw status | grep -q "^Status: active" && p firewall ufw;
  for unit in firewalld nftables; do systemctl --quiet is-active $unit && p firewall $unit; done;
  p ufw.ipv6 "$(sed -n "s/^IPV6=//p" /etc/default/ufw | tail -n 1)";
  p client "$(command -v docker || ls /snap/bin/docker)";
  p docker "$(command -v docker >/dev/null && { command -v dockerd || timeout 20 docker version --format "{{.Server.Version}}"; })";
  p client.version "$(timeout 20 docker --version)";
  p engine.version "$(timeout 20 dockerd --version)";
  for name in containerd.io docker-ce-cli; do dpkg -s $name | grep -q " ok installed" && p vendor $name; done;
  p engine "$(timeout 20 docker info --format "{{.Swarm.LocalNodeState}} {{.Swarm.NodeID}} {{.LiveRestoreEnabled}}")";
  p live.setting "$(tr -d "[:space:]" </etc/docker/daemon.json | grep -o "live-restore.:false")";
  p live.flag "$({ systemctl show -p ExecStart docker; cat /proc/$(systemctl show -p MainPID --value docker)/cmdline; } | grep -aoE -e "--(live-restore|config-file)")";
  timeout 20 docker ps --no-trunc --format "{{.Names}} {{.Mounts}}" | while read -r line; do p container "$line"; done;
  p skein "$(command -v skein)";
  p package "$(dpkg -l skein | tail -n 1)";
  p restic "$(ls /usr/lib/skein/restic/restic)";
  p state "$(ls /var/lib/skein/state.json)";
  p commit "$(timeout 20 skein version | sed -n "/ Skein:/{n;s/.* //p;}")";
  p swarm "$(timeout 30 skein info --format "{{json .Swarm}}")"`;

/** Reads the output of `PROBE_SCRIPT`. A login script may print other lines. */
export function parseFacts(output: string): HostFacts {
  const lines = output.split("\n");
  const all = (key: string): readonly string[] =>
    lines.flatMap((line) =>
      line.startsWith(`skein.${key}=`) ? line.slice(line.indexOf("=") + 1).trimEnd() : [],
    );
  const text = (key: string): string => all(key)[0] ?? "";
  // Without a running engine, the first two fields are empty.
  const [engineState = "", engineNodeId = "", liveRestore] = text("engine").split(" ");
  // The second letter is the package's state. With "n" or "c", it has no programs on disk.
  const [, state, packageVersion = ""] = /^.([^nc])\S* +skein +(\S+)/.exec(text("package")) ?? [];
  return {
    hostname: text("hostname"),
    bootId: text("boot"),
    system: text("system"),
    kernelRelease: text("kernel"),
    hasSystemd: text("systemd") !== "",
    disabledUnits: (text("unit.docker.socket") === "enabled"
      ? ["skeind"]
      : ["docker", "skeind"]
    ).filter((unit) => text(`unit.${unit}`) === "disabled"),
    architecture: text("architecture"),
    sudoUser: text("user"),
    hasBanner: !output.startsWith("\nskein.") && output !== "",
    sshAddress: text("connection").split(" ")[2] ?? "",
    addresses: all("address").map((line) => {
      const [name = "", address = ""] = line.split(/[ /]/);
      return { name, address };
    }),
    firewall: FIREWALLS.find((each) => each === text("firewall")) ?? "iptables",
    dropsIpv6: text("firewall") === "ufw" && !/yes/i.test(text("ufw.ipv6")),
    isDockerSnap: text("client").includes("/snap/"),
    isPodman: /podman/i.test(text("client.version")),
    isDockerMasked: text("unit.docker").startsWith("masked"),
    vendorPackages: all("vendor"),
    engineVersion: /version (\d[\d.]*)/.exec(text("engine.version"))?.[1] ?? "",
    hasDocker: text("docker") !== "",
    engineState,
    engineNodeId,
    lacksLiveRestore:
      all("live.flag").length > 0 &&
      liveRestore !== "true" &&
      text("live.setting") + text("live.flag") === "",
    anonymousVolumeUsers: all("container").flatMap((line) => {
      const [name = "", ...mounts] = line.split(/[ ,]/);
      return mounts.some(isAnonymousVolume) ? name : [];
    }),
    hasSkein: text("skein") !== "",
    packageVersion,
    isPackageComplete: state === "i",
    hasRestic: text("restic") !== "",
    hasState: text("state") !== "",
    commit: text("commit"),
    swarm: parseSwarm(text("swarm")),
  };
}

function parseSwarm(text: string): SwarmInfo | undefined {
  return (tryParseJson(text) as SwarmInfo | null | undefined) ?? undefined;
}

/** Returns the node IDs that the host's skeind and engine report. */
export function nodeIdsOf({ swarm, engineNodeId }: HostFacts): readonly string[] {
  return [swarm?.NodeID ?? "", engineNodeId].filter((id) => id !== "");
}

export function isLocked({ swarm }: HostFacts): boolean {
  return swarm?.LocalNodeState === "locked";
}

/**
 * Returns the host's address on the named interface, by default the one that SSH arrived on. IPv4
 * comes first: all nodes need the same IP version, and only some names may have an IPv6 address.
 */
export function clusterAddressOf(facts: HostFacts, interfaceName?: string): string | undefined {
  const { addresses, sshAddress } = facts;
  const ofSsh = addresses.filter(({ address }) => address === sshAddress);
  const ordered = [...ofSsh, ...addresses];
  const candidates = ordered.filter(({ name }) => name === (interfaceName ?? ordered[0]?.name));
  return (candidates.find(({ address }) => !address.includes(":")) ?? candidates[0])?.address;
}
