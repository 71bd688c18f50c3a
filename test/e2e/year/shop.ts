import { copyFile, mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { SITES } from "./evidence.ts";

const FIXTURE = "test/fixtures/year-shop";

const WRITER = `
  writer:
    build: uploads
    command: [python3, /app.py, write]
    depends_on: [db]
    restart: always
    env_file: db.env
  db:
`;

export type Service = keyof typeof SITES;
export type Defect = "crashes" | "wrong port" | "hangs" | "answers 500" | "erases addresses";

interface Code {
  readonly version: number;
  /** The last migration that the code needs. */
  readonly schema: number;
  readonly defect?: Defect | undefined;
}

/** The state of the project's folder. */
export interface Commit extends Readonly<Record<Service, Code>> {
  /** Changes the text of the Compose file. */
  readonly edit?: (compose: string) => string;
}

export function addConfirm(compose: string): string {
  return compose.replace("standby: auto", "$&, confirm: true");
}

/** The project's sources on the laptop. */
export class Shop {
  /** The latest good commit. */
  main: Commit = { web: { version: 1, schema: 0 }, uploads: { version: 1, schema: 0 } };
  readonly #folder: string;
  readonly #registry: string;
  readonly #isBusy: boolean;
  #version = 1;

  constructor(folder: string, registry: string, isBusy: boolean) {
    this.#folder = folder;
    this.#registry = registry;
    this.#isBusy = isBusy;
  }

  get baseImage(): string {
    return `${this.#registry}/python:3`;
  }

  /** Returns a commit on top of `main` with a new version of one service. */
  change(service: Service, code: Partial<Code> = {}): Commit {
    return {
      ...this.main,
      [service]: { ...this.main[service], ...code, version: ++this.#version },
    };
  }

  async checkOut({ web, uploads, edit = (text) => text }: Commit): Promise<void> {
    const addWriter = (text: string): string => text.replace("\n  db:\n", WRITER);
    await this.#writeCompose("compose.yaml", (text) => edit(this.#isBusy ? addWriter(text) : text));
    await this.#writeCompose("preview.yaml", (text) => text);
    const pool = this.#isBusy ? "POOL_SIZE=5\n" : "";
    await writeFile(join(this.#folder, "db.env"), `POSTGRES_PASSWORD=example\n${pool}`);
    await this.#writeContext(this.#folder, web);
    await this.#writeContext(join(this.#folder, "uploads"), uploads);
  }

  async #writeCompose(name: string, edit: (compose: string) => string): Promise<void> {
    const compose = edit(await readFile(join(FIXTURE, name), "utf8"));
    await writeFile(
      join(this.#folder, name),
      compose.replaceAll("image: ", `image: ${this.#registry}/`),
    );
  }

  async #writeContext(folder: string, code: Code): Promise<void> {
    await mkdir(folder, { recursive: true });
    await copyFile(join(FIXTURE, "app.py"), join(folder, "app.py"));
    await writeFile(join(folder, "release.json"), JSON.stringify(code));
    await writeFile(
      join(folder, "Dockerfile"),
      `FROM ${this.baseImage}\nCOPY app.py release.json /\nCMD ["python3", "/app.py"]\n`,
    );
  }
}
