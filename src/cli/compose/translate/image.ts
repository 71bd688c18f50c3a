import type { Translation } from "../project/translation.ts";

/** Names the image of a service that has only `build`, as Compose does. */
export const translateBuild: Translation = (service, { project, name }) =>
  service.build && service.image === undefined
    ? { ...service, image: `${project}-${name}`.toLowerCase() }
    : service;
