import type { ContainerDetails } from "../../../../cli/engine-api/container.ts";
import { cut } from "../../../../cli/notation/key-value.ts";
import { isHookVariable } from "../../../../model/task/hooks.ts";
import { withoutTemplates } from "../project/process.ts";
import { isReplica, keyOf } from "../up/adoption.ts";
import { adoptionAdvice } from "./compose-flags.ts";
import type { Effect } from "../up/effects.ts";
import type { Services } from "../up/order.ts";

/** Compose 1 adds it to a container that inherits volumes. */
const AFFINITY = "affinity:container";

/**
 * Names the variables that the files would add, change or drop, but never a value.
 * `defaults` has the variables of each container's image, by the container's ID.
 */
export function changedVariables(
  containers: readonly ContainerDetails[],
  services: Services,
  defaults: ReadonlyMap<string, readonly string[]>,
): Effect | undefined {
  const changes = containers.filter(isReplica).flatMap((container) => {
    const service = services.get(keyOf(container));
    if (!service) return [];
    const running = valuesOf(container.Config.Env ?? []);
    const image = valuesOf(defaults.get(container.Id) ?? []);
    const written = service.environment ?? new Map<string, string | null>();
    // Without a value in the files, the container may have only the image's.
    const isSame = (name: string): boolean =>
      running.get(name) ===
      (written.get(name) ?? (running.has(name) ? image.get(name) : undefined));
    return [...new Set([...running.keys(), ...written.keys()])]
      .filter((name) => name !== AFFINITY && !isHookVariable(`${name}=`) && !isSame(name))
      .map((name) => ({ container, name }));
  });
  const [first] = changes;
  if (!first) return undefined;
  const lists = [...new Set(changes.map(({ container }) => keyOf(container)))].sort().map((key) => {
    const names = changes.flatMap(({ container, name }) => (keyOf(container) === key ? name : []));
    return { key, names: [...new Set(names)].sort().join(", ") };
  });
  const advice = adoptionAdvice(first.container.Config.Labels);
  return {
    cost: "their present values",
    text: `changes variables that docker compose has set: ${lists.map(({ key, names }) => `${names} of ${key}`).join("; ")}`,
    advice,
    refusal: [
      ...lists.map(
        ({ key, names }) =>
          `services.${key}.environment: docker compose runs ${key} with other values of ${names}`,
      ),
      "Nothing was changed. Set these variables as for Compose, or accept the new values with --yes.",
      ...advice,
    ].join("\n"),
  };
}

/** Escapes the values as those of the files are. */
function valuesOf(variables: readonly string[]): ReadonlyMap<string, string> {
  return new Map(
    variables.flatMap((variable) => {
      const [name, value] = cut(variable, "=");
      return value === undefined ? [] : [[name, withoutTemplates(value)] as const];
    }),
  );
}
