import test from "ava";
import {
  readProject,
  readProjectOrName,
} from "../../../../../src/features/compose/cli/files/read-project.ts";
import { inProcessCli } from "../../../../cli/run-in-process.ts";
import { composeConfig, runOptions, translate } from "./support.ts";

const cliWith = (text: string): ReturnType<typeof inProcessCli> =>
  inProcessCli(runOptions({ files: { "compose.yaml": text, "bad.env": 'A="' } }, "/shop"));

const project = (fields: string, rest = ""): string => `services:
  db: {image: db}
  db.admin: {image: admin, ${fields}}
  web: {image: web, links: [db.admin]}
${rest}`;

for (const [fields, rest] of [
  ["env_file: gone.env"],
  ["env_file: bad.env"],
  ["label_file: gone"],
  ["cpuset: '0'"],
  ["entrypoint: []"],
  ["ipc: 'service:db'"],
  ["network_mode: 'container:x'"],
  ["networks: {default: {priority: 1}}"],
  ["pre_start: [{command: a, per_replica: true}]"],
  ["models: [llm]", "models: {llm: {model: a}}"],
] as const) {
  test(`readProject: ${fields} blocks only commands that deploy its service`, async (t) => {
    const cli = cliWith(project(fields, rest));
    const refusal = { message: /compose.yaml:3:\d+: services\.db\.admin\./ };

    t.true((await readProject(cli, {}, ["db"])).model.services.has("db.admin"));
    await t.notThrowsAsync(readProject(cli, { noDeps: true }, ["web"]));
    await t.notThrowsAsync(readProjectOrName(cli, {}, "down", []));
    await t.notThrowsAsync(readProjectOrName(cli, {}, "stop", ["db.admin"]));
    await t.throwsAsync(readProject(cli, {}), refusal);
    await t.throwsAsync(readProject(cli, {}, ["web"]), refusal);
    await t.throwsAsync(readProject(cli, {}, ["db.admin"]), refusal);
  });
}

test("readProject: an invalid key of another service, or an unsupported one of a network, blocks a deployment", async (t) => {
  const network = "networks: {default: {ipam: {config: [{aux_addresses: {a: 192.0.2.1}}]}}}";

  await t.throwsAsync(readProject(cliWith(project("imag: a")), {}, ["db"]), {
    message: /imag: is not a valid key/,
  });
  await t.throwsAsync(readProject(cliWith(project("init: true", network)), {}, ["db"]), {
    message: /aux_addresses: is not supported/,
  });
});

test("readProject: a secret without its source is left out unless a deployed service uses it", async (t) => {
  const secrets = "secrets: {a: {file: gone}, b: {environment: UNSET}, c: {environment: HOME}}";
  const cli = cliWith(project("secrets: [a, b, c]", secrets));
  const secretsFor = async (target: string): Promise<readonly string[]> => [
    ...(await readProject(cli, {}, [target])).model.secrets.keys(),
  ];

  t.deepEqual(await secretsFor("db"), ["c"]);
  t.deepEqual(await secretsFor("web"), ["a", "b", "c"]);
});

const INCLUDING = {
  "compose.yaml": "include: [db/compose.yaml, {path: mail.yaml, env_file: mail.env}]",
  ".env": "SHARED=outer",
  "db/.env": "PASSWORD=hush\nSHARED=inner\nTOKEN=built",
  "db/compose.yaml": `services: {db: {build: {secrets: [token]}, secrets: [db], configs: [shared]}}
secrets: {db: {environment: PASSWORD}, token: {environment: TOKEN}}
configs: {shared: {environment: SHARED}}`,
  "mail.env": "PASSWORD=other",
  "mail.yaml":
    "{services: {mail: {image: a, secrets: [mail]}}, secrets: {mail: {environment: PASSWORD}}}",
};

test("readProject: secrets and configs take the variables of the included project that defines them", async (t) => {
  const { project: read } = await translate(INCLUDING["compose.yaml"], INCLUDING);

  const { secrets, configs } = read.model;
  const texts = [secrets.get("db"), secrets.get("mail"), configs.get("shared")].map((each) =>
    new TextDecoder().decode(each?.data),
  );
  t.deepEqual(texts, ["hush", "other", "outer"]);
  t.is(read.model.buildSecrets.get("token")?.content, "built");
});

test("compose config: prints the name of an included secret's variable, but not its value", async (t) => {
  const { code, stdout, stderr } = await composeConfig({ files: INCLUDING });

  t.is(code, 0, stderr);
  t.like(JSON.parse(stdout), { secrets: { db: { environment: "PASSWORD" } } });
  t.notRegex(stdout, /hush|built/);
});
