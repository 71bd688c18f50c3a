/** Defaults for arguments that released callers omit. */
import type { StateDirectory } from "../../src/node/state/state-directory.ts";
import { mapArguments, renamed, withMembers, withDefaults } from "../wrap.ts";
import type { MemberFiles } from "../../src/node/state/member-files.ts";
import type { openManager } from "../../src/node/manager/manager.ts";
import type { epochOfLog, isLogRestorable } from "../../src/node/membership/epochs.ts";
import { NO_BLOBS } from "../node/no-blobs.ts";

export function wrapStateDirectoryOpenRaft(
  current: StateDirectory["openRaft"],
): StateDirectory["openRaft"] {
  return mapArguments(current, (options) => [renamed(options, "begun", "mustExist")]);
}

/** A caller's own directory has no blobs, and reads the option `mustExist` under its released name. */
function withBegun<T extends { readonly directory: MemberFiles }>(deps: T): T {
  const { directory } = deps;
  const openRaft: MemberFiles["openRaft"] = (options) =>
    directory.openRaft(Object.assign({ begun: options.mustExist }, options));
  return withMembers<{ readonly directory: MemberFiles }>(deps, {
    directory: withMembers(withDefaults(directory, { openBlobs: () => NO_BLOBS }), { openRaft }),
  }) as T;
}

export function wrapOpenManagerFiles(current: typeof openManager): typeof openManager {
  const defaults: object = {
    memberState: { current: {}, change: () => Promise.resolve() },
    saveStateVersion: () => Promise.resolve(),
  };
  return mapArguments(current, (deps, ...rest) => [{ ...defaults, ...withBegun(deps) }, ...rest]);
}

export function wrapEpochOfLog(current: typeof epochOfLog): typeof epochOfLog {
  return mapArguments(current, (deps) => [withBegun(deps)]);
}

export function wrapIsLogRestorable(current: typeof isLogRestorable): typeof isLogRestorable {
  return mapArguments(current, (deps) => [withBegun(deps)]);
}

export function wrapOpenManager(current: typeof openManager): typeof openManager {
  return mapArguments(current, (deps, ...rest) => [
    withDefaults(deps, { onInvited: () => undefined }),
    ...rest,
  ]);
}
