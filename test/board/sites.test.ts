import test from "ava";
import { sitesOf } from "../../src/manager/board/sites.ts";
import {
  makeEntryStatus,
  makeProxyProblem,
  makeProxyStatus,
  makeRouteStatus,
} from "../../src/model/generated/types.ts";
import { brokenRouteKey } from "../../src/model/proxy/status-text.ts";
import { FROZEN_CLOCK, SILENT_LOG, testStore } from "../manager/support/test-store.ts";

test("sites: a route works only if it has a healthy task, or redirects", (t) => {
  const common = { serviceId: "web", serviceName: "web", port: 80, desiredTasks: 2 };
  const routes = [
    { host: "a.internal", healthyTasks: 2, certificate: "expires in 59 days" },
    { host: "b.internal" },
    { host: "c.internal", redirect: "a.internal" },
    { host: "d.internal", healthyTasks: 2 },
  ].map((each) => makeRouteStatus({ ...common, ...each }));
  const problems = [makeProxyProblem({ key: brokenRouteKey("web", routes[3]!) })];
  const { store } = testStore({ clock: FROZEN_CLOCK, log: SILENT_LOG });

  const sites = store.view((tx) =>
    sitesOf(tx, makeProxyStatus({ routes, problems }), makeEntryStatus()),
  );

  t.like(sites.routes, [
    {
      url: "https://a.internal",
      target: "web:80",
      isWorking: true,
      certificate: "expires in 59 days",
    },
    { state: "0 of 2 tasks healthy", isWorking: false },
    { target: "a.internal", isWorking: true },
    { state: "broken", isWorking: false },
  ]);
});
