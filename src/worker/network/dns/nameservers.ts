import { readFile } from "node:fs/promises";
import { parseIpAddress } from "../../../model/ip-address.ts";
import { unlessExhausted } from "../../engine/exhaustion.ts";

/**
 * Returns the valid `nameserver` addresses in a resolv.conf, or an empty list if the file does not
 * exist. An IPv6 address keeps its zone, as in `fe80::1%eth0`.
 */
export async function readNameservers(path: string): Promise<readonly string[]> {
  const text = await readFile(path, "utf8").catch(unlessExhausted(""));
  return [...text.matchAll(/^\s*nameserver\s+(\S+)/gm)].flatMap(([, address = ""]) =>
    parseIpAddress(address.includes(":") ? address.replace(/%.+/, "") : address) ? [address] : [],
  );
}

/** Returns the search domains in a resolv.conf, in lower case and without a final dot. */
export async function readSearchDomains(path: string): Promise<readonly string[]> {
  const text = await readFile(path, "utf8").catch(unlessExhausted(""));
  return [...text.matchAll(/^\s*(?:search|domain)[ \t]+(.*)/gm)]
    .flatMap(([, domains = ""]) => domains.toLowerCase().split(/\s+/))
    .map((domain) => domain.replace(/\.$/, ""))
    .filter((domain) => domain !== "");
}
