import type { RestoreReport } from "../../api/json/backup-json.ts";
import type { RestoreRequest } from "../../api/node-control.ts";
import { OperationalError } from "../../base/errors.ts";
import { withCopiedEntryList } from "../../manager/replicated-store/records/entry-records.ts";
import { encodeSnapshot } from "../../manager/replicated-store/snapshot.ts";
import {
  adoptingStore,
  copiedStore,
  type RestoredStore,
} from "../../manager/restore/restored-store.ts";
import { withRestoredStandbys } from "../../manager/volumes/volume-records.ts";
import {
  NodeRole,
  type StoreSnapshot,
  NodeSpec_Availability,
} from "../../model/generated/types.ts";
import { isDockerEngine } from "../../model/labels/engine-kind.ts";
import { displayName } from "../../model/node/node-name.ts";
import { managerUnlockKey } from "../../model/unlock-key.ts";
import { firstTermAfter } from "../../raft/core/epoch.ts";
import { writeRestoredLog } from "../../raft/disk/restored-log.ts";
import type { Context } from "../../system/context.ts";
import { newId, newRaftId } from "../../system/entropy.ts";
import { initAddresses } from "../addresses/resolve.ts";
import { resolveDataPath } from "../addresses/data-path.ts";
import type { MemberOptions } from "../membership/member-deps.ts";
import type { MemberFiles } from "../state/member-files.ts";
import type { DataPath, NodeState } from "../state/state-file.ts";
import type { Caller } from "./call-worker.ts";
import { createFirstManager } from "./first-manager.ts";
import { readBackup, type Backup } from "./read-backup.ts";
import { checkManagersLost, surveyWorkers, type Survey } from "./survey.ts";
import { TOKENS } from "../../manager/access/token-records.ts";
import { LABELS } from "../../model/labels/table.ts";
import { withoutAdoptions } from "../../manager/replicated-store/records/project-records.ts";
import { withAdoption } from "../../manager/volumes/writer-records.ts";

/** Object versions are raft indexes. The gap avoids reusing those issued after the backup. */
const INDEX_GAP = 100_000_000;

export interface PreparedRestore {
  /** In phase `joining`, so that a crash before the commit leaves the node outside any swarm. */
  readonly options: MemberOptions;
  readonly report: RestoreReport;
  /** Writes the raft log, then commits the membership. Call it after `options` are saved. */
  readonly commit: (files: MemberFiles) => Promise<MemberOptions>;
}

export interface RestoreHooks {
  readonly amend: (store: StoreSnapshot) => StoreSnapshot;
  /** Adds files to the state directory. They are removed if the restore does not complete. */
  readonly beforeCommit: () => Promise<void>;
}

/** The inputs of a restore that come from a file, the host's interfaces and other nodes. */
export interface RestoreInputs
  extends
    Pick<RestoreRequest, "adopt" | "availability">,
    Pick<NodeState, "listenAddress" | "advertiseAddress"> {
  readonly dataPath: DataPath;
  readonly backup: Backup;
  readonly survey: (caller: Caller) => Promise<Survey>;
}

/** Reads a backup and builds the new cluster in memory. Changes nothing, here or on other nodes. */
export async function prepareRestore(
  request: RestoreRequest,
  context: Context,
  signal: AbortSignal,
  hooks?: RestoreHooks,
): Promise<PreparedRestore> {
  const { listen, advertise } = initAddresses(request.listenAddress, request.advertiseAddress);
  const backup = await readBackup(request.file, request.passphrase);
  const inputs: RestoreInputs = {
    ...request,
    listenAddress: listen,
    advertiseAddress: advertise,
    dataPath: resolveDataPath(request.dataPathAddress, advertise),
    backup,
    async survey(caller) {
      await checkManagersLost(caller, backup, signal);
      return surveyWorkers(caller, backup, signal);
    },
  };
  return planRestore(inputs, context, signal, hooks);
}

