// A project's record steers later commands, also an admin's. Those use a deployer's entries only for the
// services that it may change. These are the entries that could still reach further.

import type { ProjectState, UpdateProjectRequest } from "../../generated/types.ts";
import { serviceNameOf } from "../../labels/stack-labels.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import { checkImage } from "./image-rules.ts";
import { privilegeOf } from "./object-rules.ts";
import { refusalIn, type StackScope } from "./scope.ts";
import { volumeProblem } from "./volume-rules.ts";

/** Returns the request without what concerns other stacks, or services that need an admin. */
export function confinedUpdate(
  scope: StackScope,
  request: UpdateProjectRequest,
  stored: ProjectState | undefined,
): UpdateProjectRequest {
  const { state, release, dependencies } = request;
  const isPrivileged = (key: string): boolean => {
    const service = scope.facts.services.byName(serviceNameOf(scope.stack, key));
    return service !== undefined && privilegeOf(scope, service.spec) !== undefined;
  };
  const keys = new Set([
    ...(release?.inherited ?? []),
    ...dependencies.map(({ service }) => service),
  ]);
  const privileged = new Set([...keys].filter(isPrivileged));
  const mayChange = (key: string): boolean => !privileged.has(key);
  return {
    ...request,
    state: state && confinedState(scope, state, stored),
    release: release && { ...release, inherited: release.inherited.filter(mayChange) },
    dependencies: dependencies.filter(({ service }) => mayChange(service)),
  };
}

function confinedState(
  scope: StackScope,
  state: ProjectState,
  stored?: ProjectState,
): ProjectState {
  const isOwn = ({ name }: { readonly name: string }): boolean =>
    volumeProblem(scope, name) === undefined;
  const foreign = stored?.volumes.filter((each) => !isOwn(each)) ?? [];
  const pins = new Map(stored?.images.map((each) => [each.name, each]));
  return {
    ...state,
    // A planned service's needs would put a new volume into a pool.
    pending: scope.facts.isPreview(scope.stack)
      ? state.pending.map(({ pool: _ignored, ...change }) => change)
      : state.pending,
    volumes: [...state.volumes.filter(isOwn), ...foreign].sort((a, b) =>
      a.name < b.name ? -1 : 1,
    ),
    images: state.images.filter(
      (pin) =>
        deepEqual(pins.get(pin.name), pin) ||
        refusalIn(() => checkImage(scope, pin.reference)) === undefined,
    ),
  };
}
