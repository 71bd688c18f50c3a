import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { isRecord } from "../../../src/base/object/is-record.ts";
import {
  DIRECTORY,
  FILE_RULES,
  SYNTAX,
  type Sample,
} from "../../features/compose/core/project/samples.ts";
import { composeConfig, HOME } from "../../features/compose/core/project/support.ts";
import { testNeeding } from "../../support/requirements.ts";
import { dockerPlugin } from "../rig/conda.ts";
import { run } from "../rig/shell.ts";

/** Docker's JSON has some empty values that its YAML omits, and omits others. It also drops `x-` keys. */
function withoutEmpty(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutEmpty);
  if (!isRecord(value)) return value;
  const entries = Object.entries(value).flatMap(([key, each]): [string, unknown][] => {
    if (key === "environment") return [[key, each]];
    if (key === "networks" && isRecord(each)) {
      return [[key, Object.entries(each).sort().map(withoutEmpty)]];
    }
    const kept = withoutEmpty(each);
    const isEmpty = kept === null || JSON.stringify(kept) === "{}";
    return isEmpty || key.startsWith("x-") ? [] : [[key, kept]];
  });
  return Object.fromEntries(entries);
}

// Debian's Compose is too old for some keys. The download goes into the rig's cache, which root owns.
const test = testNeeding("root", "micromamba");
const SAMPLES: Readonly<Record<string, Sample>> = { ...FILE_RULES, ...SYNTAX };

for (const [title, sample] of Object.entries(SAMPLES)) {
  test.serial(`compose config: agrees with docker compose config: ${title}`, async (t) => {
    const parent = await mkdtemp(join(tmpdir(), "compose-"));
    t.teardown(() => rm(parent, { recursive: true }));
    const root = join(parent, DIRECTORY);
    for (const [path, text] of Object.entries(sample.files)) {
      await mkdir(dirname(join(root, path)), { recursive: true });
      await writeFile(join(root, path), text);
    }
    const variables = Object.entries({ HOME, ...sample.env }).map((pair) => pair.join("="));
    const program = ["env", "-i", ...variables, await dockerPlugin("docker-compose")];

    const docker = await run([...program, ...(sample.flags ?? []), "config", "--format", "json"], {
      cwd: join(root, sample.cwd ?? ""),
    });
    const { code, stdout, stderr } = await composeConfig(sample, root);

    t.is(code, 0, stderr);
    t.deepEqual(withoutEmpty(JSON.parse(stdout)), withoutEmpty(JSON.parse(docker)));
  });
}
