import test from "ava";
import { renderCaddyConfig } from "../../../src/features/proxy/core/plan/caddy-config.ts";
import { hasHeaderRules } from "../../../src/features/proxy/core/plan/caddy-headers.ts";
import { HEADER_NAMES } from "../../../src/model/labels/schema/proxy-types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";

function serversOf(image: string, keptHeaders?: readonly string[]): Record<string, object> {
  const site = { routes: [], certificates: [], thumbprint: undefined, keptHeaders };
  const config = renderCaddyConfig({ ...site, hasHeaderRules: hasHeaderRules(image) });
  return (JSON.parse(config) as { apps: { http: { servers: Record<string, object> } } }).apps.http
    .servers;
}

test("kept headers: both ports of the default Caddy get the lists and the former size limit", (t) => {
  const image = LABELS.proxyImage.read({});
  const expected = {
    max_header_bytes: 1_048_576,
    expected_underscore_headers: ["api_key", "x_tenant.id"],
    expected_dot_headers: ["x.trace"],
  };

  t.like(serversOf(image, ["api_key", "x.trace", "x_tenant.id"]), {
    http: expected,
    https: expected,
  });
  t.notRegex(JSON.stringify(serversOf(image)), /expected_/);
});

test("kept headers: a Caddy before 2.11.6 gets no field that it would reject", (t) => {
  for (const tag of ["2.6.2", "2.10-alpine", "2.11.4-alpine"])
    t.notRegex(JSON.stringify(serversOf(`caddy:${tag}`, ["api_key"])), /expected_|max_header/);
  for (const image of ["caddy", "caddy:2-alpine", "caddy:2.11", "caddy:2.11.10", "caddy:2.12.0"])
    t.true(hasHeaderRules(image), image);
});

test("kept headers: a name that Caddy would reject is invalid", (t) => {
  t.true(HEADER_NAMES.parse("api_key, webhook_*, X.Trace").ok);
  for (const name of ["x-api-key", "*", "x-amz-*", "a_*b", "a_{b}", ""])
    t.false(HEADER_NAMES.parse(name).ok, name);
});
