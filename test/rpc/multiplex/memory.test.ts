import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import test from "ava";
import { makeSessionMessage, makeSessionRequest } from "../../../src/model/generated/types.ts";
import { untilAborted } from "../../../src/system/async/deadline.ts";
import { serve } from "../../../src/system/rpc.ts";
import { DispatcherService } from "../../../src/wire/generated/services.ts";
import { listen, never, until, worker } from "../lab.ts";
import { dialMultiplexed } from "./lab.ts";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;
const { Session } = DispatcherService;

test("multiplex: an idle stream retains neither the buffer of its request nor that of its last message", async (t) => {
  let unusedRequestBytes = NaN;
  let sent: WeakRef<Uint8Array> | undefined;
  const observed: typeof Session = {
    ...Session,
    request: {
      ...Session.request,
      decode(bytes) {
        unusedRequestBytes = bytes.buffer.byteLength - bytes.length;
        return Session.request.decode(bytes);
      },
    },
    response: {
      ...Session.response,
      encode(message) {
        const bytes = Session.response.encode(message);
        sent = new WeakRef(bytes);
        return bytes;
      },
    },
  };
  const route = serve(observed, async function* ({ sessionId }, { signal }) {
    yield makeSessionMessage({ sessionId });
    await untilAborted(signal);
  });
  const channel = dialMultiplexed(t, worker, (await listen(t, { routes: [route] })).address);
  const request = makeSessionRequest({ sessionId: "s1" });

  await channel.serverStream(Session, request, { signal: never })[Symbol.asyncIterator]().next();

  const isCollected = (): boolean => {
    collectGarbage();
    return sent?.deref() === undefined;
  };
  await until(isCollected, "the sent bytes to be collected");
  t.is(unusedRequestBytes, 0);
});
