// From 2.11.4 on, Caddy drops request headers with "_". 2.11.6 also drops those with ".", limits all
// to 16 KiB, and has lists of exceptions, which earlier releases reject as unknown fields.

import { compareNames } from "../../../../model/board/text.ts";
import { splitReference } from "../../../../model/images/reference.ts";
import type { Site } from "./site.ts";

/** The limit of the earlier releases. A single sign-on's cookies can exceed 16 KiB. */
const MAX_HEADER_BYTES = 1 << 20;

/** False if the tag names an earlier release. A tag such as `2-alpine` or `2.11` stands for the latest. */
export function hasHeaderRules(image: string): boolean {
  const [, minor, patch = "999"] = /^v?2\.(\d+)(?:\.(\d+))?/.exec(splitReference(image).tag) ?? [];
  return minor === undefined || compareNames(`${minor}.${patch}`, "11.6") >= 0;
}

/** Fields of a server. A name with both characters belongs to the list for "_". */
export function headerOptions({ hasHeaderRules: applies, keptHeaders = [] }: Site): object {
  if (applies !== true) return {};
  const underscored = keptHeaders.filter((name) => name.includes("_"));
  const dotted = keptHeaders.filter((name) => !name.includes("_"));
  return {
    max_header_bytes: MAX_HEADER_BYTES,
    ...(underscored.length > 0 && { expected_underscore_headers: underscored }),
    ...(dotted.length > 0 && { expected_dot_headers: dotted }),
  };
}
