import { keyAt } from "../fields/read.ts";
import type { Translation } from "./translation.ts";

/** An empty `entrypoint` removes the image's. In a spec, an empty field keeps it. */
export const translateEntrypoint: Translation = (service, { path, report }) => {
  const { entrypoint, command = [] } = service;
  if (entrypoint === undefined || entrypoint.length > 0) return service;
  if (command.length === 0) {
    const remedy = "an empty entrypoint needs a command. Set command to the image's CMD";
    report.unsupported(keyAt(service, "entrypoint"), `${path}.entrypoint`, remedy);
  }
  // The engine treats one empty word as no entrypoint.
  return { ...service, entrypoint: [""] };
};

/** A cluster expands Go templates in environment values, but Compose passes them on as they are. */
export const escapeTemplates: Translation = (service) => ({
  ...escapeEnvironment(service),
  ...(service.pre_start && { pre_start: service.pre_start.map(escapeEnvironment) }),
});

function escapeEnvironment<T extends { readonly environment?: ReadonlyMap<string, string | null> }>(
  owner: T,
): T {
  if (!owner.environment) return owner;
  const escaped = [...owner.environment].map(
    ([name, value]) => [name, value === null ? null : withoutTemplates(value)] as const,
  );
  return { ...owner, environment: new Map(escaped) };
}

export function withoutTemplates(text: string): string {
  return text.replace(/\{{2,}/g, (braces) => `{{"${braces}"}}`);
}

/** In Compose, `disable` wins over a `test`, which often comes from another file. */
export const translateHealthcheck: Translation = (service) =>
  service.healthcheck?.disable === true
    ? { ...service, healthcheck: { ...service.healthcheck, test: [] } }
    : service;
