import { memoize } from "../../base/object/memoize.ts";
import type { Mount, TaskSpec } from "../generated/types.ts";
import { mountKindOf, type MountKind } from "./mount-kind.ts";

const COLUMNS = {
  /** A replacement may lack its files: it waits longer for a down node, and until the old task has stopped. */
  data: 0,
  /** Two tasks of a node should not write it at once. Such a task gets no stand-in during a reboot. */
  oneWriter: 1,
  /** A project's task keeps its hostname in an update. Nodes of all releases must agree: never change this column. */
  hostname: 2,
  /** It can differ on another node while the new task still counts as healthy, so rebalancing leaves the task. */
  stays: 3,
  /** A replacement on another node may write the same files, so a node without a leader does not restart the task. */
  shared: 4,
  /** Its files cannot follow the task to another node, which is a risk. */
  homeless: 5,
  /** Backups list it as omitted. */
  omitted: 6,
} as const;

export type MountPolicy = keyof typeof COLUMNS;

/** A policy applies to no mount of a kind, to the writable ones, or to all. */
type Scope = "-" | "rw" | "all";
type Row = readonly [Scope, Scope, Scope, Scope, Scope, Scope, Scope];

// prettier-ignore
const POLICIES: Readonly<Record<MountKind, Row>> = {
  //               data  oneWriter  hostname  stays  shared  homeless  omitted
  tmpfs:          ["-",  "-",       "-",      "-",   "-",    "-",      "-"],
  pipe:           ["-",  "-",       "-",      "all", "-",    "-",      "-"],
  socket:         ["-",  "-",       "-",      "all", "-",    "-",      "-"],
  timeZone:       ["-",  "-",       "rw",     "-",   "-",    "-",      "-"],
  systemPath:     ["rw", "rw",      "rw",     "all", "rw",   "-",      "-"],
  hostPath:       ["rw", "rw",      "rw",     "all", "rw",   "rw",     "rw"],
  directory:      ["rw", "rw",      "rw",     "all", "-",    "-",      "-"],
  namedVolume:    ["rw", "rw",      "rw",     "all", "-",    "-",      "-"],
  taskVolume:     ["rw", "rw",      "rw",     "all", "-",    "rw",     "rw"],
  externalVolume: ["rw", "rw",      "rw",     "all", "rw",   "-",      "rw"],
  clusterVolume:  ["rw", "rw",      "rw",     "all", "rw",   "-",      "-"],
};

/** Returns the mounts to which the policy applies. */
export function mountsWith(policy: MountPolicy, spec: TaskSpec | undefined): readonly Mount[] {
  if (!spec?.container?.mounts.length) return [];
  const rows = rowsOf(spec);
  return spec.container.mounts.filter((mount, index) => {
    const scope = rows[index]?.[COLUMNS[policy]];
    return scope === "all" || (scope === "rw" && !mount.readonly);
  });
}

const rowsOf = memoize((spec: TaskSpec) =>
  (spec.container?.mounts ?? []).map((mount) => POLICIES[mountKindOf(mount, spec)]),
);
