import type { TagFindings } from "../../model/images/tag-checks.ts";
import type { BoardManager, Problem } from "../../model/board/messages.ts";
import type {
  Network,
  ProxyStatus,
  RebalanceState,
  ScalingRecord,
  BackupRecord,
  Incident,
  JobHistory,
  Service,
  StoredImage,
  Disk,
} from "../../model/generated/types.ts";
import type { VolumeView } from "../volumes/core/volume-view.ts";
import type { ReadTx } from "../store/store.ts";
import type { SiteFacts } from "../orchestrator/health/judge-sites.ts";
import type { Projection } from "./projection.ts";
import type { WriterPause } from "../../model/status/writer-pause.ts";
import type { Symptom } from "../../model/node/symptoms.ts";

export interface Capacity {
  readonly free: number;
  readonly total: number;
}

/** Subnets are reported when less than this share is free. */
const LOW_SHARE = 0.1;

export function isLow({ free, total }: Capacity): boolean {
  return free < total * LOW_SHARE;
}

export type Remedy = Pick<Problem, "advice" | "command" | "action">;

/** A problem before those with one cause are joined. */
export interface Finding extends Problem {
  /** The node whose outage, hold or removal causes it. */
  readonly causeId?: string | undefined;
}

export interface Validity {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Facts from outside the store. Undefined means not known yet. */
export interface Facts extends SiteFacts<ReadTx> {
  /** In the store, but encoded. */
  volumes(tx: ReadTx): VolumeView;
  backups(tx: ReadTx): readonly BackupRecord[];
  incidents?(tx: ReadTx): readonly Incident[];
  tags?(tx: ReadTx): TagFindings;
  isPreview?(tx: ReadTx, stack: string): boolean;
  writerPause(tx: ReadTx): WriterPause | undefined;
  image(tx: ReadTx, key: string): StoredImage | undefined;
  scaling(tx: ReadTx, serviceId: string): ScalingRecord | undefined;
  rebalancing(tx: ReadTx): RebalanceState;
  jobHistory(tx: ReadTx, serviceId: string): JobHistory | undefined;
  managers(): readonly BoardManager[];
  /** Empty unless that is this manager's node. */
  ownSymptoms?(nodeId: string): readonly Symptom[];
  disks(nodeId: string): readonly Disk[];
  addresses(network: Network): Capacity;
  validity(certificate: Uint8Array | undefined): Validity | undefined;
  proxy(): ProxyStatus | undefined;
  checkOutput(taskId: string): readonly string[] | undefined;
  lastOutput(taskId: string): readonly string[] | undefined;
  /** True if the scheduler would place every task after a rollback. */
  previousSpecFits(service: Service): boolean | undefined;
}

/** Input of the functions that find problems. */
export interface Situation {
  readonly tx: ReadTx;
  readonly projection: Projection;
  readonly facts: Facts;
  readonly nowMs: number;
}
