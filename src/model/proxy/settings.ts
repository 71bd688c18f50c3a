import type { Cluster } from "../generated/types.ts";
import type { ExternalAccount } from "../labels/schema/proxy-types.ts";
import { LABELS } from "../labels/table.ts";

/** Settings of ports 80 and 443. Each is off if absent. */
export interface ListenerSettings {
  readonly trustedProxies?: readonly string[] | undefined;
  readonly proxyProtocolSenders?: readonly string[] | undefined;
  readonly healthPath?: string | undefined;
  readonly keptHeaders?: readonly string[] | undefined;
  readonly accessLog?: "off" | "on" | "paths" | undefined;
}

export interface ProxySettings extends ListenerSettings {
  readonly image: string;
  readonly constraints: readonly string[];
  readonly acme: AcmeSettings;
  readonly privateDomains: readonly string[];
}

export interface AcmeSettings {
  readonly directoryUrl: string;
  readonly email: string | undefined;
  /** Roots in PEM that verify the directory's server, instead of the public ones. */
  readonly serverCa: string | undefined;
  readonly externalAccount: ExternalAccount | undefined;
}

/** Returns undefined while the proxy is disabled. */
export function proxySettings(cluster: Cluster | undefined): ProxySettings | undefined {
  const labels = cluster?.spec.annotations.labels;
  if (LABELS.proxy.read(labels) === "off") return undefined;
  return {
    image: LABELS.proxyImage.read(labels),
    constraints: LABELS.proxyConstraints.read(labels) ?? [],
    acme: {
      directoryUrl: LABELS.acmeDirectory.read(labels),
      email: hasRefusedContact(labels) ? undefined : LABELS.acmeEmail.read(labels),
      serverCa: LABELS.acmeCa.read(labels),
      externalAccount: LABELS.acmeAccount.read(labels),
    },
    privateDomains: LABELS.privateDomains.read(labels) ?? [],
    trustedProxies: LABELS.trustedProxies.read(labels),
    proxyProtocolSenders: LABELS.proxyProtocolSenders.read(labels),
    healthPath: LABELS.proxyHealthPath.read(labels),
    keptHeaders: LABELS.proxyKeptHeaders.read(labels),
    accessLog: LABELS.proxyAccessLog.read(labels),
  };
}

/** Let's Encrypt creates no account for an address at an example domain, and needs no address. */
export function hasRefusedContact(labels: Readonly<Record<string, string>> | undefined): boolean {
  return (
    /^https:\/\/[\w.-]+\.letsencrypt\.org\//.test(LABELS.acmeDirectory.read(labels)) &&
    /@example\.(com|net|org)$/i.test(LABELS.acmeEmail.read(labels) ?? "")
  );
}
