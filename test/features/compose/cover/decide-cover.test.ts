import test from "ava";
import { readProject } from "../../../../src/features/compose/cli/files/read-project.ts";
import { wantedSpecs } from "../../../../src/features/compose/cli/project/changed-sources.ts";
import { decideCover } from "../../../../src/features/compose/core/cover/decide-cover.ts";
import { serviceLabelsOf } from "../../../../src/features/compose/core/up/service-labels.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { inProcessCli } from "../../../cli/run-in-process.ts";
import { composeConfig } from "../core/project/support.ts";

const LINE = "x-skein: {standby: auto}";
const fileOf = (top: string, services: string): string =>
  `${top}\nvolumes: {aa: {}, bb: {}}\nservices: {${services}}`;
const A = "image: db, volumes: ['aa:/data']";
const B = "image: db, volumes: ['bb:/data']";
const READER = "image: web, volumes: ['aa:/data:ro']";

for (const [title, top, services, covered, omitted] of [
  ["every writer", LINE, `a: {${A}}, b: {${A}}, c: {${READER}}, d: {image: web}`, "a b", /^$/],
  [
    "the other writers of a service's volume",
    "",
    `a: {${A}, ${LINE}}, b: {${A}}, c: {${B}}`,
    "a b",
    /^$/,
  ],
  [
    "the reader of a job's files",
    LINE,
    `a: {${A}, deploy: {mode: replicated-job}}, b: {${READER}}`,
    "a b",
    /^$/,
  ],
  ["a queue and a cache with one image", LINE, `queue: {${A}}, cache: {${B}}`, "queue cache", /^$/],
  [
    "no service that opts out",
    LINE,
    `a: {${A}, x-skein: {standby: off}}, b: {${B}}`,
    "b",
    /a has standby: off/,
  ],
  [
    "no service with standby: false",
    LINE,
    `a: {${A}, x-skein: {standby: false}}, b: {${B}}`,
    "b",
    /a has standby: off/,
  ],
  ["nothing with standby: false", "x-skein: {standby: false}", `a: {${A}}`, "", /^$/],
  ["no numbered members", LINE, `db1: {${A}}, db2: {${B}}`, "", /db1 seems to replicate with db2/],
  ["no replica", LINE, `a: {${A}}, b: {${B}, command: --replicaof a}`, "", /seems to replicate/],
  ["a member that asks itself", LINE, `db1: {${A}, ${LINE}}, db2: {${B}}`, "db1", /db2 seems/],
  [
    "no overlapping writer",
    LINE,
    `a: {${A}, deploy: {update_config: {order: start-first}}}`,
    "",
    /start-first/,
  ],
  [
    "only the aliases of an anchor",
    "x-skein: &s {standby: auto}",
    `a: {${A}, x-skein: *s}, b: {${B}}`,
    "a",
    /^$/,
  ],
] as const) {
  test(`cover: the line covers ${title}`, async (t) => {
    const cli = inProcessCli({
      files: { "/shop/compose.yaml": fileOf(top, services) },
      folder: "/shop",
    });
    const project = await readProject(cli, {});
    const { model } = project;
    const specs = wantedSpecs(cli, project);

    const { labels, omissions } = decideCover({
      model,
      specs,
      existing: new Set(),
      covered: new Set(),
      withFiles: new Set(),
      obstacles: new Map(),
    });

    const keys = [...model.services].flatMap(([key, each]) =>
      LABELS.standby.isSet({ ...labels.get(key), ...serviceLabelsOf(each) }) ? key : [],
    );
    t.deepEqual(keys.sort(), covered.split(" ").filter(Boolean).sort());
    t.regex(omissions.map(({ reason }) => reason).join(), omitted);
  });
}

for (const [top, service, code, message] of [
  ["x-skein: {standby: always}", A, 1, /x-skein.standby: .*auto/],
  ["x-skein: {standby: false, history: 1w}", A, 0, /^$/],
  ["x-skien: {standby: auto}", A, 0, /x-skien.* did you mean x-skein/],
  ["x-skein: {standby:auto}", A, 0, /did you mean standby: auto/],
  ["x-skin: {colour: red}", A, 0, /^$/],
  ["x-skein: {stanby: auto}", A, 0, /did you mean standby/],
  ["", `image: db, ${LINE}`, 0, /^$/],
  ["", `image: db, volumes: ['./data:/data'], ${LINE}`, 0, /^$/],
] as const) {
  test(`cover: config exits with ${code} for ${top || service}`, async (t) => {
    const outcome = await composeConfig({
      files: { "compose.yaml": fileOf(top, `db: {${service}}`) },
    });
    t.regex(outcome.stderr, message);
    t.is(outcome.code, code);
  });
}
