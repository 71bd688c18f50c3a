import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { testNeeding } from "../support/requirements.ts";

const COMMIT = "git -c user.name=a -c user.email=a@example.invalid commit -q --allow-empty -m a";

testNeeding("git")(
  "prepare: only a link keeps a build, and only that of the present sources",
  (t) => {
    const cwd = mkdtempSync(join(tmpdir(), "skein-prepare-"));
    t.teardown(() => rmSync(cwd, { recursive: true }));
    const env = { PATH: process.env["PATH"], NODE: process.execPath, TOOLS: resolve("tools") };
    const sh = (script: string): string =>
      execFileSync("sh", ["-ec", script], { cwd, env, encoding: "utf8" });
    const builds = (command: string): boolean =>
      sh(`npm_command=${command} "$NODE" "$TOOLS/prepare.mjs" 2>&1`).includes("built");
    sh(`mkdir -p tools build node_modules/typescript; echo build > .gitignore
    echo 'console.log("built")' > tools/build.mjs; git init -q; git add .; ${COMMIT}
    printf %s "$(git rev-parse HEAD)" > build/.commit`);

    t.false(builds("link"));
    t.true(builds("pack"));
    sh("touch new.ts");
    t.true(builds("link"));
    sh(`rm new.ts; ${COMMIT}`);
    t.true(builds("link"));
  },
);
