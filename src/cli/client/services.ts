import type { EngineClient, Query } from "./client.ts";
import type { Service, ServiceSpec } from "../engine-api/service.ts";

interface UpdateResponse {
  readonly Warnings?: readonly string[] | null;
}

/** `name` may be an ID, a name or an ID prefix. */
export function servicePath(name: string): string {
  return `/services/${encodeURIComponent(name)}`;
}

/**
 * Replaces a service's spec and returns the daemon's warnings. Fails if the service has changed
 * since `current` was read.
 */
export async function updateService(
  client: EngineClient,
  current: Service,
  spec: ServiceSpec,
  options: { readonly query?: Query; readonly headers?: Readonly<Record<string, string>> } = {},
): Promise<readonly string[]> {
  const response = await client.post<UpdateResponse | undefined>(
    `${servicePath(current.ID)}/update`,
    spec,
    {
      query: { version: current.Version.Index, ...options.query },
      ...(options.headers && { headers: options.headers }),
    },
  );
  return response?.Warnings ?? [];
}
