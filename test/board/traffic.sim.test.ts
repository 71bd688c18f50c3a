import test from "ava";
import { withOutages } from "../../src/manager/board/lanes.ts";
import { judgeSites } from "../../src/manager/orchestrator/health/judge-sites.ts";
import { leadOf } from "../../src/manager/board/outages/lead.ts";
import type { Situation } from "../../src/manager/board/situation.ts";
import { TrafficRelay } from "../../src/manager/dispatcher/usage/traffic-relay.ts";
import { UsageHistory } from "../../src/manager/dispatcher/usage/usage-history.ts";
import {
  NodeRole,
  makeIncident,
  makeRelease,
  makeRouteStatus,
  makeService,
  makeSiteTraffic,
  type Release,
} from "../../src/model/generated/types.ts";
import type { Span } from "../../src/model/board/details.ts";
import { STACK_LABEL } from "../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { RESULTS } from "../../src/model/projects/releases.ts";
import { timestampOf } from "../../src/model/time.ts";
import { keepTraffic, readTraffic } from "../../src/node/board/site-traffic.ts";
import { RolloutScene } from "../features/proxy/rollout-scene.ts";
import { node } from "../support/build.ts";
import { mounting } from "../support/volumes.ts";

const name = "shop.example.org";

async function start(): Promise<RolloutScene> {
  const managers = ["n1", "n2"].map((id) => ({ ...node(id), role: NodeRole.MANAGER }));
  const scene = await RolloutScene.start(1, managers);
  await scene.route("web", name);
  await scene.settle();
  return scene;
}

test.serial("traffic: each manager gets the valid counts of the proxies once", async (t) => {
  const { store } = await start();
  const relay = new TrafficRelay();
  const part = makeSiteTraffic({ name, requests: 3, errors: 1, waits: 2 });
  const invalid = [
    { name: "other" },
    { requests: NaN },
    { errors: 4 },
    { waitMs: -1 },
    { waits: NaN },
  ];
  for (const id of ["n1", "n2", "without-proxy"])
    store.view((tx) => relay.add(tx, id, [part, ...invalid.map((each) => ({ ...part, ...each }))]));

  for (const id of ["n1", "n2"])
    t.deepEqual(relay.take(id), [{ ...part, requests: 6, errors: 2, waits: 4 }]);
  t.deepEqual(relay.take("n1"), []);
});

test.serial("traffic: the charts keep the counts of the last hour", async (t) => {
  const { store, process } = await start();
  const host = { store, usage: new UsageHistory() };
  let atMs = process.clock.wallMs() - 60_000;
  const report = (requests: number, errors: number) => {
    atMs += 60_000;
    keepTraffic(host, atMs, [makeSiteTraffic({ name, atMs, requests, errors })]);
  };

  for (const errors of [9, 2, 15, 5]) report(20, errors);
  const { samples } = await readTraffic(host, name, "hour", atMs);
  t.deepEqual(
    samples.map(({ errors }) => errors),
    [9, 2, 15, 5],
  );
  for (let minute = 0; minute < 100; minute++) report(1, 0);
  t.is(host.usage.traffic.samples(name).length, 61);
});

/** The site has this fault, `afterMs` after the tasks started and the project was released. */
function leadWith(
  { store, process }: RolloutScene,
  fault: string,
  afterMs: number,
  history: readonly Partial<Release>[] = [],
) {
  const at = timestampOf(process.clock.wallMs());
  const nowMs = process.clock.wallMs() + afterMs;
  const releases = history.map((each) => makeRelease({ at, result: RESULTS.succeeded, ...each }));
  const facts = {
    dependencies: () => [],
    proxy: () => undefined,
    check: () => ({ fault }),
    volumes: () => ({ projectOf: () => ({ releases }) }),
  };
  const projection = { services: new Map() };
  return store.view((tx) => leadOf({ tx, facts, projection, nowMs } as unknown as Situation, []));
}

test.serial("traffic: a site's errors are a problem, so that alerts post them", async (t) => {
  const scene = await start();
  const titlesWith = (fault: string) =>
    leadWith(scene, fault, 60_000).problems.map(({ title }) => title);

  t.deepEqual([titlesWith("it hangs"), titlesWith("")], [[`Requests to ${name} fail`], []]);
});

test.serial(
  "traffic: errors after a release show at once, and then name the rollback",
  async (t) => {
    const scene = await start();
    const two = [{ number: 1 }, { number: 2, changed: ["web"] }];
    const advice = (afterMs: number, history: readonly Partial<Release>[]) =>
      leadWith(scene, "it hangs", afterMs, history).problems[0]!.advice!;

    t.regex(leadWith(scene, "it hangs", 0, two).outlook!, /web runs, but it hangs/);
    t.is(leadWith(scene, "", 0, two).outlook, "Nothing is wrong.");
    t.regex(advice(60_000, two), /release 2, run "skein compose rollback/);
    t.notRegex(advice(7_200_000, two), /rollback/);
    t.notRegex(advice(60_000, [{ number: 1, changed: ["web"] }]), /rollback/);
    t.notRegex(
      advice(60_000, [...two, { number: 3 }, { number: 4, restored: 2, changed: ["web"] }]),
      /rollback/,
    );
  },
);

test.serial("sites: one that has failed to get its certificate is failing", async (t) => {
  const { store } = await start();
  const stateWith = (key: string) =>
    store.view((tx) => {
      const proxy = () => ({
        routes: [makeRouteStatus({ host: name })],
        problems: [{ key, title: "" }],
      });
      const facts = { dependencies: () => [], proxy };
      const situation = { tx, facts, projection: { services: new Map() } } as unknown as Situation;
      return leadOf(situation, []).sites?.[0]?.state;
    });

  t.deepEqual([`certificate/${name}`, `renewal/${name}`].map(stateWith), ["failing", "working"]);
});

test.serial("sites: a project's only site needs a database that nothing names", async (t) => {
  const scene = await start();
  const add = (key: string, volumes: readonly string[], more = {}) => {
    const labels = { [STACK_LABEL]: "blog", [LABELS.composeService.key]: key, ...more };
    const spec = mounting(`blog_${key}`, volumes, { labels });
    return scene.createService(makeService({ id: key, spec }));
  };
  const needs = () =>
    scene.store
      .view((tx) => judgeSites(tx, { dependencies: () => [] }))
      .flatMap(({ needed }) => needed.map(({ id }) => id));
  await add("db", ["data"]);
  await add("mailer", []);

  await add("app", [], { [LABELS.route.key]: "blog.example.org:80" });
  t.deepEqual(needs(), ["db"]);
  await add("admin", [], { [LABELS.route.key]: "admin.example.org:80" });
  t.deepEqual(needs(), []);
});

test("lanes: a task ends with its outage, not with the return of its host", (t) => {
  const span = { taskId: "", node: "", health: "running", note: "" } as const;
  const spans: Span[] = [
    { ...span, fromMs: 0, toMs: 900 },
    { ...span, fromMs: 125 },
  ];
  const incident = makeIncident({
    outages: [{ serviceId: "s", name: "", startMs: 100, endMs: 130 }],
  });

  const { lanes } = withOutages({ lanes: [{ name: "", waitsFor: "", spans }] }, "s", [incident]);

  t.deepEqual(
    lanes[0]?.spans.map(({ toMs }) => toMs),
    [100, undefined],
  );
});
