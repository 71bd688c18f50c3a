import { Agent } from "node:https";
import { PROBE_AGENT } from "../../../src/model/proxy/probes.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { connectHttp2, sendHttp2 } from "./client.ts";
import { WaitingCaddy } from "./waiting-caddy.ts";
import { TallyFile } from "../../../src/features/proxy/node/tally-file.ts";

const rigTest = await rigTests();

const LARGE = "x".repeat(2_000_000);

rigTest(
  "waits: forms wait and arrive once, failed pages run again, and the rest passes",
  async (t) => {
    const scene = await WaitingCaddy.start(t);
    t.like(await scene.send({ path: "/bug" }), { status: 500, text: "no database" });
    scene.setAway(true);

    const keyed = { body: "", headers: { "idempotency-key": "1" } };
    const requests = [{ body: "small" }, { body: LARGE }, keyed, {}];
    const waiting = requests.map((each) => scene.send(each));
    const session = connectHttp2(scene.caddy.target);
    const modern = sendHttp2(session, { ...scene.caddy.target, body: "h2" }).finally(() =>
      session.close(),
    );
    await scene.untilWaiting(5);
    t.like(await scene.send({ path: "/static" }), { status: 200 });
    t.like(await scene.send({ headers: { "user-agent": PROBE_AGENT } }), { status: 500 });
    t.deepEqual(scene.forms, []);
    scene.setAway(false);

    const answers = await Promise.all(waiting);
    t.deepEqual(
      answers.map(({ status, text }) => [status, text.length]),
      [
        [200, 5],
        [200, LARGE.length],
        [200, 4],
        [200, 4],
      ],
    );
    t.is(await modern, 200);
    const tally = new TallyFile(0);
    let waits = 0;
    await until("the tally has the waits", async () => {
      for (const each of await tally.read(scene.caddy.tallyPath!)) waits += each.waits;
      return waits === 5;
    });
    await tally.close();
    t.deepEqual(scene.forms.map(({ length }) => length).sort(), [0, 2, LARGE.length, 5]);
  },
);

rigTest(
  "waits: a form is dropped if its visitor leaves, and is not repeated if it breaks",
  async (t) => {
    const scene = await WaitingCaddy.start(t);
    scene.setAway(true);
    const agent = new Agent();
    const abandoned = scene.send({ body: "abandoned", agent }).catch(() => undefined);
    await scene.untilWaiting(1);
    agent.destroy();
    await abandoned;
    await scene.untilWaiting(0);

    const broken = scene.send({ path: "/form", body: "broken" });
    await scene.untilWaiting(1);
    scene.caddy.handled.length = 0;
    scene.caddy.respond = ({ socket }) => socket.destroy();
    scene.setAway(false);

    t.like(await broken, { status: 502 });
    t.deepEqual([scene.forms, scene.caddy.handled], [[], ["/form"]]);
  },
);

rigTest("waits: without the daemon, requests pass as if the site were not away", async (t) => {
  const scene = await WaitingCaddy.start(t);
  scene.tell({ isAway: true });
  const waiting = scene.send({ body: "first" });
  await scene.untilWaiting(1);

  scene.stopDaemon();

  t.like(await waiting, { status: 200, text: "first" });
  t.like(await scene.send({ body: "second" }), { status: 200 });
  t.like(await scene.send({ path: "/bug" }), { status: 500, text: "no database" });
});

rigTest(
  "confirm: a reply waits for the leader, and becomes 504 if the data has gone back",
  async (t) => {
    const scene = await WaitingCaddy.start(t, { confirms: true });
    t.like(await scene.send(), { status: 200 });
    t.like(await scene.send({ path: "/missing", body: "scan" }), { status: 404 });
    t.deepEqual(scene.confirmations, []);

    let hasReply = false;
    const kept = scene.send({ body: LARGE }).finally(() => (hasReply = true));
    const first = await scene.nextConfirmation();
    scene.tell({ generation: "g2" });
    const lost = scene.send({ body: "lost" });
    const second = await scene.nextConfirmation();
    t.false(hasReply);
    first.end(true);
    second.end(false);

    t.deepEqual([first.generation, second.generation], ["g1", "g2"]);
    const { status, headers, text } = await kept;
    t.deepEqual(
      [status, headers["set-cookie"], headers["verdict"], text.length],
      [200, ["a=1", "b=2"], undefined, LARGE.length],
    );
    t.like(await lost, { status: 504, headers: { "set-cookie": undefined } });
  },
);

rigTest("confirm: forms and replies outlast a restart of the daemon", async (t) => {
  const scene = await WaitingCaddy.start(t, { confirms: true });
  const early = scene.send({ body: "early" });
  await scene.nextConfirmation();
  scene.stopDaemon();
  const late = scene.send({ body: "late" });
  t.like(await scene.send(), { status: 200 });
  t.deepEqual(scene.forms, ["early"]);

  await scene.startDaemon();
  await until("both replies wait", () => scene.confirmations.length === 2);
  for (const { end } of scene.confirmations) end(true);

  t.like(await early, { status: 200, text: "early" });
  t.like(await late, { status: 200, text: "late" });
  t.deepEqual(scene.forms, ["early", "late"]);
});
