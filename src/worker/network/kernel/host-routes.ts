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
  return (hops.length > 0 ? hops : [json]).flatMap((hop) => {
    const gateway = hop.at("gateway").text() || hop.at("via", "host").text() || undefined;
    const subnet = subnetOf(json.at("dst").text(), gateway);
    return [{ subnet, device: hop.at("dev").text(), gateway }];
  });
}

/** `ip` prints "default" for /0 and omits the prefix length of host routes. */
function subnetOf(destination: string, gateway: string | undefined): string {
  if (destination === "default") return gateway?.includes(":") ? "::/0" : "0.0.0.0/0";
  if (destination.includes("/")) return destination;
  return `${destination}/${destination.includes(":") ? 128 : 32}`;
}
