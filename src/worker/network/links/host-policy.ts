import type { JsonView } from "../../engine/json-view.ts";
import { isIpv6 } from "../../overlay/addresses.ts";
import {
  ROUTE_TABLES,
  type PolicyChange,
  type PolicyRule,
} from "../../overlay/firewall/policy-routes.ts";
import { hex } from "../../overlay/firewall/route-marks.ts";
import type { HostRoute } from "../../overlay/subnet-conflict.ts";
import type { PolicyRouting } from "../kernel/kernel.ts";
import { outputOf, type Run } from "../kernel/programs.ts";
import { listingOf } from "./listing.ts";

/** systemd-networkd deletes the rules and routes of other programs, except those of the kernel. */
const PROTOCOL = "protocol kernel";
const NO_IPV6_RULES = /not supported/i;

/** Configures policy routing through iproute2. */
export class HostPolicy implements PolicyRouting {
  readonly #run: Run;

  constructor(run: Run) {
    this.#run = run;
  }

  async rules(signal: AbortSignal): Promise<readonly PolicyRule[]> {
    const list = (family: string): Promise<readonly JsonView[]> =>
      listingOf(this.#run, ["ip", family, "-j", "rule", "show"], signal);
    const ipv4 = await list("-4");
    const ipv6 = await list("-6").catch((error: unknown) => {
      if (error instanceof Error && NO_IPV6_RULES.test(error.message)) return [];
      throw error;
    });
    return [...ipv4.map((json) => ruleOf(json, false)), ...ipv6.map((json) => ruleOf(json, true))];
  }

  async change({ put, removed }: PolicyChange, signal: AbortSignal): Promise<void> {
    for (const ipv6 of [false, true]) {
      const rules = (all: readonly PolicyRule[], verb: string): string[] =>
        all.filter((each) => each.isIpv6 === ipv6).map((each) => `rule ${verb} ${ruleArgs(each)}`);
      const ofFamily = (all: readonly HostRoute[]): HostRoute[] =>
        all.filter(({ subnet }) => isIpv6(subnet) === ipv6);
      const ip = ["ip", ipv6 ? "-6" : "-4"];
      // Routes to the LAN go first, because they would capture the addresses of tasks.
      const isLan = ({ table }: HostRoute): number => Number(table === ROUTE_TABLES.lan);
      const stale = [
        ...ofFamily(removed.routes)
          .toSorted((a, b) => isLan(b) - isLan(a))
          .map(({ subnet, table }) => `route del ${subnet} table ${table}`),
        ...rules(removed.rules.toReversed(), "del"),
      ];
      // Some routes may already be gone. -force continues past them, so ignore the exit code.
      if (stale.length > 0)
        await this.#run([...ip, "-force", "-batch", "-"], `${stale.join("\n")}\n`, signal);
      // Rules go first: a kernel that lacks them would put the routes into its main table.
      const additions = [
        ...rules(put.rules, "add").map((each) => `${each} ${PROTOCOL}`),
        ...ofFamily(put.routes).map((each) => `route replace ${routeArgs(each)}`),
      ];
      if (additions.length > 0)
        await outputOf(this.#run, [...ip, "-batch", "-"], `${additions.join("\n")}\n`, signal);
    }
  }
}

function ruleOf(json: JsonView, ipv6: boolean): PolicyRule {
  const [source, value, mask] = ["src", "fwmark", "fwmask"].map((key) => json.at(key).text());
  const length = json.at("srclen").number() || (ipv6 ? 128 : 32);
  return {
    isIpv6: ipv6,
    priority: json.at("priority").number(),
    table: json.at("table").text(),
    from: source === "all" ? undefined : `${source}/${length}`,
    mark: value ? `${hex(Number(value))}/${mask === "" ? "0xffffffff" : mask}` : undefined,
  };
}

function ruleArgs({ priority, from = "all", mark, table }: PolicyRule): string {
  return `priority ${priority} from ${from}${mark ? ` fwmark ${mark}` : ""} table ${table}`;
}

function routeArgs({ subnet, table, device, gateway, source, isOnLink }: HostRoute): string {
  const via = gateway === undefined ? [] : [`via ${isIpv6(gateway) ? "inet6" : "inet"} ${gateway}`];
  return [
    `${subnet} table ${table} ${PROTOCOL}`,
    ...(source === undefined ? [] : [`src ${source}`]),
    ...via,
    `dev ${device}`,
    ...(isOnLink ? ["onlink"] : []),
  ].join(" ");
}
