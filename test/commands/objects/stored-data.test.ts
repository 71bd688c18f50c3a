import test from "ava";
import { skein } from "../../cli/run-in-process.ts";

const CREATED = { json: { ID: "new1" }, status: 201 };

for (const kind of ["secret", "config"] as const) {
  test(`${kind} create: sends a file, labels and the template driver`, async (t) => {
    const line = [kind, "create", "-l", "a=b", "-l", "c", "--template-driver", "golang", "k", "f"];
    const { code, stdout, daemon } = await skein(line, {
      routes: { [`POST /${kind}s/create`]: CREATED },
      files: { f: "hi" },
    });

    t.is(code, 0);
    t.is(stdout, "new1\n");
    t.deepEqual(daemon.requests[0]?.body, {
      Name: "k",
      Labels: { a: "b", c: "" },
      Data: "aGk=",
      Templating: { Name: "golang" },
    });
  });

  test(`${kind} create: reads stdin, and rejects empty input or a missing file`, async (t) => {
    const routes = { [`POST /${kind}s/create`]: CREATED };

    const piped = await skein([kind, "create", "k", "-"], { routes, input: "hi" });
    const empty = await skein([kind, "create", "k", "-"], { routes });
    const absent = await skein([kind, "create", "k", "/nope"], { routes });

    t.like(piped.daemon.requests[0]?.body, { Data: "aGk=" });
    t.is(empty.code, 1);
    t.is(empty.stderr, "error reading from STDIN: data is empty\n");
    t.is(absent.code, 1);
    // A secret's argument may be the secret itself.
    const start = kind === "secret" ? "cannot read the file" : "error reading from /nope";
    t.regex(absent.stderr, new RegExp(`^${start}.*: check that it exists`));
    t.deepEqual(empty.daemon.requests, []);
  });

  test(`${kind} rm: continues after a failure and exits with 1`, async (t) => {
    const { code, stdout, stderr, daemon } = await skein([kind, "rm", "a", "b"], {
      routes: {
        [`DELETE /${kind}s/a`]: { status: 400, message: `${kind} 'a' is in use` },
        [`DELETE /${kind}s/b`]: { text: "", status: 204 },
      },
    });

    t.is(code, 1);
    t.is(stdout, "b\n");
    t.is(stderr, `Error response from daemon: ${kind} 'a' is in use\n`);
    t.is(daemon.calls.length, 2);
  });
}

test("secret create: requires either a driver or a file", async (t) => {
  const routes = { "POST /secrets/create": CREATED };

  const withDriver = await skein(["secret", "create", "-d", "vault", "k"], { routes });
  const both = await skein(["secret", "create", "-d", "vault", "k", "f"], { routes });
  const neither = await skein(["secret", "create", "k"], { routes });

  t.deepEqual(withDriver.daemon.requests[0]?.body, {
    Name: "k",
    Labels: {},
    Driver: { Name: "vault" },
  });
  t.regex(both.stderr, /^When using secret driver secret data must be empty/);
  t.regex(neither.stderr, /^secret file is required/);
});

test("config ls: templates can select a label with .Label", async (t) => {
  const config = (name: string, labels: object): object => ({
    ID: name,
    CreatedAt: "2026-11-21T03:26:29Z",
    UpdatedAt: "2026-11-21T03:26:29Z",
    Spec: { Name: name, Labels: labels },
  });
  const routes = { "GET /configs": { json: [config("a", { "org.tier": "db" }), config("b", {})] } };
  const render = async (format: string): Promise<string> =>
    (await skein(["config", "ls", "--format", format], { routes })).stdout;

  t.is(await render('{{.Name}}={{.Label "org.tier"}}'), "a=db\nb=\n");
  t.is(
    await render('table {{.Name}}\t{{.Label "org.tier"}}'),
    "NAME      tier\na         db\nb         \n",
  );
  t.notRegex(await render("json"), /"Label"/);
});
