import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import type { EngineClient, Query } from "../../../../cli/client/client.ts";
import { filterQuery, type Filters } from "../../../../cli/flags/filter-flag.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { LABELS } from "../../../../model/labels/table.ts";

export function stackLabels(
  stack: string,
  labels: ReadonlyMap<string, string> | undefined,
): Record<string, string> {
  return { ...Object.fromEntries(labels ?? []), [STACK_LABEL]: stack };
}

export const WITH_ONE_OFFS = { hasOneOffs: true };

export function isOneOff({ Spec: spec }: Service): boolean {
  return LABELS.oneOff.isSet(spec.Labels);
}

/** The jobs of `compose run` are no part of a deployment, so they are listed only on request. */
export async function listStackObjects<T>(
  client: EngineClient,
  kind: "services" | "tasks" | "secrets" | "configs" | "networks",
  stack: string,
  more: { readonly filters?: Filters; readonly query?: Query; readonly hasOneOffs?: boolean } = {},
): Promise<readonly T[]> {
  const filters = filterQuery([...(more.filters ?? []), ["label", `${STACK_LABEL}=${stack}`]]);
  const all = await client.get<T[]>(`/${kind}`, { filters, ...more.query });
  return kind !== "services" || more.hasOneOffs
    ? all
    : all.filter((each) => !isOneOff(each as Service));
}
