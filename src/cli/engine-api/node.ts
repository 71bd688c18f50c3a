import type { Integer } from "../../base/integer.ts";
import type { Labels, Meta, TlsInfo } from "./common.ts";

export interface NodeSpec {
  readonly Name?: string;
  readonly Labels?: Labels;
  readonly Role?: string;
  readonly Availability?: string;
}

export interface Node extends Meta {
  readonly Spec: NodeSpec;
  readonly Description: {
    readonly Hostname?: string;
    readonly Platform?: { readonly Architecture?: string; readonly OS?: string };
    readonly Resources?: { readonly NanoCPUs?: Integer; readonly MemoryBytes?: Integer };
    readonly Engine?: {
      readonly EngineVersion?: string;
      readonly Labels?: Labels;
      readonly Plugins?: readonly { readonly Type: string; readonly Name: string }[];
    };
    readonly TLSInfo?: TlsInfo;
  };
  readonly Status: { readonly State?: string; readonly Message?: string; readonly Addr?: string };
  readonly ManagerStatus?: {
    readonly Leader?: boolean;
    readonly Reachability?: string;
    readonly Addr?: string;
  };
}
