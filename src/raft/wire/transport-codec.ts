import type { RaftFrame, RaftFramesCarried } from "../../model/generated/types.ts";
import type { ClientStreamMethod } from "../../system/rpc.ts";
import { readRaftFrame, writeRaftFrame } from "../../wire/generated/codecs.ts";
import { RaftTransportService } from "../../wire/generated/services.ts";
import { sharingCodec } from "../../wire/runtime.ts";

/** `RaftTransport.Carry`, decoded so that a frame's entries share one buffer and lifetime. */
export const CARRY: ClientStreamMethod<RaftFrame, RaftFramesCarried> = {
  ...RaftTransportService.Carry,
  request: sharingCodec("RaftFrame", writeRaftFrame, readRaftFrame),
};
