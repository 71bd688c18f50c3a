import type { ProxySettings } from "../../model/proxy/settings.ts";
import { renderCaddyConfig, type Certificate } from "./caddy-config.ts";
import type { Revision } from "./proxy-spec.ts";
import type { RouteTable } from "./route-table.ts";

/** Keeps the secret below the 1.5 MiB of a transaction. */
const MAX_CONFIG_BYTES = 1_500_000;
const MAX_CERTIFICATE_BYTES = 1_200_000;
/** Field names, the id, and escaped line breaks. */
const BYTES_PER_ENTRY = 300;

export interface WantedProxy extends Revision, RouteTable {
  readonly config: string;
  /** The certificates that do not fit into the configuration. */
  readonly omitted: readonly Certificate[];
}

export function wantedProxy(
  { image, constraints }: ProxySettings,
  { routes, networkIds }: RouteTable,
  certificates: readonly Certificate[],
  thumbprint: string | undefined,
): WantedProxy {
  const site = { routes: routes.filter(({ isIncluded }) => isIncluded), thumbprint };
  const freeBytes = MAX_CONFIG_BYTES - renderCaddyConfig({ ...site, certificates: [] }).length;
  const fitting = fittingCertificates(certificates, Math.min(freeBytes, MAX_CERTIFICATE_BYTES));
  const config = renderCaddyConfig({
    ...site,
    certificates: certificates.filter((each) => fitting.has(each)),
  });
  const omitted = certificates.filter((each) => !fitting.has(each));
  return { image, constraints, routes, networkIds, thumbprint, config, omitted };
}

/** Leaves out the largest certificates until the others fit. */
function fittingCertificates(
  certificates: readonly Certificate[],
  maxBytes: number,
): ReadonlySet<Certificate> {
  const sizeOf = ({ chain, key }: Certificate): number =>
    chain.length + key.length + BYTES_PER_ENTRY;
  const fitting = new Set<Certificate>();
  let bytes = 0;
  for (const certificate of certificates.toSorted((left, right) => sizeOf(left) - sizeOf(right))) {
    bytes += sizeOf(certificate);
    if (bytes <= maxBytes) fitting.add(certificate);
  }
  return fitting;
}
