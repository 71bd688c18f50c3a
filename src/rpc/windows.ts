// A sender has at most one HTTP/2 flow-control window in flight, and the receiver renews it when half
// is used. The default of 64 KiB therefore allows only 0.4 MB/s at a round trip of 80 ms.

import {
  BlobsService,
  DirectLinksService,
  LogBrokerService,
  LogsService,
  PassagesService,
  VolumeOrdersService,
  VolumesService,
} from "../wire/generated/services.ts";

/** The limit of a paced window, and so the most that a receiver buffers for a stream whose reader has stalled. */
export const BULK_WINDOW_BYTES = 4 << 20;

/** Metadata with the widest window that a client asks for. It promises that the connection carries no heartbeats. */
export const WINDOW_HEADER = "skein-window";

/** The paths of the streams that may carry gigabytes. */
export const BULK_STREAMS: ReadonlySet<string> = new Set(
  [
    BlobsService.Read,
    DirectLinksService.Pull,
    DirectLinksService.Push,
    LogBrokerService.PublishLogs,
    LogsService.SubscribeLogs,
    PassagesService.Answer,
    PassagesService.Open,
    PassagesService.Receive,
    PassagesService.Send,
    VolumeOrdersService.Fetch,
    VolumeOrdersService.Reply,
    VolumesService.Export,
    VolumesService.Import,
  ].map(({ path }) => path),
);
