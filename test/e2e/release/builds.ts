import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { CACHE, cached } from "../rig/cache.ts";
import { attempt, run } from "../rig/shell.ts";
import { BUILD_TIMEOUT } from "./fresh-root.ts";

/** Links the dependencies if they are unchanged. */
const DEPENDENCIES = `{ cmp package-lock.json "$CHECKOUT/package-lock.json" && cp -al "$CHECKOUT/node_modules/." node_modules; } ||
  npm ci --ignore-scripts --prefer-offline --no-audit`;

/** Builds only the programs, with the release's own bundler. `tools` are the scripts that it runs. */
function programsScript(...tools: readonly string[]): string {
  return `${DEPENDENCIES}
    npx esbuild tools/bundle.ts ${tools.join(" ")} --bundle --packages=external --platform=node --format=esm --outdir=build/tools
    mkdir build/bin; node build/tools/bundle.js`;
}

/** Only packages need the record that the later bundlers have a tool write. */
const WITHOUT_RECORD = `mkdir -p build/tools/release; touch build/tools/release/build-record.js; ${programsScript()}`;

/** The released commits and their build commands, which check no types. */
const RELEASES = {
  "1659a7a": ["1659a7a9120730c910fdd109610da2810bc8b16e", "npm ci; npx tsc --noCheck"],
  "9667c15": [
    "9667c15dea1cf0497a1b592cf014d84711bad786",
    "npm ci --ignore-scripts; npx tsc --noCheck; npm run bundle",
  ],
  "25dc23c": ["25dc23c8793f67680b1a7efa782e418cdaa23e8c", programsScript()],
  eae472f5: [
    "eae472f5aeab8822b012bff821d2ec69e5268c61",
    programsScript("tools/release/warm-up.ts"),
  ],
  fc10e2b0: ["fc10e2b075d3c635adeef74d458cefb37a209c77", WITHOUT_RECORD],
  bfc91230: ["bfc91230741a45bdd339d86db43829f867a01221", WITHOUT_RECORD],
  ebea0f44: ["ebea0f442e2d4f893ae0f020071ec355d0f79f92", WITHOUT_RECORD],
} as const;
export type Release = keyof typeof RELEASES;
export const RELEASED = Object.keys(RELEASES) as readonly Release[];
export const LAST_RELEASE = "ebea0f44" satisfies Release;

/** Commit under test. Uncommitted changes are not packaged. */
export function testedCommit(): Promise<string> {
  return run(["git", "rev-parse", "--short=8", process.env["RELEASE_COMMIT"] ?? "HEAD"]);
}

/** Returns a clean clone of the tested commit with its packages in `dist/`. */
export async function releaseClone(): Promise<string> {
  // `npm pack` comes first, to show that it needs no other step.
  return builtClone(
    await testedCommit(),
    "mkdir dist; npm pack --pack-destination dist; npm run release -- x64 arm64",
  );
}

export async function releaseFile(suffix: string): Promise<string> {
  const dist = join(await releaseClone(), "dist");
  const name = readdirSync(dist).find((each) => each.endsWith(suffix));
  if (name === undefined) throw new Error(`No file in ${dist} ends in ${suffix}`);
  return join(dist, name);
}

export function releasedClone(release: Release): Promise<string> {
  const [commit, script] = RELEASES[release];
  return builtClone(commit, script);
}

/** Builds the package of the release's own tests, which lacks restic. */
const TEST_PACKAGE = `npm run build; mkdir dist
  cp "$(node -e 'import("./build/test/e2e/release/current-package.js").then((each) => each.currentPackage()).then(console.log)')" dist`;

/** These write the Debian package into `dist`. */
const PACKAGE_SCRIPTS = {
  "25dc23c": `npm run release -- ${process.arch}`,
  bfc91230: TEST_PACKAGE,
  ebea0f44: TEST_PACKAGE,
};

/** Returns `dist` in a built clone of a release, with the Debian package as that release builds it. */
export async function releasedPackages(release: keyof typeof PACKAGE_SCRIPTS): Promise<string> {
  const [commit] = RELEASES[release];
  const script = `${DEPENDENCIES}; rm -rf node_modules/.cache; ${PACKAGE_SCRIPTS[release]}`;
  return join(await builtClone(commit, script, `${cloneOf(commit)}-packages`), "dist");
}

interface UpgradeSource {
  /** Undefined if the checkout lacks the commit. The current build then takes its place. */
  readonly release: Release | undefined;
  /** For the titles of tests. */
  readonly name: string;
  /** Returns the folder that contains `build/bin`. */
  readonly build: () => Promise<string>;
}

/** Returns the release from which a test upgrades: by default the last one, or `UPGRADE_FROM`. */
export async function upgradeSource(): Promise<UpgradeSource> {
  const name = process.env["UPGRADE_FROM"] ?? LAST_RELEASE;
  const release = RELEASED.find((each) => each === name);
  if (release === undefined) throw new Error(`${name} is not one of ${RELEASED.join(", ")}`);
  if (await isAvailable(release)) return { release, name, build: () => releasedClone(release) };
  return {
    release: undefined,
    name: `this build, because the checkout has no commit ${release}`,
    build: () => Promise.resolve("."),
  };
}

/** False for an unpacked archive, and for a shallow clone that cannot reach its origin. */
async function isAvailable(release: Release): Promise<boolean> {
  const [commit] = RELEASES[release];
  if (existsSync(cloneOf(commit))) return true;
  const script = 'git cat-file -e "$1" || git fetch --no-tags --depth=1 origin "$1"';
  const options = { env: { GIT_TERMINAL_PROMPT: "0" } };
  return (
    existsSync(".git") && (await attempt(["sh", "-c", script, "sh", commit], options)).code === 0
  );
}

function cloneOf(commit: string): string {
  return join(CACHE, `skein-${commit.slice(0, 8)}`);
}

/** Runs `script` in a clone at `commit`, and caches the result. */
function builtClone(commit: string, script: string, clone = cloneOf(commit)): Promise<string> {
  return cached(clone, async (draft) => {
    // Unlike `git clone`, this also finds a commit that a shallow clone has fetched.
    const hash = await run(["git", "rev-parse", commit]);
    await run(["git", "init", draft]);
    await run(["git", "-C", draft, "fetch", "--update-shallow", process.cwd(), hash]);
    await run(["sh", "-ec", `git checkout -B tested ${commit}; ${script}`], {
      cwd: draft,
      env: { CHECKOUT: process.cwd() },
      ...BUILD_TIMEOUT,
    });
    return ".";
  });
}
