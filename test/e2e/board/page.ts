import type { ExecutionContext } from "ava";
import type { Page } from "playwright-core";
import { DESKTOP, PHONE, accessibilityFindings } from "../skein/browser.ts";

export function see(page: Page, selector: string, hasText: string | RegExp): Promise<void> {
  return page.locator(selector, { hasText }).first().waitFor();
}

/** Returns a list that collects the page's failed requests. Leaving a view aborts its own, which is no failure. */
export function failedRequests(page: Page): readonly string[] {
  const failures: string[] = [];
  page.on("response", (response) => {
    if (!response.ok()) failures.push(`${response.status()} ${response.url()}`);
  });
  page.on("requestfailed", (request) => {
    const reason = request.failure()?.errorText ?? "";
    if (reason !== "net::ERR_ABORTED") failures.push(`${reason} ${request.url()}`);
  });
  return failures;
}

/** Checks the current view on a phone at night and on a desktop. */
export async function audit({
  t,
  page,
}: {
  readonly t: ExecutionContext;
  readonly page: Page;
}): Promise<void> {
  for (const [viewport, colorScheme] of [
    [PHONE, "dark"],
    [DESKTOP, "light"],
  ] as const) {
    await page.setViewportSize(viewport);
    await page.emulateMedia({ colorScheme });
    t.deepEqual(await accessibilityFindings(page), []);
    t.true(
      (await page.evaluate<number>("document.body.scrollWidth")) <= viewport.width,
      page.url(),
    );
  }
  t.is(await page.locator("img").count(), 0);
}
