import { translateBuild } from "./build.ts";
import { translateContainerOptions } from "./container-options.ts";
import type { Translation } from "./translation.ts";

const TRANSLATIONS: readonly Translation[] = [translateBuild, translateContainerOptions];

export const translateService: Translation = (service, context) =>
  TRANSLATIONS.reduce((translated, translate) => translate(translated, context), service);
