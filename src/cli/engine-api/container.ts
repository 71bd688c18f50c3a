import type { Integer } from "../../base/integer.ts";
import type { Labels } from "./common.ts";

export interface Mount {
  readonly Type?: string;
  readonly Source?: string;
  readonly Target: string;
  readonly ReadOnly?: boolean;
  readonly Consistency?: string;
  readonly BindOptions?: {
    readonly Propagation?: string;
    readonly CreateMountpoint?: boolean;
    readonly NonRecursive?: boolean;
    readonly ReadOnlyNonRecursive?: boolean;
    readonly ReadOnlyForceRecursive?: boolean;
  };
  readonly VolumeOptions?: {
    readonly NoCopy?: boolean;
    readonly Labels?: Labels;
    readonly Subpath?: string;
    readonly DriverConfig?: {
      readonly Name?: string;
      readonly Options?: Labels;
    };
  };
  readonly TmpfsOptions?: { readonly SizeBytes?: Integer; readonly Mode?: number };
}

export interface Healthcheck {
  readonly Test?: readonly string[];
  readonly Interval?: Integer;
  readonly Timeout?: Integer;
  readonly Retries?: number;
  readonly StartPeriod?: Integer;
  readonly StartInterval?: Integer;
}

export interface Ulimit {
  readonly Name: string;
  readonly Hard: Integer;
  readonly Soft: Integer;
}

interface FileTarget {
  readonly Name: string;
  readonly UID: string;
  readonly GID: string;
  readonly Mode: number;
}

export interface SecretReference {
  readonly File?: FileTarget;
  readonly SecretID: string;
  readonly SecretName: string;
}

export interface ConfigReference {
  readonly File?: FileTarget;
  /** Marks a config that the engine reads instead of mounting it in the container. */
  readonly Runtime?: Readonly<Record<string, never>>;
  readonly ConfigID: string;
  readonly ConfigName: string;
}

export interface ContainerSpec {
  readonly Image?: string;
  readonly Labels?: Labels;
  readonly Command?: readonly string[];
  readonly Args?: readonly string[];
  readonly Hostname?: string;
  readonly Env?: readonly string[];
  readonly Dir?: string;
  readonly User?: string;
  readonly Groups?: readonly string[];
  readonly TTY?: boolean;
  readonly OpenStdin?: boolean;
  readonly ReadOnly?: boolean;
  readonly StopSignal?: string;
  readonly StopGracePeriod?: Integer;
  readonly Init?: boolean;
  readonly Mounts?: readonly Mount[];
  readonly Healthcheck?: Healthcheck;
  readonly Hosts?: readonly string[];
  readonly DNSConfig?: {
    readonly Nameservers?: readonly string[];
    readonly Search?: readonly string[];
    readonly Options?: readonly string[];
  };
  readonly Secrets?: readonly SecretReference[];
  readonly Configs?: readonly ConfigReference[];
  readonly CapabilityAdd?: readonly string[];
  readonly CapabilityDrop?: readonly string[];
  readonly Sysctls?: Labels;
  readonly Ulimits?: readonly Ulimit[];
  readonly Privileges?: {
    readonly CredentialSpec?: {
      readonly Config?: string;
      readonly File?: string;
      readonly Registry?: string;
    };
  };
  readonly Isolation?: string;
  readonly OomScoreAdj?: Integer;
}

export interface ContainerSummary {
  readonly Id: string;
  readonly Names: readonly string[];
  readonly Labels: Labels;
  readonly State: string;
  readonly Mounts?:
    | readonly {
        readonly Name?: string;
        readonly Source?: string;
        readonly RW?: boolean;
        readonly Destination: string;
      }[]
    | null;
}

/** The parts of an inspection that say what a container uses. Its `Config` and `HostConfig` can create it again. */
export interface ContainerDetails {
  readonly Id: string;
  /** Begins with a slash. */
  readonly Name: string;
  readonly Created: string;
  /** The image's ID. */
  readonly Image: string;
  /** Bytes outside its mounts. Only with the query `size`. */
  readonly SizeRw?: number;
  /** `Running` includes paused and restarting containers. */
  readonly State: { readonly Running: boolean; readonly Health?: { readonly Status: string } };
  /** Only with containerd's image store, from API 1.48. */
  readonly ImageManifestDescriptor?: { readonly digest: string };
  readonly Config: {
    readonly Image: string;
    readonly Labels: Labels;
    /** Includes the image's. */
    readonly Env?: readonly string[] | null;
  };
  readonly HostConfig: {
    readonly RestartPolicy?: { readonly Name?: string };
    readonly Mounts?: readonly Mount[] | null;
    /** By the container's port, such as "80/tcp". */
    readonly PortBindings?: Readonly<
      Record<string, readonly { readonly HostPort: string }[] | null>
    > | null;
  };
  readonly Mounts: readonly {
    readonly Type: string;
    readonly Name?: string;
    readonly Source: string;
    readonly Destination: string;
    readonly RW: boolean;
  }[];
  readonly NetworkSettings: {
    readonly Networks: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  };
}
