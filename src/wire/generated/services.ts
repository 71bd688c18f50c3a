// Generated from proto/ by tools/protos.ts (npm run protos). Do not edit.
import type * as model from "../../model/generated/types.ts";
import { NodeRole } from "../../model/generated/types.ts";
import type { ClientStreamMethod, ServerStreamMethod, UnaryMethod } from "../../system/rpc.ts";
import * as codecs from "./codecs.ts";

export const AgentsService = {
  AnnounceStop: {
    path: "/skein.v1.Agents/AnnounceStop",
    kind: "unary",
    request: codecs.AnnounceStopRequestCodec,
    response: codecs.AnnounceStopResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.AnnounceStopRequest, model.AnnounceStopResponse>,
  ReportCopy: {
    path: "/skein.v1.Agents/ReportCopy",
    kind: "unary",
    request: codecs.ReportCopyRequestCodec,
    response: codecs.ReportCopyResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ReportCopyRequest, model.ReportCopyResponse>,
  SyncPulls: {
    path: "/skein.v1.Agents/SyncPulls",
    kind: "unary",
    request: codecs.SyncPullsRequestCodec,
    response: codecs.SyncPullsResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.SyncPullsRequest, model.SyncPullsResponse>,
  RenewLeases: {
    path: "/skein.v1.Agents/RenewLeases",
    kind: "unary",
    request: codecs.RenewLeasesRequestCodec,
    response: codecs.RenewLeasesResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RenewLeasesRequest, model.RenewLeasesResponse>,
} as const;

export const AdoptionService = {
  Survey: {
    path: "/skein.v1.Adoption/Survey",
    kind: "unary",
    request: codecs.SurveyRequestCodec,
    response: codecs.SurveyResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.SurveyRequest, model.SurveyResponse>,
  Invite: {
    path: "/skein.v1.Adoption/Invite",
    kind: "unary",
    request: codecs.InviteRequestCodec,
    response: codecs.InviteResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.InviteRequest, model.InviteResponse>,
} as const;

export const AlertsService = {
  Get: {
    path: "/skein.v1.Alerts/Get",
    kind: "unary",
    request: codecs.AlertsRequestCodec,
    response: codecs.AlertStatusCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.AlertsRequest, model.AlertStatus>,
  Set: {
    path: "/skein.v1.Alerts/Set",
    kind: "unary",
    request: codecs.AlertTargetsCodec,
    response: codecs.AlertStatusCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.AlertTargets, model.AlertStatus>,
  Test: {
    path: "/skein.v1.Alerts/Test",
    kind: "unary",
    request: codecs.AlertsRequestCodec,
    response: codecs.AlertStatusCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.AlertsRequest, model.AlertStatus>,
  Remove: {
    path: "/skein.v1.Alerts/Remove",
    kind: "unary",
    request: codecs.RemoveAlertsRequestCodec,
    response: codecs.AlertStatusCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RemoveAlertsRequest, model.AlertStatus>,
  Send: {
    path: "/skein.v1.Alerts/Send",
    kind: "unary",
    request: codecs.AlertRequestCodec,
    response: codecs.AlertOutcomeCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.AlertRequest, model.AlertOutcome>,
} as const;

export const BackupsService = {
  Enable: {
    path: "/skein.v1.Backups/Enable",
    kind: "unary",
    request: codecs.EnableBackupsRequestCodec,
    response: codecs.BackupOverviewCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.EnableBackupsRequest, model.BackupOverview>,
  Disable: {
    path: "/skein.v1.Backups/Disable",
    kind: "unary",
    request: codecs.BackupSelectionCodec,
    response: codecs.BackupOverviewCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.BackupSelection, model.BackupOverview>,
  List: {
    path: "/skein.v1.Backups/List",
    kind: "unary",
    request: codecs.BackupSelectionCodec,
    response: codecs.BackupOverviewCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.BackupSelection, model.BackupOverview>,
  Snapshots: {
    path: "/skein.v1.Backups/Snapshots",
    kind: "unary",
    request: codecs.BackupSelectionCodec,
    response: codecs.BackupSnapshotsCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.BackupSelection, model.BackupSnapshots>,
  Run: {
    path: "/skein.v1.Backups/Run",
    kind: "serverStream",
    request: codecs.BackupSelectionCodec,
    response: codecs.BackupProgressCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.BackupSelection, model.BackupProgress>,
  Restore: {
    path: "/skein.v1.Backups/Restore",
    kind: "serverStream",
    request: codecs.RestoreVolumesRequestCodec,
    response: codecs.RestoreProgressCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.RestoreVolumesRequest, model.RestoreProgress>,
  Verify: {
    path: "/skein.v1.Backups/Verify",
    kind: "serverStream",
    request: codecs.BackupSelectionCodec,
    response: codecs.BackupProgressCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.BackupSelection, model.BackupProgress>,
} as const;

export const AutoscalingService = {
  ReportLoad: {
    path: "/skein.v1.Autoscaling/ReportLoad",
    kind: "unary",
    request: codecs.UsageReportCodec,
    response: codecs.ReportLoadResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.UsageReport, model.ReportLoadResponse>,
} as const;

export const RebalancingService = {
  Plan: {
    path: "/skein.v1.Rebalancing/Plan",
    kind: "unary",
    request: codecs.RebalanceQueryCodec,
    response: codecs.RebalancePlanCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RebalanceQuery, model.RebalancePlan>,
  SetRequested: {
    path: "/skein.v1.Rebalancing/SetRequested",
    kind: "unary",
    request: codecs.SetRebalanceRequestCodec,
    response: codecs.SetRebalanceResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.SetRebalanceRequest, model.SetRebalanceResponse>,
  GetStatus: {
    path: "/skein.v1.Rebalancing/GetStatus",
    kind: "unary",
    request: codecs.RebalanceQueryCodec,
    response: codecs.RebalanceStatusCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RebalanceQuery, model.RebalanceStatus>,
} as const;

export const UsageService = {
  Report: {
    path: "/skein.v1.Usage/Report",
    kind: "unary",
    request: codecs.UsageReportCodec,
    response: codecs.UsageTotalsCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.UsageReport, model.UsageTotals>,
  GetReport: {
    path: "/skein.v1.Usage/GetReport",
    kind: "unary",
    request: codecs.GetUsageReportRequestCodec,
    response: codecs.UsageReportCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.GetUsageReportRequest, model.UsageReport>,
} as const;

export const SiteCertificatesService = {
  List: {
    path: "/skein.v1.SiteCertificates/List",
    kind: "unary",
    request: codecs.ListCertificatesRequestCodec,
    response: codecs.ListCertificatesResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListCertificatesRequest, model.ListCertificatesResponse>,
  Add: {
    path: "/skein.v1.SiteCertificates/Add",
    kind: "unary",
    request: codecs.AddCertificateRequestCodec,
    response: codecs.CertificateSummaryCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.AddCertificateRequest, model.CertificateSummary>,
  Remove: {
    path: "/skein.v1.SiteCertificates/Remove",
    kind: "unary",
    request: codecs.CertificateReferenceCodec,
    response: codecs.CertificateResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.CertificateReference, model.CertificateResponse>,
  Renew: {
    path: "/skein.v1.SiteCertificates/Renew",
    kind: "unary",
    request: codecs.CertificateReferenceCodec,
    response: codecs.CertificateResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.CertificateReference, model.CertificateResponse>,
  Root: {
    path: "/skein.v1.SiteCertificates/Root",
    kind: "unary",
    request: codecs.SiteRootRequestCodec,
    response: codecs.SiteRootResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.SiteRootRequest, model.SiteRootResponse>,
} as const;

export const ChangesService = {
  Plan: {
    path: "/skein.v1.Changes/Plan",
    kind: "unary",
    request: codecs.PlanRequestCodec,
    response: codecs.ChangePlanCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.PlanRequest, model.ChangePlan>,
  ListRevisions: {
    path: "/skein.v1.Changes/ListRevisions",
    kind: "unary",
    request: codecs.RolloutRequestCodec,
    response: codecs.RevisionListCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RolloutRequest, model.RevisionList>,
  ListDataUses: {
    path: "/skein.v1.Changes/ListDataUses",
    kind: "unary",
    request: codecs.DataUsesRequestCodec,
    response: codecs.DataUseListCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.DataUsesRequest, model.DataUseList>,
  Restore: {
    path: "/skein.v1.Changes/Restore",
    kind: "unary",
    request: codecs.RestoreRevisionRequestCodec,
    response: codecs.RestoreRevisionResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RestoreRevisionRequest, model.RestoreRevisionResponse>,
  Promote: {
    path: "/skein.v1.Changes/Promote",
    kind: "unary",
    request: codecs.RolloutRequestCodec,
    response: codecs.RolloutResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RolloutRequest, model.RolloutResponse>,
} as const;

export const StacksService = {
  Check: {
    path: "/skein.v1.Stacks/Check",
    kind: "unary",
    request: codecs.CheckStackRequestCodec,
    response: codecs.CheckStackResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.CheckStackRequest, model.CheckStackResponse>,
} as const;

export const VolumesService = {
  Report: {
    path: "/skein.v1.Volumes/Report",
    kind: "unary",
    request: codecs.VolumeInventoryCodec,
    response: codecs.ReportVolumesResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.VolumeInventory, model.ReportVolumesResponse>,
  List: {
    path: "/skein.v1.Volumes/List",
    kind: "unary",
    request: codecs.ListVolumeSummariesRequestCodec,
    response: codecs.ListVolumeSummariesResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListVolumeSummariesRequest, model.ListVolumeSummariesResponse>,
  Locate: {
    path: "/skein.v1.Volumes/Locate",
    kind: "unary",
    request: codecs.LocateVolumesRequestCodec,
    response: codecs.ListVolumeSummariesResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.LocateVolumesRequest, model.ListVolumeSummariesResponse>,
  ConfirmHome: {
    path: "/skein.v1.Volumes/ConfirmHome",
    kind: "unary",
    request: codecs.ConfirmHomeRequestCodec,
    response: codecs.ConfirmHomeResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ConfirmHomeRequest, model.ConfirmHomeResponse>,
  HandOver: {
    path: "/skein.v1.Volumes/HandOver",
    kind: "unary",
    request: codecs.HandOverRequestCodec,
    response: codecs.HandOverResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.HandOverRequest, model.HandOverResponse>,
  ConfirmWrites: {
    path: "/skein.v1.Volumes/ConfirmWrites",
    kind: "unary",
    request: codecs.ConfirmWritesRequestCodec,
    response: codecs.ConfirmWritesResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ConfirmWritesRequest, model.ConfirmWritesResponse>,
  SetHome: {
    path: "/skein.v1.Volumes/SetHome",
    kind: "unary",
    request: codecs.SetVolumeHomeRequestCodec,
    response: codecs.VolumeSummaryCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.SetVolumeHomeRequest, model.VolumeSummary>,
  StartPulls: {
    path: "/skein.v1.Volumes/StartPulls",
    kind: "unary",
    request: codecs.PlannedPullsCodec,
    response: codecs.PlannedPullsCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.PlannedPulls, model.PlannedPulls>,
  Measure: {
    path: "/skein.v1.Volumes/Measure",
    kind: "unary",
    request: codecs.MeasureVolumesRequestCodec,
    response: codecs.MeasureVolumesResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.MeasureVolumesRequest, model.MeasureVolumesResponse>,
  ListPoints: {
    path: "/skein.v1.Volumes/ListPoints",
    kind: "unary",
    request: codecs.ListPointsRequestCodec,
    response: codecs.ListPointsResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListPointsRequest, model.ListPointsResponse>,
  Remove: {
    path: "/skein.v1.Volumes/Remove",
    kind: "unary",
    request: codecs.RemoveVolumeCopiesRequestCodec,
    response: codecs.RemoveVolumeCopiesResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RemoveVolumeCopiesRequest, model.RemoveVolumeCopiesResponse>,
  ListLeftovers: {
    path: "/skein.v1.Volumes/ListLeftovers",
    kind: "unary",
    request: codecs.ListLeftoversRequestCodec,
    response: codecs.ListLeftoversResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListLeftoversRequest, model.ListLeftoversResponse>,
  RemoveLeftover: {
    path: "/skein.v1.Volumes/RemoveLeftover",
    kind: "unary",
    request: codecs.RemoveLeftoverRequestCodec,
    response: codecs.LeftoverCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RemoveLeftoverRequest, model.Leftover>,
  Move: {
    path: "/skein.v1.Volumes/Move",
    kind: "serverStream",
    request: codecs.MoveVolumeRequestCodec,
    response: codecs.VolumeProgressCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.MoveVolumeRequest, model.VolumeProgress>,
  Copy: {
    path: "/skein.v1.Volumes/Copy",
    kind: "serverStream",
    request: codecs.CopyVolumeRequestCodec,
    response: codecs.VolumeProgressCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.CopyVolumeRequest, model.VolumeProgress>,
  Convert: {
    path: "/skein.v1.Volumes/Convert",
    kind: "serverStream",
    request: codecs.ConvertRequestCodec,
    response: codecs.ConversionCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.ConvertRequest, model.Conversion>,
  Drain: {
    path: "/skein.v1.Volumes/Drain",
    kind: "serverStream",
    request: codecs.DrainVolumesRequestCodec,
    response: codecs.VolumeProgressCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.DrainVolumesRequest, model.VolumeProgress>,
  FailOver: {
    path: "/skein.v1.Volumes/FailOver",
    kind: "unary",
    request: codecs.FailOverVolumeRequestCodec,
    response: codecs.VolumeSummaryCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.FailOverVolumeRequest, model.VolumeSummary>,
  UseCopy: {
    path: "/skein.v1.Volumes/UseCopy",
    kind: "unary",
    request: codecs.UseCopyRequestCodec,
    response: codecs.VolumeSummaryCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.UseCopyRequest, model.VolumeSummary>,
  Export: {
    path: "/skein.v1.Volumes/Export",
    kind: "serverStream",
    request: codecs.ExportVolumeRequestCodec,
    response: codecs.VolumeChunkCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.ExportVolumeRequest, model.VolumeChunk>,
  Import: {
    path: "/skein.v1.Volumes/Import",
    kind: "clientStream",
    request: codecs.ImportVolumeRequestCodec,
    response: codecs.VolumeSummaryCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies ClientStreamMethod<model.ImportVolumeRequest, model.VolumeSummary>,
} as const;

export const VolumeOrdersService = {
  Listen: {
    path: "/skein.v1.VolumeOrders/Listen",
    kind: "serverStream",
    request: codecs.ListenVolumeOrdersRequestCodec,
    response: codecs.VolumeOrderCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.ListenVolumeOrdersRequest, model.VolumeOrder>,
  Fetch: {
    path: "/skein.v1.VolumeOrders/Fetch",
    kind: "serverStream",
    request: codecs.FetchVolumeRequestCodec,
    response: codecs.VolumeChunkCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.FetchVolumeRequest, model.VolumeChunk>,
  Reply: {
    path: "/skein.v1.VolumeOrders/Reply",
    kind: "clientStream",
    request: codecs.VolumeReplyCodec,
    response: codecs.VolumeReplyEndCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies ClientStreamMethod<model.VolumeReply, model.VolumeReplyEnd>,
} as const;

export const DirectLinksService = {
  Push: {
    path: "/skein.v1.DirectLinks/Push",
    kind: "clientStream",
    request: codecs.DirectLinkRequestCodec,
    response: codecs.VolumeReplyEndCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies ClientStreamMethod<model.DirectLinkRequest, model.VolumeReplyEnd>,
  Pull: {
    path: "/skein.v1.DirectLinks/Pull",
    kind: "serverStream",
    request: codecs.DirectLinkRequestCodec,
    response: codecs.DirectFrameCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.DirectLinkRequest, model.DirectFrame>,
} as const;

export const EntryService = {
  GetStatus: {
    path: "/skein.v1.Entry/GetStatus",
    kind: "unary",
    request: codecs.GetEntryStatusRequestCodec,
    response: codecs.EntryStatusCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.GetEntryStatusRequest, model.EntryStatus>,
  Adopt: {
    path: "/skein.v1.Entry/Adopt",
    kind: "unary",
    request: codecs.GetEntryStatusRequestCodec,
    response: codecs.EntryStatusCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.GetEntryStatusRequest, model.EntryStatus>,
} as const;

export const ExplanationsService = {
  Explain: {
    path: "/skein.v1.Explanations/Explain",
    kind: "unary",
    request: codecs.ExplainRequestCodec,
    response: codecs.ExplainResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ExplainRequest, model.ExplainResponse>,
} as const;

export const HistoryService = {
  WatchFiles: {
    path: "/skein.v1.History/WatchFiles",
    kind: "serverStream",
    request: codecs.WatchHistoryRequestCodec,
    response: codecs.HistoryFileListCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.WatchHistoryRequest, model.HistoryFileList>,
  ReadFile: {
    path: "/skein.v1.History/ReadFile",
    kind: "unary",
    request: codecs.ReadHistoryRequestCodec,
    response: codecs.HistoryBlocksCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ReadHistoryRequest, model.HistoryBlocks>,
  PurgeLogs: {
    path: "/skein.v1.History/PurgeLogs",
    kind: "unary",
    request: codecs.LogPurgeCodec,
    response: codecs.LogPurgeCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.LogPurge, model.LogPurge>,
} as const;

export const ImagesService = {
  List: {
    path: "/skein.v1.Images/List",
    kind: "unary",
    request: codecs.ListImagesRequestCodec,
    response: codecs.ListImagesResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListImagesRequest, model.ListImagesResponse>,
  BeginPush: {
    path: "/skein.v1.Images/BeginPush",
    kind: "unary",
    request: codecs.ImagePushCodec,
    response: codecs.ImageResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ImagePush, model.ImageResponse>,
  CommitPush: {
    path: "/skein.v1.Images/CommitPush",
    kind: "unary",
    request: codecs.CommitPushRequestCodec,
    response: codecs.ImageResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.CommitPushRequest, model.ImageResponse>,
  AbortPush: {
    path: "/skein.v1.Images/AbortPush",
    kind: "unary",
    request: codecs.PushIdCodec,
    response: codecs.ImageResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.PushId, model.ImageResponse>,
  Remove: {
    path: "/skein.v1.Images/Remove",
    kind: "unary",
    request: codecs.RemoveImageRequestCodec,
    response: codecs.ImageResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RemoveImageRequest, model.ImageResponse>,
  Report: {
    path: "/skein.v1.Images/Report",
    kind: "unary",
    request: codecs.ImageHoldingsCodec,
    response: codecs.ImageResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ImageHoldings, model.ImageResponse>,
} as const;

export const BlobsService = {
  Stat: {
    path: "/skein.v1.Blobs/Stat",
    kind: "unary",
    request: codecs.BlobRequestCodec,
    response: codecs.ImageBlobCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.BlobRequest, model.ImageBlob>,
  Read: {
    path: "/skein.v1.Blobs/Read",
    kind: "serverStream",
    request: codecs.BlobRequestCodec,
    response: codecs.BlobChunkCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.BlobRequest, model.BlobChunk>,
  Replicate: {
    path: "/skein.v1.Blobs/Replicate",
    kind: "serverStream",
    request: codecs.PushIdCodec,
    response: codecs.ReplicationProgressCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.PushId, model.ReplicationProgress>,
  Needed: {
    path: "/skein.v1.Blobs/Needed",
    kind: "unary",
    request: codecs.ImageKeysCodec,
    response: codecs.ImageKeysCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ImageKeys, model.ImageKeys>,
  Known: {
    path: "/skein.v1.Blobs/Known",
    kind: "unary",
    request: codecs.ImageKeysCodec,
    response: codecs.ImageKeysCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ImageKeys, model.ImageKeys>,
} as const;

export const KeptImagesService = {
  List: {
    path: "/skein.v1.KeptImages/List",
    kind: "unary",
    request: codecs.ListImagesRequestCodec,
    response: codecs.KeptImageListCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListImagesRequest, model.KeptImageList>,
  Record: {
    path: "/skein.v1.KeptImages/Record",
    kind: "unary",
    request: codecs.KeptImageCodec,
    response: codecs.ImageResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.KeptImage, model.ImageResponse>,
  RecordMissing: {
    path: "/skein.v1.KeptImages/RecordMissing",
    kind: "unary",
    request: codecs.MissingImagesCodec,
    response: codecs.ImageResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.MissingImages, model.ImageResponse>,
  CheckTag: {
    path: "/skein.v1.KeptImages/CheckTag",
    kind: "unary",
    request: codecs.CheckTagRequestCodec,
    response: codecs.TagCheckCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.CheckTagRequest, model.TagCheck>,
} as const;

export const ImageCopiesService = {
  Find: {
    path: "/skein.v1.ImageCopies/Find",
    kind: "unary",
    request: codecs.ServiceImageCodec,
    response: codecs.ServiceImageCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ServiceImage, model.ServiceImage>,
  Sync: {
    path: "/skein.v1.ImageCopies/Sync",
    kind: "unary",
    request: codecs.MissingImagesCodec,
    response: codecs.ServiceImagesCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.MissingImages, model.ServiceImages>,
} as const;

export const JobsService = {
  List: {
    path: "/skein.v1.Jobs/List",
    kind: "unary",
    request: codecs.ListJobsRequestCodec,
    response: codecs.ListJobsResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListJobsRequest, model.ListJobsResponse>,
  Run: {
    path: "/skein.v1.Jobs/Run",
    kind: "unary",
    request: codecs.RunJobRequestCodec,
    response: codecs.RunJobResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RunJobRequest, model.RunJobResponse>,
  Renew: {
    path: "/skein.v1.Jobs/Renew",
    kind: "unary",
    request: codecs.RenewJobRequestCodec,
    response: codecs.OneOffLeaseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RenewJobRequest, model.OneOffLease>,
} as const;

export const OverlaysService = {
  Watch: {
    path: "/skein.v1.Overlays/Watch",
    kind: "serverStream",
    request: codecs.WatchOverlaysRequestCodec,
    response: codecs.OverlayChangeCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.WatchOverlaysRequest, model.OverlayChange>,
  Applied: {
    path: "/skein.v1.Overlays/Applied",
    kind: "unary",
    request: codecs.OverlaysAppliedRequestCodec,
    response: codecs.OverlaysAppliedResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.OverlaysAppliedRequest, model.OverlaysAppliedResponse>,
  Checked: {
    path: "/skein.v1.Overlays/Checked",
    kind: "unary",
    request: codecs.NetworkCheckedRequestCodec,
    response: codecs.NetworkCheckedResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.NetworkCheckedRequest, model.NetworkCheckedResponse>,
  Check: {
    path: "/skein.v1.Overlays/Check",
    kind: "unary",
    request: codecs.CheckNetworkRequestCodec,
    response: codecs.CheckNetworkResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.CheckNetworkRequest, model.CheckNetworkResponse>,
  FindListeners: {
    path: "/skein.v1.Overlays/FindListeners",
    kind: "unary",
    request: codecs.FindListenersRequestCodec,
    response: codecs.FindListenersResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.FindListenersRequest, model.FindListenersResponse>,
} as const;

export const PassagesService = {
  Listen: {
    path: "/skein.v1.Passages/Listen",
    kind: "serverStream",
    request: codecs.ListenPassagesRequestCodec,
    response: codecs.PassageCallCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.ListenPassagesRequest, model.PassageCall>,
  Receive: {
    path: "/skein.v1.Passages/Receive",
    kind: "serverStream",
    request: codecs.ReceivePassageRequestCodec,
    response: codecs.PassageBytesCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.ReceivePassageRequest, model.PassageBytes>,
  Answer: {
    path: "/skein.v1.Passages/Answer",
    kind: "clientStream",
    request: codecs.PassageBytesCodec,
    response: codecs.PassageEndCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies ClientStreamMethod<model.PassageBytes, model.PassageEnd>,
  Open: {
    path: "/skein.v1.Passages/Open",
    kind: "serverStream",
    request: codecs.OpenPassageRequestCodec,
    response: codecs.PassageBytesCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.OpenPassageRequest, model.PassageBytes>,
  Send: {
    path: "/skein.v1.Passages/Send",
    kind: "clientStream",
    request: codecs.PassageBytesCodec,
    response: codecs.PassageEndCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies ClientStreamMethod<model.PassageBytes, model.PassageEnd>,
} as const;

export const ProjectsService = {
  List: {
    path: "/skein.v1.Projects/List",
    kind: "unary",
    request: codecs.ListProjectsRequestCodec,
    response: codecs.ListProjectsResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListProjectsRequest, model.ListProjectsResponse>,
  Lock: {
    path: "/skein.v1.Projects/Lock",
    kind: "unary",
    request: codecs.LockProjectRequestCodec,
    response: codecs.LockProjectResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.LockProjectRequest, model.LockProjectResponse>,
  Update: {
    path: "/skein.v1.Projects/Update",
    kind: "unary",
    request: codecs.UpdateProjectRequestCodec,
    response: codecs.UpdateProjectResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.UpdateProjectRequest, model.UpdateProjectResponse>,
  GetRelease: {
    path: "/skein.v1.Projects/GetRelease",
    kind: "unary",
    request: codecs.GetReleaseRequestCodec,
    response: codecs.ReleaseContentsCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.GetReleaseRequest, model.ReleaseContents>,
  TakePoint: {
    path: "/skein.v1.Projects/TakePoint",
    kind: "unary",
    request: codecs.TakeProjectPointRequestCodec,
    response: codecs.ProjectDataCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.TakeProjectPointRequest, model.ProjectData>,
  AwaitStandbys: {
    path: "/skein.v1.Projects/AwaitStandbys",
    kind: "unary",
    request: codecs.ListProjectsRequestCodec,
    response: codecs.ProjectDataCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListProjectsRequest, model.ProjectData>,
  Rewind: {
    path: "/skein.v1.Projects/Rewind",
    kind: "unary",
    request: codecs.RewindProjectRequestCodec,
    response: codecs.ProjectDataCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RewindProjectRequest, model.ProjectData>,
  BeginCutover: {
    path: "/skein.v1.Projects/BeginCutover",
    kind: "unary",
    request: codecs.CutoverCodec,
    response: codecs.UpdateProjectResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.Cutover, model.UpdateProjectResponse>,
  GetCutover: {
    path: "/skein.v1.Projects/GetCutover",
    kind: "unary",
    request: codecs.ListProjectsRequestCodec,
    response: codecs.CutoverCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListProjectsRequest, model.Cutover>,
} as const;

export const ProxyService = {
  GetStatus: {
    path: "/skein.v1.Proxy/GetStatus",
    kind: "unary",
    request: codecs.ProxyStatusRequestCodec,
    response: codecs.ProxyStatusCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ProxyStatusRequest, model.ProxyStatus>,
  WatchSites: {
    path: "/skein.v1.Proxy/WatchSites",
    kind: "serverStream",
    request: codecs.WatchSitesRequestCodec,
    response: codecs.SiteStatesCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.WatchSitesRequest, model.SiteStates>,
} as const;

export const TakeoverService = {
  View: {
    path: "/skein.v1.Takeover/View",
    kind: "unary",
    request: codecs.TakeoverViewRequestCodec,
    response: codecs.TakeoverAnswerCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.TakeoverViewRequest, model.TakeoverAnswer>,
  Plan: {
    path: "/skein.v1.Takeover/Plan",
    kind: "unary",
    request: codecs.TakeoverPlanRequestCodec,
    response: codecs.TakeoverAnswerCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.TakeoverPlanRequest, model.TakeoverAnswer>,
  Hold: {
    path: "/skein.v1.Takeover/Hold",
    kind: "unary",
    request: codecs.TakeoverHoldRequestCodec,
    response: codecs.TakeoverAnswerCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.TakeoverHoldRequest, model.TakeoverAnswer>,
} as const;

export const TokensService = {
  Create: {
    path: "/skein.v1.Tokens/Create",
    kind: "unary",
    request: codecs.CreateTokenRequestCodec,
    response: codecs.CreateTokenResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.CreateTokenRequest, model.CreateTokenResponse>,
  CreateWithPatterns: {
    path: "/skein.v1.Tokens/CreateWithPatterns",
    kind: "unary",
    request: codecs.CreateTokenRequestCodec,
    response: codecs.CreateTokenResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.CreateTokenRequest, model.CreateTokenResponse>,
  List: {
    path: "/skein.v1.Tokens/List",
    kind: "unary",
    request: codecs.ListTokensRequestCodec,
    response: codecs.ListTokensResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListTokensRequest, model.ListTokensResponse>,
  Revoke: {
    path: "/skein.v1.Tokens/Revoke",
    kind: "unary",
    request: codecs.RevokeTokenRequestCodec,
    response: codecs.RevokeTokenResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RevokeTokenRequest, model.RevokeTokenResponse>,
  Root: {
    path: "/skein.v1.Tokens/Root",
    kind: "unary",
    request: codecs.ApiRootRequestCodec,
    response: codecs.ApiRootResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ApiRootRequest, model.ApiRootResponse>,
} as const;

export const DeployersService = {
  FindOwnTask: {
    path: "/skein.v1.Deployers/FindOwnTask",
    kind: "unary",
    request: codecs.FindOwnTaskRequestCodec,
    response: codecs.FindOwnTaskResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.FindOwnTaskRequest, model.FindOwnTaskResponse>,
  Review: {
    path: "/skein.v1.Deployers/Review",
    kind: "unary",
    request: codecs.CheckStackRequestCodec,
    response: codecs.CheckStackResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.CheckStackRequest, model.CheckStackResponse>,
} as const;

export const RaftTransportService = {
  Carry: {
    path: "/skein.v1.RaftTransport/Carry",
    kind: "clientStream",
    request: codecs.RaftFrameCodec,
    response: codecs.RaftFramesCarriedCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies ClientStreamMethod<model.RaftFrame, model.RaftFramesCarried>,
  Probe: {
    path: "/skein.v1.RaftTransport/Probe",
    kind: "unary",
    request: codecs.RaftProbeCodec,
    response: codecs.RaftProbeAnswerCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RaftProbe, model.RaftProbeAnswer>,
  CompareEpochs: {
    path: "/skein.v1.RaftTransport/CompareEpochs",
    kind: "unary",
    request: codecs.RaftEpochCodec,
    response: codecs.RaftEpochCodec,
    authorized: "anyone",
  } satisfies UnaryMethod<model.RaftEpoch, model.RaftEpoch>,
  ExchangeAddresses: {
    path: "/skein.v1.RaftTransport/ExchangeAddresses",
    kind: "unary",
    request: codecs.RaftAddressesCodec,
    response: codecs.RaftAddressesCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RaftAddresses, model.RaftAddresses>,
} as const;

export const CAService = {
  GetRootCACertificate: {
    path: "/docker.swarmkit.v1.CA/GetRootCACertificate",
    kind: "unary",
    request: codecs.GetRootCACertificateRequestCodec,
    response: codecs.GetRootCACertificateResponseCodec,
    authorized: "anyone",
  } satisfies UnaryMethod<model.GetRootCACertificateRequest, model.GetRootCACertificateResponse>,
  GetUnlockKey: {
    path: "/docker.swarmkit.v1.CA/GetUnlockKey",
    kind: "unary",
    request: codecs.GetUnlockKeyRequestCodec,
    response: codecs.GetUnlockKeyResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.GetUnlockKeyRequest, model.GetUnlockKeyResponse>,
} as const;

export const NodeCAService = {
  IssueNodeCertificate: {
    path: "/docker.swarmkit.v1.NodeCA/IssueNodeCertificate",
    kind: "unary",
    request: codecs.IssueNodeCertificateRequestCodec,
    response: codecs.IssueNodeCertificateResponseCodec,
    authorized: "anyone",
  } satisfies UnaryMethod<model.IssueNodeCertificateRequest, model.IssueNodeCertificateResponse>,
  NodeCertificateStatus: {
    path: "/docker.swarmkit.v1.NodeCA/NodeCertificateStatus",
    kind: "unary",
    request: codecs.NodeCertificateStatusRequestCodec,
    response: codecs.NodeCertificateStatusResponseCodec,
    authorized: "anyone",
  } satisfies UnaryMethod<model.NodeCertificateStatusRequest, model.NodeCertificateStatusResponse>,
} as const;

export const ControlService = {
  GetNode: {
    path: "/docker.swarmkit.v1.Control/GetNode",
    kind: "unary",
    request: codecs.GetNodeRequestCodec,
    response: codecs.GetNodeResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.GetNodeRequest, model.GetNodeResponse>,
  ListNodes: {
    path: "/docker.swarmkit.v1.Control/ListNodes",
    kind: "unary",
    request: codecs.ListNodesRequestCodec,
    response: codecs.ListNodesResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListNodesRequest, model.ListNodesResponse>,
  UpdateNode: {
    path: "/docker.swarmkit.v1.Control/UpdateNode",
    kind: "unary",
    request: codecs.UpdateNodeRequestCodec,
    response: codecs.UpdateNodeResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.UpdateNodeRequest, model.UpdateNodeResponse>,
  RemoveNode: {
    path: "/docker.swarmkit.v1.Control/RemoveNode",
    kind: "unary",
    request: codecs.RemoveNodeRequestCodec,
    response: codecs.RemoveNodeResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RemoveNodeRequest, model.RemoveNodeResponse>,
  GetTask: {
    path: "/docker.swarmkit.v1.Control/GetTask",
    kind: "unary",
    request: codecs.GetTaskRequestCodec,
    response: codecs.GetTaskResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.GetTaskRequest, model.GetTaskResponse>,
  ListTasks: {
    path: "/docker.swarmkit.v1.Control/ListTasks",
    kind: "unary",
    request: codecs.ListTasksRequestCodec,
    response: codecs.ListTasksResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListTasksRequest, model.ListTasksResponse>,
  RemoveTask: {
    path: "/docker.swarmkit.v1.Control/RemoveTask",
    kind: "unary",
    request: codecs.RemoveTaskRequestCodec,
    response: codecs.RemoveTaskResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RemoveTaskRequest, model.RemoveTaskResponse>,
  GetService: {
    path: "/docker.swarmkit.v1.Control/GetService",
    kind: "unary",
    request: codecs.GetServiceRequestCodec,
    response: codecs.GetServiceResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.GetServiceRequest, model.GetServiceResponse>,
  ListServices: {
    path: "/docker.swarmkit.v1.Control/ListServices",
    kind: "unary",
    request: codecs.ListServicesRequestCodec,
    response: codecs.ListServicesResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListServicesRequest, model.ListServicesResponse>,
  CreateService: {
    path: "/docker.swarmkit.v1.Control/CreateService",
    kind: "unary",
    request: codecs.CreateServiceRequestCodec,
    response: codecs.CreateServiceResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.CreateServiceRequest, model.CreateServiceResponse>,
  UpdateService: {
    path: "/docker.swarmkit.v1.Control/UpdateService",
    kind: "unary",
    request: codecs.UpdateServiceRequestCodec,
    response: codecs.UpdateServiceResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.UpdateServiceRequest, model.UpdateServiceResponse>,
  RemoveService: {
    path: "/docker.swarmkit.v1.Control/RemoveService",
    kind: "unary",
    request: codecs.RemoveServiceRequestCodec,
    response: codecs.RemoveServiceResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RemoveServiceRequest, model.RemoveServiceResponse>,
  ListServiceStatuses: {
    path: "/docker.swarmkit.v1.Control/ListServiceStatuses",
    kind: "unary",
    request: codecs.ListServiceStatusesRequestCodec,
    response: codecs.ListServiceStatusesResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListServiceStatusesRequest, model.ListServiceStatusesResponse>,
  GetNetwork: {
    path: "/docker.swarmkit.v1.Control/GetNetwork",
    kind: "unary",
    request: codecs.GetNetworkRequestCodec,
    response: codecs.GetNetworkResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.GetNetworkRequest, model.GetNetworkResponse>,
  ListNetworks: {
    path: "/docker.swarmkit.v1.Control/ListNetworks",
    kind: "unary",
    request: codecs.ListNetworksRequestCodec,
    response: codecs.ListNetworksResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListNetworksRequest, model.ListNetworksResponse>,
  CreateNetwork: {
    path: "/docker.swarmkit.v1.Control/CreateNetwork",
    kind: "unary",
    request: codecs.CreateNetworkRequestCodec,
    response: codecs.CreateNetworkResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.CreateNetworkRequest, model.CreateNetworkResponse>,
  RemoveNetwork: {
    path: "/docker.swarmkit.v1.Control/RemoveNetwork",
    kind: "unary",
    request: codecs.RemoveNetworkRequestCodec,
    response: codecs.RemoveNetworkResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RemoveNetworkRequest, model.RemoveNetworkResponse>,
  GetCluster: {
    path: "/docker.swarmkit.v1.Control/GetCluster",
    kind: "unary",
    request: codecs.GetClusterRequestCodec,
    response: codecs.GetClusterResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.GetClusterRequest, model.GetClusterResponse>,
  ListClusters: {
    path: "/docker.swarmkit.v1.Control/ListClusters",
    kind: "unary",
    request: codecs.ListClustersRequestCodec,
    response: codecs.ListClustersResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListClustersRequest, model.ListClustersResponse>,
  UpdateCluster: {
    path: "/docker.swarmkit.v1.Control/UpdateCluster",
    kind: "unary",
    request: codecs.UpdateClusterRequestCodec,
    response: codecs.UpdateClusterResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.UpdateClusterRequest, model.UpdateClusterResponse>,
  GetSecret: {
    path: "/docker.swarmkit.v1.Control/GetSecret",
    kind: "unary",
    request: codecs.GetSecretRequestCodec,
    response: codecs.GetSecretResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.GetSecretRequest, model.GetSecretResponse>,
  UpdateSecret: {
    path: "/docker.swarmkit.v1.Control/UpdateSecret",
    kind: "unary",
    request: codecs.UpdateSecretRequestCodec,
    response: codecs.UpdateSecretResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.UpdateSecretRequest, model.UpdateSecretResponse>,
  ListSecrets: {
    path: "/docker.swarmkit.v1.Control/ListSecrets",
    kind: "unary",
    request: codecs.ListSecretsRequestCodec,
    response: codecs.ListSecretsResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListSecretsRequest, model.ListSecretsResponse>,
  CreateSecret: {
    path: "/docker.swarmkit.v1.Control/CreateSecret",
    kind: "unary",
    request: codecs.CreateSecretRequestCodec,
    response: codecs.CreateSecretResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.CreateSecretRequest, model.CreateSecretResponse>,
  RemoveSecret: {
    path: "/docker.swarmkit.v1.Control/RemoveSecret",
    kind: "unary",
    request: codecs.RemoveSecretRequestCodec,
    response: codecs.RemoveSecretResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RemoveSecretRequest, model.RemoveSecretResponse>,
  GetConfig: {
    path: "/docker.swarmkit.v1.Control/GetConfig",
    kind: "unary",
    request: codecs.GetConfigRequestCodec,
    response: codecs.GetConfigResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.GetConfigRequest, model.GetConfigResponse>,
  UpdateConfig: {
    path: "/docker.swarmkit.v1.Control/UpdateConfig",
    kind: "unary",
    request: codecs.UpdateConfigRequestCodec,
    response: codecs.UpdateConfigResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.UpdateConfigRequest, model.UpdateConfigResponse>,
  ListConfigs: {
    path: "/docker.swarmkit.v1.Control/ListConfigs",
    kind: "unary",
    request: codecs.ListConfigsRequestCodec,
    response: codecs.ListConfigsResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListConfigsRequest, model.ListConfigsResponse>,
  CreateConfig: {
    path: "/docker.swarmkit.v1.Control/CreateConfig",
    kind: "unary",
    request: codecs.CreateConfigRequestCodec,
    response: codecs.CreateConfigResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.CreateConfigRequest, model.CreateConfigResponse>,
  RemoveConfig: {
    path: "/docker.swarmkit.v1.Control/RemoveConfig",
    kind: "unary",
    request: codecs.RemoveConfigRequestCodec,
    response: codecs.RemoveConfigResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RemoveConfigRequest, model.RemoveConfigResponse>,
  GetExtension: {
    path: "/docker.swarmkit.v1.Control/GetExtension",
    kind: "unary",
    request: codecs.GetExtensionRequestCodec,
    response: codecs.GetExtensionResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.GetExtensionRequest, model.GetExtensionResponse>,
  CreateExtension: {
    path: "/docker.swarmkit.v1.Control/CreateExtension",
    kind: "unary",
    request: codecs.CreateExtensionRequestCodec,
    response: codecs.CreateExtensionResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.CreateExtensionRequest, model.CreateExtensionResponse>,
  RemoveExtension: {
    path: "/docker.swarmkit.v1.Control/RemoveExtension",
    kind: "unary",
    request: codecs.RemoveExtensionRequestCodec,
    response: codecs.RemoveExtensionResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RemoveExtensionRequest, model.RemoveExtensionResponse>,
  GetResource: {
    path: "/docker.swarmkit.v1.Control/GetResource",
    kind: "unary",
    request: codecs.GetResourceRequestCodec,
    response: codecs.GetResourceResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.GetResourceRequest, model.GetResourceResponse>,
  UpdateResource: {
    path: "/docker.swarmkit.v1.Control/UpdateResource",
    kind: "unary",
    request: codecs.UpdateResourceRequestCodec,
    response: codecs.UpdateResourceResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.UpdateResourceRequest, model.UpdateResourceResponse>,
  ListResources: {
    path: "/docker.swarmkit.v1.Control/ListResources",
    kind: "unary",
    request: codecs.ListResourcesRequestCodec,
    response: codecs.ListResourcesResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListResourcesRequest, model.ListResourcesResponse>,
  CreateResource: {
    path: "/docker.swarmkit.v1.Control/CreateResource",
    kind: "unary",
    request: codecs.CreateResourceRequestCodec,
    response: codecs.CreateResourceResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.CreateResourceRequest, model.CreateResourceResponse>,
  RemoveResource: {
    path: "/docker.swarmkit.v1.Control/RemoveResource",
    kind: "unary",
    request: codecs.RemoveResourceRequestCodec,
    response: codecs.RemoveResourceResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RemoveResourceRequest, model.RemoveResourceResponse>,
  CreateVolume: {
    path: "/docker.swarmkit.v1.Control/CreateVolume",
    kind: "unary",
    request: codecs.CreateVolumeRequestCodec,
    response: codecs.CreateVolumeResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.CreateVolumeRequest, model.CreateVolumeResponse>,
  GetVolume: {
    path: "/docker.swarmkit.v1.Control/GetVolume",
    kind: "unary",
    request: codecs.GetVolumeRequestCodec,
    response: codecs.GetVolumeResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.GetVolumeRequest, model.GetVolumeResponse>,
  UpdateVolume: {
    path: "/docker.swarmkit.v1.Control/UpdateVolume",
    kind: "unary",
    request: codecs.UpdateVolumeRequestCodec,
    response: codecs.UpdateVolumeResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.UpdateVolumeRequest, model.UpdateVolumeResponse>,
  ListVolumes: {
    path: "/docker.swarmkit.v1.Control/ListVolumes",
    kind: "unary",
    request: codecs.ListVolumesRequestCodec,
    response: codecs.ListVolumesResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ListVolumesRequest, model.ListVolumesResponse>,
  RemoveVolume: {
    path: "/docker.swarmkit.v1.Control/RemoveVolume",
    kind: "unary",
    request: codecs.RemoveVolumeRequestCodec,
    response: codecs.RemoveVolumeResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.RemoveVolumeRequest, model.RemoveVolumeResponse>,
} as const;

export const DispatcherService = {
  Session: {
    path: "/docker.swarmkit.v1.Dispatcher/Session",
    kind: "serverStream",
    request: codecs.SessionRequestCodec,
    response: codecs.SessionMessageCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.SessionRequest, model.SessionMessage>,
  Heartbeat: {
    path: "/docker.swarmkit.v1.Dispatcher/Heartbeat",
    kind: "unary",
    request: codecs.HeartbeatRequestCodec,
    response: codecs.HeartbeatResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.HeartbeatRequest, model.HeartbeatResponse>,
  UpdateTaskStatus: {
    path: "/docker.swarmkit.v1.Dispatcher/UpdateTaskStatus",
    kind: "unary",
    request: codecs.UpdateTaskStatusRequestCodec,
    response: codecs.UpdateTaskStatusResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.UpdateTaskStatusRequest, model.UpdateTaskStatusResponse>,
  UpdateVolumeStatus: {
    path: "/docker.swarmkit.v1.Dispatcher/UpdateVolumeStatus",
    kind: "unary",
    request: codecs.UpdateVolumeStatusRequestCodec,
    response: codecs.UpdateVolumeStatusResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.UpdateVolumeStatusRequest, model.UpdateVolumeStatusResponse>,
  Tasks: {
    path: "/docker.swarmkit.v1.Dispatcher/Tasks",
    kind: "serverStream",
    request: codecs.TasksRequestCodec,
    response: codecs.TasksMessageCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.TasksRequest, model.TasksMessage>,
  Assignments: {
    path: "/docker.swarmkit.v1.Dispatcher/Assignments",
    kind: "serverStream",
    request: codecs.AssignmentsRequestCodec,
    response: codecs.AssignmentsMessageCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.AssignmentsRequest, model.AssignmentsMessage>,
} as const;

export const HealthService = {
  Check: {
    path: "/docker.swarmkit.v1.Health/Check",
    kind: "unary",
    request: codecs.HealthCheckRequestCodec,
    response: codecs.HealthCheckResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.HealthCheckRequest, model.HealthCheckResponse>,
} as const;

export const LogsService = {
  SubscribeLogs: {
    path: "/docker.swarmkit.v1.Logs/SubscribeLogs",
    kind: "serverStream",
    request: codecs.SubscribeLogsRequestCodec,
    response: codecs.SubscribeLogsMessageCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.SubscribeLogsRequest, model.SubscribeLogsMessage>,
} as const;

export const LogBrokerService = {
  ListenSubscriptions: {
    path: "/docker.swarmkit.v1.LogBroker/ListenSubscriptions",
    kind: "serverStream",
    request: codecs.ListenSubscriptionsRequestCodec,
    response: codecs.SubscriptionMessageCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.ListenSubscriptionsRequest, model.SubscriptionMessage>,
  PublishLogs: {
    path: "/docker.swarmkit.v1.LogBroker/PublishLogs",
    kind: "clientStream",
    request: codecs.PublishLogsMessageCodec,
    response: codecs.PublishLogsResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies ClientStreamMethod<model.PublishLogsMessage, model.PublishLogsResponse>,
} as const;

export const RaftService = {
  ProcessRaftMessage: {
    path: "/docker.swarmkit.v1.Raft/ProcessRaftMessage",
    kind: "unary",
    request: codecs.ProcessRaftMessageRequestCodec,
    response: codecs.ProcessRaftMessageResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ProcessRaftMessageRequest, model.ProcessRaftMessageResponse>,
  StreamRaftMessage: {
    path: "/docker.swarmkit.v1.Raft/StreamRaftMessage",
    kind: "clientStream",
    request: codecs.StreamRaftMessageRequestCodec,
    response: codecs.StreamRaftMessageResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies ClientStreamMethod<model.StreamRaftMessageRequest, model.StreamRaftMessageResponse>,
  ResolveAddress: {
    path: "/docker.swarmkit.v1.Raft/ResolveAddress",
    kind: "unary",
    request: codecs.ResolveAddressRequestCodec,
    response: codecs.ResolveAddressResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.ResolveAddressRequest, model.ResolveAddressResponse>,
} as const;

export const RaftMembershipService = {
  Join: {
    path: "/docker.swarmkit.v1.RaftMembership/Join",
    kind: "unary",
    request: codecs.JoinRequestCodec,
    response: codecs.JoinResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.JoinRequest, model.JoinResponse>,
  Leave: {
    path: "/docker.swarmkit.v1.RaftMembership/Leave",
    kind: "unary",
    request: codecs.LeaveRequestCodec,
    response: codecs.LeaveResponseCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies UnaryMethod<model.LeaveRequest, model.LeaveResponse>,
} as const;

export const ResourceAllocatorService = {
  AttachNetwork: {
    path: "/docker.swarmkit.v1.ResourceAllocator/AttachNetwork",
    kind: "unary",
    request: codecs.AttachNetworkRequestCodec,
    response: codecs.AttachNetworkResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.AttachNetworkRequest, model.AttachNetworkResponse>,
  DetachNetwork: {
    path: "/docker.swarmkit.v1.ResourceAllocator/DetachNetwork",
    kind: "unary",
    request: codecs.DetachNetworkRequestCodec,
    response: codecs.DetachNetworkResponseCodec,
    authorized: [NodeRole.WORKER, NodeRole.MANAGER],
  } satisfies UnaryMethod<model.DetachNetworkRequest, model.DetachNetworkResponse>,
} as const;

export const WatchService = {
  Watch: {
    path: "/docker.swarmkit.v1.Watch/Watch",
    kind: "serverStream",
    request: codecs.WatchRequestCodec,
    response: codecs.WatchMessageCodec,
    authorized: [NodeRole.MANAGER],
  } satisfies ServerStreamMethod<model.WatchRequest, model.WatchMessage>,
} as const;
