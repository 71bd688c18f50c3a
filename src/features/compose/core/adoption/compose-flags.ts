import { shellWord } from "../../../../cli/notation/shell-words.ts";
import { COMPOSE_LABELS } from "../../../../model/labels/compose-labels.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";

/** Returns the flags that select the project and the files from which Compose has created a container. */
export function composeFlagsOf(labels: Labels): string {
  const folder = labels[COMPOSE_LABELS.folder] ?? "";
  const listed = (key: string): readonly string[] => labels[key]?.split(",").filter(Boolean) ?? [];
  const written = listed(COMPOSE_LABELS.files);
  // Compose 1 records the paths as they were typed, and `folder` is that of the first.
  const downwards = (path: string): string => path.replace(/^(\.\.\/)+/, "");
  const below = `/${directoryOf(downwards(written[0] ?? ""))}`;
  const base = folder.endsWith(below) ? folder.slice(0, -below.length) : folder;
  const absolute = (path: string): string =>
    path.startsWith("/") || path === "-" ? path : `${base}/${downwards(path)}`;
  const files = written.map(absolute);
  const hasOwnFolder = folder !== "" && folder !== directoryOf(files[0] ?? "");
  return [
    ["-p", labels[COMPOSE_LABELS.project] ?? ""],
    hasOwnFolder ? ["--project-directory", folder] : [],
    ...files.map((path) => ["-f", path]),
    ...listed(COMPOSE_LABELS.envFiles).map((path) => ["--env-file", absolute(path)]),
  ]
    .flat()
    .map(shellWord)
    .join(" ");
}

/** The lines that end a message about a container that the command does not match. */
export function adoptionAdvice(labels: Labels): readonly string[] {
  return [
    "To adopt the project with the name and the files that Compose has used, run on its host:",
    `  skein up --adopt ${composeFlagsOf(labels)}`,
  ];
}

export function withAdoptionAdvice(problem: string, labels: Labels): string {
  return [problem, ...adoptionAdvice(labels)].join("\n");
}

function directoryOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf("/")));
}
