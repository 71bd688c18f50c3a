/** What a visitor gets from a page, with its letter in a node's report. */
export const PAGES = {
  ok: "o",
  /** Such as a login's 401, or a redirect to elsewhere. */
  answer: "a",
  missing: "m",
  error: "e",
  loop: "l",
  /** 502 to 504, which a slow start also causes. */
  unavailable: "u",
  silent: "s",
} as const;
export type Page = keyof typeof PAGES;

/** The status of a page request whose redirects do not end. */
export const LOOP_STATUS = 508;

export const PAGE_TEXTS: Readonly<Record<Page, string>> = {
  ok: "works",
  answer: "answers",
  missing: "answers 400 or 404",
  error: "answers with a server error",
  loop: "redirects without end",
  unavailable: "answers 502, 503 or 504",
  silent: "does not answer",
};

export function pageOf(status: number | undefined): Page {
  if (status === undefined) return "silent";
  if (status === LOOP_STATUS) return "loop";
  if (status >= 502 && status <= 504) return "unavailable";
  if (status >= 500 && status !== 501) return "error";
  if (status === 400 || status === 404) return "missing";
  return status >= 200 && status < 300 ? "ok" : "answer";
}

/** A letter of a newer node counts as an answer. */
export function pageOfLetter(letter: string): Page {
  return (Object.keys(PAGES) as Page[]).find((page) => PAGES[page] === letter) ?? "answer"; // The keys of the table.
}

export function pageWorks(page: string | undefined): boolean {
  return page === "ok" || page === "answer" || page === "missing";
}

/** True if a working page fails now, or one that had the status 2xx is missing. */
export function isWorse(before: string | undefined, now: Page): boolean {
  return pageWorks(now) ? before === "ok" && now === "missing" : pageWorks(before);
}

export function mayBeStarting(page: Page): boolean {
  return page === "unavailable" || page === "silent";
}
