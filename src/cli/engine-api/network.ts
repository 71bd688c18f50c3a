import type { Labels } from "./common.ts";

export interface NetworkAttachment {
  readonly Target: string;
  readonly Aliases?: readonly string[];
  readonly DriverOpts?: Labels;
}

export interface PortConfig {
  readonly Name?: string;
  readonly Protocol?: string;
  readonly TargetPort?: number;
  readonly PublishedPort?: number;
  readonly PublishMode?: string;
}

/** One node's results of a network check. */
export interface NodeFindings {
  readonly NodeID: string;
  readonly Findings: readonly {
    readonly Kind: string;
    readonly Subject: string;
    readonly OK: boolean;
    readonly Detail: string;
  }[];
}

export interface NetworkSummary {
  readonly Id: string;
  readonly Name: string;
}

export interface NetworkResource extends NetworkSummary {
  readonly Created: string;
  readonly Scope: string;
  readonly Driver: string;
  readonly EnableIPv6: boolean;
  readonly Internal: boolean;
  readonly Options?: Labels | null;
  readonly IPAM?: { readonly Config?: readonly { readonly Subnet?: string }[] | null };
  readonly Labels?: Labels | null;
}
