import { parseBytes } from "../../../../cli/notation/numbers.ts";
import { extraHosts, fileUse, ulimit } from "../fields/read-service.ts";
import {
  flag,
  list,
  mapOf,
  notation,
  pairs,
  record,
  shortOrLong,
  text,
  type RecordOf,
} from "../fields/read.ts";

/** Source: Compose Specification, build. */
const BUILD_FIELDS = {
  context: text,
  dockerfile: text,
  dockerfile_inline: text,
  target: text,
  args: pairs<null>(null),
  additional_contexts: pairs(""),
  labels: pairs(""),
  secrets: list(fileUse),
  ssh: pairs(""),
  platforms: list(text),
  tags: list(text),
  cache_from: list(text),
  cache_to: list(text),
  no_cache: flag,
  no_cache_filter: list(text),
  pull: flag,
  network: text,
  extra_hosts: extraHosts,
  shm_size: notation(parseBytes),
  ulimits: mapOf(ulimit),
  privileged: flag,
  entitlements: list(text),
  isolation: text,
  provenance: text,
  sbom: text,
};

/** Begins an additional context that is the image of another service. */
export const SERVICE_CONTEXT = "service:";

export type Build = RecordOf<typeof BUILD_FIELDS>;

export const build = shortOrLong<Build>((context, at) => ({ at, context }), record(BUILD_FIELDS));
