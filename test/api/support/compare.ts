import { request } from "node:http";
import type { ScriptedRequest } from "./scripted-requests.ts";

export interface ScriptResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly body: string;
}

/** Sends scripted requests to one server and remembers the ids it returns. */
export class ScriptClient {
  readonly #socket: string;
  readonly #placeholders = new Map<string, string>();

  constructor(socket: string) {
    this.#socket = socket;
  }

  define(name: string, value: string): void {
    this.#placeholders.set(name, value);
  }

  async request({
    method,
    path,
    body,
    headers = {},
    keep,
  }: ScriptedRequest): Promise<ScriptResponse> {
    const filled = path.replace(
      /\{([\w.]+)\}/g,
      (_, name: string) => this.#placeholders.get(name) ?? "",
    );
    const text = typeof body === "string" ? body : JSON.stringify(body);
    // Bodies may contain placeholders too.
    const sent =
      body === undefined
        ? undefined
        : text.replace(/\{([\w.]+)\}/g, (all, name: string) => this.#placeholders.get(name) ?? all);
    const response = await this.#send(method, filled, sent, headers);
    if (keep !== undefined && response.status < 300) this.#remember(keep, response.body);
    return response;
  }

  /** Masks values that differ between any two servers. */
  normalize(response: ScriptResponse): ScriptResponse {
    const { "content-type": type, ostype, "docker-experimental": experimental } = response.headers;
    const versioned = response.headers["api-version"] === undefined ? "no" : "yes";
    return {
      status: response.status,
      headers: { type, ostype, experimental, versioned },
      body: this.#normalizeText(response.body),
    };
  }

  #remember(name: string, body: string): void {
    const { ID, Version } = JSON.parse(body) as { ID?: string; Version?: { Index?: number } };
    if (ID !== undefined) this.#placeholders.set(name, ID);
    if (Version) this.#placeholders.set(`${name}.version`, String(Version.Index ?? 0));
  }

  #normalizeText(text: string): string {
    let neutral = text;
    for (const [name, value] of this.#placeholders) {
      if (!name.includes(".")) neutral = neutral.replaceAll(value, `<${name}>`);
    }
    // Lists are ordered by random ids, so sort tasks by slot.
    if (neutral.startsWith('[{"ID":') && neutral.includes('"DesiredState"')) {
      const tasks = JSON.parse(neutral) as readonly { Slot?: number }[];
      neutral = `${JSON.stringify([...tasks].sort((a, b) => (a.Slot ?? 0) - (b.Slot ?? 0)))}\n`;
    }
    return (
      neutral
        .replace(/"(ID|ServiceID)":"[0-9a-z]{25}"/g, '"$1":"<id>"')
        .replace(/"ContainerID":"[0-9a-f]{64}","PID":\d+/g, '"ContainerID":"<container>","PID":0')
        .replace(/"Version":\{[^}]*\}/g, '"Version":{}')
        .replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, "<time>")
        .replace(/SWMTKN-1-\w+-\w+/g, "<token>")
        // Depends on whether the orchestrator has run yet.
        .replace(/,"UpdateStatus":\{[^}]*\}/g, "")
        .replace(/("TrustRoot|"CertIssuerPublicKey)":"[^"]*"/g, '$1":"<trust>"')
        .replace(/SWMKEY-1-[\w+/]+/g, "<key>")
        // API versions, hosts and default heartbeat periods differ.
        .replace(/(API version is )[\d.]+/, "$1<version>")
        .replace(/"Description":\{.*?\},"Status"/g, '"Description":{},"Status"')
        .replace(/"HeartbeatPeriod":\d+/g, '"HeartbeatPeriod":0')
        // JSON error details depend on the parser.
        .replace(/"invalid (JSON|value for \w+): .*"/, '"invalid $1"')
    );
  }

  #send(
    method: string,
    path: string,
    body: string | undefined,
    headers: Readonly<Record<string, string>>,
  ): Promise<ScriptResponse> {
    return new Promise((resolve, reject) => {
      const type = body === undefined ? {} : { "Content-Type": "application/json" };
      const call = request(
        { socketPath: this.#socket, method, path, headers: { ...type, ...headers } },
        (response) => {
          let text = "";
          response.setEncoding("utf8").on("data", (part: string) => (text += part));
          response.on("end", () =>
            resolve({
              status: response.statusCode ?? 0,
              headers: response.headers,
              body: text,
            }),
          );
        },
      );
      call.on("error", reject);
      call.end(body);
    });
  }
}
