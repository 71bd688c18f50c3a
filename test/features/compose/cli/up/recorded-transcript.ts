import { stripVTControlCharacters } from "node:util";
import type { SimCluster } from "../../../../simulator/cluster.ts";
import type { SentRequest } from "./lockstep.ts";

/** POST requests that change nothing. */
const READS = /^\/swarm\/(check-ports|check-stack|review-stack|plan)|\/export\?|[?&]check=true/;
/** Progress that a poll sees only if it comes at the right time. */
const PASSING_STATE =
  /^\S+ {2,}(\d+ of \d+ |failed: |(new|pending|assigned|accepted|preparing|starting|running|retrying after)(:|$))/;
const TRANSFER_BAR = /\[[=> ]+\] [^\r\n]*/g;
const BOILERPLATE = /stack\.namespace$|^LockID$/;

/** Values that depend on time, chance or the machine. */
const VARIABLES: readonly (readonly [RegExp, string])[] = [
  [/\bw[1-3]\b/g, "WORKER"],
  [/anna@[\w.-]+/g, "anna@HOST"],
  [/sha256:(\w)\1{63}/g, "sha256:$1"],
  [/("Fingerprint":"|sent-files":"|digest\\?":\\?"|pending\\":\\")[\w,-]+/g, "$1HASH"],
  [/("[UG]ID":")\d+/g, "$1OWNER"],
  [/"H4sI[^"]*"/g, '"GZIP"'],
  [/(-run|\.original|-container)-\w+/g, "$1-X"],
  [/\d{4}-\d\d-\d\d[T ][\d:.]+(Z| UTC)?/g, "TIME"],
  [/TIME, [\w ]+ ago/g, "TIME, AGE ago"],
  // Unix time in milliseconds. It stays a number, as JSON needs.
  [/\b1\d{12}(\.\d+)?\b/g, "1"],
];

type Fields = ReadonlyMap<string, string>;

/** The output, questions and writes of commands, without what depends on time, chance or the machine. */
export class Transcript {
  readonly #cluster: SimCluster;
  readonly #root: string;
  readonly #names = new Map<string, string>();
  /** The latest body for each service and each project's record. */
  readonly #written = new Map<string | undefined, Fields>();
  readonly #partial = { out: "", err: "" };
  readonly #runs: string[] = [];
  #lines: string[] = [];

  constructor(cluster: SimCluster, root: string) {
    this.#cluster = cluster;
    this.#root = root;
  }

  get text(): string {
    return this.#runs.join("\n");
  }

  addOutput(stream: "out" | "err", text: string): void {
    const lines = (this.#partial[stream] + stripVTControlCharacters(text))
      .replace(TRANSFER_BAR, "")
      .replaceAll("\r", "")
      .split("\n");
    this.#partial[stream] = lines.pop()!;
    for (const line of lines)
      if (!PASSING_STATE.test(line)) this.#lines.push(`${stream}   ${line}`);
  }

  addQuestion(text: string): void {
    this.#lines.push(`ask   ${text}`);
  }

  /** The requests of one round have no order, so they are sorted. */
  addRequests(round: readonly SentRequest[]): void {
    this.learnNames();
    const writes = round.filter(
      ({ method, path }) => !/GET|HEAD/.test(method) && !READS.test(path),
    );
    this.#lines.push(...writes.flatMap((each) => this.#describe(each) ?? []).sort());
  }

  learnNames(): void {
    this.#cluster.view((tx) => {
      for (const table of [tx.services, tx.networks, tx.secrets, tx.configs])
        for (const { id, spec } of table.all()) this.#names.set(id, spec.annotations.name);
      for (const { id, description } of tx.nodes.all())
        this.#names.set(id, description?.hostname ?? "node");
    });
  }

  keep(title: string, code: number): void {
    this.#runs.push(`# ${title}\n${this.discard()}exit  ${code}\n`);
  }

  /** Ends a command, and returns its lines. */
  discard(): string {
    for (const stream of ["out", "err"] as const)
      if (this.#partial[stream] !== "") this.addOutput(stream, "\n");
    return this.#lines
      .splice(0)
      .map((line) => `${this.#normalize(line).trimEnd()}\n`)
      .join("");
  }

  /** Shows a body as its differences from the previous one for the same object. */
  #describe({ method, path, headers, body }: SentRequest): string | undefined {
    const target = this.#normalize(path.replace(/\bversion=\d+&?/, "").replace(/\?$/, ""));
    const isJson = headers["content-type"] === "application/json" && body.length > 0;
    const text = isJson ? this.#normalize(body.toString()) : "{}";
    const fields = new Map(flatten(JSON.parse(text), "").filter(([key]) => !BOILERPLATE.test(key)));
    const isRecord = /^\/skein\/projects\/[^/]+\/update/.test(path);
    const isRenewal = isRecord && fields.size === 0;
    if (isRenewal || fields.has("DryRun")) return undefined;
    const words = [`write ${method} ${target}`];
    if (headers["x-registry-auth"] !== undefined) words.push("(with login)");
    if (!isJson && body.length > 0) words.push("(with upload)");
    const object = isRecord && !fields.has("Unlock") ? target : fields.get("Name");
    const before = path.includes("/update") ? this.#written.get(object) : undefined;
    if (object !== undefined) this.#written.set(object, fields);
    for (const [key, value] of fields)
      if (before?.get(key) !== value) words.push(`${key}=${value}`);
    for (const key of before?.keys() ?? []) if (!fields.has(key)) words.push(`-${key}`);
    return words.join(" ").replace(/\bTaskTemplate\.(ContainerSpec\.)?/g, "");
  }

  #normalize(text: string): string {
    const named = text
      .replaceAll(this.#root, "/ROOT")
      .replace(/\b[a-z0-9]{25}\b/g, (id) => `<${this.#names.get(id) ?? "id"}>`);
    return VARIABLES.reduce((each, [pattern, name]) => each.replace(pattern, name), named);
  }
}

/** Lists the values that are not empty, by their paths. */
function flatten(value: unknown, path: string): readonly (readonly [string, string])[] {
  if (typeof value === "object" && value !== null)
    return Object.entries(value)
      .sort(([a], [b]) => a.localeCompare(b, "en", { numeric: true }))
      .flatMap(([key, each]) => flatten(each, path === "" ? key : `${path}.${key}`));
  const isEmpty = !value && !path.endsWith("Replicas");
  return isEmpty ? [] : [[path, String(value)]];
}
