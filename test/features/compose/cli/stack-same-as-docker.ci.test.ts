import { readdirSync, readFileSync } from "node:fs";
import test from "ava";
import type { ReceivedRequest, Routes } from "../../../cli/recorded-daemon.ts";
import { skein } from "../../../cli/run-in-process.ts";

interface Post {
  readonly path: string;
  readonly body: Readonly<Record<string, unknown>>;
}

/** Requests recorded from Docker CLI 28.2 deploying `files` as the stack "zz". */
interface Recording {
  readonly files: readonly string[];
  readonly posts: readonly Post[];
}

const FOLDER = "test/features/compose/stacks";
/** Working directory during the recording. Bind mount paths are resolved against it. */
const RECORDING_FOLDER = "/srv/stacks";
const recorded = readFileSync("test/fixtures/cli/docker-stacks.ndjson", "utf8")
  .trim()
  .split("\n")
  .map((line) => JSON.parse(line) as Recording);

const files = Object.fromEntries(
  ["", "files/"].flatMap((folder) =>
    readdirSync(`${FOLDER}/${folder}`, { withFileTypes: true })
      .filter((entry) => entry.isFile())
      .flatMap(({ name }) => {
        const text = readFileSync(`${FOLDER}/${folder}${name}`, "utf8");
        return [
          [`${folder}${name}`, text] as const,
          [`${RECORDING_FOLDER}/${folder}${name}`, text] as const,
        ];
      }),
  ),
);

const created = ({ body }: ReceivedRequest): { json: object; status: number } => {
  const { Name: name } = body as { Name: string }; // Every create request has a name.
  return { json: { ID: `id-${name}`, Id: `id-${name}` }, status: 201 };
};

/** Reports every requested external secret or config as existing. */
const listByName = ({ query }: ReceivedRequest): { json: object } => {
  const { name = {} } = JSON.parse(query["filters"] ?? "{}") as { name?: object };
  return { json: Object.keys(name).map((each) => ({ ID: `id-${each}`, Spec: { Name: each } })) };
};

const ROUTES: Routes = {
  "GET /services": { json: [] },
  "GET /networks": { json: [] },
  "GET /networks/traefik-public": { json: { Id: "1", Name: "traefik-public", Scope: "swarm" } },
  "GET /secrets": listByName,
  "GET /configs": listByName,
  "POST /networks/create": created,
  "POST /secrets/create": created,
  "POST /configs/create": created,
  "POST /services/create": created,
};

for (const { files: names, posts } of recorded) {
  test(`stack deploy: sends the same request as Docker for ${names.join(" and ")}`, async (t) => {
    const { code, stderr, daemon } = await skein(
      [
        ...["stack", "deploy", "-d", "--resolve-image", "never"],
        ...names.flatMap((name) => ["-c", name]),
        "zz",
      ],
      { routes: ROUTES, files, folder: RECORDING_FOLDER },
    );

    t.is(code, 0, stderr);
    const ours = daemon.requests
      .filter(({ method }) => method === "POST")
      .map(({ path, body }) => ({ path, body: body as Post["body"] }));
    t.deepEqual(comparable(ours), comparable(posts));
  });
}

function comparable(posts: readonly Post[]): readonly unknown[] {
  return posts
    .map(({ path, body }) => ({ path, name: String(body["Name"]), body: withoutEmpty(body) }))
    .sort((a, b) => (a.path + a.name < b.path + b.name ? -1 : 1));
}

/** Removes empty values, which the API treats as absent. */
function withoutEmpty(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutEmpty);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value)
    // Only Skein adds this label, to detect changed secrets.
    .filter(([key]) => key !== "skein.stack.digest")
    .map(([key, each]) => [key, withoutEmpty(each)] as const)
    .filter(([, each]) => !isEmpty(each));
  return Object.fromEntries(entries);
}

function isEmpty(value: unknown): boolean {
  if (typeof value === "object" && value !== null) return Object.keys(value).length === 0;
  return value === null || value === "" || value === 0 || value === false;
}
