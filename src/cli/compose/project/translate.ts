import { translateBuild } from "../translate/image.ts";
import { translateAliases, translateNetworkMode } from "../translate/networks.ts";
import {
  escapeTemplates,
  translateEntrypoint,
  translateHealthcheck,
} from "../translate/process.ts";
import { translatePlatform, translateResources, translateSwap } from "../translate/resources.ts";
import { translateAnonymousVolumes } from "../translate/volumes.ts";
import { translateContainerOptions, translateRelabels } from "../translate/option-labels.ts";
import type { Translation } from "./translation.ts";

const TRANSLATIONS: readonly Translation[] = [
  translateBuild,
  translateContainerOptions,
  translateRelabels,
  translateResources,
  translateSwap,
  translatePlatform,
  translateNetworkMode,
  translateAliases,
  translateAnonymousVolumes,
  translateEntrypoint,
  translateHealthcheck,
  escapeTemplates,
];

export const translateService: Translation = (service, context) =>
  TRANSLATIONS.reduce((translated, translate) => translate(translated, context), service);
