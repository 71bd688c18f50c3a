import { keyAt } from "../fields/read.ts";
import { SERVICE_CONTEXT, type Build } from "./build.ts";
import type { Translation, TranslationContext } from "./translation.ts";

/** Names the image of a service that has only `build`, as Compose does. */
export const translateBuild: Translation = (service, context) => {
  if (!service.build) return service;
  checkBuild(service.build, context);
  const { project, name } = context;
  return { ...service, image: service.image ?? defaultImageName(project, name) };
};

export function defaultImageName(project: string, service: string): string {
  return `${project}-${service}`.toLowerCase();
}

function checkBuild(build: Build, { model, path, report }: TranslationContext): void {
  const refuse = (key: keyof Build, message: string): void =>
    report.error(keyAt(build, key), `${path}.build.${key}`, message);
  if (build.dockerfile !== undefined && build.dockerfile_inline !== undefined)
    refuse("dockerfile_inline", "cannot be set together with dockerfile: remove one of them");
  for (const { source = "" } of build.secrets ?? []) {
    const secret = model.buildSecrets.get(source);
    if ((secret?.file ?? secret?.environment) === undefined)
      refuse(
        "secrets",
        `${JSON.stringify(source)} needs a top-level secret with file or environment`,
      );
  }
  for (const text of build.additional_contexts?.values() ?? []) {
    const other = text.slice(SERVICE_CONTEXT.length);
    if (text.startsWith(SERVICE_CONTEXT) && !model.services.get(other)?.build)
      refuse(
        "additional_contexts",
        `${JSON.stringify(other)} is not an enabled service with build`,
      );
  }
}
