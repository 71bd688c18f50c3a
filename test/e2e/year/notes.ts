import { readFile } from "node:fs/promises";
import { composeProgram } from "../rig/newer-engine.ts";
import type { Step } from "./step.ts";

export const ADOPT = "skein up --adopt --yes";
const FOLDER = "/srv/notes";
const PATHS = ["/named", "/unnamed", "/files"];

/** A Compose project on the host without data. It has a named volume, an anonymous one and a directory. */
export class Notes {
  readonly #step: Step;
  #written = "";

  constructor(step: Step) {
    this.#step = step;
  }

  get handBack(): string {
    return `skein down --to-compose ${this.#step.roles.third.name} --yes`;
  }

  async sh(script: string): Promise<string> {
    const { laptop, roles } = this.#step;
    laptop.note(`${roles.third.name}$ ${script}`);
    const output = await roles.third.system.sh(
      `mkdir -p ${FOLDER}; cd ${FOLDER}; exec 2>&1; ${script}`,
    );
    laptop.note(output);
    return output;
  }

  /** Kills the command up to 4 s after it has printed `text`. */
  async kill(line: string, text: string): Promise<void> {
    await this.sh(`${line} >log 2>&1 &
      while kill -0 $! && ! grep -q '${text}' log; do sleep 0.1; done
      sleep ${this.#step.prng.below(4000) / 1000}; kill -9 $! || true; cat log`);
  }

  /** Waits for the leader, and returns the programs whose containers run. */
  async runners(): Promise<readonly string[]> {
    const { laptop } = this.#step;
    const isOver = async (): Promise<boolean> =>
      !(await laptop.status()).problems.some(({ key }) => key === "deployment/notes");
    if (!(await this.#step.within(90, isOver, 1))) throw new Error("the leader has not finished");
    const names = await this.sh("docker ps --filter name=notes --format '{{.Names}}'");
    return (names.match(/notes[-_]db/g) ?? []).map((name) =>
      name === "notes-db" ? "docker" : "skein",
    );
  }

  /** Adds a line to each path, which must have all earlier ones. */
  async write(program: string): Promise<void> {
    this.#written += `${program}.`;
    const script = PATHS.map((path) => `printf ${program}. >>${path}/log; cat ${path}/log; echo`);
    const found = await this.sh(`${program} compose exec -T db sh -c '${script.join("; ")}'`);
    if (found.trim() !== PATHS.map(() => this.#written).join("\n"))
      throw new Error(`under ${program}, the data is ${JSON.stringify(found)}`);
  }
}

/** Starts the project under Compose, and removes it after `work`. */
export async function withNotes(step: Step, work: (notes: Notes) => Promise<void>): Promise<void> {
  const { system } = step.roles.third;
  const notes = new Notes(step);
  const volumes = ["data:/named", "/unnamed", "./files:/files"];
  const db = {
    image: step.shop.baseImage,
    command: ["sleep", "9999"],
    init: true,
    restart: "always",
    volumes,
  };
  const file = { services: { db }, volumes: { data: {} }, "x-skein": { history: "1d" } };
  await system.write(
    "/usr/libexec/docker/cli-plugins/docker-compose",
    await readFile(await composeProgram()),
    0o755,
  );
  await system.write(`${FOLDER}/compose.yaml`, JSON.stringify(file));
  try {
    await notes.sh("docker compose up -d --quiet-pull");
    await notes.write("docker");
    await work(notes);
  } finally {
    // `down -v` keeps a directory's data, and an adoption leaves the original of an anonymous volume.
    await notes.sh(`docker compose down; ${notes.handBack} || true
      docker compose down -v; skein down -v --yes; rm -f files/log
      skein volume ls -q | grep ^notes_files | xargs -r skein volume rm --yes
      docker volume ls -q -f dangling=true | grep -xE '[0-9a-f]{64}' | xargs -r docker volume rm`);
  }
}
