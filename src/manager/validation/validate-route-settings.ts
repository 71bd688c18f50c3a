import { deepEqual } from "../../base/object/deep-equal.ts";
import type { ServiceSpec } from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { MAX_PROTECTION_ENTRIES, entryCount, protectionOf } from "../../model/proxy/protection.ts";
import { findProxy } from "../../model/proxy/proxy-service.ts";
import { routePageOf } from "../../model/proxy/route-page.ts";
import { redirectOf, routesOf } from "../../model/proxy/routes.ts";
import { proxySettings } from "../../model/proxy/settings.ts";
import type { ReadTx } from "../store/store.ts";
import { invalid, precondition } from "./refuse.ts";

/** A fault that `stored` already has, such as a lost secret, does not block other changes. */
export function checkRouteSettings(tx: ReadTx, spec: ServiceSpec, stored?: ServiceSpec): void {
  const error = settingsError(tx, spec);
  if (error !== undefined && error !== (stored && settingsError(tx, stored))) invalid(error);
  const count = entriesOf(tx, spec);
  if (count === 0) return;
  const before = stored ? entriesOf(tx, stored) : 0;
  if (count > before) checkRoom(tx, count - before);
  if (!stored || routesOf(stored).length === 0) return;
  if (!deepEqual(protectionOf(spec, tx.secrets), protectionOf(stored, tx.secrets)))
    checkProxyFollows(tx);
}

function settingsError(tx: ReadTx, spec: ServiceSpec): string | undefined {
  const hosts = routesOf(spec).map(({ host }) => host);
  if (hosts.length === 0) return undefined;
  const protection = protectionOf(spec, tx.secrets);
  if (!protection.ok) return protection.error;
  const page = routePageOf(spec, tx.configs);
  if (!page.ok) return page.error;
  const redirects = LABELS.routeRedirect.read(spec.annotations.labels) ?? [];
  for (const { from, to: target } of redirects) {
    const wildcard = target.replace(/^[^.]+/, "*");
    if (!hosts.includes(target) && hosts.includes(wildcard) && redirectOf(spec, wildcard))
      return `label ${LABELS.routeRedirect.key}: ${wildcard} would redirect ${target} too. Add that name to ${LABELS.route.key}`;
    const subject = `label ${LABELS.routeRedirect.key}: ${from ?? "a name"}`;
    if (from !== undefined && !hosts.includes(from))
      return `${subject} is not routed to this service. Add it to ${LABELS.route.key}`;
    if (redirects.some(({ to }) => to === from))
      return `${subject} is also a target. Redirect each name to its final one`;
    if (redirects.filter((other) => other.from === from).length > 1)
      return `${subject} has two targets. Write one FROM=TO for each name`;
  }
  return undefined;
}

function entriesOf(tx: ReadTx, spec: ServiceSpec): number {
  return routesOf(spec).length * entryCount(protectionOf(spec, tx.secrets));
}

function checkRoom(tx: ReadTx, added: number): void {
  const total = tx.services.all().reduce((sum, { spec }) => sum + entriesOf(tx, spec), added);
  if (total <= MAX_PROTECTION_ENTRIES) return;
  invalid(
    `labels ${LABELS.routeAuth.key} and ${LABELS.routeAllow.key}: all routes together can have ` +
      `${MAX_PROTECTION_ENTRIES} users and addresses, but would have ${total}. Use subnets, or fewer routes`,
  );
}

/** After an image was rolled back, every new configuration fails with it. */
function checkProxyFollows(tx: ReadTx): void {
  const wanted = proxySettings(tx.clusters.all()[0])?.image;
  const image = findProxy(tx.services)?.spec.task.container?.image;
  if (!wanted || !image || `${image}@`.startsWith(`${wanted}@`)) return;
  precondition(
    `the routes would stay open to their present clients, because the proxy has not started with ${wanted}. ` +
      `Run "skein proxy enable --image ${image}" first`,
  );
}
