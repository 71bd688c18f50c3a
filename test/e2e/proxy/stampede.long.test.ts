import { readdirSync } from "node:fs";
import { Agent } from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import { FLAG_PREFIX } from "../../../src/features/proxy/core/waits/protocol.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import type { Answer } from "./client.ts";
import { WaitingCaddy } from "./waiting-caddy.ts";

const rigTest = await rigTests();

/** Like a database, the site refuses more clients than this. It usually has about ten. */
const SLOTS = 60;
const WORK_MS = 400;
const VISIT_GAP_MS = 40;
/** Longer than the proxy's redials. */
const ABSENCE_MS = 15_000;

rigTest(
  "waits: the forms and pages that have waited do not overrun a restarted site",
  async (t) => {
    const scene = await WaitingCaddy.start(t);
    const { caddy, room } = scene;
    let [clients, peak] = [0, 0];
    caddy.respond = (request, response) => {
      request.resume();
      if (clients === SLOTS) return void response.writeHead(500).end("too many clients");
      peak = Math.max(peak, ++clients);
      setTimeout(() => response.end(() => clients--), WORK_MS);
    };
    const agent = new Agent({ keepAlive: true });
    t.teardown(() => agent.destroy());
    const answers: Promise<Answer>[] = [];
    const visit = async (): Promise<void> => {
      answers.push(scene.send({ agent, body: answers.length % 3 === 0 ? "order" : undefined }));
      await sleep(VISIT_GAP_MS);
    };

    scene.setAway(true);
    caddy.stopReplicas();
    while (answers.length < ABSENCE_MS / VISIT_GAP_MS) await visit();
    await caddy.startReplicas();
    scene.setAway(false);
    while (room.flaggedIds.size > 0) await visit();

    const statuses = (await Promise.all(answers)).map(({ status }) => status);
    t.log(`${statuses.length} requests, at most ${peak} at once`);
    t.deepEqual(new Set(statuses), new Set([200]));
    t.true(peak < SLOTS);
    await until("the flag is gone", () => !readdirSync(caddy.waitDirectory!).some(isFlag));
  },
);

function isFlag(name: string): boolean {
  return name.startsWith(FLAG_PREFIX);
}
