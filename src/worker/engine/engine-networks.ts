import type { RequestedNetwork } from "../../model/labels/requested-networks.ts";
import type { ResolverBypass } from "../overlay/dns/resolver-bypass.ts";
import type { ContainerEndpoints } from "./standalone/container-endpoints.ts";
import type { ReplicaInterface } from "../overlay/balancing/replica-rules.ts";

/** The engine's bridge network for one overlay. */
export interface EngineNetwork {
  readonly networkId: string;
  readonly name: string;
  /** Name of the bridge interface. */
  readonly bridge: string;
  readonly subnets: readonly string[];
  /** This node's own address in each subnet. */
  readonly gateways: readonly string[];
  readonly mtu: number;
  readonly internal: boolean;
}

/** The engine's settings for the host's firewall. */
export interface EngineFirewall {
  readonly usesIptables: boolean;
  readonly masqueradesDefaultBridge: boolean;
}

/** A running task container or standalone container that is connected to an overlay. */
export interface AttachedContainer {
  readonly containerId: string;
  /** Host pid of the container's init process. */
  readonly pid: number;
  /** The container's own or the engine's nameservers for external names. If empty, the host's are used. */
  readonly nameservers: readonly string[];
  readonly stack?: string;
  /** True for a task of the HTTPS proxy. */
  readonly isProxy?: boolean;
  /** True if the container is on a network that is neither an overlay nor internal. */
  readonly hasLocalUplink?: boolean;
  /** The engine's ids of a standalone container's other networks. */
  readonly localNetworks?: readonly string[];
  /** This node's DNS server. Set for standalone containers, whose engine resolver does not forward to it. */
  readonly resolver?: string | undefined;
  /** Set for tasks that are only on overlays. The engine resolves the names on other networks. */
  readonly bypass?: ResolverBypass | undefined;
  /** Names from `--link`. */
  readonly links?: readonly { readonly name: string; readonly alias: string }[];
  readonly places: readonly {
    readonly networkId: string;
    readonly addresses: readonly string[];
    /** Names that the engine's resolver has for the container on this network. */
    readonly names?: readonly string[];
    /** MAC address that the engine assigned instead of the requested one. */
    readonly randomMac?: string;
    /** If set, `addresses` still has the task's address. */
    readonly replica?: ReplicaInterface;
  }[];
}

/** A container outside any service whose label requests swarm networks. */
export interface StandaloneContainer {
  readonly id: string;
  readonly name: string;
  readonly networks: readonly RequestedNetwork[];
}

/** Lists and watches standalone containers that request swarm networks. */
export interface StandaloneContainers {
  readonly endpoints?: ContainerEndpoints;
  asking(signal: AbortSignal): Promise<readonly StandaloneContainer[]>;
  /**
   * Calls `onChange` whenever such a container starts, until `signal` aborts or the event stream
   * ends.
   */
  followAsking(onChange: () => void, signal: AbortSignal): Promise<void>;
}

/**
 * Network operations of an engine. All methods are idempotent. Errors are `OperationalError`s with
 * the engine's message.
 */
export interface EngineNetworks extends StandaloneContainers {
  /** Resolves container names on the engine's own networks. */
  readonly localNames: {
    resolve(
      engineIds: readonly string[],
      name: string,
      signal: AbortSignal,
    ): Promise<readonly string[] | undefined>;
  };
  /** Lists only the networks that this node created. */
  list(signal: AbortSignal): Promise<readonly EngineNetwork[]>;
  /** With `ingress`, the engine's firewall must accept the routing mesh's traffic. */
  create(
    network: EngineNetwork,
    signal: AbortSignal,
    options?: { readonly ingress: boolean },
  ): Promise<void>;
  /**
   * Fails with `permissionDenied` while a container is connected. Succeeds if the network does not
   * exist.
   */
  remove(networkId: string, signal: AbortSignal): Promise<void>;
  /** Disconnects all containers from the network. They keep running. */
  disconnectAll(networkId: string, signal: AbortSignal): Promise<void>;
  containers(signal: AbortSignal): Promise<readonly AttachedContainer[]>;
  /** Returns undefined if the container is not running or not connected to an overlay. */
  container(containerId: string, signal: AbortSignal): Promise<AttachedContainer | undefined>;
  /**
   * Calls `onChange` for each container that connects or disconnects, until `signal` aborts or the
   * event stream ends.
   */
  follow(onChange: (containerId: string) => void, signal: AbortSignal): Promise<void>;
}
