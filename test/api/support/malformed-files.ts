import { writeFileSync } from "node:fs";
import { join } from "node:path";

/** A malformed or oversized file, the command that reads it, and the expected error. */
export interface MalformedFile {
  readonly command: readonly string[];
  readonly content: string | Buffer;
  readonly names: RegExp;
}

const SECRET = ["secret", "create", "malformed"];
const CONFIG = ["config", "create", "malformed"];
const STACK = ["stack", "deploy", "malformed", "-c"];
const SERVICE = ["service", "create", "--name", "malformed", "--env-file"];

const MIB = 2 ** 20;
const services = (fields: string): string =>
  `services:\n  web:\n    image: rig.invalid/busybox\n${fields}`;
const aliases = Array.from({ length: 9 }, (_, level) => {
  const items = Array<string>(10).fill(level === 0 ? "x" : `*a${level - 1}`);
  return `  a${level}: &a${level} [${items.join()}]\n`;
});

export const MALFORMED_FILES: readonly MalformedFile[] = [
  { command: SECRET, content: "", names: /data must be larger than 0/ },
  { command: SECRET, content: "x".repeat(500 * 1024), names: /less than 512000 bytes/ },
  { command: SECRET, content: "x".repeat(5 * MIB), names: /at most 2097152 bytes/ },
  { command: CONFIG, content: "x".repeat(1000 * 1024), names: /less than 1024000 bytes/ },
  { command: CONFIG, content: "x".repeat(10 * MIB), names: /at most 2097152 bytes/ },
  { command: STACK, content: "\0\u0001".repeat(1000), names: /:1:1: / },
  { command: STACK, content: "[".repeat(100_000), names: /100 levels/ },
  {
    command: STACK,
    content: `x-bomb:\n${aliases.join("")}`,
    names: /alias expansion exceeds the limit/,
  },
  { command: STACK, content: services("    replicas: 3\n"), names: /replicas/ },
  {
    command: STACK,
    content: services("    deploy: {replicas: 18446744073709551615}\n"),
    names: /replicas/,
  },
  {
    command: STACK,
    content: services(`    environment: {A: ${"x".repeat(1.3 * MIB)}}\n`),
    names: /at most 1310720 .*ContainerSpec\.Env/s,
  },
  { command: SERVICE, content: `A=${"x".repeat(1.3 * MIB)}`, names: /at most 1310720/ },
  { command: SERVICE, content: "=no name", names: /name/ },
];

/** Writes the file to `folder` and returns the command's arguments. */
export function argumentsFor(file: MalformedFile, folder: string): readonly string[] {
  const path = join(folder, `malformed-${MALFORMED_FILES.indexOf(file)}`);
  writeFileSync(path, file.content);
  return file.command === SERVICE
    ? [...SERVICE, path, "rig.invalid/busybox"]
    : [...file.command, path];
}
