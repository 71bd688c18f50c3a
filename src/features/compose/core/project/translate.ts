import { translateBuild } from "./image.ts";
import { translateAddresses } from "./fixed-addresses.ts";
import { translateHooks } from "./hooks.ts";
import { translateJob } from "./jobs.ts";
import { translateAliases, translateNetworkMode } from "./networks.ts";
import { escapeTemplates, translateEntrypoint, translateHealthcheck } from "./process.ts";
import { translatePlatform, translateResources, translateSwap } from "./resources.ts";
import { translateAnonymousVolumes } from "./volumes.ts";
import { translateContainerOptions, translateSelinuxOptions } from "./option-labels.ts";
import type { Translation } from "./translation.ts";

const TRANSLATIONS: readonly Translation[] = [
  translateJob,
  translateBuild,
  translateContainerOptions,
  translateSelinuxOptions,
  translateResources,
  translateSwap,
  translatePlatform,
  translateNetworkMode,
  translateAliases,
  translateAddresses,
  translateAnonymousVolumes,
  translateEntrypoint,
  translateHealthcheck,
  escapeTemplates,
  translateHooks,
];

export const translateService: Translation = (service, context) =>
  TRANSLATIONS.reduce((translated, translate) => translate(translated, context), service);
