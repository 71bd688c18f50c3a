import { OperationalError } from "../../src/base/errors.ts";
import type { InitialObjects } from "../../src/node/manager/initial-objects.ts";
import type { ManagerOptions } from "../../src/node/manager/manager-deps.ts";
import type { MemberFiles } from "../../src/node/state/member-files.ts";
import type { RpcTransport } from "../../src/rpc/rpc-transport.ts";
import { NO_BLOBS } from "./no-blobs.ts";

/** `MemberFiles` as released: two methods had other names, and logs were never archived. */
export interface ReleasedFiles extends Omit<
  MemberFiles,
  "rotateDataKeys" | "removeRaftLog" | "archiveRaftLog"
> {
  rotateRaftKey(): Promise<void>;
  forgetRaft(): Promise<void>;
}

export type ReleasedDeps<Deps> = Omit<Deps, "directory" | "transport" | "openManager"> & {
  readonly directory: ReleasedFiles | MemberFiles;
  readonly carrier: RpcTransport;
};

export interface ReleasedStart {
  readonly seed?: InitialObjects | undefined;
  readonly alone?: boolean;
}

export function adaptStart({
  seed,
  alone = false,
}: ReleasedStart): Pick<ManagerOptions, "initialObjects" | "forceNewCluster"> {
  return { initialObjects: seed, forceNewCluster: alone };
}

/** A released listener has no `recheckCalls`: it authorizes a call only once. */
export function adaptTransport(carrier: RpcTransport): RpcTransport {
  return {
    dialer: (credentials) => carrier.dialer(credentials),
    async listen(address, options) {
      const listener = await carrier.listen(address, options);
      if (!Reflect.has(listener, "recheckCalls")) listener.recheckCalls = () => undefined;
      return listener;
    },
  };
}

export function adaptFiles(files: ReleasedFiles | MemberFiles): MemberFiles {
  if ("rotateDataKeys" in files) return files;
  return {
    save: (state) => files.save(state),
    saveCredentials: (credentials) => files.saveCredentials(credentials),
    openRaft: (options) => files.openRaft(options),
    openBlobs: () => NO_BLOBS,
    openTasks: () => files.openTasks(),
    setUnlockKey: (key) => files.setUnlockKey(key),
    rotateDataKeys: () => files.rotateRaftKey(),
    removeRaftLog: () => files.forgetRaft(),
    async archiveRaftLog({ wasRemoved }, next) {
      if (wasRemoved !== true)
        throw new OperationalError("unimplemented", "This directory cannot archive a raft log");
      await files.save(next);
      await files.forgetRaft();
      return "";
    },
  };
}
