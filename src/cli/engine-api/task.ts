import type { Integer } from "../../base/integer.ts";
import type { Labels, Meta } from "./common.ts";
import type { ContainerSpec } from "./container.ts";
import type { NetworkAttachment, PortConfig } from "./network.ts";

export interface GenericResource {
  readonly DiscreteResourceSpec?: { readonly Kind: string; readonly Value: Integer };
  readonly NamedResourceSpec?: { readonly Kind: string; readonly Value: string };
}

export interface Limits {
  readonly NanoCPUs?: Integer;
  readonly MemoryBytes?: Integer;
  readonly Pids?: Integer;
}

export interface Reservations {
  readonly NanoCPUs?: Integer;
  readonly MemoryBytes?: Integer;
  readonly GenericResources?: readonly GenericResource[];
}

export interface RestartPolicy {
  readonly Condition?: string;
  readonly Delay?: Integer;
  readonly MaxAttempts?: Integer;
  readonly Window?: Integer;
}

export interface Preference {
  readonly Spread?: { readonly SpreadDescriptor: string };
}

export interface Placement {
  readonly Constraints?: readonly string[];
  readonly Preferences?: readonly Preference[];
  readonly MaxReplicas?: Integer;
  readonly Platforms?: readonly { readonly Architecture?: string; readonly OS?: string }[];
}

export interface TaskSpec {
  readonly ContainerSpec?: ContainerSpec;
  readonly Resources?: {
    readonly Limits?: Limits;
    readonly Reservations?: Reservations;
    readonly SwapBytes?: Integer;
    readonly MemorySwappiness?: Integer;
  };
  readonly RestartPolicy?: RestartPolicy;
  readonly Placement?: Placement;
  readonly Networks?: readonly NetworkAttachment[];
  readonly LogDriver?: { readonly Name?: string; readonly Options?: Labels };
  readonly ForceUpdate?: Integer;
  readonly Runtime?: string;
}

export interface Task extends Meta {
  readonly Labels?: Labels;
  readonly Spec: TaskSpec;
  readonly ServiceID: string;
  readonly Slot?: number;
  readonly NodeID?: string;
  readonly Status: {
    readonly Timestamp?: string;
    readonly State: string;
    readonly Message?: string;
    readonly Err?: string;
    readonly ContainerStatus?: { readonly ContainerID?: string; readonly ExitCode?: number };
    readonly PortStatus?: { readonly Ports?: readonly PortConfig[] };
  };
  readonly DesiredState: string;
  readonly NetworksAttachments?: readonly {
    readonly Network?: { readonly DriverState?: { readonly Name?: string } };
  }[];
  readonly JobIteration?: { readonly Index?: number };
}

export const ENDED_STATES = ["complete", "shutdown", "failed", "rejected", "remove", "orphaned"];
