import { entriesOf, fieldOf } from "./edit.ts";
import type { LocatedMap } from "./located.ts";

/** Returns the services that a command deploys: all without `targets`. The document is normalized. */
export function deployedServices(
  document: LocatedMap,
  targets: readonly string[],
  noDeps: boolean,
): ReadonlySet<string> {
  const services = fieldOf(document, "services");
  const deployed = new Set(targets.length > 0 ? targets : entriesOf(services).keys());
  // The iteration also visits the names that it adds.
  for (const name of noDeps ? [] : deployed) {
    const dependencies = entriesOf(fieldOf(fieldOf(services, name), "depends_on"));
    for (const other of dependencies.keys()) deployed.add(other);
  }
  return deployed;
}

/** True if deploying these services needs the field. Networks and volumes belong to the whole project. */
export function isDeployedField(
  document: LocatedMap,
  deployed: ReadonlySet<string>,
  path: string,
): boolean {
  const services = fieldOf(document, "services");
  const names = [...entriesOf(services).keys()];
  // Only services refer to models.
  if (path === "models") return names.every((name) => deployed.has(name));
  // A name can have dots, so it must be followed by one of the service's keys.
  const owners = names.filter((name) =>
    [...entriesOf(fieldOf(services, name)).keys()].some((key) =>
      `${path}.`.startsWith(`services.${name}.${key}.`),
    ),
  );
  return owners.length === 0 ? deployed.size > 0 : owners.some((name) => deployed.has(name));
}
