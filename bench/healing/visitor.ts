import { get } from "node:http";
import { text } from "node:stream/consumers";
import { BACKENDS_PATH, PARTS, PORTS, type Part } from "./project.ts";
import type { Site } from "./site.ts";

const PERIOD_MS = 500;
/** Below the first retransmission of a SYN, so that a lost one counts as a failure. */
const PAGE_MS = 900;
/** The page itself waits a second for a backend. */
const BACKENDS_MS = 1900;
/** A site works again after this many complete visits in a row. */
const GOOD_VISITS = 6;

interface Answers {
  readonly served: Readonly<Record<Part, boolean>>;
  /** Share of the hosts with power that did not serve `pair`. */
  readonly failedShare: number;
}

interface Visit {
  readonly atMs: number;
  readonly answers: Promise<Answers>;
  served?: Answers["served"];
}

export interface Absence {
  readonly seconds: number;
  /** True if the part was still away when the phase ended. */
  readonly isOpen: boolean;
}

export interface Result extends Readonly<Record<Part, Absence>> {
  /** Seconds without `pair` for a visitor of a single host, averaged over the hosts with power. */
  readonly oneHostSeconds: number;
}

/** Asks all hosts of a site at once, twice a second, and takes any answer. */
export class Visitor {
  readonly #site: Site;
  readonly #visits: Visit[] = [];
  readonly #timer: NodeJS.Timeout;

  constructor(site: Site) {
    this.#site = site;
    this.#timer = setInterval(() => {
      const visit: Visit = { atMs: performance.now(), answers: visitAll(site) };
      this.#visits.push(visit);
      void visit.answers.then(({ served }) => (visit.served = served));
    }, PERIOD_MS);
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** True if the latest answered visits began after `fromMs` and were complete. */
  isServedSince(fromMs: number): boolean {
    const latest = this.#visits
      .filter(({ atMs, served }) => atMs > fromMs && served)
      .slice(-GOOD_VISITS);
    return (
      latest.length === GOOD_VISITS &&
      latest.every(({ served }) => PARTS.every((part) => served?.[part]))
    );
  }

  describe(): string {
    return `${this.#site.cluster.name} ${JSON.stringify(this.#visits.findLast(({ served }) => served)?.served)}`;
  }

  async result(fromMs: number, toMs: number): Promise<Result> {
    const visits = this.#visits.filter(({ atMs }) => atMs >= fromMs && atMs < toMs);
    const answers = await Promise.all(visits.map((visit) => visit.answers));
    const secondsOf = (count: number): number => Math.round(count) * (PERIOD_MS / 1000);
    const absence = (part: Part): Absence => ({
      seconds: secondsOf(answers.filter(({ served }) => !served[part]).length),
      // A single failure may be one turn of the round robin.
      isOpen: answers.slice(-2).every(({ served }) => !served[part]),
    });
    return {
      single: absence("single"),
      pair: absence("pair"),
      cache: absence("cache"),
      db: absence("db"),
      oneHostSeconds: secondsOf(answers.reduce((sum, { failedShare }) => sum + failedShare, 0)),
    };
  }
}

async function visitAll(site: Site): Promise<Answers> {
  const hosts = site.hosts.filter((host) => site.isOn(host));
  const askAll = (port: number, path: string, ms: number): Promise<readonly string[]> =>
    Promise.all(hosts.map(({ address }) => ask(address, port, path, ms)));
  // One request to `pair`: with two, round robin would send each kind to the same replica every time.
  const [single, pair] = await Promise.all([
    askAll(PORTS.single, "/", PAGE_MS),
    askAll(PORTS.pair, BACKENDS_PATH, BACKENDS_MS),
  ]);
  const failures = pair.filter((body) => body === "").length;
  const names = pair.join("\n").split("\n");
  return {
    served: {
      single: single.some((body) => body !== ""),
      pair: failures < hosts.length,
      cache: names.includes("cache"),
      db: names.includes("db"),
    },
    failedShare: hosts.length === 0 ? 1 : failures / hosts.length,
  };
}

/** Uses a new connection. Returns "" unless the page arrives in time. */
function ask(host: string, port: number, path: string, ms: number): Promise<string> {
  return new Promise((resolve) => {
    const fail = (): void => resolve("");
    const connecting = setTimeout(() => request.destroy(), PAGE_MS);
    const request = get(
      { host, port, path, agent: false, signal: AbortSignal.timeout(ms) },
      (response) => {
        text(response).then((body) => resolve(response.statusCode === 200 ? body : ""), fail);
      },
    );
    request.on("socket", (socket) => socket.once("connect", () => clearTimeout(connecting)));
    request.on("error", fail);
  });
}
