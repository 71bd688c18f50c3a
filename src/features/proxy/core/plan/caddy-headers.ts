// From 2.11.4 on, Caddy drops request headers with "_". 2.11.6 also drops those with ".", limits all
// to 16 KiB, and has lists of exceptions, which earlier releases reject as unknown fields.

import type { Site } from "./site.ts";
import { hasCaddy } from "../../../../model/proxy/caddy-version.ts";

/** The limit of the earlier releases. A single sign-on's cookies can exceed 16 KiB. */
const MAX_HEADER_BYTES = 1 << 20;

export function hasHeaderRules(image: string): boolean {
  return hasCaddy(image, "11.6");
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
