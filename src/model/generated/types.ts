// Generated from proto/ by tools/protos.ts (npm run protos). Do not edit.
import type { Integer } from "../../base/integer.ts";
import type { OrderName } from "../task/order-table.ts";

/** An unset field, or a value from a newer peer. The pattern stands for any text, but matches no typo. */
export type Unlisted = "" | `(unlisted)${string}`;
export interface Extensible {
  /** Unknown fields from a newer peer, preserved for re-encoding. */
  readonly unknownFields?: Uint8Array | undefined;
}
const NOTHING: readonly never[] = Object.freeze([]);
const NO_ENTRIES: Readonly<Record<string, never>> = Object.freeze({});
const NO_BYTES: Uint8Array = new Uint8Array(0);

export interface RenewLeasesRequest extends Extensible {
  readonly claims: readonly LeaseClaim[];
  readonly releasedTaskIds: readonly string[];
}

/** Creates a RenewLeasesRequest. Omitted fields are absent or zero. */
export function makeRenewLeasesRequest(fields: Partial<RenewLeasesRequest> = {}): RenewLeasesRequest {
  return {
    claims: NOTHING,
    releasedTaskIds: NOTHING,
    ...fields,
  };
}

export interface LeaseClaim extends Extensible {
  readonly taskId: string;
  readonly isHeld: boolean;
  readonly isGated: boolean;
  readonly heldMs: number;
  readonly isStopping: boolean;
  readonly isWaived: boolean;
  readonly endedWaiver: number;
}

/** Creates a LeaseClaim. Omitted fields are absent or zero. */
export function makeLeaseClaim(fields: Partial<LeaseClaim> = {}): LeaseClaim {
  return {
    taskId: "",
    isHeld: false,
    isGated: false,
    heldMs: 0,
    isStopping: false,
    isWaived: false,
    endedWaiver: 0,
    ...fields,
  };
}

export interface RenewLeasesResponse extends Extensible {
  readonly results: readonly LeaseResult[];
  readonly peerAddresses: readonly string[];
}

/** Creates a RenewLeasesResponse. Omitted fields are absent or zero. */
export function makeRenewLeasesResponse(fields: Partial<RenewLeasesResponse> = {}): RenewLeasesResponse {
  return {
    results: NOTHING,
    peerAddresses: NOTHING,
    ...fields,
  };
}

export interface LeaseResult extends Extensible {
  readonly taskId: string;
  readonly leaseMs: number;
  readonly refusal: string;
  readonly allowsGate: boolean;
  readonly mayResume: boolean;
  readonly closesWhenCutOff: boolean;
  readonly isWaived: boolean;
  readonly endedWaiver: number;
}

/** Creates a LeaseResult. Omitted fields are absent or zero. */
export function makeLeaseResult(fields: Partial<LeaseResult> = {}): LeaseResult {
  return {
    taskId: "",
    leaseMs: 0,
    refusal: "",
    allowsGate: false,
    mayResume: false,
    closesWhenCutOff: false,
    isWaived: false,
    endedWaiver: 0,
    ...fields,
  };
}

export interface AnnounceStopRequest extends Extensible {
  readonly isLasting: boolean;
}

/** Creates a AnnounceStopRequest. Omitted fields are absent or zero. */
export function makeAnnounceStopRequest(fields: Partial<AnnounceStopRequest> = {}): AnnounceStopRequest {
  return {
    isLasting: false,
    ...fields,
  };
}

export interface AnnounceStopResponse extends Extensible {
}

/** Creates a AnnounceStopResponse. Omitted fields are absent or zero. */
export function makeAnnounceStopResponse(fields: Partial<AnnounceStopResponse> = {}): AnnounceStopResponse {
  return {

    ...fields,
  };
}

export interface ReportCopyRequest extends Extensible {
}

/** Creates a ReportCopyRequest. Omitted fields are absent or zero. */
export function makeReportCopyRequest(fields: Partial<ReportCopyRequest> = {}): ReportCopyRequest {
  return {

    ...fields,
  };
}

export interface ReportCopyResponse extends Extensible {
}

/** Creates a ReportCopyResponse. Omitted fields are absent or zero. */
export function makeReportCopyResponse(fields: Partial<ReportCopyResponse> = {}): ReportCopyResponse {
  return {

    ...fields,
  };
}

export interface SyncPullsRequest extends Extensible {
  readonly results: readonly PullResult[];
}

/** Creates a SyncPullsRequest. Omitted fields are absent or zero. */
export function makeSyncPullsRequest(fields: Partial<SyncPullsRequest> = {}): SyncPullsRequest {
  return {
    results: NOTHING,
    ...fields,
  };
}

export interface PullResult extends Extensible {
  readonly id: string;
  readonly error: string;
}

/** Creates a PullResult. Omitted fields are absent or zero. */
export function makePullResult(fields: Partial<PullResult> = {}): PullResult {
  return {
    id: "",
    error: "",
    ...fields,
  };
}

export interface SyncPullsResponse extends Extensible {
  readonly pulls: readonly ImagePull[];
}

/** Creates a SyncPullsResponse. Omitted fields are absent or zero. */
export function makeSyncPullsResponse(fields: Partial<SyncPullsResponse> = {}): SyncPullsResponse {
  return {
    pulls: NOTHING,
    ...fields,
  };
}

export interface ImagePull extends Extensible {
  readonly id: string;
  readonly image: string;
  readonly registryAuth: string;
}

/** Creates a ImagePull. Omitted fields are absent or zero. */
export function makeImagePull(fields: Partial<ImagePull> = {}): ImagePull {
  return {
    id: "",
    image: "",
    registryAuth: "",
    ...fields,
  };
}

export interface SurveyRequest extends Extensible {
}

/** Creates a SurveyRequest. Omitted fields are absent or zero. */
export function makeSurveyRequest(fields: Partial<SurveyRequest> = {}): SurveyRequest {
  return {

    ...fields,
  };
}

export interface SurveyResponse extends Extensible {
  readonly seenEpoch: number;
  readonly tasks: readonly Task[];
  readonly bridges: readonly SurveyedBridge[];
}

/** Creates a SurveyResponse. Omitted fields are absent or zero. */
export function makeSurveyResponse(fields: Partial<SurveyResponse> = {}): SurveyResponse {
  return {
    seenEpoch: 0,
    tasks: NOTHING,
    bridges: NOTHING,
    ...fields,
  };
}

export interface SurveyedBridge extends Extensible {
  readonly networkId: string;
  readonly gateways: readonly string[];
}

/** Creates a SurveyedBridge. Omitted fields are absent or zero. */
export function makeSurveyedBridge(fields: Partial<SurveyedBridge> = {}): SurveyedBridge {
  return {
    networkId: "",
    gateways: NOTHING,
    ...fields,
  };
}

export interface InviteRequest extends Extensible {
  readonly address: string;
}

/** Creates a InviteRequest. Omitted fields are absent or zero. */
export function makeInviteRequest(fields: Partial<InviteRequest> = {}): InviteRequest {
  return {
    address: "",
    ...fields,
  };
}

export interface InviteResponse extends Extensible {
}

/** Creates a InviteResponse. Omitted fields are absent or zero. */
export function makeInviteResponse(fields: Partial<InviteResponse> = {}): InviteResponse {
  return {

    ...fields,
  };
}

export interface AlertsRequest extends Extensible {
}

/** Creates a AlertsRequest. Omitted fields are absent or zero. */
export function makeAlertsRequest(fields: Partial<AlertsRequest> = {}): AlertsRequest {
  return {

    ...fields,
  };
}

export interface RemoveAlertsRequest extends Extensible {
  readonly onlyPing: boolean;
}

/** Creates a RemoveAlertsRequest. Omitted fields are absent or zero. */
export function makeRemoveAlertsRequest(fields: Partial<RemoveAlertsRequest> = {}): RemoveAlertsRequest {
  return {
    onlyPing: false,
    ...fields,
  };
}

export interface AlertTargets extends Extensible {
  readonly url: string;
  readonly pingUrl: string;
  readonly pingSeconds: number;
}

/** Creates a AlertTargets. Omitted fields are absent or zero. */
export function makeAlertTargets(fields: Partial<AlertTargets> = {}): AlertTargets {
  return {
    url: "",
    pingUrl: "",
    pingSeconds: 0,
    ...fields,
  };
}

export interface AlertSettings extends Extensible {
  readonly secretId: string;
  readonly clusterId: string;
  readonly postError: string;
  readonly pingError: string;
}

/** Creates a AlertSettings. Omitted fields are absent or zero. */
export function makeAlertSettings(fields: Partial<AlertSettings> = {}): AlertSettings {
  return {
    secretId: "",
    clusterId: "",
    postError: "",
    pingError: "",
    ...fields,
  };
}

export interface AlertStatus extends Extensible {
  readonly host: string;
  readonly postError: string;
  readonly pingHost: string;
  readonly pingSeconds: number;
  readonly pingError: string;
  readonly localWebhooks: readonly string[];
}

/** Creates a AlertStatus. Omitted fields are absent or zero. */
export function makeAlertStatus(fields: Partial<AlertStatus> = {}): AlertStatus {
  return {
    host: "",
    postError: "",
    pingHost: "",
    pingSeconds: 0,
    pingError: "",
    localWebhooks: NOTHING,
    ...fields,
  };
}

export interface AlertRequest extends Extensible {
  readonly url: string;
  readonly body: string;
  readonly timeoutMs: number;
}

/** Creates a AlertRequest. Omitted fields are absent or zero. */
export function makeAlertRequest(fields: Partial<AlertRequest> = {}): AlertRequest {
  return {
    url: "",
    body: "",
    timeoutMs: 0,
    ...fields,
  };
}

export interface AlertOutcome extends Extensible {
  readonly error: string;
  readonly status: number;
  readonly retryAfter: string;
}

/** Creates a AlertOutcome. Omitted fields are absent or zero. */
export function makeAlertOutcome(fields: Partial<AlertOutcome> = {}): AlertOutcome {
  return {
    error: "",
    status: 0,
    retryAfter: "",
    ...fields,
  };
}

export interface EnableBackupsRequest extends Extensible {
  readonly location: string;
  readonly credentials: string;
  readonly credentialsSecret: string;
  readonly key: string;
  readonly schedule: string;
  readonly timeZone: string;
  readonly keep: string;
  readonly adopt: boolean;
}

/** Creates a EnableBackupsRequest. Omitted fields are absent or zero. */
export function makeEnableBackupsRequest(fields: Partial<EnableBackupsRequest> = {}): EnableBackupsRequest {
  return {
    location: "",
    credentials: "",
    credentialsSecret: "",
    key: "",
    schedule: "",
    timeZone: "",
    keep: "",
    adopt: false,
    ...fields,
  };
}

export interface BackupSelection extends Extensible {
  readonly names: readonly string[];
}

/** Creates a BackupSelection. Omitted fields are absent or zero. */
export function makeBackupSelection(fields: Partial<BackupSelection> = {}): BackupSelection {
  return {
    names: NOTHING,
    ...fields,
  };
}

export interface BackupOverview extends Extensible {
  readonly settings?: BackupSettings | undefined;
  readonly records: readonly BackupRecord[];
  readonly isReadOnly: boolean;
  readonly nextRunMs: number;
  readonly pause: string;
  readonly isAdopting: boolean;
}

/** Creates a BackupOverview. Omitted fields are absent or zero. */
export function makeBackupOverview(fields: Partial<BackupOverview> = {}): BackupOverview {
  return {
    records: NOTHING,
    isReadOnly: false,
    nextRunMs: 0,
    pause: "",
    isAdopting: false,
    ...fields,
  };
}

export interface WriterState extends Extensible {
  readonly id: string;
  readonly adoptedMs: number;
  readonly pause: WriterState_Pause;
  readonly pausedLocation: string;
}

/** Creates a WriterState. Omitted fields are absent or zero. */
export function makeWriterState(fields: Partial<WriterState> = {}): WriterState {
  return {
    id: "",
    adoptedMs: 0,
    pause: 0,
    pausedLocation: "",
    ...fields,
  };
}

export const WriterState_Pause = {
  NONE: 0,
  MOVED: 1,
  DISPLACED: 2,
} as const;
export type WriterState_Pause = (typeof WriterState_Pause)[keyof typeof WriterState_Pause];

export interface BackupSettings extends Extensible {
  readonly location: string;
  readonly schedule: string;
  readonly timeZone: string;
  readonly keep: string;
  readonly clusterId: string;
  readonly secretId: string;
  readonly isRestoring: boolean;
  readonly seriesId: string;
}

/** Creates a BackupSettings. Omitted fields are absent or zero. */
export function makeBackupSettings(fields: Partial<BackupSettings> = {}): BackupSettings {
  return {
    location: "",
    schedule: "",
    timeZone: "",
    keep: "",
    clusterId: "",
    secretId: "",
    isRestoring: false,
    seriesId: "",
    ...fields,
  };
}

export interface BackupRecord extends Extensible {
  readonly name: string;
  readonly last?: BackupSnapshot | undefined;
  readonly omission: string;
  readonly parent: string;
  readonly sinceMs: number;
  readonly isOverdue: boolean;
  readonly error: string;
  readonly failedMs: number;
  readonly failureCount: number;
  readonly verifyError: string;
  readonly verifiedMs: number;
  readonly isVerified: boolean;
  readonly pruneError: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly path: string;
  readonly method: "pause" | "live" | "command" | "off" | Unlisted;
  readonly seriesId: string;
  readonly nodeId: string;
  readonly warning: string;
}

/** Creates a BackupRecord. Omitted fields are absent or zero. */
export function makeBackupRecord(fields: Partial<BackupRecord> = {}): BackupRecord {
  return {
    name: "",
    omission: "",
    parent: "",
    sinceMs: 0,
    isOverdue: false,
    error: "",
    failedMs: 0,
    failureCount: 0,
    verifyError: "",
    verifiedMs: 0,
    isVerified: false,
    pruneError: "",
    labels: NO_ENTRIES,
    path: "",
    method: "",
    seriesId: "",
    nodeId: "",
    warning: "",
    ...fields,
  };
}

export interface BackupSnapshot extends Extensible {
  readonly id: string;
  readonly timeMs: number;
  readonly bytes: number;
  readonly tags: readonly string[];
}

/** Creates a BackupSnapshot. Omitted fields are absent or zero. */
export function makeBackupSnapshot(fields: Partial<BackupSnapshot> = {}): BackupSnapshot {
  return {
    id: "",
    timeMs: 0,
    bytes: 0,
    tags: NOTHING,
    ...fields,
  };
}

export interface BackupSnapshots extends Extensible {
  readonly snapshots: readonly BackupSnapshot[];
}

/** Creates a BackupSnapshots. Omitted fields are absent or zero. */
export function makeBackupSnapshots(fields: Partial<BackupSnapshots> = {}): BackupSnapshots {
  return {
    snapshots: NOTHING,
    ...fields,
  };
}

export interface BackupProgress extends Extensible {
  readonly name: string;
  readonly step: "waiting" | "preparing" | "copying" | "uploading" | "saved" | "pruning" | "verifying" | "verified" | "failed" | "restarting" | "done" | Unlisted;
  readonly doneBytes: number;
  readonly totalBytes: number;
  readonly snapshot?: BackupSnapshot | undefined;
  readonly error: string;
  readonly warning: string;
}

/** Creates a BackupProgress. Omitted fields are absent or zero. */
export function makeBackupProgress(fields: Partial<BackupProgress> = {}): BackupProgress {
  return {
    name: "",
    step: "",
    doneBytes: 0,
    totalBytes: 0,
    error: "",
    warning: "",
    ...fields,
  };
}

export interface RepositoryAccess extends Extensible {
  readonly url: string;
  readonly password: string;
  readonly credentials: string;
}

/** Creates a RepositoryAccess. Omitted fields are absent or zero. */
export function makeRepositoryAccess(fields: Partial<RepositoryAccess> = {}): RepositoryAccess {
  return {
    url: "",
    password: "",
    credentials: "",
    ...fields,
  };
}

export interface BackupOrder extends Extensible {
  readonly repositories: readonly RepositoryAccess[];
  readonly identities: readonly string[];
  readonly timeMs: number;
  readonly restores: readonly RestoreItem[];
  readonly tags: readonly string[];
  readonly innerNames: readonly string[];
}

/** Creates a BackupOrder. Omitted fields are absent or zero. */
export function makeBackupOrder(fields: Partial<BackupOrder> = {}): BackupOrder {
  return {
    repositories: NOTHING,
    identities: NOTHING,
    timeMs: 0,
    restores: NOTHING,
    tags: NOTHING,
    innerNames: NOTHING,
    ...fields,
  };
}

export interface RestoreItem extends Extensible {
  readonly name: string;
  readonly repository?: RepositoryAccess | undefined;
  readonly snapshot?: BackupSnapshot | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly path: string;
  readonly inner: Readonly<Record<string, string>>;
  readonly replace: boolean;
  readonly isRehearsal: boolean;
  readonly keepsPool: boolean;
}

/** Creates a RestoreItem. Omitted fields are absent or zero. */
export function makeRestoreItem(fields: Partial<RestoreItem> = {}): RestoreItem {
  return {
    name: "",
    labels: NO_ENTRIES,
    path: "",
    inner: NO_ENTRIES,
    replace: false,
    isRehearsal: false,
    keepsPool: false,
    ...fields,
  };
}

export interface RestoreVolumesRequest extends Extensible {
  readonly names: readonly string[];
  readonly lost: boolean;
  readonly atMs: number;
  readonly snapshotId: string;
  readonly newName: string;
  readonly nodeId: string;
  readonly dryRun: boolean;
  readonly snapshotIds: Readonly<Record<string, string>>;
  readonly usePoints: boolean;
  readonly labels: Readonly<Record<string, string>>;
}

/** Creates a RestoreVolumesRequest. Omitted fields are absent or zero. */
export function makeRestoreVolumesRequest(fields: Partial<RestoreVolumesRequest> = {}): RestoreVolumesRequest {
  return {
    names: NOTHING,
    lost: false,
    atMs: 0,
    snapshotId: "",
    newName: "",
    nodeId: "",
    dryRun: false,
    snapshotIds: NO_ENTRIES,
    usePoints: false,
    labels: NO_ENTRIES,
    ...fields,
  };
}

export interface RestoreProgress extends Extensible {
  readonly name: string;
  readonly step: "waiting" | "planned" | "preparing" | "copying" | "switching" | "restored" | "skipped" | "failed" | "done" | Unlisted;
  readonly snapshot?: BackupSnapshot | undefined;
  readonly hostname: string;
  readonly services: readonly string[];
  readonly doneBytes: number;
  readonly totalBytes: number;
  readonly keptAs: string;
  readonly message: string;
  readonly newerPoolId: string;
  readonly isPoint: boolean;
}

/** Creates a RestoreProgress. Omitted fields are absent or zero. */
export function makeRestoreProgress(fields: Partial<RestoreProgress> = {}): RestoreProgress {
  return {
    name: "",
    step: "",
    hostname: "",
    services: NOTHING,
    doneBytes: 0,
    totalBytes: 0,
    keptAs: "",
    message: "",
    newerPoolId: "",
    isPoint: false,
    ...fields,
  };
}

export interface ReportLoadResponse extends Extensible {
}

/** Creates a ReportLoadResponse. Omitted fields are absent or zero. */
export function makeReportLoadResponse(fields: Partial<ReportLoadResponse> = {}): ReportLoadResponse {
  return {

    ...fields,
  };
}

export interface ScalingRecord extends Extensible {
  readonly changes: readonly ScalingChange[];
  readonly obstacle: "maximum" | "samples" | Unlisted;
  readonly obstacleDetail: string;
}

/** Creates a ScalingRecord. Omitted fields are absent or zero. */
export function makeScalingRecord(fields: Partial<ScalingRecord> = {}): ScalingRecord {
  return {
    changes: NOTHING,
    obstacle: "",
    obstacleDetail: "",
    ...fields,
  };
}

export interface ScalingChange extends Extensible {
  readonly atMs: number;
  readonly from: number;
  readonly to: number;
  readonly reason: string;
}

/** Creates a ScalingChange. Omitted fields are absent or zero. */
export function makeScalingChange(fields: Partial<ScalingChange> = {}): ScalingChange {
  return {
    atMs: 0,
    from: 0,
    to: 0,
    reason: "",
    ...fields,
  };
}

export interface RebalanceQuery extends Extensible {
}

/** Creates a RebalanceQuery. Omitted fields are absent or zero. */
export function makeRebalanceQuery(fields: Partial<RebalanceQuery> = {}): RebalanceQuery {
  return {

    ...fields,
  };
}

export interface SetRebalanceRequest extends Extensible {
  readonly isRequested: boolean;
}

/** Creates a SetRebalanceRequest. Omitted fields are absent or zero. */
export function makeSetRebalanceRequest(fields: Partial<SetRebalanceRequest> = {}): SetRebalanceRequest {
  return {
    isRequested: false,
    ...fields,
  };
}

export interface SetRebalanceResponse extends Extensible {
}

/** Creates a SetRebalanceResponse. Omitted fields are absent or zero. */
export function makeSetRebalanceResponse(fields: Partial<SetRebalanceResponse> = {}): SetRebalanceResponse {
  return {

    ...fields,
  };
}

export interface RebalancePlan extends Extensible {
  readonly moves: readonly TaskMove[];
  readonly notes: readonly string[];
}

/** Creates a RebalancePlan. Omitted fields are absent or zero. */
export function makeRebalancePlan(fields: Partial<RebalancePlan> = {}): RebalancePlan {
  return {
    moves: NOTHING,
    notes: NOTHING,
    ...fields,
  };
}

export interface RebalanceStatus extends Extensible {
  readonly state?: RebalanceState | undefined;
  readonly wait: string;
}

/** Creates a RebalanceStatus. Omitted fields are absent or zero. */
export function makeRebalanceStatus(fields: Partial<RebalanceStatus> = {}): RebalanceStatus {
  return {
    wait: "",
    ...fields,
  };
}

export interface RebalanceState extends Extensible {
  readonly isRequested: boolean;
  readonly moves: readonly TaskMove[];
  readonly failures: readonly TaskMove[];
  readonly movedCount: number;
  readonly notes: readonly string[];
}

/** Creates a RebalanceState. Omitted fields are absent or zero. */
export function makeRebalanceState(fields: Partial<RebalanceState> = {}): RebalanceState {
  return {
    isRequested: false,
    moves: NOTHING,
    failures: NOTHING,
    movedCount: 0,
    notes: NOTHING,
    ...fields,
  };
}

export interface TaskMove extends Extensible {
  readonly serviceId: string;
  readonly name: string;
  readonly taskId: string;
  readonly newTaskId: string;
  readonly toNodeId: string;
  readonly from: string;
  readonly to: string;
  readonly reason: string;
  readonly state: "planned" | "moving" | "moved" | "cancelled" | "failed" | Unlisted;
  readonly error: string;
  readonly atMs: number;
}

/** Creates a TaskMove. Omitted fields are absent or zero. */
export function makeTaskMove(fields: Partial<TaskMove> = {}): TaskMove {
  return {
    serviceId: "",
    name: "",
    taskId: "",
    newTaskId: "",
    toNodeId: "",
    from: "",
    to: "",
    reason: "",
    state: "",
    error: "",
    atMs: 0,
    ...fields,
  };
}

export interface UsageReport extends Extensible {
  readonly tasks: readonly TaskUsage[];
  readonly disk?: DiskUsage | undefined;
  readonly disks?: DiskList | undefined;
  readonly traffic?: TrafficList | undefined;
  readonly host?: HostUsage | undefined;
}

/** Creates a UsageReport. Omitted fields are absent or zero. */
export function makeUsageReport(fields: Partial<UsageReport> = {}): UsageReport {
  return {
    tasks: NOTHING,
    ...fields,
  };
}

export interface TrafficList extends Extensible {
  readonly items: readonly SiteTraffic[];
}

/** Creates a TrafficList. Omitted fields are absent or zero. */
export function makeTrafficList(fields: Partial<TrafficList> = {}): TrafficList {
  return {
    items: NOTHING,
    ...fields,
  };
}

export interface SiteTraffic extends Extensible {
  readonly name: string;
  readonly atMs: number;
  readonly requests: number;
  readonly errors: number;
  readonly waitMs: number;
  readonly visits: readonly Visits[];
  readonly waits: number;
}

/** Creates a SiteTraffic. Omitted fields are absent or zero. */
export function makeSiteTraffic(fields: Partial<SiteTraffic> = {}): SiteTraffic {
  return {
    name: "",
    atMs: 0,
    requests: 0,
    errors: 0,
    waitMs: 0,
    visits: NOTHING,
    waits: 0,
    ...fields,
  };
}

export interface Visits extends Extensible {
  readonly atMs: number;
  readonly answers: number;
  readonly failures: number;
  readonly waits: number;
  readonly longestWaitMs: number;
}

/** Creates a Visits. Omitted fields are absent or zero. */
export function makeVisits(fields: Partial<Visits> = {}): Visits {
  return {
    atMs: 0,
    answers: 0,
    failures: 0,
    waits: 0,
    longestWaitMs: 0,
    ...fields,
  };
}

export interface HostUsage extends Extensible {
  readonly usedMemory: number;
  readonly totalMemory: number;
  readonly load: number;
  readonly services: readonly ServiceUsage[];
}

/** Creates a HostUsage. Omitted fields are absent or zero. */
export function makeHostUsage(fields: Partial<HostUsage> = {}): HostUsage {
  return {
    usedMemory: 0,
    totalMemory: 0,
    load: 0,
    services: NOTHING,
    ...fields,
  };
}

export interface ServiceUsage extends Extensible {
  readonly id: string;
  readonly memory: number;
  readonly cpus: number;
}

/** Creates a ServiceUsage. Omitted fields are absent or zero. */
export function makeServiceUsage(fields: Partial<ServiceUsage> = {}): ServiceUsage {
  return {
    id: "",
    memory: 0,
    cpus: 0,
    ...fields,
  };
}

export interface TaskUsage extends Extensible {
  readonly taskId: string;
  readonly memory: number;
  readonly cpus: number;
}

/** Creates a TaskUsage. Omitted fields are absent or zero. */
export function makeTaskUsage(fields: Partial<TaskUsage> = {}): TaskUsage {
  return {
    taskId: "",
    memory: 0,
    cpus: 0,
    ...fields,
  };
}

export interface DiskUsage extends Extensible {
  readonly free: number;
  readonly total: number;
}

/** Creates a DiskUsage. Omitted fields are absent or zero. */
export function makeDiskUsage(fields: Partial<DiskUsage> = {}): DiskUsage {
  return {
    free: 0,
    total: 0,
    ...fields,
  };
}

export interface DiskList extends Extensible {
  readonly items: readonly Disk[];
}

/** Creates a DiskList. Omitted fields are absent or zero. */
export function makeDiskList(fields: Partial<DiskList> = {}): DiskList {
  return {
    items: NOTHING,
    ...fields,
  };
}

export interface Disk extends Extensible {
  readonly use: "engine" | "state" | "volumes" | "data" | Unlisted;
  readonly path: string;
  readonly free: number;
  readonly total: number;
  readonly freeInodes: number;
  readonly totalInodes: number;
  readonly pools: readonly PoolSize[];
}

/** Creates a Disk. Omitted fields are absent or zero. */
export function makeDisk(fields: Partial<Disk> = {}): Disk {
  return {
    use: "",
    path: "",
    free: 0,
    total: 0,
    freeInodes: 0,
    totalInodes: 0,
    pools: NOTHING,
    ...fields,
  };
}

export interface PoolSize extends Extensible {
  readonly id: string;
  readonly bytes: number;
}

/** Creates a PoolSize. Omitted fields are absent or zero. */
export function makePoolSize(fields: Partial<PoolSize> = {}): PoolSize {
  return {
    id: "",
    bytes: 0,
    ...fields,
  };
}

export interface UsageTotals extends Extensible {
  readonly totals: readonly UsageTotal[];
  readonly autoscaledServiceIds: readonly string[];
  readonly traffic: readonly SiteTraffic[];
}

/** Creates a UsageTotals. Omitted fields are absent or zero. */
export function makeUsageTotals(fields: Partial<UsageTotals> = {}): UsageTotals {
  return {
    totals: NOTHING,
    autoscaledServiceIds: NOTHING,
    traffic: NOTHING,
    ...fields,
  };
}

export interface UsageTotal extends Extensible {
  readonly id: string;
  readonly tasks: number;
  readonly memory: number;
  readonly cpus: number;
  readonly maxMemory: number;
  readonly maxCpus: number;
  readonly disk?: DiskUsage | undefined;
  readonly disks?: DiskList | undefined;
  readonly host?: HostUsage | undefined;
}

/** Creates a UsageTotal. Omitted fields are absent or zero. */
export function makeUsageTotal(fields: Partial<UsageTotal> = {}): UsageTotal {
  return {
    id: "",
    tasks: 0,
    memory: 0,
    cpus: 0,
    maxMemory: 0,
    maxCpus: 0,
    ...fields,
  };
}

export interface GetUsageReportRequest extends Extensible {
  readonly nodeId: string;
}

/** Creates a GetUsageReportRequest. Omitted fields are absent or zero. */
export function makeGetUsageReportRequest(fields: Partial<GetUsageReportRequest> = {}): GetUsageReportRequest {
  return {
    nodeId: "",
    ...fields,
  };
}

export interface SiteCertificate extends Extensible {
  readonly id: string;
  readonly names: readonly string[];
  readonly chain: string;
  readonly keySecretId: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly storedMs: number;
  readonly issuer: string;
  readonly renewalId: string;
}

/** Creates a SiteCertificate. Omitted fields are absent or zero. */
export function makeSiteCertificate(fields: Partial<SiteCertificate> = {}): SiteCertificate {
  return {
    id: "",
    names: NOTHING,
    chain: "",
    keySecretId: "",
    notBeforeMs: 0,
    notAfterMs: 0,
    storedMs: 0,
    issuer: "",
    renewalId: "",
    ...fields,
  };
}

export interface ManagedName extends Extensible {
  readonly name: string;
  readonly issuer: string;
  readonly current?: SiteCertificate | undefined;
  readonly next?: SiteCertificate | undefined;
  readonly isRequested: boolean;
  readonly order?: StoredOrder | undefined;
  readonly failure?: IssuanceFailure | undefined;
  readonly advice?: RenewalAdvice | undefined;
  readonly unusedSinceMs: number;
}

/** Creates a ManagedName. Omitted fields are absent or zero. */
export function makeManagedName(fields: Partial<ManagedName> = {}): ManagedName {
  return {
    name: "",
    issuer: "",
    isRequested: false,
    unusedSinceMs: 0,
    ...fields,
  };
}

export interface StoredOrder extends Extensible {
  readonly keySecretId: string;
  readonly url: string;
  readonly accountUrl: string;
  readonly startedMs: number;
  readonly attemptCount: number;
}

/** Creates a StoredOrder. Omitted fields are absent or zero. */
export function makeStoredOrder(fields: Partial<StoredOrder> = {}): StoredOrder {
  return {
    keySecretId: "",
    url: "",
    accountUrl: "",
    startedMs: 0,
    attemptCount: 0,
    ...fields,
  };
}

export interface IssuanceFailure extends Extensible {
  readonly kind: string;
  readonly detail: string;
  readonly count: number;
  readonly retryAtMs: number;
}

/** Creates a IssuanceFailure. Omitted fields are absent or zero. */
export function makeIssuanceFailure(fields: Partial<IssuanceFailure> = {}): IssuanceFailure {
  return {
    kind: "",
    detail: "",
    count: 0,
    retryAtMs: 0,
    ...fields,
  };
}

export interface RenewalAdvice extends Extensible {
  readonly startMs: number;
  readonly endMs: number;
  readonly nextCheckMs: number;
}

/** Creates a RenewalAdvice. Omitted fields are absent or zero. */
export function makeRenewalAdvice(fields: Partial<RenewalAdvice> = {}): RenewalAdvice {
  return {
    startMs: 0,
    endMs: 0,
    nextCheckMs: 0,
    ...fields,
  };
}

export interface AcmeAccount extends Extensible {
  readonly keySecretId: string;
  readonly thumbprint: string;
  readonly settingsHash: string;
  readonly url: string;
  readonly failure?: IssuanceFailure | undefined;
  readonly orderLimit?: IssuanceFailure | undefined;
}

/** Creates a AcmeAccount. Omitted fields are absent or zero. */
export function makeAcmeAccount(fields: Partial<AcmeAccount> = {}): AcmeAccount {
  return {
    keySecretId: "",
    thumbprint: "",
    settingsHash: "",
    url: "",
    ...fields,
  };
}

export interface ListCertificatesRequest extends Extensible {
}

/** Creates a ListCertificatesRequest. Omitted fields are absent or zero. */
export function makeListCertificatesRequest(fields: Partial<ListCertificatesRequest> = {}): ListCertificatesRequest {
  return {

    ...fields,
  };
}

export interface ListCertificatesResponse extends Extensible {
  readonly certificates: readonly CertificateSummary[];
}

/** Creates a ListCertificatesResponse. Omitted fields are absent or zero. */
export function makeListCertificatesResponse(fields: Partial<ListCertificatesResponse> = {}): ListCertificatesResponse {
  return {
    certificates: NOTHING,
    ...fields,
  };
}

export interface CertificateSummary extends Extensible {
  readonly id: string;
  readonly names: readonly string[];
  readonly issuer: string;
  readonly notAfterMs: number;
  readonly renewAtMs: number;
  readonly state: string;
  readonly problem: string;
}

/** Creates a CertificateSummary. Omitted fields are absent or zero. */
export function makeCertificateSummary(fields: Partial<CertificateSummary> = {}): CertificateSummary {
  return {
    id: "",
    names: NOTHING,
    issuer: "",
    notAfterMs: 0,
    renewAtMs: 0,
    state: "",
    problem: "",
    ...fields,
  };
}

export interface AddCertificateRequest extends Extensible {
  readonly chain: string;
  readonly key: string;
}

/** Creates a AddCertificateRequest. Omitted fields are absent or zero. */
export function makeAddCertificateRequest(fields: Partial<AddCertificateRequest> = {}): AddCertificateRequest {
  return {
    chain: "",
    key: "",
    ...fields,
  };
}

export interface CertificateReference extends Extensible {
  readonly reference: string;
}

/** Creates a CertificateReference. Omitted fields are absent or zero. */
export function makeCertificateReference(fields: Partial<CertificateReference> = {}): CertificateReference {
  return {
    reference: "",
    ...fields,
  };
}

export interface CertificateResponse extends Extensible {
}

/** Creates a CertificateResponse. Omitted fields are absent or zero. */
export function makeCertificateResponse(fields: Partial<CertificateResponse> = {}): CertificateResponse {
  return {

    ...fields,
  };
}

export interface SiteRootRequest extends Extensible {
}

/** Creates a SiteRootRequest. Omitted fields are absent or zero. */
export function makeSiteRootRequest(fields: Partial<SiteRootRequest> = {}): SiteRootRequest {
  return {

    ...fields,
  };
}

export interface SiteRootResponse extends Extensible {
  readonly certificate: string;
}

/** Creates a SiteRootResponse. Omitted fields are absent or zero. */
export function makeSiteRootResponse(fields: Partial<SiteRootResponse> = {}): SiteRootResponse {
  return {
    certificate: "",
    ...fields,
  };
}

export interface PlanRequest extends Extensible {
  readonly cluster?: ClusterChange | undefined;
  readonly volumes: readonly MoveVolumeRequest[];
  readonly nodes: readonly NodeChange[];
  readonly stack?: CheckStackRequest | undefined;
  readonly services: readonly ServiceChange[];
}

/** Creates a PlanRequest. Omitted fields are absent or zero. */
export function makePlanRequest(fields: Partial<PlanRequest> = {}): PlanRequest {
  return {
    volumes: NOTHING,
    nodes: NOTHING,
    services: NOTHING,
    ...fields,
  };
}

export interface ClusterChange extends Extensible {
  readonly labels: Readonly<Record<string, string>>;
}

/** Creates a ClusterChange. Omitted fields are absent or zero. */
export function makeClusterChange(fields: Partial<ClusterChange> = {}): ClusterChange {
  return {
    labels: NO_ENTRIES,
    ...fields,
  };
}

export interface NodeChange extends Extensible {
  readonly id: string;
  readonly spec?: NodeSpec | undefined;
  readonly force: boolean;
}

/** Creates a NodeChange. Omitted fields are absent or zero. */
export function makeNodeChange(fields: Partial<NodeChange> = {}): NodeChange {
  return {
    id: "",
    force: false,
    ...fields,
  };
}

export interface ServiceChange extends Extensible {
  readonly action: ServiceChange_Action;
  readonly id: string;
  readonly spec?: ServiceSpec | undefined;
  readonly revision: number;
  readonly replace: boolean;
  readonly dependsOn: readonly string[];
}

/** Creates a ServiceChange. Omitted fields are absent or zero. */
export function makeServiceChange(fields: Partial<ServiceChange> = {}): ServiceChange {
  return {
    action: 0,
    id: "",
    revision: 0,
    replace: false,
    dependsOn: NOTHING,
    ...fields,
  };
}

export const ServiceChange_Action = {
  CREATE: 0,
  UPDATE: 1,
  ROLLBACK: 2,
  PROMOTE: 3,
  RUN: 4,
} as const;
export type ServiceChange_Action = (typeof ServiceChange_Action)[keyof typeof ServiceChange_Action];

export interface ChangePlan extends Extensible {
  readonly objects: readonly ObjectChange[];
  readonly tasks: readonly TaskChange[];
  readonly notes: readonly string[];
}

/** Creates a ChangePlan. Omitted fields are absent or zero. */
export function makeChangePlan(fields: Partial<ChangePlan> = {}): ChangePlan {
  return {
    objects: NOTHING,
    tasks: NOTHING,
    notes: NOTHING,
    ...fields,
  };
}

export interface ObjectChange extends Extensible {
  readonly kind: string;
  readonly name: string;
  readonly action: string;
  readonly fields: readonly FieldChange[];
}

/** Creates a ObjectChange. Omitted fields are absent or zero. */
export function makeObjectChange(fields: Partial<ObjectChange> = {}): ObjectChange {
  return {
    kind: "",
    name: "",
    action: "",
    fields: NOTHING,
    ...fields,
  };
}

export interface FieldChange extends Extensible {
  readonly name: string;
  readonly before: string;
  readonly after: string;
}

/** Creates a FieldChange. Omitted fields are absent or zero. */
export function makeFieldChange(fields: Partial<FieldChange> = {}): FieldChange {
  return {
    name: "",
    before: "",
    after: "",
    ...fields,
  };
}

