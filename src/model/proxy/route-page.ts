import { memoize } from "../../base/object/memoize.ts";
import { err, ok, type Result } from "../../base/result.ts";
import { utf8Text } from "../../base/text.ts";
import type { Config, ServiceSpec } from "../generated/types.ts";
import { STACK_LABEL } from "../labels/stack-labels.ts";
import { LABELS } from "../labels/table.ts";

const MAX_PAGE_BYTES = 16_384;

export interface RoutePage {
  /** Of its config. */
  readonly id: string;
  readonly html: string;
}

interface Configs {
  get(id: string): Config | undefined;
  byName(name: string): Config | undefined;
}

/**
 * Returns the page that visitors get while the service is down. In a stack, the config must be among the
 * service's own: that reference selects its version, and is checked against a deployer's rights.
 */
export function routePageOf(
  spec: ServiceSpec,
  configs: Configs,
): Result<RoutePage | undefined, string> {
  const name = LABELS.routePage.read(spec.annotations.labels);
  if (name === undefined) return ok(undefined);
  const refusal = (text: string): Result<never, string> =>
    err(`label ${LABELS.routePage.key}: the config ${name} ${text}`);
  const own = spec.task.container?.configs.find(({ configName, file }) =>
    [configName, file?.name.replace(/^\//, "")].includes(name),
  );
  const config = own ? configs.get(own.configId) : configs.byName(name);
  if (!own && [spec, config?.spec].some((each) => each && STACK_LABEL in each.annotations.labels))
    return refusal("is not among the service's configs, or has another target there");
  if (!config) return refusal(`does not exist. Run "skein config create ${name} FILE"`);
  const page = pageIn(config);
  return page.ok ? page : refusal(page.error);
}

/** In a dry run, a new config has no data. */
const pageIn = memoize(({ id, spec }: Config): Result<RoutePage | undefined, string> => {
  const html = parsePage(spec.data);
  if (!html.ok) return html;
  return ok(html.value === "" ? undefined : { id, html: html.value });
});

export function parsePage(data: Uint8Array): Result<string, string> {
  if (data.length > MAX_PAGE_BYTES)
    return err(`has more than ${MAX_PAGE_BYTES} bytes. Load its images from another site`);
  const html = utf8Text(data);
  return html === undefined ? err("is not text. Save the page as UTF-8") : ok(html);
}
