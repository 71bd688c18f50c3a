import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, readdirSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import test, { type ExecutionContext } from "ava";
import { RECIPE_FILES } from "../../../src/features/hosts/cli/package/documents.ts";
import { scratchDirectory } from "../../worker/engine/volumes/changing-tree.ts";

const PRIVATE_FILES = [
  ...[
    "cloudflare/token.txt",
    "nsupdate/key.conf",
    "hetzner/.env",
    "hetzner/compose.override.yaml",
  ].map((path) => `deploy/entry/${path}`),
  "deploy/example/password",
  "docs/backup.key",
];
const LIST_FILES = `const { prefixFiles } = await import("./build/src/features/hosts/cli/package/installation.js");
  console.log([...prefixFiles({ licenses: "", help: {} }, "x64").keys()].join("\\n"))`;

async function usedCheckout(t: ExecutionContext): Promise<string> {
  const root = await scratchDirectory(t);
  for (const path of ["deploy", "docs", "SECURITY.md", "CHANGELOG.md"])
    cpSync(path, join(root, path), { recursive: true });
  // Some versions of npm run `prepare` despite --ignore-scripts.
  const manifest = JSON.parse(readFileSync("package.json", "utf8")) as object;
  writeFileSync(join(root, "package.json"), JSON.stringify({ ...manifest, scripts: {} }));
  for (const path of PRIVATE_FILES) writeFileSync(join(root, path), "secret");
  return root;
}

/** Fails the tests if a new page or recipe is not packaged. */
function ownFiles(): readonly string[] {
  return ["deploy/entry", "deploy/github", "docs"]
    .flatMap((folder) =>
      readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) => join(folder, name)),
    )
    .filter((path) => statSync(path).isFile() && !/\/(\.|token\.txt$|key\.conf$)/.test(path))
    .sort();
}

test("hosts' package: has the manual and the recipes, and no file that a user has added", async (t) => {
  const cwd = await usedCheckout(t);
  writeFileSync(join(cwd, "docs/passwords.md"), "secret");
  for (const name of ["build", "node_modules"]) symlinkSync(resolve(name), join(cwd, name));

  const args = ["--preserve-symlinks", "--input-type=module", "--eval", LIST_FILES];
  const listing = execFileSync(process.execPath, args, { cwd, encoding: "utf8" });

  t.deepEqual(listing.match(/(?<=^share\/doc\/skein\/).+\/.+/gm)?.sort(), ownFiles());
});

test("npm package: has the same files, and no token either", async (t) => {
  const cwd = await usedCheckout(t);

  const output = execFileSync("npm", ["pack", "--dry-run", "--json", "--offline"], {
    cwd,
    encoding: "utf8",
  });

  t.deepEqual(
    PRIVATE_FILES.filter((path) => output.includes(`"${path}"`)),
    [],
  );
  t.deepEqual(
    [...RECIPE_FILES, ...ownFiles()].filter((path) => !output.includes(`"${path}"`)),
    [],
  );
});