export interface TaskChange extends Extensible {
  readonly name: string;
  readonly action: "start" | "stop" | "replace" | "move" | Unlisted;
  readonly from: string;
  readonly to: string;
  readonly reason: string;
}

/** Creates a TaskChange. Omitted fields are absent or zero. */
export function makeTaskChange(fields: Partial<TaskChange> = {}): TaskChange {
  return {
    name: "",
    action: "",
    from: "",
    to: "",
    reason: "",
    ...fields,
  };
}

export interface RolloutRequest extends Extensible {
  readonly serviceId: string;
}

/** Creates a RolloutRequest. Omitted fields are absent or zero. */
export function makeRolloutRequest(fields: Partial<RolloutRequest> = {}): RolloutRequest {
  return {
    serviceId: "",
    ...fields,
  };
}

export interface RestoreRevisionRequest extends Extensible {
  readonly serviceId: string;
  readonly revision: number;
}

/** Creates a RestoreRevisionRequest. Omitted fields are absent or zero. */
export function makeRestoreRevisionRequest(fields: Partial<RestoreRevisionRequest> = {}): RestoreRevisionRequest {
  return {
    serviceId: "",
    revision: 0,
    ...fields,
  };
}

export interface RestoreRevisionResponse extends Extensible {
  readonly service?: Service | undefined;
}

/** Creates a RestoreRevisionResponse. Omitted fields are absent or zero. */
export function makeRestoreRevisionResponse(fields: Partial<RestoreRevisionResponse> = {}): RestoreRevisionResponse {
  return {

    ...fields,
  };
}

export interface RolloutResponse extends Extensible {
}

/** Creates a RolloutResponse. Omitted fields are absent or zero. */
export function makeRolloutResponse(fields: Partial<RolloutResponse> = {}): RolloutResponse {
  return {

    ...fields,
  };
}

export interface RevisionList extends Extensible {
  readonly revisions: readonly Revision[];
}

/** Creates a RevisionList. Omitted fields are absent or zero. */
export function makeRevisionList(fields: Partial<RevisionList> = {}): RevisionList {
  return {
    revisions: NOTHING,
    ...fields,
  };
}

export interface ServiceExtension extends Extensible {
  readonly creator: string;
}

/** Creates a ServiceExtension. Omitted fields are absent or zero. */
export function makeServiceExtension(fields: Partial<ServiceExtension> = {}): ServiceExtension {
  return {
    creator: "",
    ...fields,
  };
}

export interface SessionExtension extends Extensible {
  readonly cleansUp: boolean;
}

/** Creates a SessionExtension. Omitted fields are absent or zero. */
export function makeSessionExtension(fields: Partial<SessionExtension> = {}): SessionExtension {
  return {
    cleansUp: false,
    ...fields,
  };
}

export interface SessionRequestExtension extends Extensible {
  readonly instance: string;
  readonly address: string;
}

/** Creates a SessionRequestExtension. Omitted fields are absent or zero. */
export function makeSessionRequestExtension(fields: Partial<SessionRequestExtension> = {}): SessionRequestExtension {
  return {
    instance: "",
    address: "",
    ...fields,
  };
}

export interface HeartbeatExtension extends Extensible {
  readonly symptoms: readonly ReportedSymptom[];
}

/** Creates a HeartbeatExtension. Omitted fields are absent or zero. */
export function makeHeartbeatExtension(fields: Partial<HeartbeatExtension> = {}): HeartbeatExtension {
  return {
    symptoms: NOTHING,
    ...fields,
  };
}

export interface ReportedSymptom extends Extensible {
  readonly kind: string;
  readonly subject: string;
  readonly detail: string;
  readonly peerIds: readonly string[];
}

/** Creates a ReportedSymptom. Omitted fields are absent or zero. */
export function makeReportedSymptom(fields: Partial<ReportedSymptom> = {}): ReportedSymptom {
  return {
    kind: "",
    subject: "",
    detail: "",
    peerIds: NOTHING,
    ...fields,
  };
}

export interface StatusExtension extends Extensible {
  readonly reason: string;
}

/** Creates a StatusExtension. Omitted fields are absent or zero. */
export function makeStatusExtension(fields: Partial<StatusExtension> = {}): StatusExtension {
  return {
    reason: "",
    ...fields,
  };
}

export interface RevisionIndex extends Extensible {
  readonly revisions: readonly Revision[];
  readonly specVersion: number;
}

/** Creates a RevisionIndex. Omitted fields are absent or zero. */
export function makeRevisionIndex(fields: Partial<RevisionIndex> = {}): RevisionIndex {
  return {
    revisions: NOTHING,
    specVersion: 0,
    ...fields,
  };
}

export interface Revision extends Extensible {
  readonly number: number;
  readonly at?: Timestamp | undefined;
  readonly author: string;
  readonly cause: string;
  readonly fields: readonly FieldChange[];
  readonly missing: readonly string[];
}

/** Creates a Revision. Omitted fields are absent or zero. */
export function makeRevision(fields: Partial<Revision> = {}): Revision {
  return {
    number: 0,
    author: "",
    cause: "",
    fields: NOTHING,
    missing: NOTHING,
    ...fields,
  };
}

export interface DataUsesRequest extends Extensible {
}

/** Creates a DataUsesRequest. Omitted fields are absent or zero. */
export function makeDataUsesRequest(fields: Partial<DataUsesRequest> = {}): DataUsesRequest {
  return {

    ...fields,
  };
}

export interface DataUseList extends Extensible {
  readonly uses: readonly DataUse[];
}

/** Creates a DataUseList. Omitted fields are absent or zero. */
export function makeDataUseList(fields: Partial<DataUseList> = {}): DataUseList {
  return {
    uses: NOTHING,
    ...fields,
  };
}

export interface DataUse extends Extensible {
  readonly id: string;
  readonly serviceId: string;
  readonly endsWithUpdate: boolean;
}

/** Creates a DataUse. Omitted fields are absent or zero. */
export function makeDataUse(fields: Partial<DataUse> = {}): DataUse {
  return {
    id: "",
    serviceId: "",
    endsWithUpdate: false,
    ...fields,
  };
}

export interface CheckStackRequest extends Extensible {
  readonly removedServiceIds: readonly string[];
  readonly networks: readonly NetworkSpec[];
  readonly secrets: readonly SecretSpec[];
  readonly configs: readonly ConfigSpec[];
  readonly services: readonly ServiceSpec[];
}

/** Creates a CheckStackRequest. Omitted fields are absent or zero. */
export function makeCheckStackRequest(fields: Partial<CheckStackRequest> = {}): CheckStackRequest {
  return {
    removedServiceIds: NOTHING,
    networks: NOTHING,
    secrets: NOTHING,
    configs: NOTHING,
    services: NOTHING,
    ...fields,
  };
}

export interface CheckStackResponse extends Extensible {
  readonly problems: readonly StackProblem[];
}

/** Creates a CheckStackResponse. Omitted fields are absent or zero. */
export function makeCheckStackResponse(fields: Partial<CheckStackResponse> = {}): CheckStackResponse {
  return {
    problems: NOTHING,
    ...fields,
  };
}

export interface StackProblem extends Extensible {
  readonly kind: "networks" | "secrets" | "configs" | "services" | Unlisted;
  readonly name: string;
  readonly field: "name" | "size" | "ipam" | "ports" | "addresses" | "mode" | "replicas" | "networks" | "role" | "state" | "driver" | Unlisted;
  readonly message: string;
}

/** Creates a StackProblem. Omitted fields are absent or zero. */
export function makeStackProblem(fields: Partial<StackProblem> = {}): StackProblem {
  return {
    kind: "",
    name: "",
    field: "",
    message: "",
    ...fields,
  };
}

export interface DirectLink extends Extensible {
  readonly id: string;
  readonly peerId: string;
  readonly address: string;
  readonly isSource: boolean;
  readonly afterBytes: number;
}

/** Creates a DirectLink. Omitted fields are absent or zero. */
export function makeDirectLink(fields: Partial<DirectLink> = {}): DirectLink {
  return {
    id: "",
    peerId: "",
    address: "",
    isSource: false,
    afterBytes: 0,
    ...fields,
  };
}

export interface DirectLinkRequest extends Extensible {
  readonly linkId: string;
  readonly frame?: DirectFrame | undefined;
}

/** Creates a DirectLinkRequest. Omitted fields are absent or zero. */
export function makeDirectLinkRequest(fields: Partial<DirectLinkRequest> = {}): DirectLinkRequest {
  return {
    linkId: "",
    ...fields,
  };
}

export interface DirectFrame extends Extensible {
  readonly offset: number;
  readonly data: Uint8Array;
  readonly inflatedBytes: number;
}

/** Creates a DirectFrame. Omitted fields are absent or zero. */
export function makeDirectFrame(fields: Partial<DirectFrame> = {}): DirectFrame {
  return {
    offset: 0,
    data: NO_BYTES,
    inflatedBytes: 0,
    ...fields,
  };
}

export interface ReportVolumesResponse extends Extensible {
}

/** Creates a ReportVolumesResponse. Omitted fields are absent or zero. */
export function makeReportVolumesResponse(fields: Partial<ReportVolumesResponse> = {}): ReportVolumesResponse {
  return {

    ...fields,
  };
}

export interface ListVolumeSummariesRequest extends Extensible {
}

/** Creates a ListVolumeSummariesRequest. Omitted fields are absent or zero. */
export function makeListVolumeSummariesRequest(fields: Partial<ListVolumeSummariesRequest> = {}): ListVolumeSummariesRequest {
  return {

    ...fields,
  };
}

export interface LocateVolumesRequest extends Extensible {
  readonly names: readonly string[];
}

/** Creates a LocateVolumesRequest. Omitted fields are absent or zero. */
export function makeLocateVolumesRequest(fields: Partial<LocateVolumesRequest> = {}): LocateVolumesRequest {
  return {
    names: NOTHING,
    ...fields,
  };
}

export interface ConfirmHomeRequest extends Extensible {
  readonly names: readonly string[];
  readonly taskId: string;
}

/** Creates a ConfirmHomeRequest. Omitted fields are absent or zero. */
export function makeConfirmHomeRequest(fields: Partial<ConfirmHomeRequest> = {}): ConfirmHomeRequest {
  return {
    names: NOTHING,
    taskId: "",
    ...fields,
  };
}

export interface ConfirmHomeResponse extends Extensible {
}

/** Creates a ConfirmHomeResponse. Omitted fields are absent or zero. */
export function makeConfirmHomeResponse(fields: Partial<ConfirmHomeResponse> = {}): ConfirmHomeResponse {
  return {

    ...fields,
  };
}

export interface HandOverRequest extends Extensible {
}

/** Creates a HandOverRequest. Omitted fields are absent or zero. */
export function makeHandOverRequest(fields: Partial<HandOverRequest> = {}): HandOverRequest {
  return {

    ...fields,
  };
}

export interface HandOverResponse extends Extensible {
}

/** Creates a HandOverResponse. Omitted fields are absent or zero. */
export function makeHandOverResponse(fields: Partial<HandOverResponse> = {}): HandOverResponse {
  return {

    ...fields,
  };
}

export interface ConfirmWritesRequest extends Extensible {
  readonly serviceId: string;
  readonly generation: string;
}

/** Creates a ConfirmWritesRequest. Omitted fields are absent or zero. */
export function makeConfirmWritesRequest(fields: Partial<ConfirmWritesRequest> = {}): ConfirmWritesRequest {
  return {
    serviceId: "",
    generation: "",
    ...fields,
  };
}

export interface ConfirmWritesResponse extends Extensible {
}

/** Creates a ConfirmWritesResponse. Omitted fields are absent or zero. */
export function makeConfirmWritesResponse(fields: Partial<ConfirmWritesResponse> = {}): ConfirmWritesResponse {
  return {

    ...fields,
  };
}

export interface ListVolumeSummariesResponse extends Extensible {
  readonly volumes: readonly VolumeSummary[];
}

/** Creates a ListVolumeSummariesResponse. Omitted fields are absent or zero. */
export function makeListVolumeSummariesResponse(fields: Partial<ListVolumeSummariesResponse> = {}): ListVolumeSummariesResponse {
  return {
    volumes: NOTHING,
    ...fields,
  };
}

export interface SetVolumeHomeRequest extends Extensible {
  readonly name: string;
  readonly nodeId: string;
}

/** Creates a SetVolumeHomeRequest. Omitted fields are absent or zero. */
export function makeSetVolumeHomeRequest(fields: Partial<SetVolumeHomeRequest> = {}): SetVolumeHomeRequest {
  return {
    name: "",
    nodeId: "",
    ...fields,
  };
}

export interface VolumeSummary extends Extensible {
  readonly name: string;
  readonly copies: readonly VolumeCopy[];
  readonly services: readonly string[];
  readonly problem: string;
  readonly path: string;
  readonly identity: string;
  readonly backup?: BackupRecord | undefined;
  readonly survivors: readonly SurvivingCopy[];
  readonly standby?: StandbyStatus | undefined;
  readonly history?: HistoryStatus | undefined;
  readonly failover?: Failover | undefined;
  readonly openFailovers: readonly Failover[];
  readonly omissions: readonly ("sqlite" | "subvolumes" | Unlisted)[];
}

/** Creates a VolumeSummary. Omitted fields are absent or zero. */
export function makeVolumeSummary(fields: Partial<VolumeSummary> = {}): VolumeSummary {
  return {
    name: "",
    copies: NOTHING,
    services: NOTHING,
    problem: "",
    path: "",
    identity: "",
    survivors: NOTHING,
    openFailovers: NOTHING,
    omissions: NOTHING,
    ...fields,
  };
}

export interface StandbyStatus extends Extensible {
  readonly mode: "auto" | "manual" | "history" | Unlisted;
  readonly state: "missing" | "copying" | "current" | "behind" | "local" | Unlisted;
  readonly nodeId: string;
  readonly hostname: string;
  readonly copiedMs: number;
  readonly lagMs: number;
  readonly problem: string;
  readonly volumes: readonly string[];
  readonly isAhead: boolean;
  readonly damage: string;
  readonly homeDamage: string;
  readonly checkedMs: number;
  readonly comparedMs: number;
  readonly difference: "contents" | "metadata" | Unlisted;
  readonly progress?: StandbyProgress | undefined;
  readonly failoverMs: number;
  readonly awaitsGate: boolean;
  readonly unprotectedMs: number;
  readonly slowRoundMs: number;
}

/** Creates a StandbyStatus. Omitted fields are absent or zero. */
export function makeStandbyStatus(fields: Partial<StandbyStatus> = {}): StandbyStatus {
  return {
    mode: "",
    state: "",
    nodeId: "",
    hostname: "",
    copiedMs: 0,
    lagMs: 0,
    problem: "",
    volumes: NOTHING,
    isAhead: false,
    damage: "",
    homeDamage: "",
    checkedMs: 0,
    comparedMs: 0,
    difference: "",
    failoverMs: 0,
    awaitsGate: false,
    unprotectedMs: 0,
    slowRoundMs: 0,
    ...fields,
  };
}

export interface FailOverVolumeRequest extends Extensible {
  readonly name: string;
}

/** Creates a FailOverVolumeRequest. Omitted fields are absent or zero. */
export function makeFailOverVolumeRequest(fields: Partial<FailOverVolumeRequest> = {}): FailOverVolumeRequest {
  return {
    name: "",
    ...fields,
  };
}

export interface UseCopyRequest extends Extensible {
  readonly name: string;
  readonly poolId: string;
}

/** Creates a UseCopyRequest. Omitted fields are absent or zero. */
export function makeUseCopyRequest(fields: Partial<UseCopyRequest> = {}): UseCopyRequest {
  return {
    name: "",
    poolId: "",
    ...fields,
  };
}

export interface SurvivingCopy extends Extensible {
  readonly poolId: string;
  readonly nodeId: string;
  readonly hostname: string;
  readonly copiedMs: number;
  readonly volumes: readonly string[];
  readonly isOffered: boolean;
  readonly isDamaged: boolean;
}

/** Creates a SurvivingCopy. Omitted fields are absent or zero. */
export function makeSurvivingCopy(fields: Partial<SurvivingCopy> = {}): SurvivingCopy {
  return {
    poolId: "",
    nodeId: "",
    hostname: "",
    copiedMs: 0,
    volumes: NOTHING,
    isOffered: false,
    isDamaged: false,
    ...fields,
  };
}

export interface VolumeCopy extends Extensible {
  readonly nodeId: string;
  readonly hostname: string;
  readonly role: "home" | "missing" | "superseded" | "other" | Unlisted;
  readonly size?: VolumeSize | undefined;
  readonly isGuarded: boolean;
  readonly keptAs: string;
}

/** Creates a VolumeCopy. Omitted fields are absent or zero. */
export function makeVolumeCopy(fields: Partial<VolumeCopy> = {}): VolumeCopy {
  return {
    nodeId: "",
    hostname: "",
    role: "",
    isGuarded: false,
    keptAs: "",
    ...fields,
  };
}

export interface VolumeSize extends Extensible {
  readonly name: string;
  readonly nodeId: string;
  readonly bytes: number;
}

/** Creates a VolumeSize. Omitted fields are absent or zero. */
export function makeVolumeSize(fields: Partial<VolumeSize> = {}): VolumeSize {
  return {
    name: "",
    nodeId: "",
    bytes: 0,
    ...fields,
  };
}

export interface PlannedPulls extends Extensible {
  readonly pulls: readonly PlannedPull[];
}

/** Creates a PlannedPulls. Omitted fields are absent or zero. */
export function makePlannedPulls(fields: Partial<PlannedPulls> = {}): PlannedPulls {
  return {
    pulls: NOTHING,
    ...fields,
  };
}

export interface PlannedPull extends Extensible {
  readonly nodeId: string;
  readonly image: string;
  readonly registryAuth: string;
}

/** Creates a PlannedPull. Omitted fields are absent or zero. */
export function makePlannedPull(fields: Partial<PlannedPull> = {}): PlannedPull {
  return {
    nodeId: "",
    image: "",
    registryAuth: "",
    ...fields,
  };
}

export interface MeasureVolumesRequest extends Extensible {
  readonly name: string;
}

/** Creates a MeasureVolumesRequest. Omitted fields are absent or zero. */
export function makeMeasureVolumesRequest(fields: Partial<MeasureVolumesRequest> = {}): MeasureVolumesRequest {
  return {
    name: "",
    ...fields,
  };
}

export interface MeasureVolumesResponse extends Extensible {
  readonly sizes: readonly VolumeSize[];
}

/** Creates a MeasureVolumesResponse. Omitted fields are absent or zero. */
export function makeMeasureVolumesResponse(fields: Partial<MeasureVolumesResponse> = {}): MeasureVolumesResponse {
  return {
    sizes: NOTHING,
    ...fields,
  };
}

export interface RemoveVolumeCopiesRequest extends Extensible {
  readonly name: string;
  readonly nodeId: string;
  readonly onlySuperseded: boolean;
  readonly keepsData: boolean;
}

/** Creates a RemoveVolumeCopiesRequest. Omitted fields are absent or zero. */
export function makeRemoveVolumeCopiesRequest(fields: Partial<RemoveVolumeCopiesRequest> = {}): RemoveVolumeCopiesRequest {
  return {
    name: "",
    nodeId: "",
    onlySuperseded: false,
    keepsData: false,
    ...fields,
  };
}

export interface RemoveVolumeCopiesResponse extends Extensible {
  readonly copies: readonly VolumeCopy[];
}

/** Creates a RemoveVolumeCopiesResponse. Omitted fields are absent or zero. */
export function makeRemoveVolumeCopiesResponse(fields: Partial<RemoveVolumeCopiesResponse> = {}): RemoveVolumeCopiesResponse {
  return {
    copies: NOTHING,
    ...fields,
  };
}

export interface ListLeftoversRequest extends Extensible {
}

/** Creates a ListLeftoversRequest. Omitted fields are absent or zero. */
export function makeListLeftoversRequest(fields: Partial<ListLeftoversRequest> = {}): ListLeftoversRequest {
  return {

    ...fields,
  };
}

export interface ListLeftoversResponse extends Extensible {
  readonly leftovers: readonly Leftover[];
}

/** Creates a ListLeftoversResponse. Omitted fields are absent or zero. */
export function makeListLeftoversResponse(fields: Partial<ListLeftoversResponse> = {}): ListLeftoversResponse {
  return {
    leftovers: NOTHING,
    ...fields,
  };
}

export interface Leftover extends Extensible {
  readonly kind: "superseded" | "replaced" | "surviving" | "files" | Unlisted;
  readonly name: string;
  readonly nodeId: string;
  readonly hostname: string;
  readonly volumes: readonly string[];
  readonly contents: string;
  readonly obstacle: string;
  readonly bytes: number;
}

/** Creates a Leftover. Omitted fields are absent or zero. */
export function makeLeftover(fields: Partial<Leftover> = {}): Leftover {
  return {
    kind: "",
    name: "",
    nodeId: "",
    hostname: "",
    volumes: NOTHING,
    contents: "",
    obstacle: "",
    bytes: 0,
    ...fields,
  };
}

export interface RemoveLeftoverRequest extends Extensible {
  readonly kind: "superseded" | "replaced" | "surviving" | "files" | Unlisted;
  readonly name: string;
  readonly nodeId: string;
}

/** Creates a RemoveLeftoverRequest. Omitted fields are absent or zero. */
export function makeRemoveLeftoverRequest(fields: Partial<RemoveLeftoverRequest> = {}): RemoveLeftoverRequest {
  return {
    kind: "",
    name: "",
    nodeId: "",
    ...fields,
  };
}

export interface MoveVolumeRequest extends Extensible {
  readonly name: string;
  readonly nodeId: string;
  readonly replace: boolean;
  readonly join: boolean;
  readonly stopAtWarning: boolean;
}

/** Creates a MoveVolumeRequest. Omitted fields are absent or zero. */
export function makeMoveVolumeRequest(fields: Partial<MoveVolumeRequest> = {}): MoveVolumeRequest {
  return {
    name: "",
    nodeId: "",
    replace: false,
    join: false,
    stopAtWarning: false,
    ...fields,
  };
}

export interface DrainVolumesRequest extends Extensible {
  readonly nodeId: string;
}

/** Creates a DrainVolumesRequest. Omitted fields are absent or zero. */
export function makeDrainVolumesRequest(fields: Partial<DrainVolumesRequest> = {}): DrainVolumesRequest {
  return {
    nodeId: "",
    ...fields,
  };
}

export interface VolumeProgress extends Extensible {
  readonly step: "pulling" | "stopping" | "copying" | "verifying" | "moved" | "waiting" | "drained" | "checking" | "evicting" | "pooling" | "warning" | "vacant" | "occupied" | "copied" | Unlisted;
  readonly volumes: readonly string[];
  readonly services: readonly string[];
  readonly source: string;
  readonly target: string;
  readonly copiedBytes: number;
  readonly totalBytes: number;
  readonly isLive: boolean;
  readonly isSwapped: boolean;
  readonly fingerprint: string;
  readonly warning: string;
  readonly dropsSource: boolean;
}

/** Creates a VolumeProgress. Omitted fields are absent or zero. */
export function makeVolumeProgress(fields: Partial<VolumeProgress> = {}): VolumeProgress {
  return {
    step: "",
    volumes: NOTHING,
    services: NOTHING,
    source: "",
    target: "",
    copiedBytes: 0,
    totalBytes: 0,
    isLive: false,
    isSwapped: false,
    fingerprint: "",
    warning: "",
    dropsSource: false,
    ...fields,
  };
}

export interface CopyVolumeRequest extends Extensible {
  readonly name: string;
  readonly target: string;
  readonly nodeId: string;
  readonly path: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly check: boolean;
  readonly compare: boolean;
  readonly fingerprint: string;
}

/** Creates a CopyVolumeRequest. Omitted fields are absent or zero. */
export function makeCopyVolumeRequest(fields: Partial<CopyVolumeRequest> = {}): CopyVolumeRequest {
  return {
    name: "",
    target: "",
    nodeId: "",
    path: "",
    labels: NO_ENTRIES,
    check: false,
    compare: false,
    fingerprint: "",
    ...fields,
  };
}

export interface ConvertRequest extends Extensible {
  readonly name: string;
  readonly nodeId: string;
  readonly path: string;
  readonly check: boolean;
  readonly form: "pooled" | "named" | "plain" | "cleared" | "containers" | "vacant" | Unlisted;
  readonly target: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly containers: readonly ComposeContainer[];
  readonly networks: readonly string[];
}

/** Creates a ConvertRequest. Omitted fields are absent or zero. */
export function makeConvertRequest(fields: Partial<ConvertRequest> = {}): ConvertRequest {
  return {
    name: "",
    nodeId: "",
    path: "",
    check: false,
    form: "",
    target: "",
    labels: NO_ENTRIES,
    containers: NOTHING,
    networks: NOTHING,
    ...fields,
  };
}

export interface ComposeContainer extends Extensible {
  readonly service: string;
  readonly imageName: string;
  readonly image: string;
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly volumes: Readonly<Record<string, string>>;
}

/** Creates a ComposeContainer. Omitted fields are absent or zero. */
export function makeComposeContainer(fields: Partial<ComposeContainer> = {}): ComposeContainer {
  return {
    service: "",
    imageName: "",
    image: "",
    name: "",
    labels: NO_ENTRIES,
    volumes: NO_ENTRIES,
    ...fields,
  };
}

export interface ComposeAdoption extends Extensible {
  readonly nodeId: string;
  readonly containers: readonly AdoptedContainer[];
  readonly networks: readonly string[];
  readonly copies: Readonly<Record<string, string>>;
  readonly data: Readonly<Record<string, string>>;
  readonly enablesProxy: boolean;
  readonly isReturning: boolean;
  readonly archives: readonly string[];
}

/** Creates a ComposeAdoption. Omitted fields are absent or zero. */
export function makeComposeAdoption(fields: Partial<ComposeAdoption> = {}): ComposeAdoption {
  return {
    nodeId: "",
    containers: NOTHING,
    networks: NOTHING,
    copies: NO_ENTRIES,
    data: NO_ENTRIES,
    enablesProxy: false,
    isReturning: false,
    archives: NOTHING,
    ...fields,
  };
}

export interface AdoptedContainer extends Extensible {
  readonly id: string;
  readonly name: string;
  readonly stopRank: number;
  readonly wasRunning: boolean;
  readonly volumes: readonly string[];
  readonly details: string;
}

/** Creates a AdoptedContainer. Omitted fields are absent or zero. */
export function makeAdoptedContainer(fields: Partial<AdoptedContainer> = {}): AdoptedContainer {
  return {
    id: "",
    name: "",
    stopRank: 0,
    wasRunning: false,
    volumes: NOTHING,
    details: "",
    ...fields,
  };
}

export interface Conversion extends Extensible {
  readonly step: "copying" | "done" | "possible" | "missing" | "prepared" | Unlisted;
  readonly volume: string;
  readonly copiedBytes: number;
  readonly totalBytes: number;
  readonly services: readonly string[];
  readonly keptAs: string;
  readonly hasDiverged: boolean;
}

/** Creates a Conversion. Omitted fields are absent or zero. */
export function makeConversion(fields: Partial<Conversion> = {}): Conversion {
  return {
    step: "",
    volume: "",
    copiedBytes: 0,
    totalBytes: 0,
    services: NOTHING,
    keptAs: "",
    hasDiverged: false,
    ...fields,
  };
}

export interface ExportVolumeRequest extends Extensible {
  readonly name: string;
  readonly nodeId: string;
  readonly stop: boolean;
  readonly live: boolean;
}

/** Creates a ExportVolumeRequest. Omitted fields are absent or zero. */
export function makeExportVolumeRequest(fields: Partial<ExportVolumeRequest> = {}): ExportVolumeRequest {
  return {
    name: "",
    nodeId: "",
    stop: false,
    live: false,
    ...fields,
  };
}

export interface ImportVolumeRequest extends Extensible {
  readonly name: string;
  readonly nodeId: string;
  readonly replace: boolean;
  readonly labels: Readonly<Record<string, string>>;
  readonly chunk?: VolumeChunk | undefined;
  readonly update: boolean;
}

/** Creates a ImportVolumeRequest. Omitted fields are absent or zero. */
export function makeImportVolumeRequest(fields: Partial<ImportVolumeRequest> = {}): ImportVolumeRequest {
  return {
    name: "",
    nodeId: "",
    replace: false,
    labels: NO_ENTRIES,
    update: false,
    ...fields,
  };
}

export interface VolumeChunk extends Extensible {
  readonly data: Uint8Array;
  readonly isEnd: boolean;
  readonly fingerprint: string;
  readonly directBytes: number;
  readonly inflatedBytes: number;
}

/** Creates a VolumeChunk. Omitted fields are absent or zero. */
export function makeVolumeChunk(fields: Partial<VolumeChunk> = {}): VolumeChunk {
  return {
    data: NO_BYTES,
    isEnd: false,
    fingerprint: "",
    directBytes: 0,
    inflatedBytes: 0,
    ...fields,
  };
}

export interface ListenVolumeOrdersRequest extends Extensible {
}

/** Creates a ListenVolumeOrdersRequest. Omitted fields are absent or zero. */
export function makeListenVolumeOrdersRequest(fields: Partial<ListenVolumeOrdersRequest> = {}): ListenVolumeOrdersRequest {
  return {

    ...fields,
  };
}

export interface VolumeOrder extends Extensible {
  readonly id: string;
  readonly action: OrderName | Unlisted;
  readonly names: readonly string[];
  readonly verify: boolean;
  readonly live: boolean;
  readonly replace: boolean;
  readonly labels: Readonly<Record<string, string>>;
  readonly backup?: BackupOrder | undefined;
  readonly sources: readonly CopySource[];
  readonly images: Readonly<Record<string, string>>;
  readonly path: string;
  readonly identity: string;
  readonly onlySizes: boolean;
  readonly pool?: PoolOrder | undefined;
  readonly link?: DirectLink | undefined;
  readonly mayCompress: boolean;
  readonly containers: readonly ComposeContainer[];
  readonly adoption?: ComposeAdoption | undefined;
}

/** Creates a VolumeOrder. Omitted fields are absent or zero. */
export function makeVolumeOrder(fields: Partial<VolumeOrder> = {}): VolumeOrder {
  return {
    id: "",
    action: "",
    names: NOTHING,
    verify: false,
    live: false,
    replace: false,
    labels: NO_ENTRIES,
    sources: NOTHING,
    images: NO_ENTRIES,
    path: "",
    identity: "",
    onlySizes: false,
    mayCompress: false,
    containers: NOTHING,
    ...fields,
  };
}

export interface PoolOrder extends Extensible {
  readonly id: string;
  readonly snapshot: string;
  readonly base: string;
  readonly isWhole: boolean;
  readonly isFinal: boolean;
  readonly bytes: number;
  readonly minBytes: number;
  readonly identities: readonly string[];
  readonly point?: Point | undefined;
  readonly policy?: HistoryPolicy | undefined;
  readonly nowMs: number;
  readonly poolIds: readonly string[];
  readonly history: readonly SnapshotSpan[];
  readonly isRepeat: boolean;
  readonly isUrgent: boolean;
  readonly sourcePointId: string;
  readonly newNames: readonly string[];
  readonly basePointId: string;
  readonly isSpared: boolean;
  readonly pinned: readonly string[];
}

/** Creates a PoolOrder. Omitted fields are absent or zero. */
export function makePoolOrder(fields: Partial<PoolOrder> = {}): PoolOrder {
  return {
    id: "",
    snapshot: "",
    base: "",
    isWhole: false,
    isFinal: false,
    bytes: 0,
    minBytes: 0,
    identities: NOTHING,
    nowMs: 0,
    poolIds: NOTHING,
    history: NOTHING,
    isRepeat: false,
    isUrgent: false,
    sourcePointId: "",
    newNames: NOTHING,
    basePointId: "",
    isSpared: false,
    pinned: NOTHING,
    ...fields,
  };
}

export interface ListPointsRequest extends Extensible {
  readonly name: string;
}

/** Creates a ListPointsRequest. Omitted fields are absent or zero. */
export function makeListPointsRequest(fields: Partial<ListPointsRequest> = {}): ListPointsRequest {
  return {
    name: "",
    ...fields,
  };
}

export interface ListPointsResponse extends Extensible {
  readonly points: readonly Point[];
}

/** Creates a ListPointsResponse. Omitted fields are absent or zero. */
export function makeListPointsResponse(fields: Partial<ListPointsResponse> = {}): ListPointsResponse {
  return {
    points: NOTHING,
    ...fields,
  };
}

export interface Point extends Extensible {
  readonly id: string;
  readonly takenMs: number;
  readonly release: number;
  readonly isGood: boolean;
  readonly isEarly: boolean;
  readonly isDelegated: boolean;
  readonly names: readonly string[];
  readonly nodeIds: readonly string[];
  readonly keepMs: number;
  readonly dataBytes: number;
  readonly continuesSeries: boolean;
  readonly formerNodeIds: readonly string[];
}

/** Creates a Point. Omitted fields are absent or zero. */
export function makePoint(fields: Partial<Point> = {}): Point {
  return {
    id: "",
    takenMs: 0,
    release: 0,
    isGood: false,
    isEarly: false,
    isDelegated: false,
    names: NOTHING,
    nodeIds: NOTHING,
    keepMs: 0,
    dataBytes: 0,
    continuesSeries: false,
    formerNodeIds: NOTHING,
    ...fields,
  };
}

export interface SnapshotSpan extends Extensible {
  readonly first: string;
  readonly last: string;
}

/** Creates a SnapshotSpan. Omitted fields are absent or zero. */
export function makeSnapshotSpan(fields: Partial<SnapshotSpan> = {}): SnapshotSpan {
  return {
    first: "",
    last: "",
    ...fields,
  };
}

export interface PoolFacts extends Extensible {
  readonly usedBytes: number;
  readonly isWhole: boolean;
  readonly spaceWarning: string;
  readonly isLost: boolean;
  readonly snapshot: string;
  readonly points: readonly Point[];
  readonly historyBytes: number;
  readonly budgetBytes: number;
  readonly pointError: string;
  readonly history: readonly SnapshotSpan[];
  readonly names: readonly string[];
  readonly damage: string;
  readonly contentsDigest: string;
  readonly metadataDigest: string;
  readonly hasNewErrors: boolean;
  readonly hasLastWrites: boolean;
  readonly mountId: string;
  readonly relocatedMs: number;
  readonly isUnused: boolean;
  readonly refusal: string;
}

/** Creates a PoolFacts. Omitted fields are absent or zero. */
export function makePoolFacts(fields: Partial<PoolFacts> = {}): PoolFacts {
  return {
    usedBytes: 0,
    isWhole: false,
    spaceWarning: "",
    isLost: false,
    snapshot: "",
    points: NOTHING,
    historyBytes: 0,
    budgetBytes: 0,
    pointError: "",
    history: NOTHING,
    names: NOTHING,
    damage: "",
    contentsDigest: "",
    metadataDigest: "",
    hasNewErrors: false,
    hasLastWrites: false,
    mountId: "",
    relocatedMs: 0,
    isUnused: false,
    refusal: "",
    ...fields,
  };
}

export interface CopySource extends Extensible {
  readonly name: string;
  readonly method: "pause" | "live" | "command" | "off" | Unlisted;
  readonly pauseLimitMs: number;
  readonly command: string;
  readonly serviceId: string;
  readonly subpath: string;
}

/** Creates a CopySource. Omitted fields are absent or zero. */
export function makeCopySource(fields: Partial<CopySource> = {}): CopySource {
  return {
    name: "",
    method: "",
    pauseLimitMs: 0,
    command: "",
    serviceId: "",
    subpath: "",
    ...fields,
  };
}

export interface FetchVolumeRequest extends Extensible {
  readonly orderId: string;
}

/** Creates a FetchVolumeRequest. Omitted fields are absent or zero. */
export function makeFetchVolumeRequest(fields: Partial<FetchVolumeRequest> = {}): FetchVolumeRequest {
  return {
    orderId: "",
    ...fields,
  };
}

export interface VolumeReply extends Extensible {
  readonly orderId: string;
  readonly chunk?: VolumeChunk | undefined;
  readonly facts?: VolumeFacts | undefined;
  readonly backup?: BackupProgress | undefined;
  readonly pool?: PoolFacts | undefined;
  readonly conversion?: Conversion | undefined;
  readonly freeBytes: number;
  readonly isDone: boolean;
  readonly error: string;
}

/** Creates a VolumeReply. Omitted fields are absent or zero. */
export function makeVolumeReply(fields: Partial<VolumeReply> = {}): VolumeReply {
  return {
    orderId: "",
    freeBytes: 0,
    isDone: false,
    error: "",
    ...fields,
  };
}

export interface VolumeFacts extends Extensible {
  readonly name: string;
  readonly bytes: number;
  readonly labels: Readonly<Record<string, string>>;
  readonly otherContainers: readonly string[];
  readonly identity: string;
  readonly keptAs: string;
  readonly hasSubvolumes: boolean;
}

/** Creates a VolumeFacts. Omitted fields are absent or zero. */
export function makeVolumeFacts(fields: Partial<VolumeFacts> = {}): VolumeFacts {
  return {
    name: "",
    bytes: 0,
    labels: NO_ENTRIES,
    otherContainers: NOTHING,
    identity: "",
    keptAs: "",
    hasSubvolumes: false,
    ...fields,
  };
}

export interface VolumeReplyEnd extends Extensible {
}

/** Creates a VolumeReplyEnd. Omitted fields are absent or zero. */
export function makeVolumeReplyEnd(fields: Partial<VolumeReplyEnd> = {}): VolumeReplyEnd {
  return {

    ...fields,
  };
}

export interface FeaturesInUse extends Extensible {
  readonly labels: readonly string[];
}

/** Creates a FeaturesInUse. Omitted fields are absent or zero. */
export function makeFeaturesInUse(fields: Partial<FeaturesInUse> = {}): FeaturesInUse {
  return {
    labels: NOTHING,
    ...fields,
  };
}

export interface ClusterOrigin extends Extensible {
  readonly protocolLevel: number;
}

/** Creates a ClusterOrigin. Omitted fields are absent or zero. */
export function makeClusterOrigin(fields: Partial<ClusterOrigin> = {}): ClusterOrigin {
  return {
    protocolLevel: 0,
    ...fields,
  };
}

export interface AnnouncedProblems extends Extensible {
  readonly problems: readonly AnnouncedProblem[];
}

/** Creates a AnnouncedProblems. Omitted fields are absent or zero. */
export function makeAnnouncedProblems(fields: Partial<AnnouncedProblems> = {}): AnnouncedProblems {
  return {
    problems: NOTHING,
    ...fields,
  };
}

