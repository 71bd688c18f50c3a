import type { Route } from "../../model/labels/schema/proxy-types.ts";
import { accountsOf, matcherOf } from "./caddy-route.ts";
import { isProtected, type ServedRoute } from "./site.ts";

export interface ConfigContents {
  /** Compares the name and path. */
  hasRoute(route: ServedRoute): boolean;
  /** The earlier port comes last. */
  portsOf(route: ServedRoute): readonly number[];
  hasCertificate(id: string): boolean;
  /** True if requests reach the route or its service without the route's present protection. */
  exposes(route: ServedRoute): boolean;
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
    portsOf: (route) =>
      (byKey.get(keyOf(route))?.backends ?? [])
        .filter(({ dnsName }) => dnsName === route.upstream?.dnsName)
        .map(({ port }) => port),
    hasCertificate: (id) => ids.has(id),
    exposes: (route) => {
      if (!isProtected(route)) return false;
      const key = keyOf(route);
      return routes
        .filter(
          (each) =>
            each.key === key ||
            each.backends.some(({ dnsName }) => dnsName === route.upstream?.dnsName),
        )
        .some(({ text }) => text.includes('"reverse_proxy"') && !isGuarded(text, route));
    },
  };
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
