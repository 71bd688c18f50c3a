import { readdirSync, readFileSync } from "node:fs";

const RELEASES = ["released-exports", "second-release-exports"];

/** Returns today's names of the released exports and their members. */
export function releasedNames(): ReadonlySet<string> {
  const recorded = RELEASES.flatMap((name) => {
    const modules = JSON.parse(read(`test/fixtures/generated/${name}.json`)) as object;
    return Object.values(modules).flatMap((exports: object) => Object.keys(exports));
  });
  const renamed = read("compat/moved.tsv").match(/:\S+/g) ?? [];
  // An adapter hands its caller's arguments to the export that has replaced the released one.
  const adapted = readdirSync("compat", { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".ts"))
    .flatMap((path) => read(`compat/${path}`).match(/^import \{[^}]*|\.\w+\(/gm) ?? []);
  return new Set([...recorded, ...renamed, ...adapted].flatMap((text) => text.split(/\W+/)));
}

function read(path: string): string {
  return readFileSync(path, "utf8");
}
