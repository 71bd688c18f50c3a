import { appendFileSync } from "node:fs";
import type { IncidentJson } from "../../../src/api/json/incident-json.ts";
import { volumeSummary } from "../../../src/features/volumes/json/volume-json.ts";
import type { VolumeSummary } from "../../../src/model/generated/types.ts";
import type { HostsScene } from "../hosts/scene.ts";
import type { Outcome } from "../rig/shell.ts";
import { VOLUMES, type ListedPoint, type Status } from "./evidence.ts";

export class CommandFailure extends Error {
  readonly line: string;
  readonly output: string;

  constructor(line: string, { code, stdout }: Outcome) {
    super(`"skein ${line}" exited with ${code}: ${stdout.trim().split("\n").slice(-2).join(" ")}`);
    this.line = line;
    this.output = stdout;
  }
}

/** Runs `skein` in the project's folder, without a terminal. The operator's commands go into a transcript. */
export class Laptop {
  readonly #scene: HostsScene;
  readonly #transcript: string;

  constructor(scene: HostsScene, transcript: string) {
    this.#scene = scene;
    this.#transcript = transcript;
  }

  note(text: string): void {
    appendFileSync(this.#transcript, `${new Date().toISOString()} ${text.trimEnd()}\n`);
  }

  async attempt(line: string, variables = ""): Promise<Outcome> {
    this.note(`$ skein ${line}`);
    const outcome = await this.#scene.attempt(`${variables} skein ${line} 2>&1`);
    this.note(`exit ${outcome.code}\n${outcome.stdout}`);
    return outcome;
  }

  async must(line: string, variables = ""): Promise<void> {
    const outcome = await this.attempt(line, variables);
    if (outcome.code !== 0) throw new CommandFailure(line, outcome);
  }

  /** Kills the command `afterMs` after it has printed `text`. */
  async kill(line: string, text: string, afterMs: number): Promise<void> {
    this.note(`$ skein ${line}`);
    this.note(`killed\n${await this.#scene.interrupt(`skein ${line}`, text, "SIGKILL", afterMs)}`);
  }

  async status(): Promise<Status> {
    const startMs = Date.now();
    const { code, stdout } = await this.#scene.attempt("skein status --format json");
    const { sites = [], problems = [] } = JSON.parse(stdout || "{}") as Partial<Status>;
    return { startMs, endMs: Date.now(), code, sites, problems };
  }

  /** Without `names`, returns all volumes. */
  async volumes(names?: readonly string[]): Promise<readonly VolumeSummary[]> {
    const list = names?.join(" ") ?? "$(skein volume ls -q)";
    const values = JSON.parse(await this.#scene.sh(`skein volume inspect ${list}`)) as unknown[];
    return values.map((value) => volumeSummary.read(value, ""));
  }

  async points(): Promise<readonly ListedPoint[]> {
    const rows = await this.#rows<{ Time: string; Release: string; Nodes: string }>(
      `volume history ${VOLUMES[0]}`,
    );
    return rows.map(({ Time, Release, Nodes }) => ({
      atMs: Date.parse(Time),
      isRelease: Release !== "",
      isAwaited: Nodes === "(to copy)",
    }));
  }

  /** The standby may never get all of them, because each host keeps to its own budget. */
  async areMostPointsCopied(): Promise<boolean> {
    const rows = await this.#rows<{ Nodes: string }>(`volume history ${VOLUMES[0]}`);
    return 2 * rows.filter(({ Nodes }) => Nodes.includes(", ")).length >= rows.length;
  }

  incidents(): Promise<readonly IncidentJson[]> {
    return this.#rows("incidents");
  }

  /** Returns the error of a plan, if it has one. */
  async refusals(line: string): Promise<readonly string[]> {
    const { code, stderr } = await this.#scene.attempt(`skein ${line} --plan`);
    return code === 1 ? [stderr.trim()] : [];
  }

  async #rows<Row>(line: string): Promise<readonly Row[]> {
    const lines = (await this.#scene.sh(`skein ${line} --format json`)).split("\n");
    return lines.filter(Boolean).map((text) => JSON.parse(text) as Row);
  }
}
