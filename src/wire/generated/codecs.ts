// Generated from proto/ by tools/protos.ts (npm run protos). Do not edit.
import type { Reader, Writer } from "protobufjs/minimal.js";
import * as model from "../../model/generated/types.ts";
import type { Codec } from "../../system/rpc.ts";
import * as rt from "../runtime.ts";

export function writeRenewLeasesRequest(w: Writer, m: model.RenewLeasesRequest): Writer {
  for (const item of m.claims) {
    w.uint32(10);
    writeLeaseClaim(w.fork(), item).ldelim();
  }
  for (const item of m.releasedTaskIds) {
    w.uint32(18);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRenewLeasesRequest(r: Reader, end: number, depth: number): model.RenewLeasesRequest {
  rt.checkDepth(depth);
  let claims: model.RenewLeasesRequest["claims"] = rt.NOTHING;
  let releasedTaskIds: model.RenewLeasesRequest["releasedTaskIds"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (claims = rt.grown(claims)).push(readLeaseClaim(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (releasedTaskIds = rt.grown(releasedTaskIds)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    claims,
    releasedTaskIds,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RenewLeasesRequestCodec: Codec<model.RenewLeasesRequest> = rt.codec("RenewLeasesRequest", writeRenewLeasesRequest, readRenewLeasesRequest);

export function writeLeaseClaim(w: Writer, m: model.LeaseClaim): Writer {
  if (m.taskId !== "") {
    w.uint32(10);
    w.string(m.taskId);
  }
  if (m.isHeld) {
    w.uint32(16);
    w.bool(m.isHeld);
  }
  if (m.isGated) {
    w.uint32(24);
    w.bool(m.isGated);
  }
  if (m.heldMs !== 0) {
    w.uint32(32);
    rt.writeInt64(w, m.heldMs);
  }
  if (m.isStopping) {
    w.uint32(40);
    w.bool(m.isStopping);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLeaseClaim(r: Reader, end: number, depth: number): model.LeaseClaim {
  rt.checkDepth(depth);
  let taskId: model.LeaseClaim["taskId"] = "";
  let isHeld: model.LeaseClaim["isHeld"] = false;
  let isGated: model.LeaseClaim["isGated"] = false;
  let heldMs: model.LeaseClaim["heldMs"] = 0;
  let isStopping: model.LeaseClaim["isStopping"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        taskId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        isHeld = r.bool();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        isGated = r.bool();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        heldMs = rt.readUint64(r);
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        isStopping = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    taskId,
    isHeld,
    isGated,
    heldMs,
    isStopping,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LeaseClaimCodec: Codec<model.LeaseClaim> = rt.codec("LeaseClaim", writeLeaseClaim, readLeaseClaim);

export function writeRenewLeasesResponse(w: Writer, m: model.RenewLeasesResponse): Writer {
  for (const item of m.results) {
    w.uint32(10);
    writeLeaseResult(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRenewLeasesResponse(r: Reader, end: number, depth: number): model.RenewLeasesResponse {
  rt.checkDepth(depth);
  let results: model.RenewLeasesResponse["results"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (results = rt.grown(results)).push(readLeaseResult(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    results,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RenewLeasesResponseCodec: Codec<model.RenewLeasesResponse> = rt.codec("RenewLeasesResponse", writeRenewLeasesResponse, readRenewLeasesResponse);

export function writeLeaseResult(w: Writer, m: model.LeaseResult): Writer {
  if (m.taskId !== "") {
    w.uint32(10);
    w.string(m.taskId);
  }
  if (m.leaseMs !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.leaseMs);
  }
  if (m.refusal !== "") {
    w.uint32(26);
    w.string(m.refusal);
  }
  if (m.allowsGate) {
    w.uint32(32);
    w.bool(m.allowsGate);
  }
  if (m.mayResume) {
    w.uint32(40);
    w.bool(m.mayResume);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLeaseResult(r: Reader, end: number, depth: number): model.LeaseResult {
  rt.checkDepth(depth);
  let taskId: model.LeaseResult["taskId"] = "";
  let leaseMs: model.LeaseResult["leaseMs"] = 0;
  let refusal: model.LeaseResult["refusal"] = "";
  let allowsGate: model.LeaseResult["allowsGate"] = false;
  let mayResume: model.LeaseResult["mayResume"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        taskId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        leaseMs = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        refusal = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        allowsGate = r.bool();
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        mayResume = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    taskId,
    leaseMs,
    refusal,
    allowsGate,
    mayResume,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LeaseResultCodec: Codec<model.LeaseResult> = rt.codec("LeaseResult", writeLeaseResult, readLeaseResult);

export function writeAnnounceStopRequest(w: Writer, m: model.AnnounceStopRequest): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAnnounceStopRequest(r: Reader, end: number, depth: number): model.AnnounceStopRequest {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AnnounceStopRequestCodec: Codec<model.AnnounceStopRequest> = rt.codec("AnnounceStopRequest", writeAnnounceStopRequest, readAnnounceStopRequest);

export function writeAnnounceStopResponse(w: Writer, m: model.AnnounceStopResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAnnounceStopResponse(r: Reader, end: number, depth: number): model.AnnounceStopResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AnnounceStopResponseCodec: Codec<model.AnnounceStopResponse> = rt.codec("AnnounceStopResponse", writeAnnounceStopResponse, readAnnounceStopResponse);

export function writeReportCopyRequest(w: Writer, m: model.ReportCopyRequest): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readReportCopyRequest(r: Reader, end: number, depth: number): model.ReportCopyRequest {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ReportCopyRequestCodec: Codec<model.ReportCopyRequest> = rt.codec("ReportCopyRequest", writeReportCopyRequest, readReportCopyRequest);

export function writeReportCopyResponse(w: Writer, m: model.ReportCopyResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readReportCopyResponse(r: Reader, end: number, depth: number): model.ReportCopyResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ReportCopyResponseCodec: Codec<model.ReportCopyResponse> = rt.codec("ReportCopyResponse", writeReportCopyResponse, readReportCopyResponse);

export function writeSyncPullsRequest(w: Writer, m: model.SyncPullsRequest): Writer {
  for (const item of m.results) {
    w.uint32(10);
    writePullResult(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSyncPullsRequest(r: Reader, end: number, depth: number): model.SyncPullsRequest {
  rt.checkDepth(depth);
  let results: model.SyncPullsRequest["results"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (results = rt.grown(results)).push(readPullResult(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    results,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SyncPullsRequestCodec: Codec<model.SyncPullsRequest> = rt.codec("SyncPullsRequest", writeSyncPullsRequest, readSyncPullsRequest);

export function writePullResult(w: Writer, m: model.PullResult): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.error !== "") {
    w.uint32(18);
    w.string(m.error);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPullResult(r: Reader, end: number, depth: number): model.PullResult {
  rt.checkDepth(depth);
  let id: model.PullResult["id"] = "";
  let error: model.PullResult["error"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        error = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    error,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PullResultCodec: Codec<model.PullResult> = rt.codec("PullResult", writePullResult, readPullResult);

export function writeSyncPullsResponse(w: Writer, m: model.SyncPullsResponse): Writer {
  for (const item of m.pulls) {
    w.uint32(10);
    writeImagePull(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSyncPullsResponse(r: Reader, end: number, depth: number): model.SyncPullsResponse {
  rt.checkDepth(depth);
  let pulls: model.SyncPullsResponse["pulls"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (pulls = rt.grown(pulls)).push(readImagePull(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    pulls,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SyncPullsResponseCodec: Codec<model.SyncPullsResponse> = rt.codec("SyncPullsResponse", writeSyncPullsResponse, readSyncPullsResponse);

export function writeImagePull(w: Writer, m: model.ImagePull): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.image !== "") {
    w.uint32(18);
    w.string(m.image);
  }
  if (m.registryAuth !== "") {
    w.uint32(26);
    w.string(m.registryAuth);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readImagePull(r: Reader, end: number, depth: number): model.ImagePull {
  rt.checkDepth(depth);
  let id: model.ImagePull["id"] = "";
  let image: model.ImagePull["image"] = "";
  let registryAuth: model.ImagePull["registryAuth"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        image = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        registryAuth = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    image,
    registryAuth,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ImagePullCodec: Codec<model.ImagePull> = rt.codec("ImagePull", writeImagePull, readImagePull);

export function writeSurveyRequest(w: Writer, m: model.SurveyRequest): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSurveyRequest(r: Reader, end: number, depth: number): model.SurveyRequest {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SurveyRequestCodec: Codec<model.SurveyRequest> = rt.codec("SurveyRequest", writeSurveyRequest, readSurveyRequest);

export function writeSurveyResponse(w: Writer, m: model.SurveyResponse): Writer {
  if (m.seenEpoch !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.seenEpoch);
  }
  for (const item of m.tasks) {
    w.uint32(18);
    writeTask(w.fork(), item).ldelim();
  }
  for (const item of m.bridges) {
    w.uint32(26);
    writeSurveyedBridge(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSurveyResponse(r: Reader, end: number, depth: number): model.SurveyResponse {
  rt.checkDepth(depth);
  let seenEpoch: model.SurveyResponse["seenEpoch"] = 0;
  let tasks: model.SurveyResponse["tasks"] = rt.NOTHING;
  let bridges: model.SurveyResponse["bridges"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        seenEpoch = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (tasks = rt.grown(tasks)).push(readTask(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (bridges = rt.grown(bridges)).push(readSurveyedBridge(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    seenEpoch,
    tasks,
    bridges,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SurveyResponseCodec: Codec<model.SurveyResponse> = rt.codec("SurveyResponse", writeSurveyResponse, readSurveyResponse);

export function writeSurveyedBridge(w: Writer, m: model.SurveyedBridge): Writer {
  if (m.networkId !== "") {
    w.uint32(10);
    w.string(m.networkId);
  }
  for (const item of m.gateways) {
    w.uint32(18);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSurveyedBridge(r: Reader, end: number, depth: number): model.SurveyedBridge {
  rt.checkDepth(depth);
  let networkId: model.SurveyedBridge["networkId"] = "";
  let gateways: model.SurveyedBridge["gateways"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        networkId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (gateways = rt.grown(gateways)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    networkId,
    gateways,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SurveyedBridgeCodec: Codec<model.SurveyedBridge> = rt.codec("SurveyedBridge", writeSurveyedBridge, readSurveyedBridge);

export function writeInviteRequest(w: Writer, m: model.InviteRequest): Writer {
  if (m.address !== "") {
    w.uint32(10);
    w.string(m.address);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readInviteRequest(r: Reader, end: number, depth: number): model.InviteRequest {
  rt.checkDepth(depth);
  let address: model.InviteRequest["address"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        address = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    address,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const InviteRequestCodec: Codec<model.InviteRequest> = rt.codec("InviteRequest", writeInviteRequest, readInviteRequest);

export function writeInviteResponse(w: Writer, m: model.InviteResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readInviteResponse(r: Reader, end: number, depth: number): model.InviteResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const InviteResponseCodec: Codec<model.InviteResponse> = rt.codec("InviteResponse", writeInviteResponse, readInviteResponse);

export function writeEnableBackupsRequest(w: Writer, m: model.EnableBackupsRequest): Writer {
  if (m.location !== "") {
    w.uint32(10);
    w.string(m.location);
  }
  if (m.credentials !== "") {
    w.uint32(18);
    w.string(m.credentials);
  }
  if (m.credentialsSecret !== "") {
    w.uint32(26);
    w.string(m.credentialsSecret);
  }
  if (m.key !== "") {
    w.uint32(34);
    w.string(m.key);
  }
  if (m.schedule !== "") {
    w.uint32(42);
    w.string(m.schedule);
  }
  if (m.timeZone !== "") {
    w.uint32(50);
    w.string(m.timeZone);
  }
  if (m.keep !== "") {
    w.uint32(58);
    w.string(m.keep);
  }
  if (m.adopt) {
    w.uint32(64);
    w.bool(m.adopt);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readEnableBackupsRequest(r: Reader, end: number, depth: number): model.EnableBackupsRequest {
  rt.checkDepth(depth);
  let location: model.EnableBackupsRequest["location"] = "";
  let credentials: model.EnableBackupsRequest["credentials"] = "";
  let credentialsSecret: model.EnableBackupsRequest["credentialsSecret"] = "";
  let key: model.EnableBackupsRequest["key"] = "";
  let schedule: model.EnableBackupsRequest["schedule"] = "";
  let timeZone: model.EnableBackupsRequest["timeZone"] = "";
  let keep: model.EnableBackupsRequest["keep"] = "";
  let adopt: model.EnableBackupsRequest["adopt"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        location = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        credentials = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        credentialsSecret = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        key = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        schedule = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        timeZone = r.string();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        keep = r.string();
        break;
      }
      case 8: {
        rt.checkWire(tag, 0);
        adopt = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    location,
    credentials,
    credentialsSecret,
    key,
    schedule,
    timeZone,
    keep,
    adopt,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const EnableBackupsRequestCodec: Codec<model.EnableBackupsRequest> = rt.codec("EnableBackupsRequest", writeEnableBackupsRequest, readEnableBackupsRequest);

export function writeBackupSelection(w: Writer, m: model.BackupSelection): Writer {
  for (const item of m.names) {
    w.uint32(10);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readBackupSelection(r: Reader, end: number, depth: number): model.BackupSelection {
  rt.checkDepth(depth);
  let names: model.BackupSelection["names"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    names,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const BackupSelectionCodec: Codec<model.BackupSelection> = rt.codec("BackupSelection", writeBackupSelection, readBackupSelection);

export function writeBackupOverview(w: Writer, m: model.BackupOverview): Writer {
  if (m.settings !== undefined) {
    w.uint32(10);
    writeBackupSettings(w.fork(), m.settings).ldelim();
  }
  for (const item of m.records) {
    w.uint32(18);
    writeBackupRecord(w.fork(), item).ldelim();
  }
  if (m.isReadOnly) {
    w.uint32(24);
    w.bool(m.isReadOnly);
  }
  if (m.nextRunMs !== 0) {
    w.uint32(32);
    rt.writeInt64(w, m.nextRunMs);
  }
  if (m.pause !== "") {
    w.uint32(42);
    w.string(m.pause);
  }
  if (m.isAdopting) {
    w.uint32(48);
    w.bool(m.isAdopting);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readBackupOverview(r: Reader, end: number, depth: number): model.BackupOverview {
  rt.checkDepth(depth);
  let settings: model.BackupOverview["settings"] = undefined;
  let records: model.BackupOverview["records"] = rt.NOTHING;
  let isReadOnly: model.BackupOverview["isReadOnly"] = false;
  let nextRunMs: model.BackupOverview["nextRunMs"] = 0;
  let pause: model.BackupOverview["pause"] = "";
  let isAdopting: model.BackupOverview["isAdopting"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        settings = readBackupSettings(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (records = rt.grown(records)).push(readBackupRecord(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        isReadOnly = r.bool();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        nextRunMs = rt.readUint64(r);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        pause = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        isAdopting = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    settings,
    records,
    isReadOnly,
    nextRunMs,
    pause,
    isAdopting,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const BackupOverviewCodec: Codec<model.BackupOverview> = rt.codec("BackupOverview", writeBackupOverview, readBackupOverview);

export function writeWriterState(w: Writer, m: model.WriterState): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.adoptedMs !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.adoptedMs);
  }
  if (m.pause !== 0) {
    w.uint32(24);
    w.int32(m.pause);
  }
  if (m.pausedLocation !== "") {
    w.uint32(34);
    w.string(m.pausedLocation);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readWriterState(r: Reader, end: number, depth: number): model.WriterState {
  rt.checkDepth(depth);
  let id: model.WriterState["id"] = "";
  let adoptedMs: model.WriterState["adoptedMs"] = 0;
  let pause: model.WriterState["pause"] = 0;
  let pausedLocation: model.WriterState["pausedLocation"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        adoptedMs = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        pause = r.int32() as model.WriterState_Pause;
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        pausedLocation = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    adoptedMs,
    pause,
    pausedLocation,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const WriterStateCodec: Codec<model.WriterState> = rt.codec("WriterState", writeWriterState, readWriterState);

export function writeBackupSettings(w: Writer, m: model.BackupSettings): Writer {
  if (m.location !== "") {
    w.uint32(10);
    w.string(m.location);
  }
  if (m.schedule !== "") {
    w.uint32(18);
    w.string(m.schedule);
  }
  if (m.timeZone !== "") {
    w.uint32(26);
    w.string(m.timeZone);
  }
  if (m.keep !== "") {
    w.uint32(34);
    w.string(m.keep);
  }
  if (m.clusterId !== "") {
    w.uint32(42);
    w.string(m.clusterId);
  }
  if (m.secretId !== "") {
    w.uint32(50);
    w.string(m.secretId);
  }
  if (m.isRestoring) {
    w.uint32(160);
    w.bool(m.isRestoring);
  }
  if (m.seriesId !== "") {
    w.uint32(58);
    w.string(m.seriesId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readBackupSettings(r: Reader, end: number, depth: number): model.BackupSettings {
  rt.checkDepth(depth);
  let location: model.BackupSettings["location"] = "";
  let schedule: model.BackupSettings["schedule"] = "";
  let timeZone: model.BackupSettings["timeZone"] = "";
  let keep: model.BackupSettings["keep"] = "";
  let clusterId: model.BackupSettings["clusterId"] = "";
  let secretId: model.BackupSettings["secretId"] = "";
  let isRestoring: model.BackupSettings["isRestoring"] = false;
  let seriesId: model.BackupSettings["seriesId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        location = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        schedule = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        timeZone = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        keep = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        clusterId = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        secretId = r.string();
        break;
      }
      case 20: {
        rt.checkWire(tag, 0);
        isRestoring = r.bool();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        seriesId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    location,
    schedule,
    timeZone,
    keep,
    clusterId,
    secretId,
    isRestoring,
    seriesId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const BackupSettingsCodec: Codec<model.BackupSettings> = rt.codec("BackupSettings", writeBackupSettings, readBackupSettings);

export function writeBackupRecord(w: Writer, m: model.BackupRecord): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.last !== undefined) {
    w.uint32(18);
    writeBackupSnapshot(w.fork(), m.last).ldelim();
  }
  if (m.omission !== "") {
    w.uint32(26);
    w.string(m.omission);
  }
  if (m.parent !== "") {
    w.uint32(34);
    w.string(m.parent);
  }
  if (m.sinceMs !== 0) {
    w.uint32(40);
    rt.writeInt64(w, m.sinceMs);
  }
  if (m.isOverdue) {
    w.uint32(48);
    w.bool(m.isOverdue);
  }
  if (m.error !== "") {
    w.uint32(58);
    w.string(m.error);
  }
  if (m.failedMs !== 0) {
    w.uint32(64);
    rt.writeInt64(w, m.failedMs);
  }
  if (m.failureCount !== 0) {
    w.uint32(72);
    w.uint32(m.failureCount);
  }
  if (m.verifyError !== "") {
    w.uint32(82);
    w.string(m.verifyError);
  }
  if (m.verifiedMs !== 0) {
    w.uint32(88);
    rt.writeInt64(w, m.verifiedMs);
  }
  if (m.isVerified) {
    w.uint32(264);
    w.bool(m.isVerified);
  }
  if (m.pruneError !== "") {
    w.uint32(98);
    w.string(m.pruneError);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(106).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.path !== "") {
    w.uint32(114);
    w.string(m.path);
  }
  if (m.method !== "") {
    w.uint32(122);
    w.string(m.method);
  }
  if (m.seriesId !== "") {
    w.uint32(130);
    w.string(m.seriesId);
  }
  if (m.nodeId !== "") {
    w.uint32(138);
    w.string(m.nodeId);
  }
  if (m.warning !== "") {
    w.uint32(146);
    w.string(m.warning);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readBackupRecord(r: Reader, end: number, depth: number): model.BackupRecord {
  rt.checkDepth(depth);
  let name: model.BackupRecord["name"] = "";
  let last: model.BackupRecord["last"] = undefined;
  let omission: model.BackupRecord["omission"] = "";
  let parent: model.BackupRecord["parent"] = "";
  let sinceMs: model.BackupRecord["sinceMs"] = 0;
  let isOverdue: model.BackupRecord["isOverdue"] = false;
  let error: model.BackupRecord["error"] = "";
  let failedMs: model.BackupRecord["failedMs"] = 0;
  let failureCount: model.BackupRecord["failureCount"] = 0;
  let verifyError: model.BackupRecord["verifyError"] = "";
  let verifiedMs: model.BackupRecord["verifiedMs"] = 0;
  let isVerified: model.BackupRecord["isVerified"] = false;
  let pruneError: model.BackupRecord["pruneError"] = "";
  let labels: model.BackupRecord["labels"] = rt.NO_ENTRIES;
  let path: model.BackupRecord["path"] = "";
  let method: model.BackupRecord["method"] = "";
  let seriesId: model.BackupRecord["seriesId"] = "";
  let nodeId: model.BackupRecord["nodeId"] = "";
  let warning: model.BackupRecord["warning"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        last = readBackupSnapshot(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        omission = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        parent = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        sinceMs = rt.readUint64(r);
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        isOverdue = r.bool();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        error = r.string();
        break;
      }
      case 8: {
        rt.checkWire(tag, 0);
        failedMs = rt.readUint64(r);
        break;
      }
      case 9: {
        rt.checkWire(tag, 0);
        failureCount = r.uint32();
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        verifyError = r.string();
        break;
      }
      case 11: {
        rt.checkWire(tag, 0);
        verifiedMs = rt.readUint64(r);
        break;
      }
      case 33: {
        rt.checkWire(tag, 0);
        isVerified = r.bool();
        break;
      }
      case 12: {
        rt.checkWire(tag, 2);
        pruneError = r.string();
        break;
      }
      case 13: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 14: {
        rt.checkWire(tag, 2);
        path = r.string();
        break;
      }
      case 15: {
        rt.checkWire(tag, 2);
        method = r.string();
        break;
      }
      case 16: {
        rt.checkWire(tag, 2);
        seriesId = r.string();
        break;
      }
      case 17: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 18: {
        rt.checkWire(tag, 2);
        warning = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    last,
    omission,
    parent,
    sinceMs,
    isOverdue,
    error,
    failedMs,
    failureCount,
    verifyError,
    verifiedMs,
    isVerified,
    pruneError,
    labels,
    path,
    method,
    seriesId,
    nodeId,
    warning,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const BackupRecordCodec: Codec<model.BackupRecord> = rt.codec("BackupRecord", writeBackupRecord, readBackupRecord);

export function writeBackupSnapshot(w: Writer, m: model.BackupSnapshot): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.timeMs !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.timeMs);
  }
  if (m.bytes !== 0) {
    w.uint32(24);
    rt.writeInt64(w, m.bytes);
  }
  for (const item of m.tags) {
    w.uint32(34);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readBackupSnapshot(r: Reader, end: number, depth: number): model.BackupSnapshot {
  rt.checkDepth(depth);
  let id: model.BackupSnapshot["id"] = "";
  let timeMs: model.BackupSnapshot["timeMs"] = 0;
  let bytes: model.BackupSnapshot["bytes"] = 0;
  let tags: model.BackupSnapshot["tags"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        timeMs = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        bytes = rt.readUint64(r);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (tags = rt.grown(tags)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    timeMs,
    bytes,
    tags,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const BackupSnapshotCodec: Codec<model.BackupSnapshot> = rt.codec("BackupSnapshot", writeBackupSnapshot, readBackupSnapshot);

export function writeBackupSnapshots(w: Writer, m: model.BackupSnapshots): Writer {
  for (const item of m.snapshots) {
    w.uint32(10);
    writeBackupSnapshot(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readBackupSnapshots(r: Reader, end: number, depth: number): model.BackupSnapshots {
  rt.checkDepth(depth);
  let snapshots: model.BackupSnapshots["snapshots"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (snapshots = rt.grown(snapshots)).push(readBackupSnapshot(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    snapshots,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const BackupSnapshotsCodec: Codec<model.BackupSnapshots> = rt.codec("BackupSnapshots", writeBackupSnapshots, readBackupSnapshots);

export function writeBackupProgress(w: Writer, m: model.BackupProgress): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.step !== "") {
    w.uint32(18);
    w.string(m.step);
  }
  if (m.doneBytes !== 0) {
    w.uint32(24);
    rt.writeInt64(w, m.doneBytes);
  }
  if (m.totalBytes !== 0) {
    w.uint32(32);
    rt.writeInt64(w, m.totalBytes);
  }
  if (m.snapshot !== undefined) {
    w.uint32(42);
    writeBackupSnapshot(w.fork(), m.snapshot).ldelim();
  }
  if (m.error !== "") {
    w.uint32(50);
    w.string(m.error);
  }
  if (m.warning !== "") {
    w.uint32(58);
    w.string(m.warning);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readBackupProgress(r: Reader, end: number, depth: number): model.BackupProgress {
  rt.checkDepth(depth);
  let name: model.BackupProgress["name"] = "";
  let step: model.BackupProgress["step"] = "";
  let doneBytes: model.BackupProgress["doneBytes"] = 0;
  let totalBytes: model.BackupProgress["totalBytes"] = 0;
  let snapshot: model.BackupProgress["snapshot"] = undefined;
  let error: model.BackupProgress["error"] = "";
  let warning: model.BackupProgress["warning"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        step = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        doneBytes = rt.readUint64(r);
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        totalBytes = rt.readUint64(r);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        snapshot = readBackupSnapshot(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        error = r.string();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        warning = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    step,
    doneBytes,
    totalBytes,
    snapshot,
    error,
    warning,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const BackupProgressCodec: Codec<model.BackupProgress> = rt.codec("BackupProgress", writeBackupProgress, readBackupProgress);

export function writeRepositoryAccess(w: Writer, m: model.RepositoryAccess): Writer {
  if (m.url !== "") {
    w.uint32(10);
    w.string(m.url);
  }
  if (m.password !== "") {
    w.uint32(18);
    w.string(m.password);
  }
  if (m.credentials !== "") {
    w.uint32(26);
    w.string(m.credentials);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRepositoryAccess(r: Reader, end: number, depth: number): model.RepositoryAccess {
  rt.checkDepth(depth);
  let url: model.RepositoryAccess["url"] = "";
  let password: model.RepositoryAccess["password"] = "";
  let credentials: model.RepositoryAccess["credentials"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        url = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        password = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        credentials = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    url,
    password,
    credentials,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RepositoryAccessCodec: Codec<model.RepositoryAccess> = rt.codec("RepositoryAccess", writeRepositoryAccess, readRepositoryAccess);

export function writeBackupOrder(w: Writer, m: model.BackupOrder): Writer {
  for (const item of m.repositories) {
    w.uint32(10);
    writeRepositoryAccess(w.fork(), item).ldelim();
  }
  for (const item of m.identities) {
    w.uint32(18);
    w.string(item);
  }
  if (m.timeMs !== 0) {
    w.uint32(24);
    rt.writeInt64(w, m.timeMs);
  }
  for (const item of m.restores) {
    w.uint32(34);
    writeRestoreItem(w.fork(), item).ldelim();
  }
  for (const item of m.tags) {
    w.uint32(42);
    w.string(item);
  }
  for (const item of m.innerNames) {
    w.uint32(50);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readBackupOrder(r: Reader, end: number, depth: number): model.BackupOrder {
  rt.checkDepth(depth);
  let repositories: model.BackupOrder["repositories"] = rt.NOTHING;
  let identities: model.BackupOrder["identities"] = rt.NOTHING;
  let timeMs: model.BackupOrder["timeMs"] = 0;
  let restores: model.BackupOrder["restores"] = rt.NOTHING;
  let tags: model.BackupOrder["tags"] = rt.NOTHING;
  let innerNames: model.BackupOrder["innerNames"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (repositories = rt.grown(repositories)).push(readRepositoryAccess(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (identities = rt.grown(identities)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        timeMs = rt.readUint64(r);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (restores = rt.grown(restores)).push(readRestoreItem(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (tags = rt.grown(tags)).push(r.string());
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        (innerNames = rt.grown(innerNames)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    repositories,
    identities,
    timeMs,
    restores,
    tags,
    innerNames,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const BackupOrderCodec: Codec<model.BackupOrder> = rt.codec("BackupOrder", writeBackupOrder, readBackupOrder);

export function writeRestoreItem(w: Writer, m: model.RestoreItem): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.repository !== undefined) {
    w.uint32(18);
    writeRepositoryAccess(w.fork(), m.repository).ldelim();
  }
  if (m.snapshot !== undefined) {
    w.uint32(26);
    writeBackupSnapshot(w.fork(), m.snapshot).ldelim();
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(34).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.path !== "") {
    w.uint32(42);
    w.string(m.path);
  }
  for (const key of Object.keys(m.inner).sort()) {
    const item = m.inner[key];
    if (item === undefined) continue;
    w.uint32(50).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.replace) {
    w.uint32(56);
    w.bool(m.replace);
  }
  if (m.isRehearsal) {
    w.uint32(64);
    w.bool(m.isRehearsal);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRestoreItem(r: Reader, end: number, depth: number): model.RestoreItem {
  rt.checkDepth(depth);
  let name: model.RestoreItem["name"] = "";
  let repository: model.RestoreItem["repository"] = undefined;
  let snapshot: model.RestoreItem["snapshot"] = undefined;
  let labels: model.RestoreItem["labels"] = rt.NO_ENTRIES;
  let path: model.RestoreItem["path"] = "";
  let inner: model.RestoreItem["inner"] = rt.NO_ENTRIES;
  let replace: model.RestoreItem["replace"] = false;
  let isRehearsal: model.RestoreItem["isRehearsal"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        repository = readRepositoryAccess(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        snapshot = readBackupSnapshot(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        path = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        inner = rt.readEntry(r, inner, () => "", () => r.string());
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        replace = r.bool();
        break;
      }
      case 8: {
        rt.checkWire(tag, 0);
        isRehearsal = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    repository,
    snapshot,
    labels,
    path,
    inner,
    replace,
    isRehearsal,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RestoreItemCodec: Codec<model.RestoreItem> = rt.codec("RestoreItem", writeRestoreItem, readRestoreItem);

export function writeRestoreVolumesRequest(w: Writer, m: model.RestoreVolumesRequest): Writer {
  for (const item of m.names) {
    w.uint32(10);
    w.string(item);
  }
  if (m.lost) {
    w.uint32(16);
    w.bool(m.lost);
  }
  if (m.atMs !== 0) {
    w.uint32(24);
    rt.writeInt64(w, m.atMs);
  }
  if (m.snapshotId !== "") {
    w.uint32(34);
    w.string(m.snapshotId);
  }
  if (m.newName !== "") {
    w.uint32(42);
    w.string(m.newName);
  }
  if (m.nodeId !== "") {
    w.uint32(50);
    w.string(m.nodeId);
  }
  if (m.dryRun) {
    w.uint32(56);
    w.bool(m.dryRun);
  }
  for (const key of Object.keys(m.snapshotIds).sort()) {
    const item = m.snapshotIds[key];
    if (item === undefined) continue;
    w.uint32(66).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRestoreVolumesRequest(r: Reader, end: number, depth: number): model.RestoreVolumesRequest {
  rt.checkDepth(depth);
  let names: model.RestoreVolumesRequest["names"] = rt.NOTHING;
  let lost: model.RestoreVolumesRequest["lost"] = false;
  let atMs: model.RestoreVolumesRequest["atMs"] = 0;
  let snapshotId: model.RestoreVolumesRequest["snapshotId"] = "";
  let newName: model.RestoreVolumesRequest["newName"] = "";
  let nodeId: model.RestoreVolumesRequest["nodeId"] = "";
  let dryRun: model.RestoreVolumesRequest["dryRun"] = false;
  let snapshotIds: model.RestoreVolumesRequest["snapshotIds"] = rt.NO_ENTRIES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        lost = r.bool();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        atMs = rt.readUint64(r);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        snapshotId = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        newName = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        dryRun = r.bool();
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        snapshotIds = rt.readEntry(r, snapshotIds, () => "", () => r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    names,
    lost,
    atMs,
    snapshotId,
    newName,
    nodeId,
    dryRun,
    snapshotIds,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RestoreVolumesRequestCodec: Codec<model.RestoreVolumesRequest> = rt.codec("RestoreVolumesRequest", writeRestoreVolumesRequest, readRestoreVolumesRequest);

export function writeRestoreProgress(w: Writer, m: model.RestoreProgress): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.step !== "") {
    w.uint32(18);
    w.string(m.step);
  }
  if (m.snapshot !== undefined) {
    w.uint32(26);
    writeBackupSnapshot(w.fork(), m.snapshot).ldelim();
  }
  if (m.hostname !== "") {
    w.uint32(34);
    w.string(m.hostname);
  }
  for (const item of m.services) {
    w.uint32(42);
    w.string(item);
  }
  if (m.doneBytes !== 0) {
    w.uint32(48);
    rt.writeInt64(w, m.doneBytes);
  }
  if (m.totalBytes !== 0) {
    w.uint32(56);
    rt.writeInt64(w, m.totalBytes);
  }
  if (m.keptAs !== "") {
    w.uint32(66);
    w.string(m.keptAs);
  }
  if (m.message !== "") {
    w.uint32(74);
    w.string(m.message);
  }
  if (m.newerPoolId !== "") {
    w.uint32(322);
    w.string(m.newerPoolId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRestoreProgress(r: Reader, end: number, depth: number): model.RestoreProgress {
  rt.checkDepth(depth);
  let name: model.RestoreProgress["name"] = "";
  let step: model.RestoreProgress["step"] = "";
  let snapshot: model.RestoreProgress["snapshot"] = undefined;
  let hostname: model.RestoreProgress["hostname"] = "";
  let services: model.RestoreProgress["services"] = rt.NOTHING;
  let doneBytes: model.RestoreProgress["doneBytes"] = 0;
  let totalBytes: model.RestoreProgress["totalBytes"] = 0;
  let keptAs: model.RestoreProgress["keptAs"] = "";
  let message: model.RestoreProgress["message"] = "";
  let newerPoolId: model.RestoreProgress["newerPoolId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        step = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        snapshot = readBackupSnapshot(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        hostname = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (services = rt.grown(services)).push(r.string());
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        doneBytes = rt.readUint64(r);
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        totalBytes = rt.readUint64(r);
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        keptAs = r.string();
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        message = r.string();
        break;
      }
      case 40: {
        rt.checkWire(tag, 2);
        newerPoolId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    step,
    snapshot,
    hostname,
    services,
    doneBytes,
    totalBytes,
    keptAs,
    message,
    newerPoolId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RestoreProgressCodec: Codec<model.RestoreProgress> = rt.codec("RestoreProgress", writeRestoreProgress, readRestoreProgress);

export function writeReportLoadResponse(w: Writer, m: model.ReportLoadResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readReportLoadResponse(r: Reader, end: number, depth: number): model.ReportLoadResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ReportLoadResponseCodec: Codec<model.ReportLoadResponse> = rt.codec("ReportLoadResponse", writeReportLoadResponse, readReportLoadResponse);

export function writeScalingRecord(w: Writer, m: model.ScalingRecord): Writer {
  for (const item of m.changes) {
    w.uint32(10);
    writeScalingChange(w.fork(), item).ldelim();
  }
  if (m.obstacle !== "") {
    w.uint32(18);
    w.string(m.obstacle);
  }
  if (m.obstacleDetail !== "") {
    w.uint32(26);
    w.string(m.obstacleDetail);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readScalingRecord(r: Reader, end: number, depth: number): model.ScalingRecord {
  rt.checkDepth(depth);
  let changes: model.ScalingRecord["changes"] = rt.NOTHING;
  let obstacle: model.ScalingRecord["obstacle"] = "";
  let obstacleDetail: model.ScalingRecord["obstacleDetail"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (changes = rt.grown(changes)).push(readScalingChange(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        obstacle = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        obstacleDetail = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    changes,
    obstacle,
    obstacleDetail,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ScalingRecordCodec: Codec<model.ScalingRecord> = rt.codec("ScalingRecord", writeScalingRecord, readScalingRecord);

export function writeScalingChange(w: Writer, m: model.ScalingChange): Writer {
  if (m.atMs !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.atMs);
  }
  if (m.from !== 0) {
    w.uint32(16);
    w.uint32(m.from);
  }
  if (m.to !== 0) {
    w.uint32(24);
    w.uint32(m.to);
  }
  if (m.reason !== "") {
    w.uint32(34);
    w.string(m.reason);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readScalingChange(r: Reader, end: number, depth: number): model.ScalingChange {
  rt.checkDepth(depth);
  let atMs: model.ScalingChange["atMs"] = 0;
  let from: model.ScalingChange["from"] = 0;
  let to: model.ScalingChange["to"] = 0;
  let reason: model.ScalingChange["reason"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        atMs = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        from = r.uint32();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        to = r.uint32();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        reason = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    atMs,
    from,
    to,
    reason,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ScalingChangeCodec: Codec<model.ScalingChange> = rt.codec("ScalingChange", writeScalingChange, readScalingChange);

export function writeRebalanceQuery(w: Writer, m: model.RebalanceQuery): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRebalanceQuery(r: Reader, end: number, depth: number): model.RebalanceQuery {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RebalanceQueryCodec: Codec<model.RebalanceQuery> = rt.codec("RebalanceQuery", writeRebalanceQuery, readRebalanceQuery);

export function writeSetRebalanceRequest(w: Writer, m: model.SetRebalanceRequest): Writer {
  if (m.isRequested) {
    w.uint32(8);
    w.bool(m.isRequested);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSetRebalanceRequest(r: Reader, end: number, depth: number): model.SetRebalanceRequest {
  rt.checkDepth(depth);
  let isRequested: model.SetRebalanceRequest["isRequested"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        isRequested = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    isRequested,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SetRebalanceRequestCodec: Codec<model.SetRebalanceRequest> = rt.codec("SetRebalanceRequest", writeSetRebalanceRequest, readSetRebalanceRequest);

export function writeSetRebalanceResponse(w: Writer, m: model.SetRebalanceResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSetRebalanceResponse(r: Reader, end: number, depth: number): model.SetRebalanceResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SetRebalanceResponseCodec: Codec<model.SetRebalanceResponse> = rt.codec("SetRebalanceResponse", writeSetRebalanceResponse, readSetRebalanceResponse);

export function writeRebalancePlan(w: Writer, m: model.RebalancePlan): Writer {
  for (const item of m.moves) {
    w.uint32(10);
    writeTaskMove(w.fork(), item).ldelim();
  }
  for (const item of m.notes) {
    w.uint32(18);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRebalancePlan(r: Reader, end: number, depth: number): model.RebalancePlan {
  rt.checkDepth(depth);
  let moves: model.RebalancePlan["moves"] = rt.NOTHING;
  let notes: model.RebalancePlan["notes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (moves = rt.grown(moves)).push(readTaskMove(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (notes = rt.grown(notes)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    moves,
    notes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RebalancePlanCodec: Codec<model.RebalancePlan> = rt.codec("RebalancePlan", writeRebalancePlan, readRebalancePlan);

export function writeRebalanceStatus(w: Writer, m: model.RebalanceStatus): Writer {
  if (m.state !== undefined) {
    w.uint32(10);
    writeRebalanceState(w.fork(), m.state).ldelim();
  }
  if (m.wait !== "") {
    w.uint32(18);
    w.string(m.wait);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRebalanceStatus(r: Reader, end: number, depth: number): model.RebalanceStatus {
  rt.checkDepth(depth);
  let state: model.RebalanceStatus["state"] = undefined;
  let wait: model.RebalanceStatus["wait"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        state = readRebalanceState(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        wait = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    state,
    wait,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RebalanceStatusCodec: Codec<model.RebalanceStatus> = rt.codec("RebalanceStatus", writeRebalanceStatus, readRebalanceStatus);

export function writeRebalanceState(w: Writer, m: model.RebalanceState): Writer {
  if (m.isRequested) {
    w.uint32(8);
    w.bool(m.isRequested);
  }
  for (const item of m.moves) {
    w.uint32(18);
    writeTaskMove(w.fork(), item).ldelim();
  }
  for (const item of m.failures) {
    w.uint32(26);
    writeTaskMove(w.fork(), item).ldelim();
  }
  if (m.movedCount !== 0) {
    w.uint32(32);
    w.uint32(m.movedCount);
  }
  for (const item of m.notes) {
    w.uint32(42);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRebalanceState(r: Reader, end: number, depth: number): model.RebalanceState {
  rt.checkDepth(depth);
  let isRequested: model.RebalanceState["isRequested"] = false;
  let moves: model.RebalanceState["moves"] = rt.NOTHING;
  let failures: model.RebalanceState["failures"] = rt.NOTHING;
  let movedCount: model.RebalanceState["movedCount"] = 0;
  let notes: model.RebalanceState["notes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        isRequested = r.bool();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (moves = rt.grown(moves)).push(readTaskMove(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (failures = rt.grown(failures)).push(readTaskMove(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        movedCount = r.uint32();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (notes = rt.grown(notes)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    isRequested,
    moves,
    failures,
    movedCount,
    notes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RebalanceStateCodec: Codec<model.RebalanceState> = rt.codec("RebalanceState", writeRebalanceState, readRebalanceState);

export function writeTaskMove(w: Writer, m: model.TaskMove): Writer {
  if (m.serviceId !== "") {
    w.uint32(10);
    w.string(m.serviceId);
  }
  if (m.name !== "") {
    w.uint32(18);
    w.string(m.name);
  }
  if (m.taskId !== "") {
    w.uint32(26);
    w.string(m.taskId);
  }
  if (m.newTaskId !== "") {
    w.uint32(34);
    w.string(m.newTaskId);
  }
  if (m.toNodeId !== "") {
    w.uint32(42);
    w.string(m.toNodeId);
  }
  if (m.from !== "") {
    w.uint32(50);
    w.string(m.from);
  }
  if (m.to !== "") {
    w.uint32(58);
    w.string(m.to);
  }
  if (m.reason !== "") {
    w.uint32(66);
    w.string(m.reason);
  }
  if (m.state !== "") {
    w.uint32(74);
    w.string(m.state);
  }
  if (m.error !== "") {
    w.uint32(82);
    w.string(m.error);
  }
  if (m.atMs !== 0) {
    w.uint32(88);
    rt.writeInt64(w, m.atMs);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTaskMove(r: Reader, end: number, depth: number): model.TaskMove {
  rt.checkDepth(depth);
  let serviceId: model.TaskMove["serviceId"] = "";
  let name: model.TaskMove["name"] = "";
  let taskId: model.TaskMove["taskId"] = "";
  let newTaskId: model.TaskMove["newTaskId"] = "";
  let toNodeId: model.TaskMove["toNodeId"] = "";
  let from: model.TaskMove["from"] = "";
  let to: model.TaskMove["to"] = "";
  let reason: model.TaskMove["reason"] = "";
  let state: model.TaskMove["state"] = "";
  let error: model.TaskMove["error"] = "";
  let atMs: model.TaskMove["atMs"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        taskId = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        newTaskId = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        toNodeId = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        from = r.string();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        to = r.string();
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        reason = r.string();
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        state = r.string();
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        error = r.string();
        break;
      }
      case 11: {
        rt.checkWire(tag, 0);
        atMs = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceId,
    name,
    taskId,
    newTaskId,
    toNodeId,
    from,
    to,
    reason,
    state,
    error,
    atMs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TaskMoveCodec: Codec<model.TaskMove> = rt.codec("TaskMove", writeTaskMove, readTaskMove);

export function writeUsageReport(w: Writer, m: model.UsageReport): Writer {
  for (const item of m.tasks) {
    w.uint32(10);
    writeTaskUsage(w.fork(), item).ldelim();
  }
  if (m.disk !== undefined) {
    w.uint32(18);
    writeDiskUsage(w.fork(), m.disk).ldelim();
  }
  if (m.disks !== undefined) {
    w.uint32(26);
    writeDiskList(w.fork(), m.disks).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUsageReport(r: Reader, end: number, depth: number): model.UsageReport {
  rt.checkDepth(depth);
  let tasks: model.UsageReport["tasks"] = rt.NOTHING;
  let disk: model.UsageReport["disk"] = undefined;
  let disks: model.UsageReport["disks"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (tasks = rt.grown(tasks)).push(readTaskUsage(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        disk = readDiskUsage(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        disks = readDiskList(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    tasks,
    disk,
    disks,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UsageReportCodec: Codec<model.UsageReport> = rt.codec("UsageReport", writeUsageReport, readUsageReport);

export function writeTaskUsage(w: Writer, m: model.TaskUsage): Writer {
  if (m.taskId !== "") {
    w.uint32(10);
    w.string(m.taskId);
  }
  if (m.memory !== 0) {
    w.uint32(21);
    w.float(m.memory);
  }
  if (m.cpus !== 0) {
    w.uint32(29);
    w.float(m.cpus);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTaskUsage(r: Reader, end: number, depth: number): model.TaskUsage {
  rt.checkDepth(depth);
  let taskId: model.TaskUsage["taskId"] = "";
  let memory: model.TaskUsage["memory"] = 0;
  let cpus: model.TaskUsage["cpus"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        taskId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 5);
        memory = r.float();
        break;
      }
      case 3: {
        rt.checkWire(tag, 5);
        cpus = r.float();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    taskId,
    memory,
    cpus,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TaskUsageCodec: Codec<model.TaskUsage> = rt.codec("TaskUsage", writeTaskUsage, readTaskUsage);

export function writeDiskUsage(w: Writer, m: model.DiskUsage): Writer {
  if (m.free !== 0) {
    w.uint32(13);
    w.float(m.free);
  }
  if (m.total !== 0) {
    w.uint32(21);
    w.float(m.total);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readDiskUsage(r: Reader, end: number, depth: number): model.DiskUsage {
  rt.checkDepth(depth);
  let free: model.DiskUsage["free"] = 0;
  let total: model.DiskUsage["total"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 5);
        free = r.float();
        break;
      }
      case 2: {
        rt.checkWire(tag, 5);
        total = r.float();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    free,
    total,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const DiskUsageCodec: Codec<model.DiskUsage> = rt.codec("DiskUsage", writeDiskUsage, readDiskUsage);

export function writeDiskList(w: Writer, m: model.DiskList): Writer {
  for (const item of m.items) {
    w.uint32(10);
    writeDisk(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readDiskList(r: Reader, end: number, depth: number): model.DiskList {
  rt.checkDepth(depth);
  let items: model.DiskList["items"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (items = rt.grown(items)).push(readDisk(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    items,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const DiskListCodec: Codec<model.DiskList> = rt.codec("DiskList", writeDiskList, readDiskList);

export function writeDisk(w: Writer, m: model.Disk): Writer {
  if (m.use !== "") {
    w.uint32(10);
    w.string(m.use);
  }
  if (m.path !== "") {
    w.uint32(18);
    w.string(m.path);
  }
  if (m.free !== 0) {
    w.uint32(29);
    w.float(m.free);
  }
  if (m.total !== 0) {
    w.uint32(37);
    w.float(m.total);
  }
  if (m.freeInodes !== 0) {
    w.uint32(45);
    w.float(m.freeInodes);
  }
  if (m.totalInodes !== 0) {
    w.uint32(53);
    w.float(m.totalInodes);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readDisk(r: Reader, end: number, depth: number): model.Disk {
  rt.checkDepth(depth);
  let use: model.Disk["use"] = "";
  let path: model.Disk["path"] = "";
  let free: model.Disk["free"] = 0;
  let total: model.Disk["total"] = 0;
  let freeInodes: model.Disk["freeInodes"] = 0;
  let totalInodes: model.Disk["totalInodes"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        use = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        path = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 5);
        free = r.float();
        break;
      }
      case 4: {
        rt.checkWire(tag, 5);
        total = r.float();
        break;
      }
      case 5: {
        rt.checkWire(tag, 5);
        freeInodes = r.float();
        break;
      }
      case 6: {
        rt.checkWire(tag, 5);
        totalInodes = r.float();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    use,
    path,
    free,
    total,
    freeInodes,
    totalInodes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const DiskCodec: Codec<model.Disk> = rt.codec("Disk", writeDisk, readDisk);

export function writeUsageTotals(w: Writer, m: model.UsageTotals): Writer {
  for (const item of m.totals) {
    w.uint32(10);
    writeUsageTotal(w.fork(), item).ldelim();
  }
  for (const item of m.autoscaledServiceIds) {
    w.uint32(18);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUsageTotals(r: Reader, end: number, depth: number): model.UsageTotals {
  rt.checkDepth(depth);
  let totals: model.UsageTotals["totals"] = rt.NOTHING;
  let autoscaledServiceIds: model.UsageTotals["autoscaledServiceIds"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (totals = rt.grown(totals)).push(readUsageTotal(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (autoscaledServiceIds = rt.grown(autoscaledServiceIds)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    totals,
    autoscaledServiceIds,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UsageTotalsCodec: Codec<model.UsageTotals> = rt.codec("UsageTotals", writeUsageTotals, readUsageTotals);

export function writeUsageTotal(w: Writer, m: model.UsageTotal): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.tasks !== 0) {
    w.uint32(16);
    w.uint32(m.tasks);
  }
  if (m.memory !== 0) {
    w.uint32(29);
    w.float(m.memory);
  }
  if (m.cpus !== 0) {
    w.uint32(37);
    w.float(m.cpus);
  }
  if (m.maxMemory !== 0) {
    w.uint32(45);
    w.float(m.maxMemory);
  }
  if (m.maxCpus !== 0) {
    w.uint32(53);
    w.float(m.maxCpus);
  }
  if (m.disk !== undefined) {
    w.uint32(58);
    writeDiskUsage(w.fork(), m.disk).ldelim();
  }
  if (m.disks !== undefined) {
    w.uint32(66);
    writeDiskList(w.fork(), m.disks).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUsageTotal(r: Reader, end: number, depth: number): model.UsageTotal {
  rt.checkDepth(depth);
  let id: model.UsageTotal["id"] = "";
  let tasks: model.UsageTotal["tasks"] = 0;
  let memory: model.UsageTotal["memory"] = 0;
  let cpus: model.UsageTotal["cpus"] = 0;
  let maxMemory: model.UsageTotal["maxMemory"] = 0;
  let maxCpus: model.UsageTotal["maxCpus"] = 0;
  let disk: model.UsageTotal["disk"] = undefined;
  let disks: model.UsageTotal["disks"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        tasks = r.uint32();
        break;
      }
      case 3: {
        rt.checkWire(tag, 5);
        memory = r.float();
        break;
      }
      case 4: {
        rt.checkWire(tag, 5);
        cpus = r.float();
        break;
      }
      case 5: {
        rt.checkWire(tag, 5);
        maxMemory = r.float();
        break;
      }
      case 6: {
        rt.checkWire(tag, 5);
        maxCpus = r.float();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        disk = readDiskUsage(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        disks = readDiskList(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    tasks,
    memory,
    cpus,
    maxMemory,
    maxCpus,
    disk,
    disks,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UsageTotalCodec: Codec<model.UsageTotal> = rt.codec("UsageTotal", writeUsageTotal, readUsageTotal);

export function writeGetUsageReportRequest(w: Writer, m: model.GetUsageReportRequest): Writer {
  if (m.nodeId !== "") {
    w.uint32(10);
    w.string(m.nodeId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetUsageReportRequest(r: Reader, end: number, depth: number): model.GetUsageReportRequest {
  rt.checkDepth(depth);
  let nodeId: model.GetUsageReportRequest["nodeId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodeId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetUsageReportRequestCodec: Codec<model.GetUsageReportRequest> = rt.codec("GetUsageReportRequest", writeGetUsageReportRequest, readGetUsageReportRequest);

export function writeSiteCertificate(w: Writer, m: model.SiteCertificate): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  for (const item of m.names) {
    w.uint32(18);
    w.string(item);
  }
  if (m.chain !== "") {
    w.uint32(26);
    w.string(m.chain);
  }
  if (m.keySecretId !== "") {
    w.uint32(34);
    w.string(m.keySecretId);
  }
  if (m.notBeforeMs !== 0) {
    w.uint32(40);
    rt.writeInt64(w, m.notBeforeMs);
  }
  if (m.notAfterMs !== 0) {
    w.uint32(48);
    rt.writeInt64(w, m.notAfterMs);
  }
  if (m.storedMs !== 0) {
    w.uint32(56);
    rt.writeInt64(w, m.storedMs);
  }
  if (m.issuer !== "") {
    w.uint32(66);
    w.string(m.issuer);
  }
  if (m.renewalId !== "") {
    w.uint32(74);
    w.string(m.renewalId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSiteCertificate(r: Reader, end: number, depth: number): model.SiteCertificate {
  rt.checkDepth(depth);
  let id: model.SiteCertificate["id"] = "";
  let names: model.SiteCertificate["names"] = rt.NOTHING;
  let chain: model.SiteCertificate["chain"] = "";
  let keySecretId: model.SiteCertificate["keySecretId"] = "";
  let notBeforeMs: model.SiteCertificate["notBeforeMs"] = 0;
  let notAfterMs: model.SiteCertificate["notAfterMs"] = 0;
  let storedMs: model.SiteCertificate["storedMs"] = 0;
  let issuer: model.SiteCertificate["issuer"] = "";
  let renewalId: model.SiteCertificate["renewalId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        chain = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        keySecretId = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        notBeforeMs = rt.readUint64(r);
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        notAfterMs = rt.readUint64(r);
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        storedMs = rt.readUint64(r);
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        issuer = r.string();
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        renewalId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    names,
    chain,
    keySecretId,
    notBeforeMs,
    notAfterMs,
    storedMs,
    issuer,
    renewalId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SiteCertificateCodec: Codec<model.SiteCertificate> = rt.codec("SiteCertificate", writeSiteCertificate, readSiteCertificate);

export function writeManagedName(w: Writer, m: model.ManagedName): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.issuer !== "") {
    w.uint32(18);
    w.string(m.issuer);
  }
  if (m.current !== undefined) {
    w.uint32(26);
    writeSiteCertificate(w.fork(), m.current).ldelim();
  }
  if (m.next !== undefined) {
    w.uint32(34);
    writeSiteCertificate(w.fork(), m.next).ldelim();
  }
  if (m.isRequested) {
    w.uint32(40);
    w.bool(m.isRequested);
  }
  if (m.order !== undefined) {
    w.uint32(50);
    writeStoredOrder(w.fork(), m.order).ldelim();
  }
  if (m.failure !== undefined) {
    w.uint32(58);
    writeIssuanceFailure(w.fork(), m.failure).ldelim();
  }
  if (m.advice !== undefined) {
    w.uint32(66);
    writeRenewalAdvice(w.fork(), m.advice).ldelim();
  }
  if (m.unusedSinceMs !== 0) {
    w.uint32(72);
    rt.writeInt64(w, m.unusedSinceMs);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readManagedName(r: Reader, end: number, depth: number): model.ManagedName {
  rt.checkDepth(depth);
  let name: model.ManagedName["name"] = "";
  let issuer: model.ManagedName["issuer"] = "";
  let current: model.ManagedName["current"] = undefined;
  let next: model.ManagedName["next"] = undefined;
  let isRequested: model.ManagedName["isRequested"] = false;
  let order: model.ManagedName["order"] = undefined;
  let failure: model.ManagedName["failure"] = undefined;
  let advice: model.ManagedName["advice"] = undefined;
  let unusedSinceMs: model.ManagedName["unusedSinceMs"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        issuer = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        current = readSiteCertificate(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        next = readSiteCertificate(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        isRequested = r.bool();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        order = readStoredOrder(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        failure = readIssuanceFailure(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        advice = readRenewalAdvice(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 9: {
        rt.checkWire(tag, 0);
        unusedSinceMs = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    issuer,
    current,
    next,
    isRequested,
    order,
    failure,
    advice,
    unusedSinceMs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ManagedNameCodec: Codec<model.ManagedName> = rt.codec("ManagedName", writeManagedName, readManagedName);

export function writeStoredOrder(w: Writer, m: model.StoredOrder): Writer {
  if (m.keySecretId !== "") {
    w.uint32(10);
    w.string(m.keySecretId);
  }
  if (m.url !== "") {
    w.uint32(18);
    w.string(m.url);
  }
  if (m.accountUrl !== "") {
    w.uint32(26);
    w.string(m.accountUrl);
  }
  if (m.startedMs !== 0) {
    w.uint32(32);
    rt.writeInt64(w, m.startedMs);
  }
  if (m.attemptCount !== 0) {
    w.uint32(40);
    w.uint32(m.attemptCount);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readStoredOrder(r: Reader, end: number, depth: number): model.StoredOrder {
  rt.checkDepth(depth);
  let keySecretId: model.StoredOrder["keySecretId"] = "";
  let url: model.StoredOrder["url"] = "";
  let accountUrl: model.StoredOrder["accountUrl"] = "";
  let startedMs: model.StoredOrder["startedMs"] = 0;
  let attemptCount: model.StoredOrder["attemptCount"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        keySecretId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        url = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        accountUrl = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        startedMs = rt.readUint64(r);
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        attemptCount = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    keySecretId,
    url,
    accountUrl,
    startedMs,
    attemptCount,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const StoredOrderCodec: Codec<model.StoredOrder> = rt.codec("StoredOrder", writeStoredOrder, readStoredOrder);

export function writeIssuanceFailure(w: Writer, m: model.IssuanceFailure): Writer {
  if (m.kind !== "") {
    w.uint32(10);
    w.string(m.kind);
  }
  if (m.detail !== "") {
    w.uint32(18);
    w.string(m.detail);
  }
  if (m.count !== 0) {
    w.uint32(24);
    w.uint32(m.count);
  }
  if (m.retryAtMs !== 0) {
    w.uint32(32);
    rt.writeInt64(w, m.retryAtMs);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readIssuanceFailure(r: Reader, end: number, depth: number): model.IssuanceFailure {
  rt.checkDepth(depth);
  let kind: model.IssuanceFailure["kind"] = "";
  let detail: model.IssuanceFailure["detail"] = "";
  let count: model.IssuanceFailure["count"] = 0;
  let retryAtMs: model.IssuanceFailure["retryAtMs"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        kind = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        detail = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        count = r.uint32();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        retryAtMs = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    kind,
    detail,
    count,
    retryAtMs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const IssuanceFailureCodec: Codec<model.IssuanceFailure> = rt.codec("IssuanceFailure", writeIssuanceFailure, readIssuanceFailure);

export function writeRenewalAdvice(w: Writer, m: model.RenewalAdvice): Writer {
  if (m.startMs !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.startMs);
  }
  if (m.endMs !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.endMs);
  }
  if (m.nextCheckMs !== 0) {
    w.uint32(24);
    rt.writeInt64(w, m.nextCheckMs);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRenewalAdvice(r: Reader, end: number, depth: number): model.RenewalAdvice {
  rt.checkDepth(depth);
  let startMs: model.RenewalAdvice["startMs"] = 0;
  let endMs: model.RenewalAdvice["endMs"] = 0;
  let nextCheckMs: model.RenewalAdvice["nextCheckMs"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        startMs = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        endMs = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        nextCheckMs = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    startMs,
    endMs,
    nextCheckMs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RenewalAdviceCodec: Codec<model.RenewalAdvice> = rt.codec("RenewalAdvice", writeRenewalAdvice, readRenewalAdvice);

export function writeAcmeAccount(w: Writer, m: model.AcmeAccount): Writer {
  if (m.keySecretId !== "") {
    w.uint32(10);
    w.string(m.keySecretId);
  }
  if (m.thumbprint !== "") {
    w.uint32(18);
    w.string(m.thumbprint);
  }
  if (m.settingsHash !== "") {
    w.uint32(26);
    w.string(m.settingsHash);
  }
  if (m.url !== "") {
    w.uint32(34);
    w.string(m.url);
  }
  if (m.failure !== undefined) {
    w.uint32(42);
    writeIssuanceFailure(w.fork(), m.failure).ldelim();
  }
  if (m.orderLimit !== undefined) {
    w.uint32(50);
    writeIssuanceFailure(w.fork(), m.orderLimit).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAcmeAccount(r: Reader, end: number, depth: number): model.AcmeAccount {
  rt.checkDepth(depth);
  let keySecretId: model.AcmeAccount["keySecretId"] = "";
  let thumbprint: model.AcmeAccount["thumbprint"] = "";
  let settingsHash: model.AcmeAccount["settingsHash"] = "";
  let url: model.AcmeAccount["url"] = "";
  let failure: model.AcmeAccount["failure"] = undefined;
  let orderLimit: model.AcmeAccount["orderLimit"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        keySecretId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        thumbprint = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        settingsHash = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        url = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        failure = readIssuanceFailure(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        orderLimit = readIssuanceFailure(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    keySecretId,
    thumbprint,
    settingsHash,
    url,
    failure,
    orderLimit,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AcmeAccountCodec: Codec<model.AcmeAccount> = rt.codec("AcmeAccount", writeAcmeAccount, readAcmeAccount);

export function writeListCertificatesRequest(w: Writer, m: model.ListCertificatesRequest): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListCertificatesRequest(r: Reader, end: number, depth: number): model.ListCertificatesRequest {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListCertificatesRequestCodec: Codec<model.ListCertificatesRequest> = rt.codec("ListCertificatesRequest", writeListCertificatesRequest, readListCertificatesRequest);

export function writeListCertificatesResponse(w: Writer, m: model.ListCertificatesResponse): Writer {
  for (const item of m.certificates) {
    w.uint32(10);
    writeCertificateSummary(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListCertificatesResponse(r: Reader, end: number, depth: number): model.ListCertificatesResponse {
  rt.checkDepth(depth);
  let certificates: model.ListCertificatesResponse["certificates"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (certificates = rt.grown(certificates)).push(readCertificateSummary(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    certificates,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListCertificatesResponseCodec: Codec<model.ListCertificatesResponse> = rt.codec("ListCertificatesResponse", writeListCertificatesResponse, readListCertificatesResponse);

export function writeCertificateSummary(w: Writer, m: model.CertificateSummary): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  for (const item of m.names) {
    w.uint32(18);
    w.string(item);
  }
  if (m.issuer !== "") {
    w.uint32(26);
    w.string(m.issuer);
  }
  if (m.notAfterMs !== 0) {
    w.uint32(32);
    rt.writeInt64(w, m.notAfterMs);
  }
  if (m.renewAtMs !== 0) {
    w.uint32(40);
    rt.writeInt64(w, m.renewAtMs);
  }
  if (m.state !== "") {
    w.uint32(50);
    w.string(m.state);
  }
  if (m.problem !== "") {
    w.uint32(58);
    w.string(m.problem);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCertificateSummary(r: Reader, end: number, depth: number): model.CertificateSummary {
  rt.checkDepth(depth);
  let id: model.CertificateSummary["id"] = "";
  let names: model.CertificateSummary["names"] = rt.NOTHING;
  let issuer: model.CertificateSummary["issuer"] = "";
  let notAfterMs: model.CertificateSummary["notAfterMs"] = 0;
  let renewAtMs: model.CertificateSummary["renewAtMs"] = 0;
  let state: model.CertificateSummary["state"] = "";
  let problem: model.CertificateSummary["problem"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        issuer = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        notAfterMs = rt.readUint64(r);
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        renewAtMs = rt.readUint64(r);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        state = r.string();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        problem = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    names,
    issuer,
    notAfterMs,
    renewAtMs,
    state,
    problem,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CertificateSummaryCodec: Codec<model.CertificateSummary> = rt.codec("CertificateSummary", writeCertificateSummary, readCertificateSummary);

export function writeAddCertificateRequest(w: Writer, m: model.AddCertificateRequest): Writer {
  if (m.chain !== "") {
    w.uint32(10);
    w.string(m.chain);
  }
  if (m.key !== "") {
    w.uint32(18);
    w.string(m.key);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAddCertificateRequest(r: Reader, end: number, depth: number): model.AddCertificateRequest {
  rt.checkDepth(depth);
  let chain: model.AddCertificateRequest["chain"] = "";
  let key: model.AddCertificateRequest["key"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        chain = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        key = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    chain,
    key,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AddCertificateRequestCodec: Codec<model.AddCertificateRequest> = rt.codec("AddCertificateRequest", writeAddCertificateRequest, readAddCertificateRequest);

export function writeCertificateReference(w: Writer, m: model.CertificateReference): Writer {
  if (m.reference !== "") {
    w.uint32(10);
    w.string(m.reference);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCertificateReference(r: Reader, end: number, depth: number): model.CertificateReference {
  rt.checkDepth(depth);
  let reference: model.CertificateReference["reference"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        reference = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    reference,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CertificateReferenceCodec: Codec<model.CertificateReference> = rt.codec("CertificateReference", writeCertificateReference, readCertificateReference);

export function writeCertificateResponse(w: Writer, m: model.CertificateResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCertificateResponse(r: Reader, end: number, depth: number): model.CertificateResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CertificateResponseCodec: Codec<model.CertificateResponse> = rt.codec("CertificateResponse", writeCertificateResponse, readCertificateResponse);

export function writeSiteRootRequest(w: Writer, m: model.SiteRootRequest): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSiteRootRequest(r: Reader, end: number, depth: number): model.SiteRootRequest {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SiteRootRequestCodec: Codec<model.SiteRootRequest> = rt.codec("SiteRootRequest", writeSiteRootRequest, readSiteRootRequest);

export function writeSiteRootResponse(w: Writer, m: model.SiteRootResponse): Writer {
  if (m.certificate !== "") {
    w.uint32(10);
    w.string(m.certificate);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSiteRootResponse(r: Reader, end: number, depth: number): model.SiteRootResponse {
  rt.checkDepth(depth);
  let certificate: model.SiteRootResponse["certificate"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        certificate = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    certificate,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SiteRootResponseCodec: Codec<model.SiteRootResponse> = rt.codec("SiteRootResponse", writeSiteRootResponse, readSiteRootResponse);

export function writePlanRequest(w: Writer, m: model.PlanRequest): Writer {
  if (m.cluster !== undefined) {
    w.uint32(34);
    writeClusterChange(w.fork(), m.cluster).ldelim();
  }
  for (const item of m.volumes) {
    w.uint32(42);
    writeMoveVolumeRequest(w.fork(), item).ldelim();
  }
  for (const item of m.nodes) {
    w.uint32(10);
    writeNodeChange(w.fork(), item).ldelim();
  }
  if (m.stack !== undefined) {
    w.uint32(18);
    writeCheckStackRequest(w.fork(), m.stack).ldelim();
  }
  for (const item of m.services) {
    w.uint32(26);
    writeServiceChange(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPlanRequest(r: Reader, end: number, depth: number): model.PlanRequest {
  rt.checkDepth(depth);
  let cluster: model.PlanRequest["cluster"] = undefined;
  let volumes: model.PlanRequest["volumes"] = rt.NOTHING;
  let nodes: model.PlanRequest["nodes"] = rt.NOTHING;
  let stack: model.PlanRequest["stack"] = undefined;
  let services: model.PlanRequest["services"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 4: {
        rt.checkWire(tag, 2);
        cluster = readClusterChange(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (volumes = rt.grown(volumes)).push(readMoveVolumeRequest(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 1: {
        rt.checkWire(tag, 2);
        (nodes = rt.grown(nodes)).push(readNodeChange(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        stack = readCheckStackRequest(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (services = rt.grown(services)).push(readServiceChange(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    cluster,
    volumes,
    nodes,
    stack,
    services,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PlanRequestCodec: Codec<model.PlanRequest> = rt.codec("PlanRequest", writePlanRequest, readPlanRequest);

export function writeClusterChange(w: Writer, m: model.ClusterChange): Writer {
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(10).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readClusterChange(r: Reader, end: number, depth: number): model.ClusterChange {
  rt.checkDepth(depth);
  let labels: model.ClusterChange["labels"] = rt.NO_ENTRIES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    labels,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ClusterChangeCodec: Codec<model.ClusterChange> = rt.codec("ClusterChange", writeClusterChange, readClusterChange);

export function writeNodeChange(w: Writer, m: model.NodeChange): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.spec !== undefined) {
    w.uint32(18);
    writeNodeSpec(w.fork(), m.spec).ldelim();
  }
  if (m.force) {
    w.uint32(24);
    w.bool(m.force);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNodeChange(r: Reader, end: number, depth: number): model.NodeChange {
  rt.checkDepth(depth);
  let id: model.NodeChange["id"] = "";
  let spec: model.NodeChange["spec"] = undefined;
  let force: model.NodeChange["force"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        spec = readNodeSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        force = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    spec,
    force,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NodeChangeCodec: Codec<model.NodeChange> = rt.codec("NodeChange", writeNodeChange, readNodeChange);

export function writeServiceChange(w: Writer, m: model.ServiceChange): Writer {
  if (m.action !== 0) {
    w.uint32(8);
    w.int32(m.action);
  }
  if (m.id !== "") {
    w.uint32(18);
    w.string(m.id);
  }
  if (m.spec !== undefined) {
    w.uint32(26);
    writeServiceSpec(w.fork(), m.spec).ldelim();
  }
  if (m.revision !== 0) {
    w.uint32(32);
    w.uint32(m.revision);
  }
  if (m.replace) {
    w.uint32(40);
    w.bool(m.replace);
  }
  for (const item of m.dependsOn) {
    w.uint32(50);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readServiceChange(r: Reader, end: number, depth: number): model.ServiceChange {
  rt.checkDepth(depth);
  let action: model.ServiceChange["action"] = 0;
  let id: model.ServiceChange["id"] = "";
  let spec: model.ServiceChange["spec"] = undefined;
  let revision: model.ServiceChange["revision"] = 0;
  let replace: model.ServiceChange["replace"] = false;
  let dependsOn: model.ServiceChange["dependsOn"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        action = r.int32() as model.ServiceChange_Action;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        spec = readServiceSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        revision = r.uint32();
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        replace = r.bool();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        (dependsOn = rt.grown(dependsOn)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    action,
    id,
    spec,
    revision,
    replace,
    dependsOn,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ServiceChangeCodec: Codec<model.ServiceChange> = rt.codec("ServiceChange", writeServiceChange, readServiceChange);

export function writeChangePlan(w: Writer, m: model.ChangePlan): Writer {
  for (const item of m.objects) {
    w.uint32(10);
    writeObjectChange(w.fork(), item).ldelim();
  }
  for (const item of m.tasks) {
    w.uint32(18);
    writeTaskChange(w.fork(), item).ldelim();
  }
  for (const item of m.notes) {
    w.uint32(26);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readChangePlan(r: Reader, end: number, depth: number): model.ChangePlan {
  rt.checkDepth(depth);
  let objects: model.ChangePlan["objects"] = rt.NOTHING;
  let tasks: model.ChangePlan["tasks"] = rt.NOTHING;
  let notes: model.ChangePlan["notes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (objects = rt.grown(objects)).push(readObjectChange(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (tasks = rt.grown(tasks)).push(readTaskChange(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (notes = rt.grown(notes)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    objects,
    tasks,
    notes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ChangePlanCodec: Codec<model.ChangePlan> = rt.codec("ChangePlan", writeChangePlan, readChangePlan);

export function writeObjectChange(w: Writer, m: model.ObjectChange): Writer {
  if (m.kind !== "") {
    w.uint32(10);
    w.string(m.kind);
  }
  if (m.name !== "") {
    w.uint32(18);
    w.string(m.name);
  }
  if (m.action !== "") {
    w.uint32(26);
    w.string(m.action);
  }
  for (const item of m.fields) {
    w.uint32(34);
    writeFieldChange(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readObjectChange(r: Reader, end: number, depth: number): model.ObjectChange {
  rt.checkDepth(depth);
  let kind: model.ObjectChange["kind"] = "";
  let name: model.ObjectChange["name"] = "";
  let action: model.ObjectChange["action"] = "";
  let fields: model.ObjectChange["fields"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        kind = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        action = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (fields = rt.grown(fields)).push(readFieldChange(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    kind,
    name,
    action,
    fields,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ObjectChangeCodec: Codec<model.ObjectChange> = rt.codec("ObjectChange", writeObjectChange, readObjectChange);

export function writeFieldChange(w: Writer, m: model.FieldChange): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.before !== "") {
    w.uint32(18);
    w.string(m.before);
  }
  if (m.after !== "") {
    w.uint32(26);
    w.string(m.after);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readFieldChange(r: Reader, end: number, depth: number): model.FieldChange {
  rt.checkDepth(depth);
  let name: model.FieldChange["name"] = "";
  let before: model.FieldChange["before"] = "";
  let after: model.FieldChange["after"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        before = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        after = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    before,
    after,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const FieldChangeCodec: Codec<model.FieldChange> = rt.codec("FieldChange", writeFieldChange, readFieldChange);

export function writeTaskChange(w: Writer, m: model.TaskChange): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.action !== "") {
    w.uint32(18);
    w.string(m.action);
  }
  if (m.from !== "") {
    w.uint32(26);
    w.string(m.from);
  }
  if (m.to !== "") {
    w.uint32(34);
    w.string(m.to);
  }
  if (m.reason !== "") {
    w.uint32(42);
    w.string(m.reason);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTaskChange(r: Reader, end: number, depth: number): model.TaskChange {
  rt.checkDepth(depth);
  let name: model.TaskChange["name"] = "";
  let action: model.TaskChange["action"] = "";
  let from: model.TaskChange["from"] = "";
  let to: model.TaskChange["to"] = "";
  let reason: model.TaskChange["reason"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        action = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        from = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        to = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        reason = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    action,
    from,
    to,
    reason,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TaskChangeCodec: Codec<model.TaskChange> = rt.codec("TaskChange", writeTaskChange, readTaskChange);

export function writeRolloutRequest(w: Writer, m: model.RolloutRequest): Writer {
  if (m.serviceId !== "") {
    w.uint32(10);
    w.string(m.serviceId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRolloutRequest(r: Reader, end: number, depth: number): model.RolloutRequest {
  rt.checkDepth(depth);
  let serviceId: model.RolloutRequest["serviceId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RolloutRequestCodec: Codec<model.RolloutRequest> = rt.codec("RolloutRequest", writeRolloutRequest, readRolloutRequest);

export function writeRestoreRevisionRequest(w: Writer, m: model.RestoreRevisionRequest): Writer {
  if (m.serviceId !== "") {
    w.uint32(10);
    w.string(m.serviceId);
  }
  if (m.revision !== 0) {
    w.uint32(16);
    w.uint32(m.revision);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRestoreRevisionRequest(r: Reader, end: number, depth: number): model.RestoreRevisionRequest {
  rt.checkDepth(depth);
  let serviceId: model.RestoreRevisionRequest["serviceId"] = "";
  let revision: model.RestoreRevisionRequest["revision"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        revision = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceId,
    revision,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RestoreRevisionRequestCodec: Codec<model.RestoreRevisionRequest> = rt.codec("RestoreRevisionRequest", writeRestoreRevisionRequest, readRestoreRevisionRequest);

export function writeRestoreRevisionResponse(w: Writer, m: model.RestoreRevisionResponse): Writer {
  if (m.service !== undefined) {
    w.uint32(10);
    writeService(w.fork(), m.service).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRestoreRevisionResponse(r: Reader, end: number, depth: number): model.RestoreRevisionResponse {
  rt.checkDepth(depth);
  let service: model.RestoreRevisionResponse["service"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        service = readService(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    service,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RestoreRevisionResponseCodec: Codec<model.RestoreRevisionResponse> = rt.codec("RestoreRevisionResponse", writeRestoreRevisionResponse, readRestoreRevisionResponse);

export function writeRolloutResponse(w: Writer, m: model.RolloutResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRolloutResponse(r: Reader, end: number, depth: number): model.RolloutResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RolloutResponseCodec: Codec<model.RolloutResponse> = rt.codec("RolloutResponse", writeRolloutResponse, readRolloutResponse);

export function writeRevisionList(w: Writer, m: model.RevisionList): Writer {
  for (const item of m.revisions) {
    w.uint32(10);
    writeRevision(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRevisionList(r: Reader, end: number, depth: number): model.RevisionList {
  rt.checkDepth(depth);
  let revisions: model.RevisionList["revisions"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (revisions = rt.grown(revisions)).push(readRevision(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    revisions,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RevisionListCodec: Codec<model.RevisionList> = rt.codec("RevisionList", writeRevisionList, readRevisionList);

export function writeServiceExtension(w: Writer, m: model.ServiceExtension): Writer {
  if (m.creator !== "") {
    w.uint32(8002);
    w.string(m.creator);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readServiceExtension(r: Reader, end: number, depth: number): model.ServiceExtension {
  rt.checkDepth(depth);
  let creator: model.ServiceExtension["creator"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1000: {
        rt.checkWire(tag, 2);
        creator = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    creator,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ServiceExtensionCodec: Codec<model.ServiceExtension> = rt.codec("ServiceExtension", writeServiceExtension, readServiceExtension);

export function writeSessionExtension(w: Writer, m: model.SessionExtension): Writer {
  if (m.cleansUp) {
    w.uint32(8000);
    w.bool(m.cleansUp);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSessionExtension(r: Reader, end: number, depth: number): model.SessionExtension {
  rt.checkDepth(depth);
  let cleansUp: model.SessionExtension["cleansUp"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1000: {
        rt.checkWire(tag, 0);
        cleansUp = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    cleansUp,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SessionExtensionCodec: Codec<model.SessionExtension> = rt.codec("SessionExtension", writeSessionExtension, readSessionExtension);

export function writeSessionRequestExtension(w: Writer, m: model.SessionRequestExtension): Writer {
  if (m.instance !== "") {
    w.uint32(8002);
    w.string(m.instance);
  }
  if (m.address !== "") {
    w.uint32(8010);
    w.string(m.address);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSessionRequestExtension(r: Reader, end: number, depth: number): model.SessionRequestExtension {
  rt.checkDepth(depth);
  let instance: model.SessionRequestExtension["instance"] = "";
  let address: model.SessionRequestExtension["address"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1000: {
        rt.checkWire(tag, 2);
        instance = r.string();
        break;
      }
      case 1001: {
        rt.checkWire(tag, 2);
        address = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    instance,
    address,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SessionRequestExtensionCodec: Codec<model.SessionRequestExtension> = rt.codec("SessionRequestExtension", writeSessionRequestExtension, readSessionRequestExtension);

export function writeHeartbeatExtension(w: Writer, m: model.HeartbeatExtension): Writer {
  for (const item of m.symptoms) {
    w.uint32(8002);
    writeReportedSymptom(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readHeartbeatExtension(r: Reader, end: number, depth: number): model.HeartbeatExtension {
  rt.checkDepth(depth);
  let symptoms: model.HeartbeatExtension["symptoms"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1000: {
        rt.checkWire(tag, 2);
        (symptoms = rt.grown(symptoms)).push(readReportedSymptom(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    symptoms,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const HeartbeatExtensionCodec: Codec<model.HeartbeatExtension> = rt.codec("HeartbeatExtension", writeHeartbeatExtension, readHeartbeatExtension);

export function writeReportedSymptom(w: Writer, m: model.ReportedSymptom): Writer {
  if (m.kind !== "") {
    w.uint32(10);
    w.string(m.kind);
  }
  if (m.subject !== "") {
    w.uint32(18);
    w.string(m.subject);
  }
  if (m.detail !== "") {
    w.uint32(26);
    w.string(m.detail);
  }
  for (const item of m.peerIds) {
    w.uint32(34);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readReportedSymptom(r: Reader, end: number, depth: number): model.ReportedSymptom {
  rt.checkDepth(depth);
  let kind: model.ReportedSymptom["kind"] = "";
  let subject: model.ReportedSymptom["subject"] = "";
  let detail: model.ReportedSymptom["detail"] = "";
  let peerIds: model.ReportedSymptom["peerIds"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        kind = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        subject = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        detail = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (peerIds = rt.grown(peerIds)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    kind,
    subject,
    detail,
    peerIds,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ReportedSymptomCodec: Codec<model.ReportedSymptom> = rt.codec("ReportedSymptom", writeReportedSymptom, readReportedSymptom);

export function writeStatusExtension(w: Writer, m: model.StatusExtension): Writer {
  if (m.reason !== "") {
    w.uint32(8002);
    w.string(m.reason);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readStatusExtension(r: Reader, end: number, depth: number): model.StatusExtension {
  rt.checkDepth(depth);
  let reason: model.StatusExtension["reason"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1000: {
        rt.checkWire(tag, 2);
        reason = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    reason,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const StatusExtensionCodec: Codec<model.StatusExtension> = rt.codec("StatusExtension", writeStatusExtension, readStatusExtension);

export function writeRevisionIndex(w: Writer, m: model.RevisionIndex): Writer {
  for (const item of m.revisions) {
    w.uint32(10);
    writeRevision(w.fork(), item).ldelim();
  }
  if (m.specVersion !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.specVersion);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRevisionIndex(r: Reader, end: number, depth: number): model.RevisionIndex {
  rt.checkDepth(depth);
  let revisions: model.RevisionIndex["revisions"] = rt.NOTHING;
  let specVersion: model.RevisionIndex["specVersion"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (revisions = rt.grown(revisions)).push(readRevision(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        specVersion = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    revisions,
    specVersion,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RevisionIndexCodec: Codec<model.RevisionIndex> = rt.codec("RevisionIndex", writeRevisionIndex, readRevisionIndex);

export function writeRevision(w: Writer, m: model.Revision): Writer {
  if (m.number !== 0) {
    w.uint32(8);
    w.uint32(m.number);
  }
  if (m.at !== undefined) {
    w.uint32(18);
    writeTimestamp(w.fork(), m.at).ldelim();
  }
  if (m.author !== "") {
    w.uint32(26);
    w.string(m.author);
  }
  if (m.cause !== "") {
    w.uint32(34);
    w.string(m.cause);
  }
  for (const item of m.fields) {
    w.uint32(42);
    writeFieldChange(w.fork(), item).ldelim();
  }
  for (const item of m.missing) {
    w.uint32(50);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRevision(r: Reader, end: number, depth: number): model.Revision {
  rt.checkDepth(depth);
  let number: model.Revision["number"] = 0;
  let at: model.Revision["at"] = undefined;
  let author: model.Revision["author"] = "";
  let cause: model.Revision["cause"] = "";
  let fields: model.Revision["fields"] = rt.NOTHING;
  let missing: model.Revision["missing"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        number = r.uint32();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        at = readTimestamp(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        author = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        cause = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (fields = rt.grown(fields)).push(readFieldChange(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        (missing = rt.grown(missing)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    number,
    at,
    author,
    cause,
    fields,
    missing,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RevisionCodec: Codec<model.Revision> = rt.codec("Revision", writeRevision, readRevision);

export function writeDataUsesRequest(w: Writer, m: model.DataUsesRequest): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readDataUsesRequest(r: Reader, end: number, depth: number): model.DataUsesRequest {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const DataUsesRequestCodec: Codec<model.DataUsesRequest> = rt.codec("DataUsesRequest", writeDataUsesRequest, readDataUsesRequest);

export function writeDataUseList(w: Writer, m: model.DataUseList): Writer {
  for (const item of m.uses) {
    w.uint32(10);
    writeDataUse(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readDataUseList(r: Reader, end: number, depth: number): model.DataUseList {
  rt.checkDepth(depth);
  let uses: model.DataUseList["uses"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (uses = rt.grown(uses)).push(readDataUse(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    uses,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const DataUseListCodec: Codec<model.DataUseList> = rt.codec("DataUseList", writeDataUseList, readDataUseList);

export function writeDataUse(w: Writer, m: model.DataUse): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.serviceId !== "") {
    w.uint32(18);
    w.string(m.serviceId);
  }
  if (m.endsWithUpdate) {
    w.uint32(24);
    w.bool(m.endsWithUpdate);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readDataUse(r: Reader, end: number, depth: number): model.DataUse {
  rt.checkDepth(depth);
  let id: model.DataUse["id"] = "";
  let serviceId: model.DataUse["serviceId"] = "";
  let endsWithUpdate: model.DataUse["endsWithUpdate"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        endsWithUpdate = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    serviceId,
    endsWithUpdate,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const DataUseCodec: Codec<model.DataUse> = rt.codec("DataUse", writeDataUse, readDataUse);

export function writeCheckStackRequest(w: Writer, m: model.CheckStackRequest): Writer {
  for (const item of m.removedServiceIds) {
    w.uint32(10);
    w.string(item);
  }
  for (const item of m.networks) {
    w.uint32(18);
    writeNetworkSpec(w.fork(), item).ldelim();
  }
  for (const item of m.secrets) {
    w.uint32(26);
    writeSecretSpec(w.fork(), item).ldelim();
  }
  for (const item of m.configs) {
    w.uint32(34);
    writeConfigSpec(w.fork(), item).ldelim();
  }
  for (const item of m.services) {
    w.uint32(42);
    writeServiceSpec(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCheckStackRequest(r: Reader, end: number, depth: number): model.CheckStackRequest {
  rt.checkDepth(depth);
  let removedServiceIds: model.CheckStackRequest["removedServiceIds"] = rt.NOTHING;
  let networks: model.CheckStackRequest["networks"] = rt.NOTHING;
  let secrets: model.CheckStackRequest["secrets"] = rt.NOTHING;
  let configs: model.CheckStackRequest["configs"] = rt.NOTHING;
  let services: model.CheckStackRequest["services"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (removedServiceIds = rt.grown(removedServiceIds)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (networks = rt.grown(networks)).push(readNetworkSpec(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (secrets = rt.grown(secrets)).push(readSecretSpec(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (configs = rt.grown(configs)).push(readConfigSpec(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (services = rt.grown(services)).push(readServiceSpec(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    removedServiceIds,
    networks,
    secrets,
    configs,
    services,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CheckStackRequestCodec: Codec<model.CheckStackRequest> = rt.codec("CheckStackRequest", writeCheckStackRequest, readCheckStackRequest);

export function writeCheckStackResponse(w: Writer, m: model.CheckStackResponse): Writer {
  for (const item of m.problems) {
    w.uint32(10);
    writeStackProblem(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCheckStackResponse(r: Reader, end: number, depth: number): model.CheckStackResponse {
  rt.checkDepth(depth);
  let problems: model.CheckStackResponse["problems"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (problems = rt.grown(problems)).push(readStackProblem(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    problems,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CheckStackResponseCodec: Codec<model.CheckStackResponse> = rt.codec("CheckStackResponse", writeCheckStackResponse, readCheckStackResponse);

export function writeStackProblem(w: Writer, m: model.StackProblem): Writer {
  if (m.kind !== "") {
    w.uint32(10);
    w.string(m.kind);
  }
  if (m.name !== "") {
    w.uint32(18);
    w.string(m.name);
  }
  if (m.field !== "") {
    w.uint32(26);
    w.string(m.field);
  }
  if (m.message !== "") {
    w.uint32(34);
    w.string(m.message);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readStackProblem(r: Reader, end: number, depth: number): model.StackProblem {
  rt.checkDepth(depth);
  let kind: model.StackProblem["kind"] = "";
  let name: model.StackProblem["name"] = "";
  let field: model.StackProblem["field"] = "";
  let message: model.StackProblem["message"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        kind = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        field = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        message = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    kind,
    name,
    field,
    message,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const StackProblemCodec: Codec<model.StackProblem> = rt.codec("StackProblem", writeStackProblem, readStackProblem);

export function writeDirectLink(w: Writer, m: model.DirectLink): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.peerId !== "") {
    w.uint32(18);
    w.string(m.peerId);
  }
  if (m.address !== "") {
    w.uint32(26);
    w.string(m.address);
  }
  if (m.isSource) {
    w.uint32(32);
    w.bool(m.isSource);
  }
  if (m.afterBytes !== 0) {
    w.uint32(40);
    rt.writeInt64(w, m.afterBytes);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readDirectLink(r: Reader, end: number, depth: number): model.DirectLink {
  rt.checkDepth(depth);
  let id: model.DirectLink["id"] = "";
  let peerId: model.DirectLink["peerId"] = "";
  let address: model.DirectLink["address"] = "";
  let isSource: model.DirectLink["isSource"] = false;
  let afterBytes: model.DirectLink["afterBytes"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        peerId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        address = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        isSource = r.bool();
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        afterBytes = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    peerId,
    address,
    isSource,
    afterBytes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const DirectLinkCodec: Codec<model.DirectLink> = rt.codec("DirectLink", writeDirectLink, readDirectLink);

export function writeDirectLinkRequest(w: Writer, m: model.DirectLinkRequest): Writer {
  if (m.linkId !== "") {
    w.uint32(10);
    w.string(m.linkId);
  }
  if (m.frame !== undefined) {
    w.uint32(18);
    writeDirectFrame(w.fork(), m.frame).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readDirectLinkRequest(r: Reader, end: number, depth: number): model.DirectLinkRequest {
  rt.checkDepth(depth);
  let linkId: model.DirectLinkRequest["linkId"] = "";
  let frame: model.DirectLinkRequest["frame"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        linkId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        frame = readDirectFrame(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    linkId,
    frame,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const DirectLinkRequestCodec: Codec<model.DirectLinkRequest> = rt.codec("DirectLinkRequest", writeDirectLinkRequest, readDirectLinkRequest);

export function writeDirectFrame(w: Writer, m: model.DirectFrame): Writer {
  if (m.offset !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.offset);
  }
  if (m.data.length > 0) {
    w.uint32(18);
    w.bytes(m.data);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readDirectFrame(r: Reader, end: number, depth: number): model.DirectFrame {
  rt.checkDepth(depth);
  let offset: model.DirectFrame["offset"] = 0;
  let data: model.DirectFrame["data"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        offset = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        data = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    offset,
    data,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const DirectFrameCodec: Codec<model.DirectFrame> = rt.codec("DirectFrame", writeDirectFrame, readDirectFrame);

export function writeReportVolumesResponse(w: Writer, m: model.ReportVolumesResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readReportVolumesResponse(r: Reader, end: number, depth: number): model.ReportVolumesResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ReportVolumesResponseCodec: Codec<model.ReportVolumesResponse> = rt.codec("ReportVolumesResponse", writeReportVolumesResponse, readReportVolumesResponse);

export function writeListVolumeSummariesRequest(w: Writer, m: model.ListVolumeSummariesRequest): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListVolumeSummariesRequest(r: Reader, end: number, depth: number): model.ListVolumeSummariesRequest {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListVolumeSummariesRequestCodec: Codec<model.ListVolumeSummariesRequest> = rt.codec("ListVolumeSummariesRequest", writeListVolumeSummariesRequest, readListVolumeSummariesRequest);

export function writeLocateVolumesRequest(w: Writer, m: model.LocateVolumesRequest): Writer {
  for (const item of m.names) {
    w.uint32(10);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLocateVolumesRequest(r: Reader, end: number, depth: number): model.LocateVolumesRequest {
  rt.checkDepth(depth);
  let names: model.LocateVolumesRequest["names"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    names,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LocateVolumesRequestCodec: Codec<model.LocateVolumesRequest> = rt.codec("LocateVolumesRequest", writeLocateVolumesRequest, readLocateVolumesRequest);

export function writeConfirmHomeRequest(w: Writer, m: model.ConfirmHomeRequest): Writer {
  for (const item of m.names) {
    w.uint32(10);
    w.string(item);
  }
  if (m.taskId !== "") {
    w.uint32(18);
    w.string(m.taskId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readConfirmHomeRequest(r: Reader, end: number, depth: number): model.ConfirmHomeRequest {
  rt.checkDepth(depth);
  let names: model.ConfirmHomeRequest["names"] = rt.NOTHING;
  let taskId: model.ConfirmHomeRequest["taskId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        taskId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    names,
    taskId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ConfirmHomeRequestCodec: Codec<model.ConfirmHomeRequest> = rt.codec("ConfirmHomeRequest", writeConfirmHomeRequest, readConfirmHomeRequest);

export function writeConfirmHomeResponse(w: Writer, m: model.ConfirmHomeResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readConfirmHomeResponse(r: Reader, end: number, depth: number): model.ConfirmHomeResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ConfirmHomeResponseCodec: Codec<model.ConfirmHomeResponse> = rt.codec("ConfirmHomeResponse", writeConfirmHomeResponse, readConfirmHomeResponse);

export function writeListVolumeSummariesResponse(w: Writer, m: model.ListVolumeSummariesResponse): Writer {
  for (const item of m.volumes) {
    w.uint32(10);
    writeVolumeSummary(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListVolumeSummariesResponse(r: Reader, end: number, depth: number): model.ListVolumeSummariesResponse {
  rt.checkDepth(depth);
  let volumes: model.ListVolumeSummariesResponse["volumes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (volumes = rt.grown(volumes)).push(readVolumeSummary(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    volumes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListVolumeSummariesResponseCodec: Codec<model.ListVolumeSummariesResponse> = rt.codec("ListVolumeSummariesResponse", writeListVolumeSummariesResponse, readListVolumeSummariesResponse);

export function writeSetVolumeHomeRequest(w: Writer, m: model.SetVolumeHomeRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.nodeId !== "") {
    w.uint32(18);
    w.string(m.nodeId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSetVolumeHomeRequest(r: Reader, end: number, depth: number): model.SetVolumeHomeRequest {
  rt.checkDepth(depth);
  let name: model.SetVolumeHomeRequest["name"] = "";
  let nodeId: model.SetVolumeHomeRequest["nodeId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    nodeId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SetVolumeHomeRequestCodec: Codec<model.SetVolumeHomeRequest> = rt.codec("SetVolumeHomeRequest", writeSetVolumeHomeRequest, readSetVolumeHomeRequest);

export function writeVolumeSummary(w: Writer, m: model.VolumeSummary): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  for (const item of m.copies) {
    w.uint32(18);
    writeVolumeCopy(w.fork(), item).ldelim();
  }
  for (const item of m.services) {
    w.uint32(26);
    w.string(item);
  }
  if (m.problem !== "") {
    w.uint32(34);
    w.string(m.problem);
  }
  if (m.path !== "") {
    w.uint32(42);
    w.string(m.path);
  }
  if (m.identity !== "") {
    w.uint32(58);
    w.string(m.identity);
  }
  if (m.backup !== undefined) {
    w.uint32(66);
    writeBackupRecord(w.fork(), m.backup).ldelim();
  }
  for (const item of m.survivors) {
    w.uint32(322);
    writeSurvivingCopy(w.fork(), item).ldelim();
  }
  if (m.standby !== undefined) {
    w.uint32(74);
    writeStandbyStatus(w.fork(), m.standby).ldelim();
  }
  if (m.history !== undefined) {
    w.uint32(242);
    writeHistoryStatus(w.fork(), m.history).ldelim();
  }
  if (m.failover !== undefined) {
    w.uint32(82);
    writeFailover(w.fork(), m.failover).ldelim();
  }
  for (const item of m.openFailovers) {
    w.uint32(402);
    writeFailover(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeSummary(r: Reader, end: number, depth: number): model.VolumeSummary {
  rt.checkDepth(depth);
  let name: model.VolumeSummary["name"] = "";
  let copies: model.VolumeSummary["copies"] = rt.NOTHING;
  let services: model.VolumeSummary["services"] = rt.NOTHING;
  let problem: model.VolumeSummary["problem"] = "";
  let path: model.VolumeSummary["path"] = "";
  let identity: model.VolumeSummary["identity"] = "";
  let backup: model.VolumeSummary["backup"] = undefined;
  let survivors: model.VolumeSummary["survivors"] = rt.NOTHING;
  let standby: model.VolumeSummary["standby"] = undefined;
  let history: model.VolumeSummary["history"] = undefined;
  let failover: model.VolumeSummary["failover"] = undefined;
  let openFailovers: model.VolumeSummary["openFailovers"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (copies = rt.grown(copies)).push(readVolumeCopy(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (services = rt.grown(services)).push(r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        problem = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        path = r.string();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        identity = r.string();
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        backup = readBackupRecord(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 40: {
        rt.checkWire(tag, 2);
        (survivors = rt.grown(survivors)).push(readSurvivingCopy(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        standby = readStandbyStatus(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 30: {
        rt.checkWire(tag, 2);
        history = readHistoryStatus(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        failover = readFailover(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 50: {
        rt.checkWire(tag, 2);
        (openFailovers = rt.grown(openFailovers)).push(readFailover(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    copies,
    services,
    problem,
    path,
    identity,
    backup,
    survivors,
    standby,
    history,
    failover,
    openFailovers,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeSummaryCodec: Codec<model.VolumeSummary> = rt.codec("VolumeSummary", writeVolumeSummary, readVolumeSummary);

export function writeStandbyStatus(w: Writer, m: model.StandbyStatus): Writer {
  if (m.mode !== "") {
    w.uint32(10);
    w.string(m.mode);
  }
  if (m.state !== "") {
    w.uint32(18);
    w.string(m.state);
  }
  if (m.nodeId !== "") {
    w.uint32(26);
    w.string(m.nodeId);
  }
  if (m.hostname !== "") {
    w.uint32(34);
    w.string(m.hostname);
  }
  if (m.copiedMs !== 0) {
    w.uint32(40);
    rt.writeInt64(w, m.copiedMs);
  }
  if (m.lagMs !== 0) {
    w.uint32(48);
    rt.writeInt64(w, m.lagMs);
  }
  if (m.problem !== "") {
    w.uint32(58);
    w.string(m.problem);
  }
  for (const item of m.volumes) {
    w.uint32(66);
    w.string(item);
  }
  if (m.isAhead) {
    w.uint32(160);
    w.bool(m.isAhead);
  }
  if (m.damage !== "") {
    w.uint32(170);
    w.string(m.damage);
  }
  if (m.homeDamage !== "") {
    w.uint32(178);
    w.string(m.homeDamage);
  }
  if (m.checkedMs !== 0) {
    w.uint32(184);
    rt.writeInt64(w, m.checkedMs);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readStandbyStatus(r: Reader, end: number, depth: number): model.StandbyStatus {
  rt.checkDepth(depth);
  let mode: model.StandbyStatus["mode"] = "";
  let state: model.StandbyStatus["state"] = "";
  let nodeId: model.StandbyStatus["nodeId"] = "";
  let hostname: model.StandbyStatus["hostname"] = "";
  let copiedMs: model.StandbyStatus["copiedMs"] = 0;
  let lagMs: model.StandbyStatus["lagMs"] = 0;
  let problem: model.StandbyStatus["problem"] = "";
  let volumes: model.StandbyStatus["volumes"] = rt.NOTHING;
  let isAhead: model.StandbyStatus["isAhead"] = false;
  let damage: model.StandbyStatus["damage"] = "";
  let homeDamage: model.StandbyStatus["homeDamage"] = "";
  let checkedMs: model.StandbyStatus["checkedMs"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        mode = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        state = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        hostname = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        copiedMs = rt.readUint64(r);
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        lagMs = rt.readUint64(r);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        problem = r.string();
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        (volumes = rt.grown(volumes)).push(r.string());
        break;
      }
      case 20: {
        rt.checkWire(tag, 0);
        isAhead = r.bool();
        break;
      }
      case 21: {
        rt.checkWire(tag, 2);
        damage = r.string();
        break;
      }
      case 22: {
        rt.checkWire(tag, 2);
        homeDamage = r.string();
        break;
      }
      case 23: {
        rt.checkWire(tag, 0);
        checkedMs = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    mode,
    state,
    nodeId,
    hostname,
    copiedMs,
    lagMs,
    problem,
    volumes,
    isAhead,
    damage,
    homeDamage,
    checkedMs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const StandbyStatusCodec: Codec<model.StandbyStatus> = rt.codec("StandbyStatus", writeStandbyStatus, readStandbyStatus);

export function writeFailOverVolumeRequest(w: Writer, m: model.FailOverVolumeRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readFailOverVolumeRequest(r: Reader, end: number, depth: number): model.FailOverVolumeRequest {
  rt.checkDepth(depth);
  let name: model.FailOverVolumeRequest["name"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const FailOverVolumeRequestCodec: Codec<model.FailOverVolumeRequest> = rt.codec("FailOverVolumeRequest", writeFailOverVolumeRequest, readFailOverVolumeRequest);

export function writeUseCopyRequest(w: Writer, m: model.UseCopyRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.poolId !== "") {
    w.uint32(18);
    w.string(m.poolId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUseCopyRequest(r: Reader, end: number, depth: number): model.UseCopyRequest {
  rt.checkDepth(depth);
  let name: model.UseCopyRequest["name"] = "";
  let poolId: model.UseCopyRequest["poolId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        poolId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    poolId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UseCopyRequestCodec: Codec<model.UseCopyRequest> = rt.codec("UseCopyRequest", writeUseCopyRequest, readUseCopyRequest);

export function writeSurvivingCopy(w: Writer, m: model.SurvivingCopy): Writer {
  if (m.poolId !== "") {
    w.uint32(10);
    w.string(m.poolId);
  }
  if (m.nodeId !== "") {
    w.uint32(18);
    w.string(m.nodeId);
  }
  if (m.hostname !== "") {
    w.uint32(26);
    w.string(m.hostname);
  }
  if (m.copiedMs !== 0) {
    w.uint32(32);
    rt.writeInt64(w, m.copiedMs);
  }
  for (const item of m.volumes) {
    w.uint32(42);
    w.string(item);
  }
  if (m.isOffered) {
    w.uint32(48);
    w.bool(m.isOffered);
  }
  if (m.isDamaged) {
    w.uint32(56);
    w.bool(m.isDamaged);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSurvivingCopy(r: Reader, end: number, depth: number): model.SurvivingCopy {
  rt.checkDepth(depth);
  let poolId: model.SurvivingCopy["poolId"] = "";
  let nodeId: model.SurvivingCopy["nodeId"] = "";
  let hostname: model.SurvivingCopy["hostname"] = "";
  let copiedMs: model.SurvivingCopy["copiedMs"] = 0;
  let volumes: model.SurvivingCopy["volumes"] = rt.NOTHING;
  let isOffered: model.SurvivingCopy["isOffered"] = false;
  let isDamaged: model.SurvivingCopy["isDamaged"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        poolId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        hostname = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        copiedMs = rt.readUint64(r);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (volumes = rt.grown(volumes)).push(r.string());
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        isOffered = r.bool();
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        isDamaged = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    poolId,
    nodeId,
    hostname,
    copiedMs,
    volumes,
    isOffered,
    isDamaged,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SurvivingCopyCodec: Codec<model.SurvivingCopy> = rt.codec("SurvivingCopy", writeSurvivingCopy, readSurvivingCopy);

export function writeVolumeCopy(w: Writer, m: model.VolumeCopy): Writer {
  if (m.nodeId !== "") {
    w.uint32(10);
    w.string(m.nodeId);
  }
  if (m.hostname !== "") {
    w.uint32(18);
    w.string(m.hostname);
  }
  if (m.role !== "") {
    w.uint32(26);
    w.string(m.role);
  }
  if (m.size !== undefined) {
    w.uint32(34);
    writeVolumeSize(w.fork(), m.size).ldelim();
  }
  if (m.isGuarded) {
    w.uint32(240);
    w.bool(m.isGuarded);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeCopy(r: Reader, end: number, depth: number): model.VolumeCopy {
  rt.checkDepth(depth);
  let nodeId: model.VolumeCopy["nodeId"] = "";
  let hostname: model.VolumeCopy["hostname"] = "";
  let role: model.VolumeCopy["role"] = "";
  let size: model.VolumeCopy["size"] = undefined;
  let isGuarded: model.VolumeCopy["isGuarded"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        hostname = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        role = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        size = readVolumeSize(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 30: {
        rt.checkWire(tag, 0);
        isGuarded = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodeId,
    hostname,
    role,
    size,
    isGuarded,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeCopyCodec: Codec<model.VolumeCopy> = rt.codec("VolumeCopy", writeVolumeCopy, readVolumeCopy);

export function writeVolumeSize(w: Writer, m: model.VolumeSize): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.nodeId !== "") {
    w.uint32(18);
    w.string(m.nodeId);
  }
  if (m.bytes !== 0) {
    w.uint32(24);
    rt.writeInt64(w, m.bytes);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeSize(r: Reader, end: number, depth: number): model.VolumeSize {
  rt.checkDepth(depth);
  let name: model.VolumeSize["name"] = "";
  let nodeId: model.VolumeSize["nodeId"] = "";
  let bytes: model.VolumeSize["bytes"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        bytes = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    nodeId,
    bytes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeSizeCodec: Codec<model.VolumeSize> = rt.codec("VolumeSize", writeVolumeSize, readVolumeSize);

export function writeMeasureVolumesRequest(w: Writer, m: model.MeasureVolumesRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readMeasureVolumesRequest(r: Reader, end: number, depth: number): model.MeasureVolumesRequest {
  rt.checkDepth(depth);
  let name: model.MeasureVolumesRequest["name"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const MeasureVolumesRequestCodec: Codec<model.MeasureVolumesRequest> = rt.codec("MeasureVolumesRequest", writeMeasureVolumesRequest, readMeasureVolumesRequest);

export function writeMeasureVolumesResponse(w: Writer, m: model.MeasureVolumesResponse): Writer {
  for (const item of m.sizes) {
    w.uint32(10);
    writeVolumeSize(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readMeasureVolumesResponse(r: Reader, end: number, depth: number): model.MeasureVolumesResponse {
  rt.checkDepth(depth);
  let sizes: model.MeasureVolumesResponse["sizes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (sizes = rt.grown(sizes)).push(readVolumeSize(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    sizes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const MeasureVolumesResponseCodec: Codec<model.MeasureVolumesResponse> = rt.codec("MeasureVolumesResponse", writeMeasureVolumesResponse, readMeasureVolumesResponse);

export function writeRemoveVolumeCopiesRequest(w: Writer, m: model.RemoveVolumeCopiesRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.nodeId !== "") {
    w.uint32(18);
    w.string(m.nodeId);
  }
  if (m.onlySuperseded) {
    w.uint32(24);
    w.bool(m.onlySuperseded);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveVolumeCopiesRequest(r: Reader, end: number, depth: number): model.RemoveVolumeCopiesRequest {
  rt.checkDepth(depth);
  let name: model.RemoveVolumeCopiesRequest["name"] = "";
  let nodeId: model.RemoveVolumeCopiesRequest["nodeId"] = "";
  let onlySuperseded: model.RemoveVolumeCopiesRequest["onlySuperseded"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        onlySuperseded = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    nodeId,
    onlySuperseded,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveVolumeCopiesRequestCodec: Codec<model.RemoveVolumeCopiesRequest> = rt.codec("RemoveVolumeCopiesRequest", writeRemoveVolumeCopiesRequest, readRemoveVolumeCopiesRequest);

export function writeRemoveVolumeCopiesResponse(w: Writer, m: model.RemoveVolumeCopiesResponse): Writer {
  for (const item of m.copies) {
    w.uint32(10);
    writeVolumeCopy(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveVolumeCopiesResponse(r: Reader, end: number, depth: number): model.RemoveVolumeCopiesResponse {
  rt.checkDepth(depth);
  let copies: model.RemoveVolumeCopiesResponse["copies"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (copies = rt.grown(copies)).push(readVolumeCopy(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    copies,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveVolumeCopiesResponseCodec: Codec<model.RemoveVolumeCopiesResponse> = rt.codec("RemoveVolumeCopiesResponse", writeRemoveVolumeCopiesResponse, readRemoveVolumeCopiesResponse);

export function writeMoveVolumeRequest(w: Writer, m: model.MoveVolumeRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.nodeId !== "") {
    w.uint32(18);
    w.string(m.nodeId);
  }
  if (m.replace) {
    w.uint32(24);
    w.bool(m.replace);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readMoveVolumeRequest(r: Reader, end: number, depth: number): model.MoveVolumeRequest {
  rt.checkDepth(depth);
  let name: model.MoveVolumeRequest["name"] = "";
  let nodeId: model.MoveVolumeRequest["nodeId"] = "";
  let replace: model.MoveVolumeRequest["replace"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        replace = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    nodeId,
    replace,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const MoveVolumeRequestCodec: Codec<model.MoveVolumeRequest> = rt.codec("MoveVolumeRequest", writeMoveVolumeRequest, readMoveVolumeRequest);

export function writeDrainVolumesRequest(w: Writer, m: model.DrainVolumesRequest): Writer {
  if (m.nodeId !== "") {
    w.uint32(10);
    w.string(m.nodeId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readDrainVolumesRequest(r: Reader, end: number, depth: number): model.DrainVolumesRequest {
  rt.checkDepth(depth);
  let nodeId: model.DrainVolumesRequest["nodeId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodeId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const DrainVolumesRequestCodec: Codec<model.DrainVolumesRequest> = rt.codec("DrainVolumesRequest", writeDrainVolumesRequest, readDrainVolumesRequest);

export function writeVolumeProgress(w: Writer, m: model.VolumeProgress): Writer {
  if (m.step !== "") {
    w.uint32(10);
    w.string(m.step);
  }
  for (const item of m.volumes) {
    w.uint32(18);
    w.string(item);
  }
  for (const item of m.services) {
    w.uint32(26);
    w.string(item);
  }
  if (m.source !== "") {
    w.uint32(34);
    w.string(m.source);
  }
  if (m.target !== "") {
    w.uint32(42);
    w.string(m.target);
  }
  if (m.copiedBytes !== 0) {
    w.uint32(48);
    rt.writeInt64(w, m.copiedBytes);
  }
  if (m.totalBytes !== 0) {
    w.uint32(56);
    rt.writeInt64(w, m.totalBytes);
  }
  if (m.isLive) {
    w.uint32(64);
    w.bool(m.isLive);
  }
  if (m.isSwapped) {
    w.uint32(72);
    w.bool(m.isSwapped);
  }
  if (m.fingerprint !== "") {
    w.uint32(82);
    w.string(m.fingerprint);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeProgress(r: Reader, end: number, depth: number): model.VolumeProgress {
  rt.checkDepth(depth);
  let step: model.VolumeProgress["step"] = "";
  let volumes: model.VolumeProgress["volumes"] = rt.NOTHING;
  let services: model.VolumeProgress["services"] = rt.NOTHING;
  let source: model.VolumeProgress["source"] = "";
  let target: model.VolumeProgress["target"] = "";
  let copiedBytes: model.VolumeProgress["copiedBytes"] = 0;
  let totalBytes: model.VolumeProgress["totalBytes"] = 0;
  let isLive: model.VolumeProgress["isLive"] = false;
  let isSwapped: model.VolumeProgress["isSwapped"] = false;
  let fingerprint: model.VolumeProgress["fingerprint"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        step = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (volumes = rt.grown(volumes)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (services = rt.grown(services)).push(r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        source = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        target = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        copiedBytes = rt.readUint64(r);
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        totalBytes = rt.readUint64(r);
        break;
      }
      case 8: {
        rt.checkWire(tag, 0);
        isLive = r.bool();
        break;
      }
      case 9: {
        rt.checkWire(tag, 0);
        isSwapped = r.bool();
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        fingerprint = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    step,
    volumes,
    services,
    source,
    target,
    copiedBytes,
    totalBytes,
    isLive,
    isSwapped,
    fingerprint,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeProgressCodec: Codec<model.VolumeProgress> = rt.codec("VolumeProgress", writeVolumeProgress, readVolumeProgress);

export function writeCopyVolumeRequest(w: Writer, m: model.CopyVolumeRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.target !== "") {
    w.uint32(18);
    w.string(m.target);
  }
  if (m.nodeId !== "") {
    w.uint32(26);
    w.string(m.nodeId);
  }
  if (m.path !== "") {
    w.uint32(34);
    w.string(m.path);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(42).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.check) {
    w.uint32(48);
    w.bool(m.check);
  }
  if (m.compare) {
    w.uint32(56);
    w.bool(m.compare);
  }
  if (m.fingerprint !== "") {
    w.uint32(66);
    w.string(m.fingerprint);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCopyVolumeRequest(r: Reader, end: number, depth: number): model.CopyVolumeRequest {
  rt.checkDepth(depth);
  let name: model.CopyVolumeRequest["name"] = "";
  let target: model.CopyVolumeRequest["target"] = "";
  let nodeId: model.CopyVolumeRequest["nodeId"] = "";
  let path: model.CopyVolumeRequest["path"] = "";
  let labels: model.CopyVolumeRequest["labels"] = rt.NO_ENTRIES;
  let check: model.CopyVolumeRequest["check"] = false;
  let compare: model.CopyVolumeRequest["compare"] = false;
  let fingerprint: model.CopyVolumeRequest["fingerprint"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        target = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        path = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        check = r.bool();
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        compare = r.bool();
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        fingerprint = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    target,
    nodeId,
    path,
    labels,
    check,
    compare,
    fingerprint,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CopyVolumeRequestCodec: Codec<model.CopyVolumeRequest> = rt.codec("CopyVolumeRequest", writeCopyVolumeRequest, readCopyVolumeRequest);

export function writeExportVolumeRequest(w: Writer, m: model.ExportVolumeRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.nodeId !== "") {
    w.uint32(18);
    w.string(m.nodeId);
  }
  if (m.stop) {
    w.uint32(24);
    w.bool(m.stop);
  }
  if (m.live) {
    w.uint32(32);
    w.bool(m.live);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readExportVolumeRequest(r: Reader, end: number, depth: number): model.ExportVolumeRequest {
  rt.checkDepth(depth);
  let name: model.ExportVolumeRequest["name"] = "";
  let nodeId: model.ExportVolumeRequest["nodeId"] = "";
  let stop: model.ExportVolumeRequest["stop"] = false;
  let live: model.ExportVolumeRequest["live"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        stop = r.bool();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        live = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    nodeId,
    stop,
    live,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ExportVolumeRequestCodec: Codec<model.ExportVolumeRequest> = rt.codec("ExportVolumeRequest", writeExportVolumeRequest, readExportVolumeRequest);

export function writeImportVolumeRequest(w: Writer, m: model.ImportVolumeRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.nodeId !== "") {
    w.uint32(18);
    w.string(m.nodeId);
  }
  if (m.replace) {
    w.uint32(24);
    w.bool(m.replace);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(34).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.chunk !== undefined) {
    w.uint32(42);
    writeVolumeChunk(w.fork(), m.chunk).ldelim();
  }
  if (m.update) {
    w.uint32(240);
    w.bool(m.update);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readImportVolumeRequest(r: Reader, end: number, depth: number): model.ImportVolumeRequest {
  rt.checkDepth(depth);
  let name: model.ImportVolumeRequest["name"] = "";
  let nodeId: model.ImportVolumeRequest["nodeId"] = "";
  let replace: model.ImportVolumeRequest["replace"] = false;
  let labels: model.ImportVolumeRequest["labels"] = rt.NO_ENTRIES;
  let chunk: model.ImportVolumeRequest["chunk"] = undefined;
  let update: model.ImportVolumeRequest["update"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        replace = r.bool();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        chunk = readVolumeChunk(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 30: {
        rt.checkWire(tag, 0);
        update = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    nodeId,
    replace,
    labels,
    chunk,
    update,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ImportVolumeRequestCodec: Codec<model.ImportVolumeRequest> = rt.viewCodec("ImportVolumeRequest", writeImportVolumeRequest, readImportVolumeRequest);

export function writeVolumeChunk(w: Writer, m: model.VolumeChunk): Writer {
  if (m.data.length > 0) {
    w.uint32(10);
    w.bytes(m.data);
  }
  if (m.isEnd) {
    w.uint32(16);
    w.bool(m.isEnd);
  }
  if (m.fingerprint !== "") {
    w.uint32(26);
    w.string(m.fingerprint);
  }
  if (m.directBytes !== 0) {
    w.uint32(32);
    rt.writeInt64(w, m.directBytes);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeChunk(r: Reader, end: number, depth: number): model.VolumeChunk {
  rt.checkDepth(depth);
  let data: model.VolumeChunk["data"] = rt.NO_BYTES;
  let isEnd: model.VolumeChunk["isEnd"] = false;
  let fingerprint: model.VolumeChunk["fingerprint"] = "";
  let directBytes: model.VolumeChunk["directBytes"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        data = rt.readBytes(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        isEnd = r.bool();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        fingerprint = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        directBytes = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    data,
    isEnd,
    fingerprint,
    directBytes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeChunkCodec: Codec<model.VolumeChunk> = rt.viewCodec("VolumeChunk", writeVolumeChunk, readVolumeChunk);

export function writeListenVolumeOrdersRequest(w: Writer, m: model.ListenVolumeOrdersRequest): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListenVolumeOrdersRequest(r: Reader, end: number, depth: number): model.ListenVolumeOrdersRequest {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListenVolumeOrdersRequestCodec: Codec<model.ListenVolumeOrdersRequest> = rt.codec("ListenVolumeOrdersRequest", writeListenVolumeOrdersRequest, readListenVolumeOrdersRequest);

export function writeVolumeOrder(w: Writer, m: model.VolumeOrder): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.action !== "") {
    w.uint32(18);
    w.string(m.action);
  }
  for (const item of m.names) {
    w.uint32(26);
    w.string(item);
  }
  if (m.verify) {
    w.uint32(32);
    w.bool(m.verify);
  }
  if (m.live) {
    w.uint32(40);
    w.bool(m.live);
  }
  if (m.replace) {
    w.uint32(48);
    w.bool(m.replace);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(58).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.backup !== undefined) {
    w.uint32(322);
    writeBackupOrder(w.fork(), m.backup).ldelim();
  }
  for (const item of m.sources) {
    w.uint32(330);
    writeCopySource(w.fork(), item).ldelim();
  }
  for (const key of Object.keys(m.images).sort()) {
    const item = m.images[key];
    if (item === undefined) continue;
    w.uint32(66).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.path !== "") {
    w.uint32(74);
    w.string(m.path);
  }
  if (m.identity !== "") {
    w.uint32(82);
    w.string(m.identity);
  }
  if (m.onlySizes) {
    w.uint32(400);
    w.bool(m.onlySizes);
  }
  if (m.pool !== undefined) {
    w.uint32(482);
    writePoolOrder(w.fork(), m.pool).ldelim();
  }
  if (m.link !== undefined) {
    w.uint32(618);
    writeDirectLink(w.fork(), m.link).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeOrder(r: Reader, end: number, depth: number): model.VolumeOrder {
  rt.checkDepth(depth);
  let id: model.VolumeOrder["id"] = "";
  let action: model.VolumeOrder["action"] = "";
  let names: model.VolumeOrder["names"] = rt.NOTHING;
  let verify: model.VolumeOrder["verify"] = false;
  let live: model.VolumeOrder["live"] = false;
  let replace: model.VolumeOrder["replace"] = false;
  let labels: model.VolumeOrder["labels"] = rt.NO_ENTRIES;
  let backup: model.VolumeOrder["backup"] = undefined;
  let sources: model.VolumeOrder["sources"] = rt.NOTHING;
  let images: model.VolumeOrder["images"] = rt.NO_ENTRIES;
  let path: model.VolumeOrder["path"] = "";
  let identity: model.VolumeOrder["identity"] = "";
  let onlySizes: model.VolumeOrder["onlySizes"] = false;
  let pool: model.VolumeOrder["pool"] = undefined;
  let link: model.VolumeOrder["link"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        action = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        verify = r.bool();
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        live = r.bool();
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        replace = r.bool();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 40: {
        rt.checkWire(tag, 2);
        backup = readBackupOrder(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 41: {
        rt.checkWire(tag, 2);
        (sources = rt.grown(sources)).push(readCopySource(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        images = rt.readEntry(r, images, () => "", () => r.string());
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        path = r.string();
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        identity = r.string();
        break;
      }
      case 50: {
        rt.checkWire(tag, 0);
        onlySizes = r.bool();
        break;
      }
      case 60: {
        rt.checkWire(tag, 2);
        pool = readPoolOrder(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 77: {
        rt.checkWire(tag, 2);
        link = readDirectLink(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    action,
    names,
    verify,
    live,
    replace,
    labels,
    backup,
    sources,
    images,
    path,
    identity,
    onlySizes,
    pool,
    link,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeOrderCodec: Codec<model.VolumeOrder> = rt.codec("VolumeOrder", writeVolumeOrder, readVolumeOrder);

export function writePoolOrder(w: Writer, m: model.PoolOrder): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.snapshot !== "") {
    w.uint32(18);
    w.string(m.snapshot);
  }
  if (m.base !== "") {
    w.uint32(26);
    w.string(m.base);
  }
  if (m.isWhole) {
    w.uint32(32);
    w.bool(m.isWhole);
  }
  if (m.isFinal) {
    w.uint32(40);
    w.bool(m.isFinal);
  }
  if (m.bytes !== 0) {
    w.uint32(48);
    rt.writeInt64(w, m.bytes);
  }
  for (const item of m.identities) {
    w.uint32(58);
    w.string(item);
  }
  if (m.point !== undefined) {
    w.uint32(242);
    writePoint(w.fork(), m.point).ldelim();
  }
  if (m.policy !== undefined) {
    w.uint32(250);
    writeHistoryPolicy(w.fork(), m.policy).ldelim();
  }
  if (m.nowMs !== 0) {
    w.uint32(256);
    rt.writeInt64(w, m.nowMs);
  }
  for (const item of m.poolIds) {
    w.uint32(266);
    w.string(item);
  }
  for (const item of m.history) {
    w.uint32(162);
    writeSnapshotSpan(w.fork(), item).ldelim();
  }
  if (m.isRepeat) {
    w.uint32(168);
    w.bool(m.isRepeat);
  }
  if (m.isUrgent) {
    w.uint32(176);
    w.bool(m.isUrgent);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPoolOrder(r: Reader, end: number, depth: number): model.PoolOrder {
  rt.checkDepth(depth);
  let id: model.PoolOrder["id"] = "";
  let snapshot: model.PoolOrder["snapshot"] = "";
  let base: model.PoolOrder["base"] = "";
  let isWhole: model.PoolOrder["isWhole"] = false;
  let isFinal: model.PoolOrder["isFinal"] = false;
  let bytes: model.PoolOrder["bytes"] = 0;
  let identities: model.PoolOrder["identities"] = rt.NOTHING;
  let point: model.PoolOrder["point"] = undefined;
  let policy: model.PoolOrder["policy"] = undefined;
  let nowMs: model.PoolOrder["nowMs"] = 0;
  let poolIds: model.PoolOrder["poolIds"] = rt.NOTHING;
  let history: model.PoolOrder["history"] = rt.NOTHING;
  let isRepeat: model.PoolOrder["isRepeat"] = false;
  let isUrgent: model.PoolOrder["isUrgent"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        snapshot = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        base = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        isWhole = r.bool();
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        isFinal = r.bool();
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        bytes = rt.readUint64(r);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        (identities = rt.grown(identities)).push(r.string());
        break;
      }
      case 30: {
        rt.checkWire(tag, 2);
        point = readPoint(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 31: {
        rt.checkWire(tag, 2);
        policy = readHistoryPolicy(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 32: {
        rt.checkWire(tag, 0);
        nowMs = rt.readUint64(r);
        break;
      }
      case 33: {
        rt.checkWire(tag, 2);
        (poolIds = rt.grown(poolIds)).push(r.string());
        break;
      }
      case 20: {
        rt.checkWire(tag, 2);
        (history = rt.grown(history)).push(readSnapshotSpan(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 21: {
        rt.checkWire(tag, 0);
        isRepeat = r.bool();
        break;
      }
      case 22: {
        rt.checkWire(tag, 0);
        isUrgent = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    snapshot,
    base,
    isWhole,
    isFinal,
    bytes,
    identities,
    point,
    policy,
    nowMs,
    poolIds,
    history,
    isRepeat,
    isUrgent,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PoolOrderCodec: Codec<model.PoolOrder> = rt.codec("PoolOrder", writePoolOrder, readPoolOrder);

export function writePoint(w: Writer, m: model.Point): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.takenMs !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.takenMs);
  }
  if (m.release !== 0) {
    w.uint32(24);
    rt.writeInt64(w, m.release);
  }
  if (m.isGood) {
    w.uint32(32);
    w.bool(m.isGood);
  }
  if (m.isDelegated) {
    w.uint32(40);
    w.bool(m.isDelegated);
  }
  for (const item of m.names) {
    w.uint32(50);
    w.string(item);
  }
  for (const item of m.nodeIds) {
    w.uint32(58);
    w.string(item);
  }
  if (m.keepMs !== 0) {
    w.uint32(64);
    rt.writeInt64(w, m.keepMs);
  }
  if (m.dataBytes !== 0) {
    w.uint32(72);
    rt.writeInt64(w, m.dataBytes);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPoint(r: Reader, end: number, depth: number): model.Point {
  rt.checkDepth(depth);
  let id: model.Point["id"] = "";
  let takenMs: model.Point["takenMs"] = 0;
  let release: model.Point["release"] = 0;
  let isGood: model.Point["isGood"] = false;
  let isDelegated: model.Point["isDelegated"] = false;
  let names: model.Point["names"] = rt.NOTHING;
  let nodeIds: model.Point["nodeIds"] = rt.NOTHING;
  let keepMs: model.Point["keepMs"] = 0;
  let dataBytes: model.Point["dataBytes"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        takenMs = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        release = rt.readUint64(r);
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        isGood = r.bool();
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        isDelegated = r.bool();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        (nodeIds = rt.grown(nodeIds)).push(r.string());
        break;
      }
      case 8: {
        rt.checkWire(tag, 0);
        keepMs = rt.readUint64(r);
        break;
      }
      case 9: {
        rt.checkWire(tag, 0);
        dataBytes = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    takenMs,
    release,
    isGood,
    isDelegated,
    names,
    nodeIds,
    keepMs,
    dataBytes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PointCodec: Codec<model.Point> = rt.codec("Point", writePoint, readPoint);

export function writeSnapshotSpan(w: Writer, m: model.SnapshotSpan): Writer {
  if (m.first !== "") {
    w.uint32(10);
    w.string(m.first);
  }
  if (m.last !== "") {
    w.uint32(18);
    w.string(m.last);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSnapshotSpan(r: Reader, end: number, depth: number): model.SnapshotSpan {
  rt.checkDepth(depth);
  let first: model.SnapshotSpan["first"] = "";
  let last: model.SnapshotSpan["last"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        first = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        last = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    first,
    last,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SnapshotSpanCodec: Codec<model.SnapshotSpan> = rt.codec("SnapshotSpan", writeSnapshotSpan, readSnapshotSpan);

export function writePoolFacts(w: Writer, m: model.PoolFacts): Writer {
  if (m.usedBytes !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.usedBytes);
  }
  if (m.isWhole) {
    w.uint32(16);
    w.bool(m.isWhole);
  }
  if (m.spaceWarning !== "") {
    w.uint32(26);
    w.string(m.spaceWarning);
  }
  if (m.isLost) {
    w.uint32(32);
    w.bool(m.isLost);
  }
  if (m.snapshot !== "") {
    w.uint32(42);
    w.string(m.snapshot);
  }
  for (const item of m.points) {
    w.uint32(242);
    writePoint(w.fork(), item).ldelim();
  }
  if (m.historyBytes !== 0) {
    w.uint32(248);
    rt.writeInt64(w, m.historyBytes);
  }
  if (m.budgetBytes !== 0) {
    w.uint32(256);
    rt.writeInt64(w, m.budgetBytes);
  }
  if (m.pointError !== "") {
    w.uint32(266);
    w.string(m.pointError);
  }
  for (const item of m.history) {
    w.uint32(162);
    writeSnapshotSpan(w.fork(), item).ldelim();
  }
  for (const item of m.names) {
    w.uint32(170);
    w.string(item);
  }
  if (m.damage !== "") {
    w.uint32(178);
    w.string(m.damage);
  }
  if (m.hasNewErrors) {
    w.uint32(184);
    w.bool(m.hasNewErrors);
  }
  if (m.relocatedMs !== 0) {
    w.uint32(192);
    rt.writeInt64(w, m.relocatedMs);
  }
  if (m.isUnused) {
    w.uint32(200);
    w.bool(m.isUnused);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPoolFacts(r: Reader, end: number, depth: number): model.PoolFacts {
  rt.checkDepth(depth);
  let usedBytes: model.PoolFacts["usedBytes"] = 0;
  let isWhole: model.PoolFacts["isWhole"] = false;
  let spaceWarning: model.PoolFacts["spaceWarning"] = "";
  let isLost: model.PoolFacts["isLost"] = false;
  let snapshot: model.PoolFacts["snapshot"] = "";
  let points: model.PoolFacts["points"] = rt.NOTHING;
  let historyBytes: model.PoolFacts["historyBytes"] = 0;
  let budgetBytes: model.PoolFacts["budgetBytes"] = 0;
  let pointError: model.PoolFacts["pointError"] = "";
  let history: model.PoolFacts["history"] = rt.NOTHING;
  let names: model.PoolFacts["names"] = rt.NOTHING;
  let damage: model.PoolFacts["damage"] = "";
  let hasNewErrors: model.PoolFacts["hasNewErrors"] = false;
  let relocatedMs: model.PoolFacts["relocatedMs"] = 0;
  let isUnused: model.PoolFacts["isUnused"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        usedBytes = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        isWhole = r.bool();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        spaceWarning = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        isLost = r.bool();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        snapshot = r.string();
        break;
      }
      case 30: {
        rt.checkWire(tag, 2);
        (points = rt.grown(points)).push(readPoint(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 31: {
        rt.checkWire(tag, 0);
        historyBytes = rt.readUint64(r);
        break;
      }
      case 32: {
        rt.checkWire(tag, 0);
        budgetBytes = rt.readUint64(r);
        break;
      }
      case 33: {
        rt.checkWire(tag, 2);
        pointError = r.string();
        break;
      }
      case 20: {
        rt.checkWire(tag, 2);
        (history = rt.grown(history)).push(readSnapshotSpan(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 21: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 22: {
        rt.checkWire(tag, 2);
        damage = r.string();
        break;
      }
      case 23: {
        rt.checkWire(tag, 0);
        hasNewErrors = r.bool();
        break;
      }
      case 24: {
        rt.checkWire(tag, 0);
        relocatedMs = rt.readUint64(r);
        break;
      }
      case 25: {
        rt.checkWire(tag, 0);
        isUnused = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    usedBytes,
    isWhole,
    spaceWarning,
    isLost,
    snapshot,
    points,
    historyBytes,
    budgetBytes,
    pointError,
    history,
    names,
    damage,
    hasNewErrors,
    relocatedMs,
    isUnused,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PoolFactsCodec: Codec<model.PoolFacts> = rt.codec("PoolFacts", writePoolFacts, readPoolFacts);

export function writeCopySource(w: Writer, m: model.CopySource): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.method !== "") {
    w.uint32(18);
    w.string(m.method);
  }
  if (m.pauseLimitMs !== 0) {
    w.uint32(24);
    w.uint32(m.pauseLimitMs);
  }
  if (m.command !== "") {
    w.uint32(34);
    w.string(m.command);
  }
  if (m.serviceId !== "") {
    w.uint32(42);
    w.string(m.serviceId);
  }
  if (m.subpath !== "") {
    w.uint32(50);
    w.string(m.subpath);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCopySource(r: Reader, end: number, depth: number): model.CopySource {
  rt.checkDepth(depth);
  let name: model.CopySource["name"] = "";
  let method: model.CopySource["method"] = "";
  let pauseLimitMs: model.CopySource["pauseLimitMs"] = 0;
  let command: model.CopySource["command"] = "";
  let serviceId: model.CopySource["serviceId"] = "";
  let subpath: model.CopySource["subpath"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        method = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        pauseLimitMs = r.uint32();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        command = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        subpath = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    method,
    pauseLimitMs,
    command,
    serviceId,
    subpath,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CopySourceCodec: Codec<model.CopySource> = rt.codec("CopySource", writeCopySource, readCopySource);

export function writeFetchVolumeRequest(w: Writer, m: model.FetchVolumeRequest): Writer {
  if (m.orderId !== "") {
    w.uint32(10);
    w.string(m.orderId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readFetchVolumeRequest(r: Reader, end: number, depth: number): model.FetchVolumeRequest {
  rt.checkDepth(depth);
  let orderId: model.FetchVolumeRequest["orderId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        orderId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    orderId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const FetchVolumeRequestCodec: Codec<model.FetchVolumeRequest> = rt.codec("FetchVolumeRequest", writeFetchVolumeRequest, readFetchVolumeRequest);

export function writeVolumeReply(w: Writer, m: model.VolumeReply): Writer {
  if (m.orderId !== "") {
    w.uint32(10);
    w.string(m.orderId);
  }
  if (m.chunk !== undefined) {
    w.uint32(18);
    writeVolumeChunk(w.fork(), m.chunk).ldelim();
  }
  if (m.facts !== undefined) {
    w.uint32(26);
    writeVolumeFacts(w.fork(), m.facts).ldelim();
  }
  if (m.backup !== undefined) {
    w.uint32(322);
    writeBackupProgress(w.fork(), m.backup).ldelim();
  }
  if (m.pool !== undefined) {
    w.uint32(482);
    writePoolFacts(w.fork(), m.pool).ldelim();
  }
  if (m.freeBytes !== 0) {
    w.uint32(32);
    rt.writeInt64(w, m.freeBytes);
  }
  if (m.isDone) {
    w.uint32(40);
    w.bool(m.isDone);
  }
  if (m.error !== "") {
    w.uint32(50);
    w.string(m.error);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeReply(r: Reader, end: number, depth: number): model.VolumeReply {
  rt.checkDepth(depth);
  let orderId: model.VolumeReply["orderId"] = "";
  let chunk: model.VolumeReply["chunk"] = undefined;
  let facts: model.VolumeReply["facts"] = undefined;
  let backup: model.VolumeReply["backup"] = undefined;
  let pool: model.VolumeReply["pool"] = undefined;
  let freeBytes: model.VolumeReply["freeBytes"] = 0;
  let isDone: model.VolumeReply["isDone"] = false;
  let error: model.VolumeReply["error"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        orderId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        chunk = readVolumeChunk(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        facts = readVolumeFacts(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 40: {
        rt.checkWire(tag, 2);
        backup = readBackupProgress(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 60: {
        rt.checkWire(tag, 2);
        pool = readPoolFacts(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        freeBytes = rt.readUint64(r);
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        isDone = r.bool();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        error = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    orderId,
    chunk,
    facts,
    backup,
    pool,
    freeBytes,
    isDone,
    error,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeReplyCodec: Codec<model.VolumeReply> = rt.viewCodec("VolumeReply", writeVolumeReply, readVolumeReply);

export function writeVolumeFacts(w: Writer, m: model.VolumeFacts): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.bytes !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.bytes);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(26).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.otherContainers) {
    w.uint32(34);
    w.string(item);
  }
  if (m.identity !== "") {
    w.uint32(242);
    w.string(m.identity);
  }
  if (m.keptAs !== "") {
    w.uint32(162);
    w.string(m.keptAs);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeFacts(r: Reader, end: number, depth: number): model.VolumeFacts {
  rt.checkDepth(depth);
  let name: model.VolumeFacts["name"] = "";
  let bytes: model.VolumeFacts["bytes"] = 0;
  let labels: model.VolumeFacts["labels"] = rt.NO_ENTRIES;
  let otherContainers: model.VolumeFacts["otherContainers"] = rt.NOTHING;
  let identity: model.VolumeFacts["identity"] = "";
  let keptAs: model.VolumeFacts["keptAs"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        bytes = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (otherContainers = rt.grown(otherContainers)).push(r.string());
        break;
      }
      case 30: {
        rt.checkWire(tag, 2);
        identity = r.string();
        break;
      }
      case 20: {
        rt.checkWire(tag, 2);
        keptAs = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    bytes,
    labels,
    otherContainers,
    identity,
    keptAs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeFactsCodec: Codec<model.VolumeFacts> = rt.codec("VolumeFacts", writeVolumeFacts, readVolumeFacts);

export function writeVolumeReplyEnd(w: Writer, m: model.VolumeReplyEnd): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeReplyEnd(r: Reader, end: number, depth: number): model.VolumeReplyEnd {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeReplyEndCodec: Codec<model.VolumeReplyEnd> = rt.codec("VolumeReplyEnd", writeVolumeReplyEnd, readVolumeReplyEnd);

export function writeFeaturesInUse(w: Writer, m: model.FeaturesInUse): Writer {
  for (const item of m.labels) {
    w.uint32(10);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readFeaturesInUse(r: Reader, end: number, depth: number): model.FeaturesInUse {
  rt.checkDepth(depth);
  let labels: model.FeaturesInUse["labels"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (labels = rt.grown(labels)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    labels,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const FeaturesInUseCodec: Codec<model.FeaturesInUse> = rt.codec("FeaturesInUse", writeFeaturesInUse, readFeaturesInUse);

export function writeAnnouncedProblems(w: Writer, m: model.AnnouncedProblems): Writer {
  for (const item of m.problems) {
    w.uint32(10);
    writeAnnouncedProblem(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAnnouncedProblems(r: Reader, end: number, depth: number): model.AnnouncedProblems {
  rt.checkDepth(depth);
  let problems: model.AnnouncedProblems["problems"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (problems = rt.grown(problems)).push(readAnnouncedProblem(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    problems,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AnnouncedProblemsCodec: Codec<model.AnnouncedProblems> = rt.codec("AnnouncedProblems", writeAnnouncedProblems, readAnnouncedProblems);

export function writeAnnouncedProblem(w: Writer, m: model.AnnouncedProblem): Writer {
  if (m.key !== "") {
    w.uint32(10);
    w.string(m.key);
  }
  if (m.title !== "") {
    w.uint32(18);
    w.string(m.title);
  }
  if (m.sinceMs !== 0) {
    w.uint32(24);
    rt.writeInt64(w, m.sinceMs);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAnnouncedProblem(r: Reader, end: number, depth: number): model.AnnouncedProblem {
  rt.checkDepth(depth);
  let key: model.AnnouncedProblem["key"] = "";
  let title: model.AnnouncedProblem["title"] = "";
  let sinceMs: model.AnnouncedProblem["sinceMs"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        key = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        title = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        sinceMs = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    key,
    title,
    sinceMs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AnnouncedProblemCodec: Codec<model.AnnouncedProblem> = rt.codec("AnnouncedProblem", writeAnnouncedProblem, readAnnouncedProblem);

export function writeVolumeInventory(w: Writer, m: model.VolumeInventory): Writer {
  for (const item of m.names) {
    w.uint32(10);
    w.string(item);
  }
  for (const item of m.otherNames) {
    w.uint32(18);
    w.string(item);
  }
  for (const key of Object.keys(m.identities).sort()) {
    const item = m.identities[key];
    if (item === undefined) continue;
    w.uint32(242).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.fullNames) {
    w.uint32(250);
    w.string(item);
  }
  for (const item of m.guardedNames) {
    w.uint32(258);
    w.string(item);
  }
  if (m.isPartial) {
    w.uint32(24);
    w.bool(m.isPartial);
  }
  for (const item of m.supersededNames) {
    w.uint32(34);
    w.string(item);
  }
  for (const key of Object.keys(m.directories).sort()) {
    const item = m.directories[key];
    if (item === undefined) continue;
    w.uint32(42).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.listsDirectories) {
    w.uint32(48);
    w.bool(m.listsDirectories);
  }
  for (const key of Object.keys(m.pools).sort()) {
    const item = m.pools[key];
    if (item === undefined) continue;
    w.uint32(266).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.poolCopies) {
    w.uint32(322);
    writePoolCopy(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeInventory(r: Reader, end: number, depth: number): model.VolumeInventory {
  rt.checkDepth(depth);
  let names: model.VolumeInventory["names"] = rt.NOTHING;
  let otherNames: model.VolumeInventory["otherNames"] = rt.NOTHING;
  let identities: model.VolumeInventory["identities"] = rt.NO_ENTRIES;
  let fullNames: model.VolumeInventory["fullNames"] = rt.NOTHING;
  let guardedNames: model.VolumeInventory["guardedNames"] = rt.NOTHING;
  let isPartial: model.VolumeInventory["isPartial"] = false;
  let supersededNames: model.VolumeInventory["supersededNames"] = rt.NOTHING;
  let directories: model.VolumeInventory["directories"] = rt.NO_ENTRIES;
  let listsDirectories: model.VolumeInventory["listsDirectories"] = false;
  let pools: model.VolumeInventory["pools"] = rt.NO_ENTRIES;
  let poolCopies: model.VolumeInventory["poolCopies"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (otherNames = rt.grown(otherNames)).push(r.string());
        break;
      }
      case 30: {
        rt.checkWire(tag, 2);
        identities = rt.readEntry(r, identities, () => "", () => r.string());
        break;
      }
      case 31: {
        rt.checkWire(tag, 2);
        (fullNames = rt.grown(fullNames)).push(r.string());
        break;
      }
      case 32: {
        rt.checkWire(tag, 2);
        (guardedNames = rt.grown(guardedNames)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        isPartial = r.bool();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (supersededNames = rt.grown(supersededNames)).push(r.string());
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        directories = rt.readEntry(r, directories, () => "", () => r.string());
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        listsDirectories = r.bool();
        break;
      }
      case 33: {
        rt.checkWire(tag, 2);
        pools = rt.readEntry(r, pools, () => "", () => r.string());
        break;
      }
      case 40: {
        rt.checkWire(tag, 2);
        (poolCopies = rt.grown(poolCopies)).push(readPoolCopy(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    names,
    otherNames,
    identities,
    fullNames,
    guardedNames,
    isPartial,
    supersededNames,
    directories,
    listsDirectories,
    pools,
    poolCopies,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeInventoryCodec: Codec<model.VolumeInventory> = rt.codec("VolumeInventory", writeVolumeInventory, readVolumeInventory);

export function writePoolCopy(w: Writer, m: model.PoolCopy): Writer {
  if (m.poolId !== "") {
    w.uint32(10);
    w.string(m.poolId);
  }
  for (const item of m.names) {
    w.uint32(18);
    w.string(item);
  }
  if (m.snapshot !== "") {
    w.uint32(26);
    w.string(m.snapshot);
  }
  if (m.copiedMs !== 0) {
    w.uint32(32);
    rt.writeInt64(w, m.copiedMs);
  }
  if (m.isDamaged) {
    w.uint32(40);
    w.bool(m.isDamaged);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPoolCopy(r: Reader, end: number, depth: number): model.PoolCopy {
  rt.checkDepth(depth);
  let poolId: model.PoolCopy["poolId"] = "";
  let names: model.PoolCopy["names"] = rt.NOTHING;
  let snapshot: model.PoolCopy["snapshot"] = "";
  let copiedMs: model.PoolCopy["copiedMs"] = 0;
  let isDamaged: model.PoolCopy["isDamaged"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        poolId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        snapshot = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        copiedMs = rt.readUint64(r);
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        isDamaged = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    poolId,
    names,
    snapshot,
    copiedMs,
    isDamaged,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PoolCopyCodec: Codec<model.PoolCopy> = rt.codec("PoolCopy", writePoolCopy, readPoolCopy);

export function writeVolumeHome(w: Writer, m: model.VolumeHome): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.nodeId !== "") {
    w.uint32(18);
    w.string(m.nodeId);
  }
  if (m.hostname !== "") {
    w.uint32(26);
    w.string(m.hostname);
  }
  if (m.isCreated) {
    w.uint32(48);
    w.bool(m.isCreated);
  }
  for (const key of Object.keys(m.identities).sort()) {
    const item = m.identities[key];
    if (item === undefined) continue;
    w.uint32(242).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.supersededNodeIds) {
    w.uint32(58);
    w.string(item);
  }
  for (const item of m.rivalNodeIds) {
    w.uint32(66);
    w.string(item);
  }
  for (const item of m.writers) {
    w.uint32(74);
    writeVolumeWriter(w.fork(), item).ldelim();
  }
  if (m.hold !== undefined) {
    w.uint32(82);
    writeVolumeHold(w.fork(), m.hold).ldelim();
  }
  if (m.path !== "") {
    w.uint32(90);
    w.string(m.path);
  }
  if (m.unfinishedNodeId !== "") {
    w.uint32(98);
    w.string(m.unfinishedNodeId);
  }
  if (m.forgottenMs !== 0) {
    w.uint32(248);
    rt.writeInt64(w, m.forgottenMs);
  }
  for (const item of m.supersededIdentities) {
    w.uint32(322);
    w.string(item);
  }
  if (m.standbyId !== "") {
    w.uint32(258);
    w.string(m.standbyId);
  }
  if (m.failover !== undefined) {
    w.uint32(266);
    writeFailover(w.fork(), m.failover).ldelim();
  }
  for (const item of m.earlierFailovers) {
    w.uint32(402);
    writeFailover(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeHome(r: Reader, end: number, depth: number): model.VolumeHome {
  rt.checkDepth(depth);
  let name: model.VolumeHome["name"] = "";
  let nodeId: model.VolumeHome["nodeId"] = "";
  let hostname: model.VolumeHome["hostname"] = "";
  let isCreated: model.VolumeHome["isCreated"] = false;
  let identities: model.VolumeHome["identities"] = rt.NO_ENTRIES;
  let supersededNodeIds: model.VolumeHome["supersededNodeIds"] = rt.NOTHING;
  let rivalNodeIds: model.VolumeHome["rivalNodeIds"] = rt.NOTHING;
  let writers: model.VolumeHome["writers"] = rt.NOTHING;
  let hold: model.VolumeHome["hold"] = undefined;
  let path: model.VolumeHome["path"] = "";
  let unfinishedNodeId: model.VolumeHome["unfinishedNodeId"] = "";
  let forgottenMs: model.VolumeHome["forgottenMs"] = 0;
  let supersededIdentities: model.VolumeHome["supersededIdentities"] = rt.NOTHING;
  let standbyId: model.VolumeHome["standbyId"] = "";
  let failover: model.VolumeHome["failover"] = undefined;
  let earlierFailovers: model.VolumeHome["earlierFailovers"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        hostname = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        isCreated = r.bool();
        break;
      }
      case 30: {
        rt.checkWire(tag, 2);
        identities = rt.readEntry(r, identities, () => "", () => r.string());
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        (supersededNodeIds = rt.grown(supersededNodeIds)).push(r.string());
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        (rivalNodeIds = rt.grown(rivalNodeIds)).push(r.string());
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        (writers = rt.grown(writers)).push(readVolumeWriter(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        hold = readVolumeHold(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 11: {
        rt.checkWire(tag, 2);
        path = r.string();
        break;
      }
      case 12: {
        rt.checkWire(tag, 2);
        unfinishedNodeId = r.string();
        break;
      }
      case 31: {
        rt.checkWire(tag, 0);
        forgottenMs = rt.readUint64(r);
        break;
      }
      case 40: {
        rt.checkWire(tag, 2);
        (supersededIdentities = rt.grown(supersededIdentities)).push(r.string());
        break;
      }
      case 32: {
        rt.checkWire(tag, 2);
        standbyId = r.string();
        break;
      }
      case 33: {
        rt.checkWire(tag, 2);
        failover = readFailover(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 50: {
        rt.checkWire(tag, 2);
        (earlierFailovers = rt.grown(earlierFailovers)).push(readFailover(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    nodeId,
    hostname,
    isCreated,
    identities,
    supersededNodeIds,
    rivalNodeIds,
    writers,
    hold,
    path,
    unfinishedNodeId,
    forgottenMs,
    supersededIdentities,
    standbyId,
    failover,
    earlierFailovers,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeHomeCodec: Codec<model.VolumeHome> = rt.codec("VolumeHome", writeVolumeHome, readVolumeHome);

export function writeStandby(w: Writer, m: model.Standby): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.nodeId !== "") {
    w.uint32(18);
    w.string(m.nodeId);
  }
  if (m.poolId !== "") {
    w.uint32(26);
    w.string(m.poolId);
  }
  if (m.snapshot !== "") {
    w.uint32(34);
    w.string(m.snapshot);
  }
  for (const item of m.names) {
    w.uint32(42);
    w.string(item);
  }
  if (m.copiedMs !== 0) {
    w.uint32(48);
    rt.writeInt64(w, m.copiedMs);
  }
  if (m.seenMs !== 0) {
    w.uint32(56);
    rt.writeInt64(w, m.seenMs);
  }
  if (m.writableMs !== 0) {
    w.uint32(400);
    rt.writeInt64(w, m.writableMs);
  }
  if (m.error !== "") {
    w.uint32(66);
    w.string(m.error);
  }
  if (m.spaceWarning !== "") {
    w.uint32(74);
    w.string(m.spaceWarning);
  }
  if (m.failoverObstacle !== "") {
    w.uint32(82);
    w.string(m.failoverObstacle);
  }
  if (m.mode !== "") {
    w.uint32(90);
    w.string(m.mode);
  }
  if (m.conflict !== "") {
    w.uint32(162);
    w.string(m.conflict);
  }
  if (m.hasUncheckedStart) {
    w.uint32(168);
    w.bool(m.hasUncheckedStart);
  }
  if (m.homeCheck !== undefined) {
    w.uint32(178);
    writePoolCheck(w.fork(), m.homeCheck).ldelim();
  }
  if (m.copyCheck !== undefined) {
    w.uint32(186);
    writePoolCheck(w.fork(), m.copyCheck).ldelim();
  }
  if (m.pullError !== "") {
    w.uint32(194);
    w.string(m.pullError);
  }
  if (m.isFrozen) {
    w.uint32(200);
    w.bool(m.isFrozen);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readStandby(r: Reader, end: number, depth: number): model.Standby {
  rt.checkDepth(depth);
  let id: model.Standby["id"] = "";
  let nodeId: model.Standby["nodeId"] = "";
  let poolId: model.Standby["poolId"] = "";
  let snapshot: model.Standby["snapshot"] = "";
  let names: model.Standby["names"] = rt.NOTHING;
  let copiedMs: model.Standby["copiedMs"] = 0;
  let seenMs: model.Standby["seenMs"] = 0;
  let writableMs: model.Standby["writableMs"] = 0;
  let error: model.Standby["error"] = "";
  let spaceWarning: model.Standby["spaceWarning"] = "";
  let failoverObstacle: model.Standby["failoverObstacle"] = "";
  let mode: model.Standby["mode"] = "";
  let conflict: model.Standby["conflict"] = "";
  let hasUncheckedStart: model.Standby["hasUncheckedStart"] = false;
  let homeCheck: model.Standby["homeCheck"] = undefined;
  let copyCheck: model.Standby["copyCheck"] = undefined;
  let pullError: model.Standby["pullError"] = "";
  let isFrozen: model.Standby["isFrozen"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        poolId = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        snapshot = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        copiedMs = rt.readUint64(r);
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        seenMs = rt.readUint64(r);
        break;
      }
      case 50: {
        rt.checkWire(tag, 0);
        writableMs = rt.readUint64(r);
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        error = r.string();
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        spaceWarning = r.string();
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        failoverObstacle = r.string();
        break;
      }
      case 11: {
        rt.checkWire(tag, 2);
        mode = r.string();
        break;
      }
      case 20: {
        rt.checkWire(tag, 2);
        conflict = r.string();
        break;
      }
      case 21: {
        rt.checkWire(tag, 0);
        hasUncheckedStart = r.bool();
        break;
      }
      case 22: {
        rt.checkWire(tag, 2);
        homeCheck = readPoolCheck(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 23: {
        rt.checkWire(tag, 2);
        copyCheck = readPoolCheck(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 24: {
        rt.checkWire(tag, 2);
        pullError = r.string();
        break;
      }
      case 25: {
        rt.checkWire(tag, 0);
        isFrozen = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    nodeId,
    poolId,
    snapshot,
    names,
    copiedMs,
    seenMs,
    writableMs,
    error,
    spaceWarning,
    failoverObstacle,
    mode,
    conflict,
    hasUncheckedStart,
    homeCheck,
    copyCheck,
    pullError,
    isFrozen,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const StandbyCodec: Codec<model.Standby> = rt.codec("Standby", writeStandby, readStandby);

export function writeHistoryStatus(w: Writer, m: model.HistoryStatus): Writer {
  if (m.policy !== undefined) {
    w.uint32(10);
    writeHistoryPolicy(w.fork(), m.policy).ldelim();
  }
  if (m.count !== 0) {
    w.uint32(16);
    w.uint32(m.count);
  }
  if (m.oldestMs !== 0) {
    w.uint32(24);
    rt.writeInt64(w, m.oldestMs);
  }
  if (m.newestMs !== 0) {
    w.uint32(32);
    rt.writeInt64(w, m.newestMs);
  }
  if (m.bytes !== 0) {
    w.uint32(40);
    rt.writeInt64(w, m.bytes);
  }
  if (m.budgetBytes !== 0) {
    w.uint32(48);
    rt.writeInt64(w, m.budgetBytes);
  }
  if (m.error !== "") {
    w.uint32(58);
    w.string(m.error);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readHistoryStatus(r: Reader, end: number, depth: number): model.HistoryStatus {
  rt.checkDepth(depth);
  let policy: model.HistoryStatus["policy"] = undefined;
  let count: model.HistoryStatus["count"] = 0;
  let oldestMs: model.HistoryStatus["oldestMs"] = 0;
  let newestMs: model.HistoryStatus["newestMs"] = 0;
  let bytes: model.HistoryStatus["bytes"] = 0;
  let budgetBytes: model.HistoryStatus["budgetBytes"] = 0;
  let error: model.HistoryStatus["error"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        policy = readHistoryPolicy(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        count = r.uint32();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        oldestMs = rt.readUint64(r);
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        newestMs = rt.readUint64(r);
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        bytes = rt.readUint64(r);
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        budgetBytes = rt.readUint64(r);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        error = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    policy,
    count,
    oldestMs,
    newestMs,
    bytes,
    budgetBytes,
    error,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const HistoryStatusCodec: Codec<model.HistoryStatus> = rt.codec("HistoryStatus", writeHistoryStatus, readHistoryStatus);

export function writeHistoryPolicy(w: Writer, m: model.HistoryPolicy): Writer {
  if (m.keepMs !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.keepMs);
  }
  if (m.budgetBytes !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.budgetBytes);
  }
  if (m.mayShorten) {
    w.uint32(24);
    w.bool(m.mayShorten);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readHistoryPolicy(r: Reader, end: number, depth: number): model.HistoryPolicy {
  rt.checkDepth(depth);
  let keepMs: model.HistoryPolicy["keepMs"] = 0;
  let budgetBytes: model.HistoryPolicy["budgetBytes"] = 0;
  let mayShorten: model.HistoryPolicy["mayShorten"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        keepMs = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        budgetBytes = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        mayShorten = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    keepMs,
    budgetBytes,
    mayShorten,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const HistoryPolicyCodec: Codec<model.HistoryPolicy> = rt.codec("HistoryPolicy", writeHistoryPolicy, readHistoryPolicy);

export function writePoolCheck(w: Writer, m: model.PoolCheck): Writer {
  if (m.atMs !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.atMs);
  }
  if (m.damage !== "") {
    w.uint32(18);
    w.string(m.damage);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPoolCheck(r: Reader, end: number, depth: number): model.PoolCheck {
  rt.checkDepth(depth);
  let atMs: model.PoolCheck["atMs"] = 0;
  let damage: model.PoolCheck["damage"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        atMs = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        damage = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    atMs,
    damage,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PoolCheckCodec: Codec<model.PoolCheck> = rt.codec("PoolCheck", writePoolCheck, readPoolCheck);

export function writeAwaitedHome(w: Writer, m: model.AwaitedHome): Writer {
  if (m.cause !== "") {
    w.uint32(10);
    w.string(m.cause);
  }
  if (m.sinceMs !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.sinceMs);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAwaitedHome(r: Reader, end: number, depth: number): model.AwaitedHome {
  rt.checkDepth(depth);
  let cause: model.AwaitedHome["cause"] = "";
  let sinceMs: model.AwaitedHome["sinceMs"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        cause = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        sinceMs = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    cause,
    sinceMs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AwaitedHomeCodec: Codec<model.AwaitedHome> = rt.codec("AwaitedHome", writeAwaitedHome, readAwaitedHome);

export function writeFailover(w: Writer, m: model.Failover): Writer {
  if (m.atMs !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.atMs);
  }
  if (m.lostSinceMs !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.lostSinceMs);
  }
  if (m.nodeId !== "") {
    w.uint32(26);
    w.string(m.nodeId);
  }
  if (m.hostname !== "") {
    w.uint32(34);
    w.string(m.hostname);
  }
  if (m.keptAs !== "") {
    w.uint32(42);
    w.string(m.keptAs);
  }
  if (m.ordinal !== 0) {
    w.uint32(48);
    w.uint32(m.ordinal);
  }
  if (m.wasOutdated) {
    w.uint32(160);
    w.bool(m.wasOutdated);
  }
  if (m.unusedSnapshot !== "") {
    w.uint32(170);
    w.string(m.unusedSnapshot);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readFailover(r: Reader, end: number, depth: number): model.Failover {
  rt.checkDepth(depth);
  let atMs: model.Failover["atMs"] = 0;
  let lostSinceMs: model.Failover["lostSinceMs"] = 0;
  let nodeId: model.Failover["nodeId"] = "";
  let hostname: model.Failover["hostname"] = "";
  let keptAs: model.Failover["keptAs"] = "";
  let ordinal: model.Failover["ordinal"] = 0;
  let wasOutdated: model.Failover["wasOutdated"] = false;
  let unusedSnapshot: model.Failover["unusedSnapshot"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        atMs = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        lostSinceMs = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        hostname = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        keptAs = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        ordinal = r.uint32();
        break;
      }
      case 20: {
        rt.checkWire(tag, 0);
        wasOutdated = r.bool();
        break;
      }
      case 21: {
        rt.checkWire(tag, 2);
        unusedSnapshot = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    atMs,
    lostSinceMs,
    nodeId,
    hostname,
    keptAs,
    ordinal,
    wasOutdated,
    unusedSnapshot,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const FailoverCodec: Codec<model.Failover> = rt.codec("Failover", writeFailover, readFailover);

export function writeVolumeHold(w: Writer, m: model.VolumeHold): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.activity !== "") {
    w.uint32(18);
    w.string(m.activity);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeHold(r: Reader, end: number, depth: number): model.VolumeHold {
  rt.checkDepth(depth);
  let id: model.VolumeHold["id"] = "";
  let activity: model.VolumeHold["activity"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        activity = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    activity,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeHoldCodec: Codec<model.VolumeHold> = rt.codec("VolumeHold", writeVolumeHold, readVolumeHold);

export function writeVolumeWriter(w: Writer, m: model.VolumeWriter): Writer {
  if (m.serviceName !== "") {
    w.uint32(10);
    w.string(m.serviceName);
  }
  if (m.slot !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.slot);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeWriter(r: Reader, end: number, depth: number): model.VolumeWriter {
  rt.checkDepth(depth);
  let serviceName: model.VolumeWriter["serviceName"] = "";
  let slot: model.VolumeWriter["slot"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        serviceName = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        slot = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceName,
    slot,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeWriterCodec: Codec<model.VolumeWriter> = rt.codec("VolumeWriter", writeVolumeWriter, readVolumeWriter);

export function writeTaskLease(w: Writer, m: model.TaskLease): Writer {
  if (m.taskId !== "") {
    w.uint32(10);
    w.string(m.taskId);
  }
  if (m.nodeId !== "") {
    w.uint32(18);
    w.string(m.nodeId);
  }
  if (m.serviceName !== "") {
    w.uint32(26);
    w.string(m.serviceName);
  }
  if (m.slot !== 0) {
    w.uint32(32);
    rt.writeInt64(w, m.slot);
  }
  if (m.leaseMs !== 0) {
    w.uint32(40);
    rt.writeInt64(w, m.leaseMs);
  }
  if (m.holdMs !== 0) {
    w.uint32(48);
    rt.writeInt64(w, m.holdMs);
  }
  if (m.hostname !== "") {
    w.uint32(58);
    w.string(m.hostname);
  }
  if (m.renewedMs !== 0) {
    w.uint32(64);
    rt.writeInt64(w, m.renewedMs);
  }
  if (m.isGated) {
    w.uint32(72);
    w.bool(m.isGated);
  }
  if (m.epoch !== 0) {
    w.uint32(80);
    rt.writeInt64(w, m.epoch);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTaskLease(r: Reader, end: number, depth: number): model.TaskLease {
  rt.checkDepth(depth);
  let taskId: model.TaskLease["taskId"] = "";
  let nodeId: model.TaskLease["nodeId"] = "";
  let serviceName: model.TaskLease["serviceName"] = "";
  let slot: model.TaskLease["slot"] = 0;
  let leaseMs: model.TaskLease["leaseMs"] = 0;
  let holdMs: model.TaskLease["holdMs"] = 0;
  let hostname: model.TaskLease["hostname"] = "";
  let renewedMs: model.TaskLease["renewedMs"] = 0;
  let isGated: model.TaskLease["isGated"] = false;
  let epoch: model.TaskLease["epoch"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        taskId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        serviceName = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        slot = rt.readUint64(r);
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        leaseMs = rt.readUint64(r);
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        holdMs = rt.readUint64(r);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        hostname = r.string();
        break;
      }
      case 8: {
        rt.checkWire(tag, 0);
        renewedMs = rt.readUint64(r);
        break;
      }
      case 9: {
        rt.checkWire(tag, 0);
        isGated = r.bool();
        break;
      }
      case 10: {
        rt.checkWire(tag, 0);
        epoch = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    taskId,
    nodeId,
    serviceName,
    slot,
    leaseMs,
    holdMs,
    hostname,
    renewedMs,
    isGated,
    epoch,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TaskLeaseCodec: Codec<model.TaskLease> = rt.codec("TaskLease", writeTaskLease, readTaskLease);

export function writeLeaseHolders(w: Writer, m: model.LeaseHolders): Writer {
  for (const item of m.taskIds) {
    w.uint32(10);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLeaseHolders(r: Reader, end: number, depth: number): model.LeaseHolders {
  rt.checkDepth(depth);
  let taskIds: model.LeaseHolders["taskIds"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (taskIds = rt.grown(taskIds)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    taskIds,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LeaseHoldersCodec: Codec<model.LeaseHolders> = rt.codec("LeaseHolders", writeLeaseHolders, readLeaseHolders);

export function writeRecoveryAge(w: Writer, m: model.RecoveryAge): Writer {
  if (m.epoch !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.epoch);
  }
  if (m.ageMs !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.ageMs);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRecoveryAge(r: Reader, end: number, depth: number): model.RecoveryAge {
  rt.checkDepth(depth);
  let epoch: model.RecoveryAge["epoch"] = 0;
  let ageMs: model.RecoveryAge["ageMs"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        epoch = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        ageMs = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    epoch,
    ageMs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RecoveryAgeCodec: Codec<model.RecoveryAge> = rt.codec("RecoveryAge", writeRecoveryAge, readRecoveryAge);

export function writeEntryList(w: Writer, m: model.EntryList): Writer {
  for (const item of m.nodes) {
    w.uint32(10);
    writeEntryNode(w.fork(), item).ldelim();
  }
  if (m.isCopy) {
    w.uint32(16);
    w.bool(m.isCopy);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readEntryList(r: Reader, end: number, depth: number): model.EntryList {
  rt.checkDepth(depth);
  let nodes: model.EntryList["nodes"] = rt.NOTHING;
  let isCopy: model.EntryList["isCopy"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (nodes = rt.grown(nodes)).push(readEntryNode(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        isCopy = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodes,
    isCopy,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const EntryListCodec: Codec<model.EntryList> = rt.codec("EntryList", writeEntryList, readEntryList);

export function writeEntryNode(w: Writer, m: model.EntryNode): Writer {
  if (m.nodeId !== "") {
    w.uint32(10);
    w.string(m.nodeId);
  }
  for (const item of m.addresses) {
    w.uint32(18);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readEntryNode(r: Reader, end: number, depth: number): model.EntryNode {
  rt.checkDepth(depth);
  let nodeId: model.EntryNode["nodeId"] = "";
  let addresses: model.EntryNode["addresses"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (addresses = rt.grown(addresses)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodeId,
    addresses,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const EntryNodeCodec: Codec<model.EntryNode> = rt.codec("EntryNode", writeEntryNode, readEntryNode);

export function writeGetEntryStatusRequest(w: Writer, m: model.GetEntryStatusRequest): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetEntryStatusRequest(r: Reader, end: number, depth: number): model.GetEntryStatusRequest {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetEntryStatusRequestCodec: Codec<model.GetEntryStatusRequest> = rt.codec("GetEntryStatusRequest", writeGetEntryStatusRequest, readGetEntryStatusRequest);

export function writeEntryStatus(w: Writer, m: model.EntryStatus): Writer {
  for (const item of m.addresses) {
    w.uint32(10);
    w.string(item);
  }
  for (const item of m.nodes) {
    w.uint32(18);
    writeEntryNodeStatus(w.fork(), item).ldelim();
  }
  for (const item of m.jobs) {
    w.uint32(26);
    writeEntryJobStatus(w.fork(), item).ldelim();
  }
  if (m.pause !== "") {
    w.uint32(34);
    w.string(m.pause);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readEntryStatus(r: Reader, end: number, depth: number): model.EntryStatus {
  rt.checkDepth(depth);
  let addresses: model.EntryStatus["addresses"] = rt.NOTHING;
  let nodes: model.EntryStatus["nodes"] = rt.NOTHING;
  let jobs: model.EntryStatus["jobs"] = rt.NOTHING;
  let pause: model.EntryStatus["pause"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (addresses = rt.grown(addresses)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (nodes = rt.grown(nodes)).push(readEntryNodeStatus(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (jobs = rt.grown(jobs)).push(readEntryJobStatus(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        pause = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    addresses,
    nodes,
    jobs,
    pause,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const EntryStatusCodec: Codec<model.EntryStatus> = rt.codec("EntryStatus", writeEntryStatus, readEntryStatus);

export function writeEntryNodeStatus(w: Writer, m: model.EntryNodeStatus): Writer {
  if (m.nodeId !== "") {
    w.uint32(10);
    w.string(m.nodeId);
  }
  if (m.hostname !== "") {
    w.uint32(18);
    w.string(m.hostname);
  }
  for (const item of m.addresses) {
    w.uint32(26);
    w.string(item);
  }
  if (m.isListed) {
    w.uint32(32);
    w.bool(m.isListed);
  }
  if (m.reason !== "") {
    w.uint32(42);
    w.string(m.reason);
  }
  if (m.wait !== "") {
    w.uint32(50);
    w.string(m.wait);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readEntryNodeStatus(r: Reader, end: number, depth: number): model.EntryNodeStatus {
  rt.checkDepth(depth);
  let nodeId: model.EntryNodeStatus["nodeId"] = "";
  let hostname: model.EntryNodeStatus["hostname"] = "";
  let addresses: model.EntryNodeStatus["addresses"] = rt.NOTHING;
  let isListed: model.EntryNodeStatus["isListed"] = false;
  let reason: model.EntryNodeStatus["reason"] = "";
  let wait: model.EntryNodeStatus["wait"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        hostname = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (addresses = rt.grown(addresses)).push(r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        isListed = r.bool();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        reason = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        wait = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodeId,
    hostname,
    addresses,
    isListed,
    reason,
    wait,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const EntryNodeStatusCodec: Codec<model.EntryNodeStatus> = rt.codec("EntryNodeStatus", writeEntryNodeStatus, readEntryNodeStatus);

export function writeEntryJobStatus(w: Writer, m: model.EntryJobStatus): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.isApplied) {
    w.uint32(16);
    w.bool(m.isApplied);
  }
  if (m.detail !== "") {
    w.uint32(26);
    w.string(m.detail);
  }
  if (m.waitSeconds !== 0) {
    w.uint32(32);
    w.uint32(m.waitSeconds);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readEntryJobStatus(r: Reader, end: number, depth: number): model.EntryJobStatus {
  rt.checkDepth(depth);
  let name: model.EntryJobStatus["name"] = "";
  let isApplied: model.EntryJobStatus["isApplied"] = false;
  let detail: model.EntryJobStatus["detail"] = "";
  let waitSeconds: model.EntryJobStatus["waitSeconds"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        isApplied = r.bool();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        detail = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        waitSeconds = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    isApplied,
    detail,
    waitSeconds,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const EntryJobStatusCodec: Codec<model.EntryJobStatus> = rt.codec("EntryJobStatus", writeEntryJobStatus, readEntryJobStatus);

export function writeExplainRequest(w: Writer, m: model.ExplainRequest): Writer {
  if (m.taskId !== "") {
    w.uint32(10);
    w.string(m.taskId);
  }
  if (m.serviceId !== "") {
    w.uint32(18);
    w.string(m.serviceId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readExplainRequest(r: Reader, end: number, depth: number): model.ExplainRequest {
  rt.checkDepth(depth);
  let taskId: model.ExplainRequest["taskId"] = "";
  let serviceId: model.ExplainRequest["serviceId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        taskId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    taskId,
    serviceId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ExplainRequestCodec: Codec<model.ExplainRequest> = rt.codec("ExplainRequest", writeExplainRequest, readExplainRequest);

export function writeExplainResponse(w: Writer, m: model.ExplainResponse): Writer {
  for (const item of m.sentences) {
    w.uint32(10);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readExplainResponse(r: Reader, end: number, depth: number): model.ExplainResponse {
  rt.checkDepth(depth);
  let sentences: model.ExplainResponse["sentences"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (sentences = rt.grown(sentences)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    sentences,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ExplainResponseCodec: Codec<model.ExplainResponse> = rt.codec("ExplainResponse", writeExplainResponse, readExplainResponse);

export function writeWatchHistoryRequest(w: Writer, m: model.WatchHistoryRequest): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readWatchHistoryRequest(r: Reader, end: number, depth: number): model.WatchHistoryRequest {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const WatchHistoryRequestCodec: Codec<model.WatchHistoryRequest> = rt.codec("WatchHistoryRequest", writeWatchHistoryRequest, readWatchHistoryRequest);

export function writeHistoryFileList(w: Writer, m: model.HistoryFileList): Writer {
  for (const item of m.files) {
    w.uint32(10);
    writeHistoryFile(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readHistoryFileList(r: Reader, end: number, depth: number): model.HistoryFileList {
  rt.checkDepth(depth);
  let files: model.HistoryFileList["files"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (files = rt.grown(files)).push(readHistoryFile(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    files,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const HistoryFileListCodec: Codec<model.HistoryFileList> = rt.codec("HistoryFileList", writeHistoryFileList, readHistoryFileList);

export function writeHistoryFile(w: Writer, m: model.HistoryFile): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.size !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.size);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readHistoryFile(r: Reader, end: number, depth: number): model.HistoryFile {
  rt.checkDepth(depth);
  let name: model.HistoryFile["name"] = "";
  let size: model.HistoryFile["size"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        size = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    size,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const HistoryFileCodec: Codec<model.HistoryFile> = rt.codec("HistoryFile", writeHistoryFile, readHistoryFile);

export function writeReadHistoryRequest(w: Writer, m: model.ReadHistoryRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.offset !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.offset);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readReadHistoryRequest(r: Reader, end: number, depth: number): model.ReadHistoryRequest {
  rt.checkDepth(depth);
  let name: model.ReadHistoryRequest["name"] = "";
  let offset: model.ReadHistoryRequest["offset"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        offset = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    offset,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ReadHistoryRequestCodec: Codec<model.ReadHistoryRequest> = rt.codec("ReadHistoryRequest", writeReadHistoryRequest, readReadHistoryRequest);

export function writeHistoryBlocks(w: Writer, m: model.HistoryBlocks): Writer {
  if (m.data.length > 0) {
    w.uint32(10);
    w.bytes(m.data);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readHistoryBlocks(r: Reader, end: number, depth: number): model.HistoryBlocks {
  rt.checkDepth(depth);
  let data: model.HistoryBlocks["data"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        data = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    data,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const HistoryBlocksCodec: Codec<model.HistoryBlocks> = rt.codec("HistoryBlocks", writeHistoryBlocks, readHistoryBlocks);

export function writeLogPurges(w: Writer, m: model.LogPurges): Writer {
  for (const item of m.purges) {
    w.uint32(10);
    writeLogPurge(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLogPurges(r: Reader, end: number, depth: number): model.LogPurges {
  rt.checkDepth(depth);
  let purges: model.LogPurges["purges"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (purges = rt.grown(purges)).push(readLogPurge(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    purges,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LogPurgesCodec: Codec<model.LogPurges> = rt.codec("LogPurges", writeLogPurges, readLogPurges);

export function writeLogPurge(w: Writer, m: model.LogPurge): Writer {
  if (m.serviceName !== "") {
    w.uint32(10);
    w.string(m.serviceName);
  }
  if (m.atMs !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.atMs);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLogPurge(r: Reader, end: number, depth: number): model.LogPurge {
  rt.checkDepth(depth);
  let serviceName: model.LogPurge["serviceName"] = "";
  let atMs: model.LogPurge["atMs"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        serviceName = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        atMs = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceName,
    atMs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LogPurgeCodec: Codec<model.LogPurge> = rt.codec("LogPurge", writeLogPurge, readLogPurge);

export function writeIncident(w: Writer, m: model.Incident): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.kind !== "") {
    w.uint32(18);
    w.string(m.kind);
  }
  if (m.subjectId !== "") {
    w.uint32(26);
    w.string(m.subjectId);
  }
  if (m.startMs !== 0) {
    w.uint32(32);
    rt.writeInt64(w, m.startMs);
  }
  if (m.endMs !== 0) {
    w.uint32(40);
    rt.writeInt64(w, m.endMs);
  }
  if (m.cause !== "") {
    w.uint32(50);
    w.string(m.cause);
  }
  for (const item of m.sites) {
    w.uint32(58);
    w.string(item);
  }
  for (const item of m.outages) {
    w.uint32(66);
    writeServiceOutage(w.fork(), item).ldelim();
  }
  for (const item of m.steps) {
    w.uint32(74);
    writeIncidentStep(w.fork(), item).ldelim();
  }
  for (const item of m.lostWrites) {
    w.uint32(82);
    writeLostWrites(w.fork(), item).ldelim();
  }
  if (m.isClosed) {
    w.uint32(88);
    w.bool(m.isClosed);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readIncident(r: Reader, end: number, depth: number): model.Incident {
  rt.checkDepth(depth);
  let id: model.Incident["id"] = "";
  let kind: model.Incident["kind"] = "";
  let subjectId: model.Incident["subjectId"] = "";
  let startMs: model.Incident["startMs"] = 0;
  let endMs: model.Incident["endMs"] = 0;
  let cause: model.Incident["cause"] = "";
  let sites: model.Incident["sites"] = rt.NOTHING;
  let outages: model.Incident["outages"] = rt.NOTHING;
  let steps: model.Incident["steps"] = rt.NOTHING;
  let lostWrites: model.Incident["lostWrites"] = rt.NOTHING;
  let isClosed: model.Incident["isClosed"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        kind = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        subjectId = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        startMs = rt.readUint64(r);
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        endMs = rt.readUint64(r);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        cause = r.string();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        (sites = rt.grown(sites)).push(r.string());
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        (outages = rt.grown(outages)).push(readServiceOutage(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        (steps = rt.grown(steps)).push(readIncidentStep(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        (lostWrites = rt.grown(lostWrites)).push(readLostWrites(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 11: {
        rt.checkWire(tag, 0);
        isClosed = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    kind,
    subjectId,
    startMs,
    endMs,
    cause,
    sites,
    outages,
    steps,
    lostWrites,
    isClosed,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const IncidentCodec: Codec<model.Incident> = rt.codec("Incident", writeIncident, readIncident);

export function writeServiceOutage(w: Writer, m: model.ServiceOutage): Writer {
  if (m.serviceId !== "") {
    w.uint32(10);
    w.string(m.serviceId);
  }
  if (m.name !== "") {
    w.uint32(18);
    w.string(m.name);
  }
  if (m.startMs !== 0) {
    w.uint32(24);
    rt.writeInt64(w, m.startMs);
  }
  if (m.endMs !== 0) {
    w.uint32(32);
    rt.writeInt64(w, m.endMs);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readServiceOutage(r: Reader, end: number, depth: number): model.ServiceOutage {
  rt.checkDepth(depth);
  let serviceId: model.ServiceOutage["serviceId"] = "";
  let name: model.ServiceOutage["name"] = "";
  let startMs: model.ServiceOutage["startMs"] = 0;
  let endMs: model.ServiceOutage["endMs"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        startMs = rt.readUint64(r);
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        endMs = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceId,
    name,
    startMs,
    endMs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ServiceOutageCodec: Codec<model.ServiceOutage> = rt.codec("ServiceOutage", writeServiceOutage, readServiceOutage);

export function writeIncidentStep(w: Writer, m: model.IncidentStep): Writer {
  if (m.atMs !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.atMs);
  }
  if (m.text !== "") {
    w.uint32(18);
    w.string(m.text);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readIncidentStep(r: Reader, end: number, depth: number): model.IncidentStep {
  rt.checkDepth(depth);
  let atMs: model.IncidentStep["atMs"] = 0;
  let text: model.IncidentStep["text"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        atMs = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        text = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    atMs,
    text,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const IncidentStepCodec: Codec<model.IncidentStep> = rt.codec("IncidentStep", writeIncidentStep, readIncidentStep);

export function writeLostWrites(w: Writer, m: model.LostWrites): Writer {
  if (m.volume !== "") {
    w.uint32(10);
    w.string(m.volume);
  }
  if (m.fromMs !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.fromMs);
  }
  if (m.toMs !== 0) {
    w.uint32(24);
    rt.writeInt64(w, m.toMs);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLostWrites(r: Reader, end: number, depth: number): model.LostWrites {
  rt.checkDepth(depth);
  let volume: model.LostWrites["volume"] = "";
  let fromMs: model.LostWrites["fromMs"] = 0;
  let toMs: model.LostWrites["toMs"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        volume = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        fromMs = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        toMs = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    volume,
    fromMs,
    toMs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LostWritesCodec: Codec<model.LostWrites> = rt.codec("LostWrites", writeLostWrites, readLostWrites);

export function writeStoredImage(w: Writer, m: model.StoredImage): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.digest !== "") {
    w.uint32(18);
    w.string(m.digest);
  }
  for (const item of m.tags) {
    w.uint32(26);
    w.string(item);
  }
  for (const item of m.blobs) {
    w.uint32(34);
    writeImageBlob(w.fork(), item).ldelim();
  }
  for (const item of m.platforms) {
    w.uint32(42);
    writePlatform(w.fork(), item).ldelim();
  }
  for (const item of m.holderIds) {
    w.uint32(50);
    w.string(item);
  }
  if (m.pushedAt !== undefined) {
    w.uint32(58);
    writeTimestamp(w.fork(), m.pushedAt).ldelim();
  }
  if (m.unusedSince !== undefined) {
    w.uint32(66);
    writeTimestamp(w.fork(), m.unusedSince).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readStoredImage(r: Reader, end: number, depth: number): model.StoredImage {
  rt.checkDepth(depth);
  let name: model.StoredImage["name"] = "";
  let digest: model.StoredImage["digest"] = "";
  let tags: model.StoredImage["tags"] = rt.NOTHING;
  let blobs: model.StoredImage["blobs"] = rt.NOTHING;
  let platforms: model.StoredImage["platforms"] = rt.NOTHING;
  let holderIds: model.StoredImage["holderIds"] = rt.NOTHING;
  let pushedAt: model.StoredImage["pushedAt"] = undefined;
  let unusedSince: model.StoredImage["unusedSince"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        digest = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (tags = rt.grown(tags)).push(r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (blobs = rt.grown(blobs)).push(readImageBlob(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (platforms = rt.grown(platforms)).push(readPlatform(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        (holderIds = rt.grown(holderIds)).push(r.string());
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        pushedAt = readTimestamp(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        unusedSince = readTimestamp(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    digest,
    tags,
    blobs,
    platforms,
    holderIds,
    pushedAt,
    unusedSince,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const StoredImageCodec: Codec<model.StoredImage> = rt.codec("StoredImage", writeStoredImage, readStoredImage);

export function writeImageBlob(w: Writer, m: model.ImageBlob): Writer {
  if (m.digest !== "") {
    w.uint32(10);
    w.string(m.digest);
  }
  if (m.size !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.size);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readImageBlob(r: Reader, end: number, depth: number): model.ImageBlob {
  rt.checkDepth(depth);
  let digest: model.ImageBlob["digest"] = "";
  let size: model.ImageBlob["size"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        digest = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        size = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    digest,
    size,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ImageBlobCodec: Codec<model.ImageBlob> = rt.codec("ImageBlob", writeImageBlob, readImageBlob);

export function writeImagePush(w: Writer, m: model.ImagePush): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.image !== undefined) {
    w.uint32(18);
    writeStoredImage(w.fork(), m.image).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readImagePush(r: Reader, end: number, depth: number): model.ImagePush {
  rt.checkDepth(depth);
  let id: model.ImagePush["id"] = "";
  let image: model.ImagePush["image"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        image = readStoredImage(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    image,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ImagePushCodec: Codec<model.ImagePush> = rt.codec("ImagePush", writeImagePush, readImagePush);

export function writePushId(w: Writer, m: model.PushId): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPushId(r: Reader, end: number, depth: number): model.PushId {
  rt.checkDepth(depth);
  let id: model.PushId["id"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PushIdCodec: Codec<model.PushId> = rt.codec("PushId", writePushId, readPushId);

export function writeCommitPushRequest(w: Writer, m: model.CommitPushRequest): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  for (const item of m.holderIds) {
    w.uint32(18);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCommitPushRequest(r: Reader, end: number, depth: number): model.CommitPushRequest {
  rt.checkDepth(depth);
  let id: model.CommitPushRequest["id"] = "";
  let holderIds: model.CommitPushRequest["holderIds"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (holderIds = rt.grown(holderIds)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    holderIds,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CommitPushRequestCodec: Codec<model.CommitPushRequest> = rt.codec("CommitPushRequest", writeCommitPushRequest, readCommitPushRequest);

export function writeImageResponse(w: Writer, m: model.ImageResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readImageResponse(r: Reader, end: number, depth: number): model.ImageResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ImageResponseCodec: Codec<model.ImageResponse> = rt.codec("ImageResponse", writeImageResponse, readImageResponse);

export function writeListImagesRequest(w: Writer, m: model.ListImagesRequest): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListImagesRequest(r: Reader, end: number, depth: number): model.ListImagesRequest {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListImagesRequestCodec: Codec<model.ListImagesRequest> = rt.codec("ListImagesRequest", writeListImagesRequest, readListImagesRequest);

export function writeListImagesResponse(w: Writer, m: model.ListImagesResponse): Writer {
  for (const item of m.images) {
    w.uint32(10);
    writeImageSummary(w.fork(), item).ldelim();
  }
  if (m.managerCount !== 0) {
    w.uint32(16);
    w.uint32(m.managerCount);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListImagesResponse(r: Reader, end: number, depth: number): model.ListImagesResponse {
  rt.checkDepth(depth);
  let images: model.ListImagesResponse["images"] = rt.NOTHING;
  let managerCount: model.ListImagesResponse["managerCount"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (images = rt.grown(images)).push(readImageSummary(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        managerCount = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    images,
    managerCount,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListImagesResponseCodec: Codec<model.ListImagesResponse> = rt.codec("ListImagesResponse", writeListImagesResponse, readListImagesResponse);

export function writeImageSummary(w: Writer, m: model.ImageSummary): Writer {
  if (m.image !== undefined) {
    w.uint32(10);
    writeStoredImage(w.fork(), m.image).ldelim();
  }
  for (const item of m.services) {
    w.uint32(18);
    w.string(item);
  }
  for (const item of m.holders) {
    w.uint32(26);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readImageSummary(r: Reader, end: number, depth: number): model.ImageSummary {
  rt.checkDepth(depth);
  let image: model.ImageSummary["image"] = undefined;
  let services: model.ImageSummary["services"] = rt.NOTHING;
  let holders: model.ImageSummary["holders"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        image = readStoredImage(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (services = rt.grown(services)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (holders = rt.grown(holders)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    image,
    services,
    holders,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ImageSummaryCodec: Codec<model.ImageSummary> = rt.codec("ImageSummary", writeImageSummary, readImageSummary);

export function writeRemoveImageRequest(w: Writer, m: model.RemoveImageRequest): Writer {
  if (m.key !== "") {
    w.uint32(10);
    w.string(m.key);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveImageRequest(r: Reader, end: number, depth: number): model.RemoveImageRequest {
  rt.checkDepth(depth);
  let key: model.RemoveImageRequest["key"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        key = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    key,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveImageRequestCodec: Codec<model.RemoveImageRequest> = rt.codec("RemoveImageRequest", writeRemoveImageRequest, readRemoveImageRequest);

export function writeImageHoldings(w: Writer, m: model.ImageHoldings): Writer {
  for (const item of m.heldKeys) {
    w.uint32(10);
    w.string(item);
  }
  for (const item of m.lostKeys) {
    w.uint32(18);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readImageHoldings(r: Reader, end: number, depth: number): model.ImageHoldings {
  rt.checkDepth(depth);
  let heldKeys: model.ImageHoldings["heldKeys"] = rt.NOTHING;
  let lostKeys: model.ImageHoldings["lostKeys"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (heldKeys = rt.grown(heldKeys)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (lostKeys = rt.grown(lostKeys)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    heldKeys,
    lostKeys,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ImageHoldingsCodec: Codec<model.ImageHoldings> = rt.codec("ImageHoldings", writeImageHoldings, readImageHoldings);

export function writeImageKeys(w: Writer, m: model.ImageKeys): Writer {
  for (const item of m.keys) {
    w.uint32(10);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readImageKeys(r: Reader, end: number, depth: number): model.ImageKeys {
  rt.checkDepth(depth);
  let keys: model.ImageKeys["keys"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (keys = rt.grown(keys)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    keys,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ImageKeysCodec: Codec<model.ImageKeys> = rt.codec("ImageKeys", writeImageKeys, readImageKeys);

export function writeBlobRequest(w: Writer, m: model.BlobRequest): Writer {
  if (m.digest !== "") {
    w.uint32(10);
    w.string(m.digest);
  }
  if (m.offset !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.offset);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readBlobRequest(r: Reader, end: number, depth: number): model.BlobRequest {
  rt.checkDepth(depth);
  let digest: model.BlobRequest["digest"] = "";
  let offset: model.BlobRequest["offset"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        digest = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        offset = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    digest,
    offset,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const BlobRequestCodec: Codec<model.BlobRequest> = rt.codec("BlobRequest", writeBlobRequest, readBlobRequest);

export function writeBlobChunk(w: Writer, m: model.BlobChunk): Writer {
  if (m.data.length > 0) {
    w.uint32(10);
    w.bytes(m.data);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readBlobChunk(r: Reader, end: number, depth: number): model.BlobChunk {
  rt.checkDepth(depth);
  let data: model.BlobChunk["data"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        data = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    data,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const BlobChunkCodec: Codec<model.BlobChunk> = rt.viewCodec("BlobChunk", writeBlobChunk, readBlobChunk);

export function writeReplicationProgress(w: Writer, m: model.ReplicationProgress): Writer {
  if (m.bytes !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.bytes);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readReplicationProgress(r: Reader, end: number, depth: number): model.ReplicationProgress {
  rt.checkDepth(depth);
  let bytes: model.ReplicationProgress["bytes"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        bytes = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    bytes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ReplicationProgressCodec: Codec<model.ReplicationProgress> = rt.codec("ReplicationProgress", writeReplicationProgress, readReplicationProgress);

export function writeKeptImage(w: Writer, m: model.KeptImage): Writer {
  if (m.owner !== "") {
    w.uint32(10);
    w.string(m.owner);
  }
  if (m.source !== "") {
    w.uint32(18);
    w.string(m.source);
  }
  if (m.platform !== "") {
    w.uint32(26);
    w.string(m.platform);
  }
  if (m.copy !== undefined) {
    w.uint32(34);
    writeStoredImage(w.fork(), m.copy).ldelim();
  }
  if (m.imageId !== "") {
    w.uint32(42);
    w.string(m.imageId);
  }
  if (m.error !== "") {
    w.uint32(50);
    w.string(m.error);
  }
  for (const item of m.failedIds) {
    w.uint32(58);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readKeptImage(r: Reader, end: number, depth: number): model.KeptImage {
  rt.checkDepth(depth);
  let owner: model.KeptImage["owner"] = "";
  let source: model.KeptImage["source"] = "";
  let platform: model.KeptImage["platform"] = "";
  let copy: model.KeptImage["copy"] = undefined;
  let imageId: model.KeptImage["imageId"] = "";
  let error: model.KeptImage["error"] = "";
  let failedIds: model.KeptImage["failedIds"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        owner = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        source = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        platform = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        copy = readStoredImage(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        imageId = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        error = r.string();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        (failedIds = rt.grown(failedIds)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    owner,
    source,
    platform,
    copy,
    imageId,
    error,
    failedIds,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const KeptImageCodec: Codec<model.KeptImage> = rt.codec("KeptImage", writeKeptImage, readKeptImage);

export function writeKeptImageList(w: Writer, m: model.KeptImageList): Writer {
  for (const item of m.images) {
    w.uint32(10);
    writeKeptImageSummary(w.fork(), item).ldelim();
  }
  if (m.managerCount !== 0) {
    w.uint32(16);
    w.uint32(m.managerCount);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readKeptImageList(r: Reader, end: number, depth: number): model.KeptImageList {
  rt.checkDepth(depth);
  let images: model.KeptImageList["images"] = rt.NOTHING;
  let managerCount: model.KeptImageList["managerCount"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (images = rt.grown(images)).push(readKeptImageSummary(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        managerCount = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    images,
    managerCount,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const KeptImageListCodec: Codec<model.KeptImageList> = rt.codec("KeptImageList", writeKeptImageList, readKeptImageList);

export function writeKeptImageSummary(w: Writer, m: model.KeptImageSummary): Writer {
  if (m.source !== "") {
    w.uint32(10);
    w.string(m.source);
  }
  if (m.platform !== "") {
    w.uint32(18);
    w.string(m.platform);
  }
  if (m.size !== 0) {
    w.uint32(24);
    rt.writeInt64(w, m.size);
  }
  for (const item of m.services) {
    w.uint32(34);
    w.string(item);
  }
  for (const item of m.holders) {
    w.uint32(42);
    w.string(item);
  }
  if (m.problem !== "") {
    w.uint32(50);
    w.string(m.problem);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readKeptImageSummary(r: Reader, end: number, depth: number): model.KeptImageSummary {
  rt.checkDepth(depth);
  let source: model.KeptImageSummary["source"] = "";
  let platform: model.KeptImageSummary["platform"] = "";
  let size: model.KeptImageSummary["size"] = 0;
  let services: model.KeptImageSummary["services"] = rt.NOTHING;
  let holders: model.KeptImageSummary["holders"] = rt.NOTHING;
  let problem: model.KeptImageSummary["problem"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        source = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        platform = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        size = rt.readUint64(r);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (services = rt.grown(services)).push(r.string());
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (holders = rt.grown(holders)).push(r.string());
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        problem = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    source,
    platform,
    size,
    services,
    holders,
    problem,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const KeptImageSummaryCodec: Codec<model.KeptImageSummary> = rt.codec("KeptImageSummary", writeKeptImageSummary, readKeptImageSummary);

export function writeServiceImage(w: Writer, m: model.ServiceImage): Writer {
  if (m.serviceId !== "") {
    w.uint32(10);
    w.string(m.serviceId);
  }
  if (m.image !== "") {
    w.uint32(18);
    w.string(m.image);
  }
  if (m.registryAuth !== "") {
    w.uint32(26);
    w.string(m.registryAuth);
  }
  if (m.copy !== "") {
    w.uint32(34);
    w.string(m.copy);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readServiceImage(r: Reader, end: number, depth: number): model.ServiceImage {
  rt.checkDepth(depth);
  let serviceId: model.ServiceImage["serviceId"] = "";
  let image: model.ServiceImage["image"] = "";
  let registryAuth: model.ServiceImage["registryAuth"] = "";
  let copy: model.ServiceImage["copy"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        image = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        registryAuth = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        copy = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceId,
    image,
    registryAuth,
    copy,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ServiceImageCodec: Codec<model.ServiceImage> = rt.codec("ServiceImage", writeServiceImage, readServiceImage);

export function writeServiceImages(w: Writer, m: model.ServiceImages): Writer {
  for (const item of m.images) {
    w.uint32(10);
    writeServiceImage(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readServiceImages(r: Reader, end: number, depth: number): model.ServiceImages {
  rt.checkDepth(depth);
  let images: model.ServiceImages["images"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (images = rt.grown(images)).push(readServiceImage(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    images,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ServiceImagesCodec: Codec<model.ServiceImages> = rt.codec("ServiceImages", writeServiceImages, readServiceImages);

export function writeMissingImages(w: Writer, m: model.MissingImages): Writer {
  if (m.nodeId !== "") {
    w.uint32(10);
    w.string(m.nodeId);
  }
  for (const key of Object.keys(m.errors).sort()) {
    const item = m.errors[key];
    if (item === undefined) continue;
    w.uint32(18).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readMissingImages(r: Reader, end: number, depth: number): model.MissingImages {
  rt.checkDepth(depth);
  let nodeId: model.MissingImages["nodeId"] = "";
  let errors: model.MissingImages["errors"] = rt.NO_ENTRIES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        errors = rt.readEntry(r, errors, () => "", () => r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodeId,
    errors,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const MissingImagesCodec: Codec<model.MissingImages> = rt.codec("MissingImages", writeMissingImages, readMissingImages);

export function writeRenewJobRequest(w: Writer, m: model.RenewJobRequest): Writer {
  if (m.serviceId !== "") {
    w.uint32(10);
    w.string(m.serviceId);
  }
  if (m.isAttached) {
    w.uint32(16);
    w.bool(m.isAttached);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRenewJobRequest(r: Reader, end: number, depth: number): model.RenewJobRequest {
  rt.checkDepth(depth);
  let serviceId: model.RenewJobRequest["serviceId"] = "";
  let isAttached: model.RenewJobRequest["isAttached"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        isAttached = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceId,
    isAttached,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RenewJobRequestCodec: Codec<model.RenewJobRequest> = rt.codec("RenewJobRequest", writeRenewJobRequest, readRenewJobRequest);

export function writeOneOffLease(w: Writer, m: model.OneOffLease): Writer {
  if (m.isAttached) {
    w.uint32(8);
    w.bool(m.isAttached);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readOneOffLease(r: Reader, end: number, depth: number): model.OneOffLease {
  rt.checkDepth(depth);
  let isAttached: model.OneOffLease["isAttached"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        isAttached = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    isAttached,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const OneOffLeaseCodec: Codec<model.OneOffLease> = rt.codec("OneOffLease", writeOneOffLease, readOneOffLease);

export function writeJobHistory(w: Writer, m: model.JobHistory): Writer {
  if (m.timetable !== "") {
    w.uint32(10);
    w.string(m.timetable);
  }
  if (m.nextMs !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.nextMs);
  }
  for (const item of m.handled) {
    w.uint32(26);
    writeTimeSpan(w.fork(), item).ldelim();
  }
  for (const item of m.runs) {
    w.uint32(34);
    writeJobRun(w.fork(), item).ldelim();
  }
  if (m.requestedBy !== "") {
    w.uint32(42);
    w.string(m.requestedBy);
  }
  if (m.error !== "") {
    w.uint32(50);
    w.string(m.error);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readJobHistory(r: Reader, end: number, depth: number): model.JobHistory {
  rt.checkDepth(depth);
  let timetable: model.JobHistory["timetable"] = "";
  let nextMs: model.JobHistory["nextMs"] = 0;
  let handled: model.JobHistory["handled"] = rt.NOTHING;
  let runs: model.JobHistory["runs"] = rt.NOTHING;
  let requestedBy: model.JobHistory["requestedBy"] = "";
  let error: model.JobHistory["error"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        timetable = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        nextMs = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (handled = rt.grown(handled)).push(readTimeSpan(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (runs = rt.grown(runs)).push(readJobRun(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        requestedBy = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        error = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    timetable,
    nextMs,
    handled,
    runs,
    requestedBy,
    error,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const JobHistoryCodec: Codec<model.JobHistory> = rt.codec("JobHistory", writeJobHistory, readJobHistory);

export function writeTimeSpan(w: Writer, m: model.TimeSpan): Writer {
  if (m.fromMs !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.fromMs);
  }
  if (m.toMs !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.toMs);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTimeSpan(r: Reader, end: number, depth: number): model.TimeSpan {
  rt.checkDepth(depth);
  let fromMs: model.TimeSpan["fromMs"] = 0;
  let toMs: model.TimeSpan["toMs"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        fromMs = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        toMs = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    fromMs,
    toMs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TimeSpanCodec: Codec<model.TimeSpan> = rt.codec("TimeSpan", writeTimeSpan, readTimeSpan);

export function writeJobRun(w: Writer, m: model.JobRun): Writer {
  if (m.state !== 0) {
    w.uint32(8);
    w.int32(m.state);
  }
  if (m.number !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.number);
  }
  if (m.scheduledMs !== 0) {
    w.uint32(24);
    rt.writeInt64(w, m.scheduledMs);
  }
  if (m.startedMs !== 0) {
    w.uint32(32);
    rt.writeInt64(w, m.startedMs);
  }
  if (m.endedMs !== 0) {
    w.uint32(40);
    rt.writeInt64(w, m.endedMs);
  }
  if (m.requestedBy !== "") {
    w.uint32(50);
    w.string(m.requestedBy);
  }
  if (m.reason !== "") {
    w.uint32(58);
    w.string(m.reason);
  }
  if (m.entry !== undefined) {
    w.uint32(66);
    writeEntryInput(w.fork(), m.entry).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readJobRun(r: Reader, end: number, depth: number): model.JobRun {
  rt.checkDepth(depth);
  let state: model.JobRun["state"] = 0;
  let number: model.JobRun["number"] = 0;
  let scheduledMs: model.JobRun["scheduledMs"] = 0;
  let startedMs: model.JobRun["startedMs"] = 0;
  let endedMs: model.JobRun["endedMs"] = 0;
  let requestedBy: model.JobRun["requestedBy"] = "";
  let reason: model.JobRun["reason"] = "";
  let entry: model.JobRun["entry"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        state = r.int32() as model.JobRun_State;
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        number = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        scheduledMs = rt.readUint64(r);
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        startedMs = rt.readUint64(r);
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        endedMs = rt.readUint64(r);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        requestedBy = r.string();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        reason = r.string();
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        entry = readEntryInput(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    state,
    number,
    scheduledMs,
    startedMs,
    endedMs,
    requestedBy,
    reason,
    entry,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const JobRunCodec: Codec<model.JobRun> = rt.codec("JobRun", writeJobRun, readJobRun);

export function writeEntryInput(w: Writer, m: model.EntryInput): Writer {
  for (const item of m.addresses) {
    w.uint32(10);
    w.string(item);
  }
  if (m.specVersion !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.specVersion);
  }
  if (m.unconfirmedTasks !== 0) {
    w.uint32(24);
    w.uint32(m.unconfirmedTasks);
  }
  if (m.failures !== 0) {
    w.uint32(32);
    w.uint32(m.failures);
  }
  if (m.appliedMs !== 0) {
    w.uint32(40);
    rt.writeInt64(w, m.appliedMs);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readEntryInput(r: Reader, end: number, depth: number): model.EntryInput {
  rt.checkDepth(depth);
  let addresses: model.EntryInput["addresses"] = rt.NOTHING;
  let specVersion: model.EntryInput["specVersion"] = 0;
  let unconfirmedTasks: model.EntryInput["unconfirmedTasks"] = 0;
  let failures: model.EntryInput["failures"] = 0;
  let appliedMs: model.EntryInput["appliedMs"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (addresses = rt.grown(addresses)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        specVersion = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        unconfirmedTasks = r.uint32();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        failures = r.uint32();
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        appliedMs = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    addresses,
    specVersion,
    unconfirmedTasks,
    failures,
    appliedMs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const EntryInputCodec: Codec<model.EntryInput> = rt.codec("EntryInput", writeEntryInput, readEntryInput);

export function writeListJobsRequest(w: Writer, m: model.ListJobsRequest): Writer {
  if (m.serviceId !== "") {
    w.uint32(10);
    w.string(m.serviceId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListJobsRequest(r: Reader, end: number, depth: number): model.ListJobsRequest {
  rt.checkDepth(depth);
  let serviceId: model.ListJobsRequest["serviceId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListJobsRequestCodec: Codec<model.ListJobsRequest> = rt.codec("ListJobsRequest", writeListJobsRequest, readListJobsRequest);

export function writeListJobsResponse(w: Writer, m: model.ListJobsResponse): Writer {
  for (const item of m.jobs) {
    w.uint32(10);
    writeScheduledJob(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListJobsResponse(r: Reader, end: number, depth: number): model.ListJobsResponse {
  rt.checkDepth(depth);
  let jobs: model.ListJobsResponse["jobs"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (jobs = rt.grown(jobs)).push(readScheduledJob(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    jobs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListJobsResponseCodec: Codec<model.ListJobsResponse> = rt.codec("ListJobsResponse", writeListJobsResponse, readListJobsResponse);

export function writeScheduledJob(w: Writer, m: model.ScheduledJob): Writer {
  if (m.serviceId !== "") {
    w.uint32(10);
    w.string(m.serviceId);
  }
  if (m.name !== "") {
    w.uint32(18);
    w.string(m.name);
  }
  if (m.schedule !== "") {
    w.uint32(26);
    w.string(m.schedule);
  }
  if (m.timeZone !== "") {
    w.uint32(34);
    w.string(m.timeZone);
  }
  if (m.history !== undefined) {
    w.uint32(42);
    writeJobHistory(w.fork(), m.history).ldelim();
  }
  if (m.runOn !== "") {
    w.uint32(50);
    w.string(m.runOn);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readScheduledJob(r: Reader, end: number, depth: number): model.ScheduledJob {
  rt.checkDepth(depth);
  let serviceId: model.ScheduledJob["serviceId"] = "";
  let name: model.ScheduledJob["name"] = "";
  let schedule: model.ScheduledJob["schedule"] = "";
  let timeZone: model.ScheduledJob["timeZone"] = "";
  let history: model.ScheduledJob["history"] = undefined;
  let runOn: model.ScheduledJob["runOn"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        schedule = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        timeZone = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        history = readJobHistory(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        runOn = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceId,
    name,
    schedule,
    timeZone,
    history,
    runOn,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ScheduledJobCodec: Codec<model.ScheduledJob> = rt.codec("ScheduledJob", writeScheduledJob, readScheduledJob);

export function writeRunJobRequest(w: Writer, m: model.RunJobRequest): Writer {
  if (m.serviceId !== "") {
    w.uint32(10);
    w.string(m.serviceId);
  }
  if (m.replace) {
    w.uint32(16);
    w.bool(m.replace);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRunJobRequest(r: Reader, end: number, depth: number): model.RunJobRequest {
  rt.checkDepth(depth);
  let serviceId: model.RunJobRequest["serviceId"] = "";
  let replace: model.RunJobRequest["replace"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        replace = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceId,
    replace,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RunJobRequestCodec: Codec<model.RunJobRequest> = rt.codec("RunJobRequest", writeRunJobRequest, readRunJobRequest);

export function writeRunJobResponse(w: Writer, m: model.RunJobResponse): Writer {
  if (m.number !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.number);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRunJobResponse(r: Reader, end: number, depth: number): model.RunJobResponse {
  rt.checkDepth(depth);
  let number: model.RunJobResponse["number"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        number = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    number,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RunJobResponseCodec: Codec<model.RunJobResponse> = rt.codec("RunJobResponse", writeRunJobResponse, readRunJobResponse);

export function writeRequestFrames(w: Writer, m: model.RequestFrames): Writer {
  for (const item of m.frames) {
    w.uint32(10);
    writeRequestFrame(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRequestFrames(r: Reader, end: number, depth: number): model.RequestFrames {
  rt.checkDepth(depth);
  let frames: model.RequestFrames["frames"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (frames = rt.grown(frames)).push(readRequestFrame(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    frames,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RequestFramesCodec: Codec<model.RequestFrames> = rt.codec("RequestFrames", writeRequestFrames, readRequestFrames);

export function writeRequestFrame(w: Writer, m: model.RequestFrame): Writer {
  if (m.callId !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.callId);
  }
  if (m.call !== undefined) {
    w.uint32(18);
    writeCallStart(w.fork(), m.call).ldelim();
  }
  if (m.credit !== undefined) {
    w.uint32(24);
    w.uint32(m.credit);
  }
  if (m.cancel !== undefined) {
    w.uint32(32);
    w.bool(m.cancel);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRequestFrame(r: Reader, end: number, depth: number): model.RequestFrame {
  rt.checkDepth(depth);
  let callId: model.RequestFrame["callId"] = 0;
  let call: model.RequestFrame["call"] = undefined;
  let credit: model.RequestFrame["credit"] = undefined;
  let cancel: model.RequestFrame["cancel"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        callId = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        credit = undefined;
        cancel = undefined;
        call = readCallStart(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        call = undefined;
        cancel = undefined;
        credit = r.uint32();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        call = undefined;
        credit = undefined;
        cancel = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    callId,
    call,
    credit,
    cancel,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RequestFrameCodec: Codec<model.RequestFrame> = rt.codec("RequestFrame", writeRequestFrame, readRequestFrame);

export function writeCallStart(w: Writer, m: model.CallStart): Writer {
  if (m.path !== "") {
    w.uint32(10);
    w.string(m.path);
  }
  for (const key of Object.keys(m.metadata).sort()) {
    const item = m.metadata[key];
    if (item === undefined) continue;
    w.uint32(18).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.request.length > 0) {
    w.uint32(26);
    w.bytes(m.request);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCallStart(r: Reader, end: number, depth: number): model.CallStart {
  rt.checkDepth(depth);
  let path: model.CallStart["path"] = "";
  let metadata: model.CallStart["metadata"] = rt.NO_ENTRIES;
  let request: model.CallStart["request"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        path = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        metadata = rt.readEntry(r, metadata, () => "", () => r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        request = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    path,
    metadata,
    request,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CallStartCodec: Codec<model.CallStart> = rt.codec("CallStart", writeCallStart, readCallStart);

export function writeResponseFrames(w: Writer, m: model.ResponseFrames): Writer {
  for (const item of m.frames) {
    w.uint32(10);
    writeResponseFrame(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readResponseFrames(r: Reader, end: number, depth: number): model.ResponseFrames {
  rt.checkDepth(depth);
  let frames: model.ResponseFrames["frames"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (frames = rt.grown(frames)).push(readResponseFrame(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    frames,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ResponseFramesCodec: Codec<model.ResponseFrames> = rt.codec("ResponseFrames", writeResponseFrames, readResponseFrames);

export function writeResponseFrame(w: Writer, m: model.ResponseFrame): Writer {
  if (m.callId !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.callId);
  }
  if (m.chunk.length > 0) {
    w.uint32(18);
    w.bytes(m.chunk);
  }
  if (m.endsMessage) {
    w.uint32(24);
    w.bool(m.endsMessage);
  }
  if (m.status !== undefined) {
    w.uint32(34);
    writeCallStatus(w.fork(), m.status).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readResponseFrame(r: Reader, end: number, depth: number): model.ResponseFrame {
  rt.checkDepth(depth);
  let callId: model.ResponseFrame["callId"] = 0;
  let chunk: model.ResponseFrame["chunk"] = rt.NO_BYTES;
  let endsMessage: model.ResponseFrame["endsMessage"] = false;
  let status: model.ResponseFrame["status"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        callId = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        chunk = rt.readBytes(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        endsMessage = r.bool();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        status = readCallStatus(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    callId,
    chunk,
    endsMessage,
    status,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ResponseFrameCodec: Codec<model.ResponseFrame> = rt.codec("ResponseFrame", writeResponseFrame, readResponseFrame);

export function writeCallStatus(w: Writer, m: model.CallStatus): Writer {
  if (m.code !== 0) {
    w.uint32(8);
    w.uint32(m.code);
  }
  if (m.details !== "") {
    w.uint32(18);
    w.string(m.details);
  }
  if (m.reason !== "") {
    w.uint32(26);
    w.string(m.reason);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCallStatus(r: Reader, end: number, depth: number): model.CallStatus {
  rt.checkDepth(depth);
  let code: model.CallStatus["code"] = 0;
  let details: model.CallStatus["details"] = "";
  let reason: model.CallStatus["reason"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        code = r.uint32();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        details = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        reason = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    code,
    details,
    reason,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CallStatusCodec: Codec<model.CallStatus> = rt.codec("CallStatus", writeCallStatus, readCallStatus);

export function writeWatchOverlaysRequest(w: Writer, m: model.WatchOverlaysRequest): Writer {
  if (m.sessionId !== "") {
    w.uint32(10);
    w.string(m.sessionId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readWatchOverlaysRequest(r: Reader, end: number, depth: number): model.WatchOverlaysRequest {
  rt.checkDepth(depth);
  let sessionId: model.WatchOverlaysRequest["sessionId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        sessionId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    sessionId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const WatchOverlaysRequestCodec: Codec<model.WatchOverlaysRequest> = rt.codec("WatchOverlaysRequest", writeWatchOverlaysRequest, readWatchOverlaysRequest);

export function writeOverlayChange(w: Writer, m: model.OverlayChange): Writer {
  if (m.version !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.version);
  }
  if (m.complete) {
    w.uint32(16);
    w.bool(m.complete);
  }
  for (const item of m.networks) {
    w.uint32(26);
    writeOverlayNetwork(w.fork(), item).ldelim();
  }
  for (const item of m.peers) {
    w.uint32(34);
    writeOverlayPeer(w.fork(), item).ldelim();
  }
  for (const item of m.endpoints) {
    w.uint32(42);
    writeOverlayEndpoint(w.fork(), item).ldelim();
  }
  for (const item of m.services) {
    w.uint32(50);
    writeOverlayService(w.fork(), item).ldelim();
  }
  for (const item of m.removedNetworks) {
    w.uint32(58);
    w.string(item);
  }
  for (const item of m.removedPeers) {
    w.uint32(66);
    w.string(item);
  }
  for (const item of m.removedEndpoints) {
    w.uint32(74);
    w.string(item);
  }
  for (const item of m.removedServices) {
    w.uint32(82);
    w.string(item);
  }
  for (const item of m.checks) {
    w.uint32(90);
    writeOverlayCheck(w.fork(), item).ldelim();
  }
  if (m.hasRestrictedPorts) {
    w.uint32(96);
    w.bool(m.hasRestrictedPorts);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readOverlayChange(r: Reader, end: number, depth: number): model.OverlayChange {
  rt.checkDepth(depth);
  let version: model.OverlayChange["version"] = 0;
  let complete: model.OverlayChange["complete"] = false;
  let networks: model.OverlayChange["networks"] = rt.NOTHING;
  let peers: model.OverlayChange["peers"] = rt.NOTHING;
  let endpoints: model.OverlayChange["endpoints"] = rt.NOTHING;
  let services: model.OverlayChange["services"] = rt.NOTHING;
  let removedNetworks: model.OverlayChange["removedNetworks"] = rt.NOTHING;
  let removedPeers: model.OverlayChange["removedPeers"] = rt.NOTHING;
  let removedEndpoints: model.OverlayChange["removedEndpoints"] = rt.NOTHING;
  let removedServices: model.OverlayChange["removedServices"] = rt.NOTHING;
  let checks: model.OverlayChange["checks"] = rt.NOTHING;
  let hasRestrictedPorts: model.OverlayChange["hasRestrictedPorts"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        version = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        complete = r.bool();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (networks = rt.grown(networks)).push(readOverlayNetwork(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (peers = rt.grown(peers)).push(readOverlayPeer(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (endpoints = rt.grown(endpoints)).push(readOverlayEndpoint(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        (services = rt.grown(services)).push(readOverlayService(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        (removedNetworks = rt.grown(removedNetworks)).push(r.string());
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        (removedPeers = rt.grown(removedPeers)).push(r.string());
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        (removedEndpoints = rt.grown(removedEndpoints)).push(r.string());
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        (removedServices = rt.grown(removedServices)).push(r.string());
        break;
      }
      case 11: {
        rt.checkWire(tag, 2);
        (checks = rt.grown(checks)).push(readOverlayCheck(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 12: {
        rt.checkWire(tag, 0);
        hasRestrictedPorts = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    version,
    complete,
    networks,
    peers,
    endpoints,
    services,
    removedNetworks,
    removedPeers,
    removedEndpoints,
    removedServices,
    checks,
    hasRestrictedPorts,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const OverlayChangeCodec: Codec<model.OverlayChange> = rt.codec("OverlayChange", writeOverlayChange, readOverlayChange);

export function writeOverlayRecord(w: Writer, m: model.OverlayRecord): Writer {
  for (const item of m.changes) {
    w.uint32(10);
    writeOverlayChange(w.fork(), item).ldelim();
  }
  if (m.nodeAddress !== "") {
    w.uint32(18);
    w.string(m.nodeAddress);
  }
  for (const item of m.excludedNodeIds) {
    w.uint32(26);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readOverlayRecord(r: Reader, end: number, depth: number): model.OverlayRecord {
  rt.checkDepth(depth);
  let changes: model.OverlayRecord["changes"] = rt.NOTHING;
  let nodeAddress: model.OverlayRecord["nodeAddress"] = "";
  let excludedNodeIds: model.OverlayRecord["excludedNodeIds"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (changes = rt.grown(changes)).push(readOverlayChange(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        nodeAddress = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (excludedNodeIds = rt.grown(excludedNodeIds)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    changes,
    nodeAddress,
    excludedNodeIds,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const OverlayRecordCodec: Codec<model.OverlayRecord> = rt.codec("OverlayRecord", writeOverlayRecord, readOverlayRecord);

export function writeOverlayCheck(w: Writer, m: model.OverlayCheck): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.networkId !== "") {
    w.uint32(18);
    w.string(m.networkId);
  }
  if (m.listeners !== undefined) {
    w.uint32(26);
    writeListenerQuery(w.fork(), m.listeners).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readOverlayCheck(r: Reader, end: number, depth: number): model.OverlayCheck {
  rt.checkDepth(depth);
  let id: model.OverlayCheck["id"] = "";
  let networkId: model.OverlayCheck["networkId"] = "";
  let listeners: model.OverlayCheck["listeners"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        networkId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        listeners = readListenerQuery(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    networkId,
    listeners,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const OverlayCheckCodec: Codec<model.OverlayCheck> = rt.codec("OverlayCheck", writeOverlayCheck, readOverlayCheck);

export function writeOverlayNetwork(w: Writer, m: model.OverlayNetwork): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.name !== "") {
    w.uint32(18);
    w.string(m.name);
  }
  if (m.vxlanId !== 0) {
    w.uint32(24);
    w.uint32(m.vxlanId);
  }
  for (const item of m.subnets) {
    w.uint32(34);
    w.string(item);
  }
  for (const item of m.gateways) {
    w.uint32(42);
    w.string(item);
  }
  if (m.mtu !== 0) {
    w.uint32(48);
    w.uint32(m.mtu);
  }
  if (m.internal) {
    w.uint32(56);
    w.bool(m.internal);
  }
  if (m.attachable) {
    w.uint32(64);
    w.bool(m.attachable);
  }
  if (m.encrypted) {
    w.uint32(72);
    w.bool(m.encrypted);
  }
  if (m.ingress) {
    w.uint32(80);
    w.bool(m.ingress);
  }
  if (m.tunnelPort !== 0) {
    w.uint32(88);
    w.uint32(m.tunnelPort);
  }
  if (m.derivedSubnet !== "") {
    w.uint32(98);
    w.string(m.derivedSubnet);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readOverlayNetwork(r: Reader, end: number, depth: number): model.OverlayNetwork {
  rt.checkDepth(depth);
  let id: model.OverlayNetwork["id"] = "";
  let name: model.OverlayNetwork["name"] = "";
  let vxlanId: model.OverlayNetwork["vxlanId"] = 0;
  let subnets: model.OverlayNetwork["subnets"] = rt.NOTHING;
  let gateways: model.OverlayNetwork["gateways"] = rt.NOTHING;
  let mtu: model.OverlayNetwork["mtu"] = 0;
  let internal: model.OverlayNetwork["internal"] = false;
  let attachable: model.OverlayNetwork["attachable"] = false;
  let encrypted: model.OverlayNetwork["encrypted"] = false;
  let ingress: model.OverlayNetwork["ingress"] = false;
  let tunnelPort: model.OverlayNetwork["tunnelPort"] = 0;
  let derivedSubnet: model.OverlayNetwork["derivedSubnet"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        vxlanId = r.uint32();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (subnets = rt.grown(subnets)).push(r.string());
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (gateways = rt.grown(gateways)).push(r.string());
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        mtu = r.uint32();
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        internal = r.bool();
        break;
      }
      case 8: {
        rt.checkWire(tag, 0);
        attachable = r.bool();
        break;
      }
      case 9: {
        rt.checkWire(tag, 0);
        encrypted = r.bool();
        break;
      }
      case 10: {
        rt.checkWire(tag, 0);
        ingress = r.bool();
        break;
      }
      case 11: {
        rt.checkWire(tag, 0);
        tunnelPort = r.uint32();
        break;
      }
      case 12: {
        rt.checkWire(tag, 2);
        derivedSubnet = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    name,
    vxlanId,
    subnets,
    gateways,
    mtu,
    internal,
    attachable,
    encrypted,
    ingress,
    tunnelPort,
    derivedSubnet,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const OverlayNetworkCodec: Codec<model.OverlayNetwork> = rt.codec("OverlayNetwork", writeOverlayNetwork, readOverlayNetwork);

export function writeOverlayPeer(w: Writer, m: model.OverlayPeer): Writer {
  if (m.networkId !== "") {
    w.uint32(10);
    w.string(m.networkId);
  }
  if (m.nodeId !== "") {
    w.uint32(18);
    w.string(m.nodeId);
  }
  if (m.nodeAddress !== "") {
    w.uint32(26);
    w.string(m.nodeAddress);
  }
  for (const item of m.gateways) {
    w.uint32(34);
    w.string(item);
  }
  if (m.publicKey !== "") {
    w.uint32(42);
    w.string(m.publicKey);
  }
  if (m.isDown) {
    w.uint32(48);
    w.bool(m.isDown);
  }
  if (m.isTrusted) {
    w.uint32(56);
    w.bool(m.isTrusted);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readOverlayPeer(r: Reader, end: number, depth: number): model.OverlayPeer {
  rt.checkDepth(depth);
  let networkId: model.OverlayPeer["networkId"] = "";
  let nodeId: model.OverlayPeer["nodeId"] = "";
  let nodeAddress: model.OverlayPeer["nodeAddress"] = "";
  let gateways: model.OverlayPeer["gateways"] = rt.NOTHING;
  let publicKey: model.OverlayPeer["publicKey"] = "";
  let isDown: model.OverlayPeer["isDown"] = false;
  let isTrusted: model.OverlayPeer["isTrusted"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        networkId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        nodeAddress = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (gateways = rt.grown(gateways)).push(r.string());
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        publicKey = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        isDown = r.bool();
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        isTrusted = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    networkId,
    nodeId,
    nodeAddress,
    gateways,
    publicKey,
    isDown,
    isTrusted,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const OverlayPeerCodec: Codec<model.OverlayPeer> = rt.codec("OverlayPeer", writeOverlayPeer, readOverlayPeer);

export function writeOverlayEndpoint(w: Writer, m: model.OverlayEndpoint): Writer {
  if (m.networkId !== "") {
    w.uint32(10);
    w.string(m.networkId);
  }
  if (m.taskId !== "") {
    w.uint32(18);
    w.string(m.taskId);
  }
  if (m.taskName !== "") {
    w.uint32(26);
    w.string(m.taskName);
  }
  if (m.serviceId !== "") {
    w.uint32(34);
    w.string(m.serviceId);
  }
  if (m.nodeId !== "") {
    w.uint32(42);
    w.string(m.nodeId);
  }
  if (m.nodeAddress !== "") {
    w.uint32(50);
    w.string(m.nodeAddress);
  }
  for (const item of m.addresses) {
    w.uint32(58);
    w.string(item);
  }
  for (const item of m.aliases) {
    w.uint32(66);
    w.string(item);
  }
  if (m.hostname !== "") {
    w.uint32(74);
    w.string(m.hostname);
  }
  if (m.serving) {
    w.uint32(80);
    w.bool(m.serving);
  }
  if (m.derivedAddress !== "") {
    w.uint32(90);
    w.string(m.derivedAddress);
  }
  if (m.givenUp) {
    w.uint32(96);
    w.bool(m.givenUp);
  }
  if (m.starting) {
    w.uint32(104);
    w.bool(m.starting);
  }
  if (m.replicaAddress !== "") {
    w.uint32(114);
    w.string(m.replicaAddress);
  }
  if (m.isLastResort) {
    w.uint32(120);
    w.bool(m.isLastResort);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readOverlayEndpoint(r: Reader, end: number, depth: number): model.OverlayEndpoint {
  rt.checkDepth(depth);
  let networkId: model.OverlayEndpoint["networkId"] = "";
  let taskId: model.OverlayEndpoint["taskId"] = "";
  let taskName: model.OverlayEndpoint["taskName"] = "";
  let serviceId: model.OverlayEndpoint["serviceId"] = "";
  let nodeId: model.OverlayEndpoint["nodeId"] = "";
  let nodeAddress: model.OverlayEndpoint["nodeAddress"] = "";
  let addresses: model.OverlayEndpoint["addresses"] = rt.NOTHING;
  let aliases: model.OverlayEndpoint["aliases"] = rt.NOTHING;
  let hostname: model.OverlayEndpoint["hostname"] = "";
  let serving: model.OverlayEndpoint["serving"] = false;
  let derivedAddress: model.OverlayEndpoint["derivedAddress"] = "";
  let givenUp: model.OverlayEndpoint["givenUp"] = false;
  let starting: model.OverlayEndpoint["starting"] = false;
  let replicaAddress: model.OverlayEndpoint["replicaAddress"] = "";
  let isLastResort: model.OverlayEndpoint["isLastResort"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        networkId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        taskId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        taskName = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        nodeAddress = r.string();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        (addresses = rt.grown(addresses)).push(r.string());
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        (aliases = rt.grown(aliases)).push(r.string());
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        hostname = r.string();
        break;
      }
      case 10: {
        rt.checkWire(tag, 0);
        serving = r.bool();
        break;
      }
      case 11: {
        rt.checkWire(tag, 2);
        derivedAddress = r.string();
        break;
      }
      case 12: {
        rt.checkWire(tag, 0);
        givenUp = r.bool();
        break;
      }
      case 13: {
        rt.checkWire(tag, 0);
        starting = r.bool();
        break;
      }
      case 14: {
        rt.checkWire(tag, 2);
        replicaAddress = r.string();
        break;
      }
      case 15: {
        rt.checkWire(tag, 0);
        isLastResort = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    networkId,
    taskId,
    taskName,
    serviceId,
    nodeId,
    nodeAddress,
    addresses,
    aliases,
    hostname,
    serving,
    derivedAddress,
    givenUp,
    starting,
    replicaAddress,
    isLastResort,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const OverlayEndpointCodec: Codec<model.OverlayEndpoint> = rt.codec("OverlayEndpoint", writeOverlayEndpoint, readOverlayEndpoint);

export function writeOverlayService(w: Writer, m: model.OverlayService): Writer {
  if (m.networkId !== "") {
    w.uint32(10);
    w.string(m.networkId);
  }
  if (m.serviceId !== "") {
    w.uint32(18);
    w.string(m.serviceId);
  }
  if (m.name !== "") {
    w.uint32(26);
    w.string(m.name);
  }
  for (const item of m.virtualAddresses) {
    w.uint32(34);
    w.string(item);
  }
  for (const item of m.aliases) {
    w.uint32(42);
    w.string(item);
  }
  for (const item of m.ports) {
    w.uint32(50);
    writeOverlayPort(w.fork(), item).ldelim();
  }
  if (m.affinitySeconds !== 0) {
    w.uint32(56);
    w.uint32(m.affinitySeconds);
  }
  if (m.localFirst) {
    w.uint32(64);
    w.bool(m.localFirst);
  }
  if (m.proxyProtocol !== 0) {
    w.uint32(72);
    w.uint32(m.proxyProtocol);
  }
  for (const item of m.restrictedPorts) {
    w.uint32(82);
    writeOverlayPort(w.fork(), item).ldelim();
  }
  if (m.ofProject) {
    w.uint32(88);
    w.bool(m.ofProject);
  }
  if (m.hasOneAddress) {
    w.uint32(96);
    w.bool(m.hasOneAddress);
  }
  if (m.hostname !== "") {
    w.uint32(106);
    w.string(m.hostname);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readOverlayService(r: Reader, end: number, depth: number): model.OverlayService {
  rt.checkDepth(depth);
  let networkId: model.OverlayService["networkId"] = "";
  let serviceId: model.OverlayService["serviceId"] = "";
  let name: model.OverlayService["name"] = "";
  let virtualAddresses: model.OverlayService["virtualAddresses"] = rt.NOTHING;
  let aliases: model.OverlayService["aliases"] = rt.NOTHING;
  let ports: model.OverlayService["ports"] = rt.NOTHING;
  let affinitySeconds: model.OverlayService["affinitySeconds"] = 0;
  let localFirst: model.OverlayService["localFirst"] = false;
  let proxyProtocol: model.OverlayService["proxyProtocol"] = 0;
  let restrictedPorts: model.OverlayService["restrictedPorts"] = rt.NOTHING;
  let ofProject: model.OverlayService["ofProject"] = false;
  let hasOneAddress: model.OverlayService["hasOneAddress"] = false;
  let hostname: model.OverlayService["hostname"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        networkId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (virtualAddresses = rt.grown(virtualAddresses)).push(r.string());
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (aliases = rt.grown(aliases)).push(r.string());
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        (ports = rt.grown(ports)).push(readOverlayPort(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        affinitySeconds = r.uint32();
        break;
      }
      case 8: {
        rt.checkWire(tag, 0);
        localFirst = r.bool();
        break;
      }
      case 9: {
        rt.checkWire(tag, 0);
        proxyProtocol = r.uint32();
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        (restrictedPorts = rt.grown(restrictedPorts)).push(readOverlayPort(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 11: {
        rt.checkWire(tag, 0);
        ofProject = r.bool();
        break;
      }
      case 12: {
        rt.checkWire(tag, 0);
        hasOneAddress = r.bool();
        break;
      }
      case 13: {
        rt.checkWire(tag, 2);
        hostname = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    networkId,
    serviceId,
    name,
    virtualAddresses,
    aliases,
    ports,
    affinitySeconds,
    localFirst,
    proxyProtocol,
    restrictedPorts,
    ofProject,
    hasOneAddress,
    hostname,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const OverlayServiceCodec: Codec<model.OverlayService> = rt.codec("OverlayService", writeOverlayService, readOverlayService);

export function writeOverlayPort(w: Writer, m: model.OverlayPort): Writer {
  if (m.protocol !== "") {
    w.uint32(10);
    w.string(m.protocol);
  }
  if (m.published !== 0) {
    w.uint32(16);
    w.uint32(m.published);
  }
  if (m.target !== 0) {
    w.uint32(24);
    w.uint32(m.target);
  }
  for (const item of m.addresses) {
    w.uint32(34);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readOverlayPort(r: Reader, end: number, depth: number): model.OverlayPort {
  rt.checkDepth(depth);
  let protocol: model.OverlayPort["protocol"] = "";
  let published: model.OverlayPort["published"] = 0;
  let target: model.OverlayPort["target"] = 0;
  let addresses: model.OverlayPort["addresses"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        protocol = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        published = r.uint32();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        target = r.uint32();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (addresses = rt.grown(addresses)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    protocol,
    published,
    target,
    addresses,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const OverlayPortCodec: Codec<model.OverlayPort> = rt.codec("OverlayPort", writeOverlayPort, readOverlayPort);

export function writeOverlaysAppliedRequest(w: Writer, m: model.OverlaysAppliedRequest): Writer {
  if (m.sessionId !== "") {
    w.uint32(10);
    w.string(m.sessionId);
  }
  if (m.version !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.version);
  }
  for (const key of Object.keys(m.failed).sort()) {
    const item = m.failed[key];
    if (item === undefined) continue;
    w.uint32(26).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readOverlaysAppliedRequest(r: Reader, end: number, depth: number): model.OverlaysAppliedRequest {
  rt.checkDepth(depth);
  let sessionId: model.OverlaysAppliedRequest["sessionId"] = "";
  let version: model.OverlaysAppliedRequest["version"] = 0;
  let failed: model.OverlaysAppliedRequest["failed"] = rt.NO_ENTRIES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        sessionId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        version = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        failed = rt.readEntry(r, failed, () => "", () => r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    sessionId,
    version,
    failed,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const OverlaysAppliedRequestCodec: Codec<model.OverlaysAppliedRequest> = rt.codec("OverlaysAppliedRequest", writeOverlaysAppliedRequest, readOverlaysAppliedRequest);

export function writeOverlaysAppliedResponse(w: Writer, m: model.OverlaysAppliedResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readOverlaysAppliedResponse(r: Reader, end: number, depth: number): model.OverlaysAppliedResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const OverlaysAppliedResponseCodec: Codec<model.OverlaysAppliedResponse> = rt.codec("OverlaysAppliedResponse", writeOverlaysAppliedResponse, readOverlaysAppliedResponse);

export function writeNetworkCheckedRequest(w: Writer, m: model.NetworkCheckedRequest): Writer {
  if (m.sessionId !== "") {
    w.uint32(10);
    w.string(m.sessionId);
  }
  if (m.checkId !== "") {
    w.uint32(18);
    w.string(m.checkId);
  }
  for (const item of m.findings) {
    w.uint32(26);
    writeNetworkFinding(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNetworkCheckedRequest(r: Reader, end: number, depth: number): model.NetworkCheckedRequest {
  rt.checkDepth(depth);
  let sessionId: model.NetworkCheckedRequest["sessionId"] = "";
  let checkId: model.NetworkCheckedRequest["checkId"] = "";
  let findings: model.NetworkCheckedRequest["findings"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        sessionId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        checkId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (findings = rt.grown(findings)).push(readNetworkFinding(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    sessionId,
    checkId,
    findings,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NetworkCheckedRequestCodec: Codec<model.NetworkCheckedRequest> = rt.codec("NetworkCheckedRequest", writeNetworkCheckedRequest, readNetworkCheckedRequest);

export function writeNetworkCheckedResponse(w: Writer, m: model.NetworkCheckedResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNetworkCheckedResponse(r: Reader, end: number, depth: number): model.NetworkCheckedResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NetworkCheckedResponseCodec: Codec<model.NetworkCheckedResponse> = rt.codec("NetworkCheckedResponse", writeNetworkCheckedResponse, readNetworkCheckedResponse);

export function writeCheckNetworkRequest(w: Writer, m: model.CheckNetworkRequest): Writer {
  if (m.networkId !== "") {
    w.uint32(10);
    w.string(m.networkId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCheckNetworkRequest(r: Reader, end: number, depth: number): model.CheckNetworkRequest {
  rt.checkDepth(depth);
  let networkId: model.CheckNetworkRequest["networkId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        networkId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    networkId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CheckNetworkRequestCodec: Codec<model.CheckNetworkRequest> = rt.codec("CheckNetworkRequest", writeCheckNetworkRequest, readCheckNetworkRequest);

export function writeCheckNetworkResponse(w: Writer, m: model.CheckNetworkResponse): Writer {
  for (const item of m.nodes) {
    w.uint32(10);
    writeNodeFindings(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCheckNetworkResponse(r: Reader, end: number, depth: number): model.CheckNetworkResponse {
  rt.checkDepth(depth);
  let nodes: model.CheckNetworkResponse["nodes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (nodes = rt.grown(nodes)).push(readNodeFindings(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CheckNetworkResponseCodec: Codec<model.CheckNetworkResponse> = rt.codec("CheckNetworkResponse", writeCheckNetworkResponse, readCheckNetworkResponse);

export function writeNodeFindings(w: Writer, m: model.NodeFindings): Writer {
  if (m.nodeId !== "") {
    w.uint32(10);
    w.string(m.nodeId);
  }
  for (const item of m.findings) {
    w.uint32(18);
    writeNetworkFinding(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNodeFindings(r: Reader, end: number, depth: number): model.NodeFindings {
  rt.checkDepth(depth);
  let nodeId: model.NodeFindings["nodeId"] = "";
  let findings: model.NodeFindings["findings"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (findings = rt.grown(findings)).push(readNetworkFinding(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodeId,
    findings,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NodeFindingsCodec: Codec<model.NodeFindings> = rt.codec("NodeFindings", writeNodeFindings, readNodeFindings);

export function writeNetworkFinding(w: Writer, m: model.NetworkFinding): Writer {
  if (m.kind !== "") {
    w.uint32(10);
    w.string(m.kind);
  }
  if (m.subject !== "") {
    w.uint32(18);
    w.string(m.subject);
  }
  if (m.ok) {
    w.uint32(24);
    w.bool(m.ok);
  }
  if (m.detail !== "") {
    w.uint32(34);
    w.string(m.detail);
  }
  for (const item of m.listeners) {
    w.uint32(42);
    writeListener(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNetworkFinding(r: Reader, end: number, depth: number): model.NetworkFinding {
  rt.checkDepth(depth);
  let kind: model.NetworkFinding["kind"] = "";
  let subject: model.NetworkFinding["subject"] = "";
  let ok: model.NetworkFinding["ok"] = false;
  let detail: model.NetworkFinding["detail"] = "";
  let listeners: model.NetworkFinding["listeners"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        kind = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        subject = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        ok = r.bool();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        detail = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (listeners = rt.grown(listeners)).push(readListener(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    kind,
    subject,
    ok,
    detail,
    listeners,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NetworkFindingCodec: Codec<model.NetworkFinding> = rt.codec("NetworkFinding", writeNetworkFinding, readNetworkFinding);

export function writeListenerQuery(w: Writer, m: model.ListenerQuery): Writer {
  if (m.hostPorts.length > 0) {
    w.uint32(10).fork();
    for (const item of m.hostPorts) w.uint32(item);
    w.ldelim();
  }
  for (const item of m.containerIds) {
    w.uint32(18);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListenerQuery(r: Reader, end: number, depth: number): model.ListenerQuery {
  rt.checkDepth(depth);
  let hostPorts: model.ListenerQuery["hostPorts"] = rt.NOTHING;
  let containerIds: model.ListenerQuery["containerIds"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        if ((tag & 7) === 2) {
          const last = rt.readEnd(r);
          while (r.pos < last) (hostPorts = rt.grown(hostPorts)).push(r.uint32());
        } else {
          rt.checkWire(tag, 0);
          (hostPorts = rt.grown(hostPorts)).push(r.uint32());
        }
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (containerIds = rt.grown(containerIds)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    hostPorts,
    containerIds,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListenerQueryCodec: Codec<model.ListenerQuery> = rt.codec("ListenerQuery", writeListenerQuery, readListenerQuery);

export function writeListener(w: Writer, m: model.Listener): Writer {
  if (m.protocol !== "") {
    w.uint32(10);
    w.string(m.protocol);
  }
  if (m.address !== "") {
    w.uint32(18);
    w.string(m.address);
  }
  if (m.port !== 0) {
    w.uint32(24);
    w.uint32(m.port);
  }
  if (m.program !== "") {
    w.uint32(34);
    w.string(m.program);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListener(r: Reader, end: number, depth: number): model.Listener {
  rt.checkDepth(depth);
  let protocol: model.Listener["protocol"] = "";
  let address: model.Listener["address"] = "";
  let port: model.Listener["port"] = 0;
  let program: model.Listener["program"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        protocol = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        address = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        port = r.uint32();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        program = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    protocol,
    address,
    port,
    program,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListenerCodec: Codec<model.Listener> = rt.codec("Listener", writeListener, readListener);

export function writeFindListenersRequest(w: Writer, m: model.FindListenersRequest): Writer {
  if (m.hostPorts.length > 0) {
    w.uint32(10).fork();
    for (const item of m.hostPorts) w.uint32(item);
    w.ldelim();
  }
  for (const item of m.taskIds) {
    w.uint32(18);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readFindListenersRequest(r: Reader, end: number, depth: number): model.FindListenersRequest {
  rt.checkDepth(depth);
  let hostPorts: model.FindListenersRequest["hostPorts"] = rt.NOTHING;
  let taskIds: model.FindListenersRequest["taskIds"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        if ((tag & 7) === 2) {
          const last = rt.readEnd(r);
          while (r.pos < last) (hostPorts = rt.grown(hostPorts)).push(r.uint32());
        } else {
          rt.checkWire(tag, 0);
          (hostPorts = rt.grown(hostPorts)).push(r.uint32());
        }
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (taskIds = rt.grown(taskIds)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    hostPorts,
    taskIds,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const FindListenersRequestCodec: Codec<model.FindListenersRequest> = rt.codec("FindListenersRequest", writeFindListenersRequest, readFindListenersRequest);

export function writeFindListenersResponse(w: Writer, m: model.FindListenersResponse): Writer {
  for (const item of m.namespaces) {
    w.uint32(10);
    writeNamespaceListeners(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readFindListenersResponse(r: Reader, end: number, depth: number): model.FindListenersResponse {
  rt.checkDepth(depth);
  let namespaces: model.FindListenersResponse["namespaces"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (namespaces = rt.grown(namespaces)).push(readNamespaceListeners(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    namespaces,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const FindListenersResponseCodec: Codec<model.FindListenersResponse> = rt.codec("FindListenersResponse", writeFindListenersResponse, readFindListenersResponse);

export function writeNamespaceListeners(w: Writer, m: model.NamespaceListeners): Writer {
  if (m.nodeName !== "") {
    w.uint32(10);
    w.string(m.nodeName);
  }
  if (m.containerId !== "") {
    w.uint32(18);
    w.string(m.containerId);
  }
  for (const item of m.listeners) {
    w.uint32(26);
    writeListener(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNamespaceListeners(r: Reader, end: number, depth: number): model.NamespaceListeners {
  rt.checkDepth(depth);
  let nodeName: model.NamespaceListeners["nodeName"] = "";
  let containerId: model.NamespaceListeners["containerId"] = "";
  let listeners: model.NamespaceListeners["listeners"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        nodeName = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        containerId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (listeners = rt.grown(listeners)).push(readListener(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodeName,
    containerId,
    listeners,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NamespaceListenersCodec: Codec<model.NamespaceListeners> = rt.codec("NamespaceListeners", writeNamespaceListeners, readNamespaceListeners);

export function writeListenPassagesRequest(w: Writer, m: model.ListenPassagesRequest): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListenPassagesRequest(r: Reader, end: number, depth: number): model.ListenPassagesRequest {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListenPassagesRequestCodec: Codec<model.ListenPassagesRequest> = rt.codec("ListenPassagesRequest", writeListenPassagesRequest, readListenPassagesRequest);

export function writePassageCall(w: Writer, m: model.PassageCall): Writer {
  if (m.passageId !== "") {
    w.uint32(10);
    w.string(m.passageId);
  }
  if (m.taskId !== "") {
    w.uint32(18);
    w.string(m.taskId);
  }
  if (m.containerId !== "") {
    w.uint32(26);
    w.string(m.containerId);
  }
  if (m.managerId !== "") {
    w.uint32(34);
    w.string(m.managerId);
  }
  if (m.client !== "") {
    w.uint32(42);
    w.string(m.client);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPassageCall(r: Reader, end: number, depth: number): model.PassageCall {
  rt.checkDepth(depth);
  let passageId: model.PassageCall["passageId"] = "";
  let taskId: model.PassageCall["taskId"] = "";
  let containerId: model.PassageCall["containerId"] = "";
  let managerId: model.PassageCall["managerId"] = "";
  let client: model.PassageCall["client"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        passageId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        taskId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        containerId = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        managerId = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        client = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    passageId,
    taskId,
    containerId,
    managerId,
    client,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PassageCallCodec: Codec<model.PassageCall> = rt.codec("PassageCall", writePassageCall, readPassageCall);

export function writeReceivePassageRequest(w: Writer, m: model.ReceivePassageRequest): Writer {
  if (m.passageId !== "") {
    w.uint32(10);
    w.string(m.passageId);
  }
  if (m.refusal !== "") {
    w.uint32(18);
    w.string(m.refusal);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readReceivePassageRequest(r: Reader, end: number, depth: number): model.ReceivePassageRequest {
  rt.checkDepth(depth);
  let passageId: model.ReceivePassageRequest["passageId"] = "";
  let refusal: model.ReceivePassageRequest["refusal"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        passageId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        refusal = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    passageId,
    refusal,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ReceivePassageRequestCodec: Codec<model.ReceivePassageRequest> = rt.codec("ReceivePassageRequest", writeReceivePassageRequest, readReceivePassageRequest);

export function writePassageBytes(w: Writer, m: model.PassageBytes): Writer {
  if (m.passageId !== "") {
    w.uint32(10);
    w.string(m.passageId);
  }
  if (m.opened !== undefined) {
    w.uint32(18);
    writePassageOpened(w.fork(), m.opened).ldelim();
  }
  if (m.data.length > 0) {
    w.uint32(26);
    w.bytes(m.data);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPassageBytes(r: Reader, end: number, depth: number): model.PassageBytes {
  rt.checkDepth(depth);
  let passageId: model.PassageBytes["passageId"] = "";
  let opened: model.PassageBytes["opened"] = undefined;
  let data: model.PassageBytes["data"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        passageId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        opened = readPassageOpened(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        data = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    passageId,
    opened,
    data,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PassageBytesCodec: Codec<model.PassageBytes> = rt.viewCodec("PassageBytes", writePassageBytes, readPassageBytes);

export function writeOpenPassageRequest(w: Writer, m: model.OpenPassageRequest): Writer {
  if (m.container !== "") {
    w.uint32(10);
    w.string(m.container);
  }
  if (m.taskId !== "") {
    w.uint32(18);
    w.string(m.taskId);
  }
  if (m.client !== "") {
    w.uint32(26);
    w.string(m.client);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readOpenPassageRequest(r: Reader, end: number, depth: number): model.OpenPassageRequest {
  rt.checkDepth(depth);
  let container: model.OpenPassageRequest["container"] = "";
  let taskId: model.OpenPassageRequest["taskId"] = "";
  let client: model.OpenPassageRequest["client"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        container = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        taskId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        client = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    container,
    taskId,
    client,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const OpenPassageRequestCodec: Codec<model.OpenPassageRequest> = rt.codec("OpenPassageRequest", writeOpenPassageRequest, readOpenPassageRequest);

export function writePassageOpened(w: Writer, m: model.PassageOpened): Writer {
  if (m.passageId !== "") {
    w.uint32(10);
    w.string(m.passageId);
  }
  if (m.nodeId !== "") {
    w.uint32(18);
    w.string(m.nodeId);
  }
  if (m.hostname !== "") {
    w.uint32(26);
    w.string(m.hostname);
  }
  if (m.taskId !== "") {
    w.uint32(34);
    w.string(m.taskId);
  }
  if (m.taskName !== "") {
    w.uint32(42);
    w.string(m.taskName);
  }
  if (m.containerId !== "") {
    w.uint32(50);
    w.string(m.containerId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPassageOpened(r: Reader, end: number, depth: number): model.PassageOpened {
  rt.checkDepth(depth);
  let passageId: model.PassageOpened["passageId"] = "";
  let nodeId: model.PassageOpened["nodeId"] = "";
  let hostname: model.PassageOpened["hostname"] = "";
  let taskId: model.PassageOpened["taskId"] = "";
  let taskName: model.PassageOpened["taskName"] = "";
  let containerId: model.PassageOpened["containerId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        passageId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        hostname = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        taskId = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        taskName = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        containerId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    passageId,
    nodeId,
    hostname,
    taskId,
    taskName,
    containerId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PassageOpenedCodec: Codec<model.PassageOpened> = rt.codec("PassageOpened", writePassageOpened, readPassageOpened);

export function writePassageEnd(w: Writer, m: model.PassageEnd): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPassageEnd(r: Reader, end: number, depth: number): model.PassageEnd {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PassageEndCodec: Codec<model.PassageEnd> = rt.codec("PassageEnd", writePassageEnd, readPassageEnd);

export function writeProjectRecord(w: Writer, m: model.ProjectRecord): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.state !== undefined) {
    w.uint32(18);
    writeProjectState(w.fork(), m.state).ldelim();
  }
  for (const item of m.releases) {
    w.uint32(26);
    writeRelease(w.fork(), item).ldelim();
  }
  if (m.lock !== undefined) {
    w.uint32(34);
    writeProjectLock(w.fork(), m.lock).ldelim();
  }
  if (m.adminState !== undefined) {
    w.uint32(42);
    writeProjectState(w.fork(), m.adminState).ldelim();
  }
  if (m.deployer !== "") {
    w.uint32(50);
    w.string(m.deployer);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readProjectRecord(r: Reader, end: number, depth: number): model.ProjectRecord {
  rt.checkDepth(depth);
  let name: model.ProjectRecord["name"] = "";
  let state: model.ProjectRecord["state"] = undefined;
  let releases: model.ProjectRecord["releases"] = rt.NOTHING;
  let lock: model.ProjectRecord["lock"] = undefined;
  let adminState: model.ProjectRecord["adminState"] = undefined;
  let deployer: model.ProjectRecord["deployer"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        state = readProjectState(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (releases = rt.grown(releases)).push(readRelease(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        lock = readProjectLock(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        adminState = readProjectState(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        deployer = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    state,
    releases,
    lock,
    adminState,
    deployer,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ProjectRecordCodec: Codec<model.ProjectRecord> = rt.codec("ProjectRecord", writeProjectRecord, readProjectRecord);

export function writeProjectState(w: Writer, m: model.ProjectState): Writer {
  for (const item of m.images) {
    w.uint32(10);
    writeProjectImage(w.fork(), item).ldelim();
  }
  for (const item of m.volumes) {
    w.uint32(18);
    writeProjectVolume(w.fork(), item).ldelim();
  }
  for (const key of Object.keys(m.paths).sort()) {
    const item = m.paths[key];
    if (item === undefined) continue;
    w.uint32(26).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.pending) {
    w.uint32(34);
    writePendingChange(w.fork(), item).ldelim();
  }
  for (const key of Object.keys(m.kinds).sort()) {
    const item = m.kinds[key];
    if (item === undefined) continue;
    w.uint32(42).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.hasUnlistedData) {
    w.uint32(48);
    w.bool(m.hasUnlistedData);
  }
  for (const key of Object.keys(m.imageVolumes).sort()) {
    const item = m.imageVolumes[key];
    if (item === undefined) continue;
    w.uint32(82).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.copies) {
    w.uint32(90);
    writeProjectCopy(w.fork(), item).ldelim();
  }
  for (const item of m.removed) {
    w.uint32(98);
    writeRemovedService(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readProjectState(r: Reader, end: number, depth: number): model.ProjectState {
  rt.checkDepth(depth);
  let images: model.ProjectState["images"] = rt.NOTHING;
  let volumes: model.ProjectState["volumes"] = rt.NOTHING;
  let paths: model.ProjectState["paths"] = rt.NO_ENTRIES;
  let pending: model.ProjectState["pending"] = rt.NOTHING;
  let kinds: model.ProjectState["kinds"] = rt.NO_ENTRIES;
  let hasUnlistedData: model.ProjectState["hasUnlistedData"] = false;
  let imageVolumes: model.ProjectState["imageVolumes"] = rt.NO_ENTRIES;
  let copies: model.ProjectState["copies"] = rt.NOTHING;
  let removed: model.ProjectState["removed"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (images = rt.grown(images)).push(readProjectImage(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (volumes = rt.grown(volumes)).push(readProjectVolume(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        paths = rt.readEntry(r, paths, () => "", () => r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (pending = rt.grown(pending)).push(readPendingChange(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        kinds = rt.readEntry(r, kinds, () => "", () => r.string());
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        hasUnlistedData = r.bool();
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        imageVolumes = rt.readEntry(r, imageVolumes, () => "", () => r.string());
        break;
      }
      case 11: {
        rt.checkWire(tag, 2);
        (copies = rt.grown(copies)).push(readProjectCopy(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 12: {
        rt.checkWire(tag, 2);
        (removed = rt.grown(removed)).push(readRemovedService(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    images,
    volumes,
    paths,
    pending,
    kinds,
    hasUnlistedData,
    imageVolumes,
    copies,
    removed,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ProjectStateCodec: Codec<model.ProjectState> = rt.codec("ProjectState", writeProjectState, readProjectState);

export function writeRemovedService(w: Writer, m: model.RemovedService): Writer {
  if (m.service !== "") {
    w.uint32(10);
    w.string(m.service);
  }
  if (m.storage !== undefined) {
    w.uint32(18);
    writeTaskSpec(w.fork(), m.storage).ldelim();
  }
  if (m.release !== 0) {
    w.uint32(24);
    w.uint32(m.release);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemovedService(r: Reader, end: number, depth: number): model.RemovedService {
  rt.checkDepth(depth);
  let service: model.RemovedService["service"] = "";
  let storage: model.RemovedService["storage"] = undefined;
  let release: model.RemovedService["release"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        service = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        storage = readTaskSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        release = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    service,
    storage,
    release,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemovedServiceCodec: Codec<model.RemovedService> = rt.codec("RemovedService", writeRemovedService, readRemovedService);

export function writeProjectCopy(w: Writer, m: model.ProjectCopy): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.source !== "") {
    w.uint32(18);
    w.string(m.source);
  }
  if (m.fingerprint !== "") {
    w.uint32(26);
    w.string(m.fingerprint);
  }
  for (const item of m.versions) {
    w.uint32(34);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readProjectCopy(r: Reader, end: number, depth: number): model.ProjectCopy {
  rt.checkDepth(depth);
  let name: model.ProjectCopy["name"] = "";
  let source: model.ProjectCopy["source"] = "";
  let fingerprint: model.ProjectCopy["fingerprint"] = "";
  let versions: model.ProjectCopy["versions"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        source = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        fingerprint = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (versions = rt.grown(versions)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    source,
    fingerprint,
    versions,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ProjectCopyCodec: Codec<model.ProjectCopy> = rt.codec("ProjectCopy", writeProjectCopy, readProjectCopy);

export function writeProjectImage(w: Writer, m: model.ProjectImage): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.reference !== "") {
    w.uint32(18);
    w.string(m.reference);
  }
  for (const item of m.platforms) {
    w.uint32(26);
    w.string(item);
  }
  for (const item of m.replaces) {
    w.uint32(34);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readProjectImage(r: Reader, end: number, depth: number): model.ProjectImage {
  rt.checkDepth(depth);
  let name: model.ProjectImage["name"] = "";
  let reference: model.ProjectImage["reference"] = "";
  let platforms: model.ProjectImage["platforms"] = rt.NOTHING;
  let replaces: model.ProjectImage["replaces"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        reference = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (platforms = rt.grown(platforms)).push(r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (replaces = rt.grown(replaces)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    reference,
    platforms,
    replaces,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ProjectImageCodec: Codec<model.ProjectImage> = rt.codec("ProjectImage", writeProjectImage, readProjectImage);

export function writeProjectVolume(w: Writer, m: model.ProjectVolume): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.service !== "") {
    w.uint32(18);
    w.string(m.service);
  }
  for (const item of m.nodeIds) {
    w.uint32(26);
    w.string(item);
  }
  if (m.isAdopted) {
    w.uint32(32);
    w.bool(m.isAdopted);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readProjectVolume(r: Reader, end: number, depth: number): model.ProjectVolume {
  rt.checkDepth(depth);
  let name: model.ProjectVolume["name"] = "";
  let service: model.ProjectVolume["service"] = "";
  let nodeIds: model.ProjectVolume["nodeIds"] = rt.NOTHING;
  let isAdopted: model.ProjectVolume["isAdopted"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        service = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (nodeIds = rt.grown(nodeIds)).push(r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        isAdopted = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    service,
    nodeIds,
    isAdopted,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ProjectVolumeCodec: Codec<model.ProjectVolume> = rt.codec("ProjectVolume", writeProjectVolume, readProjectVolume);

export function writePendingChange(w: Writer, m: model.PendingChange): Writer {
  if (m.service !== "") {
    w.uint32(10);
    w.string(m.service);
  }
  if (m.fingerprint !== "") {
    w.uint32(18);
    w.string(m.fingerprint);
  }
  if (m.staleGeneration !== "") {
    w.uint32(26);
    w.string(m.staleGeneration);
  }
  for (const item of m.routes) {
    w.uint32(34);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPendingChange(r: Reader, end: number, depth: number): model.PendingChange {
  rt.checkDepth(depth);
  let service: model.PendingChange["service"] = "";
  let fingerprint: model.PendingChange["fingerprint"] = "";
  let staleGeneration: model.PendingChange["staleGeneration"] = "";
  let routes: model.PendingChange["routes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        service = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        fingerprint = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        staleGeneration = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (routes = rt.grown(routes)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    service,
    fingerprint,
    staleGeneration,
    routes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PendingChangeCodec: Codec<model.PendingChange> = rt.codec("PendingChange", writePendingChange, readPendingChange);

export function writeProjectLock(w: Writer, m: model.ProjectLock): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.command !== "") {
    w.uint32(18);
    w.string(m.command);
  }
  if (m.author !== "") {
    w.uint32(26);
    w.string(m.author);
  }
  if (m.caller !== "") {
    w.uint32(34);
    w.string(m.caller);
  }
  if (m.at !== undefined) {
    w.uint32(42);
    writeTimestamp(w.fork(), m.at).ldelim();
  }
  if (m.renewals !== 0) {
    w.uint32(48);
    rt.writeInt64(w, m.renewals);
  }
  if (m.isReleased) {
    w.uint32(56);
    w.bool(m.isReleased);
  }
  if (m.release !== 0) {
    w.uint32(64);
    w.uint32(m.release);
  }
  if (m.isTaken) {
    w.uint32(72);
    w.bool(m.isTaken);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readProjectLock(r: Reader, end: number, depth: number): model.ProjectLock {
  rt.checkDepth(depth);
  let id: model.ProjectLock["id"] = "";
  let command: model.ProjectLock["command"] = "";
  let author: model.ProjectLock["author"] = "";
  let caller: model.ProjectLock["caller"] = "";
  let at: model.ProjectLock["at"] = undefined;
  let renewals: model.ProjectLock["renewals"] = 0;
  let isReleased: model.ProjectLock["isReleased"] = false;
  let release: model.ProjectLock["release"] = 0;
  let isTaken: model.ProjectLock["isTaken"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        command = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        author = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        caller = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        at = readTimestamp(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        renewals = rt.readUint64(r);
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        isReleased = r.bool();
        break;
      }
      case 8: {
        rt.checkWire(tag, 0);
        release = r.uint32();
        break;
      }
      case 9: {
        rt.checkWire(tag, 0);
        isTaken = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    command,
    author,
    caller,
    at,
    renewals,
    isReleased,
    release,
    isTaken,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ProjectLockCodec: Codec<model.ProjectLock> = rt.codec("ProjectLock", writeProjectLock, readProjectLock);

export function writeRelease(w: Writer, m: model.Release): Writer {
  if (m.number !== 0) {
    w.uint32(8);
    w.uint32(m.number);
  }
  if (m.at !== undefined) {
    w.uint32(18);
    writeTimestamp(w.fork(), m.at).ldelim();
  }
  if (m.author !== "") {
    w.uint32(26);
    w.string(m.author);
  }
  if (m.caller !== "") {
    w.uint32(34);
    w.string(m.caller);
  }
  if (m.commit !== "") {
    w.uint32(42);
    w.string(m.commit);
  }
  if (m.result !== 0) {
    w.uint32(48);
    w.int32(m.result);
  }
  if (m.restored !== 0) {
    w.uint32(56);
    w.uint32(m.restored);
  }
  for (const item of m.changed) {
    w.uint32(66);
    w.string(item);
  }
  for (const item of m.inherited) {
    w.uint32(74);
    w.string(item);
  }
  for (const item of m.deferred) {
    w.uint32(82);
    w.string(item);
  }
  if (m.isByDeployer) {
    w.uint32(88);
    w.bool(m.isByDeployer);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRelease(r: Reader, end: number, depth: number): model.Release {
  rt.checkDepth(depth);
  let number: model.Release["number"] = 0;
  let at: model.Release["at"] = undefined;
  let author: model.Release["author"] = "";
  let caller: model.Release["caller"] = "";
  let commit: model.Release["commit"] = "";
  let result: model.Release["result"] = 0;
  let restored: model.Release["restored"] = 0;
  let changed: model.Release["changed"] = rt.NOTHING;
  let inherited: model.Release["inherited"] = rt.NOTHING;
  let deferred: model.Release["deferred"] = rt.NOTHING;
  let isByDeployer: model.Release["isByDeployer"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        number = r.uint32();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        at = readTimestamp(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        author = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        caller = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        commit = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        result = r.int32() as model.Release_Result;
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        restored = r.uint32();
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        (changed = rt.grown(changed)).push(r.string());
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        (inherited = rt.grown(inherited)).push(r.string());
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        (deferred = rt.grown(deferred)).push(r.string());
        break;
      }
      case 11: {
        rt.checkWire(tag, 0);
        isByDeployer = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    number,
    at,
    author,
    caller,
    commit,
    result,
    restored,
    changed,
    inherited,
    deferred,
    isByDeployer,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ReleaseCodec: Codec<model.Release> = rt.codec("Release", writeRelease, readRelease);

export function writeRollbackPoint(w: Writer, m: model.RollbackPoint): Writer {
  for (const key of Object.keys(m.specKeys).sort()) {
    const item = m.specKeys[key];
    if (item === undefined) continue;
    w.uint32(10).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const key of Object.keys(m.contents).sort()) {
    const item = m.contents[key];
    if (item === undefined) continue;
    w.uint32(18).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.images) {
    w.uint32(26);
    writeProjectImage(w.fork(), item).ldelim();
  }
  for (const item of m.dependencies) {
    w.uint32(34);
    writeReleaseDependency(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRollbackPoint(r: Reader, end: number, depth: number): model.RollbackPoint {
  rt.checkDepth(depth);
  let specKeys: model.RollbackPoint["specKeys"] = rt.NO_ENTRIES;
  let contents: model.RollbackPoint["contents"] = rt.NO_ENTRIES;
  let images: model.RollbackPoint["images"] = rt.NOTHING;
  let dependencies: model.RollbackPoint["dependencies"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        specKeys = rt.readEntry(r, specKeys, () => "", () => r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        contents = rt.readEntry(r, contents, () => "", () => r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (images = rt.grown(images)).push(readProjectImage(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (dependencies = rt.grown(dependencies)).push(readReleaseDependency(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    specKeys,
    contents,
    images,
    dependencies,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RollbackPointCodec: Codec<model.RollbackPoint> = rt.codec("RollbackPoint", writeRollbackPoint, readRollbackPoint);

export function writeReleaseDependency(w: Writer, m: model.ReleaseDependency): Writer {
  if (m.service !== "") {
    w.uint32(10);
    w.string(m.service);
  }
  if (m.on !== "") {
    w.uint32(18);
    w.string(m.on);
  }
  if (m.condition !== "") {
    w.uint32(26);
    w.string(m.condition);
  }
  if (m.required) {
    w.uint32(32);
    w.bool(m.required);
  }
  if (m.restart) {
    w.uint32(40);
    w.bool(m.restart);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readReleaseDependency(r: Reader, end: number, depth: number): model.ReleaseDependency {
  rt.checkDepth(depth);
  let service: model.ReleaseDependency["service"] = "";
  let on: model.ReleaseDependency["on"] = "";
  let condition: model.ReleaseDependency["condition"] = "";
  let required: model.ReleaseDependency["required"] = false;
  let restart: model.ReleaseDependency["restart"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        service = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        on = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        condition = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        required = r.bool();
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        restart = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    service,
    on,
    condition,
    required,
    restart,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ReleaseDependencyCodec: Codec<model.ReleaseDependency> = rt.codec("ReleaseDependency", writeReleaseDependency, readReleaseDependency);

export function writeListProjectsRequest(w: Writer, m: model.ListProjectsRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListProjectsRequest(r: Reader, end: number, depth: number): model.ListProjectsRequest {
  rt.checkDepth(depth);
  let name: model.ListProjectsRequest["name"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListProjectsRequestCodec: Codec<model.ListProjectsRequest> = rt.codec("ListProjectsRequest", writeListProjectsRequest, readListProjectsRequest);

export function writeListProjectsResponse(w: Writer, m: model.ListProjectsResponse): Writer {
  for (const item of m.projects) {
    w.uint32(10);
    writeProjectRecord(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListProjectsResponse(r: Reader, end: number, depth: number): model.ListProjectsResponse {
  rt.checkDepth(depth);
  let projects: model.ListProjectsResponse["projects"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (projects = rt.grown(projects)).push(readProjectRecord(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    projects,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListProjectsResponseCodec: Codec<model.ListProjectsResponse> = rt.codec("ListProjectsResponse", writeListProjectsResponse, readListProjectsResponse);

export function writeLockProjectRequest(w: Writer, m: model.LockProjectRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.lockId !== "") {
    w.uint32(18);
    w.string(m.lockId);
  }
  if (m.command !== "") {
    w.uint32(26);
    w.string(m.command);
  }
  if (m.author !== "") {
    w.uint32(34);
    w.string(m.author);
  }
  if (m.take) {
    w.uint32(40);
    w.bool(m.take);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLockProjectRequest(r: Reader, end: number, depth: number): model.LockProjectRequest {
  rt.checkDepth(depth);
  let name: model.LockProjectRequest["name"] = "";
  let lockId: model.LockProjectRequest["lockId"] = "";
  let command: model.LockProjectRequest["command"] = "";
  let author: model.LockProjectRequest["author"] = "";
  let take: model.LockProjectRequest["take"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        lockId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        command = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        author = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        take = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    lockId,
    command,
    author,
    take,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LockProjectRequestCodec: Codec<model.LockProjectRequest> = rt.codec("LockProjectRequest", writeLockProjectRequest, readLockProjectRequest);

export function writeLockProjectResponse(w: Writer, m: model.LockProjectResponse): Writer {
  if (m.isGranted) {
    w.uint32(8);
    w.bool(m.isGranted);
  }
  if (m.project !== undefined) {
    w.uint32(18);
    writeProjectRecord(w.fork(), m.project).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLockProjectResponse(r: Reader, end: number, depth: number): model.LockProjectResponse {
  rt.checkDepth(depth);
  let isGranted: model.LockProjectResponse["isGranted"] = false;
  let project: model.LockProjectResponse["project"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        isGranted = r.bool();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        project = readProjectRecord(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    isGranted,
    project,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LockProjectResponseCodec: Codec<model.LockProjectResponse> = rt.codec("LockProjectResponse", writeLockProjectResponse, readLockProjectResponse);

export function writeUpdateProjectRequest(w: Writer, m: model.UpdateProjectRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.lockId !== "") {
    w.uint32(18);
    w.string(m.lockId);
  }
  if (m.state !== undefined) {
    w.uint32(26);
    writeProjectState(w.fork(), m.state).ldelim();
  }
  if (m.release !== undefined) {
    w.uint32(34);
    writeRelease(w.fork(), m.release).ldelim();
  }
  for (const item of m.dependencies) {
    w.uint32(42);
    writeReleaseDependency(w.fork(), item).ldelim();
  }
  if (m.clear) {
    w.uint32(48);
    w.bool(m.clear);
  }
  if (m.unlock) {
    w.uint32(56);
    w.bool(m.unlock);
  }
  if (m.adminState !== undefined) {
    w.uint32(66);
    writeProjectState(w.fork(), m.adminState).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateProjectRequest(r: Reader, end: number, depth: number): model.UpdateProjectRequest {
  rt.checkDepth(depth);
  let name: model.UpdateProjectRequest["name"] = "";
  let lockId: model.UpdateProjectRequest["lockId"] = "";
  let state: model.UpdateProjectRequest["state"] = undefined;
  let release: model.UpdateProjectRequest["release"] = undefined;
  let dependencies: model.UpdateProjectRequest["dependencies"] = rt.NOTHING;
  let clear: model.UpdateProjectRequest["clear"] = false;
  let unlock: model.UpdateProjectRequest["unlock"] = false;
  let adminState: model.UpdateProjectRequest["adminState"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        lockId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        state = readProjectState(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        release = readRelease(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (dependencies = rt.grown(dependencies)).push(readReleaseDependency(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        clear = r.bool();
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        unlock = r.bool();
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        adminState = readProjectState(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    lockId,
    state,
    release,
    dependencies,
    clear,
    unlock,
    adminState,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateProjectRequestCodec: Codec<model.UpdateProjectRequest> = rt.codec("UpdateProjectRequest", writeUpdateProjectRequest, readUpdateProjectRequest);

export function writeUpdateProjectResponse(w: Writer, m: model.UpdateProjectResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateProjectResponse(r: Reader, end: number, depth: number): model.UpdateProjectResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateProjectResponseCodec: Codec<model.UpdateProjectResponse> = rt.codec("UpdateProjectResponse", writeUpdateProjectResponse, readUpdateProjectResponse);

export function writeGetReleaseRequest(w: Writer, m: model.GetReleaseRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.number !== 0) {
    w.uint32(16);
    w.uint32(m.number);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetReleaseRequest(r: Reader, end: number, depth: number): model.GetReleaseRequest {
  rt.checkDepth(depth);
  let name: model.GetReleaseRequest["name"] = "";
  let number: model.GetReleaseRequest["number"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        number = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    number,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetReleaseRequestCodec: Codec<model.GetReleaseRequest> = rt.codec("GetReleaseRequest", writeGetReleaseRequest, readGetReleaseRequest);

export function writeReleaseContents(w: Writer, m: model.ReleaseContents): Writer {
  for (const item of m.specs) {
    w.uint32(10);
    writeServiceSpec(w.fork(), item).ldelim();
  }
  for (const item of m.images) {
    w.uint32(18);
    writeProjectImage(w.fork(), item).ldelim();
  }
  for (const item of m.dependencies) {
    w.uint32(26);
    writeReleaseDependency(w.fork(), item).ldelim();
  }
  for (const item of m.missing) {
    w.uint32(34);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readReleaseContents(r: Reader, end: number, depth: number): model.ReleaseContents {
  rt.checkDepth(depth);
  let specs: model.ReleaseContents["specs"] = rt.NOTHING;
  let images: model.ReleaseContents["images"] = rt.NOTHING;
  let dependencies: model.ReleaseContents["dependencies"] = rt.NOTHING;
  let missing: model.ReleaseContents["missing"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (specs = rt.grown(specs)).push(readServiceSpec(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (images = rt.grown(images)).push(readProjectImage(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (dependencies = rt.grown(dependencies)).push(readReleaseDependency(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (missing = rt.grown(missing)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    specs,
    images,
    dependencies,
    missing,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ReleaseContentsCodec: Codec<model.ReleaseContents> = rt.codec("ReleaseContents", writeReleaseContents, readReleaseContents);

export function writeProxyStatusRequest(w: Writer, m: model.ProxyStatusRequest): Writer {
  for (const item of m.serviceNames) {
    w.uint32(10);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readProxyStatusRequest(r: Reader, end: number, depth: number): model.ProxyStatusRequest {
  rt.checkDepth(depth);
  let serviceNames: model.ProxyStatusRequest["serviceNames"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (serviceNames = rt.grown(serviceNames)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceNames,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ProxyStatusRequestCodec: Codec<model.ProxyStatusRequest> = rt.codec("ProxyStatusRequest", writeProxyStatusRequest, readProxyStatusRequest);

export function writeProxyStatus(w: Writer, m: model.ProxyStatus): Writer {
  if (m.state !== "") {
    w.uint32(10);
    w.string(m.state);
  }
  if (m.summary !== "") {
    w.uint32(18);
    w.string(m.summary);
  }
  for (const item of m.routes) {
    w.uint32(26);
    writeRouteStatus(w.fork(), item).ldelim();
  }
  for (const item of m.problems) {
    w.uint32(34);
    writeProxyProblem(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readProxyStatus(r: Reader, end: number, depth: number): model.ProxyStatus {
  rt.checkDepth(depth);
  let state: model.ProxyStatus["state"] = "";
  let summary: model.ProxyStatus["summary"] = "";
  let routes: model.ProxyStatus["routes"] = rt.NOTHING;
  let problems: model.ProxyStatus["problems"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        state = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        summary = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (routes = rt.grown(routes)).push(readRouteStatus(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (problems = rt.grown(problems)).push(readProxyProblem(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    state,
    summary,
    routes,
    problems,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ProxyStatusCodec: Codec<model.ProxyStatus> = rt.codec("ProxyStatus", writeProxyStatus, readProxyStatus);

export function writeRouteStatus(w: Writer, m: model.RouteStatus): Writer {
  if (m.host !== "") {
    w.uint32(10);
    w.string(m.host);
  }
  if (m.path !== "") {
    w.uint32(18);
    w.string(m.path);
  }
  if (m.port !== 0) {
    w.uint32(24);
    w.uint32(m.port);
  }
  if (m.serviceId !== "") {
    w.uint32(34);
    w.string(m.serviceId);
  }
  if (m.serviceName !== "") {
    w.uint32(42);
    w.string(m.serviceName);
  }
  if (m.healthyTasks !== 0) {
    w.uint32(48);
    w.uint32(m.healthyTasks);
  }
  if (m.desiredTasks !== 0) {
    w.uint32(56);
    w.uint32(m.desiredTasks);
  }
  if (m.certificate !== "") {
    w.uint32(66);
    w.string(m.certificate);
  }
  if (m.expiresMs !== 0) {
    w.uint32(72);
    rt.writeInt64(w, m.expiresMs);
  }
  for (const item of m.settings) {
    w.uint32(82);
    w.string(item);
  }
  if (m.redirect !== "") {
    w.uint32(90);
    w.string(m.redirect);
  }
  if (m.isHttpOnly) {
    w.uint32(96);
    w.bool(m.isHttpOnly);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRouteStatus(r: Reader, end: number, depth: number): model.RouteStatus {
  rt.checkDepth(depth);
  let host: model.RouteStatus["host"] = "";
  let path: model.RouteStatus["path"] = "";
  let port: model.RouteStatus["port"] = 0;
  let serviceId: model.RouteStatus["serviceId"] = "";
  let serviceName: model.RouteStatus["serviceName"] = "";
  let healthyTasks: model.RouteStatus["healthyTasks"] = 0;
  let desiredTasks: model.RouteStatus["desiredTasks"] = 0;
  let certificate: model.RouteStatus["certificate"] = "";
  let expiresMs: model.RouteStatus["expiresMs"] = 0;
  let settings: model.RouteStatus["settings"] = rt.NOTHING;
  let redirect: model.RouteStatus["redirect"] = "";
  let isHttpOnly: model.RouteStatus["isHttpOnly"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        host = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        path = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        port = r.uint32();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        serviceName = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        healthyTasks = r.uint32();
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        desiredTasks = r.uint32();
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        certificate = r.string();
        break;
      }
      case 9: {
        rt.checkWire(tag, 0);
        expiresMs = rt.readUint64(r);
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        (settings = rt.grown(settings)).push(r.string());
        break;
      }
      case 11: {
        rt.checkWire(tag, 2);
        redirect = r.string();
        break;
      }
      case 12: {
        rt.checkWire(tag, 0);
        isHttpOnly = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    host,
    path,
    port,
    serviceId,
    serviceName,
    healthyTasks,
    desiredTasks,
    certificate,
    expiresMs,
    settings,
    redirect,
    isHttpOnly,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RouteStatusCodec: Codec<model.RouteStatus> = rt.codec("RouteStatus", writeRouteStatus, readRouteStatus);

export function writeProxyProblem(w: Writer, m: model.ProxyProblem): Writer {
  if (m.key !== "") {
    w.uint32(10);
    w.string(m.key);
  }
  for (const item of m.serviceIds) {
    w.uint32(18);
    w.string(item);
  }
  if (m.title !== "") {
    w.uint32(26);
    w.string(m.title);
  }
  if (m.detail !== "") {
    w.uint32(34);
    w.string(m.detail);
  }
  if (m.advice !== "") {
    w.uint32(42);
    w.string(m.advice);
  }
  if (m.command !== "") {
    w.uint32(50);
    w.string(m.command);
  }
  if (m.isUrgent) {
    w.uint32(56);
    w.bool(m.isUrgent);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readProxyProblem(r: Reader, end: number, depth: number): model.ProxyProblem {
  rt.checkDepth(depth);
  let key: model.ProxyProblem["key"] = "";
  let serviceIds: model.ProxyProblem["serviceIds"] = rt.NOTHING;
  let title: model.ProxyProblem["title"] = "";
  let detail: model.ProxyProblem["detail"] = "";
  let advice: model.ProxyProblem["advice"] = "";
  let command: model.ProxyProblem["command"] = "";
  let isUrgent: model.ProxyProblem["isUrgent"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        key = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (serviceIds = rt.grown(serviceIds)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        title = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        detail = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        advice = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        command = r.string();
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        isUrgent = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    key,
    serviceIds,
    title,
    detail,
    advice,
    command,
    isUrgent,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ProxyProblemCodec: Codec<model.ProxyProblem> = rt.codec("ProxyProblem", writeProxyProblem, readProxyProblem);

export function writeTakeoverViewRequest(w: Writer, m: model.TakeoverViewRequest): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTakeoverViewRequest(r: Reader, end: number, depth: number): model.TakeoverViewRequest {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TakeoverViewRequestCodec: Codec<model.TakeoverViewRequest> = rt.codec("TakeoverViewRequest", writeTakeoverViewRequest, readTakeoverViewRequest);

export function writeTakeoverPlanRequest(w: Writer, m: model.TakeoverPlanRequest): Writer {
  if (m.isHandback) {
    w.uint32(8);
    w.bool(m.isHandback);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTakeoverPlanRequest(r: Reader, end: number, depth: number): model.TakeoverPlanRequest {
  rt.checkDepth(depth);
  let isHandback: model.TakeoverPlanRequest["isHandback"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        isHandback = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    isHandback,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TakeoverPlanRequestCodec: Codec<model.TakeoverPlanRequest> = rt.codec("TakeoverPlanRequest", writeTakeoverPlanRequest, readTakeoverPlanRequest);

export function writeTakeoverHoldRequest(w: Writer, m: model.TakeoverHoldRequest): Writer {
  if (m.isHeld) {
    w.uint32(8);
    w.bool(m.isHeld);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTakeoverHoldRequest(r: Reader, end: number, depth: number): model.TakeoverHoldRequest {
  rt.checkDepth(depth);
  let isHeld: model.TakeoverHoldRequest["isHeld"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        isHeld = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    isHeld,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TakeoverHoldRequestCodec: Codec<model.TakeoverHoldRequest> = rt.codec("TakeoverHoldRequest", writeTakeoverHoldRequest, readTakeoverHoldRequest);

export function writeTakeoverAnswer(w: Writer, m: model.TakeoverAnswer): Writer {
  if (m.json !== "") {
    w.uint32(10);
    w.string(m.json);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTakeoverAnswer(r: Reader, end: number, depth: number): model.TakeoverAnswer {
  rt.checkDepth(depth);
  let json: model.TakeoverAnswer["json"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        json = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    json,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TakeoverAnswerCodec: Codec<model.TakeoverAnswer> = rt.codec("TakeoverAnswer", writeTakeoverAnswer, readTakeoverAnswer);

export function writeApiToken(w: Writer, m: model.ApiToken): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.hash !== "") {
    w.uint32(18);
    w.string(m.hash);
  }
  if (m.role !== "") {
    w.uint32(26);
    w.string(m.role);
  }
  for (const item of m.stacks) {
    w.uint32(34);
    w.string(item);
  }
  if (m.createdMs !== 0) {
    w.uint32(40);
    rt.writeInt64(w, m.createdMs);
  }
  if (m.expiresMs !== 0) {
    w.uint32(48);
    rt.writeInt64(w, m.expiresMs);
  }
  if (m.createdBy !== "") {
    w.uint32(58);
    w.string(m.createdBy);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readApiToken(r: Reader, end: number, depth: number): model.ApiToken {
  rt.checkDepth(depth);
  let name: model.ApiToken["name"] = "";
  let hash: model.ApiToken["hash"] = "";
  let role: model.ApiToken["role"] = "";
  let stacks: model.ApiToken["stacks"] = rt.NOTHING;
  let createdMs: model.ApiToken["createdMs"] = 0;
  let expiresMs: model.ApiToken["expiresMs"] = 0;
  let createdBy: model.ApiToken["createdBy"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        hash = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        role = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (stacks = rt.grown(stacks)).push(r.string());
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        createdMs = rt.readUint64(r);
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        expiresMs = rt.readUint64(r);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        createdBy = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    hash,
    role,
    stacks,
    createdMs,
    expiresMs,
    createdBy,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ApiTokenCodec: Codec<model.ApiToken> = rt.codec("ApiToken", writeApiToken, readApiToken);

export function writeApiRoot(w: Writer, m: model.ApiRoot): Writer {
  if (m.certificate !== "") {
    w.uint32(10);
    w.string(m.certificate);
  }
  if (m.key !== "") {
    w.uint32(18);
    w.string(m.key);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readApiRoot(r: Reader, end: number, depth: number): model.ApiRoot {
  rt.checkDepth(depth);
  let certificate: model.ApiRoot["certificate"] = "";
  let key: model.ApiRoot["key"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        certificate = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        key = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    certificate,
    key,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ApiRootCodec: Codec<model.ApiRoot> = rt.codec("ApiRoot", writeApiRoot, readApiRoot);

export function writeCreateTokenRequest(w: Writer, m: model.CreateTokenRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.hash !== "") {
    w.uint32(18);
    w.string(m.hash);
  }
  if (m.role !== "") {
    w.uint32(26);
    w.string(m.role);
  }
  for (const item of m.stacks) {
    w.uint32(34);
    w.string(item);
  }
  if (m.lifetimeMs !== 0) {
    w.uint32(40);
    rt.writeInt64(w, m.lifetimeMs);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCreateTokenRequest(r: Reader, end: number, depth: number): model.CreateTokenRequest {
  rt.checkDepth(depth);
  let name: model.CreateTokenRequest["name"] = "";
  let hash: model.CreateTokenRequest["hash"] = "";
  let role: model.CreateTokenRequest["role"] = "";
  let stacks: model.CreateTokenRequest["stacks"] = rt.NOTHING;
  let lifetimeMs: model.CreateTokenRequest["lifetimeMs"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        hash = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        role = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (stacks = rt.grown(stacks)).push(r.string());
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        lifetimeMs = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    hash,
    role,
    stacks,
    lifetimeMs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CreateTokenRequestCodec: Codec<model.CreateTokenRequest> = rt.codec("CreateTokenRequest", writeCreateTokenRequest, readCreateTokenRequest);

export function writeCreateTokenResponse(w: Writer, m: model.CreateTokenResponse): Writer {
  if (m.expiresMs !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.expiresMs);
  }
  if (m.rootCertificate !== "") {
    w.uint32(18);
    w.string(m.rootCertificate);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCreateTokenResponse(r: Reader, end: number, depth: number): model.CreateTokenResponse {
  rt.checkDepth(depth);
  let expiresMs: model.CreateTokenResponse["expiresMs"] = 0;
  let rootCertificate: model.CreateTokenResponse["rootCertificate"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        expiresMs = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        rootCertificate = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    expiresMs,
    rootCertificate,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CreateTokenResponseCodec: Codec<model.CreateTokenResponse> = rt.codec("CreateTokenResponse", writeCreateTokenResponse, readCreateTokenResponse);

export function writeListTokensRequest(w: Writer, m: model.ListTokensRequest): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListTokensRequest(r: Reader, end: number, depth: number): model.ListTokensRequest {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListTokensRequestCodec: Codec<model.ListTokensRequest> = rt.codec("ListTokensRequest", writeListTokensRequest, readListTokensRequest);

export function writeListTokensResponse(w: Writer, m: model.ListTokensResponse): Writer {
  for (const item of m.tokens) {
    w.uint32(10);
    writeApiToken(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListTokensResponse(r: Reader, end: number, depth: number): model.ListTokensResponse {
  rt.checkDepth(depth);
  let tokens: model.ListTokensResponse["tokens"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (tokens = rt.grown(tokens)).push(readApiToken(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    tokens,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListTokensResponseCodec: Codec<model.ListTokensResponse> = rt.codec("ListTokensResponse", writeListTokensResponse, readListTokensResponse);

export function writeRevokeTokenRequest(w: Writer, m: model.RevokeTokenRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRevokeTokenRequest(r: Reader, end: number, depth: number): model.RevokeTokenRequest {
  rt.checkDepth(depth);
  let name: model.RevokeTokenRequest["name"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RevokeTokenRequestCodec: Codec<model.RevokeTokenRequest> = rt.codec("RevokeTokenRequest", writeRevokeTokenRequest, readRevokeTokenRequest);

export function writeRevokeTokenResponse(w: Writer, m: model.RevokeTokenResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRevokeTokenResponse(r: Reader, end: number, depth: number): model.RevokeTokenResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RevokeTokenResponseCodec: Codec<model.RevokeTokenResponse> = rt.codec("RevokeTokenResponse", writeRevokeTokenResponse, readRevokeTokenResponse);

export function writeApiRootRequest(w: Writer, m: model.ApiRootRequest): Writer {
  if (m.rotate) {
    w.uint32(8);
    w.bool(m.rotate);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readApiRootRequest(r: Reader, end: number, depth: number): model.ApiRootRequest {
  rt.checkDepth(depth);
  let rotate: model.ApiRootRequest["rotate"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        rotate = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    rotate,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ApiRootRequestCodec: Codec<model.ApiRootRequest> = rt.codec("ApiRootRequest", writeApiRootRequest, readApiRootRequest);

export function writeApiRootResponse(w: Writer, m: model.ApiRootResponse): Writer {
  if (m.certificate !== "") {
    w.uint32(10);
    w.string(m.certificate);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readApiRootResponse(r: Reader, end: number, depth: number): model.ApiRootResponse {
  rt.checkDepth(depth);
  let certificate: model.ApiRootResponse["certificate"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        certificate = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    certificate,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ApiRootResponseCodec: Codec<model.ApiRootResponse> = rt.codec("ApiRootResponse", writeApiRootResponse, readApiRootResponse);

export function writeFindOwnTaskRequest(w: Writer, m: model.FindOwnTaskRequest): Writer {
  if (m.container !== "") {
    w.uint32(10);
    w.string(m.container);
  }
  if (m.taskId !== "") {
    w.uint32(18);
    w.string(m.taskId);
  }
  if (m.forExec) {
    w.uint32(24);
    w.bool(m.forExec);
  }
  if (m.forAttach) {
    w.uint32(32);
    w.bool(m.forAttach);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readFindOwnTaskRequest(r: Reader, end: number, depth: number): model.FindOwnTaskRequest {
  rt.checkDepth(depth);
  let container: model.FindOwnTaskRequest["container"] = "";
  let taskId: model.FindOwnTaskRequest["taskId"] = "";
  let forExec: model.FindOwnTaskRequest["forExec"] = false;
  let forAttach: model.FindOwnTaskRequest["forAttach"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        container = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        taskId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        forExec = r.bool();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        forAttach = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    container,
    taskId,
    forExec,
    forAttach,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const FindOwnTaskRequestCodec: Codec<model.FindOwnTaskRequest> = rt.codec("FindOwnTaskRequest", writeFindOwnTaskRequest, readFindOwnTaskRequest);

export function writeFindOwnTaskResponse(w: Writer, m: model.FindOwnTaskResponse): Writer {
  if (m.containerId !== "") {
    w.uint32(10);
    w.string(m.containerId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readFindOwnTaskResponse(r: Reader, end: number, depth: number): model.FindOwnTaskResponse {
  rt.checkDepth(depth);
  let containerId: model.FindOwnTaskResponse["containerId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        containerId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    containerId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const FindOwnTaskResponseCodec: Codec<model.FindOwnTaskResponse> = rt.codec("FindOwnTaskResponse", writeFindOwnTaskResponse, readFindOwnTaskResponse);

export function writeStackDeployer(w: Writer, m: model.StackDeployer): Writer {
  if (m.caller !== "") {
    w.uint32(10);
    w.string(m.caller);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readStackDeployer(r: Reader, end: number, depth: number): model.StackDeployer {
  rt.checkDepth(depth);
  let caller: model.StackDeployer["caller"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        caller = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    caller,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const StackDeployerCodec: Codec<model.StackDeployer> = rt.codec("StackDeployer", writeStackDeployer, readStackDeployer);

export function writeVolumeOwner(w: Writer, m: model.VolumeOwner): Writer {
  if (m.stack !== "") {
    w.uint32(10);
    w.string(m.stack);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeOwner(r: Reader, end: number, depth: number): model.VolumeOwner {
  rt.checkDepth(depth);
  let stack: model.VolumeOwner["stack"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        stack = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    stack,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeOwnerCodec: Codec<model.VolumeOwner> = rt.codec("VolumeOwner", writeVolumeOwner, readVolumeOwner);

export function writeRaftFrame(w: Writer, m: model.RaftFrame): Writer {
  for (const item of m.messages) {
    w.uint32(10);
    writeRaftpbMessage(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftFrame(r: Reader, end: number, depth: number): model.RaftFrame {
  rt.checkDepth(depth);
  let messages: model.RaftFrame["messages"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (messages = rt.grown(messages)).push(readRaftpbMessage(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    messages,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftFrameCodec: Codec<model.RaftFrame> = rt.codec("RaftFrame", writeRaftFrame, readRaftFrame);

export function writeRaftFramesCarried(w: Writer, m: model.RaftFramesCarried): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftFramesCarried(r: Reader, end: number, depth: number): model.RaftFramesCarried {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftFramesCarriedCodec: Codec<model.RaftFramesCarried> = rt.codec("RaftFramesCarried", writeRaftFramesCarried, readRaftFramesCarried);

export function writeRaftProbe(w: Writer, m: model.RaftProbe): Writer {
  if (m.from !== 0n) {
    w.uint32(8);
    rt.writeId(w, m.from);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftProbe(r: Reader, end: number, depth: number): model.RaftProbe {
  rt.checkDepth(depth);
  let from: model.RaftProbe["from"] = 0n;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        from = rt.readId(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    from,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftProbeCodec: Codec<model.RaftProbe> = rt.codec("RaftProbe", writeRaftProbe, readRaftProbe);

export function writeRaftProbeAnswer(w: Writer, m: model.RaftProbeAnswer): Writer {
  for (const item of m.formerManagers) {
    w.uint32(10);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftProbeAnswer(r: Reader, end: number, depth: number): model.RaftProbeAnswer {
  rt.checkDepth(depth);
  let formerManagers: model.RaftProbeAnswer["formerManagers"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (formerManagers = rt.grown(formerManagers)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    formerManagers,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftProbeAnswerCodec: Codec<model.RaftProbeAnswer> = rt.codec("RaftProbeAnswer", writeRaftProbeAnswer, readRaftProbeAnswer);

export function writeRaftAddresses(w: Writer, m: model.RaftAddresses): Writer {
  if (m.sender !== undefined) {
    w.uint32(10);
    writeRaftAddress(w.fork(), m.sender).ldelim();
  }
  for (const item of m.peers) {
    w.uint32(18);
    writeRaftAddress(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftAddresses(r: Reader, end: number, depth: number): model.RaftAddresses {
  rt.checkDepth(depth);
  let sender: model.RaftAddresses["sender"] = undefined;
  let peers: model.RaftAddresses["peers"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        sender = readRaftAddress(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (peers = rt.grown(peers)).push(readRaftAddress(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    sender,
    peers,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftAddressesCodec: Codec<model.RaftAddresses> = rt.codec("RaftAddresses", writeRaftAddresses, readRaftAddresses);

export function writeRaftAddress(w: Writer, m: model.RaftAddress): Writer {
  if (m.raftId !== 0n) {
    w.uint32(8);
    rt.writeId(w, m.raftId);
  }
  if (m.address !== "") {
    w.uint32(18);
    w.string(m.address);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftAddress(r: Reader, end: number, depth: number): model.RaftAddress {
  rt.checkDepth(depth);
  let raftId: model.RaftAddress["raftId"] = 0n;
  let address: model.RaftAddress["address"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        raftId = rt.readId(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        address = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    raftId,
    address,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftAddressCodec: Codec<model.RaftAddress> = rt.codec("RaftAddress", writeRaftAddress, readRaftAddress);

export function writeRaftEpoch(w: Writer, m: model.RaftEpoch): Writer {
  if (m.epoch !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.epoch);
  }
  if (m.address !== "") {
    w.uint32(18);
    w.string(m.address);
  }
  if (m.committed !== undefined) {
    w.uint32(26);
    writeRaftEntryId(w.fork(), m.committed).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftEpoch(r: Reader, end: number, depth: number): model.RaftEpoch {
  rt.checkDepth(depth);
  let epoch: model.RaftEpoch["epoch"] = 0;
  let address: model.RaftEpoch["address"] = "";
  let committed: model.RaftEpoch["committed"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        epoch = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        address = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        committed = readRaftEntryId(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    epoch,
    address,
    committed,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftEpochCodec: Codec<model.RaftEpoch> = rt.codec("RaftEpoch", writeRaftEpoch, readRaftEpoch);

export function writeRaftEntryId(w: Writer, m: model.RaftEntryId): Writer {
  if (m.term !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.term);
  }
  if (m.index !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.index);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftEntryId(r: Reader, end: number, depth: number): model.RaftEntryId {
  rt.checkDepth(depth);
  let term: model.RaftEntryId["term"] = 0;
  let index: model.RaftEntryId["index"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        term = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        index = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    term,
    index,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftEntryIdCodec: Codec<model.RaftEntryId> = rt.codec("RaftEntryId", writeRaftEntryId, readRaftEntryId);

export function writeMeta(w: Writer, m: model.Meta): Writer {
  if (rt.isSet(m.version, model.EMPTY_VERSION)) {
    w.uint32(10);
    writeVersion(w.fork(), m.version).ldelim();
  }
  if (m.createdAt !== undefined) {
    w.uint32(18);
    writeTimestamp(w.fork(), m.createdAt).ldelim();
  }
  if (m.updatedAt !== undefined) {
    w.uint32(26);
    writeTimestamp(w.fork(), m.updatedAt).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readMeta(r: Reader, end: number, depth: number): model.Meta {
  rt.checkDepth(depth);
  let version: model.Meta["version"] = model.EMPTY_VERSION;
  let createdAt: model.Meta["createdAt"] = undefined;
  let updatedAt: model.Meta["updatedAt"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        version = readVersion(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        createdAt = readTimestamp(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        updatedAt = readTimestamp(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    version,
    createdAt,
    updatedAt,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const MetaCodec: Codec<model.Meta> = rt.codec("Meta", writeMeta, readMeta);

export function writeNode(w: Writer, m: model.Node): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (rt.isSet(m.meta, model.EMPTY_META)) {
    w.uint32(18);
    writeMeta(w.fork(), m.meta).ldelim();
  }
  if (rt.isSet(m.spec, model.EMPTY_NODE_SPEC)) {
    w.uint32(26);
    writeNodeSpec(w.fork(), m.spec).ldelim();
  }
  if (m.description !== undefined) {
    w.uint32(34);
    writeNodeDescription(w.fork(), m.description).ldelim();
  }
  if (rt.isSet(m.status, model.EMPTY_NODE_STATUS)) {
    w.uint32(42);
    writeNodeStatus(w.fork(), m.status).ldelim();
  }
  if (m.managerStatus !== undefined) {
    w.uint32(50);
    writeManagerStatus(w.fork(), m.managerStatus).ldelim();
  }
  if (m.attachment !== undefined) {
    w.uint32(58);
    writeNetworkAttachment(w.fork(), m.attachment).ldelim();
  }
  if (m.certificate !== undefined) {
    w.uint32(66);
    writeCertificate(w.fork(), m.certificate).ldelim();
  }
  if (m.role !== 0) {
    w.uint32(72);
    w.int32(m.role);
  }
  for (const item of m.attachments) {
    w.uint32(82);
    writeNetworkAttachment(w.fork(), item).ldelim();
  }
  if (m.vxlanUdpPort !== 0) {
    w.uint32(88);
    w.uint32(m.vxlanUdpPort);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNode(r: Reader, end: number, depth: number): model.Node {
  rt.checkDepth(depth);
  let id: model.Node["id"] = "";
  let meta: model.Node["meta"] = model.EMPTY_META;
  let spec: model.Node["spec"] = model.EMPTY_NODE_SPEC;
  let description: model.Node["description"] = undefined;
  let status: model.Node["status"] = model.EMPTY_NODE_STATUS;
  let managerStatus: model.Node["managerStatus"] = undefined;
  let attachment: model.Node["attachment"] = undefined;
  let certificate: model.Node["certificate"] = undefined;
  let role: model.Node["role"] = 0;
  let attachments: model.Node["attachments"] = rt.NOTHING;
  let vxlanUdpPort: model.Node["vxlanUdpPort"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        meta = readMeta(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        spec = readNodeSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        description = readNodeDescription(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        status = readNodeStatus(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        managerStatus = readManagerStatus(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        attachment = readNetworkAttachment(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        certificate = readCertificate(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 9: {
        rt.checkWire(tag, 0);
        role = r.int32() as model.NodeRole;
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        (attachments = rt.grown(attachments)).push(readNetworkAttachment(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 11: {
        rt.checkWire(tag, 0);
        vxlanUdpPort = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    meta,
    spec,
    description,
    status,
    managerStatus,
    attachment,
    certificate,
    role,
    attachments,
    vxlanUdpPort,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NodeCodec: Codec<model.Node> = rt.codec("Node", writeNode, readNode);

export function writeService(w: Writer, m: model.Service): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (rt.isSet(m.meta, model.EMPTY_META)) {
    w.uint32(18);
    writeMeta(w.fork(), m.meta).ldelim();
  }
  if (rt.isSet(m.spec, model.EMPTY_SERVICE_SPEC)) {
    w.uint32(26);
    writeServiceSpec(w.fork(), m.spec).ldelim();
  }
  if (m.specVersion !== undefined) {
    w.uint32(82);
    writeVersion(w.fork(), m.specVersion).ldelim();
  }
  if (m.previousSpec !== undefined) {
    w.uint32(50);
    writeServiceSpec(w.fork(), m.previousSpec).ldelim();
  }
  if (m.previousSpecVersion !== undefined) {
    w.uint32(90);
    writeVersion(w.fork(), m.previousSpecVersion).ldelim();
  }
  if (m.endpoint !== undefined) {
    w.uint32(34);
    writeEndpoint(w.fork(), m.endpoint).ldelim();
  }
  if (m.updateStatus !== undefined) {
    w.uint32(42);
    writeUpdateStatus(w.fork(), m.updateStatus).ldelim();
  }
  if (m.jobStatus !== undefined) {
    w.uint32(98);
    writeJobStatus(w.fork(), m.jobStatus).ldelim();
  }
  if (m.pendingDelete) {
    w.uint32(56);
    w.bool(m.pendingDelete);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readService(r: Reader, end: number, depth: number): model.Service {
  rt.checkDepth(depth);
  let id: model.Service["id"] = "";
  let meta: model.Service["meta"] = model.EMPTY_META;
  let spec: model.Service["spec"] = model.EMPTY_SERVICE_SPEC;
  let specVersion: model.Service["specVersion"] = undefined;
  let previousSpec: model.Service["previousSpec"] = undefined;
  let previousSpecVersion: model.Service["previousSpecVersion"] = undefined;
  let endpoint: model.Service["endpoint"] = undefined;
  let updateStatus: model.Service["updateStatus"] = undefined;
  let jobStatus: model.Service["jobStatus"] = undefined;
  let pendingDelete: model.Service["pendingDelete"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        meta = readMeta(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        spec = readServiceSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        specVersion = readVersion(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        previousSpec = readServiceSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 11: {
        rt.checkWire(tag, 2);
        previousSpecVersion = readVersion(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        endpoint = readEndpoint(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        updateStatus = readUpdateStatus(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 12: {
        rt.checkWire(tag, 2);
        jobStatus = readJobStatus(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        pendingDelete = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    meta,
    spec,
    specVersion,
    previousSpec,
    previousSpecVersion,
    endpoint,
    updateStatus,
    jobStatus,
    pendingDelete,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ServiceCodec: Codec<model.Service> = rt.codec("Service", writeService, readService);

export function writeEndpoint(w: Writer, m: model.Endpoint): Writer {
  if (m.spec !== undefined) {
    w.uint32(10);
    writeEndpointSpec(w.fork(), m.spec).ldelim();
  }
  for (const item of m.ports) {
    w.uint32(18);
    writePortConfig(w.fork(), item).ldelim();
  }
  for (const item of m.virtualIps) {
    w.uint32(26);
    writeEndpoint_VirtualIP(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readEndpoint(r: Reader, end: number, depth: number): model.Endpoint {
  rt.checkDepth(depth);
  let spec: model.Endpoint["spec"] = undefined;
  let ports: model.Endpoint["ports"] = rt.NOTHING;
  let virtualIps: model.Endpoint["virtualIps"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        spec = readEndpointSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (ports = rt.grown(ports)).push(readPortConfig(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (virtualIps = rt.grown(virtualIps)).push(readEndpoint_VirtualIP(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    spec,
    ports,
    virtualIps,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const EndpointCodec: Codec<model.Endpoint> = rt.codec("Endpoint", writeEndpoint, readEndpoint);

export function writeEndpoint_VirtualIP(w: Writer, m: model.Endpoint_VirtualIP): Writer {
  if (m.networkId !== "") {
    w.uint32(10);
    w.string(m.networkId);
  }
  if (m.addr !== "") {
    w.uint32(18);
    w.string(m.addr);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readEndpoint_VirtualIP(r: Reader, end: number, depth: number): model.Endpoint_VirtualIP {
  rt.checkDepth(depth);
  let networkId: model.Endpoint_VirtualIP["networkId"] = "";
  let addr: model.Endpoint_VirtualIP["addr"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        networkId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        addr = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    networkId,
    addr,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const Endpoint_VirtualIPCodec: Codec<model.Endpoint_VirtualIP> = rt.codec("Endpoint_VirtualIP", writeEndpoint_VirtualIP, readEndpoint_VirtualIP);

export function writeTask(w: Writer, m: model.Task): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (rt.isSet(m.meta, model.EMPTY_META)) {
    w.uint32(18);
    writeMeta(w.fork(), m.meta).ldelim();
  }
  if (rt.isSet(m.spec, model.EMPTY_TASK_SPEC)) {
    w.uint32(26);
    writeTaskSpec(w.fork(), m.spec).ldelim();
  }
  if (m.specVersion !== undefined) {
    w.uint32(114);
    writeVersion(w.fork(), m.specVersion).ldelim();
  }
  if (m.serviceId !== "") {
    w.uint32(34);
    w.string(m.serviceId);
  }
  if (m.slot !== 0) {
    w.uint32(40);
    rt.writeInt64(w, m.slot);
  }
  if (m.nodeId !== "") {
    w.uint32(50);
    w.string(m.nodeId);
  }
  if (rt.isSet(m.annotations, model.EMPTY_ANNOTATIONS)) {
    w.uint32(58);
    writeAnnotations(w.fork(), m.annotations).ldelim();
  }
  if (rt.isSet(m.serviceAnnotations, model.EMPTY_ANNOTATIONS)) {
    w.uint32(66);
    writeAnnotations(w.fork(), m.serviceAnnotations).ldelim();
  }
  if (rt.isSet(m.status, model.EMPTY_TASK_STATUS)) {
    w.uint32(74);
    writeTaskStatus(w.fork(), m.status).ldelim();
  }
  if (m.desiredState !== 0) {
    w.uint32(80);
    w.int32(m.desiredState);
  }
  for (const item of m.networks) {
    w.uint32(90);
    writeNetworkAttachment(w.fork(), item).ldelim();
  }
  if (m.endpoint !== undefined) {
    w.uint32(98);
    writeEndpoint(w.fork(), m.endpoint).ldelim();
  }
  if (m.logDriver !== undefined) {
    w.uint32(106);
    writeDriver(w.fork(), m.logDriver).ldelim();
  }
  for (const item of m.assignedGenericResources) {
    w.uint32(122);
    writeGenericResource(w.fork(), item).ldelim();
  }
  if (m.jobIteration !== undefined) {
    w.uint32(130);
    writeVersion(w.fork(), m.jobIteration).ldelim();
  }
  for (const item of m.volumes) {
    w.uint32(138);
    writeVolumeAttachment(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTask(r: Reader, end: number, depth: number): model.Task {
  rt.checkDepth(depth);
  let id: model.Task["id"] = "";
  let meta: model.Task["meta"] = model.EMPTY_META;
  let spec: model.Task["spec"] = model.EMPTY_TASK_SPEC;
  let specVersion: model.Task["specVersion"] = undefined;
  let serviceId: model.Task["serviceId"] = "";
  let slot: model.Task["slot"] = 0;
  let nodeId: model.Task["nodeId"] = "";
  let annotations: model.Task["annotations"] = model.EMPTY_ANNOTATIONS;
  let serviceAnnotations: model.Task["serviceAnnotations"] = model.EMPTY_ANNOTATIONS;
  let status: model.Task["status"] = model.EMPTY_TASK_STATUS;
  let desiredState: model.Task["desiredState"] = 0;
  let networks: model.Task["networks"] = rt.NOTHING;
  let endpoint: model.Task["endpoint"] = undefined;
  let logDriver: model.Task["logDriver"] = undefined;
  let assignedGenericResources: model.Task["assignedGenericResources"] = rt.NOTHING;
  let jobIteration: model.Task["jobIteration"] = undefined;
  let volumes: model.Task["volumes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        meta = readMeta(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        spec = readTaskSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 14: {
        rt.checkWire(tag, 2);
        specVersion = readVersion(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        slot = rt.readUint64(r);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        annotations = readAnnotations(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        serviceAnnotations = readAnnotations(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        status = readTaskStatus(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 10: {
        rt.checkWire(tag, 0);
        desiredState = r.int32() as model.TaskState;
        break;
      }
      case 11: {
        rt.checkWire(tag, 2);
        (networks = rt.grown(networks)).push(readNetworkAttachment(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 12: {
        rt.checkWire(tag, 2);
        endpoint = readEndpoint(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 13: {
        rt.checkWire(tag, 2);
        logDriver = readDriver(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 15: {
        rt.checkWire(tag, 2);
        (assignedGenericResources = rt.grown(assignedGenericResources)).push(readGenericResource(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 16: {
        rt.checkWire(tag, 2);
        jobIteration = readVersion(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 17: {
        rt.checkWire(tag, 2);
        (volumes = rt.grown(volumes)).push(readVolumeAttachment(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    meta,
    spec,
    specVersion,
    serviceId,
    slot,
    nodeId,
    annotations,
    serviceAnnotations,
    status,
    desiredState,
    networks,
    endpoint,
    logDriver,
    assignedGenericResources,
    jobIteration,
    volumes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TaskCodec: Codec<model.Task> = rt.codec("Task", writeTask, readTask);

export function writeNetworkAttachment(w: Writer, m: model.NetworkAttachment): Writer {
  if (rt.isSet(m.network, model.EMPTY_NETWORK)) {
    w.uint32(10);
    writeNetwork(w.fork(), m.network).ldelim();
  }
  for (const item of m.addresses) {
    w.uint32(18);
    w.string(item);
  }
  for (const item of m.aliases) {
    w.uint32(26);
    w.string(item);
  }
  for (const key of Object.keys(m.driverAttachmentOpts).sort()) {
    const item = m.driverAttachmentOpts[key];
    if (item === undefined) continue;
    w.uint32(34).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNetworkAttachment(r: Reader, end: number, depth: number): model.NetworkAttachment {
  rt.checkDepth(depth);
  let network: model.NetworkAttachment["network"] = model.EMPTY_NETWORK;
  let addresses: model.NetworkAttachment["addresses"] = rt.NOTHING;
  let aliases: model.NetworkAttachment["aliases"] = rt.NOTHING;
  let driverAttachmentOpts: model.NetworkAttachment["driverAttachmentOpts"] = rt.NO_ENTRIES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        network = readNetwork(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (addresses = rt.grown(addresses)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (aliases = rt.grown(aliases)).push(r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        driverAttachmentOpts = rt.readEntry(r, driverAttachmentOpts, () => "", () => r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    network,
    addresses,
    aliases,
    driverAttachmentOpts,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NetworkAttachmentCodec: Codec<model.NetworkAttachment> = rt.codec("NetworkAttachment", writeNetworkAttachment, readNetworkAttachment);

export function writeNetwork(w: Writer, m: model.Network): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (rt.isSet(m.meta, model.EMPTY_META)) {
    w.uint32(18);
    writeMeta(w.fork(), m.meta).ldelim();
  }
  if (rt.isSet(m.spec, model.EMPTY_NETWORK_SPEC)) {
    w.uint32(26);
    writeNetworkSpec(w.fork(), m.spec).ldelim();
  }
  if (m.driverState !== undefined) {
    w.uint32(34);
    writeDriver(w.fork(), m.driverState).ldelim();
  }
  if (m.ipam !== undefined) {
    w.uint32(42);
    writeIPAMOptions(w.fork(), m.ipam).ldelim();
  }
  if (m.pendingDelete) {
    w.uint32(48);
    w.bool(m.pendingDelete);
  }
  if (m.extra !== undefined) {
    w.uint32(58);
    writeAny(w.fork(), m.extra).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNetwork(r: Reader, end: number, depth: number): model.Network {
  rt.checkDepth(depth);
  let id: model.Network["id"] = "";
  let meta: model.Network["meta"] = model.EMPTY_META;
  let spec: model.Network["spec"] = model.EMPTY_NETWORK_SPEC;
  let driverState: model.Network["driverState"] = undefined;
  let ipam: model.Network["ipam"] = undefined;
  let pendingDelete: model.Network["pendingDelete"] = false;
  let extra: model.Network["extra"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        meta = readMeta(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        spec = readNetworkSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        driverState = readDriver(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        ipam = readIPAMOptions(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        pendingDelete = r.bool();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        extra = readAny(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    meta,
    spec,
    driverState,
    ipam,
    pendingDelete,
    extra,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NetworkCodec: Codec<model.Network> = rt.codec("Network", writeNetwork, readNetwork);

export function writeCluster(w: Writer, m: model.Cluster): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (rt.isSet(m.meta, model.EMPTY_META)) {
    w.uint32(18);
    writeMeta(w.fork(), m.meta).ldelim();
  }
  if (rt.isSet(m.spec, model.EMPTY_CLUSTER_SPEC)) {
    w.uint32(26);
    writeClusterSpec(w.fork(), m.spec).ldelim();
  }
  if (m.rootCa !== undefined) {
    w.uint32(34);
    writeRootCA(w.fork(), m.rootCa).ldelim();
  }
  for (const item of m.networkBootstrapKeys) {
    w.uint32(42);
    writeEncryptionKey(w.fork(), item).ldelim();
  }
  if (m.encryptionKeyLamportClock !== 0) {
    w.uint32(48);
    rt.writeInt64(w, m.encryptionKeyLamportClock);
  }
  for (const key of Object.keys(m.blacklistedCertificates).sort()) {
    const item = m.blacklistedCertificates[key];
    if (item === undefined) continue;
    w.uint32(66).fork().uint32(10).string(key).uint32(18);
    writeBlacklistedCertificate(w.fork(), item).ldelim();
    w.ldelim();
  }
  for (const item of m.unlockKeys) {
    w.uint32(74);
    writeEncryptionKey(w.fork(), item).ldelim();
  }
  if (m.fips) {
    w.uint32(80);
    w.bool(m.fips);
  }
  for (const item of m.defaultAddressPool) {
    w.uint32(90);
    w.string(item);
  }
  if (m.subnetSize !== 0) {
    w.uint32(96);
    w.uint32(m.subnetSize);
  }
  if (m.vxlanUdpPort !== 0) {
    w.uint32(104);
    w.uint32(m.vxlanUdpPort);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCluster(r: Reader, end: number, depth: number): model.Cluster {
  rt.checkDepth(depth);
  let id: model.Cluster["id"] = "";
  let meta: model.Cluster["meta"] = model.EMPTY_META;
  let spec: model.Cluster["spec"] = model.EMPTY_CLUSTER_SPEC;
  let rootCa: model.Cluster["rootCa"] = undefined;
  let networkBootstrapKeys: model.Cluster["networkBootstrapKeys"] = rt.NOTHING;
  let encryptionKeyLamportClock: model.Cluster["encryptionKeyLamportClock"] = 0;
  let blacklistedCertificates: model.Cluster["blacklistedCertificates"] = rt.NO_ENTRIES;
  let unlockKeys: model.Cluster["unlockKeys"] = rt.NOTHING;
  let fips: model.Cluster["fips"] = false;
  let defaultAddressPool: model.Cluster["defaultAddressPool"] = rt.NOTHING;
  let subnetSize: model.Cluster["subnetSize"] = 0;
  let vxlanUdpPort: model.Cluster["vxlanUdpPort"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        meta = readMeta(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        spec = readClusterSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        rootCa = readRootCA(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (networkBootstrapKeys = rt.grown(networkBootstrapKeys)).push(readEncryptionKey(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        encryptionKeyLamportClock = rt.readUint64(r);
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        blacklistedCertificates = rt.readEntry(r, blacklistedCertificates, () => readBlacklistedCertificate(r, r.pos, depth), () => readBlacklistedCertificate(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        (unlockKeys = rt.grown(unlockKeys)).push(readEncryptionKey(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 10: {
        rt.checkWire(tag, 0);
        fips = r.bool();
        break;
      }
      case 11: {
        rt.checkWire(tag, 2);
        (defaultAddressPool = rt.grown(defaultAddressPool)).push(r.string());
        break;
      }
      case 12: {
        rt.checkWire(tag, 0);
        subnetSize = r.uint32();
        break;
      }
      case 13: {
        rt.checkWire(tag, 0);
        vxlanUdpPort = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    meta,
    spec,
    rootCa,
    networkBootstrapKeys,
    encryptionKeyLamportClock,
    blacklistedCertificates,
    unlockKeys,
    fips,
    defaultAddressPool,
    subnetSize,
    vxlanUdpPort,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ClusterCodec: Codec<model.Cluster> = rt.codec("Cluster", writeCluster, readCluster);

export function writeSecret(w: Writer, m: model.Secret): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (rt.isSet(m.meta, model.EMPTY_META)) {
    w.uint32(18);
    writeMeta(w.fork(), m.meta).ldelim();
  }
  if (rt.isSet(m.spec, model.EMPTY_SECRET_SPEC)) {
    w.uint32(26);
    writeSecretSpec(w.fork(), m.spec).ldelim();
  }
  if (m.internal) {
    w.uint32(32);
    w.bool(m.internal);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSecret(r: Reader, end: number, depth: number): model.Secret {
  rt.checkDepth(depth);
  let id: model.Secret["id"] = "";
  let meta: model.Secret["meta"] = model.EMPTY_META;
  let spec: model.Secret["spec"] = model.EMPTY_SECRET_SPEC;
  let internal: model.Secret["internal"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        meta = readMeta(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        spec = readSecretSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        internal = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    meta,
    spec,
    internal,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SecretCodec: Codec<model.Secret> = rt.codec("Secret", writeSecret, readSecret);

export function writeConfig(w: Writer, m: model.Config): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (rt.isSet(m.meta, model.EMPTY_META)) {
    w.uint32(18);
    writeMeta(w.fork(), m.meta).ldelim();
  }
  if (rt.isSet(m.spec, model.EMPTY_CONFIG_SPEC)) {
    w.uint32(26);
    writeConfigSpec(w.fork(), m.spec).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readConfig(r: Reader, end: number, depth: number): model.Config {
  rt.checkDepth(depth);
  let id: model.Config["id"] = "";
  let meta: model.Config["meta"] = model.EMPTY_META;
  let spec: model.Config["spec"] = model.EMPTY_CONFIG_SPEC;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        meta = readMeta(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        spec = readConfigSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    meta,
    spec,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ConfigCodec: Codec<model.Config> = rt.codec("Config", writeConfig, readConfig);

export function writeResource(w: Writer, m: model.Resource): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (rt.isSet(m.meta, model.EMPTY_META)) {
    w.uint32(18);
    writeMeta(w.fork(), m.meta).ldelim();
  }
  if (rt.isSet(m.annotations, model.EMPTY_ANNOTATIONS)) {
    w.uint32(26);
    writeAnnotations(w.fork(), m.annotations).ldelim();
  }
  if (m.kind !== "") {
    w.uint32(34);
    w.string(m.kind);
  }
  if (m.payload !== undefined) {
    w.uint32(42);
    writeAny(w.fork(), m.payload).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readResource(r: Reader, end: number, depth: number): model.Resource {
  rt.checkDepth(depth);
  let id: model.Resource["id"] = "";
  let meta: model.Resource["meta"] = model.EMPTY_META;
  let annotations: model.Resource["annotations"] = model.EMPTY_ANNOTATIONS;
  let kind: model.Resource["kind"] = "";
  let payload: model.Resource["payload"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        meta = readMeta(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        annotations = readAnnotations(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        kind = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        payload = readAny(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    meta,
    annotations,
    kind,
    payload,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ResourceCodec: Codec<model.Resource> = rt.codec("Resource", writeResource, readResource);

export function writeExtension(w: Writer, m: model.Extension): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (rt.isSet(m.meta, model.EMPTY_META)) {
    w.uint32(18);
    writeMeta(w.fork(), m.meta).ldelim();
  }
  if (rt.isSet(m.annotations, model.EMPTY_ANNOTATIONS)) {
    w.uint32(26);
    writeAnnotations(w.fork(), m.annotations).ldelim();
  }
  if (m.description !== "") {
    w.uint32(34);
    w.string(m.description);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readExtension(r: Reader, end: number, depth: number): model.Extension {
  rt.checkDepth(depth);
  let id: model.Extension["id"] = "";
  let meta: model.Extension["meta"] = model.EMPTY_META;
  let annotations: model.Extension["annotations"] = model.EMPTY_ANNOTATIONS;
  let description: model.Extension["description"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        meta = readMeta(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        annotations = readAnnotations(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        description = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    meta,
    annotations,
    description,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ExtensionCodec: Codec<model.Extension> = rt.codec("Extension", writeExtension, readExtension);

export function writeVolume(w: Writer, m: model.Volume): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (rt.isSet(m.meta, model.EMPTY_META)) {
    w.uint32(18);
    writeMeta(w.fork(), m.meta).ldelim();
  }
  if (rt.isSet(m.spec, model.EMPTY_VOLUME_SPEC)) {
    w.uint32(26);
    writeVolumeSpec(w.fork(), m.spec).ldelim();
  }
  for (const item of m.publishStatus) {
    w.uint32(34);
    writeVolumePublishStatus(w.fork(), item).ldelim();
  }
  if (m.volumeInfo !== undefined) {
    w.uint32(42);
    writeVolumeInfo(w.fork(), m.volumeInfo).ldelim();
  }
  if (m.pendingDelete) {
    w.uint32(48);
    w.bool(m.pendingDelete);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolume(r: Reader, end: number, depth: number): model.Volume {
  rt.checkDepth(depth);
  let id: model.Volume["id"] = "";
  let meta: model.Volume["meta"] = model.EMPTY_META;
  let spec: model.Volume["spec"] = model.EMPTY_VOLUME_SPEC;
  let publishStatus: model.Volume["publishStatus"] = rt.NOTHING;
  let volumeInfo: model.Volume["volumeInfo"] = undefined;
  let pendingDelete: model.Volume["pendingDelete"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        meta = readMeta(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        spec = readVolumeSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (publishStatus = rt.grown(publishStatus)).push(readVolumePublishStatus(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        volumeInfo = readVolumeInfo(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        pendingDelete = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    meta,
    spec,
    publishStatus,
    volumeInfo,
    pendingDelete,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeCodec: Codec<model.Volume> = rt.codec("Volume", writeVolume, readVolume);

export function writeNodeSpec(w: Writer, m: model.NodeSpec): Writer {
  if (rt.isSet(m.annotations, model.EMPTY_ANNOTATIONS)) {
    w.uint32(10);
    writeAnnotations(w.fork(), m.annotations).ldelim();
  }
  if (m.desiredRole !== 0) {
    w.uint32(16);
    w.int32(m.desiredRole);
  }
  if (m.membership !== 0) {
    w.uint32(24);
    w.int32(m.membership);
  }
  if (m.availability !== 0) {
    w.uint32(32);
    w.int32(m.availability);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNodeSpec(r: Reader, end: number, depth: number): model.NodeSpec {
  rt.checkDepth(depth);
  let annotations: model.NodeSpec["annotations"] = model.EMPTY_ANNOTATIONS;
  let desiredRole: model.NodeSpec["desiredRole"] = 0;
  let membership: model.NodeSpec["membership"] = 0;
  let availability: model.NodeSpec["availability"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        annotations = readAnnotations(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        desiredRole = r.int32() as model.NodeRole;
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        membership = r.int32() as model.NodeSpec_Membership;
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        availability = r.int32() as model.NodeSpec_Availability;
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    annotations,
    desiredRole,
    membership,
    availability,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NodeSpecCodec: Codec<model.NodeSpec> = rt.codec("NodeSpec", writeNodeSpec, readNodeSpec);

export function writeServiceSpec(w: Writer, m: model.ServiceSpec): Writer {
  if (rt.isSet(m.annotations, model.EMPTY_ANNOTATIONS)) {
    w.uint32(10);
    writeAnnotations(w.fork(), m.annotations).ldelim();
  }
  if (rt.isSet(m.task, model.EMPTY_TASK_SPEC)) {
    w.uint32(18);
    writeTaskSpec(w.fork(), m.task).ldelim();
  }
  if (m.replicated !== undefined) {
    w.uint32(26);
    writeReplicatedService(w.fork(), m.replicated).ldelim();
  }
  if (m.global !== undefined) {
    w.uint32(34);
    writeGlobalService(w.fork(), m.global).ldelim();
  }
  if (m.replicatedJob !== undefined) {
    w.uint32(82);
    writeReplicatedJob(w.fork(), m.replicatedJob).ldelim();
  }
  if (m.globalJob !== undefined) {
    w.uint32(90);
    writeGlobalJob(w.fork(), m.globalJob).ldelim();
  }
  if (m.update !== undefined) {
    w.uint32(50);
    writeUpdateConfig(w.fork(), m.update).ldelim();
  }
  if (m.rollback !== undefined) {
    w.uint32(74);
    writeUpdateConfig(w.fork(), m.rollback).ldelim();
  }
  for (const item of m.networks) {
    w.uint32(58);
    writeNetworkAttachmentConfig(w.fork(), item).ldelim();
  }
  if (m.endpoint !== undefined) {
    w.uint32(66);
    writeEndpointSpec(w.fork(), m.endpoint).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readServiceSpec(r: Reader, end: number, depth: number): model.ServiceSpec {
  rt.checkDepth(depth);
  let annotations: model.ServiceSpec["annotations"] = model.EMPTY_ANNOTATIONS;
  let task: model.ServiceSpec["task"] = model.EMPTY_TASK_SPEC;
  let replicated: model.ServiceSpec["replicated"] = undefined;
  let global: model.ServiceSpec["global"] = undefined;
  let replicatedJob: model.ServiceSpec["replicatedJob"] = undefined;
  let globalJob: model.ServiceSpec["globalJob"] = undefined;
  let update: model.ServiceSpec["update"] = undefined;
  let rollback: model.ServiceSpec["rollback"] = undefined;
  let networks: model.ServiceSpec["networks"] = rt.NOTHING;
  let endpoint: model.ServiceSpec["endpoint"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        annotations = readAnnotations(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        task = readTaskSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        global = undefined;
        replicatedJob = undefined;
        globalJob = undefined;
        replicated = readReplicatedService(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        replicated = undefined;
        replicatedJob = undefined;
        globalJob = undefined;
        global = readGlobalService(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        replicated = undefined;
        global = undefined;
        globalJob = undefined;
        replicatedJob = readReplicatedJob(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 11: {
        rt.checkWire(tag, 2);
        replicated = undefined;
        global = undefined;
        replicatedJob = undefined;
        globalJob = readGlobalJob(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        update = readUpdateConfig(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        rollback = readUpdateConfig(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        (networks = rt.grown(networks)).push(readNetworkAttachmentConfig(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        endpoint = readEndpointSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    annotations,
    task,
    replicated,
    global,
    replicatedJob,
    globalJob,
    update,
    rollback,
    networks,
    endpoint,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ServiceSpecCodec: Codec<model.ServiceSpec> = rt.codec("ServiceSpec", writeServiceSpec, readServiceSpec);

export function writeReplicatedService(w: Writer, m: model.ReplicatedService): Writer {
  if (m.replicas !== 0) {
    w.uint32(8);
    rt.writeInteger(w, m.replicas);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readReplicatedService(r: Reader, end: number, depth: number): model.ReplicatedService {
  rt.checkDepth(depth);
  let replicas: model.ReplicatedService["replicas"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        replicas = rt.readInteger(r, false);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    replicas,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ReplicatedServiceCodec: Codec<model.ReplicatedService> = rt.codec("ReplicatedService", writeReplicatedService, readReplicatedService);

export function writeGlobalService(w: Writer, m: model.GlobalService): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGlobalService(r: Reader, end: number, depth: number): model.GlobalService {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GlobalServiceCodec: Codec<model.GlobalService> = rt.codec("GlobalService", writeGlobalService, readGlobalService);

export function writeReplicatedJob(w: Writer, m: model.ReplicatedJob): Writer {
  if (m.maxConcurrent !== 0) {
    w.uint32(8);
    rt.writeInteger(w, m.maxConcurrent);
  }
  if (m.totalCompletions !== 0) {
    w.uint32(16);
    rt.writeInteger(w, m.totalCompletions);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readReplicatedJob(r: Reader, end: number, depth: number): model.ReplicatedJob {
  rt.checkDepth(depth);
  let maxConcurrent: model.ReplicatedJob["maxConcurrent"] = 0;
  let totalCompletions: model.ReplicatedJob["totalCompletions"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        maxConcurrent = rt.readInteger(r, false);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        totalCompletions = rt.readInteger(r, false);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    maxConcurrent,
    totalCompletions,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ReplicatedJobCodec: Codec<model.ReplicatedJob> = rt.codec("ReplicatedJob", writeReplicatedJob, readReplicatedJob);

export function writeGlobalJob(w: Writer, m: model.GlobalJob): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGlobalJob(r: Reader, end: number, depth: number): model.GlobalJob {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GlobalJobCodec: Codec<model.GlobalJob> = rt.codec("GlobalJob", writeGlobalJob, readGlobalJob);

export function writeTaskSpec(w: Writer, m: model.TaskSpec): Writer {
  if (m.attachment !== undefined) {
    w.uint32(66);
    writeNetworkAttachmentSpec(w.fork(), m.attachment).ldelim();
  }
  if (m.container !== undefined) {
    w.uint32(10);
    writeContainerSpec(w.fork(), m.container).ldelim();
  }
  if (m.generic !== undefined) {
    w.uint32(82);
    writeGenericRuntimeSpec(w.fork(), m.generic).ldelim();
  }
  if (m.resources !== undefined) {
    w.uint32(18);
    writeResourceRequirements(w.fork(), m.resources).ldelim();
  }
  if (m.restart !== undefined) {
    w.uint32(34);
    writeRestartPolicy(w.fork(), m.restart).ldelim();
  }
  if (m.placement !== undefined) {
    w.uint32(42);
    writePlacement(w.fork(), m.placement).ldelim();
  }
  if (m.logDriver !== undefined) {
    w.uint32(50);
    writeDriver(w.fork(), m.logDriver).ldelim();
  }
  for (const item of m.networks) {
    w.uint32(58);
    writeNetworkAttachmentConfig(w.fork(), item).ldelim();
  }
  if (m.forceUpdate !== 0) {
    w.uint32(72);
    rt.writeInteger(w, m.forceUpdate);
  }
  for (const item of m.resourceReferences) {
    w.uint32(90);
    writeResourceReference(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTaskSpec(r: Reader, end: number, depth: number): model.TaskSpec {
  rt.checkDepth(depth);
  let attachment: model.TaskSpec["attachment"] = undefined;
  let container: model.TaskSpec["container"] = undefined;
  let generic: model.TaskSpec["generic"] = undefined;
  let resources: model.TaskSpec["resources"] = undefined;
  let restart: model.TaskSpec["restart"] = undefined;
  let placement: model.TaskSpec["placement"] = undefined;
  let logDriver: model.TaskSpec["logDriver"] = undefined;
  let networks: model.TaskSpec["networks"] = rt.NOTHING;
  let forceUpdate: model.TaskSpec["forceUpdate"] = 0;
  let resourceReferences: model.TaskSpec["resourceReferences"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 8: {
        rt.checkWire(tag, 2);
        container = undefined;
        generic = undefined;
        attachment = readNetworkAttachmentSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 1: {
        rt.checkWire(tag, 2);
        attachment = undefined;
        generic = undefined;
        container = readContainerSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        attachment = undefined;
        container = undefined;
        generic = readGenericRuntimeSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        resources = readResourceRequirements(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        restart = readRestartPolicy(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        placement = readPlacement(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        logDriver = readDriver(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        (networks = rt.grown(networks)).push(readNetworkAttachmentConfig(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 9: {
        rt.checkWire(tag, 0);
        forceUpdate = rt.readInteger(r, false);
        break;
      }
      case 11: {
        rt.checkWire(tag, 2);
        (resourceReferences = rt.grown(resourceReferences)).push(readResourceReference(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    attachment,
    container,
    generic,
    resources,
    restart,
    placement,
    logDriver,
    networks,
    forceUpdate,
    resourceReferences,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TaskSpecCodec: Codec<model.TaskSpec> = rt.codec("TaskSpec", writeTaskSpec, readTaskSpec);

export function writeResourceReference(w: Writer, m: model.ResourceReference): Writer {
  if (m.resourceId !== "") {
    w.uint32(10);
    w.string(m.resourceId);
  }
  if (m.resourceType !== 0) {
    w.uint32(16);
    w.int32(m.resourceType);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readResourceReference(r: Reader, end: number, depth: number): model.ResourceReference {
  rt.checkDepth(depth);
  let resourceId: model.ResourceReference["resourceId"] = "";
  let resourceType: model.ResourceReference["resourceType"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        resourceId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        resourceType = r.int32() as model.ResourceType;
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    resourceId,
    resourceType,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ResourceReferenceCodec: Codec<model.ResourceReference> = rt.codec("ResourceReference", writeResourceReference, readResourceReference);

export function writeGenericRuntimeSpec(w: Writer, m: model.GenericRuntimeSpec): Writer {
  if (m.kind !== "") {
    w.uint32(10);
    w.string(m.kind);
  }
  if (m.payload !== undefined) {
    w.uint32(18);
    writeAny(w.fork(), m.payload).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGenericRuntimeSpec(r: Reader, end: number, depth: number): model.GenericRuntimeSpec {
  rt.checkDepth(depth);
  let kind: model.GenericRuntimeSpec["kind"] = "";
  let payload: model.GenericRuntimeSpec["payload"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        kind = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        payload = readAny(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    kind,
    payload,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GenericRuntimeSpecCodec: Codec<model.GenericRuntimeSpec> = rt.codec("GenericRuntimeSpec", writeGenericRuntimeSpec, readGenericRuntimeSpec);

export function writeNetworkAttachmentSpec(w: Writer, m: model.NetworkAttachmentSpec): Writer {
  if (m.containerId !== "") {
    w.uint32(10);
    w.string(m.containerId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNetworkAttachmentSpec(r: Reader, end: number, depth: number): model.NetworkAttachmentSpec {
  rt.checkDepth(depth);
  let containerId: model.NetworkAttachmentSpec["containerId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        containerId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    containerId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NetworkAttachmentSpecCodec: Codec<model.NetworkAttachmentSpec> = rt.codec("NetworkAttachmentSpec", writeNetworkAttachmentSpec, readNetworkAttachmentSpec);

export function writeContainerSpec(w: Writer, m: model.ContainerSpec): Writer {
  if (m.image !== "") {
    w.uint32(10);
    w.string(m.image);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(18).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.command) {
    w.uint32(26);
    w.string(item);
  }
  for (const item of m.args) {
    w.uint32(34);
    w.string(item);
  }
  if (m.hostname !== "") {
    w.uint32(114);
    w.string(m.hostname);
  }
  for (const item of m.env) {
    w.uint32(42);
    w.string(item);
  }
  if (m.dir !== "") {
    w.uint32(50);
    w.string(m.dir);
  }
  if (m.user !== "") {
    w.uint32(58);
    w.string(m.user);
  }
  for (const item of m.groups) {
    w.uint32(90);
    w.string(item);
  }
  if (m.privileges !== undefined) {
    w.uint32(178);
    writePrivileges(w.fork(), m.privileges).ldelim();
  }
  if (m.init !== undefined) {
    w.uint32(186);
    rt.writeWrapped(w, m.init);
  }
  if (m.tty) {
    w.uint32(104);
    w.bool(m.tty);
  }
  if (m.openStdin) {
    w.uint32(144);
    w.bool(m.openStdin);
  }
  if (m.readOnly) {
    w.uint32(152);
    w.bool(m.readOnly);
  }
  if (m.stopSignal !== "") {
    w.uint32(162);
    w.string(m.stopSignal);
  }
  for (const item of m.mounts) {
    w.uint32(66);
    writeMount(w.fork(), item).ldelim();
  }
  if (m.stopGracePeriod !== undefined) {
    w.uint32(74);
    writeDuration(w.fork(), m.stopGracePeriod).ldelim();
  }
  if (m.pullOptions !== undefined) {
    w.uint32(82);
    writeContainerSpec_PullOptions(w.fork(), m.pullOptions).ldelim();
  }
  for (const item of m.secrets) {
    w.uint32(98);
    writeSecretReference(w.fork(), item).ldelim();
  }
  for (const item of m.configs) {
    w.uint32(170);
    writeConfigReference(w.fork(), item).ldelim();
  }
  for (const item of m.hosts) {
    w.uint32(138);
    w.string(item);
  }
  if (m.dnsConfig !== undefined) {
    w.uint32(122);
    writeContainerSpec_DNSConfig(w.fork(), m.dnsConfig).ldelim();
  }
  if (m.healthcheck !== undefined) {
    w.uint32(130);
    writeHealthConfig(w.fork(), m.healthcheck).ldelim();
  }
  if (m.isolation !== 0) {
    w.uint32(192);
    w.int32(m.isolation);
  }
  if (m.pidsLimit !== 0) {
    w.uint32(200);
    rt.writeInteger(w, m.pidsLimit);
  }
  for (const key of Object.keys(m.sysctls).sort()) {
    const item = m.sysctls[key];
    if (item === undefined) continue;
    w.uint32(210).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.capabilityAdd) {
    w.uint32(218);
    w.string(item);
  }
  for (const item of m.capabilityDrop) {
    w.uint32(226);
    w.string(item);
  }
  for (const item of m.ulimits) {
    w.uint32(234);
    writeContainerSpec_Ulimit(w.fork(), item).ldelim();
  }
  if (m.oomScoreAdj !== 0) {
    w.uint32(240);
    rt.writeInteger(w, m.oomScoreAdj);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readContainerSpec(r: Reader, end: number, depth: number): model.ContainerSpec {
  rt.checkDepth(depth);
  let image: model.ContainerSpec["image"] = "";
  let labels: model.ContainerSpec["labels"] = rt.NO_ENTRIES;
  let command: model.ContainerSpec["command"] = rt.NOTHING;
  let args: model.ContainerSpec["args"] = rt.NOTHING;
  let hostname: model.ContainerSpec["hostname"] = "";
  let env: model.ContainerSpec["env"] = rt.NOTHING;
  let dir: model.ContainerSpec["dir"] = "";
  let user: model.ContainerSpec["user"] = "";
  let groups: model.ContainerSpec["groups"] = rt.NOTHING;
  let privileges: model.ContainerSpec["privileges"] = undefined;
  let init: model.ContainerSpec["init"] = undefined;
  let tty: model.ContainerSpec["tty"] = false;
  let openStdin: model.ContainerSpec["openStdin"] = false;
  let readOnly: model.ContainerSpec["readOnly"] = false;
  let stopSignal: model.ContainerSpec["stopSignal"] = "";
  let mounts: model.ContainerSpec["mounts"] = rt.NOTHING;
  let stopGracePeriod: model.ContainerSpec["stopGracePeriod"] = undefined;
  let pullOptions: model.ContainerSpec["pullOptions"] = undefined;
  let secrets: model.ContainerSpec["secrets"] = rt.NOTHING;
  let configs: model.ContainerSpec["configs"] = rt.NOTHING;
  let hosts: model.ContainerSpec["hosts"] = rt.NOTHING;
  let dnsConfig: model.ContainerSpec["dnsConfig"] = undefined;
  let healthcheck: model.ContainerSpec["healthcheck"] = undefined;
  let isolation: model.ContainerSpec["isolation"] = 0;
  let pidsLimit: model.ContainerSpec["pidsLimit"] = 0;
  let sysctls: model.ContainerSpec["sysctls"] = rt.NO_ENTRIES;
  let capabilityAdd: model.ContainerSpec["capabilityAdd"] = rt.NOTHING;
  let capabilityDrop: model.ContainerSpec["capabilityDrop"] = rt.NOTHING;
  let ulimits: model.ContainerSpec["ulimits"] = rt.NOTHING;
  let oomScoreAdj: model.ContainerSpec["oomScoreAdj"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        image = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (command = rt.grown(command)).push(r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (args = rt.grown(args)).push(r.string());
        break;
      }
      case 14: {
        rt.checkWire(tag, 2);
        hostname = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (env = rt.grown(env)).push(r.string());
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        dir = r.string();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        user = r.string();
        break;
      }
      case 11: {
        rt.checkWire(tag, 2);
        (groups = rt.grown(groups)).push(r.string());
        break;
      }
      case 22: {
        rt.checkWire(tag, 2);
        privileges = readPrivileges(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 23: {
        rt.checkWire(tag, 2);
        init = rt.readWrappedBool(r);
        break;
      }
      case 13: {
        rt.checkWire(tag, 0);
        tty = r.bool();
        break;
      }
      case 18: {
        rt.checkWire(tag, 0);
        openStdin = r.bool();
        break;
      }
      case 19: {
        rt.checkWire(tag, 0);
        readOnly = r.bool();
        break;
      }
      case 20: {
        rt.checkWire(tag, 2);
        stopSignal = r.string();
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        (mounts = rt.grown(mounts)).push(readMount(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        stopGracePeriod = readDuration(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        pullOptions = readContainerSpec_PullOptions(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 12: {
        rt.checkWire(tag, 2);
        (secrets = rt.grown(secrets)).push(readSecretReference(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 21: {
        rt.checkWire(tag, 2);
        (configs = rt.grown(configs)).push(readConfigReference(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 17: {
        rt.checkWire(tag, 2);
        (hosts = rt.grown(hosts)).push(r.string());
        break;
      }
      case 15: {
        rt.checkWire(tag, 2);
        dnsConfig = readContainerSpec_DNSConfig(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 16: {
        rt.checkWire(tag, 2);
        healthcheck = readHealthConfig(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 24: {
        rt.checkWire(tag, 0);
        isolation = r.int32() as model.ContainerSpec_Isolation;
        break;
      }
      case 25: {
        rt.checkWire(tag, 0);
        pidsLimit = rt.readInteger(r, true);
        break;
      }
      case 26: {
        rt.checkWire(tag, 2);
        sysctls = rt.readEntry(r, sysctls, () => "", () => r.string());
        break;
      }
      case 27: {
        rt.checkWire(tag, 2);
        (capabilityAdd = rt.grown(capabilityAdd)).push(r.string());
        break;
      }
      case 28: {
        rt.checkWire(tag, 2);
        (capabilityDrop = rt.grown(capabilityDrop)).push(r.string());
        break;
      }
      case 29: {
        rt.checkWire(tag, 2);
        (ulimits = rt.grown(ulimits)).push(readContainerSpec_Ulimit(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 30: {
        rt.checkWire(tag, 0);
        oomScoreAdj = rt.readInteger(r, true);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    image,
    labels,
    command,
    args,
    hostname,
    env,
    dir,
    user,
    groups,
    privileges,
    init,
    tty,
    openStdin,
    readOnly,
    stopSignal,
    mounts,
    stopGracePeriod,
    pullOptions,
    secrets,
    configs,
    hosts,
    dnsConfig,
    healthcheck,
    isolation,
    pidsLimit,
    sysctls,
    capabilityAdd,
    capabilityDrop,
    ulimits,
    oomScoreAdj,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ContainerSpecCodec: Codec<model.ContainerSpec> = rt.codec("ContainerSpec", writeContainerSpec, readContainerSpec);

export function writeContainerSpec_PullOptions(w: Writer, m: model.ContainerSpec_PullOptions): Writer {
  if (m.registryAuth !== "") {
    w.uint32(514);
    w.string(m.registryAuth);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readContainerSpec_PullOptions(r: Reader, end: number, depth: number): model.ContainerSpec_PullOptions {
  rt.checkDepth(depth);
  let registryAuth: model.ContainerSpec_PullOptions["registryAuth"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 64: {
        rt.checkWire(tag, 2);
        registryAuth = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    registryAuth,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ContainerSpec_PullOptionsCodec: Codec<model.ContainerSpec_PullOptions> = rt.codec("ContainerSpec_PullOptions", writeContainerSpec_PullOptions, readContainerSpec_PullOptions);

export function writeContainerSpec_DNSConfig(w: Writer, m: model.ContainerSpec_DNSConfig): Writer {
  for (const item of m.nameservers) {
    w.uint32(10);
    w.string(item);
  }
  for (const item of m.search) {
    w.uint32(18);
    w.string(item);
  }
  for (const item of m.options) {
    w.uint32(26);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readContainerSpec_DNSConfig(r: Reader, end: number, depth: number): model.ContainerSpec_DNSConfig {
  rt.checkDepth(depth);
  let nameservers: model.ContainerSpec_DNSConfig["nameservers"] = rt.NOTHING;
  let search: model.ContainerSpec_DNSConfig["search"] = rt.NOTHING;
  let options: model.ContainerSpec_DNSConfig["options"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (nameservers = rt.grown(nameservers)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (search = rt.grown(search)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (options = rt.grown(options)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nameservers,
    search,
    options,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ContainerSpec_DNSConfigCodec: Codec<model.ContainerSpec_DNSConfig> = rt.codec("ContainerSpec_DNSConfig", writeContainerSpec_DNSConfig, readContainerSpec_DNSConfig);

export function writeContainerSpec_Ulimit(w: Writer, m: model.ContainerSpec_Ulimit): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.soft !== 0) {
    w.uint32(16);
    rt.writeInteger(w, m.soft);
  }
  if (m.hard !== 0) {
    w.uint32(24);
    rt.writeInteger(w, m.hard);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readContainerSpec_Ulimit(r: Reader, end: number, depth: number): model.ContainerSpec_Ulimit {
  rt.checkDepth(depth);
  let name: model.ContainerSpec_Ulimit["name"] = "";
  let soft: model.ContainerSpec_Ulimit["soft"] = 0;
  let hard: model.ContainerSpec_Ulimit["hard"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        soft = rt.readInteger(r, true);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        hard = rt.readInteger(r, true);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    soft,
    hard,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ContainerSpec_UlimitCodec: Codec<model.ContainerSpec_Ulimit> = rt.codec("ContainerSpec_Ulimit", writeContainerSpec_Ulimit, readContainerSpec_Ulimit);

export function writeEndpointSpec(w: Writer, m: model.EndpointSpec): Writer {
  if (m.mode !== 0) {
    w.uint32(8);
    w.int32(m.mode);
  }
  for (const item of m.ports) {
    w.uint32(18);
    writePortConfig(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readEndpointSpec(r: Reader, end: number, depth: number): model.EndpointSpec {
  rt.checkDepth(depth);
  let mode: model.EndpointSpec["mode"] = 0;
  let ports: model.EndpointSpec["ports"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        mode = r.int32() as model.EndpointSpec_ResolutionMode;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (ports = rt.grown(ports)).push(readPortConfig(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    mode,
    ports,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const EndpointSpecCodec: Codec<model.EndpointSpec> = rt.codec("EndpointSpec", writeEndpointSpec, readEndpointSpec);

export function writeNetworkSpec(w: Writer, m: model.NetworkSpec): Writer {
  if (rt.isSet(m.annotations, model.EMPTY_ANNOTATIONS)) {
    w.uint32(10);
    writeAnnotations(w.fork(), m.annotations).ldelim();
  }
  if (m.driverConfig !== undefined) {
    w.uint32(18);
    writeDriver(w.fork(), m.driverConfig).ldelim();
  }
  if (m.ipv6Enabled) {
    w.uint32(24);
    w.bool(m.ipv6Enabled);
  }
  if (m.internal) {
    w.uint32(32);
    w.bool(m.internal);
  }
  if (m.ipam !== undefined) {
    w.uint32(42);
    writeIPAMOptions(w.fork(), m.ipam).ldelim();
  }
  if (m.attachable) {
    w.uint32(48);
    w.bool(m.attachable);
  }
  if (m.ingress) {
    w.uint32(56);
    w.bool(m.ingress);
  }
  if (m.network !== undefined) {
    w.uint32(66);
    w.string(m.network);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNetworkSpec(r: Reader, end: number, depth: number): model.NetworkSpec {
  rt.checkDepth(depth);
  let annotations: model.NetworkSpec["annotations"] = model.EMPTY_ANNOTATIONS;
  let driverConfig: model.NetworkSpec["driverConfig"] = undefined;
  let ipv6Enabled: model.NetworkSpec["ipv6Enabled"] = false;
  let internal: model.NetworkSpec["internal"] = false;
  let ipam: model.NetworkSpec["ipam"] = undefined;
  let attachable: model.NetworkSpec["attachable"] = false;
  let ingress: model.NetworkSpec["ingress"] = false;
  let network: model.NetworkSpec["network"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        annotations = readAnnotations(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        driverConfig = readDriver(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        ipv6Enabled = r.bool();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        internal = r.bool();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        ipam = readIPAMOptions(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        attachable = r.bool();
        break;
      }
      case 7: {
        rt.checkWire(tag, 0);
        ingress = r.bool();
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        network = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    annotations,
    driverConfig,
    ipv6Enabled,
    internal,
    ipam,
    attachable,
    ingress,
    network,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NetworkSpecCodec: Codec<model.NetworkSpec> = rt.codec("NetworkSpec", writeNetworkSpec, readNetworkSpec);

export function writeClusterSpec(w: Writer, m: model.ClusterSpec): Writer {
  if (rt.isSet(m.annotations, model.EMPTY_ANNOTATIONS)) {
    w.uint32(10);
    writeAnnotations(w.fork(), m.annotations).ldelim();
  }
  if (m.acceptancePolicy !== undefined) {
    w.uint32(18);
    writeAcceptancePolicy(w.fork(), m.acceptancePolicy).ldelim();
  }
  if (m.orchestration !== undefined) {
    w.uint32(26);
    writeOrchestrationConfig(w.fork(), m.orchestration).ldelim();
  }
  if (m.raft !== undefined) {
    w.uint32(34);
    writeRaftConfig(w.fork(), m.raft).ldelim();
  }
  if (m.dispatcher !== undefined) {
    w.uint32(42);
    writeDispatcherConfig(w.fork(), m.dispatcher).ldelim();
  }
  if (m.caConfig !== undefined) {
    w.uint32(50);
    writeCAConfig(w.fork(), m.caConfig).ldelim();
  }
  if (m.taskDefaults !== undefined) {
    w.uint32(58);
    writeTaskDefaults(w.fork(), m.taskDefaults).ldelim();
  }
  if (m.encryptionConfig !== undefined) {
    w.uint32(66);
    writeEncryptionConfig(w.fork(), m.encryptionConfig).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readClusterSpec(r: Reader, end: number, depth: number): model.ClusterSpec {
  rt.checkDepth(depth);
  let annotations: model.ClusterSpec["annotations"] = model.EMPTY_ANNOTATIONS;
  let acceptancePolicy: model.ClusterSpec["acceptancePolicy"] = undefined;
  let orchestration: model.ClusterSpec["orchestration"] = undefined;
  let raft: model.ClusterSpec["raft"] = undefined;
  let dispatcher: model.ClusterSpec["dispatcher"] = undefined;
  let caConfig: model.ClusterSpec["caConfig"] = undefined;
  let taskDefaults: model.ClusterSpec["taskDefaults"] = undefined;
  let encryptionConfig: model.ClusterSpec["encryptionConfig"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        annotations = readAnnotations(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        acceptancePolicy = readAcceptancePolicy(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        orchestration = readOrchestrationConfig(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        raft = readRaftConfig(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        dispatcher = readDispatcherConfig(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        caConfig = readCAConfig(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        taskDefaults = readTaskDefaults(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        encryptionConfig = readEncryptionConfig(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    annotations,
    acceptancePolicy,
    orchestration,
    raft,
    dispatcher,
    caConfig,
    taskDefaults,
    encryptionConfig,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ClusterSpecCodec: Codec<model.ClusterSpec> = rt.codec("ClusterSpec", writeClusterSpec, readClusterSpec);

export function writeSecretSpec(w: Writer, m: model.SecretSpec): Writer {
  if (rt.isSet(m.annotations, model.EMPTY_ANNOTATIONS)) {
    w.uint32(10);
    writeAnnotations(w.fork(), m.annotations).ldelim();
  }
  if (m.data.length > 0) {
    w.uint32(18);
    w.bytes(m.data);
  }
  if (m.templating !== undefined) {
    w.uint32(26);
    writeDriver(w.fork(), m.templating).ldelim();
  }
  if (m.driver !== undefined) {
    w.uint32(34);
    writeDriver(w.fork(), m.driver).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSecretSpec(r: Reader, end: number, depth: number): model.SecretSpec {
  rt.checkDepth(depth);
  let annotations: model.SecretSpec["annotations"] = model.EMPTY_ANNOTATIONS;
  let data: model.SecretSpec["data"] = rt.NO_BYTES;
  let templating: model.SecretSpec["templating"] = undefined;
  let driver: model.SecretSpec["driver"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        annotations = readAnnotations(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        data = rt.readBytes(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        templating = readDriver(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        driver = readDriver(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    annotations,
    data,
    templating,
    driver,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SecretSpecCodec: Codec<model.SecretSpec> = rt.codec("SecretSpec", writeSecretSpec, readSecretSpec);

export function writeConfigSpec(w: Writer, m: model.ConfigSpec): Writer {
  if (rt.isSet(m.annotations, model.EMPTY_ANNOTATIONS)) {
    w.uint32(10);
    writeAnnotations(w.fork(), m.annotations).ldelim();
  }
  if (m.data.length > 0) {
    w.uint32(18);
    w.bytes(m.data);
  }
  if (m.templating !== undefined) {
    w.uint32(26);
    writeDriver(w.fork(), m.templating).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readConfigSpec(r: Reader, end: number, depth: number): model.ConfigSpec {
  rt.checkDepth(depth);
  let annotations: model.ConfigSpec["annotations"] = model.EMPTY_ANNOTATIONS;
  let data: model.ConfigSpec["data"] = rt.NO_BYTES;
  let templating: model.ConfigSpec["templating"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        annotations = readAnnotations(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        data = rt.readBytes(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        templating = readDriver(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    annotations,
    data,
    templating,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ConfigSpecCodec: Codec<model.ConfigSpec> = rt.codec("ConfigSpec", writeConfigSpec, readConfigSpec);

export function writeVolumeSpec(w: Writer, m: model.VolumeSpec): Writer {
  if (rt.isSet(m.annotations, model.EMPTY_ANNOTATIONS)) {
    w.uint32(10);
    writeAnnotations(w.fork(), m.annotations).ldelim();
  }
  if (m.group !== "") {
    w.uint32(18);
    w.string(m.group);
  }
  if (m.driver !== undefined) {
    w.uint32(26);
    writeDriver(w.fork(), m.driver).ldelim();
  }
  if (m.accessMode !== undefined) {
    w.uint32(34);
    writeVolumeAccessMode(w.fork(), m.accessMode).ldelim();
  }
  for (const item of m.secrets) {
    w.uint32(42);
    writeVolumeSecret(w.fork(), item).ldelim();
  }
  if (m.accessibilityRequirements !== undefined) {
    w.uint32(50);
    writeTopologyRequirement(w.fork(), m.accessibilityRequirements).ldelim();
  }
  if (m.capacityRange !== undefined) {
    w.uint32(58);
    writeCapacityRange(w.fork(), m.capacityRange).ldelim();
  }
  if (m.availability !== 0) {
    w.uint32(64);
    w.int32(m.availability);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeSpec(r: Reader, end: number, depth: number): model.VolumeSpec {
  rt.checkDepth(depth);
  let annotations: model.VolumeSpec["annotations"] = model.EMPTY_ANNOTATIONS;
  let group: model.VolumeSpec["group"] = "";
  let driver: model.VolumeSpec["driver"] = undefined;
  let accessMode: model.VolumeSpec["accessMode"] = undefined;
  let secrets: model.VolumeSpec["secrets"] = rt.NOTHING;
  let accessibilityRequirements: model.VolumeSpec["accessibilityRequirements"] = undefined;
  let capacityRange: model.VolumeSpec["capacityRange"] = undefined;
  let availability: model.VolumeSpec["availability"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        annotations = readAnnotations(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        group = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        driver = readDriver(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        accessMode = readVolumeAccessMode(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (secrets = rt.grown(secrets)).push(readVolumeSecret(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        accessibilityRequirements = readTopologyRequirement(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        capacityRange = readCapacityRange(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 8: {
        rt.checkWire(tag, 0);
        availability = r.int32() as model.VolumeSpec_VolumeAvailability;
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    annotations,
    group,
    driver,
    accessMode,
    secrets,
    accessibilityRequirements,
    capacityRange,
    availability,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeSpecCodec: Codec<model.VolumeSpec> = rt.codec("VolumeSpec", writeVolumeSpec, readVolumeSpec);

export function writeVersion(w: Writer, m: model.Version): Writer {
  if (m.index !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.index);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVersion(r: Reader, end: number, depth: number): model.Version {
  rt.checkDepth(depth);
  let index: model.Version["index"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        index = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    index,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VersionCodec: Codec<model.Version> = rt.codec("Version", writeVersion, readVersion);

export function writeIndexEntry(w: Writer, m: model.IndexEntry): Writer {
  if (m.key !== "") {
    w.uint32(10);
    w.string(m.key);
  }
  if (m.val !== "") {
    w.uint32(18);
    w.string(m.val);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readIndexEntry(r: Reader, end: number, depth: number): model.IndexEntry {
  rt.checkDepth(depth);
  let key: model.IndexEntry["key"] = "";
  let val: model.IndexEntry["val"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        key = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        val = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    key,
    val,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const IndexEntryCodec: Codec<model.IndexEntry> = rt.codec("IndexEntry", writeIndexEntry, readIndexEntry);

export function writeAnnotations(w: Writer, m: model.Annotations): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(18).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.indices) {
    w.uint32(34);
    writeIndexEntry(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAnnotations(r: Reader, end: number, depth: number): model.Annotations {
  rt.checkDepth(depth);
  let name: model.Annotations["name"] = "";
  let labels: model.Annotations["labels"] = rt.NO_ENTRIES;
  let indices: model.Annotations["indices"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (indices = rt.grown(indices)).push(readIndexEntry(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    labels,
    indices,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AnnotationsCodec: Codec<model.Annotations> = rt.codec("Annotations", writeAnnotations, readAnnotations);

export function writeNamedGenericResource(w: Writer, m: model.NamedGenericResource): Writer {
  if (m.kind !== "") {
    w.uint32(10);
    w.string(m.kind);
  }
  if (m.value !== "") {
    w.uint32(18);
    w.string(m.value);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNamedGenericResource(r: Reader, end: number, depth: number): model.NamedGenericResource {
  rt.checkDepth(depth);
  let kind: model.NamedGenericResource["kind"] = "";
  let value: model.NamedGenericResource["value"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        kind = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        value = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    kind,
    value,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NamedGenericResourceCodec: Codec<model.NamedGenericResource> = rt.codec("NamedGenericResource", writeNamedGenericResource, readNamedGenericResource);

export function writeDiscreteGenericResource(w: Writer, m: model.DiscreteGenericResource): Writer {
  if (m.kind !== "") {
    w.uint32(10);
    w.string(m.kind);
  }
  if (m.value !== 0) {
    w.uint32(16);
    rt.writeInteger(w, m.value);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readDiscreteGenericResource(r: Reader, end: number, depth: number): model.DiscreteGenericResource {
  rt.checkDepth(depth);
  let kind: model.DiscreteGenericResource["kind"] = "";
  let value: model.DiscreteGenericResource["value"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        kind = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        value = rt.readInteger(r, true);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    kind,
    value,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const DiscreteGenericResourceCodec: Codec<model.DiscreteGenericResource> = rt.codec("DiscreteGenericResource", writeDiscreteGenericResource, readDiscreteGenericResource);

export function writeGenericResource(w: Writer, m: model.GenericResource): Writer {
  if (m.namedResourceSpec !== undefined) {
    w.uint32(10);
    writeNamedGenericResource(w.fork(), m.namedResourceSpec).ldelim();
  }
  if (m.discreteResourceSpec !== undefined) {
    w.uint32(18);
    writeDiscreteGenericResource(w.fork(), m.discreteResourceSpec).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGenericResource(r: Reader, end: number, depth: number): model.GenericResource {
  rt.checkDepth(depth);
  let namedResourceSpec: model.GenericResource["namedResourceSpec"] = undefined;
  let discreteResourceSpec: model.GenericResource["discreteResourceSpec"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        discreteResourceSpec = undefined;
        namedResourceSpec = readNamedGenericResource(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        namedResourceSpec = undefined;
        discreteResourceSpec = readDiscreteGenericResource(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    namedResourceSpec,
    discreteResourceSpec,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GenericResourceCodec: Codec<model.GenericResource> = rt.codec("GenericResource", writeGenericResource, readGenericResource);

export function writeResources(w: Writer, m: model.Resources): Writer {
  if (m.nanoCpus !== 0) {
    w.uint32(8);
    rt.writeInteger(w, m.nanoCpus);
  }
  if (m.memoryBytes !== 0) {
    w.uint32(16);
    rt.writeInteger(w, m.memoryBytes);
  }
  for (const item of m.generic) {
    w.uint32(26);
    writeGenericResource(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readResources(r: Reader, end: number, depth: number): model.Resources {
  rt.checkDepth(depth);
  let nanoCpus: model.Resources["nanoCpus"] = 0;
  let memoryBytes: model.Resources["memoryBytes"] = 0;
  let generic: model.Resources["generic"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        nanoCpus = rt.readInteger(r, true);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        memoryBytes = rt.readInteger(r, true);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (generic = rt.grown(generic)).push(readGenericResource(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nanoCpus,
    memoryBytes,
    generic,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ResourcesCodec: Codec<model.Resources> = rt.codec("Resources", writeResources, readResources);

export function writeResourceRequirements(w: Writer, m: model.ResourceRequirements): Writer {
  if (m.limits !== undefined) {
    w.uint32(10);
    writeResources(w.fork(), m.limits).ldelim();
  }
  if (m.reservations !== undefined) {
    w.uint32(18);
    writeResources(w.fork(), m.reservations).ldelim();
  }
  if (m.swapBytes !== undefined) {
    w.uint32(26);
    rt.writeWrapped(w, m.swapBytes);
  }
  if (m.memorySwappiness !== undefined) {
    w.uint32(34);
    rt.writeWrapped(w, m.memorySwappiness);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readResourceRequirements(r: Reader, end: number, depth: number): model.ResourceRequirements {
  rt.checkDepth(depth);
  let limits: model.ResourceRequirements["limits"] = undefined;
  let reservations: model.ResourceRequirements["reservations"] = undefined;
  let swapBytes: model.ResourceRequirements["swapBytes"] = undefined;
  let memorySwappiness: model.ResourceRequirements["memorySwappiness"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        limits = readResources(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        reservations = readResources(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        swapBytes = rt.readWrappedInt64(r);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        memorySwappiness = rt.readWrappedInt64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    limits,
    reservations,
    swapBytes,
    memorySwappiness,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ResourceRequirementsCodec: Codec<model.ResourceRequirements> = rt.codec("ResourceRequirements", writeResourceRequirements, readResourceRequirements);

export function writePlatform(w: Writer, m: model.Platform): Writer {
  if (m.architecture !== "") {
    w.uint32(10);
    w.string(m.architecture);
  }
  if (m.os !== "") {
    w.uint32(18);
    w.string(m.os);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPlatform(r: Reader, end: number, depth: number): model.Platform {
  rt.checkDepth(depth);
  let architecture: model.Platform["architecture"] = "";
  let os: model.Platform["os"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        architecture = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        os = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    architecture,
    os,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PlatformCodec: Codec<model.Platform> = rt.codec("Platform", writePlatform, readPlatform);

export function writePluginDescription(w: Writer, m: model.PluginDescription): Writer {
  if (m.type !== "") {
    w.uint32(10);
    w.string(m.type);
  }
  if (m.name !== "") {
    w.uint32(18);
    w.string(m.name);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPluginDescription(r: Reader, end: number, depth: number): model.PluginDescription {
  rt.checkDepth(depth);
  let type: model.PluginDescription["type"] = "";
  let name: model.PluginDescription["name"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        type = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    type,
    name,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PluginDescriptionCodec: Codec<model.PluginDescription> = rt.codec("PluginDescription", writePluginDescription, readPluginDescription);

export function writeEngineDescription(w: Writer, m: model.EngineDescription): Writer {
  if (m.engineVersion !== "") {
    w.uint32(10);
    w.string(m.engineVersion);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(18).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.plugins) {
    w.uint32(26);
    writePluginDescription(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readEngineDescription(r: Reader, end: number, depth: number): model.EngineDescription {
  rt.checkDepth(depth);
  let engineVersion: model.EngineDescription["engineVersion"] = "";
  let labels: model.EngineDescription["labels"] = rt.NO_ENTRIES;
  let plugins: model.EngineDescription["plugins"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        engineVersion = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (plugins = rt.grown(plugins)).push(readPluginDescription(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    engineVersion,
    labels,
    plugins,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const EngineDescriptionCodec: Codec<model.EngineDescription> = rt.codec("EngineDescription", writeEngineDescription, readEngineDescription);

export function writeNodeDescription(w: Writer, m: model.NodeDescription): Writer {
  if (m.hostname !== "") {
    w.uint32(10);
    w.string(m.hostname);
  }
  if (m.platform !== undefined) {
    w.uint32(18);
    writePlatform(w.fork(), m.platform).ldelim();
  }
  if (m.resources !== undefined) {
    w.uint32(26);
    writeResources(w.fork(), m.resources).ldelim();
  }
  if (m.engine !== undefined) {
    w.uint32(34);
    writeEngineDescription(w.fork(), m.engine).ldelim();
  }
  if (m.tlsInfo !== undefined) {
    w.uint32(42);
    writeNodeTLSInfo(w.fork(), m.tlsInfo).ldelim();
  }
  if (m.fips) {
    w.uint32(48);
    w.bool(m.fips);
  }
  for (const item of m.csiInfo) {
    w.uint32(58);
    writeNodeCSIInfo(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNodeDescription(r: Reader, end: number, depth: number): model.NodeDescription {
  rt.checkDepth(depth);
  let hostname: model.NodeDescription["hostname"] = "";
  let platform: model.NodeDescription["platform"] = undefined;
  let resources: model.NodeDescription["resources"] = undefined;
  let engine: model.NodeDescription["engine"] = undefined;
  let tlsInfo: model.NodeDescription["tlsInfo"] = undefined;
  let fips: model.NodeDescription["fips"] = false;
  let csiInfo: model.NodeDescription["csiInfo"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        hostname = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        platform = readPlatform(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        resources = readResources(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        engine = readEngineDescription(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        tlsInfo = readNodeTLSInfo(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        fips = r.bool();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        (csiInfo = rt.grown(csiInfo)).push(readNodeCSIInfo(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    hostname,
    platform,
    resources,
    engine,
    tlsInfo,
    fips,
    csiInfo,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NodeDescriptionCodec: Codec<model.NodeDescription> = rt.codec("NodeDescription", writeNodeDescription, readNodeDescription);

export function writeNodeTLSInfo(w: Writer, m: model.NodeTLSInfo): Writer {
  if (m.trustRoot.length > 0) {
    w.uint32(10);
    w.bytes(m.trustRoot);
  }
  if (m.certIssuerSubject.length > 0) {
    w.uint32(18);
    w.bytes(m.certIssuerSubject);
  }
  if (m.certIssuerPublicKey.length > 0) {
    w.uint32(26);
    w.bytes(m.certIssuerPublicKey);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNodeTLSInfo(r: Reader, end: number, depth: number): model.NodeTLSInfo {
  rt.checkDepth(depth);
  let trustRoot: model.NodeTLSInfo["trustRoot"] = rt.NO_BYTES;
  let certIssuerSubject: model.NodeTLSInfo["certIssuerSubject"] = rt.NO_BYTES;
  let certIssuerPublicKey: model.NodeTLSInfo["certIssuerPublicKey"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        trustRoot = rt.readBytes(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        certIssuerSubject = rt.readBytes(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        certIssuerPublicKey = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    trustRoot,
    certIssuerSubject,
    certIssuerPublicKey,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NodeTLSInfoCodec: Codec<model.NodeTLSInfo> = rt.codec("NodeTLSInfo", writeNodeTLSInfo, readNodeTLSInfo);

export function writeNodeCSIInfo(w: Writer, m: model.NodeCSIInfo): Writer {
  if (m.pluginName !== "") {
    w.uint32(10);
    w.string(m.pluginName);
  }
  if (m.nodeId !== "") {
    w.uint32(18);
    w.string(m.nodeId);
  }
  if (m.maxVolumesPerNode !== 0) {
    w.uint32(24);
    rt.writeInteger(w, m.maxVolumesPerNode);
  }
  if (m.accessibleTopology !== undefined) {
    w.uint32(34);
    writeTopology(w.fork(), m.accessibleTopology).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNodeCSIInfo(r: Reader, end: number, depth: number): model.NodeCSIInfo {
  rt.checkDepth(depth);
  let pluginName: model.NodeCSIInfo["pluginName"] = "";
  let nodeId: model.NodeCSIInfo["nodeId"] = "";
  let maxVolumesPerNode: model.NodeCSIInfo["maxVolumesPerNode"] = 0;
  let accessibleTopology: model.NodeCSIInfo["accessibleTopology"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        pluginName = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        maxVolumesPerNode = rt.readInteger(r, true);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        accessibleTopology = readTopology(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    pluginName,
    nodeId,
    maxVolumesPerNode,
    accessibleTopology,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NodeCSIInfoCodec: Codec<model.NodeCSIInfo> = rt.codec("NodeCSIInfo", writeNodeCSIInfo, readNodeCSIInfo);

export function writeRaftMemberStatus(w: Writer, m: model.RaftMemberStatus): Writer {
  if (m.leader) {
    w.uint32(8);
    w.bool(m.leader);
  }
  if (m.reachability !== 0) {
    w.uint32(16);
    w.int32(m.reachability);
  }
  if (m.message !== "") {
    w.uint32(26);
    w.string(m.message);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftMemberStatus(r: Reader, end: number, depth: number): model.RaftMemberStatus {
  rt.checkDepth(depth);
  let leader: model.RaftMemberStatus["leader"] = false;
  let reachability: model.RaftMemberStatus["reachability"] = 0;
  let message: model.RaftMemberStatus["message"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        leader = r.bool();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        reachability = r.int32() as model.RaftMemberStatus_Reachability;
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        message = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    leader,
    reachability,
    message,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftMemberStatusCodec: Codec<model.RaftMemberStatus> = rt.codec("RaftMemberStatus", writeRaftMemberStatus, readRaftMemberStatus);

export function writeNodeStatus(w: Writer, m: model.NodeStatus): Writer {
  if (m.state !== 0) {
    w.uint32(8);
    w.int32(m.state);
  }
  if (m.message !== "") {
    w.uint32(18);
    w.string(m.message);
  }
  if (m.addr !== "") {
    w.uint32(26);
    w.string(m.addr);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNodeStatus(r: Reader, end: number, depth: number): model.NodeStatus {
  rt.checkDepth(depth);
  let state: model.NodeStatus["state"] = 0;
  let message: model.NodeStatus["message"] = "";
  let addr: model.NodeStatus["addr"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        state = r.int32() as model.NodeStatus_State;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        message = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        addr = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    state,
    message,
    addr,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NodeStatusCodec: Codec<model.NodeStatus> = rt.codec("NodeStatus", writeNodeStatus, readNodeStatus);

export function writeImage(w: Writer, m: model.Image): Writer {
  if (m.reference !== "") {
    w.uint32(10);
    w.string(m.reference);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readImage(r: Reader, end: number, depth: number): model.Image {
  rt.checkDepth(depth);
  let reference: model.Image["reference"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        reference = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    reference,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ImageCodec: Codec<model.Image> = rt.codec("Image", writeImage, readImage);

export function writeMount(w: Writer, m: model.Mount): Writer {
  if (m.type !== 0) {
    w.uint32(8);
    w.int32(m.type);
  }
  if (m.source !== "") {
    w.uint32(18);
    w.string(m.source);
  }
  if (m.target !== "") {
    w.uint32(26);
    w.string(m.target);
  }
  if (m.readonly) {
    w.uint32(32);
    w.bool(m.readonly);
  }
  if (m.consistency !== 0) {
    w.uint32(64);
    w.int32(m.consistency);
  }
  if (m.bindOptions !== undefined) {
    w.uint32(42);
    writeMount_BindOptions(w.fork(), m.bindOptions).ldelim();
  }
  if (m.volumeOptions !== undefined) {
    w.uint32(50);
    writeMount_VolumeOptions(w.fork(), m.volumeOptions).ldelim();
  }
  if (m.tmpfsOptions !== undefined) {
    w.uint32(58);
    writeMount_TmpfsOptions(w.fork(), m.tmpfsOptions).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readMount(r: Reader, end: number, depth: number): model.Mount {
  rt.checkDepth(depth);
  let type: model.Mount["type"] = 0;
  let source: model.Mount["source"] = "";
  let target: model.Mount["target"] = "";
  let readonly: model.Mount["readonly"] = false;
  let consistency: model.Mount["consistency"] = 0;
  let bindOptions: model.Mount["bindOptions"] = undefined;
  let volumeOptions: model.Mount["volumeOptions"] = undefined;
  let tmpfsOptions: model.Mount["tmpfsOptions"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        type = r.int32() as model.Mount_Type;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        source = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        target = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        readonly = r.bool();
        break;
      }
      case 8: {
        rt.checkWire(tag, 0);
        consistency = r.int32() as model.Mount_Consistency;
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        bindOptions = readMount_BindOptions(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        volumeOptions = readMount_VolumeOptions(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        tmpfsOptions = readMount_TmpfsOptions(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    type,
    source,
    target,
    readonly,
    consistency,
    bindOptions,
    volumeOptions,
    tmpfsOptions,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const MountCodec: Codec<model.Mount> = rt.codec("Mount", writeMount, readMount);

export function writeMount_BindOptions(w: Writer, m: model.Mount_BindOptions): Writer {
  if (m.propagation !== 0) {
    w.uint32(8);
    w.int32(m.propagation);
  }
  if (m.nonrecursive) {
    w.uint32(16);
    w.bool(m.nonrecursive);
  }
  if (m.createmountpoint) {
    w.uint32(24);
    w.bool(m.createmountpoint);
  }
  if (m.readonlynonrecursive) {
    w.uint32(32);
    w.bool(m.readonlynonrecursive);
  }
  if (m.readonlyforcerecursive) {
    w.uint32(40);
    w.bool(m.readonlyforcerecursive);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readMount_BindOptions(r: Reader, end: number, depth: number): model.Mount_BindOptions {
  rt.checkDepth(depth);
  let propagation: model.Mount_BindOptions["propagation"] = 0;
  let nonrecursive: model.Mount_BindOptions["nonrecursive"] = false;
  let createmountpoint: model.Mount_BindOptions["createmountpoint"] = false;
  let readonlynonrecursive: model.Mount_BindOptions["readonlynonrecursive"] = false;
  let readonlyforcerecursive: model.Mount_BindOptions["readonlyforcerecursive"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        propagation = r.int32() as model.Mount_BindOptions_Propagation;
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        nonrecursive = r.bool();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        createmountpoint = r.bool();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        readonlynonrecursive = r.bool();
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        readonlyforcerecursive = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    propagation,
    nonrecursive,
    createmountpoint,
    readonlynonrecursive,
    readonlyforcerecursive,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const Mount_BindOptionsCodec: Codec<model.Mount_BindOptions> = rt.codec("Mount_BindOptions", writeMount_BindOptions, readMount_BindOptions);

export function writeMount_VolumeOptions(w: Writer, m: model.Mount_VolumeOptions): Writer {
  if (m.nocopy) {
    w.uint32(8);
    w.bool(m.nocopy);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(18).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.driverConfig !== undefined) {
    w.uint32(26);
    writeDriver(w.fork(), m.driverConfig).ldelim();
  }
  if (m.subpath !== "") {
    w.uint32(34);
    w.string(m.subpath);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readMount_VolumeOptions(r: Reader, end: number, depth: number): model.Mount_VolumeOptions {
  rt.checkDepth(depth);
  let nocopy: model.Mount_VolumeOptions["nocopy"] = false;
  let labels: model.Mount_VolumeOptions["labels"] = rt.NO_ENTRIES;
  let driverConfig: model.Mount_VolumeOptions["driverConfig"] = undefined;
  let subpath: model.Mount_VolumeOptions["subpath"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        nocopy = r.bool();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        driverConfig = readDriver(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        subpath = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nocopy,
    labels,
    driverConfig,
    subpath,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const Mount_VolumeOptionsCodec: Codec<model.Mount_VolumeOptions> = rt.codec("Mount_VolumeOptions", writeMount_VolumeOptions, readMount_VolumeOptions);

export function writeMount_TmpfsOptions(w: Writer, m: model.Mount_TmpfsOptions): Writer {
  if (m.sizeBytes !== 0) {
    w.uint32(8);
    rt.writeInteger(w, m.sizeBytes);
  }
  if (m.mode !== 0) {
    w.uint32(16);
    w.uint32(m.mode);
  }
  if (m.options !== "") {
    w.uint32(26);
    w.string(m.options);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readMount_TmpfsOptions(r: Reader, end: number, depth: number): model.Mount_TmpfsOptions {
  rt.checkDepth(depth);
  let sizeBytes: model.Mount_TmpfsOptions["sizeBytes"] = 0;
  let mode: model.Mount_TmpfsOptions["mode"] = 0;
  let options: model.Mount_TmpfsOptions["options"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        sizeBytes = rt.readInteger(r, true);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        mode = r.uint32();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        options = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    sizeBytes,
    mode,
    options,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const Mount_TmpfsOptionsCodec: Codec<model.Mount_TmpfsOptions> = rt.codec("Mount_TmpfsOptions", writeMount_TmpfsOptions, readMount_TmpfsOptions);

export function writeRestartPolicy(w: Writer, m: model.RestartPolicy): Writer {
  if (m.condition !== 0) {
    w.uint32(8);
    w.int32(m.condition);
  }
  if (m.delay !== undefined) {
    w.uint32(18);
    writeDuration(w.fork(), m.delay).ldelim();
  }
  if (m.maxAttempts !== 0) {
    w.uint32(24);
    rt.writeInteger(w, m.maxAttempts);
  }
  if (m.window !== undefined) {
    w.uint32(34);
    writeDuration(w.fork(), m.window).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRestartPolicy(r: Reader, end: number, depth: number): model.RestartPolicy {
  rt.checkDepth(depth);
  let condition: model.RestartPolicy["condition"] = 0;
  let delay: model.RestartPolicy["delay"] = undefined;
  let maxAttempts: model.RestartPolicy["maxAttempts"] = 0;
  let window: model.RestartPolicy["window"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        condition = r.int32() as model.RestartPolicy_RestartCondition;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        delay = readDuration(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        maxAttempts = rt.readInteger(r, false);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        window = readDuration(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    condition,
    delay,
    maxAttempts,
    window,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RestartPolicyCodec: Codec<model.RestartPolicy> = rt.codec("RestartPolicy", writeRestartPolicy, readRestartPolicy);

export function writeUpdateConfig(w: Writer, m: model.UpdateConfig): Writer {
  if (m.parallelism !== 0) {
    w.uint32(8);
    rt.writeInteger(w, m.parallelism);
  }
  if (m.delay !== undefined) {
    w.uint32(18);
    writeDuration(w.fork(), m.delay).ldelim();
  }
  if (m.failureAction !== 0) {
    w.uint32(24);
    w.int32(m.failureAction);
  }
  if (m.monitor !== undefined) {
    w.uint32(34);
    writeDuration(w.fork(), m.monitor).ldelim();
  }
  if (m.maxFailureRatio !== 0) {
    w.uint32(45);
    w.float(m.maxFailureRatio);
  }
  if (m.order !== 0) {
    w.uint32(48);
    w.int32(m.order);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateConfig(r: Reader, end: number, depth: number): model.UpdateConfig {
  rt.checkDepth(depth);
  let parallelism: model.UpdateConfig["parallelism"] = 0;
  let delay: model.UpdateConfig["delay"] = undefined;
  let failureAction: model.UpdateConfig["failureAction"] = 0;
  let monitor: model.UpdateConfig["monitor"] = undefined;
  let maxFailureRatio: model.UpdateConfig["maxFailureRatio"] = 0;
  let order: model.UpdateConfig["order"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        parallelism = rt.readInteger(r, false);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        delay = readDuration(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        failureAction = r.int32() as model.UpdateConfig_FailureAction;
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        monitor = readDuration(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 5);
        maxFailureRatio = r.float();
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        order = r.int32() as model.UpdateConfig_UpdateOrder;
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    parallelism,
    delay,
    failureAction,
    monitor,
    maxFailureRatio,
    order,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateConfigCodec: Codec<model.UpdateConfig> = rt.codec("UpdateConfig", writeUpdateConfig, readUpdateConfig);

export function writeUpdateStatus(w: Writer, m: model.UpdateStatus): Writer {
  if (m.state !== 0) {
    w.uint32(8);
    w.int32(m.state);
  }
  if (m.startedAt !== undefined) {
    w.uint32(18);
    writeTimestamp(w.fork(), m.startedAt).ldelim();
  }
  if (m.completedAt !== undefined) {
    w.uint32(26);
    writeTimestamp(w.fork(), m.completedAt).ldelim();
  }
  if (m.message !== "") {
    w.uint32(34);
    w.string(m.message);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateStatus(r: Reader, end: number, depth: number): model.UpdateStatus {
  rt.checkDepth(depth);
  let state: model.UpdateStatus["state"] = 0;
  let startedAt: model.UpdateStatus["startedAt"] = undefined;
  let completedAt: model.UpdateStatus["completedAt"] = undefined;
  let message: model.UpdateStatus["message"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        state = r.int32() as model.UpdateStatus_UpdateState;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        startedAt = readTimestamp(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        completedAt = readTimestamp(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        message = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    state,
    startedAt,
    completedAt,
    message,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateStatusCodec: Codec<model.UpdateStatus> = rt.codec("UpdateStatus", writeUpdateStatus, readUpdateStatus);

export function writeContainerStatus(w: Writer, m: model.ContainerStatus): Writer {
  if (m.containerId !== "") {
    w.uint32(10);
    w.string(m.containerId);
  }
  if (m.pid !== 0) {
    w.uint32(16);
    w.int32(m.pid);
  }
  if (m.exitCode !== 0) {
    w.uint32(24);
    w.int32(m.exitCode);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readContainerStatus(r: Reader, end: number, depth: number): model.ContainerStatus {
  rt.checkDepth(depth);
  let containerId: model.ContainerStatus["containerId"] = "";
  let pid: model.ContainerStatus["pid"] = 0;
  let exitCode: model.ContainerStatus["exitCode"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        containerId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        pid = r.int32();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        exitCode = r.int32();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    containerId,
    pid,
    exitCode,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ContainerStatusCodec: Codec<model.ContainerStatus> = rt.codec("ContainerStatus", writeContainerStatus, readContainerStatus);

export function writePortStatus(w: Writer, m: model.PortStatus): Writer {
  for (const item of m.ports) {
    w.uint32(10);
    writePortConfig(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPortStatus(r: Reader, end: number, depth: number): model.PortStatus {
  rt.checkDepth(depth);
  let ports: model.PortStatus["ports"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (ports = rt.grown(ports)).push(readPortConfig(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    ports,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PortStatusCodec: Codec<model.PortStatus> = rt.codec("PortStatus", writePortStatus, readPortStatus);

export function writeTaskStatus(w: Writer, m: model.TaskStatus): Writer {
  if (m.timestamp !== undefined) {
    w.uint32(10);
    writeTimestamp(w.fork(), m.timestamp).ldelim();
  }
  if (m.state !== 0) {
    w.uint32(16);
    w.int32(m.state);
  }
  if (m.message !== "") {
    w.uint32(26);
    w.string(m.message);
  }
  if (m.err !== "") {
    w.uint32(34);
    w.string(m.err);
  }
  if (m.container !== undefined) {
    w.uint32(42);
    writeContainerStatus(w.fork(), m.container).ldelim();
  }
  if (m.portStatus !== undefined) {
    w.uint32(50);
    writePortStatus(w.fork(), m.portStatus).ldelim();
  }
  if (m.appliedBy !== "") {
    w.uint32(58);
    w.string(m.appliedBy);
  }
  if (m.appliedAt !== undefined) {
    w.uint32(66);
    writeTimestamp(w.fork(), m.appliedAt).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTaskStatus(r: Reader, end: number, depth: number): model.TaskStatus {
  rt.checkDepth(depth);
  let timestamp: model.TaskStatus["timestamp"] = undefined;
  let state: model.TaskStatus["state"] = 0;
  let message: model.TaskStatus["message"] = "";
  let err: model.TaskStatus["err"] = "";
  let container: model.TaskStatus["container"] = undefined;
  let portStatus: model.TaskStatus["portStatus"] = undefined;
  let appliedBy: model.TaskStatus["appliedBy"] = "";
  let appliedAt: model.TaskStatus["appliedAt"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        timestamp = readTimestamp(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        state = r.int32() as model.TaskState;
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        message = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        err = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        container = readContainerStatus(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        portStatus = readPortStatus(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        appliedBy = r.string();
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        appliedAt = readTimestamp(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    timestamp,
    state,
    message,
    err,
    container,
    portStatus,
    appliedBy,
    appliedAt,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TaskStatusCodec: Codec<model.TaskStatus> = rt.codec("TaskStatus", writeTaskStatus, readTaskStatus);

export function writeNetworkAttachmentConfig(w: Writer, m: model.NetworkAttachmentConfig): Writer {
  if (m.target !== "") {
    w.uint32(10);
    w.string(m.target);
  }
  for (const item of m.aliases) {
    w.uint32(18);
    w.string(item);
  }
  for (const item of m.addresses) {
    w.uint32(26);
    w.string(item);
  }
  for (const key of Object.keys(m.driverAttachmentOpts).sort()) {
    const item = m.driverAttachmentOpts[key];
    if (item === undefined) continue;
    w.uint32(34).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNetworkAttachmentConfig(r: Reader, end: number, depth: number): model.NetworkAttachmentConfig {
  rt.checkDepth(depth);
  let target: model.NetworkAttachmentConfig["target"] = "";
  let aliases: model.NetworkAttachmentConfig["aliases"] = rt.NOTHING;
  let addresses: model.NetworkAttachmentConfig["addresses"] = rt.NOTHING;
  let driverAttachmentOpts: model.NetworkAttachmentConfig["driverAttachmentOpts"] = rt.NO_ENTRIES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        target = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (aliases = rt.grown(aliases)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (addresses = rt.grown(addresses)).push(r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        driverAttachmentOpts = rt.readEntry(r, driverAttachmentOpts, () => "", () => r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    target,
    aliases,
    addresses,
    driverAttachmentOpts,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NetworkAttachmentConfigCodec: Codec<model.NetworkAttachmentConfig> = rt.codec("NetworkAttachmentConfig", writeNetworkAttachmentConfig, readNetworkAttachmentConfig);

export function writeIPAMConfig(w: Writer, m: model.IPAMConfig): Writer {
  if (m.family !== 0) {
    w.uint32(8);
    w.int32(m.family);
  }
  if (m.subnet !== "") {
    w.uint32(18);
    w.string(m.subnet);
  }
  if (m.range !== "") {
    w.uint32(26);
    w.string(m.range);
  }
  if (m.gateway !== "") {
    w.uint32(34);
    w.string(m.gateway);
  }
  for (const key of Object.keys(m.reserved).sort()) {
    const item = m.reserved[key];
    if (item === undefined) continue;
    w.uint32(42).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readIPAMConfig(r: Reader, end: number, depth: number): model.IPAMConfig {
  rt.checkDepth(depth);
  let family: model.IPAMConfig["family"] = 0;
  let subnet: model.IPAMConfig["subnet"] = "";
  let range: model.IPAMConfig["range"] = "";
  let gateway: model.IPAMConfig["gateway"] = "";
  let reserved: model.IPAMConfig["reserved"] = rt.NO_ENTRIES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        family = r.int32() as model.IPAMConfig_AddressFamily;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        subnet = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        range = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        gateway = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        reserved = rt.readEntry(r, reserved, () => "", () => r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    family,
    subnet,
    range,
    gateway,
    reserved,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const IPAMConfigCodec: Codec<model.IPAMConfig> = rt.codec("IPAMConfig", writeIPAMConfig, readIPAMConfig);

export function writePortConfig(w: Writer, m: model.PortConfig): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.protocol !== 0) {
    w.uint32(16);
    w.int32(m.protocol);
  }
  if (m.targetPort !== 0) {
    w.uint32(24);
    w.uint32(m.targetPort);
  }
  if (m.publishedPort !== 0) {
    w.uint32(32);
    w.uint32(m.publishedPort);
  }
  if (m.publishMode !== 0) {
    w.uint32(40);
    w.int32(m.publishMode);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPortConfig(r: Reader, end: number, depth: number): model.PortConfig {
  rt.checkDepth(depth);
  let name: model.PortConfig["name"] = "";
  let protocol: model.PortConfig["protocol"] = 0;
  let targetPort: model.PortConfig["targetPort"] = 0;
  let publishedPort: model.PortConfig["publishedPort"] = 0;
  let publishMode: model.PortConfig["publishMode"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        protocol = r.int32() as model.PortConfig_Protocol;
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        targetPort = r.uint32();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        publishedPort = r.uint32();
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        publishMode = r.int32() as model.PortConfig_PublishMode;
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    protocol,
    targetPort,
    publishedPort,
    publishMode,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PortConfigCodec: Codec<model.PortConfig> = rt.codec("PortConfig", writePortConfig, readPortConfig);

export function writeDriver(w: Writer, m: model.Driver): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  for (const key of Object.keys(m.options).sort()) {
    const item = m.options[key];
    if (item === undefined) continue;
    w.uint32(18).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readDriver(r: Reader, end: number, depth: number): model.Driver {
  rt.checkDepth(depth);
  let name: model.Driver["name"] = "";
  let options: model.Driver["options"] = rt.NO_ENTRIES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        options = rt.readEntry(r, options, () => "", () => r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    options,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const DriverCodec: Codec<model.Driver> = rt.codec("Driver", writeDriver, readDriver);

export function writeIPAMOptions(w: Writer, m: model.IPAMOptions): Writer {
  if (m.driver !== undefined) {
    w.uint32(10);
    writeDriver(w.fork(), m.driver).ldelim();
  }
  for (const item of m.configs) {
    w.uint32(26);
    writeIPAMConfig(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readIPAMOptions(r: Reader, end: number, depth: number): model.IPAMOptions {
  rt.checkDepth(depth);
  let driver: model.IPAMOptions["driver"] = undefined;
  let configs: model.IPAMOptions["configs"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        driver = readDriver(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (configs = rt.grown(configs)).push(readIPAMConfig(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    driver,
    configs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const IPAMOptionsCodec: Codec<model.IPAMOptions> = rt.codec("IPAMOptions", writeIPAMOptions, readIPAMOptions);

export function writePeer(w: Writer, m: model.Peer): Writer {
  if (m.nodeId !== "") {
    w.uint32(10);
    w.string(m.nodeId);
  }
  if (m.addr !== "") {
    w.uint32(18);
    w.string(m.addr);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPeer(r: Reader, end: number, depth: number): model.Peer {
  rt.checkDepth(depth);
  let nodeId: model.Peer["nodeId"] = "";
  let addr: model.Peer["addr"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        addr = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodeId,
    addr,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PeerCodec: Codec<model.Peer> = rt.codec("Peer", writePeer, readPeer);

export function writeWeightedPeer(w: Writer, m: model.WeightedPeer): Writer {
  if (m.peer !== undefined) {
    w.uint32(10);
    writePeer(w.fork(), m.peer).ldelim();
  }
  if (m.weight !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.weight);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readWeightedPeer(r: Reader, end: number, depth: number): model.WeightedPeer {
  rt.checkDepth(depth);
  let peer: model.WeightedPeer["peer"] = undefined;
  let weight: model.WeightedPeer["weight"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        peer = readPeer(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        weight = rt.readInt64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    peer,
    weight,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const WeightedPeerCodec: Codec<model.WeightedPeer> = rt.codec("WeightedPeer", writeWeightedPeer, readWeightedPeer);

export function writeIssuanceStatus(w: Writer, m: model.IssuanceStatus): Writer {
  if (m.state !== 0) {
    w.uint32(8);
    w.int32(m.state);
  }
  if (m.err !== "") {
    w.uint32(18);
    w.string(m.err);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readIssuanceStatus(r: Reader, end: number, depth: number): model.IssuanceStatus {
  rt.checkDepth(depth);
  let state: model.IssuanceStatus["state"] = 0;
  let err: model.IssuanceStatus["err"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        state = r.int32() as model.IssuanceStatus_State;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        err = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    state,
    err,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const IssuanceStatusCodec: Codec<model.IssuanceStatus> = rt.codec("IssuanceStatus", writeIssuanceStatus, readIssuanceStatus);

export function writeAcceptancePolicy(w: Writer, m: model.AcceptancePolicy): Writer {
  for (const item of m.policies) {
    w.uint32(10);
    writeAcceptancePolicy_RoleAdmissionPolicy(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAcceptancePolicy(r: Reader, end: number, depth: number): model.AcceptancePolicy {
  rt.checkDepth(depth);
  let policies: model.AcceptancePolicy["policies"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (policies = rt.grown(policies)).push(readAcceptancePolicy_RoleAdmissionPolicy(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    policies,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AcceptancePolicyCodec: Codec<model.AcceptancePolicy> = rt.codec("AcceptancePolicy", writeAcceptancePolicy, readAcceptancePolicy);

export function writeAcceptancePolicy_RoleAdmissionPolicy(w: Writer, m: model.AcceptancePolicy_RoleAdmissionPolicy): Writer {
  if (m.role !== 0) {
    w.uint32(8);
    w.int32(m.role);
  }
  if (m.autoaccept) {
    w.uint32(16);
    w.bool(m.autoaccept);
  }
  if (m.secret !== undefined) {
    w.uint32(26);
    writeAcceptancePolicy_RoleAdmissionPolicy_Secret(w.fork(), m.secret).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAcceptancePolicy_RoleAdmissionPolicy(r: Reader, end: number, depth: number): model.AcceptancePolicy_RoleAdmissionPolicy {
  rt.checkDepth(depth);
  let role: model.AcceptancePolicy_RoleAdmissionPolicy["role"] = 0;
  let autoaccept: model.AcceptancePolicy_RoleAdmissionPolicy["autoaccept"] = false;
  let secret: model.AcceptancePolicy_RoleAdmissionPolicy["secret"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        role = r.int32() as model.NodeRole;
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        autoaccept = r.bool();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        secret = readAcceptancePolicy_RoleAdmissionPolicy_Secret(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    role,
    autoaccept,
    secret,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AcceptancePolicy_RoleAdmissionPolicyCodec: Codec<model.AcceptancePolicy_RoleAdmissionPolicy> = rt.codec("AcceptancePolicy_RoleAdmissionPolicy", writeAcceptancePolicy_RoleAdmissionPolicy, readAcceptancePolicy_RoleAdmissionPolicy);

export function writeAcceptancePolicy_RoleAdmissionPolicy_Secret(w: Writer, m: model.AcceptancePolicy_RoleAdmissionPolicy_Secret): Writer {
  if (m.data.length > 0) {
    w.uint32(10);
    w.bytes(m.data);
  }
  if (m.alg !== "") {
    w.uint32(18);
    w.string(m.alg);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAcceptancePolicy_RoleAdmissionPolicy_Secret(r: Reader, end: number, depth: number): model.AcceptancePolicy_RoleAdmissionPolicy_Secret {
  rt.checkDepth(depth);
  let data: model.AcceptancePolicy_RoleAdmissionPolicy_Secret["data"] = rt.NO_BYTES;
  let alg: model.AcceptancePolicy_RoleAdmissionPolicy_Secret["alg"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        data = rt.readBytes(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        alg = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    data,
    alg,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AcceptancePolicy_RoleAdmissionPolicy_SecretCodec: Codec<model.AcceptancePolicy_RoleAdmissionPolicy_Secret> = rt.codec("AcceptancePolicy_RoleAdmissionPolicy_Secret", writeAcceptancePolicy_RoleAdmissionPolicy_Secret, readAcceptancePolicy_RoleAdmissionPolicy_Secret);

export function writeExternalCA(w: Writer, m: model.ExternalCA): Writer {
  if (m.protocol !== 0) {
    w.uint32(8);
    w.int32(m.protocol);
  }
  if (m.url !== "") {
    w.uint32(18);
    w.string(m.url);
  }
  for (const key of Object.keys(m.options).sort()) {
    const item = m.options[key];
    if (item === undefined) continue;
    w.uint32(26).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.caCert.length > 0) {
    w.uint32(34);
    w.bytes(m.caCert);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readExternalCA(r: Reader, end: number, depth: number): model.ExternalCA {
  rt.checkDepth(depth);
  let protocol: model.ExternalCA["protocol"] = 0;
  let url: model.ExternalCA["url"] = "";
  let options: model.ExternalCA["options"] = rt.NO_ENTRIES;
  let caCert: model.ExternalCA["caCert"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        protocol = r.int32() as model.ExternalCA_CAProtocol;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        url = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        options = rt.readEntry(r, options, () => "", () => r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        caCert = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    protocol,
    url,
    options,
    caCert,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ExternalCACodec: Codec<model.ExternalCA> = rt.codec("ExternalCA", writeExternalCA, readExternalCA);

export function writeCAConfig(w: Writer, m: model.CAConfig): Writer {
  if (m.nodeCertExpiry !== undefined) {
    w.uint32(10);
    writeDuration(w.fork(), m.nodeCertExpiry).ldelim();
  }
  for (const item of m.externalCas) {
    w.uint32(18);
    writeExternalCA(w.fork(), item).ldelim();
  }
  if (m.signingCaCert.length > 0) {
    w.uint32(26);
    w.bytes(m.signingCaCert);
  }
  if (m.signingCaKey.length > 0) {
    w.uint32(34);
    w.bytes(m.signingCaKey);
  }
  if (m.forceRotate !== 0) {
    w.uint32(40);
    rt.writeInteger(w, m.forceRotate);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCAConfig(r: Reader, end: number, depth: number): model.CAConfig {
  rt.checkDepth(depth);
  let nodeCertExpiry: model.CAConfig["nodeCertExpiry"] = undefined;
  let externalCas: model.CAConfig["externalCas"] = rt.NOTHING;
  let signingCaCert: model.CAConfig["signingCaCert"] = rt.NO_BYTES;
  let signingCaKey: model.CAConfig["signingCaKey"] = rt.NO_BYTES;
  let forceRotate: model.CAConfig["forceRotate"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        nodeCertExpiry = readDuration(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (externalCas = rt.grown(externalCas)).push(readExternalCA(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        signingCaCert = rt.readBytes(r);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        signingCaKey = rt.readBytes(r);
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        forceRotate = rt.readInteger(r, false);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodeCertExpiry,
    externalCas,
    signingCaCert,
    signingCaKey,
    forceRotate,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CAConfigCodec: Codec<model.CAConfig> = rt.codec("CAConfig", writeCAConfig, readCAConfig);

export function writeOrchestrationConfig(w: Writer, m: model.OrchestrationConfig): Writer {
  if (m.taskHistoryRetentionLimit !== 0) {
    w.uint32(8);
    rt.writeInteger(w, m.taskHistoryRetentionLimit);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readOrchestrationConfig(r: Reader, end: number, depth: number): model.OrchestrationConfig {
  rt.checkDepth(depth);
  let taskHistoryRetentionLimit: model.OrchestrationConfig["taskHistoryRetentionLimit"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        taskHistoryRetentionLimit = rt.readInteger(r, true);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    taskHistoryRetentionLimit,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const OrchestrationConfigCodec: Codec<model.OrchestrationConfig> = rt.codec("OrchestrationConfig", writeOrchestrationConfig, readOrchestrationConfig);

export function writeTaskDefaults(w: Writer, m: model.TaskDefaults): Writer {
  if (m.logDriver !== undefined) {
    w.uint32(10);
    writeDriver(w.fork(), m.logDriver).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTaskDefaults(r: Reader, end: number, depth: number): model.TaskDefaults {
  rt.checkDepth(depth);
  let logDriver: model.TaskDefaults["logDriver"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        logDriver = readDriver(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    logDriver,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TaskDefaultsCodec: Codec<model.TaskDefaults> = rt.codec("TaskDefaults", writeTaskDefaults, readTaskDefaults);

export function writeDispatcherConfig(w: Writer, m: model.DispatcherConfig): Writer {
  if (m.heartbeatPeriod !== undefined) {
    w.uint32(10);
    writeDuration(w.fork(), m.heartbeatPeriod).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readDispatcherConfig(r: Reader, end: number, depth: number): model.DispatcherConfig {
  rt.checkDepth(depth);
  let heartbeatPeriod: model.DispatcherConfig["heartbeatPeriod"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        heartbeatPeriod = readDuration(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    heartbeatPeriod,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const DispatcherConfigCodec: Codec<model.DispatcherConfig> = rt.codec("DispatcherConfig", writeDispatcherConfig, readDispatcherConfig);

export function writeRaftConfig(w: Writer, m: model.RaftConfig): Writer {
  if (m.snapshotInterval !== 0) {
    w.uint32(8);
    rt.writeInteger(w, m.snapshotInterval);
  }
  if (m.keepOldSnapshots !== 0) {
    w.uint32(16);
    rt.writeInteger(w, m.keepOldSnapshots);
  }
  if (m.logEntriesForSlowFollowers !== 0) {
    w.uint32(24);
    rt.writeInteger(w, m.logEntriesForSlowFollowers);
  }
  if (m.heartbeatTick !== 0) {
    w.uint32(32);
    w.uint32(m.heartbeatTick);
  }
  if (m.electionTick !== 0) {
    w.uint32(40);
    w.uint32(m.electionTick);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftConfig(r: Reader, end: number, depth: number): model.RaftConfig {
  rt.checkDepth(depth);
  let snapshotInterval: model.RaftConfig["snapshotInterval"] = 0;
  let keepOldSnapshots: model.RaftConfig["keepOldSnapshots"] = 0;
  let logEntriesForSlowFollowers: model.RaftConfig["logEntriesForSlowFollowers"] = 0;
  let heartbeatTick: model.RaftConfig["heartbeatTick"] = 0;
  let electionTick: model.RaftConfig["electionTick"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        snapshotInterval = rt.readInteger(r, false);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        keepOldSnapshots = rt.readInteger(r, false);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        logEntriesForSlowFollowers = rt.readInteger(r, false);
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        heartbeatTick = r.uint32();
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        electionTick = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    snapshotInterval,
    keepOldSnapshots,
    logEntriesForSlowFollowers,
    heartbeatTick,
    electionTick,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftConfigCodec: Codec<model.RaftConfig> = rt.codec("RaftConfig", writeRaftConfig, readRaftConfig);

export function writeEncryptionConfig(w: Writer, m: model.EncryptionConfig): Writer {
  if (m.autoLockManagers) {
    w.uint32(8);
    w.bool(m.autoLockManagers);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readEncryptionConfig(r: Reader, end: number, depth: number): model.EncryptionConfig {
  rt.checkDepth(depth);
  let autoLockManagers: model.EncryptionConfig["autoLockManagers"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        autoLockManagers = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    autoLockManagers,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const EncryptionConfigCodec: Codec<model.EncryptionConfig> = rt.codec("EncryptionConfig", writeEncryptionConfig, readEncryptionConfig);

export function writeSpreadOver(w: Writer, m: model.SpreadOver): Writer {
  if (m.spreadDescriptor !== "") {
    w.uint32(10);
    w.string(m.spreadDescriptor);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSpreadOver(r: Reader, end: number, depth: number): model.SpreadOver {
  rt.checkDepth(depth);
  let spreadDescriptor: model.SpreadOver["spreadDescriptor"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        spreadDescriptor = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    spreadDescriptor,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SpreadOverCodec: Codec<model.SpreadOver> = rt.codec("SpreadOver", writeSpreadOver, readSpreadOver);

export function writePlacementPreference(w: Writer, m: model.PlacementPreference): Writer {
  if (m.spread !== undefined) {
    w.uint32(10);
    writeSpreadOver(w.fork(), m.spread).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPlacementPreference(r: Reader, end: number, depth: number): model.PlacementPreference {
  rt.checkDepth(depth);
  let spread: model.PlacementPreference["spread"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        spread = readSpreadOver(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    spread,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PlacementPreferenceCodec: Codec<model.PlacementPreference> = rt.codec("PlacementPreference", writePlacementPreference, readPlacementPreference);

export function writePlacement(w: Writer, m: model.Placement): Writer {
  for (const item of m.constraints) {
    w.uint32(10);
    w.string(item);
  }
  for (const item of m.preferences) {
    w.uint32(18);
    writePlacementPreference(w.fork(), item).ldelim();
  }
  for (const item of m.platforms) {
    w.uint32(26);
    writePlatform(w.fork(), item).ldelim();
  }
  if (m.maxReplicas !== 0) {
    w.uint32(32);
    rt.writeInteger(w, m.maxReplicas);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPlacement(r: Reader, end: number, depth: number): model.Placement {
  rt.checkDepth(depth);
  let constraints: model.Placement["constraints"] = rt.NOTHING;
  let preferences: model.Placement["preferences"] = rt.NOTHING;
  let platforms: model.Placement["platforms"] = rt.NOTHING;
  let maxReplicas: model.Placement["maxReplicas"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (constraints = rt.grown(constraints)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (preferences = rt.grown(preferences)).push(readPlacementPreference(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (platforms = rt.grown(platforms)).push(readPlatform(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        maxReplicas = rt.readInteger(r, false);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    constraints,
    preferences,
    platforms,
    maxReplicas,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PlacementCodec: Codec<model.Placement> = rt.codec("Placement", writePlacement, readPlacement);

export function writeJoinTokens(w: Writer, m: model.JoinTokens): Writer {
  if (m.worker !== "") {
    w.uint32(10);
    w.string(m.worker);
  }
  if (m.manager !== "") {
    w.uint32(18);
    w.string(m.manager);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readJoinTokens(r: Reader, end: number, depth: number): model.JoinTokens {
  rt.checkDepth(depth);
  let worker: model.JoinTokens["worker"] = "";
  let manager: model.JoinTokens["manager"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        worker = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        manager = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    worker,
    manager,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const JoinTokensCodec: Codec<model.JoinTokens> = rt.codec("JoinTokens", writeJoinTokens, readJoinTokens);

export function writeRootCA(w: Writer, m: model.RootCA): Writer {
  if (m.caKey.length > 0) {
    w.uint32(10);
    w.bytes(m.caKey);
  }
  if (m.caCert.length > 0) {
    w.uint32(18);
    w.bytes(m.caCert);
  }
  if (m.caCertHash !== "") {
    w.uint32(26);
    w.string(m.caCertHash);
  }
  if (m.joinTokens !== undefined) {
    w.uint32(34);
    writeJoinTokens(w.fork(), m.joinTokens).ldelim();
  }
  if (m.rootRotation !== undefined) {
    w.uint32(42);
    writeRootRotation(w.fork(), m.rootRotation).ldelim();
  }
  if (m.lastForcedRotation !== 0) {
    w.uint32(48);
    rt.writeInteger(w, m.lastForcedRotation);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRootCA(r: Reader, end: number, depth: number): model.RootCA {
  rt.checkDepth(depth);
  let caKey: model.RootCA["caKey"] = rt.NO_BYTES;
  let caCert: model.RootCA["caCert"] = rt.NO_BYTES;
  let caCertHash: model.RootCA["caCertHash"] = "";
  let joinTokens: model.RootCA["joinTokens"] = undefined;
  let rootRotation: model.RootCA["rootRotation"] = undefined;
  let lastForcedRotation: model.RootCA["lastForcedRotation"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        caKey = rt.readBytes(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        caCert = rt.readBytes(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        caCertHash = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        joinTokens = readJoinTokens(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        rootRotation = readRootRotation(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        lastForcedRotation = rt.readInteger(r, false);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    caKey,
    caCert,
    caCertHash,
    joinTokens,
    rootRotation,
    lastForcedRotation,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RootCACodec: Codec<model.RootCA> = rt.codec("RootCA", writeRootCA, readRootCA);

export function writeCertificate(w: Writer, m: model.Certificate): Writer {
  if (m.role !== 0) {
    w.uint32(8);
    w.int32(m.role);
  }
  if (m.csr.length > 0) {
    w.uint32(18);
    w.bytes(m.csr);
  }
  if (m.status !== undefined) {
    w.uint32(26);
    writeIssuanceStatus(w.fork(), m.status).ldelim();
  }
  if (m.certificate.length > 0) {
    w.uint32(34);
    w.bytes(m.certificate);
  }
  if (m.cn !== "") {
    w.uint32(42);
    w.string(m.cn);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCertificate(r: Reader, end: number, depth: number): model.Certificate {
  rt.checkDepth(depth);
  let role: model.Certificate["role"] = 0;
  let csr: model.Certificate["csr"] = rt.NO_BYTES;
  let status: model.Certificate["status"] = undefined;
  let certificate: model.Certificate["certificate"] = rt.NO_BYTES;
  let cn: model.Certificate["cn"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        role = r.int32() as model.NodeRole;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        csr = rt.readBytes(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        status = readIssuanceStatus(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        certificate = rt.readBytes(r);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        cn = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    role,
    csr,
    status,
    certificate,
    cn,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CertificateCodec: Codec<model.Certificate> = rt.codec("Certificate", writeCertificate, readCertificate);

export function writeEncryptionKey(w: Writer, m: model.EncryptionKey): Writer {
  if (m.subsystem !== "") {
    w.uint32(10);
    w.string(m.subsystem);
  }
  if (m.algorithm !== 0) {
    w.uint32(16);
    w.int32(m.algorithm);
  }
  if (m.key.length > 0) {
    w.uint32(26);
    w.bytes(m.key);
  }
  if (m.lamportTime !== 0) {
    w.uint32(32);
    rt.writeInt64(w, m.lamportTime);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readEncryptionKey(r: Reader, end: number, depth: number): model.EncryptionKey {
  rt.checkDepth(depth);
  let subsystem: model.EncryptionKey["subsystem"] = "";
  let algorithm: model.EncryptionKey["algorithm"] = 0;
  let key: model.EncryptionKey["key"] = rt.NO_BYTES;
  let lamportTime: model.EncryptionKey["lamportTime"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        subsystem = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        algorithm = r.int32() as model.EncryptionKey_Algorithm;
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        key = rt.readBytes(r);
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        lamportTime = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    subsystem,
    algorithm,
    key,
    lamportTime,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const EncryptionKeyCodec: Codec<model.EncryptionKey> = rt.codec("EncryptionKey", writeEncryptionKey, readEncryptionKey);

export function writeManagerStatus(w: Writer, m: model.ManagerStatus): Writer {
  if (m.raftId !== 0n) {
    w.uint32(8);
    rt.writeId(w, m.raftId);
  }
  if (m.addr !== "") {
    w.uint32(18);
    w.string(m.addr);
  }
  if (m.leader) {
    w.uint32(24);
    w.bool(m.leader);
  }
  if (m.reachability !== 0) {
    w.uint32(32);
    w.int32(m.reachability);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readManagerStatus(r: Reader, end: number, depth: number): model.ManagerStatus {
  rt.checkDepth(depth);
  let raftId: model.ManagerStatus["raftId"] = 0n;
  let addr: model.ManagerStatus["addr"] = "";
  let leader: model.ManagerStatus["leader"] = false;
  let reachability: model.ManagerStatus["reachability"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        raftId = rt.readId(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        addr = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        leader = r.bool();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        reachability = r.int32() as model.RaftMemberStatus_Reachability;
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    raftId,
    addr,
    leader,
    reachability,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ManagerStatusCodec: Codec<model.ManagerStatus> = rt.codec("ManagerStatus", writeManagerStatus, readManagerStatus);

export function writeFileTarget(w: Writer, m: model.FileTarget): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.uid !== "") {
    w.uint32(18);
    w.string(m.uid);
  }
  if (m.gid !== "") {
    w.uint32(26);
    w.string(m.gid);
  }
  if (m.mode !== 0) {
    w.uint32(32);
    w.uint32(m.mode);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readFileTarget(r: Reader, end: number, depth: number): model.FileTarget {
  rt.checkDepth(depth);
  let name: model.FileTarget["name"] = "";
  let uid: model.FileTarget["uid"] = "";
  let gid: model.FileTarget["gid"] = "";
  let mode: model.FileTarget["mode"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        uid = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        gid = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        mode = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    uid,
    gid,
    mode,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const FileTargetCodec: Codec<model.FileTarget> = rt.codec("FileTarget", writeFileTarget, readFileTarget);

export function writeRuntimeTarget(w: Writer, m: model.RuntimeTarget): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRuntimeTarget(r: Reader, end: number, depth: number): model.RuntimeTarget {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RuntimeTargetCodec: Codec<model.RuntimeTarget> = rt.codec("RuntimeTarget", writeRuntimeTarget, readRuntimeTarget);

export function writeSecretReference(w: Writer, m: model.SecretReference): Writer {
  if (m.secretId !== "") {
    w.uint32(10);
    w.string(m.secretId);
  }
  if (m.secretName !== "") {
    w.uint32(18);
    w.string(m.secretName);
  }
  if (m.file !== undefined) {
    w.uint32(26);
    writeFileTarget(w.fork(), m.file).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSecretReference(r: Reader, end: number, depth: number): model.SecretReference {
  rt.checkDepth(depth);
  let secretId: model.SecretReference["secretId"] = "";
  let secretName: model.SecretReference["secretName"] = "";
  let file: model.SecretReference["file"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        secretId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        secretName = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        file = readFileTarget(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    secretId,
    secretName,
    file,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SecretReferenceCodec: Codec<model.SecretReference> = rt.codec("SecretReference", writeSecretReference, readSecretReference);

export function writeConfigReference(w: Writer, m: model.ConfigReference): Writer {
  if (m.configId !== "") {
    w.uint32(10);
    w.string(m.configId);
  }
  if (m.configName !== "") {
    w.uint32(18);
    w.string(m.configName);
  }
  if (m.file !== undefined) {
    w.uint32(26);
    writeFileTarget(w.fork(), m.file).ldelim();
  }
  if (m.runtime !== undefined) {
    w.uint32(34);
    writeRuntimeTarget(w.fork(), m.runtime).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readConfigReference(r: Reader, end: number, depth: number): model.ConfigReference {
  rt.checkDepth(depth);
  let configId: model.ConfigReference["configId"] = "";
  let configName: model.ConfigReference["configName"] = "";
  let file: model.ConfigReference["file"] = undefined;
  let runtime: model.ConfigReference["runtime"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        configId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        configName = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        runtime = undefined;
        file = readFileTarget(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        file = undefined;
        runtime = readRuntimeTarget(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    configId,
    configName,
    file,
    runtime,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ConfigReferenceCodec: Codec<model.ConfigReference> = rt.codec("ConfigReference", writeConfigReference, readConfigReference);

export function writeBlacklistedCertificate(w: Writer, m: model.BlacklistedCertificate): Writer {
  if (m.expiry !== undefined) {
    w.uint32(10);
    writeTimestamp(w.fork(), m.expiry).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readBlacklistedCertificate(r: Reader, end: number, depth: number): model.BlacklistedCertificate {
  rt.checkDepth(depth);
  let expiry: model.BlacklistedCertificate["expiry"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        expiry = readTimestamp(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    expiry,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const BlacklistedCertificateCodec: Codec<model.BlacklistedCertificate> = rt.codec("BlacklistedCertificate", writeBlacklistedCertificate, readBlacklistedCertificate);

export function writeHealthConfig(w: Writer, m: model.HealthConfig): Writer {
  for (const item of m.test) {
    w.uint32(10);
    w.string(item);
  }
  if (m.interval !== undefined) {
    w.uint32(18);
    writeDuration(w.fork(), m.interval).ldelim();
  }
  if (m.timeout !== undefined) {
    w.uint32(26);
    writeDuration(w.fork(), m.timeout).ldelim();
  }
  if (m.retries !== 0) {
    w.uint32(32);
    w.int32(m.retries);
  }
  if (m.startPeriod !== undefined) {
    w.uint32(42);
    writeDuration(w.fork(), m.startPeriod).ldelim();
  }
  if (m.startInterval !== undefined) {
    w.uint32(50);
    writeDuration(w.fork(), m.startInterval).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readHealthConfig(r: Reader, end: number, depth: number): model.HealthConfig {
  rt.checkDepth(depth);
  let test: model.HealthConfig["test"] = rt.NOTHING;
  let interval: model.HealthConfig["interval"] = undefined;
  let timeout: model.HealthConfig["timeout"] = undefined;
  let retries: model.HealthConfig["retries"] = 0;
  let startPeriod: model.HealthConfig["startPeriod"] = undefined;
  let startInterval: model.HealthConfig["startInterval"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (test = rt.grown(test)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        interval = readDuration(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        timeout = readDuration(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        retries = r.int32();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        startPeriod = readDuration(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        startInterval = readDuration(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    test,
    interval,
    timeout,
    retries,
    startPeriod,
    startInterval,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const HealthConfigCodec: Codec<model.HealthConfig> = rt.codec("HealthConfig", writeHealthConfig, readHealthConfig);

export function writeMaybeEncryptedRecord(w: Writer, m: model.MaybeEncryptedRecord): Writer {
  if (m.algorithm !== 0) {
    w.uint32(8);
    w.int32(m.algorithm);
  }
  if (m.data.length > 0) {
    w.uint32(18);
    w.bytes(m.data);
  }
  if (m.nonce.length > 0) {
    w.uint32(26);
    w.bytes(m.nonce);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readMaybeEncryptedRecord(r: Reader, end: number, depth: number): model.MaybeEncryptedRecord {
  rt.checkDepth(depth);
  let algorithm: model.MaybeEncryptedRecord["algorithm"] = 0;
  let data: model.MaybeEncryptedRecord["data"] = rt.NO_BYTES;
  let nonce: model.MaybeEncryptedRecord["nonce"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        algorithm = r.int32() as model.MaybeEncryptedRecord_Algorithm;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        data = rt.readBytes(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        nonce = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    algorithm,
    data,
    nonce,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const MaybeEncryptedRecordCodec: Codec<model.MaybeEncryptedRecord> = rt.codec("MaybeEncryptedRecord", writeMaybeEncryptedRecord, readMaybeEncryptedRecord);

export function writeRootRotation(w: Writer, m: model.RootRotation): Writer {
  if (m.caCert.length > 0) {
    w.uint32(10);
    w.bytes(m.caCert);
  }
  if (m.caKey.length > 0) {
    w.uint32(18);
    w.bytes(m.caKey);
  }
  if (m.crossSignedCaCert.length > 0) {
    w.uint32(26);
    w.bytes(m.crossSignedCaCert);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRootRotation(r: Reader, end: number, depth: number): model.RootRotation {
  rt.checkDepth(depth);
  let caCert: model.RootRotation["caCert"] = rt.NO_BYTES;
  let caKey: model.RootRotation["caKey"] = rt.NO_BYTES;
  let crossSignedCaCert: model.RootRotation["crossSignedCaCert"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        caCert = rt.readBytes(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        caKey = rt.readBytes(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        crossSignedCaCert = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    caCert,
    caKey,
    crossSignedCaCert,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RootRotationCodec: Codec<model.RootRotation> = rt.codec("RootRotation", writeRootRotation, readRootRotation);

export function writePrivileges(w: Writer, m: model.Privileges): Writer {
  if (m.credentialSpec !== undefined) {
    w.uint32(10);
    writePrivileges_CredentialSpec(w.fork(), m.credentialSpec).ldelim();
  }
  if (m.selinuxContext !== undefined) {
    w.uint32(18);
    writePrivileges_SELinuxContext(w.fork(), m.selinuxContext).ldelim();
  }
  if (m.seccomp !== undefined) {
    w.uint32(26);
    writePrivileges_SeccompOpts(w.fork(), m.seccomp).ldelim();
  }
  if (m.apparmor !== undefined) {
    w.uint32(34);
    writePrivileges_AppArmorOpts(w.fork(), m.apparmor).ldelim();
  }
  if (m.noNewPrivileges) {
    w.uint32(40);
    w.bool(m.noNewPrivileges);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPrivileges(r: Reader, end: number, depth: number): model.Privileges {
  rt.checkDepth(depth);
  let credentialSpec: model.Privileges["credentialSpec"] = undefined;
  let selinuxContext: model.Privileges["selinuxContext"] = undefined;
  let seccomp: model.Privileges["seccomp"] = undefined;
  let apparmor: model.Privileges["apparmor"] = undefined;
  let noNewPrivileges: model.Privileges["noNewPrivileges"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        credentialSpec = readPrivileges_CredentialSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        selinuxContext = readPrivileges_SELinuxContext(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        seccomp = readPrivileges_SeccompOpts(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        apparmor = readPrivileges_AppArmorOpts(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        noNewPrivileges = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    credentialSpec,
    selinuxContext,
    seccomp,
    apparmor,
    noNewPrivileges,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PrivilegesCodec: Codec<model.Privileges> = rt.codec("Privileges", writePrivileges, readPrivileges);

export function writePrivileges_CredentialSpec(w: Writer, m: model.Privileges_CredentialSpec): Writer {
  if (m.file !== undefined) {
    w.uint32(10);
    w.string(m.file);
  }
  if (m.registry !== undefined) {
    w.uint32(18);
    w.string(m.registry);
  }
  if (m.config !== undefined) {
    w.uint32(26);
    w.string(m.config);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPrivileges_CredentialSpec(r: Reader, end: number, depth: number): model.Privileges_CredentialSpec {
  rt.checkDepth(depth);
  let file: model.Privileges_CredentialSpec["file"] = undefined;
  let registry: model.Privileges_CredentialSpec["registry"] = undefined;
  let config: model.Privileges_CredentialSpec["config"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        registry = undefined;
        config = undefined;
        file = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        file = undefined;
        config = undefined;
        registry = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        file = undefined;
        registry = undefined;
        config = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    file,
    registry,
    config,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const Privileges_CredentialSpecCodec: Codec<model.Privileges_CredentialSpec> = rt.codec("Privileges_CredentialSpec", writePrivileges_CredentialSpec, readPrivileges_CredentialSpec);

export function writePrivileges_SELinuxContext(w: Writer, m: model.Privileges_SELinuxContext): Writer {
  if (m.disable) {
    w.uint32(8);
    w.bool(m.disable);
  }
  if (m.user !== "") {
    w.uint32(18);
    w.string(m.user);
  }
  if (m.role !== "") {
    w.uint32(26);
    w.string(m.role);
  }
  if (m.type !== "") {
    w.uint32(34);
    w.string(m.type);
  }
  if (m.level !== "") {
    w.uint32(42);
    w.string(m.level);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPrivileges_SELinuxContext(r: Reader, end: number, depth: number): model.Privileges_SELinuxContext {
  rt.checkDepth(depth);
  let disable: model.Privileges_SELinuxContext["disable"] = false;
  let user: model.Privileges_SELinuxContext["user"] = "";
  let role: model.Privileges_SELinuxContext["role"] = "";
  let type: model.Privileges_SELinuxContext["type"] = "";
  let level: model.Privileges_SELinuxContext["level"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        disable = r.bool();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        user = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        role = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        type = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        level = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    disable,
    user,
    role,
    type,
    level,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const Privileges_SELinuxContextCodec: Codec<model.Privileges_SELinuxContext> = rt.codec("Privileges_SELinuxContext", writePrivileges_SELinuxContext, readPrivileges_SELinuxContext);

export function writePrivileges_SeccompOpts(w: Writer, m: model.Privileges_SeccompOpts): Writer {
  if (m.mode !== 0) {
    w.uint32(8);
    w.int32(m.mode);
  }
  if (m.profile.length > 0) {
    w.uint32(18);
    w.bytes(m.profile);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPrivileges_SeccompOpts(r: Reader, end: number, depth: number): model.Privileges_SeccompOpts {
  rt.checkDepth(depth);
  let mode: model.Privileges_SeccompOpts["mode"] = 0;
  let profile: model.Privileges_SeccompOpts["profile"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        mode = r.int32() as model.Privileges_SeccompOpts_SeccompMode;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        profile = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    mode,
    profile,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const Privileges_SeccompOptsCodec: Codec<model.Privileges_SeccompOpts> = rt.codec("Privileges_SeccompOpts", writePrivileges_SeccompOpts, readPrivileges_SeccompOpts);

export function writePrivileges_AppArmorOpts(w: Writer, m: model.Privileges_AppArmorOpts): Writer {
  if (m.mode !== 0) {
    w.uint32(8);
    w.int32(m.mode);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPrivileges_AppArmorOpts(r: Reader, end: number, depth: number): model.Privileges_AppArmorOpts {
  rt.checkDepth(depth);
  let mode: model.Privileges_AppArmorOpts["mode"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        mode = r.int32() as model.Privileges_AppArmorOpts_AppArmorMode;
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    mode,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const Privileges_AppArmorOptsCodec: Codec<model.Privileges_AppArmorOpts> = rt.codec("Privileges_AppArmorOpts", writePrivileges_AppArmorOpts, readPrivileges_AppArmorOpts);

export function writeJobStatus(w: Writer, m: model.JobStatus): Writer {
  if (m.jobIteration !== undefined) {
    w.uint32(10);
    writeVersion(w.fork(), m.jobIteration).ldelim();
  }
  if (m.lastExecution !== undefined) {
    w.uint32(18);
    writeTimestamp(w.fork(), m.lastExecution).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readJobStatus(r: Reader, end: number, depth: number): model.JobStatus {
  rt.checkDepth(depth);
  let jobIteration: model.JobStatus["jobIteration"] = undefined;
  let lastExecution: model.JobStatus["lastExecution"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        jobIteration = readVersion(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        lastExecution = readTimestamp(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    jobIteration,
    lastExecution,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const JobStatusCodec: Codec<model.JobStatus> = rt.codec("JobStatus", writeJobStatus, readJobStatus);

export function writeVolumeAccessMode(w: Writer, m: model.VolumeAccessMode): Writer {
  if (m.scope !== 0) {
    w.uint32(8);
    w.int32(m.scope);
  }
  if (m.sharing !== 0) {
    w.uint32(16);
    w.int32(m.sharing);
  }
  if (m.block !== undefined) {
    w.uint32(26);
    writeVolumeAccessMode_BlockVolume(w.fork(), m.block).ldelim();
  }
  if (m.mount !== undefined) {
    w.uint32(34);
    writeVolumeAccessMode_MountVolume(w.fork(), m.mount).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeAccessMode(r: Reader, end: number, depth: number): model.VolumeAccessMode {
  rt.checkDepth(depth);
  let scope: model.VolumeAccessMode["scope"] = 0;
  let sharing: model.VolumeAccessMode["sharing"] = 0;
  let block: model.VolumeAccessMode["block"] = undefined;
  let mount: model.VolumeAccessMode["mount"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        scope = r.int32() as model.VolumeAccessMode_Scope;
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        sharing = r.int32() as model.VolumeAccessMode_Sharing;
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        mount = undefined;
        block = readVolumeAccessMode_BlockVolume(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        block = undefined;
        mount = readVolumeAccessMode_MountVolume(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    scope,
    sharing,
    block,
    mount,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeAccessModeCodec: Codec<model.VolumeAccessMode> = rt.codec("VolumeAccessMode", writeVolumeAccessMode, readVolumeAccessMode);

export function writeVolumeAccessMode_BlockVolume(w: Writer, m: model.VolumeAccessMode_BlockVolume): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeAccessMode_BlockVolume(r: Reader, end: number, depth: number): model.VolumeAccessMode_BlockVolume {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeAccessMode_BlockVolumeCodec: Codec<model.VolumeAccessMode_BlockVolume> = rt.codec("VolumeAccessMode_BlockVolume", writeVolumeAccessMode_BlockVolume, readVolumeAccessMode_BlockVolume);

export function writeVolumeAccessMode_MountVolume(w: Writer, m: model.VolumeAccessMode_MountVolume): Writer {
  if (m.fsType !== "") {
    w.uint32(10);
    w.string(m.fsType);
  }
  for (const item of m.mountFlags) {
    w.uint32(18);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeAccessMode_MountVolume(r: Reader, end: number, depth: number): model.VolumeAccessMode_MountVolume {
  rt.checkDepth(depth);
  let fsType: model.VolumeAccessMode_MountVolume["fsType"] = "";
  let mountFlags: model.VolumeAccessMode_MountVolume["mountFlags"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        fsType = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (mountFlags = rt.grown(mountFlags)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    fsType,
    mountFlags,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeAccessMode_MountVolumeCodec: Codec<model.VolumeAccessMode_MountVolume> = rt.codec("VolumeAccessMode_MountVolume", writeVolumeAccessMode_MountVolume, readVolumeAccessMode_MountVolume);

export function writeVolumeSecret(w: Writer, m: model.VolumeSecret): Writer {
  if (m.key !== "") {
    w.uint32(10);
    w.string(m.key);
  }
  if (m.secret !== "") {
    w.uint32(18);
    w.string(m.secret);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeSecret(r: Reader, end: number, depth: number): model.VolumeSecret {
  rt.checkDepth(depth);
  let key: model.VolumeSecret["key"] = "";
  let secret: model.VolumeSecret["secret"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        key = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        secret = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    key,
    secret,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeSecretCodec: Codec<model.VolumeSecret> = rt.codec("VolumeSecret", writeVolumeSecret, readVolumeSecret);

export function writeVolumePublishStatus(w: Writer, m: model.VolumePublishStatus): Writer {
  if (m.nodeId !== "") {
    w.uint32(10);
    w.string(m.nodeId);
  }
  if (m.state !== 0) {
    w.uint32(16);
    w.int32(m.state);
  }
  for (const key of Object.keys(m.publishContext).sort()) {
    const item = m.publishContext[key];
    if (item === undefined) continue;
    w.uint32(26).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.message !== "") {
    w.uint32(42);
    w.string(m.message);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumePublishStatus(r: Reader, end: number, depth: number): model.VolumePublishStatus {
  rt.checkDepth(depth);
  let nodeId: model.VolumePublishStatus["nodeId"] = "";
  let state: model.VolumePublishStatus["state"] = 0;
  let publishContext: model.VolumePublishStatus["publishContext"] = rt.NO_ENTRIES;
  let message: model.VolumePublishStatus["message"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        state = r.int32() as model.VolumePublishStatus_State;
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        publishContext = rt.readEntry(r, publishContext, () => "", () => r.string());
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        message = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodeId,
    state,
    publishContext,
    message,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumePublishStatusCodec: Codec<model.VolumePublishStatus> = rt.codec("VolumePublishStatus", writeVolumePublishStatus, readVolumePublishStatus);

export function writeVolumeInfo(w: Writer, m: model.VolumeInfo): Writer {
  if (m.capacityBytes !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.capacityBytes);
  }
  for (const key of Object.keys(m.volumeContext).sort()) {
    const item = m.volumeContext[key];
    if (item === undefined) continue;
    w.uint32(18).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.volumeId !== "") {
    w.uint32(26);
    w.string(m.volumeId);
  }
  for (const item of m.accessibleTopology) {
    w.uint32(34);
    writeTopology(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeInfo(r: Reader, end: number, depth: number): model.VolumeInfo {
  rt.checkDepth(depth);
  let capacityBytes: model.VolumeInfo["capacityBytes"] = 0;
  let volumeContext: model.VolumeInfo["volumeContext"] = rt.NO_ENTRIES;
  let volumeId: model.VolumeInfo["volumeId"] = "";
  let accessibleTopology: model.VolumeInfo["accessibleTopology"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        capacityBytes = rt.readInt64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        volumeContext = rt.readEntry(r, volumeContext, () => "", () => r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        volumeId = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (accessibleTopology = rt.grown(accessibleTopology)).push(readTopology(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    capacityBytes,
    volumeContext,
    volumeId,
    accessibleTopology,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeInfoCodec: Codec<model.VolumeInfo> = rt.codec("VolumeInfo", writeVolumeInfo, readVolumeInfo);

export function writeCapacityRange(w: Writer, m: model.CapacityRange): Writer {
  if (m.requiredBytes !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.requiredBytes);
  }
  if (m.limitBytes !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.limitBytes);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCapacityRange(r: Reader, end: number, depth: number): model.CapacityRange {
  rt.checkDepth(depth);
  let requiredBytes: model.CapacityRange["requiredBytes"] = 0;
  let limitBytes: model.CapacityRange["limitBytes"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        requiredBytes = rt.readInt64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        limitBytes = rt.readInt64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    requiredBytes,
    limitBytes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CapacityRangeCodec: Codec<model.CapacityRange> = rt.codec("CapacityRange", writeCapacityRange, readCapacityRange);

export function writeVolumeAssignment(w: Writer, m: model.VolumeAssignment): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.volumeId !== "") {
    w.uint32(18);
    w.string(m.volumeId);
  }
  if (m.driver !== undefined) {
    w.uint32(26);
    writeDriver(w.fork(), m.driver).ldelim();
  }
  for (const key of Object.keys(m.volumeContext).sort()) {
    const item = m.volumeContext[key];
    if (item === undefined) continue;
    w.uint32(34).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const key of Object.keys(m.publishContext).sort()) {
    const item = m.publishContext[key];
    if (item === undefined) continue;
    w.uint32(42).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.accessMode !== undefined) {
    w.uint32(50);
    writeVolumeAccessMode(w.fork(), m.accessMode).ldelim();
  }
  for (const item of m.secrets) {
    w.uint32(58);
    writeVolumeSecret(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeAssignment(r: Reader, end: number, depth: number): model.VolumeAssignment {
  rt.checkDepth(depth);
  let id: model.VolumeAssignment["id"] = "";
  let volumeId: model.VolumeAssignment["volumeId"] = "";
  let driver: model.VolumeAssignment["driver"] = undefined;
  let volumeContext: model.VolumeAssignment["volumeContext"] = rt.NO_ENTRIES;
  let publishContext: model.VolumeAssignment["publishContext"] = rt.NO_ENTRIES;
  let accessMode: model.VolumeAssignment["accessMode"] = undefined;
  let secrets: model.VolumeAssignment["secrets"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        volumeId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        driver = readDriver(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        volumeContext = rt.readEntry(r, volumeContext, () => "", () => r.string());
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        publishContext = rt.readEntry(r, publishContext, () => "", () => r.string());
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        accessMode = readVolumeAccessMode(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        (secrets = rt.grown(secrets)).push(readVolumeSecret(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    volumeId,
    driver,
    volumeContext,
    publishContext,
    accessMode,
    secrets,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeAssignmentCodec: Codec<model.VolumeAssignment> = rt.codec("VolumeAssignment", writeVolumeAssignment, readVolumeAssignment);

export function writeVolumeAttachment(w: Writer, m: model.VolumeAttachment): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.source !== "") {
    w.uint32(18);
    w.string(m.source);
  }
  if (m.target !== "") {
    w.uint32(26);
    w.string(m.target);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeAttachment(r: Reader, end: number, depth: number): model.VolumeAttachment {
  rt.checkDepth(depth);
  let id: model.VolumeAttachment["id"] = "";
  let source: model.VolumeAttachment["source"] = "";
  let target: model.VolumeAttachment["target"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        source = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        target = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    source,
    target,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeAttachmentCodec: Codec<model.VolumeAttachment> = rt.codec("VolumeAttachment", writeVolumeAttachment, readVolumeAttachment);

export function writeTopologyRequirement(w: Writer, m: model.TopologyRequirement): Writer {
  for (const item of m.requisite) {
    w.uint32(10);
    writeTopology(w.fork(), item).ldelim();
  }
  for (const item of m.preferred) {
    w.uint32(18);
    writeTopology(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTopologyRequirement(r: Reader, end: number, depth: number): model.TopologyRequirement {
  rt.checkDepth(depth);
  let requisite: model.TopologyRequirement["requisite"] = rt.NOTHING;
  let preferred: model.TopologyRequirement["preferred"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (requisite = rt.grown(requisite)).push(readTopology(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (preferred = rt.grown(preferred)).push(readTopology(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    requisite,
    preferred,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TopologyRequirementCodec: Codec<model.TopologyRequirement> = rt.codec("TopologyRequirement", writeTopologyRequirement, readTopologyRequirement);

export function writeTopology(w: Writer, m: model.Topology): Writer {
  for (const key of Object.keys(m.segments).sort()) {
    const item = m.segments[key];
    if (item === undefined) continue;
    w.uint32(10).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTopology(r: Reader, end: number, depth: number): model.Topology {
  rt.checkDepth(depth);
  let segments: model.Topology["segments"] = rt.NO_ENTRIES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        segments = rt.readEntry(r, segments, () => "", () => r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    segments,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TopologyCodec: Codec<model.Topology> = rt.codec("Topology", writeTopology, readTopology);

export function writeVolumeCapability(w: Writer, m: model.VolumeCapability): Writer {
  if (m.block !== undefined) {
    w.uint32(10);
    writeVolumeCapability_BlockVolume(w.fork(), m.block).ldelim();
  }
  if (m.mount !== undefined) {
    w.uint32(18);
    writeVolumeCapability_MountVolume(w.fork(), m.mount).ldelim();
  }
  if (m.accessMode !== undefined) {
    w.uint32(26);
    writeVolumeCapability_AccessMode(w.fork(), m.accessMode).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeCapability(r: Reader, end: number, depth: number): model.VolumeCapability {
  rt.checkDepth(depth);
  let block: model.VolumeCapability["block"] = undefined;
  let mount: model.VolumeCapability["mount"] = undefined;
  let accessMode: model.VolumeCapability["accessMode"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        mount = undefined;
        block = readVolumeCapability_BlockVolume(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        block = undefined;
        mount = readVolumeCapability_MountVolume(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        accessMode = readVolumeCapability_AccessMode(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    block,
    mount,
    accessMode,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeCapabilityCodec: Codec<model.VolumeCapability> = rt.codec("VolumeCapability", writeVolumeCapability, readVolumeCapability);

export function writeVolumeCapability_BlockVolume(w: Writer, m: model.VolumeCapability_BlockVolume): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeCapability_BlockVolume(r: Reader, end: number, depth: number): model.VolumeCapability_BlockVolume {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeCapability_BlockVolumeCodec: Codec<model.VolumeCapability_BlockVolume> = rt.codec("VolumeCapability_BlockVolume", writeVolumeCapability_BlockVolume, readVolumeCapability_BlockVolume);

export function writeVolumeCapability_MountVolume(w: Writer, m: model.VolumeCapability_MountVolume): Writer {
  if (m.fsType !== "") {
    w.uint32(10);
    w.string(m.fsType);
  }
  for (const item of m.mountFlags) {
    w.uint32(18);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeCapability_MountVolume(r: Reader, end: number, depth: number): model.VolumeCapability_MountVolume {
  rt.checkDepth(depth);
  let fsType: model.VolumeCapability_MountVolume["fsType"] = "";
  let mountFlags: model.VolumeCapability_MountVolume["mountFlags"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        fsType = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (mountFlags = rt.grown(mountFlags)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    fsType,
    mountFlags,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeCapability_MountVolumeCodec: Codec<model.VolumeCapability_MountVolume> = rt.codec("VolumeCapability_MountVolume", writeVolumeCapability_MountVolume, readVolumeCapability_MountVolume);

export function writeVolumeCapability_AccessMode(w: Writer, m: model.VolumeCapability_AccessMode): Writer {
  if (m.mode !== 0) {
    w.uint32(8);
    w.int32(m.mode);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readVolumeCapability_AccessMode(r: Reader, end: number, depth: number): model.VolumeCapability_AccessMode {
  rt.checkDepth(depth);
  let mode: model.VolumeCapability_AccessMode["mode"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        mode = r.int32() as model.VolumeCapability_AccessMode_Mode;
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    mode,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const VolumeCapability_AccessModeCodec: Codec<model.VolumeCapability_AccessMode> = rt.codec("VolumeCapability_AccessMode", writeVolumeCapability_AccessMode, readVolumeCapability_AccessMode);

export function writeNodeCertificateStatusRequest(w: Writer, m: model.NodeCertificateStatusRequest): Writer {
  if (m.nodeId !== "") {
    w.uint32(10);
    w.string(m.nodeId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNodeCertificateStatusRequest(r: Reader, end: number, depth: number): model.NodeCertificateStatusRequest {
  rt.checkDepth(depth);
  let nodeId: model.NodeCertificateStatusRequest["nodeId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodeId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NodeCertificateStatusRequestCodec: Codec<model.NodeCertificateStatusRequest> = rt.codec("NodeCertificateStatusRequest", writeNodeCertificateStatusRequest, readNodeCertificateStatusRequest);

export function writeNodeCertificateStatusResponse(w: Writer, m: model.NodeCertificateStatusResponse): Writer {
  if (m.status !== undefined) {
    w.uint32(10);
    writeIssuanceStatus(w.fork(), m.status).ldelim();
  }
  if (m.certificate !== undefined) {
    w.uint32(18);
    writeCertificate(w.fork(), m.certificate).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNodeCertificateStatusResponse(r: Reader, end: number, depth: number): model.NodeCertificateStatusResponse {
  rt.checkDepth(depth);
  let status: model.NodeCertificateStatusResponse["status"] = undefined;
  let certificate: model.NodeCertificateStatusResponse["certificate"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        status = readIssuanceStatus(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        certificate = readCertificate(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    status,
    certificate,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NodeCertificateStatusResponseCodec: Codec<model.NodeCertificateStatusResponse> = rt.codec("NodeCertificateStatusResponse", writeNodeCertificateStatusResponse, readNodeCertificateStatusResponse);

export function writeIssueNodeCertificateRequest(w: Writer, m: model.IssueNodeCertificateRequest): Writer {
  if (m.role !== 0) {
    w.uint32(8);
    w.int32(m.role);
  }
  if (m.csr.length > 0) {
    w.uint32(18);
    w.bytes(m.csr);
  }
  if (m.token !== "") {
    w.uint32(26);
    w.string(m.token);
  }
  if (m.availability !== 0) {
    w.uint32(32);
    w.int32(m.availability);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readIssueNodeCertificateRequest(r: Reader, end: number, depth: number): model.IssueNodeCertificateRequest {
  rt.checkDepth(depth);
  let role: model.IssueNodeCertificateRequest["role"] = 0;
  let csr: model.IssueNodeCertificateRequest["csr"] = rt.NO_BYTES;
  let token: model.IssueNodeCertificateRequest["token"] = "";
  let availability: model.IssueNodeCertificateRequest["availability"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        role = r.int32() as model.NodeRole;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        csr = rt.readBytes(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        token = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        availability = r.int32() as model.NodeSpec_Availability;
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    role,
    csr,
    token,
    availability,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const IssueNodeCertificateRequestCodec: Codec<model.IssueNodeCertificateRequest> = rt.codec("IssueNodeCertificateRequest", writeIssueNodeCertificateRequest, readIssueNodeCertificateRequest);

export function writeIssueNodeCertificateResponse(w: Writer, m: model.IssueNodeCertificateResponse): Writer {
  if (m.nodeId !== "") {
    w.uint32(10);
    w.string(m.nodeId);
  }
  if (m.nodeMembership !== 0) {
    w.uint32(16);
    w.int32(m.nodeMembership);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readIssueNodeCertificateResponse(r: Reader, end: number, depth: number): model.IssueNodeCertificateResponse {
  rt.checkDepth(depth);
  let nodeId: model.IssueNodeCertificateResponse["nodeId"] = "";
  let nodeMembership: model.IssueNodeCertificateResponse["nodeMembership"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        nodeMembership = r.int32() as model.NodeSpec_Membership;
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodeId,
    nodeMembership,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const IssueNodeCertificateResponseCodec: Codec<model.IssueNodeCertificateResponse> = rt.codec("IssueNodeCertificateResponse", writeIssueNodeCertificateResponse, readIssueNodeCertificateResponse);

export function writeGetRootCACertificateRequest(w: Writer, m: model.GetRootCACertificateRequest): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetRootCACertificateRequest(r: Reader, end: number, depth: number): model.GetRootCACertificateRequest {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetRootCACertificateRequestCodec: Codec<model.GetRootCACertificateRequest> = rt.codec("GetRootCACertificateRequest", writeGetRootCACertificateRequest, readGetRootCACertificateRequest);

export function writeGetRootCACertificateResponse(w: Writer, m: model.GetRootCACertificateResponse): Writer {
  if (m.certificate.length > 0) {
    w.uint32(10);
    w.bytes(m.certificate);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetRootCACertificateResponse(r: Reader, end: number, depth: number): model.GetRootCACertificateResponse {
  rt.checkDepth(depth);
  let certificate: model.GetRootCACertificateResponse["certificate"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        certificate = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    certificate,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetRootCACertificateResponseCodec: Codec<model.GetRootCACertificateResponse> = rt.codec("GetRootCACertificateResponse", writeGetRootCACertificateResponse, readGetRootCACertificateResponse);

export function writeGetUnlockKeyRequest(w: Writer, m: model.GetUnlockKeyRequest): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetUnlockKeyRequest(r: Reader, end: number, depth: number): model.GetUnlockKeyRequest {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetUnlockKeyRequestCodec: Codec<model.GetUnlockKeyRequest> = rt.codec("GetUnlockKeyRequest", writeGetUnlockKeyRequest, readGetUnlockKeyRequest);

export function writeGetUnlockKeyResponse(w: Writer, m: model.GetUnlockKeyResponse): Writer {
  if (m.unlockKey.length > 0) {
    w.uint32(10);
    w.bytes(m.unlockKey);
  }
  if (m.version !== undefined) {
    w.uint32(18);
    writeVersion(w.fork(), m.version).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetUnlockKeyResponse(r: Reader, end: number, depth: number): model.GetUnlockKeyResponse {
  rt.checkDepth(depth);
  let unlockKey: model.GetUnlockKeyResponse["unlockKey"] = rt.NO_BYTES;
  let version: model.GetUnlockKeyResponse["version"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        unlockKey = rt.readBytes(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        version = readVersion(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    unlockKey,
    version,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetUnlockKeyResponseCodec: Codec<model.GetUnlockKeyResponse> = rt.codec("GetUnlockKeyResponse", writeGetUnlockKeyResponse, readGetUnlockKeyResponse);

export function writeGetNodeRequest(w: Writer, m: model.GetNodeRequest): Writer {
  if (m.nodeId !== "") {
    w.uint32(10);
    w.string(m.nodeId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetNodeRequest(r: Reader, end: number, depth: number): model.GetNodeRequest {
  rt.checkDepth(depth);
  let nodeId: model.GetNodeRequest["nodeId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodeId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetNodeRequestCodec: Codec<model.GetNodeRequest> = rt.codec("GetNodeRequest", writeGetNodeRequest, readGetNodeRequest);

export function writeGetNodeResponse(w: Writer, m: model.GetNodeResponse): Writer {
  if (m.node !== undefined) {
    w.uint32(10);
    writeNode(w.fork(), m.node).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetNodeResponse(r: Reader, end: number, depth: number): model.GetNodeResponse {
  rt.checkDepth(depth);
  let node: model.GetNodeResponse["node"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        node = readNode(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    node,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetNodeResponseCodec: Codec<model.GetNodeResponse> = rt.codec("GetNodeResponse", writeGetNodeResponse, readGetNodeResponse);

export function writeListNodesRequest(w: Writer, m: model.ListNodesRequest): Writer {
  if (m.filters !== undefined) {
    w.uint32(10);
    writeListNodesRequest_Filters(w.fork(), m.filters).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListNodesRequest(r: Reader, end: number, depth: number): model.ListNodesRequest {
  rt.checkDepth(depth);
  let filters: model.ListNodesRequest["filters"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        filters = readListNodesRequest_Filters(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    filters,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListNodesRequestCodec: Codec<model.ListNodesRequest> = rt.codec("ListNodesRequest", writeListNodesRequest, readListNodesRequest);

export function writeListNodesRequest_Filters(w: Writer, m: model.ListNodesRequest_Filters): Writer {
  for (const item of m.names) {
    w.uint32(10);
    w.string(item);
  }
  for (const item of m.idPrefixes) {
    w.uint32(18);
    w.string(item);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(26).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const key of Object.keys(m.nodeLabels).sort()) {
    const item = m.nodeLabels[key];
    if (item === undefined) continue;
    w.uint32(58).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.memberships) {
    w.uint32(32);
    w.int32(item);
  }
  for (const item of m.roles) {
    w.uint32(40);
    w.int32(item);
  }
  for (const item of m.namePrefixes) {
    w.uint32(50);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListNodesRequest_Filters(r: Reader, end: number, depth: number): model.ListNodesRequest_Filters {
  rt.checkDepth(depth);
  let names: model.ListNodesRequest_Filters["names"] = rt.NOTHING;
  let idPrefixes: model.ListNodesRequest_Filters["idPrefixes"] = rt.NOTHING;
  let labels: model.ListNodesRequest_Filters["labels"] = rt.NO_ENTRIES;
  let nodeLabels: model.ListNodesRequest_Filters["nodeLabels"] = rt.NO_ENTRIES;
  let memberships: model.ListNodesRequest_Filters["memberships"] = rt.NOTHING;
  let roles: model.ListNodesRequest_Filters["roles"] = rt.NOTHING;
  let namePrefixes: model.ListNodesRequest_Filters["namePrefixes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (idPrefixes = rt.grown(idPrefixes)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        nodeLabels = rt.readEntry(r, nodeLabels, () => "", () => r.string());
        break;
      }
      case 4: {
        if ((tag & 7) === 2) {
          const last = rt.readEnd(r);
          while (r.pos < last) (memberships = rt.grown(memberships)).push(r.int32() as model.NodeSpec_Membership);
        } else {
          rt.checkWire(tag, 0);
          (memberships = rt.grown(memberships)).push(r.int32() as model.NodeSpec_Membership);
        }
        break;
      }
      case 5: {
        if ((tag & 7) === 2) {
          const last = rt.readEnd(r);
          while (r.pos < last) (roles = rt.grown(roles)).push(r.int32() as model.NodeRole);
        } else {
          rt.checkWire(tag, 0);
          (roles = rt.grown(roles)).push(r.int32() as model.NodeRole);
        }
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        (namePrefixes = rt.grown(namePrefixes)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    names,
    idPrefixes,
    labels,
    nodeLabels,
    memberships,
    roles,
    namePrefixes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListNodesRequest_FiltersCodec: Codec<model.ListNodesRequest_Filters> = rt.codec("ListNodesRequest_Filters", writeListNodesRequest_Filters, readListNodesRequest_Filters);

export function writeListNodesResponse(w: Writer, m: model.ListNodesResponse): Writer {
  for (const item of m.nodes) {
    w.uint32(10);
    writeNode(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListNodesResponse(r: Reader, end: number, depth: number): model.ListNodesResponse {
  rt.checkDepth(depth);
  let nodes: model.ListNodesResponse["nodes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (nodes = rt.grown(nodes)).push(readNode(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListNodesResponseCodec: Codec<model.ListNodesResponse> = rt.codec("ListNodesResponse", writeListNodesResponse, readListNodesResponse);

export function writeUpdateNodeRequest(w: Writer, m: model.UpdateNodeRequest): Writer {
  if (m.nodeId !== "") {
    w.uint32(10);
    w.string(m.nodeId);
  }
  if (m.nodeVersion !== undefined) {
    w.uint32(18);
    writeVersion(w.fork(), m.nodeVersion).ldelim();
  }
  if (m.spec !== undefined) {
    w.uint32(26);
    writeNodeSpec(w.fork(), m.spec).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateNodeRequest(r: Reader, end: number, depth: number): model.UpdateNodeRequest {
  rt.checkDepth(depth);
  let nodeId: model.UpdateNodeRequest["nodeId"] = "";
  let nodeVersion: model.UpdateNodeRequest["nodeVersion"] = undefined;
  let spec: model.UpdateNodeRequest["spec"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        nodeVersion = readVersion(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        spec = readNodeSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodeId,
    nodeVersion,
    spec,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateNodeRequestCodec: Codec<model.UpdateNodeRequest> = rt.codec("UpdateNodeRequest", writeUpdateNodeRequest, readUpdateNodeRequest);

export function writeUpdateNodeResponse(w: Writer, m: model.UpdateNodeResponse): Writer {
  if (m.node !== undefined) {
    w.uint32(10);
    writeNode(w.fork(), m.node).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateNodeResponse(r: Reader, end: number, depth: number): model.UpdateNodeResponse {
  rt.checkDepth(depth);
  let node: model.UpdateNodeResponse["node"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        node = readNode(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    node,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateNodeResponseCodec: Codec<model.UpdateNodeResponse> = rt.codec("UpdateNodeResponse", writeUpdateNodeResponse, readUpdateNodeResponse);

export function writeRemoveNodeRequest(w: Writer, m: model.RemoveNodeRequest): Writer {
  if (m.nodeId !== "") {
    w.uint32(10);
    w.string(m.nodeId);
  }
  if (m.force) {
    w.uint32(16);
    w.bool(m.force);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveNodeRequest(r: Reader, end: number, depth: number): model.RemoveNodeRequest {
  rt.checkDepth(depth);
  let nodeId: model.RemoveNodeRequest["nodeId"] = "";
  let force: model.RemoveNodeRequest["force"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        force = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodeId,
    force,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveNodeRequestCodec: Codec<model.RemoveNodeRequest> = rt.codec("RemoveNodeRequest", writeRemoveNodeRequest, readRemoveNodeRequest);

export function writeRemoveNodeResponse(w: Writer, m: model.RemoveNodeResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveNodeResponse(r: Reader, end: number, depth: number): model.RemoveNodeResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveNodeResponseCodec: Codec<model.RemoveNodeResponse> = rt.codec("RemoveNodeResponse", writeRemoveNodeResponse, readRemoveNodeResponse);

export function writeGetTaskRequest(w: Writer, m: model.GetTaskRequest): Writer {
  if (m.taskId !== "") {
    w.uint32(10);
    w.string(m.taskId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetTaskRequest(r: Reader, end: number, depth: number): model.GetTaskRequest {
  rt.checkDepth(depth);
  let taskId: model.GetTaskRequest["taskId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        taskId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    taskId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetTaskRequestCodec: Codec<model.GetTaskRequest> = rt.codec("GetTaskRequest", writeGetTaskRequest, readGetTaskRequest);

export function writeGetTaskResponse(w: Writer, m: model.GetTaskResponse): Writer {
  if (m.task !== undefined) {
    w.uint32(10);
    writeTask(w.fork(), m.task).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetTaskResponse(r: Reader, end: number, depth: number): model.GetTaskResponse {
  rt.checkDepth(depth);
  let task: model.GetTaskResponse["task"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        task = readTask(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    task,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetTaskResponseCodec: Codec<model.GetTaskResponse> = rt.codec("GetTaskResponse", writeGetTaskResponse, readGetTaskResponse);

export function writeRemoveTaskRequest(w: Writer, m: model.RemoveTaskRequest): Writer {
  if (m.taskId !== "") {
    w.uint32(10);
    w.string(m.taskId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveTaskRequest(r: Reader, end: number, depth: number): model.RemoveTaskRequest {
  rt.checkDepth(depth);
  let taskId: model.RemoveTaskRequest["taskId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        taskId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    taskId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveTaskRequestCodec: Codec<model.RemoveTaskRequest> = rt.codec("RemoveTaskRequest", writeRemoveTaskRequest, readRemoveTaskRequest);

export function writeRemoveTaskResponse(w: Writer, m: model.RemoveTaskResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveTaskResponse(r: Reader, end: number, depth: number): model.RemoveTaskResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveTaskResponseCodec: Codec<model.RemoveTaskResponse> = rt.codec("RemoveTaskResponse", writeRemoveTaskResponse, readRemoveTaskResponse);

export function writeListTasksRequest(w: Writer, m: model.ListTasksRequest): Writer {
  if (m.filters !== undefined) {
    w.uint32(10);
    writeListTasksRequest_Filters(w.fork(), m.filters).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListTasksRequest(r: Reader, end: number, depth: number): model.ListTasksRequest {
  rt.checkDepth(depth);
  let filters: model.ListTasksRequest["filters"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        filters = readListTasksRequest_Filters(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    filters,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListTasksRequestCodec: Codec<model.ListTasksRequest> = rt.codec("ListTasksRequest", writeListTasksRequest, readListTasksRequest);

export function writeListTasksRequest_Filters(w: Writer, m: model.ListTasksRequest_Filters): Writer {
  for (const item of m.names) {
    w.uint32(10);
    w.string(item);
  }
  for (const item of m.idPrefixes) {
    w.uint32(18);
    w.string(item);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(26).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.serviceIds) {
    w.uint32(34);
    w.string(item);
  }
  for (const item of m.nodeIds) {
    w.uint32(42);
    w.string(item);
  }
  for (const item of m.desiredStates) {
    w.uint32(48);
    w.int32(item);
  }
  for (const item of m.namePrefixes) {
    w.uint32(58);
    w.string(item);
  }
  for (const item of m.runtimes) {
    w.uint32(74);
    w.string(item);
  }
  if (m.upToDate) {
    w.uint32(64);
    w.bool(m.upToDate);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListTasksRequest_Filters(r: Reader, end: number, depth: number): model.ListTasksRequest_Filters {
  rt.checkDepth(depth);
  let names: model.ListTasksRequest_Filters["names"] = rt.NOTHING;
  let idPrefixes: model.ListTasksRequest_Filters["idPrefixes"] = rt.NOTHING;
  let labels: model.ListTasksRequest_Filters["labels"] = rt.NO_ENTRIES;
  let serviceIds: model.ListTasksRequest_Filters["serviceIds"] = rt.NOTHING;
  let nodeIds: model.ListTasksRequest_Filters["nodeIds"] = rt.NOTHING;
  let desiredStates: model.ListTasksRequest_Filters["desiredStates"] = rt.NOTHING;
  let namePrefixes: model.ListTasksRequest_Filters["namePrefixes"] = rt.NOTHING;
  let runtimes: model.ListTasksRequest_Filters["runtimes"] = rt.NOTHING;
  let upToDate: model.ListTasksRequest_Filters["upToDate"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (idPrefixes = rt.grown(idPrefixes)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (serviceIds = rt.grown(serviceIds)).push(r.string());
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (nodeIds = rt.grown(nodeIds)).push(r.string());
        break;
      }
      case 6: {
        if ((tag & 7) === 2) {
          const last = rt.readEnd(r);
          while (r.pos < last) (desiredStates = rt.grown(desiredStates)).push(r.int32() as model.TaskState);
        } else {
          rt.checkWire(tag, 0);
          (desiredStates = rt.grown(desiredStates)).push(r.int32() as model.TaskState);
        }
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        (namePrefixes = rt.grown(namePrefixes)).push(r.string());
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        (runtimes = rt.grown(runtimes)).push(r.string());
        break;
      }
      case 8: {
        rt.checkWire(tag, 0);
        upToDate = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    names,
    idPrefixes,
    labels,
    serviceIds,
    nodeIds,
    desiredStates,
    namePrefixes,
    runtimes,
    upToDate,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListTasksRequest_FiltersCodec: Codec<model.ListTasksRequest_Filters> = rt.codec("ListTasksRequest_Filters", writeListTasksRequest_Filters, readListTasksRequest_Filters);

export function writeListTasksResponse(w: Writer, m: model.ListTasksResponse): Writer {
  for (const item of m.tasks) {
    w.uint32(10);
    writeTask(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListTasksResponse(r: Reader, end: number, depth: number): model.ListTasksResponse {
  rt.checkDepth(depth);
  let tasks: model.ListTasksResponse["tasks"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (tasks = rt.grown(tasks)).push(readTask(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    tasks,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListTasksResponseCodec: Codec<model.ListTasksResponse> = rt.codec("ListTasksResponse", writeListTasksResponse, readListTasksResponse);

export function writeCreateServiceRequest(w: Writer, m: model.CreateServiceRequest): Writer {
  if (m.spec !== undefined) {
    w.uint32(10);
    writeServiceSpec(w.fork(), m.spec).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCreateServiceRequest(r: Reader, end: number, depth: number): model.CreateServiceRequest {
  rt.checkDepth(depth);
  let spec: model.CreateServiceRequest["spec"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        spec = readServiceSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    spec,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CreateServiceRequestCodec: Codec<model.CreateServiceRequest> = rt.codec("CreateServiceRequest", writeCreateServiceRequest, readCreateServiceRequest);

export function writeCreateServiceResponse(w: Writer, m: model.CreateServiceResponse): Writer {
  if (m.service !== undefined) {
    w.uint32(10);
    writeService(w.fork(), m.service).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCreateServiceResponse(r: Reader, end: number, depth: number): model.CreateServiceResponse {
  rt.checkDepth(depth);
  let service: model.CreateServiceResponse["service"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        service = readService(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    service,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CreateServiceResponseCodec: Codec<model.CreateServiceResponse> = rt.codec("CreateServiceResponse", writeCreateServiceResponse, readCreateServiceResponse);

export function writeGetServiceRequest(w: Writer, m: model.GetServiceRequest): Writer {
  if (m.serviceId !== "") {
    w.uint32(10);
    w.string(m.serviceId);
  }
  if (m.insertDefaults) {
    w.uint32(16);
    w.bool(m.insertDefaults);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetServiceRequest(r: Reader, end: number, depth: number): model.GetServiceRequest {
  rt.checkDepth(depth);
  let serviceId: model.GetServiceRequest["serviceId"] = "";
  let insertDefaults: model.GetServiceRequest["insertDefaults"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        insertDefaults = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceId,
    insertDefaults,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetServiceRequestCodec: Codec<model.GetServiceRequest> = rt.codec("GetServiceRequest", writeGetServiceRequest, readGetServiceRequest);

export function writeGetServiceResponse(w: Writer, m: model.GetServiceResponse): Writer {
  if (m.service !== undefined) {
    w.uint32(10);
    writeService(w.fork(), m.service).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetServiceResponse(r: Reader, end: number, depth: number): model.GetServiceResponse {
  rt.checkDepth(depth);
  let service: model.GetServiceResponse["service"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        service = readService(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    service,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetServiceResponseCodec: Codec<model.GetServiceResponse> = rt.codec("GetServiceResponse", writeGetServiceResponse, readGetServiceResponse);

export function writeUpdateServiceRequest(w: Writer, m: model.UpdateServiceRequest): Writer {
  if (m.serviceId !== "") {
    w.uint32(10);
    w.string(m.serviceId);
  }
  if (m.serviceVersion !== undefined) {
    w.uint32(18);
    writeVersion(w.fork(), m.serviceVersion).ldelim();
  }
  if (m.spec !== undefined) {
    w.uint32(26);
    writeServiceSpec(w.fork(), m.spec).ldelim();
  }
  if (m.rollback !== 0) {
    w.uint32(32);
    w.int32(m.rollback);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateServiceRequest(r: Reader, end: number, depth: number): model.UpdateServiceRequest {
  rt.checkDepth(depth);
  let serviceId: model.UpdateServiceRequest["serviceId"] = "";
  let serviceVersion: model.UpdateServiceRequest["serviceVersion"] = undefined;
  let spec: model.UpdateServiceRequest["spec"] = undefined;
  let rollback: model.UpdateServiceRequest["rollback"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        serviceVersion = readVersion(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        spec = readServiceSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        rollback = r.int32() as model.UpdateServiceRequest_Rollback;
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceId,
    serviceVersion,
    spec,
    rollback,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateServiceRequestCodec: Codec<model.UpdateServiceRequest> = rt.codec("UpdateServiceRequest", writeUpdateServiceRequest, readUpdateServiceRequest);

export function writeUpdateServiceResponse(w: Writer, m: model.UpdateServiceResponse): Writer {
  if (m.service !== undefined) {
    w.uint32(10);
    writeService(w.fork(), m.service).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateServiceResponse(r: Reader, end: number, depth: number): model.UpdateServiceResponse {
  rt.checkDepth(depth);
  let service: model.UpdateServiceResponse["service"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        service = readService(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    service,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateServiceResponseCodec: Codec<model.UpdateServiceResponse> = rt.codec("UpdateServiceResponse", writeUpdateServiceResponse, readUpdateServiceResponse);

export function writeRemoveServiceRequest(w: Writer, m: model.RemoveServiceRequest): Writer {
  if (m.serviceId !== "") {
    w.uint32(10);
    w.string(m.serviceId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveServiceRequest(r: Reader, end: number, depth: number): model.RemoveServiceRequest {
  rt.checkDepth(depth);
  let serviceId: model.RemoveServiceRequest["serviceId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveServiceRequestCodec: Codec<model.RemoveServiceRequest> = rt.codec("RemoveServiceRequest", writeRemoveServiceRequest, readRemoveServiceRequest);

export function writeRemoveServiceResponse(w: Writer, m: model.RemoveServiceResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveServiceResponse(r: Reader, end: number, depth: number): model.RemoveServiceResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveServiceResponseCodec: Codec<model.RemoveServiceResponse> = rt.codec("RemoveServiceResponse", writeRemoveServiceResponse, readRemoveServiceResponse);

export function writeListServicesRequest(w: Writer, m: model.ListServicesRequest): Writer {
  if (m.filters !== undefined) {
    w.uint32(10);
    writeListServicesRequest_Filters(w.fork(), m.filters).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListServicesRequest(r: Reader, end: number, depth: number): model.ListServicesRequest {
  rt.checkDepth(depth);
  let filters: model.ListServicesRequest["filters"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        filters = readListServicesRequest_Filters(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    filters,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListServicesRequestCodec: Codec<model.ListServicesRequest> = rt.codec("ListServicesRequest", writeListServicesRequest, readListServicesRequest);

export function writeListServicesRequest_Filters(w: Writer, m: model.ListServicesRequest_Filters): Writer {
  for (const item of m.names) {
    w.uint32(10);
    w.string(item);
  }
  for (const item of m.idPrefixes) {
    w.uint32(18);
    w.string(item);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(26).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.namePrefixes) {
    w.uint32(34);
    w.string(item);
  }
  for (const item of m.runtimes) {
    w.uint32(42);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListServicesRequest_Filters(r: Reader, end: number, depth: number): model.ListServicesRequest_Filters {
  rt.checkDepth(depth);
  let names: model.ListServicesRequest_Filters["names"] = rt.NOTHING;
  let idPrefixes: model.ListServicesRequest_Filters["idPrefixes"] = rt.NOTHING;
  let labels: model.ListServicesRequest_Filters["labels"] = rt.NO_ENTRIES;
  let namePrefixes: model.ListServicesRequest_Filters["namePrefixes"] = rt.NOTHING;
  let runtimes: model.ListServicesRequest_Filters["runtimes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (idPrefixes = rt.grown(idPrefixes)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (namePrefixes = rt.grown(namePrefixes)).push(r.string());
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (runtimes = rt.grown(runtimes)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    names,
    idPrefixes,
    labels,
    namePrefixes,
    runtimes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListServicesRequest_FiltersCodec: Codec<model.ListServicesRequest_Filters> = rt.codec("ListServicesRequest_Filters", writeListServicesRequest_Filters, readListServicesRequest_Filters);

export function writeListServicesResponse(w: Writer, m: model.ListServicesResponse): Writer {
  for (const item of m.services) {
    w.uint32(10);
    writeService(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListServicesResponse(r: Reader, end: number, depth: number): model.ListServicesResponse {
  rt.checkDepth(depth);
  let services: model.ListServicesResponse["services"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (services = rt.grown(services)).push(readService(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    services,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListServicesResponseCodec: Codec<model.ListServicesResponse> = rt.codec("ListServicesResponse", writeListServicesResponse, readListServicesResponse);

export function writeListServiceStatusesRequest(w: Writer, m: model.ListServiceStatusesRequest): Writer {
  for (const item of m.services) {
    w.uint32(10);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListServiceStatusesRequest(r: Reader, end: number, depth: number): model.ListServiceStatusesRequest {
  rt.checkDepth(depth);
  let services: model.ListServiceStatusesRequest["services"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (services = rt.grown(services)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    services,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListServiceStatusesRequestCodec: Codec<model.ListServiceStatusesRequest> = rt.codec("ListServiceStatusesRequest", writeListServiceStatusesRequest, readListServiceStatusesRequest);

export function writeListServiceStatusesResponse(w: Writer, m: model.ListServiceStatusesResponse): Writer {
  for (const item of m.statuses) {
    w.uint32(10);
    writeListServiceStatusesResponse_ServiceStatus(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListServiceStatusesResponse(r: Reader, end: number, depth: number): model.ListServiceStatusesResponse {
  rt.checkDepth(depth);
  let statuses: model.ListServiceStatusesResponse["statuses"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (statuses = rt.grown(statuses)).push(readListServiceStatusesResponse_ServiceStatus(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    statuses,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListServiceStatusesResponseCodec: Codec<model.ListServiceStatusesResponse> = rt.codec("ListServiceStatusesResponse", writeListServiceStatusesResponse, readListServiceStatusesResponse);

export function writeListServiceStatusesResponse_ServiceStatus(w: Writer, m: model.ListServiceStatusesResponse_ServiceStatus): Writer {
  if (m.serviceId !== "") {
    w.uint32(10);
    w.string(m.serviceId);
  }
  if (m.desiredTasks !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.desiredTasks);
  }
  if (m.runningTasks !== 0) {
    w.uint32(24);
    rt.writeInt64(w, m.runningTasks);
  }
  if (m.completedTasks !== 0) {
    w.uint32(32);
    rt.writeInt64(w, m.completedTasks);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListServiceStatusesResponse_ServiceStatus(r: Reader, end: number, depth: number): model.ListServiceStatusesResponse_ServiceStatus {
  rt.checkDepth(depth);
  let serviceId: model.ListServiceStatusesResponse_ServiceStatus["serviceId"] = "";
  let desiredTasks: model.ListServiceStatusesResponse_ServiceStatus["desiredTasks"] = 0;
  let runningTasks: model.ListServiceStatusesResponse_ServiceStatus["runningTasks"] = 0;
  let completedTasks: model.ListServiceStatusesResponse_ServiceStatus["completedTasks"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        desiredTasks = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        runningTasks = rt.readUint64(r);
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        completedTasks = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceId,
    desiredTasks,
    runningTasks,
    completedTasks,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListServiceStatusesResponse_ServiceStatusCodec: Codec<model.ListServiceStatusesResponse_ServiceStatus> = rt.codec("ListServiceStatusesResponse_ServiceStatus", writeListServiceStatusesResponse_ServiceStatus, readListServiceStatusesResponse_ServiceStatus);

export function writeCreateNetworkRequest(w: Writer, m: model.CreateNetworkRequest): Writer {
  if (m.spec !== undefined) {
    w.uint32(10);
    writeNetworkSpec(w.fork(), m.spec).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCreateNetworkRequest(r: Reader, end: number, depth: number): model.CreateNetworkRequest {
  rt.checkDepth(depth);
  let spec: model.CreateNetworkRequest["spec"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        spec = readNetworkSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    spec,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CreateNetworkRequestCodec: Codec<model.CreateNetworkRequest> = rt.codec("CreateNetworkRequest", writeCreateNetworkRequest, readCreateNetworkRequest);

export function writeCreateNetworkResponse(w: Writer, m: model.CreateNetworkResponse): Writer {
  if (m.network !== undefined) {
    w.uint32(10);
    writeNetwork(w.fork(), m.network).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCreateNetworkResponse(r: Reader, end: number, depth: number): model.CreateNetworkResponse {
  rt.checkDepth(depth);
  let network: model.CreateNetworkResponse["network"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        network = readNetwork(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    network,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CreateNetworkResponseCodec: Codec<model.CreateNetworkResponse> = rt.codec("CreateNetworkResponse", writeCreateNetworkResponse, readCreateNetworkResponse);

export function writeGetNetworkRequest(w: Writer, m: model.GetNetworkRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.networkId !== "") {
    w.uint32(18);
    w.string(m.networkId);
  }
  if (m.appdata !== undefined) {
    w.uint32(26);
    writeAny(w.fork(), m.appdata).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetNetworkRequest(r: Reader, end: number, depth: number): model.GetNetworkRequest {
  rt.checkDepth(depth);
  let name: model.GetNetworkRequest["name"] = "";
  let networkId: model.GetNetworkRequest["networkId"] = "";
  let appdata: model.GetNetworkRequest["appdata"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        networkId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        appdata = readAny(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    networkId,
    appdata,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetNetworkRequestCodec: Codec<model.GetNetworkRequest> = rt.codec("GetNetworkRequest", writeGetNetworkRequest, readGetNetworkRequest);

export function writeGetNetworkResponse(w: Writer, m: model.GetNetworkResponse): Writer {
  if (m.network !== undefined) {
    w.uint32(10);
    writeNetwork(w.fork(), m.network).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetNetworkResponse(r: Reader, end: number, depth: number): model.GetNetworkResponse {
  rt.checkDepth(depth);
  let network: model.GetNetworkResponse["network"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        network = readNetwork(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    network,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetNetworkResponseCodec: Codec<model.GetNetworkResponse> = rt.codec("GetNetworkResponse", writeGetNetworkResponse, readGetNetworkResponse);

export function writeRemoveNetworkRequest(w: Writer, m: model.RemoveNetworkRequest): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.networkId !== "") {
    w.uint32(18);
    w.string(m.networkId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveNetworkRequest(r: Reader, end: number, depth: number): model.RemoveNetworkRequest {
  rt.checkDepth(depth);
  let name: model.RemoveNetworkRequest["name"] = "";
  let networkId: model.RemoveNetworkRequest["networkId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        networkId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    networkId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveNetworkRequestCodec: Codec<model.RemoveNetworkRequest> = rt.codec("RemoveNetworkRequest", writeRemoveNetworkRequest, readRemoveNetworkRequest);

export function writeRemoveNetworkResponse(w: Writer, m: model.RemoveNetworkResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveNetworkResponse(r: Reader, end: number, depth: number): model.RemoveNetworkResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveNetworkResponseCodec: Codec<model.RemoveNetworkResponse> = rt.codec("RemoveNetworkResponse", writeRemoveNetworkResponse, readRemoveNetworkResponse);

export function writeListNetworksRequest(w: Writer, m: model.ListNetworksRequest): Writer {
  if (m.filters !== undefined) {
    w.uint32(10);
    writeListNetworksRequest_Filters(w.fork(), m.filters).ldelim();
  }
  if (m.appdata !== undefined) {
    w.uint32(18);
    writeAny(w.fork(), m.appdata).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListNetworksRequest(r: Reader, end: number, depth: number): model.ListNetworksRequest {
  rt.checkDepth(depth);
  let filters: model.ListNetworksRequest["filters"] = undefined;
  let appdata: model.ListNetworksRequest["appdata"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        filters = readListNetworksRequest_Filters(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        appdata = readAny(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    filters,
    appdata,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListNetworksRequestCodec: Codec<model.ListNetworksRequest> = rt.codec("ListNetworksRequest", writeListNetworksRequest, readListNetworksRequest);

export function writeListNetworksRequest_Filters(w: Writer, m: model.ListNetworksRequest_Filters): Writer {
  for (const item of m.names) {
    w.uint32(10);
    w.string(item);
  }
  for (const item of m.idPrefixes) {
    w.uint32(18);
    w.string(item);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(26).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.namePrefixes) {
    w.uint32(34);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListNetworksRequest_Filters(r: Reader, end: number, depth: number): model.ListNetworksRequest_Filters {
  rt.checkDepth(depth);
  let names: model.ListNetworksRequest_Filters["names"] = rt.NOTHING;
  let idPrefixes: model.ListNetworksRequest_Filters["idPrefixes"] = rt.NOTHING;
  let labels: model.ListNetworksRequest_Filters["labels"] = rt.NO_ENTRIES;
  let namePrefixes: model.ListNetworksRequest_Filters["namePrefixes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (idPrefixes = rt.grown(idPrefixes)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (namePrefixes = rt.grown(namePrefixes)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    names,
    idPrefixes,
    labels,
    namePrefixes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListNetworksRequest_FiltersCodec: Codec<model.ListNetworksRequest_Filters> = rt.codec("ListNetworksRequest_Filters", writeListNetworksRequest_Filters, readListNetworksRequest_Filters);

export function writeListNetworksResponse(w: Writer, m: model.ListNetworksResponse): Writer {
  for (const item of m.networks) {
    w.uint32(10);
    writeNetwork(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListNetworksResponse(r: Reader, end: number, depth: number): model.ListNetworksResponse {
  rt.checkDepth(depth);
  let networks: model.ListNetworksResponse["networks"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (networks = rt.grown(networks)).push(readNetwork(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    networks,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListNetworksResponseCodec: Codec<model.ListNetworksResponse> = rt.codec("ListNetworksResponse", writeListNetworksResponse, readListNetworksResponse);

export function writeGetClusterRequest(w: Writer, m: model.GetClusterRequest): Writer {
  if (m.clusterId !== "") {
    w.uint32(10);
    w.string(m.clusterId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetClusterRequest(r: Reader, end: number, depth: number): model.GetClusterRequest {
  rt.checkDepth(depth);
  let clusterId: model.GetClusterRequest["clusterId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        clusterId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    clusterId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetClusterRequestCodec: Codec<model.GetClusterRequest> = rt.codec("GetClusterRequest", writeGetClusterRequest, readGetClusterRequest);

export function writeGetClusterResponse(w: Writer, m: model.GetClusterResponse): Writer {
  if (m.cluster !== undefined) {
    w.uint32(10);
    writeCluster(w.fork(), m.cluster).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetClusterResponse(r: Reader, end: number, depth: number): model.GetClusterResponse {
  rt.checkDepth(depth);
  let cluster: model.GetClusterResponse["cluster"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        cluster = readCluster(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    cluster,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetClusterResponseCodec: Codec<model.GetClusterResponse> = rt.codec("GetClusterResponse", writeGetClusterResponse, readGetClusterResponse);

export function writeListClustersRequest(w: Writer, m: model.ListClustersRequest): Writer {
  if (m.filters !== undefined) {
    w.uint32(10);
    writeListClustersRequest_Filters(w.fork(), m.filters).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListClustersRequest(r: Reader, end: number, depth: number): model.ListClustersRequest {
  rt.checkDepth(depth);
  let filters: model.ListClustersRequest["filters"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        filters = readListClustersRequest_Filters(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    filters,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListClustersRequestCodec: Codec<model.ListClustersRequest> = rt.codec("ListClustersRequest", writeListClustersRequest, readListClustersRequest);

export function writeListClustersRequest_Filters(w: Writer, m: model.ListClustersRequest_Filters): Writer {
  for (const item of m.names) {
    w.uint32(10);
    w.string(item);
  }
  for (const item of m.idPrefixes) {
    w.uint32(18);
    w.string(item);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(26).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.namePrefixes) {
    w.uint32(34);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListClustersRequest_Filters(r: Reader, end: number, depth: number): model.ListClustersRequest_Filters {
  rt.checkDepth(depth);
  let names: model.ListClustersRequest_Filters["names"] = rt.NOTHING;
  let idPrefixes: model.ListClustersRequest_Filters["idPrefixes"] = rt.NOTHING;
  let labels: model.ListClustersRequest_Filters["labels"] = rt.NO_ENTRIES;
  let namePrefixes: model.ListClustersRequest_Filters["namePrefixes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (idPrefixes = rt.grown(idPrefixes)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (namePrefixes = rt.grown(namePrefixes)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    names,
    idPrefixes,
    labels,
    namePrefixes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListClustersRequest_FiltersCodec: Codec<model.ListClustersRequest_Filters> = rt.codec("ListClustersRequest_Filters", writeListClustersRequest_Filters, readListClustersRequest_Filters);

export function writeListClustersResponse(w: Writer, m: model.ListClustersResponse): Writer {
  for (const item of m.clusters) {
    w.uint32(10);
    writeCluster(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListClustersResponse(r: Reader, end: number, depth: number): model.ListClustersResponse {
  rt.checkDepth(depth);
  let clusters: model.ListClustersResponse["clusters"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (clusters = rt.grown(clusters)).push(readCluster(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    clusters,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListClustersResponseCodec: Codec<model.ListClustersResponse> = rt.codec("ListClustersResponse", writeListClustersResponse, readListClustersResponse);

export function writeKeyRotation(w: Writer, m: model.KeyRotation): Writer {
  if (m.workerJoinToken) {
    w.uint32(8);
    w.bool(m.workerJoinToken);
  }
  if (m.managerJoinToken) {
    w.uint32(16);
    w.bool(m.managerJoinToken);
  }
  if (m.managerUnlockKey) {
    w.uint32(24);
    w.bool(m.managerUnlockKey);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readKeyRotation(r: Reader, end: number, depth: number): model.KeyRotation {
  rt.checkDepth(depth);
  let workerJoinToken: model.KeyRotation["workerJoinToken"] = false;
  let managerJoinToken: model.KeyRotation["managerJoinToken"] = false;
  let managerUnlockKey: model.KeyRotation["managerUnlockKey"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        workerJoinToken = r.bool();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        managerJoinToken = r.bool();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        managerUnlockKey = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    workerJoinToken,
    managerJoinToken,
    managerUnlockKey,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const KeyRotationCodec: Codec<model.KeyRotation> = rt.codec("KeyRotation", writeKeyRotation, readKeyRotation);

export function writeUpdateClusterRequest(w: Writer, m: model.UpdateClusterRequest): Writer {
  if (m.clusterId !== "") {
    w.uint32(10);
    w.string(m.clusterId);
  }
  if (m.clusterVersion !== undefined) {
    w.uint32(18);
    writeVersion(w.fork(), m.clusterVersion).ldelim();
  }
  if (m.spec !== undefined) {
    w.uint32(26);
    writeClusterSpec(w.fork(), m.spec).ldelim();
  }
  if (m.rotation !== undefined) {
    w.uint32(34);
    writeKeyRotation(w.fork(), m.rotation).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateClusterRequest(r: Reader, end: number, depth: number): model.UpdateClusterRequest {
  rt.checkDepth(depth);
  let clusterId: model.UpdateClusterRequest["clusterId"] = "";
  let clusterVersion: model.UpdateClusterRequest["clusterVersion"] = undefined;
  let spec: model.UpdateClusterRequest["spec"] = undefined;
  let rotation: model.UpdateClusterRequest["rotation"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        clusterId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        clusterVersion = readVersion(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        spec = readClusterSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        rotation = readKeyRotation(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    clusterId,
    clusterVersion,
    spec,
    rotation,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateClusterRequestCodec: Codec<model.UpdateClusterRequest> = rt.codec("UpdateClusterRequest", writeUpdateClusterRequest, readUpdateClusterRequest);

export function writeUpdateClusterResponse(w: Writer, m: model.UpdateClusterResponse): Writer {
  if (m.cluster !== undefined) {
    w.uint32(10);
    writeCluster(w.fork(), m.cluster).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateClusterResponse(r: Reader, end: number, depth: number): model.UpdateClusterResponse {
  rt.checkDepth(depth);
  let cluster: model.UpdateClusterResponse["cluster"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        cluster = readCluster(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    cluster,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateClusterResponseCodec: Codec<model.UpdateClusterResponse> = rt.codec("UpdateClusterResponse", writeUpdateClusterResponse, readUpdateClusterResponse);

export function writeGetSecretRequest(w: Writer, m: model.GetSecretRequest): Writer {
  if (m.secretId !== "") {
    w.uint32(10);
    w.string(m.secretId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetSecretRequest(r: Reader, end: number, depth: number): model.GetSecretRequest {
  rt.checkDepth(depth);
  let secretId: model.GetSecretRequest["secretId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        secretId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    secretId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetSecretRequestCodec: Codec<model.GetSecretRequest> = rt.codec("GetSecretRequest", writeGetSecretRequest, readGetSecretRequest);

export function writeGetSecretResponse(w: Writer, m: model.GetSecretResponse): Writer {
  if (m.secret !== undefined) {
    w.uint32(10);
    writeSecret(w.fork(), m.secret).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetSecretResponse(r: Reader, end: number, depth: number): model.GetSecretResponse {
  rt.checkDepth(depth);
  let secret: model.GetSecretResponse["secret"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        secret = readSecret(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    secret,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetSecretResponseCodec: Codec<model.GetSecretResponse> = rt.codec("GetSecretResponse", writeGetSecretResponse, readGetSecretResponse);

export function writeUpdateSecretRequest(w: Writer, m: model.UpdateSecretRequest): Writer {
  if (m.secretId !== "") {
    w.uint32(10);
    w.string(m.secretId);
  }
  if (m.secretVersion !== undefined) {
    w.uint32(18);
    writeVersion(w.fork(), m.secretVersion).ldelim();
  }
  if (m.spec !== undefined) {
    w.uint32(26);
    writeSecretSpec(w.fork(), m.spec).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateSecretRequest(r: Reader, end: number, depth: number): model.UpdateSecretRequest {
  rt.checkDepth(depth);
  let secretId: model.UpdateSecretRequest["secretId"] = "";
  let secretVersion: model.UpdateSecretRequest["secretVersion"] = undefined;
  let spec: model.UpdateSecretRequest["spec"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        secretId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        secretVersion = readVersion(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        spec = readSecretSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    secretId,
    secretVersion,
    spec,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateSecretRequestCodec: Codec<model.UpdateSecretRequest> = rt.codec("UpdateSecretRequest", writeUpdateSecretRequest, readUpdateSecretRequest);

export function writeUpdateSecretResponse(w: Writer, m: model.UpdateSecretResponse): Writer {
  if (m.secret !== undefined) {
    w.uint32(10);
    writeSecret(w.fork(), m.secret).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateSecretResponse(r: Reader, end: number, depth: number): model.UpdateSecretResponse {
  rt.checkDepth(depth);
  let secret: model.UpdateSecretResponse["secret"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        secret = readSecret(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    secret,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateSecretResponseCodec: Codec<model.UpdateSecretResponse> = rt.codec("UpdateSecretResponse", writeUpdateSecretResponse, readUpdateSecretResponse);

export function writeListSecretsRequest(w: Writer, m: model.ListSecretsRequest): Writer {
  if (m.filters !== undefined) {
    w.uint32(10);
    writeListSecretsRequest_Filters(w.fork(), m.filters).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListSecretsRequest(r: Reader, end: number, depth: number): model.ListSecretsRequest {
  rt.checkDepth(depth);
  let filters: model.ListSecretsRequest["filters"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        filters = readListSecretsRequest_Filters(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    filters,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListSecretsRequestCodec: Codec<model.ListSecretsRequest> = rt.codec("ListSecretsRequest", writeListSecretsRequest, readListSecretsRequest);

export function writeListSecretsRequest_Filters(w: Writer, m: model.ListSecretsRequest_Filters): Writer {
  for (const item of m.names) {
    w.uint32(10);
    w.string(item);
  }
  for (const item of m.idPrefixes) {
    w.uint32(18);
    w.string(item);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(26).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.namePrefixes) {
    w.uint32(34);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListSecretsRequest_Filters(r: Reader, end: number, depth: number): model.ListSecretsRequest_Filters {
  rt.checkDepth(depth);
  let names: model.ListSecretsRequest_Filters["names"] = rt.NOTHING;
  let idPrefixes: model.ListSecretsRequest_Filters["idPrefixes"] = rt.NOTHING;
  let labels: model.ListSecretsRequest_Filters["labels"] = rt.NO_ENTRIES;
  let namePrefixes: model.ListSecretsRequest_Filters["namePrefixes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (idPrefixes = rt.grown(idPrefixes)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (namePrefixes = rt.grown(namePrefixes)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    names,
    idPrefixes,
    labels,
    namePrefixes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListSecretsRequest_FiltersCodec: Codec<model.ListSecretsRequest_Filters> = rt.codec("ListSecretsRequest_Filters", writeListSecretsRequest_Filters, readListSecretsRequest_Filters);

export function writeListSecretsResponse(w: Writer, m: model.ListSecretsResponse): Writer {
  for (const item of m.secrets) {
    w.uint32(10);
    writeSecret(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListSecretsResponse(r: Reader, end: number, depth: number): model.ListSecretsResponse {
  rt.checkDepth(depth);
  let secrets: model.ListSecretsResponse["secrets"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (secrets = rt.grown(secrets)).push(readSecret(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    secrets,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListSecretsResponseCodec: Codec<model.ListSecretsResponse> = rt.codec("ListSecretsResponse", writeListSecretsResponse, readListSecretsResponse);

export function writeCreateSecretRequest(w: Writer, m: model.CreateSecretRequest): Writer {
  if (m.spec !== undefined) {
    w.uint32(10);
    writeSecretSpec(w.fork(), m.spec).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCreateSecretRequest(r: Reader, end: number, depth: number): model.CreateSecretRequest {
  rt.checkDepth(depth);
  let spec: model.CreateSecretRequest["spec"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        spec = readSecretSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    spec,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CreateSecretRequestCodec: Codec<model.CreateSecretRequest> = rt.codec("CreateSecretRequest", writeCreateSecretRequest, readCreateSecretRequest);

export function writeCreateSecretResponse(w: Writer, m: model.CreateSecretResponse): Writer {
  if (m.secret !== undefined) {
    w.uint32(10);
    writeSecret(w.fork(), m.secret).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCreateSecretResponse(r: Reader, end: number, depth: number): model.CreateSecretResponse {
  rt.checkDepth(depth);
  let secret: model.CreateSecretResponse["secret"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        secret = readSecret(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    secret,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CreateSecretResponseCodec: Codec<model.CreateSecretResponse> = rt.codec("CreateSecretResponse", writeCreateSecretResponse, readCreateSecretResponse);

export function writeRemoveSecretRequest(w: Writer, m: model.RemoveSecretRequest): Writer {
  if (m.secretId !== "") {
    w.uint32(10);
    w.string(m.secretId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveSecretRequest(r: Reader, end: number, depth: number): model.RemoveSecretRequest {
  rt.checkDepth(depth);
  let secretId: model.RemoveSecretRequest["secretId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        secretId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    secretId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveSecretRequestCodec: Codec<model.RemoveSecretRequest> = rt.codec("RemoveSecretRequest", writeRemoveSecretRequest, readRemoveSecretRequest);

export function writeRemoveSecretResponse(w: Writer, m: model.RemoveSecretResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveSecretResponse(r: Reader, end: number, depth: number): model.RemoveSecretResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveSecretResponseCodec: Codec<model.RemoveSecretResponse> = rt.codec("RemoveSecretResponse", writeRemoveSecretResponse, readRemoveSecretResponse);

export function writeGetConfigRequest(w: Writer, m: model.GetConfigRequest): Writer {
  if (m.configId !== "") {
    w.uint32(10);
    w.string(m.configId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetConfigRequest(r: Reader, end: number, depth: number): model.GetConfigRequest {
  rt.checkDepth(depth);
  let configId: model.GetConfigRequest["configId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        configId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    configId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetConfigRequestCodec: Codec<model.GetConfigRequest> = rt.codec("GetConfigRequest", writeGetConfigRequest, readGetConfigRequest);

export function writeGetConfigResponse(w: Writer, m: model.GetConfigResponse): Writer {
  if (m.config !== undefined) {
    w.uint32(10);
    writeConfig(w.fork(), m.config).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetConfigResponse(r: Reader, end: number, depth: number): model.GetConfigResponse {
  rt.checkDepth(depth);
  let config: model.GetConfigResponse["config"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        config = readConfig(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    config,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetConfigResponseCodec: Codec<model.GetConfigResponse> = rt.codec("GetConfigResponse", writeGetConfigResponse, readGetConfigResponse);

export function writeUpdateConfigRequest(w: Writer, m: model.UpdateConfigRequest): Writer {
  if (m.configId !== "") {
    w.uint32(10);
    w.string(m.configId);
  }
  if (m.configVersion !== undefined) {
    w.uint32(18);
    writeVersion(w.fork(), m.configVersion).ldelim();
  }
  if (m.spec !== undefined) {
    w.uint32(26);
    writeConfigSpec(w.fork(), m.spec).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateConfigRequest(r: Reader, end: number, depth: number): model.UpdateConfigRequest {
  rt.checkDepth(depth);
  let configId: model.UpdateConfigRequest["configId"] = "";
  let configVersion: model.UpdateConfigRequest["configVersion"] = undefined;
  let spec: model.UpdateConfigRequest["spec"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        configId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        configVersion = readVersion(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        spec = readConfigSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    configId,
    configVersion,
    spec,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateConfigRequestCodec: Codec<model.UpdateConfigRequest> = rt.codec("UpdateConfigRequest", writeUpdateConfigRequest, readUpdateConfigRequest);

export function writeUpdateConfigResponse(w: Writer, m: model.UpdateConfigResponse): Writer {
  if (m.config !== undefined) {
    w.uint32(10);
    writeConfig(w.fork(), m.config).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateConfigResponse(r: Reader, end: number, depth: number): model.UpdateConfigResponse {
  rt.checkDepth(depth);
  let config: model.UpdateConfigResponse["config"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        config = readConfig(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    config,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateConfigResponseCodec: Codec<model.UpdateConfigResponse> = rt.codec("UpdateConfigResponse", writeUpdateConfigResponse, readUpdateConfigResponse);

export function writeListConfigsRequest(w: Writer, m: model.ListConfigsRequest): Writer {
  if (m.filters !== undefined) {
    w.uint32(10);
    writeListConfigsRequest_Filters(w.fork(), m.filters).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListConfigsRequest(r: Reader, end: number, depth: number): model.ListConfigsRequest {
  rt.checkDepth(depth);
  let filters: model.ListConfigsRequest["filters"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        filters = readListConfigsRequest_Filters(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    filters,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListConfigsRequestCodec: Codec<model.ListConfigsRequest> = rt.codec("ListConfigsRequest", writeListConfigsRequest, readListConfigsRequest);

export function writeListConfigsRequest_Filters(w: Writer, m: model.ListConfigsRequest_Filters): Writer {
  for (const item of m.names) {
    w.uint32(10);
    w.string(item);
  }
  for (const item of m.idPrefixes) {
    w.uint32(18);
    w.string(item);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(26).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.namePrefixes) {
    w.uint32(34);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListConfigsRequest_Filters(r: Reader, end: number, depth: number): model.ListConfigsRequest_Filters {
  rt.checkDepth(depth);
  let names: model.ListConfigsRequest_Filters["names"] = rt.NOTHING;
  let idPrefixes: model.ListConfigsRequest_Filters["idPrefixes"] = rt.NOTHING;
  let labels: model.ListConfigsRequest_Filters["labels"] = rt.NO_ENTRIES;
  let namePrefixes: model.ListConfigsRequest_Filters["namePrefixes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (idPrefixes = rt.grown(idPrefixes)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (namePrefixes = rt.grown(namePrefixes)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    names,
    idPrefixes,
    labels,
    namePrefixes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListConfigsRequest_FiltersCodec: Codec<model.ListConfigsRequest_Filters> = rt.codec("ListConfigsRequest_Filters", writeListConfigsRequest_Filters, readListConfigsRequest_Filters);

export function writeListConfigsResponse(w: Writer, m: model.ListConfigsResponse): Writer {
  for (const item of m.configs) {
    w.uint32(10);
    writeConfig(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListConfigsResponse(r: Reader, end: number, depth: number): model.ListConfigsResponse {
  rt.checkDepth(depth);
  let configs: model.ListConfigsResponse["configs"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (configs = rt.grown(configs)).push(readConfig(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    configs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListConfigsResponseCodec: Codec<model.ListConfigsResponse> = rt.codec("ListConfigsResponse", writeListConfigsResponse, readListConfigsResponse);

export function writeCreateConfigRequest(w: Writer, m: model.CreateConfigRequest): Writer {
  if (m.spec !== undefined) {
    w.uint32(10);
    writeConfigSpec(w.fork(), m.spec).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCreateConfigRequest(r: Reader, end: number, depth: number): model.CreateConfigRequest {
  rt.checkDepth(depth);
  let spec: model.CreateConfigRequest["spec"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        spec = readConfigSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    spec,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CreateConfigRequestCodec: Codec<model.CreateConfigRequest> = rt.codec("CreateConfigRequest", writeCreateConfigRequest, readCreateConfigRequest);

export function writeCreateConfigResponse(w: Writer, m: model.CreateConfigResponse): Writer {
  if (m.config !== undefined) {
    w.uint32(10);
    writeConfig(w.fork(), m.config).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCreateConfigResponse(r: Reader, end: number, depth: number): model.CreateConfigResponse {
  rt.checkDepth(depth);
  let config: model.CreateConfigResponse["config"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        config = readConfig(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    config,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CreateConfigResponseCodec: Codec<model.CreateConfigResponse> = rt.codec("CreateConfigResponse", writeCreateConfigResponse, readCreateConfigResponse);

export function writeRemoveConfigRequest(w: Writer, m: model.RemoveConfigRequest): Writer {
  if (m.configId !== "") {
    w.uint32(10);
    w.string(m.configId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveConfigRequest(r: Reader, end: number, depth: number): model.RemoveConfigRequest {
  rt.checkDepth(depth);
  let configId: model.RemoveConfigRequest["configId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        configId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    configId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveConfigRequestCodec: Codec<model.RemoveConfigRequest> = rt.codec("RemoveConfigRequest", writeRemoveConfigRequest, readRemoveConfigRequest);

export function writeRemoveConfigResponse(w: Writer, m: model.RemoveConfigResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveConfigResponse(r: Reader, end: number, depth: number): model.RemoveConfigResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveConfigResponseCodec: Codec<model.RemoveConfigResponse> = rt.codec("RemoveConfigResponse", writeRemoveConfigResponse, readRemoveConfigResponse);

export function writeCreateExtensionRequest(w: Writer, m: model.CreateExtensionRequest): Writer {
  if (m.annotations !== undefined) {
    w.uint32(10);
    writeAnnotations(w.fork(), m.annotations).ldelim();
  }
  if (m.description !== "") {
    w.uint32(18);
    w.string(m.description);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCreateExtensionRequest(r: Reader, end: number, depth: number): model.CreateExtensionRequest {
  rt.checkDepth(depth);
  let annotations: model.CreateExtensionRequest["annotations"] = undefined;
  let description: model.CreateExtensionRequest["description"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        annotations = readAnnotations(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        description = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    annotations,
    description,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CreateExtensionRequestCodec: Codec<model.CreateExtensionRequest> = rt.codec("CreateExtensionRequest", writeCreateExtensionRequest, readCreateExtensionRequest);

export function writeCreateExtensionResponse(w: Writer, m: model.CreateExtensionResponse): Writer {
  if (m.extension !== undefined) {
    w.uint32(10);
    writeExtension(w.fork(), m.extension).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCreateExtensionResponse(r: Reader, end: number, depth: number): model.CreateExtensionResponse {
  rt.checkDepth(depth);
  let extension: model.CreateExtensionResponse["extension"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        extension = readExtension(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    extension,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CreateExtensionResponseCodec: Codec<model.CreateExtensionResponse> = rt.codec("CreateExtensionResponse", writeCreateExtensionResponse, readCreateExtensionResponse);

export function writeRemoveExtensionRequest(w: Writer, m: model.RemoveExtensionRequest): Writer {
  if (m.extensionId !== "") {
    w.uint32(10);
    w.string(m.extensionId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveExtensionRequest(r: Reader, end: number, depth: number): model.RemoveExtensionRequest {
  rt.checkDepth(depth);
  let extensionId: model.RemoveExtensionRequest["extensionId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        extensionId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    extensionId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveExtensionRequestCodec: Codec<model.RemoveExtensionRequest> = rt.codec("RemoveExtensionRequest", writeRemoveExtensionRequest, readRemoveExtensionRequest);

export function writeRemoveExtensionResponse(w: Writer, m: model.RemoveExtensionResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveExtensionResponse(r: Reader, end: number, depth: number): model.RemoveExtensionResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveExtensionResponseCodec: Codec<model.RemoveExtensionResponse> = rt.codec("RemoveExtensionResponse", writeRemoveExtensionResponse, readRemoveExtensionResponse);

export function writeGetExtensionRequest(w: Writer, m: model.GetExtensionRequest): Writer {
  if (m.extensionId !== "") {
    w.uint32(10);
    w.string(m.extensionId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetExtensionRequest(r: Reader, end: number, depth: number): model.GetExtensionRequest {
  rt.checkDepth(depth);
  let extensionId: model.GetExtensionRequest["extensionId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        extensionId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    extensionId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetExtensionRequestCodec: Codec<model.GetExtensionRequest> = rt.codec("GetExtensionRequest", writeGetExtensionRequest, readGetExtensionRequest);

export function writeGetExtensionResponse(w: Writer, m: model.GetExtensionResponse): Writer {
  if (m.extension !== undefined) {
    w.uint32(10);
    writeExtension(w.fork(), m.extension).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetExtensionResponse(r: Reader, end: number, depth: number): model.GetExtensionResponse {
  rt.checkDepth(depth);
  let extension: model.GetExtensionResponse["extension"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        extension = readExtension(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    extension,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetExtensionResponseCodec: Codec<model.GetExtensionResponse> = rt.codec("GetExtensionResponse", writeGetExtensionResponse, readGetExtensionResponse);

export function writeCreateResourceRequest(w: Writer, m: model.CreateResourceRequest): Writer {
  if (m.annotations !== undefined) {
    w.uint32(10);
    writeAnnotations(w.fork(), m.annotations).ldelim();
  }
  if (m.kind !== "") {
    w.uint32(18);
    w.string(m.kind);
  }
  if (m.payload !== undefined) {
    w.uint32(26);
    writeAny(w.fork(), m.payload).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCreateResourceRequest(r: Reader, end: number, depth: number): model.CreateResourceRequest {
  rt.checkDepth(depth);
  let annotations: model.CreateResourceRequest["annotations"] = undefined;
  let kind: model.CreateResourceRequest["kind"] = "";
  let payload: model.CreateResourceRequest["payload"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        annotations = readAnnotations(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        kind = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        payload = readAny(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    annotations,
    kind,
    payload,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CreateResourceRequestCodec: Codec<model.CreateResourceRequest> = rt.codec("CreateResourceRequest", writeCreateResourceRequest, readCreateResourceRequest);

export function writeCreateResourceResponse(w: Writer, m: model.CreateResourceResponse): Writer {
  if (m.resource !== undefined) {
    w.uint32(10);
    writeResource(w.fork(), m.resource).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCreateResourceResponse(r: Reader, end: number, depth: number): model.CreateResourceResponse {
  rt.checkDepth(depth);
  let resource: model.CreateResourceResponse["resource"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        resource = readResource(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    resource,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CreateResourceResponseCodec: Codec<model.CreateResourceResponse> = rt.codec("CreateResourceResponse", writeCreateResourceResponse, readCreateResourceResponse);

export function writeRemoveResourceRequest(w: Writer, m: model.RemoveResourceRequest): Writer {
  if (m.resourceId !== "") {
    w.uint32(10);
    w.string(m.resourceId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveResourceRequest(r: Reader, end: number, depth: number): model.RemoveResourceRequest {
  rt.checkDepth(depth);
  let resourceId: model.RemoveResourceRequest["resourceId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        resourceId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    resourceId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveResourceRequestCodec: Codec<model.RemoveResourceRequest> = rt.codec("RemoveResourceRequest", writeRemoveResourceRequest, readRemoveResourceRequest);

export function writeRemoveResourceResponse(w: Writer, m: model.RemoveResourceResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveResourceResponse(r: Reader, end: number, depth: number): model.RemoveResourceResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveResourceResponseCodec: Codec<model.RemoveResourceResponse> = rt.codec("RemoveResourceResponse", writeRemoveResourceResponse, readRemoveResourceResponse);

export function writeUpdateResourceRequest(w: Writer, m: model.UpdateResourceRequest): Writer {
  if (m.resourceId !== "") {
    w.uint32(10);
    w.string(m.resourceId);
  }
  if (m.resourceVersion !== undefined) {
    w.uint32(18);
    writeVersion(w.fork(), m.resourceVersion).ldelim();
  }
  if (m.annotations !== undefined) {
    w.uint32(26);
    writeAnnotations(w.fork(), m.annotations).ldelim();
  }
  if (m.payload !== undefined) {
    w.uint32(34);
    writeAny(w.fork(), m.payload).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateResourceRequest(r: Reader, end: number, depth: number): model.UpdateResourceRequest {
  rt.checkDepth(depth);
  let resourceId: model.UpdateResourceRequest["resourceId"] = "";
  let resourceVersion: model.UpdateResourceRequest["resourceVersion"] = undefined;
  let annotations: model.UpdateResourceRequest["annotations"] = undefined;
  let payload: model.UpdateResourceRequest["payload"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        resourceId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        resourceVersion = readVersion(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        annotations = readAnnotations(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        payload = readAny(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    resourceId,
    resourceVersion,
    annotations,
    payload,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateResourceRequestCodec: Codec<model.UpdateResourceRequest> = rt.codec("UpdateResourceRequest", writeUpdateResourceRequest, readUpdateResourceRequest);

export function writeUpdateResourceResponse(w: Writer, m: model.UpdateResourceResponse): Writer {
  if (m.resource !== undefined) {
    w.uint32(10);
    writeResource(w.fork(), m.resource).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateResourceResponse(r: Reader, end: number, depth: number): model.UpdateResourceResponse {
  rt.checkDepth(depth);
  let resource: model.UpdateResourceResponse["resource"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        resource = readResource(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    resource,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateResourceResponseCodec: Codec<model.UpdateResourceResponse> = rt.codec("UpdateResourceResponse", writeUpdateResourceResponse, readUpdateResourceResponse);

export function writeGetResourceRequest(w: Writer, m: model.GetResourceRequest): Writer {
  if (m.resourceId !== "") {
    w.uint32(10);
    w.string(m.resourceId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetResourceRequest(r: Reader, end: number, depth: number): model.GetResourceRequest {
  rt.checkDepth(depth);
  let resourceId: model.GetResourceRequest["resourceId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        resourceId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    resourceId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetResourceRequestCodec: Codec<model.GetResourceRequest> = rt.codec("GetResourceRequest", writeGetResourceRequest, readGetResourceRequest);

export function writeGetResourceResponse(w: Writer, m: model.GetResourceResponse): Writer {
  if (m.resource !== undefined) {
    w.uint32(10);
    writeResource(w.fork(), m.resource).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetResourceResponse(r: Reader, end: number, depth: number): model.GetResourceResponse {
  rt.checkDepth(depth);
  let resource: model.GetResourceResponse["resource"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        resource = readResource(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    resource,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetResourceResponseCodec: Codec<model.GetResourceResponse> = rt.codec("GetResourceResponse", writeGetResourceResponse, readGetResourceResponse);

export function writeListResourcesRequest(w: Writer, m: model.ListResourcesRequest): Writer {
  if (m.filters !== undefined) {
    w.uint32(10);
    writeListResourcesRequest_Filters(w.fork(), m.filters).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListResourcesRequest(r: Reader, end: number, depth: number): model.ListResourcesRequest {
  rt.checkDepth(depth);
  let filters: model.ListResourcesRequest["filters"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        filters = readListResourcesRequest_Filters(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    filters,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListResourcesRequestCodec: Codec<model.ListResourcesRequest> = rt.codec("ListResourcesRequest", writeListResourcesRequest, readListResourcesRequest);

export function writeListResourcesRequest_Filters(w: Writer, m: model.ListResourcesRequest_Filters): Writer {
  for (const item of m.names) {
    w.uint32(10);
    w.string(item);
  }
  for (const item of m.idPrefixes) {
    w.uint32(18);
    w.string(item);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(26).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.namePrefixes) {
    w.uint32(34);
    w.string(item);
  }
  if (m.kind !== "") {
    w.uint32(42);
    w.string(m.kind);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListResourcesRequest_Filters(r: Reader, end: number, depth: number): model.ListResourcesRequest_Filters {
  rt.checkDepth(depth);
  let names: model.ListResourcesRequest_Filters["names"] = rt.NOTHING;
  let idPrefixes: model.ListResourcesRequest_Filters["idPrefixes"] = rt.NOTHING;
  let labels: model.ListResourcesRequest_Filters["labels"] = rt.NO_ENTRIES;
  let namePrefixes: model.ListResourcesRequest_Filters["namePrefixes"] = rt.NOTHING;
  let kind: model.ListResourcesRequest_Filters["kind"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (idPrefixes = rt.grown(idPrefixes)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (namePrefixes = rt.grown(namePrefixes)).push(r.string());
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        kind = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    names,
    idPrefixes,
    labels,
    namePrefixes,
    kind,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListResourcesRequest_FiltersCodec: Codec<model.ListResourcesRequest_Filters> = rt.codec("ListResourcesRequest_Filters", writeListResourcesRequest_Filters, readListResourcesRequest_Filters);

export function writeListResourcesResponse(w: Writer, m: model.ListResourcesResponse): Writer {
  for (const item of m.resources) {
    w.uint32(10);
    writeResource(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListResourcesResponse(r: Reader, end: number, depth: number): model.ListResourcesResponse {
  rt.checkDepth(depth);
  let resources: model.ListResourcesResponse["resources"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (resources = rt.grown(resources)).push(readResource(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    resources,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListResourcesResponseCodec: Codec<model.ListResourcesResponse> = rt.codec("ListResourcesResponse", writeListResourcesResponse, readListResourcesResponse);

export function writeCreateVolumeRequest(w: Writer, m: model.CreateVolumeRequest): Writer {
  if (m.spec !== undefined) {
    w.uint32(10);
    writeVolumeSpec(w.fork(), m.spec).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCreateVolumeRequest(r: Reader, end: number, depth: number): model.CreateVolumeRequest {
  rt.checkDepth(depth);
  let spec: model.CreateVolumeRequest["spec"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        spec = readVolumeSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    spec,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CreateVolumeRequestCodec: Codec<model.CreateVolumeRequest> = rt.codec("CreateVolumeRequest", writeCreateVolumeRequest, readCreateVolumeRequest);

export function writeCreateVolumeResponse(w: Writer, m: model.CreateVolumeResponse): Writer {
  if (m.volume !== undefined) {
    w.uint32(10);
    writeVolume(w.fork(), m.volume).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readCreateVolumeResponse(r: Reader, end: number, depth: number): model.CreateVolumeResponse {
  rt.checkDepth(depth);
  let volume: model.CreateVolumeResponse["volume"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        volume = readVolume(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    volume,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const CreateVolumeResponseCodec: Codec<model.CreateVolumeResponse> = rt.codec("CreateVolumeResponse", writeCreateVolumeResponse, readCreateVolumeResponse);

export function writeGetVolumeRequest(w: Writer, m: model.GetVolumeRequest): Writer {
  if (m.volumeId !== "") {
    w.uint32(10);
    w.string(m.volumeId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetVolumeRequest(r: Reader, end: number, depth: number): model.GetVolumeRequest {
  rt.checkDepth(depth);
  let volumeId: model.GetVolumeRequest["volumeId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        volumeId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    volumeId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetVolumeRequestCodec: Codec<model.GetVolumeRequest> = rt.codec("GetVolumeRequest", writeGetVolumeRequest, readGetVolumeRequest);

export function writeGetVolumeResponse(w: Writer, m: model.GetVolumeResponse): Writer {
  if (m.volume !== undefined) {
    w.uint32(10);
    writeVolume(w.fork(), m.volume).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readGetVolumeResponse(r: Reader, end: number, depth: number): model.GetVolumeResponse {
  rt.checkDepth(depth);
  let volume: model.GetVolumeResponse["volume"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        volume = readVolume(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    volume,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const GetVolumeResponseCodec: Codec<model.GetVolumeResponse> = rt.codec("GetVolumeResponse", writeGetVolumeResponse, readGetVolumeResponse);

export function writeUpdateVolumeRequest(w: Writer, m: model.UpdateVolumeRequest): Writer {
  if (m.volumeId !== "") {
    w.uint32(10);
    w.string(m.volumeId);
  }
  if (m.volumeVersion !== undefined) {
    w.uint32(18);
    writeVersion(w.fork(), m.volumeVersion).ldelim();
  }
  if (m.spec !== undefined) {
    w.uint32(26);
    writeVolumeSpec(w.fork(), m.spec).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateVolumeRequest(r: Reader, end: number, depth: number): model.UpdateVolumeRequest {
  rt.checkDepth(depth);
  let volumeId: model.UpdateVolumeRequest["volumeId"] = "";
  let volumeVersion: model.UpdateVolumeRequest["volumeVersion"] = undefined;
  let spec: model.UpdateVolumeRequest["spec"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        volumeId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        volumeVersion = readVersion(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        spec = readVolumeSpec(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    volumeId,
    volumeVersion,
    spec,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateVolumeRequestCodec: Codec<model.UpdateVolumeRequest> = rt.codec("UpdateVolumeRequest", writeUpdateVolumeRequest, readUpdateVolumeRequest);

export function writeUpdateVolumeResponse(w: Writer, m: model.UpdateVolumeResponse): Writer {
  if (m.volume !== undefined) {
    w.uint32(10);
    writeVolume(w.fork(), m.volume).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateVolumeResponse(r: Reader, end: number, depth: number): model.UpdateVolumeResponse {
  rt.checkDepth(depth);
  let volume: model.UpdateVolumeResponse["volume"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        volume = readVolume(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    volume,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateVolumeResponseCodec: Codec<model.UpdateVolumeResponse> = rt.codec("UpdateVolumeResponse", writeUpdateVolumeResponse, readUpdateVolumeResponse);

export function writeListVolumesRequest(w: Writer, m: model.ListVolumesRequest): Writer {
  if (m.filters !== undefined) {
    w.uint32(10);
    writeListVolumesRequest_Filters(w.fork(), m.filters).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListVolumesRequest(r: Reader, end: number, depth: number): model.ListVolumesRequest {
  rt.checkDepth(depth);
  let filters: model.ListVolumesRequest["filters"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        filters = readListVolumesRequest_Filters(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    filters,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListVolumesRequestCodec: Codec<model.ListVolumesRequest> = rt.codec("ListVolumesRequest", writeListVolumesRequest, readListVolumesRequest);

export function writeListVolumesRequest_Filters(w: Writer, m: model.ListVolumesRequest_Filters): Writer {
  for (const item of m.names) {
    w.uint32(10);
    w.string(item);
  }
  for (const item of m.idPrefixes) {
    w.uint32(18);
    w.string(item);
  }
  for (const key of Object.keys(m.labels).sort()) {
    const item = m.labels[key];
    if (item === undefined) continue;
    w.uint32(26).fork().uint32(10).string(key).uint32(18);
    w.string(item);
    w.ldelim();
  }
  for (const item of m.namePrefixes) {
    w.uint32(34);
    w.string(item);
  }
  for (const item of m.groups) {
    w.uint32(42);
    w.string(item);
  }
  for (const item of m.drivers) {
    w.uint32(50);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListVolumesRequest_Filters(r: Reader, end: number, depth: number): model.ListVolumesRequest_Filters {
  rt.checkDepth(depth);
  let names: model.ListVolumesRequest_Filters["names"] = rt.NOTHING;
  let idPrefixes: model.ListVolumesRequest_Filters["idPrefixes"] = rt.NOTHING;
  let labels: model.ListVolumesRequest_Filters["labels"] = rt.NO_ENTRIES;
  let namePrefixes: model.ListVolumesRequest_Filters["namePrefixes"] = rt.NOTHING;
  let groups: model.ListVolumesRequest_Filters["groups"] = rt.NOTHING;
  let drivers: model.ListVolumesRequest_Filters["drivers"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (names = rt.grown(names)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (idPrefixes = rt.grown(idPrefixes)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        labels = rt.readEntry(r, labels, () => "", () => r.string());
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (namePrefixes = rt.grown(namePrefixes)).push(r.string());
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (groups = rt.grown(groups)).push(r.string());
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        (drivers = rt.grown(drivers)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    names,
    idPrefixes,
    labels,
    namePrefixes,
    groups,
    drivers,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListVolumesRequest_FiltersCodec: Codec<model.ListVolumesRequest_Filters> = rt.codec("ListVolumesRequest_Filters", writeListVolumesRequest_Filters, readListVolumesRequest_Filters);

export function writeListVolumesResponse(w: Writer, m: model.ListVolumesResponse): Writer {
  for (const item of m.volumes) {
    w.uint32(10);
    writeVolume(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListVolumesResponse(r: Reader, end: number, depth: number): model.ListVolumesResponse {
  rt.checkDepth(depth);
  let volumes: model.ListVolumesResponse["volumes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (volumes = rt.grown(volumes)).push(readVolume(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    volumes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListVolumesResponseCodec: Codec<model.ListVolumesResponse> = rt.codec("ListVolumesResponse", writeListVolumesResponse, readListVolumesResponse);

export function writeRemoveVolumeRequest(w: Writer, m: model.RemoveVolumeRequest): Writer {
  if (m.volumeId !== "") {
    w.uint32(10);
    w.string(m.volumeId);
  }
  if (m.force) {
    w.uint32(16);
    w.bool(m.force);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveVolumeRequest(r: Reader, end: number, depth: number): model.RemoveVolumeRequest {
  rt.checkDepth(depth);
  let volumeId: model.RemoveVolumeRequest["volumeId"] = "";
  let force: model.RemoveVolumeRequest["force"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        volumeId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        force = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    volumeId,
    force,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveVolumeRequestCodec: Codec<model.RemoveVolumeRequest> = rt.codec("RemoveVolumeRequest", writeRemoveVolumeRequest, readRemoveVolumeRequest);

export function writeRemoveVolumeResponse(w: Writer, m: model.RemoveVolumeResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRemoveVolumeResponse(r: Reader, end: number, depth: number): model.RemoveVolumeResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RemoveVolumeResponseCodec: Codec<model.RemoveVolumeResponse> = rt.codec("RemoveVolumeResponse", writeRemoveVolumeResponse, readRemoveVolumeResponse);

export function writeSessionRequest(w: Writer, m: model.SessionRequest): Writer {
  if (m.description !== undefined) {
    w.uint32(10);
    writeNodeDescription(w.fork(), m.description).ldelim();
  }
  if (m.sessionId !== "") {
    w.uint32(18);
    w.string(m.sessionId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSessionRequest(r: Reader, end: number, depth: number): model.SessionRequest {
  rt.checkDepth(depth);
  let description: model.SessionRequest["description"] = undefined;
  let sessionId: model.SessionRequest["sessionId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        description = readNodeDescription(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        sessionId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    description,
    sessionId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SessionRequestCodec: Codec<model.SessionRequest> = rt.codec("SessionRequest", writeSessionRequest, readSessionRequest);

export function writeSessionMessage(w: Writer, m: model.SessionMessage): Writer {
  if (m.sessionId !== "") {
    w.uint32(10);
    w.string(m.sessionId);
  }
  if (m.node !== undefined) {
    w.uint32(18);
    writeNode(w.fork(), m.node).ldelim();
  }
  for (const item of m.managers) {
    w.uint32(26);
    writeWeightedPeer(w.fork(), item).ldelim();
  }
  for (const item of m.networkBootstrapKeys) {
    w.uint32(34);
    writeEncryptionKey(w.fork(), item).ldelim();
  }
  if (m.rootCa.length > 0) {
    w.uint32(42);
    w.bytes(m.rootCa);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSessionMessage(r: Reader, end: number, depth: number): model.SessionMessage {
  rt.checkDepth(depth);
  let sessionId: model.SessionMessage["sessionId"] = "";
  let node: model.SessionMessage["node"] = undefined;
  let managers: model.SessionMessage["managers"] = rt.NOTHING;
  let networkBootstrapKeys: model.SessionMessage["networkBootstrapKeys"] = rt.NOTHING;
  let rootCa: model.SessionMessage["rootCa"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        sessionId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        node = readNode(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (managers = rt.grown(managers)).push(readWeightedPeer(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (networkBootstrapKeys = rt.grown(networkBootstrapKeys)).push(readEncryptionKey(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        rootCa = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    sessionId,
    node,
    managers,
    networkBootstrapKeys,
    rootCa,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SessionMessageCodec: Codec<model.SessionMessage> = rt.codec("SessionMessage", writeSessionMessage, readSessionMessage);

export function writeHeartbeatRequest(w: Writer, m: model.HeartbeatRequest): Writer {
  if (m.sessionId !== "") {
    w.uint32(10);
    w.string(m.sessionId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readHeartbeatRequest(r: Reader, end: number, depth: number): model.HeartbeatRequest {
  rt.checkDepth(depth);
  let sessionId: model.HeartbeatRequest["sessionId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        sessionId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    sessionId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const HeartbeatRequestCodec: Codec<model.HeartbeatRequest> = rt.codec("HeartbeatRequest", writeHeartbeatRequest, readHeartbeatRequest);

export function writeHeartbeatResponse(w: Writer, m: model.HeartbeatResponse): Writer {
  if (m.period !== undefined) {
    w.uint32(10);
    writeDuration(w.fork(), m.period).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readHeartbeatResponse(r: Reader, end: number, depth: number): model.HeartbeatResponse {
  rt.checkDepth(depth);
  let period: model.HeartbeatResponse["period"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        period = readDuration(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    period,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const HeartbeatResponseCodec: Codec<model.HeartbeatResponse> = rt.codec("HeartbeatResponse", writeHeartbeatResponse, readHeartbeatResponse);

export function writeUpdateTaskStatusRequest(w: Writer, m: model.UpdateTaskStatusRequest): Writer {
  if (m.sessionId !== "") {
    w.uint32(10);
    w.string(m.sessionId);
  }
  for (const item of m.updates) {
    w.uint32(26);
    writeUpdateTaskStatusRequest_TaskStatusUpdate(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateTaskStatusRequest(r: Reader, end: number, depth: number): model.UpdateTaskStatusRequest {
  rt.checkDepth(depth);
  let sessionId: model.UpdateTaskStatusRequest["sessionId"] = "";
  let updates: model.UpdateTaskStatusRequest["updates"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        sessionId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (updates = rt.grown(updates)).push(readUpdateTaskStatusRequest_TaskStatusUpdate(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    sessionId,
    updates,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateTaskStatusRequestCodec: Codec<model.UpdateTaskStatusRequest> = rt.codec("UpdateTaskStatusRequest", writeUpdateTaskStatusRequest, readUpdateTaskStatusRequest);

export function writeUpdateTaskStatusRequest_TaskStatusUpdate(w: Writer, m: model.UpdateTaskStatusRequest_TaskStatusUpdate): Writer {
  if (m.taskId !== "") {
    w.uint32(10);
    w.string(m.taskId);
  }
  if (m.status !== undefined) {
    w.uint32(18);
    writeTaskStatus(w.fork(), m.status).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateTaskStatusRequest_TaskStatusUpdate(r: Reader, end: number, depth: number): model.UpdateTaskStatusRequest_TaskStatusUpdate {
  rt.checkDepth(depth);
  let taskId: model.UpdateTaskStatusRequest_TaskStatusUpdate["taskId"] = "";
  let status: model.UpdateTaskStatusRequest_TaskStatusUpdate["status"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        taskId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        status = readTaskStatus(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    taskId,
    status,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateTaskStatusRequest_TaskStatusUpdateCodec: Codec<model.UpdateTaskStatusRequest_TaskStatusUpdate> = rt.codec("UpdateTaskStatusRequest_TaskStatusUpdate", writeUpdateTaskStatusRequest_TaskStatusUpdate, readUpdateTaskStatusRequest_TaskStatusUpdate);

export function writeUpdateTaskStatusResponse(w: Writer, m: model.UpdateTaskStatusResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateTaskStatusResponse(r: Reader, end: number, depth: number): model.UpdateTaskStatusResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateTaskStatusResponseCodec: Codec<model.UpdateTaskStatusResponse> = rt.codec("UpdateTaskStatusResponse", writeUpdateTaskStatusResponse, readUpdateTaskStatusResponse);

export function writeUpdateVolumeStatusRequest(w: Writer, m: model.UpdateVolumeStatusRequest): Writer {
  if (m.sessionId !== "") {
    w.uint32(10);
    w.string(m.sessionId);
  }
  for (const item of m.updates) {
    w.uint32(18);
    writeUpdateVolumeStatusRequest_VolumeStatusUpdate(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateVolumeStatusRequest(r: Reader, end: number, depth: number): model.UpdateVolumeStatusRequest {
  rt.checkDepth(depth);
  let sessionId: model.UpdateVolumeStatusRequest["sessionId"] = "";
  let updates: model.UpdateVolumeStatusRequest["updates"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        sessionId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (updates = rt.grown(updates)).push(readUpdateVolumeStatusRequest_VolumeStatusUpdate(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    sessionId,
    updates,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateVolumeStatusRequestCodec: Codec<model.UpdateVolumeStatusRequest> = rt.codec("UpdateVolumeStatusRequest", writeUpdateVolumeStatusRequest, readUpdateVolumeStatusRequest);

export function writeUpdateVolumeStatusRequest_VolumeStatusUpdate(w: Writer, m: model.UpdateVolumeStatusRequest_VolumeStatusUpdate): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.unpublished) {
    w.uint32(16);
    w.bool(m.unpublished);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateVolumeStatusRequest_VolumeStatusUpdate(r: Reader, end: number, depth: number): model.UpdateVolumeStatusRequest_VolumeStatusUpdate {
  rt.checkDepth(depth);
  let id: model.UpdateVolumeStatusRequest_VolumeStatusUpdate["id"] = "";
  let unpublished: model.UpdateVolumeStatusRequest_VolumeStatusUpdate["unpublished"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        unpublished = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    unpublished,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateVolumeStatusRequest_VolumeStatusUpdateCodec: Codec<model.UpdateVolumeStatusRequest_VolumeStatusUpdate> = rt.codec("UpdateVolumeStatusRequest_VolumeStatusUpdate", writeUpdateVolumeStatusRequest_VolumeStatusUpdate, readUpdateVolumeStatusRequest_VolumeStatusUpdate);

export function writeUpdateVolumeStatusResponse(w: Writer, m: model.UpdateVolumeStatusResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readUpdateVolumeStatusResponse(r: Reader, end: number, depth: number): model.UpdateVolumeStatusResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const UpdateVolumeStatusResponseCodec: Codec<model.UpdateVolumeStatusResponse> = rt.codec("UpdateVolumeStatusResponse", writeUpdateVolumeStatusResponse, readUpdateVolumeStatusResponse);

export function writeTasksRequest(w: Writer, m: model.TasksRequest): Writer {
  if (m.sessionId !== "") {
    w.uint32(10);
    w.string(m.sessionId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTasksRequest(r: Reader, end: number, depth: number): model.TasksRequest {
  rt.checkDepth(depth);
  let sessionId: model.TasksRequest["sessionId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        sessionId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    sessionId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TasksRequestCodec: Codec<model.TasksRequest> = rt.codec("TasksRequest", writeTasksRequest, readTasksRequest);

export function writeTasksMessage(w: Writer, m: model.TasksMessage): Writer {
  for (const item of m.tasks) {
    w.uint32(10);
    writeTask(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTasksMessage(r: Reader, end: number, depth: number): model.TasksMessage {
  rt.checkDepth(depth);
  let tasks: model.TasksMessage["tasks"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (tasks = rt.grown(tasks)).push(readTask(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    tasks,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TasksMessageCodec: Codec<model.TasksMessage> = rt.codec("TasksMessage", writeTasksMessage, readTasksMessage);

export function writeAssignmentsRequest(w: Writer, m: model.AssignmentsRequest): Writer {
  if (m.sessionId !== "") {
    w.uint32(10);
    w.string(m.sessionId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAssignmentsRequest(r: Reader, end: number, depth: number): model.AssignmentsRequest {
  rt.checkDepth(depth);
  let sessionId: model.AssignmentsRequest["sessionId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        sessionId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    sessionId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AssignmentsRequestCodec: Codec<model.AssignmentsRequest> = rt.codec("AssignmentsRequest", writeAssignmentsRequest, readAssignmentsRequest);

export function writeAssignment(w: Writer, m: model.Assignment): Writer {
  if (m.task !== undefined) {
    w.uint32(10);
    writeTask(w.fork(), m.task).ldelim();
  }
  if (m.secret !== undefined) {
    w.uint32(18);
    writeSecret(w.fork(), m.secret).ldelim();
  }
  if (m.config !== undefined) {
    w.uint32(26);
    writeConfig(w.fork(), m.config).ldelim();
  }
  if (m.volume !== undefined) {
    w.uint32(34);
    writeVolumeAssignment(w.fork(), m.volume).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAssignment(r: Reader, end: number, depth: number): model.Assignment {
  rt.checkDepth(depth);
  let task: model.Assignment["task"] = undefined;
  let secret: model.Assignment["secret"] = undefined;
  let config: model.Assignment["config"] = undefined;
  let volume: model.Assignment["volume"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        secret = undefined;
        config = undefined;
        volume = undefined;
        task = readTask(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        task = undefined;
        config = undefined;
        volume = undefined;
        secret = readSecret(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        task = undefined;
        secret = undefined;
        volume = undefined;
        config = readConfig(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        task = undefined;
        secret = undefined;
        config = undefined;
        volume = readVolumeAssignment(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    task,
    secret,
    config,
    volume,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AssignmentCodec: Codec<model.Assignment> = rt.codec("Assignment", writeAssignment, readAssignment);

export function writeAssignmentChange(w: Writer, m: model.AssignmentChange): Writer {
  if (m.assignment !== undefined) {
    w.uint32(10);
    writeAssignment(w.fork(), m.assignment).ldelim();
  }
  if (m.action !== 0) {
    w.uint32(16);
    w.int32(m.action);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAssignmentChange(r: Reader, end: number, depth: number): model.AssignmentChange {
  rt.checkDepth(depth);
  let assignment: model.AssignmentChange["assignment"] = undefined;
  let action: model.AssignmentChange["action"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        assignment = readAssignment(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        action = r.int32() as model.AssignmentChange_AssignmentAction;
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    assignment,
    action,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AssignmentChangeCodec: Codec<model.AssignmentChange> = rt.codec("AssignmentChange", writeAssignmentChange, readAssignmentChange);

export function writeAssignmentsMessage(w: Writer, m: model.AssignmentsMessage): Writer {
  if (m.type !== 0) {
    w.uint32(8);
    w.int32(m.type);
  }
  if (m.appliesTo !== "") {
    w.uint32(18);
    w.string(m.appliesTo);
  }
  if (m.resultsIn !== "") {
    w.uint32(26);
    w.string(m.resultsIn);
  }
  for (const item of m.changes) {
    w.uint32(34);
    writeAssignmentChange(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAssignmentsMessage(r: Reader, end: number, depth: number): model.AssignmentsMessage {
  rt.checkDepth(depth);
  let type: model.AssignmentsMessage["type"] = 0;
  let appliesTo: model.AssignmentsMessage["appliesTo"] = "";
  let resultsIn: model.AssignmentsMessage["resultsIn"] = "";
  let changes: model.AssignmentsMessage["changes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        type = r.int32() as model.AssignmentsMessage_Type;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        appliesTo = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        resultsIn = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (changes = rt.grown(changes)).push(readAssignmentChange(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    type,
    appliesTo,
    resultsIn,
    changes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AssignmentsMessageCodec: Codec<model.AssignmentsMessage> = rt.codec("AssignmentsMessage", writeAssignmentsMessage, readAssignmentsMessage);

export function writeHealthCheckRequest(w: Writer, m: model.HealthCheckRequest): Writer {
  if (m.service !== "") {
    w.uint32(10);
    w.string(m.service);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readHealthCheckRequest(r: Reader, end: number, depth: number): model.HealthCheckRequest {
  rt.checkDepth(depth);
  let service: model.HealthCheckRequest["service"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        service = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    service,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const HealthCheckRequestCodec: Codec<model.HealthCheckRequest> = rt.codec("HealthCheckRequest", writeHealthCheckRequest, readHealthCheckRequest);

export function writeHealthCheckResponse(w: Writer, m: model.HealthCheckResponse): Writer {
  if (m.status !== 0) {
    w.uint32(8);
    w.int32(m.status);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readHealthCheckResponse(r: Reader, end: number, depth: number): model.HealthCheckResponse {
  rt.checkDepth(depth);
  let status: model.HealthCheckResponse["status"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        status = r.int32() as model.HealthCheckResponse_ServingStatus;
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    status,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const HealthCheckResponseCodec: Codec<model.HealthCheckResponse> = rt.codec("HealthCheckResponse", writeHealthCheckResponse, readHealthCheckResponse);

export function writeLogSubscriptionOptions(w: Writer, m: model.LogSubscriptionOptions): Writer {
  for (const item of m.streams) {
    w.uint32(8);
    w.int32(item);
  }
  if (m.follow) {
    w.uint32(16);
    w.bool(m.follow);
  }
  if (m.tail !== 0) {
    w.uint32(24);
    rt.writeInt64(w, m.tail);
  }
  if (m.since !== undefined) {
    w.uint32(34);
    writeTimestamp(w.fork(), m.since).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLogSubscriptionOptions(r: Reader, end: number, depth: number): model.LogSubscriptionOptions {
  rt.checkDepth(depth);
  let streams: model.LogSubscriptionOptions["streams"] = rt.NOTHING;
  let follow: model.LogSubscriptionOptions["follow"] = false;
  let tail: model.LogSubscriptionOptions["tail"] = 0;
  let since: model.LogSubscriptionOptions["since"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        if ((tag & 7) === 2) {
          const last = rt.readEnd(r);
          while (r.pos < last) (streams = rt.grown(streams)).push(r.int32() as model.LogStream);
        } else {
          rt.checkWire(tag, 0);
          (streams = rt.grown(streams)).push(r.int32() as model.LogStream);
        }
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        follow = r.bool();
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        tail = rt.readInt64(r);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        since = readTimestamp(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    streams,
    follow,
    tail,
    since,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LogSubscriptionOptionsCodec: Codec<model.LogSubscriptionOptions> = rt.codec("LogSubscriptionOptions", writeLogSubscriptionOptions, readLogSubscriptionOptions);

export function writeLogSelector(w: Writer, m: model.LogSelector): Writer {
  for (const item of m.serviceIds) {
    w.uint32(10);
    w.string(item);
  }
  for (const item of m.nodeIds) {
    w.uint32(18);
    w.string(item);
  }
  for (const item of m.taskIds) {
    w.uint32(26);
    w.string(item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLogSelector(r: Reader, end: number, depth: number): model.LogSelector {
  rt.checkDepth(depth);
  let serviceIds: model.LogSelector["serviceIds"] = rt.NOTHING;
  let nodeIds: model.LogSelector["nodeIds"] = rt.NOTHING;
  let taskIds: model.LogSelector["taskIds"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (serviceIds = rt.grown(serviceIds)).push(r.string());
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (nodeIds = rt.grown(nodeIds)).push(r.string());
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (taskIds = rt.grown(taskIds)).push(r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceIds,
    nodeIds,
    taskIds,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LogSelectorCodec: Codec<model.LogSelector> = rt.codec("LogSelector", writeLogSelector, readLogSelector);

export function writeLogContext(w: Writer, m: model.LogContext): Writer {
  if (m.serviceId !== "") {
    w.uint32(10);
    w.string(m.serviceId);
  }
  if (m.nodeId !== "") {
    w.uint32(18);
    w.string(m.nodeId);
  }
  if (m.taskId !== "") {
    w.uint32(26);
    w.string(m.taskId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLogContext(r: Reader, end: number, depth: number): model.LogContext {
  rt.checkDepth(depth);
  let serviceId: model.LogContext["serviceId"] = "";
  let nodeId: model.LogContext["nodeId"] = "";
  let taskId: model.LogContext["taskId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        taskId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceId,
    nodeId,
    taskId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LogContextCodec: Codec<model.LogContext> = rt.codec("LogContext", writeLogContext, readLogContext);

export function writeLogAttr(w: Writer, m: model.LogAttr): Writer {
  if (m.key !== "") {
    w.uint32(10);
    w.string(m.key);
  }
  if (m.value !== "") {
    w.uint32(18);
    w.string(m.value);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLogAttr(r: Reader, end: number, depth: number): model.LogAttr {
  rt.checkDepth(depth);
  let key: model.LogAttr["key"] = "";
  let value: model.LogAttr["value"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        key = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        value = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    key,
    value,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LogAttrCodec: Codec<model.LogAttr> = rt.codec("LogAttr", writeLogAttr, readLogAttr);

export function writeLogMessage(w: Writer, m: model.LogMessage): Writer {
  if (m.context !== undefined) {
    w.uint32(10);
    writeLogContext(w.fork(), m.context).ldelim();
  }
  if (m.timestamp !== undefined) {
    w.uint32(18);
    writeTimestamp(w.fork(), m.timestamp).ldelim();
  }
  if (m.stream !== 0) {
    w.uint32(24);
    w.int32(m.stream);
  }
  if (m.data.length > 0) {
    w.uint32(34);
    w.bytes(m.data);
  }
  for (const item of m.attrs) {
    w.uint32(42);
    writeLogAttr(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLogMessage(r: Reader, end: number, depth: number): model.LogMessage {
  rt.checkDepth(depth);
  let context: model.LogMessage["context"] = undefined;
  let timestamp: model.LogMessage["timestamp"] = undefined;
  let stream: model.LogMessage["stream"] = 0;
  let data: model.LogMessage["data"] = rt.NO_BYTES;
  let attrs: model.LogMessage["attrs"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        context = readLogContext(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        timestamp = readTimestamp(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        stream = r.int32() as model.LogStream;
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        data = rt.readBytes(r);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (attrs = rt.grown(attrs)).push(readLogAttr(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    context,
    timestamp,
    stream,
    data,
    attrs,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LogMessageCodec: Codec<model.LogMessage> = rt.codec("LogMessage", writeLogMessage, readLogMessage);

export function writeSubscribeLogsRequest(w: Writer, m: model.SubscribeLogsRequest): Writer {
  if (m.selector !== undefined) {
    w.uint32(10);
    writeLogSelector(w.fork(), m.selector).ldelim();
  }
  if (m.options !== undefined) {
    w.uint32(18);
    writeLogSubscriptionOptions(w.fork(), m.options).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSubscribeLogsRequest(r: Reader, end: number, depth: number): model.SubscribeLogsRequest {
  rt.checkDepth(depth);
  let selector: model.SubscribeLogsRequest["selector"] = undefined;
  let options: model.SubscribeLogsRequest["options"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        selector = readLogSelector(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        options = readLogSubscriptionOptions(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    selector,
    options,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SubscribeLogsRequestCodec: Codec<model.SubscribeLogsRequest> = rt.codec("SubscribeLogsRequest", writeSubscribeLogsRequest, readSubscribeLogsRequest);

export function writeSubscribeLogsMessage(w: Writer, m: model.SubscribeLogsMessage): Writer {
  for (const item of m.messages) {
    w.uint32(10);
    writeLogMessage(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSubscribeLogsMessage(r: Reader, end: number, depth: number): model.SubscribeLogsMessage {
  rt.checkDepth(depth);
  let messages: model.SubscribeLogsMessage["messages"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (messages = rt.grown(messages)).push(readLogMessage(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    messages,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SubscribeLogsMessageCodec: Codec<model.SubscribeLogsMessage> = rt.codec("SubscribeLogsMessage", writeSubscribeLogsMessage, readSubscribeLogsMessage);

export function writeListenSubscriptionsRequest(w: Writer, m: model.ListenSubscriptionsRequest): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readListenSubscriptionsRequest(r: Reader, end: number, depth: number): model.ListenSubscriptionsRequest {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ListenSubscriptionsRequestCodec: Codec<model.ListenSubscriptionsRequest> = rt.codec("ListenSubscriptionsRequest", writeListenSubscriptionsRequest, readListenSubscriptionsRequest);

export function writeSubscriptionMessage(w: Writer, m: model.SubscriptionMessage): Writer {
  if (m.id !== "") {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.selector !== undefined) {
    w.uint32(18);
    writeLogSelector(w.fork(), m.selector).ldelim();
  }
  if (m.options !== undefined) {
    w.uint32(26);
    writeLogSubscriptionOptions(w.fork(), m.options).ldelim();
  }
  if (m.close) {
    w.uint32(32);
    w.bool(m.close);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSubscriptionMessage(r: Reader, end: number, depth: number): model.SubscriptionMessage {
  rt.checkDepth(depth);
  let id: model.SubscriptionMessage["id"] = "";
  let selector: model.SubscriptionMessage["selector"] = undefined;
  let options: model.SubscriptionMessage["options"] = undefined;
  let close: model.SubscriptionMessage["close"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        selector = readLogSelector(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        options = readLogSubscriptionOptions(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        close = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    selector,
    options,
    close,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SubscriptionMessageCodec: Codec<model.SubscriptionMessage> = rt.codec("SubscriptionMessage", writeSubscriptionMessage, readSubscriptionMessage);

export function writePublishLogsMessage(w: Writer, m: model.PublishLogsMessage): Writer {
  if (m.subscriptionId !== "") {
    w.uint32(10);
    w.string(m.subscriptionId);
  }
  for (const item of m.messages) {
    w.uint32(18);
    writeLogMessage(w.fork(), item).ldelim();
  }
  if (m.close) {
    w.uint32(24);
    w.bool(m.close);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPublishLogsMessage(r: Reader, end: number, depth: number): model.PublishLogsMessage {
  rt.checkDepth(depth);
  let subscriptionId: model.PublishLogsMessage["subscriptionId"] = "";
  let messages: model.PublishLogsMessage["messages"] = rt.NOTHING;
  let close: model.PublishLogsMessage["close"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        subscriptionId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (messages = rt.grown(messages)).push(readLogMessage(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        close = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    subscriptionId,
    messages,
    close,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PublishLogsMessageCodec: Codec<model.PublishLogsMessage> = rt.codec("PublishLogsMessage", writePublishLogsMessage, readPublishLogsMessage);

export function writePublishLogsResponse(w: Writer, m: model.PublishLogsResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readPublishLogsResponse(r: Reader, end: number, depth: number): model.PublishLogsResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const PublishLogsResponseCodec: Codec<model.PublishLogsResponse> = rt.codec("PublishLogsResponse", writePublishLogsResponse, readPublishLogsResponse);

export function writeRaftMember(w: Writer, m: model.RaftMember): Writer {
  if (m.raftId !== 0n) {
    w.uint32(8);
    rt.writeId(w, m.raftId);
  }
  if (m.nodeId !== "") {
    w.uint32(18);
    w.string(m.nodeId);
  }
  if (m.addr !== "") {
    w.uint32(26);
    w.string(m.addr);
  }
  if (m.status !== undefined) {
    w.uint32(34);
    writeRaftMemberStatus(w.fork(), m.status).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftMember(r: Reader, end: number, depth: number): model.RaftMember {
  rt.checkDepth(depth);
  let raftId: model.RaftMember["raftId"] = 0n;
  let nodeId: model.RaftMember["nodeId"] = "";
  let addr: model.RaftMember["addr"] = "";
  let status: model.RaftMember["status"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        raftId = rt.readId(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        nodeId = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        addr = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        status = readRaftMemberStatus(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    raftId,
    nodeId,
    addr,
    status,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftMemberCodec: Codec<model.RaftMember> = rt.codec("RaftMember", writeRaftMember, readRaftMember);

export function writeJoinRequest(w: Writer, m: model.JoinRequest): Writer {
  if (m.addr !== "") {
    w.uint32(10);
    w.string(m.addr);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readJoinRequest(r: Reader, end: number, depth: number): model.JoinRequest {
  rt.checkDepth(depth);
  let addr: model.JoinRequest["addr"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        addr = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    addr,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const JoinRequestCodec: Codec<model.JoinRequest> = rt.codec("JoinRequest", writeJoinRequest, readJoinRequest);

export function writeJoinResponse(w: Writer, m: model.JoinResponse): Writer {
  if (m.raftId !== 0n) {
    w.uint32(8);
    rt.writeId(w, m.raftId);
  }
  for (const item of m.members) {
    w.uint32(18);
    writeRaftMember(w.fork(), item).ldelim();
  }
  for (const item of m.removedMembers) {
    w.uint32(24);
    rt.writeId(w, item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readJoinResponse(r: Reader, end: number, depth: number): model.JoinResponse {
  rt.checkDepth(depth);
  let raftId: model.JoinResponse["raftId"] = 0n;
  let members: model.JoinResponse["members"] = rt.NOTHING;
  let removedMembers: model.JoinResponse["removedMembers"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        raftId = rt.readId(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (members = rt.grown(members)).push(readRaftMember(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 3: {
        if ((tag & 7) === 2) {
          const last = rt.readEnd(r);
          while (r.pos < last) (removedMembers = rt.grown(removedMembers)).push(rt.readId(r));
        } else {
          rt.checkWire(tag, 0);
          (removedMembers = rt.grown(removedMembers)).push(rt.readId(r));
        }
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    raftId,
    members,
    removedMembers,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const JoinResponseCodec: Codec<model.JoinResponse> = rt.codec("JoinResponse", writeJoinResponse, readJoinResponse);

export function writeLeaveRequest(w: Writer, m: model.LeaveRequest): Writer {
  if (m.node !== undefined) {
    w.uint32(10);
    writeRaftMember(w.fork(), m.node).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLeaveRequest(r: Reader, end: number, depth: number): model.LeaveRequest {
  rt.checkDepth(depth);
  let node: model.LeaveRequest["node"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        node = readRaftMember(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    node,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LeaveRequestCodec: Codec<model.LeaveRequest> = rt.codec("LeaveRequest", writeLeaveRequest, readLeaveRequest);

export function writeLeaveResponse(w: Writer, m: model.LeaveResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLeaveResponse(r: Reader, end: number, depth: number): model.LeaveResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LeaveResponseCodec: Codec<model.LeaveResponse> = rt.codec("LeaveResponse", writeLeaveResponse, readLeaveResponse);

export function writeProcessRaftMessageRequest(w: Writer, m: model.ProcessRaftMessageRequest): Writer {
  if (m.message !== undefined) {
    w.uint32(10);
    writeRaftpbMessage(w.fork(), m.message).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readProcessRaftMessageRequest(r: Reader, end: number, depth: number): model.ProcessRaftMessageRequest {
  rt.checkDepth(depth);
  let message: model.ProcessRaftMessageRequest["message"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        message = readRaftpbMessage(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    message,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ProcessRaftMessageRequestCodec: Codec<model.ProcessRaftMessageRequest> = rt.codec("ProcessRaftMessageRequest", writeProcessRaftMessageRequest, readProcessRaftMessageRequest);

export function writeProcessRaftMessageResponse(w: Writer, m: model.ProcessRaftMessageResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readProcessRaftMessageResponse(r: Reader, end: number, depth: number): model.ProcessRaftMessageResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ProcessRaftMessageResponseCodec: Codec<model.ProcessRaftMessageResponse> = rt.codec("ProcessRaftMessageResponse", writeProcessRaftMessageResponse, readProcessRaftMessageResponse);

export function writeStreamRaftMessageRequest(w: Writer, m: model.StreamRaftMessageRequest): Writer {
  if (m.message !== undefined) {
    w.uint32(10);
    writeRaftpbMessage(w.fork(), m.message).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readStreamRaftMessageRequest(r: Reader, end: number, depth: number): model.StreamRaftMessageRequest {
  rt.checkDepth(depth);
  let message: model.StreamRaftMessageRequest["message"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        message = readRaftpbMessage(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    message,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const StreamRaftMessageRequestCodec: Codec<model.StreamRaftMessageRequest> = rt.codec("StreamRaftMessageRequest", writeStreamRaftMessageRequest, readStreamRaftMessageRequest);

export function writeStreamRaftMessageResponse(w: Writer, m: model.StreamRaftMessageResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readStreamRaftMessageResponse(r: Reader, end: number, depth: number): model.StreamRaftMessageResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const StreamRaftMessageResponseCodec: Codec<model.StreamRaftMessageResponse> = rt.codec("StreamRaftMessageResponse", writeStreamRaftMessageResponse, readStreamRaftMessageResponse);

export function writeResolveAddressRequest(w: Writer, m: model.ResolveAddressRequest): Writer {
  if (m.raftId !== 0n) {
    w.uint32(8);
    rt.writeId(w, m.raftId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readResolveAddressRequest(r: Reader, end: number, depth: number): model.ResolveAddressRequest {
  rt.checkDepth(depth);
  let raftId: model.ResolveAddressRequest["raftId"] = 0n;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        raftId = rt.readId(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    raftId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ResolveAddressRequestCodec: Codec<model.ResolveAddressRequest> = rt.codec("ResolveAddressRequest", writeResolveAddressRequest, readResolveAddressRequest);

export function writeResolveAddressResponse(w: Writer, m: model.ResolveAddressResponse): Writer {
  if (m.addr !== "") {
    w.uint32(10);
    w.string(m.addr);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readResolveAddressResponse(r: Reader, end: number, depth: number): model.ResolveAddressResponse {
  rt.checkDepth(depth);
  let addr: model.ResolveAddressResponse["addr"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        addr = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    addr,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ResolveAddressResponseCodec: Codec<model.ResolveAddressResponse> = rt.codec("ResolveAddressResponse", writeResolveAddressResponse, readResolveAddressResponse);

export function writeInternalRaftRequest(w: Writer, m: model.InternalRaftRequest): Writer {
  if (m.id !== 0n) {
    w.uint32(8);
    rt.writeId(w, m.id);
  }
  for (const item of m.action) {
    w.uint32(18);
    writeStoreAction(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readInternalRaftRequest(r: Reader, end: number, depth: number): model.InternalRaftRequest {
  rt.checkDepth(depth);
  let id: model.InternalRaftRequest["id"] = 0n;
  let action: model.InternalRaftRequest["action"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        id = rt.readId(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (action = rt.grown(action)).push(readStoreAction(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    action,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const InternalRaftRequestCodec: Codec<model.InternalRaftRequest> = rt.codec("InternalRaftRequest", writeInternalRaftRequest, readInternalRaftRequest);

export function writeStoreAction(w: Writer, m: model.StoreAction): Writer {
  if (m.action !== 0) {
    w.uint32(8);
    w.int32(m.action);
  }
  if (m.node !== undefined) {
    w.uint32(18);
    writeNode(w.fork(), m.node).ldelim();
  }
  if (m.service !== undefined) {
    w.uint32(26);
    writeService(w.fork(), m.service).ldelim();
  }
  if (m.task !== undefined) {
    w.uint32(34);
    writeTask(w.fork(), m.task).ldelim();
  }
  if (m.network !== undefined) {
    w.uint32(42);
    writeNetwork(w.fork(), m.network).ldelim();
  }
  if (m.cluster !== undefined) {
    w.uint32(50);
    writeCluster(w.fork(), m.cluster).ldelim();
  }
  if (m.secret !== undefined) {
    w.uint32(58);
    writeSecret(w.fork(), m.secret).ldelim();
  }
  if (m.resource !== undefined) {
    w.uint32(66);
    writeResource(w.fork(), m.resource).ldelim();
  }
  if (m.extension !== undefined) {
    w.uint32(74);
    writeExtension(w.fork(), m.extension).ldelim();
  }
  if (m.config !== undefined) {
    w.uint32(82);
    writeConfig(w.fork(), m.config).ldelim();
  }
  if (m.volume !== undefined) {
    w.uint32(90);
    writeVolume(w.fork(), m.volume).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readStoreAction(r: Reader, end: number, depth: number): model.StoreAction {
  rt.checkDepth(depth);
  let action: model.StoreAction["action"] = 0;
  let node: model.StoreAction["node"] = undefined;
  let service: model.StoreAction["service"] = undefined;
  let task: model.StoreAction["task"] = undefined;
  let network: model.StoreAction["network"] = undefined;
  let cluster: model.StoreAction["cluster"] = undefined;
  let secret: model.StoreAction["secret"] = undefined;
  let resource: model.StoreAction["resource"] = undefined;
  let extension: model.StoreAction["extension"] = undefined;
  let config: model.StoreAction["config"] = undefined;
  let volume: model.StoreAction["volume"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        action = r.int32() as model.StoreActionKind;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        service = undefined;
        task = undefined;
        network = undefined;
        cluster = undefined;
        secret = undefined;
        resource = undefined;
        extension = undefined;
        config = undefined;
        volume = undefined;
        node = readNode(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        node = undefined;
        task = undefined;
        network = undefined;
        cluster = undefined;
        secret = undefined;
        resource = undefined;
        extension = undefined;
        config = undefined;
        volume = undefined;
        service = readService(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        node = undefined;
        service = undefined;
        network = undefined;
        cluster = undefined;
        secret = undefined;
        resource = undefined;
        extension = undefined;
        config = undefined;
        volume = undefined;
        task = readTask(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        node = undefined;
        service = undefined;
        task = undefined;
        cluster = undefined;
        secret = undefined;
        resource = undefined;
        extension = undefined;
        config = undefined;
        volume = undefined;
        network = readNetwork(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        node = undefined;
        service = undefined;
        task = undefined;
        network = undefined;
        secret = undefined;
        resource = undefined;
        extension = undefined;
        config = undefined;
        volume = undefined;
        cluster = readCluster(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        node = undefined;
        service = undefined;
        task = undefined;
        network = undefined;
        cluster = undefined;
        resource = undefined;
        extension = undefined;
        config = undefined;
        volume = undefined;
        secret = readSecret(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        node = undefined;
        service = undefined;
        task = undefined;
        network = undefined;
        cluster = undefined;
        secret = undefined;
        extension = undefined;
        config = undefined;
        volume = undefined;
        resource = readResource(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        node = undefined;
        service = undefined;
        task = undefined;
        network = undefined;
        cluster = undefined;
        secret = undefined;
        resource = undefined;
        config = undefined;
        volume = undefined;
        extension = readExtension(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        node = undefined;
        service = undefined;
        task = undefined;
        network = undefined;
        cluster = undefined;
        secret = undefined;
        resource = undefined;
        extension = undefined;
        volume = undefined;
        config = readConfig(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 11: {
        rt.checkWire(tag, 2);
        node = undefined;
        service = undefined;
        task = undefined;
        network = undefined;
        cluster = undefined;
        secret = undefined;
        resource = undefined;
        extension = undefined;
        config = undefined;
        volume = readVolume(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    action,
    node,
    service,
    task,
    network,
    cluster,
    secret,
    resource,
    extension,
    config,
    volume,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const StoreActionCodec: Codec<model.StoreAction> = rt.codec("StoreAction", writeStoreAction, readStoreAction);

export function writeAttachNetworkRequest(w: Writer, m: model.AttachNetworkRequest): Writer {
  if (m.config !== undefined) {
    w.uint32(10);
    writeNetworkAttachmentConfig(w.fork(), m.config).ldelim();
  }
  if (m.containerId !== "") {
    w.uint32(18);
    w.string(m.containerId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAttachNetworkRequest(r: Reader, end: number, depth: number): model.AttachNetworkRequest {
  rt.checkDepth(depth);
  let config: model.AttachNetworkRequest["config"] = undefined;
  let containerId: model.AttachNetworkRequest["containerId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        config = readNetworkAttachmentConfig(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        containerId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    config,
    containerId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AttachNetworkRequestCodec: Codec<model.AttachNetworkRequest> = rt.codec("AttachNetworkRequest", writeAttachNetworkRequest, readAttachNetworkRequest);

export function writeAttachNetworkResponse(w: Writer, m: model.AttachNetworkResponse): Writer {
  if (m.attachmentId !== "") {
    w.uint32(10);
    w.string(m.attachmentId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAttachNetworkResponse(r: Reader, end: number, depth: number): model.AttachNetworkResponse {
  rt.checkDepth(depth);
  let attachmentId: model.AttachNetworkResponse["attachmentId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        attachmentId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    attachmentId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AttachNetworkResponseCodec: Codec<model.AttachNetworkResponse> = rt.codec("AttachNetworkResponse", writeAttachNetworkResponse, readAttachNetworkResponse);

export function writeDetachNetworkRequest(w: Writer, m: model.DetachNetworkRequest): Writer {
  if (m.attachmentId !== "") {
    w.uint32(10);
    w.string(m.attachmentId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readDetachNetworkRequest(r: Reader, end: number, depth: number): model.DetachNetworkRequest {
  rt.checkDepth(depth);
  let attachmentId: model.DetachNetworkRequest["attachmentId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        attachmentId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    attachmentId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const DetachNetworkRequestCodec: Codec<model.DetachNetworkRequest> = rt.codec("DetachNetworkRequest", writeDetachNetworkRequest, readDetachNetworkRequest);

export function writeDetachNetworkResponse(w: Writer, m: model.DetachNetworkResponse): Writer {

  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readDetachNetworkResponse(r: Reader, end: number, depth: number): model.DetachNetworkResponse {
  rt.checkDepth(depth);

  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {

      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {

    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const DetachNetworkResponseCodec: Codec<model.DetachNetworkResponse> = rt.codec("DetachNetworkResponse", writeDetachNetworkResponse, readDetachNetworkResponse);

export function writeStoreSnapshot(w: Writer, m: model.StoreSnapshot): Writer {
  for (const item of m.nodes) {
    w.uint32(10);
    writeNode(w.fork(), item).ldelim();
  }
  for (const item of m.services) {
    w.uint32(18);
    writeService(w.fork(), item).ldelim();
  }
  for (const item of m.networks) {
    w.uint32(26);
    writeNetwork(w.fork(), item).ldelim();
  }
  for (const item of m.tasks) {
    w.uint32(34);
    writeTask(w.fork(), item).ldelim();
  }
  for (const item of m.clusters) {
    w.uint32(42);
    writeCluster(w.fork(), item).ldelim();
  }
  for (const item of m.secrets) {
    w.uint32(50);
    writeSecret(w.fork(), item).ldelim();
  }
  for (const item of m.resources) {
    w.uint32(58);
    writeResource(w.fork(), item).ldelim();
  }
  for (const item of m.extensions) {
    w.uint32(66);
    writeExtension(w.fork(), item).ldelim();
  }
  for (const item of m.configs) {
    w.uint32(74);
    writeConfig(w.fork(), item).ldelim();
  }
  for (const item of m.volumes) {
    w.uint32(82);
    writeVolume(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readStoreSnapshot(r: Reader, end: number, depth: number): model.StoreSnapshot {
  rt.checkDepth(depth);
  let nodes: model.StoreSnapshot["nodes"] = rt.NOTHING;
  let services: model.StoreSnapshot["services"] = rt.NOTHING;
  let networks: model.StoreSnapshot["networks"] = rt.NOTHING;
  let tasks: model.StoreSnapshot["tasks"] = rt.NOTHING;
  let clusters: model.StoreSnapshot["clusters"] = rt.NOTHING;
  let secrets: model.StoreSnapshot["secrets"] = rt.NOTHING;
  let resources: model.StoreSnapshot["resources"] = rt.NOTHING;
  let extensions: model.StoreSnapshot["extensions"] = rt.NOTHING;
  let configs: model.StoreSnapshot["configs"] = rt.NOTHING;
  let volumes: model.StoreSnapshot["volumes"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (nodes = rt.grown(nodes)).push(readNode(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (services = rt.grown(services)).push(readService(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (networks = rt.grown(networks)).push(readNetwork(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (tasks = rt.grown(tasks)).push(readTask(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        (clusters = rt.grown(clusters)).push(readCluster(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        (secrets = rt.grown(secrets)).push(readSecret(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        (resources = rt.grown(resources)).push(readResource(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        (extensions = rt.grown(extensions)).push(readExtension(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        (configs = rt.grown(configs)).push(readConfig(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        (volumes = rt.grown(volumes)).push(readVolume(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    nodes,
    services,
    networks,
    tasks,
    clusters,
    secrets,
    resources,
    extensions,
    configs,
    volumes,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const StoreSnapshotCodec: Codec<model.StoreSnapshot> = rt.codec("StoreSnapshot", writeStoreSnapshot, readStoreSnapshot);

export function writeClusterSnapshot(w: Writer, m: model.ClusterSnapshot): Writer {
  for (const item of m.members) {
    w.uint32(10);
    writeRaftMember(w.fork(), item).ldelim();
  }
  for (const item of m.removed) {
    w.uint32(16);
    rt.writeId(w, item);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readClusterSnapshot(r: Reader, end: number, depth: number): model.ClusterSnapshot {
  rt.checkDepth(depth);
  let members: model.ClusterSnapshot["members"] = rt.NOTHING;
  let removed: model.ClusterSnapshot["removed"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (members = rt.grown(members)).push(readRaftMember(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        if ((tag & 7) === 2) {
          const last = rt.readEnd(r);
          while (r.pos < last) (removed = rt.grown(removed)).push(rt.readId(r));
        } else {
          rt.checkWire(tag, 0);
          (removed = rt.grown(removed)).push(rt.readId(r));
        }
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    members,
    removed,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const ClusterSnapshotCodec: Codec<model.ClusterSnapshot> = rt.codec("ClusterSnapshot", writeClusterSnapshot, readClusterSnapshot);

export function writeSnapshot(w: Writer, m: model.Snapshot): Writer {
  if (m.version !== 0) {
    w.uint32(8);
    w.int32(m.version);
  }
  if (m.membership !== undefined) {
    w.uint32(18);
    writeClusterSnapshot(w.fork(), m.membership).ldelim();
  }
  if (m.store !== undefined) {
    w.uint32(26);
    writeStoreSnapshot(w.fork(), m.store).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSnapshot(r: Reader, end: number, depth: number): model.Snapshot {
  rt.checkDepth(depth);
  let version: model.Snapshot["version"] = 0;
  let membership: model.Snapshot["membership"] = undefined;
  let store: model.Snapshot["store"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        version = r.int32() as model.Snapshot_Version;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        membership = readClusterSnapshot(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        store = readStoreSnapshot(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    version,
    membership,
    store,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SnapshotCodec: Codec<model.Snapshot> = rt.codec("Snapshot", writeSnapshot, readSnapshot);

export function writeStoreObject(w: Writer, m: model.StoreObject): Writer {
  if (m.node !== undefined) {
    w.uint32(10);
    writeNode(w.fork(), m.node).ldelim();
  }
  if (m.service !== undefined) {
    w.uint32(18);
    writeService(w.fork(), m.service).ldelim();
  }
  if (m.network !== undefined) {
    w.uint32(26);
    writeNetwork(w.fork(), m.network).ldelim();
  }
  if (m.task !== undefined) {
    w.uint32(34);
    writeTask(w.fork(), m.task).ldelim();
  }
  if (m.cluster !== undefined) {
    w.uint32(42);
    writeCluster(w.fork(), m.cluster).ldelim();
  }
  if (m.secret !== undefined) {
    w.uint32(50);
    writeSecret(w.fork(), m.secret).ldelim();
  }
  if (m.resource !== undefined) {
    w.uint32(58);
    writeResource(w.fork(), m.resource).ldelim();
  }
  if (m.extension !== undefined) {
    w.uint32(66);
    writeExtension(w.fork(), m.extension).ldelim();
  }
  if (m.config !== undefined) {
    w.uint32(74);
    writeConfig(w.fork(), m.config).ldelim();
  }
  if (m.volume !== undefined) {
    w.uint32(82);
    writeVolume(w.fork(), m.volume).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readStoreObject(r: Reader, end: number, depth: number): model.StoreObject {
  rt.checkDepth(depth);
  let node: model.StoreObject["node"] = undefined;
  let service: model.StoreObject["service"] = undefined;
  let network: model.StoreObject["network"] = undefined;
  let task: model.StoreObject["task"] = undefined;
  let cluster: model.StoreObject["cluster"] = undefined;
  let secret: model.StoreObject["secret"] = undefined;
  let resource: model.StoreObject["resource"] = undefined;
  let extension: model.StoreObject["extension"] = undefined;
  let config: model.StoreObject["config"] = undefined;
  let volume: model.StoreObject["volume"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        service = undefined;
        network = undefined;
        task = undefined;
        cluster = undefined;
        secret = undefined;
        resource = undefined;
        extension = undefined;
        config = undefined;
        volume = undefined;
        node = readNode(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        node = undefined;
        network = undefined;
        task = undefined;
        cluster = undefined;
        secret = undefined;
        resource = undefined;
        extension = undefined;
        config = undefined;
        volume = undefined;
        service = readService(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        node = undefined;
        service = undefined;
        task = undefined;
        cluster = undefined;
        secret = undefined;
        resource = undefined;
        extension = undefined;
        config = undefined;
        volume = undefined;
        network = readNetwork(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        node = undefined;
        service = undefined;
        network = undefined;
        cluster = undefined;
        secret = undefined;
        resource = undefined;
        extension = undefined;
        config = undefined;
        volume = undefined;
        task = readTask(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        node = undefined;
        service = undefined;
        network = undefined;
        task = undefined;
        secret = undefined;
        resource = undefined;
        extension = undefined;
        config = undefined;
        volume = undefined;
        cluster = readCluster(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        node = undefined;
        service = undefined;
        network = undefined;
        task = undefined;
        cluster = undefined;
        resource = undefined;
        extension = undefined;
        config = undefined;
        volume = undefined;
        secret = readSecret(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        node = undefined;
        service = undefined;
        network = undefined;
        task = undefined;
        cluster = undefined;
        secret = undefined;
        extension = undefined;
        config = undefined;
        volume = undefined;
        resource = readResource(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        node = undefined;
        service = undefined;
        network = undefined;
        task = undefined;
        cluster = undefined;
        secret = undefined;
        resource = undefined;
        config = undefined;
        volume = undefined;
        extension = readExtension(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        node = undefined;
        service = undefined;
        network = undefined;
        task = undefined;
        cluster = undefined;
        secret = undefined;
        resource = undefined;
        extension = undefined;
        volume = undefined;
        config = readConfig(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 10: {
        rt.checkWire(tag, 2);
        node = undefined;
        service = undefined;
        network = undefined;
        task = undefined;
        cluster = undefined;
        secret = undefined;
        resource = undefined;
        extension = undefined;
        config = undefined;
        volume = readVolume(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    node,
    service,
    network,
    task,
    cluster,
    secret,
    resource,
    extension,
    config,
    volume,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const StoreObjectCodec: Codec<model.StoreObject> = rt.codec("StoreObject", writeStoreObject, readStoreObject);

export function writeSelectBySlot(w: Writer, m: model.SelectBySlot): Writer {
  if (m.serviceId !== "") {
    w.uint32(10);
    w.string(m.serviceId);
  }
  if (m.slot !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.slot);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSelectBySlot(r: Reader, end: number, depth: number): model.SelectBySlot {
  rt.checkDepth(depth);
  let serviceId: model.SelectBySlot["serviceId"] = "";
  let slot: model.SelectBySlot["slot"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        slot = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    serviceId,
    slot,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SelectBySlotCodec: Codec<model.SelectBySlot> = rt.codec("SelectBySlot", writeSelectBySlot, readSelectBySlot);

export function writeSelectByCustom(w: Writer, m: model.SelectByCustom): Writer {
  if (m.kind !== "") {
    w.uint32(10);
    w.string(m.kind);
  }
  if (m.index !== "") {
    w.uint32(18);
    w.string(m.index);
  }
  if (m.value !== "") {
    w.uint32(26);
    w.string(m.value);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSelectByCustom(r: Reader, end: number, depth: number): model.SelectByCustom {
  rt.checkDepth(depth);
  let kind: model.SelectByCustom["kind"] = "";
  let index: model.SelectByCustom["index"] = "";
  let value: model.SelectByCustom["value"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        kind = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        index = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        value = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    kind,
    index,
    value,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SelectByCustomCodec: Codec<model.SelectByCustom> = rt.codec("SelectByCustom", writeSelectByCustom, readSelectByCustom);

export function writeSelectBy(w: Writer, m: model.SelectBy): Writer {
  if (m.id !== undefined) {
    w.uint32(10);
    w.string(m.id);
  }
  if (m.idPrefix !== undefined) {
    w.uint32(18);
    w.string(m.idPrefix);
  }
  if (m.name !== undefined) {
    w.uint32(26);
    w.string(m.name);
  }
  if (m.namePrefix !== undefined) {
    w.uint32(34);
    w.string(m.namePrefix);
  }
  if (m.custom !== undefined) {
    w.uint32(42);
    writeSelectByCustom(w.fork(), m.custom).ldelim();
  }
  if (m.customPrefix !== undefined) {
    w.uint32(50);
    writeSelectByCustom(w.fork(), m.customPrefix).ldelim();
  }
  if (m.serviceId !== undefined) {
    w.uint32(58);
    w.string(m.serviceId);
  }
  if (m.nodeId !== undefined) {
    w.uint32(66);
    w.string(m.nodeId);
  }
  if (m.slot !== undefined) {
    w.uint32(74);
    writeSelectBySlot(w.fork(), m.slot).ldelim();
  }
  if (m.desiredState !== undefined) {
    w.uint32(80);
    w.int32(m.desiredState);
  }
  if (m.role !== undefined) {
    w.uint32(88);
    w.int32(m.role);
  }
  if (m.membership !== undefined) {
    w.uint32(96);
    w.int32(m.membership);
  }
  if (m.referencedNetworkId !== undefined) {
    w.uint32(106);
    w.string(m.referencedNetworkId);
  }
  if (m.referencedSecretId !== undefined) {
    w.uint32(114);
    w.string(m.referencedSecretId);
  }
  if (m.referencedConfigId !== undefined) {
    w.uint32(130);
    w.string(m.referencedConfigId);
  }
  if (m.kind !== undefined) {
    w.uint32(122);
    w.string(m.kind);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readSelectBy(r: Reader, end: number, depth: number): model.SelectBy {
  rt.checkDepth(depth);
  let id: model.SelectBy["id"] = undefined;
  let idPrefix: model.SelectBy["idPrefix"] = undefined;
  let name: model.SelectBy["name"] = undefined;
  let namePrefix: model.SelectBy["namePrefix"] = undefined;
  let custom: model.SelectBy["custom"] = undefined;
  let customPrefix: model.SelectBy["customPrefix"] = undefined;
  let serviceId: model.SelectBy["serviceId"] = undefined;
  let nodeId: model.SelectBy["nodeId"] = undefined;
  let slot: model.SelectBy["slot"] = undefined;
  let desiredState: model.SelectBy["desiredState"] = undefined;
  let role: model.SelectBy["role"] = undefined;
  let membership: model.SelectBy["membership"] = undefined;
  let referencedNetworkId: model.SelectBy["referencedNetworkId"] = undefined;
  let referencedSecretId: model.SelectBy["referencedSecretId"] = undefined;
  let referencedConfigId: model.SelectBy["referencedConfigId"] = undefined;
  let kind: model.SelectBy["kind"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        idPrefix = undefined;
        name = undefined;
        namePrefix = undefined;
        custom = undefined;
        customPrefix = undefined;
        serviceId = undefined;
        nodeId = undefined;
        slot = undefined;
        desiredState = undefined;
        role = undefined;
        membership = undefined;
        referencedNetworkId = undefined;
        referencedSecretId = undefined;
        referencedConfigId = undefined;
        kind = undefined;
        id = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        id = undefined;
        name = undefined;
        namePrefix = undefined;
        custom = undefined;
        customPrefix = undefined;
        serviceId = undefined;
        nodeId = undefined;
        slot = undefined;
        desiredState = undefined;
        role = undefined;
        membership = undefined;
        referencedNetworkId = undefined;
        referencedSecretId = undefined;
        referencedConfigId = undefined;
        kind = undefined;
        idPrefix = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        id = undefined;
        idPrefix = undefined;
        namePrefix = undefined;
        custom = undefined;
        customPrefix = undefined;
        serviceId = undefined;
        nodeId = undefined;
        slot = undefined;
        desiredState = undefined;
        role = undefined;
        membership = undefined;
        referencedNetworkId = undefined;
        referencedSecretId = undefined;
        referencedConfigId = undefined;
        kind = undefined;
        name = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        id = undefined;
        idPrefix = undefined;
        name = undefined;
        custom = undefined;
        customPrefix = undefined;
        serviceId = undefined;
        nodeId = undefined;
        slot = undefined;
        desiredState = undefined;
        role = undefined;
        membership = undefined;
        referencedNetworkId = undefined;
        referencedSecretId = undefined;
        referencedConfigId = undefined;
        kind = undefined;
        namePrefix = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        id = undefined;
        idPrefix = undefined;
        name = undefined;
        namePrefix = undefined;
        customPrefix = undefined;
        serviceId = undefined;
        nodeId = undefined;
        slot = undefined;
        desiredState = undefined;
        role = undefined;
        membership = undefined;
        referencedNetworkId = undefined;
        referencedSecretId = undefined;
        referencedConfigId = undefined;
        kind = undefined;
        custom = readSelectByCustom(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        id = undefined;
        idPrefix = undefined;
        name = undefined;
        namePrefix = undefined;
        custom = undefined;
        serviceId = undefined;
        nodeId = undefined;
        slot = undefined;
        desiredState = undefined;
        role = undefined;
        membership = undefined;
        referencedNetworkId = undefined;
        referencedSecretId = undefined;
        referencedConfigId = undefined;
        kind = undefined;
        customPrefix = readSelectByCustom(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        id = undefined;
        idPrefix = undefined;
        name = undefined;
        namePrefix = undefined;
        custom = undefined;
        customPrefix = undefined;
        nodeId = undefined;
        slot = undefined;
        desiredState = undefined;
        role = undefined;
        membership = undefined;
        referencedNetworkId = undefined;
        referencedSecretId = undefined;
        referencedConfigId = undefined;
        kind = undefined;
        serviceId = r.string();
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        id = undefined;
        idPrefix = undefined;
        name = undefined;
        namePrefix = undefined;
        custom = undefined;
        customPrefix = undefined;
        serviceId = undefined;
        slot = undefined;
        desiredState = undefined;
        role = undefined;
        membership = undefined;
        referencedNetworkId = undefined;
        referencedSecretId = undefined;
        referencedConfigId = undefined;
        kind = undefined;
        nodeId = r.string();
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        id = undefined;
        idPrefix = undefined;
        name = undefined;
        namePrefix = undefined;
        custom = undefined;
        customPrefix = undefined;
        serviceId = undefined;
        nodeId = undefined;
        desiredState = undefined;
        role = undefined;
        membership = undefined;
        referencedNetworkId = undefined;
        referencedSecretId = undefined;
        referencedConfigId = undefined;
        kind = undefined;
        slot = readSelectBySlot(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 10: {
        rt.checkWire(tag, 0);
        id = undefined;
        idPrefix = undefined;
        name = undefined;
        namePrefix = undefined;
        custom = undefined;
        customPrefix = undefined;
        serviceId = undefined;
        nodeId = undefined;
        slot = undefined;
        role = undefined;
        membership = undefined;
        referencedNetworkId = undefined;
        referencedSecretId = undefined;
        referencedConfigId = undefined;
        kind = undefined;
        desiredState = r.int32() as model.TaskState;
        break;
      }
      case 11: {
        rt.checkWire(tag, 0);
        id = undefined;
        idPrefix = undefined;
        name = undefined;
        namePrefix = undefined;
        custom = undefined;
        customPrefix = undefined;
        serviceId = undefined;
        nodeId = undefined;
        slot = undefined;
        desiredState = undefined;
        membership = undefined;
        referencedNetworkId = undefined;
        referencedSecretId = undefined;
        referencedConfigId = undefined;
        kind = undefined;
        role = r.int32() as model.NodeRole;
        break;
      }
      case 12: {
        rt.checkWire(tag, 0);
        id = undefined;
        idPrefix = undefined;
        name = undefined;
        namePrefix = undefined;
        custom = undefined;
        customPrefix = undefined;
        serviceId = undefined;
        nodeId = undefined;
        slot = undefined;
        desiredState = undefined;
        role = undefined;
        referencedNetworkId = undefined;
        referencedSecretId = undefined;
        referencedConfigId = undefined;
        kind = undefined;
        membership = r.int32() as model.NodeSpec_Membership;
        break;
      }
      case 13: {
        rt.checkWire(tag, 2);
        id = undefined;
        idPrefix = undefined;
        name = undefined;
        namePrefix = undefined;
        custom = undefined;
        customPrefix = undefined;
        serviceId = undefined;
        nodeId = undefined;
        slot = undefined;
        desiredState = undefined;
        role = undefined;
        membership = undefined;
        referencedSecretId = undefined;
        referencedConfigId = undefined;
        kind = undefined;
        referencedNetworkId = r.string();
        break;
      }
      case 14: {
        rt.checkWire(tag, 2);
        id = undefined;
        idPrefix = undefined;
        name = undefined;
        namePrefix = undefined;
        custom = undefined;
        customPrefix = undefined;
        serviceId = undefined;
        nodeId = undefined;
        slot = undefined;
        desiredState = undefined;
        role = undefined;
        membership = undefined;
        referencedNetworkId = undefined;
        referencedConfigId = undefined;
        kind = undefined;
        referencedSecretId = r.string();
        break;
      }
      case 16: {
        rt.checkWire(tag, 2);
        id = undefined;
        idPrefix = undefined;
        name = undefined;
        namePrefix = undefined;
        custom = undefined;
        customPrefix = undefined;
        serviceId = undefined;
        nodeId = undefined;
        slot = undefined;
        desiredState = undefined;
        role = undefined;
        membership = undefined;
        referencedNetworkId = undefined;
        referencedSecretId = undefined;
        kind = undefined;
        referencedConfigId = r.string();
        break;
      }
      case 15: {
        rt.checkWire(tag, 2);
        id = undefined;
        idPrefix = undefined;
        name = undefined;
        namePrefix = undefined;
        custom = undefined;
        customPrefix = undefined;
        serviceId = undefined;
        nodeId = undefined;
        slot = undefined;
        desiredState = undefined;
        role = undefined;
        membership = undefined;
        referencedNetworkId = undefined;
        referencedSecretId = undefined;
        referencedConfigId = undefined;
        kind = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    id,
    idPrefix,
    name,
    namePrefix,
    custom,
    customPrefix,
    serviceId,
    nodeId,
    slot,
    desiredState,
    role,
    membership,
    referencedNetworkId,
    referencedSecretId,
    referencedConfigId,
    kind,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const SelectByCodec: Codec<model.SelectBy> = rt.codec("SelectBy", writeSelectBy, readSelectBy);

export function writeWatchRequest(w: Writer, m: model.WatchRequest): Writer {
  for (const item of m.entries) {
    w.uint32(10);
    writeWatchRequest_WatchEntry(w.fork(), item).ldelim();
  }
  if (m.resumeFrom !== undefined) {
    w.uint32(18);
    writeVersion(w.fork(), m.resumeFrom).ldelim();
  }
  if (m.includeOldObject) {
    w.uint32(24);
    w.bool(m.includeOldObject);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readWatchRequest(r: Reader, end: number, depth: number): model.WatchRequest {
  rt.checkDepth(depth);
  let entries: model.WatchRequest["entries"] = rt.NOTHING;
  let resumeFrom: model.WatchRequest["resumeFrom"] = undefined;
  let includeOldObject: model.WatchRequest["includeOldObject"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (entries = rt.grown(entries)).push(readWatchRequest_WatchEntry(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        resumeFrom = readVersion(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        includeOldObject = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    entries,
    resumeFrom,
    includeOldObject,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const WatchRequestCodec: Codec<model.WatchRequest> = rt.codec("WatchRequest", writeWatchRequest, readWatchRequest);

export function writeWatchRequest_WatchEntry(w: Writer, m: model.WatchRequest_WatchEntry): Writer {
  if (m.kind !== "") {
    w.uint32(10);
    w.string(m.kind);
  }
  if (m.action !== 0) {
    w.uint32(16);
    w.int32(m.action);
  }
  for (const item of m.filters) {
    w.uint32(26);
    writeSelectBy(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readWatchRequest_WatchEntry(r: Reader, end: number, depth: number): model.WatchRequest_WatchEntry {
  rt.checkDepth(depth);
  let kind: model.WatchRequest_WatchEntry["kind"] = "";
  let action: model.WatchRequest_WatchEntry["action"] = 0;
  let filters: model.WatchRequest_WatchEntry["filters"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        kind = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        action = r.int32() as model.WatchActionKind;
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        (filters = rt.grown(filters)).push(readSelectBy(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    kind,
    action,
    filters,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const WatchRequest_WatchEntryCodec: Codec<model.WatchRequest_WatchEntry> = rt.codec("WatchRequest_WatchEntry", writeWatchRequest_WatchEntry, readWatchRequest_WatchEntry);

export function writeWatchMessage(w: Writer, m: model.WatchMessage): Writer {
  for (const item of m.events) {
    w.uint32(10);
    writeWatchMessage_Event(w.fork(), item).ldelim();
  }
  if (m.version !== undefined) {
    w.uint32(18);
    writeVersion(w.fork(), m.version).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readWatchMessage(r: Reader, end: number, depth: number): model.WatchMessage {
  rt.checkDepth(depth);
  let events: model.WatchMessage["events"] = rt.NOTHING;
  let version: model.WatchMessage["version"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (events = rt.grown(events)).push(readWatchMessage_Event(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        version = readVersion(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    events,
    version,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const WatchMessageCodec: Codec<model.WatchMessage> = rt.codec("WatchMessage", writeWatchMessage, readWatchMessage);

export function writeWatchMessage_Event(w: Writer, m: model.WatchMessage_Event): Writer {
  if (m.action !== 0) {
    w.uint32(8);
    w.int32(m.action);
  }
  if (m.object !== undefined) {
    w.uint32(18);
    writeStoreObject(w.fork(), m.object).ldelim();
  }
  if (m.oldObject !== undefined) {
    w.uint32(26);
    writeStoreObject(w.fork(), m.oldObject).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readWatchMessage_Event(r: Reader, end: number, depth: number): model.WatchMessage_Event {
  rt.checkDepth(depth);
  let action: model.WatchMessage_Event["action"] = 0;
  let object: model.WatchMessage_Event["object"] = undefined;
  let oldObject: model.WatchMessage_Event["oldObject"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        action = r.int32() as model.WatchActionKind;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        object = readStoreObject(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        oldObject = readStoreObject(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    action,
    object,
    oldObject,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const WatchMessage_EventCodec: Codec<model.WatchMessage_Event> = rt.codec("WatchMessage_Event", writeWatchMessage_Event, readWatchMessage_Event);

export function writeAny(w: Writer, m: model.Any): Writer {
  if (m.typeUrl !== "") {
    w.uint32(10);
    w.string(m.typeUrl);
  }
  if (m.value.length > 0) {
    w.uint32(18);
    w.bytes(m.value);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readAny(r: Reader, end: number, depth: number): model.Any {
  rt.checkDepth(depth);
  let typeUrl: model.Any["typeUrl"] = "";
  let value: model.Any["value"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        typeUrl = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        value = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    typeUrl,
    value,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const AnyCodec: Codec<model.Any> = rt.codec("Any", writeAny, readAny);

export function writeDuration(w: Writer, m: model.Duration): Writer {
  if (m.seconds !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.seconds);
  }
  if (m.nanos !== 0) {
    w.uint32(16);
    w.int32(m.nanos);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readDuration(r: Reader, end: number, depth: number): model.Duration {
  rt.checkDepth(depth);
  let seconds: model.Duration["seconds"] = 0;
  let nanos: model.Duration["nanos"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        seconds = rt.readInt64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        nanos = r.int32();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    seconds,
    nanos,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const DurationCodec: Codec<model.Duration> = rt.codec("Duration", writeDuration, readDuration);

export function writeTimestamp(w: Writer, m: model.Timestamp): Writer {
  if (m.seconds !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.seconds);
  }
  if (m.nanos !== 0) {
    w.uint32(16);
    w.int32(m.nanos);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readTimestamp(r: Reader, end: number, depth: number): model.Timestamp {
  rt.checkDepth(depth);
  let seconds: model.Timestamp["seconds"] = 0;
  let nanos: model.Timestamp["nanos"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        seconds = rt.readInt64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        nanos = r.int32();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    seconds,
    nanos,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const TimestampCodec: Codec<model.Timestamp> = rt.codec("Timestamp", writeTimestamp, readTimestamp);

export function writeLibnetworkEndpointRecord(w: Writer, m: model.LibnetworkEndpointRecord): Writer {
  if (m.name !== "") {
    w.uint32(10);
    w.string(m.name);
  }
  if (m.serviceName !== "") {
    w.uint32(18);
    w.string(m.serviceName);
  }
  if (m.serviceId !== "") {
    w.uint32(26);
    w.string(m.serviceId);
  }
  if (m.virtualIp !== "") {
    w.uint32(34);
    w.string(m.virtualIp);
  }
  if (m.endpointIp !== "") {
    w.uint32(42);
    w.string(m.endpointIp);
  }
  for (const item of m.ingressPorts) {
    w.uint32(50);
    writeLibnetworkPortConfig(w.fork(), item).ldelim();
  }
  for (const item of m.aliases) {
    w.uint32(58);
    w.string(item);
  }
  for (const item of m.taskAliases) {
    w.uint32(66);
    w.string(item);
  }
  if (m.serviceDisabled) {
    w.uint32(72);
    w.bool(m.serviceDisabled);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLibnetworkEndpointRecord(r: Reader, end: number, depth: number): model.LibnetworkEndpointRecord {
  rt.checkDepth(depth);
  let name: model.LibnetworkEndpointRecord["name"] = "";
  let serviceName: model.LibnetworkEndpointRecord["serviceName"] = "";
  let serviceId: model.LibnetworkEndpointRecord["serviceId"] = "";
  let virtualIp: model.LibnetworkEndpointRecord["virtualIp"] = "";
  let endpointIp: model.LibnetworkEndpointRecord["endpointIp"] = "";
  let ingressPorts: model.LibnetworkEndpointRecord["ingressPorts"] = rt.NOTHING;
  let aliases: model.LibnetworkEndpointRecord["aliases"] = rt.NOTHING;
  let taskAliases: model.LibnetworkEndpointRecord["taskAliases"] = rt.NOTHING;
  let serviceDisabled: model.LibnetworkEndpointRecord["serviceDisabled"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        name = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        serviceName = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        serviceId = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        virtualIp = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        endpointIp = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        (ingressPorts = rt.grown(ingressPorts)).push(readLibnetworkPortConfig(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        (aliases = rt.grown(aliases)).push(r.string());
        break;
      }
      case 8: {
        rt.checkWire(tag, 2);
        (taskAliases = rt.grown(taskAliases)).push(r.string());
        break;
      }
      case 9: {
        rt.checkWire(tag, 0);
        serviceDisabled = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    name,
    serviceName,
    serviceId,
    virtualIp,
    endpointIp,
    ingressPorts,
    aliases,
    taskAliases,
    serviceDisabled,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LibnetworkEndpointRecordCodec: Codec<model.LibnetworkEndpointRecord> = rt.codec("LibnetworkEndpointRecord", writeLibnetworkEndpointRecord, readLibnetworkEndpointRecord);

export function writeLibnetworkPortConfig(w: Writer, m: model.LibnetworkPortConfig): Writer {
  if (m.protocol !== 0) {
    w.uint32(16);
    w.int32(m.protocol);
  }
  if (m.targetPort !== 0) {
    w.uint32(24);
    w.uint32(m.targetPort);
  }
  if (m.publishedPort !== 0) {
    w.uint32(32);
    w.uint32(m.publishedPort);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLibnetworkPortConfig(r: Reader, end: number, depth: number): model.LibnetworkPortConfig {
  rt.checkDepth(depth);
  let protocol: model.LibnetworkPortConfig["protocol"] = 0;
  let targetPort: model.LibnetworkPortConfig["targetPort"] = 0;
  let publishedPort: model.LibnetworkPortConfig["publishedPort"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 2: {
        rt.checkWire(tag, 0);
        protocol = r.int32() as model.LibnetworkPortConfig_Protocol;
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        targetPort = r.uint32();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        publishedPort = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    protocol,
    targetPort,
    publishedPort,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LibnetworkPortConfigCodec: Codec<model.LibnetworkPortConfig> = rt.codec("LibnetworkPortConfig", writeLibnetworkPortConfig, readLibnetworkPortConfig);

export function writeLibnetworkPeerRecord(w: Writer, m: model.LibnetworkPeerRecord): Writer {
  if (m.endpointIp !== "") {
    w.uint32(10);
    w.string(m.endpointIp);
  }
  if (m.endpointMac !== "") {
    w.uint32(18);
    w.string(m.endpointMac);
  }
  if (m.tunnelEndpointIp !== "") {
    w.uint32(26);
    w.string(m.tunnelEndpointIp);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readLibnetworkPeerRecord(r: Reader, end: number, depth: number): model.LibnetworkPeerRecord {
  rt.checkDepth(depth);
  let endpointIp: model.LibnetworkPeerRecord["endpointIp"] = "";
  let endpointMac: model.LibnetworkPeerRecord["endpointMac"] = "";
  let tunnelEndpointIp: model.LibnetworkPeerRecord["tunnelEndpointIp"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        endpointIp = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        endpointMac = r.string();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        tunnelEndpointIp = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    endpointIp,
    endpointMac,
    tunnelEndpointIp,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const LibnetworkPeerRecordCodec: Codec<model.LibnetworkPeerRecord> = rt.codec("LibnetworkPeerRecord", writeLibnetworkPeerRecord, readLibnetworkPeerRecord);

export function writeNetworkdbGossipMessage(w: Writer, m: model.NetworkdbGossipMessage): Writer {
  if (m.type !== 0) {
    w.uint32(8);
    w.int32(m.type);
  }
  if (m.data.length > 0) {
    w.uint32(18);
    w.bytes(m.data);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNetworkdbGossipMessage(r: Reader, end: number, depth: number): model.NetworkdbGossipMessage {
  rt.checkDepth(depth);
  let type: model.NetworkdbGossipMessage["type"] = 0;
  let data: model.NetworkdbGossipMessage["data"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        type = r.int32() as model.NetworkdbGossipMessage_Type;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        data = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    type,
    data,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NetworkdbGossipMessageCodec: Codec<model.NetworkdbGossipMessage> = rt.codec("NetworkdbGossipMessage", writeNetworkdbGossipMessage, readNetworkdbGossipMessage);

export function writeNetworkdbNodeEvent(w: Writer, m: model.NetworkdbNodeEvent): Writer {
  if (m.type !== 0) {
    w.uint32(8);
    w.int32(m.type);
  }
  if (m.lTime !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.lTime);
  }
  if (m.nodeName !== "") {
    w.uint32(26);
    w.string(m.nodeName);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNetworkdbNodeEvent(r: Reader, end: number, depth: number): model.NetworkdbNodeEvent {
  rt.checkDepth(depth);
  let type: model.NetworkdbNodeEvent["type"] = 0;
  let lTime: model.NetworkdbNodeEvent["lTime"] = 0;
  let nodeName: model.NetworkdbNodeEvent["nodeName"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        type = r.int32() as model.NetworkdbNodeEvent_Type;
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        lTime = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        nodeName = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    type,
    lTime,
    nodeName,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NetworkdbNodeEventCodec: Codec<model.NetworkdbNodeEvent> = rt.codec("NetworkdbNodeEvent", writeNetworkdbNodeEvent, readNetworkdbNodeEvent);

export function writeNetworkdbNetworkEvent(w: Writer, m: model.NetworkdbNetworkEvent): Writer {
  if (m.type !== 0) {
    w.uint32(8);
    w.int32(m.type);
  }
  if (m.lTime !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.lTime);
  }
  if (m.nodeName !== "") {
    w.uint32(26);
    w.string(m.nodeName);
  }
  if (m.networkId !== "") {
    w.uint32(34);
    w.string(m.networkId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNetworkdbNetworkEvent(r: Reader, end: number, depth: number): model.NetworkdbNetworkEvent {
  rt.checkDepth(depth);
  let type: model.NetworkdbNetworkEvent["type"] = 0;
  let lTime: model.NetworkdbNetworkEvent["lTime"] = 0;
  let nodeName: model.NetworkdbNetworkEvent["nodeName"] = "";
  let networkId: model.NetworkdbNetworkEvent["networkId"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        type = r.int32() as model.NetworkdbNetworkEvent_Type;
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        lTime = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        nodeName = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        networkId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    type,
    lTime,
    nodeName,
    networkId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NetworkdbNetworkEventCodec: Codec<model.NetworkdbNetworkEvent> = rt.codec("NetworkdbNetworkEvent", writeNetworkdbNetworkEvent, readNetworkdbNetworkEvent);

export function writeNetworkdbNetworkEntry(w: Writer, m: model.NetworkdbNetworkEntry): Writer {
  if (m.networkId !== "") {
    w.uint32(10);
    w.string(m.networkId);
  }
  if (m.lTime !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.lTime);
  }
  if (m.nodeName !== "") {
    w.uint32(26);
    w.string(m.nodeName);
  }
  if (m.leaving) {
    w.uint32(32);
    w.bool(m.leaving);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNetworkdbNetworkEntry(r: Reader, end: number, depth: number): model.NetworkdbNetworkEntry {
  rt.checkDepth(depth);
  let networkId: model.NetworkdbNetworkEntry["networkId"] = "";
  let lTime: model.NetworkdbNetworkEntry["lTime"] = 0;
  let nodeName: model.NetworkdbNetworkEntry["nodeName"] = "";
  let leaving: model.NetworkdbNetworkEntry["leaving"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        networkId = r.string();
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        lTime = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        nodeName = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        leaving = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    networkId,
    lTime,
    nodeName,
    leaving,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NetworkdbNetworkEntryCodec: Codec<model.NetworkdbNetworkEntry> = rt.codec("NetworkdbNetworkEntry", writeNetworkdbNetworkEntry, readNetworkdbNetworkEntry);

export function writeNetworkdbNetworkPushPull(w: Writer, m: model.NetworkdbNetworkPushPull): Writer {
  if (m.lTime !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.lTime);
  }
  for (const item of m.networks) {
    w.uint32(18);
    writeNetworkdbNetworkEntry(w.fork(), item).ldelim();
  }
  if (m.nodeName !== "") {
    w.uint32(26);
    w.string(m.nodeName);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNetworkdbNetworkPushPull(r: Reader, end: number, depth: number): model.NetworkdbNetworkPushPull {
  rt.checkDepth(depth);
  let lTime: model.NetworkdbNetworkPushPull["lTime"] = 0;
  let networks: model.NetworkdbNetworkPushPull["networks"] = rt.NOTHING;
  let nodeName: model.NetworkdbNetworkPushPull["nodeName"] = "";
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        lTime = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (networks = rt.grown(networks)).push(readNetworkdbNetworkEntry(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        nodeName = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    lTime,
    networks,
    nodeName,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NetworkdbNetworkPushPullCodec: Codec<model.NetworkdbNetworkPushPull> = rt.codec("NetworkdbNetworkPushPull", writeNetworkdbNetworkPushPull, readNetworkdbNetworkPushPull);

export function writeNetworkdbCompoundMessage(w: Writer, m: model.NetworkdbCompoundMessage): Writer {
  for (const item of m.messages) {
    w.uint32(10);
    writeNetworkdbCompoundMessage_SimpleMessage(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNetworkdbCompoundMessage(r: Reader, end: number, depth: number): model.NetworkdbCompoundMessage {
  rt.checkDepth(depth);
  let messages: model.NetworkdbCompoundMessage["messages"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        (messages = rt.grown(messages)).push(readNetworkdbCompoundMessage_SimpleMessage(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    messages,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NetworkdbCompoundMessageCodec: Codec<model.NetworkdbCompoundMessage> = rt.codec("NetworkdbCompoundMessage", writeNetworkdbCompoundMessage, readNetworkdbCompoundMessage);

export function writeNetworkdbCompoundMessage_SimpleMessage(w: Writer, m: model.NetworkdbCompoundMessage_SimpleMessage): Writer {
  if (m.payload.length > 0) {
    w.uint32(10);
    w.bytes(m.payload);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNetworkdbCompoundMessage_SimpleMessage(r: Reader, end: number, depth: number): model.NetworkdbCompoundMessage_SimpleMessage {
  rt.checkDepth(depth);
  let payload: model.NetworkdbCompoundMessage_SimpleMessage["payload"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        payload = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    payload,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NetworkdbCompoundMessage_SimpleMessageCodec: Codec<model.NetworkdbCompoundMessage_SimpleMessage> = rt.codec("NetworkdbCompoundMessage_SimpleMessage", writeNetworkdbCompoundMessage_SimpleMessage, readNetworkdbCompoundMessage_SimpleMessage);

export function writeNetworkdbTableEvent(w: Writer, m: model.NetworkdbTableEvent): Writer {
  if (m.type !== 0) {
    w.uint32(8);
    w.int32(m.type);
  }
  if (m.lTime !== 0) {
    w.uint32(16);
    rt.writeInt64(w, m.lTime);
  }
  if (m.nodeName !== "") {
    w.uint32(26);
    w.string(m.nodeName);
  }
  if (m.networkId !== "") {
    w.uint32(34);
    w.string(m.networkId);
  }
  if (m.tableName !== "") {
    w.uint32(42);
    w.string(m.tableName);
  }
  if (m.key !== "") {
    w.uint32(50);
    w.string(m.key);
  }
  if (m.value.length > 0) {
    w.uint32(58);
    w.bytes(m.value);
  }
  if (m.residualReapTime !== 0) {
    w.uint32(64);
    w.int32(m.residualReapTime);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNetworkdbTableEvent(r: Reader, end: number, depth: number): model.NetworkdbTableEvent {
  rt.checkDepth(depth);
  let type: model.NetworkdbTableEvent["type"] = 0;
  let lTime: model.NetworkdbTableEvent["lTime"] = 0;
  let nodeName: model.NetworkdbTableEvent["nodeName"] = "";
  let networkId: model.NetworkdbTableEvent["networkId"] = "";
  let tableName: model.NetworkdbTableEvent["tableName"] = "";
  let key: model.NetworkdbTableEvent["key"] = "";
  let value: model.NetworkdbTableEvent["value"] = rt.NO_BYTES;
  let residualReapTime: model.NetworkdbTableEvent["residualReapTime"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        type = r.int32() as model.NetworkdbTableEvent_Type;
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        lTime = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        nodeName = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        networkId = r.string();
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        tableName = r.string();
        break;
      }
      case 6: {
        rt.checkWire(tag, 2);
        key = r.string();
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        value = rt.readBytes(r);
        break;
      }
      case 8: {
        rt.checkWire(tag, 0);
        residualReapTime = r.int32();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    type,
    lTime,
    nodeName,
    networkId,
    tableName,
    key,
    value,
    residualReapTime,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NetworkdbTableEventCodec: Codec<model.NetworkdbTableEvent> = rt.codec("NetworkdbTableEvent", writeNetworkdbTableEvent, readNetworkdbTableEvent);

export function writeNetworkdbBulkSyncMessage(w: Writer, m: model.NetworkdbBulkSyncMessage): Writer {
  if (m.lTime !== 0) {
    w.uint32(8);
    rt.writeInt64(w, m.lTime);
  }
  if (m.unsolicited) {
    w.uint32(16);
    w.bool(m.unsolicited);
  }
  if (m.nodeName !== "") {
    w.uint32(26);
    w.string(m.nodeName);
  }
  for (const item of m.networks) {
    w.uint32(34);
    w.string(item);
  }
  if (m.payload.length > 0) {
    w.uint32(42);
    w.bytes(m.payload);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readNetworkdbBulkSyncMessage(r: Reader, end: number, depth: number): model.NetworkdbBulkSyncMessage {
  rt.checkDepth(depth);
  let lTime: model.NetworkdbBulkSyncMessage["lTime"] = 0;
  let unsolicited: model.NetworkdbBulkSyncMessage["unsolicited"] = false;
  let nodeName: model.NetworkdbBulkSyncMessage["nodeName"] = "";
  let networks: model.NetworkdbBulkSyncMessage["networks"] = rt.NOTHING;
  let payload: model.NetworkdbBulkSyncMessage["payload"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        lTime = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        unsolicited = r.bool();
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        nodeName = r.string();
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        (networks = rt.grown(networks)).push(r.string());
        break;
      }
      case 5: {
        rt.checkWire(tag, 2);
        payload = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    lTime,
    unsolicited,
    nodeName,
    networks,
    payload,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const NetworkdbBulkSyncMessageCodec: Codec<model.NetworkdbBulkSyncMessage> = rt.codec("NetworkdbBulkSyncMessage", writeNetworkdbBulkSyncMessage, readNetworkdbBulkSyncMessage);

export function writeRaftpbEntry(w: Writer, m: model.RaftpbEntry): Writer {
  {
    w.uint32(16);
    rt.writeInt64(w, m.term);
  }
  {
    w.uint32(24);
    rt.writeInt64(w, m.index);
  }
  {
    w.uint32(8);
    w.int32(m.type);
  }
  if (m.data.length > 0) {
    w.uint32(34);
    w.bytes(m.data);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftpbEntry(r: Reader, end: number, depth: number): model.RaftpbEntry {
  rt.checkDepth(depth);
  let term: model.RaftpbEntry["term"] = 0;
  let index: model.RaftpbEntry["index"] = 0;
  let type: model.RaftpbEntry["type"] = 0;
  let data: model.RaftpbEntry["data"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 2: {
        rt.checkWire(tag, 0);
        term = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        index = rt.readUint64(r);
        break;
      }
      case 1: {
        rt.checkWire(tag, 0);
        type = r.int32() as model.RaftpbEntryType;
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        data = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    term,
    index,
    type,
    data,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftpbEntryCodec: Codec<model.RaftpbEntry> = rt.codec("RaftpbEntry", writeRaftpbEntry, readRaftpbEntry);

export function writeRaftpbSnapshotMetadata(w: Writer, m: model.RaftpbSnapshotMetadata): Writer {
  if (m.confState !== undefined) {
    w.uint32(10);
    writeRaftpbConfState(w.fork(), m.confState).ldelim();
  }
  {
    w.uint32(16);
    rt.writeInt64(w, m.index);
  }
  {
    w.uint32(24);
    rt.writeInt64(w, m.term);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftpbSnapshotMetadata(r: Reader, end: number, depth: number): model.RaftpbSnapshotMetadata {
  rt.checkDepth(depth);
  let confState: model.RaftpbSnapshotMetadata["confState"] = undefined;
  let index: model.RaftpbSnapshotMetadata["index"] = 0;
  let term: model.RaftpbSnapshotMetadata["term"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        confState = readRaftpbConfState(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        index = rt.readUint64(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        term = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    confState,
    index,
    term,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftpbSnapshotMetadataCodec: Codec<model.RaftpbSnapshotMetadata> = rt.codec("RaftpbSnapshotMetadata", writeRaftpbSnapshotMetadata, readRaftpbSnapshotMetadata);

export function writeRaftpbSnapshot(w: Writer, m: model.RaftpbSnapshot): Writer {
  if (m.data.length > 0) {
    w.uint32(10);
    w.bytes(m.data);
  }
  if (m.metadata !== undefined) {
    w.uint32(18);
    writeRaftpbSnapshotMetadata(w.fork(), m.metadata).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftpbSnapshot(r: Reader, end: number, depth: number): model.RaftpbSnapshot {
  rt.checkDepth(depth);
  let data: model.RaftpbSnapshot["data"] = rt.NO_BYTES;
  let metadata: model.RaftpbSnapshot["metadata"] = undefined;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 2);
        data = rt.readBytes(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        metadata = readRaftpbSnapshotMetadata(r, rt.readEnd(r), depth + 1);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    data,
    metadata,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftpbSnapshotCodec: Codec<model.RaftpbSnapshot> = rt.codec("RaftpbSnapshot", writeRaftpbSnapshot, readRaftpbSnapshot);

export function writeRaftpbMessage(w: Writer, m: model.RaftpbMessage): Writer {
  {
    w.uint32(8);
    w.int32(m.type);
  }
  {
    w.uint32(16);
    rt.writeId(w, m.to);
  }
  {
    w.uint32(24);
    rt.writeId(w, m.from);
  }
  {
    w.uint32(32);
    rt.writeInt64(w, m.term);
  }
  {
    w.uint32(40);
    rt.writeInt64(w, m.logTerm);
  }
  {
    w.uint32(48);
    rt.writeInt64(w, m.index);
  }
  for (const item of m.entries) {
    w.uint32(58);
    writeRaftpbEntry(w.fork(), item).ldelim();
  }
  {
    w.uint32(64);
    rt.writeInt64(w, m.commit);
  }
  {
    w.uint32(104);
    rt.writeId(w, m.vote);
  }
  if (m.snapshot !== undefined) {
    w.uint32(74);
    writeRaftpbSnapshot(w.fork(), m.snapshot).ldelim();
  }
  {
    w.uint32(80);
    w.bool(m.reject);
  }
  {
    w.uint32(88);
    rt.writeInt64(w, m.rejectHint);
  }
  if (m.context.length > 0) {
    w.uint32(98);
    w.bytes(m.context);
  }
  for (const item of m.responses) {
    w.uint32(114);
    writeRaftpbMessage(w.fork(), item).ldelim();
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftpbMessage(r: Reader, end: number, depth: number): model.RaftpbMessage {
  rt.checkDepth(depth);
  let type: model.RaftpbMessage["type"] = 0;
  let to: model.RaftpbMessage["to"] = 0n;
  let from: model.RaftpbMessage["from"] = 0n;
  let term: model.RaftpbMessage["term"] = 0;
  let logTerm: model.RaftpbMessage["logTerm"] = 0;
  let index: model.RaftpbMessage["index"] = 0;
  let entries: model.RaftpbMessage["entries"] = rt.NOTHING;
  let commit: model.RaftpbMessage["commit"] = 0;
  let vote: model.RaftpbMessage["vote"] = 0n;
  let snapshot: model.RaftpbMessage["snapshot"] = undefined;
  let reject: model.RaftpbMessage["reject"] = false;
  let rejectHint: model.RaftpbMessage["rejectHint"] = 0;
  let context: model.RaftpbMessage["context"] = rt.NO_BYTES;
  let responses: model.RaftpbMessage["responses"] = rt.NOTHING;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        type = r.int32() as model.RaftpbMessageType;
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        to = rt.readId(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        from = rt.readId(r);
        break;
      }
      case 4: {
        rt.checkWire(tag, 0);
        term = rt.readUint64(r);
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        logTerm = rt.readUint64(r);
        break;
      }
      case 6: {
        rt.checkWire(tag, 0);
        index = rt.readUint64(r);
        break;
      }
      case 7: {
        rt.checkWire(tag, 2);
        (entries = rt.grown(entries)).push(readRaftpbEntry(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 8: {
        rt.checkWire(tag, 0);
        commit = rt.readUint64(r);
        break;
      }
      case 13: {
        rt.checkWire(tag, 0);
        vote = rt.readId(r);
        break;
      }
      case 9: {
        rt.checkWire(tag, 2);
        snapshot = readRaftpbSnapshot(r, rt.readEnd(r), depth + 1);
        break;
      }
      case 10: {
        rt.checkWire(tag, 0);
        reject = r.bool();
        break;
      }
      case 11: {
        rt.checkWire(tag, 0);
        rejectHint = rt.readUint64(r);
        break;
      }
      case 12: {
        rt.checkWire(tag, 2);
        context = rt.readBytes(r);
        break;
      }
      case 14: {
        rt.checkWire(tag, 2);
        (responses = rt.grown(responses)).push(readRaftpbMessage(r, rt.readEnd(r), depth + 1));
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    type,
    to,
    from,
    term,
    logTerm,
    index,
    entries,
    commit,
    vote,
    snapshot,
    reject,
    rejectHint,
    context,
    responses,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftpbMessageCodec: Codec<model.RaftpbMessage> = rt.codec("RaftpbMessage", writeRaftpbMessage, readRaftpbMessage);

export function writeRaftpbHardState(w: Writer, m: model.RaftpbHardState): Writer {
  {
    w.uint32(8);
    rt.writeInt64(w, m.term);
  }
  {
    w.uint32(16);
    rt.writeId(w, m.vote);
  }
  {
    w.uint32(24);
    rt.writeInt64(w, m.commit);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftpbHardState(r: Reader, end: number, depth: number): model.RaftpbHardState {
  rt.checkDepth(depth);
  let term: model.RaftpbHardState["term"] = 0;
  let vote: model.RaftpbHardState["vote"] = 0n;
  let commit: model.RaftpbHardState["commit"] = 0;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        term = rt.readUint64(r);
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        vote = rt.readId(r);
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        commit = rt.readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    term,
    vote,
    commit,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftpbHardStateCodec: Codec<model.RaftpbHardState> = rt.codec("RaftpbHardState", writeRaftpbHardState, readRaftpbHardState);

export function writeRaftpbConfState(w: Writer, m: model.RaftpbConfState): Writer {
  for (const item of m.voters) {
    w.uint32(8);
    rt.writeId(w, item);
  }
  for (const item of m.learners) {
    w.uint32(16);
    rt.writeId(w, item);
  }
  for (const item of m.votersOutgoing) {
    w.uint32(24);
    rt.writeId(w, item);
  }
  for (const item of m.learnersNext) {
    w.uint32(32);
    rt.writeId(w, item);
  }
  {
    w.uint32(40);
    w.bool(m.autoLeave);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftpbConfState(r: Reader, end: number, depth: number): model.RaftpbConfState {
  rt.checkDepth(depth);
  let voters: model.RaftpbConfState["voters"] = rt.NOTHING;
  let learners: model.RaftpbConfState["learners"] = rt.NOTHING;
  let votersOutgoing: model.RaftpbConfState["votersOutgoing"] = rt.NOTHING;
  let learnersNext: model.RaftpbConfState["learnersNext"] = rt.NOTHING;
  let autoLeave: model.RaftpbConfState["autoLeave"] = false;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        if ((tag & 7) === 2) {
          const last = rt.readEnd(r);
          while (r.pos < last) (voters = rt.grown(voters)).push(rt.readId(r));
        } else {
          rt.checkWire(tag, 0);
          (voters = rt.grown(voters)).push(rt.readId(r));
        }
        break;
      }
      case 2: {
        if ((tag & 7) === 2) {
          const last = rt.readEnd(r);
          while (r.pos < last) (learners = rt.grown(learners)).push(rt.readId(r));
        } else {
          rt.checkWire(tag, 0);
          (learners = rt.grown(learners)).push(rt.readId(r));
        }
        break;
      }
      case 3: {
        if ((tag & 7) === 2) {
          const last = rt.readEnd(r);
          while (r.pos < last) (votersOutgoing = rt.grown(votersOutgoing)).push(rt.readId(r));
        } else {
          rt.checkWire(tag, 0);
          (votersOutgoing = rt.grown(votersOutgoing)).push(rt.readId(r));
        }
        break;
      }
      case 4: {
        if ((tag & 7) === 2) {
          const last = rt.readEnd(r);
          while (r.pos < last) (learnersNext = rt.grown(learnersNext)).push(rt.readId(r));
        } else {
          rt.checkWire(tag, 0);
          (learnersNext = rt.grown(learnersNext)).push(rt.readId(r));
        }
        break;
      }
      case 5: {
        rt.checkWire(tag, 0);
        autoLeave = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    voters,
    learners,
    votersOutgoing,
    learnersNext,
    autoLeave,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftpbConfStateCodec: Codec<model.RaftpbConfState> = rt.codec("RaftpbConfState", writeRaftpbConfState, readRaftpbConfState);

export function writeRaftpbConfChange(w: Writer, m: model.RaftpbConfChange): Writer {
  {
    w.uint32(16);
    w.int32(m.type);
  }
  {
    w.uint32(24);
    rt.writeId(w, m.nodeId);
  }
  if (m.context.length > 0) {
    w.uint32(34);
    w.bytes(m.context);
  }
  {
    w.uint32(8);
    rt.writeId(w, m.id);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftpbConfChange(r: Reader, end: number, depth: number): model.RaftpbConfChange {
  rt.checkDepth(depth);
  let type: model.RaftpbConfChange["type"] = 0;
  let nodeId: model.RaftpbConfChange["nodeId"] = 0n;
  let context: model.RaftpbConfChange["context"] = rt.NO_BYTES;
  let id: model.RaftpbConfChange["id"] = 0n;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 2: {
        rt.checkWire(tag, 0);
        type = r.int32() as model.RaftpbConfChangeType;
        break;
      }
      case 3: {
        rt.checkWire(tag, 0);
        nodeId = rt.readId(r);
        break;
      }
      case 4: {
        rt.checkWire(tag, 2);
        context = rt.readBytes(r);
        break;
      }
      case 1: {
        rt.checkWire(tag, 0);
        id = rt.readId(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    type,
    nodeId,
    context,
    id,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftpbConfChangeCodec: Codec<model.RaftpbConfChange> = rt.codec("RaftpbConfChange", writeRaftpbConfChange, readRaftpbConfChange);

export function writeRaftpbConfChangeSingle(w: Writer, m: model.RaftpbConfChangeSingle): Writer {
  {
    w.uint32(8);
    w.int32(m.type);
  }
  {
    w.uint32(16);
    rt.writeId(w, m.nodeId);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftpbConfChangeSingle(r: Reader, end: number, depth: number): model.RaftpbConfChangeSingle {
  rt.checkDepth(depth);
  let type: model.RaftpbConfChangeSingle["type"] = 0;
  let nodeId: model.RaftpbConfChangeSingle["nodeId"] = 0n;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        type = r.int32() as model.RaftpbConfChangeType;
        break;
      }
      case 2: {
        rt.checkWire(tag, 0);
        nodeId = rt.readId(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    type,
    nodeId,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftpbConfChangeSingleCodec: Codec<model.RaftpbConfChangeSingle> = rt.codec("RaftpbConfChangeSingle", writeRaftpbConfChangeSingle, readRaftpbConfChangeSingle);

export function writeRaftpbConfChangeV2(w: Writer, m: model.RaftpbConfChangeV2): Writer {
  {
    w.uint32(8);
    w.int32(m.transition);
  }
  for (const item of m.changes) {
    w.uint32(18);
    writeRaftpbConfChangeSingle(w.fork(), item).ldelim();
  }
  if (m.context.length > 0) {
    w.uint32(26);
    w.bytes(m.context);
  }
  if (m.unknownFields !== undefined) w.raw(m.unknownFields);
  return w;
}

export function readRaftpbConfChangeV2(r: Reader, end: number, depth: number): model.RaftpbConfChangeV2 {
  rt.checkDepth(depth);
  let transition: model.RaftpbConfChangeV2["transition"] = 0;
  let changes: model.RaftpbConfChangeV2["changes"] = rt.NOTHING;
  let context: model.RaftpbConfChangeV2["context"] = rt.NO_BYTES;
  let unknownFields: Uint8Array | undefined;
  while (r.pos < end) {
    const start = r.pos;
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        rt.checkWire(tag, 0);
        transition = r.int32() as model.RaftpbConfChangeTransition;
        break;
      }
      case 2: {
        rt.checkWire(tag, 2);
        (changes = rt.grown(changes)).push(readRaftpbConfChangeSingle(r, rt.readEnd(r), depth + 1));
        break;
      }
      case 3: {
        rt.checkWire(tag, 2);
        context = rt.readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
        unknownFields = rt.keepUnknown(unknownFields, r, start);
    }
  }
  rt.checkEnd(r, end);
  return {
    transition,
    changes,
    context,
    ...(unknownFields === undefined ? undefined : { unknownFields }),
  };
}

export const RaftpbConfChangeV2Codec: Codec<model.RaftpbConfChangeV2> = rt.codec("RaftpbConfChangeV2", writeRaftpbConfChangeV2, readRaftpbConfChangeV2);
