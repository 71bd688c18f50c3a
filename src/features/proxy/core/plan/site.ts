import type { Result } from "../../../../base/result.ts";
import type { Route } from "../../../../model/labels/schema/proxy-types.ts";
import type { Protection } from "../../../../model/proxy/protection.ts";
import type { RoutePage } from "../../../../model/proxy/route-page.ts";
import type { ListenerSettings } from "../../../../model/proxy/settings.ts";
import type { WaitMark } from "../waits/caddy-waiting.ts";

/** Where a route's requests go. At least one of the two is present. */
export interface Upstream {
  /** Resolves to the serving tasks. */
  readonly dnsName: string | undefined;
  /** Used whenever the name does not resolve, as while the node's daemon restarts. */
  readonly virtualAddress: string | undefined;
  readonly isDualStack: boolean;
}

/** Each is off if absent. */
export interface RouteSettings {
  /** An error closes the route. */
  readonly protection?: Result<Protection, string>;
  readonly redirect?: string | undefined;
  readonly http?: "redirect" | "serve" | "only";
  readonly stripsPrefix?: boolean;
  readonly stickyCookie?: string | undefined;
  readonly hasGrpc?: boolean;
  readonly compresses?: boolean;
}

export interface ServedRoute extends Route, RouteSettings {
  /** Undefined if the proxy cannot reach the service. */
  readonly upstream: Upstream | undefined;
  /** Absent while a node of an earlier release could load the configuration. */
  readonly waits?: WaitMark | undefined;
  /** True if the user has stopped the service, or scaled it to 0. */
  readonly isStopped?: boolean;
  readonly page?: RoutePage | undefined;
  /** Subnets that are refused although an allowed range contains them. */
  readonly excluded?: readonly string[];
  /** For the tasks that an update of the port or network has not replaced yet. */
  readonly earlierPort?: number;
  /** Goes with `earlierPort`. Default: `upstream`. */
  readonly earlierUpstream?: Upstream | undefined;
}

export interface Certificate {
  readonly id: string;
  readonly hostNames: readonly string[];
  readonly chain: string;
  readonly key: string;
}

export interface Site extends ListenerSettings {
  /** Subnets of the ingress network. A node that forwards a client hides it behind such an address. */
  readonly meshSubnets?: readonly string[];
  /** True for a Caddy that limits and drops request headers, unless it is configured otherwise. */
  readonly hasHeaderRules?: boolean;
  readonly routes: readonly ServedRoute[];
  readonly certificates: readonly Certificate[];
  /** Of the ACME account's key. */
  readonly thumbprint: string | undefined;
}

export function isProtected({ protection }: RouteSettings): boolean {
  if (!protection?.ok) return protection !== undefined;
  return (protection.value.allowed ?? protection.value.users) !== undefined;
}
