import type { Integer } from "../../base/integer.ts";
import type { Labels, Meta } from "./common.ts";
import type { PortConfig } from "./network.ts";
import type { TaskSpec } from "./task.ts";
import { type CanaryPhase, canaryPhaseIn } from "../../model/status/stored-texts.ts";

export interface ServiceMode {
  readonly Replicated?: { readonly Replicas?: Integer };
  readonly Global?: Readonly<Record<string, never>>;
  readonly ReplicatedJob?: {
    readonly MaxConcurrent?: Integer;
    readonly TotalCompletions?: Integer;
  };
  readonly GlobalJob?: Readonly<Record<string, never>>;
}

export interface UpdateConfig {
  readonly Parallelism: Integer;
  readonly Delay?: Integer;
  readonly FailureAction?: string;
  readonly Monitor?: Integer;
  readonly MaxFailureRatio: number;
  readonly Order: string;
}

export interface EndpointSpec {
  readonly Mode?: string;
  readonly Ports?: readonly PortConfig[];
}

export interface ServiceSpec {
  readonly Name?: string;
  readonly Labels?: Labels;
  readonly TaskTemplate: TaskSpec;
  readonly Mode?: ServiceMode;
  readonly UpdateConfig?: UpdateConfig;
  readonly RollbackConfig?: UpdateConfig;
  readonly Networks?: TaskSpec["Networks"];
  readonly EndpointSpec?: EndpointSpec;
}

export interface UpdateStatus {
  readonly State?: string;
  readonly StartedAt?: string;
  readonly CompletedAt?: string;
  readonly Message?: string;
  readonly Canary?: CanaryPhase;
}

export interface ServiceStatus {
  readonly RunningTasks: number;
  readonly DesiredTasks: number;
  readonly CompletedTasks: number;
}

export interface Service extends Meta {
  readonly Spec: ServiceSpec;
  readonly PreviousSpec?: ServiceSpec;
  readonly Endpoint?: {
    readonly Spec?: EndpointSpec;
    readonly Ports?: readonly PortConfig[];
  };
  readonly UpdateStatus?: UpdateStatus;
  readonly ServiceStatus?: ServiceStatus;
  readonly JobStatus?: {
    readonly JobIteration?: { readonly Index?: number };
    readonly LastExecution?: string;
  };
}

/** An older daemon sends only the message. */
export function canaryOf(status: Service["UpdateStatus"]): CanaryPhase | undefined {
  return status?.Canary ?? canaryPhaseIn(status?.Message);
}
