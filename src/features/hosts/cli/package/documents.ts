// Users keep their own files in a checkout, such as a recipe's token, so no folder is packaged as a whole.

import { posix } from "node:path";

const RECIPE_SCRIPTS = {
  cloudflare: "update.sh",
  hetzner: "assign.sh",
  keepalived: "run.sh",
  nsupdate: "update.sh",
};

/** `files` in package.json has the same list. */
export const RECIPE_FILES = Object.entries(RECIPE_SCRIPTS).flatMap(([recipe, script]) =>
  ["Dockerfile", "compose.yaml", script].map((name) => `deploy/entry/${recipe}/${name}`),
);

/** Returns the manual's index and picture, and the files in `docs` to which links lead from the index. */
export function manualFiles(read: (path: string) => string): readonly string[] {
  const paths = new Set(["docs/README.md", "docs/operate/board.png"]);
  for (const page of paths) {
    if (!page.endsWith(".md")) continue;
    for (const [, link = ""] of read(page).matchAll(/\]\(([\w./-]+\.(?:md|png|json))[#)]/g)) {
      const path = posix.join(posix.dirname(page), link);
      if (path.startsWith("docs/")) paths.add(path);
    }
  }
  return [...paths].sort();
}
