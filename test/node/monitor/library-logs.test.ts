import grpc from "@grpc/grpc-js";
import test from "ava";
import { captureLibraryLogs } from "../../../src/node/monitor/library-logs.ts";
import type { Log, LogFields } from "../../../src/system/log.ts";
import { SILENT_LOG } from "../../manager/support/test-store.ts";

test.serial("captureLibraryLogs: warnings of Node.js and grpc-js go to the log", async (t) => {
  const written: (string | undefined)[] = [];
  const log: Log = {
    ...SILENT_LOG,
    warn: (message: string, fields?: LogFields) => written.push(`${message}: ${fields?.reason}`),
  };
  captureLibraryLogs(log);

  grpc.Metadata.fromHttp2Headers({ "x-name": "café" });
  process.emitWarning("too many listeners");
  await new Promise((done) => setImmediate(done));
  t.is(written.length, 2);
  t.regex(written[0] ?? "", /^gRPC library: .*x-name/);
  t.is(written[1], "Node.js warning: too many listeners");
});
