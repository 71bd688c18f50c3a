import { request } from "node:http";
import type { MalformedRequest } from "./malformed-requests.ts";

export interface TimedResponse {
  readonly status: number;
  readonly body: string;
  readonly tookMs: number;
}

interface Versioned {
  readonly ID: string;
  readonly Version: { readonly Index: number };
}

/** Slower responses count as failures. */
const MAX_MS = 2_000;

/** Describes a failure and how to reproduce it. Returns undefined for a timely 2xx or 4xx. */
export function faultOf(
  { seed, number, method, path, fault }: MalformedRequest,
  { status, body, tookMs }: TimedResponse,
): string | undefined {
  if (status >= 200 && status < 500 && tookMs < MAX_MS) return undefined;
  return (
    `malformedRequest(${seed}, ${number}): ${method} ${path}, ${fault}: ` +
    `${status} after ${tookMs.toFixed()} ms: ${body.slice(0, 300)}`
  );
}

const JSON_TYPE = { "Content-Type": "application/json" };
/** Well above `MAX_MS`, so that slow responses are still measured. */
const TIMEOUT_MS = 30_000;

/** Sends malformed requests to one daemon. Updates target objects that this client created. */
export class MalformedClient {
  readonly #socketPath: string;
  readonly #name: string;

  constructor(socketPath: string, name: string) {
    this.#socketPath = socketPath;
    this.#name = name;
  }

  /** Creates the objects to change. */
  async prepare(): Promise<void> {
    const Name = this.#name;
    const TaskTemplate = { ContainerSpec: { Image: "busybox" } };
    const Mode = { Replicated: { Replicas: 0 } };
    await this.#create("services", { Name, TaskTemplate, Mode });
    await this.#create("secrets", { Name, Data: "YQ==" });
    await this.#create("configs", { Name, Data: "YQ==" });
  }

  async send({ method, path, body }: MalformedRequest): Promise<TimedResponse> {
    const payload = body.replaceAll("{name}", this.#name);
    if (!path.endsWith("/update")) return this.ask(method, path, payload);
    for (;;) {
      const { ID, Version } = await this.#find(path);
      const url = `${path.replace("{id}", ID)}?version=${Version.Index}`;
      const answer = await this.ask(method, url, payload);
      // Retry after a concurrent update.
      if (!answer.body.includes("update out of sequence")) return answer;
    }
  }

  async #create(kind: string, spec: object): Promise<void> {
    const { status, body } = await this.ask("POST", `/${kind}/create`, JSON.stringify(spec));
    if (status !== 201) throw new Error(`cannot create one of the ${kind}: ${status} ${body}`);
  }

  /** Fetches the target of an update: the swarm, this node, or an object from `prepare`. */
  async #find(path: string): Promise<Versioned> {
    const [, kind = ""] = path.split("/");
    if (kind === "swarm") return this.#get("/swarm");
    if (kind !== "nodes") return this.#get(`/${kind}/${this.#name}`);
    const { Swarm } = await this.#get<{ readonly Swarm: { readonly NodeID: string } }>("/info");
    return this.#get(`/nodes/${Swarm.NodeID}`);
  }

  async #get<T>(path: string): Promise<T> {
    const { status, body } = await this.ask("GET", path);
    if (status !== 200) throw new Error(`GET ${path}: ${status} ${body}`);
    return JSON.parse(body) as T;
  }

  ask(method: string, path: string, body?: string): Promise<TimedResponse> {
    const startMs = performance.now();
    return new Promise((resolve) => {
      const done = (status: number, text: string): void =>
        resolve({ status, body: text, tookMs: performance.now() - startMs });
      const headers = body === undefined ? {} : JSON_TYPE;
      const options = { socketPath: this.#socketPath, method, path, headers, timeout: TIMEOUT_MS };
      const call = request(options, (response) => {
        let text = "";
        response.setEncoding("utf8").on("data", (part: string) => (text += part));
        response.on("end", () => done(response.statusCode ?? 0, text));
        response.on("error", (error) => done(0, error.message));
      });
      call.on("timeout", () => call.destroy(new Error("no answer")));
      call.on("error", (error) => done(0, error.message));
      call.end(body);
    });
  }
}
