/** Defaults for arguments that released callers omit. */
import type { followOverlays, AgentNetworks } from "../../src/worker/agent/agent-networks.ts";
import { mapArguments, withDefaults, withMembers, renamed } from "../wrap.ts";
import type { Attacher } from "../../src/worker/agent/standalone/attacher.ts";
import type { StandaloneNetworks } from "../../src/worker/agent/standalone/standalone-networks.ts";
import type { Member } from "../../src/node/membership/member.ts";
import type { runMember } from "../../src/node/membership/run-member.ts";

export function wrapFollowOverlays(current: typeof followOverlays): typeof followOverlays {
  return mapArguments(current, (deps, ...rest) => [withNetworks(deps), ...rest]);
}

export function wrapAttacher(current: typeof Attacher): typeof Attacher {
  return mapArguments(current, (deps, ...rest) => [withNetworks(deps), ...rest]);
}

export function wrapStandaloneNetworks(
  current: typeof StandaloneNetworks,
): typeof StandaloneNetworks {
  return mapArguments(current, (deps, ...rest) => [withNetworks(deps), ...rest]);
}

export function wrapMember(current: typeof Member): typeof Member {
  return mapArguments(current, (deps, ...rest) => [withNetworks(deps), ...rest]);
}

export function wrapRunMember(current: typeof runMember): typeof runMember {
  return mapArguments(current, (deps, ...rest) => [withNetworks(deps), ...rest]);
}

function withNetworks<T extends { readonly networks?: Partial<AgentNetworks> | undefined }>(
  deps: T,
): T {
  if (deps.networks === undefined) return deps;
  const named = renamed(
    renamed(deps.networks, "news", "nextApplied"),
    "unheard",
    "markUnsupported",
  );
  const networks = withDefaults(named, {
    end: () => undefined,
    excludedNodes: new Set(),
    serving: () => Promise.resolve(),
    starting: () => Promise.resolve(undefined),
    started: () => Promise.resolve(),
    members: () => undefined,
  });
  return withMembers(deps, { networks } as Partial<T>);
}
