import test from "ava";
import {
  readProject,
  readProjectName,
} from "../../../../../src/features/compose/cli/files/read-project.ts";
import { inProcessCli, skein } from "../../../../cli/run-in-process.ts";
import { FILE_RULES, SYNTAX, web, type Sample } from "./samples.ts";
import { composeConfig, runOptions, translate } from "./support.ts";

for (const [title, { tag, name = "myshop_1", ...sample }] of Object.entries(FILE_RULES)) {
  test(`compose config: ${title}`, async (t) => {
    const { code, stdout, stderr } = await composeConfig(sample);

    t.is(code, 0, stderr);
    t.like(JSON.parse(stdout), { name, services: { web: { image: `web:${tag}` } } });
  });
}

for (const [title, sample] of Object.entries<Sample>(SYNTAX)) {
  test(`compose config: its YAML output is the same project: ${title}`, async (t) => {
    const first = await skein(["compose", "config"], runOptions(sample));

    const second = await skein(["compose", "config", "-f", "-"], {
      ...runOptions(sample),
      input: first.stdout,
    });

    t.is(first.code, 0, first.stderr);
    t.is(second.stdout, first.stdout);
  });
}

test("compose config: --quiet, --services and --images print less", async (t) => {
  const options = runOptions({ files: { "compose.yaml": web("", "  app: {build: .}") } }, "/shop");
  const output = async (flag: string) => (await skein(["compose", "config", flag], options)).stdout;

  t.is(await output("-q"), "");
  t.is(await output("--services"), "web\napp\n");
  t.is(await output("--images"), "web\nshop-app\n");
});

test("readProject: paths and variables of included and extended files are their own", async (t) => {
  const { project, spec } = await translate(
    SYNTAX.include.files["compose.yaml"]!,
    SYNTAX.include.files,
  );

  t.like(project.model.services.get("db"), {
    build: { context: "./db" },
    volumes: [{ source: "./seed.sql", at: { file: "db/base.yaml" } }],
    user: "overridden",
  });
  t.deepEqual(spec("db").TaskTemplate.ContainerSpec?.Env, ["A=parent", "B=child", "C=c"]);
  t.is(project.model.services.get("cache")?.volumes?.[0]?.source, "./cache/data");
});

test("readProject: an escaped quote before # does not end a value of an env_file", async (t) => {
  const { spec } = await translate(web("env_file: a"), { a: "A='a\\'#b'#c\nB='C:\\d\\' # e" });

  t.deepEqual(spec().TaskTemplate.ContainerSpec?.Env, ["A=a'#b", "B=C:\\d\\"]);
});

test("readProject: warns where Compose changes a value, without quoting it", async (t) => {
  const { stderr } = await translate(web('environment: {PIN: 0123}, command: "a && b"'));

  t.regex(stderr, /2:\d+: services.web.environment.PIN: is read as a number .* put it in quotes/);
  t.regex(stderr, /services.web.command: ends at "&".* write sh -c/);
  t.notRegex(stderr, /123|83/);
});

test("readProject: a service named on the command line enables its profiles", async (t) => {
  const text = web(
    "profiles: [a]",
    "  db: {image: db, profiles: [a]}\n  other: {image: b, profiles: [b]}",
  );
  const cli = inProcessCli(runOptions({ files: { "compose.yaml": text } }));

  const { model } = await readProject(cli, {}, ["web"]);

  t.deepEqual([...model.services.keys()], ["web", "db"]);
});

test("readProjectName: needs no valid services, and with a given name no file", async (t) => {
  const files = { "compose.yaml": "name: a\nservices: {web: {image: '${TAG:?}', imge: b}}" };

  t.is(await readProjectName(inProcessCli(runOptions({ files })), {}), "a");
  t.is(await readProjectName(inProcessCli({ env: { COMPOSE_PROJECT_NAME: "b" } }), {}), "b");
});

const file = (text: string): Sample => ({ files: { "compose.yaml": text } });

const MISTAKES: Readonly<Record<string, readonly [Sample, RegExp]>> = {
  "no file": [{ files: {} }, /no Compose file found .* --file/],
  "a missing --file": [
    { files: {}, flags: ["-f", "a.yaml"] },
    /cannot read the Compose file a.yaml/,
  ],
  "an invalid project name": [{ ...file(web()), flags: ["-p", "A.b"] }, /"A.b": use lowercase/],
  "a name that needs a variable": [file(`name: \${N:?}\n${web()}`), /1:7: .*required variable N/],
  "a name without Latin letters": [file(`name: 店\n${web()}`), /from "店": set --project-name/],
  "a service name that begins with _": [file("services: {_b: {image: b}}"), /begin with a letter/],
  "a list for a file": [file("- web"), /compose.yaml:1:1: is not a Compose file/],
  "an empty file": [file(""), /services: is empty: define/],
  "only disabled services": [file(web("profiles: [a]")), /is empty: enable a profile/],
  "no image": [
    file("services: {web: {user: a}}"),
    /1:17: services.web: has no image: set image or build/,
  ],
  "an empty service": [file("services: {web: }"), /services.web: must be a map/],
  "a misspelled key": [file(web("mem_limt: 1g")), /2:21: .*did you mean mem_limit/],
  "a file that includes itself": [file("include: [compose.yaml]"), /1:11: include: more than 256/],
  "a missing included file": [file("include: [a.yaml]"), /1:11: include: cannot read .* a.yaml/],
  "an include without a path": [file("include: [{env_file: a}]"), /include: has no path/],
  "a service that extends itself": [file(web("extends: web")), /2:30: .*extends itself/],
  "an undefined base": [file(web("extends: db")), /service "db" is not defined in this file/],
  "a missing env_file": [file(web("env_file: a")), /2:31: services.web.env_file: cannot read a/],
  "an invalid env_file": [
    { files: { "compose.yaml": web("env_file: a"), a: 'A=1\nB="hunter2' } },
    /env_file: a: line 2: the value begins with ", which is never closed\n$/,
  ],
  "an invalid port": [
    file(web("ports: ['80:eighty']")),
    /ports.0: "80:eighty" is not a valid port/,
  ],
  "an open quote": [file(web(`command: "a 'b"`)), /command: the quote ' is never closed/],
  "a limit that managers reject": [
    file(web("mem_limit: 512")),
    /2:21: services.web.mem_limit: .*4MiB/,
  ],
};

for (const [title, [sample, message]] of Object.entries(MISTAKES)) {
  test(`compose config: explains ${title}`, async (t) => {
    const { code, stdout, stderr } = await composeConfig(sample);

    t.deepEqual([code, stdout], [1, ""]);
    t.regex(stderr, message);
  });
}
