import { err, ok, type Result } from "../../../base/result.ts";

/** Derives a name from `name:` or a directory. Source: Compose Specification, version and name. */
export function normalizeProjectName(text: string): string {
  return text
    .toLowerCase()
    .replace(/[^a-z0-9_-]/g, "")
    .replace(/^[_-]+/, "");
}

/** Checks a name from `--project-name` or COMPOSE_PROJECT_NAME, which is never changed. */
export function parseProjectName(text: string): Result<string, string> {
  if (text !== "" && normalizeProjectName(text) === text) return ok(text);
  return err(
    "use lowercase letters, digits, dashes and underscores, and begin with a letter or digit",
  );
}
