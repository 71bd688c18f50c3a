// `skein backup` and `skein restore --adopt`, without the file's encryption and the calls to the
// workers, which need threads and real sockets.

import { must } from "../../src/base/assert.ts";
import { decodeSnapshot } from "../../src/manager/replicated-store/snapshot-reader.ts";
import { encodeSnapshot } from "../../src/manager/replicated-store/snapshot.ts";
import { adoptingStore } from "../../src/manager/restore/restored-store.ts";
import { NodeSpec_Availability, type SurveyResponse } from "../../src/model/generated/types.ts";
import { createFirstManager } from "../../src/node/state-backup/first-manager.ts";
import type { Backup } from "../../src/node/state-backup/read-backup.ts";
import { INDEX_GAP } from "../../src/node/state-backup/restore.ts";
import type { Manager } from "../../src/node/manager/manager.ts";
import { epochOf, firstTermAfter } from "../../src/raft/core/epoch.ts";
import { writeRestoredLog } from "../../src/raft/disk/restored-log.ts";
import { newRaftId } from "../../src/system/entropy.ts";
import { SimCertificates } from "./certificates.ts";
import type { SimMachine } from "./machine.ts";
import { SimFiles } from "./node-files.ts";
import { addressOf, initialState } from "./node.ts";
import type { SimProcess } from "./process.ts";

export async function backUp(manager: Manager): Promise<Backup> {
  const { term, members } = manager.status();
  const position = { index: manager.store.appliedIndex, epoch: epochOf(term) };
  const chunks = manager.store.snapshot({ members, removed: [] });
  const { store } = await decodeSnapshot(
    (async function* () {
      yield* chunks;
    })(),
  );
  const cluster = must(store.clusters[0], "the backup has no cluster");
  const manifest = {
    ...position,
    clusterId: cluster.id,
    createdAt: "",
    skeinVersion: "",
    counts: {},
  };
  return { manifest, store, cluster, managers: members.map(({ address }) => address) };
}

/** Writes the state directory of the new manager. `surveys` is keyed by node id. */
export async function restoreOn(
  machine: SimMachine,
  process: SimProcess,
  backup: Backup,
  surveys: ReadonlyMap<string, SurveyResponse>,
): Promise<void> {
  const { clock, entropy, log } = process;
  const { clusterId, epoch, index } = backup.manifest;
  const address = addressOf(machine);
  const { node, credentials } = await createFirstManager(
    backup,
    {
      clusterId,
      advertiseAddress: address,
      availability: NodeSpec_Availability.ACTIVE,
      labels: {},
    },
    { clock, entropy, log, certificates: new SimCertificates(clock, entropy) },
    new AbortController().signal,
  );
  const { store } = adoptingStore(backup.store, node, surveys);
  const self = { raftId: newRaftId(entropy), nodeId: node.id, address };
  const term = must(firstTermAfter(epoch, entropy.prng()), "no epoch is left");
  const files = new SimFiles(machine, process);
  const snapshot = encodeSnapshot(store, { members: [self], removed: [] });
  await writeRestoredLog(
    await files.openRaft(),
    self,
    { term, index: index + INDEX_GAP },
    snapshot,
  );
  await files.saveCredentials(credentials);
  const ids = { nodeId: node.id, clusterId, raftId: String(self.raftId) };
  await files.save({ ...initialState(machine), ...ids, phase: "member", managers: [address] });
}
