// The pages that the proxy itself gives to a site's visitors.

import type { RoutePage } from "../../../../model/proxy/route-page.ts";

type Json = Record<string, unknown>;

export const READS = { method: ["GET", "HEAD", "OPTIONS"] };
export const RETRY_AFTER_S = "10";
/** For a form that may have reached the application. */
export const MAYBE_SAVED =
  "This may or may not have been saved. Please check before you send it again.";

const NO_ANSWER = "This site does not answer.";
const STOPPED = "This site is down for maintenance.";
const ERROR_STATUS = "{http.error.status_code}";

export function plainPage(status: number | string, text: string, more: object = {}): Json {
  const headers = {
    "Content-Type": ["text/plain; charset=utf-8"],
    "Cache-Control": ["no-store"],
    ...(status === 503 && { "Retry-After": [RETRY_AFTER_S] }),
    ...more,
  };
  return { handler: "static_response", status_code: status, headers, body: `${text}\n` };
}

/** Caddy would expand a placeholder such as `{file.PATH}`, and drops one backslash before any brace. */
export function ownPage(status: number | string, { html }: RoutePage): Json {
  const page = plainPage(status, "", { "Content-Type": ["text/html; charset=utf-8"] });
  return { ...page, body: html.replaceAll(/\{|(?<=\\)\}/g, "\\$&") };
}

/** Goes before the forwarding. A stopped site answers here, and any other only names its page for `errorRoutes`. */
export function pageHandlers(isStopped: boolean, page: RoutePage | undefined): readonly object[] {
  if (!isStopped) return page ? [{ handler: "vars", page: page.id }] : [];
  const later = `${STOPPED} Please try again later.`;
  const routes = [
    { match: [READS], handle: [page ? ownPage(503, page) : plainPage(503, later)] },
    { handle: [plainPage(503, `${STOPPED} Nothing was saved: please send it again later.`)] },
  ];
  return [{ handler: "subroute", routes }];
}

/** For the proxy's own errors. An application's error is a response, and passes unchanged. */
export function errorRoutes(pages: readonly RoutePage[]): readonly object[] {
  const routes = [
    ...pages.map((page) => ({
      match: [{ ...READS, vars: { page: [page.id] } }],
      handle: [ownPage(ERROR_STATUS, page)],
    })),
    {
      match: [READS],
      handle: [plainPage(ERROR_STATUS, `${NO_ANSWER} Please try again in a moment.`)],
    },
    { handle: [plainPage(ERROR_STATUS, `${NO_ANSWER} ${MAYBE_SAVED}`)] },
  ];
  const isServerError = { vars_regexp: { [ERROR_STATUS]: { pattern: "^5" } } };
  return [{ match: [isServerError], handle: [{ handler: "subroute", routes }] }];
}
