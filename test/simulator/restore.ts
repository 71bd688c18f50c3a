// `skein backup` and `skein restore --adopt`, without the file's encryption and the calls to the
// workers, which need threads and real sockets.

import { must } from "../../src/base/assert.ts";
import { decodeSnapshot } from "../../src/manager/replicated-store/snapshot-reader.ts";
import { NodeSpec_Availability, type SurveyedBridge } from "../../src/model/generated/types.ts";
import type { Manager } from "../../src/node/manager/manager.ts";
import { surveyOf } from "../../src/node/state-backup/adoption.ts";
import type { Backup } from "../../src/node/state-backup/read-backup.ts";
import { planRestore, type RestoreInputs } from "../../src/node/state-backup/restore.ts";
import type { Survey } from "../../src/node/state-backup/survey.ts";
import { epochOf } from "../../src/raft/core/epoch.ts";
import { SimCertificates } from "./certificates.ts";
import type { SimCluster } from "./cluster.ts";
import type { SimMachine } from "./machine.ts";
import { SimFiles } from "./node-files.ts";
import { addressOf } from "./node.ts";
import type { SimProcess } from "./process.ts";

/** Workers answer a survey once they have had no manager for this long. */
const STRANDED_MS = 4000;
const INVITE_MS = 2000;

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

/** Makes the blank machine `target` the leader. The members that run answer its survey, so the managers must be off. */
export async function restoreCluster(
  cluster: SimCluster,
  target: SimMachine,
  backup: Backup,
  bridgesOf: (machine: SimMachine) => readonly SurveyedBridge[] = () => [],
): Promise<void> {
  const { sim, members } = cluster;
  await sim.advance(STRANDED_MS);
  const responses = members.flatMap((machine) => {
    const member = cluster.memberOf(machine);
    return member ? [[member.state.nodeId, surveyOf(member, bridgesOf(machine))] as const] : [];
  });
  target.kill();
  const process = sim.process(target.name);
  await sim.finish(restoreOn(target, process, backup, new Map(responses)));
  process.kill();
  target.start();
  await sim.runUntil(() => cluster.leader === target, 10_000, "the restored manager");
  const invite = (): void => {
    for (const member of members.map((machine) => cluster.memberOf(machine)))
      if (member?.hasSession === false && !member.hasManagerRole)
        member.addManager?.(addressOf(target));
    sim.schedule(INVITE_MS, invite);
  };
  invite();
}

/** Writes the state directory of the new manager. */
export async function restoreOn(
  machine: SimMachine,
  process: SimProcess,
  backup: Backup,
  responses: Survey["responses"],
): Promise<void> {
  const { clock, entropy, log } = process;
  const inputs: RestoreInputs = {
    adopt: true,
    availability: NodeSpec_Availability.ACTIVE,
    listenAddress: addressOf(machine),
    advertiseAddress: addressOf(machine),
    dataPath: { address: "192.0.2.1", isExplicit: false },
    backup,
    survey: async () => ({ responses, errors: new Map() }),
  };
  const context = { clock, entropy, log, certificates: new SimCertificates(clock, entropy) };
  const { options, commit } = await planRestore(inputs, context, new AbortController().signal);
  const files = new SimFiles(machine, process);
  await files.save(options.state);
  await files.saveCredentials(options.credentials);
  await commit(files);
}
