import assert from "node:assert/strict";
import test from "ava";
import * as fc from "fast-check";
import { renderCaddyConfig } from "../../../src/features/proxy/core/plan/caddy-config.ts";
import { countingConfig } from "../../../src/features/proxy/core/plan/caddy-counting.ts";
import { groupedConfig } from "../../../src/features/proxy/core/plan/caddy-groups.ts";
import type { ServedRoute } from "../../../src/features/proxy/core/plan/site.ts";
import { waitingConfig } from "../../../src/features/proxy/core/waits/caddy-waiting.ts";
import { holds } from "../../support/properties.ts";

interface Step {
  readonly match?: readonly { host?: string[]; path?: string[] }[];
  readonly handle: readonly { routes?: Step[] }[];
}

interface Config {
  readonly apps: { http: { servers: { https: { routes: Step[] } } } };
}

const UPSTREAM = { dnsName: "tasks.web.shop", virtualAddress: "10.0.0.2", isDualStack: false };

/** Returns the configuration as a node has it before grouping. */
function flatConfig(routes: readonly Partial<ServedRoute>[]): string {
  const config = renderCaddyConfig({
    routes: routes.map((each) => ({ host: "", path: "", port: 80, upstream: UPSTREAM, ...each })),
    certificates: [],
    thumbprint: "t",
    healthPath: "/up",
  });
  return countingConfig(waitingConfig(config, "/tmp"), "/tmp/tally");
}

function sites(count: number): readonly { host: string }[] {
  return Array.from({ length: count }, (_, index) => ({ host: `s${100 + index}.test` }));
}

function stepsOf(config: string): Step[] {
  return (JSON.parse(config) as Config).apps.http.servers.https.routes;
}

/** Returns undefined unless the step is a group. A site's route begins with the tally's handler. */
function membersOf({ match, handle }: Step): Step[] | undefined {
  return match?.[0]?.host && handle[0]?.routes;
}

function admits({ match }: Step, name: string): boolean {
  const wildcard = name.replace(/^[^.]*/, "*");
  return match?.[0]?.host?.some((each) => each === name || each === wildcard) ?? true;
}

/** Returns the routes that a request for `name` can reach, in order. */
function reachable(steps: readonly Step[], name: string): readonly Step[] {
  return steps
    .filter((step) => admits(step, name))
    .flatMap((step) => {
      const members = membersOf(step);
      return members ? reachable(members, name) : step;
    });
}

const DOMAINS = ["a.test", "b.test", "s1.a.test"];
const LABELS = ["*", ...Array.from({ length: 30 }, (_, index) => `s${index}`)];
const NAMES = DOMAINS.flatMap((domain) => LABELS.map((label) => `${label}.${domain}`));
const ROUTE = fc.record(
  {
    host: fc.oneof(fc.constantFrom(...NAMES), fc.constantFrom("*.a.test", "s1.a.test")),
    path: fc.constantFrom("", "/a", "/a/b", "/other"),
    redirect: fc.constant("b.test"),
    http: fc.constantFrom("redirect", "serve"),
    waits: fc.record({ serviceId: fc.constant("web"), confirms: fc.boolean() }),
  },
  { requiredKeys: ["host", "path"] },
);

test("groupedConfig: each name reaches the same routes in the same order", async (t) => {
  const routes = fc.uniqueArray(ROUTE, {
    selector: ({ host, path }) => host + path,
    minLength: 15,
    maxLength: 120,
    size: "max",
  });
  await holds(
    t,
    fc.property(routes, (each) => {
      const config = flatConfig(each);
      const [flat, grouped] = [stepsOf(config), stepsOf(groupedConfig(config))];
      const members = grouped.flatMap((step) => membersOf(step) ?? step);

      assert.ok(JSON.stringify(members) === JSON.stringify(flat));
      const isSame = (name: string): boolean =>
        reachable(grouped, name)
          .map((step) => members.indexOf(step))
          .join() ===
        reachable(flat, name)
          .map((step) => flat.indexOf(step))
          .join();
      assert.deepEqual(
        [...NAMES, "new.a.test", "unknown.test"].filter((name) => !isSame(name)),
        [],
      );
      for (const { match: [{ host = [] } = {}] = [] } of grouped)
        assert.equal(new Set(host).size, host.length);
    }),
    25,
  );
});

test("groupedConfig: up to 20 names keep their configuration, however many paths they have", (t) => {
  const withPaths = sites(20).flatMap((each) => [each, { ...each, path: "/api" }]);

  for (const config of [[], sites(1), withPaths].map(flatConfig))
    t.is(groupedConfig(config), config);
  t.not(groupedConfig(flatConfig(sites(21))), flatConfig(sites(21)));
});

test("groupedConfig: among 250 sites, a request passes at most 16 groups and 16 routes", (t) => {
  const steps = stepsOf(groupedConfig(flatConfig(sites(250))));

  t.is(steps.length - stepsOf(flatConfig([])).length, 16);
  t.is(Math.max(...steps.map((step) => membersOf(step)?.length ?? 0)), 16);
});

test("groupedConfig: a route for all names between the sites prevents groups", (t) => {
  const parsed = JSON.parse(flatConfig(sites(50))) as Config;
  parsed.apps.http.servers.https.routes.splice(30, 0, { handle: [] });
  const config = JSON.stringify(parsed);

  t.is(groupedConfig(config), config);
});
