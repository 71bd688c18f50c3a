/** Results of probing a host. */
export interface HostFacts {
  /** Undefined if no daemon answers on this host. */
  readonly daemon: DaemonFacts | undefined;
  readonly engine: EngineFacts;
  /** Present while the engine's socket is moved. False if Docker's path is not skeind's socket. */
  readonly servesDockerSocket?: boolean;
  readonly network: NetworkFacts;
  readonly isForwarding?: boolean;
  readonly restic?: { readonly version: string } | ProbeFailure;
  readonly btrfs?: BtrfsFacts;
  /** As `uname -r` prints it. */
  readonly kernelRelease?: string;
  readonly ports: readonly PortFacts[];
  /** Undefined on hosts without systemd. */
  readonly isClockSynchronized: boolean | undefined;
  /** The interface toward the manager, or that of the default route. */
  readonly uplink:
    { readonly name: string; readonly mtu: number; readonly isIpv6Only?: boolean } | undefined;
  readonly disks: readonly DiskFacts[];
  readonly manager: ManagerFacts | undefined;
}

export interface ProbeFailure {
  /** A system error code such as `ECONNREFUSED`, or a message. */
  readonly error: string;
}

export interface DaemonFacts {
  /** Undefined outside a swarm. */
  readonly role: "manager" | "worker" | undefined;
  readonly usesProcessEngine: boolean;
  readonly error: string;
  readonly warnings: readonly string[];
  /** Processes that hold the daemon's socket. Empty without `ss` or root. */
  readonly pids?: readonly number[];
  /** False if the agent has no session with a leader. Undefined if the daemon does not report it. */
  readonly hasSession?: boolean | undefined;
  /** Manager addresses that the daemon knows. */
  readonly managers?: readonly string[];
}

export type EngineFacts = { readonly socket: string } & (
  | ProbeFailure
  | {
      readonly version: string;
      readonly isInSwarm: boolean;
      readonly dataDirectory: string;
      /** Only with containerd's image store. */
      readonly imageDirectory?: string | undefined;
      readonly bridgeHasIpv6?: boolean;
    }
);

/** Each string describes a problem and its fix. */
export interface NetworkFacts {
  readonly isRoot: boolean;
  readonly programs?: string | undefined;
  readonly kernel?: string | undefined;
  readonly conntrack?: string | undefined;
  readonly encryption?: string | undefined;
}

export interface Port {
  readonly purpose: "cluster" | "gossip" | "overlay" | "encryption";
  readonly protocol: "tcp" | "udp";
  readonly port: number;
}

export interface PortFacts extends Port {
  readonly isInUse: boolean;
  /** Undefined for the kernel's sockets, and without `ss` or root. */
  readonly owner?: { readonly name: string; readonly pid: number } | undefined;
}

export type DiskFacts = { readonly path: string } & (ProbeFailure | { readonly freeBytes: number });

export type ManagerFacts = { readonly address: string } & (ProbeFailure | PeerFacts);

export interface PeerFacts {
  readonly isManager: boolean;
  /** False if this host's time is outside the validity period of the peer's certificate. */
  readonly isCertificateCurrent: boolean;
  /** Positive if this host is ahead. Undefined if the peer sends no `Date` header. */
  readonly skewMs: number | undefined;
}

/** What volumes with a standby need. */
export interface BtrfsFacts {
  /** Of btrfs-progs. Undefined if that is missing. */
  readonly version: string | undefined;
  readonly isInKernel: boolean;
  readonly hasLoopDevices: boolean;
  /** True if the host already has such volumes, or copies of them. */
  readonly hasPools: boolean;
}
