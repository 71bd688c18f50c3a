import type { JsonView } from "../../engine/json-view.ts";
import { parseListing } from "../links/listing.ts";
import type { Route } from "./kernel.ts";

/** Parses the unicast routes in the output of `ip -j route show table all`. */
export function parseRoutes(text: string): readonly Route[] {
  return parseListing(text, "ip route").flatMap(routesOf);
}

function routesOf(json: JsonView): readonly Route[] {
  // Skip types such as "local" and "broadcast", which are derived from interface addresses.
  if (!["", "unicast"].includes(json.at("type").text())) return [];
  const hops = json.at("nexthops").items();
  const common = {
    subnet: subnetOf(json),
    table: json.at("table").text() || undefined,
    metric: json.at("metric").number(),
    source: json.at("prefsrc").text() || undefined,
  };
  return (hops.length > 0 ? hops : [json]).map((hop) => ({
    ...common,
    device: hop.at("dev").text(),
    gateway: hop.at("gateway").text() || hop.at("via", "host").text() || undefined,
    isOnLink: hop
      .at("flags")
      .items()
      .some((flag) => flag.text() === "onlink"),
  }));
}

/** `ip` prints "default" for /0 and omits the prefix length of host routes. */
function subnetOf(route: JsonView): string {
  const destination = route.at("dst").text();
  // Only IPv6 routes have a router preference.
  if (destination === "default") return route.at("pref").exists ? "::/0" : "0.0.0.0/0";
  if (destination.includes("/")) return destination;
  return `${destination}/${destination.includes(":") ? 128 : 32}`;
}
