import {
  makePlacement,
  makePlacementPreference,
  makePlatform,
  makeSpreadOver,
  type Placement,
  type PlacementPreference,
  type Platform,
} from "../../../model/generated/types.ts";
import { always, named, nullable, omitEmpty, record, type JsonCodec } from "../codec/json-codec.ts";
import { listOf, text, uint64 } from "../codec/values.ts";

export const platform: JsonCodec<Platform> = named(
  "Platform",
  record(makePlatform, {
    architecture: omitEmpty("Architecture", text),
    os: omitEmpty("OS", text),
  }),
);

const preference: JsonCodec<PlacementPreference> = record(makePlacementPreference, {
  spread: nullable(
    "Spread",
    record(makeSpreadOver, { spreadDescriptor: always("SpreadDescriptor", text) }),
  ),
});

/** Empty preferences are dropped. */
export const placement: JsonCodec<Placement> = named(
  "Placement",
  record<Placement>(
    ({ preferences = [], ...fields }) =>
      makePlacement({ ...fields, preferences: preferences.filter(({ spread }) => spread) }),
    {
      constraints: omitEmpty("Constraints", listOf(text)),
      preferences: omitEmpty("Preferences", listOf(preference)),
      maxReplicas: omitEmpty("MaxReplicas", uint64),
      platforms: omitEmpty("Platforms", listOf(platform)),
    },
  ),
);
