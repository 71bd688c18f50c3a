import test from "ava";
import {
  makeHeartbeatRequest,
  makeHeartbeatResponse,
  makePublishLogsMessage,
  makePublishLogsResponse,
} from "../../src/model/generated/types.ts";
import { serve } from "../../src/system/rpc.ts";
import { DispatcherService, LogBrokerService } from "../../src/wire/generated/services.ts";
import { dial, listen, never, worker } from "./lab.ts";

const MAX_BYTES = 4 * 1024 * 1024;
const TOO_LARGE = {
  code: "resourceExhausted",
  message: /^The message is too large: 4194305 bytes; 127\.0\.0\.1:\d+ accepts at most 4194304$/,
};

/** Returns a string that makes a single-field message exactly `bytes` long. */
function filling(bytes: number): string {
  const overhead = 5; // The tag, and a length of four bytes.
  return "x".repeat(bytes - overhead);
}

test("grpc: the largest message passes, one more byte fails and leaves the connection usable", async (t) => {
  const received: number[] = [];
  const routes = [
    serve(DispatcherService.Heartbeat, async () => makeHeartbeatResponse()),
    serve(LogBrokerService.PublishLogs, async (messages) => {
      for await (const { subscriptionId } of messages) received.push(subscriptionId.length);
      return makePublishLogsResponse();
    }),
  ];
  const { address } = await listen(t, { routes });
  const channel = dial(t, worker, address);
  const send = (bytes: number): Promise<unknown> => {
    const request = makeHeartbeatRequest({ sessionId: filling(bytes) });
    return channel.unary(DispatcherService.Heartbeat, request, { signal: never });
  };
  const other = channel.clientStream(LogBrokerService.PublishLogs, { signal: never });
  await other.send(makePublishLogsMessage({ subscriptionId: "before" }));

  await send(MAX_BYTES);
  // Repeat: each rejected message leaves more unread bytes than the flow-control window.
  for (let count = 0; count < 3; count++) await t.throwsAsync(send(MAX_BYTES + 1), TOO_LARGE);
  await send(MAX_BYTES);

  const stream = channel.clientStream(LogBrokerService.PublishLogs, { signal: never });
  await stream.send(makePublishLogsMessage({ subscriptionId: filling(MAX_BYTES) }));
  await stream.send(makePublishLogsMessage({ subscriptionId: filling(MAX_BYTES + 1) }));
  await t.throwsAsync(stream.finish(), TOO_LARGE);

  await other.send(makePublishLogsMessage({ subscriptionId: "and after" }));
  await other.finish();
  t.deepEqual(received, [6, filling(MAX_BYTES).length, 9]);
});
