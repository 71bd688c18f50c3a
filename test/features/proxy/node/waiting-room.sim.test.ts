import test from "ava";
import type { Answer, Question } from "../../../../src/features/proxy/core/waits/protocol.ts";
import { WAIT_LIMIT_MS } from "../../../../src/features/proxy/core/waits/protocol.ts";
import {
  MAX_WAITING,
  NEWS_MS,
  WaitingRoom,
} from "../../../../src/features/proxy/node/waits/waiting-room.ts";
import { NodeRole } from "../../../../src/model/generated/types.ts";
import { localChannel } from "../../../../src/node/manager/local-channel.ts";
import { serve } from "../../../../src/system/rpc.ts";
import { VolumesService } from "../../../../src/wire/generated/services.ts";
import { Simulation } from "../../../simulator/simulation.ts";

interface Visit extends Answer {
  readonly startMs: number;
  readonly endMs: number;
}

interface Visitor {
  readonly serviceId?: string;
  readonly ageMs?: number;
  readonly signal?: AbortSignal;
}

/** One node's room on the virtual clock. The test plays a leader that confirms nothing. */
class Scene {
  readonly sim = new Simulation(1);
  readonly room = new WaitingRoom(this.sim.process("node").clock);
  /** In the order of their answers. */
  readonly visits: Visit[] = [];
  readonly #leader = localChannel(
    [serve(VolumesService.ConfirmWrites, () => new Promise(() => undefined))],
    { nodeId: "node", role: NodeRole.WORKER, organization: "cluster" },
  );

  constructor(...awayIds: string[]) {
    this.setAway(...awayIds);
  }

  setAway(...awayIds: string[]): void {
    this.room.update(this.#leader, { awayIds, generations: { shop: "g1" } });
  }

  async ask(question: Question, visitor: Visitor = {}): Promise<Visit> {
    const { serviceId = "shop", ageMs = 0, signal = new AbortController().signal } = visitor;
    const startMs = this.sim.nowMs - ageMs;
    const answer = await this.room.answer(question, { serviceId, ageMs, generation: "g1" }, signal);
    const visit = { ...answer, startMs, endMs: this.sim.nowMs };
    this.visits.push(visit);
    return visit;
  }

  burst(count: number, question: Question, visitor?: Visitor): void {
    for (let sent = 0; sent < count; sent++) void this.ask(question, visitor);
  }

  async stream(perSecond: number, seconds: number, question: Question = "enter"): Promise<void> {
    for (let sent = 0; sent < perSecond * seconds; sent++) {
      void this.ask(question);
      await this.sim.advance(1000 / perSecond);
    }
  }

  /** The most answers within any second. */
  get peakRate(): number {
    const times = this.visits.map(({ endMs }) => endMs);
    return Math.max(
      ...times.map((from) => times.filter((each) => each >= from && each < from + 1000).length),
    );
  }

  get verdicts(): ReadonlySet<string> {
    return new Set(this.visits.map(({ verdict }) => verdict));
  }

  get isInOrder(): boolean {
    return this.visits.every(({ startMs }, at, all) => startMs >= (all[at - 1]?.startMs ?? -1e9));
  }
}

const ALL_GO = new Set(["go"]);

for (const question of ["enter", "begin"] as const)
  test(`WaitingRoom: a steady queue leaves in order at twice its rate, before new forms (${question})`, async (t) => {
    const scene = new Scene("shop");
    await scene.stream(10, 54, question);
    scene.setAway();
    await scene.stream(10, 60, question);

    t.is(scene.visits.length, 1140);
    t.deepEqual(scene.verdicts, ALL_GO);
    t.true(scene.isInOrder);
    // The first form that does not wait follows the last one of the queue at once.
    t.is(scene.peakRate, 20 + 1);
    t.is(Math.max(...scene.visits.map(({ waitedMs = 0 }) => waitedMs)), 54_000);
    t.is(scene.visits.at(-1)?.waitedMs, undefined);
  });

test("WaitingRoom: a burst leaves at 200 a second, and does not time out once the site is back", async (t) => {
  const scene = new Scene("shop");
  scene.burst(MAX_WAITING.site, "enter");
  await scene.sim.advance(WAIT_LIMIT_MS - 1000);
  scene.setAway();
  await scene.sim.advance(5000);

  t.is(scene.visits.length, MAX_WAITING.site);
  t.deepEqual(scene.verdicts, ALL_GO);
  t.is(scene.peakRate, 200);
});

test("WaitingRoom: bursts with pauses leave evenly, at about twice their mean rate", async (t) => {
  const scene = new Scene("shop");
  for (let count = 0; count < 20; count++) {
    scene.burst(20, "enter");
    await scene.sim.advance(2000);
  }
  scene.setAway();
  await scene.sim.advance(10_000);

  t.true(scene.visits.length >= 200, String(scene.visits.length));
  t.true(scene.peakRate <= 25, String(scene.peakRate));
});

test("WaitingRoom: an early burst leaves just fast enough to stay within the limit", async (t) => {
  const scene = new Scene("shop");
  scene.burst(501, "enter");
  await scene.stream(1, 50);
  scene.setAway();
  await scene.sim.advance(10_000);

  t.is(scene.visits.length, 551);
  t.is(Math.round(Math.max(...scene.visits.map(({ waitedMs = 0 }) => waitedMs))), WAIT_LIMIT_MS);
  t.true(scene.peakRate <= 101, String(scene.peakRate));
});

