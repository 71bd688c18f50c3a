import type { CommandContext } from "../../cli/command.ts";
import type { Service, ServiceSpec } from "../../cli/engine-api/service.ts";
import type { Swarm } from "../../cli/engine-api/swarm.ts";
import { confirm } from "../../cli/prompts/confirm.ts";
import { CERTIFICATES_PATH } from "../../features/proxy/cli/cert.ts";
import { readProxyStatus } from "../../features/proxy/cli/proxy-status.ts";
import type { CertificateJson } from "../../features/proxy/json/proxy-json.ts";
import { changeLabels } from "../../features/proxy/cli/proxy-switch.ts";
import { LABELS } from "../../model/labels/table.ts";
import { unservedNames, unservedVariables } from "../../model/proxy/zone-names.ts";

/** The addresses from which Cloudflare connects to the hosts. Source: cloudflare.com/ips. */
const RANGES = [
  ...["103.21.244.0/22", "103.22.200.0/22", "103.31.4.0/22", "104.16.0.0/13", "104.24.0.0/14"],
  ...["108.162.192.0/18", "131.0.72.0/22", "141.101.64.0/18", "162.158.0.0/15", "172.64.0.0/13"],
  ...["173.245.48.0/20", "188.114.96.0/20", "190.93.240.0/20", "197.234.240.0/22"],
  ...["198.41.128.0/17", "2400:cb00::/32", "2405:8100::/32", "2405:b500::/32", "2606:4700::/32"],
  ...["2803:f800::/32", "2a06:98c0::/29", "2c0f:f248::/32"],
];

export const DECRYPTS =
  "Cloudflare decrypts the traffic of proxied names. Set the zone's SSL/TLS mode to Full (strict).";
const UNTRUSTED =
  "The proxy does not trust Cloudflare, so applications and route_allow see its addresses instead of the visitors'.";

/** Returns the job's value of `--proxied`. */
export function proxiedSetting({ TaskTemplate }: ServiceSpec): boolean | undefined {
  const env = TaskTemplate.ContainerSpec?.Env ?? [];
  return [true, false].find((value) => env.includes(`PROXIED=${value}`));
}

/** Lists the names without a route or a certificate, in the variables that the leader gives an entry job. */
export async function readUnservedVariables(
  context: CommandContext,
  names: readonly string[],
): Promise<readonly string[]> {
  const { client } = context;
  const services = (await client.get<Service[]>("/services")).map(({ Spec }) => Spec.Labels);
  const isEnabled = (await readProxyStatus(context)).State !== "disabled";
  const certificates = isEnabled ? await client.get<CertificateJson[]>(CERTIFICATES_PATH) : [];
  const certified = certificates.flatMap(({ ID: id, Names }) => (id === "" ? [] : Names));
  return Object.entries(unservedVariables(unservedNames(names, services, certified))).map(
    ([name, words]) => `${name}=${words.join(" ")}`,
  );
}

/** Adds Cloudflare's ranges to the trusted proxies. A script gets only a warning, unless it has the flag. */
export async function offerTrust(
  context: CommandContext,
  { trustCloudflare, yes = false }: { readonly trustCloudflare?: boolean; readonly yes?: boolean },
): Promise<void> {
  const { Labels: labels } = (await context.client.get<Swarm>("/swarm")).Spec;
  const trusted = LABELS.trustedProxies.read(labels) ?? [];
  const missing = RANGES.filter((range) => !trusted.includes(range));
  if (missing.length === 0 || trustCloudflare === false) return;
  if (!trustCloudflare) {
    if (LABELS.proxy.read(labels) === "off") return;
    const question = `${UNTRUSTED}\nAdd Cloudflare's ranges to the trusted proxies?`;
    const isWanted = yes ? undefined : await confirm(context, question);
    if (isWanted === undefined)
      context.stderr.write(
        `WARNING: ${UNTRUSTED} Repeat 'skein entry enable' with --trust-cloudflare.\n`,
      );
    if (!isWanted) return;
  }
  await changeLabels(context, { [LABELS.trustedProxies.key]: [...trusted, ...missing].join() });
  context.stdout.write("The proxy now trusts Cloudflare's ranges.\n");
}
