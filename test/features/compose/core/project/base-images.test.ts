import test from "ava";
import { baseImagesOf } from "../../../../../src/features/compose/core/project/base-images.ts";

for (const [title, dockerfile, expected] of [
  ["a plain base", "# FROM old\r\nfrom debian:13\r\nRUN true", "debian:13"],
  ["stages", "FROM node AS node\nFROM node AS Build\nFROM build\nFROM scratch", "node"],
  ["a continued line", "FROM --platform=$BUILDPLATFORM \\\n# why\n  go:1 \\\n  AS a", "go:1"],
  ["defaults", 'ARG A=3 B="$A.12"\nARG C\nFROM python:${B}-${C:-slim}', "python:3.12-slim"],
  ["a given argument", "ARG GIVEN=1\nFROM a:$GIVEN\nARG GIVEN=3\nFROM b:$GIVEN", "a:2 b:2"],
  ["an argument of a stage", "ARG V=1\nFROM a\nARG V=2\nFROM b:$V", "a b:1"],
  [
    "copies and mounts",
    "FROM a AS x\nCOPY --from=x / /\nCOPY --from=0 / /\nCOPY --link --from=uv:1 / /\nRUN --mount=type=bind,from=b:1,target=/b true",
    "a uv:1 b:1",
  ],
  ["a script", "FROM a\nRUN <<END\nfrom os import path\nEND", "a"],
  ["invalid text", "FROM ${\nFROM", ""],
] as const) {
  test(`base images: are found in a Dockerfile with ${title}`, (t) => {
    t.is(baseImagesOf(dockerfile, { args: new Map([["GIVEN", "2"]]) }).join(" "), expected);
  });
}

test("base images: an additional context replaces the image of its name", (t) => {
  const contexts = new Map([
    ["a", "docker-image://alpine:3"],
    ["b", "service:base"],
  ]);

  t.deepEqual(baseImagesOf("FROM a\nFROM b", { additional_contexts: contexts }), ["alpine:3"]);
});
