import type { Prng } from "../../../src/base/prng.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { protectionOf } from "../../../src/model/proxy/protection.ts";
import { PROXY_NAME } from "../../../src/model/proxy/proxy-service.ts";
import { routesOf } from "../../../src/model/proxy/routes.ts";
import { readCaddyConfig } from "../../../src/features/proxy/core/plan/config-contents.ts";
import type { Feature } from "./feature.ts";
import { SERVICES, labelled, type Scene, type SpecChange } from "./scene.ts";

// The leader imports this on demand, and a simulation cannot wait for the disk.
import "../../../src/node/proxy/run-proxy.ts";

const SETTINGS = [
  { [LABELS.routeAllow.key]: "192.0.2.0/24" },
  { [LABELS.routeAllow.key]: "192.0.2.7" },
  { [LABELS.routeSticky.key]: "true", [LABELS.routeHttp.key]: "serve" },
];

const newRoute = (scene: Scene, port = 80): SpecChange =>
  labelled({ [LABELS.route.key]: `${scene.unique("shop")}.example.org:${port}` });

export const ROUTES: Feature = {
  name: "routes",
  share: 0.5,
  async setUp(scene) {
    await scene.labelCluster({ [LABELS.proxy.key]: "on" });
    for (const name of SERVICES) scene.configure(name, newRoute(scene));
  },
  commands: [
    { name: "change a route", weight: 1, run: (scene) => scene.update("web", newRoute(scene)) },
    {
      name: "change a route's settings",
      weight: 1,
      run: (scene, prng) => scene.update(prng.pick(SERVICES), labelled(prng.pick(SETTINGS))),
    },
    {
      name: "move a route",
      weight: 1,
      mayFailHalfway: true,
      async run(scene: Scene, prng: Prng): Promise<void> {
        const [from, to] = prng.pick([
          ["web", "db"],
          ["db", "web"],
        ] as const);
        const route = scene.service(from).spec.annotations.labels[LABELS.route.key] ?? "";
        await scene.update(to, labelled({ [LABELS.route.key]: route }));
        await scene.update(from, newRoute(scene, 81));
      },
    },
  ],
  effects: {
    configurations: ({ kind, action, object }) =>
      kind === "secret" &&
      action === "create" &&
      object.spec.annotations.name.startsWith(PROXY_NAME),
  },
  /** Reads the files that the proxies' containers have. After half a move, either service may serve. */
  finalProblem(scene) {
    const claims = SERVICES.map((name) => scene.service(name)).flatMap((service) => {
      const protection = scene.view((tx) => protectionOf(service.spec, tx.secrets));
      return routesOf(service.spec).map((route) => ({
        ...route,
        service,
        protection,
        upstream: undefined,
      }));
    });
    for (const { name, engine } of scene.cluster.members) {
      const configs = [...engine.files.values()]
        .flat()
        .map(({ data }) => Buffer.from(data).toString())
        .filter((text) => text.includes('"apps"'))
        .map(readCaddyConfig);
      const served = claims.filter((each) =>
        configs.some((config) => config.leadsTo(each, each.service) && !config.exposes(each)),
      );
      const missing = claims.find(({ host }) => !served.some((each) => each.host === host));
      if (missing) return `the proxy on ${name} lacks the route ${missing.host} or its protection`;
    }
    return undefined;
  },
};
