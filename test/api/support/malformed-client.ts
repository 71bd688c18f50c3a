import { request } from "node:http";
import type { MalformedRequest } from "./malformed-requests.ts";

export interface ApiAnswer {
  readonly status: number;
  readonly body: string;
}

interface Versioned {
  readonly ID: string;
  readonly Version: { readonly Index: number };
}

/** Describes a failure and how to reproduce it. Returns undefined for a 2xx or 4xx. */
export function faultOf(
  { seed, number, method, path, fault }: MalformedRequest,
  { status, body }: ApiAnswer,
): string | undefined {
  if (status >= 200 && status < 500) return undefined;
  return (
    `malformedRequest(${seed}, ${number}): ${method} ${path}, ${fault}: ` +
    `${status}: ${body.slice(0, 300)}`
  );
}

const JSON_TYPE = { "Content-Type": "application/json" };
/** Ends a request that hangs, which then has status 0. */
const TIMEOUT_MS = 60_000;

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
    const TaskTemplate = { ContainerSpec: { Image: "rig.invalid/busybox" } };
    const Mode = { Replicated: { Replicas: 0 } };
    await this.#create("services", { Name, TaskTemplate, Mode });
    await this.#create("secrets", { Name, Data: "YQ==" });
    await this.#create("configs", { Name, Data: "YQ==" });
  }

  async send({ method, path, body }: MalformedRequest): Promise<ApiAnswer> {
    const payload = body.replaceAll("{name}", this.#name);
    if (!path.endsWith("/update") || path.startsWith("/skein/"))
      return this.ask(method, path, payload);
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

  ask(method: string, path: string, body?: string): Promise<ApiAnswer> {
    return new Promise((resolve) => {
      const done = (status: number, text: string): void => resolve({ status, body: text });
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
