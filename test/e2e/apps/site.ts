import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { send, type Answer, type Target } from "../proxy/client.ts";
import { run } from "../rig/shell.ts";

/** Above the 55 s for which the proxy holds a request. */
const TIMEOUT_MS = 90_000;
const MAX_REDIRECTS = 5;
const VISIT_GAP_MS = 500;

type Request = Pick<Target, "path" | "headers" | "body">;

/** A site as its users reach it: by HTTPS, through one host's proxy. */
export class Site {
  readonly name: string;
  readonly #address: string;
  readonly #ca: string;
  readonly #folder: string;

  /** Programs run in `folder`. */
  constructor(name: string, address: string, ca: string, folder: string) {
    this.name = name;
    this.#address = address;
    this.#ca = ca;
    this.#folder = folder;
  }

  send(request: Request): Promise<Answer> {
    const target = { address: this.#address, host: this.name, ca: this.#ca };
    return send({ ...target, timeoutMs: TIMEOUT_MS, ...request });
  }

  /** Returns the body. Throws unless the status is 200. */
  async text(request: Request): Promise<string> {
    const { status, text } = await this.send(request);
    if (status !== 200) throw new Error(`${request.path} answers ${status}: ${text.slice(0, 300)}`);
    return text;
  }

  /** Follows the front page's redirects, and returns the last status or the error. */
  async visit(): Promise<string> {
    let path = "/";
    for (let count = 0; count <= MAX_REDIRECTS; count++) {
      const answer = await this.send({ path }).catch(String);
      if (typeof answer === "string") return answer;
      if (answer.headers.location === undefined) return String(answer.status);
      const { pathname, search } = new URL(answer.headers.location, `https://${this.name}${path}`);
      path = pathname + search;
    }
    return "too many redirects";
  }

  /** Visits the front page throughout `work`, without waiting for earlier visits. */
  async visitDuring(work: () => Promise<unknown>, gapMs = VISIT_GAP_MS): Promise<string[]> {
    const visits: Promise<string>[] = [];
    const done = work().then(() => true);
    do visits.push(this.visit());
    while (!(await Promise.race([done, sleep(gapMs, false)])));
    return Promise.all(visits);
  }

  /** Runs a shell script that can resolve the site's name, and trusts its certificate. */
  async sh(script: string, variables: Readonly<Record<string, string>> = {}): Promise<string> {
    const cwd = this.#folder;
    const ca = join(cwd, "ca.pem");
    await writeFile(ca, this.#ca);
    await writeFile(join(cwd, "hosts"), `${this.#address} ${this.name}\n`);
    const env = { HOME: cwd, GIT_SSL_CAINFO: ca, SSL_CERT_FILE: ca, ...variables };
    const shell = ["sh", "-ec", `mount --bind hosts /etc/hosts\n${script}`];
    return run(["unshare", "--mount", ...shell], { cwd, env });
  }
}