export interface AnnouncedProblem extends Extensible {
  readonly key: string;
  readonly title: string;
  readonly sinceMs: number;
}

/** Creates a AnnouncedProblem. Omitted fields are absent or zero. */
export function makeAnnouncedProblem(fields: Partial<AnnouncedProblem> = {}): AnnouncedProblem {
  return {
    key: "",
    title: "",
    sinceMs: 0,
    ...fields,
  };
}

export interface VolumeInventory extends Extensible {
  readonly names: readonly string[];
  readonly otherNames: readonly string[];
  readonly identities: Readonly<Record<string, string>>;
  readonly fullNames: readonly string[];
  readonly guardedNames: readonly string[];
  readonly isPartial: boolean;
  readonly supersededNames: readonly string[];
  readonly directories: Readonly<Record<string, string>>;
  readonly listsDirectories: boolean;
  readonly pools: Readonly<Record<string, string>>;
  readonly poolCopies: readonly PoolCopy[];
  readonly sqliteNames: readonly string[];
  readonly nestedNames: readonly string[];
}

/** Creates a VolumeInventory. Omitted fields are absent or zero. */
export function makeVolumeInventory(fields: Partial<VolumeInventory> = {}): VolumeInventory {
  return {
    names: NOTHING,
    otherNames: NOTHING,
    identities: NO_ENTRIES,
    fullNames: NOTHING,
    guardedNames: NOTHING,
    isPartial: false,
    supersededNames: NOTHING,
    directories: NO_ENTRIES,
    listsDirectories: false,
    pools: NO_ENTRIES,
    poolCopies: NOTHING,
    sqliteNames: NOTHING,
    nestedNames: NOTHING,
    ...fields,
  };
}

export interface PoolCopy extends Extensible {
  readonly poolId: string;
  readonly names: readonly string[];
  readonly snapshot: string;
  readonly copiedMs: number;
  readonly isDamaged: boolean;
}

/** Creates a PoolCopy. Omitted fields are absent or zero. */
export function makePoolCopy(fields: Partial<PoolCopy> = {}): PoolCopy {
  return {
    poolId: "",
    names: NOTHING,
    snapshot: "",
    copiedMs: 0,
    isDamaged: false,
    ...fields,
  };
}

export interface VolumeHome extends Extensible {
  readonly name: string;
  readonly nodeId: string;
  readonly hostname: string;
  readonly isCreated: boolean;
  readonly identities: Readonly<Record<string, string>>;
  readonly supersededNodeIds: readonly string[];
  readonly rivalNodeIds: readonly string[];
  readonly writers: readonly VolumeWriter[];
  readonly hold?: VolumeHold | undefined;
  readonly path: string;
  readonly unfinishedNodeId: string;
  readonly forgottenMs: number;
  readonly supersededIdentities: readonly string[];
  readonly standbyId: string;
  readonly failover?: Failover | undefined;
  readonly earlierFailovers: readonly Failover[];
  readonly rewind?: Rewind | undefined;
  readonly losses: readonly DataLoss[];
  readonly generation: number;
  readonly mountId: string;
  readonly unprotectedMs: number;
}

/** Creates a VolumeHome. Omitted fields are absent or zero. */
export function makeVolumeHome(fields: Partial<VolumeHome> = {}): VolumeHome {
  return {
    name: "",
    nodeId: "",
    hostname: "",
    isCreated: false,
    identities: NO_ENTRIES,
    supersededNodeIds: NOTHING,
    rivalNodeIds: NOTHING,
    writers: NOTHING,
    path: "",
    unfinishedNodeId: "",
    forgottenMs: 0,
    supersededIdentities: NOTHING,
    standbyId: "",
    earlierFailovers: NOTHING,
    losses: NOTHING,
    generation: 0,
    mountId: "",
    unprotectedMs: 0,
    ...fields,
  };
}

export interface DataLoss extends Extensible {
  readonly fromMs: number;
  readonly toMs: number;
  readonly cause: "rewind" | "restore" | "failover" | Unlisted;
}

/** Creates a DataLoss. Omitted fields are absent or zero. */
export function makeDataLoss(fields: Partial<DataLoss> = {}): DataLoss {
  return {
    fromMs: 0,
    toMs: 0,
    cause: "",
    ...fields,
  };
}

export interface Standby extends Extensible {
  readonly id: string;
  readonly nodeId: string;
  readonly poolId: string;
  readonly snapshot: string;
  readonly names: readonly string[];
  readonly copiedMs: number;
  readonly seenMs: number;
  readonly writableMs: number;
  readonly error: string;
  readonly errorStep: string;
  readonly spaceWarning: string;
  readonly failoverObstacle: string;
  readonly mode: "auto" | "manual" | "history" | Unlisted;
  readonly conflict: "older" | "diverged" | Unlisted;
  readonly hasUncheckedStart: boolean;
  readonly homeCheck?: PoolCheck | undefined;
  readonly copyCheck?: PoolCheck | undefined;
  readonly pullError: string;
  readonly isFrozen: boolean;
  readonly awaitsLeases: boolean;
  readonly progress?: StandbyProgress | undefined;
  readonly failoverMs: number;
  readonly awaitsGate: boolean;
  readonly ungatedSinceMs: number;
  readonly isExact: boolean;
  readonly contentCheck?: ContentCheck | undefined;
  readonly releaseReason: string;
  readonly deletionReason: string;
  readonly awaySinceMs: number;
  readonly isRestored: boolean;
  readonly hasLastWrites: boolean;
  readonly slowRoundMs: number;
}

/** Creates a Standby. Omitted fields are absent or zero. */
export function makeStandby(fields: Partial<Standby> = {}): Standby {
  return {
    id: "",
    nodeId: "",
    poolId: "",
    snapshot: "",
    names: NOTHING,
    copiedMs: 0,
    seenMs: 0,
    writableMs: 0,
    error: "",
    errorStep: "",
    spaceWarning: "",
    failoverObstacle: "",
    mode: "",
    conflict: "",
    hasUncheckedStart: false,
    pullError: "",
    isFrozen: false,
    awaitsLeases: false,
    failoverMs: 0,
    awaitsGate: false,
    ungatedSinceMs: 0,
    isExact: false,
    releaseReason: "",
    deletionReason: "",
    awaySinceMs: 0,
    isRestored: false,
    hasLastWrites: false,
    slowRoundMs: 0,
    ...fields,
  };
}

export interface ContentCheck extends Extensible {
  readonly atMs: number;
  readonly difference: "contents" | "metadata" | Unlisted;
  readonly followsRenewal: boolean;
}

/** Creates a ContentCheck. Omitted fields are absent or zero. */
export function makeContentCheck(fields: Partial<ContentCheck> = {}): ContentCheck {
  return {
    atMs: 0,
    difference: "",
    followsRenewal: false,
    ...fields,
  };
}

export interface StandbyProgress extends Extensible {
  readonly step: "pooling" | "copying" | "replacing" | Unlisted;
  readonly bytes: number;
  readonly totalBytes: number;
  readonly hostname: string;
}

/** Creates a StandbyProgress. Omitted fields are absent or zero. */
export function makeStandbyProgress(fields: Partial<StandbyProgress> = {}): StandbyProgress {
  return {
    step: "",
    bytes: 0,
    totalBytes: 0,
    hostname: "",
    ...fields,
  };
}

export interface HistoryStatus extends Extensible {
  readonly policy?: HistoryPolicy | undefined;
  readonly count: number;
  readonly oldestMs: number;
  readonly newestMs: number;
  readonly bytes: number;
  readonly budgetBytes: number;
  readonly error: string;
  readonly names: readonly string[];
  readonly homeSinceMs: number;
  readonly formerSinceMs: number;
  readonly awaited: number;
  readonly copyError: string;
}

/** Creates a HistoryStatus. Omitted fields are absent or zero. */
export function makeHistoryStatus(fields: Partial<HistoryStatus> = {}): HistoryStatus {
  return {
    count: 0,
    oldestMs: 0,
    newestMs: 0,
    bytes: 0,
    budgetBytes: 0,
    error: "",
    names: NOTHING,
    homeSinceMs: 0,
    formerSinceMs: 0,
    awaited: 0,
    copyError: "",
    ...fields,
  };
}

export interface HistoryPolicy extends Extensible {
  readonly keepMs: number;
  readonly budgetBytes: number;
  readonly mayShorten: boolean;
}

/** Creates a HistoryPolicy. Omitted fields are absent or zero. */
export function makeHistoryPolicy(fields: Partial<HistoryPolicy> = {}): HistoryPolicy {
  return {
    keepMs: 0,
    budgetBytes: 0,
    mayShorten: false,
    ...fields,
  };
}

export interface PoolCheck extends Extensible {
  readonly atMs: number;
  readonly damage: string;
}

/** Creates a PoolCheck. Omitted fields are absent or zero. */
export function makePoolCheck(fields: Partial<PoolCheck> = {}): PoolCheck {
  return {
    atMs: 0,
    damage: "",
    ...fields,
  };
}

export interface RemovedData extends Extensible {
  readonly name: string;
  readonly nodeId: string;
  readonly removedMs: number;
}

/** Creates a RemovedData. Omitted fields are absent or zero. */
export function makeRemovedData(fields: Partial<RemovedData> = {}): RemovedData {
  return {
    name: "",
    nodeId: "",
    removedMs: 0,
    ...fields,
  };
}

export interface AwaitedHome extends Extensible {
  readonly cause: "stop" | "outage" | Unlisted;
  readonly sinceMs: number;
}

/** Creates a AwaitedHome. Omitted fields are absent or zero. */
export function makeAwaitedHome(fields: Partial<AwaitedHome> = {}): AwaitedHome {
  return {
    cause: "",
    sinceMs: 0,
    ...fields,
  };
}

export interface Failover extends Extensible {
  readonly atMs: number;
  readonly lostSinceMs: number;
  readonly nodeId: string;
  readonly hostname: string;
  readonly keptAs: string;
  readonly ordinal: number;
  readonly wasOutdated: boolean;
  readonly unusedSnapshot: string;
  readonly keepsConfirmed: boolean;
}

/** Creates a Failover. Omitted fields are absent or zero. */
export function makeFailover(fields: Partial<Failover> = {}): Failover {
  return {
    atMs: 0,
    lostSinceMs: 0,
    nodeId: "",
    hostname: "",
    keptAs: "",
    ordinal: 0,
    wasOutdated: false,
    unusedSnapshot: "",
    keepsConfirmed: false,
    ...fields,
  };
}

export interface VolumeHold extends Extensible {
  readonly id: string;
  readonly activity: string;
}

/** Creates a VolumeHold. Omitted fields are absent or zero. */
export function makeVolumeHold(fields: Partial<VolumeHold> = {}): VolumeHold {
  return {
    id: "",
    activity: "",
    ...fields,
  };
}

export interface Rewind extends Extensible {
  readonly id: string;
  readonly pointId: string;
  readonly atMs: number;
  readonly keptAs: string;
  readonly error: string;
}

/** Creates a Rewind. Omitted fields are absent or zero. */
export function makeRewind(fields: Partial<Rewind> = {}): Rewind {
  return {
    id: "",
    pointId: "",
    atMs: 0,
    keptAs: "",
    error: "",
    ...fields,
  };
}

export interface VolumeWriter extends Extensible {
  readonly serviceName: string;
  readonly slot: number;
}

/** Creates a VolumeWriter. Omitted fields are absent or zero. */
export function makeVolumeWriter(fields: Partial<VolumeWriter> = {}): VolumeWriter {
  return {
    serviceName: "",
    slot: 0,
    ...fields,
  };
}

export interface TaskLease extends Extensible {
  readonly taskId: string;
  readonly nodeId: string;
  readonly serviceName: string;
  readonly slot: number;
  readonly leaseMs: number;
  readonly holdMs: number;
  readonly hostname: string;
  readonly renewedMs: number;
  readonly isGated: boolean;
  readonly epoch: number;
  readonly waiver: number;
}

/** Creates a TaskLease. Omitted fields are absent or zero. */
export function makeTaskLease(fields: Partial<TaskLease> = {}): TaskLease {
  return {
    taskId: "",
    nodeId: "",
    serviceName: "",
    slot: 0,
    leaseMs: 0,
    holdMs: 0,
    hostname: "",
    renewedMs: 0,
    isGated: false,
    epoch: 0,
    waiver: 0,
    ...fields,
  };
}

export interface LeaseHolders extends Extensible {
  readonly taskIds: readonly string[];
}

/** Creates a LeaseHolders. Omitted fields are absent or zero. */
export function makeLeaseHolders(fields: Partial<LeaseHolders> = {}): LeaseHolders {
  return {
    taskIds: NOTHING,
    ...fields,
  };
}

export interface RecoveryAge extends Extensible {
  readonly epoch: number;
  readonly ageMs: number;
}

/** Creates a RecoveryAge. Omitted fields are absent or zero. */
export function makeRecoveryAge(fields: Partial<RecoveryAge> = {}): RecoveryAge {
  return {
    epoch: 0,
    ageMs: 0,
    ...fields,
  };
}

export interface AwaySites extends Extensible {
  readonly serviceIds: readonly string[];
}

/** Creates a AwaySites. Omitted fields are absent or zero. */
export function makeAwaySites(fields: Partial<AwaySites> = {}): AwaySites {
  return {
    serviceIds: NOTHING,
    ...fields,
  };
}

export interface SiteCheck extends Extensible {
  readonly fault: string;
  readonly isFromVisitors: boolean;
}

/** Creates a SiteCheck. Omitted fields are absent or zero. */
export function makeSiteCheck(fields: Partial<SiteCheck> = {}): SiteCheck {
  return {
    fault: "",
    isFromVisitors: false,
    ...fields,
  };
}

export interface EntryList extends Extensible {
  readonly nodes: readonly EntryNode[];
  readonly isCopy: boolean;
}

/** Creates a EntryList. Omitted fields are absent or zero. */
export function makeEntryList(fields: Partial<EntryList> = {}): EntryList {
  return {
    nodes: NOTHING,
    isCopy: false,
    ...fields,
  };
}

export interface EntryNode extends Extensible {
  readonly nodeId: string;
  readonly addresses: readonly string[];
}

/** Creates a EntryNode. Omitted fields are absent or zero. */
export function makeEntryNode(fields: Partial<EntryNode> = {}): EntryNode {
  return {
    nodeId: "",
    addresses: NOTHING,
    ...fields,
  };
}

export interface GetEntryStatusRequest extends Extensible {
}

/** Creates a GetEntryStatusRequest. Omitted fields are absent or zero. */
export function makeGetEntryStatusRequest(fields: Partial<GetEntryStatusRequest> = {}): GetEntryStatusRequest {
  return {

    ...fields,
  };
}

export interface EntryStatus extends Extensible {
  readonly addresses: readonly string[];
  readonly nodes: readonly EntryNodeStatus[];
  readonly jobs: readonly EntryJobStatus[];
  readonly pause: string;
}

/** Creates a EntryStatus. Omitted fields are absent or zero. */
export function makeEntryStatus(fields: Partial<EntryStatus> = {}): EntryStatus {
  return {
    addresses: NOTHING,
    nodes: NOTHING,
    jobs: NOTHING,
    pause: "",
    ...fields,
  };
}

export interface EntryNodeStatus extends Extensible {
  readonly nodeId: string;
  readonly hostname: string;
  readonly addresses: readonly string[];
  readonly isListed: boolean;
  readonly reason: string;
  readonly wait: string;
}

/** Creates a EntryNodeStatus. Omitted fields are absent or zero. */
export function makeEntryNodeStatus(fields: Partial<EntryNodeStatus> = {}): EntryNodeStatus {
  return {
    nodeId: "",
    hostname: "",
    addresses: NOTHING,
    isListed: false,
    reason: "",
    wait: "",
    ...fields,
  };
}

export interface EntryJobStatus extends Extensible {
  readonly name: string;
  readonly isApplied: boolean;
  readonly detail: string;
  readonly waitSeconds: number;
  readonly names: readonly string[];
  readonly refusedNames: readonly string[];
}

/** Creates a EntryJobStatus. Omitted fields are absent or zero. */
export function makeEntryJobStatus(fields: Partial<EntryJobStatus> = {}): EntryJobStatus {
  return {
    name: "",
    isApplied: false,
    detail: "",
    waitSeconds: 0,
    names: NOTHING,
    refusedNames: NOTHING,
    ...fields,
  };
}

export interface ExplainRequest extends Extensible {
  readonly taskId: string;
  readonly serviceId: string;
}

/** Creates a ExplainRequest. Omitted fields are absent or zero. */
export function makeExplainRequest(fields: Partial<ExplainRequest> = {}): ExplainRequest {
  return {
    taskId: "",
    serviceId: "",
    ...fields,
  };
}

export interface ExplainResponse extends Extensible {
  readonly sentences: readonly string[];
}

/** Creates a ExplainResponse. Omitted fields are absent or zero. */
export function makeExplainResponse(fields: Partial<ExplainResponse> = {}): ExplainResponse {
  return {
    sentences: NOTHING,
    ...fields,
  };
}

export interface WatchHistoryRequest extends Extensible {
}

/** Creates a WatchHistoryRequest. Omitted fields are absent or zero. */
export function makeWatchHistoryRequest(fields: Partial<WatchHistoryRequest> = {}): WatchHistoryRequest {
  return {

    ...fields,
  };
}

export interface HistoryFileList extends Extensible {
  readonly files: readonly HistoryFile[];
}

/** Creates a HistoryFileList. Omitted fields are absent or zero. */
export function makeHistoryFileList(fields: Partial<HistoryFileList> = {}): HistoryFileList {
  return {
    files: NOTHING,
    ...fields,
  };
}

export interface HistoryFile extends Extensible {
  readonly name: string;
  readonly size: number;
}

/** Creates a HistoryFile. Omitted fields are absent or zero. */
export function makeHistoryFile(fields: Partial<HistoryFile> = {}): HistoryFile {
  return {
    name: "",
    size: 0,
    ...fields,
  };
}

export interface ReadHistoryRequest extends Extensible {
  readonly name: string;
  readonly offset: number;
}

/** Creates a ReadHistoryRequest. Omitted fields are absent or zero. */
export function makeReadHistoryRequest(fields: Partial<ReadHistoryRequest> = {}): ReadHistoryRequest {
  return {
    name: "",
    offset: 0,
    ...fields,
  };
}

export interface HistoryBlocks extends Extensible {
  readonly data: Uint8Array;
}

/** Creates a HistoryBlocks. Omitted fields are absent or zero. */
export function makeHistoryBlocks(fields: Partial<HistoryBlocks> = {}): HistoryBlocks {
  return {
    data: NO_BYTES,
    ...fields,
  };
}

export interface LogPurges extends Extensible {
  readonly purges: readonly LogPurge[];
}

/** Creates a LogPurges. Omitted fields are absent or zero. */
export function makeLogPurges(fields: Partial<LogPurges> = {}): LogPurges {
  return {
    purges: NOTHING,
    ...fields,
  };
}

export interface LogPurge extends Extensible {
  readonly serviceName: string;
  readonly atMs: number;
}

/** Creates a LogPurge. Omitted fields are absent or zero. */
export function makeLogPurge(fields: Partial<LogPurge> = {}): LogPurge {
  return {
    serviceName: "",
    atMs: 0,
    ...fields,
  };
}

export interface Incident extends Extensible {
  readonly id: string;
  readonly kind: "host" | "sick-host" | "release" | "service" | "managers" | "maintenance" | Unlisted;
  readonly subjectId: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly cause: string;
  readonly sites: readonly string[];
  readonly outages: readonly ServiceOutage[];
  readonly steps: readonly IncidentStep[];
  readonly lostWrites: readonly LostWrites[];
  readonly isClosed: boolean;
  readonly isCounted: boolean;
  readonly requests?: IncidentRequests | undefined;
}

/** Creates a Incident. Omitted fields are absent or zero. */
export function makeIncident(fields: Partial<Incident> = {}): Incident {
  return {
    id: "",
    kind: "",
    subjectId: "",
    startMs: 0,
    endMs: 0,
    cause: "",
    sites: NOTHING,
    outages: NOTHING,
    steps: NOTHING,
    lostWrites: NOTHING,
    isClosed: false,
    isCounted: false,
    ...fields,
  };
}

export interface IncidentRequests extends Extensible {
  readonly waits: number;
  readonly longestWaitMs: number;
  readonly failures: number;
}

/** Creates a IncidentRequests. Omitted fields are absent or zero. */
export function makeIncidentRequests(fields: Partial<IncidentRequests> = {}): IncidentRequests {
  return {
    waits: 0,
    longestWaitMs: 0,
    failures: 0,
    ...fields,
  };
}

export interface ServiceOutage extends Extensible {
  readonly serviceId: string;
  readonly name: string;
  readonly startMs: number;
  readonly endMs: number;
}

/** Creates a ServiceOutage. Omitted fields are absent or zero. */
export function makeServiceOutage(fields: Partial<ServiceOutage> = {}): ServiceOutage {
  return {
    serviceId: "",
    name: "",
    startMs: 0,
    endMs: 0,
    ...fields,
  };
}

export interface IncidentStep extends Extensible {
  readonly atMs: number;
  readonly text: string;
}

/** Creates a IncidentStep. Omitted fields are absent or zero. */
export function makeIncidentStep(fields: Partial<IncidentStep> = {}): IncidentStep {
  return {
    atMs: 0,
    text: "",
    ...fields,
  };
}

export interface LostWrites extends Extensible {
  readonly volume: string;
  readonly fromMs: number;
  readonly toMs: number;
  readonly keepsConfirmed: boolean;
}

/** Creates a LostWrites. Omitted fields are absent or zero. */
export function makeLostWrites(fields: Partial<LostWrites> = {}): LostWrites {
  return {
    volume: "",
    fromMs: 0,
    toMs: 0,
    keepsConfirmed: false,
    ...fields,
  };
}

export interface StoredImage extends Extensible {
  readonly name: string;
  readonly digest: string;
  readonly tags: readonly string[];
  readonly blobs: readonly ImageBlob[];
  readonly platforms: readonly Platform[];
  readonly holderIds: readonly string[];
  readonly pushedAt?: Timestamp | undefined;
  readonly unusedSince?: Timestamp | undefined;
}

/** Creates a StoredImage. Omitted fields are absent or zero. */
export function makeStoredImage(fields: Partial<StoredImage> = {}): StoredImage {
  return {
    name: "",
    digest: "",
    tags: NOTHING,
    blobs: NOTHING,
    platforms: NOTHING,
    holderIds: NOTHING,
    ...fields,
  };
}

export interface ImageBlob extends Extensible {
  readonly digest: string;
  readonly size: number;
}

/** Creates a ImageBlob. Omitted fields are absent or zero. */
export function makeImageBlob(fields: Partial<ImageBlob> = {}): ImageBlob {
  return {
    digest: "",
    size: 0,
    ...fields,
  };
}

export interface ImagePush extends Extensible {
  readonly id: string;
  readonly image?: StoredImage | undefined;
}

/** Creates a ImagePush. Omitted fields are absent or zero. */
export function makeImagePush(fields: Partial<ImagePush> = {}): ImagePush {
  return {
    id: "",
    ...fields,
  };
}

export interface PushId extends Extensible {
  readonly id: string;
}

/** Creates a PushId. Omitted fields are absent or zero. */
export function makePushId(fields: Partial<PushId> = {}): PushId {
  return {
    id: "",
    ...fields,
  };
}

export interface CommitPushRequest extends Extensible {
  readonly id: string;
  readonly holderIds: readonly string[];
}

/** Creates a CommitPushRequest. Omitted fields are absent or zero. */
export function makeCommitPushRequest(fields: Partial<CommitPushRequest> = {}): CommitPushRequest {
  return {
    id: "",
    holderIds: NOTHING,
    ...fields,
  };
}

export interface ImageResponse extends Extensible {
}

/** Creates a ImageResponse. Omitted fields are absent or zero. */
export function makeImageResponse(fields: Partial<ImageResponse> = {}): ImageResponse {
  return {

    ...fields,
  };
}

export interface ListImagesRequest extends Extensible {
}

/** Creates a ListImagesRequest. Omitted fields are absent or zero. */
export function makeListImagesRequest(fields: Partial<ListImagesRequest> = {}): ListImagesRequest {
  return {

    ...fields,
  };
}

export interface ListImagesResponse extends Extensible {
  readonly images: readonly ImageSummary[];
  readonly managerCount: number;
}

/** Creates a ListImagesResponse. Omitted fields are absent or zero. */
export function makeListImagesResponse(fields: Partial<ListImagesResponse> = {}): ListImagesResponse {
  return {
    images: NOTHING,
    managerCount: 0,
    ...fields,
  };
}

export interface ImageSummary extends Extensible {
  readonly image?: StoredImage | undefined;
  readonly services: readonly string[];
  readonly holders: readonly string[];
}

/** Creates a ImageSummary. Omitted fields are absent or zero. */
export function makeImageSummary(fields: Partial<ImageSummary> = {}): ImageSummary {
  return {
    services: NOTHING,
    holders: NOTHING,
    ...fields,
  };
}

export interface RemoveImageRequest extends Extensible {
  readonly key: string;
}

/** Creates a RemoveImageRequest. Omitted fields are absent or zero. */
export function makeRemoveImageRequest(fields: Partial<RemoveImageRequest> = {}): RemoveImageRequest {
  return {
    key: "",
    ...fields,
  };
}

export interface ImageHoldings extends Extensible {
  readonly heldKeys: readonly string[];
  readonly lostKeys: readonly string[];
}

/** Creates a ImageHoldings. Omitted fields are absent or zero. */
export function makeImageHoldings(fields: Partial<ImageHoldings> = {}): ImageHoldings {
  return {
    heldKeys: NOTHING,
    lostKeys: NOTHING,
    ...fields,
  };
}

export interface ImageKeys extends Extensible {
  readonly keys: readonly string[];
}

/** Creates a ImageKeys. Omitted fields are absent or zero. */
export function makeImageKeys(fields: Partial<ImageKeys> = {}): ImageKeys {
  return {
    keys: NOTHING,
    ...fields,
  };
}

export interface BlobRequest extends Extensible {
  readonly digest: string;
  readonly offset: number;
}

/** Creates a BlobRequest. Omitted fields are absent or zero. */
export function makeBlobRequest(fields: Partial<BlobRequest> = {}): BlobRequest {
  return {
    digest: "",
    offset: 0,
    ...fields,
  };
}

export interface BlobChunk extends Extensible {
  readonly data: Uint8Array;
}

/** Creates a BlobChunk. Omitted fields are absent or zero. */
export function makeBlobChunk(fields: Partial<BlobChunk> = {}): BlobChunk {
  return {
    data: NO_BYTES,
    ...fields,
  };
}

export interface ReplicationProgress extends Extensible {
  readonly bytes: number;
}

/** Creates a ReplicationProgress. Omitted fields are absent or zero. */
export function makeReplicationProgress(fields: Partial<ReplicationProgress> = {}): ReplicationProgress {
  return {
    bytes: 0,
    ...fields,
  };
}

export interface CheckTagRequest extends Extensible {
  readonly source: string;
  readonly registryAuth: string;
}

/** Creates a CheckTagRequest. Omitted fields are absent or zero. */
export function makeCheckTagRequest(fields: Partial<CheckTagRequest> = {}): CheckTagRequest {
  return {
    source: "",
    registryAuth: "",
    ...fields,
  };
}

export interface TagCheck extends Extensible {
  readonly digest: string;
  readonly platforms: string;
  readonly movedMs: number;
  readonly failedMs: number;
  readonly error: string;
}

/** Creates a TagCheck. Omitted fields are absent or zero. */
export function makeTagCheck(fields: Partial<TagCheck> = {}): TagCheck {
  return {
    digest: "",
    platforms: "",
    movedMs: 0,
    failedMs: 0,
    error: "",
    ...fields,
  };
}

export interface TagCheckTimes extends Extensible {
  readonly checkedMs: number;
  readonly newsMs: number;
}

/** Creates a TagCheckTimes. Omitted fields are absent or zero. */
export function makeTagCheckTimes(fields: Partial<TagCheckTimes> = {}): TagCheckTimes {
  return {
    checkedMs: 0,
    newsMs: 0,
    ...fields,
  };
}

export interface KeptImage extends Extensible {
  readonly owner: string;
  readonly source: string;
  readonly platform: string;
  readonly copy?: StoredImage | undefined;
  readonly imageId: string;
  readonly error: string;
  readonly failedIds: readonly string[];
}

/** Creates a KeptImage. Omitted fields are absent or zero. */
export function makeKeptImage(fields: Partial<KeptImage> = {}): KeptImage {
  return {
    owner: "",
    source: "",
    platform: "",
    imageId: "",
    error: "",
    failedIds: NOTHING,
    ...fields,
  };
}

export interface KeptImageList extends Extensible {
  readonly images: readonly KeptImageSummary[];
  readonly managerCount: number;
}

/** Creates a KeptImageList. Omitted fields are absent or zero. */
export function makeKeptImageList(fields: Partial<KeptImageList> = {}): KeptImageList {
  return {
    images: NOTHING,
    managerCount: 0,
    ...fields,
  };
}

export interface KeptImageSummary extends Extensible {
  readonly source: string;
  readonly platform: string;
  readonly size: number;
  readonly services: readonly string[];
  readonly holders: readonly string[];
  readonly problem: string;
}

/** Creates a KeptImageSummary. Omitted fields are absent or zero. */
export function makeKeptImageSummary(fields: Partial<KeptImageSummary> = {}): KeptImageSummary {
  return {
    source: "",
    platform: "",
    size: 0,
    services: NOTHING,
    holders: NOTHING,
    problem: "",
    ...fields,
  };
}

export interface ServiceImage extends Extensible {
  readonly serviceId: string;
  readonly image: string;
  readonly registryAuth: string;
  readonly copy: string;
}

/** Creates a ServiceImage. Omitted fields are absent or zero. */
export function makeServiceImage(fields: Partial<ServiceImage> = {}): ServiceImage {
  return {
    serviceId: "",
    image: "",
    registryAuth: "",
    copy: "",
    ...fields,
  };
}

export interface ServiceImages extends Extensible {
  readonly images: readonly ServiceImage[];
}

/** Creates a ServiceImages. Omitted fields are absent or zero. */
export function makeServiceImages(fields: Partial<ServiceImages> = {}): ServiceImages {
  return {
    images: NOTHING,
    ...fields,
  };
}

export interface MissingImages extends Extensible {
  readonly nodeId: string;
  readonly errors: Readonly<Record<string, string>>;
}

/** Creates a MissingImages. Omitted fields are absent or zero. */
export function makeMissingImages(fields: Partial<MissingImages> = {}): MissingImages {
  return {
    nodeId: "",
    errors: NO_ENTRIES,
    ...fields,
  };
}

export interface RenewJobRequest extends Extensible {
  readonly serviceId: string;
  readonly isAttached: boolean;
}

/** Creates a RenewJobRequest. Omitted fields are absent or zero. */
export function makeRenewJobRequest(fields: Partial<RenewJobRequest> = {}): RenewJobRequest {
  return {
    serviceId: "",
    isAttached: false,
    ...fields,
  };
}

export interface OneOffLease extends Extensible {
  readonly isAttached: boolean;
}

/** Creates a OneOffLease. Omitted fields are absent or zero. */
export function makeOneOffLease(fields: Partial<OneOffLease> = {}): OneOffLease {
  return {
    isAttached: false,
    ...fields,
  };
}

export interface JobHistory extends Extensible {
  readonly timetable: string;
  readonly nextMs: number;
  readonly handled: readonly TimeSpan[];
  readonly runs: readonly JobRun[];
  readonly requestedBy: string;
  readonly error: string;
}

/** Creates a JobHistory. Omitted fields are absent or zero. */
export function makeJobHistory(fields: Partial<JobHistory> = {}): JobHistory {
  return {
    timetable: "",
    nextMs: 0,
    handled: NOTHING,
    runs: NOTHING,
    requestedBy: "",
    error: "",
    ...fields,
  };
}

