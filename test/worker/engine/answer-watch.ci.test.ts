import { EventEmitter, once } from "node:events";
import { createServer, get } from "node:http";
import type { AddressInfo } from "node:net";
import test from "ava";
import {
  makeAnnotations,
  makeContainerStatus,
  makeNetworkAttachment,
  makeTask,
  makeTaskStatus,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import type { Clock } from "../../../src/system/clock.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { watchAnswers } from "../../../src/worker/engine/health/answer-watch.ts";

const FAST: Clock = { ...realClock, sleep: (ms, signal) => realClock.sleep(ms / 50, signal) };

test("watchAnswers: tells long polls from a server that reads requests and answers none", async (t) => {
  let isHung = false;
  const server = createServer((request, response) => {
    if (!isHung && request.url !== "/poll") response.writeHead(404).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const task = makeTask({
    annotations: makeAnnotations({ labels: { [LABELS.watchedPorts.key]: String(port) } }),
    status: makeTaskStatus({ container: makeContainerStatus({ pid: process.pid }) }),
    networks: [makeNetworkAttachment({ addresses: ["127.0.0.1/8"] })],
  });
  const [lifetime, reports] = [new AbortController(), new EventEmitter()];
  const { signal } = lifetime;
  const poll = (): unknown =>
    get(`http://127.0.0.1:${port}/poll`, { signal }).on("error", () => undefined);
  const nextProbe = async (): Promise<unknown> => {
    await new Promise((resolve) =>
      server.on("request", ({ method }) => {
        if (method === "HEAD") resolve(undefined);
      }),
    );
    return (await once(reports, "silent"))[0];
  };
  const watch = watchAnswers(FAST, task, (isSilent) => reports.emit("silent", isSilent), signal);

  for (isHung of [false, true, false]) {
    poll();
    poll();
    t.is(await nextProbe(), isHung);
  }
  lifetime.abort();
  await watch;
  server.close();
});