/** Uses only seams, so that simulations restore in the same way. */
export async function planRestore(
  inputs: RestoreInputs,
  context: Context,
  signal: AbortSignal,
  hooks?: RestoreHooks,
): Promise<PreparedRestore> {
  const { clock, entropy, log } = context;
  const { adopt, availability, backup, listenAddress, advertiseAddress: advertise } = inputs;
  const clusterId = adopt ? backup.cluster.id : newId(entropy);
  const isRehearsal = !adopt && availability !== NodeSpec_Availability.ACTIVE;
  const labels = isRehearsal ? { [LABELS.rehearsal.key]: "true" } : {};
  const settings = { clusterId, advertiseAddress: advertise, availability, labels };
  const { node, credentials, facts } = await createFirstManager(backup, settings, context, signal);
  const caller = { clock, credentials, advertiseAddress: advertise };
  const survey = adopt ? await inputs.survey(caller) : undefined;
  if (signal.aborted) throw new OperationalError("cancelled", "The restore was interrupted");
  const adoption = { id: node.id, adoptedMs: Math.floor(clock.wallMs()) };
  const marked = survey ? withRestoredStandbys(backup.store) : backup.store;
  const restored = survey
    ? adoptingStore(withAdoption(marked, adoption), node, survey.responses)
    : copiedStore(withCopiedEntryList(backup.store), node, clusterId);
  const store = withoutAdoptions(hooks?.amend(restored.store) ?? restored.store);
  const term = survey ? adoptingTerm(backup, survey, context) : 1;
  const self = { raftId: newRaftId(entropy), nodeId: node.id, address: advertise };
  const state: NodeState = {
    version: 1,
    phase: "joining",
    nodeId: node.id,
    clusterId,
    listenAddress,
    advertiseAddress: advertise,
    dataPath: inputs.dataPath,
    managers: [advertise],
    ...(adopt && { formerManagers: backup.managers.filter((each) => each !== advertise) }),
  };
  const commit = async (files: MemberFiles): Promise<MemberOptions> => {
    await hooks?.beforeCommit();
    // Lock first, so that the key of the log is never on disk in plaintext.
    await files.setUnlockKey(managerUnlockKey(backup.cluster));
    const storage = await files.openRaft({ mustExist: false, log });
    const snapshot = encodeSnapshot(store, { members: [self], removed: [] });
    const last = { term, index: backup.manifest.index + INDEX_GAP };
    await writeRestoredLog(storage, self, last, snapshot).finally(() => storage.close());
    const committed: NodeState = { ...state, phase: "member", raftId: String(self.raftId) };
    await files.save(committed);
    log.info("restored a backup", { nodeId: node.id, index: backup.manifest.index });
    return { state: committed, credentials, facts };
  };
  const workers = survey ? reportWorkers(backup, survey, restored) : [];
  const report = {
    NodeID: node.id,
    Addr: advertise,
    BackupCreatedAt: backup.manifest.createdAt,
    Workers: workers,
    Tokens: TOKENS.valuesIn(store.resources)
      .flatMap(({ name, expiresMs }) => (expiresMs > clock.wallMs() ? name : []))
      .sort(),
  };
  return { options: { state, credentials, facts }, report, commit };
}

/** Workers may have seen a cluster that was forced or restored after the backup. */
function adoptingTerm({ manifest }: Backup, { responses }: Survey, { entropy }: Context): number {
  const seen = [...responses.values()].map(({ seenEpoch }) => seenEpoch);
  const term = firstTermAfter(Math.max(manifest.epoch, ...seen), entropy.prng());
  if (term !== undefined) return term;
  const text = "Cannot adopt the workers: all raft epochs are used up. Restore without --adopt";
  throw new OperationalError("failedPrecondition", text);
}

function reportWorkers(
  { store }: Backup,
  { responses, errors }: Survey,
  { rejected }: RestoredStore,
): RestoreReport["Workers"] {
  return store.nodes
    .filter(({ id, role }) => role === NodeRole.WORKER || responses.has(id))
    .map((node) => {
      const tasks = responses.get(node.id)?.tasks;
      const stopped = rejected.filter(({ task }) => task.nodeId === node.id);
      return {
        ID: node.id,
        Hostname: displayName(node),
        State: tasks ? "adopted" : isDockerEngine(node) ? "docker" : "unreachable",
        Error: errors.get(node.id) ?? "",
        KeptTasks: (tasks?.length ?? 0) - stopped.length,
        StoppedTasks: stopped.map(({ task, reason }) => ({
          ID: task.id,
          Service: task.serviceAnnotations.name,
          Reason: reason,
        })),
      };
    });
}