export interface TimeSpan extends Extensible {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Creates a TimeSpan. Omitted fields are absent or zero. */
export function makeTimeSpan(fields: Partial<TimeSpan> = {}): TimeSpan {
  return {
    fromMs: 0,
    toMs: 0,
    ...fields,
  };
}

export interface JobRun extends Extensible {
  readonly state: JobRun_State;
  readonly number: number;
  readonly scheduledMs: number;
  readonly startedMs: number;
  readonly endedMs: number;
  readonly requestedBy: string;
  readonly reason: string;
  readonly entry?: EntryInput | undefined;
}

/** Creates a JobRun. Omitted fields are absent or zero. */
export function makeJobRun(fields: Partial<JobRun> = {}): JobRun {
  return {
    state: 0,
    number: 0,
    scheduledMs: 0,
    startedMs: 0,
    endedMs: 0,
    requestedBy: "",
    reason: "",
    ...fields,
  };
}

export const JobRun_State = {
  RUNNING: 0,
  SUCCEEDED: 1,
  FAILED: 2,
  REPLACED: 3,
  SKIPPED: 4,
  MISSED: 5,
} as const;
export type JobRun_State = (typeof JobRun_State)[keyof typeof JobRun_State];

export interface EntryInput extends Extensible {
  readonly addresses: readonly string[];
  readonly specVersion: number;
  readonly unconfirmedTasks: number;
  readonly failures: number;
  readonly appliedMs: number;
  readonly zone?: EntryNames | undefined;
}

/** Creates a EntryInput. Omitted fields are absent or zero. */
export function makeEntryInput(fields: Partial<EntryInput> = {}): EntryInput {
  return {
    addresses: NOTHING,
    specVersion: 0,
    unconfirmedTasks: 0,
    failures: 0,
    appliedMs: 0,
    ...fields,
  };
}

export interface EntryNames extends Extensible {
  readonly names: readonly string[];
  readonly allowed: readonly string[];
  readonly formerAddresses: readonly string[];
  readonly unrouted: readonly string[];
  readonly uncertified: readonly string[];
}

/** Creates a EntryNames. Omitted fields are absent or zero. */
export function makeEntryNames(fields: Partial<EntryNames> = {}): EntryNames {
  return {
    names: NOTHING,
    allowed: NOTHING,
    formerAddresses: NOTHING,
    unrouted: NOTHING,
    uncertified: NOTHING,
    ...fields,
  };
}

export interface ListJobsRequest extends Extensible {
  readonly serviceId: string;
}

/** Creates a ListJobsRequest. Omitted fields are absent or zero. */
export function makeListJobsRequest(fields: Partial<ListJobsRequest> = {}): ListJobsRequest {
  return {
    serviceId: "",
    ...fields,
  };
}

export interface ListJobsResponse extends Extensible {
  readonly jobs: readonly ScheduledJob[];
}

/** Creates a ListJobsResponse. Omitted fields are absent or zero. */
export function makeListJobsResponse(fields: Partial<ListJobsResponse> = {}): ListJobsResponse {
  return {
    jobs: NOTHING,
    ...fields,
  };
}

export interface ScheduledJob extends Extensible {
  readonly serviceId: string;
  readonly name: string;
  readonly schedule: string;
  readonly timeZone: string;
  readonly history?: JobHistory | undefined;
  readonly runOn: string;
}

/** Creates a ScheduledJob. Omitted fields are absent or zero. */
export function makeScheduledJob(fields: Partial<ScheduledJob> = {}): ScheduledJob {
  return {
    serviceId: "",
    name: "",
    schedule: "",
    timeZone: "",
    runOn: "",
    ...fields,
  };
}

export interface RunJobRequest extends Extensible {
  readonly serviceId: string;
  readonly replace: boolean;
}

/** Creates a RunJobRequest. Omitted fields are absent or zero. */
export function makeRunJobRequest(fields: Partial<RunJobRequest> = {}): RunJobRequest {
  return {
    serviceId: "",
    replace: false,
    ...fields,
  };
}

export interface RunJobResponse extends Extensible {
  readonly number: number;
}

/** Creates a RunJobResponse. Omitted fields are absent or zero. */
export function makeRunJobResponse(fields: Partial<RunJobResponse> = {}): RunJobResponse {
  return {
    number: 0,
    ...fields,
  };
}

export interface RequestFrames extends Extensible {
  readonly frames: readonly RequestFrame[];
}

/** Creates a RequestFrames. Omitted fields are absent or zero. */
export function makeRequestFrames(fields: Partial<RequestFrames> = {}): RequestFrames {
  return {
    frames: NOTHING,
    ...fields,
  };
}

export interface RequestFrame extends Extensible {
  readonly callId: number;
  readonly call?: CallStart | undefined;
  readonly credit?: number | undefined;
  readonly cancel?: boolean | undefined;
}

/** Creates a RequestFrame. Omitted fields are absent or zero. */
export function makeRequestFrame(fields: Partial<RequestFrame> = {}): RequestFrame {
  return {
    callId: 0,
    ...fields,
  };
}

export interface CallStart extends Extensible {
  readonly path: string;
  readonly metadata: Readonly<Record<string, string>>;
  readonly request: Uint8Array;
}

/** Creates a CallStart. Omitted fields are absent or zero. */
export function makeCallStart(fields: Partial<CallStart> = {}): CallStart {
  return {
    path: "",
    metadata: NO_ENTRIES,
    request: NO_BYTES,
    ...fields,
  };
}

export interface ResponseFrames extends Extensible {
  readonly frames: readonly ResponseFrame[];
}

/** Creates a ResponseFrames. Omitted fields are absent or zero. */
export function makeResponseFrames(fields: Partial<ResponseFrames> = {}): ResponseFrames {
  return {
    frames: NOTHING,
    ...fields,
  };
}

export interface ResponseFrame extends Extensible {
  readonly callId: number;
  readonly chunk: Uint8Array;
  readonly endsMessage: boolean;
  readonly status?: CallStatus | undefined;
}

/** Creates a ResponseFrame. Omitted fields are absent or zero. */
export function makeResponseFrame(fields: Partial<ResponseFrame> = {}): ResponseFrame {
  return {
    callId: 0,
    chunk: NO_BYTES,
    endsMessage: false,
    ...fields,
  };
}

export interface CallStatus extends Extensible {
  readonly code: number;
  readonly details: string;
  readonly reason: string;
}

/** Creates a CallStatus. Omitted fields are absent or zero. */
export function makeCallStatus(fields: Partial<CallStatus> = {}): CallStatus {
  return {
    code: 0,
    details: "",
    reason: "",
    ...fields,
  };
}

export interface WatchOverlaysRequest extends Extensible {
  readonly sessionId: string;
}

/** Creates a WatchOverlaysRequest. Omitted fields are absent or zero. */
export function makeWatchOverlaysRequest(fields: Partial<WatchOverlaysRequest> = {}): WatchOverlaysRequest {
  return {
    sessionId: "",
    ...fields,
  };
}

export interface OverlayChange extends Extensible {
  readonly version: number;
  readonly complete: boolean;
  readonly networks: readonly OverlayNetwork[];
  readonly peers: readonly OverlayPeer[];
  readonly endpoints: readonly OverlayEndpoint[];
  readonly services: readonly OverlayService[];
  readonly removedNetworks: readonly string[];
  readonly removedPeers: readonly string[];
  readonly removedEndpoints: readonly string[];
  readonly removedServices: readonly string[];
  readonly checks: readonly OverlayCheck[];
  readonly hasRestrictedPorts: boolean;
}

/** Creates a OverlayChange. Omitted fields are absent or zero. */
export function makeOverlayChange(fields: Partial<OverlayChange> = {}): OverlayChange {
  return {
    version: 0,
    complete: false,
    networks: NOTHING,
    peers: NOTHING,
    endpoints: NOTHING,
    services: NOTHING,
    removedNetworks: NOTHING,
    removedPeers: NOTHING,
    removedEndpoints: NOTHING,
    removedServices: NOTHING,
    checks: NOTHING,
    hasRestrictedPorts: false,
    ...fields,
  };
}

export interface OverlayRecord extends Extensible {
  readonly changes: readonly OverlayChange[];
  readonly nodeAddress: string;
  readonly excludedNodeIds: readonly string[];
}

/** Creates a OverlayRecord. Omitted fields are absent or zero. */
export function makeOverlayRecord(fields: Partial<OverlayRecord> = {}): OverlayRecord {
  return {
    changes: NOTHING,
    nodeAddress: "",
    excludedNodeIds: NOTHING,
    ...fields,
  };
}

export interface OverlayCheck extends Extensible {
  readonly id: string;
  readonly networkId: string;
  readonly listeners?: ListenerQuery | undefined;
}

/** Creates a OverlayCheck. Omitted fields are absent or zero. */
export function makeOverlayCheck(fields: Partial<OverlayCheck> = {}): OverlayCheck {
  return {
    id: "",
    networkId: "",
    ...fields,
  };
}

export interface OverlayNetwork extends Extensible {
  readonly id: string;
  readonly name: string;
  readonly vxlanId: number;
  readonly subnets: readonly string[];
  readonly gateways: readonly string[];
  readonly mtu: number;
  readonly internal: boolean;
  readonly attachable: boolean;
  readonly encrypted: boolean;
  readonly ingress: boolean;
  readonly tunnelPort: number;
  readonly derivedSubnet: string;
}

/** Creates a OverlayNetwork. Omitted fields are absent or zero. */
export function makeOverlayNetwork(fields: Partial<OverlayNetwork> = {}): OverlayNetwork {
  return {
    id: "",
    name: "",
    vxlanId: 0,
    subnets: NOTHING,
    gateways: NOTHING,
    mtu: 0,
    internal: false,
    attachable: false,
    encrypted: false,
    ingress: false,
    tunnelPort: 0,
    derivedSubnet: "",
    ...fields,
  };
}

export interface OverlayPeer extends Extensible {
  readonly networkId: string;
  readonly nodeId: string;
  readonly nodeAddress: string;
  readonly gateways: readonly string[];
  readonly publicKey: string;
  readonly isDown: boolean;
  readonly isTrusted: boolean;
}

/** Creates a OverlayPeer. Omitted fields are absent or zero. */
export function makeOverlayPeer(fields: Partial<OverlayPeer> = {}): OverlayPeer {
  return {
    networkId: "",
    nodeId: "",
    nodeAddress: "",
    gateways: NOTHING,
    publicKey: "",
    isDown: false,
    isTrusted: false,
    ...fields,
  };
}

export interface OverlayEndpoint extends Extensible {
  readonly networkId: string;
  readonly taskId: string;
  readonly taskName: string;
  readonly serviceId: string;
  readonly nodeId: string;
  readonly nodeAddress: string;
  readonly addresses: readonly string[];
  readonly aliases: readonly string[];
  readonly hostname: string;
  readonly serving: boolean;
  readonly derivedAddress: string;
  readonly givenUp: boolean;
  readonly starting: boolean;
  readonly replicaAddress: string;
  readonly isLastResort: boolean;
}

/** Creates a OverlayEndpoint. Omitted fields are absent or zero. */
export function makeOverlayEndpoint(fields: Partial<OverlayEndpoint> = {}): OverlayEndpoint {
  return {
    networkId: "",
    taskId: "",
    taskName: "",
    serviceId: "",
    nodeId: "",
    nodeAddress: "",
    addresses: NOTHING,
    aliases: NOTHING,
    hostname: "",
    serving: false,
    derivedAddress: "",
    givenUp: false,
    starting: false,
    replicaAddress: "",
    isLastResort: false,
    ...fields,
  };
}

export interface OverlayService extends Extensible {
  readonly networkId: string;
  readonly serviceId: string;
  readonly name: string;
  readonly virtualAddresses: readonly string[];
  readonly aliases: readonly string[];
  readonly ports: readonly OverlayPort[];
  readonly affinitySeconds: number;
  readonly localFirst: boolean;
  readonly proxyProtocol: number;
  readonly restrictedPorts: readonly OverlayPort[];
  readonly ofProject: boolean;
  readonly hasOneAddress: boolean;
  readonly hostname: string;
}

/** Creates a OverlayService. Omitted fields are absent or zero. */
export function makeOverlayService(fields: Partial<OverlayService> = {}): OverlayService {
  return {
    networkId: "",
    serviceId: "",
    name: "",
    virtualAddresses: NOTHING,
    aliases: NOTHING,
    ports: NOTHING,
    affinitySeconds: 0,
    localFirst: false,
    proxyProtocol: 0,
    restrictedPorts: NOTHING,
    ofProject: false,
    hasOneAddress: false,
    hostname: "",
    ...fields,
  };
}

export interface OverlayPort extends Extensible {
  readonly protocol: string;
  readonly published: number;
  readonly target: number;
  readonly addresses: readonly string[];
}

/** Creates a OverlayPort. Omitted fields are absent or zero. */
export function makeOverlayPort(fields: Partial<OverlayPort> = {}): OverlayPort {
  return {
    protocol: "",
    published: 0,
    target: 0,
    addresses: NOTHING,
    ...fields,
  };
}

export interface OverlaysAppliedRequest extends Extensible {
  readonly sessionId: string;
  readonly version: number;
  readonly failed: Readonly<Record<string, string>>;
}

/** Creates a OverlaysAppliedRequest. Omitted fields are absent or zero. */
export function makeOverlaysAppliedRequest(fields: Partial<OverlaysAppliedRequest> = {}): OverlaysAppliedRequest {
  return {
    sessionId: "",
    version: 0,
    failed: NO_ENTRIES,
    ...fields,
  };
}

export interface OverlaysAppliedResponse extends Extensible {
}

/** Creates a OverlaysAppliedResponse. Omitted fields are absent or zero. */
export function makeOverlaysAppliedResponse(fields: Partial<OverlaysAppliedResponse> = {}): OverlaysAppliedResponse {
  return {

    ...fields,
  };
}

export interface NetworkCheckedRequest extends Extensible {
  readonly sessionId: string;
  readonly checkId: string;
  readonly findings: readonly NetworkFinding[];
}

/** Creates a NetworkCheckedRequest. Omitted fields are absent or zero. */
export function makeNetworkCheckedRequest(fields: Partial<NetworkCheckedRequest> = {}): NetworkCheckedRequest {
  return {
    sessionId: "",
    checkId: "",
    findings: NOTHING,
    ...fields,
  };
}

export interface NetworkCheckedResponse extends Extensible {
}

/** Creates a NetworkCheckedResponse. Omitted fields are absent or zero. */
export function makeNetworkCheckedResponse(fields: Partial<NetworkCheckedResponse> = {}): NetworkCheckedResponse {
  return {

    ...fields,
  };
}

export interface CheckNetworkRequest extends Extensible {
  readonly networkId: string;
}

/** Creates a CheckNetworkRequest. Omitted fields are absent or zero. */
export function makeCheckNetworkRequest(fields: Partial<CheckNetworkRequest> = {}): CheckNetworkRequest {
  return {
    networkId: "",
    ...fields,
  };
}

export interface CheckNetworkResponse extends Extensible {
  readonly nodes: readonly NodeFindings[];
}

/** Creates a CheckNetworkResponse. Omitted fields are absent or zero. */
export function makeCheckNetworkResponse(fields: Partial<CheckNetworkResponse> = {}): CheckNetworkResponse {
  return {
    nodes: NOTHING,
    ...fields,
  };
}

export interface NodeFindings extends Extensible {
  readonly nodeId: string;
  readonly findings: readonly NetworkFinding[];
}

/** Creates a NodeFindings. Omitted fields are absent or zero. */
export function makeNodeFindings(fields: Partial<NodeFindings> = {}): NodeFindings {
  return {
    nodeId: "",
    findings: NOTHING,
    ...fields,
  };
}

export interface NetworkFinding extends Extensible {
  readonly kind: "network" | "firewall" | "subnet" | "path" | "mtu" | "name" | "virtual address" | "task" | "forwarding" | "listeners" | "lookup" | "connection" | Unlisted;
  readonly subject: string;
  readonly ok: boolean;
  readonly detail: string;
  readonly listeners: readonly Listener[];
}

/** Creates a NetworkFinding. Omitted fields are absent or zero. */
export function makeNetworkFinding(fields: Partial<NetworkFinding> = {}): NetworkFinding {
  return {
    kind: "",
    subject: "",
    ok: false,
    detail: "",
    listeners: NOTHING,
    ...fields,
  };
}

export interface ListenerQuery extends Extensible {
  readonly hostPorts: readonly number[];
  readonly containerIds: readonly string[];
  readonly subnets: readonly string[];
  readonly ignoredDevices: readonly string[];
}

/** Creates a ListenerQuery. Omitted fields are absent or zero. */
export function makeListenerQuery(fields: Partial<ListenerQuery> = {}): ListenerQuery {
  return {
    hostPorts: NOTHING,
    containerIds: NOTHING,
    subnets: NOTHING,
    ignoredDevices: NOTHING,
    ...fields,
  };
}

export interface Listener extends Extensible {
  readonly protocol: string;
  readonly address: string;
  readonly port: number;
  readonly program: string;
}

/** Creates a Listener. Omitted fields are absent or zero. */
export function makeListener(fields: Partial<Listener> = {}): Listener {
  return {
    protocol: "",
    address: "",
    port: 0,
    program: "",
    ...fields,
  };
}

export interface FindListenersRequest extends Extensible {
  readonly hostPorts: readonly number[];
  readonly taskIds: readonly string[];
  readonly subnets: readonly string[];
  readonly ignoredDevices: readonly string[];
}

/** Creates a FindListenersRequest. Omitted fields are absent or zero. */
export function makeFindListenersRequest(fields: Partial<FindListenersRequest> = {}): FindListenersRequest {
  return {
    hostPorts: NOTHING,
    taskIds: NOTHING,
    subnets: NOTHING,
    ignoredDevices: NOTHING,
    ...fields,
  };
}

export interface FindListenersResponse extends Extensible {
  readonly namespaces: readonly NamespaceListeners[];
  readonly subnetConflicts: Readonly<Record<string, string>>;
}

/** Creates a FindListenersResponse. Omitted fields are absent or zero. */
export function makeFindListenersResponse(fields: Partial<FindListenersResponse> = {}): FindListenersResponse {
  return {
    namespaces: NOTHING,
    subnetConflicts: NO_ENTRIES,
    ...fields,
  };
}

export interface NamespaceListeners extends Extensible {
  readonly nodeName: string;
  readonly containerId: string;
  readonly listeners: readonly Listener[];
}

/** Creates a NamespaceListeners. Omitted fields are absent or zero. */
export function makeNamespaceListeners(fields: Partial<NamespaceListeners> = {}): NamespaceListeners {
  return {
    nodeName: "",
    containerId: "",
    listeners: NOTHING,
    ...fields,
  };
}

export interface ListenPassagesRequest extends Extensible {
}

/** Creates a ListenPassagesRequest. Omitted fields are absent or zero. */
export function makeListenPassagesRequest(fields: Partial<ListenPassagesRequest> = {}): ListenPassagesRequest {
  return {

    ...fields,
  };
}

export interface PassageCall extends Extensible {
  readonly passageId: string;
  readonly taskId: string;
  readonly containerId: string;
  readonly managerId: string;
  readonly client: string;
}

/** Creates a PassageCall. Omitted fields are absent or zero. */
export function makePassageCall(fields: Partial<PassageCall> = {}): PassageCall {
  return {
    passageId: "",
    taskId: "",
    containerId: "",
    managerId: "",
    client: "",
    ...fields,
  };
}

export interface ReceivePassageRequest extends Extensible {
  readonly passageId: string;
  readonly refusal: string;
}

/** Creates a ReceivePassageRequest. Omitted fields are absent or zero. */
export function makeReceivePassageRequest(fields: Partial<ReceivePassageRequest> = {}): ReceivePassageRequest {
  return {
    passageId: "",
    refusal: "",
    ...fields,
  };
}

export interface PassageBytes extends Extensible {
  readonly passageId: string;
  readonly opened?: PassageOpened | undefined;
  readonly data: Uint8Array;
}

/** Creates a PassageBytes. Omitted fields are absent or zero. */
export function makePassageBytes(fields: Partial<PassageBytes> = {}): PassageBytes {
  return {
    passageId: "",
    data: NO_BYTES,
    ...fields,
  };
}

export interface OpenPassageRequest extends Extensible {
  readonly container: string;
  readonly taskId: string;
  readonly client: string;
  readonly includesOwnNode: boolean;
}

/** Creates a OpenPassageRequest. Omitted fields are absent or zero. */
export function makeOpenPassageRequest(fields: Partial<OpenPassageRequest> = {}): OpenPassageRequest {
  return {
    container: "",
    taskId: "",
    client: "",
    includesOwnNode: false,
    ...fields,
  };
}

export interface PassageOpened extends Extensible {
  readonly passageId: string;
  readonly nodeId: string;
  readonly hostname: string;
  readonly taskId: string;
  readonly taskName: string;
  readonly containerId: string;
}

/** Creates a PassageOpened. Omitted fields are absent or zero. */
export function makePassageOpened(fields: Partial<PassageOpened> = {}): PassageOpened {
  return {
    passageId: "",
    nodeId: "",
    hostname: "",
    taskId: "",
    taskName: "",
    containerId: "",
    ...fields,
  };
}

export interface PassageEnd extends Extensible {
}

/** Creates a PassageEnd. Omitted fields are absent or zero. */
export function makePassageEnd(fields: Partial<PassageEnd> = {}): PassageEnd {
  return {

    ...fields,
  };
}

export interface Cutover extends Extensible {
  readonly name: string;
  readonly steps: readonly CutoverStep[];
  readonly services: readonly CutoverService[];
  readonly dependencies: readonly ReleaseDependency[];
  readonly id: string;
  readonly caller: Readonly<Record<string, string>>;
  readonly phase: "preparing" | "stopping" | "moving" | "starting" | "watching" | "finishing" | "returning" | "done" | Unlisted;
  readonly updatedMs: number;
  readonly obstacle: string;
  readonly error: string;
  readonly copiedBytes: number;
  readonly totalBytes: number;
  readonly isHeld: boolean;
  readonly adoption?: ComposeAdoption | undefined;
}

/** Creates a Cutover. Omitted fields are absent or zero. */
export function makeCutover(fields: Partial<Cutover> = {}): Cutover {
  return {
    name: "",
    steps: NOTHING,
    services: NOTHING,
    dependencies: NOTHING,
    id: "",
    caller: NO_ENTRIES,
    phase: "",
    updatedMs: 0,
    obstacle: "",
    error: "",
    copiedBytes: 0,
    totalBytes: 0,
    isHeld: false,
    ...fields,
  };
}

export interface CutoverStep extends Extensible {
  readonly release: number;
  readonly copy?: CopyVolumeRequest | undefined;
  readonly convert?: ConvertRequest | undefined;
  readonly services: readonly string[];
  readonly isDone: boolean;
  readonly kept: Readonly<Record<string, string>>;
  readonly fingerprint: string;
  readonly keptAs: string;
  readonly hasDiverged: boolean;
}

/** Creates a CutoverStep. Omitted fields are absent or zero. */
export function makeCutoverStep(fields: Partial<CutoverStep> = {}): CutoverStep {
  return {
    release: 0,
    services: NOTHING,
    isDone: false,
    kept: NO_ENTRIES,
    fingerprint: "",
    keptAs: "",
    hasDiverged: false,
    ...fields,
  };
}

export interface CutoverService extends Extensible {
  readonly name: string;
  readonly stopRank: number;
  readonly isRemoved: boolean;
  readonly spec?: ServiceSpec | undefined;
  readonly wasStopped: boolean;
  readonly isFinished: boolean;
  readonly registryAuth: string;
}

/** Creates a CutoverService. Omitted fields are absent or zero. */
export function makeCutoverService(fields: Partial<CutoverService> = {}): CutoverService {
  return {
    name: "",
    stopRank: 0,
    isRemoved: false,
    wasStopped: false,
    isFinished: false,
    registryAuth: "",
    ...fields,
  };
}

export interface ProjectRecord extends Extensible {
  readonly name: string;
  readonly state?: ProjectState | undefined;
  readonly releases: readonly Release[];
  readonly lock?: ProjectLock | undefined;
  readonly adminState?: ProjectState | undefined;
  readonly deployer: string;
  readonly lostRuns: readonly LostRun[];
  readonly trial?: Trial | undefined;
}

/** Creates a ProjectRecord. Omitted fields are absent or zero. */
export function makeProjectRecord(fields: Partial<ProjectRecord> = {}): ProjectRecord {
  return {
    name: "",
    releases: NOTHING,
    deployer: "",
    lostRuns: NOTHING,
    ...fields,
  };
}

export interface Trial extends Extensible {
  readonly release: number;
  readonly phase: "asking" | "open" | "passed" | "failed" | "ended" | Unlisted;
  readonly pages: Readonly<Record<string, string>>;
  readonly away: readonly string[];
  readonly versions: Readonly<Record<string, number>>;
  readonly changed: readonly string[];
  readonly returnable: readonly string[];
  readonly dependencies: readonly ReleaseDependency[];
  readonly monitorMs: number;
  readonly round: number;
  readonly answeredRound: number;
  readonly problem: string;
  readonly verdict: readonly string[];
  readonly returned: readonly string[];
  readonly needsData: boolean;
}

/** Creates a Trial. Omitted fields are absent or zero. */
export function makeTrial(fields: Partial<Trial> = {}): Trial {
  return {
    release: 0,
    phase: "",
    pages: NO_ENTRIES,
    away: NOTHING,
    versions: NO_ENTRIES,
    changed: NOTHING,
    returnable: NOTHING,
    dependencies: NOTHING,
    monitorMs: 0,
    round: 0,
    answeredRound: 0,
    problem: "",
    verdict: NOTHING,
    returned: NOTHING,
    needsData: false,
    ...fields,
  };
}

export interface LostRun extends Extensible {
  readonly job: string;
  readonly writer: string;
  readonly volume: string;
  readonly fromMs: number;
}

/** Creates a LostRun. Omitted fields are absent or zero. */
export function makeLostRun(fields: Partial<LostRun> = {}): LostRun {
  return {
    job: "",
    writer: "",
    volume: "",
    fromMs: 0,
    ...fields,
  };
}

export interface ProjectState extends Extensible {
  readonly images: readonly ProjectImage[];
  readonly volumes: readonly ProjectVolume[];
  readonly paths: Readonly<Record<string, string>>;
  readonly pending: readonly PendingChange[];
  readonly kinds: Readonly<Record<string, string>>;
  readonly hasUnlistedData: boolean;
  readonly imageVolumes: Readonly<Record<string, string>>;
  readonly copies: readonly ProjectCopy[];
  readonly removed: readonly RemovedService[];
  readonly dataFrom: string;
  readonly isConnected: boolean;
  readonly lacksData: boolean;
}

/** Creates a ProjectState. Omitted fields are absent or zero. */
export function makeProjectState(fields: Partial<ProjectState> = {}): ProjectState {
  return {
    images: NOTHING,
    volumes: NOTHING,
    paths: NO_ENTRIES,
    pending: NOTHING,
    kinds: NO_ENTRIES,
    hasUnlistedData: false,
    imageVolumes: NO_ENTRIES,
    copies: NOTHING,
    removed: NOTHING,
    dataFrom: "",
    isConnected: false,
    lacksData: false,
    ...fields,
  };
}

export interface RemovedService extends Extensible {
  readonly service: string;
  readonly storage?: TaskSpec | undefined;
  readonly release: number;
}

/** Creates a RemovedService. Omitted fields are absent or zero. */
export function makeRemovedService(fields: Partial<RemovedService> = {}): RemovedService {
  return {
    service: "",
    release: 0,
    ...fields,
  };
}

export interface ProjectCopy extends Extensible {
  readonly name: string;
  readonly source: string;
  readonly fingerprint: string;
  readonly versions: readonly string[];
}

/** Creates a ProjectCopy. Omitted fields are absent or zero. */
export function makeProjectCopy(fields: Partial<ProjectCopy> = {}): ProjectCopy {
  return {
    name: "",
    source: "",
    fingerprint: "",
    versions: NOTHING,
    ...fields,
  };
}

export interface ProjectImage extends Extensible {
  readonly name: string;
  readonly reference: string;
  readonly platforms: readonly string[];
  readonly replaces: readonly string[];
}

/** Creates a ProjectImage. Omitted fields are absent or zero. */
export function makeProjectImage(fields: Partial<ProjectImage> = {}): ProjectImage {
  return {
    name: "",
    reference: "",
    platforms: NOTHING,
    replaces: NOTHING,
    ...fields,
  };
}

export interface ProjectVolume extends Extensible {
  readonly name: string;
  readonly service: string;
  readonly nodeIds: readonly string[];
  readonly isAdopted: boolean;
}

/** Creates a ProjectVolume. Omitted fields are absent or zero. */
export function makeProjectVolume(fields: Partial<ProjectVolume> = {}): ProjectVolume {
  return {
    name: "",
    service: "",
    nodeIds: NOTHING,
    isAdopted: false,
    ...fields,
  };
}

export interface PendingChange extends Extensible {
  readonly service: string;
  readonly fingerprint: string;
  readonly staleGeneration: string;
  readonly routes: readonly string[];
  readonly pool?: PoolNeeds | undefined;
}

/** Creates a PendingChange. Omitted fields are absent or zero. */
export function makePendingChange(fields: Partial<PendingChange> = {}): PendingChange {
  return {
    service: "",
    fingerprint: "",
    staleGeneration: "",
    routes: NOTHING,
    ...fields,
  };
}

export interface PoolNeeds extends Extensible {
  readonly mode: "auto" | "manual" | "history" | Unlisted;
  readonly volumes: readonly string[];
  readonly constraints: readonly string[];
  readonly nanoCpus: number;
  readonly memoryBytes: number;
}

/** Creates a PoolNeeds. Omitted fields are absent or zero. */
export function makePoolNeeds(fields: Partial<PoolNeeds> = {}): PoolNeeds {
  return {
    mode: "",
    volumes: NOTHING,
    constraints: NOTHING,
    nanoCpus: 0,
    memoryBytes: 0,
    ...fields,
  };
}

export interface ProjectLock extends Extensible {
  readonly id: string;
  readonly command: string;
  readonly author: string;
  readonly caller: string;
  readonly at?: Timestamp | undefined;
  readonly renewals: number;
  readonly isReleased: boolean;
  readonly release: number;
  readonly isTaken: boolean;
  readonly point?: ReleasePoint | undefined;
  readonly cutover: "preparing" | "stopping" | "moving" | "starting" | "watching" | "finishing" | "returning" | "done" | Unlisted;
}

/** Creates a ProjectLock. Omitted fields are absent or zero. */
export function makeProjectLock(fields: Partial<ProjectLock> = {}): ProjectLock {
  return {
    id: "",
    command: "",
    author: "",
    caller: "",
    renewals: 0,
    isReleased: false,
    release: 0,
    isTaken: false,
    cutover: "",
    ...fields,
  };
}

export interface Release extends Extensible {
  readonly number: number;
  readonly at?: Timestamp | undefined;
  readonly author: string;
  readonly caller: string;
  readonly commit: string;
  readonly result: Release_Result;
  readonly restored: number;
  readonly changed: readonly string[];
  readonly inherited: readonly string[];
  readonly deferred: readonly string[];
  readonly isByDeployer: boolean;
  readonly point?: ReleasePoint | undefined;
  readonly withData: boolean;
  readonly isRewound: boolean;
  readonly isUnreported: boolean;
  readonly earlyMs: number;
  readonly sendsFiles: boolean;
}

/** Creates a Release. Omitted fields are absent or zero. */
export function makeRelease(fields: Partial<Release> = {}): Release {
  return {
    number: 0,
    author: "",
    caller: "",
    commit: "",
    result: 0,
    restored: 0,
    changed: NOTHING,
    inherited: NOTHING,
    deferred: NOTHING,
    isByDeployer: false,
    withData: false,
    isRewound: false,
    isUnreported: false,
    earlyMs: 0,
    sendsFiles: false,
    ...fields,
  };
}

export const Release_Result = {
  INTERRUPTED: 0,
  SUCCEEDED: 1,
  FAILED: 2,
  CANARY: 3,
  RUNNING: 4,
} as const;
export type Release_Result = (typeof Release_Result)[keyof typeof Release_Result];

export interface ReleasePoint extends Extensible {
  readonly id: string;
  readonly takenMs: number;
  readonly names: readonly string[];
}

/** Creates a ReleasePoint. Omitted fields are absent or zero. */
export function makeReleasePoint(fields: Partial<ReleasePoint> = {}): ReleasePoint {
  return {
    id: "",
    takenMs: 0,
    names: NOTHING,
    ...fields,
  };
}

export interface TakeProjectPointRequest extends Extensible {
  readonly name: string;
  readonly isRollback: boolean;
  readonly isEarly: boolean;
}

/** Creates a TakeProjectPointRequest. Omitted fields are absent or zero. */
export function makeTakeProjectPointRequest(fields: Partial<TakeProjectPointRequest> = {}): TakeProjectPointRequest {
  return {
    name: "",
    isRollback: false,
    isEarly: false,
    ...fields,
  };
}

export interface RewindProjectRequest extends Extensible {
  readonly name: string;
  readonly release: number;
  readonly dryRun: boolean;
  readonly prepare: boolean;
}

/** Creates a RewindProjectRequest. Omitted fields are absent or zero. */
export function makeRewindProjectRequest(fields: Partial<RewindProjectRequest> = {}): RewindProjectRequest {
  return {
    name: "",
    release: 0,
    dryRun: false,
    prepare: false,
    ...fields,
  };
}

export interface ProjectData extends Extensible {
  readonly point?: ReleasePoint | undefined;
  readonly warnings: readonly string[];
  readonly untouched: readonly string[];
  readonly users: readonly string[];
  readonly privileged: readonly string[];
  readonly kept: Readonly<Record<string, string>>;
}

/** Creates a ProjectData. Omitted fields are absent or zero. */
export function makeProjectData(fields: Partial<ProjectData> = {}): ProjectData {
  return {
    warnings: NOTHING,
    untouched: NOTHING,
    users: NOTHING,
    privileged: NOTHING,
    kept: NO_ENTRIES,
    ...fields,
  };
}

export interface RollbackPoint extends Extensible {
  readonly specKeys: Readonly<Record<string, string>>;
  readonly contents: Readonly<Record<string, string>>;
  readonly images: readonly ProjectImage[];
  readonly dependencies: readonly ReleaseDependency[];
}

/** Creates a RollbackPoint. Omitted fields are absent or zero. */
export function makeRollbackPoint(fields: Partial<RollbackPoint> = {}): RollbackPoint {
  return {
    specKeys: NO_ENTRIES,
    contents: NO_ENTRIES,
    images: NOTHING,
    dependencies: NOTHING,
    ...fields,
  };
}

export interface ReleaseDependency extends Extensible {
  readonly service: string;
  readonly on: string;
  readonly condition: string;
  readonly required: boolean;
  readonly restart: boolean;
}

/** Creates a ReleaseDependency. Omitted fields are absent or zero. */
export function makeReleaseDependency(fields: Partial<ReleaseDependency> = {}): ReleaseDependency {
  return {
    service: "",
    on: "",
    condition: "",
    required: false,
    restart: false,
    ...fields,
  };
}

export interface ListProjectsRequest extends Extensible {
  readonly name: string;
}

/** Creates a ListProjectsRequest. Omitted fields are absent or zero. */
export function makeListProjectsRequest(fields: Partial<ListProjectsRequest> = {}): ListProjectsRequest {
  return {
    name: "",
    ...fields,
  };
}

export interface ListProjectsResponse extends Extensible {
  readonly projects: readonly ProjectRecord[];
}

/** Creates a ListProjectsResponse. Omitted fields are absent or zero. */
export function makeListProjectsResponse(fields: Partial<ListProjectsResponse> = {}): ListProjectsResponse {
  return {
    projects: NOTHING,
    ...fields,
  };
}

export interface LockProjectRequest extends Extensible {
  readonly name: string;
  readonly lockId: string;
  readonly command: string;
  readonly author: string;
  readonly take: boolean;
}

/** Creates a LockProjectRequest. Omitted fields are absent or zero. */
export function makeLockProjectRequest(fields: Partial<LockProjectRequest> = {}): LockProjectRequest {
  return {
    name: "",
    lockId: "",
    command: "",
    author: "",
    take: false,
    ...fields,
  };
}

export interface LockProjectResponse extends Extensible {
  readonly isGranted: boolean;
  readonly project?: ProjectRecord | undefined;
}

/** Creates a LockProjectResponse. Omitted fields are absent or zero. */
export function makeLockProjectResponse(fields: Partial<LockProjectResponse> = {}): LockProjectResponse {
  return {
    isGranted: false,
    ...fields,
  };
}

export interface UpdateProjectRequest extends Extensible {
  readonly name: string;
  readonly lockId: string;
  readonly state?: ProjectState | undefined;
  readonly release?: Release | undefined;
  readonly dependencies: readonly ReleaseDependency[];
  readonly clear: boolean;
  readonly unlock: boolean;
  readonly adminState?: ProjectState | undefined;
  readonly asksPages: boolean;
  readonly endsTrial: boolean;
}

/** Creates a UpdateProjectRequest. Omitted fields are absent or zero. */
export function makeUpdateProjectRequest(fields: Partial<UpdateProjectRequest> = {}): UpdateProjectRequest {
  return {
    name: "",
    lockId: "",
    dependencies: NOTHING,
    clear: false,
    unlock: false,
    asksPages: false,
    endsTrial: false,
    ...fields,
  };
}

export interface UpdateProjectResponse extends Extensible {
  readonly trial?: Trial | undefined;
}

/** Creates a UpdateProjectResponse. Omitted fields are absent or zero. */
export function makeUpdateProjectResponse(fields: Partial<UpdateProjectResponse> = {}): UpdateProjectResponse {
  return {

    ...fields,
  };
}

export interface GetReleaseRequest extends Extensible {
  readonly name: string;
  readonly number: number;
}

/** Creates a GetReleaseRequest. Omitted fields are absent or zero. */
export function makeGetReleaseRequest(fields: Partial<GetReleaseRequest> = {}): GetReleaseRequest {
  return {
    name: "",
    number: 0,
    ...fields,
  };
}

export interface ReleaseContents extends Extensible {
  readonly specs: readonly ServiceSpec[];
  readonly images: readonly ProjectImage[];
  readonly dependencies: readonly ReleaseDependency[];
  readonly missing: readonly string[];
}

/** Creates a ReleaseContents. Omitted fields are absent or zero. */
export function makeReleaseContents(fields: Partial<ReleaseContents> = {}): ReleaseContents {
  return {
    specs: NOTHING,
    images: NOTHING,
    dependencies: NOTHING,
    missing: NOTHING,
    ...fields,
  };
}

export interface WatchSitesRequest extends Extensible {
}

/** Creates a WatchSitesRequest. Omitted fields are absent or zero. */
export function makeWatchSitesRequest(fields: Partial<WatchSitesRequest> = {}): WatchSitesRequest {
  return {

    ...fields,
  };
}

export interface SiteStates extends Extensible {
  readonly awayIds: readonly string[];
  readonly generations: Readonly<Record<string, string>>;
}

/** Creates a SiteStates. Omitted fields are absent or zero. */
export function makeSiteStates(fields: Partial<SiteStates> = {}): SiteStates {
  return {
    awayIds: NOTHING,
    generations: NO_ENTRIES,
    ...fields,
  };
}

export interface ProxyStatusRequest extends Extensible {
  readonly serviceNames: readonly string[];
}

/** Creates a ProxyStatusRequest. Omitted fields are absent or zero. */
export function makeProxyStatusRequest(fields: Partial<ProxyStatusRequest> = {}): ProxyStatusRequest {
  return {
    serviceNames: NOTHING,
    ...fields,
  };
}

export interface ProxyStatus extends Extensible {
  readonly state: "disabled" | "updating" | "running" | "failed" | Unlisted;
  readonly summary: string;
  readonly routes: readonly RouteStatus[];
  readonly problems: readonly ProxyProblem[];
}

/** Creates a ProxyStatus. Omitted fields are absent or zero. */
export function makeProxyStatus(fields: Partial<ProxyStatus> = {}): ProxyStatus {
  return {
    state: "",
    summary: "",
    routes: NOTHING,
    problems: NOTHING,
    ...fields,
  };
}

export interface RouteStatus extends Extensible {
  readonly host: string;
  readonly path: string;
  readonly port: number;
  readonly serviceId: string;
  readonly serviceName: string;
  readonly healthyTasks: number;
  readonly desiredTasks: number;
  readonly certificate: string;
  readonly expiresMs: number;
  readonly settings: readonly string[];
  readonly redirect: string;
  readonly isHttpOnly: boolean;
  readonly hasAnswered: boolean;
}

/** Creates a RouteStatus. Omitted fields are absent or zero. */
export function makeRouteStatus(fields: Partial<RouteStatus> = {}): RouteStatus {
  return {
    host: "",
    path: "",
    port: 0,
    serviceId: "",
    serviceName: "",
    healthyTasks: 0,
    desiredTasks: 0,
    certificate: "",
    expiresMs: 0,
    settings: NOTHING,
    redirect: "",
    isHttpOnly: false,
    hasAnswered: false,
    ...fields,
  };
}

export interface ProxyProblem extends Extensible {
  readonly key: string;
  readonly serviceIds: readonly string[];
  readonly title: string;
  readonly detail: string;
  readonly advice: string;
  readonly command: string;
  readonly isUrgent: boolean;
}

/** Creates a ProxyProblem. Omitted fields are absent or zero. */
export function makeProxyProblem(fields: Partial<ProxyProblem> = {}): ProxyProblem {
  return {
    key: "",
    serviceIds: NOTHING,
    title: "",
    detail: "",
    advice: "",
    command: "",
    isUrgent: false,
    ...fields,
  };
}

export interface TakeoverViewRequest extends Extensible {
}

/** Creates a TakeoverViewRequest. Omitted fields are absent or zero. */
export function makeTakeoverViewRequest(fields: Partial<TakeoverViewRequest> = {}): TakeoverViewRequest {
  return {

    ...fields,
  };
}

export interface TakeoverPlanRequest extends Extensible {
  readonly isHandback: boolean;
}

/** Creates a TakeoverPlanRequest. Omitted fields are absent or zero. */
export function makeTakeoverPlanRequest(fields: Partial<TakeoverPlanRequest> = {}): TakeoverPlanRequest {
  return {
    isHandback: false,
    ...fields,
  };
}

export interface TakeoverHoldRequest extends Extensible {
  readonly isHeld: boolean;
}

/** Creates a TakeoverHoldRequest. Omitted fields are absent or zero. */
export function makeTakeoverHoldRequest(fields: Partial<TakeoverHoldRequest> = {}): TakeoverHoldRequest {
  return {
    isHeld: false,
    ...fields,
  };
}

export interface TakeoverAnswer extends Extensible {
  readonly json: string;
}

/** Creates a TakeoverAnswer. Omitted fields are absent or zero. */
export function makeTakeoverAnswer(fields: Partial<TakeoverAnswer> = {}): TakeoverAnswer {
  return {
    json: "",
    ...fields,
  };
}

export interface ApiToken extends Extensible {
  readonly name: string;
  readonly hash: string;
  readonly role: string;
  readonly stacks: readonly string[];
  readonly createdMs: number;
  readonly expiresMs: number;
  readonly createdBy: string;
  readonly domain: string;
}

/** Creates a ApiToken. Omitted fields are absent or zero. */
export function makeApiToken(fields: Partial<ApiToken> = {}): ApiToken {
  return {
    name: "",
    hash: "",
    role: "",
    stacks: NOTHING,
    createdMs: 0,
    expiresMs: 0,
    createdBy: "",
    domain: "",
    ...fields,
  };
}

export interface ApiRoot extends Extensible {
  readonly certificate: string;
  readonly key: string;
}

/** Creates a ApiRoot. Omitted fields are absent or zero. */
export function makeApiRoot(fields: Partial<ApiRoot> = {}): ApiRoot {
  return {
    certificate: "",
    key: "",
    ...fields,
  };
}

export interface CreateTokenRequest extends Extensible {
  readonly name: string;
  readonly hash: string;
  readonly role: string;
  readonly stacks: readonly string[];
  readonly lifetimeMs: number;
  readonly domain: string;
}

/** Creates a CreateTokenRequest. Omitted fields are absent or zero. */
export function makeCreateTokenRequest(fields: Partial<CreateTokenRequest> = {}): CreateTokenRequest {
  return {
    name: "",
    hash: "",
    role: "",
    stacks: NOTHING,
    lifetimeMs: 0,
    domain: "",
    ...fields,
  };
}

export interface CreateTokenResponse extends Extensible {
  readonly expiresMs: number;
  readonly rootCertificate: string;
}

/** Creates a CreateTokenResponse. Omitted fields are absent or zero. */
export function makeCreateTokenResponse(fields: Partial<CreateTokenResponse> = {}): CreateTokenResponse {
  return {
    expiresMs: 0,
    rootCertificate: "",
    ...fields,
  };
}

export interface ListTokensRequest extends Extensible {
}

/** Creates a ListTokensRequest. Omitted fields are absent or zero. */
export function makeListTokensRequest(fields: Partial<ListTokensRequest> = {}): ListTokensRequest {
  return {

    ...fields,
  };
}

export interface ListTokensResponse extends Extensible {
  readonly tokens: readonly ApiToken[];
}

/** Creates a ListTokensResponse. Omitted fields are absent or zero. */
export function makeListTokensResponse(fields: Partial<ListTokensResponse> = {}): ListTokensResponse {
  return {
    tokens: NOTHING,
    ...fields,
  };
}

export interface RevokeTokenRequest extends Extensible {
  readonly name: string;
}

/** Creates a RevokeTokenRequest. Omitted fields are absent or zero. */
export function makeRevokeTokenRequest(fields: Partial<RevokeTokenRequest> = {}): RevokeTokenRequest {
  return {
    name: "",
    ...fields,
  };
}

export interface RevokeTokenResponse extends Extensible {
}

/** Creates a RevokeTokenResponse. Omitted fields are absent or zero. */
export function makeRevokeTokenResponse(fields: Partial<RevokeTokenResponse> = {}): RevokeTokenResponse {
  return {

    ...fields,
  };
}

export interface ApiRootRequest extends Extensible {
  readonly rotate: boolean;
}

/** Creates a ApiRootRequest. Omitted fields are absent or zero. */
export function makeApiRootRequest(fields: Partial<ApiRootRequest> = {}): ApiRootRequest {
  return {
    rotate: false,
    ...fields,
  };
}

export interface ApiRootResponse extends Extensible {
  readonly certificate: string;
}

/** Creates a ApiRootResponse. Omitted fields are absent or zero. */
export function makeApiRootResponse(fields: Partial<ApiRootResponse> = {}): ApiRootResponse {
  return {
    certificate: "",
    ...fields,
  };
}

export interface FindOwnTaskRequest extends Extensible {
  readonly container: string;
  readonly taskId: string;
  readonly forExec: boolean;
  readonly forAttach: boolean;
}

/** Creates a FindOwnTaskRequest. Omitted fields are absent or zero. */
export function makeFindOwnTaskRequest(fields: Partial<FindOwnTaskRequest> = {}): FindOwnTaskRequest {
  return {
    container: "",
    taskId: "",
    forExec: false,
    forAttach: false,
    ...fields,
  };
}

export interface FindOwnTaskResponse extends Extensible {
  readonly containerId: string;
}

/** Creates a FindOwnTaskResponse. Omitted fields are absent or zero. */
export function makeFindOwnTaskResponse(fields: Partial<FindOwnTaskResponse> = {}): FindOwnTaskResponse {
  return {
    containerId: "",
    ...fields,
  };
}

export interface StackDeployer extends Extensible {
  readonly caller: string;
}

/** Creates a StackDeployer. Omitted fields are absent or zero. */
export function makeStackDeployer(fields: Partial<StackDeployer> = {}): StackDeployer {
  return {
    caller: "",
    ...fields,
  };
}

export interface Preview extends Extensible {
}

/** Creates a Preview. Omitted fields are absent or zero. */
export function makePreview(fields: Partial<Preview> = {}): Preview {
  return {

    ...fields,
  };
}

export interface VolumeOwner extends Extensible {
  readonly stack: string;
}

/** Creates a VolumeOwner. Omitted fields are absent or zero. */
export function makeVolumeOwner(fields: Partial<VolumeOwner> = {}): VolumeOwner {
  return {
    stack: "",
    ...fields,
  };
}

export interface RaftFrame extends Extensible {
  readonly messages: readonly RaftpbMessage[];
}

/** Creates a RaftFrame. Omitted fields are absent or zero. */
export function makeRaftFrame(fields: Partial<RaftFrame> = {}): RaftFrame {
  return {
    messages: NOTHING,
    ...fields,
  };
}

export interface RaftFramesCarried extends Extensible {
}

/** Creates a RaftFramesCarried. Omitted fields are absent or zero. */
export function makeRaftFramesCarried(fields: Partial<RaftFramesCarried> = {}): RaftFramesCarried {
  return {

    ...fields,
  };
}

export interface RaftProbe extends Extensible {
  readonly from: bigint;
}

/** Creates a RaftProbe. Omitted fields are absent or zero. */
export function makeRaftProbe(fields: Partial<RaftProbe> = {}): RaftProbe {
  return {
    from: 0n,
    ...fields,
  };
}

export interface RaftProbeAnswer extends Extensible {
  readonly formerManagers: readonly string[];
}

/** Creates a RaftProbeAnswer. Omitted fields are absent or zero. */
export function makeRaftProbeAnswer(fields: Partial<RaftProbeAnswer> = {}): RaftProbeAnswer {
  return {
    formerManagers: NOTHING,
    ...fields,
  };
}

export interface RaftAddresses extends Extensible {
  readonly sender?: RaftAddress | undefined;
  readonly peers: readonly RaftAddress[];
}

/** Creates a RaftAddresses. Omitted fields are absent or zero. */
export function makeRaftAddresses(fields: Partial<RaftAddresses> = {}): RaftAddresses {
  return {
    peers: NOTHING,
    ...fields,
  };
}

export interface RaftAddress extends Extensible {
  readonly raftId: bigint;
  readonly address: string;
}

/** Creates a RaftAddress. Omitted fields are absent or zero. */
export function makeRaftAddress(fields: Partial<RaftAddress> = {}): RaftAddress {
  return {
    raftId: 0n,
    address: "",
    ...fields,
  };
}

export interface RaftEpoch extends Extensible {
  readonly epoch: number;
  readonly address: string;
  readonly committed?: RaftEntryId | undefined;
}

/** Creates a RaftEpoch. Omitted fields are absent or zero. */
export function makeRaftEpoch(fields: Partial<RaftEpoch> = {}): RaftEpoch {
  return {
    epoch: 0,
    address: "",
    ...fields,
  };
}

export interface RaftEntryId extends Extensible {
  readonly term: number;
  readonly index: number;
}

/** Creates a RaftEntryId. Omitted fields are absent or zero. */
export function makeRaftEntryId(fields: Partial<RaftEntryId> = {}): RaftEntryId {
  return {
    term: 0,
    index: 0,
    ...fields,
  };
}

export interface Meta extends Extensible {
  readonly version: Version;
  readonly createdAt?: Timestamp | undefined;
  readonly updatedAt?: Timestamp | undefined;
}

/** Creates a Meta. Omitted fields are absent or zero. */
export function makeMeta(fields: Partial<Meta> = {}): Meta {
  return {

    ...fields,
    version: fields.version ?? EMPTY_VERSION,
  };
}

export interface Node extends Extensible {
  readonly id: string;
  readonly meta: Meta;
  readonly spec: NodeSpec;
  readonly description?: NodeDescription | undefined;
  readonly status: NodeStatus;
  readonly managerStatus?: ManagerStatus | undefined;
  /** Deprecated in the protocol. */
  readonly attachment?: NetworkAttachment | undefined;
  readonly certificate?: Certificate | undefined;
  readonly role: NodeRole;
  readonly attachments: readonly NetworkAttachment[];
  readonly vxlanUdpPort: number;
}

/** Creates a Node. Omitted fields are absent or zero. */
export function makeNode(fields: Partial<Node> = {}): Node {
  return {
    id: "",
    role: 0,
    attachments: NOTHING,
    vxlanUdpPort: 0,
    ...fields,
    meta: fields.meta ?? EMPTY_META,
    spec: fields.spec ?? EMPTY_NODE_SPEC,
    status: fields.status ?? EMPTY_NODE_STATUS,
  };
}

export interface Service extends Extensible {
  readonly id: string;
  readonly meta: Meta;
  readonly spec: ServiceSpec;
  readonly specVersion?: Version | undefined;
  readonly previousSpec?: ServiceSpec | undefined;
  readonly previousSpecVersion?: Version | undefined;
  readonly endpoint?: Endpoint | undefined;
  readonly updateStatus?: UpdateStatus | undefined;
  readonly jobStatus?: JobStatus | undefined;
  readonly pendingDelete: boolean;
}

/** Creates a Service. Omitted fields are absent or zero. */
export function makeService(fields: Partial<Service> = {}): Service {
  return {
    id: "",
    pendingDelete: false,
    ...fields,
    meta: fields.meta ?? EMPTY_META,
    spec: fields.spec ?? EMPTY_SERVICE_SPEC,
  };
}

export interface Endpoint extends Extensible {
  readonly spec?: EndpointSpec | undefined;
  readonly ports: readonly PortConfig[];
  readonly virtualIps: readonly Endpoint_VirtualIP[];
}

/** Creates a Endpoint. Omitted fields are absent or zero. */
export function makeEndpoint(fields: Partial<Endpoint> = {}): Endpoint {
  return {
    ports: NOTHING,
    virtualIps: NOTHING,
    ...fields,
  };
}

export interface Endpoint_VirtualIP extends Extensible {
  readonly networkId: string;
  readonly addr: string;
}

/** Creates a Endpoint_VirtualIP. Omitted fields are absent or zero. */
export function makeEndpoint_VirtualIP(fields: Partial<Endpoint_VirtualIP> = {}): Endpoint_VirtualIP {
  return {
    networkId: "",
    addr: "",
    ...fields,
  };
}

export interface Task extends Extensible {
  readonly id: string;
  readonly meta: Meta;
  readonly spec: TaskSpec;
  readonly specVersion?: Version | undefined;
  readonly serviceId: string;
  readonly slot: number;
  readonly nodeId: string;
  readonly annotations: Annotations;
  readonly serviceAnnotations: Annotations;
  readonly status: TaskStatus;
  readonly desiredState: TaskState;
  readonly networks: readonly NetworkAttachment[];
  readonly endpoint?: Endpoint | undefined;
  readonly logDriver?: Driver | undefined;
  readonly assignedGenericResources: readonly GenericResource[];
  readonly jobIteration?: Version | undefined;
  readonly volumes: readonly VolumeAttachment[];
}

/** Creates a Task. Omitted fields are absent or zero. */
export function makeTask(fields: Partial<Task> = {}): Task {
  return {
    id: "",
    serviceId: "",
    slot: 0,
    nodeId: "",
    desiredState: 0,
    networks: NOTHING,
    assignedGenericResources: NOTHING,
    volumes: NOTHING,
    ...fields,
    meta: fields.meta ?? EMPTY_META,
    spec: fields.spec ?? EMPTY_TASK_SPEC,
    annotations: fields.annotations ?? EMPTY_ANNOTATIONS,
    serviceAnnotations: fields.serviceAnnotations ?? EMPTY_ANNOTATIONS,
    status: fields.status ?? EMPTY_TASK_STATUS,
  };
}

export interface NetworkAttachment extends Extensible {
  readonly network: Network;
  readonly addresses: readonly string[];
  readonly aliases: readonly string[];
  readonly driverAttachmentOpts: Readonly<Record<string, string>>;
}

/** Creates a NetworkAttachment. Omitted fields are absent or zero. */
export function makeNetworkAttachment(fields: Partial<NetworkAttachment> = {}): NetworkAttachment {
  return {
    addresses: NOTHING,
    aliases: NOTHING,
    driverAttachmentOpts: NO_ENTRIES,
    ...fields,
    network: fields.network ?? EMPTY_NETWORK,
  };
}

export interface Network extends Extensible {
  readonly id: string;
  readonly meta: Meta;
  readonly spec: NetworkSpec;
  readonly driverState?: Driver | undefined;
  readonly ipam?: IPAMOptions | undefined;
  readonly pendingDelete: boolean;
  readonly extra?: Any | undefined;
}

/** Creates a Network. Omitted fields are absent or zero. */
export function makeNetwork(fields: Partial<Network> = {}): Network {
  return {
    id: "",
    pendingDelete: false,
    ...fields,
    meta: fields.meta ?? EMPTY_META,
    spec: fields.spec ?? EMPTY_NETWORK_SPEC,
  };
}

export interface Cluster extends Extensible {
  readonly id: string;
  readonly meta: Meta;
  readonly spec: ClusterSpec;
  readonly rootCa?: RootCA | undefined;
  readonly networkBootstrapKeys: readonly EncryptionKey[];
  readonly encryptionKeyLamportClock: number;
  readonly blacklistedCertificates: Readonly<Record<string, BlacklistedCertificate>>;
  readonly unlockKeys: readonly EncryptionKey[];
  readonly fips: boolean;
  readonly defaultAddressPool: readonly string[];
  readonly subnetSize: number;
  readonly vxlanUdpPort: number;
}

/** Creates a Cluster. Omitted fields are absent or zero. */
export function makeCluster(fields: Partial<Cluster> = {}): Cluster {
  return {
    id: "",
    networkBootstrapKeys: NOTHING,
    encryptionKeyLamportClock: 0,
    blacklistedCertificates: NO_ENTRIES,
    unlockKeys: NOTHING,
    fips: false,
    defaultAddressPool: NOTHING,
    subnetSize: 0,
    vxlanUdpPort: 0,
    ...fields,
    meta: fields.meta ?? EMPTY_META,
    spec: fields.spec ?? EMPTY_CLUSTER_SPEC,
  };
}

export interface Secret extends Extensible {
  readonly id: string;
  readonly meta: Meta;
  readonly spec: SecretSpec;
  readonly internal: boolean;
}

/** Creates a Secret. Omitted fields are absent or zero. */
export function makeSecret(fields: Partial<Secret> = {}): Secret {
  return {
    id: "",
    internal: false,
    ...fields,
    meta: fields.meta ?? EMPTY_META,
    spec: fields.spec ?? EMPTY_SECRET_SPEC,
  };
}

export interface Config extends Extensible {
  readonly id: string;
  readonly meta: Meta;
  readonly spec: ConfigSpec;
}

/** Creates a Config. Omitted fields are absent or zero. */
export function makeConfig(fields: Partial<Config> = {}): Config {
  return {
    id: "",
    ...fields,
    meta: fields.meta ?? EMPTY_META,
    spec: fields.spec ?? EMPTY_CONFIG_SPEC,
  };
}

export interface Resource extends Extensible {
  readonly id: string;
  readonly meta: Meta;
  readonly annotations: Annotations;
  readonly kind: string;
  readonly payload?: Any | undefined;
}

/** Creates a Resource. Omitted fields are absent or zero. */
export function makeResource(fields: Partial<Resource> = {}): Resource {
  return {
    id: "",
    kind: "",
    ...fields,
    meta: fields.meta ?? EMPTY_META,
    annotations: fields.annotations ?? EMPTY_ANNOTATIONS,
  };
}

export interface Extension extends Extensible {
  readonly id: string;
  readonly meta: Meta;
  readonly annotations: Annotations;
  readonly description: string;
}

/** Creates a Extension. Omitted fields are absent or zero. */
export function makeExtension(fields: Partial<Extension> = {}): Extension {
  return {
    id: "",
    description: "",
    ...fields,
    meta: fields.meta ?? EMPTY_META,
    annotations: fields.annotations ?? EMPTY_ANNOTATIONS,
  };
}

export interface Volume extends Extensible {
  readonly id: string;
  readonly meta: Meta;
  readonly spec: VolumeSpec;
  readonly publishStatus: readonly VolumePublishStatus[];
  readonly volumeInfo?: VolumeInfo | undefined;
  readonly pendingDelete: boolean;
}

/** Creates a Volume. Omitted fields are absent or zero. */
export function makeVolume(fields: Partial<Volume> = {}): Volume {
  return {
    id: "",
    publishStatus: NOTHING,
    pendingDelete: false,
    ...fields,
    meta: fields.meta ?? EMPTY_META,
    spec: fields.spec ?? EMPTY_VOLUME_SPEC,
  };
}

export interface NodeSpec extends Extensible {
  readonly annotations: Annotations;
  readonly desiredRole: NodeRole;
  readonly membership: NodeSpec_Membership;
  readonly availability: NodeSpec_Availability;
}

/** Creates a NodeSpec. Omitted fields are absent or zero. */
export function makeNodeSpec(fields: Partial<NodeSpec> = {}): NodeSpec {
  return {
    desiredRole: 0,
    membership: 0,
    availability: 0,
    ...fields,
    annotations: fields.annotations ?? EMPTY_ANNOTATIONS,
  };
}

export const NodeSpec_Membership = {
  PENDING: 0,
  ACCEPTED: 1,
} as const;
export type NodeSpec_Membership = (typeof NodeSpec_Membership)[keyof typeof NodeSpec_Membership];

export const NodeSpec_Availability = {
  ACTIVE: 0,
  PAUSE: 1,
  DRAIN: 2,
} as const;
export type NodeSpec_Availability = (typeof NodeSpec_Availability)[keyof typeof NodeSpec_Availability];

export interface ServiceSpec extends Extensible {
  readonly annotations: Annotations;
  readonly task: TaskSpec;
  readonly replicated?: ReplicatedService | undefined;
  readonly global?: GlobalService | undefined;
  readonly replicatedJob?: ReplicatedJob | undefined;
  readonly globalJob?: GlobalJob | undefined;
  readonly update?: UpdateConfig | undefined;
  readonly rollback?: UpdateConfig | undefined;
  /** Deprecated in the protocol. */
  readonly networks: readonly NetworkAttachmentConfig[];
  readonly endpoint?: EndpointSpec | undefined;
}

/** Creates a ServiceSpec. Omitted fields are absent or zero. */
export function makeServiceSpec(fields: Partial<ServiceSpec> = {}): ServiceSpec {
  return {
    networks: NOTHING,
    ...fields,
    annotations: fields.annotations ?? EMPTY_ANNOTATIONS,
    task: fields.task ?? EMPTY_TASK_SPEC,
  };
}

export interface ReplicatedService extends Extensible {
  readonly replicas: Integer;
}

/** Creates a ReplicatedService. Omitted fields are absent or zero. */
export function makeReplicatedService(fields: Partial<ReplicatedService> = {}): ReplicatedService {
  return {
    replicas: 0,
    ...fields,
  };
}

export interface GlobalService extends Extensible {
}

/** Creates a GlobalService. Omitted fields are absent or zero. */
export function makeGlobalService(fields: Partial<GlobalService> = {}): GlobalService {
  return {

    ...fields,
  };
}

export interface ReplicatedJob extends Extensible {
  readonly maxConcurrent: Integer;
  readonly totalCompletions: Integer;
}

/** Creates a ReplicatedJob. Omitted fields are absent or zero. */
export function makeReplicatedJob(fields: Partial<ReplicatedJob> = {}): ReplicatedJob {
  return {
    maxConcurrent: 0,
    totalCompletions: 0,
    ...fields,
  };
}

export interface GlobalJob extends Extensible {
}

/** Creates a GlobalJob. Omitted fields are absent or zero. */
export function makeGlobalJob(fields: Partial<GlobalJob> = {}): GlobalJob {
  return {

    ...fields,
  };
}

export interface TaskSpec extends Extensible {
  readonly attachment?: NetworkAttachmentSpec | undefined;
  readonly container?: ContainerSpec | undefined;
  readonly generic?: GenericRuntimeSpec | undefined;
  readonly resources?: ResourceRequirements | undefined;
  readonly restart?: RestartPolicy | undefined;
  readonly placement?: Placement | undefined;
  readonly logDriver?: Driver | undefined;
  readonly networks: readonly NetworkAttachmentConfig[];
  readonly forceUpdate: Integer;
  readonly resourceReferences: readonly ResourceReference[];
}

/** Creates a TaskSpec. Omitted fields are absent or zero. */
export function makeTaskSpec(fields: Partial<TaskSpec> = {}): TaskSpec {
  return {
    networks: NOTHING,
    forceUpdate: 0,
    resourceReferences: NOTHING,
    ...fields,
  };
}

export interface ResourceReference extends Extensible {
  readonly resourceId: string;
  readonly resourceType: ResourceType;
}

/** Creates a ResourceReference. Omitted fields are absent or zero. */
export function makeResourceReference(fields: Partial<ResourceReference> = {}): ResourceReference {
  return {
    resourceId: "",
    resourceType: 0,
    ...fields,
  };
}

export interface GenericRuntimeSpec extends Extensible {
  readonly kind: string;
  readonly payload?: Any | undefined;
}

/** Creates a GenericRuntimeSpec. Omitted fields are absent or zero. */
export function makeGenericRuntimeSpec(fields: Partial<GenericRuntimeSpec> = {}): GenericRuntimeSpec {
  return {
    kind: "",
    ...fields,
  };
}

export interface NetworkAttachmentSpec extends Extensible {
  readonly containerId: string;
}

/** Creates a NetworkAttachmentSpec. Omitted fields are absent or zero. */
export function makeNetworkAttachmentSpec(fields: Partial<NetworkAttachmentSpec> = {}): NetworkAttachmentSpec {
  return {
    containerId: "",
    ...fields,
  };
}

export interface ContainerSpec extends Extensible {
  readonly image: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly hostname: string;
  readonly env: readonly string[];
  readonly dir: string;
  readonly user: string;
  readonly groups: readonly string[];
  readonly privileges?: Privileges | undefined;
  readonly init?: boolean | undefined;
  readonly tty: boolean;
  readonly openStdin: boolean;
  readonly readOnly: boolean;
  readonly stopSignal: string;
  readonly mounts: readonly Mount[];
  readonly stopGracePeriod?: Duration | undefined;
  readonly pullOptions?: ContainerSpec_PullOptions | undefined;
  readonly secrets: readonly SecretReference[];
  readonly configs: readonly ConfigReference[];
  readonly hosts: readonly string[];
  readonly dnsConfig?: ContainerSpec_DNSConfig | undefined;
  readonly healthcheck?: HealthConfig | undefined;
  readonly isolation: ContainerSpec_Isolation;
  readonly pidsLimit: Integer;
  readonly sysctls: Readonly<Record<string, string>>;
  readonly capabilityAdd: readonly string[];
  readonly capabilityDrop: readonly string[];
  readonly ulimits: readonly ContainerSpec_Ulimit[];
  readonly oomScoreAdj: Integer;
}

/** Creates a ContainerSpec. Omitted fields are absent or zero. */
export function makeContainerSpec(fields: Partial<ContainerSpec> = {}): ContainerSpec {
  return {
    image: "",
    labels: NO_ENTRIES,
    command: NOTHING,
    args: NOTHING,
    hostname: "",
    env: NOTHING,
    dir: "",
    user: "",
    groups: NOTHING,
    tty: false,
    openStdin: false,
    readOnly: false,
    stopSignal: "",
    mounts: NOTHING,
    secrets: NOTHING,
    configs: NOTHING,
    hosts: NOTHING,
    isolation: 0,
    pidsLimit: 0,
    sysctls: NO_ENTRIES,
    capabilityAdd: NOTHING,
    capabilityDrop: NOTHING,
    ulimits: NOTHING,
    oomScoreAdj: 0,
    ...fields,
  };
}

export const ContainerSpec_Isolation = {
  ISOLATION_DEFAULT: 0,
  ISOLATION_PROCESS: 1,
  ISOLATION_HYPERV: 2,
} as const;
export type ContainerSpec_Isolation = (typeof ContainerSpec_Isolation)[keyof typeof ContainerSpec_Isolation];

export interface ContainerSpec_PullOptions extends Extensible {
  readonly registryAuth: string;
}

/** Creates a ContainerSpec_PullOptions. Omitted fields are absent or zero. */
export function makeContainerSpec_PullOptions(fields: Partial<ContainerSpec_PullOptions> = {}): ContainerSpec_PullOptions {
  return {
    registryAuth: "",
    ...fields,
  };
}

export interface ContainerSpec_DNSConfig extends Extensible {
  readonly nameservers: readonly string[];
  readonly search: readonly string[];
  readonly options: readonly string[];
}

/** Creates a ContainerSpec_DNSConfig. Omitted fields are absent or zero. */
export function makeContainerSpec_DNSConfig(fields: Partial<ContainerSpec_DNSConfig> = {}): ContainerSpec_DNSConfig {
  return {
    nameservers: NOTHING,
    search: NOTHING,
    options: NOTHING,
    ...fields,
  };
}

export interface ContainerSpec_Ulimit extends Extensible {
  readonly name: string;
  readonly soft: Integer;
  readonly hard: Integer;
}

/** Creates a ContainerSpec_Ulimit. Omitted fields are absent or zero. */
export function makeContainerSpec_Ulimit(fields: Partial<ContainerSpec_Ulimit> = {}): ContainerSpec_Ulimit {
  return {
    name: "",
    soft: 0,
    hard: 0,
    ...fields,
  };
}

export interface EndpointSpec extends Extensible {
  readonly mode: EndpointSpec_ResolutionMode;
  readonly ports: readonly PortConfig[];
}

/** Creates a EndpointSpec. Omitted fields are absent or zero. */
export function makeEndpointSpec(fields: Partial<EndpointSpec> = {}): EndpointSpec {
  return {
    mode: 0,
    ports: NOTHING,
    ...fields,
  };
}

export const EndpointSpec_ResolutionMode = {
  VIP: 0,
  DNSRR: 1,
} as const;
export type EndpointSpec_ResolutionMode = (typeof EndpointSpec_ResolutionMode)[keyof typeof EndpointSpec_ResolutionMode];

export interface NetworkSpec extends Extensible {
  readonly annotations: Annotations;
  readonly driverConfig?: Driver | undefined;
  readonly ipv6Enabled: boolean;
  readonly internal: boolean;
  readonly ipam?: IPAMOptions | undefined;
  readonly attachable: boolean;
  readonly ingress: boolean;
  readonly network?: string | undefined;
}

/** Creates a NetworkSpec. Omitted fields are absent or zero. */
export function makeNetworkSpec(fields: Partial<NetworkSpec> = {}): NetworkSpec {
  return {
    ipv6Enabled: false,
    internal: false,
    attachable: false,
    ingress: false,
    ...fields,
    annotations: fields.annotations ?? EMPTY_ANNOTATIONS,
  };
}

export interface ClusterSpec extends Extensible {
  readonly annotations: Annotations;
  /** Deprecated in the protocol. */
  readonly acceptancePolicy?: AcceptancePolicy | undefined;
  readonly orchestration?: OrchestrationConfig | undefined;
  readonly raft?: RaftConfig | undefined;
  readonly dispatcher?: DispatcherConfig | undefined;
  readonly caConfig?: CAConfig | undefined;
  readonly taskDefaults?: TaskDefaults | undefined;
  readonly encryptionConfig?: EncryptionConfig | undefined;
}

/** Creates a ClusterSpec. Omitted fields are absent or zero. */
export function makeClusterSpec(fields: Partial<ClusterSpec> = {}): ClusterSpec {
  return {

    ...fields,
    annotations: fields.annotations ?? EMPTY_ANNOTATIONS,
  };
}

export interface SecretSpec extends Extensible {
  readonly annotations: Annotations;
  readonly data: Uint8Array;
  readonly templating?: Driver | undefined;
  readonly driver?: Driver | undefined;
}

/** Creates a SecretSpec. Omitted fields are absent or zero. */
export function makeSecretSpec(fields: Partial<SecretSpec> = {}): SecretSpec {
  return {
    data: NO_BYTES,
    ...fields,
    annotations: fields.annotations ?? EMPTY_ANNOTATIONS,
  };
}

export interface ConfigSpec extends Extensible {
  readonly annotations: Annotations;
  readonly data: Uint8Array;
  readonly templating?: Driver | undefined;
}

/** Creates a ConfigSpec. Omitted fields are absent or zero. */
export function makeConfigSpec(fields: Partial<ConfigSpec> = {}): ConfigSpec {
  return {
    data: NO_BYTES,
    ...fields,
    annotations: fields.annotations ?? EMPTY_ANNOTATIONS,
  };
}

export interface VolumeSpec extends Extensible {
  readonly annotations: Annotations;
  readonly group: string;
  readonly driver?: Driver | undefined;
  readonly accessMode?: VolumeAccessMode | undefined;
  readonly secrets: readonly VolumeSecret[];
  readonly accessibilityRequirements?: TopologyRequirement | undefined;
  readonly capacityRange?: CapacityRange | undefined;
  readonly availability: VolumeSpec_VolumeAvailability;
}

/** Creates a VolumeSpec. Omitted fields are absent or zero. */
export function makeVolumeSpec(fields: Partial<VolumeSpec> = {}): VolumeSpec {
  return {
    group: "",
    secrets: NOTHING,
    availability: 0,
    ...fields,
    annotations: fields.annotations ?? EMPTY_ANNOTATIONS,
  };
}

export const VolumeSpec_VolumeAvailability = {
  ACTIVE: 0,
  PAUSE: 1,
  DRAIN: 2,
} as const;
export type VolumeSpec_VolumeAvailability = (typeof VolumeSpec_VolumeAvailability)[keyof typeof VolumeSpec_VolumeAvailability];

export const ResourceType = {
  TASK: 0,
  SECRET: 1,
  CONFIG: 2,
  VOLUME: 3,
} as const;
export type ResourceType = (typeof ResourceType)[keyof typeof ResourceType];

export const TaskState = {
  NEW: 0,
  PENDING: 64,
  ASSIGNED: 192,
  ACCEPTED: 256,
  PREPARING: 320,
  READY: 384,
  STARTING: 448,
  RUNNING: 512,
  COMPLETE: 576,
  SHUTDOWN: 640,
  FAILED: 704,
  REJECTED: 768,
  REMOVE: 800,
  ORPHANED: 832,
} as const;
export type TaskState = (typeof TaskState)[keyof typeof TaskState];

export const NodeRole = {
  WORKER: 0,
  MANAGER: 1,
} as const;
export type NodeRole = (typeof NodeRole)[keyof typeof NodeRole];

export interface Version extends Extensible {
  readonly index: number;
}

/** Creates a Version. Omitted fields are absent or zero. */
export function makeVersion(fields: Partial<Version> = {}): Version {
  return {
    index: 0,
    ...fields,
  };
}

export interface IndexEntry extends Extensible {
  readonly key: string;
  readonly val: string;
}

/** Creates a IndexEntry. Omitted fields are absent or zero. */
export function makeIndexEntry(fields: Partial<IndexEntry> = {}): IndexEntry {
  return {
    key: "",
    val: "",
    ...fields,
  };
}

export interface Annotations extends Extensible {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly indices: readonly IndexEntry[];
}

/** Creates a Annotations. Omitted fields are absent or zero. */
export function makeAnnotations(fields: Partial<Annotations> = {}): Annotations {
  return {
    name: "",
    labels: NO_ENTRIES,
    indices: NOTHING,
    ...fields,
  };
}

export interface NamedGenericResource extends Extensible {
  readonly kind: string;
  readonly value: string;
}

/** Creates a NamedGenericResource. Omitted fields are absent or zero. */
export function makeNamedGenericResource(fields: Partial<NamedGenericResource> = {}): NamedGenericResource {
  return {
    kind: "",
    value: "",
    ...fields,
  };
}

export interface DiscreteGenericResource extends Extensible {
  readonly kind: string;
  readonly value: Integer;
}

/** Creates a DiscreteGenericResource. Omitted fields are absent or zero. */
export function makeDiscreteGenericResource(fields: Partial<DiscreteGenericResource> = {}): DiscreteGenericResource {
  return {
    kind: "",
    value: 0,
    ...fields,
  };
}

export interface GenericResource extends Extensible {
  readonly namedResourceSpec?: NamedGenericResource | undefined;
  readonly discreteResourceSpec?: DiscreteGenericResource | undefined;
}

/** Creates a GenericResource. Omitted fields are absent or zero. */
export function makeGenericResource(fields: Partial<GenericResource> = {}): GenericResource {
  return {

    ...fields,
  };
}

export interface Resources extends Extensible {
  readonly nanoCpus: Integer;
  readonly memoryBytes: Integer;
  readonly generic: readonly GenericResource[];
}

/** Creates a Resources. Omitted fields are absent or zero. */
export function makeResources(fields: Partial<Resources> = {}): Resources {
  return {
    nanoCpus: 0,
    memoryBytes: 0,
    generic: NOTHING,
    ...fields,
  };
}

export interface ResourceRequirements extends Extensible {
  readonly limits?: Resources | undefined;
  readonly reservations?: Resources | undefined;
  readonly swapBytes?: Integer | undefined;
  readonly memorySwappiness?: Integer | undefined;
}

/** Creates a ResourceRequirements. Omitted fields are absent or zero. */
export function makeResourceRequirements(fields: Partial<ResourceRequirements> = {}): ResourceRequirements {
  return {

    ...fields,
  };
}

export interface Platform extends Extensible {
  readonly architecture: string;
  readonly os: string;
}

/** Creates a Platform. Omitted fields are absent or zero. */
export function makePlatform(fields: Partial<Platform> = {}): Platform {
  return {
    architecture: "",
    os: "",
    ...fields,
  };
}

export interface PluginDescription extends Extensible {
  readonly type: string;
  readonly name: string;
}

/** Creates a PluginDescription. Omitted fields are absent or zero. */
export function makePluginDescription(fields: Partial<PluginDescription> = {}): PluginDescription {
  return {
    type: "",
    name: "",
    ...fields,
  };
}

export interface EngineDescription extends Extensible {
  readonly engineVersion: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly plugins: readonly PluginDescription[];
}

/** Creates a EngineDescription. Omitted fields are absent or zero. */
export function makeEngineDescription(fields: Partial<EngineDescription> = {}): EngineDescription {
  return {
    engineVersion: "",
    labels: NO_ENTRIES,
    plugins: NOTHING,
    ...fields,
  };
}

export interface NodeDescription extends Extensible {
  readonly hostname: string;
  readonly platform?: Platform | undefined;
  readonly resources?: Resources | undefined;
  readonly engine?: EngineDescription | undefined;
  readonly tlsInfo?: NodeTLSInfo | undefined;
  readonly fips: boolean;
  readonly csiInfo: readonly NodeCSIInfo[];
}

/** Creates a NodeDescription. Omitted fields are absent or zero. */
export function makeNodeDescription(fields: Partial<NodeDescription> = {}): NodeDescription {
  return {
    hostname: "",
    fips: false,
    csiInfo: NOTHING,
    ...fields,
  };
}

export interface NodeTLSInfo extends Extensible {
  readonly trustRoot: Uint8Array;
  readonly certIssuerSubject: Uint8Array;
  readonly certIssuerPublicKey: Uint8Array;
}

/** Creates a NodeTLSInfo. Omitted fields are absent or zero. */
export function makeNodeTLSInfo(fields: Partial<NodeTLSInfo> = {}): NodeTLSInfo {
  return {
    trustRoot: NO_BYTES,
    certIssuerSubject: NO_BYTES,
    certIssuerPublicKey: NO_BYTES,
    ...fields,
  };
}

export interface NodeCSIInfo extends Extensible {
  readonly pluginName: string;
  readonly nodeId: string;
  readonly maxVolumesPerNode: Integer;
  readonly accessibleTopology?: Topology | undefined;
}

/** Creates a NodeCSIInfo. Omitted fields are absent or zero. */
export function makeNodeCSIInfo(fields: Partial<NodeCSIInfo> = {}): NodeCSIInfo {
  return {
    pluginName: "",
    nodeId: "",
    maxVolumesPerNode: 0,
    ...fields,
  };
}

export interface RaftMemberStatus extends Extensible {
  readonly leader: boolean;
  readonly reachability: RaftMemberStatus_Reachability;
  readonly message: string;
}

/** Creates a RaftMemberStatus. Omitted fields are absent or zero. */
export function makeRaftMemberStatus(fields: Partial<RaftMemberStatus> = {}): RaftMemberStatus {
  return {
    leader: false,
    reachability: 0,
    message: "",
    ...fields,
  };
}

export const RaftMemberStatus_Reachability = {
  UNKNOWN: 0,
  UNREACHABLE: 1,
  REACHABLE: 2,
} as const;
export type RaftMemberStatus_Reachability = (typeof RaftMemberStatus_Reachability)[keyof typeof RaftMemberStatus_Reachability];

export interface NodeStatus extends Extensible {
  readonly state: NodeStatus_State;
  readonly message: string;
  readonly addr: string;
}

/** Creates a NodeStatus. Omitted fields are absent or zero. */
export function makeNodeStatus(fields: Partial<NodeStatus> = {}): NodeStatus {
  return {
    state: 0,
    message: "",
    addr: "",
    ...fields,
  };
}

export const NodeStatus_State = {
  UNKNOWN: 0,
  DOWN: 1,
  READY: 2,
  DISCONNECTED: 3,
} as const;
export type NodeStatus_State = (typeof NodeStatus_State)[keyof typeof NodeStatus_State];

export interface Image extends Extensible {
  readonly reference: string;
}

/** Creates a Image. Omitted fields are absent or zero. */
export function makeImage(fields: Partial<Image> = {}): Image {
  return {
    reference: "",
    ...fields,
  };
}

export interface Mount extends Extensible {
  readonly type: Mount_Type;
  readonly source: string;
  readonly target: string;
  readonly readonly: boolean;
  readonly consistency: Mount_Consistency;
  readonly bindOptions?: Mount_BindOptions | undefined;
  readonly volumeOptions?: Mount_VolumeOptions | undefined;
  readonly tmpfsOptions?: Mount_TmpfsOptions | undefined;
}

/** Creates a Mount. Omitted fields are absent or zero. */
export function makeMount(fields: Partial<Mount> = {}): Mount {
  return {
    type: 0,
    source: "",
    target: "",
    readonly: false,
    consistency: 0,
    ...fields,
  };
}

export const Mount_Type = {
  BIND: 0,
  VOLUME: 1,
  TMPFS: 2,
  NPIPE: 3,
  CLUSTER: 4,
} as const;
export type Mount_Type = (typeof Mount_Type)[keyof typeof Mount_Type];

export const Mount_Consistency = {
  DEFAULT: 0,
  CONSISTENT: 1,
  CACHED: 2,
  DELEGATED: 3,
} as const;
export type Mount_Consistency = (typeof Mount_Consistency)[keyof typeof Mount_Consistency];

export interface Mount_BindOptions extends Extensible {
  readonly propagation: Mount_BindOptions_Propagation;
  readonly nonrecursive: boolean;
  readonly createmountpoint: boolean;
  readonly readonlynonrecursive: boolean;
  readonly readonlyforcerecursive: boolean;
}

/** Creates a Mount_BindOptions. Omitted fields are absent or zero. */
export function makeMount_BindOptions(fields: Partial<Mount_BindOptions> = {}): Mount_BindOptions {
  return {
    propagation: 0,
    nonrecursive: false,
    createmountpoint: false,
    readonlynonrecursive: false,
    readonlyforcerecursive: false,
    ...fields,
  };
}

export const Mount_BindOptions_Propagation = {
  RPRIVATE: 0,
  PRIVATE: 1,
  RSHARED: 2,
  SHARED: 3,
  RSLAVE: 4,
  SLAVE: 5,
} as const;
export type Mount_BindOptions_Propagation = (typeof Mount_BindOptions_Propagation)[keyof typeof Mount_BindOptions_Propagation];

export interface Mount_VolumeOptions extends Extensible {
  readonly nocopy: boolean;
  readonly labels: Readonly<Record<string, string>>;
  readonly driverConfig?: Driver | undefined;
  readonly subpath: string;
}

/** Creates a Mount_VolumeOptions. Omitted fields are absent or zero. */
export function makeMount_VolumeOptions(fields: Partial<Mount_VolumeOptions> = {}): Mount_VolumeOptions {
  return {
    nocopy: false,
    labels: NO_ENTRIES,
    subpath: "",
    ...fields,
  };
}

export interface Mount_TmpfsOptions extends Extensible {
  readonly sizeBytes: Integer;
  readonly mode: number;
  readonly options: string;
}

/** Creates a Mount_TmpfsOptions. Omitted fields are absent or zero. */
export function makeMount_TmpfsOptions(fields: Partial<Mount_TmpfsOptions> = {}): Mount_TmpfsOptions {
  return {
    sizeBytes: 0,
    mode: 0,
    options: "",
    ...fields,
  };
}

export interface RestartPolicy extends Extensible {
  readonly condition: RestartPolicy_RestartCondition;
  readonly delay?: Duration | undefined;
  readonly maxAttempts: Integer;
  readonly window?: Duration | undefined;
}

/** Creates a RestartPolicy. Omitted fields are absent or zero. */
export function makeRestartPolicy(fields: Partial<RestartPolicy> = {}): RestartPolicy {
  return {
    condition: 0,
    maxAttempts: 0,
    ...fields,
  };
}

export const RestartPolicy_RestartCondition = {
  NONE: 0,
  ON_FAILURE: 1,
  ANY: 2,
} as const;
export type RestartPolicy_RestartCondition = (typeof RestartPolicy_RestartCondition)[keyof typeof RestartPolicy_RestartCondition];

export interface UpdateConfig extends Extensible {
  readonly parallelism: Integer;
  readonly delay?: Duration | undefined;
  readonly failureAction: UpdateConfig_FailureAction;
  readonly monitor?: Duration | undefined;
  readonly maxFailureRatio: number;
  readonly order: UpdateConfig_UpdateOrder;
}

/** Creates a UpdateConfig. Omitted fields are absent or zero. */
export function makeUpdateConfig(fields: Partial<UpdateConfig> = {}): UpdateConfig {
  return {
    parallelism: 0,
    failureAction: 0,
    maxFailureRatio: 0,
    order: 0,
    ...fields,
  };
}

export const UpdateConfig_FailureAction = {
  PAUSE: 0,
  CONTINUE: 1,
  ROLLBACK: 2,
} as const;
export type UpdateConfig_FailureAction = (typeof UpdateConfig_FailureAction)[keyof typeof UpdateConfig_FailureAction];

export const UpdateConfig_UpdateOrder = {
  STOP_FIRST: 0,
  START_FIRST: 1,
} as const;
export type UpdateConfig_UpdateOrder = (typeof UpdateConfig_UpdateOrder)[keyof typeof UpdateConfig_UpdateOrder];

export interface UpdateStatus extends Extensible {
  readonly state: UpdateStatus_UpdateState;
  readonly startedAt?: Timestamp | undefined;
  readonly completedAt?: Timestamp | undefined;
  readonly message: string;
}

/** Creates a UpdateStatus. Omitted fields are absent or zero. */
export function makeUpdateStatus(fields: Partial<UpdateStatus> = {}): UpdateStatus {
  return {
    state: 0,
    message: "",
    ...fields,
  };
}

export const UpdateStatus_UpdateState = {
  UNKNOWN: 0,
  UPDATING: 1,
  PAUSED: 2,
  COMPLETED: 3,
  ROLLBACK_STARTED: 4,
  ROLLBACK_PAUSED: 5,
  ROLLBACK_COMPLETED: 6,
} as const;
export type UpdateStatus_UpdateState = (typeof UpdateStatus_UpdateState)[keyof typeof UpdateStatus_UpdateState];

export interface ContainerStatus extends Extensible {
  readonly containerId: string;
  readonly pid: number;
  readonly exitCode: number;
}

/** Creates a ContainerStatus. Omitted fields are absent or zero. */
export function makeContainerStatus(fields: Partial<ContainerStatus> = {}): ContainerStatus {
  return {
    containerId: "",
    pid: 0,
    exitCode: 0,
    ...fields,
  };
}

export interface PortStatus extends Extensible {
  readonly ports: readonly PortConfig[];
}

/** Creates a PortStatus. Omitted fields are absent or zero. */
export function makePortStatus(fields: Partial<PortStatus> = {}): PortStatus {
  return {
    ports: NOTHING,
    ...fields,
  };
}

export interface TaskStatus extends Extensible {
  readonly timestamp?: Timestamp | undefined;
  readonly state: TaskState;
  readonly message: string;
  readonly err: string;
  readonly container?: ContainerStatus | undefined;
  readonly portStatus?: PortStatus | undefined;
  readonly appliedBy: string;
  readonly appliedAt?: Timestamp | undefined;
}

/** Creates a TaskStatus. Omitted fields are absent or zero. */
export function makeTaskStatus(fields: Partial<TaskStatus> = {}): TaskStatus {
  return {
    state: 0,
    message: "",
    err: "",
    appliedBy: "",
    ...fields,
  };
}

export interface NetworkAttachmentConfig extends Extensible {
  readonly target: string;
  readonly aliases: readonly string[];
  readonly addresses: readonly string[];
  readonly driverAttachmentOpts: Readonly<Record<string, string>>;
}

/** Creates a NetworkAttachmentConfig. Omitted fields are absent or zero. */
export function makeNetworkAttachmentConfig(fields: Partial<NetworkAttachmentConfig> = {}): NetworkAttachmentConfig {
  return {
    target: "",
    aliases: NOTHING,
    addresses: NOTHING,
    driverAttachmentOpts: NO_ENTRIES,
    ...fields,
  };
}

export interface IPAMConfig extends Extensible {
  readonly family: IPAMConfig_AddressFamily;
  readonly subnet: string;
  readonly range: string;
  readonly gateway: string;
  readonly reserved: Readonly<Record<string, string>>;
}

/** Creates a IPAMConfig. Omitted fields are absent or zero. */
export function makeIPAMConfig(fields: Partial<IPAMConfig> = {}): IPAMConfig {
  return {
    family: 0,
    subnet: "",
    range: "",
    gateway: "",
    reserved: NO_ENTRIES,
    ...fields,
  };
}

export const IPAMConfig_AddressFamily = {
  UNKNOWN: 0,
  IPV4: 4,
  IPV6: 6,
} as const;
export type IPAMConfig_AddressFamily = (typeof IPAMConfig_AddressFamily)[keyof typeof IPAMConfig_AddressFamily];

export interface PortConfig extends Extensible {
  readonly name: string;
  readonly protocol: PortConfig_Protocol;
  readonly targetPort: number;
  readonly publishedPort: number;
  readonly publishMode: PortConfig_PublishMode;
}

/** Creates a PortConfig. Omitted fields are absent or zero. */
export function makePortConfig(fields: Partial<PortConfig> = {}): PortConfig {
  return {
    name: "",
    protocol: 0,
    targetPort: 0,
    publishedPort: 0,
    publishMode: 0,
    ...fields,
  };
}

export const PortConfig_Protocol = {
  TCP: 0,
  UDP: 1,
  SCTP: 2,
} as const;
export type PortConfig_Protocol = (typeof PortConfig_Protocol)[keyof typeof PortConfig_Protocol];

export const PortConfig_PublishMode = {
  INGRESS: 0,
  HOST: 1,
} as const;
export type PortConfig_PublishMode = (typeof PortConfig_PublishMode)[keyof typeof PortConfig_PublishMode];

export interface Driver extends Extensible {
  readonly name: string;
  readonly options: Readonly<Record<string, string>>;
}

/** Creates a Driver. Omitted fields are absent or zero. */
export function makeDriver(fields: Partial<Driver> = {}): Driver {
  return {
    name: "",
    options: NO_ENTRIES,
    ...fields,
  };
}

export interface IPAMOptions extends Extensible {
  readonly driver?: Driver | undefined;
  readonly configs: readonly IPAMConfig[];
}

/** Creates a IPAMOptions. Omitted fields are absent or zero. */
export function makeIPAMOptions(fields: Partial<IPAMOptions> = {}): IPAMOptions {
  return {
    configs: NOTHING,
    ...fields,
  };
}

export interface Peer extends Extensible {
  readonly nodeId: string;
  readonly addr: string;
}

/** Creates a Peer. Omitted fields are absent or zero. */
export function makePeer(fields: Partial<Peer> = {}): Peer {
  return {
    nodeId: "",
    addr: "",
    ...fields,
  };
}

export interface WeightedPeer extends Extensible {
  readonly peer?: Peer | undefined;
  readonly weight: number;
}

/** Creates a WeightedPeer. Omitted fields are absent or zero. */
export function makeWeightedPeer(fields: Partial<WeightedPeer> = {}): WeightedPeer {
  return {
    weight: 0,
    ...fields,
  };
}

export interface IssuanceStatus extends Extensible {
  readonly state: IssuanceStatus_State;
  readonly err: string;
}

/** Creates a IssuanceStatus. Omitted fields are absent or zero. */
export function makeIssuanceStatus(fields: Partial<IssuanceStatus> = {}): IssuanceStatus {
  return {
    state: 0,
    err: "",
    ...fields,
  };
}

export const IssuanceStatus_State = {
  UNKNOWN: 0,
  RENEW: 1,
  PENDING: 2,
  ISSUED: 3,
  FAILED: 4,
  ROTATE: 5,
} as const;
export type IssuanceStatus_State = (typeof IssuanceStatus_State)[keyof typeof IssuanceStatus_State];

export interface AcceptancePolicy extends Extensible {
  readonly policies: readonly AcceptancePolicy_RoleAdmissionPolicy[];
}

/** Creates a AcceptancePolicy. Omitted fields are absent or zero. */
export function makeAcceptancePolicy(fields: Partial<AcceptancePolicy> = {}): AcceptancePolicy {
  return {
    policies: NOTHING,
    ...fields,
  };
}

export interface AcceptancePolicy_RoleAdmissionPolicy extends Extensible {
  readonly role: NodeRole;
  readonly autoaccept: boolean;
  readonly secret?: AcceptancePolicy_RoleAdmissionPolicy_Secret | undefined;
}

/** Creates a AcceptancePolicy_RoleAdmissionPolicy. Omitted fields are absent or zero. */
export function makeAcceptancePolicy_RoleAdmissionPolicy(fields: Partial<AcceptancePolicy_RoleAdmissionPolicy> = {}): AcceptancePolicy_RoleAdmissionPolicy {
  return {
    role: 0,
    autoaccept: false,
    ...fields,
  };
}

export interface AcceptancePolicy_RoleAdmissionPolicy_Secret extends Extensible {
  readonly data: Uint8Array;
  readonly alg: string;
}

/** Creates a AcceptancePolicy_RoleAdmissionPolicy_Secret. Omitted fields are absent or zero. */
export function makeAcceptancePolicy_RoleAdmissionPolicy_Secret(fields: Partial<AcceptancePolicy_RoleAdmissionPolicy_Secret> = {}): AcceptancePolicy_RoleAdmissionPolicy_Secret {
  return {
    data: NO_BYTES,
    alg: "",
    ...fields,
  };
}

export interface ExternalCA extends Extensible {
  readonly protocol: ExternalCA_CAProtocol;
  readonly url: string;
  readonly options: Readonly<Record<string, string>>;
  readonly caCert: Uint8Array;
}

/** Creates a ExternalCA. Omitted fields are absent or zero. */
export function makeExternalCA(fields: Partial<ExternalCA> = {}): ExternalCA {
  return {
    protocol: 0,
    url: "",
    options: NO_ENTRIES,
    caCert: NO_BYTES,
    ...fields,
  };
}

export const ExternalCA_CAProtocol = {
  CFSSL: 0,
} as const;
export type ExternalCA_CAProtocol = (typeof ExternalCA_CAProtocol)[keyof typeof ExternalCA_CAProtocol];

export interface CAConfig extends Extensible {
  readonly nodeCertExpiry?: Duration | undefined;
  readonly externalCas: readonly ExternalCA[];
  readonly signingCaCert: Uint8Array;
  readonly signingCaKey: Uint8Array;
  readonly forceRotate: Integer;
}

/** Creates a CAConfig. Omitted fields are absent or zero. */
export function makeCAConfig(fields: Partial<CAConfig> = {}): CAConfig {
  return {
    externalCas: NOTHING,
    signingCaCert: NO_BYTES,
    signingCaKey: NO_BYTES,
    forceRotate: 0,
    ...fields,
  };
}

export interface OrchestrationConfig extends Extensible {
  readonly taskHistoryRetentionLimit: Integer;
}

/** Creates a OrchestrationConfig. Omitted fields are absent or zero. */
export function makeOrchestrationConfig(fields: Partial<OrchestrationConfig> = {}): OrchestrationConfig {
  return {
    taskHistoryRetentionLimit: 0,
    ...fields,
  };
}

export interface TaskDefaults extends Extensible {
  readonly logDriver?: Driver | undefined;
}

/** Creates a TaskDefaults. Omitted fields are absent or zero. */
export function makeTaskDefaults(fields: Partial<TaskDefaults> = {}): TaskDefaults {
  return {

    ...fields,
  };
}

export interface DispatcherConfig extends Extensible {
  readonly heartbeatPeriod?: Duration | undefined;
}

/** Creates a DispatcherConfig. Omitted fields are absent or zero. */
export function makeDispatcherConfig(fields: Partial<DispatcherConfig> = {}): DispatcherConfig {
  return {

    ...fields,
  };
}

export interface RaftConfig extends Extensible {
  readonly snapshotInterval: Integer;
  readonly keepOldSnapshots: Integer;
  readonly logEntriesForSlowFollowers: Integer;
  readonly heartbeatTick: number;
  readonly electionTick: number;
}

/** Creates a RaftConfig. Omitted fields are absent or zero. */
export function makeRaftConfig(fields: Partial<RaftConfig> = {}): RaftConfig {
  return {
    snapshotInterval: 0,
    keepOldSnapshots: 0,
    logEntriesForSlowFollowers: 0,
    heartbeatTick: 0,
    electionTick: 0,
    ...fields,
  };
}

export interface EncryptionConfig extends Extensible {
  readonly autoLockManagers: boolean;
}

/** Creates a EncryptionConfig. Omitted fields are absent or zero. */
export function makeEncryptionConfig(fields: Partial<EncryptionConfig> = {}): EncryptionConfig {
  return {
    autoLockManagers: false,
    ...fields,
  };
}

export interface SpreadOver extends Extensible {
  readonly spreadDescriptor: string;
}

/** Creates a SpreadOver. Omitted fields are absent or zero. */
export function makeSpreadOver(fields: Partial<SpreadOver> = {}): SpreadOver {
  return {
    spreadDescriptor: "",
    ...fields,
  };
}

export interface PlacementPreference extends Extensible {
  readonly spread?: SpreadOver | undefined;
}

/** Creates a PlacementPreference. Omitted fields are absent or zero. */
export function makePlacementPreference(fields: Partial<PlacementPreference> = {}): PlacementPreference {
  return {

    ...fields,
  };
}

export interface Placement extends Extensible {
  readonly constraints: readonly string[];
  readonly preferences: readonly PlacementPreference[];
  readonly platforms: readonly Platform[];
  readonly maxReplicas: Integer;
}

/** Creates a Placement. Omitted fields are absent or zero. */
export function makePlacement(fields: Partial<Placement> = {}): Placement {
  return {
    constraints: NOTHING,
    preferences: NOTHING,
    platforms: NOTHING,
    maxReplicas: 0,
    ...fields,
  };
}

export interface JoinTokens extends Extensible {
  readonly worker: string;
  readonly manager: string;
}

/** Creates a JoinTokens. Omitted fields are absent or zero. */
export function makeJoinTokens(fields: Partial<JoinTokens> = {}): JoinTokens {
  return {
    worker: "",
    manager: "",
    ...fields,
  };
}

export interface RootCA extends Extensible {
  readonly caKey: Uint8Array;
  readonly caCert: Uint8Array;
  readonly caCertHash: string;
  readonly joinTokens?: JoinTokens | undefined;
  readonly rootRotation?: RootRotation | undefined;
  readonly lastForcedRotation: Integer;
}

/** Creates a RootCA. Omitted fields are absent or zero. */
export function makeRootCA(fields: Partial<RootCA> = {}): RootCA {
  return {
    caKey: NO_BYTES,
    caCert: NO_BYTES,
    caCertHash: "",
    lastForcedRotation: 0,
    ...fields,
  };
}

export interface Certificate extends Extensible {
  readonly role: NodeRole;
  readonly csr: Uint8Array;
  readonly status?: IssuanceStatus | undefined;
  readonly certificate: Uint8Array;
  readonly cn: string;
}

/** Creates a Certificate. Omitted fields are absent or zero. */
export function makeCertificate(fields: Partial<Certificate> = {}): Certificate {
  return {
    role: 0,
    csr: NO_BYTES,
    certificate: NO_BYTES,
    cn: "",
    ...fields,
  };
}

export interface EncryptionKey extends Extensible {
  readonly subsystem: string;
  readonly algorithm: EncryptionKey_Algorithm;
  readonly key: Uint8Array;
  readonly lamportTime: number;
}

/** Creates a EncryptionKey. Omitted fields are absent or zero. */
export function makeEncryptionKey(fields: Partial<EncryptionKey> = {}): EncryptionKey {
  return {
    subsystem: "",
    algorithm: 0,
    key: NO_BYTES,
    lamportTime: 0,
    ...fields,
  };
}

export const EncryptionKey_Algorithm = {
  AES_128_GCM: 0,
} as const;
export type EncryptionKey_Algorithm = (typeof EncryptionKey_Algorithm)[keyof typeof EncryptionKey_Algorithm];

export interface ManagerStatus extends Extensible {
  readonly raftId: bigint;
  readonly addr: string;
  readonly leader: boolean;
  readonly reachability: RaftMemberStatus_Reachability;
}

/** Creates a ManagerStatus. Omitted fields are absent or zero. */
export function makeManagerStatus(fields: Partial<ManagerStatus> = {}): ManagerStatus {
  return {
    raftId: 0n,
    addr: "",
    leader: false,
    reachability: 0,
    ...fields,
  };
}

export interface FileTarget extends Extensible {
  readonly name: string;
  readonly uid: string;
  readonly gid: string;
  readonly mode: number;
}

/** Creates a FileTarget. Omitted fields are absent or zero. */
export function makeFileTarget(fields: Partial<FileTarget> = {}): FileTarget {
  return {
    name: "",
    uid: "",
    gid: "",
    mode: 0,
    ...fields,
  };
}

export interface RuntimeTarget extends Extensible {
}

/** Creates a RuntimeTarget. Omitted fields are absent or zero. */
export function makeRuntimeTarget(fields: Partial<RuntimeTarget> = {}): RuntimeTarget {
  return {

    ...fields,
  };
}

export interface SecretReference extends Extensible {
  readonly secretId: string;
  readonly secretName: string;
  readonly file?: FileTarget | undefined;
}

/** Creates a SecretReference. Omitted fields are absent or zero. */
export function makeSecretReference(fields: Partial<SecretReference> = {}): SecretReference {
  return {
    secretId: "",
    secretName: "",
    ...fields,
  };
}

export interface ConfigReference extends Extensible {
  readonly configId: string;
  readonly configName: string;
  readonly file?: FileTarget | undefined;
  readonly runtime?: RuntimeTarget | undefined;
}

/** Creates a ConfigReference. Omitted fields are absent or zero. */
export function makeConfigReference(fields: Partial<ConfigReference> = {}): ConfigReference {
  return {
    configId: "",
    configName: "",
    ...fields,
  };
}

export interface BlacklistedCertificate extends Extensible {
  readonly expiry?: Timestamp | undefined;
}

/** Creates a BlacklistedCertificate. Omitted fields are absent or zero. */
export function makeBlacklistedCertificate(fields: Partial<BlacklistedCertificate> = {}): BlacklistedCertificate {
  return {

    ...fields,
  };
}

export interface HealthConfig extends Extensible {
  readonly test: readonly string[];
  readonly interval?: Duration | undefined;
  readonly timeout?: Duration | undefined;
  readonly retries: number;
  readonly startPeriod?: Duration | undefined;
  readonly startInterval?: Duration | undefined;
}

/** Creates a HealthConfig. Omitted fields are absent or zero. */
export function makeHealthConfig(fields: Partial<HealthConfig> = {}): HealthConfig {
  return {
    test: NOTHING,
    retries: 0,
    ...fields,
  };
}

export interface MaybeEncryptedRecord extends Extensible {
  readonly algorithm: MaybeEncryptedRecord_Algorithm;
  readonly data: Uint8Array;
  readonly nonce: Uint8Array;
}

/** Creates a MaybeEncryptedRecord. Omitted fields are absent or zero. */
export function makeMaybeEncryptedRecord(fields: Partial<MaybeEncryptedRecord> = {}): MaybeEncryptedRecord {
  return {
    algorithm: 0,
    data: NO_BYTES,
    nonce: NO_BYTES,
    ...fields,
  };
}

export const MaybeEncryptedRecord_Algorithm = {
  NONE: 0,
  SECRETBOX_SALSA20_POLY1305: 1,
  FERNET_AES_128_CBC: 2,
} as const;
export type MaybeEncryptedRecord_Algorithm = (typeof MaybeEncryptedRecord_Algorithm)[keyof typeof MaybeEncryptedRecord_Algorithm];

export interface RootRotation extends Extensible {
  readonly caCert: Uint8Array;
  readonly caKey: Uint8Array;
  readonly crossSignedCaCert: Uint8Array;
}

/** Creates a RootRotation. Omitted fields are absent or zero. */
export function makeRootRotation(fields: Partial<RootRotation> = {}): RootRotation {
  return {
    caCert: NO_BYTES,
    caKey: NO_BYTES,
    crossSignedCaCert: NO_BYTES,
    ...fields,
  };
}

export interface Privileges extends Extensible {
  readonly credentialSpec?: Privileges_CredentialSpec | undefined;
  readonly selinuxContext?: Privileges_SELinuxContext | undefined;
  readonly seccomp?: Privileges_SeccompOpts | undefined;
  readonly apparmor?: Privileges_AppArmorOpts | undefined;
  readonly noNewPrivileges: boolean;
}

/** Creates a Privileges. Omitted fields are absent or zero. */
export function makePrivileges(fields: Partial<Privileges> = {}): Privileges {
  return {
    noNewPrivileges: false,
    ...fields,
  };
}

export interface Privileges_CredentialSpec extends Extensible {
  readonly file?: string | undefined;
  readonly registry?: string | undefined;
  readonly config?: string | undefined;
}

/** Creates a Privileges_CredentialSpec. Omitted fields are absent or zero. */
export function makePrivileges_CredentialSpec(fields: Partial<Privileges_CredentialSpec> = {}): Privileges_CredentialSpec {
  return {

    ...fields,
  };
}

export interface Privileges_SELinuxContext extends Extensible {
  readonly disable: boolean;
  readonly user: string;
  readonly role: string;
  readonly type: string;
  readonly level: string;
}

/** Creates a Privileges_SELinuxContext. Omitted fields are absent or zero. */
export function makePrivileges_SELinuxContext(fields: Partial<Privileges_SELinuxContext> = {}): Privileges_SELinuxContext {
  return {
    disable: false,
    user: "",
    role: "",
    type: "",
    level: "",
    ...fields,
  };
}

export interface Privileges_SeccompOpts extends Extensible {
  readonly mode: Privileges_SeccompOpts_SeccompMode;
  readonly profile: Uint8Array;
}

/** Creates a Privileges_SeccompOpts. Omitted fields are absent or zero. */
export function makePrivileges_SeccompOpts(fields: Partial<Privileges_SeccompOpts> = {}): Privileges_SeccompOpts {
  return {
    mode: 0,
    profile: NO_BYTES,
    ...fields,
  };
}

export const Privileges_SeccompOpts_SeccompMode = {
  DEFAULT: 0,
  UNCONFINED: 1,
  CUSTOM: 2,
} as const;
export type Privileges_SeccompOpts_SeccompMode = (typeof Privileges_SeccompOpts_SeccompMode)[keyof typeof Privileges_SeccompOpts_SeccompMode];

export interface Privileges_AppArmorOpts extends Extensible {
  readonly mode: Privileges_AppArmorOpts_AppArmorMode;
}

/** Creates a Privileges_AppArmorOpts. Omitted fields are absent or zero. */
export function makePrivileges_AppArmorOpts(fields: Partial<Privileges_AppArmorOpts> = {}): Privileges_AppArmorOpts {
  return {
    mode: 0,
    ...fields,
  };
}

export const Privileges_AppArmorOpts_AppArmorMode = {
  DEFAULT: 0,
  DISABLED: 1,
} as const;
export type Privileges_AppArmorOpts_AppArmorMode = (typeof Privileges_AppArmorOpts_AppArmorMode)[keyof typeof Privileges_AppArmorOpts_AppArmorMode];

export interface JobStatus extends Extensible {
  readonly jobIteration?: Version | undefined;
  readonly lastExecution?: Timestamp | undefined;
}

/** Creates a JobStatus. Omitted fields are absent or zero. */
export function makeJobStatus(fields: Partial<JobStatus> = {}): JobStatus {
  return {

    ...fields,
  };
}

export interface VolumeAccessMode extends Extensible {
  readonly scope: VolumeAccessMode_Scope;
  readonly sharing: VolumeAccessMode_Sharing;
  readonly block?: VolumeAccessMode_BlockVolume | undefined;
  readonly mount?: VolumeAccessMode_MountVolume | undefined;
}

/** Creates a VolumeAccessMode. Omitted fields are absent or zero. */
export function makeVolumeAccessMode(fields: Partial<VolumeAccessMode> = {}): VolumeAccessMode {
  return {
    scope: 0,
    sharing: 0,
    ...fields,
  };
}

export const VolumeAccessMode_Scope = {
  SINGLE_NODE: 0,
  MULTI_NODE: 1,
} as const;
export type VolumeAccessMode_Scope = (typeof VolumeAccessMode_Scope)[keyof typeof VolumeAccessMode_Scope];

export const VolumeAccessMode_Sharing = {
  NONE: 0,
  READ_ONLY: 1,
  ONE_WRITER: 2,
  ALL: 3,
} as const;
export type VolumeAccessMode_Sharing = (typeof VolumeAccessMode_Sharing)[keyof typeof VolumeAccessMode_Sharing];

export interface VolumeAccessMode_BlockVolume extends Extensible {
}

/** Creates a VolumeAccessMode_BlockVolume. Omitted fields are absent or zero. */
export function makeVolumeAccessMode_BlockVolume(fields: Partial<VolumeAccessMode_BlockVolume> = {}): VolumeAccessMode_BlockVolume {
  return {

    ...fields,
  };
}

export interface VolumeAccessMode_MountVolume extends Extensible {
  readonly fsType: string;
  readonly mountFlags: readonly string[];
}

/** Creates a VolumeAccessMode_MountVolume. Omitted fields are absent or zero. */
export function makeVolumeAccessMode_MountVolume(fields: Partial<VolumeAccessMode_MountVolume> = {}): VolumeAccessMode_MountVolume {
  return {
    fsType: "",
    mountFlags: NOTHING,
    ...fields,
  };
}

export interface VolumeSecret extends Extensible {
  readonly key: string;
  readonly secret: string;
}

/** Creates a VolumeSecret. Omitted fields are absent or zero. */
export function makeVolumeSecret(fields: Partial<VolumeSecret> = {}): VolumeSecret {
  return {
    key: "",
    secret: "",
    ...fields,
  };
}

export interface VolumePublishStatus extends Extensible {
  readonly nodeId: string;
  readonly state: VolumePublishStatus_State;
  readonly publishContext: Readonly<Record<string, string>>;
  readonly message: string;
}

/** Creates a VolumePublishStatus. Omitted fields are absent or zero. */
export function makeVolumePublishStatus(fields: Partial<VolumePublishStatus> = {}): VolumePublishStatus {
  return {
    nodeId: "",
    state: 0,
    publishContext: NO_ENTRIES,
    message: "",
    ...fields,
  };
}

export const VolumePublishStatus_State = {
  PENDING_PUBLISH: 0,
  PUBLISHED: 1,
  PENDING_NODE_UNPUBLISH: 2,
  PENDING_UNPUBLISH: 3,
} as const;
export type VolumePublishStatus_State = (typeof VolumePublishStatus_State)[keyof typeof VolumePublishStatus_State];

export interface VolumeInfo extends Extensible {
  readonly capacityBytes: number;
  readonly volumeContext: Readonly<Record<string, string>>;
  readonly volumeId: string;
  readonly accessibleTopology: readonly Topology[];
}

/** Creates a VolumeInfo. Omitted fields are absent or zero. */
export function makeVolumeInfo(fields: Partial<VolumeInfo> = {}): VolumeInfo {
  return {
    capacityBytes: 0,
    volumeContext: NO_ENTRIES,
    volumeId: "",
    accessibleTopology: NOTHING,
    ...fields,
  };
}

export interface CapacityRange extends Extensible {
  readonly requiredBytes: number;
  readonly limitBytes: number;
}

/** Creates a CapacityRange. Omitted fields are absent or zero. */
export function makeCapacityRange(fields: Partial<CapacityRange> = {}): CapacityRange {
  return {
    requiredBytes: 0,
    limitBytes: 0,
    ...fields,
  };
}

export interface VolumeAssignment extends Extensible {
  readonly id: string;
  readonly volumeId: string;
  readonly driver?: Driver | undefined;
  readonly volumeContext: Readonly<Record<string, string>>;
  readonly publishContext: Readonly<Record<string, string>>;
  readonly accessMode?: VolumeAccessMode | undefined;
  readonly secrets: readonly VolumeSecret[];
}

/** Creates a VolumeAssignment. Omitted fields are absent or zero. */
export function makeVolumeAssignment(fields: Partial<VolumeAssignment> = {}): VolumeAssignment {
  return {
    id: "",
    volumeId: "",
    volumeContext: NO_ENTRIES,
    publishContext: NO_ENTRIES,
    secrets: NOTHING,
    ...fields,
  };
}

export interface VolumeAttachment extends Extensible {
  readonly id: string;
  readonly source: string;
  readonly target: string;
}

/** Creates a VolumeAttachment. Omitted fields are absent or zero. */
export function makeVolumeAttachment(fields: Partial<VolumeAttachment> = {}): VolumeAttachment {
  return {
    id: "",
    source: "",
    target: "",
    ...fields,
  };
}

export interface TopologyRequirement extends Extensible {
  readonly requisite: readonly Topology[];
  readonly preferred: readonly Topology[];
}

/** Creates a TopologyRequirement. Omitted fields are absent or zero. */
export function makeTopologyRequirement(fields: Partial<TopologyRequirement> = {}): TopologyRequirement {
  return {
    requisite: NOTHING,
    preferred: NOTHING,
    ...fields,
  };
}

export interface Topology extends Extensible {
  readonly segments: Readonly<Record<string, string>>;
}

/** Creates a Topology. Omitted fields are absent or zero. */
export function makeTopology(fields: Partial<Topology> = {}): Topology {
  return {
    segments: NO_ENTRIES,
    ...fields,
  };
}

export interface VolumeCapability extends Extensible {
  readonly block?: VolumeCapability_BlockVolume | undefined;
  readonly mount?: VolumeCapability_MountVolume | undefined;
  readonly accessMode?: VolumeCapability_AccessMode | undefined;
}

/** Creates a VolumeCapability. Omitted fields are absent or zero. */
export function makeVolumeCapability(fields: Partial<VolumeCapability> = {}): VolumeCapability {
  return {

    ...fields,
  };
}

export interface VolumeCapability_BlockVolume extends Extensible {
}

/** Creates a VolumeCapability_BlockVolume. Omitted fields are absent or zero. */
export function makeVolumeCapability_BlockVolume(fields: Partial<VolumeCapability_BlockVolume> = {}): VolumeCapability_BlockVolume {
  return {

    ...fields,
  };
}

export interface VolumeCapability_MountVolume extends Extensible {
  readonly fsType: string;
  readonly mountFlags: readonly string[];
}

/** Creates a VolumeCapability_MountVolume. Omitted fields are absent or zero. */
export function makeVolumeCapability_MountVolume(fields: Partial<VolumeCapability_MountVolume> = {}): VolumeCapability_MountVolume {
  return {
    fsType: "",
    mountFlags: NOTHING,
    ...fields,
  };
}

export interface VolumeCapability_AccessMode extends Extensible {
  readonly mode: VolumeCapability_AccessMode_Mode;
}

/** Creates a VolumeCapability_AccessMode. Omitted fields are absent or zero. */
export function makeVolumeCapability_AccessMode(fields: Partial<VolumeCapability_AccessMode> = {}): VolumeCapability_AccessMode {
  return {
    mode: 0,
    ...fields,
  };
}

export const VolumeCapability_AccessMode_Mode = {
  UNKNOWN: 0,
  SINGLE_NODE_WRITER: 1,
  SINGLE_NODE_READER_ONLY: 2,
  MULTI_NODE_READER_ONLY: 3,
  MULTI_NODE_SINGLE_WRITER: 4,
  MULTI_NODE_MULTI_WRITER: 5,
} as const;
export type VolumeCapability_AccessMode_Mode = (typeof VolumeCapability_AccessMode_Mode)[keyof typeof VolumeCapability_AccessMode_Mode];

export interface NodeCertificateStatusRequest extends Extensible {
  readonly nodeId: string;
}

/** Creates a NodeCertificateStatusRequest. Omitted fields are absent or zero. */
export function makeNodeCertificateStatusRequest(fields: Partial<NodeCertificateStatusRequest> = {}): NodeCertificateStatusRequest {
  return {
    nodeId: "",
    ...fields,
  };
}

export interface NodeCertificateStatusResponse extends Extensible {
  readonly status?: IssuanceStatus | undefined;
  readonly certificate?: Certificate | undefined;
}

/** Creates a NodeCertificateStatusResponse. Omitted fields are absent or zero. */
export function makeNodeCertificateStatusResponse(fields: Partial<NodeCertificateStatusResponse> = {}): NodeCertificateStatusResponse {
  return {

    ...fields,
  };
}

export interface IssueNodeCertificateRequest extends Extensible {
  /** Deprecated in the protocol. */
  readonly role: NodeRole;
  readonly csr: Uint8Array;
  readonly token: string;
  readonly availability: NodeSpec_Availability;
}

/** Creates a IssueNodeCertificateRequest. Omitted fields are absent or zero. */
export function makeIssueNodeCertificateRequest(fields: Partial<IssueNodeCertificateRequest> = {}): IssueNodeCertificateRequest {
  return {
    role: 0,
    csr: NO_BYTES,
    token: "",
    availability: 0,
    ...fields,
  };
}

export interface IssueNodeCertificateResponse extends Extensible {
  readonly nodeId: string;
  readonly nodeMembership: NodeSpec_Membership;
}

/** Creates a IssueNodeCertificateResponse. Omitted fields are absent or zero. */
export function makeIssueNodeCertificateResponse(fields: Partial<IssueNodeCertificateResponse> = {}): IssueNodeCertificateResponse {
  return {
    nodeId: "",
    nodeMembership: 0,
    ...fields,
  };
}

export interface GetRootCACertificateRequest extends Extensible {
}

/** Creates a GetRootCACertificateRequest. Omitted fields are absent or zero. */
export function makeGetRootCACertificateRequest(fields: Partial<GetRootCACertificateRequest> = {}): GetRootCACertificateRequest {
  return {

    ...fields,
  };
}

export interface GetRootCACertificateResponse extends Extensible {
  readonly certificate: Uint8Array;
}

/** Creates a GetRootCACertificateResponse. Omitted fields are absent or zero. */
export function makeGetRootCACertificateResponse(fields: Partial<GetRootCACertificateResponse> = {}): GetRootCACertificateResponse {
  return {
    certificate: NO_BYTES,
    ...fields,
  };
}

export interface GetUnlockKeyRequest extends Extensible {
}

/** Creates a GetUnlockKeyRequest. Omitted fields are absent or zero. */
export function makeGetUnlockKeyRequest(fields: Partial<GetUnlockKeyRequest> = {}): GetUnlockKeyRequest {
  return {

    ...fields,
  };
}

export interface GetUnlockKeyResponse extends Extensible {
  readonly unlockKey: Uint8Array;
  readonly version?: Version | undefined;
}

/** Creates a GetUnlockKeyResponse. Omitted fields are absent or zero. */
export function makeGetUnlockKeyResponse(fields: Partial<GetUnlockKeyResponse> = {}): GetUnlockKeyResponse {
  return {
    unlockKey: NO_BYTES,
    ...fields,
  };
}

export interface GetNodeRequest extends Extensible {
  readonly nodeId: string;
}

/** Creates a GetNodeRequest. Omitted fields are absent or zero. */
export function makeGetNodeRequest(fields: Partial<GetNodeRequest> = {}): GetNodeRequest {
  return {
    nodeId: "",
    ...fields,
  };
}

export interface GetNodeResponse extends Extensible {
  readonly node?: Node | undefined;
}

/** Creates a GetNodeResponse. Omitted fields are absent or zero. */
export function makeGetNodeResponse(fields: Partial<GetNodeResponse> = {}): GetNodeResponse {
  return {

    ...fields,
  };
}

export interface ListNodesRequest extends Extensible {
  readonly filters?: ListNodesRequest_Filters | undefined;
}

/** Creates a ListNodesRequest. Omitted fields are absent or zero. */
export function makeListNodesRequest(fields: Partial<ListNodesRequest> = {}): ListNodesRequest {
  return {

    ...fields,
  };
}

export interface ListNodesRequest_Filters extends Extensible {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly nodeLabels: Readonly<Record<string, string>>;
  readonly memberships: readonly NodeSpec_Membership[];
  readonly roles: readonly NodeRole[];
  readonly namePrefixes: readonly string[];
}

/** Creates a ListNodesRequest_Filters. Omitted fields are absent or zero. */
export function makeListNodesRequest_Filters(fields: Partial<ListNodesRequest_Filters> = {}): ListNodesRequest_Filters {
  return {
    names: NOTHING,
    idPrefixes: NOTHING,
    labels: NO_ENTRIES,
    nodeLabels: NO_ENTRIES,
    memberships: NOTHING,
    roles: NOTHING,
    namePrefixes: NOTHING,
    ...fields,
  };
}

export interface ListNodesResponse extends Extensible {
  readonly nodes: readonly Node[];
}

/** Creates a ListNodesResponse. Omitted fields are absent or zero. */
export function makeListNodesResponse(fields: Partial<ListNodesResponse> = {}): ListNodesResponse {
  return {
    nodes: NOTHING,
    ...fields,
  };
}

export interface UpdateNodeRequest extends Extensible {
  readonly nodeId: string;
  readonly nodeVersion?: Version | undefined;
  readonly spec?: NodeSpec | undefined;
}

/** Creates a UpdateNodeRequest. Omitted fields are absent or zero. */
export function makeUpdateNodeRequest(fields: Partial<UpdateNodeRequest> = {}): UpdateNodeRequest {
  return {
    nodeId: "",
    ...fields,
  };
}

export interface UpdateNodeResponse extends Extensible {
  readonly node?: Node | undefined;
}

/** Creates a UpdateNodeResponse. Omitted fields are absent or zero. */
export function makeUpdateNodeResponse(fields: Partial<UpdateNodeResponse> = {}): UpdateNodeResponse {
  return {

    ...fields,
  };
}

export interface RemoveNodeRequest extends Extensible {
  readonly nodeId: string;
  readonly force: boolean;
}

/** Creates a RemoveNodeRequest. Omitted fields are absent or zero. */
export function makeRemoveNodeRequest(fields: Partial<RemoveNodeRequest> = {}): RemoveNodeRequest {
  return {
    nodeId: "",
    force: false,
    ...fields,
  };
}

export interface RemoveNodeResponse extends Extensible {
}

/** Creates a RemoveNodeResponse. Omitted fields are absent or zero. */
export function makeRemoveNodeResponse(fields: Partial<RemoveNodeResponse> = {}): RemoveNodeResponse {
  return {

    ...fields,
  };
}

export interface GetTaskRequest extends Extensible {
  readonly taskId: string;
}

/** Creates a GetTaskRequest. Omitted fields are absent or zero. */
export function makeGetTaskRequest(fields: Partial<GetTaskRequest> = {}): GetTaskRequest {
  return {
    taskId: "",
    ...fields,
  };
}

export interface GetTaskResponse extends Extensible {
  readonly task?: Task | undefined;
}

/** Creates a GetTaskResponse. Omitted fields are absent or zero. */
export function makeGetTaskResponse(fields: Partial<GetTaskResponse> = {}): GetTaskResponse {
  return {

    ...fields,
  };
}

export interface RemoveTaskRequest extends Extensible {
  readonly taskId: string;
}

/** Creates a RemoveTaskRequest. Omitted fields are absent or zero. */
export function makeRemoveTaskRequest(fields: Partial<RemoveTaskRequest> = {}): RemoveTaskRequest {
  return {
    taskId: "",
    ...fields,
  };
}

export interface RemoveTaskResponse extends Extensible {
}

/** Creates a RemoveTaskResponse. Omitted fields are absent or zero. */
export function makeRemoveTaskResponse(fields: Partial<RemoveTaskResponse> = {}): RemoveTaskResponse {
  return {

    ...fields,
  };
}

export interface ListTasksRequest extends Extensible {
  readonly filters?: ListTasksRequest_Filters | undefined;
}

/** Creates a ListTasksRequest. Omitted fields are absent or zero. */
export function makeListTasksRequest(fields: Partial<ListTasksRequest> = {}): ListTasksRequest {
  return {

    ...fields,
  };
}

export interface ListTasksRequest_Filters extends Extensible {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly serviceIds: readonly string[];
  readonly nodeIds: readonly string[];
  readonly desiredStates: readonly TaskState[];
  readonly namePrefixes: readonly string[];
  readonly runtimes: readonly string[];
  readonly upToDate: boolean;
}

/** Creates a ListTasksRequest_Filters. Omitted fields are absent or zero. */
export function makeListTasksRequest_Filters(fields: Partial<ListTasksRequest_Filters> = {}): ListTasksRequest_Filters {
  return {
    names: NOTHING,
    idPrefixes: NOTHING,
    labels: NO_ENTRIES,
    serviceIds: NOTHING,
    nodeIds: NOTHING,
    desiredStates: NOTHING,
    namePrefixes: NOTHING,
    runtimes: NOTHING,
    upToDate: false,
    ...fields,
  };
}

export interface ListTasksResponse extends Extensible {
  readonly tasks: readonly Task[];
}

/** Creates a ListTasksResponse. Omitted fields are absent or zero. */
export function makeListTasksResponse(fields: Partial<ListTasksResponse> = {}): ListTasksResponse {
  return {
    tasks: NOTHING,
    ...fields,
  };
}

export interface CreateServiceRequest extends Extensible {
  readonly spec?: ServiceSpec | undefined;
}

/** Creates a CreateServiceRequest. Omitted fields are absent or zero. */
export function makeCreateServiceRequest(fields: Partial<CreateServiceRequest> = {}): CreateServiceRequest {
  return {

    ...fields,
  };
}

export interface CreateServiceResponse extends Extensible {
  readonly service?: Service | undefined;
}

/** Creates a CreateServiceResponse. Omitted fields are absent or zero. */
export function makeCreateServiceResponse(fields: Partial<CreateServiceResponse> = {}): CreateServiceResponse {
  return {

    ...fields,
  };
}

export interface GetServiceRequest extends Extensible {
  readonly serviceId: string;
  readonly insertDefaults: boolean;
}

/** Creates a GetServiceRequest. Omitted fields are absent or zero. */
export function makeGetServiceRequest(fields: Partial<GetServiceRequest> = {}): GetServiceRequest {
  return {
    serviceId: "",
    insertDefaults: false,
    ...fields,
  };
}

export interface GetServiceResponse extends Extensible {
  readonly service?: Service | undefined;
}

/** Creates a GetServiceResponse. Omitted fields are absent or zero. */
export function makeGetServiceResponse(fields: Partial<GetServiceResponse> = {}): GetServiceResponse {
  return {

    ...fields,
  };
}

export interface UpdateServiceRequest extends Extensible {
  readonly serviceId: string;
  readonly serviceVersion?: Version | undefined;
  readonly spec?: ServiceSpec | undefined;
  readonly rollback: UpdateServiceRequest_Rollback;
}

/** Creates a UpdateServiceRequest. Omitted fields are absent or zero. */
export function makeUpdateServiceRequest(fields: Partial<UpdateServiceRequest> = {}): UpdateServiceRequest {
  return {
    serviceId: "",
    rollback: 0,
    ...fields,
  };
}

export const UpdateServiceRequest_Rollback = {
  NONE: 0,
  PREVIOUS: 1,
} as const;
export type UpdateServiceRequest_Rollback = (typeof UpdateServiceRequest_Rollback)[keyof typeof UpdateServiceRequest_Rollback];

export interface UpdateServiceResponse extends Extensible {
  readonly service?: Service | undefined;
}

/** Creates a UpdateServiceResponse. Omitted fields are absent or zero. */
export function makeUpdateServiceResponse(fields: Partial<UpdateServiceResponse> = {}): UpdateServiceResponse {
  return {

    ...fields,
  };
}

export interface RemoveServiceRequest extends Extensible {
  readonly serviceId: string;
}

/** Creates a RemoveServiceRequest. Omitted fields are absent or zero. */
export function makeRemoveServiceRequest(fields: Partial<RemoveServiceRequest> = {}): RemoveServiceRequest {
  return {
    serviceId: "",
    ...fields,
  };
}

export interface RemoveServiceResponse extends Extensible {
}

/** Creates a RemoveServiceResponse. Omitted fields are absent or zero. */
export function makeRemoveServiceResponse(fields: Partial<RemoveServiceResponse> = {}): RemoveServiceResponse {
  return {

    ...fields,
  };
}

export interface ListServicesRequest extends Extensible {
  readonly filters?: ListServicesRequest_Filters | undefined;
}

/** Creates a ListServicesRequest. Omitted fields are absent or zero. */
export function makeListServicesRequest(fields: Partial<ListServicesRequest> = {}): ListServicesRequest {
  return {

    ...fields,
  };
}

export interface ListServicesRequest_Filters extends Extensible {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
  readonly runtimes: readonly string[];
}

/** Creates a ListServicesRequest_Filters. Omitted fields are absent or zero. */
export function makeListServicesRequest_Filters(fields: Partial<ListServicesRequest_Filters> = {}): ListServicesRequest_Filters {
  return {
    names: NOTHING,
    idPrefixes: NOTHING,
    labels: NO_ENTRIES,
    namePrefixes: NOTHING,
    runtimes: NOTHING,
    ...fields,
  };
}

export interface ListServicesResponse extends Extensible {
  readonly services: readonly Service[];
}

/** Creates a ListServicesResponse. Omitted fields are absent or zero. */
export function makeListServicesResponse(fields: Partial<ListServicesResponse> = {}): ListServicesResponse {
  return {
    services: NOTHING,
    ...fields,
  };
}

export interface ListServiceStatusesRequest extends Extensible {
  readonly services: readonly string[];
}

/** Creates a ListServiceStatusesRequest. Omitted fields are absent or zero. */
export function makeListServiceStatusesRequest(fields: Partial<ListServiceStatusesRequest> = {}): ListServiceStatusesRequest {
  return {
    services: NOTHING,
    ...fields,
  };
}

export interface ListServiceStatusesResponse extends Extensible {
  readonly statuses: readonly ListServiceStatusesResponse_ServiceStatus[];
}

/** Creates a ListServiceStatusesResponse. Omitted fields are absent or zero. */
export function makeListServiceStatusesResponse(fields: Partial<ListServiceStatusesResponse> = {}): ListServiceStatusesResponse {
  return {
    statuses: NOTHING,
    ...fields,
  };
}

export interface ListServiceStatusesResponse_ServiceStatus extends Extensible {
  readonly serviceId: string;
  readonly desiredTasks: number;
  readonly runningTasks: number;
  readonly completedTasks: number;
}

/** Creates a ListServiceStatusesResponse_ServiceStatus. Omitted fields are absent or zero. */
export function makeListServiceStatusesResponse_ServiceStatus(fields: Partial<ListServiceStatusesResponse_ServiceStatus> = {}): ListServiceStatusesResponse_ServiceStatus {
  return {
    serviceId: "",
    desiredTasks: 0,
    runningTasks: 0,
    completedTasks: 0,
    ...fields,
  };
}

export interface CreateNetworkRequest extends Extensible {
  readonly spec?: NetworkSpec | undefined;
}

/** Creates a CreateNetworkRequest. Omitted fields are absent or zero. */
export function makeCreateNetworkRequest(fields: Partial<CreateNetworkRequest> = {}): CreateNetworkRequest {
  return {

    ...fields,
  };
}

export interface CreateNetworkResponse extends Extensible {
  readonly network?: Network | undefined;
}

/** Creates a CreateNetworkResponse. Omitted fields are absent or zero. */
export function makeCreateNetworkResponse(fields: Partial<CreateNetworkResponse> = {}): CreateNetworkResponse {
  return {

    ...fields,
  };
}

export interface GetNetworkRequest extends Extensible {
  readonly name: string;
  readonly networkId: string;
  readonly appdata?: Any | undefined;
}

/** Creates a GetNetworkRequest. Omitted fields are absent or zero. */
export function makeGetNetworkRequest(fields: Partial<GetNetworkRequest> = {}): GetNetworkRequest {
  return {
    name: "",
    networkId: "",
    ...fields,
  };
}

export interface GetNetworkResponse extends Extensible {
  readonly network?: Network | undefined;
}

/** Creates a GetNetworkResponse. Omitted fields are absent or zero. */
export function makeGetNetworkResponse(fields: Partial<GetNetworkResponse> = {}): GetNetworkResponse {
  return {

    ...fields,
  };
}

export interface RemoveNetworkRequest extends Extensible {
  readonly name: string;
  readonly networkId: string;
}

/** Creates a RemoveNetworkRequest. Omitted fields are absent or zero. */
export function makeRemoveNetworkRequest(fields: Partial<RemoveNetworkRequest> = {}): RemoveNetworkRequest {
  return {
    name: "",
    networkId: "",
    ...fields,
  };
}

export interface RemoveNetworkResponse extends Extensible {
}

/** Creates a RemoveNetworkResponse. Omitted fields are absent or zero. */
export function makeRemoveNetworkResponse(fields: Partial<RemoveNetworkResponse> = {}): RemoveNetworkResponse {
  return {

    ...fields,
  };
}

export interface ListNetworksRequest extends Extensible {
  readonly filters?: ListNetworksRequest_Filters | undefined;
  readonly appdata?: Any | undefined;
}

/** Creates a ListNetworksRequest. Omitted fields are absent or zero. */
export function makeListNetworksRequest(fields: Partial<ListNetworksRequest> = {}): ListNetworksRequest {
  return {

    ...fields,
  };
}

export interface ListNetworksRequest_Filters extends Extensible {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
}

/** Creates a ListNetworksRequest_Filters. Omitted fields are absent or zero. */
export function makeListNetworksRequest_Filters(fields: Partial<ListNetworksRequest_Filters> = {}): ListNetworksRequest_Filters {
  return {
    names: NOTHING,
    idPrefixes: NOTHING,
    labels: NO_ENTRIES,
    namePrefixes: NOTHING,
    ...fields,
  };
}

export interface ListNetworksResponse extends Extensible {
  readonly networks: readonly Network[];
}

/** Creates a ListNetworksResponse. Omitted fields are absent or zero. */
export function makeListNetworksResponse(fields: Partial<ListNetworksResponse> = {}): ListNetworksResponse {
  return {
    networks: NOTHING,
    ...fields,
  };
}

export interface GetClusterRequest extends Extensible {
  readonly clusterId: string;
}

/** Creates a GetClusterRequest. Omitted fields are absent or zero. */
export function makeGetClusterRequest(fields: Partial<GetClusterRequest> = {}): GetClusterRequest {
  return {
    clusterId: "",
    ...fields,
  };
}

export interface GetClusterResponse extends Extensible {
  readonly cluster?: Cluster | undefined;
}

/** Creates a GetClusterResponse. Omitted fields are absent or zero. */
export function makeGetClusterResponse(fields: Partial<GetClusterResponse> = {}): GetClusterResponse {
  return {

    ...fields,
  };
}

export interface ListClustersRequest extends Extensible {
  readonly filters?: ListClustersRequest_Filters | undefined;
}

/** Creates a ListClustersRequest. Omitted fields are absent or zero. */
export function makeListClustersRequest(fields: Partial<ListClustersRequest> = {}): ListClustersRequest {
  return {

    ...fields,
  };
}

export interface ListClustersRequest_Filters extends Extensible {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
}

/** Creates a ListClustersRequest_Filters. Omitted fields are absent or zero. */
export function makeListClustersRequest_Filters(fields: Partial<ListClustersRequest_Filters> = {}): ListClustersRequest_Filters {
  return {
    names: NOTHING,
    idPrefixes: NOTHING,
    labels: NO_ENTRIES,
    namePrefixes: NOTHING,
    ...fields,
  };
}

export interface ListClustersResponse extends Extensible {
  readonly clusters: readonly Cluster[];
}

/** Creates a ListClustersResponse. Omitted fields are absent or zero. */
export function makeListClustersResponse(fields: Partial<ListClustersResponse> = {}): ListClustersResponse {
  return {
    clusters: NOTHING,
    ...fields,
  };
}

export interface KeyRotation extends Extensible {
  readonly workerJoinToken: boolean;
  readonly managerJoinToken: boolean;
  readonly managerUnlockKey: boolean;
}

/** Creates a KeyRotation. Omitted fields are absent or zero. */
export function makeKeyRotation(fields: Partial<KeyRotation> = {}): KeyRotation {
  return {
    workerJoinToken: false,
    managerJoinToken: false,
    managerUnlockKey: false,
    ...fields,
  };
}

export interface UpdateClusterRequest extends Extensible {
  readonly clusterId: string;
  readonly clusterVersion?: Version | undefined;
  readonly spec?: ClusterSpec | undefined;
  readonly rotation?: KeyRotation | undefined;
}

/** Creates a UpdateClusterRequest. Omitted fields are absent or zero. */
export function makeUpdateClusterRequest(fields: Partial<UpdateClusterRequest> = {}): UpdateClusterRequest {
  return {
    clusterId: "",
    ...fields,
  };
}

export interface UpdateClusterResponse extends Extensible {
  readonly cluster?: Cluster | undefined;
}

/** Creates a UpdateClusterResponse. Omitted fields are absent or zero. */
export function makeUpdateClusterResponse(fields: Partial<UpdateClusterResponse> = {}): UpdateClusterResponse {
  return {

    ...fields,
  };
}

export interface GetSecretRequest extends Extensible {
  readonly secretId: string;
}

/** Creates a GetSecretRequest. Omitted fields are absent or zero. */
export function makeGetSecretRequest(fields: Partial<GetSecretRequest> = {}): GetSecretRequest {
  return {
    secretId: "",
    ...fields,
  };
}

export interface GetSecretResponse extends Extensible {
  readonly secret?: Secret | undefined;
}

/** Creates a GetSecretResponse. Omitted fields are absent or zero. */
export function makeGetSecretResponse(fields: Partial<GetSecretResponse> = {}): GetSecretResponse {
  return {

    ...fields,
  };
}

export interface UpdateSecretRequest extends Extensible {
  readonly secretId: string;
  readonly secretVersion?: Version | undefined;
  readonly spec?: SecretSpec | undefined;
}

/** Creates a UpdateSecretRequest. Omitted fields are absent or zero. */
export function makeUpdateSecretRequest(fields: Partial<UpdateSecretRequest> = {}): UpdateSecretRequest {
  return {
    secretId: "",
    ...fields,
  };
}

export interface UpdateSecretResponse extends Extensible {
  readonly secret?: Secret | undefined;
}

/** Creates a UpdateSecretResponse. Omitted fields are absent or zero. */
export function makeUpdateSecretResponse(fields: Partial<UpdateSecretResponse> = {}): UpdateSecretResponse {
  return {

    ...fields,
  };
}

export interface ListSecretsRequest extends Extensible {
  readonly filters?: ListSecretsRequest_Filters | undefined;
}

/** Creates a ListSecretsRequest. Omitted fields are absent or zero. */
export function makeListSecretsRequest(fields: Partial<ListSecretsRequest> = {}): ListSecretsRequest {
  return {

    ...fields,
  };
}

export interface ListSecretsRequest_Filters extends Extensible {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
}

/** Creates a ListSecretsRequest_Filters. Omitted fields are absent or zero. */
export function makeListSecretsRequest_Filters(fields: Partial<ListSecretsRequest_Filters> = {}): ListSecretsRequest_Filters {
  return {
    names: NOTHING,
    idPrefixes: NOTHING,
    labels: NO_ENTRIES,
    namePrefixes: NOTHING,
    ...fields,
  };
}

export interface ListSecretsResponse extends Extensible {
  readonly secrets: readonly Secret[];
}

/** Creates a ListSecretsResponse. Omitted fields are absent or zero. */
export function makeListSecretsResponse(fields: Partial<ListSecretsResponse> = {}): ListSecretsResponse {
  return {
    secrets: NOTHING,
    ...fields,
  };
}

export interface CreateSecretRequest extends Extensible {
  readonly spec?: SecretSpec | undefined;
}

/** Creates a CreateSecretRequest. Omitted fields are absent or zero. */
export function makeCreateSecretRequest(fields: Partial<CreateSecretRequest> = {}): CreateSecretRequest {
  return {

    ...fields,
  };
}

export interface CreateSecretResponse extends Extensible {
  readonly secret?: Secret | undefined;
}

/** Creates a CreateSecretResponse. Omitted fields are absent or zero. */
export function makeCreateSecretResponse(fields: Partial<CreateSecretResponse> = {}): CreateSecretResponse {
  return {

    ...fields,
  };
}

export interface RemoveSecretRequest extends Extensible {
  readonly secretId: string;
}

/** Creates a RemoveSecretRequest. Omitted fields are absent or zero. */
export function makeRemoveSecretRequest(fields: Partial<RemoveSecretRequest> = {}): RemoveSecretRequest {
  return {
    secretId: "",
    ...fields,
  };
}

export interface RemoveSecretResponse extends Extensible {
}

/** Creates a RemoveSecretResponse. Omitted fields are absent or zero. */
export function makeRemoveSecretResponse(fields: Partial<RemoveSecretResponse> = {}): RemoveSecretResponse {
  return {

    ...fields,
  };
}

export interface GetConfigRequest extends Extensible {
  readonly configId: string;
}

/** Creates a GetConfigRequest. Omitted fields are absent or zero. */
export function makeGetConfigRequest(fields: Partial<GetConfigRequest> = {}): GetConfigRequest {
  return {
    configId: "",
    ...fields,
  };
}

export interface GetConfigResponse extends Extensible {
  readonly config?: Config | undefined;
}

/** Creates a GetConfigResponse. Omitted fields are absent or zero. */
export function makeGetConfigResponse(fields: Partial<GetConfigResponse> = {}): GetConfigResponse {
  return {

    ...fields,
  };
}

export interface UpdateConfigRequest extends Extensible {
  readonly configId: string;
  readonly configVersion?: Version | undefined;
  readonly spec?: ConfigSpec | undefined;
}

/** Creates a UpdateConfigRequest. Omitted fields are absent or zero. */
export function makeUpdateConfigRequest(fields: Partial<UpdateConfigRequest> = {}): UpdateConfigRequest {
  return {
    configId: "",
    ...fields,
  };
}

export interface UpdateConfigResponse extends Extensible {
  readonly config?: Config | undefined;
}

/** Creates a UpdateConfigResponse. Omitted fields are absent or zero. */
export function makeUpdateConfigResponse(fields: Partial<UpdateConfigResponse> = {}): UpdateConfigResponse {
  return {

    ...fields,
  };
}

export interface ListConfigsRequest extends Extensible {
  readonly filters?: ListConfigsRequest_Filters | undefined;
}

/** Creates a ListConfigsRequest. Omitted fields are absent or zero. */
export function makeListConfigsRequest(fields: Partial<ListConfigsRequest> = {}): ListConfigsRequest {
  return {

    ...fields,
  };
}

export interface ListConfigsRequest_Filters extends Extensible {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
}

/** Creates a ListConfigsRequest_Filters. Omitted fields are absent or zero. */
export function makeListConfigsRequest_Filters(fields: Partial<ListConfigsRequest_Filters> = {}): ListConfigsRequest_Filters {
  return {
    names: NOTHING,
    idPrefixes: NOTHING,
    labels: NO_ENTRIES,
    namePrefixes: NOTHING,
    ...fields,
  };
}

export interface ListConfigsResponse extends Extensible {
  readonly configs: readonly Config[];
}

/** Creates a ListConfigsResponse. Omitted fields are absent or zero. */
export function makeListConfigsResponse(fields: Partial<ListConfigsResponse> = {}): ListConfigsResponse {
  return {
    configs: NOTHING,
    ...fields,
  };
}

export interface CreateConfigRequest extends Extensible {
  readonly spec?: ConfigSpec | undefined;
}

/** Creates a CreateConfigRequest. Omitted fields are absent or zero. */
export function makeCreateConfigRequest(fields: Partial<CreateConfigRequest> = {}): CreateConfigRequest {
  return {

    ...fields,
  };
}

export interface CreateConfigResponse extends Extensible {
  readonly config?: Config | undefined;
}

/** Creates a CreateConfigResponse. Omitted fields are absent or zero. */
export function makeCreateConfigResponse(fields: Partial<CreateConfigResponse> = {}): CreateConfigResponse {
  return {

    ...fields,
  };
}

export interface RemoveConfigRequest extends Extensible {
  readonly configId: string;
}

/** Creates a RemoveConfigRequest. Omitted fields are absent or zero. */
export function makeRemoveConfigRequest(fields: Partial<RemoveConfigRequest> = {}): RemoveConfigRequest {
  return {
    configId: "",
    ...fields,
  };
}

export interface RemoveConfigResponse extends Extensible {
}

/** Creates a RemoveConfigResponse. Omitted fields are absent or zero. */
export function makeRemoveConfigResponse(fields: Partial<RemoveConfigResponse> = {}): RemoveConfigResponse {
  return {

    ...fields,
  };
}

export interface CreateExtensionRequest extends Extensible {
  readonly annotations?: Annotations | undefined;
  readonly description: string;
}

/** Creates a CreateExtensionRequest. Omitted fields are absent or zero. */
export function makeCreateExtensionRequest(fields: Partial<CreateExtensionRequest> = {}): CreateExtensionRequest {
  return {
    description: "",
    ...fields,
  };
}

export interface CreateExtensionResponse extends Extensible {
  readonly extension?: Extension | undefined;
}

/** Creates a CreateExtensionResponse. Omitted fields are absent or zero. */
export function makeCreateExtensionResponse(fields: Partial<CreateExtensionResponse> = {}): CreateExtensionResponse {
  return {

    ...fields,
  };
}

export interface RemoveExtensionRequest extends Extensible {
  readonly extensionId: string;
}

/** Creates a RemoveExtensionRequest. Omitted fields are absent or zero. */
export function makeRemoveExtensionRequest(fields: Partial<RemoveExtensionRequest> = {}): RemoveExtensionRequest {
  return {
    extensionId: "",
    ...fields,
  };
}

export interface RemoveExtensionResponse extends Extensible {
}

/** Creates a RemoveExtensionResponse. Omitted fields are absent or zero. */
export function makeRemoveExtensionResponse(fields: Partial<RemoveExtensionResponse> = {}): RemoveExtensionResponse {
  return {

    ...fields,
  };
}

export interface GetExtensionRequest extends Extensible {
  readonly extensionId: string;
}

/** Creates a GetExtensionRequest. Omitted fields are absent or zero. */
export function makeGetExtensionRequest(fields: Partial<GetExtensionRequest> = {}): GetExtensionRequest {
  return {
    extensionId: "",
    ...fields,
  };
}

export interface GetExtensionResponse extends Extensible {
  readonly extension?: Extension | undefined;
}

/** Creates a GetExtensionResponse. Omitted fields are absent or zero. */
export function makeGetExtensionResponse(fields: Partial<GetExtensionResponse> = {}): GetExtensionResponse {
  return {

    ...fields,
  };
}

export interface CreateResourceRequest extends Extensible {
  readonly annotations?: Annotations | undefined;
  readonly kind: string;
  readonly payload?: Any | undefined;
}

/** Creates a CreateResourceRequest. Omitted fields are absent or zero. */
export function makeCreateResourceRequest(fields: Partial<CreateResourceRequest> = {}): CreateResourceRequest {
  return {
    kind: "",
    ...fields,
  };
}

export interface CreateResourceResponse extends Extensible {
  readonly resource?: Resource | undefined;
}

/** Creates a CreateResourceResponse. Omitted fields are absent or zero. */
export function makeCreateResourceResponse(fields: Partial<CreateResourceResponse> = {}): CreateResourceResponse {
  return {

    ...fields,
  };
}

export interface RemoveResourceRequest extends Extensible {
  readonly resourceId: string;
}

/** Creates a RemoveResourceRequest. Omitted fields are absent or zero. */
export function makeRemoveResourceRequest(fields: Partial<RemoveResourceRequest> = {}): RemoveResourceRequest {
  return {
    resourceId: "",
    ...fields,
  };
}

export interface RemoveResourceResponse extends Extensible {
}

/** Creates a RemoveResourceResponse. Omitted fields are absent or zero. */
export function makeRemoveResourceResponse(fields: Partial<RemoveResourceResponse> = {}): RemoveResourceResponse {
  return {

    ...fields,
  };
}

export interface UpdateResourceRequest extends Extensible {
  readonly resourceId: string;
  readonly resourceVersion?: Version | undefined;
  readonly annotations?: Annotations | undefined;
  readonly payload?: Any | undefined;
}

/** Creates a UpdateResourceRequest. Omitted fields are absent or zero. */
export function makeUpdateResourceRequest(fields: Partial<UpdateResourceRequest> = {}): UpdateResourceRequest {
  return {
    resourceId: "",
    ...fields,
  };
}

export interface UpdateResourceResponse extends Extensible {
  readonly resource?: Resource | undefined;
}

/** Creates a UpdateResourceResponse. Omitted fields are absent or zero. */
export function makeUpdateResourceResponse(fields: Partial<UpdateResourceResponse> = {}): UpdateResourceResponse {
  return {

    ...fields,
  };
}

export interface GetResourceRequest extends Extensible {
  readonly resourceId: string;
}

/** Creates a GetResourceRequest. Omitted fields are absent or zero. */
export function makeGetResourceRequest(fields: Partial<GetResourceRequest> = {}): GetResourceRequest {
  return {
    resourceId: "",
    ...fields,
  };
}

export interface GetResourceResponse extends Extensible {
  readonly resource?: Resource | undefined;
}

/** Creates a GetResourceResponse. Omitted fields are absent or zero. */
export function makeGetResourceResponse(fields: Partial<GetResourceResponse> = {}): GetResourceResponse {
  return {

    ...fields,
  };
}

export interface ListResourcesRequest extends Extensible {
  readonly filters?: ListResourcesRequest_Filters | undefined;
}

/** Creates a ListResourcesRequest. Omitted fields are absent or zero. */
export function makeListResourcesRequest(fields: Partial<ListResourcesRequest> = {}): ListResourcesRequest {
  return {

    ...fields,
  };
}

export interface ListResourcesRequest_Filters extends Extensible {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
  readonly kind: string;
}

/** Creates a ListResourcesRequest_Filters. Omitted fields are absent or zero. */
export function makeListResourcesRequest_Filters(fields: Partial<ListResourcesRequest_Filters> = {}): ListResourcesRequest_Filters {
  return {
    names: NOTHING,
    idPrefixes: NOTHING,
    labels: NO_ENTRIES,
    namePrefixes: NOTHING,
    kind: "",
    ...fields,
  };
}

export interface ListResourcesResponse extends Extensible {
  readonly resources: readonly Resource[];
}

/** Creates a ListResourcesResponse. Omitted fields are absent or zero. */
export function makeListResourcesResponse(fields: Partial<ListResourcesResponse> = {}): ListResourcesResponse {
  return {
    resources: NOTHING,
    ...fields,
  };
}

export interface CreateVolumeRequest extends Extensible {
  readonly spec?: VolumeSpec | undefined;
}

/** Creates a CreateVolumeRequest. Omitted fields are absent or zero. */
export function makeCreateVolumeRequest(fields: Partial<CreateVolumeRequest> = {}): CreateVolumeRequest {
  return {

    ...fields,
  };
}

export interface CreateVolumeResponse extends Extensible {
  readonly volume?: Volume | undefined;
}

/** Creates a CreateVolumeResponse. Omitted fields are absent or zero. */
export function makeCreateVolumeResponse(fields: Partial<CreateVolumeResponse> = {}): CreateVolumeResponse {
  return {

    ...fields,
  };
}

export interface GetVolumeRequest extends Extensible {
  readonly volumeId: string;
}

/** Creates a GetVolumeRequest. Omitted fields are absent or zero. */
export function makeGetVolumeRequest(fields: Partial<GetVolumeRequest> = {}): GetVolumeRequest {
  return {
    volumeId: "",
    ...fields,
  };
}

export interface GetVolumeResponse extends Extensible {
  readonly volume?: Volume | undefined;
}

/** Creates a GetVolumeResponse. Omitted fields are absent or zero. */
export function makeGetVolumeResponse(fields: Partial<GetVolumeResponse> = {}): GetVolumeResponse {
  return {

    ...fields,
  };
}

export interface UpdateVolumeRequest extends Extensible {
  readonly volumeId: string;
  readonly volumeVersion?: Version | undefined;
  readonly spec?: VolumeSpec | undefined;
}

/** Creates a UpdateVolumeRequest. Omitted fields are absent or zero. */
export function makeUpdateVolumeRequest(fields: Partial<UpdateVolumeRequest> = {}): UpdateVolumeRequest {
  return {
    volumeId: "",
    ...fields,
  };
}

export interface UpdateVolumeResponse extends Extensible {
  readonly volume?: Volume | undefined;
}

/** Creates a UpdateVolumeResponse. Omitted fields are absent or zero. */
export function makeUpdateVolumeResponse(fields: Partial<UpdateVolumeResponse> = {}): UpdateVolumeResponse {
  return {

    ...fields,
  };
}

export interface ListVolumesRequest extends Extensible {
  readonly filters?: ListVolumesRequest_Filters | undefined;
}

/** Creates a ListVolumesRequest. Omitted fields are absent or zero. */
export function makeListVolumesRequest(fields: Partial<ListVolumesRequest> = {}): ListVolumesRequest {
  return {

    ...fields,
  };
}

export interface ListVolumesRequest_Filters extends Extensible {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
  readonly groups: readonly string[];
  readonly drivers: readonly string[];
}

/** Creates a ListVolumesRequest_Filters. Omitted fields are absent or zero. */
export function makeListVolumesRequest_Filters(fields: Partial<ListVolumesRequest_Filters> = {}): ListVolumesRequest_Filters {
  return {
    names: NOTHING,
    idPrefixes: NOTHING,
    labels: NO_ENTRIES,
    namePrefixes: NOTHING,
    groups: NOTHING,
    drivers: NOTHING,
    ...fields,
  };
}

export interface ListVolumesResponse extends Extensible {
  readonly volumes: readonly Volume[];
}

/** Creates a ListVolumesResponse. Omitted fields are absent or zero. */
export function makeListVolumesResponse(fields: Partial<ListVolumesResponse> = {}): ListVolumesResponse {
  return {
    volumes: NOTHING,
    ...fields,
  };
}

export interface RemoveVolumeRequest extends Extensible {
  readonly volumeId: string;
  readonly force: boolean;
}

/** Creates a RemoveVolumeRequest. Omitted fields are absent or zero. */
export function makeRemoveVolumeRequest(fields: Partial<RemoveVolumeRequest> = {}): RemoveVolumeRequest {
  return {
    volumeId: "",
    force: false,
    ...fields,
  };
}

export interface RemoveVolumeResponse extends Extensible {
}

/** Creates a RemoveVolumeResponse. Omitted fields are absent or zero. */
export function makeRemoveVolumeResponse(fields: Partial<RemoveVolumeResponse> = {}): RemoveVolumeResponse {
  return {

    ...fields,
  };
}

export interface SessionRequest extends Extensible {
  readonly description?: NodeDescription | undefined;
  readonly sessionId: string;
}

/** Creates a SessionRequest. Omitted fields are absent or zero. */
export function makeSessionRequest(fields: Partial<SessionRequest> = {}): SessionRequest {
  return {
    sessionId: "",
    ...fields,
  };
}

export interface SessionMessage extends Extensible {
  readonly sessionId: string;
  readonly node?: Node | undefined;
  readonly managers: readonly WeightedPeer[];
  readonly networkBootstrapKeys: readonly EncryptionKey[];
  readonly rootCa: Uint8Array;
}

/** Creates a SessionMessage. Omitted fields are absent or zero. */
export function makeSessionMessage(fields: Partial<SessionMessage> = {}): SessionMessage {
  return {
    sessionId: "",
    managers: NOTHING,
    networkBootstrapKeys: NOTHING,
    rootCa: NO_BYTES,
    ...fields,
  };
}

export interface HeartbeatRequest extends Extensible {
  readonly sessionId: string;
}

/** Creates a HeartbeatRequest. Omitted fields are absent or zero. */
export function makeHeartbeatRequest(fields: Partial<HeartbeatRequest> = {}): HeartbeatRequest {
  return {
    sessionId: "",
    ...fields,
  };
}

export interface HeartbeatResponse extends Extensible {
  readonly period?: Duration | undefined;
}

/** Creates a HeartbeatResponse. Omitted fields are absent or zero. */
export function makeHeartbeatResponse(fields: Partial<HeartbeatResponse> = {}): HeartbeatResponse {
  return {

    ...fields,
  };
}

export interface UpdateTaskStatusRequest extends Extensible {
  readonly sessionId: string;
  readonly updates: readonly UpdateTaskStatusRequest_TaskStatusUpdate[];
}

/** Creates a UpdateTaskStatusRequest. Omitted fields are absent or zero. */
export function makeUpdateTaskStatusRequest(fields: Partial<UpdateTaskStatusRequest> = {}): UpdateTaskStatusRequest {
  return {
    sessionId: "",
    updates: NOTHING,
    ...fields,
  };
}

export interface UpdateTaskStatusRequest_TaskStatusUpdate extends Extensible {
  readonly taskId: string;
  readonly status?: TaskStatus | undefined;
}

/** Creates a UpdateTaskStatusRequest_TaskStatusUpdate. Omitted fields are absent or zero. */
export function makeUpdateTaskStatusRequest_TaskStatusUpdate(fields: Partial<UpdateTaskStatusRequest_TaskStatusUpdate> = {}): UpdateTaskStatusRequest_TaskStatusUpdate {
  return {
    taskId: "",
    ...fields,
  };
}

export interface UpdateTaskStatusResponse extends Extensible {
}

/** Creates a UpdateTaskStatusResponse. Omitted fields are absent or zero. */
export function makeUpdateTaskStatusResponse(fields: Partial<UpdateTaskStatusResponse> = {}): UpdateTaskStatusResponse {
  return {

    ...fields,
  };
}

export interface UpdateVolumeStatusRequest extends Extensible {
  readonly sessionId: string;
  readonly updates: readonly UpdateVolumeStatusRequest_VolumeStatusUpdate[];
}

/** Creates a UpdateVolumeStatusRequest. Omitted fields are absent or zero. */
export function makeUpdateVolumeStatusRequest(fields: Partial<UpdateVolumeStatusRequest> = {}): UpdateVolumeStatusRequest {
  return {
    sessionId: "",
    updates: NOTHING,
    ...fields,
  };
}

export interface UpdateVolumeStatusRequest_VolumeStatusUpdate extends Extensible {
  readonly id: string;
  readonly unpublished: boolean;
}

/** Creates a UpdateVolumeStatusRequest_VolumeStatusUpdate. Omitted fields are absent or zero. */
export function makeUpdateVolumeStatusRequest_VolumeStatusUpdate(fields: Partial<UpdateVolumeStatusRequest_VolumeStatusUpdate> = {}): UpdateVolumeStatusRequest_VolumeStatusUpdate {
  return {
    id: "",
    unpublished: false,
    ...fields,
  };
}

export interface UpdateVolumeStatusResponse extends Extensible {
}

/** Creates a UpdateVolumeStatusResponse. Omitted fields are absent or zero. */
export function makeUpdateVolumeStatusResponse(fields: Partial<UpdateVolumeStatusResponse> = {}): UpdateVolumeStatusResponse {
  return {

    ...fields,
  };
}

export interface TasksRequest extends Extensible {
  readonly sessionId: string;
}

/** Creates a TasksRequest. Omitted fields are absent or zero. */
export function makeTasksRequest(fields: Partial<TasksRequest> = {}): TasksRequest {
  return {
    sessionId: "",
    ...fields,
  };
}

export interface TasksMessage extends Extensible {
  readonly tasks: readonly Task[];
}

/** Creates a TasksMessage. Omitted fields are absent or zero. */
export function makeTasksMessage(fields: Partial<TasksMessage> = {}): TasksMessage {
  return {
    tasks: NOTHING,
    ...fields,
  };
}

export interface AssignmentsRequest extends Extensible {
  readonly sessionId: string;
}

/** Creates a AssignmentsRequest. Omitted fields are absent or zero. */
export function makeAssignmentsRequest(fields: Partial<AssignmentsRequest> = {}): AssignmentsRequest {
  return {
    sessionId: "",
    ...fields,
  };
}

export interface Assignment extends Extensible {
  readonly task?: Task | undefined;
  readonly secret?: Secret | undefined;
  readonly config?: Config | undefined;
  readonly volume?: VolumeAssignment | undefined;
}

/** Creates a Assignment. Omitted fields are absent or zero. */
export function makeAssignment(fields: Partial<Assignment> = {}): Assignment {
  return {

    ...fields,
  };
}

export interface AssignmentChange extends Extensible {
  readonly assignment?: Assignment | undefined;
  readonly action: AssignmentChange_AssignmentAction;
}

/** Creates a AssignmentChange. Omitted fields are absent or zero. */
export function makeAssignmentChange(fields: Partial<AssignmentChange> = {}): AssignmentChange {
  return {
    action: 0,
    ...fields,
  };
}

export const AssignmentChange_AssignmentAction = {
  UPDATE: 0,
  REMOVE: 1,
} as const;
export type AssignmentChange_AssignmentAction = (typeof AssignmentChange_AssignmentAction)[keyof typeof AssignmentChange_AssignmentAction];

export interface AssignmentsMessage extends Extensible {
  readonly type: AssignmentsMessage_Type;
  readonly appliesTo: string;
  readonly resultsIn: string;
  readonly changes: readonly AssignmentChange[];
}

/** Creates a AssignmentsMessage. Omitted fields are absent or zero. */
export function makeAssignmentsMessage(fields: Partial<AssignmentsMessage> = {}): AssignmentsMessage {
  return {
    type: 0,
    appliesTo: "",
    resultsIn: "",
    changes: NOTHING,
    ...fields,
  };
}

export const AssignmentsMessage_Type = {
  COMPLETE: 0,
  INCREMENTAL: 1,
} as const;
export type AssignmentsMessage_Type = (typeof AssignmentsMessage_Type)[keyof typeof AssignmentsMessage_Type];

export interface HealthCheckRequest extends Extensible {
  readonly service: string;
}

/** Creates a HealthCheckRequest. Omitted fields are absent or zero. */
export function makeHealthCheckRequest(fields: Partial<HealthCheckRequest> = {}): HealthCheckRequest {
  return {
    service: "",
    ...fields,
  };
}

export interface HealthCheckResponse extends Extensible {
  readonly status: HealthCheckResponse_ServingStatus;
}

/** Creates a HealthCheckResponse. Omitted fields are absent or zero. */
export function makeHealthCheckResponse(fields: Partial<HealthCheckResponse> = {}): HealthCheckResponse {
  return {
    status: 0,
    ...fields,
  };
}

export const HealthCheckResponse_ServingStatus = {
  UNKNOWN: 0,
  SERVING: 1,
  NOT_SERVING: 2,
} as const;
export type HealthCheckResponse_ServingStatus = (typeof HealthCheckResponse_ServingStatus)[keyof typeof HealthCheckResponse_ServingStatus];

export const LogStream = {
  LOG_STREAM_UNKNOWN: 0,
  LOG_STREAM_STDOUT: 1,
  LOG_STREAM_STDERR: 2,
} as const;
export type LogStream = (typeof LogStream)[keyof typeof LogStream];

export interface LogSubscriptionOptions extends Extensible {
  readonly streams: readonly LogStream[];
  readonly follow: boolean;
  readonly tail: number;
  readonly since?: Timestamp | undefined;
}

/** Creates a LogSubscriptionOptions. Omitted fields are absent or zero. */
export function makeLogSubscriptionOptions(fields: Partial<LogSubscriptionOptions> = {}): LogSubscriptionOptions {
  return {
    streams: NOTHING,
    follow: false,
    tail: 0,
    ...fields,
  };
}

export interface LogSelector extends Extensible {
  readonly serviceIds: readonly string[];
  readonly nodeIds: readonly string[];
  readonly taskIds: readonly string[];
}

/** Creates a LogSelector. Omitted fields are absent or zero. */
export function makeLogSelector(fields: Partial<LogSelector> = {}): LogSelector {
  return {
    serviceIds: NOTHING,
    nodeIds: NOTHING,
    taskIds: NOTHING,
    ...fields,
  };
}

export interface LogContext extends Extensible {
  readonly serviceId: string;
  readonly nodeId: string;
  readonly taskId: string;
}

/** Creates a LogContext. Omitted fields are absent or zero. */
export function makeLogContext(fields: Partial<LogContext> = {}): LogContext {
  return {
    serviceId: "",
    nodeId: "",
    taskId: "",
    ...fields,
  };
}

export interface LogAttr extends Extensible {
  readonly key: string;
  readonly value: string;
}

/** Creates a LogAttr. Omitted fields are absent or zero. */
export function makeLogAttr(fields: Partial<LogAttr> = {}): LogAttr {
  return {
    key: "",
    value: "",
    ...fields,
  };
}

export interface LogMessage extends Extensible {
  readonly context?: LogContext | undefined;
  readonly timestamp?: Timestamp | undefined;
  readonly stream: LogStream;
  readonly data: Uint8Array;
  readonly attrs: readonly LogAttr[];
}

/** Creates a LogMessage. Omitted fields are absent or zero. */
export function makeLogMessage(fields: Partial<LogMessage> = {}): LogMessage {
  return {
    stream: 0,
    data: NO_BYTES,
    attrs: NOTHING,
    ...fields,
  };
}

export interface SubscribeLogsRequest extends Extensible {
  readonly selector?: LogSelector | undefined;
  readonly options?: LogSubscriptionOptions | undefined;
}

/** Creates a SubscribeLogsRequest. Omitted fields are absent or zero. */
export function makeSubscribeLogsRequest(fields: Partial<SubscribeLogsRequest> = {}): SubscribeLogsRequest {
  return {

    ...fields,
  };
}

export interface SubscribeLogsMessage extends Extensible {
  readonly messages: readonly LogMessage[];
}

/** Creates a SubscribeLogsMessage. Omitted fields are absent or zero. */
export function makeSubscribeLogsMessage(fields: Partial<SubscribeLogsMessage> = {}): SubscribeLogsMessage {
  return {
    messages: NOTHING,
    ...fields,
  };
}

export interface ListenSubscriptionsRequest extends Extensible {
}

/** Creates a ListenSubscriptionsRequest. Omitted fields are absent or zero. */
export function makeListenSubscriptionsRequest(fields: Partial<ListenSubscriptionsRequest> = {}): ListenSubscriptionsRequest {
  return {

    ...fields,
  };
}

export interface SubscriptionMessage extends Extensible {
  readonly id: string;
  readonly selector?: LogSelector | undefined;
  readonly options?: LogSubscriptionOptions | undefined;
  readonly close: boolean;
}

/** Creates a SubscriptionMessage. Omitted fields are absent or zero. */
export function makeSubscriptionMessage(fields: Partial<SubscriptionMessage> = {}): SubscriptionMessage {
  return {
    id: "",
    close: false,
    ...fields,
  };
}

export interface PublishLogsMessage extends Extensible {
  readonly subscriptionId: string;
  readonly messages: readonly LogMessage[];
  readonly close: boolean;
}

/** Creates a PublishLogsMessage. Omitted fields are absent or zero. */
export function makePublishLogsMessage(fields: Partial<PublishLogsMessage> = {}): PublishLogsMessage {
  return {
    subscriptionId: "",
    messages: NOTHING,
    close: false,
    ...fields,
  };
}

export interface PublishLogsResponse extends Extensible {
}

/** Creates a PublishLogsResponse. Omitted fields are absent or zero. */
export function makePublishLogsResponse(fields: Partial<PublishLogsResponse> = {}): PublishLogsResponse {
  return {

    ...fields,
  };
}

export const StoreActionKind = {
  UNKNOWN: 0,
  STORE_ACTION_CREATE: 1,
  STORE_ACTION_UPDATE: 2,
  STORE_ACTION_REMOVE: 3,
} as const;
export type StoreActionKind = (typeof StoreActionKind)[keyof typeof StoreActionKind];

export interface RaftMember extends Extensible {
  readonly raftId: bigint;
  readonly nodeId: string;
  readonly addr: string;
  readonly status?: RaftMemberStatus | undefined;
}

/** Creates a RaftMember. Omitted fields are absent or zero. */
export function makeRaftMember(fields: Partial<RaftMember> = {}): RaftMember {
  return {
    raftId: 0n,
    nodeId: "",
    addr: "",
    ...fields,
  };
}

export interface JoinRequest extends Extensible {
  readonly addr: string;
}

/** Creates a JoinRequest. Omitted fields are absent or zero. */
export function makeJoinRequest(fields: Partial<JoinRequest> = {}): JoinRequest {
  return {
    addr: "",
    ...fields,
  };
}

export interface JoinResponse extends Extensible {
  readonly raftId: bigint;
  readonly members: readonly RaftMember[];
  readonly removedMembers: readonly bigint[];
}

/** Creates a JoinResponse. Omitted fields are absent or zero. */
export function makeJoinResponse(fields: Partial<JoinResponse> = {}): JoinResponse {
  return {
    raftId: 0n,
    members: NOTHING,
    removedMembers: NOTHING,
    ...fields,
  };
}

export interface LeaveRequest extends Extensible {
  readonly node?: RaftMember | undefined;
}

/** Creates a LeaveRequest. Omitted fields are absent or zero. */
export function makeLeaveRequest(fields: Partial<LeaveRequest> = {}): LeaveRequest {
  return {

    ...fields,
  };
}

export interface LeaveResponse extends Extensible {
}

/** Creates a LeaveResponse. Omitted fields are absent or zero. */
export function makeLeaveResponse(fields: Partial<LeaveResponse> = {}): LeaveResponse {
  return {

    ...fields,
  };
}

export interface ProcessRaftMessageRequest extends Extensible {
  readonly message?: RaftpbMessage | undefined;
}

/** Creates a ProcessRaftMessageRequest. Omitted fields are absent or zero. */
export function makeProcessRaftMessageRequest(fields: Partial<ProcessRaftMessageRequest> = {}): ProcessRaftMessageRequest {
  return {

    ...fields,
  };
}

export interface ProcessRaftMessageResponse extends Extensible {
}

/** Creates a ProcessRaftMessageResponse. Omitted fields are absent or zero. */
export function makeProcessRaftMessageResponse(fields: Partial<ProcessRaftMessageResponse> = {}): ProcessRaftMessageResponse {
  return {

    ...fields,
  };
}

export interface StreamRaftMessageRequest extends Extensible {
  readonly message?: RaftpbMessage | undefined;
}

/** Creates a StreamRaftMessageRequest. Omitted fields are absent or zero. */
export function makeStreamRaftMessageRequest(fields: Partial<StreamRaftMessageRequest> = {}): StreamRaftMessageRequest {
  return {

    ...fields,
  };
}

export interface StreamRaftMessageResponse extends Extensible {
}

/** Creates a StreamRaftMessageResponse. Omitted fields are absent or zero. */
export function makeStreamRaftMessageResponse(fields: Partial<StreamRaftMessageResponse> = {}): StreamRaftMessageResponse {
  return {

    ...fields,
  };
}

export interface ResolveAddressRequest extends Extensible {
  readonly raftId: bigint;
}

/** Creates a ResolveAddressRequest. Omitted fields are absent or zero. */
export function makeResolveAddressRequest(fields: Partial<ResolveAddressRequest> = {}): ResolveAddressRequest {
  return {
    raftId: 0n,
    ...fields,
  };
}

export interface ResolveAddressResponse extends Extensible {
  readonly addr: string;
}

/** Creates a ResolveAddressResponse. Omitted fields are absent or zero. */
export function makeResolveAddressResponse(fields: Partial<ResolveAddressResponse> = {}): ResolveAddressResponse {
  return {
    addr: "",
    ...fields,
  };
}

export interface InternalRaftRequest extends Extensible {
  readonly id: bigint;
  readonly action: readonly StoreAction[];
}

/** Creates a InternalRaftRequest. Omitted fields are absent or zero. */
export function makeInternalRaftRequest(fields: Partial<InternalRaftRequest> = {}): InternalRaftRequest {
  return {
    id: 0n,
    action: NOTHING,
    ...fields,
  };
}

export interface StoreAction extends Extensible {
  readonly action: StoreActionKind;
  readonly node?: Node | undefined;
  readonly service?: Service | undefined;
  readonly task?: Task | undefined;
  readonly network?: Network | undefined;
  readonly cluster?: Cluster | undefined;
  readonly secret?: Secret | undefined;
  readonly resource?: Resource | undefined;
  readonly extension?: Extension | undefined;
  readonly config?: Config | undefined;
  readonly volume?: Volume | undefined;
}

/** Creates a StoreAction. Omitted fields are absent or zero. */
export function makeStoreAction(fields: Partial<StoreAction> = {}): StoreAction {
  return {
    action: 0,
    ...fields,
  };
}

export interface AttachNetworkRequest extends Extensible {
  readonly config?: NetworkAttachmentConfig | undefined;
  readonly containerId: string;
}

/** Creates a AttachNetworkRequest. Omitted fields are absent or zero. */
export function makeAttachNetworkRequest(fields: Partial<AttachNetworkRequest> = {}): AttachNetworkRequest {
  return {
    containerId: "",
    ...fields,
  };
}

export interface AttachNetworkResponse extends Extensible {
  readonly attachmentId: string;
}

/** Creates a AttachNetworkResponse. Omitted fields are absent or zero. */
export function makeAttachNetworkResponse(fields: Partial<AttachNetworkResponse> = {}): AttachNetworkResponse {
  return {
    attachmentId: "",
    ...fields,
  };
}

export interface DetachNetworkRequest extends Extensible {
  readonly attachmentId: string;
}

/** Creates a DetachNetworkRequest. Omitted fields are absent or zero. */
export function makeDetachNetworkRequest(fields: Partial<DetachNetworkRequest> = {}): DetachNetworkRequest {
  return {
    attachmentId: "",
    ...fields,
  };
}

export interface DetachNetworkResponse extends Extensible {
}

/** Creates a DetachNetworkResponse. Omitted fields are absent or zero. */
export function makeDetachNetworkResponse(fields: Partial<DetachNetworkResponse> = {}): DetachNetworkResponse {
  return {

    ...fields,
  };
}

export interface StoreSnapshot extends Extensible {
  readonly nodes: readonly Node[];
  readonly services: readonly Service[];
  readonly networks: readonly Network[];
  readonly tasks: readonly Task[];
  readonly clusters: readonly Cluster[];
  readonly secrets: readonly Secret[];
  readonly resources: readonly Resource[];
  readonly extensions: readonly Extension[];
  readonly configs: readonly Config[];
  readonly volumes: readonly Volume[];
}

/** Creates a StoreSnapshot. Omitted fields are absent or zero. */
export function makeStoreSnapshot(fields: Partial<StoreSnapshot> = {}): StoreSnapshot {
  return {
    nodes: NOTHING,
    services: NOTHING,
    networks: NOTHING,
    tasks: NOTHING,
    clusters: NOTHING,
    secrets: NOTHING,
    resources: NOTHING,
    extensions: NOTHING,
    configs: NOTHING,
    volumes: NOTHING,
    ...fields,
  };
}

export interface ClusterSnapshot extends Extensible {
  readonly members: readonly RaftMember[];
  readonly removed: readonly bigint[];
}

/** Creates a ClusterSnapshot. Omitted fields are absent or zero. */
export function makeClusterSnapshot(fields: Partial<ClusterSnapshot> = {}): ClusterSnapshot {
  return {
    members: NOTHING,
    removed: NOTHING,
    ...fields,
  };
}

export interface Snapshot extends Extensible {
  readonly version: Snapshot_Version;
  readonly membership?: ClusterSnapshot | undefined;
  readonly store?: StoreSnapshot | undefined;
}

/** Creates a Snapshot. Omitted fields are absent or zero. */
export function makeSnapshot(fields: Partial<Snapshot> = {}): Snapshot {
  return {
    version: 0,
    ...fields,
  };
}

export const Snapshot_Version = {
  V0: 0,
} as const;
export type Snapshot_Version = (typeof Snapshot_Version)[keyof typeof Snapshot_Version];

export const WatchActionKind = {
  WATCH_ACTION_UNKNOWN: 0,
  WATCH_ACTION_CREATE: 1,
  WATCH_ACTION_UPDATE: 2,
  WATCH_ACTION_REMOVE: 4,
} as const;
export type WatchActionKind = (typeof WatchActionKind)[keyof typeof WatchActionKind];

export interface StoreObject extends Extensible {
  readonly node?: Node | undefined;
  readonly service?: Service | undefined;
  readonly network?: Network | undefined;
  readonly task?: Task | undefined;
  readonly cluster?: Cluster | undefined;
  readonly secret?: Secret | undefined;
  readonly resource?: Resource | undefined;
  readonly extension?: Extension | undefined;
  readonly config?: Config | undefined;
  readonly volume?: Volume | undefined;
}

/** Creates a StoreObject. Omitted fields are absent or zero. */
export function makeStoreObject(fields: Partial<StoreObject> = {}): StoreObject {
  return {

    ...fields,
  };
}

export interface SelectBySlot extends Extensible {
  readonly serviceId: string;
  readonly slot: number;
}

/** Creates a SelectBySlot. Omitted fields are absent or zero. */
export function makeSelectBySlot(fields: Partial<SelectBySlot> = {}): SelectBySlot {
  return {
    serviceId: "",
    slot: 0,
    ...fields,
  };
}

export interface SelectByCustom extends Extensible {
  readonly kind: string;
  readonly index: string;
  readonly value: string;
}

/** Creates a SelectByCustom. Omitted fields are absent or zero. */
export function makeSelectByCustom(fields: Partial<SelectByCustom> = {}): SelectByCustom {
  return {
    kind: "",
    index: "",
    value: "",
    ...fields,
  };
}

export interface SelectBy extends Extensible {
  readonly id?: string | undefined;
  readonly idPrefix?: string | undefined;
  readonly name?: string | undefined;
  readonly namePrefix?: string | undefined;
  readonly custom?: SelectByCustom | undefined;
  readonly customPrefix?: SelectByCustom | undefined;
  readonly serviceId?: string | undefined;
  readonly nodeId?: string | undefined;
  readonly slot?: SelectBySlot | undefined;
  readonly desiredState?: TaskState | undefined;
  readonly role?: NodeRole | undefined;
  readonly membership?: NodeSpec_Membership | undefined;
  readonly referencedNetworkId?: string | undefined;
  readonly referencedSecretId?: string | undefined;
  readonly referencedConfigId?: string | undefined;
  readonly kind?: string | undefined;
}

/** Creates a SelectBy. Omitted fields are absent or zero. */
export function makeSelectBy(fields: Partial<SelectBy> = {}): SelectBy {
  return {

    ...fields,
  };
}

export interface WatchRequest extends Extensible {
  readonly entries: readonly WatchRequest_WatchEntry[];
  readonly resumeFrom?: Version | undefined;
  readonly includeOldObject: boolean;
}

/** Creates a WatchRequest. Omitted fields are absent or zero. */
export function makeWatchRequest(fields: Partial<WatchRequest> = {}): WatchRequest {
  return {
    entries: NOTHING,
    includeOldObject: false,
    ...fields,
  };
}

export interface WatchRequest_WatchEntry extends Extensible {
  readonly kind: string;
  readonly action: WatchActionKind;
  readonly filters: readonly SelectBy[];
}

/** Creates a WatchRequest_WatchEntry. Omitted fields are absent or zero. */
export function makeWatchRequest_WatchEntry(fields: Partial<WatchRequest_WatchEntry> = {}): WatchRequest_WatchEntry {
  return {
    kind: "",
    action: 0,
    filters: NOTHING,
    ...fields,
  };
}

export interface WatchMessage extends Extensible {
  readonly events: readonly WatchMessage_Event[];
  readonly version?: Version | undefined;
}

/** Creates a WatchMessage. Omitted fields are absent or zero. */
export function makeWatchMessage(fields: Partial<WatchMessage> = {}): WatchMessage {
  return {
    events: NOTHING,
    ...fields,
  };
}

export interface WatchMessage_Event extends Extensible {
  readonly action: WatchActionKind;
  readonly object?: StoreObject | undefined;
  readonly oldObject?: StoreObject | undefined;
}

/** Creates a WatchMessage_Event. Omitted fields are absent or zero. */
export function makeWatchMessage_Event(fields: Partial<WatchMessage_Event> = {}): WatchMessage_Event {
  return {
    action: 0,
    ...fields,
  };
}

export interface Any extends Extensible {
  readonly typeUrl: string;
  readonly value: Uint8Array;
}

/** Creates a Any. Omitted fields are absent or zero. */
export function makeAny(fields: Partial<Any> = {}): Any {
  return {
    typeUrl: "",
    value: NO_BYTES,
    ...fields,
  };
}

export interface Duration extends Extensible {
  readonly seconds: number;
  readonly nanos: number;
}

/** Creates a Duration. Omitted fields are absent or zero. */
export function makeDuration(fields: Partial<Duration> = {}): Duration {
  return {
    seconds: 0,
    nanos: 0,
    ...fields,
  };
}

export interface Timestamp extends Extensible {
  readonly seconds: number;
  readonly nanos: number;
}

/** Creates a Timestamp. Omitted fields are absent or zero. */
export function makeTimestamp(fields: Partial<Timestamp> = {}): Timestamp {
  return {
    seconds: 0,
    nanos: 0,
    ...fields,
  };
}

export interface LibnetworkEndpointRecord extends Extensible {
  readonly name: string;
  readonly serviceName: string;
  readonly serviceId: string;
  readonly virtualIp: string;
  readonly endpointIp: string;
  readonly ingressPorts: readonly LibnetworkPortConfig[];
  readonly aliases: readonly string[];
  readonly taskAliases: readonly string[];
  readonly serviceDisabled: boolean;
}

/** Creates a LibnetworkEndpointRecord. Omitted fields are absent or zero. */
export function makeLibnetworkEndpointRecord(fields: Partial<LibnetworkEndpointRecord> = {}): LibnetworkEndpointRecord {
  return {
    name: "",
    serviceName: "",
    serviceId: "",
    virtualIp: "",
    endpointIp: "",
    ingressPorts: NOTHING,
    aliases: NOTHING,
    taskAliases: NOTHING,
    serviceDisabled: false,
    ...fields,
  };
}

export interface LibnetworkPortConfig extends Extensible {
  readonly protocol: LibnetworkPortConfig_Protocol;
  readonly targetPort: number;
  readonly publishedPort: number;
}

/** Creates a LibnetworkPortConfig. Omitted fields are absent or zero. */
export function makeLibnetworkPortConfig(fields: Partial<LibnetworkPortConfig> = {}): LibnetworkPortConfig {
  return {
    protocol: 0,
    targetPort: 0,
    publishedPort: 0,
    ...fields,
  };
}

export const LibnetworkPortConfig_Protocol = {
  TCP: 0,
  UDP: 1,
  SCTP: 2,
} as const;
export type LibnetworkPortConfig_Protocol = (typeof LibnetworkPortConfig_Protocol)[keyof typeof LibnetworkPortConfig_Protocol];

export interface LibnetworkPeerRecord extends Extensible {
  readonly endpointIp: string;
  readonly endpointMac: string;
  readonly tunnelEndpointIp: string;
}

/** Creates a LibnetworkPeerRecord. Omitted fields are absent or zero. */
export function makeLibnetworkPeerRecord(fields: Partial<LibnetworkPeerRecord> = {}): LibnetworkPeerRecord {
  return {
    endpointIp: "",
    endpointMac: "",
    tunnelEndpointIp: "",
    ...fields,
  };
}

export interface NetworkdbGossipMessage extends Extensible {
  readonly type: NetworkdbGossipMessage_Type;
  readonly data: Uint8Array;
}

/** Creates a NetworkdbGossipMessage. Omitted fields are absent or zero. */
export function makeNetworkdbGossipMessage(fields: Partial<NetworkdbGossipMessage> = {}): NetworkdbGossipMessage {
  return {
    type: 0,
    data: NO_BYTES,
    ...fields,
  };
}

export const NetworkdbGossipMessage_Type = {
  INVALID: 0,
  NETWORK_EVENT: 1,
  TABLE_EVENT: 2,
  PUSH_PULL: 3,
  BULK_SYNC: 4,
  COMPOUND: 5,
  NODE_EVENT: 6,
} as const;
export type NetworkdbGossipMessage_Type = (typeof NetworkdbGossipMessage_Type)[keyof typeof NetworkdbGossipMessage_Type];

export interface NetworkdbNodeEvent extends Extensible {
  readonly type: NetworkdbNodeEvent_Type;
  readonly lTime: number;
  readonly nodeName: string;
}

/** Creates a NetworkdbNodeEvent. Omitted fields are absent or zero. */
export function makeNetworkdbNodeEvent(fields: Partial<NetworkdbNodeEvent> = {}): NetworkdbNodeEvent {
  return {
    type: 0,
    lTime: 0,
    nodeName: "",
    ...fields,
  };
}

export const NetworkdbNodeEvent_Type = {
  INVALID: 0,
  JOIN: 1,
  LEAVE: 2,
} as const;
export type NetworkdbNodeEvent_Type = (typeof NetworkdbNodeEvent_Type)[keyof typeof NetworkdbNodeEvent_Type];

export interface NetworkdbNetworkEvent extends Extensible {
  readonly type: NetworkdbNetworkEvent_Type;
  readonly lTime: number;
  readonly nodeName: string;
  readonly networkId: string;
}

/** Creates a NetworkdbNetworkEvent. Omitted fields are absent or zero. */
export function makeNetworkdbNetworkEvent(fields: Partial<NetworkdbNetworkEvent> = {}): NetworkdbNetworkEvent {
  return {
    type: 0,
    lTime: 0,
    nodeName: "",
    networkId: "",
    ...fields,
  };
}

export const NetworkdbNetworkEvent_Type = {
  INVALID: 0,
  JOIN: 1,
  LEAVE: 2,
} as const;
export type NetworkdbNetworkEvent_Type = (typeof NetworkdbNetworkEvent_Type)[keyof typeof NetworkdbNetworkEvent_Type];

export interface NetworkdbNetworkEntry extends Extensible {
  readonly networkId: string;
  readonly lTime: number;
  readonly nodeName: string;
  readonly leaving: boolean;
}

/** Creates a NetworkdbNetworkEntry. Omitted fields are absent or zero. */
export function makeNetworkdbNetworkEntry(fields: Partial<NetworkdbNetworkEntry> = {}): NetworkdbNetworkEntry {
  return {
    networkId: "",
    lTime: 0,
    nodeName: "",
    leaving: false,
    ...fields,
  };
}

export interface NetworkdbNetworkPushPull extends Extensible {
  readonly lTime: number;
  readonly networks: readonly NetworkdbNetworkEntry[];
  readonly nodeName: string;
}

/** Creates a NetworkdbNetworkPushPull. Omitted fields are absent or zero. */
export function makeNetworkdbNetworkPushPull(fields: Partial<NetworkdbNetworkPushPull> = {}): NetworkdbNetworkPushPull {
  return {
    lTime: 0,
    networks: NOTHING,
    nodeName: "",
    ...fields,
  };
}

export interface NetworkdbCompoundMessage extends Extensible {
  readonly messages: readonly NetworkdbCompoundMessage_SimpleMessage[];
}

/** Creates a NetworkdbCompoundMessage. Omitted fields are absent or zero. */
export function makeNetworkdbCompoundMessage(fields: Partial<NetworkdbCompoundMessage> = {}): NetworkdbCompoundMessage {
  return {
    messages: NOTHING,
    ...fields,
  };
}

export interface NetworkdbCompoundMessage_SimpleMessage extends Extensible {
  readonly payload: Uint8Array;
}

/** Creates a NetworkdbCompoundMessage_SimpleMessage. Omitted fields are absent or zero. */
export function makeNetworkdbCompoundMessage_SimpleMessage(fields: Partial<NetworkdbCompoundMessage_SimpleMessage> = {}): NetworkdbCompoundMessage_SimpleMessage {
  return {
    payload: NO_BYTES,
    ...fields,
  };
}

export interface NetworkdbTableEvent extends Extensible {
  readonly type: NetworkdbTableEvent_Type;
  readonly lTime: number;
  readonly nodeName: string;
  readonly networkId: string;
  readonly tableName: string;
  readonly key: string;
  readonly value: Uint8Array;
  readonly residualReapTime: number;
}

/** Creates a NetworkdbTableEvent. Omitted fields are absent or zero. */
export function makeNetworkdbTableEvent(fields: Partial<NetworkdbTableEvent> = {}): NetworkdbTableEvent {
  return {
    type: 0,
    lTime: 0,
    nodeName: "",
    networkId: "",
    tableName: "",
    key: "",
    value: NO_BYTES,
    residualReapTime: 0,
    ...fields,
  };
}

export const NetworkdbTableEvent_Type = {
  INVALID: 0,
  CREATE: 1,
  UPDATE: 2,
  DELETE: 3,
} as const;
export type NetworkdbTableEvent_Type = (typeof NetworkdbTableEvent_Type)[keyof typeof NetworkdbTableEvent_Type];

export interface NetworkdbBulkSyncMessage extends Extensible {
  readonly lTime: number;
  readonly unsolicited: boolean;
  readonly nodeName: string;
  readonly networks: readonly string[];
  readonly payload: Uint8Array;
}

/** Creates a NetworkdbBulkSyncMessage. Omitted fields are absent or zero. */
export function makeNetworkdbBulkSyncMessage(fields: Partial<NetworkdbBulkSyncMessage> = {}): NetworkdbBulkSyncMessage {
  return {
    lTime: 0,
    unsolicited: false,
    nodeName: "",
    networks: NOTHING,
    payload: NO_BYTES,
    ...fields,
  };
}

export const RaftpbEntryType = {
  EntryNormal: 0,
  EntryConfChange: 1,
  EntryConfChangeV2: 2,
} as const;
export type RaftpbEntryType = (typeof RaftpbEntryType)[keyof typeof RaftpbEntryType];

export const RaftpbMessageType = {
  MsgHup: 0,
  MsgBeat: 1,
  MsgProp: 2,
  MsgApp: 3,
  MsgAppResp: 4,
  MsgVote: 5,
  MsgVoteResp: 6,
  MsgSnap: 7,
  MsgHeartbeat: 8,
  MsgHeartbeatResp: 9,
  MsgUnreachable: 10,
  MsgSnapStatus: 11,
  MsgCheckQuorum: 12,
  MsgTransferLeader: 13,
  MsgTimeoutNow: 14,
  MsgReadIndex: 15,
  MsgReadIndexResp: 16,
  MsgPreVote: 17,
  MsgPreVoteResp: 18,
  MsgStorageAppend: 19,
  MsgStorageAppendResp: 20,
  MsgStorageApply: 21,
  MsgStorageApplyResp: 22,
  MsgForgetLeader: 23,
} as const;
export type RaftpbMessageType = (typeof RaftpbMessageType)[keyof typeof RaftpbMessageType];

export const RaftpbConfChangeTransition = {
  ConfChangeTransitionAuto: 0,
  ConfChangeTransitionJointImplicit: 1,
  ConfChangeTransitionJointExplicit: 2,
} as const;
export type RaftpbConfChangeTransition = (typeof RaftpbConfChangeTransition)[keyof typeof RaftpbConfChangeTransition];

export const RaftpbConfChangeType = {
  ConfChangeAddNode: 0,
  ConfChangeRemoveNode: 1,
  ConfChangeUpdateNode: 2,
  ConfChangeAddLearnerNode: 3,
} as const;
export type RaftpbConfChangeType = (typeof RaftpbConfChangeType)[keyof typeof RaftpbConfChangeType];

export interface RaftpbEntry extends Extensible {
  readonly term: number;
  readonly index: number;
  readonly type: RaftpbEntryType;
  readonly data: Uint8Array;
}

/** Creates a RaftpbEntry. Omitted fields are absent or zero. */
export function makeRaftpbEntry(fields: Partial<RaftpbEntry> = {}): RaftpbEntry {
  return {
    term: 0,
    index: 0,
    type: 0,
    data: NO_BYTES,
    ...fields,
  };
}

export interface RaftpbSnapshotMetadata extends Extensible {
  readonly confState?: RaftpbConfState | undefined;
  readonly index: number;
  readonly term: number;
}

/** Creates a RaftpbSnapshotMetadata. Omitted fields are absent or zero. */
export function makeRaftpbSnapshotMetadata(fields: Partial<RaftpbSnapshotMetadata> = {}): RaftpbSnapshotMetadata {
  return {
    index: 0,
    term: 0,
    ...fields,
  };
}

export interface RaftpbSnapshot extends Extensible {
  readonly data: Uint8Array;
  readonly metadata?: RaftpbSnapshotMetadata | undefined;
}

/** Creates a RaftpbSnapshot. Omitted fields are absent or zero. */
export function makeRaftpbSnapshot(fields: Partial<RaftpbSnapshot> = {}): RaftpbSnapshot {
  return {
    data: NO_BYTES,
    ...fields,
  };
}

export interface RaftpbMessage extends Extensible {
  readonly type: RaftpbMessageType;
  readonly to: bigint;
  readonly from: bigint;
  readonly term: number;
  readonly logTerm: number;
  readonly index: number;
  readonly entries: readonly RaftpbEntry[];
  readonly commit: number;
  readonly vote: bigint;
  readonly snapshot?: RaftpbSnapshot | undefined;
  readonly reject: boolean;
  readonly rejectHint: number;
  readonly context: Uint8Array;
  readonly responses: readonly RaftpbMessage[];
}

/** Creates a RaftpbMessage. Omitted fields are absent or zero. */
export function makeRaftpbMessage(fields: Partial<RaftpbMessage> = {}): RaftpbMessage {
  return {
    type: 0,
    to: 0n,
    from: 0n,
    term: 0,
    logTerm: 0,
    index: 0,
    entries: NOTHING,
    commit: 0,
    vote: 0n,
    reject: false,
    rejectHint: 0,
    context: NO_BYTES,
    responses: NOTHING,
    ...fields,
  };
}

export interface RaftpbHardState extends Extensible {
  readonly term: number;
  readonly vote: bigint;
  readonly commit: number;
}

/** Creates a RaftpbHardState. Omitted fields are absent or zero. */
export function makeRaftpbHardState(fields: Partial<RaftpbHardState> = {}): RaftpbHardState {
  return {
    term: 0,
    vote: 0n,
    commit: 0,
    ...fields,
  };
}

export interface RaftpbConfState extends Extensible {
  readonly voters: readonly bigint[];
  readonly learners: readonly bigint[];
  readonly votersOutgoing: readonly bigint[];
  readonly learnersNext: readonly bigint[];
  readonly autoLeave: boolean;
}

/** Creates a RaftpbConfState. Omitted fields are absent or zero. */
export function makeRaftpbConfState(fields: Partial<RaftpbConfState> = {}): RaftpbConfState {
  return {
    voters: NOTHING,
    learners: NOTHING,
    votersOutgoing: NOTHING,
    learnersNext: NOTHING,
    autoLeave: false,
    ...fields,
  };
}

export interface RaftpbConfChange extends Extensible {
  readonly type: RaftpbConfChangeType;
  readonly nodeId: bigint;
  readonly context: Uint8Array;
  readonly id: bigint;
}

/** Creates a RaftpbConfChange. Omitted fields are absent or zero. */
export function makeRaftpbConfChange(fields: Partial<RaftpbConfChange> = {}): RaftpbConfChange {
  return {
    type: 0,
    nodeId: 0n,
    context: NO_BYTES,
    id: 0n,
    ...fields,
  };
}

export interface RaftpbConfChangeSingle extends Extensible {
  readonly type: RaftpbConfChangeType;
  readonly nodeId: bigint;
}

/** Creates a RaftpbConfChangeSingle. Omitted fields are absent or zero. */
export function makeRaftpbConfChangeSingle(fields: Partial<RaftpbConfChangeSingle> = {}): RaftpbConfChangeSingle {
  return {
    type: 0,
    nodeId: 0n,
    ...fields,
  };
}

export interface RaftpbConfChangeV2 extends Extensible {
  readonly transition: RaftpbConfChangeTransition;
  readonly changes: readonly RaftpbConfChangeSingle[];
  readonly context: Uint8Array;
}

/** Creates a RaftpbConfChangeV2. Omitted fields are absent or zero. */
export function makeRaftpbConfChangeV2(fields: Partial<RaftpbConfChangeV2> = {}): RaftpbConfChangeV2 {
  return {
    transition: 0,
    changes: NOTHING,
    context: NO_BYTES,
    ...fields,
  };
}

// Values of omitted required fields. They are omitted again when encoded.
export const EMPTY_VERSION: Version = Object.freeze(makeVersion());
export const EMPTY_META: Meta = Object.freeze(makeMeta());
export const EMPTY_ANNOTATIONS: Annotations = Object.freeze(makeAnnotations());
export const EMPTY_NODE_SPEC: NodeSpec = Object.freeze(makeNodeSpec());
export const EMPTY_NODE_STATUS: NodeStatus = Object.freeze(makeNodeStatus());
export const EMPTY_TASK_SPEC: TaskSpec = Object.freeze(makeTaskSpec());
export const EMPTY_SERVICE_SPEC: ServiceSpec = Object.freeze(makeServiceSpec());
export const EMPTY_TASK_STATUS: TaskStatus = Object.freeze(makeTaskStatus());
export const EMPTY_NETWORK_SPEC: NetworkSpec = Object.freeze(makeNetworkSpec());
export const EMPTY_NETWORK: Network = Object.freeze(makeNetwork());
export const EMPTY_CLUSTER_SPEC: ClusterSpec = Object.freeze(makeClusterSpec());
export const EMPTY_SECRET_SPEC: SecretSpec = Object.freeze(makeSecretSpec());
export const EMPTY_CONFIG_SPEC: ConfigSpec = Object.freeze(makeConfigSpec());
export const EMPTY_VOLUME_SPEC: VolumeSpec = Object.freeze(makeVolumeSpec());
