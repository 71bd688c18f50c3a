import type { EntryStatus } from "../../../model/generated/types.ts";
import { findProxy } from "../../../model/proxy/proxy-service.ts";
import { isEntryJob } from "../../../model/task/service-mode.ts";
import { serve, type Route } from "../../../system/rpc.ts";
import { EntryService } from "../../../wire/generated/services.ts";
import { entryCandidates } from "../../orchestrator/entry/candidates.ts";
import { unwrittenNames, zoneOf, type EntryJob } from "../../orchestrator/entry/names.ts";
import { entryStatus } from "../../orchestrator/entry/status.ts";
import { isInvalidNode } from "../../orchestrator/node-fitness.ts";
import { certifiedNames } from "../../replicated-store/records/certificate-records.ts";
import { storedEntryList } from "../../replicated-store/records/entry-records.ts";
import { JOB_HISTORIES } from "../../replicated-store/records/job-histories.ts";
import type { ReadTx } from "../../store/store.ts";
import { onBehalfOf, type ControlDeps } from "../control-deps.ts";
import { newId } from "../../../system/entropy.ts";
import { changeWriter, resumeWriter, writerPause } from "../../volumes/writer-records.ts";

export function entryCalls({ store, clock, entropy }: ControlDeps): readonly Route[] {
  return [
    serve(EntryService.GetStatus, async () =>
      store.view((tx) => readEntryStatus(tx, clock.wallMs())),
    ),
    serve(EntryService.Adopt, (_, context) =>
      store.update((tx) => {
        const [pause, nowMs] = [writerPause(tx), Math.floor(clock.wallMs())];
        if (pause?.includesBackups) changeWriter(tx, { id: newId(entropy), adoptedMs: nowMs });
        if (pause) resumeWriter(tx, nowMs);
        return readEntryStatus(tx, nowMs);
      }, onBehalfOf(context)),
    ),
  ];
}

export function readEntryStatus(tx: ReadTx, nowMs: number): EntryStatus {
  const jobs = entryJobs(tx);
  const stored = storedEntryList(tx);
  const candidates = entryCandidates(tx, stored);
  return entryStatus({ stored, candidates, jobs, pause: writerPause(tx), nowMs });
}

function entryJobs(tx: ReadTx): readonly EntryJob[] {
  const services = tx.services.all();
  return services
    .filter(({ spec }) => isEntryJob(spec))
    .map((service) => {
      const history = JOB_HISTORIES.get(tx, service.id);
      return { service, history, zone: zoneOf(service, history, services, certifiedNames(tx)) };
    });
}

/** Returns the names that an entry job is about to write to DNS. */
export function namesAwaitingDns(tx: ReadTx): readonly string[] {
  const mayRun = (storedEntryList(tx)?.nodes.length ?? 0) > 0 && !writerPause(tx);
  return mayRun ? entryJobs(tx).flatMap(unwrittenNames) : [];
}

/** True if the node's proxy has visitors whom an entry job can send elsewhere. */
export function hasProxyVisitors(tx: ReadTx, nodeId: string, nowMs: number): boolean {
  if (!findProxy(tx.services) || isInvalidNode(tx.nodes.get(nodeId))) return false;
  return readEntryStatus(tx, nowMs).nodes.some(
    (each) => each.nodeId === nodeId && each.wait !== "",
  );
}
