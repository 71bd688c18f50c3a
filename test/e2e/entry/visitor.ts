import { Resolver } from "node:dns/promises";
import { messageOf } from "../../../src/base/errors.ts";
import { send } from "../proxy/client.ts";
import { until } from "../rig/shell.ts";

const PAUSE_MS = 250;
const TIMEOUT_MS = 10_000;
/** Enough to have tried every address several times. */
const STEADY_VISITS = 20;

export interface Address {
  readonly address: string;
  /** In seconds. */
  readonly ttl: number;
}

interface Visit {
  readonly startMs: number;
  /** Empty for a success. Absent while the request is in flight. */
  error?: string;
}

/** Returns no address if the server does not answer. */
export function lookUp(server: string, name: string): Promise<readonly Address[]> {
  const resolver = new Resolver({ timeout: 2000, tries: 2 });
  resolver.setServers([server]);
  return resolver.resolve4(name, { ttl: true }).catch(() => []);
}

/**
 * Requests a site over HTTPS four times a second. It keeps the addresses for their TTL and uses them
 * in turn. Like the worst clients, it never repeats a request or tries another address.
 */
export class Visitor {
  readonly #visits: Visit[] = [];
  readonly #timer: NodeJS.Timeout;
  readonly #site: { readonly host: string; readonly ca: string };
  readonly #resolve: () => Promise<readonly Address[]>;
  #cached = { addresses: [] as readonly Address[], untilMs: 0 };

  constructor(host: string, ca: string, resolve: () => Promise<readonly Address[]>) {
    this.#site = { host, ca };
    this.#resolve = resolve;
    this.#timer = setInterval(() => void this.#visit(), PAUSE_MS);
  }

  /**
   * Waits until the site is steadily served after `work`. Returns the failures since its start, and
   * the time from then to the start of the first request after which none failed.
   */
  async during(
    work: () => Promise<unknown>,
  ): Promise<{ readonly failures: readonly string[]; readonly outageMs: number }> {
    const [first, startMs] = [this.#visits.length, performance.now()];
    await work();
    const end = this.#visits.length;
    let settled: readonly Visit[] = [];
    const isSteady = (): boolean => {
      const open = this.#visits.findIndex(({ error }) => error === undefined);
      settled = this.#visits.slice(first, open < 0 ? undefined : open);
      const latest = settled.slice(end - first).slice(-STEADY_VISITS);
      return latest.length === STEADY_VISITS && latest.every(({ error }) => error === "");
    };
    await until("the site is served", isSteady, { withinMs: 180_000 }).catch((cause: unknown) => {
      const last = settled.findLast(({ error }) => error !== "")?.error;
      throw new Error(`The site is not served: ${last}`, { cause });
    });
    const failed = settled.filter(({ error }) => error !== "");
    return {
      failures: failed.map((each) => `${Math.round(each.startMs - startMs)} ms: ${each.error}`),
      outageMs: failed.length > 0 ? failed.at(-1)!.startMs + PAUSE_MS - startMs : 0,
    };
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  async #visit(): Promise<void> {
    const visit: Visit = { startMs: performance.now() };
    const number = this.#visits.push(visit);
    if (visit.startMs >= this.#cached.untilMs) {
      const addresses = await this.#resolve();
      this.#cached = { addresses, untilMs: visit.startMs + (addresses[0]?.ttl ?? 0) * 1000 };
    }
    const { addresses } = this.#cached;
    const address = addresses[number % addresses.length]?.address;
    visit.error = address
      ? await send({ ...this.#site, address, timeoutMs: TIMEOUT_MS }).then(
          ({ status }) => (status === 200 ? "" : `${address}: status ${status}`),
          (error: unknown) => `${address}: ${messageOf(error)}`,
        )
      : "the name has no address";
  }
}
