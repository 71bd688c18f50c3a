import type { Annotations, Service } from "../generated/types.ts";
import { LABELS } from "../labels/table.ts";

export const PROXY_NAME = "skein-proxy";
export const PUBLISHED_PORTS = { http: 80, https: 443 } as const;
export const TARGET_PORTS = { http: 8080, https: 8443 } as const;

/** Takes the annotations of a service, or the `serviceAnnotations` of its task. */
export function isProxy({ name, labels }: Annotations): boolean {
  return (
    name === PROXY_NAME &&
    (LABELS.proxyManaged.isSet(labels) || LABELS.proxyProtecting.isSet(labels))
  );
}

export function findProxy(services: {
  byName(name: string): Service | undefined;
}): Service | undefined {
  const service = services.byName(PROXY_NAME);
  return service && isProxy(service.spec.annotations) ? service : undefined;
}
