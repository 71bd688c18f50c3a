import { copyFile, mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { temporaryFolder } from "../../node/state-backup/support.ts";
import { rigTests } from "../rig/guard.ts";
import { run } from "../rig/shell.ts";
import { CADDY_IMAGES, caddyProgram, copyImage } from "./caddy-image.ts";
import { echo } from "./client.ts";
import { LocalCaddy } from "./local-caddy.ts";

const rigTest = await rigTests();

rigTest(
  "caddy: the hosted workflows ask for the default image, whose layers yield the program",
  async (t) => {
    const [source, cwd] = [temporaryFolder(t), temporaryFolder(t)];
    const program = await caddyProgram("current", source);
    await mkdir(join(source, "usr/bin"), { recursive: true });
    await copyFile(program, join(source, "usr/bin/caddy"));
    const layers =
      "mkdir etc; tar -cf 1.tar etc; tar -cf 2.tar usr; tar -cf 3.tar --no-recursion usr";
    await run(["sh", "-ec", layers], { cwd: source });

    await copyImage(
      `tarball:${[1, 2, 3].map((each) => join(source, `${each}.tar`)).join(":")}`,
      cwd,
    );

    t.is(await run([join(cwd, "usr/bin/caddy"), "version"]), await run([program, "version"]));
    const manifest = await run(["tar", "-xOf", "image.tar", "manifest.json"], { cwd });
    t.true(manifest.includes(`"RepoTags":["${CADDY_IMAGES.current}"]`));
    t.regex(await readFile(".github/workflows/in-debian.yml", "utf8"), /^ +PULL_CADDY: "1"$/m);
  },
);

rigTest(
  "caddy: the tests' current release drops headers with an underscore, as the default image does",
  async (t) => {
    using caddy = new LocalCaddy();
    const folder = temporaryFolder(t);
    await caddy.start(await caddyProgram("current", folder), folder);

    const { headers } = await echo({
      ...caddy.target,
      path: "/echo",
      headers: { api_key: "1", "api-id": "2" },
    });

    t.deepEqual([headers["api_key"], headers["api-id"]], [undefined, "2"]);
  },
);
