import type { TemplateMethod } from "../../base/template/execute.ts";
import { ownValue } from "../../base/object/own-value.ts";
import type { Labels } from "../engine-api/common.ts";

/** Implements `{{.Label "tier"}}`. Omitted from `--format json`. */
export function labelField(labels: Labels | null | undefined): { readonly Label: TemplateMethod } {
  return { Label: (key) => ownValue(labels ?? {}, key) ?? "" };
}

/**
 * The column heading is the last segment of the key. Source: docker, formatter.SubHeaderContext.
 */
export const LABEL_HEADING: { readonly Label: TemplateMethod } = {
  Label: (key) => (key.split(".").at(-1) ?? "").replace(/[-_]/g, " "),
};
