import * as codecs from "../../wire/generated/codecs.ts";
import {
  DispatcherService,
  LogBrokerService,
  OverlaysService,
  PassagesService,
  UsageService,
  VolumeOrdersService,
  VolumesService,
} from "../../wire/generated/services.ts";
import { viewCodec } from "../../wire/runtime.ts";

// Constants of proto/multiplex.proto.

export const MULTIPLEX_PATH = "/skein.v1.Multiplex/Open";

export const REQUESTS = viewCodec(
  "RequestFrames",
  codecs.writeRequestFrames,
  codecs.readRequestFrames,
);
export const RESPONSES = viewCodec(
  "ResponseFrames",
  codecs.writeResponseFrames,
  codecs.readResponseFrames,
);

/** Messages that a server stream may send before its reader has consumed any. */
export const INITIAL_CREDIT = 16;

/** Limit of frames in one gRPC message. */
export const MAX_FRAMES = 1024;

/** Longer responses are split, and longer requests get their own HTTP/2 stream. */
export const CHUNK_BYTES = 16 << 10;

/** The methods that every agent calls all the time or keeps open. */
export const AGENT_PATHS: ReadonlySet<string | undefined> = new Set(
  [
    ...Object.values(DispatcherService),
    LogBrokerService.ListenSubscriptions,
    OverlaysService.Watch,
    OverlaysService.Applied,
    PassagesService.Listen,
    UsageService.Report,
    VolumeOrdersService.Listen,
    VolumesService.Report,
  ].map(({ path }) => path),
);
