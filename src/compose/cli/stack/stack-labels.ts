import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import type { EngineClient, Query } from "../../../cli/client/client.ts";
import { filterQuery, type Filters } from "../../../cli/flags/filter-flag.ts";

/** Service label that records the image as written in the Compose file. */
export const IMAGE_LABEL = "com.docker.stack.image";

export function stackLabels(
  stack: string,
  labels: ReadonlyMap<string, string> | undefined,
): Record<string, string> {
  return { ...Object.fromEntries(labels ?? []), [STACK_LABEL]: stack };
}

export async function listStackObjects<T>(
  client: EngineClient,
  kind: "services" | "tasks" | "secrets" | "configs" | "networks",
  stack: string,
  more: { readonly filters?: Filters; readonly query?: Query } = {},
): Promise<readonly T[]> {
  const filters = filterQuery([...(more.filters ?? []), ["label", `${STACK_LABEL}=${stack}`]]);
  return client.get<T[]>(`/${kind}`, { filters, ...more.query });
}
