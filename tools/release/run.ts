import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

/** Runs a program and returns its trimmed output. Throws with its stderr if it fails. */
export function run([program = "", ...args]: readonly string[], cwd = "."): string {
  return execFileSync(program, args, { cwd, encoding: "utf8", stdio: "pipe" }).trim();
}

/** Creates parent directories. A script becomes executable. */
export function write(path: string, contents: string | Uint8Array): void {
  const isScript = typeof contents === "string" && contents.startsWith("#!");
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, contents, { mode: isScript ? 0o755 : 0o644 });
}
