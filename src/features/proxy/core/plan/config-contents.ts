import type { Route } from "../../../../model/labels/schema/proxy-types.ts";
import { accountsOf, matcherOf } from "./caddy-route.ts";
import { isProtected, type ServedRoute } from "./site.ts";
import type { Service } from "../../../../model/generated/types.ts";
import { redirectOf } from "../../../../model/proxy/routes.ts";
import { textBefore } from "../../../../base/text.ts";

export interface Backend {
  readonly dnsName: string;
  readonly port: number;
}

export interface ConfigContents {
  /** Compares the name and path. */
  hasRoute(route: Route): boolean;
  /** The earlier one comes last. */
  backendsOf(route: Route): readonly Backend[];
  /** True if the route's requests go to this service, or get its redirect. */
  leadsTo(route: Route, service: Service): boolean;
  hasCertificate(id: string): boolean;
  /** True if requests reach the route or its service without the route's present protection. */
  exposes(route: ServedRoute & { readonly successor?: string }): boolean;
}

/** The fields of a rendered configuration that `readCaddyConfig` needs. */
interface Rendered {
  readonly apps: {
    readonly http: { servers: { https: { routes: { match?: object; handle: object }[] } } };
    readonly tls: { certificates: { load_pem: { tags: string[] }[] } };
  };
}

/** Takes the output of `renderCaddyConfig`, also that of an earlier release. */
export function readCaddyConfig(config: string): ConfigContents {
  const { http, tls } = (JSON.parse(config) as Rendered).apps;
  const routes = http.servers.https.routes.map(({ match, handle }) => {
    const text = JSON.stringify(handle);
    const backends = [...text.matchAll(/"name":"(tasks\.[^"]+)","port":"(\d+)"/g)].map(
      ([, dnsName = "", port]) => ({ dnsName, port: Number(port) }),
    );
    return { key: JSON.stringify(match), text, backends };
  });
  const byKey = new Map(routes.map((each) => [each.key, each]));
  const ids = new Set(tls.certificates.load_pem.flatMap(({ tags }) => tags));
  return {
    hasRoute: (route) => byKey.has(keyOf(route)),
    backendsOf: (route) => byKey.get(keyOf(route))?.backends ?? [],
    leadsTo: (route, service) =>
      markersOf(route, service).some((each) => byKey.get(keyOf(route))?.text.includes(each)),
    hasCertificate: (id) => ids.has(id),
    exposes: (route) => {
      if (!isProtected(route)) return false;
      const key = keyOf(route);
      return routes
        .filter(
          (each) =>
            each.key === key ||
            // The protection of a moving route does not apply to its service's other routes.
            (route.successor === undefined &&
              each.backends.some(
                ({ dnsName }) => serviceOf(dnsName) === serviceOf(route.upstream?.dnsName),
              )),
        )
        .some(({ text }) => text.includes('"reverse_proxy"') && !isGuarded(text, route));
    },
  };
}

function serviceOf(dnsName: string | undefined): string | undefined {
  return dnsName?.split(".")[1];
}

/** Returns the texts that identify a service in a route's handlers. */
function markersOf({ host }: Route, { spec, endpoint }: Service): readonly string[] {
  const redirect = redirectOf(spec, host);
  return [
    `"tasks.${spec.annotations.name.toLowerCase()}.`,
    ...(endpoint?.virtualIps ?? []).map(({ addr }) => `"dial":"${textBefore(addr, "/")}:`),
    ...(redirect === undefined ? [] : [`://${redirect}{`]),
  ];
}

function keyOf(route: Route): string {
  return JSON.stringify(matcherOf(route));
}

function isGuarded(handlers: string, { protection }: ServedRoute): boolean {
  if (!protection?.ok) return false;
  const { allowed, users } = protection.value;
  // A further user or address withdraws no access.
  const isWithin = (pattern: RegExp, wanted: readonly unknown[]): boolean => {
    const list = pattern.exec(handlers)?.[1];
    const entries = new Set(wanted.map((each) => JSON.stringify(each)));
    return (
      list !== undefined &&
      (JSON.parse(list) as unknown[]).every((each) => entries.has(JSON.stringify(each)))
    );
  };
  return (
    (!allowed || isWithin(/"not":\[\{"\w+_ip":\{"ranges":(\[.*?\])/, allowed)) &&
    (!users || isWithin(/"accounts":(\[.*?\])/, accountsOf(users)))
  );
}