test("WaitingRoom: three visitors leave within 200 ms, beside another site's long queue", async (t) => {
  const scene = new Scene("shop", "blog");
  scene.burst(500, "enter", { serviceId: "blog" });
  await scene.stream(0.25, 12, "begin");
  scene.setAway();
  await scene.sim.advance(200);

  t.deepEqual(
    scene.visits.filter(({ generation }) => generation === "g1").map(({ endMs }) => endMs),
    [12_000, 12_100, 12_200],
  );
});

test("WaitingRoom: pages that fail together leave at the pace of their arrival at the proxy", async (t) => {
  const scene = new Scene();
  for (let ageMs = 1000; ageMs < 7000; ageMs += 100) void scene.ask("again", { ageMs });
  scene.setAway("shop");
  await scene.sim.advance(10_000);
  scene.setAway();
  await scene.sim.advance(3000);

  t.is(scene.visits.length, 60);
  t.deepEqual(scene.verdicts, ALL_GO);
  t.true(scene.isInOrder);
  t.is(scene.peakRate, 20);
});

test("WaitingRoom: the flag stays until the queue has left, and a page that fails joins it", async (t) => {
  const scene = new Scene("shop");
  const { room, sim } = scene;
  const flags: number[] = [];
  room.watchFlags(() => flags.push(room.flaggedIds.size));
  await scene.stream(10, 4);
  scene.setAway();
  await sim.advance(500);

  t.like(await sim.finish(scene.ask("again")), { verdict: "go", waitedMs: 1500 });
  t.deepEqual(flags, [1, 0]);
  await sim.advance(1);
  t.like(await sim.finish(scene.ask("again")), { verdict: "none" });
});

test("WaitingRoom: a site with over 200 forms a second refuses none after its return, and its queue ends", async (t) => {
  const scene = new Scene("shop");
  await scene.stream(500, 1);
  scene.setAway();
  await scene.stream(500, 12);

  t.is(scene.visits.length, 6500);
  t.deepEqual(scene.verdicts, ALL_GO);
  t.is(scene.room.flaggedIds.size, 0);
});

test("WaitingRoom: a second absence stops the queue, and only overdue requests time out", async (t) => {
  const scene = new Scene("shop");
  await scene.stream(10, 40);
  scene.setAway();
  await scene.sim.advance(4990);
  scene.setAway("shop");
  t.is(scene.visits.splice(0).length, 100);

  await scene.sim.advance(30_000);
  t.deepEqual(scene.verdicts, new Set(["refuse"]));
  t.is(scene.visits.splice(0).length, 100);
  scene.setAway();
  await scene.sim.advance(10_000);

  t.is(scene.visits.length, 200);
  t.deepEqual(scene.verdicts, ALL_GO);
  t.is(scene.peakRate, 20);
});

test("WaitingRoom: an election stops only the queue of a site with confirm, which keeps its pace", async (t) => {
  const scene = new Scene("shop", "blog");
  scene.burst(50, "enter", { serviceId: "blog" });
  await scene.stream(10, 10, "begin");
  scene.setAway();
  scene.room.loseLeader();
  await scene.sim.advance(3000);
  t.is(scene.visits.splice(0).length, 50);
  t.is(scene.room.flaggedIds.size, 0);

  scene.setAway();
  await scene.sim.advance(5000);

  t.is(scene.visits.filter(({ generation }) => generation === "g1").length, 100);
  t.is(scene.peakRate, 20);
});

test("WaitingRoom: visitors who have left take neither room nor a turn", async (t) => {
  const scene = new Scene("shop");
  for (let count = 0; count < MAX_WAITING.site; count++) {
    const visitor = new AbortController();
    void scene.ask("enter", visitor);
    scene.sim.schedule(1000, () => visitor.abort());
  }
  await scene.sim.advance(2000);
  t.is(scene.room.size, 0);

  const patient = scene.ask("enter");
  scene.setAway();

  t.like(await scene.sim.finish(patient), { verdict: "go", waitedMs: 0 });
});

test("WaitingRoom: a full room refuses only requests that would wait for their site", async (t) => {
  const scene = new Scene("blog", "wiki", "docs");
  const { sim } = scene;
  for (const serviceId of ["blog", "wiki"]) scene.burst(MAX_WAITING.site, "enter", { serviceId });

  t.like(await scene.ask("enter", { serviceId: "docs" }), { verdict: "refuse" });
  t.like(await scene.ask("enter"), { verdict: "go" });
  t.like(await scene.ask("begin"), { verdict: "go", generation: "g1" });
  t.like(await scene.ask("again"), { verdict: "none" });
  scene.visits.length = 0;
  scene.burst(1, "confirm");
  await sim.advance(NEWS_MS);
  t.deepEqual(scene.visits, []);
});

test("WaitingRoom: held replies count only against their own site, whose new forms are refused first", async (t) => {
  const scene = new Scene("docs");
  for (const serviceId of ["blog", "wiki"])
    scene.burst(2 * MAX_WAITING.site, "confirm", { serviceId });
  scene.burst(MAX_WAITING.site - 1, "confirm");
  scene.burst(1, "enter", { serviceId: "docs" });
  await scene.sim.advance(1000);
  t.deepEqual(scene.visits, []);
  t.like(await scene.ask("begin"), { verdict: "go" });

  scene.burst(1, "confirm");

  t.like(await scene.ask("begin"), { verdict: "refuse" });
  t.like(await scene.ask("confirm", { serviceId: "blog" }), { verdict: "refuse" });
});
