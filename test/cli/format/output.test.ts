import test from "ava";
import { parse, parseAllDocuments } from "yaml";
import { renderYaml } from "../../../src/cli/format/yaml.ts";
import { node, service, task } from "../cluster.ts";
import { recorded, type FakeResponse } from "../recorded-daemon.ts";
import { InstantClock, skein } from "../run-in-process.ts";

const WEB = service();
const routes = {
  "GET /services": { json: [WEB] },
  "GET /services/service1": { json: WEB },
  "GET /secrets": { json: [WEB] },
  "GET /tasks": { json: [task(1, "running")] },
  "GET /nodes": { json: [node("n1")] },
  "GET /nodes/n1": { json: node("n1") },
  "GET /info": { json: recorded("info") },
};

async function print(line: string, options: { columns?: number } = {}): Promise<string> {
  return (await skein(line.split(" "), { routes, ...options })).stdout;
}

for (const line of ["service ls", "service ps web", "secret ls", "node inspect n1", "info"]) {
  test(`${line}: YAML and JSON have the same data`, async (t) => {
    const [json, yaml] = [await print(`${line} -o json`), await print(`${line} -o yaml`)];

    t.deepEqual(parse(yaml), JSON.parse(json));
    t.is(await print(`${line} --format yaml`), yaml);
  });
}

test("renderYaml: keeps ambiguous strings and 64-bit integers", (t) => {
  t.is(renderYaml(["no", "1.10", 2n ** 63n - 1n]), '- "no"\n- "1.10"\n- 9223372036854775807\n');
});

test("--output: cannot be combined with --format", async (t) => {
  t.like(await skein(["info", "-o", "json", "--format", "yaml"]), { code: 125 });
});

test("JSON listings: relative times come with timestamps", async (t) => {
  t.like(JSON.parse(await print("service ps web -o json")), [{ StateTime: WEB.CreatedAt }]);
  t.like(JSON.parse(await print("secret ls -o json")), [{ CreatedTime: WEB.CreatedAt }]);
});

for (const line of ["service ls", "service ps web", "node ls"]) {
  test(`${line}: fits narrow terminals without losing a value`, async (t) => {
    const values = (await print(line)).split("\n")[1]!.split(/ {2,}/);
    for (const columns of [40, 50, 60, 79]) {
      const text = await print(line, { columns });

      t.true(
        text.split("\n").every(({ length }) => length <= columns),
        text,
      );
      t.true(
        values.every((value) => text.includes(value)),
        text,
      );
    }
  });
}

test("--watch: prints only changes, survives an outage and ends on Ctrl-C", async (t) => {
  const clock = new InstantClock();
  const down = { status: 503, message: "no leader" };
  const responses = [{ json: [] }, { json: [] }, down, down];
  const list = (): FakeResponse => responses[clock.elapsedMs / 1000] ?? { json: [WEB] };
  const { code, stdout, stderr } = await skein(["service", "ls", "--watch", "-o", "yaml"], {
    routes: { ...routes, "GET /services": list },
    clock,
    interruptAfterMs: 8000,
  });

  t.is(code, 130);
  t.deepEqual(
    parseAllDocuments(stdout).map((each) => (each.toJS() as unknown[]).length),
    [0, 1],
  );
  t.is(stderr, "Error response from daemon: no leader\n");
});

test("--watch: fails if the first run fails", async (t) => {
  t.like(await skein(["service", "ps", "-w", "nope"], { routes }), { code: 1 });
});
