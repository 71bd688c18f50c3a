import test from "ava";
import type { SiteResponse } from "../../../src/features/proxy/manager/checks/probe-site.ts";
import { SiteWatch } from "../../../src/features/proxy/manager/checks/site-watch.ts";
import { judgeSites } from "../../../src/manager/orchestrator/health/judge-sites.ts";
import {
  SITE_CHECKS,
  SITE_FACTS,
} from "../../../src/manager/replicated-store/records/site-checks.ts";
import { siteStateText } from "../../../src/model/board/site-state.ts";
import { untilAborted } from "../../../src/system/async/deadline.ts";
import { webService } from "../../manager/support/cluster.ts";
import { RolloutScene, routedSpec } from "./rollout-scene.ts";
import { makeSiteTraffic, makeVisits } from "../../../src/model/generated/types.ts";

const name = "shop.example.org";

async function start(labels = {}) {
  const scene = await RolloutScene.start();
  const spec = routedSpec("web", name);
  const annotations = { ...spec.annotations!, labels: { ...spec.annotations!.labels, ...labels } };
  await scene.createService(webService(2, { id: "web", spec: { ...spec, annotations } }));
  await scene.settle();
  const { store, sim } = scene;
  const { clock, log } = scene.process;
  const site = { response: 404 as SiteResponse, paths: new Set<string>() };
  let term = new AbortController();
  const elect = (): SiteWatch => {
    term.abort();
    term = new AbortController();
    const watch = new SiteWatch({
      store,
      clock,
      log,
      nodeId: "n1",
      findListeners: async () => ({ namespaces: [], subnetConflicts: {} }),
      async requestSite({ path }, signal) {
        const { response } = site;
        site.paths.add(path);
        if (response === "silent") await untilAborted(signal);
        return response;
      },
    });
    void watch.run(term.signal);
    return watch;
  };
  const after = async (seconds: number): Promise<string> => {
    await sim.advance(seconds * 1000);
    const verdict = store.view((tx) => judgeSites(tx, SITE_FACTS))[0]!;
    return verdict.outages[0]?.text ?? siteStateText(verdict);
  };
  return { scene, site, elect, after, watch: elect() };
}

test("site watch: a dead site fails within 45 s, also after an election", async (t) => {
  const { scene, site, elect, after } = await start();
  const faults = [
    ["silent", /no answer/],
    [500, /status 500/],
    ["expired", /expired/],
  ] as const;
  for (const [response, text] of faults) {
    site.response = 404;
    t.is(await after(25), "working");
    site.response = response;
    t.regex(await after(45), text);
    elect();
    for (let round = 0; round < 10; round++) t.regex(await after(3), text);
  }

  await scene.remove("web");
  await scene.settle();
  t.deepEqual(
    scene.store.view((tx) => SITE_CHECKS.keys(tx)),
    [],
  );
});

test("site watch: a refusal is an answer only on a route without protection", async (t) => {
  const open = await start({ "skein.probe": "/up" });
  open.site.response = 403;
  t.is(await open.after(30), "working");
  t.deepEqual([...open.site.paths], ["/up"]);

  const closed = await start({ "skein.route.allow": "192.0.2.0/24" });
  closed.site.response = 403;
  t.is(await closed.after(30), "running, not checked");
});

test("site watch: with probes off, only visitors count", async (t) => {
  const { scene, site, watch, after } = await start({ "skein.probe": "off" });
  t.is(await after(60), "running, not checked");

  const nowMs = scene.process.clock.wallMs();
  const visits = [40_000, 20_000, 0].map((ageMs) => ({
    ...makeVisits(),
    atMs: nowMs - ageMs,
    answers: 0,
    failures: 1,
  }));
  watch.addTraffic([makeSiteTraffic({ name, visits })]);

  t.regex(await after(2), /its visitors get only errors/);
  t.is(site.paths.size, 0);
});
