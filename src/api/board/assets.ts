import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import type { ServerResponse } from "node:http";
import { ApiError } from "../api-error.ts";

const TYPES: Readonly<Record<string, string>> = {
  html: "text/html",
  js: "text/javascript",
  css: "text/css",
};

/** Inline styles are allowed because the terminal generates its style sheet. */
const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; connect-src 'self'; " +
  "img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; " +
  "require-trusted-types-for 'script'";

export function writeSecurityHeaders(response: ServerResponse): void {
  response.setHeader("Content-Security-Policy", POLICY);
  response.setHeader("X-Content-Type-Options", "nosniff");
  // The page's address may contain a token.
  response.setHeader("Referrer-Policy", "strict-origin");
  response.setHeader("Cache-Control", "no-store");
}

export const PAGE = "index.html";

/** Returns the file that `path` refers to, or undefined for other routes. */
export function assetName(path: string): string | undefined {
  return /^\/board\/?$/.test(path) ? PAGE : /^\/board\/([\w-]+\.(?:js|css))$/.exec(path)?.[1];
}

export async function writeAsset(response: ServerResponse, name: string): Promise<void> {
  const isCompressed = /\bgzip\b/.test(String(response.req.headers["accept-encoding"]));
  const body = await readFile(new URL(isCompressed ? `${name}.gz` : name, folder())).catch(
    () => undefined,
  );
  if (!body) throw new ApiError(404, "page not found");
  response.writeHead(200, {
    "Content-Type": `${TYPES[name.split(".")[1] ?? ""] ?? ""}; charset=utf-8`,
    "Content-Length": body.length,
    ...(isCompressed && { "Content-Encoding": "gzip" }),
  });
  response.end(body);
}

/** Finds `build/board` from a bundle or from the compiler's output, which differ in depth. */
function folder(): URL {
  const candidates = [1, 2, 3].map(
    (depth) => new URL(`${"../".repeat(depth)}board/`, import.meta.url),
  );
  const found = candidates.find((url) => existsSync(new URL(PAGE, url)));
  if (found) return found;
  throw new ApiError(
    500,
    'The files of the board are missing: run "npm run build", or reinstall Skein',
  );
}
